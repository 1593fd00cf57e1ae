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

// The engine calls the blocks "items" (assembly/runtime/models/items.ts), and mining one its "birth". `Items` is a bit
// set of fixed size, so a new block eventually reuses the bit of an old one, which is then "retired". Each message and
// timer carries the number of blocks retired when it was created, so that `openItems` can drop those retired since.

/** Each link stores one `Items` set, the blocks that the peer is known to have. Retired blocks are cleared from it. */
const SETS_PER_LINK: u32 = 1;

/**
 * Whole blocks arrive. Two timers follow: `checked` when the header is checked, `imported` when the block is executed.
 */
export function onWhole(node: Node, m: Whole): void {
  noteWhole(node, m);
  node.inTicks.checked(1 + ticks(settings.checkMs), { retired: retiredItems(c), items: m.items });
}
export function onChecked(node: Node, m: Checked): void {
  // `takeItems` stores the blocks, reduces `m.items` to the new ones, and returns their number.
  if (takeItems(c, node, m.items) == 0) return;
  // A hostile node withholds the blocks, but still announces their hashes.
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
  retireItems(c, SETS_PER_LINK);
}
/** Runs for every message and timer. `deliver` calls the handler for its kind, such as `onWhole`. */
export function onMessage(node: Node, m: Message): void {
  openItems(c, m);
  deliver(node, m);
}
/** Mines new blocks. The miner has already executed its block, so it sends the block and its hash at once. */
export function eachTick(): void {
  const minedCount = bornNow(c);
  for (let item = bornBefore(c); item < minedCount; item++) {
    // `giveBirth` puts just the new block into `scratch.items`. It returns null if the miner is in another shard.
    const miner = giveBirth(c, item, scratch.items) as Node | null;
    if (miner == null) continue;
    sendBlocks(miner, scratch.items);
    sendHashes(miner, scratch.items);
  }
  if (minedCount < settings.items) keepRunning(c);
}
export function measure(): void {
  measureItems(c);
}
