/**
 * Maintains a node's list of "fast peers", which push new blocks without a request (BIP 152, high-bandwidth mode).
 * - A peer that delivers a new block moves to the end of the list. If the list overflows, its first peer is evicted.
 * - The list's only outbound ("dialled") peer is never evicted in favour of an inbound peer.
 */
import { Link, Node, Sendcmpct, settings } from "../model";

/** The id of the random stream that chooses the initial fast peers. */
const INITIAL_PEERS_STREAM: u32 = 0x20000;
const SENDCMPCT_BYTES: u32 = 9;

/** Fills the list at the start of a trial, with consecutive outbound peers from a random position. */
export function askFirstPeers(node: Node): void {
  const dialledCount = node.dialled.length;
  if (dialledCount == 0) return;
  const start = node.drawBelow(INITIAL_PEERS_STREAM, dialledCount);
  for (let index = 0; index < Math.min(settings.highBandwidth, dialledCount); index++) {
    promoteToFastPeer(node, node.dialled[(start + index) % dialledCount]);
  }
}
/**
 * Moves a link to the end of the node's list. A `sendcmpct` message tells a peer that it enters or leaves the list.
 * The list has a fixed length, and its free entries are nulls at the end:
 *
 *     [A, null, null]  promote B  [A, B, null]
 *     [A, B, C]        promote A  [B, C, A]
 *     [A, B, C]        promote D  [B, C, D]     A is evicted
 */
export function promoteToFastPeer(node: Node, link: Link): void {
  const list = node.fastPeers;
  if (list.length == 0 || !settings.compact) return;
  // Find the entry to give up: the link's own, or else the first free one. If there is neither, a peer is evicted.
  let vacated = 0;
  while (vacated < list.length && list[vacated] != null && list[vacated] != link) vacated++;
  const mustEvict = vacated == list.length;
  const isNew = mustEvict || list[vacated] == null;
  if (mustEvict) {
    const mustKeepFirst = list.length > 1 && isOnlyDialledPeerFirst(node) && !node.dialled.has(link);
    vacated = mustKeepFirst ? 1 : 0;
    node.send.sendcmpct(list[vacated]!, { isWanted: false }, { bytes: SENDCMPCT_BYTES });
  }
  // The later peers move forward by one, and the link takes the entry behind the last of them.
  for (; vacated + 1 < list.length && list[vacated + 1] != null; vacated++) list[vacated] = list[vacated + 1];
  list[vacated] = link;
  if (isNew) node.send.sendcmpct(link, { isWanted: true }, { bytes: SENDCMPCT_BYTES });
}
/** Whether the list has exactly one outbound peer, and that peer comes first. The list must be full. */
function isOnlyDialledPeerFirst(node: Node): bool {
  let dialledCount = 0;
  for (const link of node.fastPeers) if (node.dialled.has(link!)) dialledCount++;
  return dialledCount == 1 && node.dialled.has(node.fastPeers[0]!);
}
/** A peer has added this node to its list, or evicted it. The node pushes new blocks over links with `wantsAtOnce`. */
export function onSendcmpct(node: Node, m: Sendcmpct): void {
  m.link.wantsAtOnce = m.isWanted;
}
