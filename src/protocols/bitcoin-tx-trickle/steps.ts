/**
 * Relay of Bitcoin transactions, as Bitcoin Core does it.
 * - Each link has a queue of ids that its peer does not know. When its clock fires, one inv announces them.
 * - A load limit may keep some ids in the queue (steps/limit.ts).
 * - A node that lacks a transaction asks one of the peers that announced it (../shared/steps/transactions.ts).
 *
 * Each dialled (outbound) link has its own Poisson clock, and all callers (inbound links) share one. A clock that has
 * fired stays stopped until there are ids to announce again.
 *
 * A set of transactions ("items") is a bit set, in which a new transaction reuses the bit ("slot") of an old one.
 */
import { birthNode, bornBefore, bornNow, openItems, retireItems } from "../../../assembly/internal";
import { fireCallersClock, firedLink, restartDialledClocks, runClocks, takeQueue } from "../shared/steps/inv-clocks";
import {
  countUnannounced, createTransactions, measureTransactions, sendInv, startTransactions,
} from "../shared/steps/transactions";
import { DialledClock, Kind, Link, Message, Node, c, deliver, scratch, shard } from "./model";
import { forgetReleased, holdBack } from "./steps/limit";

export { onChecked, onDue, onGetdata, onInv, onTx } from "../shared/steps/transactions";

/** One timer stands for the clocks of `m.clocks` dialled links. `firedLink` draws the link whose clock has fired. */
export function onDialledClock(node: Node, m: DialledClock): void {
  const link = firedLink(node, m.clocks) as Link | null;
  const hasBacklog = link != null && announce(node, link);
  restartDialledClocks(node, m.clocks);
  if (hasBacklog) runClocks(node);
}
export function onCallersClock(node: Node): void {
  const shouldAnnounce = fireCallersClock(node);
  if (!shouldAnnounce) return;
  let hasBacklog = false;
  for (const link of node.callers) if (announce(node, link)) hasBacklog = true;
  if (hasBacklog) runClocks(node);
}
/**
 * Sends the ids in a link's queue as one `inv` message.
 * @returns whether the load limit leaves some ids in the queue; the link's clock must then run again
 */
function announce(node: Node, link: Link): bool {
  if (!takeQueue(node, link, scratch.items)) return false;
  const hasBacklog = holdBack(node, link, scratch.items);
  sendInv(node, link, scratch.items);
  return hasBacklog;
}

// --- Engine hooks

export function start(): void {
  startTransactions();
}
export function beforeMessages(): void {
  countUnannounced();
  // Clears the slots that this tick's new transactions reuse, in all nodes and links. The 1 is the number of item sets
  // to clear in each link: only `known`, the ids that its peer knows.
  retireItems(c, 1);
}
export function onMessage(node: Node, m: Message): void {
  // A node gains a transaction when it arrives (`tx`) or has been validated (`checked`). The load limit marks the slots
  // that it has let through as "released", and the new transaction must not inherit the mark of an old one.
  if (m.kind == Kind.tx || m.kind == Kind.checked) forgetReleased(node);
  // `openItems` drops the transactions that lost their slots while the message was in flight. Clocks carry none.
  if (m.kind != Kind.dialledClock && m.kind != Kind.callersClock) openItems(c, m);
  deliver(node, m);
}
export function eachTick(): void {
  // Transactions are numbered in order of creation, and the loop visits those of this tick. Their authors are about to
  // gain them, so they too must forget the "released" marks of old transactions.
  const endOfNewItems = bornNow(c);
  for (let item = bornBefore(c); item < endOfNewItems; item++) {
    const author = birthNode(c, item) as Node;
    if (shard.has(author)) forgetReleased(author);
  }
  createTransactions();
}
export function measure(): void {
  measureTransactions();
}
