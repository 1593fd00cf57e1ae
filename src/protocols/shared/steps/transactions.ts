/**
 * Requests for Bitcoin transactions (Bitcoin Core: net_processing.cpp, txrequest.h).
 * - A node asks for an announced transaction at once when it dialled the peer. Otherwise it waits first.
 * - One request is open for each transaction. Without an answer the node asks the next peer that announced it.
 * - A checked transaction joins the queue of each link whose peer does not know it (inv-clocks.ts).
 *
 * An `inv` message announces transaction ids, `getdata` requests transactions, and `tx` delivers them.
 * A node's links are first those that it opened (`dialled`), then those that its peers opened (`callers`).
 *
 * `Items` is a set of transactions, and `link.known` is the set that the link's peer is known to have. A set has a
 * fixed number of slots, so old transactions are "retired" to make room. Each message carries the number retired so
 * far, which lets its receiver drop those that were retired while it was in flight.
 *
 * `claim(node, items, set)` removes from `items` those that the node has, has requested (`node.asked`) or has in `set`.
 * It adds the remaining ones to `set`, and returns their number.
 */
import {
  bornBefore, bornNow, findRetiring, giveBirth, isHostile, keepRunning, leaveUnanswered, measureItems, retiredItems, startItems,
  takeItems, toMs,
} from "../../../../assembly/internal";
import { runClocks } from "./inv-clocks";
import { cancelRequest, claim } from "./items";
import {
  Cap, Checked, Due, Getdata, Inv, Items, Link, Node, Traffic, Tx, c, cells, countOverflow, now, scratch, settings, shard,
  ticks,
} from "./transaction.model";

const ID_BYTES: u32 = 36;
/** The random stream that picks the first link of a retry. */
const RETRY_STREAM: u32 = 0;
/** `shard.firstInvMs` is a minimum over the times of all invs, so it starts out larger than any time. */
const NO_INV_YET: f64 = 4294967295.0;
const FIRST_CREATION_TICK: u32 = 0;

export function sendInv(node: Node, link: Link, items: Items): void {
  const count = items.count();
  if (count == 0) return;
  countIds(node, count);
  node.send.inv(link, { retired: retiredItems(c), items }, { bytes: idBytes(count) });
  shard.firstInvMs = Math.min(shard.firstInvMs, toMs(c, now));
}
/**
 * Requests the announced transactions, at once if the node dialled the peer. Otherwise it adds them to `node.waiting`,
 * and sets the timer `due` to request them after `wait` ticks.
 */
export function onInv(node: Node, m: Inv): void {
  countIds(node, m.items.count());
  m.link.known.addAll(m.items);
  const wait = node.dialled.has(m.link) ? 0 : ticks(settings.callerWaitMs);
  if (wait == 0) requestMissing(node, m.link, m.items);
  else if (claim(node, m.items, node.waiting) != 0) {
    node.inTicks.due(wait, { source: m.link, retired: retiredItems(c), items: m.items });
  }
}
export function onDue(node: Node, m: Due): void {
  requestMissing(node, m.source, m.items);
}
function requestMissing(node: Node, link: Link, items: Items): void {
  const count = claim(node, items, node.asked);
  if (count == 0) return;
  countIds(node, count);
  node.send.getdata(link, { retired: retiredItems(c), items }, { bytes: idBytes(count) });
}
/** The payload of an inv or a getdata: a count of one byte, or of three from 253 on, and the ids. */
function idBytes(count: u32): u32 {
  return count * ID_BYTES + (count < 253 ? 1 : 3);
}

/** Answers a request. On a timeout, the engine hands a request back to its sender (`isOwn`), which retries. */
export function onGetdata(node: Node, m: Getdata): void {
  if (m.isOwn) {
    cancelRequest(node, m.link as Link | null, m.items);
    // Try the dialled links first, and then the callers.
    requestAmong(node, 0, node.dialled.length, m.items);
    requestAmong(node, node.dialled.length, node.callers.length, m.items);
    return;
  }
  countIds(node, m.items.count());
  if (isHostile(c, node, settings.hostile)) withhold(node, m);
  else sendTransactions(node, m.link, m.items);
}
/** Requests the items from peers that announced them. It goes round a range of links, from a random start. */
function requestAmong(node: Node, firstLink: u32, linkCount: u32, items: Items): void {
  if (linkCount == 0) return;
  const start = node.drawBelow(RETRY_STREAM, linkCount);
  for (let step = 0; step < linkCount; step++) {
    const link = node.links[firstLink + ((start + step) % linkCount)];
    scratch.items.copy(items);
    scratch.items.keepOnly(link.known);
    requestMissing(node, link, scratch.items);
  }
}
/** A hostile node delivers only its own transactions: those that it never asked for. */
function withhold(node: Node, m: Getdata): void {
  const own = scratch.items;
  own.copy(m.items);
  own.deleteAll(node.asked);
  m.items.deleteAll(own);
  if (!own.isEmpty()) sendTransactions(node, m.link, own);
  if (!m.items.isEmpty()) leaveUnanswered(c, m);
}
function sendTransactions(node: Node, link: Link, items: Items): void {
  const count = items.count();
  countTxs(node, count);
  node.send.tx(link, { retired: retiredItems(c), items }, { bytes: count * settings.txBytes });
}
export function onTx(node: Node, m: Tx): void {
  countTxs(node, m.items.count());
  if (settings.checkMs == 0) accept(node, m.items);
  else node.later.checked(settings.checkMs, { retired: retiredItems(c), items: m.items });
}
export function onChecked(node: Node, m: Checked): void {
  accept(node, m.items);
}
/** Stores validated transactions. If `takeItems` counts any new ones, it starts the clocks that announce them. */
function accept(node: Node, items: Items): void {
  if (takeItems(c, node, items) != 0) runClocks(node);
}

/** Sets up the slots of the transaction sets, and counts the shard's links and its nodes that have inbound peers. */
export function startTransactions(): void {
  startItems(c, FIRST_CREATION_TICK);
  for (const node of shard.nodes) {
    if (node.callers.length > 0) shard.reachable++;
    shard.links += node.dialled.length;
  }
  shard.firstInvMs = NO_INV_YET;
}
/**
 * Counts an overflow for each live node that has yet to announce a transaction which loses its slot in this tick.
 * @returns whether any transaction loses its slot; they are then in `scratch.items`
 */
export function countUnannounced(): bool {
  if (!findRetiring(c, scratch.items)) return false;
  const held = scratch.rest;
  for (const node of shard.upNodes) {
    held.copy(scratch.items);
    held.keepOnly(node.have);
    for (const link of node.links) {
      if (held.countCommon(link.known) == held.count()) continue;
      countOverflow(Cap.activeItems);
      break;
    }
  }
  return true;
}

/** Creates the transactions that are due ("born") in this tick, and keeps the trial running while more are to come. */
export function createTransactions(): void {
  const born = bornNow(c);
  for (let item = bornBefore(c); item < born; item++) {
    // The engine picks the node that creates the transaction. The result is null if another shard has that node.
    const author = giveBirth(c, item, scratch.items) as Node | null;
    if (author != null) runClocks(author);
  }
  if (born < settings.items) keepRunning(c);
}

// --- Measures. A message is counted at both its sender and its receiver.

/**
 * Counts one message. Nodes with inbound peers ("reachable") are counted apart from the others.
 * @returns the counters of the node's class
 */
export function countMessage(node: Node): Traffic {
  const traffic = node.callers.length > 0 ? shard.atReachable : shard.atOthers;
  traffic.messages++;
  return traffic;
}
function countIds(node: Node, count: u32): void {
  const traffic = countMessage(node);
  traffic.ids += count;
}
function countTxs(node: Node, count: u32): void {
  const traffic = countMessage(node);
  traffic.txs += count;
}
/** Adds this shard's counters to the totals in `cells`. Only Erlay uses `sketched`: the elements of its sketches. */
export function measureTransactions(): void {
  measureItems(c);
  cells.messagesAtOthers += shard.atOthers.messages;
  cells.idsAtOthers += shard.atOthers.ids;
  cells.txsAtOthers += shard.atOthers.txs;
  cells.sketchedAtOthers += shard.atOthers.sketched;
  cells.messagesAtReachable += shard.atReachable.messages;
  cells.idsAtReachable += shard.atReachable.ids;
  cells.txsAtReachable += shard.atReachable.txs;
  cells.sketchedAtReachable += shard.atReachable.sketched;
  cells.reachable += shard.reachable;
  cells.links += shard.links;
  cells.firstInvMs = Math.min(cells.firstInvMs, shard.firstInvMs);
}
