/**
 * Compares trees whose leaves do not fit into the 64-bit masks of merkleDiffPairs. merkleDiff takes one pair at a time,
 * and lists the leaves that differ. The pairs are those that comparisons.ts has listed.
 */
import { clockMs } from "../../../../assembly/kernels/clock";
import { merkleDiff } from "../../../../assembly/kernels/merkle";
import { Kernel, addKernelTime } from "../../../../assembly/runtime/models/kernel-times";
import { c, count, shard, sizes } from "../model";
import { Field } from "../names";
import { sendHashes, sendLeaf } from "./answers";
import { treeOf, versionsOf } from "./replicas";

/** Compares and answers pairs whose roots differ. It alternates between the two, so that the clock is seldom read. */
export function answerLargeTrees(pairCount: u32): void {
  for (let first: u32 = 0; first < pairCount;) {
    const startMs = clockMs();
    const end = listDifferingLeaves(first, pairCount);
    addKernelTime(c, Field.kernelMs, Kernel.merkleDiff, startMs);
    answerPairs(first, end);
    first = end;
  }
}

/**
 * Compares the pairs from `first` on, while `shard.differingLeaves` has room for all leaves of one more tree.
 * @returns the first pair that is left
 */
function listDifferingLeaves(first: u32, pairCount: u32): u32 {
  const batch = shard.batches;
  const leaves: u32 = 1 << sizes.leafBits;
  let pair = first;
  for (let listed: u32 = 0; pair < pairCount && listed + leaves <= sizes.leafSlots; pair++) {
    const list: u32 = (shard.differingLeaves as u32) + 4 * listed;
    const asked = treeOf(batch.answererReplicas[pair]);
    batch.leaves[pair] = merkleDiff(treeOf(batch.askerReplicas[pair]), asked, batch.form, list, batch.differingByLevel);
    batch.hashes[pair] = hashesCompared();
    listed += batch.leaves[pair];
  }
  return pair;
}

/** The hashes of the last comparison: the root, its children, and the children of each inner node that differs. */
function hashesCompared(): u32 {
  const rootChildren: u32 = 1 << (sizes.leafBits - (sizes.levels - 1) * sizes.fanoutBits);
  let innerNodes: u32 = 0;
  for (let level: u32 = 1; level < sizes.levels; level++) innerNodes += shard.batches.differingByLevel[level];
  return 1 + rootChildren + (innerNodes << sizes.fanoutBits);
}

function answerPairs(first: u32, end: u32): void {
  const batch = shard.batches;
  let next: u32 = 0;
  for (let pair = first; pair < end; pair++) {
    const answerer = batch.answerers[batch.requests[pair]];
    const asker = batch.askers[batch.requests[pair]];
    const after = sendHashes(answerer, asker, batch.hashes[pair]);
    const versions = versionsOf(batch.answererReplicas[pair]);
    const stop = next + batch.leaves[pair];
    for (; next < stop; next++) sendLeaf(answerer, asker, versions, shard.differingLeaves[next], after);
    count.hashesSent += batch.hashes[pair];
  }
  count.comparisons += end - first;
}
