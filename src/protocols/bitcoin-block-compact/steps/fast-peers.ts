/**
 * The peers that send blocks at once (BIP 152, high-bandwidth mode).
 * - A peer that brought a new block moves to the end of the list, and the first one is removed.
 * - The only dialled peer of the list is not replaced by an inbound peer.
 */
import { Link, Node, Sendcmpct, settings } from "../model";

const FIRST_PEER_STREAM: u32 = 0x20000;
const SENDCMPCT_BYTES: u32 = 9;

/** The initial high-bandwidth peers are chosen among the outbound peers. */
export function askFirstPeers(node: Node): void {
  const dialled = node.dialled.length;
  if (dialled == 0) return;
  const start = node.drawBelow(FIRST_PEER_STREAM, dialled);
  for (let place = 0; place < Math.min(settings.highBandwidth, dialled); place++) prefer(node, node.dialled[(start + place) % dialled]);
}
export function prefer(node: Node, link: Link): void {
  const list = node.fastPeers;
  if (list.length == 0 || !settings.compact) return;
  let place = 0;
  while (place < list.length && list[place] != null && list[place] != link) place++;
  const isNew = place == list.length || list[place] == null;
  if (place == list.length) {
    place = list.length > 1 && isFirstOnlyDialled(node) && !node.dialled.has(link) ? 1 : 0;
    node.send.sendcmpct(list[place]!, { isWanted: false }, { bytes: SENDCMPCT_BYTES });
  }
  for (; place + 1 < list.length && list[place + 1] != null; place++) list[place] = list[place + 1];
  list[place] = link;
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
