/**
 * Finds the leaves in which Merkle trees differ. merkle.ts describes how they are stored, and what cells and words are.
 * TypeScript version of assembly/kernels/merkle-diff.ts.
 */
import { u32 } from "./memory.js";
import {
  FORM_FANOUT_BITS,
  FORM_LEAF_BITS,
  FORM_TREES,
  MERKLE_BLOCK,
  rootFanoutBits,
} from "./merkle.js";
import { hasBareLeaves } from "./merkle-sums.js";
import { readRows } from "./read-ahead.js";

/** A level of up to this many hashes (256 KiB) stays in the cache, so a comparison does not read it ahead. */
const CACHED_HASHES = 2 ** 15;
const LINE_WORDS = 16;

/** The read…Ahead functions prefetch memory by reading it. They store the values here, so that V8 keeps the loads. */
const prefetchSink = new Int32Array(1);

/**
 * Compares two single trees of the same shape from the top down, descending only into nodes that differ.
 * @param listAt   u32[leaves]; receives the differing leaves in ascending order
 * @param countsAt u32[levels]; receives the number of differing nodes per level, root first
 * @returns number of differing leaves
 */
export function merkleDiff(
  aAt: number,
  bAt: number,
  formAt: number,
  listAt: number,
  countsAt: number,
): number {
  const form = formAt >>> 2;
  const leafBits = u32[form + FORM_LEAF_BITS]!;
  const fanoutBits = u32[form + FORM_FANOUT_BITS]!;
  const a = aAt >>> 2;
  const b = bAt >>> 2;
  const list = listAt >>> 2;
  const end = list + (1 << leafBits);
  let countWord = countsAt >>> 2;
  let levelBits = 0;
  let childBits = rootFanoutBits(leafBits, fanoutBits);
  // One list serves all levels. The differing parents are at one end, and their differing children are written from
  // the other end. The ends change roles after each level, and both stay in ascending order:
  //     writesFromLeft:  | children ->      parents -> |        otherwise:  | <- parents      <- children |
  // The first direction is chosen so that the leaves end up on the left.
  const levelsAfterFirst = (leafBits - childBits) / fanoutBits;
  let writesFromLeft = (levelsAfterFirst & 1) === 0;
  // Where the level being compared starts in a tree. The root takes the first two words.
  let levelWord = 2;
  let found = differs(a, b); // The number of differing nodes on the last level compared, at first the root's.
  u32[countWord] = found;
  u32[writesFromLeft ? end - 1 : list] = 0; // The first parent is the root, node 0.
  while (levelBits < leafBits) {
    const read = writesFromLeft ? end - found : list + found - 1;
    const write = writesFromLeft ? list : end - 1;
    const step = writesFromLeft ? 1 : -1;
    if (childBits === 1) found = diffBinary(a + levelWord, b + levelWord, read, write, step, found);
    else found = diffWide(a + levelWord, b + levelWord, read, write, step, found, childBits);
    writesFromLeft = !writesFromLeft;
    levelBits += childBits;
    levelWord += 2 << levelBits; // Skip the level just compared: 2^levelBits hashes of two words.
    childBits = fanoutBits;
    countWord++;
    u32[countWord] = found;
  }
  return found;
}

/** Lists the numbers of the pairs of trees (first[i], second[i]) whose roots differ, and returns how many these are. */
export function merkleDiffRoots(
  forestAt: number,
  formAt: number,
  firstAt: number,
  secondAt: number,
  count: number,
  pairsAt: number,
): number {
  const words = u32;
  const roots = forestAt >>> 3;
  if (words[(formAt >>> 2) + FORM_TREES]! > CACHED_HASHES) {
    prefetchSink[0] =
      readRows(forestAt, 8, secondAt, 4, count) ^ readRows(forestAt, 8, firstAt, 4, count);
  }
  let listed = 0;
  for (let pair = 0; pair < count; pair++) {
    const a = (roots + words[(firstAt >>> 2) + pair]!) << 1;
    const b = (roots + words[(secondAt >>> 2) + pair]!) << 1;
    words[(pairsAt >>> 2) + listed] = pair;
    listed += differs(a, b);
  }
  return listed;
}

/** merkleDiffRoots for summed trees. */
export function summedDiffRoots(
  forestAt: number,
  formAt: number,
  firstAt: number,
  secondAt: number,
  count: number,
  pairsAt: number,
): number {
  const words = u32;
  const roots = forestAt >>> 2;
  if (words[(formAt >>> 2) + FORM_TREES]! > CACHED_HASHES) {
    prefetchSink[0] =
      readRows(forestAt, 4, secondAt, 4, count) ^ readRows(forestAt, 4, firstAt, 4, count);
  }
  let listed = 0;
  for (let pair = 0; pair < count; pair++) {
    const a = (roots + words[(firstAt >>> 2) + pair]!) | 0;
    const b = (roots + words[(secondAt >>> 2) + pair]!) | 0;
    words[(pairsAt >>> 2) + listed] = pair;
    listed += +(words[a] !== words[b]);
  }
  return listed;
}

/**
 * Compares pairs of trees whose roots differ, level by level, and lists (pair << leafBits) + leaf where leaves differ.
 * @param masksAt address 0, or a zeroed u64 for each pair, which receives a bit for each such leaf instead
 */
export function merkleDiffPairs(
  forestAt: number,
  formAt: number,
  firstAt: number,
  secondAt: number,
  pairsAt: number,
  count: number,
  comparedAt: number,
  leavesAt: number,
  scratchAt: number,
  masksAt: number,
): number {
  return diffPairs(
    forestAt,
    formAt,
    firstAt,
    secondAt,
    pairsAt,
    count,
    comparedAt,
    leavesAt,
    scratchAt,
    masksAt,
    1,
  );
}

/** merkleDiffPairs for summed trees. It always lists the leaves. */
export function summedDiffPairs(
  forestAt: number,
  formAt: number,
  firstAt: number,
  secondAt: number,
  pairsAt: number,
  count: number,
  comparedAt: number,
  leavesAt: number,
  scratchAt: number,
): number {
  return diffPairs(
    forestAt,
    formAt,
    firstAt,
    secondAt,
    pairsAt,
    count,
    comparedAt,
    leavesAt,
    scratchAt,
    0,
    0,
  );
}

/** @param innerWide log2 of the words of a hash above the leaves */
function diffPairs(
  forestAt: number,
  formAt: number,
  firstAt: number,
  secondAt: number,
  pairsAt: number,
  count: number,
  comparedAt: number,
  leavesAt: number,
  scratchAt: number,
  masksAt: number,
  innerWide: number,
): number {
  const words = u32;
  const form = formAt >>> 2;
  const scratch = scratchAt >>> 2;
  const firsts = firstAt >>> 2;
  const seconds = secondAt >>> 2;
  const compared = comparedAt >>> 2;
  const leafBits = words[form + FORM_LEAF_BITS]!;
  const fanoutBits = words[form + FORM_FANOUT_BITS]!;
  const trees = words[form + FORM_TREES]!;
  // The list [parents, parentsEnd) has (pair << levelBits) + node for each differing node of the level above.
  let parents = pairsAt >>> 2;
  let parentsEnd = parents + count;
  let childBits = rootFanoutBits(leafBits, fanoutBits);
  const leafWide = innerWide === 0 && hasBareLeaves(formAt) ? -1 : innerWide;
  let start = forestAt >>> 2;
  for (let levelBits = 0; levelBits < leafBits; levelBits += childBits, childBits = fanoutBits) {
    start = (start + (trees << (levelBits + innerWide))) | 0;
    // The two lists take turns, so that the last level is written to `leavesAt`.
    const levelsBelow = (leafBits - levelBits - childBits) / fanoutBits;
    const children = (levelsBelow & 1) === 0 ? leavesAt >>> 2 : scratch + 2 * MERKLE_BLOCK;
    const isCached = trees << (levelBits + childBits) <= CACHED_HASHES;
    const wide = levelsBelow === 0 ? leafWide : innerWide;
    const masks = levelsBelow === 0 ? masksAt >>> 2 : 0;
    const level = { firsts, seconds, compared, masks, start, wide, levelBits, childBits };
    let next = children;
    if (childBits === 1 && isDense(parentsEnd - parents, count, levelBits)) {
      if (!isCached) readLevelAhead(level, pairsAt >>> 2, count);
      next = compareDense(level, parents, parentsEnd, next);
    } else {
      for (let first = parents; first < parentsEnd; first += MERKLE_BLOCK) {
        const length = Math.min(MERKLE_BLOCK, parentsEnd - first);
        findChildren(level, first, length, scratch);
        if (!isCached)
          readChildrenAhead(scratch, scratch + 2 * length, childBits + wide === 5 ? LINE_WORDS : 0);
        if (masks === 0) next = listDiffering(level, first, length, scratch, next);
        else markDiffering(level, first, length, scratch);
      }
    }
    parents = children;
    parentsEnd = next;
  }
  return parentsEnd - parents;
}

/** One level of merkleDiffPairs. The first four fields are the first words of its arrays with an entry for each pair. */
interface Level {
  readonly firsts: number;
  readonly seconds: number;
  readonly compared: number;
  /** 0 if the differing children are to be listed. */
  readonly masks: number;
  /** The first word of the children. */
  readonly start: number;
  /** log2 of the words of a child: 1, 0, or -1 for a bare leaf. */
  readonly wide: number;
  readonly levelBits: number;
  readonly childBits: number;
}

/** Whether the average pair differs in over two parents, and in over an eighth of them. */
function isDense(parents: number, pairs: number, levelBits: number): boolean {
  return parents > pairs * Math.max(2, (1 << levelBits) >>> 3);
}

/** Reads all of a binary level in both trees of the listed pairs. */
function readLevelAhead(level: Level, pairs: number, count: number): void {
  const { firsts, seconds, start } = level;
  const treeWords = 1 << (level.levelBits + 1 + level.wide);
  const words = u32;
  let loaded = 0;
  for (let i = 0; i < count; i++) {
    const pair = words[pairs + i]! | 0;
    const a = (start + Math.imul(words[firsts + pair]!, treeWords)) | 0;
    const b = (start + Math.imul(words[seconds + pair]!, treeWords)) | 0;
    for (let line = 0; line < treeWords; line += LINE_WORDS)
      loaded ^= words[a + line]! ^ words[b + line]!;
  }
  prefetchSink[0] = loaded;
}

/** Lists or marks the differing children of a dense binary level. It looks up the trees once for all parents of a pair. */
function compareDense(level: Level, parent: number, end: number, next: number): number {
  const { firsts, seconds, compared, masks, wide, levelBits } = level;
  const words = u32;
  const nodes = 1 << levelBits;
  while (parent < end) {
    const start = parent;
    const pair = words[parent]! >> levelBits;
    const firstNode = pair << levelBits;
    const a = (level.start + (words[firsts + pair]! << (levelBits + 1 + wide))) | 0;
    const b = (level.start + (words[seconds + pair]! << (levelBits + 1 + wide))) | 0;
    for (; parent < end; parent++) {
      const node = (words[parent]! - firstNode) | 0;
      if (node >= nodes) break;
      const offset = node << (1 + wide);
      const mask = differingChildren((a + offset) | 0, (b + offset) | 0, 1, wide);
      if (masks === 0) next = appendOfTwo(words, next, (firstNode + node) << 1, mask);
      else words[masks + 2 * pair + (node >> 4)]! |= mask << (node << 1);
    }
    words[compared + pair]! += 2 * (parent - start);
  }
  return next;
}

/** Appends `child` and its sibling where `mask` has their bits, without a branch. It may write past the new end. */
function appendOfTwo(words: Uint32Array, next: number, child: number, mask: number): number {
  const second = (next + (mask & 1)) | 0;
  words[next] = child;
  words[second] = child | 1;
  return (second + (mask >> 1)) | 0;
}

/** Writes the first word of each parent's children in both trees to `scratch`, and counts these as compared. */
function findChildren(level: Level, parents: number, count: number, scratch: number): void {
  const { firsts, seconds, compared, start, wide, levelBits, childBits } = level;
  const words = u32;
  for (let i = 0; i < count; i++, scratch += 2) {
    const parent = words[parents + i]! | 0;
    const pair = parent >> levelBits;
    const node = parent & ((1 << levelBits) - 1);
    const a = (words[firsts + pair]! << levelBits) | node;
    const b = (words[seconds + pair]! << levelBits) | node;
    words[scratch] = start + (a << (childBits + wide));
    words[scratch + 1] = start + (b << (childBits + wide));
    words[compared + pair] = (levelBits === 0 ? 1 : words[compared + pair]! | 0) + (1 << childBits);
  }
}

function readChildrenAhead(first: number, end: number, otherLine: number): void {
  const words = u32;
  let loaded = 0;
  for (let at = first; at < end; at++)
    loaded ^= words[words[at]! | 0]! ^ words[(words[at]! + otherLine) | 0]!;
  prefetchSink[0] = loaded;
}

/** Appends the differing children of `count` parents to the list that ends at `next`, and returns its new end. */
function listDiffering(
  { childBits, wide }: Level,
  parents: number,
  count: number,
  scratch: number,
  next: number,
): number {
  const words = u32;
  for (let i = 0; i < count; i++) {
    const firstChild = words[parents + i]! << childBits;
    const a = words[scratch + 2 * i]! | 0;
    const b = words[scratch + 2 * i + 1]! | 0;
    let mask = differingChildren(a, b, childBits, wide);
    if (childBits <= 2) {
      next = appendOfTwo(words, next, firstChild, mask & 3);
      if (childBits === 2) next = appendOfTwo(words, next, firstChild | 2, mask >> 2);
    } else {
      for (; mask !== 0; mask &= mask - 1)
        words[next++] = firstChild + 31 - Math.clz32(mask & -mask);
    }
  }
  return next;
}

/** Sets the bits of the differing leaves of `count` parents in the masks of their pairs. */
function markDiffering(level: Level, parents: number, count: number, scratch: number): void {
  const { masks, wide, levelBits, childBits } = level;
  const words = u32;
  for (let i = 0; i < count; i++) {
    const parent = words[parents + i]! | 0;
    const firstLeaf = (parent & ((1 << levelBits) - 1)) << childBits;
    const a = words[scratch + 2 * i]! | 0;
    const b = words[scratch + 2 * i + 1]! | 0;
    const word = masks + 2 * (parent >> levelBits) + (firstLeaf >> 5);
    words[word]! |= differingChildren(a, b, childBits, wide) << firstLeaf;
  }
}

/**
 * One level of merkleDiff for nodes with two children. Reads `parentCount` parents at `read`, and writes their
 * differing children at `write`. Both move by `step`, 1 or -1. Returns the number written.
 * @param a the first word of the children's level in one tree, as `b` is in the other
 */
function diffBinary(
  a: number,
  b: number,
  read: number,
  write: number,
  step: number,
  parentCount: number,
): number {
  const words = u32;
  const start = write;
  // When the list is written from the right, the second child comes first.
  const flip = step < 0 ? 1 : 0;
  for (; parentCount > 0; parentCount--) {
    const first = (words[read]! << 1) | flip;
    const second = first ^ 1;
    read += step;
    // Always write the child, but advance only if it differs. This avoids an unpredictable branch.
    words[write] = first;
    write += step * differs(a + first * 2, b + first * 2);
    words[write] = second;
    write += step * differs(a + second * 2, b + second * 2);
  }
  return Math.abs(write - start);
}

/** Like diffBinary for nodes with 4, 8 or 16 children. */
function diffWide(
  a: number,
  b: number,
  read: number,
  write: number,
  step: number,
  parentCount: number,
  childBits: number,
): number {
  const start = write;
  for (; parentCount > 0; parentCount--) {
    const firstChild = u32[read]! << childBits;
    read += step;
    let mask = differingChildren(a + firstChild * 2, b + firstChild * 2, childBits, 1);
    while (mask !== 0) {
      // Take the highest set bit when writing from the right, and otherwise the lowest.
      const bit = step < 0 ? 31 - Math.clz32(mask) : 31 - Math.clz32(mask & -mask);
      mask ^= 1 << bit;
      u32[write] = firstChild + bit;
      write += step;
    }
  }
  return Math.abs(write - start);
}

/** A bit per child that differs among the 2^childBits at `a` and `b`. Each size has its own loop, with constant steps. */
function differingChildren(a: number, b: number, childBits: number, wide: number): number {
  const words = u32;
  if (wide < 0) return differingHalves(words, a, b, 1 << childBits);
  if (wide === 0) return differingWords(words, a, b, 1 << childBits);
  if (childBits === 1) return differingOfTwo(words, a, b);
  let mask = 0;
  for (let child = 0; child >>> childBits === 0; child += 4, a = (a + 8) | 0, b = (b + 8) | 0) {
    const upper = differingOfTwo(words, (a + 4) | 0, (b + 4) | 0);
    mask |= (differingOfTwo(words, a, b) | (upper << 2)) << child;
  }
  return mask;
}

function differingHalves(words: Uint32Array, a: number, b: number, children: number): number {
  let mask = 0;
  for (let child = 0; child < children; child += 2, a = (a + 1) | 0, b = (b + 1) | 0) {
    const halves = words[a]! ^ words[b]!;
    mask |= (+(halves << 16 !== 0) | (+(halves >>> 16 !== 0) << 1)) << child;
  }
  return mask;
}

function differingWords(words: Uint32Array, a: number, b: number, children: number): number {
  let mask = 0;
  for (let child = 0; child < children; child += 2, a = (a + 2) | 0, b = (b + 2) | 0)
    mask |=
      (+(words[a] !== words[b]) | (+(words[(a + 1) | 0] !== words[(b + 1) | 0]) << 1)) << child;
  return mask;
}

/** The same for two children of 64 bits. `| 0` saves V8 the check of each sum for overflow. */
function differingOfTwo(words: Uint32Array, a: number, b: number): number {
  const first = (words[a]! ^ words[b]!) | (words[(a + 1) | 0]! ^ words[(b + 1) | 0]!);
  const second =
    (words[(a + 2) | 0]! ^ words[(b + 2) | 0]!) | (words[(a + 3) | 0]! ^ words[(b + 3) | 0]!);
  return +(first !== 0) | (+(second !== 0) << 1);
}

/** 1 where the two hashes differ, else 0. */
function differs(a: number, b: number): number {
  const difference = (u32[a]! ^ u32[b]!) | (u32[a + 1]! ^ u32[b + 1]!);
  // Unless a word is 0, it or its negation has the sign bit.
  return (difference | -difference) >>> 31;
}
