/**
 * The global block store, and each node's record of the blocks it has received. Blocks are referred to by number. The
 * first shard writes each block before any other shard can read it.
 */
import { Block, Node, count, now, period, settings, world } from "../model";

/** The number of recent blocks for which a node remembers whether it has them. Older ones count as known. */
const REMEMBERED = 64;

export function blockOf(number: u32): Block {
  return world.chain[number];
}
/** The ancestor of a block at a height. At its own height this is the block itself. */
export function ancestorAt(block: u32, height: u32): u32 {
  let ancestor = block;
  while (blockOf(ancestor).height > height) ancestor = blockOf(ancestor).parent;
  return ancestor;
}
export function extendsBlock(block: u32, ancestor: u32): bool {
  return ancestorAt(block, blockOf(ancestor).height) == ancestor;
}

export function hasBlock(node: Node, block: u32): bool {
  if (block > node.highest) return false;
  return block == 0 || node.highest - block >= REMEMBERED || node.seen.has(block % REMEMBERED);
}
export function hasParent(node: Node, block: u32): bool {
  return hasBlock(node, blockOf(block).parent);
}

/** Stores a block and applies the fork choice rule: highest finalised height, then longest chain, then first received. */
export function keepBlock(node: Node, block: u32): void {
  // Clear the slots of skipped block numbers, which still hold the bits of older blocks.
  const from = node.highest + REMEMBERED < block ? block - REMEMBERED : node.highest;
  for (let skipped = from + 1; skipped < block; skipped++) node.seen.delete(skipped % REMEMBERED);
  node.highest = Math.max(node.highest, block);
  node.seen.add(block % REMEMBERED);
  const received = blockOf(block);
  const head = blockOf(node.head);
  if (received.final < head.final || (received.final == head.final && received.height <= head.height)) return;
  // `active` numbers the producer schedules. The node is counted as unaware if it learns of one after it has begun.
  if (received.active > head.active && hasScheduleBegun(received)) count.unaware++;
  node.head = block;
}
/** Whether the first turn of the block's schedule has begun. */
function hasScheduleBegun(block: Block): bool {
  const turn = Math.floor(block.activeSince / settings.repetitions) + 1;
  return now > turn * settings.repetitions * period;
}

/** Gives the node a block, and all its ancestors that the node lacks. */
export function keepChain(node: Node, block: u32): void {
  // Count the missing blocks first, because keepBlock moves the window of remembered blocks.
  let missing = 0;
  for (let each = block; !hasBlock(node, each) && missing < REMEMBERED; each = blockOf(each).parent) missing++;
  keepBlock(node, block);
  let ancestor = blockOf(block).parent;
  for (let i = 1; i < missing && block - ancestor < REMEMBERED; i++) {
    node.seen.add(ancestor % REMEMBERED);
    ancestor = blockOf(ancestor).parent;
  }
}
