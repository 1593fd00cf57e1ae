/**
 * Gossips a database's metadata. An "info" is a key-value pair with a timestamp (`stamp`), and the newer stamp wins. A
 * node immediately forwards a new info to all peers that lack it. The keys are numbers:
 * - Each of the first `settings.ranges` keys names the Raft leader of one range of the data.
 * - Each of the next `settings.capacities` keys stands for the free capacity of one storage node ("store").
 */
import { noteValue } from "../../../../assembly/internal";
import { InfoMessage, Node, c, nodes, now, settings, sizes, ticks } from "../model";

/** The index of the histogram of gossip delays; see protocol.ts. */
const DELAY_HISTOGRAM = 0;

/** A prime that spreads the renewals of the keys over the interval. */
const PHASE_STRIDE = 7919;

/** Sets a node's own copy of an info, without gossiping it. The stamp is the tick plus 1, because 0 means "no info". */
export function setInfo(node: Node, key: u32, content: u32): void {
  node.infos[key].stamp = now + 1;
  node.infos[key].content = content;
}
/** Creates an info and gossips it, at most once per key and tick. */
export function publish(node: Node, key: u32, content: u32): void {
  const isFromThisTick = node.infos[key].stamp > now;
  if (isFromThisTick) return;
  setInfo(node, key, content);
  passOn(node, key);
}

export function onInfo(node: Node, m: InfoMessage): void {
  m.link.stamps[m.key] = Math.max(m.link.stamps[m.key], m.stamp);
  const info = node.infos[m.key];
  if (info.stamp >= m.stamp) return;
  info.stamp = m.stamp;
  info.content = m.content;
  const stampNow = now + 1;
  noteValue(c, DELAY_HISTOGRAM, stampNow - m.stamp);
  passOn(node, m.key);
}
/** Sends an info to the peers that may lack it. `link.stamps` has the newest stamps that crossed the link. */
function passOn(node: Node, key: u32): void {
  if (!settings.gossip) return;
  const info = node.infos[key];
  for (const link of node.links) {
    if (link.stamps[key] >= info.stamp) continue;
    link.stamps[key] = info.stamp;
    node.send.info(link, { key, stamp: info.stamp, content: info.content });
  }
}

/** Whether a key must be published again in this tick. That happens once in `renewInterval`, at the key's own phase. */
export function isRenewalDue(key: u32): bool {
  return (now + key * PHASE_STRIDE) % ticks(settings.renewInterval) == 0;
}
/** Publishes the capacities that are due. Only their spread is modelled, so the tick serves as a dummy content. */
export function renewCapacities(): void {
  for (let index = 0; index < settings.capacities; index++) {
    const key = settings.ranges + index;
    if (!isRenewalDue(key)) continue;
    const store = nodes[index % sizes.storeCount];
    if (store.isAwake) publish(store, key, now);
  }
}
