/**
 * Takes one sample of a Redis Cluster's measures. Each shard of the engine adds the counts for its own nodes to
 * `cells`. Failure detection is measured on a sample of "tracked" nodes, whose number is `settings.subjects`.
 *
 * A node's entry about one peer is a "column" of its table. The set `pfails` has the columns that the node suspects,
 * and `fails` those that are confirmed as failed. In a large cluster the table is "reduced": only some peers have one.
 */
import { countBeliever, forgetBelievers, isUpAnywhere, measureBeliefs } from "../../../../assembly/internal";
import { addTallies, c, cells, nodes, settings, shard, sizes } from "../model";
import { isStale } from "./replication";
import { groupOf, memberOf, nodeAt } from "./seats";
import { columnNode, isReduced, trackedOfColumn } from "./table";

export function measure(): void {
  // A "believer" is a live node that has flagged a tracked node as FAIL. Count them afresh.
  forgetBelievers(c, settings.subjects);
  for (const node of shard.upNodes) {
    for (const column of node.fails) countSuspicion(column, /* isFail */ true);
    for (const column of node.pfails) if (!node.fails.has(column)) countSuspicion(column, /* isFail */ false);
    if (isStale(node)) cells.staleReplicas++;
  }
  // Add the believers, and the model's running totals, to the cells.
  measureBeliefs(c, settings.subjects);
  addTallies();
  measureGroups();
}

/**
 * Counts the groups by their state. A group is a master with its replicas. Its members have consecutive "seats", and
 * member 0 is the initial master, which the names of cells call the group's "first". The cells are:
 * - `followedGroups`: the groups whose initial master has a column. Only these can fail over.
 * - `followedFirstsDown`: those of them whose initial master is down.
 * - `lostGroups`: those of them whose members are all down.
 * - `servedGroups`: those of them in which a live member believes that it is the master.
 * - `firstsDown`: with a reduced table, all initial masters that are down. It serves to extrapolate the other counts.
 */
function measureGroups(): void {
  for (let column = 0; column < sizes.columns; column++) {
    const peer = columnNode(column);
    // Visit each group once, at the column of its initial master. Below, `peer` is that master.
    if (memberOf(peer) != 0) continue;
    const firstSeat = groupOf(peer) * sizes.groupSize;
    // The last group may be incomplete.
    const members = Math.min(sizes.groupSize, nodes.length - firstSeat);
    if (shard.has(peer)) {
      cells.followedGroups++;
      if (!peer.isUp) cells.followedFirstsDown++;
      if (!peer.isUp && isAllDown(firstSeat, members)) cells.lostGroups++;
    }
    for (let member = 0; member < members; member++) {
      const node = nodeAt(firstSeat + member);
      // `owners[column].member` is the member that the node believes to be the group's master.
      if (!shard.has(node) || !node.isUp || node.owners[column].member != member) continue;
      cells.servedGroups++;
      break;
    }
  }
  if (!isReduced()) return;
  // With a reduced table, the initial masters are the ids that are multiples of the group size.
  const size = sizes.groupSize;
  const firstMasterInShard = size * Math.ceil(shard.first / size);
  for (let id = firstMasterInShard; id < shard.end; id += size) if (!nodes[id].isUp) cells.firstsDown++;
}

function isAllDown(firstSeat: u32, members: u32): bool {
  for (let member = 0; member < members; member++) if (isUpAnywhere(c, nodeAt(firstSeat + member)) == 1) return false;
  return true;
}

/** Counts one node's PFAIL or FAIL flag on a tracked node: in `suspected` if that is really down, else in `wrongly`. */
function countSuspicion(column: u32, isFail: bool): void {
  const tracked = trackedOfColumn(column);
  if (tracked == null) return;
  if (isFail) countBeliever(c, settings.subjects, tracked);
  if (isUpAnywhere(c, columnNode(column)) == 0) cells.suspected++;
  else cells.wrongly++;
}
