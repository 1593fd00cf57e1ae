/**
 * Kernels for three layouts of Bloom filters, which differ in the bits that a 64-bit hash sets:
 * - split…: the hash's high word selects a block of eight words. Its low word selects one bit in each of them, and
 *   these eight bits are the hash's "mask". The rotating… and population… functions use this layout too.
 * - blocked…: the high word selects a block, and the hash sets `probes` bits anywhere in that block.
 * - classic…: the hash sets `probes` bits anywhere in the filter.
 *
 * Parameters that end in `At` are byte addresses, and `>>> 2` turns one into an index of `u32`. A call handles `count`
 * hashes, each a pair of u32 words with the low word first. Answers go to `resultAt`, one byte per hash.
 * Of the imports, `mixed(x)` scrambles a word, and `scaled(x, n)` maps a word to 0 .. n - 1.
 * TypeScript version of assembly/kernels/bloom.ts, without SIMD.
 */
import { f64, popcount, setU8, u32 } from "./memory.js";
import { mixed, scaled } from "./words.js";
import { xxh64, xxh64High, xxh64Of8 } from "./xxhash.js";

/** Bytes of a split block. */
export const SPLIT_BLOCK_BYTES = 32;

// Apache Parquet's salts, one per word of a block. The top five bits of (low word * salt) select the word's bit.
const SALT_0 = 0x47b6137b | 0;
const SALT_1 = 0x44974d91 | 0;
const SALT_2 = 0x8824ad5b | 0;
const SALT_3 = 0xa2b7289d | 0;
const SALT_4 = 0x705495c7 | 0;
const SALT_5 = 0x2df1424b | 0;
const SALT_6 = 0x9efc4947 | 0;
const SALT_7 = 0x5c6bfb31 | 0;
const BLOCK_SALT = 0x9e3779b1 | 0;

// xxh64 hashes a range of bytes, and xxh64Of8 two words. Their last two arguments are the seed, which is 0 here.
// Both return the low word of the hash, and xxh64High() then returns its high word.

/** XXH64 of u32 keys, each as 8 little-endian bytes: u32[count] -> hashes, u32[2 * count]. */
export function hashKeys32(keysAt: number, count: number, hashesAt: number): void {
  const words = u32;
  const keys = keysAt >>> 2;
  const hashes = hashesAt >>> 2;
  for (let i = 0; i < count; i++) {
    words[hashes + 2 * i] = xxh64Of8(words[keys + i]!, 0, 0, 0);
    words[hashes + 2 * i + 1] = xxh64High();
  }
}

/** Like hashKeys32 for 64-bit keys, u32[2 * count], low word first. */
export function hashKeys64(keysAt: number, count: number, hashesAt: number): void {
  const words = u32;
  const keys = keysAt >>> 2;
  const hashes = hashesAt >>> 2;
  for (let i = 0; i < count; i++) {
    words[hashes + 2 * i] = xxh64Of8(words[keys + 2 * i]!, words[keys + 2 * i + 1]!, 0, 0);
    words[hashes + 2 * i + 1] = xxh64High();
  }
}

/** XXH64 of keys of any length: key i is the bytes from starts[i] to starts[i + 1] - 1 at `bytesAt`. */
export function hashKeyBytes(
  bytesAt: number,
  startsAt: number,
  count: number,
  hashesAt: number,
): void {
  const words = u32;
  const starts = startsAt >>> 2;
  const hashes = hashesAt >>> 2;
  for (let i = 0; i < count; i++) {
    const start = words[starts + i]!;
    words[hashes + 2 * i] = xxh64(bytesAt + start, words[starts + i + 1]! - start, 0, 0);
    words[hashes + 2 * i + 1] = xxh64High();
  }
}

/** The u32 index of the block that a hash's high word selects, in a filter that starts at the u32 index `filter`. */
function splitBlock(filter: number, blocks: number, high: number): number {
  return filter + scaled(high, blocks) * 8;
}

/**
 * Inserts hashes.
 * @param filterAt u8[32 * blocks], aligned to 16
 */
export function splitInsert(
  filterAt: number,
  blocks: number,
  hashesAt: number,
  count: number,
): void {
  const words = u32;
  const hashes = hashesAt >>> 2;
  const filter = filterAt >>> 2;
  for (let i = 0; i < count; i++) {
    const low = words[hashes + 2 * i]! | 0;
    setMask(splitBlock(filter, blocks, words[hashes + 2 * i + 1]!), low);
  }
}

function setMask(block: number, low: number): void {
  const words = u32;
  words[block]! |= 1 << (Math.imul(low, SALT_0) >>> 27);
  words[block + 1]! |= 1 << (Math.imul(low, SALT_1) >>> 27);
  words[block + 2]! |= 1 << (Math.imul(low, SALT_2) >>> 27);
  words[block + 3]! |= 1 << (Math.imul(low, SALT_3) >>> 27);
  words[block + 4]! |= 1 << (Math.imul(low, SALT_4) >>> 27);
  words[block + 5]! |= 1 << (Math.imul(low, SALT_5) >>> 27);
  words[block + 6]! |= 1 << (Math.imul(low, SALT_6) >>> 27);
  words[block + 7]! |= 1 << (Math.imul(low, SALT_7) >>> 27);
}

/** 1 when all bits of the mask are set. Words are tested one by one: most misses end early. */
function hasMask(block: number, low: number): number {
  const words = u32;
  return (words[block]! >>> (Math.imul(low, SALT_0) >>> 27)) & 1 &&
    (words[block + 1]! >>> (Math.imul(low, SALT_1) >>> 27)) & 1 &&
    (words[block + 2]! >>> (Math.imul(low, SALT_2) >>> 27)) & 1 &&
    (words[block + 3]! >>> (Math.imul(low, SALT_3) >>> 27)) & 1 &&
    (words[block + 4]! >>> (Math.imul(low, SALT_4) >>> 27)) & 1 &&
    (words[block + 5]! >>> (Math.imul(low, SALT_5) >>> 27)) & 1 &&
    (words[block + 6]! >>> (Math.imul(low, SALT_6) >>> 27)) & 1 &&
    (words[block + 7]! >>> (Math.imul(low, SALT_7) >>> 27)) & 1
    ? 1
    : 0;
}

/** Sets the mask's bits. Returns 1 if any of them was clear. */
function addToBlock(block: number, low: number): number {
  // No branch: whether a key is new cannot be predicted.
  const words = u32;
  const missing =
    addBit(words, block, Math.imul(low, SALT_0)) |
    addBit(words, block + 1, Math.imul(low, SALT_1)) |
    addBit(words, block + 2, Math.imul(low, SALT_2)) |
    addBit(words, block + 3, Math.imul(low, SALT_3)) |
    addBit(words, block + 4, Math.imul(low, SALT_4)) |
    addBit(words, block + 5, Math.imul(low, SALT_5)) |
    addBit(words, block + 6, Math.imul(low, SALT_6)) |
    addBit(words, block + 7, Math.imul(low, SALT_7));
  return +(missing !== 0);
}

/**
 * Sets the bit selected by the top five bits of `product`.
 * @returns the bit if it was missing, else 0
 */
function addBit(words: Uint32Array, index: number, product: number): number {
  const bit = 1 << (product >>> 27);
  const before = words[index]!;
  words[index] = before | bit;
  return bit & ~before;
}

/**
 * Writes 1 for each hash that may be in the filter, else 0.
 * @returns number of ones
 */
export function splitQuery(
  filterAt: number,
  blocks: number,
  hashesAt: number,
  count: number,
  resultAt: number,
): number {
  const words = u32;
  const hashes = hashesAt >>> 2;
  const filter = filterAt >>> 2;
  let hits = 0;
  for (let i = 0; i < count; i++) {
    const block = splitBlock(filter, blocks, words[hashes + 2 * i + 1]!);
    const hit = hasMask(block, words[hashes + 2 * i]! | 0);
    setU8(resultAt, i, hit);
    hits += hit;
  }
  return hits;
}

/**
 * Looks up and inserts: writes 1 for each hash that was not in the filter, else 0.
 * @returns number of ones
 */
export function splitAddUnseen(
  filterAt: number,
  blocks: number,
  hashesAt: number,
  count: number,
  resultAt: number,
): number {
  const words = u32;
  const hashes = hashesAt >>> 2;
  const filter = filterAt >>> 2;
  let unseen = 0;
  for (let i = 0; i < count; i++) {
    const block = splitBlock(filter, blocks, words[hashes + 2 * i + 1]!);
    const fresh = addToBlock(block, words[hashes + 2 * i]! | 0);
    setU8(resultAt, i, fresh);
    unseen += fresh;
  }
  return unseen;
}

/** The number of hashes that were new to the active filter in the last rotatingAdd call. */
let activeGained = 0;

/**
 * Like splitAddUnseen, for a filter that forgets old hashes by keeping two "generations": the active one, which gets
 * all insertions, and the previous one at `otherAt`. A hash is unseen if neither contains it. The function stops once
 * the active generation has gained `capacity` hashes, so that the caller can rotate the generations.
 * @returns the number of hashes handled; rotatingGained then returns how many the active generation gained
 */
export function rotatingAdd(
  activeAt: number,
  otherAt: number,
  blocks: number,
  hashesAt: number,
  count: number,
  capacity: number,
  resultAt: number,
): number {
  const words = u32;
  const hashes = hashesAt >>> 2;
  activeGained = 0;
  let i = 0;
  for (; i < count && activeGained < capacity; i++) {
    const low = words[hashes + 2 * i]! | 0;
    const high = words[hashes + 2 * i + 1]!;
    const fresh = addToBlock(splitBlock(activeAt >>> 2, blocks, high), low);
    activeGained += fresh;
    const isInOther = hasMask(splitBlock(otherAt >>> 2, blocks, high), low);
    setU8(resultAt, i, fresh & (1 - isInOther));
  }
  return i;
}

export function rotatingGained(): number {
  return activeGained;
}

/**
 * Inserts into a filter of `blocks` blocks. Each has 2^blockShift bits (blockShift is 6 .. 9), which is
 * 2^(blockShift - 5) words. Probes use double hashing: probe p scrambles low + p * (high | 1), and the top `blockShift`
 * bits of the result select a bit of the block.
 */
export function blockedInsert(
  filterAt: number,
  blocks: number,
  blockShift: number,
  probes: number,
  hashesAt: number,
  count: number,
): void {
  const hashes = hashesAt >>> 2;
  for (let i = 0; i < count; i++) {
    const high = u32[hashes + 2 * i + 1]!;
    const block = (filterAt >>> 2) + (scaled(high, blocks) << (blockShift - 5));
    let probeHash = u32[hashes + 2 * i]! | 0;
    for (let probe = 0; probe < probes; probe++) {
      setBit(block, mixed(probeHash) >>> (32 - blockShift));
      probeHash = (probeHash + (high | 1)) | 0;
    }
  }
}

/** Like splitQuery, for a blocked filter. */
export function blockedQuery(
  filterAt: number,
  blocks: number,
  blockShift: number,
  probes: number,
  hashesAt: number,
  count: number,
  resultAt: number,
): number {
  const hashes = hashesAt >>> 2;
  let hits = 0;
  for (let i = 0; i < count; i++) {
    const high = u32[hashes + 2 * i + 1]!;
    const block = (filterAt >>> 2) + (scaled(high, blocks) << (blockShift - 5));
    let probeHash = u32[hashes + 2 * i]! | 0;
    // The loop stops at the first clear bit, so `probesLeft` reaches 0 only if all bits are set.
    let probesLeft = probes;
    while (readBit(block, mixed(probeHash) >>> (32 - blockShift)) === 1 && --probesLeft !== 0) {
      probeHash = (probeHash + (high | 1)) | 0;
    }
    const hit = probesLeft === 0 ? 1 : 0;
    setU8(resultAt, i, hit);
    hits += hit;
  }
  return hits;
}

/** Inserts into a filter of `size` bits, 1 .. 2^32 - 1. Probes use double hashing, as in blockedInsert. */
export function classicInsert(
  filterAt: number,
  size: number,
  probes: number,
  hashesAt: number,
  count: number,
): void {
  const hashes = hashesAt >>> 2;
  const filter = filterAt >>> 2;
  for (let i = 0; i < count; i++) {
    const step = u32[hashes + 2 * i + 1]! | 1;
    let probeHash = u32[hashes + 2 * i]! | 0;
    for (let probe = 0; probe < probes; probe++) {
      setBit(filter, scaled(mixed(probeHash), size));
      probeHash = (probeHash + step) | 0;
    }
  }
}

/** Like splitQuery, for a classic filter. */
export function classicQuery(
  filterAt: number,
  size: number,
  probes: number,
  hashesAt: number,
  count: number,
  resultAt: number,
): number {
  const hashes = hashesAt >>> 2;
  const filter = filterAt >>> 2;
  let hits = 0;
  for (let i = 0; i < count; i++) {
    const step = u32[hashes + 2 * i + 1]! | 1;
    let probeHash = u32[hashes + 2 * i]! | 0;
    // The loop stops at the first clear bit, so `probesLeft` reaches 0 only if all bits are set.
    let probesLeft = probes;
    while (readBit(filter, scaled(mixed(probeHash), size)) === 1 && --probesLeft !== 0) {
      probeHash = (probeHash + step) | 0;
    }
    const hit = probesLeft === 0 ? 1 : 0;
    setU8(resultAt, i, hit);
    hits += hit;
  }
  return hits;
}

/** Sets a bit in the bitset that starts at the u32 index `base`. A shift uses only the low five bits of its count. */
function setBit(base: number, bit: number): void {
  u32[base + (bit >>> 5)]! |= 1 << bit;
}

function readBit(base: number, bit: number): number {
  return (u32[base + (bit >>> 5)]! >>> bit) & 1;
}

/** Zeroes `bytes` bytes, a multiple of 8. In shared memory, an f64 fill is three times as fast as a byte fill. */
export function filterClear(at: number, bytes: number): void {
  f64.fill(0, at / 8, (at + bytes) / 8);
}

/** ORs the filter at `fromAt` into the one at `intoAt`; `bytes` is a multiple of 8. */
export function filterUnion(intoAt: number, fromAt: number, bytes: number): void {
  const words = u32;
  const into = intoAt >>> 2;
  const from = fromAt >>> 2;
  for (let i = 0; i < bytes >>> 2; i++) words[into + i]! |= words[from + i]!;
}

/** Counts the set bits. `bytes` must be a multiple of 8. */
export function filterOnes(at: number, bytes: number): number {
  const words = u32;
  const end = (at + bytes) / 4;
  let ones = 0;
  for (let i = at >>> 2; i < end; i++) ones += popcount(words[i]!);
  return ones;
}

/** The address that stands for an absent population. */
const NO_FILTERS = 0;

/**
 * Inserts the id messages[i] into the filter of nodes[i]. A "population" is an array of split-block filters, one per
 * node, with `blocks` blocks each.
 * @param nodesAt u32[count]
 * @param messagesAt u32[count], message ids, which this function hashes
 */
export function populationInsert(
  filtersAt: number,
  blocks: number,
  nodesAt: number,
  messagesAt: number,
  count: number,
): void {
  const words = u32;
  for (let i = 0; i < count; i++) {
    const low = xxh64Of8(words[(messagesAt >>> 2) + i]!, 0, 0, 0) | 0;
    const filter = (filtersAt >>> 2) + words[(nodesAt >>> 2) + i]! * blocks * 8;
    setMask(splitBlock(filter, blocks, xxh64High()), low);
  }
}

/**
 * Writes 1 for each i for which the filter of nodes[i] may contain messages[i], else 0.
 * @param otherAt a second population to look in, the previous generation (see rotatingAdd); or NO_FILTERS
 * @returns number of ones
 */
export function populationQuery(
  filtersAt: number,
  otherAt: number,
  blocks: number,
  nodesAt: number,
  messagesAt: number,
  count: number,
  resultAt: number,
): number {
  const words = u32;
  let hits = 0;
  for (let i = 0; i < count; i++) {
    const low = xxh64Of8(words[(messagesAt >>> 2) + i]!, 0, 0, 0) | 0;
    const high = xxh64High();
    const offset = words[(nodesAt >>> 2) + i]! * blocks * 8;
    let hit = hasMask(splitBlock((filtersAt >>> 2) + offset, blocks, high), low);
    if (hit === 0 && otherAt !== NO_FILTERS) {
      hit = hasMask(splitBlock((otherAt >>> 2) + offset, blocks, high), low);
    }
    setU8(resultAt, i, hit);
    hits += hit;
  }
  return hits;
}

/**
 * Inserts like populationInsert. Writes 1 for each message that its node had in neither generation, else 0.
 * @returns number of ones
 */
export function populationAddUnseen(
  filtersAt: number,
  otherAt: number,
  blocks: number,
  nodesAt: number,
  messagesAt: number,
  count: number,
  resultAt: number,
): number {
  return addUnseen(filtersAt, otherAt, blocks, nodesAt, messagesAt, count, resultAt, false);
}

function addUnseen(
  filtersAt: number,
  otherAt: number,
  blocks: number,
  nodesAt: number,
  messagesAt: number,
  count: number,
  resultAt: number,
  areHashes: boolean,
): number {
  const words = u32;
  let unseen = 0;
  for (let i = 0; i < count; i++) {
    const message = words[(messagesAt >>> 2) + i]!;
    const low = areHashes ? message | 0 : xxh64Of8(message, 0, 0, 0) | 0;
    const high = areHashes ? Math.imul(low, BLOCK_SALT) >>> 0 : xxh64High();
    const offset = words[(nodesAt >>> 2) + i]! * blocks * 8;
    let fresh = addToBlock(splitBlock((filtersAt >>> 2) + offset, blocks, high), low);
    if (otherAt !== NO_FILTERS && fresh === 1) {
      fresh = 1 - hasMask(splitBlock((otherAt >>> 2) + offset, blocks, high), low);
    }
    setU8(resultAt, i, fresh);
    unseen += fresh;
  }
  return unseen;
}

/**
 * populationAddUnseen for messages that are 32-bit hashes already. One selects the mask, and times BLOCK_SALT the block.
 * Unlike its twin it does not read ahead, which gains nothing here.
 */
export function populationAddHashes(
  filtersAt: number,
  otherAt: number,
  blocks: number,
  nodesAt: number,
  hashesAt: number,
  count: number,
  resultAt: number,
  _aheadAt: number,
  _aheadStep: number,
): number {
  return addUnseen(filtersAt, otherAt, blocks, nodesAt, hashesAt, count, resultAt, true);
}
