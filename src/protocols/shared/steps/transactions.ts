/**
 * Requests for Bitcoin transactions (Bitcoin Core: net_processing.cpp, txrequest.h).
 * - A node asks for an announced transaction at once when it dialled the peer. Otherwise it waits first.
 * - One request is open for each transaction. Without an answer the node asks the next peer that announced it.
 * - A checked transaction joins the queue of each link whose peer does not know it (inv-clocks.ts).
 *
 * A node's links are first its outbound ones (`dialled`), then its inbound ones (`callers`). `claim(node, items, set)`
 * reduces `items` to those neither held, requested nor in `set`, adds them to `set`, and returns their number.
 */
import {
  bornBefore, bornNow, giveBirth, isHostile, keepRunning, leaveUnanswered, measureItems, retiredItems, startItems, takeItems, toMs,
} from "../../../../assembly/internal";
import { runClocks } from "./inv-clocks";
import { cancelRequest, claim } from "./items";
import {
  Checked, Due, Getdata, Inv, Items, Link, Node, Traffic, Tx, c, cells, now, scratch, settings, shard, ticks,
} from "./transaction.model";

const ID_BYTES: u32 = 36;
const RETRY_STREAM: u32 = 0;

export function sendInv(node: Node, link: Link, items: Items): void {
  const count = items.count();
  if (count == 0) return;
  countIds(node, count);
  node.send.inv(link, { retired: retiredItems(c), items }, { bytes: idBytes(count) });
  shard.firstInvMs = Math.min(shard.firstInvMs, toMs(c, now));
}
export function onInv(node: Node, m: Inv): void {
  countIds(node, m.items.count());
  m.link.known.addAll(m.items);
  const wait = node.dialled.has(m.link) ? 0 : ticks(settings.callerWaitMs);
  if (wait == 0) ask(node, m.link, m.items);
  else if (claim(node, m.items, node.waiting) != 0) {
    node.inTicks.due(wait, { source: m.link, retired: retiredItems(c), items: m.items });
  }
}
export function onDue(node: Node, m: Due): void {
  ask(node, m.source, m.items);
}
function ask(node: Node, link: Link, items: Items): void {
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
    askAmong(node, 0, node.dialled.length, m.items);
    askAmong(node, node.dialled.length, node.callers.length, m.items);
    return;
  }
  countIds(node, m.items.count());
  if (isHostile(c, node, settings.hostile)) withhold(node, m);
  else sendTransactions(node, m.link, m.items);
}
/** Requests the items from the peers that announced them, trying `count` links from a random starting point. */
function askAmong(node: Node, first: u32, count: u32, items: Items): void {
  if (count == 0) return;
  const start = node.drawBelow(RETRY_STREAM, count);
  for (let step = 0; step < count; step++) {
    const link = node.links[first + ((start + step) % count)];
    scratch.items.copy(items);
    scratch.items.keepOnly(link.known);
    ask(node, link, scratch.items);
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
function accept(node: Node, items: Items): void {
  if (takeItems(c, node, items) != 0) runClocks(node);
}

export function startTransactions(): void {
  startItems(c, 0);
  for (const node of shard.nodes) {
    if (node.callers.length > 0) shard.reachable++;
    shard.links += node.dialled.length;
  }
  // No inv yet: larger than any time, because the minimum is taken.
  shard.firstInvMs = 4294967295.0;
}
export function createTransactions(): void {
  const born = bornNow(c);
  for (let item = bornBefore(c); item < born; item++) {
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
