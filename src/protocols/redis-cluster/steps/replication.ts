/**
 * Tracks how old a Redis replica's data is, because a replica with stale data may not replace its master
 * (clusterHandleSlaveFailover). `node.unlinkedAt` is the time at which the node lost the link to its master, or one of
 * the two special values below. All times are in tenths of a second, and real ones are far above those values.
 */
import { OUTAGES_NOW, getU32, isDownNow } from "../../../../assembly/internal";
import { isGone } from "../../shared/steps/reach";
import { Node, c, settings, shard, sizes } from "../model";
import { mateOf } from "./seats";
import { slotsColumn, tenths } from "./table";

/** The node reaches its master, or is the master itself. */
const LINKED = 0;
/** The node has not reached its master since it restarted, so its data has no known age. */
const NEVER_LINKED = 1;
/** How often a master pings its replicas: repl-ping-replica-period. */
const PING_PERIOD = 100;

/** Marks the shard's nodes that are down, so that they restart as NEVER_LINKED. */
export function forgetLinks(): void {
  const hasNoOutage = getU32(c, OUTAGES_NOW) == 0;
  if (hasNoOutage) return;
  for (const node of shard.nodes) if (isDownNow(c, node) == 1) node.unlinkedAt = NEVER_LINKED;
}

/** Records that the node has lost its master, or reaches it again. Its data is then up to date at once. */
export function watchLink(node: Node, time: u32): void {
  // This entry of the node's table says which member of its group (a master with its replicas) is the master. In a
  // large cluster, some groups have no entry, and never fail over.
  const ownerColumn = slotsColumn(node);
  if (ownerColumn == null) return;
  const master = mateOf(node, node.owners[ownerColumn].member);
  const isMasterReachable = !isGone(c, node, master);
  if (isMasterReachable) node.unlinkedAt = LINKED;
  else if (node.unlinkedAt == LINKED) node.unlinkedAt = time;
}

/**
 * Whether the node's data is too old for an election. Redis allows one ping period plus `validityFactor` node timeouts
 * without the master, and one more timeout, which the cluster needs to notice the failure. A factor of 0 sets no limit.
 */
export function isStale(node: Node): bool {
  if (settings.validityFactor == 0 || node.unlinkedAt == LINKED) return false;
  if (node.unlinkedAt == NEVER_LINKED) return true;
  const dataAge = tenths() - node.unlinkedAt;
  return dataAge > PING_PERIOD + (settings.validityFactor + 1) * sizes.timeout;
}
