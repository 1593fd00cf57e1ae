/**
 * Updates summed Merkle trees, in which each node is the 32-bit sum of the hashes of the items below it.
 * TypeScript version of assembly/kernels/merkle-sums.ts, which describes them.
 */
import { u16, u32 } from "./memory.js";
import {
  FORM_FANOUT_BITS,
  FORM_LEAF_BITS,
  FORM_TREES,
  FORM_WIDTH_LOW,
  rootFanoutBits,
} from "./merkle.js";
import { mixWords } from "./random.js";
import { readAddresses, readRows } from "./read-ahead.js";

const ITEM_KEY = 0x27d4eb2f;

/** Prefetched values are stored here, so that V8 keeps the loads. */
const prefetchSink = new Int32Array(1);

/**
 * Stores versions of keys, in order, and adds the change of each item's hash to its leaf and to all nodes above it.
 * All lists are u32[count], with space for a multiple of 4.
 * @param leavesAt  (tree << leafBits) + leaf
 * @param placesAt  the address of the key's u16 version in that replica; of the leaf itself if that is bare
 * @param scratchAt room for two more lists
 */
export function summedUpdate(
  forestAt: number,
  formAt: number,
  leavesAt: number,
  keysAt: number,
  placesAt: number,
  versionsAt: number,
  count: number,
  seed: number,
  scratchAt: number,
): void {
  const words = u32;
  const newAt = scratchAt + 4 * ((count + 3) & ~3);
  prefetchSink[0] = readAddresses(placesAt, count);
  swapVersions(placesAt >>> 2, versionsAt >>> 2, scratchAt >>> 2, count);
  mixWords(scratchAt, keysAt, scratchAt, count, seed, ITEM_KEY);
  mixWords(newAt, keysAt, versionsAt, count, seed, ITEM_KEY);

  const form = formAt >>> 2;
  const leafBits = words[form + FORM_LEAF_BITS]!;
  const fanoutBits = words[form + FORM_FANOUT_BITS]!;
  let level = forestAt >>> 2;
  let childBits = rootFanoutBits(leafBits, fanoutBits);
  for (let levelBits = 0; levelBits < leafBits; levelBits += childBits, childBits = fanoutBits) {
    addChanges(level, leavesAt >>> 2, leafBits - levelBits, scratchAt >>> 2, newAt >>> 2, count);
    level += words[form + FORM_TREES]! << levelBits;
  }
  if (hasBareLeaves(formAt)) return;
  prefetchSink[0] = readRows(4 * level, 4, leavesAt, 4, count);
  addChanges(level, leavesAt >>> 2, 0, scratchAt >>> 2, newAt >>> 2, count);
}

/** Stores each version at its place, and lists the one that was there. The lists are given by their first words. */
function swapVersions(places: number, versions: number, olds: number, count: number): void {
  const words = u32;
  const halves = u16;
  for (let i = 0; i < count; i = (i + 1) | 0) {
    const place = words[(places + i) | 0]! >>> 1;
    words[(olds + i) | 0] = halves[place]!;
    halves[place] = words[(versions + i) | 0]!;
  }
}

/** Adds new minus old hash to the node `leaf >>> shift` of a level, for each listed leaf. */
function addChanges(
  level: number,
  leaves: number,
  shift: number,
  olds: number,
  news: number,
  count: number,
): void {
  const words = u32;
  for (let i = 0; i < count; i = (i + 1) | 0) {
    const node = (level + (words[(leaves + i) | 0]! >>> shift)) | 0;
    words[node] = (words[node]! + words[(news + i) | 0]! - words[(olds + i) | 0]!) | 0;
  }
}

/** Whether each leaf of a summed forest is the 16-bit version of its only key. */
export function hasBareLeaves(formAt: number): boolean {
  return u32[(formAt >>> 2) + FORM_WIDTH_LOW] === 1;
}
