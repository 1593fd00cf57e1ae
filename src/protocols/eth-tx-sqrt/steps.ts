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

// The engine calls the transactions "items" (assembly/runtime/models/items.ts), and creating one its "birth". `Items`
// is a bit set of fixed size, so a new item eventually reuses the bit of an old one, which is then "retired". Each
// message and timer carries the number of items retired at its creation, so `openItems` can drop those retired since.
// The engine's functions take `c`, the worker's context.

/** Each link stores one `Items` set, the items that the peer is known to have. Retired items are cleared from it. */
const SETS_PER_LINK: u32 = 1;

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
  // `takeItems` reduces `items` to the new ones, and returns their number.
  const newCount = takeItems(c, node, items);
  // `spread` sends the whole transactions to the given number of peers, and their hashes to the others if enabled.
  if (newCount != 0) spread(node, items, isWithholding(node) ? 0 : directPeerCount(node), settings.hashes);
}
/** The number of peers that get the whole transaction without a request. */
function directPeerCount(node: Node): u32 {
  if (!settings.push || settings.blobs || settings.payloadBytes > DIRECT_BYTES) return 0;
  return Math.ceil(Math.sqrt(node.links.length));
}

export function start(): void {
  // The first transaction is created at tick 0.
  startItems(c, 0);
}
export function beforeMessages(): void {
  retireItems(c, SETS_PER_LINK);
}
/** Runs for every message and timer. `deliver` calls the handler for its kind, such as `onWhole`. */
export function onMessage(node: Node, m: Message): void {
  openItems(c, m);
  deliver(node, m);
}
/** Creates and sends this tick's new transactions. */
export function eachTick(): void {
  // Items are numbered in order of birth. `bornBefore` counts those of earlier ticks, and `bornNow` adds this tick's.
  const createdCount = bornNow(c);
  for (let item = bornBefore(c); item < createdCount; item++) {
    // `giveBirth` puts just the new item into `scratch.items`. It returns null if the author is in another shard.
    const author = giveBirth(c, item, scratch.items) as Node | null;
    if (author != null) spread(author, scratch.items, directPeerCount(author), settings.hashes);
  }
  // While transactions are still to come, the trial must not end just because no message is in flight.
  if (createdCount < settings.items) keepRunning(c);
}
export function measure(): void {
  measureItems(c);
}
