/** Finds undecided benchmarks that look slower. They do not fail the run, so every output format highlights them. */
import { voidingFlaw } from "../../../records/timing/flaws.js";
import type { TimingRow, Verdict } from "../../../records/timing/record.js";
import { CLOCK_TOLERANCE, workDelta } from "../../../records/timing/work.js";
import { intervalOf, trimmedEstimate } from "../../../shared/statistics/margin.js";
import { roundLogRatio } from "../../../shared/statistics/quads.js";
import { plural } from "../../format.js";
import {
  changeText,
  clockChange,
  estimateOf,
  isOfSteps,
  judgedRows,
  type Measured,
} from "./rows.js";

export interface Suspect extends Measured {
  /** ln(head / base) of the time, or of the steps. */
  readonly change: number;
  readonly ci95: Verdict["ci95"];
  readonly isTime: boolean;
}

/** Undecided benchmarks whose estimated slowdown exceeds their threshold (floor) and has supporting evidence, worst first. */
export function suspectsOf(all: readonly Measured[]): readonly Suspect[] {
  return judgedRows(all)
    .flatMap((measured): Suspect[] => {
      const { row } = measured;
      const { state, floor } = row.verdict;
      if (row.status !== "measured" || (state !== "inconclusive" && state !== "advisory"))
        return [];
      // A voiding flaw is a defect of the benchmark that makes its times meaningless.
      if (voidingFlaw(row) !== undefined) return [];
      const { change, ci95, tolerance } = bestEstimate(row);
      const threshold = Math.log1p(floor) + tolerance;
      const isTime = row.rounds.length > 0;
      return change !== null && change > threshold && hasEvidence(row)
        ? [{ ...measured, change, ci95, isTime }]
        : [];
    })
    .sort((a, b) => b.change - a.change);
}

interface ChangeEstimate {
  /** ln(head / base), or null if nothing was compared. */
  readonly change: number | null;
  readonly ci95: Verdict["ci95"];
  /** The log ratio by which `change` must exceed the floor, to allow for the noise of a brief timing. */
  readonly tolerance: number;
}

/** Takes the first available of: the brief timing of a step-counted row, the row's own estimate, its step counts. */
function bestEstimate(row: TimingRow): ChangeEstimate {
  const briefTiming = row.kind === "count" ? clockChange(row) : null;
  if (briefTiming !== null) {
    const tolerance = isOfSteps(row) ? CLOCK_TOLERANCE : 0;
    return { change: briefTiming, ci95: row.verdict.ci95, tolerance };
  }
  const { delta, ci95 } = estimateOf(row);
  return { change: delta ?? stepChange(row.work), ci95, tolerance: 0 };
}

/** The log ratio of the step counts, or null if they are missing or not repeatable. */
function stepChange(work: TimingRow["work"]): number | null {
  return work?.isRepeatable === true ? workDelta(work) : null;
}

/** Slowdown factors that noise rarely produces: `once` for a single round, `always` for all of several rounds. */
const LARGE = { once: 2, always: 1.3 };

/** Noise often puts an estimate above the floor, so require more steps, a large change, or an interval above zero. */
function hasEvidence({ work, rounds, verdict }: TimingRow): boolean {
  const steps = stepChange(work) ?? 0;
  if (steps > Math.log1p(verdict.floor)) return true;
  const ratios = rounds.filter(({ quads }) => quads.length > 0).map(roundLogRatio);
  if (ratios.length < 2) return ratios.some((ratio) => ratio > Math.log(LARGE.once));
  const [low] = intervalOf(trimmedEstimate(ratios));
  return low > 0 || ratios.every((ratio) => ratio > Math.log(LARGE.always));
}

/** A text such as "benchmark a may be slower (+40 % time, undecided)", or null if no undecided row looks slower. */
export function suspectWords(all: readonly Measured[]): string | null {
  const [first, ...others] = suspectsOf(all);
  if (first === undefined) return null;
  const more = others.length === 0 ? "" : `, and so may ${plural(others.length, "more benchmark")}`;
  const change = `${changeText(first.change)} ${first.isTime ? "time" : "steps"}`;
  return `benchmark ${first.name} may be slower (${change}, undecided)${more}`;
}
