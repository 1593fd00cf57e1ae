/**
 * The history report: which benchmarks changed, at which commit, and the trend of each. It shows three kinds of data:
 * times relative to a reference build (`series`), counted steps ("work"), and other exact `figures` such as file sizes.
 * A lasting change in time is a "break" or "step change". One that only the latest point shows is "unconfirmed".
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
  /** The flags that `hearsay bisect` needs to load the user's suites for a record. */
  readonly suiteFlags?: (key: string) => readonly string[];
  readonly timingOf?: TimingOf;
}

/** @param entries the history's entries, oldest first */
export function trendContent(
  trend: Trend,
  entries: readonly HistoryEntry[],
  options: TrendOptions = {},
): PageContent {
  const named = namedSeries(trend.series);
  const timeCharts = inChartOrder(named)
    .slice(0, CHART_ROWS_MAX)
    .map(({ name, series }, index) => trendChart(series, `trend-${index + 1}`, name));
  const work = trend.figures.filter(isWork);
  const countCharts = workCharts(work);
  const topChart = timeCharts[0] ?? countCharts[0];
  const hasOnlyCounts = named.length === 0 && work.length > 0;
  const found = hasOnlyCounts ? workAnswer(work, options.timingOf) : answerOf(named);
  const sections = [
    ...section("changes", ["Changes", "Step changes"], changeBlocks(named, options)),
    ...section("trends", "Trends", charts("narrow", timeCharts.slice(1))),
    ...section("rows", "All benchmarks", table(rowsTable(named))),
    ...section("work", "Counted work", [
      ...(hasOnlyCounts ? [] : [text(COUNT_LIMITS, "lead")]),
      ...table(workTable(work, options.timingOf)),
      ...charts(
        "narrow",
        countCharts.filter((chart) => chart !== topChart),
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
    ...found,
    notes: [
      ...found.notes,
      ...(work.length === 0
        ? []
        : [hasOnlyCounts ? COUNT_LIMITS : workAnswer(work, options.timingOf).answer]),
    ],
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

function terminalBlocks({ series, others, ...trend }: Trend, options: TrendOptions): Block[] {
  const figures = trend.figures.filter((each) => !isWork(each));
  const named = namedSeries(series);
  const changed = figures.filter(({ changes }) => changes.length > 0);
  const hasChangeWithinCommit = changesOf(named).some(
    ({ change }) => change.lastGood === change.firstBad,
  );
  const unchangedCount = figures.length - changed.length;
  return [
    ...table(rowsTable(named)),
    ...changeBlocks(named, options),
    ...(hasChangeWithinCommit ? [text(SAME_COMMIT_NOTE)] : []),
    ...table(workTable(trend.figures.filter(isWork), options.timingOf)),
    ...table(figuresTable(options.isChosen === true ? figures : changed)),
    ...(unchangedCount === 0
      ? []
      : [text(`${plural(unchangedCount, "exact figure")} never changed.`)]),
    ...(others === 0
      ? []
      : [text(`${plural(others, "record")} not measured against a reference.`)]),
  ];
}

interface Change extends NamedSeries {
  readonly change: TrendBreak;
}

/** The step changes, from the largest slowdown to the largest speed-up. */
function changesOf(named: readonly NamedSeries[]): readonly Change[] {
  return named
    .flatMap((each) => each.series.breaks.map((change) => ({ ...each, change })))
    .sort((a, b) => b.change.size - a.change.size);
}

function largestChange({ series }: NamedSeries): number {
  const sizes = [unconfirmedChange(series), ...series.breaks.map(({ size }) => size)];
  return Math.max(...sizes.map(Math.abs));
}

/** The benchmark that the headline names, then the others by the size of their largest change. */
function inChartOrder(named: readonly NamedSeries[]): NamedSeries[] {
  const headline = (changesOf(named)[0] ?? unconfirmedChanges(named)[0])?.name;
  const rank = (each: NamedSeries): number =>
    each.name === headline ? Infinity : largestChange(each);
  return named.filter(({ series }) => series.points.length > 1).sort((a, b) => rank(b) - rank(a));
}

/** @param size ln(new time / old time) */
function timeText(size: number): string {
  return `${formatValue(Math.abs(Math.expm1(size)), "percent")} ${size > 0 ? "more" : "less"} time`;
}

/** The benchmarks whose latest point deviates from the earlier ones, largest slowdown first. */
function unconfirmedChanges(named: readonly NamedSeries[]): { name: string; size: number }[] {
  return named
    .map(({ name, series }) => ({ name, size: unconfirmedChange(series) }))
    .filter(({ size }) => size !== 0)
    .sort((a, b) => b.size - a.size);
}

function unconfirmedSentences(named: readonly NamedSeries[]): string[] {
  return unconfirmedChanges(named)
    .slice(0, FACTS_MAX)
    .map(({ name, size }) => `Unconfirmed: ${name} takes ${timeText(size)} in the latest commit.`);
}

/**
 * The headline names the first step change. Failing that, it names an unconfirmed change, or says that there is none.
 */
function answerOf(named: readonly NamedSeries[]): Pick<PageContent, "answer" | "facts" | "notes"> {
  if (named.length === 0)
    return { answer: "Nothing has been measured against a reference yet.", notes: [] };
  const changes = changesOf(named);
  const judgedCount = named.filter(({ series }) => series.points.length >= POINTS_MIN).length;
  const tooShortCount = named.length - judgedCount;
  const counts: Fact[] = [
    {
      name: "Step changes",
      unit: "count",
      value: judgedCount === 0 ? null : changes.length,
      missing: "cannot tell",
    },
    {
      name: "Benchmarks with enough points",
      unit: "count",
      value: judgedCount,
      total: named.length,
    },
  ];
  const notes =
    tooShortCount === 0
      ? []
      : [`A benchmark needs at least ${POINTS_MIN} points to show a change.`];
  const [first] = changes;
  const unconfirmed = unconfirmedSentences(named);
  if (unconfirmed.length > 0)
    notes.push("Measure more commits to confirm a change, or compare two with hearsay gate.");
  // Without a step change, lead with an unconfirmed change, or say how many benchmarks showed none.
  if (first === undefined) {
    const [latest, ...others] = unconfirmed;
    if (latest !== undefined)
      return { answer: latest, facts: counts, notes: [...others, ...notes] };
    const allBenchmarksText = judgedCount === 1 ? named[0]!.name : `${judgedCount} benchmarks`;
    const judgedText =
      tooShortCount > 0 ? `${judgedCount} of ${named.length} benchmarks` : allBenchmarksText;
    const answer =
      judgedCount === 0
        ? "There are too few points to detect a change."
        : `No change in time was found in ${judgedText}.`;
    return { answer, facts: counts, notes };
  }
  // With step changes, the first ones get a tile each, and the last tile counts them all.
  const facts = changes.slice(0, FACTS_MAX - 1).map(({ name, change }): Fact => ({
    name,
    unit: "change",
    value: Math.expm1(change.size),
    verdict: change.size > 0 ? "worse" : "better",
    note: rangeText(change.lastGood, change.firstBad),
  }));
  const { size, lastGood, firstBad } = first.change;
  const when = lastGood === firstBad ? "without any code change" : `since ${shortCommit(firstBad)}`;
  const answer = `${first.name} takes ${timeText(size)} ${when}.`;
  return { answer, facts: [...facts, counts[0]!], notes: [...unconfirmed, ...notes] };
}

function statusOf({ references, ...trend }: Trend, entries: readonly HistoryEntry[]): string {
  const series = [...trend.series, ...trend.figures.filter(isWork)];
  const points = sum(series, (each) => each.points.length);
  const last = references.at(-1);
  const against = last === undefined ? "" : `, reference ${shortCommit(last.commit)}`;
  return `${plural(entries.length, "record")}, ${plural(series.length, "benchmark")}, ${plural(points, "point")}${against}.`;
}

function changeBlocks(
  named: readonly NamedSeries[],
  { suiteFlags = () => [] }: TrendOptions,
): readonly Block[] {
  const changes = tableOf("Step changes, largest slowdown first", changesOf(named), [
    ["Benchmark", ({ name }) => name],
    ["Change", ({ change }) => changeText(change.size)],
    ["p (Welch)", ({ change }) => (change.p < 1e-4 ? "< 0.0001" : change.p.toFixed(4))],
    ["Where", ({ change }) => rangeCell(change.lastGood, change.firstBad), "text"],
    [
      "Find the commit",
      ({ series, change }) =>
        bisectCommand(series.row, change, suiteFlags(series.points[change.index]!.key)),
      "text",
    ],
  ]);
  return table(withShort(changes, { Benchmark: "Benchmark", Change: "Change", Where: "Where" }));
}

/**
 * The command that bisects a slowdown. There is none for a speed-up, or within one commit. Row
 * names come from records and users' benches, so they are quoted for the shell.
 */
function bisectCommand(
  row: string,
  { size, lastGood, firstBad }: TrendBreak,
  suite: readonly string[],
): string {
  if (size <= 0 || lastGood === firstBad) return "–";
  const range = ["--good", shortCommit(lastGood), "--bad", shortCommit(firstBad)];
  return commandText(["bisect", row, ...range, ...suite]);
}

function figureSection(trend: Trend): readonly Section[] {
  const figures = trend.figures.filter((each) => !isWork(each));
  const changed = figures.filter(({ changes }) => changes.length > 0);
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

function methodBlocks({ others }: Trend): readonly Block[] {
  return [
    { kind: "downloads" },
    text(
      "Each commit was measured in the same session as the pinned reference build, interleaved block by block in fresh processes. A point is the mean log ratio of its rounds with its 95 % interval. A session that measured both references links a new one to the old one. Results from different machine classes are never mixed.",
    ),
    text(
      "Levels are an exact piecewise-constant fit under weighted L1 cost to the last 400 points. A change counts when Welch's test gives p of at most 0.001, both sides have at least three points, and it is larger than the benchmark's floor and than one and a half standard deviations of the noise.",
    ),
    ...(others === 0
      ? []
      : [
          text(
            `${plural(others, "record")} not measured against a reference: listed above, but not part of a trend.`,
          ),
        ]),
  ];
}
