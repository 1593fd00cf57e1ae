/**
 * Anti-entropy between two replicas ("homes") of a key range. They find their differing keys by exchanging full lists
 * or by walking a binary Merkle tree, then merge them. Both methods end in the same state, so the model compares the
 * keys directly and only computes the traffic of a tree walk (merkle-walk.ts).
 *
 * A range has `settings.keysPerRange` keys, but only a few are ever written. `node.clocks[slot]` has a vector clock for
 * each of those, where `slot` is the range's index at that node. `place` is the range's position on the hash ring.
 */
import { SEED, getU32, threefry } from "../../../../assembly/internal";
import { wireSize } from "../../shared/steps/wire-bytes";
import { Clocks, Compare, Compared, Node, Repair, c, count, now, popcount, seeded, settings, sizes } from "../model";
import { differingInner, differingLeaves, keysBeside } from "./merkle-walk";
import { candidateNode, candidateOf, candidateSlot, contains, homesOf, placeOf, takeClocks, valueBytes } from "./ranges";
import { mergeClocks } from "./vector-clock";

/** A key with its version in a list. */
const ENTRY_BYTES: u32 = 32;

/** Random streams: the range, the partner, and the rounding of the number of equal keys in differing leaves. */
const RANGE_STREAM: u32 = 0xef000200;
const PARTNER_STREAM: u32 = 0xef000201;
const ROUNDING_STREAM: u32 = 0xef000203;
const PARTNER_ATTEMPTS: u32 = 8;

/** Compares a random range of the node with another of its homes. */
export function startComparison(node: Node): void {
  if (settings.repair == Repair.none || !hasTrees(node)) return;
  const slot = seeded.below(RANGE_STREAM, now, node, sizes.slots);
  const place = placeOf(node, slot);
  // The `sizes.width` nodes that may store a range are its "candidates", numbered from 0. `homes` is a bitmask of them,
  // according to the membership changes that the node knows. `candidateOf(slot)` is the node's own number.
  const homes = homesOf(place, node.changes);
  if (!contains(homes, candidateOf(slot))) return;
  for (let attempt: u32 = 0; attempt < PARTNER_ATTEMPTS; attempt++) {
    // Each attempt draws from a stream of its own.
    const partner = seeded.word(PARTNER_STREAM | (attempt << 12), now, node) % sizes.width;
    if (partner == candidateOf(slot) || !contains(homes, partner)) continue;
    // The range has a different slot at each node. The message's `slot` is the partner's.
    node.send.compare(
      candidateNode(place, partner),
      { place, slot: candidateSlot(place, partner), senderSlot: slot, clocks: node.clocks[slot] },
      { bytes: firstMessageBytes() },
    );
    return;
  }
}
/** False while the node rebuilds its Merkle trees after a membership change. */
function hasTrees(node: Node): bool {
  return node.rebuildsUntil == null || node.rebuildsUntil <= now;
}
/** The size of a comparison's first message: all keys of the range with their versions, or the root of its tree. */
function firstMessageBytes(): u32 {
  return settings.repair == Repair.full ? settings.keysPerRange * ENTRY_BYTES : settings.hashBytes;
}

/** The partner takes the versions that it lacks, and answers with the merged ones. */
export function onCompare(node: Node, m: Compare): void {
  const isReady = hasTrees(node);
  const bytes = isReady ? reconcile(node, node.clocks[m.slot], m) : 0.0;
  if (isReady) count.syncs++;
  count.syncBytes += firstMessageBytes() + bytes;
  m.reply.compared({ isReady, slot: m.senderSlot, clocks: node.clocks[m.slot] }, { bytes: wireSize(c, bytes) });
}
export function onCompared(node: Node, m: Compared): void {
  if (m.isReady) count.repairedKeys += takeClocks(node.clocks[m.slot], m.clocks);
}

/**
 * Merges the sender's vector clocks into `replica`. Each side pays for sending the values that the other lacks.
 * @returns bytes that comparing and repairing take after the first message
 */
function reconcile(node: Node, replica: Clocks, m: Compare): f64 {
  // The answer starts with this node's own list or root, of the same size as the first message.
  let bytes: f64 = firstMessageBytes();
  let differing: u32 = 0;
  for (let key: u32 = 0; key < replica.length; key++) {
    const own = replica[key];
    const theirs = m.clocks[key];
    if (own == theirs) continue;
    differing |= 1 << key;
    const merged = mergeClocks(own, theirs);
    if (merged != theirs) bytes += valueBytes(own);
    if (merged == own) continue;
    bytes += valueBytes(theirs);
    replica[key] = merged;
    count.repairedKeys++;
  }
  return settings.repair == Repair.full || differing == 0 ? bytes : bytes + treeBytes(node, m.place, differing);
}

/**
 * Both sides send the hashes of both children of each inner node above a differing leaf. Then they send all keys of such
 * a leaf with their versions, the equal ones too.
 * @param differing a bit for each key; at least one is set
 */
function treeBytes(node: Node, place: u32, differing: u32): f64 {
  const seed = getU32(c, SEED);
  const depth = settings.leafBits;
  const leaves = differingLeaves(seed, place, differing, depth);
  const differingKeys = popcount(differing);
  const roundingWord = threefry(seed, ROUNDING_STREAM, now, node);
  const equalKeysInLeaves = keysBeside(leaves, settings.keysPerRange - differingKeys, depth, roundingWord);
  const streamed = differingKeys + equalKeysInLeaves;
  count.streamedKeys += streamed;
  // Four hashes per inner node: two children, in both directions. The keys also go both ways.
  return 4.0 * differingInner(seed, place, differing, depth) * settings.hashBytes + 2.0 * streamed * ENTRY_BYTES;
}
