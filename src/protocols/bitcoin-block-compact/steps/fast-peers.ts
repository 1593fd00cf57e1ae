/**
 * Maintains a node's list of "fast peers", which push new blocks without a request (BIP 152, high-bandwidth mode).
 * - A peer that delivers a new block moves to the end of the list. If the list overflows, its first peer is evicted.
 * - The list's only outbound ("dialled") peer is never evicted in favour of an inbound peer.
 */
import { Link, Node, Sendcmpct, settings } from "../model";

const FIRST_PEER_STREAM: u32 = 0x20000;
const SENDCMPCT_BYTES: u32 = 9;

/** The initial high-bandwidth peers are chosen among the outbound peers. */
export function askFirstPeers(node: Node): void {
  const dialled = node.dialled.length;
  if (dialled == 0) return;
  const start = node.drawBelow(FIRST_PEER_STREAM, dialled);
  for (let index = 0; index < Math.min(settings.highBandwidth, dialled); index++) {
    promoteToFastPeer(node, node.dialled[(start + index) % dialled]);
  }
}
/** Moves a link to the end of the node's list, and tells the peers that enter or leave it. */
export function promoteToFastPeer(node: Node, link: Link): void {
  const list = node.fastPeers;
  if (list.length == 0 || !settings.compact) return;
  // Find the link, or else the first free entry. Free entries are null, and come last.
  let index = 0;
  while (index < list.length && list[index] != null && list[index] != link) index++;
  const isNew = index == list.length || list[index] == null;
  if (index == list.length) {
    // The list is full. Evict the first peer, or the second if that would replace the only outbound peer by an inbound one.
    index = list.length > 1 && isFirstOnlyDialled(node) && !node.dialled.has(link) ? 1 : 0;
    node.send.sendcmpct(list[index]!, { isWanted: false }, { bytes: SENDCMPCT_BYTES });
  }
  // Close the gap at `index`.
  for (; index + 1 < list.length && list[index + 1] != null; index++) list[index] = list[index + 1];
  list[index] = link;
  if (isNew) node.send.sendcmpct(link, { isWanted: true }, { bytes: SENDCMPCT_BYTES });
}
/** Whether the first peer is the only outbound one. The list must be full. */
function isFirstOnlyDialled(node: Node): bool {
  let dialled = 0;
  for (const link of node.fastPeers) if (node.dialled.has(link!)) dialled++;
  return dialled == 1 && node.dialled.has(node.fastPeers[0]!);
}
export function onSendcmpct(node: Node, m: Sendcmpct): void {
  m.link.wantsAtOnce = m.isWanted;
}
