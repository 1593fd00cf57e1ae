/** Suspects are undecided benchmarks that look slower. They may not fail the run, so every format highlights them. */
import { isPartTime, isWholeTime } from "../../../records/timing/scenario-times.js";
import { suspicionOf, type Suspicion } from "../../../records/timing/suspects.js";
import { plural } from "../../format.js";
import { judgedRows } from "./listed.js";
import { changeText, type Measured } from "./rows.js";

export interface Suspect extends Measured, Suspicion {}

/** The suspects, the largest slowdown first. */
export function suspectsOf(all: readonly Measured[]): readonly Suspect[] {
  // A scenario is one benchmark, and has one listed time.
  const listed = new Set(judgedRows(all));
  return all
    .filter((one) => listed.has(one) || !(isWholeTime(one.row) || isPartTime(one.row)))
    .flatMap((measured) => {
      const suspicion = suspicionOf(measured.row);
      return suspicion === null ? [] : [{ ...measured, ...suspicion }];
    })
    .sort((a, b) => b.change - a.change);
}

/** A text such as "benchmark a may be slower (+40 % time, undecided)", or null if no undecided row looks slower. */
export function suspectWords(all: readonly Measured[]): string | null {
  const [first, ...others] = suspectsOf(all);
  if (first === undefined) return null;
  const more = others.length === 0 ? "" : `, and so may ${plural(others.length, "more benchmark")}`;
  const change = `${changeText(first.change)} ${first.isTime ? "time" : "steps"}`;
  const when = first.row.isCutShort ? " when the budget ended" : "";
  return `benchmark ${first.name} may be slower (${change}, undecided${when})${more}`;
}
