/** Every line of every row is read, and nothing else: both backends return the same hash of the lines' first words. */
import { afterAll, describe, expect, it } from "vitest";
import { workspace } from "../../../test/engine/workspace.js";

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

  it("at listed addresses", () => {
    space.u32.set([at + 16, at + 26, at + 20, 0, 0b1, 0b10, 0b100], at / 4);
    expect(space.kernels.readAddresses(at, 2)).toBe(0b101);
  });
});
