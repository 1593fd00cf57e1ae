/**
 * Relay of Ethereum transactions, as go-ethereum does it.
 * - A node that has checked a transaction sends it to ceil(sqrt(n)) of its n peers.
 * - The other peers get its hash, and may ask for it (../shared/steps/eth-relay.ts).
 * - Large transactions and those with blobs are sent as hashes only.
 */
import {
  bornBefore, bornNow, giveBirth, keepRunning, measureItems, openItems, retireItems, retiredItems, startItems, takeItems,
} from "../../../assembly/internal";
import { isWithholding, noteWhole, spread } from "../shared/steps/eth-relay";
import { Checked, Items, Message, Node, Whole, c, deliver, scratch, settings } from "./model";

export { onDue, onHashes, onRequest } from "../shared/steps/eth-relay";

/** The largest transaction that is sent without a request (txMaxBroadcastSize of eth/handler.go). */
const DIRECT_BYTES: u32 = 4096;

// Transactions are the "items" of assembly/runtime/models/items.ts. A set of items has a limited number of slots. Each
// message and timer carries `retired`, the number of items that have lost their slot, so `openItems` can drop stale
// ones.

/** Whole transactions arrive. The node accepts them after it has checked them. */
export function onWhole(node: Node, m: Whole): void {
  noteWhole(node, m);
  if (settings.checkMs == 0) accept(node, m.items);
  else node.later.checked(settings.checkMs, { retired: retiredItems(c), items: m.items });
}
export function onChecked(node: Node, m: Checked): void {
  accept(node, m.items);
}
/** Stores the transactions, and relays those that are new. A hostile node relays only hashes. */
function accept(node: Node, items: Items): void {
  if (takeItems(c, node, items) != 0) spread(node, items, isWithholding(node) ? 0 : directPeers(node), settings.hashes);
}
/** The number of peers that get the whole transaction without a request. */
function directPeers(node: Node): u32 {
  if (!settings.push || settings.blobs || settings.payloadBytes > DIRECT_BYTES) return 0;
  return Math.ceil(Math.sqrt(node.links.length));
}

export function start(): void {
  // The first transaction is created at tick 0.
  startItems(c, 0);
}
export function beforeMessages(): void {
  // Each link has 1 set of items to clear: `known`.
  retireItems(c, 1);
}
export function onMessage(node: Node, m: Message): void {
  openItems(c, m);
  deliver(node, m);
}
/** Creates this tick's new transactions. `author` is null if the node belongs to another shard. */
export function eachTick(): void {
  const born = bornNow(c);
  for (let item = bornBefore(c); item < born; item++) {
    const author = giveBirth(c, item, scratch.items) as Node | null;
    if (author != null) spread(author, scratch.items, directPeers(author), settings.hashes);
  }
  if (born < settings.items) keepRunning(c);
}
export function measure(): void {
  measureItems(c);
}
