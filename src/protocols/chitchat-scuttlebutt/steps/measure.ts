/**
 * Measures how far nodes lag behind the writers ("subjects"), and the deleted keys that they still hold ("zombies").
 * Each shard adds its nodes to `cells`, the counters of the current measuring step.
 *
 * A gap is the number of a writer's versions that a node lacks. `Gaps` has the sum of some gaps, how many of them
 * are above 0, and the widest.
 */
import { gapsBelow } from "../../../../assembly/kernels/version-gaps";
import { MORTAL, OUTAGES_NOW, getU32, isDownNow, keepsState, nextUp } from "../../../../assembly/internal";
import { measureVerdicts, nodeOf } from "../../shared/steps/arrivals";
import { Gaps, Node, addTallies, c, cells, now, scratch, shard, sizes } from "../model";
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
  // A group gives only totals. Single nodes are needed to count those that have all writes (`covered`), to skip those
  // that are down (MORTAL says that some can be), and to count zombies.
  const needsSingleNodes = isWritingOver || getU32(c, MORTAL) == 1 || hasTombstones();
  const groupSize = needsSingleNodes ? 1 : GROUP_SIZE_MAX;
  const gaps = scratch.gaps;
  // `nextUp` returns the first node from an id on that is up.
  for (let id = nextUp(c, shard.first, shard.end); id < shard.end; id = nextUp(c, id + groupSize, shard.end)) {
    const node = id as Node;
    const nodesInGroup = Math.min(shard.end - node, groupSize);
    const hasNoOutage = getU32(c, OUTAGES_NOW) == 0;
    // Both calls overwrite `gaps`. An outage implies MORTAL, so during one the group is a single node.
    if (hasNoOutage) gapsBelow(gaps, node.versions, nodesInGroup * sizes.subjects, written);
    else gapsOfLiveWriters(gaps, node, written);
    cells.live += nodesInGroup;
    if (gaps.sum > 0) {
      cells.behind += gaps.sum;
      cells.pairsBehind += gaps.count;
      cells.mostBehind = Math.max(cells.mostBehind, gaps.widest);
    } else if (isWritingOver && (hasNoOutage || !awaitsWriter(node, written))) {
      cells.covered++; // Once writing is over, the group is a single node.
    }
    if (hasTombstones()) for (const keys of node.zombies) cells.zombieKeys += keys;
  }
  // Reports 0 if no node is behind, instead of leaving the maximum unset.
  cells.mostBehind = Math.max(cells.mostBehind, 0);
}

/** Computes how far a node lags behind the live writers. Writers that are down have stopped writing, and are skipped. */
function gapsOfLiveWriters(gaps: Gaps, node: Node, written: u32): void {
  gaps.clear();
  for (let writer = 0; writer < sizes.subjects; writer++) {
    if (node.versions[writer] >= written || isDownNow(c, nodeOf(writer)) == 1) continue;
    const gap = written - node.versions[writer];
    gaps.sum += gap;
    gaps.count++;
    gaps.widest = Math.max(gaps.widest, gap);
  }
}

/** Whether the node lacks writes of a writer that is up or will return. */
function awaitsWriter(node: Node, written: u32): bool {
  for (let writer = 0; writer < sizes.subjects; writer++) {
    if (node.versions[writer] < written && keepsState(c, nodeOf(writer))) return true;
  }
  return false;
}
