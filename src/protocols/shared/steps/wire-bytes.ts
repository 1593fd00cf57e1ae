/** Sizes of messages that may exceed a u32, such as the full state of a very large cluster. */
import { countBytes, toU32 } from "../../../../assembly/internal";

const BYTES_MAX: f64 = 4294967295.0;

/** Caps a message size to a u32, and adds any excess directly to the byte count. */
export function wireSize(c: u32, bytes: f64): u32 {
  if (bytes < BYTES_MAX) return toU32(bytes);
  countBytes(c, bytes - BYTES_MAX);
  return 0xffffffff;
}
