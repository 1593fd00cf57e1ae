/**
 * Gossips cluster metadata. An "info" is a timestamped key-value pair, and the newer timestamp wins. A node immediately
 * forwards a new info to all peers that lack it. The first `ranges` keys hold each range's leader; the rest hold store
 * capacities.
 */
import { noteValue } from "../../../../assembly/internal";
import { InfoMessage, Node, c, nodes, now, settings, sizes, ticks } from "../model";

/** The index of the histogram of gossip delays; see protocol.ts. */
const KNOWN_TIMES = 0;

/** A prime that spreads the renewals of the keys over the interval. */
const PHASE_STRIDE = 7919;

/** Stores an info that the node itself creates. Its stamp is the tick plus 1, because 0 means "no info". */
export function storeInfo(node: Node, key: u32, content: u32): void {
  node.infos[key].stamp = now + 1;
  node.infos[key].content = content;
}
/** Creates an info and gossips it, at most once per key and tick. */
export function publish(node: Node, key: u32, content: u32): void {
  if (node.infos[key].stamp > now) return;
  storeInfo(node, key, content);
  passOn(node, key);
}

export function onInfo(node: Node, m: InfoMessage): void {
  m.link.stamps[m.key] = Math.max(m.link.stamps[m.key], m.stamp);
  const info = node.infos[m.key];
  if (info.stamp >= m.stamp) return;
  info.stamp = m.stamp;
  info.content = m.content;
  noteValue(c, KNOWN_TIMES, now + 1 - m.stamp);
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

/** Each key is renewed once in `renewInterval`, at a phase of its own. */
export function isRenewalDue(key: u32): bool {
  return (now + key * PHASE_STRIDE) % ticks(settings.renewInterval) == 0;
}
export function renewCapacities(): void {
  for (let index = 0; index < settings.capacities; index++) {
    const key = settings.ranges + index;
    if (!isRenewalDue(key)) continue;
    const store = nodes[index % sizes.storeCount];
    if (store.isAwake) publish(store, key, now);
  }
}
