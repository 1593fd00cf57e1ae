/**
 * The history report: where each benchmark stands now, and which commits took it there. A trend has three kinds of
 * data, each with a "point" per measurement of a commit: times relative to a fixed reference build (`series`), counted
 * work (the `figures` for which `isWork` holds), and other exact `figures`, such as file sizes.
 */
import type { HistoryEntry } from "../../../records/history/findings.js";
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
import { minuteText, plural, shortCommit } from "../../format.js";
import { tableOf, withShort, type CellText } from "../../table.js";
import { changeText } from "../timing/rows.js";
import { trendChart, type ChartsBySeries } from "./chart.js";
import { dayOf } from "./commit-order.js";
import { figureAnswer, figureChart, isDigest, movedFigures } from "./figure-chart.js";
import { isOutcomeSeries, type FigureSeries } from "./figures.js";
import { findCommand, type SearchOptions } from "./find.js";
import { gapCell, gapSubject, linked, type CommitFacts } from "./gap.js";
import { searchesOf, timeSearch } from "./searches.js";
import { figuresTable, RECORD_CELLS, rowsTable } from "./tables.js";
import { inputNotes, withoutInputChanges } from "./inputs.js";
import { type NamedSeries, inputText, namedSeries, type Trend } from "./trend.js";
import { gapOfBreak } from "./levels.js";
import {
  changesOf,
  inHeadlineOrder,
  isOfRetiredMachine,
  slowdownsOf,
  timeSummary,
  type Change,
  type Summary,
} from "./times.js";
import { isWork, workAnswer, workInOrder, workTable, type TimingOf } from "./work.js";
import { COUNT_LIMITS } from "../timing/work.js";
import { sum } from "../../../shared/statistics/sum.js";

export interface TrendOptions extends SearchOptions, CommitFacts {
  readonly title?: string;
  /** Whether the user selected benchmarks by name. If so, the terminal also lists exact figures that never changed. */
  readonly isChosen?: boolean;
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
  const { timingOf = () => undefined } = options;
  const work = trend.figures.filter(isWork);
  const { figure, ...summary } = summaryOf(...withoutInputChanges(trend, timingOf));
  const [timeCharts, workCharts, figureCharts] = chartsOf(trend, options, timingOf);
  const topFigure = trend.figures.find(
    (each) => each.row === figure?.row && each.unit === figure.unit,
  );
  const topChart =
    (topFigure && figureCharts.get(topFigure)) ??
    [...timeCharts.values(), ...workCharts.values()][0];
  const grid = (all: ChartsBySeries): Block[] =>
    charts(
      "narrow",
      [...all.values()].filter((chart) => chart !== topChart),
    );
  const hasOnlyWork = timedBenchmarks.length === 0 && work.length > 0;
  const sections = [
    ...section("changes", ["Changes", "Step changes"], changeBlocks(trend, options)),
    ...section(
      "rows",
      "All benchmarks",
      table(rowsTable(inHeadlineOrder(timedBenchmarks), timeCharts)),
    ),
    ...section("trends", "Trends", grid(timeCharts)),
    ...section("work", "Counted work", [
      ...(hasOnlyWork ? [] : [text(COUNT_LIMITS, "lead")]),
      ...table(workTable(work, timingOf, trend.inputChanges, options, workCharts)),
      ...grid(workCharts),
    ]),
    ...figureSection(trend, options, figureCharts, grid(figureCharts)),
    ...section("references", "References", referenceBlocks(trend, options)),
    ...section("kept", "Records", recordBlocks(options.isUnpaired ? [] : entries)),
    ...section("method", "Data and method", methodBlocks(trend, options)),
  ];
  return {
    kind: "history",
    question: options.title ?? "Where do the benchmarks stand now, and which commits caused it?",
    ...withLeftOut(
      { ...summary, notes: [...subjectNotes(timedBenchmarks, options), ...summary.notes] },
      trend,
    ),
    areFactsInTable: true,
    goals: [],
    state: "fine",
    status: statusOf(trend, entries),
    origins: [],
    chart: topChart,
    sections,
    terminal: () => terminalBlocks(trend, options),
    data: { records: [forDownload(trend)], labels: ["trend"] },
    client: "client",
  };
}

/** The subject of the commit that the headline blames. */
function subjectNotes(timed: readonly NamedSeries[], options: TrendOptions): string[] {
  const [latest] = slowdownsOf(timed);
  const subject = latest && gapSubject(gapOfBreak(latest.change), options);
  return subject ? [`Commit subject: ${subject}.`] : [];
}

/** The latest points that one chart lists, and that all charts list together, so that a page stays small. */
const DETAILED_POINTS = { min: 5, max: 50, inAll: 2000 };

/** The charts of times, of counted work, and of the other figures that have changed. */
function chartsOf(trend: Trend, facts: CommitFacts, timingOf: TimingOf) {
  const hasLine = ({ points }: { points: readonly unknown[] }): boolean => points.length > 1;
  const times = inHeadlineOrder(namedSeries(trend.series)).filter(({ series }) => hasLine(series));
  const work = workInOrder(trend.figures.filter(isWork), timingOf).filter(hasLine);
  // A digest is a hash of a trial's results, so a chart of its values would mean nothing.
  const figures = trend.figures.filter(
    (each) => !isWork(each) && !isDigest(each) && each.changes.length > 0,
  );
  const { min, max, inAll } = DETAILED_POINTS;
  const share = Math.floor(inAll / (times.length + work.length + figures.length));
  const options = { ...facts, detailedCount: Math.max(min, Math.min(max, share)) };
  const exact = (all: readonly FigureSeries[], kind: string): ChartsBySeries =>
    new Map(all.map((series, at) => [series, figureChart(series, `${kind}-${at + 1}`, options)]));
  const timed: ChartsBySeries = new Map(
    times.map(({ name, series }, at) => [
      series,
      trendChart(series, { id: `trend-${at + 1}`, name }, options),
    ]),
  );
  return [timed, exact(work, "work"), exact(figures, "figure")] as const;
}

/** With more points than this, the download would be most of the page. */
const DOWNLOAD_POINTS_MAX = 5000;

function isTooLarge({ series, figures }: Trend): boolean {
  return sum([...series, ...figures], ({ points }) => points.length) > DOWNLOAD_POINTS_MAX;
}

function forDownload(trend: Trend): object {
  if (!isTooLarge(trend)) return trend;
  const withoutPoints = ({ points: _, ...rest }: { readonly points: unknown }): object => rest;
  const { series, figures } = trend;
  return { ...trend, series: series.map(withoutPoints), figures: figures.map(withoutPoints) };
}

/**
 * Times have the headline, or else counted work, or else the other figures. The rest get a note each.
 * @returns also the `figure` that the headline is about, if any
 */
function summaryOf(
  trend: Trend,
  timingOf: TimingOf,
): Summary & { readonly figure?: FigureSeries | undefined } {
  const times = timeSummary(namedSeries(trend.series));
  const work = trend.figures.filter(isWork);
  const counted = work.length === 0 ? undefined : workAnswer(work, timingOf);
  const others = trend.figures.filter((each) => !isWork(each));
  const figures = figureAnswer(others);
  const withNotes = (summary: Summary, ...more: (string | undefined)[]): Summary => ({
    ...summary,
    notes: [...summary.notes, ...more.filter((note) => note !== undefined)],
  });
  const areTimesSteady =
    trend.series.every(({ change, unconfirmed }) => change === 0 && unconfirmed === 0) &&
    slowdownsOf(namedSeries(trend.series)).length === 0;
  const movedOutcomes = movedFigures(others.filter(isOutcomeSeries));
  const outcomes = movedOutcomes.map((series) => figureAnswer([series])!);
  const hasTimes = trend.series.length > 0;
  if (areTimesSteady && outcomes.length > 0) {
    const notes = [...outcomes.slice(1), ...(hasTimes ? [times.answer, ...times.notes] : [])];
    return {
      ...withNotes({ answer: outcomes[0]!, notes }, counted?.answer),
      figure: movedOutcomes[0],
    };
  }
  if (hasTimes) return withNotes(times, counted?.answer, ...new Set([figures, ...outcomes]));
  // COUNT_LIMITS is a warning that counted work is not time.
  if (counted !== undefined) return withNotes(counted, figures, COUNT_LIMITS);
  if (others.length === 0) return times;
  return {
    answer: figures ?? "No exact figure has changed.",
    notes: [],
    figure: movedFigures(others)[0],
  };
}

function withLeftOut(summary: Summary, trend: Trend): Summary {
  const { leftOut, lacksCommits } = trend;
  const notes = [...summary.notes, ...inputNotes(trend)];
  if (lacksCommits !== undefined) notes.unshift(LACKING_NOTES[lacksCommits]);
  else if (leftOut !== undefined)
    notes.push(
      `Left out ${plural(leftOut.points, "point")} of commits that are not ancestors of ${leftOut.ref}. --ref follows another branch.`,
    );
  return { ...summary, notes };
}

const LACKING_NOTES = {
  shallow:
    'This clone is shallow, so the trend may lack points or their order. Run "git fetch --unshallow".',
  all: "git knows none of the commits here, so they are in the order in which they were measured.",
};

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
  // The headline says all about a single slowdown, so the tables are left with the other benchmarks.
  const [only] = changesOf(timedBenchmarks).length === 1 ? slowdownsOf(timedBenchmarks) : [];
  const listed = timedBenchmarks.filter((each) => each.series !== only?.series);
  return [
    ...table(rowsTable(inHeadlineOrder(listed))),
    ...(only ? [] : changeBlocks(trend, options)),
    ...(hasChangeWithinCommit ? [text(SAME_COMMIT_NOTE)] : []),
    ...table(workTable(trend.figures.filter(isWork), options.timingOf)),
    ...table(figuresTable(options.isChosen === true ? figures : changed, options)),
    ...(unchangedCount === 0
      ? []
      : [text(`${plural(unchangedCount, "exact figure")} never changed.`)]),
    ...(recordsWithoutReference === 0
      ? []
      : [text(`${plural(recordsWithoutReference, "record")} not measured against a reference.`)]),
    ...commandBlocks(trend, options),
  ];
}

function statusOf({ references, ...trend }: Trend, entries: readonly HistoryEntry[]): string {
  const series = [...trend.series, ...trend.figures.filter(isWork)];
  const points = sum(series, (each) => each.points.length);
  const last = references.at(-1);
  const against = last === undefined ? "" : `, reference ${shortCommit(last.commit)}`;
  return `${plural(entries.length, "record")}, ${plural(series.length, "benchmark")}, ${plural(points, "point")}${against}.`;
}

function changeBlocks(
  { series: all, inputChanges = [] }: Trend,
  options: TrendOptions,
): readonly Block[] {
  const steps = changesOf(namedSeries(all));
  const subjectOfStep = ({ change }: Change): string | undefined =>
    gapSubject(gapOfBreak(change), options);
  const changes = tableOf("Step changes, newest first", steps, [
    ["Benchmark", ({ name }) => name],
    ["Change", ({ change }) => changeText(change.size)],
    ["Where", ({ change }) => gapCell(gapOfBreak(change), options), "text"],
    ["Date", ({ series, change }) => dayOf(series.points[change.index]!), "text", "Date"],
    steps.some(({ change }) => change.only) && ["Machine", machineCell, "text", "Machine"],
    ["p", ({ change }) => (change.p < 1e-4 ? "< 0.0001" : change.p.toFixed(4))],
    steps.some(subjectOfStep) && ["Subject", (step) => subjectOfStep(step) ?? "", "text"],
    inputChanges.length > 0 && [
      "Changed input",
      ({ series, change }) => inputText(inputChanges, series.row, change.firstBad),
      "text",
    ],
    !options.isUnpaired && [
      "Find the commit",
      (step) => findCommand(timeSearch(step), options) ?? "–",
      "text",
    ],
  ]);
  return table(withShort(changes, { Benchmark: "Benchmark", Change: "Change", Where: "Where" }));
}

function machineCell(step: Change): CellText {
  const { only } = step.change;
  if (only === undefined) return "all";
  return {
    text: only.on + (isOfRetiredMachine(step) ? " (retired)" : ""),
    detail: `, not ${only.notOn}`,
  };
}

/** For the terminal: the commands of the first steps. */
function commandBlocks(trend: Trend, options: TrendOptions): Block[] {
  const searches = searchesOf(trend, options.timingOf);
  const commands = [...new Set(searches.flatMap((search) => findCommand(search, options) ?? []))];
  const lines = commands.slice(0, COMMANDS_MAX).map((command) => text(command, "command"));
  return lines.length === 0 ? [] : [text("To find the commit of a step:"), ...lines];
}

/** The page has the commands of all step changes. */
const COMMANDS_MAX = 3;

function figureSection(
  trend: Trend,
  options: TrendOptions,
  figureCharts: ChartsBySeries,
  grid: readonly Block[],
): readonly Section[] {
  const figures = trend.figures.filter((each) => !isWork(each));
  const changed = figures.filter(({ changes }) => changes.length > 0);
  const hasOutcomes = figures.some(isOutcomeSeries);
  const outcomeNote = hasOutcomes
    ? " The outcomes of a scenario are means over seeds, and count from 5 %."
    : "";
  return section("figures", hasOutcomes ? "Outcomes and sizes" : "Sizes and behaviour", [
    text(
      `${plural(figures.length, "figure")} tracked, ${changed.length} changed. File sizes and protocol results with a fixed seed are exact, so every difference counts.${outcomeNote}`,
      "lead",
    ),
    ...grid,
    ...table(
      figuresTable(
        [...changed, ...figures.filter((each) => !changed.includes(each))],
        options,
        figureCharts,
      ),
    ),
  ]);
}

function referenceBlocks({ references }: Trend, options: TrendOptions): readonly Block[] {
  return table(
    tableOf("Pinned reference builds; the last one is in use", references, [
      ["Commit", ({ commit }) => linked(shortCommit(commit), options, commit)],
      ["Since", ({ since }) => minuteText(since)],
    ]),
  );
}

function recordBlocks(entries: readonly HistoryEntry[]): readonly Block[] {
  const { max } = DETAILED_POINTS;
  const caption = entries.length > max ? `The latest ${max}` : "Records";
  const records = tableOf(`${caption}, newest first`, entries.slice(-max).reverse(), [
    ...RECORD_CELLS,
    ["Machine", (entry) => entry.class],
  ]);
  return entries.length === 0 ? [] : [folded(plural(entries.length, "record"), table(records))];
}

function methodBlocks(trend: Trend, { isUnpaired }: TrendOptions): readonly Block[] {
  const { others: recordsWithoutReference } = trend;
  return [
    { kind: "downloads" },
    ...(isTooLarge(trend)
      ? [text("The download has levels and steps. --json adds all points.")]
      : []),
    text(
      isUnpaired
        ? "A point is the median time of one commit's runs, relative to the first level. A rate is shown as the time of one operation."
        : "Each commit was measured in the same session as the pinned reference build, interleaved block by block in fresh processes. A point is the mean log ratio of its rounds with its 95 % interval. A new reference is linked to the old one by the level at its commit. All machines share a series, because each point is a ratio from one machine.",
    ),
    text(
      "Levels are a weighted least-squares fit to all points, flat or with a steady slope. A point's weight comes from its own interval and from the variation between runs. A level needs three points, and a change must exceed both the benchmark's floor and one and a half standard deviations of the noise. The time beside a change is that change applied to the reference's time in the latest five records.",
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
