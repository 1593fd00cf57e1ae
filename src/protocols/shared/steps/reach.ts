/**
 * Tells which nodes are really unreachable: down, or "cut" off by a partition. The counts leave out churn, for which
 * they would have to visit every node.
 *
 * In the failure detector models, nodes keep beliefs only about a sample of "tracked" nodes. For the other, untracked
 * nodes the models use these facts instead.
 *
 * `c` is the address of the engine's context, and `getU32(c, NAME)` reads one of its words. A set of outages is a mask
 * with one bit per outage. OUTAGES_NOW is the mask of those in progress.
 */
import {
  NODES, NONE, OUTAGES_NOW, OUTAGE_HITS_AT, SEED, TICK, cutRanges, getU32, hasCutIds, isCut, isUpAnywhere, mul32,
  mulHigh, rangeEnd, rangeFirst, setU32, trackedIndex, threefry, toF64,
} from "../../../../assembly/internal";

/** Layout of the cache of `countNodesInOutages`: the last outage mask, and the number of nodes that it affects. */
const MEMO_MASK: u32 = 0;
const MEMO_COUNT: u32 = 1;
/** The random stream that picks where pickUnreachableUntracked begins its search. */
const SEARCH_STREAM: u32 = 0xfb000006;
/** 2^32 divided by the golden ratio. Its multiples are spread so evenly that 3n of them hit all n nodes. */
const GOLDEN: u32 = 0x9e3779b9;

/** True while `other` is down, or cut off from `node`. */
export function isGone(c: u32, node: u32, other: u32): bool {
  return isUpAnywhere(c, other) == 0 || isCut(c, node, other);
}

/** Whether there is no outage and no partition. Churn may still keep nodes down. */
export function isFullyConnected(c: u32): bool {
  return getU32(c, OUTAGES_NOW) == 0 && !hasCutIds(c);
}

/**
 * Number of nodes that `node` cannot reach. For nodes that are both down and cut off it uses the expected number.
 * @param memo the address of two words of cache that belong to the current shard
 */
export function countUnreachable(c: u32, memo: u32, node: u32): f64 {
  const nodes = toF64(getU32(c, NODES));
  const down = toF64(countNodesInOutages(c, memo));
  if (!hasCutIds(c)) return down;
  const cut = toF64(countCutOff(c, node));
  return cut + down - (cut * down) / nodes;
}
/**
 * Counts the nodes cut off from `node`. Partition boundaries split the ids into segments that are reachable entirely or
 * not at all.
 */
function countCutOff(c: u32, node: u32): u32 {
  let count: u32 = 0;
  for (let first: u32 = 0; first < getU32(c, NODES);) {
    // Each partition cuts off ranges of ids. The segment ends at the nearest start or end of a range after `first`.
    let end = getU32(c, NODES);
    for (let range: u32 = 0; range < cutRanges(c); range++) {
      const boundary = rangeFirst(c, range) > first ? rangeFirst(c, range) : rangeEnd(c, range);
      if (boundary > first && boundary < end) end = boundary;
    }
    if (isCut(c, node, first)) count += end - first;
    first = end;
  }
  return count;
}

/** A random untracked node that `node` cannot reach; NONE if there is none. */
export function pickUnreachableUntracked(c: u32, trackedCount: u32, node: u32): u32 {
  const nodes = getU32(c, NODES);
  // The search begins at a random 32-bit word and advances by GOLDEN. `mulHigh` scales each word to a node id.
  const startWord = threefry(getU32(c, SEED), SEARCH_STREAM, getU32(c, TICK), node);
  for (let step: u32 = 0; step < mul32(3, nodes); step++) {
    const other = mulHigh((startWord + mul32(step, GOLDEN)) >>> 0, nodes);
    // trackedIndex returns `trackedCount` for an untracked node.
    if (other != node && isGone(c, node, other) && trackedIndex(c, trackedCount, other) == trackedCount) return other;
  }
  return NONE;
}

/**
 * The number of nodes affected by any outage in progress, cached until those outages change.
 * @param memo as in countUnreachable
 */
function countNodesInOutages(c: u32, memo: u32): u32 {
  const outages = getU32(c, OUTAGES_NOW);
  if (getU32(memo, MEMO_MASK) == outages) return getU32(memo, MEMO_COUNT);
  // The address of a table with one word per node: the mask of the outages that affect it.
  const outagesByNode = getU32(c, OUTAGE_HITS_AT);
  let count: u32 = 0;
  for (let node: u32 = 0; outages != 0 && node < getU32(c, NODES); node++) {
    if ((getU32(outagesByNode, node) & outages) != 0) count++;
  }
  setU32(memo, MEMO_MASK, outages);
  setU32(memo, MEMO_COUNT, count);
  return count;
}
