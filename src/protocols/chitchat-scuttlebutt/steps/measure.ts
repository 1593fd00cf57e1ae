/**
 * Measures how far nodes lag behind the writers ("subjects"), and the deleted keys that they still hold ("zombies").
 * Each shard adds its nodes to `cells`, the counters of the current measuring step.
 *
 * A gap is the number of a writer's versions that a node lacks. `Gaps` has the sum of some gaps, how many of them
 * are above 0, and the widest.
 */
import { gapsBelow } from "../../../../assembly/kernels/version-gaps";
import { MORTAL, getU32, keepsState, nextUp } from "../../../../assembly/internal";
import { measureVerdicts, nodeOf } from "../../shared/steps/arrivals";
import { isAway } from "../../shared/steps/presence";
import { Gaps, Node, addTallies, c, cells, lowestBit, now, popcount, scratch, shard, sizes } from "../model";
import { hasTombstones, writtenBy } from "./tombstones";

/**
 * For speed, up to this many consecutive nodes are measured as one group. Their version lists are adjacent in memory,
 * so one call of the kernel `gapsBelow` covers them all.
 */
const GROUP_SIZE_MAX = 1024;

export function measure(): void {
  measureVerdicts();
  addTallies();
  // All writers write at the same rate, so this is the latest version of each.
  const written = writtenBy(now);
  const isWritingOver = written == sizes.totalWrites;
  if (isWritingOver) cells.isWritingOver = 1;
  // A group gives only totals. Single nodes are needed to count those that have all writes (`covered`), to skip those
  // that are down (MORTAL says that some can be), and to count zombies.
  const needsSingleNodes = isWritingOver || getU32(c, MORTAL) == 1 || hasTombstones();
  const groupSize = needsSingleNodes ? 1 : GROUP_SIZE_MAX;
  const gaps = scratch.gaps;
  // Bitmasks of the writers that are up, and of the others that will return with their writes.
  let up: u32 = 0;
  let returning: u32 = 0;
  for (let writer = 0; writer < sizes.subjects; writer++) {
    if (!isAway(nodeOf(writer) as Node)) up |= 1 << writer;
    else if (keepsState(c, nodeOf(writer))) returning |= 1 << writer;
  }
  // `nextUp` returns the first node from an id on that is up.
  for (let id = nextUp(c, shard.first, shard.end); id < shard.end; id = nextUp(c, id + groupSize, shard.end)) {
    const node = id as Node;
    const nodesInGroup = Math.min(shard.end - node, groupSize);
    // Both calls overwrite `gaps`. A writer that is down implies MORTAL, so the group is then a single node.
    if (popcount(up) == sizes.subjects) gapsBelow(gaps, node.versions, nodesInGroup * sizes.subjects, written);
    else gapsOfLiveWriters(gaps, node, written, up);
    cells.live += nodesInGroup;
    cells.pairs += nodesInGroup * popcount(up);
    if (gaps.sum > 0) {
      cells.behind += gaps.sum;
      cells.pairsBehind += gaps.count;
      cells.mostBehind = Math.max(cells.mostBehind, gaps.widest);
    } else if (isWritingOver && !lacksWrites(node, written, returning)) {
      cells.covered++; // Once writing is over, the group is a single node.
    }
    if (hasTombstones()) for (const keys of node.zombies) cells.zombieKeys += keys;
  }
  // Reports 0 if no node is behind, instead of leaving the maximum unset.
  cells.mostBehind = Math.max(cells.mostBehind, 0);
}

/** Computes how far a node lags behind the writers in the mask `up`. The others have stopped writing. */
function gapsOfLiveWriters(gaps: Gaps, node: Node, written: u32, up: u32): void {
  const versions = node.versions;
  let sum: u32 = 0;
  let count: u32 = 0;
  let widest: u32 = 0;
  for (let bits = up; bits != 0; bits &= bits - 1) {
    const gap = written - Math.min(written, versions[lowestBit(bits)]);
    sum += gap;
    count += Math.min(gap, 1);
    widest = Math.max(widest, gap);
  }
  gaps.sum = sum;
  gaps.count = count;
  gaps.widest = widest;
}

/** Whether the node lacks writes of any writer in the mask. */
function lacksWrites(node: Node, written: u32, writers: u32): bool {
  for (let bits = writers; bits != 0; bits &= bits - 1) if (node.versions[lowestBit(bits)] < written) return true;
  return false;
}
