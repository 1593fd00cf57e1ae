/**
 * Computes which blocks a new block makes final, by the rules of block_header_state_legacy.cpp and finality_core.cpp.
 * `block.final` is a height. `block.claim` is a height with legacy finality, but a block number with Savanna.
 */
import { noteBroken } from "../../../../assembly/internal";
import { Block, Node, c, count, world } from "../model";
import { ancestorAt, blockOf } from "./chain";
import { nodeOf, quorum } from "./elections";
import { keepsVotes, votesFor } from "./votes";

/** Identifies the invariant `twoFinalBlocks`: its 1-based position under `never` in protocol.ts. */
const TWO_FINAL_BLOCKS = 1;

/**
 * Legacy finality has two stages. Each block confirms all heights since its producer's previous block, and "claims" the
 * highest height confirmed by two thirds of the producers. A height claimed by two thirds of the producers is final.
 */
export function settleLegacy(number: u32): void {
  const block = blockOf(number);
  block.claim = Math.max(block.claim, confirmedHeight(number));
  block.final = Math.max(block.final, claimedHeight(number));
}

/**
 * The highest height that a quorum has confirmed. Each block confirms a range of heights up to its own, so this walks
 * back from `newest` and counts the overlapping ranges.
 */
function confirmedHeight(newest: u32): u32 {
  // A scratch array, used as a ring buffer by height. Its length limits how far the walk goes back.
  const rangesEndingAt = world.confirmations;
  rangesEndingAt.clear();
  const top = blockOf(newest).height;
  let confirmations = 0;
  for (let block = blockOf(newest); block.height > 0 && top - block.height < rangesEndingAt.length; block = blockOf(block.parent)) {
    // Going down, a range stops counting at the height just below its lowest one.
    confirmations -= rangesEndingAt[block.height % rangesEndingAt.length];
    if (block.confirmsFrom <= block.height) {
      confirmations++;
      const belowRange = block.confirmsFrom - 1;
      if (top - belowRange < rangesEndingAt.length) rangesEndingAt[belowRange % rangesEndingAt.length]++;
    }
    if (confirmations >= quorum()) return block.height;
  }
  return 0;
}

/**
 * The highest height that a quorum has claimed. Claims never decrease along the chain, so this walks back until it has
 * seen a quorum of producers, and returns the last claim.
 */
function claimedHeight(newest: u32): u32 {
  // The same scratch array, here with one flag per producer.
  const seen = world.confirmations;
  seen.clear();
  const top = blockOf(newest).height;
  let producers = 0;
  for (let block = blockOf(newest); block.height > 0 && top - block.height < seen.length; block = blockOf(block.parent)) {
    if (seen[block.producer] == 1) continue;
    seen[block.producer] = 1;
    producers++;
    if (producers == quorum()) return block.claim;
  }
  return 0;
}

/**
 * Savanna: a block claims the newest ancestor for which its producer has the votes of a quorum. If enough of these are
 * strong, the block that this ancestor had claimed is final.
 */
export function settleSavanna(producer: Node, block: Block): void {
  for (let each = block.parent; each != block.claim && keepsVotes(producer, each); each = blockOf(each).parent) {
    const votes = votesFor(producer, each);
    if (votes.all.count() < quorum()) continue;
    block.claim = each;
    if (votes.strong.count() >= quorum()) block.final = Math.max(block.final, blockOf(blockOf(each).claim).height);
    return;
  }
}

/** Measures how far finality is behind a new block, and compares its final blocks with the earlier ones. */
export function noteFinal(number: u32): void {
  const block = blockOf(number);
  if (block.final == 0) return;
  const lag = block.height - block.final;
  count.lagBlocks += lag;
  count.lags++;
  if (count.leastLag == 0 || lag < count.leastLag) count.leastLag = lag;
  count.mostLag = Math.max(count.mostLag, lag);
  // Records each newly final block under its height (from 1). A different block there breaks the invariant.
  for (let each = ancestorAt(number, block.final); each != 0; each = blockOf(each).parent) {
    const heightIndex = blockOf(each).height - 1;
    if (world.finalBlocks[heightIndex] != 0) {
      if (world.finalBlocks[heightIndex] != each) noteBroken(c, TWO_FINAL_BLOCKS, nodeOf(block.producer));
      return;
    }
    world.finalBlocks[heightIndex] = each;
  }
}
