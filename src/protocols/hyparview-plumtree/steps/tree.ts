/**
 * Plumtree builds a broadcast tree from the nodes' connections (`node.active`). Links outside the tree are "lazy".
 * - A node sends a new broadcast over the links of the tree, and only announces it over its lazy links (IHAVE).
 * - A second copy makes a link lazy (PRUNE).
 * - A node that still misses an announced broadcast asks for it, and that link becomes part of the tree (GRAFT).
 * For comparison, `settings.spread` has two other modes: flood never makes a link lazy, and gossip sends to the node's
 * backup peers (the passive view) instead of its connections.
 */
import { bornTick, hasCutEnded } from "../../../../assembly/internal";
import { exactTicks } from "../../shared/steps/milliseconds";
import { Cap, Copy, Graft, Have, Missing, Node, Prune, Spread, c, count, countOverflow, now, settings, ticks } from "../model";
import { MESSAGE_BYTES, repair, resetUnknown } from "./membership";
import { activeSlot, disconnect, isBroken, randomBelow } from "./views";

/**
 * Data about a broadcast is kept only for this many of the latest ones, in ring buffers indexed by
 * `broadcast % LATEST`. `node.hopsOf` holds the hops by which it reached one node. The buffers in `count` hold
 * statistics over all nodes of the shard.
 */
export const LATEST: u32 = 4;
const HOPS_MAX: u32 = 255;
/** Random stream for the first passive slot in gossip mode. */
const GOSSIP_PEER: u32 = 10;

/**
 * Forwards a broadcast that is new to the node.
 * @param from the sender, or null for the node's own broadcast
 */
export function spread(node: Node, broadcast: u32, hops: u32, from: Node | null): void {
  const index = broadcast % LATEST;
  // A broadcast is measured at the end of the tick in which the next one is due.
  if (now > bornTick(broadcast + 1, exactTicks(settings.interval))) {
    // What a partition has held back is delivered late.
    if (hasCutEnded(c, now)) count.delivered++;
    else countOverflow(Cap.interval);
  }
  if (hops > HOPS_MAX) countOverflow(Cap.hops);
  node.received.add(broadcast);
  node.hopsOf[index] = Math.min(hops, HOPS_MAX);
  count.hopsOf[index] += hops;
  count.mostHopsOf[index] = Math.max(count.mostHopsOf[index], hops);
  if (settings.spread == Spread.gossip) {
    gossip(node, broadcast);
    return;
  }
  let lostConnection = false;
  for (const slot of node.active) {
    const peer = slot.peer;
    if (peer == null || peer == from) continue;
    if (isBroken(node, peer)) {
      disconnect(slot);
      lostConnection = true;
    } else if (slot.isLazy) node.send.have(peer, { broadcast }, { bytes: MESSAGE_BYTES });
    else sendCopy(node, peer, broadcast);
  }
  if (lostConnection) repair(node);
}
function sendCopy(node: Node, peer: Node, broadcast: u32): void {
  count.copiesOf[broadcast % LATEST]++;
  node.send.copy(peer, { broadcast, hops: node.hopsOf[broadcast % LATEST] }, { bytes: MESSAGE_BYTES });
}
/** Sends to peers of the passive view. The node does not know whether they are up. */
function gossip(node: Node, broadcast: u32): void {
  const first = randomBelow(node, GOSSIP_PEER, broadcast, settings.passive);
  let sent = 0;
  for (let i = 0; i < settings.passive && sent < settings.fanout; i++) {
    const peer = node.passive[(first + i) % settings.passive].peer;
    if (peer == null) continue;
    sendCopy(node, peer, broadcast);
    sent++;
  }
}

function setLazy(node: Node, peer: Node, isLazy: bool): void {
  const slot = activeSlot(node, peer);
  if (slot != null) slot.isLazy = isLazy;
}
export function onCopy(node: Node, m: Copy): void {
  // If this node has no connection to the sender any more, it tells the sender to drop its end too.
  if (settings.spread != Spread.gossip) resetUnknown(node, m.from);
  const isNew = !node.received.has(m.broadcast);
  if (settings.spread == Spread.tree) {
    setLazy(node, m.from, !isNew);
    if (!isNew) node.send.prune(m.from, { bytes: MESSAGE_BYTES });
  }
  if (isNew) spread(node, m.broadcast, m.hops + 1, m.from);
}
export function onPrune(node: Node, m: Prune): void {
  setLazy(node, m.from, true);
}
export function onHave(node: Node, m: Have): void {
  resetUnknown(node, m.from);
  if (!node.received.has(m.broadcast)) node.later.missing(settings.graftMs, { broadcast: m.broadcast, owner: m.from });
}
/**
 * Fires `graftMs` after the peer `m.owner` announced a broadcast. If that is still missing, the node asks the peer for
 * it. Each announcement has its own timer, and `nextGraft` keeps the requests `graftMs / 2` apart.
 */
export function onMissing(node: Node, m: Missing): void {
  if (node.received.has(m.broadcast) || activeSlot(node, m.owner) == null) return;
  const index = m.broadcast % LATEST;
  if (node.nextGraft[index] > now) {
    node.inTicks.missing(node.nextGraft[index] - now, { broadcast: m.broadcast, owner: m.owner });
    return;
  }
  node.nextGraft[index] = now + Math.max(1, ticks(settings.graftMs / 2));
  setLazy(node, m.owner, false);
  node.send.graft(m.owner, { broadcast: m.broadcast }, { bytes: MESSAGE_BYTES });
}
export function onGraft(node: Node, m: Graft): void {
  setLazy(node, m.from, false);
  if (node.received.has(m.broadcast)) sendCopy(node, m.from, m.broadcast);
}
