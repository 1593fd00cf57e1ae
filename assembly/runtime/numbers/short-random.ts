/**
 * A cheap source of random words (uniform u32 values) for the messages of an event clock. A word costs a third as much
 * as one from Threefry, the engine's main generator. There is no state: a word is a hash of two keys, which are fixed
 * for a trial and tick, and of two inputs that the caller chooses. The hex constants are common hash multipliers.
 */
import { getU32, mul32, mulHigh } from "../../memory";
import { fillWords } from "../../kernels/batch";
import { mixWords, rejectBelow } from "../../kernels/random";
import { FIRST_KEY, POSTED, SECOND_KEY, SEED, TICK } from "../layout/context";
import { POST_NUMBERS } from "../layout/values";

/** The two keys of this tick: the trial's random keys, mixed with the tick. A caller may compute them before a loop. */
export function firstKey(c: u32): u32 {
  return mul32(getU32(c, TICK), 0x9e3779b1) ^ getU32(c, FIRST_KEY);
}
export function secondKey(c: u32): u32 {
  return mul32(getU32(c, TICK), 0x85ebca6b) ^ getU32(c, SECOND_KEY);
}

/**
 * The trial's seed as the key `first`. `mixed` combines that key with an input by XOR, so consecutive seeds themselves
 * would only swap the words of the nodes, and their trials would not be independent. Seed 1 has the key 1.
 */
export function seedKey(c: u32): u32 {
  return mul32(getU32(c, SEED) ^ 1, 0xc2b2ae35) ^ 1;
}

/** Hashes the keys `first` and `second` and the inputs `a` and `b`, such as two node ids, into a random word. */
export function mixed(first: u32, second: u32, a: u32, b: u32): u32 {
  let h = a ^ first;
  h = mul32(h ^ (h >>> 16), 0x7feb352d);
  h = mul32(h ^ (h >>> 15) ^ mul32(b, 0x9e3779b1) ^ second, 0x846ca68b);
  h = mul32(h ^ (h >>> 16), 0x7feb352d);
  return h ^ (h >>> 16);
}

/** The random word for the inputs `a` and `b` in this tick. */
export function shortWord(c: u32, a: u32, b: u32): u32 {
  return mixed(firstKey(c), secondKey(c), a, b);
}

/**
 * A random word for the message that the node `from` is sending ("posting") now.
 * @param purpose gives one message several independent words; that of purpose 0 decides whether a datagram is lost
 */
export function postWord(c: u32, from: u32, purpose: u32): u32 {
  // POSTED counts the messages that the shard has sent in this tick, so it identifies this one. POST_NUMBERS is a
  // high bit that keeps these counts apart from other callers' inputs.
  return mixed(firstKey(c), purposeKey(c, purpose), from, POST_NUMBERS | getU32(c, POSTED)) >>> 0;
}
/** postWord for `count` messages that follow the message number `posted`. Both lists have room for a multiple of 4. */
export function postWords(c: u32, out: u32, senders: u32, count: u32, posted: u32, purpose: u32): void {
  fillWords(out, count, (POST_NUMBERS | (posted + 1)) >>> 0, 1);
  mixWords(out, senders, out, count, firstKey(c), purposeKey(c, purpose));
}
function purposeKey(c: u32, purpose: u32): u32 {
  return secondKey(c) ^ mul32(purpose, 0xc2b2ae35);
}

/**
 * An unbiased random number below `bound`, by Lemire's method: the result is the high half of the 64-bit product
 * word * bound. A low half below rejectBelow(bound) would bias it, so such a word is rejected and another is drawn.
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
