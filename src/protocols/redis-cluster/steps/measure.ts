/**
 * Measures failure detection for the tracked nodes, and counts the master-replica groups without a master. FAIL counts
 * as declaring a node down; both PFAIL and FAIL count as suspecting it. A "column" is a node's table entry about one
 * peer; a "reduced" table has columns for only some peers (table.ts).
 */
import { countBeliever, forgetBelievers, isDownNow, measureBeliefs } from "../../../../assembly/internal";
import { addTallies, c, cells, nodes, settings, shard, sizes } from "../model";
import { isStale } from "./replication";
import { groupOf, memberOf, nodeAt } from "./seats";
import { columnNode, isReduced, trackedOfColumn } from "./table";

export function measure(): void {
  forgetBelievers(c, settings.subjects);
  for (const node of shard.upNodes) {
    for (const column of node.fails) countVerdict(column, true);
    for (const column of node.pfails) if (!node.fails.has(column)) countVerdict(column, false);
    if (isStale(node)) cells.staleReplicas++;
  }
  measureBeliefs(c, settings.subjects);
  addTallies();
  measureMasters();
}

/**
 * Counts the served groups: those in which a live member believes that it owns the slots. Only groups with a column can
 * fail over, so with a reduced table the result is extrapolated from the number of initial masters that are down.
 * In the counters, a "followed" group is one with a column, and a "first" is a group's initial master (member 0).
 */
function measureMasters(): void {
  for (let column = 0; column < sizes.columns; column++) {
    const first = columnNode(column);
    if (memberOf(first) != 0) continue;
    const firstSeat = groupOf(first) * sizes.groupSize;
    const members = Math.min(sizes.groupSize, nodes.length - firstSeat);
    if (shard.has(first)) {
      cells.followedGroups++;
      if (!first.isUp) cells.followedFirstsDown++;
      if (!first.isUp && isAllDown(firstSeat, members)) cells.lostGroups++;
    }
    for (let member = 0; member < members; member++) {
      const node = nodeAt(firstSeat + member);
      if (!shard.has(node) || !node.isUp || node.owners[column].member != member) continue;
      cells.servedGroups++;
      break;
    }
  }
  if (!isReduced()) return;
  const size = sizes.groupSize;
  for (let id = size * Math.ceil(shard.first / size); id < shard.end; id += size) if (!nodes[id].isUp) cells.firstsDown++;
}

function isAllDown(firstSeat: u32, members: u32): bool {
  for (let member = 0; member < members; member++) if (isDownNow(c, nodeAt(firstSeat + member)) == 0) return false;
  return true;
}

/** Counts one node's suspicion of the column's node, if that is tracked: as `suspected` if it is down, or `wrongly`. */
function countVerdict(column: u32, isFail: bool): void {
  const tracked = trackedOfColumn(column);
  if (tracked == null) return;
  if (isFail) countBeliever(c, settings.subjects, tracked);
  if (isDownNow(c, columnNode(column)) == 1) cells.suspected++;
  else cells.wrongly++;
}
