/** The capacity that a sketch needs (BIP 330), from the sizes of both sets and the result of the last round. */
import { toF64, toU32 } from "../../../../assembly/internal";

/**
 * The capacity is the difference of the sizes, plus the share `q` of the smaller set, plus one.
 * @param a elements of one set
 * @param b elements of the other
 */
export function sketchCapacity(a: u32, b: u32, q: f64): u32 {
  const sizeGap: u32 = a > b ? a - b : b - a;
  return sizeGap + toU32(q * toF64(a < b ? a : b) + 0.5) + 1;
}

/** The `q` that would have been exact for two non-empty sets with this difference. At most 1. */
export function nextShare(a: u32, b: u32, difference: u32): f64 {
  const sizeGap: u32 = a > b ? a - b : b - a;
  const q = toF64(difference - sizeGap) / toF64(a < b ? a : b);
  return q < 1.0 ? q : 1.0;
}
