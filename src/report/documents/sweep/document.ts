/**
 * The report of a sweep, which runs every combination of the values of its settings. `hearsay tune` writes the same
 * record, with the result of its search in `tune`. One `ReportContent` feeds the page, the terminal and the exports.
 */
import type { SweepRecord } from "../../../records/sweep/record.js";
import { formatCount } from "../../../shared/units.js";
import { firstInWords } from "../../../shared/words.js";
import { panelsOf, type ChartWithTable } from "../../chart.js";
import {
  charts,
  ofRecords,
  section,
  table,
  text,
  type Block,
  type ReportContent,
  type Section,
} from "../../content.js";
import { plural, titleWithSize } from "../../format.js";
import type { JunitCase } from "../../formats/junit.js";
import type { Family } from "../../formats/openmetrics.js";
import { busyNotes } from "../../busy.js";
import type { Table } from "../../table.js";
import { inSentences } from "../run/answer/answer.js";
import { withNodeIncidents } from "../run/answer/node-incidents.js";
import { withRecovery } from "../run/answer/recovery.js";
import { withOverflows } from "../run/answer/overflows.js";
import { costChart, POINTS_MIN } from "../run/charts/plane.js";
import { courseCharts, courseSection } from "../run/questions/over-time.js";
import { answerOf } from "./answer.js";
import {
  combinationsOf,
  contestsOf,
  namesOf,
  rangedOf,
  type Combination,
  type Contest,
} from "./combinations.js";
import { fileListsOf, headlineMeasure, otherDifferences, type FileLists } from "./files.js";
import { parameterCharts } from "./parameter-chart.js";
import { withPrices } from "./price.js";
import { speedCharts, speedTable, timedCombinations } from "./speed.js";
import { resultsTable, sweepCsv } from "./tables.js";
import { designsOf, detailNames, tableNames, tradeOffCharts } from "./trade-off.js";

/** Row limits for the terminal. `hearsay tune` shows only its choice and the runners-up. */
const ROWS_MAX = 40;
const TUNED_ROWS_MAX = 8;

export function sweepContent(
  records: readonly SweepRecord[],
  { title }: { readonly title?: string } = {},
): ReportContent {
  const record = withPrices(records[0]!);
  const all = combinationsOf(record);
  const names = namesOf(record, all);
  const { sentence, facts, notes, judged = [], chosen = [] } = finalAnswer(record, all, names);
  const missed = missedCount(record, all);
  const timed = timedCombinations(all);
  const isAboutSpeed = facts[0]?.measure === "elapsedMs";
  const speedTables = timed.length === 0 ? [] : [speedTable(record, timed)];
  const designs = designsOf(record, all);
  const files = fileListsOf(record, all);
  // Of the answers about files, only that of `filesAnswer` has no key figures.
  const headline = files && facts.length === 0 ? headlineMeasure(files) : undefined;
  const { headlineChart, timingCharts, measureCharts } = pickHeadlineChart({
    timingCharts: speedCharts(timed),
    measureCharts: [
      ...(designs ? tradeOffCharts(designs, chosen, headline) : []),
      ...names.flatMap((name) => parameterCharts(record, all, name, chosen)),
    ],
    isAboutSpeed,
  });
  const rerunBlocks = rerunBlocksOf(record);
  const results = resultsTable(record, all, tableNames(record, all, names));
  const status = statusOf(record, missed);
  const contest = designs ? undefined : contestsOf(rangedOf(record), all)[0];
  // The terminal has the time per trial only if that is what the sweep compares.
  const showsSpeed = record.backend === "both" || (isAboutSpeed && designs === undefined);
  const resultsSection = section(
    "results",
    ["Results", `All ${formatCount(all.length)} combinations`],
    [...rerunBlocks, ...table(results)],
  );
  const sections = [
    ...(designs ? resultsSection : []),
    ...speedSection(speedTables, timingCharts),
    ...courseSection([...courseCharts(all).values()].flat()),
    ...chartSections(measureCharts, frontChart(contest, names, chosen)),
    ...(designs ? [] : resultsSection),
    ...dataSection(record),
  ];
  return {
    ...ofRecords(records, sections),
    ...ledByTable(files, results, sections),
    kind: "sweep",
    question: title ?? questionOf(record),
    answer: sentence,
    facts,
    notes: [...busyNotes(record.tune ? [record.tune] : timed, "combination"), ...notes],
    goals: labelledGoals(judged, all),
    state: record.status === "partial" ? "partial" : missed > 0 ? "missed" : "fine",
    status,
    chart: headlineChart && { ...headlineChart, model: { ...headlineChart.model, id: "answer" } },
    terminal: () => [
      ...terminalResults(record, all, names),
      ...(files ? otherDifferences(files, headline) : []).map((line) => text(line)),
      ...(showsSpeed ? speedTables.flatMap((each) => firstRows(each, ROWS_MAX)) : []),
      ...rerunBlocks,
      ...(status === "" ? [] : [text(status, "lead")]),
    ],
    data: { records },
    csv: () => sweepCsv(record, all, names),
    cases: () => casesOf(record, all),
    families: () => familiesOf(record, all),
  };
}

function dataSection({ scenario }: SweepRecord) {
  return section("data", "Data", [
    text(`Each combination uses seeds starting at ${scenario.seed}.`),
    { kind: "downloads" },
  ]);
}

/** The terminal omits the details of designs, except for a list of files, which is compared in all columns. */
function terminalResults(
  record: SweepRecord,
  all: readonly Combination[],
  names: readonly string[],
): Block[] {
  const designs = designsOf(record, all);
  const details = designs && !fileListsOf(record, all) ? detailNames(designs, names) : [];
  const columns = tableNames(record, all, names).filter((name) => !details.includes(name));
  const rowsMax = record.tune === undefined ? ROWS_MAX : TUNED_ROWS_MAX;
  return firstRows(resultsTable(record, all, columns), rowsMax);
}

/** The page of a sweep over files has its results at the top, instead of in a section. */
function ledByTable(files: FileLists | undefined, results: Table, sections: readonly Section[]) {
  if (files === undefined) return {};
  const caption = `${results.caption}. Clear differences from ${files.lists[0]![0]!.label} are marked`;
  return {
    table: { ...results, caption },
    sections: sections.filter(({ id }) => id !== "results"),
  };
}

/**
 * The headline sentence, its key figures (`facts`) and its notes. `chosen` holds the combinations that it recommends,
 * and `judged` those whose goals the page shows.
 */
function finalAnswer(record: SweepRecord, all: readonly Combination[], names: readonly string[]) {
  const timed = withRecovery(answerOf(record, all, names), all, () => names);
  const answer = withOverflows(timed, all, ({ run }) => [run]);
  // Add what happened to a user's nodes, such as dying of an error. Each combination's `run` records this.
  const withIncidents = withNodeIncidents(answer, all, ({ run }) => [run]);
  return inSentences(withIncidents);
}

/** The number of combinations that fail the sweep by missing a goal. `hearsay tune` expects misses, so it has none. */
function missedCount({ tune }: SweepRecord, all: readonly Combination[]): number {
  return tune === undefined ? all.filter(({ state }) => state === "missed").length : 0;
}

/**
 * Picks the chart that goes with the headline, and returns both lists without it. An answer about speed gets the time
 * per trial, which is the last timing chart. Any other answer gets the chart of the first measure.
 */
function pickHeadlineChart(given: {
  readonly timingCharts: readonly ChartWithTable[];
  readonly measureCharts: readonly ChartWithTable[];
  readonly isAboutSpeed: boolean;
}) {
  const { timingCharts, measureCharts, isAboutSpeed } = given;
  if (isAboutSpeed && timingCharts.length > 0) {
    const headlineChart = timingCharts.at(-1);
    return { headlineChart, timingCharts: timingCharts.slice(0, -1), measureCharts };
  }
  return {
    headlineChart: measureCharts.at(0),
    timingCharts,
    measureCharts: measureCharts.slice(1),
  };
}

/** Empty if nothing is amiss. */
function statusOf({ runs, status }: SweepRecord, missed: number): string {
  if (missed === 0 && status === "complete") return "";
  const missedText = missed > 0 ? `, ${formatCount(missed)} with a missed goal` : "";
  const partialText = status === "partial" ? ". Interrupted: run the same command to resume" : "";
  return `${plural(runs.length, "combination")}${missedText}${partialText}.`;
}

function speedSection(
  tables: readonly Table[],
  timingCharts: readonly ChartWithTable[],
): Section[] {
  const blocks = [...tables.flatMap(table), ...charts("wide", timingCharts)];
  return section("speed", ["Speed", "Time and memory on this machine"], blocks);
}

/** The command that reruns the setting that `hearsay tune` chose, if there is one. */
function rerunBlocksOf({ tune }: SweepRecord): Block[] {
  const repeat = tune?.repeat ?? null;
  if (repeat === null) return [];
  return [text("To run the chosen setting:", "lead"), text(repeat, "command")];
}

/** The goals of the combinations that the answer judges, each with its combination's full label. */
function labelledGoals(judged: readonly Combination[], all: readonly Combination[]) {
  return judged.flatMap(({ run, goals }) => {
    // A judged combination may be a copy whose label omits the values that its group shares. `run` finds the original.
    const { label } = all.find((each) => each.run === run)!;
    return goals.map((goal) => ({ ...goal, at: label }));
  });
}

/** Charts the Pareto front of speed and cost in a contest: a group of combinations under the same conditions. */
function frontChart(
  contest: Contest | undefined,
  names: readonly string[],
  chosen: readonly Combination[],
): ChartWithTable | undefined {
  if (contest === undefined || contest.group.length < POINTS_MIN) return undefined;
  const condition = contest.condition === "" ? "" : `with ${contest.condition}`;
  const plane = { id: "front-of-sweep", names, chosen, condition, hasIntervals: true };
  return costChart(contest.group, plane);
}

/** The chart sections, which precede the results table. */
function chartSections(
  measureCharts: readonly ChartWithTable[],
  front: ChartWithTable | undefined,
): Section[] {
  const layout = measureCharts.some(({ model }) => panelsOf(model).length > 0) ? "wide" : "narrow";
  return [
    ...section("measures", ["Measures", "The other measures"], charts(layout, measureCharts)),
    ...section("front", ["Speed and cost", "Speed against cost"], charts("wide", [front])),
  ];
}

/** The metric families for the OpenMetrics export. */
function familiesOf({ id }: SweepRecord, all: readonly Combination[]): Family[] {
  const samples = all.flatMap(({ label, run }) =>
    Object.entries(run.summary).map(([measure, { mean }]) => ({
      labels: { record: id, combination: label, measure },
      value: mean,
    })),
  );
  return [
    {
      name: "hearsay_sweep_measure",
      help: "Mean of each measure over the trials of a combination.",
      samples,
    },
  ];
}

const JUNIT_RESULTS = {
  met: { outcome: "passed", message: "" },
  missed: { outcome: "failure", message: "a goal is missed" },
  undecided: { outcome: "skipped", message: "a goal is undecided" },
} as const;

function casesOf({ scenario }: SweepRecord, all: readonly Combination[]): JunitCase[] {
  return all.map(({ label, run, state }) => ({
    suite: scenario.protocol,
    name: label,
    seconds: run.elapsedMs / 1000,
    ...JUNIT_RESULTS[state],
  }));
}

function firstRows(results: Table, most: number): Block[] {
  const more = results.rows.length - most;
  const rest = more > 0 ? " See the report for all rows." : "";
  return [
    ...table({ ...results, rows: results.rows.slice(0, most) }),
    text(`${results.caption}.${rest}`, "note"),
  ];
}

/** The report's title: "Push, 1,000 nodes: what does fanout change?" */
function questionOf(record: SweepRecord): string {
  const { settings, runs, scenario } = record;
  const hasOneSize = runs.every(({ nodes }) => nodes === scenario.nodes);
  const title = hasOneSize ? titleWithSize(record.title, scenario.nodes) : record.title;
  // The question names a setting that users choose, if there is one, and not a condition such as loss.
  const choices = rangedOf(record).filter(({ isChoice }) => isChoice);
  const asked = choices.length > 0 ? choices : settings;
  const names = firstInWords(asked.map(({ name }) => name));
  const goals = [...new Set((runs[0]?.goals ?? []).map(({ text: goal }) => goal))];
  if (goals.length === 0 && names === "nodes")
    return `${title}: what changes with the number of nodes?`;
  if (goals.length === 0)
    return `${title}: what ${asked.length > 1 ? "do" : "does"} ${names} change?`;
  return `${title}: which ${names} gives ${firstInWords(goals)}?`;
}
