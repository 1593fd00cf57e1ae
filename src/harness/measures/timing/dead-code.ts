/**
 * Detects benchmarks whose work the compiler has removed. To "inspect" a benchmark is to compare the time of a full
 * block with that of half a block and of a block of empty calls, and to count its allocations.
 */
import type { TimingRow } from "../../../records/timing/record.js";
import type { RowEvidence } from "../../../records/timing/round-evidence.js";
import { onBoth, type Children } from "../../tasks/processes/pair.js";
import type { Inspected } from "../../tasks/suites/timed.js";
import type { SideCalls } from "../../verdicts/block-size.js";

/** Halving the calls should halve the time. If the work was optimised away, the ratio stays near 1. */
const HALVING_MAX = 0.8;
/** If an empty call costs more than this share of a real call, mostly loop overhead was measured. */
const OVERHEAD_MAX = 0.5;
const ATTEMPTS = 3;

/**
 * The combined result for base and head. `halving` is the time of half a block, and `overhead` that of a block of empty
 * calls, relative to a full block. `allocated` has each side's bytes per call. All are null without an inspection.
 */
type Inspection = Pick<TimingRow, "halving" | "overhead"> & Pick<RowEvidence, "allocated">;

/** Describes signs that the compiler has removed the work. Returns null if there are none, or they were not checked. */
export function deadReason({
  halving,
  overhead,
}: Pick<Inspection, "halving" | "overhead">): string | null {
  if ((halving ?? 0) > HALVING_MAX) return "halving the number of calls does not reduce the time";
  return (overhead ?? 0) > OVERHEAD_MAX ? "a call takes barely longer than an empty call" : null;
}

/** Asks the child processes of both sides to inspect their benchmark. The result is [base, head]. */
export function inspectBoth(sides: Children, calls: SideCalls): Promise<Inspected[]> {
  return onBoth(sides, (child, side) =>
    inspectWithRetries(
      () => child.ask({ ask: "inspect", calls: calls[side] }) as Promise<Inspected>,
    ),
  );
}

/**
 * Combines the results of base and head. The worse value counts, because dead code on either side invalidates the
 * comparison. A call without arguments means that nothing was inspected.
 */
export function inspectionOf(...[base, head]: readonly Inspected[]): Inspection {
  if (base === undefined || head === undefined) {
    return { halving: null, overhead: null, allocated: null };
  }
  return {
    halving: Math.max(base.halving, head.halving),
    overhead: Math.max(base.overhead, head.overhead),
    allocated: { base: base.allocated, head: head.allocated },
  };
}

/**
 * Inspects again while `halving` suggests dead code. Machine load can distort one attempt, but dead code shows in all.
 */
export async function inspectWithRetries(inspect: () => Promise<Inspected>): Promise<Inspected> {
  let found = await inspect();
  for (let attempt = 1; attempt < ATTEMPTS && found.halving > HALVING_MAX; attempt++) {
    found = await inspect();
  }
  return found;
}
