/**
 * Kernels for three ways to remember which hashes were seen:
 * - counting…: a Bloom filter whose cells are 4-bit counters, so that a hash can be removed again.
 * - stable…: a Bloom filter whose cells are bytes that fade towards 0, so that old hashes are forgotten.
 * - seen…: an exact hash set.
 * In both filters, each hash maps to `probes` cells, and counts as present if all of them are above 0.
 *
 * Parameters that end in `At` are byte addresses. A call handles `count` 64-bit hashes, each a pair of u32 words with
 * the low word first. Answers go to `resultAt`, one byte per hash.
 * TypeScript version of assembly/kernels/bloom-cells.ts.
 */
import { getU8, setU8, u32 } from "./memory.js";
import { mixed, scaled } from "./words.js";

/** The largest 4-bit value. A counter that reaches it is never decremented, because its true value is unknown. */
const SATURATED = 15;
/** 2^32 divided by the golden ratio, the multiplier of Fibonacci hashing. */
const GOLDEN = 0x9e3779b9;

/**
 * The cell for probe number `probe` of a hash, by double hashing. `mixed` scrambles a word, and `scaled` maps it to
 * 0 .. size - 1.
 */
function cellOfProbe(low: number, high: number, probe: number, size: number): number {
  return scaled(mixed((low + Math.imul(probe, high | 1)) | 0), size);
}

/** `base` is the filter's address. Two counters share a byte: an even cell has the low four bits, an odd the high. */
function readCounter(base: number, cell: number): number {
  const byte = getU8(base, cell >>> 1);
  const shift = (cell & 1) << 2;
  return (byte >>> shift) & 15;
}

function setCounter(base: number, cell: number, value: number): void {
  const at = base + (cell >>> 1);
  const shift = (cell & 1) << 2;
  setU8(at, 0, (getU8(at, 0) & ~(15 << shift)) | (value << shift));
}

/**
 * Increments each hash's counters.
 * @param filterAt u8[size / 2]
 * @param size the number of counters
 */
export function countingInsert(
  filterAt: number,
  size: number,
  probes: number,
  hashesAt: number,
  count: number,
): void {
  const hashes = hashesAt >>> 2;
  for (let i = 0; i < count; i++) {
    const low = u32[hashes + 2 * i]!;
    const high = u32[hashes + 2 * i + 1]!;
    for (let probe = 0; probe < probes; probe++) {
      const cell = cellOfProbe(low, high, probe, size);
      const value = readCounter(filterAt, cell);
      if (value < SATURATED) setCounter(filterAt, cell, value + 1);
    }
  }
}

/** Decrements each hash's counters. Every hash must have been inserted before. */
export function countingRemove(
  filterAt: number,
  size: number,
  probes: number,
  hashesAt: number,
  count: number,
): void {
  const hashes = hashesAt >>> 2;
  for (let i = 0; i < count; i++) {
    const low = u32[hashes + 2 * i]!;
    const high = u32[hashes + 2 * i + 1]!;
    for (let probe = 0; probe < probes; probe++) {
      const cell = cellOfProbe(low, high, probe, size);
      const value = readCounter(filterAt, cell);
      if (value > 0 && value < SATURATED) setCounter(filterAt, cell, value - 1);
    }
  }
}

/** Writes 1 for each hash whose counters are all above 0, else 0. Returns the number of ones. */
export function countingQuery(
  filterAt: number,
  size: number,
  probes: number,
  hashesAt: number,
  count: number,
  resultAt: number,
): number {
  const hashes = hashesAt >>> 2;
  let hits = 0;
  for (let i = 0; i < count; i++) {
    const low = u32[hashes + 2 * i]!;
    const high = u32[hashes + 2 * i + 1]!;
    let hit = 1;
    for (let probe = 0; probe < probes && hit === 1; probe++) {
      hit = readCounter(filterAt, cellOfProbe(low, high, probe, size)) > 0 ? 1 : 0;
    }
    setU8(resultAt, i, hit);
    hits += hit;
  }
  return hits;
}

/**
 * Looks up and inserts each hash in a stable filter (Deng, Rafiei 2006). Writes 1 for each hash that was not in the
 * filter, else 0.
 * @param filterAt u8[size]
 * @param cellMax the largest value of a cell, which the cells of an inserted hash get
 * @param fadeCount how many cells are decremented before each insertion
 * @param hashesBefore the number of hashes in earlier calls; with `seed`, it decides which cells fade
 * @returns number of ones
 */
export function stableAddUnseen(
  filterAt: number,
  size: number,
  probes: number,
  cellMax: number,
  fadeCount: number,
  seed: number,
  hashesBefore: number,
  hashesAt: number,
  count: number,
  resultAt: number,
): number {
  const hashes = hashesAt >>> 2;
  let unseen = 0;
  for (let i = 0; i < count; i++) {
    const low = u32[hashes + 2 * i]!;
    const high = u32[hashes + 2 * i + 1]!;
    let fresh = 0;
    for (let probe = 0; probe < probes; probe++) {
      if (getU8(filterAt, cellOfProbe(low, high, probe, size)) === 0) fresh = 1;
    }
    // Fade consecutive cells, from a pseudo-random one onwards.
    let cell = scaled(mixed((seed + Math.imul(hashesBefore + i, GOLDEN)) | 0), size);
    for (let step = 0; step < fadeCount; step++) {
      const value = getU8(filterAt, cell);
      if (value > 0) setU8(filterAt, cell, value - 1);
      cell++;
      if (cell === size) cell = 0;
    }
    for (let probe = 0; probe < probes; probe++) {
      setU8(filterAt, cellOfProbe(low, high, probe, size), cellMax);
    }
    setU8(resultAt, i, fresh);
    unseen += fresh;
  }
  return unseen;
}

/**
 * Writes 1 for each hash whose cells are all above 0, else 0. No cell fades.
 * @returns number of ones
 */
export function stableQuery(
  filterAt: number,
  size: number,
  probes: number,
  hashesAt: number,
  count: number,
  resultAt: number,
): number {
  const hashes = hashesAt >>> 2;
  let hits = 0;
  for (let i = 0; i < count; i++) {
    const low = u32[hashes + 2 * i]!;
    const high = u32[hashes + 2 * i + 1]!;
    let hit = 1;
    for (let probe = 0; probe < probes && hit === 1; probe++) {
      hit = getU8(filterAt, cellOfProbe(low, high, probe, size)) > 0 ? 1 : 0;
    }
    setU8(resultAt, i, hit);
    hits += hit;
  }
  return hits;
}

/** Counts the cells that are zero. */
export function zeroCells(filterAt: number, size: number): number {
  let zeros = 0;
  for (let at = filterAt; at < filterAt + size; at++) if (getU8(at, 0) === 0) zeros++;
  return zeros;
}

/**
 * Adds 64-bit items to an exact set, using open addressing with linear probing. Zero marks an empty slot, so it must
 * not be added.
 * @param tableAt u32[2 * (mask + 1)], zeroed at first; the caller keeps it at most half full
 * @param mask the number of slots, a power of two, minus 1
 * @param itemsAt u32[2 * count]
 * @param resultAt u8[count], 1 for each item that was not in the set
 * @returns number of ones
 */
export function seenAdd(
  tableAt: number,
  mask: number,
  itemsAt: number,
  count: number,
  resultAt: number,
): number {
  const words = u32;
  const items = itemsAt >>> 2;
  let unseen = 0;
  for (let i = 0; i < count; i++) {
    const low = words[items + 2 * i]!;
    const high = words[items + 2 * i + 1]!;
    const at = findItem(tableAt >>> 2, mask, low, high);
    const fresh = words[at] === 0 && words[at + 1] === 0 ? 1 : 0;
    if (fresh === 1) {
      words[at] = low;
      words[at + 1] = high;
    }
    setU8(resultAt, i, fresh);
    unseen += fresh;
  }
  return unseen;
}

/**
 * Writes 1 for each item that is in the set, else 0.
 * @returns number of ones
 */
export function seenQuery(
  tableAt: number,
  mask: number,
  itemsAt: number,
  count: number,
  resultAt: number,
): number {
  const words = u32;
  const items = itemsAt >>> 2;
  let hits = 0;
  for (let i = 0; i < count; i++) {
    const at = findItem(tableAt >>> 2, mask, words[items + 2 * i]!, words[items + 2 * i + 1]!);
    const hit = words[at] === 0 && words[at + 1] === 0 ? 0 : 1;
    setU8(resultAt, i, hit);
    hits += hit;
  }
  return hits;
}

/** Returns the u32 index of the item's slot, or of the empty slot where it would be inserted. */
function findItem(table: number, mask: number, low: number, high: number): number {
  const words = u32;
  let slot = mixed((low + mixed(high)) | 0) & mask;
  for (;;) {
    const at = table + 2 * slot;
    const heldLow = words[at]!;
    const heldHigh = words[at + 1]!;
    if ((heldLow === low && heldHigh === high) || (heldLow === 0 && heldHigh === 0)) return at;
    slot = (slot + 1) & mask;
  }
}
