/**
 * Mining, and the measurement of block delays. Miners are spread over the nodes with inbound connections, and block
 * intervals are exponentially distributed. Each node tracks recent blocks in a bit set, where a new block reuses the
 * oldest slot.
 */
import { MORTAL, drawWait, getU32, noteValue, toMs } from "../../../../assembly/internal";
import { Found, Node, c, cells, nodes, now, origin, seeded, settings, shard, ticks } from "../model";

export const SLOTS: u32 = 32;
const MINER_STREAM: u32 = 0x80000000;
/** The id of the random clock that all miners share. No node's clock has this id. */
const MINING_CLOCK: u32 = 0xffff;
const NO_NODE: u32 = 0xffffffff;

export function slotOf(block: Found): u32 {
  return block.number % SLOTS;
}
/** The first block is mined after the nodes know which peers want blocks at once. */
export function start(): void {
  shard.blocksFound = 0;
  shard.nextBlockAt = ticks(1000);
}
/**
 * Fills `block` with the next block. All shards agree on it.
 * @returns its miner, or null if the miner is in another shard
 */
export function findBlock(block: Found): Node | null {
  block.number = shard.blocksFound;
  block.born = now;
  shard.blocksFound++;
  shard.nextBlockAt = now + drawWait(c, NO_NODE, MINING_CLOCK, settings.interval);
  clearSlot(slotOf(block));
  const miner = block.number == 0 ? origin : minerNode(seeded.below(MINER_STREAM, 0, block.number, settings.miners));
  if (!shard.has(miner)) return null;
  block.height = miner.height + 1;
  return miner;
}
/** Miners are evenly spaced by id. Each runs on the next node that has inbound connections. */
function minerNode(miner: u32): Node {
  let index = Math.floor((1.0 * miner * nodes.length) / settings.miners) % nodes.length;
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

/**
 * Whether nodes can fail in this run. It decides how `shard.covered`, the number of (node, block) pairs in which the
 * node has the block, is counted: without failures, as a node gets a block; with failures, over the live nodes only,
 * when the block's slot is reused (`measure` adds the blocks that are still in their slots).
 */
function canFail(): bool {
  return getU32(c, MORTAL) != 0;
}
export function countHolder(): void {
  if (!canFail()) shard.covered++;
}
export function countDelivery(block: Found): void {
  const ms = toMs(c, now - block.born);
  noteValue(c, 0, ms);
  shard.deliveries++;
  shard.delayMs += ms;
}
/** If the node is a miner, records how long it kept mining on the previous block before it validated this one. */
export function countMiner(node: Node, block: Found): void {
  if (now == block.born || node.callers.length == 0) return;
  // Inverts minerNode: the only candidate is the last miner whose evenly spaced id is at most that of the node.
  const candidateMiner = Math.floor(((node + 1.0) * settings.miners - 1.0) / nodes.length);
  if (minerNode(candidateMiner) != node) return;
  shard.minerChecks++;
  shard.minerDelayMs += toMs(c, now - block.born);
}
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
