/**
 * Relay of Bitcoin transactions with Erlay (BIP 330).
 * - A few links get an id in an inv, as without Erlay (steps/fanout.ts). On the other links both ends collect ids in a set.
 * - In each round the end that dialled asks for a sketch of the other set. The sketch is as long as the expected difference.
 * - With the difference each end announces what the other lacks. A sketch that is too short is extended once.
 *
 *     initiator (dialled the link)      responder
 *       reqrecon      ---->
 *                     <----  sketch
 *       reqsketchext  ---->                     only if the sketch was too short
 *                     <----  sketch
 *       inv           ---->                     the ids that the responder lacks
 *       reconcildiff  ---->
 *                     <----  inv                the ids that the initiator lacks
 *
 * Sketches are not decoded: a message carries the set itself, and succeeds when the true difference fits its capacity.
 *
 * A set of transactions (`Items`) is a bit set. A new transaction reuses the bit ("slot") of an old one, which is then
 * "retired". Each message carries `retired`, the number of transactions retired when it was sent, so that the receiver
 * can drop those that were retired while it was in flight.
 *
 * An "inv" is a message that announces transaction ids. To "flood" an id is to announce it without reconciling.
 * `c` is the address of the worker's context, which the engine's functions take.
 */
import { openItems, retireItems, retiredItems } from "../../../assembly/internal";
import { fireCallersClock, firedLink, restartDialledClocks, takeQueue } from "../shared/steps/inv-clocks";
import {
  countMessage, countUnannounced, createTransactions, measureTransactions, sendInv, startTransactions,
} from "../shared/steps/transactions";
import {
  Cap, DialledClock, Inv, Items, Kind, Link, Message, Node, Reconcildiff, Reqrecon, Reqsketchext, Sketch, Variant, c,
  countOverflow, deliver, now, scratch, settings, shard, ticks,
} from "./model";
import { keepFlooded, reconciles, supportsErlay } from "./steps/fanout";
import { isAway } from "../shared/steps/presence";
import { nextShare, sketchCapacity } from "./steps/sketch";

export { onChecked, onDue, onGetdata, onInv, onTx } from "../shared/steps/transactions";

const FIRST_ROUND_STREAM: u32 = 0x20000;
/** The wire encoding of q = 1. q is the expected difference as a share of the smaller set; see steps/sketch.ts. */
const Q_ONE: f64 = 32767.0;
/** The size of a short transaction id, which is also that of a sketch element. */
const SHORT_BYTES: u32 = 4;
const REQUEST_BYTES: u32 = 4;
/** The size of a `reconcildiff` message without its short ids. */
const DIFF_FIXED_BYTES: u32 = 2;

// --- Queues and sets
//
// A link's queue is the ids that the node has, and that are not yet in `link.known`. It is emptied when the link's
// Poisson clock fires. Each dialled (outbound) link has its own clock, and all callers (inbound links) share one.

/** One timer stands for the clocks of `m.clocks` dialled links. `firedLink` draws the link whose clock has fired. */
export function onDialledClock(node: Node, m: DialledClock): void {
  const link = firedLink(node, m.clocks) as Link | null;
  if (link != null) announce(node, link);
  restartDialledClocks(node, m.clocks);
}
export function onCallersClock(node: Node): void {
  if (fireCallersClock(node)) for (const link of node.callers) announce(node, link);
}
/** Empties a link's queue. The ids to flood are sent as an inv, and the others move into the link's set. */
function announce(node: Node, link: Link): void {
  const items = scratch.items;
  if (!takeQueue(node, link, items)) return;
  if (reconciles(node, link)) splitFloodedFromSet(node, link, items);
  sendInv(node, link, items);
}
/** Keeps in `items` the ids to flood on this link, and moves the others to its reconciliation set. */
function splitFloodedFromSet(node: Node, link: Link, items: Items): void {
  scratch.rest.copy(items);
  keepFlooded(node, link, items);
  scratch.rest.deleteAll(items);
  link.set.addAll(scratch.rest);
}
/** With `setsAtOnce`, moves queued ids straight into the link's set. Only flooded ids wait for the link's clock. */
function fillSet(node: Node, link: Link): void {
  if (!settings.setsAtOnce || !takeQueue(node, link, scratch.items)) return;
  splitFloodedFromSet(node, link, scratch.items);
  // takeQueue marked the whole queue as known to the peer. Unmarking the ids to flood puts them back in the queue.
  link.known.deleteAll(scratch.items);
}

// --- Rounds

/** The initiator asks for a sketch, over the next of its dialled links that reconciles. */
export function onRound(node: Node): void {
  // Rounds stop `settleMs` after the last transaction.
  if (now > ticks(settings.interval * (settings.items - 1.0) + settings.settleMs)) return;
  // Sets the timer named `round`, which calls this function again.
  node.inTicks.round(roundTicks(node));
  if (!node.isUp) return;
  // `node.turns` is the index of the dialled link whose turn is next.
  for (let tried = 0; tried < node.dialled.length; tried++) {
    const dialledIndex = node.turns % node.dialled.length;
    node.turns = dialledIndex + 1;
    const link = node.dialled[dialledIndex];
    if (!reconciles(node, link)) continue;
    fillSet(node, link);
    countMessage(node);
    node.send.reqrecon(link, { retired: retiredItems(c), items: link.set, q: link.q }, { bytes: REQUEST_BYTES });
    return;
  }
}
/** Ticks between a node's reconciliation rounds, which rotate over its outbound links; 0 if no link reconciles. */
function roundTicks(node: Node): u32 {
  // In the variant `backup`, the first `floodLinks` dialled links flood everything and never reconcile.
  const floodOnlyLinks = settings.variant == Variant.backup ? settings.floodLinks : 0;
  if (node.dialled.length <= floodOnlyLinks) return 0;
  return Math.max(1, ticks(settings.roundMs / (node.dialled.length - floodOnlyLinks)));
}
/** The responder sends a sketch of its set, and empties the set. If either set is empty, the sketch is empty. */
export function onReqrecon(node: Node, m: Reqrecon): void {
  const link = m.link;
  countMessage(node);
  fillSet(node, link);
  const theirSize = m.items.count();
  const ownSize = link.set.count();
  const capacity = theirSize == 0 || ownSize == 0 ? 0 : sketchCapacity(theirSize, ownSize, m.q / Q_ONE);
  sendSketch(node, link, link.set, capacity, false);
  link.set.clear();
}
/** The responder has already emptied its set, so the request brings that set back in `m.items`. */
export function onReqsketchext(node: Node, m: Reqsketchext): void {
  countMessage(node);
  sendSketch(node, m.link, m.items, m.elements, true);
}
function sendSketch(node: Node, link: Link, items: Items, elements: u32, isExtension: bool): void {
  const traffic = countMessage(node);
  traffic.sketched += elements;
  node.send.sketch(link, { retired: retiredItems(c), items, elements, isExtension }, { bytes: elements * SHORT_BYTES });
}
/** The initiator decodes the difference, asks for a longer sketch, or gives up and announces its whole set. */
export function onSketch(node: Node, m: Sketch): void {
  const link = m.link;
  const traffic = countMessage(node);
  traffic.sketched += m.elements;
  fillSet(node, link);
  const ownSize = link.set.count();
  const theirSize = m.items.count();
  const difference = ownSize + theirSize - 2 * link.set.countCommon(m.items);
  // An extension doubles the first sketch. Only a first, non-empty sketch that is too short is extended.
  const capacity = m.isExtension ? 2 * m.elements : m.elements;
  if (difference > capacity && capacity > 0 && !m.isExtension) {
    countMessage(node);
    node.send.reqsketchext(link, { retired: retiredItems(c), items: m.items, elements: m.elements });
    return;
  }
  const isDecoded = capacity > 0 && difference <= capacity;
  // Adapts q for the link's next round.
  if (isDecoded && ownSize > 0) link.q = Math.round(nextShare(ownSize, theirSize, difference) * Q_ONE);
  link.known.addAll(m.items);
  const toAnnounce = scratch.items;
  toAnnounce.copy(link.set);
  if (isDecoded) toAnnounce.deleteAll(m.items);
  // The responder's set is reduced in place to the ids that this node's set lacks.
  const toRequest = m.items;
  toRequest.deleteAll(link.set);
  link.set.clear();
  sendInv(node, link, toAnnounce);
  countMessage(node);
  // After a failed decoding the real message lists no ids, so they cost no bytes. A real responder then announces its
  // set without the ids of the inv above, which is `toRequest` again.
  const bytes = DIFF_FIXED_BYTES + (isDecoded ? toRequest.count() * SHORT_BYTES : 0);
  node.send.reconcildiff(link, { retired: retiredItems(c), items: toRequest }, { bytes });
}
/** Counts an overflow for each set that would still reconcile one of the `retiring` transactions with a live peer. */
function countUnreconciled(node: Node, retiring: Items): void {
  for (const link of node.links) if (link.set.intersects(retiring) && !isAway(link.peer)) countOverflow(Cap.activeItems);
}

/** The responder announces the ids that the initiator lacks. */
export function onReconcildiff(node: Node, m: Reconcildiff): void {
  countMessage(node);
  sendInv(node, m.link, m.items);
}

// --- Engine hooks

export function start(): void {
  startTransactions();
  for (const node of shard.nodes) for (const link of node.links) link.q = Math.floor(settings.firstQ * Q_ONE);
}
export function eachTick(): void {
  createTransactions();
  if (now != 0) return;
  // Each node's first round comes at a random time within its first interval.
  for (const node of shard.nodes) {
    const interval = roundTicks(node);
    if (interval != 0 && supportsErlay(node)) node.inTicks.round(1 + node.drawBelow(FIRST_ROUND_STREAM, interval));
  }
}
export function beforeMessages(): void {
  if (countUnannounced()) for (const node of shard.upNodes) countUnreconciled(node, scratch.items);
  // Frees the slots that this tick's new transactions reuse. Each link has 2 sets to clear: `known` and `set`.
  retireItems(c, 2);
}
export function onMessage(node: Node, m: Message): void {
  // Ids that the peer announces need no reconciliation.
  if (m.kind == Kind.inv) m.link.set.deleteAll((m as Inv).items);
  // `openItems` drops the transactions that were retired while the message was in flight. These timers carry none.
  if (m.kind != Kind.dialledClock && m.kind != Kind.callersClock && m.kind != Kind.round) openItems(c, m);
  deliver(node, m);
}
export function measure(): void {
  measureTransactions();
}
