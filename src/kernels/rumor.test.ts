/** Unit tests of a trial's kernels, for cases that whole trials are too small to reach or cannot detect. */
import { describe, expect, it } from "vitest";
import { workspace } from "../../test/engine/workspace.js";

const BLOCK_BYTES = 4096;

describe.each(["wasm", "ts"] as const)("on %s", (backend) => {
  const space = workspace(backend);
  const { kernels } = space;

  it("peers of one node differ, also where there are few to choose from", () => {
    const owner = {};
    const at = space.allocate(owner, 2 * BLOCK_BYTES);
    for (let tick = 0; tick < 50; tick++) {
      for (const slot of [0, 1]) kernels.peerBlock(at + slot * BLOCK_BYTES, 5, 7, slot, tick, 0);
      const [first, second] = [0, 1].map((slot) => {
        const start = (at + slot * BLOCK_BYTES) / 4;
        return space.u32.slice(start, start + 5);
      });
      first!.forEach((peer, node) => {
        expect(peer, `node ${node} in tick ${tick}`).not.toBe(second![node]);
        expect([peer, second![node]]).not.toContain(node);
      });
    }
    space.release(owner);
  });

  it("every word is in a digest, and its place counts", () => {
    const owner = {};
    const at = space.allocate(owner, 32);
    const stateAt = space.allocate(owner, 16);
    const digestWithWordSet = (word: number): string => {
      space.u32.fill(0, at / 4, at / 4 + 8);
      space.u32.fill(0, stateAt / 4, stateAt / 4 + 4);
      if (word >= 0) space.u32[at / 4 + word] = 1;
      kernels.digestRange(at, 32, stateAt);
      kernels.digestFinish(stateAt);
      return space.u32.slice(stateAt / 4, stateAt / 4 + 2).join();
    };
    expect(new Set([-1, 0, 1, 2, 3, 4, 5, 6, 7].map(digestWithWordSet)).size).toBe(9);
    space.release(owner);
  });

  /**
   * One round of 5000 nodes. Returns the newly informed nodes and the counts.
   * @param isInformed the nodes informed at the start
   */
  function round(
    way: "plain" | "bucketed" | "marked",
    [push, pull]: readonly [number, number],
    lossRatio: number,
    isInformed: (node: number) => boolean,
  ): { next: Uint32Array; pushed: number; replied: number; lost: number } {
    // The buckets are full after three of the five blocks.
    const nodes = 5000;
    const fanout = 2;
    const capacity = 3072;
    const owner = {};
    const informedAt = space.allocate(owner, 1024);
    const nextAt = space.allocate(owner, 1024);
    const scratchAt = space.allocate(owner, (fanout + 2) * BLOCK_BYTES);
    const resultAt = space.allocate(owner, 64);
    const bucketsAt = space.allocate(owner, 64 + 5 * capacity * (4 + 1 / 8));
    const marksAt = space.allocate(owner, 64);
    for (let node = 0; node < nodes; node++) {
      if (isInformed(node)) space.u32[informedAt / 4 + (node >>> 5)]! |= 1 << node;
    }
    const rule = [
      nodes,
      push,
      pull,
      fanout,
      7,
      3,
      lossRatio * 2 ** 32,
      scratchAt,
      resultAt,
    ] as const;
    if (way === "bucketed") {
      kernels.rumorRoundBucketed(informedAt, nextAt, 0, nodes, ...rule, 10, capacity, bucketsAt);
    } else {
      const plain = isInformed(1) ? 0xffffffff : 0;
      if (way === "marked") kernels.markGroups(informedAt, nodes, marksAt, 6, plain, 0, 3);
      kernels.rumorRound(informedAt, nextAt, 0, nodes, ...rule, way === "marked" ? marksAt : 0, 0);
    }
    // A message to an informed node changes nothing.
    const informed = space.u32.slice(informedAt / 4, informedAt / 4 + 157);
    const next = space.u32
      .slice(nextAt / 4, nextAt / 4 + 157)
      .map((word, index) => word & ~informed[index]!);
    const [pushed, replied, lost] = space.f64.slice(resultAt / 8, resultAt / 8 + 3);
    space.release(owner);
    return { next, pushed: pushed!, replied: replied!, lost: lost! };
  }

  const DIRECTIONS = [
    [1, 0],
    [0, 1],
    [1, 1],
  ] as const;

  it.each(DIRECTIONS)(
    "a round in buckets, as used from 2^26 nodes on, equals a plain round: push %i, pull %i",
    (push, pull) => {
      const isThird = (node: number): boolean => node % 3 === 0;
      // The first and the fourth block have no informed node, and most words have none.
      const isSparse = (node: number): boolean => node % 1500 === 1400;
      const sparse = round("plain", [push, pull], 0, isSparse);
      expect(round("bucketed", [push, pull], 0, isSparse)).toEqual(sparse);
      for (const lossRatio of [0, 0.25]) {
        const plain = round("plain", [push, pull], lossRatio, isThird);
        expect(round("bucketed", [push, pull], lossRatio, isThird)).toEqual(plain);
        expect(plain.lost).toSatisfy((lost: number) => (lossRatio === 0 ? lost === 0 : lost > 500));
      }
    },
  );

  it.each(DIRECTIONS)(
    "a round by marks, as used when few nodes are informed or uninformed, equals a plain round: push %i, pull %i",
    (push, pull) => {
      const isRare = (node: number): boolean => node % 700 === 0;
      const isCommon = (node: number): boolean => node % 700 !== 0;
      for (const isInformed of [isRare, isCommon]) {
        for (const lossRatio of [0, 0.25]) {
          const plain = round("plain", [push, pull], lossRatio, isInformed);
          expect(round("marked", [push, pull], lossRatio, isInformed)).toEqual(plain);
          expect(plain.next.some((word) => word !== 0)).toBe(true);
        }
      }
    },
  );
});
