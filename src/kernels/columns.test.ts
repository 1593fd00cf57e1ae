/** Both backends fill the same entries. Only WebAssembly writes into the spare entries behind them. */
import { afterAll, describe, expect, it } from "vitest";
import { workspace } from "../../test/engine/workspace.js";
import { Random, grid, span } from "../../test/random.js";
import { NO_PEER } from "./peer-sampling.js";

describe.each(["wasm", "ts"] as const)("columns on %s", (name) => {
  const space = workspace(name);
  const { kernels } = space;
  const owner = {};
  const inputAt = space.allocate(owner, 8192);
  const columns = [inputAt + 256, inputAt + 512, inputAt + 768] as const;
  const words = (at: number, length: number) => space.u32.subarray(at / 4, at / 4 + length);
  afterAll(() => space.release(owner));

  it("lists a message for each peer", () => {
    const entryAt = inputAt + 128;
    const nodeAt = entryAt + 4;
    for (const [fanout, available] of grid(span(1, 9), span(0, 10))) {
      const all = span(100, 115).map((peer, slot) => (slot < available ? peer : NO_PEER));
      const peers = all.slice(0, Math.min(fanout, available));
      words(inputAt, all.length).set(all);
      words(entryAt, 2).set([42, 7]);
      const length = kernels.listFanout(entryAt, 1, nodeAt, inputAt, fanout, columns[0], 256);
      expect(columns.map((at) => [...words(at, length)])).toEqual([
        peers.map(() => 7),
        peers,
        peers.map(() => 42),
      ]);
    }
  });

  it("splits words into their halves", () => {
    words(inputAt, 5).set([0, 0x0001_0002, 0xffff_ffff, 0x8000_0000, 0x0003_8000]);
    kernels.splitHalves(inputAt, 5, 1000, columns[0], columns[1]);
    expect([...words(columns[0], 5)]).toEqual([1000, 1001, 66_535, 33_768, 1003]);
    expect([...words(columns[1], 5)]).toEqual([0, 2, 65_535, 0, 32_768]);
  });

  const setsAt = inputAt + 1024;
  const flagsAt = inputAt + 2048;
  const bytes = (at: number, length: number) => space.u8.subarray(at, at + length);

  it("adds members to sets in order, also when neighbours in the list are equal", () => {
    for (const [count, rowBytes] of grid(span(0, 40), [1, 3, 12])) {
      const random = new Random(count + 1);
      const nodes = random.words(count, () => random.below(3));
      const members = random.words(count, () => random.below(8 * rowBytes));
      const sets = Uint8Array.from(random.words(3 * rowBytes, () => random.word() & 0x21));
      words(columns[0], count).set(nodes);
      words(columns[1], count).set(members);
      bytes(setsAt, sets.length).set(sets);
      bytes(flagsAt, count + 1).fill(9);
      const flags = [...members].map((member, i) => {
        const at = nodes[i]! * rowBytes + (member >>> 3);
        const before = sets[at]!;
        sets[at]! |= 1 << (member & 7);
        return Number(sets[at] !== before);
      });
      const added = kernels.addToSets(setsAt, rowBytes, columns[0], columns[1], count, flagsAt);
      expect([...bytes(flagsAt, count + 1)]).toEqual([...flags, 9]);
      expect([...bytes(setsAt, sets.length)]).toEqual([...sets]);
      expect(added).toBe(flags.filter(Boolean).length);
    }
  });

  it("keeps the flagged entries of two columns, whatever follows the flags", () => {
    for (const [count, offset] of grid(span(0, 64), [0, 3])) {
      const random = new Random(count + 1);
      const flags = random.words(count, () => random.below(2));
      const kept = [...flags.keys()].filter((i) => flags[i] === 1);
      bytes(flagsAt, 128).fill(1).set(flags, offset);
      words(columns[0], count).set([...flags.keys()]);
      words(columns[1], count).set([...flags.keys()].map((i) => i + 100));
      const length = kernels.keepFlagged(flagsAt + offset, count, columns[0], columns[1]);
      expect([...words(columns[0], length)]).toEqual(kept);
      expect([...words(columns[1], length)]).toEqual(kept.map((i) => i + 100));
    }
  });

  it("finds the least word in any place, and reads none past the end", () => {
    for (const [count, at] of grid(span(0, 9), span(0, 9))) {
      words(columns[0], 10).fill(2 ** 31 + 5)[at] = 3;
      expect(kernels.leastOf(columns[0], count, 7)).toBe(at < count ? 3 : 7);
    }
  });
});
