/** The history of counted work: each benchmark's step count, and the commits that changed it. */
import { WORK_METRIC, WORK_UNIT } from "../../../records/timing/work.js";
import { CHART_ROWS_MAX, type ChartWithTable } from "../../chart.js";
import type { PageContent } from "../../content.js";
import { changeWords, FACTS_MAX, type Fact } from "../../facts.js";
import { formatValue, plural, shortCommit } from "../../format.js";
import { tableOf, type Table } from "../../table.js";
import { changeText } from "../timing/rows.js";
import { figureChart } from "./figure-chart.js";
import type { FigureSeries } from "./figures.js";

/** How a benchmark changed from one commit to the next. Both `size` and `time` are log ratios, so 0 is no change. */
interface WorkChange {
  readonly name: string;
  readonly series: FigureSeries;
  /** The index of the point after the change. */
  readonly index: number;
  /** ln(steps after the change / steps before it). */
  readonly size: number;
  /** ln(time after the change / time before it), from the two commits' short timings. Null if either is missing. */
  readonly time: number | null;
}

/** A brief timing against the reference build, taken to cross-check a benchmark's step count. */
export interface ShortTiming {
  /** ln(time of the commit / time of the reference). */
  readonly change: number;
  /** Whether the timing disagrees with the step counts. */
  readonly disagrees: boolean;
}

/** @param row the benchmark's name, including the metric */
export type TimingOf = (row: string, commit: string) => ShortTiming | undefined;

/** Two short timings of equal code seldom differ by this much. */
const TIME_CHANGE_MIN = Math.log(1.2);

export function isWork({ unit }: FigureSeries): boolean {
  return unit === WORK_UNIT;
}

/** The commits that changed the step count or just the time, largest increase first. */
function workChanges(
  all: readonly FigureSeries[],
  timingOf: TimingOf = () => undefined,
): WorkChange[] {
  const changes = all.flatMap((series) =>
    series.points.flatMap((after, index): WorkChange[] => {
      const before = series.points[index - 1];
      if (before === undefined) return [];
      const [oldTiming, newTiming] = [before, after].map(({ commit }) =>
        timingOf(series.row, commit),
      );
      // Both timings are log ratios to the reference, so their difference is the log ratio of the two commits.
      const time = oldTiming && newTiming ? newTiming.change - oldTiming.change : null;
      const hasTimeChanged =
        (oldTiming?.disagrees || newTiming?.disagrees) && Math.abs(time ?? 0) > TIME_CHANGE_MIN;
      if (!series.changes.includes(index) && !hasTimeChanged) return [];
      // A count of 0 is taken as 1, so that the logarithm is finite.
      const size = Math.log((after.value || 1) / (before.value || 1));
      const name = series.row.slice(0, -` ${WORK_METRIC}`.length);
      return [{ name, series, index, size, time }];
    }),
  );
  return changes.sort((a, b) => growthOf(b) - growthOf(a));
}

/** Whether time and step count disagree: one changed substantially and the other did not follow. */
function isUnexplained({ size: logSteps, time: logTime }: WorkChange): boolean {
  if (logTime === null) return false;
  // The time changed clearly, but the steps moved less than a quarter as far in that direction.
  if (Math.abs(logTime) > TIME_CHANGE_MIN)
    return Math.sign(logTime) * logSteps < Math.abs(logTime) / 4;
  // Or the steps changed by more than twice the threshold, but the time followed by less than half the threshold.
  return (
    Math.abs(logSteps) > 2 * TIME_CHANGE_MIN && Math.sign(logSteps) * logTime < TIME_CHANGE_MIN / 2
  );
}

/** The log ratio that ranks a change: that of the time if it disagrees with the steps, else that of the steps. */
function growthOf(change: WorkChange): number {
  return isUnexplained(change) ? change.time! : change.size;
}

export function workAnswer(
  all: readonly FigureSeries[],
  timingOf?: TimingOf,
): Pick<PageContent, "answer" | "facts" | "notes"> {
  const changes = workChanges(all, timingOf);
  // Lead with the largest increase or, if nothing increased, with the largest decrease.
  const ranked =
    changes[0] !== undefined && growthOf(changes[0]) > 0 ? changes : changes.toReversed();
  const facts = ranked.slice(0, FACTS_MAX - 1).map((change): Fact => {
    const { name, series, index, size, time } = change;
    const [before, after] = [index - 1, index].map((at) => {
      const { value, commit } = series.points[at]!;
      return { value, of: shortCommit(commit) };
    });
    return {
      name: `Steps of ${name}`,
      unit: "count",
      ...after!,
      before,
      ...(isUnexplained(change)
        ? { verdict: size === 0 ? "same" : "changed", note: `time ${changeText(time)}` }
        : { verdict: size > 0 ? "worse" : "better" }),
    };
  });
  const commits = Math.max(...all.map(({ points }) => points.length));
  const count: Fact = { name: "Changes in counted work", unit: "count", value: changes.length };
  const [first] = ranked;
  if (first === undefined) {
    const answer = `The counted work of ${plural(all.length, "benchmark")} has not changed in ${plural(commits, "commit")}.`;
    return {
      answer,
      facts: [count, { name: "Commits", unit: "count", value: commits }],
      notes: [],
    };
  }
  // A tile's `of` is the commit that made its change.
  const since = `since ${facts[0]!.of}`;
  return { answer: changeSentence(first, since), facts: [...facts, count], notes: [] };
}

function changeSentence(change: WorkChange, since: string): string {
  const { name, size, time } = change;
  const amount = (logRatio: number): string => changeWords(Math.exp(logRatio));
  if (!isUnexplained(change)) return `${name} does ${amount(size)} work ${since}.`;
  return Math.abs(time!) > TIME_CHANGE_MIN
    ? `${name} takes ${amount(time!)} time ${since}, which its counted work does not explain.`
    : `${name} does ${amount(size)} work ${since}, in about the same time.`;
}

export function workTable(all: readonly FigureSeries[], timingOf?: TimingOf): Table {
  const changes = workChanges(all, timingOf);
  const isTimed = changes.some(({ time }) => time !== null);
  return tableOf("Changes in counted work, largest increase first", changes, [
    ["Benchmark", ({ name }) => name, "text", "Benchmark"],
    ["Steps before", ({ series, index }) => formatValue(series.points[index - 1]!.value, "count")],
    [
      "Steps after",
      ({ series, index }) => formatValue(series.points[index]!.value, "count"),
      "figure",
      "Steps",
    ],
    ["Work", ({ size }) => changeText(size), "figure", "Work"],
    isTimed && ["Time", ({ time }) => changeText(time), "figure", "Time"],
    ["Commit", ({ series, index }) => shortCommit(series.points[index]!.commit), "text", "Commit"],
  ]);
}

/** Rows that changed come first. */
export function workCharts(all: readonly FigureSeries[]): readonly ChartWithTable[] {
  return [...new Set([...workChanges(all).map(({ series }) => series), ...all])]
    .filter(({ points }) => points.length > 1)
    .slice(0, CHART_ROWS_MAX)
    .map((series, index) => figureChart(series, `work-${index + 1}`));
}
