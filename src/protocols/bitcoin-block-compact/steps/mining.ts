/**
 * Mining, and the measurement of block delays. Miners run on nodes with inbound connections (`callers`), and block
 * intervals are exponentially distributed.
 *
 * Sets of blocks, such as `node.have`, are bit sets of the last SLOTS blocks. A block's bit is its "slot", and a new
 * block reuses the oldest slot.
 */
import { MORTAL, drawWait, getU32, noteValue, toMs } from "../../../../assembly/internal";
import { upOrSubstitute } from "../../shared/steps/presence";
import { Found, Node, c, cells, nodes, now, origin, seeded, settings, shard, ticks } from "../model";

export const SLOTS: u32 = 32;
const MINER_STREAM: u32 = 0x80000000;
/** The id of the random clock that all miners share. No node's clock has this id. */
const MINING_CLOCK: u32 = 0xffff;
const NO_NODE: u32 = 0xffffffff;
const DELAY_HISTOGRAM: u32 = 0;

export function slotOf(block: Found): u32 {
  return block.number % SLOTS;
}
/** Schedules the first block one second into the trial, so that nodes can first agree on their high-bandwidth peers. */
export function start(): void {
  shard.blocksFound = 0;
  shard.nextBlockAt = ticks(1000);
}
/**
 * Mines the next block, and writes it to `block`. Every shard calls this, and draws the same time and the same miner.
 * The first block is mined by the scenario's `origin` node, and each later one by a random miner. If its node is
 * down, the miner uses another.
 * @returns its miner, or null if the miner is in another shard
 */
export function findBlock(block: Found): Node | null {
  block.number = shard.blocksFound;
  block.born = now;
  shard.blocksFound++;
  shard.nextBlockAt = now + drawWait(c, NO_NODE, MINING_CLOCK, settings.interval);
  clearSlot(slotOf(block));
  const drawn = block.number == 0 ? origin : minerNode(seeded.below(MINER_STREAM, 0, block.number, settings.miners));
  const miner = upOrSubstitute(drawn, MINER_STREAM, block.number + 1) as Node | null;
  if (miner == null || !shard.has(miner) || !miner.isUp) return null;
  block.height = miner.height + 1;
  return miner;
}
/**
 * The node on which a miner runs. Miners have evenly spaced home ids: 0, 25, 50 and 75 for 4 miners among 100 nodes.
 * A miner runs on the first node with inbound connections at or after its home id.
 */
function minerNode(minerIndex: u32): Node {
  let index = Math.floor((1.0 * minerIndex * nodes.length) / settings.miners) % nodes.length;
  for (let tried = 0; tried < nodes.length && nodes[index].callers.length == 0; tried++) index = (index + 1) % nodes.length;
  return nodes[index];
}
/** Makes all nodes and links forget the old block in a slot, so that a new block can use it. */
function clearSlot(slot: u32): void {
  for (const node of shard.nodes) {
    if (canFail() && node.have.has(slot) && node.isUp) shard.covered++;
    node.have.delete(slot);
    node.asked.delete(slot);
    for (const link of node.links) link.known.delete(slot);
  }
}

// --- Measures
//
// `shard.covered` counts the (node, block) pairs in which the node has the block.
// - If nodes cannot fail, `countHolder` counts a pair as soon as the node gets the block.
// - If they can, only nodes that are up may count, so a pair is counted as late as possible: by `clearSlot` when the
//   block loses its slot, or by `measure` while it still has one.

function canFail(): bool {
  return getU32(c, MORTAL) != 0;
}
/** Called when a node stores a block. */
export function countHolder(): void {
  if (!canFail()) shard.covered++;
}
export function countDelivery(block: Found): void {
  const ms = toMs(c, now - block.born);
  noteValue(c, DELAY_HISTOGRAM, ms);
  shard.deliveries++;
  shard.delayMs += ms;
}
/** If the node is a miner, records how long it kept mining on the previous block before it validated this one. */
export function countMiner(node: Node, block: Found): void {
  if (now == block.born || node.callers.length == 0) return;
  // If any miner runs on this node, then so does the last miner whose home id is at most the node's id. That is the
  // largest index with index * nodes / miners < node + 1. With 4 miners among 100 nodes, it is 1 for nodes 25 to 49.
  const candidateMiner = Math.floor(((node + 1.0) * settings.miners - 1.0) / nodes.length);
  if (minerNode(candidateMiner) != node) return;
  shard.minerChecks++;
  shard.minerDelayMs += toMs(c, now - block.born);
}
/** Adds this shard's totals to `cells`, the counters from which the measures are computed. */
export function measure(): void {
  let covered = shard.covered;
  for (const node of shard.nodes) {
    cells.height = Math.max(cells.height, node.height);
    if (canFail() && node.isUp) covered += node.have.count();
  }
  cells.covered += covered / settings.blocks;
  cells.deliveries += shard.deliveries;
  cells.delayMs += shard.delayMs;
  cells.minerChecks += shard.minerChecks;
  cells.minerDelayMs += shard.minerDelayMs;
  cells.found = Math.max(cells.found, shard.blocksFound);
}
