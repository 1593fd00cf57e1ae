/**
 * Kademlia's node ids, and an index that finds nodes by id. The distance between two ids is their XOR.
 *
 * `world.order` lists all nodes sorted by id. A node's position in that list is its "rank".
 *
 * To find an id in the list quickly, the ids are grouped into "bins" by their first `sizes.binBits` bits.
 * `world.starts[bin]` is the rank of a bin's first node. Bins are unrelated to the buckets of a routing table.
 */
import { fixedWord } from "../../shared/steps/keyed-random";
import { Node, nodes, sizes, world } from "../model";
import { isUpAt } from "./presence";

/** The random stream of the ids. */
const ID_STREAM: u32 = 0x69000000;
const HIGHEST_ID: u32 = 0xffffffff;
/** The greatest distance. It also means that no node was found. */
const FARTHEST: u32 = 0xffffffff;

/** A node's random 32-bit id. It is unique, and constant during a trial. */
export function idOf(node: Node): u32 {
  return fixedWord(node, ID_STREAM);
}
function binOf(id: u32): u32 {
  return sizes.binBits == 0 ? 0 : id >>> (32 - sizes.binBits);
}

/**
 * Fills `world.order` and `world.starts`: a counting sort by bins, then an insertion sort within each bin.
 * `starts` has two more elements than there are bins, so that the counting sort needs no other array. For three bins
 * with 2, 1 and 4 nodes, it holds:
 *
 *     after counting      0 0 2 1 4    starts[bin + 2] is the size of the bin
 *     after prefix sums   0 0 2 3 7    starts[bin + 1] is the next free rank of the bin
 *     after placing       0 2 3 7 7    starts[bin] is the first rank of the bin
 */
export function sortIds(): void {
  const starts = world.starts;
  starts.clear();
  for (const node of nodes) starts[binOf(idOf(node)) + 2]++;
  for (let bin = 2; bin < starts.length; bin++) starts[bin] += starts[bin - 1];
  for (const node of nodes) {
    const nextFreeAt = binOf(idOf(node)) + 1;
    world.order[starts[nextFreeAt]] = node;
    starts[nextFreeAt]++;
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
/**
 * A mask of the low bits that vary among the ids of a bucket. The bits above them are the bucket's prefix. For a node
 * whose id begins with 101, in a table of four buckets:
 *
 *     bucket    0     1      2       3 (the last)
 *     its ids   0...  11...  100...  101...
 */
export function idMask(bucket: u32): u32 {
  return (1 << (32 - Math.min(bucket + 1, sizes.buckets - 1))) - 1;
}
/** The first id of a bucket in the table of the node with this id. */
export function firstId(id: u32, bucket: u32): u32 {
  // A bucket's prefix is that of `id` with the final bit flipped. Only the last bucket has the prefix of `id` itself.
  const flipped = bucket == sizes.buckets - 1 ? 0 : 1 << (31 - bucket);
  return (id ^ flipped) & ~idMask(bucket);
}
/** The nodes that belong in a bucket have the ranks from `firstRank` up to, but not including, `endRank`. */
export function firstRank(id: u32, bucket: u32): u32 {
  return rankOf(firstId(id, bucket));
}
export function endRank(id: u32, bucket: u32): u32 {
  const last = firstId(id, bucket) | idMask(bucket);
  return last == HIGHEST_ID ? nodes.length : rankOf(last + 1);
}

/**
 * The distance from a target to the nearest node besides `except` that was up at the ticks `from` and `until`.
 * A longer common prefix is nearer. So the search begins in the target's bin, and doubles its range until it finds a
 * node: each level covers the 2^level bins whose numbers differ from `bin` only in the lowest `level` bits.
 */
export function nearestDistance(target: u32, except: Node, from: u32, until: u32): u32 {
  const bin = binOf(target);
  // The range of ranks that the previous level has searched. It is empty at first.
  let searchedFirst = world.starts[bin];
  let searchedEnd = searchedFirst;
  let nearest = FARTHEST;
  for (let level = 0; level <= sizes.binBits && nearest == FARTHEST; level++) {
    const firstBin = (bin >>> level) << level;
    const end = world.starts[firstBin + (1 << level)];
    for (let rank = world.starts[firstBin]; rank < end; rank++) {
      // Jump over the ranks that the previous level has searched. They may reach to the end of this level's range.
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
