/** Two runs side by side: every measure as a ratio. */
import { LOAD_MEASURES, MACHINE_TIMES } from "../../../../simulator/metrics/common.js";
import { isSameClass } from "../../../../records/classes.js";
import type { Summary } from "../../../../records/run/record.js";
import { isSure, ratioOfMeans, type Interval } from "../../../../shared/statistics/interval.js";
import { headOf } from "../../../measure-words.js";
import { BACKEND_LOOKS } from "../../../speedups.js";
import { comparedNames, isSameMeasure } from "../answer/conditions.js";
import { mayOverload } from "../answer/peer-load.js";
import { asksForSpeed } from "../speed.js";
import { cellText, shownNames, definitionOf, valueOf, type Measured } from "../values.js";
import type { Run } from "../runs.js";

export type Pair = readonly [base: Run, other: Run];

/** One measure of both runs. */
export interface Change {
  readonly label: string;
  /** The table cells of the base and of the other run, such as "7.9 s ± 0.8". */
  readonly values: readonly [string, string];
  /**
   * The other run's mean divided by the base's; undefined if a mean is missing or not above zero.
   */
  readonly ratio?: { readonly ratio: number; readonly ci95: Interval };
  /** Which direction is better, if any. */
  readonly better?: "lower" | "higher";
  /**
   * How the other run's mean compares with the base's. "same": the summaries are identical. "open": there is no ratio,
   * or it is not significant. "not compared": these are wall times from different machine classes.
   */
  readonly verdict: "higher" | "lower" | "same" | "open" | "not compared";
}

/**
 * Compares the measures that both runs have. Simulated values are the same on every backend, so they appear once.
 * Wall times follow, if the runs are about the simulator's own speed.
 */
export function changesOf([base, other]: Pair): Change[] {
  const otherNames = new Set(shownNames(other));
  const sharedNames = shownNames(base).filter(
    (name) => otherNames.has(name) && isSameMeasure(base, other, name),
  );
  // `comparedNames` leaves out totals if the runs differ in length. MACHINE_TIMES names the wall times.
  const simulated = comparedNames([base, other], sharedNames)
    .filter((name) => !MACHINE_TIMES.includes(name))
    .map((name) => changeOf([base, other], name, { suffix: "", isComparable: true }));
  if (!asksForSpeed([base, other])) return simulated;
  return [...simulated, ...wallTimeChanges([base, other])];
}

/** Compares the wall times on each backend that both runs used. A record has one "arm" of results per backend. */
function wallTimeChanges([base, other]: Pair): Change[] {
  const isComparable = isSameClass(base.record.environment, other.record.environment);
  return base.record.arms.flatMap((baseArm) => {
    const otherArm = other.record.arms.find(({ backend }) => backend === baseArm.backend);
    if (otherArm === undefined) return [];
    const suffix = `, ${BACKEND_LOOKS[baseArm.backend].label}`;
    // A run's `variant` is the arm from which its values are read.
    const sides = [
      { ...base, variant: baseArm },
      { ...other, variant: otherArm },
    ] as const;
    return MACHINE_TIMES.filter((name) => name in baseArm.summary && name in otherArm.summary).map(
      (name) => changeOf(sides, name, { suffix, isComparable }),
    );
  });
}

function changeOf(
  sides: readonly [Measured, Measured],
  name: string,
  { suffix, isComparable }: { readonly suffix: string; readonly isComparable: boolean },
): Change {
  const [base, other] = sides.map((side) => valueOf(side, name)!) as [Summary, Summary];
  const measure = definitionOf(sides[1].record, name);
  const isJudged = LOAD_MEASURES.includes(name) || !mayOverload(sides[1], sides[0]);
  const better = isJudged ? measure.better : undefined;
  const shared = {
    label: `${headOf(measure)}${suffix}`,
    ...(better === undefined ? {} : { better }),
    values: [cellText(sides[0], name), cellText(sides[1], name)] as const,
  };
  if (!isComparable) return { ...shared, verdict: "not compared" };
  if (JSON.stringify(base) === JSON.stringify(other)) return { ...shared, verdict: "same" };
  if (!isPositive(base) || !isPositive(other)) return { ...shared, verdict: "open" };
  const ratio = ratioOfMeans(other, base);
  if (!isSure(ratio)) return { ...shared, ratio, verdict: "open" };
  return { ...shared, ratio, verdict: ratio.ratio > 1 ? "higher" : "lower" };
}

function isPositive(summary: Summary): summary is Summary & { mean: number } {
  return summary.mean !== null && summary.mean > 0;
}
