/**
 * Kernels for three filters that test set membership by a "fingerprint", a few bits of a key's hash:
 * - A cuckoo filter stores the fingerprint in one of the key's two buckets, which have four slots each.
 * - An xor filter is built once, from all keys. A key has three slots, one in each third of the filter, and the XOR of
 *   their values is its fingerprint.
 * - A binary fuse filter is like an xor filter, but has many short segments. A key's slots are in three adjacent ones.
 *
 * Names that end in `At` are byte addresses, and `>>> 2` turns one into an index of `u32`.
 * A 64-bit hash is a pair of u32 words, low word first. `scaled(x, n)` maps a word to 0 .. n - 1, by its top bits.
 * TypeScript version of assembly/kernels/fingerprints.ts.
 */
import { getU8, setU8, u16, u32 } from "./memory.js";
import { scaled } from "./words.js";
import { xxh64High, xxh64Of8 } from "./xxhash.js";

/** Maximum evictions per insertion, as in the reference cuckoo filter implementation. */
const KICKS_MAX = 500;
/** 2^32 divided by the golden ratio, the multiplier of Fibonacci hashing. */
const GOLDEN = 0x9e3779b9;
/** The value of a free slot in a cuckoo filter. */
const EMPTY = 0;

/** Returns a fingerprint in 1 .. 2^bits - 1, so that it is never EMPTY. */
function cuckooFingerprint(low: number, bits: number): number {
  return 1 + scaled(low, (1 << bits) - 1);
}

/**
 * The other bucket of a fingerprint. Its two buckets add up to a hash of the fingerprint, modulo `buckets`, so each
 * can be found from the other without the key.
 */
function otherBucket(bucket: number, fingerprint: number, buckets: number): number {
  const sum = scaled(Math.imul(fingerprint, GOLDEN), buckets);
  return sum >= bucket ? sum - bucket : sum + buckets - bucket;
}

function slotValue(filterAt: number, slot: number, bits: number): number {
  return bits === 8 ? getU8(filterAt, slot) : u16[(filterAt >>> 1) + slot]!;
}

function setSlot(filterAt: number, slot: number, bits: number, value: number): void {
  if (bits === 8) setU8(filterAt, slot, value);
  else u16[(filterAt >>> 1) + slot] = value;
}

/**
 * Replaces `value` in the bucket by `replacement`.
 * @returns 1, or 0 when the bucket does not contain `value`
 */
function replaceInBucket(
  filterAt: number,
  bucket: number,
  bits: number,
  value: number,
  replacement: number,
): number {
  for (let slot = bucket * 4; slot < bucket * 4 + 4; slot++) {
    if (slotValue(filterAt, slot, bits) !== value) continue;
    setSlot(filterAt, slot, bits, replacement);
    return 1;
  }
  return 0;
}

/** 1 when one of the bucket's four slots contains the fingerprint. */
function isInBucket(filterAt: number, bucket: number, bits: number, fingerprint: number): number {
  // This tests all slots of a word at once. The multiplication repeats the fingerprint in each slot, so the XOR turns a
  // matching slot into zero. Subtracting 1 from each slot then sets a top bit that was clear only if some slot is zero.
  if (bits === 8) {
    const x = u32[(filterAt >>> 2) + bucket]! ^ Math.imul(fingerprint, 0x01010101);
    return ((x - 0x01010101) & ~x & 0x80808080) !== 0 ? 1 : 0;
  }
  const repeated = Math.imul(fingerprint, 0x00010001);
  const at = (filterAt >>> 2) + 2 * bucket;
  const x = u32[at]! ^ repeated;
  const y = u32[at + 1]! ^ repeated;
  return (((x - 0x00010001) & ~x) | ((y - 0x00010001) & ~y)) & 0x80008000 ? 1 : 0;
}

/**
 * Inserts hashes until one does not fit. The failed insertion leaves the filter unchanged.
 * @param filterAt u8 or u16[4 * buckets], four slots per bucket
 * @param bits of a fingerprint: 8 or 16
 * @param pathAt u32[500], scratch
 * @returns hashes inserted
 */
export function cuckooInsert(
  filterAt: number,
  buckets: number,
  bits: number,
  hashesAt: number,
  count: number,
  pathAt: number,
): number {
  const hashes = hashesAt >>> 2;
  for (let i = 0; i < count; i++) {
    const low = u32[hashes + 2 * i]!;
    const fingerprint = cuckooFingerprint(low, bits);
    const first = scaled(u32[hashes + 2 * i + 1]!, buckets);
    if (replaceInBucket(filterAt, first, bits, EMPTY, fingerprint) === 1) continue;
    const second = otherBucket(first, fingerprint, buckets);
    if (replaceInBucket(filterAt, second, bits, EMPTY, fingerprint) === 1) continue;
    if (insertByEviction(filterAt, buckets, bits, fingerprint, second, low, pathAt) === 0) return i;
  }
  return count;
}

/**
 * Inserts the fingerprint `carried` into the full bucket `start`. It evicts a random fingerprint, which is carried to
 * its other bucket, and so on until a bucket has a free slot. `pathAt` records the slots, so that this can be undone.
 * @returns 1, or 0 if no slot was found and all moves were undone
 */
function insertByEviction(
  filterAt: number,
  buckets: number,
  bits: number,
  carried: number,
  start: number,
  seed: number,
  pathAt: number,
): number {
  const path = pathAt >>> 2;
  let bucket = start;
  let state = seed;
  for (let step = 0; step < KICKS_MAX; step++) {
    // The top two bits of a linear congruential generator (Numerical Recipes) choose the slot.
    state = (Math.imul(state, 1664525) + 1013904223) | 0;
    const slot = bucket * 4 + (state >>> 30);
    const evicted = slotValue(filterAt, slot, bits);
    setSlot(filterAt, slot, bits, carried);
    u32[path + step] = slot;
    carried = evicted;
    bucket = otherBucket(bucket, carried, buckets);
    if (replaceInBucket(filterAt, bucket, bits, EMPTY, carried) === 1) return 1;
  }
  for (let step = KICKS_MAX; step > 0; step--) {
    const slot = u32[path + step - 1]!;
    const evicted = slotValue(filterAt, slot, bits);
    setSlot(filterAt, slot, bits, carried);
    carried = evicted;
  }
  return 0;
}

/**
 * Removes hashes that were inserted.
 * @returns number of hashes that were found
 */
export function cuckooRemove(
  filterAt: number,
  buckets: number,
  bits: number,
  hashesAt: number,
  count: number,
): number {
  const hashes = hashesAt >>> 2;
  let found = 0;
  for (let i = 0; i < count; i++) {
    const fingerprint = cuckooFingerprint(u32[hashes + 2 * i]!, bits);
    const first = scaled(u32[hashes + 2 * i + 1]!, buckets);
    if (replaceInBucket(filterAt, first, bits, fingerprint, EMPTY) === 1) found++;
    else {
      const second = otherBucket(first, fingerprint, buckets);
      found += replaceInBucket(filterAt, second, bits, fingerprint, EMPTY);
    }
  }
  return found;
}

/**
 * Writes 1 for each hash that may be in the filter, else 0.
 * @returns the number of hits
 */
export function cuckooQuery(
  filterAt: number,
  buckets: number,
  bits: number,
  hashesAt: number,
  count: number,
  resultAt: number,
): number {
  const hashes = hashesAt >>> 2;
  let hits = 0;
  for (let i = 0; i < count; i++) {
    const fingerprint = cuckooFingerprint(u32[hashes + 2 * i]!, bits);
    const first = scaled(u32[hashes + 2 * i + 1]!, buckets);
    const second = otherBucket(first, fingerprint, buckets);
    const hit =
      isInBucket(filterAt, first, bits, fingerprint) |
      isInBucket(filterAt, second, bits, fingerprint);
    setU8(resultAt, i, hit);
    hits += hit;
  }
  return hits;
}

/** The high word of the last seededHash() result. */
let highWord = 0;

/**
 * Returns the hash itself for seed 0, and otherwise rehashes it. Building an xor or fuse filter can fail, and the
 * caller then tries another seed, which maps all keys to new slots.
 * @param at the u32 index of the hash
 * @returns the low word; the high word is left in `highWord`
 */
function seededHash(at: number, seed: number): number {
  const low = u32[at]!;
  highWord = u32[at + 1]!;
  if (seed === 0) return low;
  const rehashedLow = xxh64Of8(low, highWord, seed, 0);
  highWord = xxh64High();
  return rehashedLow;
}

function fingerprintOf(low: number, high: number): number {
  return (low ^ high) & 0xff;
}

/**
 * A key's slot in part 0, 1 or 2 of an xor filter, whose parts have `partSlots` slots each. The parts use the hash bits
 * from 63, 42 and 21 downwards.
 */
function xorSlot(low: number, high: number, partSlots: number, part: number): number {
  if (part === 0) return scaled(high, partSlots);
  if (part === 1) return partSlots + scaled((low >>> 11) | (high << 21), partSlots);
  return 2 * partSlots + scaled((low << 10) | (high >>> 22), partSlots);
}

/**
 * A key's slot in a binary fuse filter, `part` (1 or 2) segments after that of `firstSlot`.
 * @param segmentSlots the slots per segment, a power of two
 */
function fuseSlot(
  low: number,
  high: number,
  firstSlot: number,
  segmentSlots: number,
  part: number,
): number {
  // Move on by whole segments, then XOR the position within the segment with the hash bits from 18 or from 0 upwards.
  const hashBits = part === 1 ? (low >>> 18) | (high << 14) : low;
  return ((firstSlot + part * segmentSlots) ^ (hashBits & (segmentSlots - 1))) >>> 0;
}

/**
 * Computes each hash's three slots and fingerprint for peelTriples. Sorted hashes give sorted first slots.
 * @param partSlots the number of slots in one third of the filter
 * @param placesAt u32[3 * count]; receives the three slots of each hash
 * @param printsAt u8[count]; receives the fingerprints
 */
export function xorPlaces(
  hashesAt: number,
  count: number,
  seed: number,
  partSlots: number,
  placesAt: number,
  printsAt: number,
): void {
  const hashes = hashesAt >>> 2;
  for (let i = 0; i < count; i++) {
    const low = seededHash(hashes + 2 * i, seed);
    const high = highWord;
    const at = (placesAt >>> 2) + 3 * i;
    u32[at] = xorSlot(low, high, partSlots, 0);
    u32[at + 1] = xorSlot(low, high, partSlots, 1);
    u32[at + 2] = xorSlot(low, high, partSlots, 2);
    setU8(printsAt, i, fingerprintOf(low, high));
  }
}

/**
 * Like xorPlaces for a binary fuse filter.
 * @param segmentSlots the slots per segment, a power of two
 * @param starts the number of slots that can be a key's first slot
 */
export function fusePlaces(
  hashesAt: number,
  count: number,
  seed: number,
  segmentSlots: number,
  starts: number,
  placesAt: number,
  printsAt: number,
): void {
  const hashes = hashesAt >>> 2;
  for (let i = 0; i < count; i++) {
    const low = seededHash(hashes + 2 * i, seed);
    const high = highWord;
    const firstSlot = scaled(high, starts);
    const at = (placesAt >>> 2) + 3 * i;
    u32[at] = firstSlot;
    u32[at + 1] = fuseSlot(low, high, firstSlot, segmentSlots, 1);
    u32[at + 2] = fuseSlot(low, high, firstSlot, segmentSlots, 2);
    setU8(printsAt, i, fingerprintOf(low, high));
  }
}

/**
 * Fills `filterAt` so that the XOR of each key's three slots is its fingerprint. Keys are numbered from 0.
 *
 * A key that is alone in a slot can use that slot to correct its XOR, whatever its other two slots hold. Such a key is
 * "peeled" (set aside), which may leave other keys alone in a slot. Then the slots are filled in the reverse order.
 * @param filterAt u8[slots], zeroed
 * @param placesAt with `printsAt`, the output of xorPlaces or fusePlaces
 * @param scratchAt u32[3 * slots + count], zeroed
 * @returns 1 on success; 0 if peeling gets stuck, in which case another seed is needed
 */
export function peelTriples(
  filterAt: number,
  slots: number,
  placesAt: number,
  printsAt: number,
  count: number,
  scratchAt: number,
): number {
  const words = u32;
  const places = placesAt >>> 2;
  // A slot's "tally" is two words: the number of its keys, and their XOR. For a single key, the XOR is that key.
  const tallies = scratchAt >>> 2;
  // The slots that have a single key.
  const queue = tallies + 2 * slots;
  // The peeled keys in order, and the slot in which each was alone. These slots overwrite queue entries already read.
  const peeledKeys = queue + slots;
  const peeledSlots = queue;

  for (let at = 0; at < 3 * count; at++) {
    updateTally(tallies, words[places + at]!, (at / 3) >>> 0, 1);
  }
  let queued = 0;
  let peeled = 0;
  for (let slot = 0; slot < slots; slot++) {
    if (words[tallies + 2 * slot] === 1) words[queue + queued++] = slot;
  }
  for (let next = 0; next < queued; next++) {
    const slot = words[queue + next]!;
    // The slot's key may have been peeled from another slot meanwhile.
    if (words[tallies + 2 * slot] !== 1) continue;
    const key = words[tallies + 2 * slot + 1]!;
    words[peeledSlots + peeled] = slot;
    words[peeledKeys + peeled] = key;
    peeled++;
    for (let at = places + 3 * key; at < places + 3 * key + 3; at++) {
      const slotOfKey = words[at]!;
      const keysLeft = updateTally(tallies, slotOfKey, key, -1);
      if (keysLeft === 1) words[queue + queued++] = slotOfKey;
    }
  }
  if (peeled !== count) return 0;

  for (; peeled > 0; peeled--) {
    const key = words[peeledKeys + peeled - 1]!;
    const at = places + 3 * key;
    // The key's own slot is still 0, so it adds nothing to xorOfSlots.
    const ownSlot = words[peeledSlots + peeled - 1]!;
    setU8(
      filterAt,
      ownSlot,
      getU8(printsAt, key) ^ xorOfSlots(filterAt, words[at]!, words[at + 1]!, words[at + 2]!),
    );
  }
  return 1;
}

/** Adds (`change` 1) or removes (-1) a key in a slot's tally. Returns the slot's new number of keys. */
function updateTally(tallies: number, slot: number, key: number, change: number): number {
  const at = tallies + 2 * slot;
  const keys = u32[at]! + change;
  u32[at] = keys;
  u32[at + 1]! ^= key;
  return keys;
}

function xorOfSlots(filterAt: number, a: number, b: number, c: number): number {
  return getU8(filterAt, a) ^ getU8(filterAt, b) ^ getU8(filterAt, c);
}

/**
 * Writes 1 for each hash that may be in the filter, else 0.
 * @returns number of ones
 */
export function xorQuery(
  filterAt: number,
  partSlots: number,
  seed: number,
  hashesAt: number,
  count: number,
  resultAt: number,
): number {
  const hashes = hashesAt >>> 2;
  let hits = 0;
  for (let i = 0; i < count; i++) {
    const low = seededHash(hashes + 2 * i, seed);
    const high = highWord;
    const stored = xorOfSlots(
      filterAt,
      xorSlot(low, high, partSlots, 0),
      xorSlot(low, high, partSlots, 1),
      xorSlot(low, high, partSlots, 2),
    );
    const hit = stored === fingerprintOf(low, high) ? 1 : 0;
    setU8(resultAt, i, hit);
    hits += hit;
  }
  return hits;
}

/** Like xorQuery, for a binary fuse filter. See fusePlaces for `segmentSlots` and `starts`. */
export function fuseQuery(
  filterAt: number,
  segmentSlots: number,
  starts: number,
  seed: number,
  hashesAt: number,
  count: number,
  resultAt: number,
): number {
  const hashes = hashesAt >>> 2;
  let hits = 0;
  for (let i = 0; i < count; i++) {
    const low = seededHash(hashes + 2 * i, seed);
    const high = highWord;
    const firstSlot = scaled(high, starts);
    const stored = xorOfSlots(
      filterAt,
      firstSlot,
      fuseSlot(low, high, firstSlot, segmentSlots, 1),
      fuseSlot(low, high, firstSlot, segmentSlots, 2),
    );
    const hit = stored === fingerprintOf(low, high) ? 1 : 0;
    setU8(resultAt, i, hit);
    hits += hit;
  }
  return hits;
}
