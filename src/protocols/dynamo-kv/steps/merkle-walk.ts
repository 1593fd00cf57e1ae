/**
 * Counts the nodes that a comparison of two binary Merkle trees would visit, without building the trees. The keys show
 * which leaves differ. An inner node differs when a leaf below it differs, so the differing nodes are all nodes on
 * the paths to the differing leaves. A test compares the counts with trees of src/library/merkle.
 */
import { leadingZeros, lowestBit, mul32, threefry } from "../../../../assembly/internal";

/** Random stream for the word whose top bits are the leaf of a recent key. */
const LEAF_STREAM: u32 = 0xef000202;

/**
 * Counts the inner nodes above differing leaves. A walk compares the root, and both children of each of them.
 * @param place identifies the key range, by its position on the ring
 * @param differing a bit for each of 32 recent keys
 * @param depth of the tree, 0 .. 31; it has 2^depth leaves
 */
export function differingInner(seed: u32, place: u32, differing: u32, depth: u32): u32 {
  let inner: u32 = 0;
  for (let remaining = differing; remaining != 0; remaining = remaining & (remaining - 1)) {
    // Each key adds the inner nodes of its path that no earlier key has counted.
    const sharedLevels = countSharedLevels(seed, place, differing, lowestBit(remaining), depth);
    if (sharedLevels < depth) inner += depth - sharedLevels;
  }
  return inner;
}

/** Counts the leaves that differ. A key adds one, unless an earlier key shares all depth + 1 levels of its path. */
export function differingLeaves(seed: u32, place: u32, differing: u32, depth: u32): u32 {
  let leaves: u32 = 0;
  for (let remaining = differing; remaining != 0; remaining = remaining & (remaining - 1)) {
    if (countSharedLevels(seed, place, differing, lowestBit(remaining), depth) <= depth) leaves++;
  }
  return leaves;
}

/**
 * The number of identical keys that share a leaf with a differing key, assuming uniformly spread keys. `word`
 * randomises the rounding, so the result is unbiased.
 * @param keys all other keys of the range; leaves * keys < 2^32 - 2^depth
 * @param word uniform, u32
 */
export function keysBeside(leaves: u32, keys: u32, depth: u32, word: u32): u32 {
  return (mul32(leaves, keys) + (word & ((1 << depth) - 1))) >>> depth;
}

/**
 * The number of levels, root and leaf included, that the path to a key's leaf shares with the paths of earlier
 * differing keys.
 */
function countSharedLevels(seed: u32, place: u32, differing: u32, key: u32, depth: u32): u32 {
  const leaf = threefry(seed, LEAF_STREAM, place, key);
  let sharedLevels: u32 = 0;
  for (let remaining = differing & ((1 << key) - 1); remaining != 0; remaining = remaining & (remaining - 1)) {
    const other = threefry(seed, LEAF_STREAM, place, lowestBit(remaining));
    const levels = leadingZeros(leaf ^ other) + 1;
    if (levels > sharedLevels) sharedLevels = levels;
  }
  return sharedLevels > depth + 1 ? depth + 1 : sharedLevels;
}
