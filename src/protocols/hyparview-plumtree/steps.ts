/**
 * Broadcasts over an overlay that repairs itself.
 * - HyParView keeps a few connections of each node alive (steps/membership.ts).
 * - Plumtree finds a tree among them (steps/tree.ts).
 * This file starts the broadcasts, and measures each one when the next one begins.
 */
import { bornBy, bornTick } from "../../../assembly/internal";
import { seededNode } from "../shared/steps/keyed-random";
import { exactTicks } from "../shared/steps/milliseconds";
import { isAway, upOrSubstitute } from "../shared/steps/presence";
import { Node, Senders, addTallies, cells, count, now, origin, settings, shard } from "./model";
import { tendViews } from "./steps/membership";
import { openViews } from "./steps/start";
import { LATEST, spread } from "./steps/tree";
import { connections } from "./steps/views";

export {
  onAccept, onDisconnect, onForwardJoin, onJoin, onNeighbor, onRefuse, onShuffle, onShuffled,
} from "./steps/membership";
export { onCopy, onGraft, onHave, onMissing, onPrune } from "./steps/tree";

/** Random stream that picks the sender of a broadcast. */
const SENDER: u32 = 0x80000004;

export function onTurn(node: Node): void {
  tendViews(node);
}

// --- Engine hooks and measures

export function start(): void {
  for (const node of shard.nodes) openViews(node);
}

/**
 * In the tick in which a broadcast is due, measures the previous one and starts the new one. The schedule has one extra
 * entry, which only measures the last broadcast.
 */
export function afterTurns(): void {
  const interval = exactTicks(settings.interval);
  // Entry i of the schedule is due at bornTick(i). `bornBy` counts the entries that are due up to and including now.
  const dueCount = bornBy(now, interval, settings.broadcasts + 1);
  if (dueCount == 0 || bornTick(dueCount - 1, interval) != now) return;
  const broadcast = dueCount - 1;
  if (broadcast > 0) countReach(broadcast - 1);
  if (broadcast == settings.broadcasts) return;
  const sender = senderOf(broadcast);
  // The sender has the broadcast after 0 hops, and from no peer (null).
  if (sender != null && shard.has(sender)) spread(sender, broadcast, 0, null);
}
/**
 * Picks a node that is up, of any shard, to start the broadcast; null if it finds none. With a single sender this is
 * the trial's `origin`, unless that is down ("away").
 */
function senderOf(broadcast: u32): Node | null {
  const hasOneSender = settings.senders == Senders.one;
  if (hasOneSender && !isAway(origin)) return origin;
  // Equal keys give equal draws, so all broadcasts try the same substitutes for a single sender.
  const drawKey = hasOneSender ? 0 : broadcast + 1;
  return upOrSubstitute(seededNode(SENDER, drawKey, 0), SENDER, drawKey) as Node | null;
}
/**
 * Measures a finished broadcast in this shard. `live` counts the nodes that are up, and `got` those of them that have
 * the broadcast. `owed` and `delivered` are their sums over all broadcasts.
 */
function countReach(broadcast: u32): void {
  count.live = 0;
  count.got = 0;
  for (const node of shard.upNodes) {
    count.live++;
    if (node.received.has(broadcast)) count.got++;
  }
  count.owed += count.live;
  count.delivered += count.got;
  // The `…Of` tallies are ring buffers for the LATEST most recent broadcasts. Read this broadcast's entries.
  count.copies = count.copiesOf[broadcast % LATEST];
  count.hops = count.hopsOf[broadcast % LATEST];
  count.mostHops = count.mostHopsOf[broadcast % LATEST];
  // The buffers reuse their entries. Clear those of broadcast + 2 in advance; broadcast + 1 starts in this tick.
  const afterNext = (broadcast + 2) % LATEST;
  count.copiesOf[afterNext] = 0;
  count.hopsOf[afterNext] = 0;
  count.mostHopsOf[afterNext] = 0;
}

/** Adds this shard's connections and its tallies (`count`) to `cells`, from which protocol.ts derives the measures. */
export function measure(): void {
  let liveNodes = 0;
  let connectionSum = 0;
  for (const node of shard.upNodes) {
    const connected = connections(node);
    liveNodes++;
    connectionSum += connected;
    if (connected == 0) cells.alone++;
  }
  cells.observers += liveNodes; // The divisor of the means per node.
  cells.connections += connectionSum;
  addTallies();
  cells.lastHop = Math.max(cells.lastHop, count.mostHops);
}
