/**
 * Builds the summary sentence and the curve of a playground run, with the same code as reports. The reader can "pin"
 * a run, which then serves as the baseline for later ones.
 */
import type { RunRecord } from "../../../records/run/record.js";
import type { Shade } from "../../../report/chart.js";
import { timesSentence, type TimedRound } from "../../../report/documents/round/account.js";
import { answerOf, caveatsOf } from "../../../report/documents/run/answer/answer.js";
import {
  seriesCurve,
  trafficCurve,
  type Curve,
} from "../../../report/documents/run/lines/curves.js";
import { faultsOf } from "../../../report/documents/run/lines/events.js";
import { speedupAnswer } from "../../../report/documents/run/answer/kernel-answer.js";
import { pairsAnswer } from "../../../report/documents/run/answer/pairs.js";
import { timedRoundOf } from "../../../report/documents/run/kernels.js";
import {
  prepareRuns,
  speedupOf,
  spreadsNothing,
  type Run,
} from "../../../report/documents/run/runs.js";
import { answerNames, definitionOf } from "../../../report/documents/run/values.js";
import { headOf } from "../../../report/measure-words.js";
import { FACTS_MAX, type Fact } from "../../../report/facts.js";
import { firstInWords } from "../../../shared/words.js";
import { differencesOf } from "./differences.js";

export interface Answer {
  readonly sentence: string;
  /** Key numbers, which are shown as tiles. */
  readonly facts: readonly Fact[];
  readonly notes: readonly string[];
  /** The times of the parts of a round, shown as bars. Only for a run that timed both backends. */
  readonly round?: TimedRound;
}

export function answerFor(record: RunRecord, pinned: RunRecord | undefined): Answer {
  const current = answerAlone(record);
  if (pinned === undefined) return current;
  const before = answerAlone(pinned);
  const pinnedNote = `The pinned run: ${before.sentence}`;
  if (current.round !== undefined) {
    const why = "A run that times both backends is not compared with the pinned run.";
    return { ...current, notes: [why, pinnedNote, ...current.notes] };
  }
  const pair = pairOf(record, pinned);
  if (isComparable(pair)) return answerOf(pair);
  const differences = differencesOf(pair);
  const names = firstInWords(differences.map(({ name }) => name));
  const listed = differences.map(({ name, values }) => `${name}: ${values.join(" → ")}`);
  const tilesOf = ({ facts }: Answer, of: string): Fact[] =>
    facts.slice(0, FACTS_MAX / 2).map((fact) => ({ ...fact, of }));
  return {
    sentence: `The runs are not comparable: ${names === "" ? "they share no measure" : `they differ in ${names}`}.`,
    facts: [...tilesOf(before, "the pinned run"), ...tilesOf(current, "this run")],
    notes: [
      ...(names === "" ? [] : [`From the pinned run to this one, ${listed.join("; ")}.`]),
      [pinnedNote, ...before.notes].join(" "),
      [`This run: ${current.sentence}`, ...current.notes].join(" "),
    ],
  };
}

function answerAlone(record: RunRecord): Answer {
  const [run] = prepareRuns([record]);
  const round = timedRoundOf(run!);
  if (round === undefined || speedupOf(run!) === null) return answerOf([run!]);
  const { sentence, notes } = speedupAnswer(run!);
  // Omit the fact tiles, because the bars show the same numbers.
  return {
    sentence,
    facts: [],
    notes: [...caveatsOf([run!]), timesSentence(round), ...notes],
    round,
  };
}

function pairOf(record: RunRecord, pinned: RunRecord): [pinned: Run, current: Run] {
  return prepareRuns([withoutBaseline(pinned), withoutBaseline(record)]) as [Run, Run];
}

/**
 * Whether one run may be called better. Within one model every difference follows from the reader's changes, and the
 * headline names it. Another model brings defaults of its own, so then nothing else may differ.
 */
function isComparable(pair: readonly [Run, Run]): boolean {
  const a = pair[0].record.scenario;
  const b = pair[1].record.scenario;
  const isOneModel = a.protocol === b.protocol && a.title === b.title;
  return (isOneModel || differencesOf(pair).length === 0) && pairsAnswer(pair) !== undefined;
}

/** Drops the baseline (`against`) that a built-in scenario may name, because here the pinned run is the baseline. */
function withoutBaseline(record: RunRecord): RunRecord {
  const { against: _, ...scenario } = record.scenario;
  return { ...record, scenario };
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
  /** The time ranges of injected faults, which the chart shades. */
  readonly faults: readonly Shade[];
}

/** Something to plot over time. `curveOf` is applied to both the current and the pinned run. */
interface Quantity {
  readonly title: string;
  readonly isShare: boolean;
  readonly curveOf: (record: RunRecord) => Curve;
}

const CRASH_AWARENESS: Quantity = {
  title: "Nodes that know of the crash",
  isShare: true,
  curveOf: (record) => seriesCurve(plottedTrials(record), "awareShare"),
};

const INFORMED_NODES: Quantity = {
  title: "Nodes informed",
  isShare: true,
  // The default series is the share of informed nodes.
  curveOf: (record) => seriesCurve(plottedTrials(record)),
};

/** Picks the first curve that applies: crash awareness, informed nodes, traffic, then any measure that varies. */
export function curvesFor(record: RunRecord, pinned: RunRecord | undefined): Curves {
  const showsPinned = pinned !== undefined && isComparable(pairOf(record, pinned));
  const [run] = prepareRuns([record]);
  const plot = ({ title, isShare, curveOf }: Quantity): Curves => ({
    title,
    isShare,
    own: curveOf(record),
    pinned: showsPinned ? curveOf(pinned) : undefined,
    faults: faultsOf(record.scenario),
  });

  const awareness = plot(CRASH_AWARENESS);
  // `answerNames` lists the measures by which the run is judged. "allKnow" is the time until all nodes know of a crash.
  if (risesAboveZero(awareness) && answerNames(run!).includes("allKnow")) return awareness;

  const informed = plot(INFORMED_NODES);
  if (!spreadsNothing(run!) && informed.own.points.length > 0) return informed;

  const traffic = plot(trafficQuantity(record));
  if (risesAboveZero(traffic)) return traffic;

  return measureQuantities(record).map(plot).find(varies) ?? traffic;
}

function trafficQuantity(record: RunRecord): Quantity {
  const perSecond = record.scenario.clock.kind === "event";
  return {
    title: `Messages per node per ${perSecond ? "second" : "round"}`,
    isShare: false,
    curveOf: (each) => trafficCurve(plottedTrials(each), { nodes: each.scenario.nodes, perSecond }),
  };
}

/** One quantity for each measure that the run recorded over time. */
function measureQuantities(record: RunRecord): Quantity[] {
  const names = Object.keys(plottedTrials(record)[0]?.series.measures ?? {});
  return names.map((name) => ({
    title: measureTitle(record, name),
    isShare: false,
    curveOf: (each) => seriesCurve(plottedTrials(each), name),
  }));
}

/** The label from the record's definition of the measure, or the bare name if it has no definition. */
function measureTitle(record: RunRecord, name: string): string {
  if (!Object.hasOwn(record.measures ?? {}, name)) return name;
  const definition = definitionOf(record, name);
  return headOf(definition);
}

/** A record has one set of trials per variant of the run, such as a backend. Only the first variant is plotted. */
function plottedTrials({ arms: variants }: RunRecord) {
  return variants[0]!.trials.slice(0, CURVE_TRIALS_MAX);
}

function risesAboveZero({ own }: Curves): boolean {
  return own.points.some(([, y]) => y > 0);
}

function varies({ own }: Curves): boolean {
  return new Set(own.points.map(([, y]) => y)).size > 1;
}
