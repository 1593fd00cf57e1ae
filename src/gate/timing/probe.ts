/**
 * Runs both variants of a benchmark in extra "probe" processes with V8's intrinsics enabled, to learn which compilation
 * tier each variant reaches and after how many blocks of calls.
 */
import type { VariantTiers, RowEvidence } from "../../records/timing/round-evidence.js";
import type { SideCalls } from "./block-size.js";
import type { VariantSource } from "../processes/messages.js";
import { THIS_MACHINE, type Child, type Machine, type Pair } from "../processes/pair.js";

/**
 * Probes both sides at once, because their times do not count. A side that cannot be probed gives null.
 * @param calls the calls per block, as in the rounds
 */
export async function probePair(
  { base, head }: Pair,
  calls: SideCalls,
  machine = THIS_MACHINE,
): Promise<RowEvidence["tiers"]> {
  const [first, second] = await Promise.all([
    probe(base, calls.base, machine),
    probe(head, calls.head, machine),
  ]);
  return { base: first, head: second };
}

async function probe(
  source: VariantSource,
  calls: number,
  machine: Machine,
): Promise<VariantTiers | null> {
  // The code of a trial runs in other threads.
  if (source.isTrial === true) return null;
  let side: Child | undefined;
  try {
    side = machine.start({ isProbe: true, nodeFlags: source.nodeFlags });
    const { missing } = await side.ask({ ask: "prepare", source });
    if (missing) return null;
    return (await side.ask({ ask: "tiers", calls })).tiers ?? null;
  } catch {
    // This is only additional evidence. An error of the variant also shows in its rounds.
    return null;
  } finally {
    await side?.close();
  }
}
