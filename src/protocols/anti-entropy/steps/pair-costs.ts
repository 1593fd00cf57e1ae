/**
 * The cost of one exchange between caller A and callee B: the bytes and round trips until A knows the set difference.
 * A database has the `settings.keys` initial keys, which all nodes share, and one more key per update. A key is sent as
 * an id of ID bytes. In sums of bytes, `HEADER + 1` is a packet header and a one-byte tag, and `firstBytes` is the size
 * of A's first message. A set's "summary" is its number of ids and its checksum.
 *
 * Each key has a "place": its 32-bit position in the key space. A node of a Merkle tree, or a range, covers all places
 * with one prefix. So the cost of those two methods follows from `distinctPrefixes(n)`: the number of n-bit prefixes
 * that contain a differing key.
 */
import { Direction, LeafCost, Method, Pair, Updates, count, settings, shard, world } from "../model";
import {
  BUCKETS_BITS, FORM, HASH, HEADER, ID, LIST_BELOW, roundBytes, skipBytes, splitBytes,
  summaryBytes, varintBytes,
} from "./exchange-costs";

/** Compares the databases of a and b, and counts the cost. The result is valid until the next call. */
export function comparePair(a: Updates, b: Updates): Pair {
  const pair = shard.pair;
  const common = a.countCommon(b);
  pair.extra = a.count() - common; // The updates that only A has.
  pair.missing = b.count() - common; // Those that only B has.
  // All updates of B. Those that have lost their slots are still in every database.
  pair.held = common + pair.missing + shard.born - Math.min(shard.born, settings.slots);
  pair.trips = 1;
  pair.knownRows = 0;
  const difference = pair.extra + pair.missing;
  if (settings.method == Method.full) pair.bytes = HEADER + 1 + HEADER + 1 + listBytes(settings.keys + pair.held);
  else if (settings.method == Method.merkle || settings.method == Method.range) {
    if (difference > 0) indexDifferingPlaces(a, b);
    if (settings.method == Method.merkle) treeCosts(pair, difference);
    else rangeCosts(pair, difference);
  } else if (settings.method == Method.checksum && difference > 0) checksumCosts(pair, a, b);
  else {
    // All other costs depend only on the size of the difference, and are precomputed.
    pair.bytes = world.costs.byDifference[difference].bytes;
    pair.trips = world.costs.byDifference[difference].trips;
  }
  count.exchanges++;
  count.trips += pair.trips;
  count.differences += difference;
  count.comparingBytes += pair.bytes;
  return pair;
}

/** The bytes of a list of `ids` ids, with its length. */
function listBytes(ids: f64): f64 {
  return varintBytes(ids) + ID * ids;
}

/**
 * The cost of a checksum mismatch. B sends its young ids (at most `recentRounds` old). A replies with the young ids
 * that B lacks and an updated checksum. If the checksums still differ, B sends all its ids.
 */
function checksumCosts(pair: Pair, a: Updates, b: Updates): void {
  const youngSetOfA = shard.updates;
  youngSetOfA.copy(a);
  youngSetOfA.keepOnly(shard.young);
  const youngAtBoth = youngSetOfA.countCommon(b);
  const youngOnlyAtA = youngSetOfA.count() - youngAtBoth;
  const youngAtB = b.countCommon(shard.young);
  const request = HEADER + world.costs.firstBytes;
  const youngListBytes = HEADER + 1 + listBytes(youngAtB);
  const replyBytes = HEADER + 1 + summaryBytes(settings.keys) + listBytes(youngOnlyAtA);
  let lastBytes = HEADER + 1;
  const youngDifference = youngOnlyAtA + youngAtB - youngAtBoth;
  if (pair.extra + pair.missing > youngDifference) {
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
  // A has B's keys (the initial ones and `held`), plus those that only A has, minus those that only B has.
  const keysOfA = settings.keys + pair.held + pair.extra - pair.missing;
  // Doubles the leaves until the keys fit at eight per leaf.
  while (8 << bits < keysOfA) bits++;
  return bits;
}

/** The cost of a Merkle comparison: the hashes down to the differing leaves, then the ids or rows in those leaves. */
function treeCosts(pair: Pair, difference: u32): void {
  const bitsOfLeaf = leafBits(pair);
  // Each level adds `childBits` to the prefix, except that level 1 adds what is left over. With 2^10 leaves and a
  // `childBits` of 4, the levels 0 (the root) to 3 (`depth`, the leaves) have prefixes of 0, 2, 6 and 10 bits.
  const depth = Math.floor((bitsOfLeaf + settings.childBits - 1) / settings.childBits);
  // The tree nodes that differed in the previous trip, and the length of their prefixes. It starts with the root.
  let differingNodes = 1.0;
  let previousBits: u32 = 0;
  pair.bytes = FORM; // The description of the tree's shape.
  pair.trips = 0;
  // Each trip descends `levelsPerTrip` levels, and compares the hashes of the last one, or of the leaves (at `depth`).
  // The first trip covers the levels from 0, so it ends one short of `levelsPerTrip`.
  for (let level = settings.levelsPerTrip - 1; differingNodes > 0; level += settings.levelsPerTrip) {
    const comparedLevel = Math.min(level, depth);
    // The length of the key prefix that a tree node of this level covers.
    const bits = comparedLevel == 0 ? 0 : bitsOfLeaf - (depth - comparedLevel) * settings.childBits;
    // A sends the hashes of all descendants that the differing nodes have on this level.
    const hashes = differingNodes * (1 << (bits - previousBits));
    // One round trip: the hashes, and an answer with one bit per hash.
    pair.bytes += 2 * HEADER + HASH * hashes + ((Math.floor(hashes) + 7) >>> 3);
    pair.trips++;
    differingNodes = difference == 0 ? 0 : distinctPrefixes(bits);
    previousBits = bits;
    if (comparedLevel == depth) break;
  }
  if (difference == 0) return;
  // The differing nodes are now leaves. They also hold initial keys, which both sides have.
  const equalKeys = roundBytes((differingNodes * settings.keys) / (1 << bitsOfLeaf));
  if (settings.leafCost == LeafCost.rows) streamRows(pair, equalKeys);
  else listIds(pair, equalKeys);
}

/** B lists all ids in the differing leaves, so that only the missing updates need to be sent. */
function listIds(pair: Pair, equalKeys: f64): void {
  pair.bytes += HEADER + listBytes(equalKeys + pair.missing);
  count.leafEqual += equalKeys;
  count.leafSent += equalKeys + pair.missing;
}

/** No ids are listed. In each direction of the exchange, the sender streams all its rows in the differing leaves. */
function streamRows(pair: Pair, equalKeys: f64): void {
  const pulls = settings.direction != Direction.push;
  const pushes = settings.direction != Direction.pull;
  pair.knownRows = pulls && pushes ? 2 * equalKeys : equalKeys;
  count.leafEqual += pair.knownRows;
  count.leafSent += pair.knownRows + (pulls ? pair.missing : 0) + (pushes ? pair.extra : 0);
}

/**
 * The cost of range reconciliation. A and B take turns to split each differing range into 2^BUCKETS_BITS parts, until a
 * range has fewer than LIST_BELOW keys. A's first message splits the whole set. Each later one takes `splitBytes` for
 * each range that it splits, and `skipBytes` for each run of equal ranges that it skips.
 */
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
  // Now the ids in each differing range are listed: the range's upper bound, 2 bytes of tag and length, and the ids.
  const bytesPerList = table.boundBytes + 2 + ID * keysPerRange;
  const listingBytes = HEADER + skippedRanges(bits) * skipBytes(table) + distinctPrefixes(bits) * bytesPerList;
  // After an even number of messages it is A's turn, so A lists first. B lists in any case, because A learns the
  // difference only from B's lists.
  if (messages % 2 == 0) {
    pair.bytes += roundBytes(listingBytes + ID * pair.extra);
    messages++;
  }
  pair.bytes += roundBytes(listingBytes + ID * pair.missing);
  pair.trips = (messages + 1) >>> 1;
}

// --- Key prefixes

/**
 * Prepares distinctPrefixes and skippedRanges. It writes the differing keys' places to `shard.differing`, in ascending
 * order. `shard.sharedBits[n]` counts the places that share exactly n leading bits with the place before them.
 */
function indexDifferingPlaces(a: Updates, b: Updates): void {
  const places = shard.differing;
  const used = shard.used.count();
  let found: u32 = 0;
  shard.sharedBits.clear();
  for (let index: u32 = 0; index < used; index++) {
    // A slot is an update's number within a set. `byPlace` lists the slots in use, sorted by their keys' places.
    const slot = shard.byPlace[index];
    if (a.has(slot) == b.has(slot)) continue;
    places[found] = shard.places[slot];
    if (found > 0) shard.sharedBits[Math.clz32(places[found] ^ places[found - 1])]++;
    found++;
  }
  shard.differingCount = found;
}

/**
 * The number of distinct prefixes of `bits` bits among the differing places. The first place starts a prefix, and so
 * does each that shares fewer than `bits` bits with the place before it.
 */
function distinctPrefixes(bits: u32): u32 {
  let prefixes: u32 = 1;
  for (let shared: u32 = 0; shared < bits; shared++) prefixes += shard.sharedBits[shared];
  return prefixes;
}

/**
 * Counts the skip entries in a range message: one before each run of consecutive differing prefixes, unless the run
 * starts at prefix 0. For example, the prefixes 0 1 4 5 9 need two skips, before 4 and before 9.
 * @param bits the length of the prefixes, above 0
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
