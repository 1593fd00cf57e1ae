/** Measures how far nodes lag behind the writers, and the deleted keys that they still hold. */
import { gapsBelow } from "../../../../assembly/kernels/version-gaps";
import { MORTAL, OUTAGES_NOW, getU32, isDownNow, nextUp } from "../../../../assembly/internal";
import { measureVerdicts, nodeOf } from "../../shared/steps/arrivals";
import { Gaps, Node, addTallies, c, cells, now, scratch, shard, sizes } from "../model";
import { hasTombstones, writtenBy } from "./tombstones";

/** The number of consecutive nodes whose versions are measured at once. */
const MEASURED_NODES = 1024;

export function measure(): void {
  measureVerdicts();
  addTallies();
  const written = writtenBy(now);
  const isWritingOver = written == sizes.totalWrites;
  // Before the last write only sums matter, so many nodes are measured as one group. Nodes are measured one by one
  // after it, and if they may be down or keep deleted keys.
  const groupSize = isWritingOver || getU32(c, MORTAL) == 1 || hasTombstones() ? 1 : MEASURED_NODES;
  const gaps = scratch.gaps;
  for (let id = nextUp(c, shard.first, shard.end); id < shard.end; id = nextUp(c, id + groupSize, shard.end)) {
    const node = id as Node;
    const nodesInGroup = Math.min(shard.end - node, groupSize);
    // A gap is the number of a writer's versions that a node lacks. The version arrays of consecutive nodes are
    // adjacent in memory, so one call of the kernel gapsBelow covers the whole group.
    if (getU32(c, OUTAGES_NOW) == 0) gapsBelow(gaps, node.versions, nodesInGroup * sizes.subjects, written);
    else gapsOfLiveWriters(gaps, node, written);
    cells.live += nodesInGroup;
    if (gaps.sum > 0) {
      cells.behind += gaps.sum;
      cells.pairsBehind += gaps.count;
      cells.mostBehind = Math.max(cells.mostBehind, gaps.widest);
    } else if (isWritingOver) cells.covered++;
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
