/**
 * Random words for the messages of an event clock. Each is a hash of the trial's keys, the tick and two words, and
 * costs a third of a Threefry word. It depends only on these inputs, not on earlier calls.
 * `c` is the address of the worker's context (layout/context.ts).
 */
import { getU32, mul32, mulHigh } from "../../memory";
import { rejectBelow } from "../../kernels/random";
import { FIRST_KEY, POSTED, SECOND_KEY, TICK } from "../layout/context";
import { POST_NUMBERS } from "../layout/values";

/** The random keys for this tick. Loops compute them once. */
export function firstKey(c: u32): u32 {
  return mul32(getU32(c, TICK), 0x9e3779b1) ^ getU32(c, FIRST_KEY);
}
export function secondKey(c: u32): u32 {
  return mul32(getU32(c, TICK), 0x85ebca6b) ^ getU32(c, SECOND_KEY);
}

/** Hashes the keys `first` and `second` and two arbitrary words, such as a node and a purpose, into a random word. */
export function mixed(first: u32, second: u32, a: u32, b: u32): u32 {
  let h = a ^ first;
  h = mul32(h ^ (h >>> 16), 0x7feb352d);
  h = mul32(h ^ (h >>> 15) ^ mul32(b, 0x9e3779b1) ^ second, 0x846ca68b);
  h = mul32(h ^ (h >>> 16), 0x7feb352d);
  return h ^ (h >>> 16);
}

/** The word of (this tick, a, b). */
export function shortWord(c: u32, a: u32, b: u32): u32 {
  return mixed(firstKey(c), secondKey(c), a, b);
}

/**
 * A random word of the current message.
 * @param purpose separates the words of one message; 0 decides the loss of a datagram
 */
export function postWord(c: u32, from: u32, purpose: u32): u32 {
  return mixed(firstKey(c), secondKey(c) ^ mul32(purpose, 0xc2b2ae35), from, POST_NUMBERS | getU32(c, POSTED)) >>> 0;
}

/**
 * An unbiased random number below `bound`.
 * @param b as in `mixed`; bits 8 .. 17 must be 0, because they count the attempts of rejection sampling
 */
export function mixedBelow(first: u32, second: u32, a: u32, b: u32, bound: u32): u32 {
  let attempt: u32 = 0;
  while (true) {
    const word = mixed(first, second, a, b | (attempt << 8));
    const low = mul32(word, bound);
    // The rejection threshold is below `bound`, so testing `bound` first usually avoids a slow division.
    if (low >= bound || low >= rejectBelow(bound)) return mulHigh(word, bound);
    attempt++;
  }
}
