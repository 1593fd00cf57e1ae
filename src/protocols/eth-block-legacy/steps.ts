/**
 * Relay of Ethereum blocks before the Merge (devp2p, caps/eth.md).
 * - A node that has checked a block's header sends the block to floor(sqrt(n)) of its n peers.
 * - After it has run the transactions, it sends the hash to the other peers. They may ask for the block (../shared/steps/eth-relay.ts).
 */
import {
  bornBefore, bornNow, giveBirth, keepRunning, measureItems, openItems, retireItems, retiredItems, startItems, takeItems,
} from "../../../assembly/internal";
import { isWithholding, noteWhole, spread } from "../shared/steps/eth-relay";
import { Checked, Imported, Items, Message, Node, Whole, c, deliver, scratch, settings, ticks } from "./model";

export { onDue, onHashes, onRequest } from "../shared/steps/eth-relay";

// Blocks are the "items" of assembly/runtime/models/items.ts. A set of items has a limited number of slots. Each
// message and timer carries `retired`, the number of items that have lost their slot, so that `openItems` can drop
// stale ones.

/**
 * Whole blocks arrive. Two timers follow: `checked` when the header is checked, `imported` when the block is executed.
 */
export function onWhole(node: Node, m: Whole): void {
  noteWhole(node, m);
  node.inTicks.checked(1 + ticks(settings.checkMs), { retired: retiredItems(c), items: m.items });
}
export function onChecked(node: Node, m: Checked): void {
  if (takeItems(c, node, m.items) == 0) return;
  if (!isWithholding(node)) sendBlocks(node, m.items);
  node.inTicks.imported(1 + ticks(settings.importMs), { retired: retiredItems(c), items: m.items });
}
export function onImported(node: Node, m: Imported): void {
  sendHashes(node, m.items);
}
/**
 * The last arguments of `spread` are the number of peers that get the whole block, and whether the others get its hash.
 */
function sendBlocks(node: Node, blocks: Items): void {
  spread(node, blocks, Math.floor(Math.sqrt(node.links.length)), false);
}
function sendHashes(node: Node, blocks: Items): void {
  if (settings.hashes) spread(node, blocks, 0, true);
}

export function start(): void {
  // The first block is mined at tick 0.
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
/** Mines new blocks. The miner has already executed its block, so it sends the block and its hash at once. */
export function eachTick(): void {
  const born = bornNow(c);
  for (let item = bornBefore(c); item < born; item++) {
    const miner = giveBirth(c, item, scratch.items) as Node | null;
    if (miner == null) continue;
    sendBlocks(miner, scratch.items);
    sendHashes(miner, scratch.items);
  }
  if (born < settings.items) keepRunning(c);
}
export function measure(): void {
  measureItems(c);
}
