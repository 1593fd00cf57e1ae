/** The work of `hearsay explain`: shows how the verdict of one benchmark (a "row") follows from its timing record. */
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { rowName, type TimingRow } from "../../records/timing/record.js";
import { explainLines } from "../../harness/verdicts/explain.js";
import { loadTiming } from "../gate/files.js";
import type { Context } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { printableLines } from "../../report/escape.js";

export function runExplain(id: string, file: string, context: Context): Result {
  const { record, partial: incompleteNote } = loadTiming(file);
  if (incompleteNote !== null) context.note(incompleteNote);
  const { header, rows } = record;
  const matches = matchingRows(rows, id);
  if (matches.length !== 1) {
    // Canaries (control benchmarks) come first in a record, but users rarely want them.
    const canariesLast = rows.toSorted(
      (a, b) => Number(a.scope === "canary") - Number(b.scope === "canary"),
    );
    const names = (matches.length === 0 ? canariesLast : matches).map(rowName).slice(0, 5);
    throw new InputError(
      `${shown(id)} matches ${matches.length} benchmarks in the record; choose one of ${names.map(shown).join(", ")} ...`,
    );
  }
  const lines = explainLines(rows, matches[0]!, header);
  return { summary: () => printableLines(lines.join("\n")) };
}

/** Finds benchmarks by full name, or else by substring. If only one match is a wall-clock time, it is chosen. */
function matchingRows(rows: readonly TimingRow[], id: string): readonly TimingRow[] {
  const exactMatches = rows.filter((row) => rowName(row) === id);
  if (exactMatches.length > 0) return exactMatches;
  const substringMatches = rows.filter((row) => rowName(row).includes(id));
  const wallClockMatches = substringMatches.filter(({ metric }) => metric === "wall");
  return wallClockMatches.length === 1 ? wallClockMatches : substringMatches;
}
