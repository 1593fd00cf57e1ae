/**
 * The Poisson clocks that trigger inv messages in Bitcoin Core. A link's queue holds the ids that the node has and the
 * peer does not know. Each outbound link has its own clock. All inbound peers share one, so an observer learns nothing
 * from extra links. A clock runs only while its queue is non-empty, and k outbound clocks are simulated by one timer at
 * k times the rate. In the names below, outbound links are "dialled" and inbound peers are "callers".
 */
import { countQueuedDialled, drawWait } from "../../../../assembly/internal";
import { Items, Link, Node, c, settings } from "./transaction.model";

const LINK_STREAM: u32 = 0x10000;

/** Starts the clocks that are not running yet: those of the dialled links with a queue, and that of the callers. */
export function runClocks(node: Node): void {
  runDialledClocks(node);
  if (node.hasCallersClock || node.callers.length == 0) return;
  node.hasCallersClock = true;
  // drawWait's third argument only separates random draws: 0 here, and the number of clocks for dialled links.
  node.inTicks.callersClock(drawWait(c, node, 0, settings.callersMs));
}
/** Starts one timer for all dialled links that have a queue and no clock. */
function runDialledClocks(node: Node): void {
  const queued = countQueuedDialled(c, node);
  if (queued <= node.dialledClocks) return;
  const clocks = queued - node.dialledClocks;
  node.dialledClocks = queued;
  node.inTicks.dialledClock(drawWait(c, node, clocks, settings.dialledMs / clocks), { clocks });
}
/**
 * Picks the link whose clock fired, for a timer that represents `clocks` clocks. Returns null if its queue has emptied
 * or the node is down.
 */
export function firedLink(node: Node, clocks: u32): Link | null {
  // A node that lost its state has no clocks.
  if (!node.isUp || node.dialledClocks < clocks) return null;
  let pick = node.drawBelow(LINK_STREAM | clocks, node.dialledClocks);
  for (const link of node.dialled) {
    // Skip links whose queue is empty.
    if (node.have.countCommon(link.known) == node.have.count()) continue;
    if (pick == 0) return link;
    pick--;
  }
  return null;
}
/** After a timer for `clocks` dialled links has fired, starts new clocks for the queues that are still non-empty. */
export function restartDialledClocks(node: Node, clocks: u32): void {
  if (node.dialledClocks >= clocks) node.dialledClocks -= clocks;
  runDialledClocks(node);
}
/**
 * Handles the expiry of the inbound peers' shared clock. If the node is down, the clock only restarts.
 * @returns whether the node should now send its inbound queues
 */
export function fireCallersClock(node: Node): bool {
  node.hasCallersClock = false;
  if (!node.isUp) runClocks(node);
  return node.isUp;
}
/**
 * Moves the queue of a link to `items`.
 * @returns false when it is empty
 */
export function takeQueue(node: Node, link: Link, items: Items): bool {
  items.copy(node.have);
  items.deleteAll(link.known);
  link.known.addAll(items);
  return !items.isEmpty();
}
