/**
 * Judges a record merged from shards. The multiple-testing correction spans all benchmarks, but each canary applies
 * only to its own shard.
 */
import type { TimingRecord, TimingRow } from "../../records/timing/record.js";
import { canariesOf, withVerdicts } from "./verdicts.js";

/** Recomputes the verdicts from the raw timings. A record that was measured in one run does not change. */
export function judgedAgain({ header, rows }: TimingRecord): TimingRecord {
  const canaries = canariesOf(rows);
  if (header.parts === undefined) {
    return { header: { ...header, canaries }, rows: withVerdicts(rows, header) };
  }
  const judged = new Map<TimingRow, TimingRow>();
  for (const part of header.parts) {
    const partRows = new Set(part.rows);
    // All rows are judged together, but only with the canaries of this shard.
    const family = rows.filter((row) => row.scope !== "canary" || partRows.has(row.id));
    withVerdicts(family, header).forEach((row, index) => {
      if (partRows.has(row.id)) judged.set(family[index]!, row);
    });
  }
  return { header: { ...header, canaries }, rows: rows.map((row) => judged.get(row) ?? row) };
}
