/**
 * The history report: which benchmarks changed, at which commit, and the trend of each. A trend has three kinds of
 * data, each with a "point" per measurement of a commit:
 * - `series`: times relative to a fixed reference build.
 * - `figures` for which `isWork` holds: counted work, that is, how many instructions a benchmark executes.
 * - the other `figures`: exact values, such as file sizes.
 *
 * A lasting change in time is a "step change", stored in a series' `breaks`. One that only the latest point shows is
 * "unconfirmed". The `size` of either is ln(new time / old time).
 */
import type { HistoryEntry } from "../../../records/history/findings.js";
import { CHART_ROWS_MAX } from "../../chart.js";
import { commandText } from "../../command-text.js";
import {
  charts,
  folded,
  section,
  table,
  text,
  type Block,
  type PageContent,
  type Section,
} from "../../content.js";
import { FACTS_MAX, type Fact } from "../../facts.js";
import { formatValue, minuteText, plural, shortCommit } from "../../format.js";
import { tableOf, withShort } from "../../table.js";
import { POINTS_MIN } from "../../../shared/statistics/change-points.js";
import { changeText } from "../timing/rows.js";
import { rangeCell, rangeText, trendChart } from "./chart.js";
import { figureChart, isDigest } from "./figure-chart.js";
import { figuresTable, RECORD_CELLS, rowsTable } from "./tables.js";
import { namedSeries, type NamedSeries, type Trend, type TrendBreak } from "./trend.js";
import { unconfirmedChange } from "./unconfirmed.js";
import { isWork, workAnswer, workCharts, workTable, type TimingOf } from "./work.js";
import { COUNT_LIMITS } from "../timing/work.js";
import { sum } from "../../../shared/statistics/sum.js";

export interface TrendOptions {
  readonly title?: string;
  /** Whether the user selected benchmarks by name. If so, the terminal also lists exact figures that never changed. */
  readonly isChosen?: boolean;
  /** The flags that `hearsay bisect` needs to load the user's suites, given the key of a record. */
  readonly suiteFlags?: (key: string) => readonly string[];
  /** Finds the brief timing that cross-checks a benchmark's counted work at a commit. */
  readonly timingOf?: TimingOf;
}

/** @param entries the history's entries, oldest first */
export function trendContent(
  trend: Trend,
  entries: readonly HistoryEntry[],
  options: TrendOptions = {},
): PageContent {
  // Each is the series of one benchmark's times, with its name for display.
  const timedBenchmarks = namedSeries(trend.series);
  const timeCharts = inChartOrder(timedBenchmarks)
    .slice(0, CHART_ROWS_MAX)
    .map(({ name, series }, index) => trendChart(series, `trend-${index + 1}`, name));
  const work = trend.figures.filter(isWork);
  const countedWorkCharts = workCharts(work);
  const topChart = timeCharts[0] ?? countedWorkCharts[0];
  const hasOnlyWork = timedBenchmarks.length === 0 && work.length > 0;
  const summary = hasOnlyWork ? workAnswer(work, options.timingOf) : timeSummary(timedBenchmarks);
  const notes = [...summary.notes];
  // COUNT_LIMITS is a warning that counted work is not time.
  if (hasOnlyWork) notes.push(COUNT_LIMITS);
  else if (work.length > 0) notes.push(workAnswer(work, options.timingOf).answer);
  const sections = [
    ...section("changes", ["Changes", "Step changes"], changeBlocks(timedBenchmarks, options)),
    ...section("trends", "Trends", charts("narrow", timeCharts.slice(1))),
    ...section("rows", "All benchmarks", table(rowsTable(timedBenchmarks))),
    ...section("work", "Counted work", [
      ...(hasOnlyWork ? [] : [text(COUNT_LIMITS, "lead")]),
      ...table(workTable(work, options.timingOf)),
      ...charts(
        "narrow",
        countedWorkCharts.filter((chart) => chart !== topChart),
      ),
    ]),
    ...figureSection(trend),
    ...section("references", "References", referenceBlocks(trend)),
    ...section("kept", "Records", recordBlocks(entries)),
    ...section("method", "Data and method", methodBlocks(trend)),
  ];
  return {
    kind: "history",
    question: options.title ?? "Which benchmarks became slower, and after which commit?",
    ...summary,
    notes,
    goals: [],
    state: "fine",
    status: statusOf(trend, entries),
    origins: [],
    chart: topChart,
    sections,
    terminal: () => terminalBlocks(trend, options),
    data: { records: [trend], labels: ["trend"] },
    client: "client",
  };
}

const SAME_COMMIT_NOTE =
  "A change between runs of the same commit comes from the machine or its packages, not from the code.";

function terminalBlocks(trend: Trend, options: TrendOptions): Block[] {
  const { series, others: recordsWithoutReference } = trend;
  const figures = trend.figures.filter((each) => !isWork(each));
  const timedBenchmarks = namedSeries(series);
  const changed = figures.filter(({ changes }) => changes.length > 0);
  const hasChangeWithinCommit = changesOf(timedBenchmarks).some(
    ({ change }) => change.lastGood === change.firstBad,
  );
  const unchangedCount = figures.length - changed.length;
  return [
    ...table(rowsTable(timedBenchmarks)),
    ...changeBlocks(timedBenchmarks, options),
    ...(hasChangeWithinCommit ? [text(SAME_COMMIT_NOTE)] : []),
    ...table(workTable(trend.figures.filter(isWork), options.timingOf)),
    ...table(figuresTable(options.isChosen === true ? figures : changed)),
    ...(unchangedCount === 0
      ? []
      : [text(`${plural(unchangedCount, "exact figure")} never changed.`)]),
    ...(recordsWithoutReference === 0
      ? []
      : [text(`${plural(recordsWithoutReference, "record")} not measured against a reference.`)]),
  ];
}

/** A step change with its benchmark. It lies between the commits `change.lastGood` and `change.firstBad`. */
interface Change extends NamedSeries {
  readonly change: TrendBreak;
}

/** The step changes, from the largest slowdown to the largest speed-up. */
function changesOf(timedBenchmarks: readonly NamedSeries[]): readonly Change[] {
  return timedBenchmarks
    .flatMap((each) => each.series.breaks.map((change) => ({ ...each, change })))
    .sort((a, b) => b.change.size - a.change.size);
}

function largestChange({ series }: NamedSeries): number {
  const sizes = [unconfirmedChange(series), ...series.breaks.map(({ size }) => size)];
  return Math.max(...sizes.map(Math.abs));
}

/** The benchmark that the headline names, then the others by the size of their largest change. */
function inChartOrder(timedBenchmarks: readonly NamedSeries[]): NamedSeries[] {
  const headline = (changesOf(timedBenchmarks)[0] ?? unconfirmedChanges(timedBenchmarks)[0])?.name;
  const rank = (each: NamedSeries): number =>
    each.name === headline ? Infinity : largestChange(each);
  return timedBenchmarks
    .filter(({ series }) => series.points.length > 1)
    .sort((a, b) => rank(b) - rank(a));
}

/** @param size ln(new time / old time) */
function timeText(size: number): string {
  return `${formatValue(Math.abs(Math.expm1(size)), "percent")} ${size > 0 ? "more" : "less"} time`;
}

/** The benchmarks whose latest point deviates from the earlier ones, largest slowdown first. */
function unconfirmedChanges(
  timedBenchmarks: readonly NamedSeries[],
): { name: string; size: number }[] {
  return timedBenchmarks
    .map(({ name, series }) => ({ name, size: unconfirmedChange(series) }))
    .filter(({ size }) => size !== 0)
    .sort((a, b) => b.size - a.size);
}

function unconfirmedSentences(timedBenchmarks: readonly NamedSeries[]): string[] {
  return unconfirmedChanges(timedBenchmarks)
    .slice(0, FACTS_MAX)
    .map(({ name, size }) => `Unconfirmed: ${name} takes ${timeText(size)} in the latest commit.`);
}

/** The headline (`answer`), the key figures below it (`facts`), and the notes. */
type Summary = Pick<PageContent, "answer" | "facts" | "notes">;

/** The headline names the first step change, or else an unconfirmed change, or else says that there is none. */
function timeSummary(timedBenchmarks: readonly NamedSeries[]): Summary {
  if (timedBenchmarks.length === 0)
    return { answer: "Nothing has been measured against a reference yet.", notes: [] };
  const changes = changesOf(timedBenchmarks);
  const unconfirmed = unconfirmedSentences(timedBenchmarks);
  // A benchmark is "judged" if it has enough points to show a change.
  const judgedCount = timedBenchmarks.filter(
    ({ series }) => series.points.length >= POINTS_MIN,
  ).length;
  const hints: string[] = [];
  if (judgedCount < timedBenchmarks.length)
    hints.push(`A benchmark needs at least ${POINTS_MIN} points to show a change.`);
  if (unconfirmed.length > 0)
    hints.push(
      "Measure more commits to confirm a change, or compare two commits with hearsay gate.",
    );
  const changeCountFact: Fact = {
    name: "Step changes",
    unit: "count",
    value: judgedCount === 0 ? null : changes.length,
    missing: "cannot tell",
  };
  if (changes.length > 0) {
    const facts = [...changes.slice(0, FACTS_MAX - 1).map(changeFact), changeCountFact];
    return { answer: changeSentence(changes[0]!), facts, notes: [...unconfirmed, ...hints] };
  }
  const judgedFact: Fact = {
    name: "Benchmarks with enough points",
    unit: "count",
    value: judgedCount,
    total: timedBenchmarks.length,
  };
  return {
    answer: unconfirmed[0] ?? noChangeSentence(timedBenchmarks, judgedCount),
    facts: [changeCountFact, judgedFact],
    notes: [...unconfirmed.slice(1), ...hints],
  };
}

function changeFact({ name, change }: Change): Fact {
  return {
    name,
    unit: "change",
    value: Math.expm1(change.size),
    verdict: change.size > 0 ? "worse" : "better",
    note: rangeText(change.lastGood, change.firstBad),
  };
}

function changeSentence({ name, change }: Change): string {
  const { size, lastGood, firstBad } = change;
  const when = lastGood === firstBad ? "without any code change" : `since ${shortCommit(firstBad)}`;
  return `${name} takes ${timeText(size)} ${when}.`;
}

function noChangeSentence(timedBenchmarks: readonly NamedSeries[], judgedCount: number): string {
  if (judgedCount === 0) return "There are too few points to detect a change.";
  let scope = `${judgedCount} benchmarks`;
  if (judgedCount < timedBenchmarks.length)
    scope = `${judgedCount} of ${timedBenchmarks.length} benchmarks`;
  else if (judgedCount === 1) scope = timedBenchmarks[0]!.name;
  return `No change in time was found in ${scope}.`;
}

function statusOf({ references, ...trend }: Trend, entries: readonly HistoryEntry[]): string {
  const series = [...trend.series, ...trend.figures.filter(isWork)];
  const points = sum(series, (each) => each.points.length);
  const last = references.at(-1);
  const against = last === undefined ? "" : `, reference ${shortCommit(last.commit)}`;
  return `${plural(entries.length, "record")}, ${plural(series.length, "benchmark")}, ${plural(points, "point")}${against}.`;
}

function changeBlocks(
  timedBenchmarks: readonly NamedSeries[],
  { suiteFlags = () => [] }: TrendOptions,
): readonly Block[] {
  const changes = tableOf("Step changes, largest slowdown first", changesOf(timedBenchmarks), [
    ["Benchmark", ({ name }) => name],
    ["Change", ({ change }) => changeText(change.size)],
    ["p (Welch)", ({ change }) => (change.p < 1e-4 ? "< 0.0001" : change.p.toFixed(4))],
    ["Where", ({ change }) => rangeCell(change.lastGood, change.firstBad), "text"],
    [
      "Find the commit",
      ({ series, change }) => {
        const firstPointAfter = series.points[change.index]!;
        return bisectCommand(series.row, change, suiteFlags(firstPointAfter.key));
      },
      "text",
    ],
  ]);
  // The terminal shows only these three columns.
  return table(withShort(changes, { Benchmark: "Benchmark", Change: "Change", Where: "Where" }));
}

/**
 * The command that bisects a slowdown. There is none for a speed-up, or within one commit. Benchmark
 * names come from users' files, so `commandText` quotes them for the shell.
 */
function bisectCommand(
  benchmark: string,
  { size, lastGood, firstBad }: TrendBreak,
  suite: readonly string[],
): string {
  if (size <= 0 || lastGood === firstBad) return "–";
  const range = ["--good", shortCommit(lastGood), "--bad", shortCommit(firstBad)];
  return commandText(["bisect", benchmark, ...range, ...suite]);
}

function figureSection(trend: Trend): readonly Section[] {
  const figures = trend.figures.filter((each) => !isWork(each));
  const changed = figures.filter(({ changes }) => changes.length > 0);
  // A digest is a hash of a trial's results, so a chart of its values would mean nothing.
  const plotted = changed.filter((series) => !isDigest(series)).slice(0, CHART_ROWS_MAX);
  return section("figures", "Sizes and behaviour", [
    text(
      `${plural(figures.length, "figure")} tracked, ${changed.length} changed. File sizes and protocol results with a fixed seed are exact, so every difference counts.`,
      "lead",
    ),
    ...charts(
      "narrow",
      plotted.map((series, index) => figureChart(series, `figure-${index + 1}`)),
    ),
    ...table(figuresTable([...changed, ...figures.filter((each) => !changed.includes(each))])),
  ]);
}

function referenceBlocks({ references }: Trend): readonly Block[] {
  return table(
    tableOf("Pinned reference builds; the last one is in use", references, [
      ["Commit", ({ commit }) => shortCommit(commit)],
      ["Since", ({ since }) => minuteText(since)],
    ]),
  );
}

function recordBlocks(entries: readonly HistoryEntry[]): readonly Block[] {
  const records = tableOf("Records, newest first", entries.toReversed(), [
    ...RECORD_CELLS,
    ["Machine", (entry) => entry.class],
  ]);
  return entries.length === 0 ? [] : [folded(plural(entries.length, "record"), table(records))];
}

function methodBlocks({ others: recordsWithoutReference }: Trend): readonly Block[] {
  return [
    { kind: "downloads" },
    text(
      "Each commit was measured in the same session as the pinned reference build, interleaved block by block in fresh processes. A point is the mean log ratio of its rounds with its 95 % interval. A new reference is linked to the old one by a session that measured both. Results from different machine classes are never mixed.",
    ),
    text(
      "Levels are an exact piecewise-constant fit under weighted L1 cost to the last 400 points. A change counts when Welch's test gives p of at most 0.001, both sides have at least three points, and the change exceeds both the benchmark's floor and one and a half standard deviations of the noise.",
    ),
    ...(recordsWithoutReference === 0
      ? []
      : [
          text(
            `${plural(recordsWithoutReference, "record")} not measured against a reference: listed above, but not part of a trend.`,
          ),
        ]),
  ];
}
