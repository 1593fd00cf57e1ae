/** Finds the side on which a benchmark fails. One that fails only in the base must not fail the change that repairs it. */
import type { TimingRow } from "../../../records/timing/record.js";
import { firstLineOf } from "../../../shared/errors.js";
import { inOneProcess } from "../count/process.js";
import type { VariantSource } from "../../tasks/processes/messages.js";
import { measureRound } from "../timing/round.js";
import { emptyRow, type Target } from "../timing/row.js";

/** More than one call, because a task may fail only on a later input. */
const EXTENT = { steps: 1e8, ms: 1000 };
/** A leak may need all calls of a round to reach a limit. This round is longer than a usual one. */
const LONG_ROUND = {
  seed: 0,
  confirms: false,
  quads: 8,
  calls: null,
  probedBlocks: 0,
  effort: { warmUpMs: 2000, inspects: true },
} as const;

/** Why a side fails. Null if it does not, and undefined if it lacks the benchmark. */
type Failure = string | null | undefined;

/** Runs each side of a failed row alone. So a failure that both cause together, as with a shared lock, stays an error. */
export async function withBaseFailures(
  rows: readonly TimingRow[],
  targets: readonly Target[],
  signal: AbortSignal,
): Promise<readonly TimingRow[]> {
  const inFewCalls = async (source: VariantSource): Promise<Failure> => {
    const result = await inOneProcess([{ ask: "count", source, extent: EXTENT }], signal)[0]!;
    return result.status === "failed" ? result.reason : result.status === "done" ? null : undefined;
  };
  const inRound = (source: VariantSource): Promise<Failure> =>
    measureRound({ base: source, head: source }, { ...LONG_ROUND, signal }).then(
      () => null,
      firstLineOf,
    );
  const reasons = new Map<string, string>();
  const sides = new Map<string, string>();
  for (const { id, base, head } of targets) {
    if (!rows.some((row) => row.id === id && row.status === "failed")) continue;
    let inBase = head.isTrial ? null : await inFewCalls(base);
    let inHead = head.isTrial ? null : await inFewCalls(head);
    if (inBase === null && inHead === null && !signal.aborted) {
      [inBase, inHead] = [await inRound(base), await inRound(head)];
      // Two processes of one side may fail together, so it proves nothing if both sides do.
      if (inBase !== null && inHead !== null) continue;
    }
    // Ctrl-C makes every process fail.
    if (signal.aborted || inBase === undefined || inHead === undefined) continue;
    if (inHead !== null)
      sides.set(id, inBase === null ? "the head fails, and the base does not" : "both sides fail");
    else if (inBase !== null) reasons.set(id, inBase);
  }
  const withSide = (row: TimingRow): TimingRow =>
    row.status === "failed" && sides.has(row.id)
      ? { ...row, note: `${sides.get(row.id)}: ${row.note}` }
      : row;
  // Its rows of memory would only repeat the reason.
  return rows
    .filter(({ id, kind }) => kind !== "usage" || !reasons.has(id))
    .map((row) => (reasons.has(row.id) ? failedInBase(row, reasons.get(row.id)!) : withSide(row)));
}

/** The row without values or a verdict. */
export function failedInBase(row: TimingRow, reason: string): TimingRow {
  const { id, scope, kind, metric, unit, isTrial, verdict } = row;
  const note = `the base fails: ${reason}`;
  const known = { status: "missing-base", note, failsInBase: true } as const;
  const empty = emptyRow({ id, scope, floor: verdict.floor, known });
  return { ...empty, kind, metric, unit, ...(isTrial && { isTrial }) };
}
