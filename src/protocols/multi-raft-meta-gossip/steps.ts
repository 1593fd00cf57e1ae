/**
 * A database whose data is split into ranges. Each range has its own Raft group of a few storage nodes ("stores").
 * - A group elects its leader by majority (steps/elections.ts). A write is done when a majority has stored it (steps/logs.ts).
 * - The leader of a group and the free space of a store need no agreement, so they spread by gossip (steps/infos.ts).
 * - A client sends its write to the leader that it knows, and tries again when it is refused (steps/clients.ts).
 * All stores are in the first shard, so only that shard runs the groups. Clients are in every shard.
 */
import { hasChurn } from "../shared/steps/presence";
import { Node, addTallies, c, cells, count, settings, shard, sizes, world } from "./model";
import { startWrites } from "./steps/clients";
import { startGroups, tendGroups } from "./steps/elections";
import { renewCapacities } from "./steps/infos";
import { isMajority } from "./steps/stores";

export { onDone, onRefused, onRetry } from "./steps/clients";
export { onAsk, onVote } from "./steps/elections";
export { onInfo } from "./steps/infos";
export { onAppend, onAppended, onBeat, onWrite } from "./steps/logs";

export function start(): void {
  if (shard.isFirst) startGroups();
}

export function eachTick(): void {
  if (shard.isFirst) {
    tendGroups();
    renewCapacities();
  }
  startWrites();
}

/** Reports how many live nodes know a leader for every range, and the events that the steps have counted. */
export function measure(): void {
  let knowing = 0;
  for (const node of shard.upNodes) if (knowsAllLeaders(node)) knowing++;
  cells.knowing += knowing;
  addTallies();
  // Under churn, a group regains its majority.
  if (!shard.isFirst || hasChurn()) return;
  for (let range = 0; range < settings.ranges; range++) if (!hasMajority(range)) cells.lostRanges++;
}
function hasMajority(range: u32): bool {
  let awake = 0;
  for (let place = 0; place < sizes.places; place++) if (world.groups[range][place].store.isAwake) awake++;
  return isMajority(awake);
}
/** `node.infos[range]` is what gossip has told the node about the range's leader. Its stamp is 0 until then. */
function knowsAllLeaders(node: Node): bool {
  for (let range = 0; range < settings.ranges; range++) if (node.infos[range].stamp == 0) return false;
  return true;
}
