/** The age of a replica's data. A replica whose data is too old calls no election (clusterHandleSlaveFailover). */
import { OUTAGES_NOW, getU32, isDownNow } from "../../../../assembly/internal";
import { isGone } from "../../shared/steps/reach";
import { Node, c, settings, shard, sizes } from "../model";
import { mateOf } from "./seats";
import { slotsColumn, tenths } from "./table";

/** A value of `unlinkedAt`: the node has not reached its master since it restarted, so its data has no known age. */
const NEVER_LINKED = 1;
/** repl-ping-replica-period, in tenths of a second. */
const PING_PERIOD = 100;

export function forgetLinks(): void {
  if (getU32(c, OUTAGES_NOW) == 0) return;
  for (const node of shard.nodes) if (isDownNow(c, node) == 1) node.unlinkedAt = NEVER_LINKED;
}

/** A replica is up to date as soon as it can reach its master. */
export function watchLink(node: Node, time: u32): void {
  const slots = slotsColumn(node);
  if (slots == null) return;
  if (!isGone(c, node, mateOf(node, node.owners[slots].member))) node.unlinkedAt = 0;
  else if (node.unlinkedAt == 0) node.unlinkedAt = time;
}

/** The first timeout does not count, because the cluster needs it to notice the failure. */
export function isStale(node: Node): bool {
  if (settings.validityFactor == 0 || node.unlinkedAt == 0) return false;
  if (node.unlinkedAt == NEVER_LINKED) return true;
  return tenths() - node.unlinkedAt > PING_PERIOD + (settings.validityFactor + 1) * sizes.timeout;
}
