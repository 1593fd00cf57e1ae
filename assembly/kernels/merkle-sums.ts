/**
 * Updates "summed" Merkle trees, whose hashes have 32 bits, and in which each node is the sum of the hashes of the items
 * below it. A write then changes one word of each level, and reads no sibling. Cassandra's trees and Riak's Tictac trees
 * combine children so, by XOR. Version 0 of every key is left out of the sums, so new trees are all zeros.
 *
 * A forest is stored level by level, as merkle.ts describes. With one key in each leaf, the leaves are "bare": a leaf is
 * its key's version of 16 bits, which is shorter than a hash of it. merkle-diff.ts compares the trees.
 * Twin: src/kernels/merkle-sums.ts.
 */
import { readSpots } from "../bursts";
import { getU32 } from "../memory";
import { FORM_FANOUT_BITS, FORM_LEAF_BITS, FORM_TREES, FORM_WIDTH_LOW, rootFanoutBits } from "./merkle";
import { mixWords } from "./random";

/** Keeps the items' hashes apart from other hashes of the same seed. */
const ITEM_KEY: u32 = 0x27d4eb2f;

/** Prefetched values are stored here, so that the compiler cannot remove the loads. */
let prefetchSink: u32 = 0;

/**
 * Stores versions of keys, in order, and adds the change of each item's hash to its leaf and to all nodes above it.
 * All lists are u32[count], with space for a multiple of 4.
 * @param leavesAt  (tree << leafBits) + leaf
 * @param placesAt  the address of the key's u16 version in that replica; of the leaf itself if that is bare
 * @param seed      of the items' hash, so that two contents whose sums collide do not do so in every trial
 * @param scratchAt room for two more lists
 */
export function summedUpdate(
  forestAt: u32, formAt: u32, leavesAt: u32, keysAt: u32, placesAt: u32, versionsAt: u32, count: u32, seed: u32, scratchAt: u32,
): void {
  const bytes = count << 2, oldAt = scratchAt, newAt = scratchAt + ((bytes + 15) & ~15);
  prefetchSink ^= readSpots(placesAt, placesAt + bytes, 0, 0, ~3, false);
  for (let at: u32 = 0; at < bytes; at += 4) {
    const place = load<u32>(placesAt + at);
    store<u32>(oldAt + at, load<u16>(place));
    store<u16>(place, load<u32>(versionsAt + at));
  }
  mixWords(oldAt, keysAt, oldAt, count, seed, ITEM_KEY);
  mixWords(newAt, keysAt, versionsAt, count, seed, ITEM_KEY);

  const leafBits = getU32(formAt, FORM_LEAF_BITS), fanoutBits = getU32(formAt, FORM_FANOUT_BITS);
  let levelAt = forestAt, childBits = rootFanoutBits(leafBits, fanoutBits);
  for (let levelBits: u32 = 0; levelBits < leafBits; levelBits += childBits, childBits = fanoutBits) {
    addChanges(levelAt, leavesAt, leafBits - levelBits, oldAt, newAt, bytes);
    levelAt += getU32(formAt, FORM_TREES) * (4 << levelBits);
  }
  if (hasBareLeaves(formAt)) return;
  // Only the leaves are so far apart that their misses need help to overlap.
  prefetchSink ^= readSpots(leavesAt, leavesAt + bytes, levelAt, 2, ~0, false);
  addChanges(levelAt, leavesAt, 0, oldAt, newAt, bytes);
}

/** Adds new minus old hash to the node `leaf >>> shift` of a level, for each listed leaf. */
function addChanges(levelAt: u32, leavesAt: u32, shift: u32, oldAt: u32, newAt: u32, bytes: u32): void {
  for (let at: u32 = 0; at < bytes; at += 4) {
    const node = levelAt + ((load<u32>(leavesAt + at) >>> shift) << 2);
    store<u32>(node, load<u32>(node) + load<u32>(newAt + at) - load<u32>(oldAt + at));
  }
}

/** Whether the leaves of a summed forest are bare. */
export function hasBareLeaves(formAt: u32): bool {
  return getU32(formAt, FORM_WIDTH_LOW) == 1;
}
