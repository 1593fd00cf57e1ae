/**
 * Kernels for counting Bloom filters, stable Bloom filters and an exact hash set.
 * Parameters that end in `At` are byte addresses. Each 64-bit hash is a pair of u32 words, low word first.
 * TypeScript version of assembly/kernels/bloom-cells.ts.
 */
import { u32, u8 } from "./memory.js";
import { mixed, scaled } from "./words.js";

/** A saturated counter is never decremented, because its true value is unknown. */
const SATURATED = 15;
/** 2^32 divided by the golden ratio, the multiplier of Fibonacci hashing. */
const GOLDEN = 0x9e3779b9;

/** The cell index for one probe of a hash, below `size`, by double hashing. */
function placeBelow(low: number, high: number, probe: number, size: number): number {
  return scaled(mixed((low + Math.imul(probe, high | 1)) | 0), size);
}

function readCounter(base: number, place: number): number {
  return (u8[base + (place >>> 1)]! >>> ((place & 1) << 2)) & 15;
}

function setCounter(base: number, place: number, value: number): void {
  const at = base + (place >>> 1);
  const shift = (place & 1) << 2;
  u8[at] = (u8[at]! & ~(15 << shift)) | (value << shift);
}

/**
 * Increments each hash's counters.
 * @param filterAt u8[size / 2], two counters in a byte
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
      const place = placeBelow(low, high, probe, size);
      const value = readCounter(filterAt, place);
      if (value < SATURATED) setCounter(filterAt, place, value + 1);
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
      const place = placeBelow(low, high, probe, size);
      const value = readCounter(filterAt, place);
      if (value > 0 && value < SATURATED) setCounter(filterAt, place, value - 1);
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
      hit = readCounter(filterAt, placeBelow(low, high, probe, size)) > 0 ? 1 : 0;
    }
    u8[resultAt + i] = hit;
    hits += hit;
  }
  return hits;
}

/**
 * Runs one stable-filter step per hash (Deng, Rafiei 2006): looks it up, decrements `fade` consecutive cells at a
 * random offset, and sets the hash's cells to `most`. Writes 1 for each hash that was not in the filter, else 0.
 * @param filterAt u8[cells]
 * @param before number of hashes in earlier calls, which seeds the random offsets
 * @returns number of ones
 */
export function stableAddUnseen(
  filterAt: number,
  cells: number,
  probes: number,
  most: number,
  fade: number,
  seed: number,
  before: number,
  hashesAt: number,
  count: number,
  resultAt: number,
): number {
  const hashes = hashesAt >>> 2;
  const bytes = u8;
  let unseen = 0;
  for (let i = 0; i < count; i++) {
    const low = u32[hashes + 2 * i]!;
    const high = u32[hashes + 2 * i + 1]!;
    let fresh = 0;
    for (let probe = 0; probe < probes; probe++) {
      if (bytes[filterAt + placeBelow(low, high, probe, cells)] === 0) fresh = 1;
    }
    let cell = scaled(mixed((seed + Math.imul(before + i, GOLDEN)) | 0), cells);
    for (let step = 0; step < fade; step++) {
      const value = bytes[filterAt + cell]!;
      if (value > 0) bytes[filterAt + cell] = value - 1;
      cell++;
      if (cell === cells) cell = 0;
    }
    for (let probe = 0; probe < probes; probe++) {
      bytes[filterAt + placeBelow(low, high, probe, cells)] = most;
    }
    bytes[resultAt + i] = fresh;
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
  cells: number,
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
      hit = u8[filterAt + placeBelow(low, high, probe, cells)]! > 0 ? 1 : 0;
    }
    u8[resultAt + i] = hit;
    hits += hit;
  }
  return hits;
}

/** Counts the cells that are zero. */
export function zeroCells(filterAt: number, cells: number): number {
  let zeros = 0;
  for (let at = filterAt; at < filterAt + cells; at++) if (u8[at] === 0) zeros++;
  return zeros;
}

/**
 * Adds 64-bit items to an exact set, using open addressing with linear probing. Zero marks an empty slot, so it must
 * not be added.
 * @param tableAt u32[2 * (mask + 1)], zeroed at first; the caller keeps it at most half full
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
    u8[resultAt + i] = fresh;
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
    u8[resultAt + i] = hit;
    hits += hit;
  }
  return hits;
}

/** Returns the u32 index of the item's slot, or of the empty slot where it would be inserted. */
function findItem(table: number, mask: number, low: number, high: number): number {
  const words = u32;
  let place = mixed((low + mixed(high)) | 0) & mask;
  for (;;) {
    const at = table + 2 * place;
    const heldLow = words[at]!;
    const heldHigh = words[at + 1]!;
    if ((heldLow === low && heldHigh === high) || (heldLow === 0 && heldHigh === 0)) return at;
    place = (place + 1) & mask;
  }
}
