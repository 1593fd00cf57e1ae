/** Tests the rewrite of a WebAssembly module for unshared memory. */
import { expect, it } from "vitest";
import { unshared } from "./unshared.js";

it("clears the bit of shared memory after long sections and names, and no other bit", () => {
  const header = [0, 97, 115, 109, 1, 0, 0, 0];
  // 300 and 128 take two bytes each. The bytes 2 look like imports of a memory.
  const custom = [0, 0xac, 2, ...new Array<number>(300).fill(2)];
  const call = [1, 2, 0x80, 1, ...new Array<number>(128).fill(2), 0, 0x81, 1];
  const moduleOf = (limits: number): Uint8Array =>
    Uint8Array.from([...header, ...custom, 2, 0x90, 1, 2, ...call, 1, 2, 1, 2, 2, limits, 3, 3]);
  expect(unshared(moduleOf(3))).toEqual(moduleOf(1));
  const without = Uint8Array.from([...header, 2, 0x88, 1, 1, ...call, 0, 4, 0, 2, 3, 3]);
  expect(unshared(without)).toEqual(without);
});
