/**
 * Which links of a node still flood with Erlay.
 * - hybrid: each transaction goes to invToDialled dialled peers and a share of the inbound peers. The links differ for
 *   each transaction.
 * - backup: the first floodLinks dialled links flood everything, in both directions. The others only reconcile.
 * - paper: a reachable node floods to its first floodLinks dialled peers.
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
  // Both ends use the link's index at the dialling node, so they agree.
  return (node.dialled.has(link) ? linkIndex(node, link) : linkIndex(link.peer, link.mirror)) >= settings.floodLinks;
}
/** Filters `items` to those that a reconciling link still floods. */
export function keepFlooded(node: Node, link: Link, items: Items): void {
  if (settings.variant == Variant.hybrid) {
    for (const item of items) if (!isFanout(node, link, item)) items.delete(item);
    return;
  }
  // backup: a reconciling link floods nothing. paper: only a reachable node (one with inbound links) floods.
  const isFloodLink = node.dialled.has(link) && linkIndex(node, link) < settings.floodLinks;
  if (settings.variant == Variant.backup || !isFloodLink || node.callers.length == 0) items.clear();
}
/** hybrid: whether the link floods the item. Of the dialled links, `invToDialled` in a row do, from a random start. */
function isFanout(node: Node, link: Link, item: u32): bool {
  if (!node.dialled.has(link)) return isChosen(c, link, FANOUT_STREAM + item, settings.invToCallers);
  const dialled = node.dialled.length;
  const start = seeded.below(FANOUT_STREAM, item, node, dialled);
  return (linkIndex(node, link) + dialled - start) % dialled < settings.invToDialled;
}
/** The link's position among the node's links, whose ids are consecutive. */
function linkIndex(node: Node, link: Link): u32 {
  return link - node.links[0];
}
