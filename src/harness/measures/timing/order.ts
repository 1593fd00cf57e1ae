/** What the log of the timed blocks shows: whether the two sides ever ran at the same time, and how long they waited. */
import { sum } from "../../../shared/statistics/sum.js";
import type { Block } from "../../tasks/processes/messages.js";

/** Number of blocks that began before the previous block had finished, by the same monotonic clock. */
export function overlapsOf(log: readonly Block[]): number {
  return log.filter(({ from }, index) => index > 0 && BigInt(from) < BigInt(log[index - 1]!.to))
    .length;
}

/**
 * The share of the blocks' duration that went to waiting for a core. The mean of their shares would be far lower,
 * because a few blocks take all the waits, and become much longer than the others.
 */
export function waitedShareOf(log: readonly Block[]): number {
  const durationOf = ({ from, to }: Block): number => Number(BigInt(to) - BigInt(from));
  return sum(log, (block) => block.waited * durationOf(block)) / sum(log, durationOf) || 0;
}
