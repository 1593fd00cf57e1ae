/** How long a sketch of a set has to be (BIP 330), from the sizes of both sets and what the last round would have needed. */
import { toF64, toU32 } from "../../../../assembly/steps";

/**
 * Differences that a sketch can name: the difference of the sizes, the share `q` of the smaller set beyond it, and one.
 * @param a elements of one set @param b elements of the other
 */
export function sketchCapacity(a: u32, b: u32, q: f64): u32 {
  const sizes: u32 = a > b ? a - b : b - a;
  return sizes + toU32(q * toF64(a < b ? a : b) + 0.5) + 1;
}

/** The share that would have been right for two sets, neither of them empty, that differ so much; 1 at most. */
export function nextShare(a: u32, b: u32, difference: u32): f64 {
  const sizes: u32 = a > b ? a - b : b - a;
  const q = toF64(difference - sizes) / toF64(a < b ? a : b);
  return q < 1.0 ? q : 1.0;
}
