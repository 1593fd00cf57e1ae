/** Checks that the timed blocks of the base and head processes never ran at the same time. */
import type { Block } from "../processes/messages.js";

/** Number of blocks that began before the previous block had finished, by the same monotonic clock. */
export function overlapsOf(log: readonly Block[]): number {
  return log.filter(({ from }, index) => index > 0 && BigInt(from) < BigInt(log[index - 1]!.to))
    .length;
}
