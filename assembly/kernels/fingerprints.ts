/**
 * Membership filters that store a short fingerprint of each key. They work on batches of 64-bit hashes of the keys
 * (u32 pairs, low word first). Cuckoo filters come first, then xor and binary fuse filters for static sets.
 * Twin: src/kernels/fingerprints.ts.
 */
import { xxh64High, xxh64Of8 } from "./xxhash";

// A cuckoo filter (Fan et al. 2014) is an array of buckets of four slots. A key's fingerprint is in one of two buckets.
// When both are full, an insertion evicts another fingerprint, which moves to its own other bucket.

/** Number of fingerprints that an insertion moves before it gives up, as in the authors' library. */
const EVICTIONS_MAX: u32 = 500;
/** 2^32 divided by the golden ratio. Multiplying by it hashes a fingerprint. */
const GOLDEN: u32 = 0x9e3779b9;
const EMPTY: u32 = 0;
/** What slotWith returns when none of the slots 0 to 3 matches. */
const NO_SLOT: u32 = 4;

/** Maps a word to 0 .. bound - 1. */
function scaleBelow(word: u32, bound: u32): u32 {
  return <u32>((<u64>word * <u64>bound) >>> 32);
}

/** A fingerprint from 1 to 2^bits - 1. It is never EMPTY. */
function cuckooFingerprint(low: u32, bits: u32): u32 {
  return 1 + scaleBelow(low, (<u32>1 << bits) - 1);
}

/** A fingerprint's two buckets add up to a hash of the fingerprint, modulo `buckets`, so each gives the other. */
function otherBucket(bucket: u32, fingerprint: u32, buckets: u32): u32 {
  const sum = scaleBelow(fingerprint * GOLDEN, buckets);
  return sum >= bucket ? sum - bucket : sum + buckets - bucket;
}

function slotValue(filterAt: u32, slot: u32, bits: u32): u32 {
  return bits == 8 ? <u32>load<u8>(filterAt + slot) : <u32>load<u16>(filterAt + (slot << 1));
}

function setSlot(filterAt: u32, slot: u32, bits: u32, value: u32): void {
  if (bits == 8) store<u8>(filterAt + slot, <u8>value);
  else store<u16>(filterAt + (slot << 1), <u16>value);
}

/** The first of the bucket's four slots that contains `value`; NO_SLOT when none does. */
function slotWith(filterAt: u32, bucket: u32, bits: u32, value: u32): u32 {
  // The whole bucket is XORed with four copies of `value`, so a matching slot is zero in x. The standard test for a
  // zero byte, (x - 0x0101..) & ~x & 0x8080.., has its lowest set bit in the first such slot. Dividing that bit's
  // position by the width of a slot gives the slot's number.
  if (bits == 8) {
    const x = load<u32>(filterAt + (bucket << 2)) ^ (value * 0x01010101);
    // Bit 39 stands for a fifth slot, so that the result is NO_SLOT when none matches.
    return <u32>ctz<u64>(<u64>((x - 0x01010101) & ~x & 0x80808080) | 0x8000000000) >>> 3;
  }
  const x = load<u64>(filterAt + (bucket << 3)) ^ (<u64>value * 0x0001000100010001);
  return <u32>ctz<u64>((x - 0x0001000100010001) & ~x & 0x8000800080008000) >>> 4;
}

/**
 * Replaces `value` in the bucket by `replacement`.
 * @returns 1, or 0 when the bucket does not contain `value`
 */
function replaceInBucket(filterAt: u32, bucket: u32, bits: u32, value: u32, replacement: u32): u32 {
  const slot = slotWith(filterAt, bucket, bits, value);
  if (slot == NO_SLOT) return 0;
  setSlot(filterAt, (bucket << 2) + slot, bits, replacement);
  return 1;
}

/**
 * Inserts hashes until one does not fit. The failed insertion leaves the filter unchanged.
 * @param filterAt u8 or u16[4 * buckets], four slots per bucket
 * @param bits of a fingerprint: 8 or 16
 * @param pathAt u32[500], scratch
 * @returns hashes inserted
 */
export function cuckooInsert(
  filterAt: u32, buckets: u32, bits: u32, hashesAt: u32, count: u32, pathAt: u32,
): u32 {
  for (let i: u32 = 0; i < count; i++) {
    const low = load<u32>(hashesAt + (i << 3)), high = load<u32>(hashesAt + (i << 3), 4);
    const fingerprint = cuckooFingerprint(low, bits);
    const first = scaleBelow(high, buckets);
    if (replaceInBucket(filterAt, first, bits, EMPTY, fingerprint) == 1) continue;
    const second = otherBucket(first, fingerprint, buckets);
    if (replaceInBucket(filterAt, second, bits, EMPTY, fingerprint) == 1) continue;
    if (insertByEviction(filterAt, buckets, bits, fingerprint, second, low, pathAt) == 0) return i;
  }
  return count;
}

/**
 * Puts the fingerprint `carried` in a random slot of the full bucket `start`, and carries the evicted fingerprint to
 * its other bucket, and so on until a bucket has a free slot. `pathAt` records the overwritten slots.
 * @returns 1 on success; 0 if it gave up and undid all moves
 */
function insertByEviction(
  filterAt: u32, buckets: u32, bits: u32, carried: u32, start: u32, seed: u32, pathAt: u32,
): u32 {
  let bucket = start, state = seed;
  for (let step: u32 = 0; step < EVICTIONS_MAX; step++) {
    state = state * 1664525 + 1013904223; // The LCG of Numerical Recipes; its top two bits pick the slot.
    const slot = (bucket << 2) + (state >>> 30);
    const moved = slotValue(filterAt, slot, bits);
    setSlot(filterAt, slot, bits, carried);
    store<u32>(pathAt + (step << 2), slot);
    carried = moved;
    bucket = otherBucket(bucket, carried, buckets);
    if (replaceInBucket(filterAt, bucket, bits, EMPTY, carried) == 1) return 1;
  }
  // Undo the moves, last first.
  for (let step = EVICTIONS_MAX; step > 0; step--) {
    const slot = load<u32>(pathAt + ((step - 1) << 2));
    const moved = slotValue(filterAt, slot, bits);
    setSlot(filterAt, slot, bits, carried);
    carried = moved;
  }
  return 0;
}

/**
 * Removes hashes that were inserted.
 * @returns number of hashes that were found
 */
export function cuckooRemove(
  filterAt: u32, buckets: u32, bits: u32, hashesAt: u32, count: u32,
): u32 {
  let found: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const fingerprint = cuckooFingerprint(load<u32>(hashesAt + (i << 3)), bits);
    const first = scaleBelow(load<u32>(hashesAt + (i << 3), 4), buckets);
    if (replaceInBucket(filterAt, first, bits, fingerprint, EMPTY) == 1) found++;
    else {
      const second = otherBucket(first, fingerprint, buckets);
      found += replaceInBucket(filterAt, second, bits, fingerprint, EMPTY);
    }
  }
  return found;
}

/**
 * Writes 1 for each hash that may be in the filter, else 0.
 * @returns how many may be in
 */
export function cuckooQuery(
  filterAt: u32, buckets: u32, bits: u32, hashesAt: u32, count: u32, resultAt: u32,
): u32 {
  let hits: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const fingerprint = cuckooFingerprint(load<u32>(hashesAt + (i << 3)), bits);
    const first = scaleBelow(load<u32>(hashesAt + (i << 3), 4), buckets);
    const second = otherBucket(first, fingerprint, buckets);
    const hit = u32(
      slotWith(filterAt, first, bits, fingerprint) < NO_SLOT ||
      slotWith(filterAt, second, bits, fingerprint) < NO_SLOT,
    );
    store<u8>(resultAt + i, <u8>hit);
    hits += hit;
  }
  return hits;
}

// Xor filters (Graf, Lemire 2020) and binary fuse filters (Graf, Lemire 2022) are arrays of one-byte slots. Each key
// has three slots, whose XOR is its fingerprint. The two kinds differ only in where those slots are:
// - An xor filter has three parts of `partSlots` slots each. A key has one slot in each part.
// - A fuse filter has many segments of `segmentSlots` slots each. A key's first slot is below `starts`, and its other
//   two are in the next two segments.
// To build a filter, call xorPlaces or fusePlaces, then peelTriples. If that fails, repeat with another seed.

/** Returns the hash at `at` for seed 0, and otherwise rehashes it, so that each seed gives the keys other slots. */
function seededHash(at: u32, seed: u32): u64 {
  if (seed == 0) return load<u64>(at);
  const low = xxh64Of8(load<u32>(at), load<u32>(at, 4), seed, 0);
  return <u64>low | (<u64>xxh64High() << 32);
}

function byteFingerprint(hash: u64): u32 {
  return <u32>(hash ^ (hash >>> 32)) & 0xff;
}

/**
 * A key's slot in part 0, 1 or 2 of an xor filter. The parts use the hash bits from 63, 42 and 21 downwards.
 * @param partSlots the number of slots in each part
 */
function xorSlot(hash: u64, partSlots: u32, part: u32): u32 {
  return part * partSlots + scaleBelow(<u32>rotl<u64>(hash, 32 + 21 * part), partSlots);
}

/** A key's first slot in a binary fuse filter. `starts` is the number of slots that can be a first slot. */
function fuseFirstSlot(hash: u64, starts: u32): u32 {
  return scaleBelow(<u32>(hash >>> 32), starts);
}

/** A key's slot in the segment that is `part` (1 or 2) segments after that of its first slot. */
function fuseSlot(hash: u64, firstSlot: u32, segmentSlots: u32, part: u32): u32 {
  // As in the paper, the position within the segment is that of the first slot, XORed with other bits of the hash.
  const offset = part == 1 ? <u32>(hash >>> 18) : <u32>hash;
  return (firstSlot + part * segmentSlots) ^ (offset & (segmentSlots - 1));
}

/**
 * Computes each hash's three slots and fingerprint for peelTriples. Sorted hashes give sorted first slots.
 * @param placesAt u32[3 * count]; receives three slot numbers (12 bytes) per key
 * @param printsAt u8[count]; receives the fingerprints
 */
export function xorPlaces(
  hashesAt: u32, count: u32, seed: u32, partSlots: u32, placesAt: u32, printsAt: u32,
): void {
  for (let i: u32 = 0; i < count; i++) {
    const hash = seededHash(hashesAt + (i << 3), seed);
    const at = placesAt + i * 12;
    store<u32>(at, xorSlot(hash, partSlots, 0));
    store<u32>(at, xorSlot(hash, partSlots, 1), 4);
    store<u32>(at, xorSlot(hash, partSlots, 2), 8);
    store<u8>(printsAt + i, <u8>byteFingerprint(hash));
  }
}

/**
 * The same for a binary fuse filter.
 * @param segmentSlots a power of two
 */
export function fusePlaces(
  hashesAt: u32, count: u32, seed: u32, segmentSlots: u32, starts: u32, placesAt: u32, printsAt: u32,
): void {
  for (let i: u32 = 0; i < count; i++) {
    const hash = seededHash(hashesAt + (i << 3), seed);
    const firstSlot = fuseFirstSlot(hash, starts);
    const at = placesAt + i * 12;
    store<u32>(at, firstSlot);
    store<u32>(at, fuseSlot(hash, firstSlot, segmentSlots, 1), 4);
    store<u32>(at, fuseSlot(hash, firstSlot, segmentSlots, 2), 8);
    store<u8>(printsAt + i, <u8>byteFingerprint(hash));
  }
}

/**
 * Fills `filterAt` so that the XOR of each key's three slots is its fingerprint. Keys are numbered 0 .. count - 1.
 * It "peels" the keys: it repeatedly removes a key that is the only one left in some slot. That slot becomes the key's
 * own slot, whose value can be chosen to suit that key.
 * @param filterAt u8[slots], zeroed
 * @param scratchAt u32[3 * slots + count], zeroed
 * @returns 1 on success; 0 if peeling gets stuck, in which case another seed is needed
 */
export function peelTriples(
  filterAt: u32, slots: u32, placesAt: u32, printsAt: u32, count: u32, scratchAt: u32,
): u32 {
  // The scratch memory holds three arrays:
  //   scratchAt  { u32 keyCount, u32 xorOfKeys }[slots], a tally of the keys that are left in each slot
  //   queueAt    u32[slots], slots that have come down to one key
  //   orderAt    u32[count], the peeled keys in order
  const queueAt = scratchAt + (slots << 3), orderAt = queueAt + (slots << 2);

  // Tally every key in its three slots.
  for (let key: u32 = 0; key < count; key++) {
    const at = placesAt + key * 12;
    updateTally(scratchAt, load<u32>(at), key, 1);
    updateTally(scratchAt, load<u32>(at, 4), key, 1);
    updateTally(scratchAt, load<u32>(at, 8), key, 1);
  }

  // Peel. In a slot with one key, xorOfKeys is that key.
  let queued: u32 = 0, peeled: u32 = 0;
  for (let slot: u32 = 0; slot < slots; slot++) {
    if (load<u32>(scratchAt + (slot << 3)) == 1) store<u32>(queueAt + (queued++ << 2), slot);
  }
  for (let next: u32 = 0; next < queued; next++) {
    const slot = load<u32>(queueAt + (next << 2));
    if (load<u32>(scratchAt + (slot << 3)) != 1) continue;
    const key = load<u32>(scratchAt + (slot << 3), 4);
    // The front of the queue has already been read. It is reused for the own slot of each peeled key.
    store<u32>(queueAt + (peeled << 2), slot);
    store<u32>(orderAt + (peeled << 2), key);
    peeled++;
    for (let offset: u32 = 0; offset < 12; offset += 4) {
      const keySlot = load<u32>(placesAt + key * 12 + offset);
      if (updateTally(scratchAt, keySlot, key, -1) == 1) store<u32>(queueAt + (queued++ << 2), keySlot);
    }
  }
  if (peeled != count) return 0;

  // Fill the own slots, last peeled first, so that no write changes a slot of a key that is already done.
  for (; peeled > 0; peeled--) {
    const key = load<u32>(orderAt + ((peeled - 1) << 2));
    const at = placesAt + key * 12;
    const value = <u32>load<u8>(printsAt + key) ^ xorOfSlots(
      filterAt, load<u32>(at), load<u32>(at, 4), load<u32>(at, 8),
    );
    store<u8>(filterAt + load<u32>(queueAt + ((peeled - 1) << 2)), <u8>value);
  }
  return 1;
}

/**
 * Adds a key to a slot's tally (`change` 1) or removes it (-1).
 * @returns number of keys at the slot
 */
function updateTally(talliesAt: u32, slot: u32, key: u32, change: i32): u32 {
  const at = talliesAt + (slot << 3);
  const keyCount = load<u32>(at) + change;
  store<u32>(at, keyCount);
  store<u32>(at, load<u32>(at, 4) ^ key, 4);
  return keyCount;
}

function xorOfSlots(filterAt: u32, a: u32, b: u32, c: u32): u32 {
  return <u32>load<u8>(filterAt + a) ^ <u32>load<u8>(filterAt + b) ^ <u32>load<u8>(filterAt + c);
}

/**
 * Writes 1 for each hash that may be in the filter, else 0.
 * @returns number of ones
 */
export function xorQuery(
  filterAt: u32, partSlots: u32, seed: u32, hashesAt: u32, count: u32, resultAt: u32,
): u32 {
  let hits: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const hash = seededHash(hashesAt + (i << 3), seed);
    const stored = xorOfSlots(
      filterAt, xorSlot(hash, partSlots, 0), xorSlot(hash, partSlots, 1), xorSlot(hash, partSlots, 2),
    );
    const hit = u32(stored == byteFingerprint(hash));
    store<u8>(resultAt + i, <u8>hit);
    hits += hit;
  }
  return hits;
}

/** Like xorQuery, for a binary fuse filter. */
export function fuseQuery(
  filterAt: u32, segmentSlots: u32, starts: u32, seed: u32, hashesAt: u32, count: u32, resultAt: u32,
): u32 {
  let hits: u32 = 0;
  for (let i: u32 = 0; i < count; i++) {
    const hash = seededHash(hashesAt + (i << 3), seed);
    const firstSlot = fuseFirstSlot(hash, starts);
    const stored = xorOfSlots(
      filterAt, firstSlot, fuseSlot(hash, firstSlot, segmentSlots, 1), fuseSlot(hash, firstSlot, segmentSlots, 2),
    );
    const hit = u32(stored == byteFingerprint(hash));
    store<u8>(resultAt + i, <u8>hit);
    hits += hit;
  }
  return hits;
}
