/**
 * Runs both variants of a benchmark in extra "probe" processes with V8's intrinsics enabled, to learn which compilation
 * tier each variant reaches and after how many blocks of calls.
 */
import type { VariantTiers, RowEvidence } from "../../../records/timing/round-evidence.js";
import type { SideCalls } from "../../verdicts/block-size.js";
import type { VariantSource } from "../../tasks/processes/messages.js";
import { THIS_MACHINE, type Child, type Machine, type Pair } from "../../tasks/processes/pair.js";

/**
 * Probes both sides at once, because their times do not count. A side that cannot be probed gives null.
 * @param calls the calls per block, as in the rounds
 */
export async function probePair(
  { base, head }: Pair,
  calls: SideCalls,
  machine = THIS_MACHINE,
): Promise<RowEvidence["tiers"]> {
  const [baseTiers, headTiers] = await Promise.all([
    probe(base, calls.base, machine),
    probe(head, calls.head, machine),
  ]);
  return { base: baseTiers, head: headTiers };
}

/** @param source tells the child process where to find the variant, which is the function to run */
async function probe(
  source: VariantSource,
  calls: number,
  machine: Machine,
): Promise<VariantTiers | null> {
  // A benchmark whose call is a whole simulation trial runs in worker threads, which a probe cannot observe.
  if (source.isTrial === true) return null;
  let child: Child | undefined;
  try {
    child = machine.start({ isProbe: true, source });
    const { missing } = await child.ask({ ask: "prepare", source });
    if (missing) return null;
    return (await child.ask({ ask: "tiers", calls })).tiers ?? null;
  } catch {
    // The tiers are optional. If the variant itself fails, the processes that time it report the error.
    return null;
  } finally {
    await child?.close();
  }
}
