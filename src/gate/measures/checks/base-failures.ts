/** Finds the benchmarks that fail only in the base. They must not fail the change that repairs them. */
import type { TimingRow } from "../../../records/timing/record.js";
import { inOneProcess } from "../count/process.js";
import type { VariantSource } from "../../tasks/processes/messages.js";
import { emptyRow, type Target } from "../timing/row.js";

/** More than one call, because a task may fail only on a later input. */
const EXTENT = { steps: 1e8, ms: 1000 };

/** Runs each side of a failed row alone. So a failure that both cause together, as with a shared lock, stays an error. */
export async function withBaseFailures(
  rows: readonly TimingRow[],
  targets: readonly Target[],
  signal: AbortSignal,
): Promise<readonly TimingRow[]> {
  const runAlone = (source: VariantSource) =>
    inOneProcess([{ ask: "count", source, extent: EXTENT }], signal)[0]!;
  const reasons = new Map<string, string>();
  for (const { id, base, head } of targets) {
    if (head.isTrial || !rows.some((row) => row.id === id && row.status === "failed")) continue;
    const inBase = await runAlone(base);
    if (inBase.status === "failed" && (await runAlone(head)).status === "done")
      reasons.set(id, inBase.reason);
  }
  // Its rows of memory would only repeat the reason.
  return rows
    .filter(({ id, kind }) => kind !== "usage" || !reasons.has(id))
    .map((row) => (reasons.has(row.id) ? failedInBase(row, reasons.get(row.id)!) : row));
}

/** The row without values or a verdict. */
export function failedInBase(row: TimingRow, reason: string): TimingRow {
  const { id, scope, kind, metric, unit, isTrial, verdict } = row;
  const note = `the base fails: ${reason}`;
  const known = { status: "missing-base", note, failsInBase: true } as const;
  const empty = emptyRow({ id, scope, floor: verdict.floor, known });
  return { ...empty, kind, metric, unit, ...(isTrial && { isTrial }) };
}
