/**
 * Decides which links flood a transaction ("item") with Erlay, and which reconcile it. `node.dialled` are a node's
 * outbound links, and `node.callers` its inbound links. There are three variants:
 * - hybrid: each transaction goes to invToDialled dialled peers and a share of the inbound peers. The links differ for
 *   each transaction.
 * - backup: the first floodLinks dialled links flood everything, in both directions. The others only reconcile.
 * - paper: a node with inbound links floods to its first floodLinks dialled peers. Other nodes only reconcile.
 */
import { isChosen } from "../../../../assembly/internal";
import { Items, Link, Node, Variant, c, seeded, settings } from "../model";

/** Random streams: which nodes support Erlay, and which links flood a transaction. */
const SUPPORT_STREAM: u32 = 0x65726c61;
const FANOUT_STREAM: u32 = 0x66616e6f;

export function supportsErlay(node: Node): bool {
  return settings.adoption >= 1 || isChosen(c, node, SUPPORT_STREAM, settings.adoption);
}
/** Whether the link uses set reconciliation. */
export function reconciles(node: Node, link: Link): bool {
  if (!supportsErlay(node) || !supportsErlay(link.peer)) return false;
  if (settings.variant != Variant.backup) return true;
  // Both ends use the link's index at the node that dialled, so they agree. `link.mirror` is the peer's end.
  const indexAtDialler = node.dialled.has(link) ? linkIndex(node, link) : linkIndex(link.peer, link.mirror);
  return indexAtDialler >= settings.floodLinks;
}
/** Filters `items` to those that a reconciling link still floods. */
export function keepFlooded(node: Node, link: Link, items: Items): void {
  if (settings.variant == Variant.hybrid) {
    for (const item of items) if (!isFanout(node, link, item)) items.delete(item);
    return;
  }
  // backup: a reconciling link floods nothing. paper: a flood link floods everything, if the node has callers.
  const isFloodLink = node.dialled.has(link) && linkIndex(node, link) < settings.floodLinks;
  if (settings.variant == Variant.backup || !isFloodLink || node.callers.length == 0) items.clear();
}
/** hybrid: whether the link floods the item. Of the dialled links, `invToDialled` in a row do, from a random start. */
function isFanout(node: Node, link: Link, item: u32): bool {
  if (!node.dialled.has(link)) return isChosen(c, link, FANOUT_STREAM + item, settings.invToCallers);
  const dialledCount = node.dialled.length;
  const start = seeded.below(FANOUT_STREAM, item, node, dialledCount);
  const distanceFromStart = (linkIndex(node, link) + dialledCount - start) % dialledCount;
  return distanceFromStart < settings.invToDialled;
}
/** The link's position among the node's links. Links are consecutive numbers, and the dialled ones come first. */
function linkIndex(node: Node, link: Link): u32 {
  return link - node.links[0];
}
