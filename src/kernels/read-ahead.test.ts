/** Every line of every row is read, and nothing else: both backends return the same hash of the words that they read. */
import { afterAll, describe, expect, it } from "vitest";
import { workspace } from "../../test/engine/workspace.js";
import { grid, span } from "../../test/random.js";

const LINE_WORDS = 16;
const NODES = 12;

describe.each(["wasm", "ts"] as const)("rows read ahead on %s", (backend) => {
  const space = workspace(backend);
  const owner = {};
  const at = space.allocate(owner, 4 * (NODES * 10 * LINE_WORDS + 64));
  afterAll(() => space.release(owner));

  it.each([4, 36, 64, 128, 200, 320, 448, 576])("of %i bytes", (bytes) => {
    const rows = at + 256;
    const words = space.u32.subarray(rows / 4, rows / 4 + (NODES * bytes) / 4 + LINE_WORDS);
    words.forEach((_, i) => (words[i] = Math.imul(i + 1, 0x9e3779b1)));
    // Numbers of nodes eight bytes apart, as messages have them.
    const nodes = [7, 3, 11, 3, 0];
    nodes.forEach((node, i) => (space.u32[at / 4 + 2 * i] = node));
    let expected = 0;
    for (const node of nodes) {
      for (let line = 0; line < bytes; line += 64) expected ^= words[(node * bytes + line) / 4]!;
      // This row may end in the next line.
      if (bytes === 36) expected ^= words[(node * bytes + 32) / 4]!;
    }
    expect(space.kernels.readRows(rows, bytes, at, 8, nodes.length) >>> 0).toBe(expected >>> 0);
  });

  /** The lines in which a call reads a word an odd number of times, among the 40 from `base` on. */
  const base = Math.ceil((at + 512) / 64) * 64;
  function linesRead(call: () => number): number[] {
    const words = space.u32.subarray(base / 4, base / 4 + 40 * LINE_WORDS).fill(0);
    const read = [...words.keys()].filter((word) => {
      words[word] = 1;
      const checksum = call();
      words[word] = 0;
      return checksum !== 0;
    });
    return [...new Set(read.map((word) => Math.floor(word / LINE_WORDS)))];
  }

  it("in a range of any length", () => {
    expect(linesRead(() => space.kernels.readLines(base + 64, base + 64))).toEqual([]);
    for (const [first, bytes] of grid([64, 72, 116], [8, 64, 128, 200, 456, 512, 520, 1300])) {
      const lines = linesRead(() => space.kernels.readLines(base + first, base + first + bytes));
      expect(lines).toEqual(span(first >>> 6, (first + bytes - 1) >>> 6));
    }
  });

  it("of a list that ascends densely, as a range", () => {
    const rowsOf = (nodes: readonly number[]): number[] => {
      space.u32.set(nodes, at / 4);
      return linesRead(() => space.kernels.readRows(base, 64, at, 4, nodes.length));
    };
    const dense = span(2, 37).filter((node) => node % 10 !== 0);
    expect(rowsOf(dense)).toEqual(span(2, 37));
    expect(rowsOf(dense.toReversed())).toEqual(dense);
  });

  it("at listed addresses", () => {
    space.u32.set([at + 16, at + 26, at + 20, 0, 0b1, 0b10, 0b100], at / 4);
    expect(space.kernels.readAddresses(at, 2)).toBe(0b101);
  });
});
