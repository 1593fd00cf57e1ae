/**
 * Relay of Bitcoin transactions, as Bitcoin Core does it.
 * - Each link has a queue of ids that its peer does not know. When its clock fires, one inv announces them.
 * - A load limit may keep some ids in the queue (steps/limit.ts).
 * - A node that lacks a transaction asks one of the peers that announced it (../shared/steps/transactions.ts).
 */
import { birthNode, bornBefore, bornNow, openItems, retireItems } from "../../../assembly/internal";
import { fireCallersClock, firedLink, restartDialledClocks, runClocks, takeQueue } from "../shared/steps/inv-clocks";
import { createTransactions, measureTransactions, sendInv, startTransactions } from "../shared/steps/transactions";
import { DialledClock, Kind, Link, Message, Node, c, deliver, scratch, shard } from "./model";
import { forgetReleased, holdBack } from "./steps/limit";

export { onChecked, onDue, onGetdata, onInv, onTx } from "../shared/steps/transactions";

export function onDialledClock(node: Node, m: DialledClock): void {
  const link = firedLink(node, m.clocks) as Link | null;
  const hasBacklog = link != null && announce(node, link);
  restartDialledClocks(node, m.clocks);
  if (hasBacklog) runClocks(node);
}
export function onCallersClock(node: Node): void {
  if (!fireCallersClock(node)) return;
  let hasBacklog = false;
  for (const link of node.callers) if (announce(node, link)) hasBacklog = true;
  if (hasBacklog) runClocks(node);
}
/**
 * Sends the ids in a link's queue as one `inv` message.
 * @returns whether the load limit leaves some ids in the queue
 */
function announce(node: Node, link: Link): bool {
  if (!takeQueue(node, link, scratch.items)) return false;
  const hasBacklog = holdBack(node, link, scratch.items);
  sendInv(node, link, scratch.items);
  return hasBacklog;
}

export function start(): void {
  startTransactions();
}
export function beforeMessages(): void {
  // Frees the slots of old transactions. A link has one set of them to clear: `known`.
  retireItems(c, 1);
}
export function onMessage(node: Node, m: Message): void {
  // A transaction may arrive in a reused slot, which must not count as already released by the load limit.
  if (m.kind == Kind.tx || m.kind == Kind.checked) forgetReleased(node);
  if (m.kind != Kind.dialledClock && m.kind != Kind.callersClock) openItems(c, m);
  deliver(node, m);
}
export function eachTick(): void {
  // The same holds for the transactions that are created in this tick, at their authors.
  const born = bornNow(c);
  for (let item = bornBefore(c); item < born; item++) {
    const author = birthNode(c, item) as Node;
    if (shard.has(author)) forgetReleased(author);
  }
  createTransactions();
}
export function measure(): void {
  measureTransactions();
}
