/**
 * Builds the summary sentence and the curve of a playground run, with the same code as reports. The reader can "pin"
 * a run, which then serves as the baseline for later ones.
 */
import type { RunRecord } from "../../records/run/record.js";
import type { Shade } from "../../report/chart.js";
import { answerOf } from "../../report/documents/run/answer/answer.js";
import { seriesCurve, trafficCurve, type Curve } from "../../report/documents/run/lines/curves.js";
import { faultsOf } from "../../report/documents/run/lines/events.js";
import { speedupAnswer } from "../../report/documents/run/answer/kernel-answer.js";
import { pairsAnswer } from "../../report/documents/run/answer/pairs.js";
import { kernelRatios, timesKernels } from "../../report/documents/run/kernels.js";
import { prepareRuns, speedupOf, spreadsNothing } from "../../report/documents/run/runs.js";
import { answerNames, textOf } from "../../report/documents/run/values.js";
import { headOf } from "../../report/measure-words.js";
import type { NamedRatio } from "../../report/ratio-words.js";
import type { Fact } from "../../report/facts.js";

export interface Answer {
  readonly sentence: string;
  readonly facts: readonly Fact[];
  readonly notes: readonly string[];
  /** Only for a run on both backends that times its kernels. */
  readonly ratios?: readonly NamedRatio[];
}

export function answerFor(record: RunRecord, pinned: RunRecord | undefined): Answer {
  const [run] = prepareRuns([record]);
  if (timesKernels(run!) && speedupOf(run!) !== null) {
    // Omit the fact tiles, because the bars show the same numbers.
    return { ...speedupAnswer(run!), facts: [], ratios: kernelRatios(run!) };
  }
  if (pinned === undefined) return answerOf([run!]);
  // Drop the baseline that a built-in scenario may name: here the pinned run is the baseline.
  const withoutBaseline = (each: RunRecord): RunRecord => {
    const { against: _, ...scenario } = each.scenario;
    return { ...each, scenario };
  };
  const both = prepareRuns([withoutBaseline(pinned), withoutBaseline(record)]);
  const canCompare = pairsAnswer(both) !== undefined;
  if (canCompare) return answerOf(both);
  const current = answerOf([run!]);
  return {
    ...current,
    notes: ["The pinned run has no measure to compare with.", ...current.notes],
  };
}

/** Maximum trials per curve. More would slow the page without visibly changing the curve. */
const CURVE_TRIALS_MAX = 50;

export interface Curves {
  readonly title: string;
  /** Whether the values are fractions from 0 to 1. */
  readonly isShare: boolean;
  /** The curve of the current run. */
  readonly own: Curve;
  readonly pinned: Curve | undefined;
  readonly faults: readonly Shade[];
}

/** Picks the first curve that applies: crash awareness, informed nodes, traffic, then any measure that varies. */
export function curvesFor(record: RunRecord, pinned: RunRecord | undefined): Curves {
  const { clock } = record.scenario;
  const hasSameClock = pinned?.scenario.clock.kind === clock.kind;
  const [run] = prepareRuns([record]);
  const makeCurves = (
    title: string,
    isShare: boolean,
    curve: (each: RunRecord) => Curve,
  ): Curves => ({
    title,
    isShare,
    own: curve(record),
    pinned: hasSameClock ? curve(pinned) : undefined,
    faults: faultsOf(record.scenario),
  });
  const trials = ({ arms: variants }: RunRecord) => variants[0]!.trials.slice(0, CURVE_TRIALS_MAX);
  const aware = makeCurves("Nodes that know of the crash", true, (each) =>
    seriesCurve(trials(each), "awareShare"),
  );
  const isCrashNoticed = aware.own.points.some(([, share]) => share > 0);
  // "allKnow" is the time until all nodes know of a crash.
  if (isCrashNoticed && answerNames(run!).includes("allKnow")) return aware;
  if (!spreadsNothing(run!))
    return makeCurves("Nodes informed", true, (each) => seriesCurve(trials(each)));
  const perSecond = clock.kind === "event";
  const traffic = makeCurves(
    `Messages per node per ${perSecond ? "second" : "round"}`,
    false,
    (each) => trafficCurve(trials(each), { nodes: each.scenario.nodes, perSecond }),
  );
  if (traffic.own.points.some(([, sent]) => sent > 0)) return traffic;
  const measureCurves = Object.keys(trials(record)[0]?.series.measures ?? {}).map((name) => {
    const title = Object.hasOwn(record.measures ?? {}, name) ? headOf(textOf(record, name)) : name;
    return makeCurves(title, false, (each) => seriesCurve(trials(each), name));
  });
  const varies = ({ own }: Curves): boolean => new Set(own.points.map(([, y]) => y)).size > 1;
  return measureCurves.find(varies) ?? traffic;
}
