/** Portable code that only protocols of users call. */
import { expect, it } from "vitest";
import { workspace } from "../../../test/engine/workspace.js";

it.each(["wasm", "ts"] as const)("a field of bits is set by any value but 0, on %s", (backend) => {
  const space = workspace(backend);
  const owner = {};
  const at = space.allocate(owner, 8);
  space.u32.set([0b1111, 0], at / 4);
  space.kernels.writeBit(at, 1, 0);
  space.kernels.writeBit(at, 33, 1);
  space.kernels.writeBit(at, 34, 2);
  expect([...space.u32.subarray(at / 4, at / 4 + 2)]).toEqual([0b1101, 0b110]);
  space.release(owner);
});
