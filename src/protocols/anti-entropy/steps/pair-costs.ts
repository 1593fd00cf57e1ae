/**
 * The cost of one exchange between caller A and callee B: the bytes and round trips until A knows the set difference.
 * For trees and ranges, the cost depends on where the differing keys are in the key space; otherwise only on their
 * number.
 * In a `Pair`, `extra` counts the updates that only A has, `missing` those that only B has, and `held` all of B's. Both
 * also have the `settings.keys` initial keys. In sums of bytes, `HEADER + 1` is a packet header and a one-byte tag.
 */
import { Method, Pair, Updates, count, settings, shard, world } from "../model";
import {
  BUCKETS_BITS, FORM, HASH, HEADER, ID, LIST_BELOW, roundBytes, skipBytes, splitBytes,
  summaryBytes, varintBytes,
} from "./exchange-costs";

/** Compares the databases of a and b, and counts the cost. The result is valid until the next call. */
export function comparePair(a: Updates, b: Updates): Pair {
  const pair = shard.pair;
  const common = a.countCommon(b);
  pair.held = b.count();
  pair.extra = a.count() - common;
  pair.missing = pair.held - common;
  pair.trips = 1;
  const difference = pair.extra + pair.missing;
  if (settings.method == Method.full) pair.bytes = HEADER + 1 + HEADER + 1 + listBytes(settings.keys + pair.held);
  else if (settings.method == Method.merkle || settings.method == Method.range) {
    if (difference > 0) countPrefixes(a, b);
    if (settings.method == Method.merkle) treeCosts(pair, difference);
    else rangeCosts(pair, difference);
  } else if (settings.method == Method.checksum && difference > 0) checksumCosts(pair, a, b);
  else {
    pair.bytes = world.costs.byDifference[difference].bytes;
    pair.trips = world.costs.byDifference[difference].trips;
  }
  count.exchanges++;
  count.trips += pair.trips;
  count.differences += difference;
  count.comparingBytes += pair.bytes;
  return pair;
}

/** A list of ids and their number. */
function listBytes(ids: f64): f64 {
  return varintBytes(ids) + ID * ids;
}

/**
 * The cost of a checksum mismatch. B sends its young ids (at most `recentRounds` old). A replies with the young ids
 * that B lacks and an updated checksum.
 * If the checksums still differ, B sends all its ids.
 */
function checksumCosts(pair: Pair, a: Updates, b: Updates): void {
  const youngOfA = shard.updates;
  youngOfA.copy(a);
  youngOfA.keepOnly(shard.young);
  const common = youngOfA.countCommon(b);
  const youngOnlyAtA = youngOfA.count() - common;
  const youngOfB = b.countCommon(shard.young);
  const request = HEADER + world.costs.firstBytes;
  const youngListBytes = HEADER + 1 + listBytes(youngOfB);
  const replyBytes = HEADER + 1 + summaryBytes(settings.keys) + listBytes(youngOnlyAtA);
  let lastBytes = HEADER + 1;
  // Some difference is not among the young updates.
  if (pair.extra + pair.missing > youngOnlyAtA + youngOfB - common) {
    lastBytes += listBytes(settings.keys + pair.held);
    count.sentAll++;
  }
  pair.bytes = request + youngListBytes + replyBytes + lastBytes;
  pair.trips = 2;
}

/** Returns log2 of the number of a tree's leaves. By default each leaf holds four to eight of A's keys. */
function leafBits(pair: Pair): u32 {
  if (settings.leafBits > 0) return settings.leafBits;
  let bits: u32 = 1;
  // Doubles the leaves until A's keys (the right side) fit at eight per leaf.
  while (8 << bits < settings.keys + pair.held + pair.extra - pair.missing) bits++;
  return bits;
}

/** The cost of a Merkle comparison: the hashes down to the differing leaves, then B's ids in those leaves. */
function treeCosts(pair: Pair, difference: u32): void {
  const bitsOfLeaf = leafBits(pair);
  // The root is level 0. The level below it may have fewer bits than the others.
  const depth = Math.floor((bitsOfLeaf + settings.childBits - 1) / settings.childBits);
  let differingParents = 1.0;
  let parentBits: u32 = 0;
  pair.bytes = FORM;
  pair.trips = 0;
  // Each trip descends `levelsPerTrip` levels, and compares the hashes of the last one, or of the leaves (at `depth`).
  for (let level = settings.levelsPerTrip - 1; differingParents > 0; level += settings.levelsPerTrip) {
    const comparedLevel = Math.min(level, depth);
    // The length of the key prefix that a tree node of this level covers.
    const bits = comparedLevel == 0 ? 0 : bitsOfLeaf - (depth - comparedLevel) * settings.childBits;
    const hashes = differingParents * (1 << (bits - parentBits));
    // One round trip: the hashes, and an answer with one bit per hash.
    pair.bytes += 2 * HEADER + HASH * hashes + ((Math.floor(hashes) + 7) >>> 3);
    pair.trips++;
    differingParents = difference == 0 ? 0 : distinctPrefixes(bits);
    parentBits = bits;
    if (comparedLevel == depth) break;
  }
  if (difference == 0) return;
  // B lists all ids in the differing leaves, including the initial keys there, which A has too.
  const equalKeys = roundBytes((differingParents * settings.keys) / (1 << bitsOfLeaf));
  pair.bytes += HEADER + listBytes(equalKeys + pair.missing);
  count.leafEqual += equalKeys;
  count.leafSent += equalKeys + pair.missing;
}

/** The cost of range reconciliation: A and B take turns splitting differing ranges until they are short enough to list. */
function rangeCosts(pair: Pair, difference: u32): void {
  const table = world.costs;
  pair.bytes = HEADER + table.firstBytes;
  if (difference == 0) {
    pair.bytes += HEADER;
    return;
  }
  let messages: u32 = 1;
  let keysPerRange = settings.keys / (1 << BUCKETS_BITS);
  let bits = BUCKETS_BITS;
  for (; keysPerRange >= LIST_BELOW; bits += BUCKETS_BITS) {
    pair.bytes += roundBytes(HEADER + distinctPrefixes(bits) * splitBytes(table) + skippedRanges(bits) * skipBytes(table));
    messages++;
    keysPerRange /= 1 << BUCKETS_BITS;
  }
  // Each message above split the differing ranges. The last one or two list the ids in them. A list has a bound,
  // 2 bytes for its mode and its length, and the ids.
  const listingBytes = HEADER + skippedRanges(bits) * skipBytes(table) + distinctPrefixes(bits) * (table.boundBytes + 2 + ID * keysPerRange);
  // A learns the difference only from B's lists, so B must reply if A lists first.
  if (messages % 2 == 0) {
    pair.bytes += roundBytes(listingBytes + ID * pair.extra);
    messages++;
  }
  pair.bytes += roundBytes(listingBytes + ID * pair.missing);
  pair.trips = (messages + 1) >>> 1;
}

// --- Key prefixes. A key's "place" is its 32-bit position in the key space. A tree node or range covers one prefix.

/** Lists the differing keys' places in order, and counts the leading bits that each shares with its predecessor. */
function countPrefixes(a: Updates, b: Updates): void {
  const places = shard.differing;
  const used = shard.used.count();
  let found: u32 = 0;
  shard.sharedBits.clear();
  for (let index: u32 = 0; index < used; index++) {
    const slot = shard.byPlace[index];
    if (a.has(slot) == b.has(slot)) continue;
    places[found] = shard.places[slot];
    if (found > 0) shard.sharedBits[Math.clz32(places[found] ^ places[found - 1])]++;
    found++;
  }
  shard.differingCount = found;
}

/**
 * The number of distinct prefixes of this length among the places that countPrefixes listed (at least one).
 * `sharedBits[n]` counts the places that share exactly n bits with their predecessor; each starts a prefix if n < bits.
 */
function distinctPrefixes(bits: u32): u32 {
  let prefixes: u32 = 1;
  for (let shared: u32 = 0; shared < bits; shared++) prefixes += shard.sharedBits[shared];
  return prefixes;
}

/**
 * Counts the skip entries in a range message: one before each run of consecutive differing prefixes, unless the run
 * starts at prefix 0. `bits` must be above 0.
 */
function skippedRanges(bits: u32): u32 {
  let skips: u32 = 0;
  // The prefix that would continue the current run.
  let next: u32 = 0;
  for (let index: u32 = 0; index < shard.differingCount; index++) {
    const prefix = shard.differing[index] >>> (32 - bits);
    if (prefix > next) skips++;
    if (prefix >= next) next = prefix + 1;
  }
  return skips;
}
