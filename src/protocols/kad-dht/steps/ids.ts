/**
 * Node ids and XOR distance. Each node's unique 32-bit id is derived from its number. `world.order` lists all nodes
 * sorted by id, and a node's index in it is its "rank". Ids with the same leading bits form a bin, and `world.starts`
 * holds each bin's first rank.
 */
import { fixedWord } from "../../shared/steps/keyed-random";
import { Node, nodes, sizes, world } from "../model";
import { isUpAt } from "./presence";

const ID_STREAM: u32 = 0x69000000;
const FARTHEST: u32 = 0xffffffff;

export function idOf(node: Node): u32 {
  return fixedWord(node, ID_STREAM);
}
function binOf(id: u32): u32 {
  return sizes.binBits == 0 ? 0 : id >>> (32 - sizes.binBits);
}

/** A counting sort by bins, then an insertion sort within each bin. */
export function sortIds(): void {
  const starts = world.starts;
  starts.clear();
  // Counting at bin + 2 leaves the start of each bin at bin + 1 after the prefix sums. Placing the nodes advances it to the
  // end of the bin, so starts[bin] finally holds the start.
  for (const node of nodes) starts[binOf(idOf(node)) + 2]++;
  for (let bin = 2; bin < starts.length; bin++) starts[bin] += starts[bin - 1];
  for (const node of nodes) {
    const bin = binOf(idOf(node)) + 1;
    world.order[starts[bin]] = node;
    starts[bin]++;
  }
  for (let bin = 0; bin + 2 < starts.length; bin++) sortBin(starts[bin], starts[bin + 1]);
}
function sortBin(first: u32, end: u32): void {
  const order = world.order;
  for (let next = first + 1; next < end; next++) {
    const node = order[next];
    const id = idOf(node);
    let rank = next;
    for (; rank > first && idOf(order[rank - 1]) > id; rank--) order[rank] = order[rank - 1];
    order[rank] = node;
  }
}
/** The rank of the first node whose id is `id` or greater. */
function rankOf(id: u32): u32 {
  const bin = binOf(id);
  const end = world.starts[bin + 1];
  let rank = world.starts[bin];
  while (rank < end && idOf(world.order[rank]) < id) rank++;
  return rank;
}

/** The bucket of `other` in the table of `id`: the length of their common prefix, capped at the last bucket. */
export function bucketOf(id: u32, other: u32): u32 {
  return Math.min(Math.clz32(id ^ other), sizes.buckets - 1);
}
/** The bits in which the ids of a bucket differ. */
export function idMask(bucket: u32): u32 {
  return (1 << (32 - Math.min(bucket + 1, sizes.buckets - 1))) - 1;
}
/** The first id of a bucket in the table of the node with this id. */
export function firstId(id: u32, bucket: u32): u32 {
  // A bucket's ids differ from `id` in the bit after the common prefix. The last bucket has both values of that bit.
  const flipped = bucket == sizes.buckets - 1 ? 0 : 1 << (31 - bucket);
  return (id ^ flipped) & ~idMask(bucket);
}
export function firstRank(id: u32, bucket: u32): u32 {
  return rankOf(firstId(id, bucket));
}
export function endRank(id: u32, bucket: u32): u32 {
  const last = firstId(id, bucket) | idMask(bucket);
  return last == FARTHEST ? nodes.length : rankOf(last + 1);
}

/**
 * The distance from a target to the nearest node besides `except` that was up at both ticks. A longer common prefix
 * is nearer, so this searches ever wider ranges around the target.
 */
export function nearestDistance(target: u32, except: Node, from: u32, until: u32): u32 {
  const bin = binOf(target);
  let searchedFirst = world.starts[bin];
  let searchedEnd = searchedFirst;
  let nearest = FARTHEST;
  for (let level = 0; level <= sizes.binBits && nearest == FARTHEST; level++) {
    const firstBin = (bin >>> level) << level;
    const end = world.starts[firstBin + (1 << level)];
    for (let rank = world.starts[firstBin]; rank < end; rank++) {
      // Skip the range of the previous level.
      if (rank == searchedFirst) rank = searchedEnd;
      if (rank >= end) break;
      const node = world.order[rank];
      const distance = idOf(node) ^ target;
      if (node != except && distance < nearest && isUpAt(node, until) && isUpAt(node, from)) nearest = distance;
    }
    searchedFirst = world.starts[firstBin];
    searchedEnd = end;
  }
  return nearest;
}
