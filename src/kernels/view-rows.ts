/**
 * Searches, ages and shuffles peer sampling views. A view is the set of peers that a node knows. It is stored as a
 * "row": u32[slots] of peer `ids` and u16[slots] of their `ages`. The first `size` slots are in use. A `list` holds
 * slot numbers, one byte each. All arrays are passed as byte addresses.
 * TypeScript version of assembly/kernels/view-rows.ts.
 */
import { getU8, setU8, u16, u32 } from "./memory.js";
import { threefry, threefrySecond } from "./random.js";
import { acceptedWord } from "./shuffle-words.js";

/** Increments every entry's age, saturating at 65,535. */
export function ageEntries(ages: number, size: number): void {
  const halves = u16;
  const end = (ages >>> 1) + size;
  for (let at = ages >>> 1; at < end; at++) {
    const age = halves[at]!;
    if (age < 65_535) halves[at] = age + 1;
  }
}

/**
 * The slot of the oldest entry. Ties go to the lowest slot. The view must not be empty, and the ages after it must be 0
 * up to a multiple of 8 slots, because the WASM version compares whole vectors.
 */
export function oldestSlot(ages: number, size: number): number {
  const halves = u16;
  const first = ages >>> 1;
  // A key has the age above the inverted slot. The maximum needs no branch, which could not be predicted.
  let most = 0;
  for (let slot = 0; slot < size; slot++) {
    const less = most - ((halves[first + slot]! << 8) | (slot ^ 255));
    most = (most - (less & (less >> 31))) | 0;
  }
  return ~most & 255;
}

/** Copies u32[count] to a range that does not overlap it. */
export function copyIds(to: number, from: number, count: number): void {
  const words = u32;
  for (let k = 0; k < count; k++) words[(to >>> 2) + k] = words[(from >>> 2) + k]!;
}

/** rankedValue counts the values at each distance below NEAR from the largest. The last cell takes all others. */
const NEAR = 12;
const nearCounts = new Uint8Array(NEAR + 1);

/** Returns the `rank`-th largest of the u16[size] at `values`, for 1 <= rank <= size. */
export function rankedValue(values: number, size: number, rank: number): number {
  const halves = u16;
  const first = values >>> 1;
  const end = first + size;
  let high = halves[first + oldestSlot(values, size)]!;
  if (rank === 1) return high;
  // The result is usually near the largest value, so first count the values at each small distance from that.
  for (let distance = 0; distance < NEAR; distance++) nearCounts[distance] = 0;
  for (let at = first; at < end; at++) {
    const beyond = high - halves[at]! - NEAR;
    nearCounts[NEAR + (beyond & (beyond >> 31))]!++;
  }
  for (let distance = 0, count = 0; distance < NEAR; distance++)
    if ((count += nearCounts[distance]!) >= rank) return high - distance;
  // Binary search for the largest value v such that at least `rank` entries are >= v.
  let low = 0;
  while (low < high) {
    const middle = (low + high + 1) >>> 1;
    let countAtLeast = 0;
    for (let at = first; at < end; at++) countAtLeast += (middle - 1 - halves[at]!) >>> 31;
    if (countAtLeast >= rank) low = middle;
    else high = middle - 1;
  }
  return low;
}

/**
 * `marks` lets newItems skip most searches of the row. Each call writes its own number to marks[id % MARKS] for every
 * id of the row. An id whose cell has another number is thus not in the row, and the table needs no clearing per call.
 */
const MARKS = 1024;
const marks = new Uint32Array(MARKS);
let callNumber = 0;

/**
 * Finds the peers that are new to a row: bit k of the result is set when items[k] is neither `self` nor in the row.
 * @param items u32[count] of peer ids, at most 32. The WASM version reads on to the next multiple of four.
 */
export function newItems(
  ids: number,
  slots: number,
  items: number,
  count: number,
  self: number,
): number {
  const words = u32;
  const row = ids >>> 2;
  const end = row + slots;
  if (++callNumber === 2 ** 32) {
    marks.fill(0);
    callNumber = 1;
  }
  const mark = callNumber;
  for (let at = row; at < end; at++) marks[words[at]! & (MARKS - 1)] = mark;
  let fresh = 0;
  for (let k = 0; k < count; k++) {
    const id = words[(items >>> 2) + k]!;
    if (id === self) continue;
    if (marks[id & (MARKS - 1)] !== mark || !rowContains(row, end, id)) fresh |= 1 << k;
  }
  return fresh >>> 0;
}

function rowContains(row: number, end: number, id: number): boolean {
  const words = u32;
  for (let at = row; at < end; at++) if (words[at] === id) return true;
  return false;
}

/** Slot of `id` in the row; `slots` when it is not there. */
export function slotOf(ids: number, slots: number, id: number): number {
  const words = u32;
  const row = ids >>> 2;
  let slot = 0;
  while (slot < slots && words[row + slot] !== id) slot++;
  return slot;
}

/**
 * Writes to `list`, in rising order, each index k of the u16[size] `values` for which least <= values[k] <= most.
 * @param list u8[size]. To avoid a branch, the byte after the last index may be overwritten
 * @returns the length of the list
 */
export function listWithin(
  list: number,
  values: number,
  size: number,
  least: number,
  most: number,
): number {
  const halves = u16;
  const first = values >>> 1;
  let count = 0;
  for (let k = 0; k < size; k++) {
    const value = halves[first + k]!;
    setU8(list, count, k);
    count += ~((value - least) | (most - value)) >>> 31;
  }
  return count;
}

/** Writes 0 .. size - 1 as bytes. The WASM version overwrites up to 15 more. */
export function listSlots(list: number, size: number): void {
  for (let slot = 0; slot < size; slot++) setU8(list, slot, slot);
}

/**
 * Partial Fisher-Yates shuffle of the u8[size] at `list`: fills positions from .. to - 1 with a uniform sample of the
 * entries at from .. size - 1.
 *
 * One random 32-bit word serves four positions (Brackett-Rozinsky, Lemire 2024). For each, the word is multiplied by
 * the number of entries that are left, which splits it into a sample and a new word:
 *
 *     word * (size - position)  =  sample * 2^32  +  word for the next position
 *
 * @param size    at most 128
 * @param purpose the random stream id; bits 0..7 are used here to count words, 8..17 attempts
 */
export function shuffleFront(
  list: number,
  from: number,
  to: number,
  size: number,
  seed: number,
  purpose: number,
  round: number,
  node: number,
): void {
  let second = 0;
  for (let i = from, wordIndex = 0; i < to; i += 4, wordIndex++) {
    // Threefry yields two words, so every other iteration uses the second word of the previous call.
    const candidate =
      (wordIndex & 1) === 0 ? threefry(seed, purpose | wordIndex, round, node) | 0 : second;
    second = threefrySecond() | 0;
    const word = acceptedWord(candidate, size - i, seed, purpose | wordIndex, round, node);
    // The product is computed in two parts, so that each stays a small integer. The low 16 bits of `low` are its bits
    // 0 .. 15, and `high` is its bits from 16 up.
    let low = (word & 0xffff) * (size - i);
    let high = (word >>> 16) * (size - i) + (low >>> 16);
    const stop = i + 4 < to ? i + 4 : to;
    for (let position = i; ;) {
      const sample = high >>> 16;
      const other = list + position + sample;
      const value = getU8(list, position);
      setU8(list, position, getU8(other, 0));
      setU8(other, 0, value);
      if (++position === stop) break;
      // The masks drop the sample and the carry, which leaves the two halves of the next word.
      low = (low & 0xffff) * (size - position);
      high = (high & 0xffff) * (size - position) + (low >>> 16);
    }
  }
}

const LOW_BITS = 8191;
/** For the low bits of an id, the last slot that had them. It needs no clearing, because the slot's id is checked. */
const slotsById = new Uint8Array(LOW_BITS + 1);

/**
 * Copies the entries of two rows into one list, each with its stamp plus 1. An id that both rows have keeps its first
 * position and the larger stamp, and its second position gets the stamp 0. Ids must be below 2^26, stamps below 65,535,
 * and sizes at most 64. Up to 7 entries beyond the list may be overwritten.
 * @param work u32[20] of scratch space, whose final contents differ between backends
 * @returns the number of ids that both have
 */
export function joinRows(
  ids: number,
  stamps: number,
  _work: number,
  row: number,
  size: number,
  peerRow: number,
  peerSize: number,
  agesOffset: number,
): number {
  const words = u32;
  const halves = u16;
  const firstId = ids >>> 2;
  const firstStamp = stamps >>> 1;
  for (let k = 0, from = row >>> 2, ages = (row + agesOffset) >>> 1; k < size; k++) {
    const id = words[from + k]!;
    words[firstId + k] = id;
    slotsById[id & LOW_BITS] = k;
    halves[firstStamp + k] = halves[ages + k]! + 1;
  }
  let repeats = 0;
  for (let k = 0, from = peerRow >>> 2, ages = (peerRow + agesOffset) >>> 1; k < peerSize; k++) {
    const item = (words[firstId + size + k] = words[from + k]!);
    const stamp = (halves[firstStamp + size + k] = halves[ages + k]! + 1);
    let own = slotsById[item & LOW_BITS]!;
    const difference = words[firstId + own]! ^ item;
    if ((difference & LOW_BITS) !== 0) continue;
    // Another id with the same low bits may hide this one.
    if (difference !== 0) own = slotOf(ids, size, item);
    if (own >= size) continue;
    // The larger stamp, without a branch.
    const less = stamp - halves[firstStamp + own]!;
    halves[firstStamp + own] = stamp - (less & (less >> 31));
    halves[firstStamp + size + k] = 0;
    repeats++;
  }
  return repeats;
}
