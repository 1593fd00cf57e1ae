/**
 * Runs both arms of a row in extra processes with V8's natives. They report which tiers the arms reach, and after how
 * many blocks.
 */
import type { ArmTiers, RowEvidence } from "../records/timing/round-evidence.js";
import { ArmProcess } from "./arm-process.js";
import type { SideCalls } from "./block-size.js";
import type { ArmSource } from "./messages.js";
import type { Pair } from "./round.js";

/**
 * Both run at the same time, because their times do not count. null: the side cannot be probed.
 * @param calls of a block, as in the rounds
 */
export async function probePair(
  { base, head }: Pair,
  calls: SideCalls,
): Promise<RowEvidence["tiers"]> {
  const [first, second] = await Promise.all([probe(base, calls.base), probe(head, calls.head)]);
  return { base: first, head: second };
}

async function probe(source: ArmSource, calls: number): Promise<ArmTiers | null> {
  let side: ArmProcess | undefined;
  try {
    side = new ArmProcess({ isProbe: true });
    const { missing } = await side.ask({ ask: "prepare", source });
    if (missing) return null;
    return (await side.ask({ ask: "tiers", calls })).tiers ?? null;
  } catch {
    // This is only additional evidence. An error of the arm also shows in its rounds.
    return null;
  } finally {
    side?.stop();
  }
}
