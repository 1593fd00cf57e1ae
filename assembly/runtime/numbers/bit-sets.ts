/**
 * Bit sets, which implement the `bits[n]` type in a protocol's code. `set` and `other` are addresses of u32 arrays of
 * length `words`. Element i is bit i % 32 of word i / 32. Only `set` is ever changed.
 */
import { getBit, getU32, lowestBit, popcount, setU32 } from "../../memory";

const NO_ELEMENT: u32 = 0xffffffff;

export function bitsCount(set: u32, words: u32): u32 {
  let count: u32 = 0;
  for (let i: u32 = 0; i < words; i++) count += popcount(getU32(set, i));
  return count;
}
export function bitsCountCommon(set: u32, other: u32, words: u32): u32 {
  let count: u32 = 0;
  for (let i: u32 = 0; i < words; i++) count += popcount((getU32(set, i) & getU32(other, i)) >>> 0);
  return count;
}
export function bitsIsEmpty(set: u32, words: u32): bool {
  for (let i: u32 = 0; i < words; i++) if (getU32(set, i) != 0) return false;
  return true;
}
export function bitsIntersects(set: u32, other: u32, words: u32): bool {
  for (let i: u32 = 0; i < words; i++) if ((getU32(set, i) & getU32(other, i)) != 0) return true;
  return false;
}
export function bitsClear(set: u32, words: u32): void {
  for (let i: u32 = 0; i < words; i++) setU32(set, i, 0);
}
export function bitsCopy(set: u32, other: u32, words: u32): void {
  for (let i: u32 = 0; i < words; i++) setU32(set, i, getU32(other, i));
}
export function bitsAddAll(set: u32, other: u32, words: u32): void {
  for (let i: u32 = 0; i < words; i++) setU32(set, i, getU32(set, i) | getU32(other, i));
}
export function bitsDeleteAll(set: u32, other: u32, words: u32): void {
  for (let i: u32 = 0; i < words; i++) setU32(set, i, getU32(set, i) & ~getU32(other, i));
}
export function bitsKeepOnly(set: u32, other: u32, words: u32): void {
  for (let i: u32 = 0; i < words; i++) setU32(set, i, getU32(set, i) & getU32(other, i));
}
/** The smallest element from `from` on; NO_ELEMENT when there is none. */
export function bitsNext(set: u32, from: u32, words: u32): u32 {
  let wordIndex = from >>> 5;
  if (wordIndex >= words) return NO_ELEMENT;
  const rest = getU32(set, wordIndex) >>> (from & 31);
  if (rest != 0) return from + lowestBit(rest);
  for (wordIndex++; wordIndex < words; wordIndex++) {
    if (getU32(set, wordIndex) != 0) return (wordIndex << 5) + lowestBit(getU32(set, wordIndex));
  }
  return NO_ELEMENT;
}

/**
 * Bit i of the result is the set's bit for entry i of a list of up to 32 numbers. Filtering a list by this word is
 * faster than in one pass, where the address of each store would depend on the load before it.
 */
export function gatherBits(set: u32, list: u32, count: u32): u32 {
  let bits: u32 = 0;
  for (let i: u32 = 0; i < count; i++) bits |= getBit(set, getU32(list, i)) << i;
  return bits;
}
