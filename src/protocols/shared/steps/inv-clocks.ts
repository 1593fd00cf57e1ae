/**
 * Decides when a Bitcoin Core node announces transaction ids to its peers, in "inv" messages.
 *
 * A link's "queue" is the ids that the node has (`node.have`) and the peer does not know (`link.known`). The node sends
 * a queue when a Poisson clock fires, that is, after an exponentially distributed wait.
 * - Each link that the node opened itself ("dialled") has its own clock, which runs while its queue is non-empty.
 * - The peers that connected to the node ("callers") share one clock, so an observer learns nothing from extra links.
 *
 * When k clocks of dialled links start together, the model sets one engine timer with 1/k of the mean wait, and picks
 * the link only when that timer fires. `node.dialledClocks` counts the clocks that all pending timers represent.
 */
import { countQueuedDialled, drawWait } from "../../../../assembly/internal";
import { Items, Link, Node, c, settings } from "./transaction.model";

/** The random stream that picks the link whose clock fired. Its low bits are free for the timer's number of clocks. */
const LINK_STREAM: u32 = 0x10000;
/** The random stream of the callers' wait. The wait for k dialled links uses stream k, which is at least 1. */
const CALLERS_WAIT_STREAM: u32 = 0;

/** Starts the clocks that are not running yet: those of the dialled links with a queue, and that of the callers. */
export function runClocks(node: Node): void {
  runDialledClocks(node);
  if (node.hasCallersClock || node.callers.length == 0) return;
  node.hasCallersClock = true;
  // `node.inTicks.name(wait)` sets the timer of that name.
  node.inTicks.callersClock(drawWait(c, node, CALLERS_WAIT_STREAM, settings.callersMs));
}
/** Starts one timer for all dialled links that have a queue and no clock. */
function runDialledClocks(node: Node): void {
  const linksWithQueue = countQueuedDialled(c, node);
  if (linksWithQueue <= node.dialledClocks) return;
  const clocks = linksWithQueue - node.dialledClocks;
  node.dialledClocks = linksWithQueue;
  node.inTicks.dialledClock(drawWait(c, node, clocks, settings.dialledMs / clocks), { clocks });
}
/**
 * Picks the link whose clock fired, for a timer that represents `clocks` clocks. Returns null if its queue has emptied
 * or the node is down.
 */
export function firedLink(node: Node, clocks: u32): Link | null {
  // A node that lost its state has no clocks.
  if (!node.isUp || node.dialledClocks < clocks) return null;
  let queuesToSkip = node.drawBelow(LINK_STREAM | clocks, node.dialledClocks);
  for (const link of node.dialled) {
    const isQueueEmpty = node.have.countCommon(link.known) == node.have.count();
    if (isQueueEmpty) continue;
    if (queuesToSkip == 0) return link;
    queuesToSkip--;
  }
  return null;
}
/** After a timer for `clocks` dialled links has fired, starts new clocks for the queues that are still non-empty. */
export function restartDialledClocks(node: Node, clocks: u32): void {
  if (node.dialledClocks >= clocks) node.dialledClocks -= clocks;
  runDialledClocks(node);
}
/**
 * Handles the expiry of the callers' shared clock. If the node is down, the clock only restarts.
 * @returns whether the node should now send its queues to its callers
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
