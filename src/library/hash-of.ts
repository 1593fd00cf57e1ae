/** XXH64 of bytes that are outside any workspace: checksums of stored filters and tables. */
import { workspace } from "../shared/kernels/workspace.js";

/** Seed 0, as one 64-bit number. */
export function xxh64Of(bytes: Uint8Array, space = workspace("wasm")): bigint {
  const owner = {};
  const at = space.allocate(owner, bytes.length);
  space.u8.set(bytes, at);
  const low = space.kernels.xxh64(at, bytes.length, 0, 0) >>> 0;
  const high = space.kernels.xxh64High() >>> 0;
  space.release(owner);
  return (BigInt(high) << 32n) | BigInt(low);
}
