/** Request tracking for the Bitcoin and Ethereum relays: at most one request is pending per item (transaction or block). */
import { Items, Link, Node } from "./item.model";

/**
 * Filters `items` to those that the node lacks, has not requested, and are not in `open`, then adds them to `open`.
 * @param open node.asked for an immediate request, node.waiting for a delayed one
 * @returns how many items remain
 */
export function claim(node: Node, items: Items, open: Items): u32 {
  items.deleteAll(node.have);
  if (items.isEmpty()) return 0;
  dropRequestsOfLastRun(node);
  items.deleteAll(node.asked);
  items.deleteAll(open);
  open.addAll(items);
  return items.count();
}
/** Pending requests share a row with the items on disk, but end with a restart. Call this before adding one. */
export function dropRequestsOfLastRun(node: Node): void {
  if (node.hasRun == 1) return;
  node.hasRun = 1;
  node.asked.keepOnly(node.have);
  node.waiting.clear();
}
/** A peer did not deliver. Leaves in `items` those that are still missing; the node may ask other peers for them. */
export function cancelRequest(node: Node, failed: Link | null, items: Items): void {
  items.deleteAll(node.have);
  node.asked.deleteAll(items);
  node.waiting.deleteAll(items);
  if (failed != null) failed.known.deleteAll(items);
}
