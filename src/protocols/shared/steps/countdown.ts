/**
 * Up to 32 bit-sliced countdown counters. Word k holds bit k of every counter, so one pass over the words decrements
 * them all. Counters are selected by bit masks. For example, with `words` = 2:
 *
 *                counter 2   counter 1   counter 0
 *     word 0         1           0           1
 *     word 1         1           1           0
 *     value          3           2           1
 */
import { getU32, setU32 } from "../../../../assembly/internal";

/**
 * Sets the counter selected by the mask `bit`.
 * @param address the start of the counters, a u32[words]
 * @param value must be below 2^words
 */
export function setCountdown(address: u32, words: u32, bit: u32, value: u32): void {
  for (let word: u32 = 0; word < words; word++) {
    const others = getU32(address, word) & ~bit;
    setU32(address, word, ((value >>> word) & 1) == 1 ? others | bit : others);
  }
}

/** The mask of the non-zero counters. */
export function countingDown(address: u32, words: u32): u32 {
  let nonZero: u32 = 0;
  for (let word: u32 = 0; word < words; word++) nonZero = nonZero | getU32(address, word);
  return nonZero;
}

/** The largest counter in the mask `among`; 0 if the mask is empty. */
export function highestCount(address: u32, words: u32, among: u32): u32 {
  let remaining = among;
  let number: u32 = 0;
  // From the highest bit down: if any remaining counter has the bit set, only those that have it stay in the race.
  for (let word = words; word > 0; word--) {
    const withBitSet = remaining & getU32(address, word - 1);
    if (withBitSet == 0) continue;
    remaining = withBitSet;
    number = number | (1 << (word - 1));
  }
  return number;
}
/** The mask of the counters in `among` that equal `number`. */
export function equalTo(address: u32, words: u32, number: u32, among: u32): u32 {
  let remaining = among;
  for (let word: u32 = 0; word < words; word++) {
    const bitOfEach = getU32(address, word);
    remaining = remaining & (((number >>> word) & 1) == 1 ? bitOfEach : ~bitOfEach);
  }
  return remaining;
}

/** Decrements every non-zero counter. */
export function countDown(address: u32, words: u32): void {
  decrement(address, words, countingDown(address, words));
}
/** Decrements the counters in the mask `bits`, which must all be non-zero. */
export function decrement(address: u32, words: u32, bits: u32): void {
  // Binary subtraction of 1, from the lowest bit up: a counter flips its bits until it has flipped a 1.
  let borrow = bits;
  for (let word: u32 = 0; word < words; word++) {
    const bitOfEach = getU32(address, word);
    setU32(address, word, bitOfEach ^ borrow);
    borrow = borrow & ~bitOfEach;
  }
}
