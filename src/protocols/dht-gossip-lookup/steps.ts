/**
 * Locating nodes by gossip.
 * - Nodes exchange the ids of other nodes (steps/swap.ts), and keep those that fit their tables (steps/table.ts).
 * - A lookup goes from node to node until it reaches its target, which answers the asker.
 * - A node forgets a contact that does not answer, and asks another one after a time-out.
 */
import { bornBy, noteValue } from "../../../assembly/internal";
import { seededNode } from "../shared/steps/keyed-random";
import { exactTicks, msOf } from "../shared/steps/milliseconds";
import { isAway } from "../shared/steps/presence";
import { Again, Found, Node, Query, addTallies, c, cells, count, now, settings, shard, ticks } from "./model";
import { swap } from "./steps/swap";
import { forget, isFresh, nextHop } from "./steps/table";

export { onSwap, onSwapped } from "./steps/swap";

/** A lookup with more hops is dropped. */
const HOPS_MAX: u32 = 64;
const QUERY_BYTES: u32 = 60;
/** The table of one in this many nodes is measured. */
const MEASURED_NODE_STRIDE: u32 = 32;
/** Random streams for the two ends of a lookup. */
const ASKER: u32 = 0x80000002;
const TARGET: u32 = 0x80000003;
/** The index of the histogram of lookup durations. */
const DURATION_HISTOGRAM: u32 = 0;

export function onTurn(node: Node): void {
  swap(node);
}

/**
 * Forwards a lookup by one hop. If the next hop is down, no message is simulated: the node forgets that contact, and
 * tries again after the timeout, unless the contact was the target itself.
 * @param began the tick at which the lookup began
 * @param wasGone whether the target was down at that tick
 */
function route(node: Node, target: Node, asker: Node, began: u32, wasGone: bool, hops: u32): void {
  const next = hops < HOPS_MAX ? nextHop(node, target) : null;
  if (next == null) {
    if (!wasGone) count.deadEnds++;
    return;
  }
  // `asked` counts all queries, and `silent` those to a node that is down ("away").
  count.asked++;
  if (!isAway(next)) {
    node.send.query(next, { target, asker, began, wasGone, hops: hops + 1 }, { bytes: QUERY_BYTES });
    return;
  }
  count.silent++;
  forget(node, next);
  if (next != target) node.later.again(settings.timeoutMs, { target, asker, began, wasGone, hops });
  else if (wasGone) count.stale++; // An outdated table still listed the target, although it was down.
}
/** The timer that `route` has set fires. */
export function onAgain(node: Node, m: Again): void {
  route(node, m.target, m.asker, m.began, m.wasGone, m.hops);
}
export function onQuery(node: Node, m: Query): void {
  if (node != m.target) {
    route(node, m.target, m.asker, m.began, m.wasGone, m.hops);
    return;
  }
  node.send.found(
    m.asker, { target: node, asker: m.asker, began: m.began, wasGone: m.wasGone, hops: m.hops }, { bytes: QUERY_BYTES },
  );
}
/** The asker gets the target's answer. Only lookups whose target was up at their start count as successes. */
export function onFound(node: Node, m: Found): void {
  if (m.wasGone) return;
  noteValue(c, DURATION_HISTOGRAM, msOf(now - m.began));
  count.found++;
  count.hopSum += m.hops;
  // Bin 0 is for one hop. The last bin also takes longer paths.
  count.hops[Math.min(m.hops, count.hops.length) - 1]++;
}

// --- Engine hooks and measures

export function start(): void {
  cells.elapsedMs = 0;
}

export function afterTurns(): void {
  if (now >= ticks(settings.after)) beginLookups(now - ticks(settings.after));
}
/**
 * Begins the lookups that are due in this tick, each between two random nodes. Lookups are numbered from 0, one per
 * `interval`, and `bornBy` returns how many are due up to and including a tick. So if 5 were due by the previous tick
 * and 7 are due by now, this begins lookups 5 and 6.
 */
function beginLookups(ticksSinceWarmUp: u32): void {
  const interval = exactTicks(settings.interval);
  const dueByNow = bornBy(ticksSinceWarmUp, interval, settings.lookups);
  for (let lookup = ticksSinceWarmUp == 0 ? 0 : bornBy(ticksSinceWarmUp - 1, interval, settings.lookups); lookup < dueByNow; lookup++) {
    const node = seededNode(ASKER, lookup, 0) as Node;
    const target = seededNode(TARGET, lookup, 0) as Node;
    if (node == target || !shard.has(node) || !node.isUp) continue;
    const wasGone = isAway(target);
    // Lookups of a target that is down are counted apart, so that they do not lower the success rate.
    if (wasGone) count.absent++;
    else count.begun++;
    route(node, target, node, now, wasGone, 0);
  }
}

/** Counts a sample of the nodes (`observers`), and the unexpired entries in their tables (`contacts`). */
export function measure(): void {
  for (const node of shard.upNodes) {
    if (node % MEASURED_NODE_STRIDE != 0) continue;
    cells.observers++;
    // For each member of the node's own group, `members` holds when that member was last known to be up.
    for (const heard of node.members) if (isFresh(heard)) cells.contacts++;
    for (const contact of node.contacts) if (isFresh(contact.heard)) cells.contacts++;
  }
  addTallies();
  cells.elapsedMs = msOf(now);
}
