/**
 * Counts the nodes that a comparison of two binary Merkle trees would visit, without building the trees.
 *
 * Each key hashes to a random word, whose top bits are the path from the root to the key's leaf. If two replicas differ
 * in a key, all tree nodes on its path differ. For example, in a tree of depth 3, keys with the paths 010 and 011 share
 * three levels: the root, 0 and 01. So three inner nodes and two leaves differ.
 *
 * A test compares the counts with trees of src/library/merkle.
 */
import { leadingZeros, lowestBit, mul32, threefry } from "../../../../assembly/internal";

/** The random stream from which `threefry`, a keyed hash, derives the path of a key. */
const LEAF_STREAM: u32 = 0xef000202;

/**
 * Counts the inner nodes above differing leaves. A comparison visits the root, and both children of each such node.
 * @param place identifies the key range, by its position on the ring
 * @param differing bit k is set if key k differs; only the first 32 keys of a range can differ
 * @param depth of the tree, 0 .. 31; it has 2^depth leaves
 */
export function differingInner(seed: u32, place: u32, differing: u32, depth: u32): u32 {
  let inner: u32 = 0;
  // Visit the differing keys in order: `lowestBit` is the next key, and `remaining & (remaining - 1)` clears its bit.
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
 * The expected number of identical keys that share a leaf with a differing key: leaves * keys / 2^depth. A random
 * remainder is added before the division, so that the rounding is unbiased.
 * @param leaves the number of differing leaves
 * @param keys all other keys of the range; leaves * keys < 2^32 - 2^depth
 * @param word a uniformly random u32
 */
export function keysBeside(leaves: u32, keys: u32, depth: u32, word: u32): u32 {
  return (mul32(leaves, keys) + (word & ((1 << depth) - 1))) >>> depth;
}

/**
 * The number of levels, root and leaf included, that the path to a key's leaf shares with the paths of earlier
 * differing keys.
 */
function countSharedLevels(seed: u32, place: u32, differing: u32, key: u32, depth: u32): u32 {
  const path = threefry(seed, LEAF_STREAM, place, key);
  let sharedLevels: u32 = 0;
  const earlierKeys = differing & ((1 << key) - 1);
  for (let remaining = earlierKeys; remaining != 0; remaining = remaining & (remaining - 1)) {
    const otherPath = threefry(seed, LEAF_STREAM, place, lowestBit(remaining));
    // Two paths share the root, and one more level for each leading bit in which they agree.
    const levels = leadingZeros(path ^ otherPath) + 1;
    if (levels > sharedLevels) sharedLevels = levels;
  }
  return sharedLevels > depth + 1 ? depth + 1 : sharedLevels;
}
