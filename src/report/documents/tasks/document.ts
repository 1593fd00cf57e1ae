/**
 * The report for `hearsay bench FILE`: each task's time, the fastest task, and warnings. A task is one benchmarked
 * function, and its `title` names its group. Each row of the record times a group's first task (`base`) against
 * another (`head`), in one or more rounds.
 */
import type { TimingOptions } from "../../../records/timing/ending.js";
import { FIRST_TASK } from "../../../records/timing/estimate.js";
import { causeOfFlaw } from "../../../records/timing/flaws.js";
import type { TimingRecord } from "../../../records/timing/record.js";
import { isPinned } from "../../../records/timing/round-evidence.js";
import { logAxis } from "../../chart-axes.js";
import { withTable } from "../../chart-table.js";
import type { ChartWithTable, DotsModel } from "../../chart.js";
import { charts, folded, section, table, text, type ReportContent } from "../../content.js";
import type { Fact } from "../../facts.js";
import { formatValue, plural } from "../../format.js";
import { tableOf, type Table } from "../../table.js";
import { casesOf } from "../timing/cases.js";
import { pairedContent } from "../timing/document.js";
import { csvOf, familiesOf } from "../timing/figures.js";
import { digestLines } from "../timing/remarks.js";
import { factsTable } from "../timing/tables.js";
import { busyRowNotes } from "../../busy.js";
import { comparisonsOf, type Comparison } from "./comparisons.js";
import { conditionTexts } from "./conditions.js";
import { rateCells } from "./rates.js";
import { sizeCharts, sizedTasks } from "./sizes.js";
import {
  isCredible,
  isOneProcess,
  isTimed,
  tasksOf,
  timeText,
  type Task,
  type TimedTask,
} from "./times.js";
import { taskWarnings } from "./warnings.js";
import { INTERVAL } from "../../legend.js";

/** Chooses the report for timing records: a list of tasks for `hearsay bench FILE`, otherwise head against base. */
export function timingContent(
  records: readonly TimingRecord[],
  options: TimingOptions = {},
): ReportContent {
  return (isOfTasks(records) ? tasksContent : pairedContent)(records, options);
}

/** Whether this is a single record of `hearsay bench FILE`, and recent enough to name its tasks. */
export function isOfTasks(records: readonly TimingRecord[]): boolean {
  const [first, ...others] = records;
  // Such a record compares no commits. Its `commits` hold the marker FIRST_TASK as base, and the suite's name as head.
  const isTaskRecord = first?.header.commits.base === FIRST_TASK && others.length === 0;
  return isTaskRecord && first.rows.every(({ tasks }) => tasks !== undefined);
}

export function tasksContent(
  records: readonly TimingRecord[],
  options: TimingOptions = {},
): ReportContent {
  const { header, rows } = records[0]!;
  const tasks = tasksOf(rows);
  const timed = tasks.filter(isTimed);
  const sized = sizedTasks(timed);
  const comparisons = comparisonsOf(timed, sized);
  const problems = tasks.flatMap(({ title, name, problem }) =>
    problem === null ? [] : [`${title} > ${name}: ${problem}`],
  );
  const comparesBuilds = false;
  const warnings = taskWarnings(rows, comparesBuilds);
  const isPartial = header.status === "partial";
  const [chart, ...more] = [...sizeCharts(sized), ...timesChart(timed)];
  const fastest = tableOf(
    "The fastest task in each group compared with the others, with 95 % confidence intervals",
    comparisons,
    [
      ["Group", ({ title }) => title],
      ["Comparison", ({ sentence }) => sentence, "text"],
    ],
  );
  return {
    kind: "measure",
    question: options.title ?? `How fast are the tasks in ${header.commits.head}?`,
    answer: answerOf(tasks, comparisons),
    facts: factsOf(timed, comparisons),
    notes: [...problems, ...busyRowNotes(rows), ...warnings.map((line) => `Warning: ${line}`)],
    // After a single round, show the status prominently: it warns that the intervals are too narrow.
    aside: rows.some(({ rounds }) => rounds.length > 1) ? [] : statusOf(records[0]!),
    goals: [],
    state: problems.length > 0 ? "wrong" : isPartial ? "partial" : "fine",
    status: statusOf(records[0]!),
    origins: [header],
    chart,
    sections: [
      ...section("tasks", ["Tasks", "All tasks"], [...table(timesTable(tasks)), ...table(fastest)]),
      ...section("charts", ["Charts", "More charts"], charts("wide", more)),
      ...section(
        "method",
        ["Method", "Machine and method"],
        [text(METHOD, "lead"), folded("Settings and machine", table(factsTable(records)))],
      ),
    ],
    // With only two tasks, the headline already gives the comparison.
    terminal: () => table(terminalTable(tasks, tasks.length === 2 ? [] : comparisons)),
    tables: [["All tasks", timesTable(tasks)]],
    // The page's script expects this element, even if it is empty.
    data: { records: [] },
    client: "client",
    records,
    csv: () => csvOf(records),
    cases: () => casesOf(records, options),
    families: () => familiesOf(records),
  };
}

const METHOD =
  "Each task was interleaved with the first task in its group, in blocks of many calls. The first task's time is the median of its blocks. Every other task's time is derived from its ratio to the first, because paired ratios are more precise than absolute times.";

function answerOf(tasks: readonly Task[], comparisons: readonly Comparison[]): string {
  const timed = tasks.filter(isTimed);
  const problemCount = tasks.filter(({ problem }) => problem !== null).length;
  if (problemCount > 0)
    return `${problemCount} of ${plural(tasks.length, "task")} failed or gave different results.`;
  if (timed.length === 0) return "Nothing was timed.";
  if (comparisons.length === 1 && timed.length === 2) return `${comparisons[0]!.headline}.`;
  const [flawed, ...more] = tasks.filter(({ flaw }) => flaw !== undefined);
  if (flawed !== undefined) {
    const others =
      more.length === 0 ? "" : ` See the warnings for ${plural(more.length, "more task")}.`;
    const state = isTimed(flawed) ? "misleading" : "left out";
    return `The time of ${flawed.name} is ${state}: ${causeOfFlaw(flawed.flaw!)}.${others}`;
  }
  const implausiblyFast = timed.filter((task) => !isCredible(task));
  if (implausiblyFast.length > 0) {
    // `isEmpty`: as fast as an empty function. If each call was timed alone, that is the cost of reading the clock.
    const isClockTooSlow = implausiblyFast.every(
      ({ isEmpty, isTimedAlone }) => isEmpty && isTimedAlone,
    );
    const tooFastTo = isClockTooSlow ? "be timed one call at a time" : "have done the work";
    return `${implausiblyFast.length} of ${plural(timed.length, "task")} ran too fast to ${tooFastTo}.`;
  }
  const times = timed.map(({ time }) => time.ns).sort((a, b) => a - b);
  const [least, most] = [times[0], times.at(-1)].map((ns) => timeText(ns));
  if (timed.length === 1) return `${timed[0]!.name} takes ${least} per call.`;
  return `${timed.length} tasks take ${least} to ${most} per call.`;
}

/** The key figures: the fastest and the slowest task, with their ratio if there are only two. */
function factsOf(timed: readonly TimedTask[], comparisons: readonly Comparison[]): Fact[] {
  const sorted = timed.filter(isCredible).sort((a, b) => a.time.ns - b.time.ns);
  if (sorted.length === 0) return [];
  const isOneGroup = timed.every(({ title }) => title === timed[0]!.title);
  const factOf = (note: string, { title, name, time }: TimedTask): Fact => ({
    name: isOneGroup ? name : `${title} > ${name}`,
    unit: "ns",
    value: time.ns,
    ci95: Number.isFinite(time.reach) ? intervalOf(time) : undefined,
    note,
  });
  if (sorted.length === 1) {
    const value = callsPerSecond(sorted[0]!.time.ns);
    const calls: Fact = { name: "Calls per second", unit: "count", value };
    return [factOf("time per call", sorted[0]!), calls];
  }
  return [
    ...(isOneGroup && comparisons.length === 1 ? [comparisons[0]!.fact] : []),
    factOf("the fastest task", sorted[0]!),
    factOf("the slowest task", sorted.at(-1)!),
  ];
}

/** A time's 95 % confidence interval. `reach` is its half-width on a log scale. */
function intervalOf({ ns, reach }: TimedTask["time"]): [low: number, high: number] {
  return [ns / Math.exp(reach), ns * Math.exp(reach)];
}

const callsPerSecond = (ns: number): number => Number((1e9 / ns).toPrecision(3));

/** Sentences on how the tasks were timed. */
function statusOf({ header, rows }: TimingRecord): string[] {
  const lines: string[] = [];
  if (header.status === "partial") lines.push("Interrupted: some tasks or rounds are missing.");

  const rounds = Math.max(0, ...rows.map((row) => row.rounds.length));
  if (rounds === 1) {
    lines.push(
      isOneProcess(rows)
        ? "One process is not enough for a verdict: the intervals are too narrow, and tasks affect each other's compiled code."
        : "One round is not enough for a verdict: the intervals are too narrow.",
    );
  }
  if (rounds > 1) lines.push(`${rounds} rounds, each in fresh processes.`);

  const loaders = [...new Set(rows.map(({ tasks }) => tasks!.head.loader))].join(" and ");
  if (loaders !== "") lines.push(`Loaded by ${loaders}.`);

  // The values of NODE_ENV, and whether the processes were pinned to a CPU.
  const nodeEnvs = rows.flatMap(({ tasks }) => [tasks!.base.nodeEnv, tasks!.head.nodeEnv]);
  lines.push(...conditionTexts(nodeEnvs, isPinned(rows)));

  // Note pairs of tasks whose results could not be compared. A task that is alone is paired with itself, so skip it.
  const rowsOfTwoTasks = rows.filter(({ tasks }) => tasks!.base.name !== tasks!.head.name);
  lines.push(...digestLines(rowsOfTwoTasks));
  return lines;
}

/** A column is [title, cell, kind, title in the terminal]. The terminal omits a column without the last entry. */
function timesTable(tasks: readonly Task[]): Table {
  const timeCell = (cell: (time: TimedTask["time"]) => string) => (task: Task) =>
    task.time === null ? "–" : cell(task.time);
  const rates = rateCells(tasks, (task) => task.time?.ns);
  const calls = timeCell(({ ns }) => formatValue(callsPerSecond(ns), "count"));
  const bytes = timeCell(({ allocated }) =>
    formatValue(allocated && Math.round(allocated), "bytes"),
  );
  return tableOf(
    "Time per call, its 95 % confidence interval, and bytes allocated per call",
    tasks,
    [
      ["Group", ({ title }) => title, "text", { title: "", isHeading: true }],
      ["Task", ({ name }) => name, "text", "task"],
      ["Time", timeCell(({ ns }) => timeText(ns)), "figure", "time"],
      ["Interval", timeCell(({ reach }) => reachText(reach)), "figure", "95 %"],
      // Calls per second and throughput do not both fit in 80 columns.
      ["Calls per second", calls, "figure", rates.length === 0 ? "calls/s" : undefined],
      ...rates,
      ["Allocated", bytes, "figure", "allocated"],
    ],
  );
}

/**
 * Formats an interval as ±percent or, if it is too wide to be symmetric, as a ×÷ factor.
 * @param reach the interval's half-width on a log scale
 */
function reachText(reach: number): string {
  if (reach > Math.log(1.5))
    return `×÷${formatValue(Number(Math.exp(reach).toPrecision(2)), "number")}`;
  return `±${(100 * Math.expm1(reach)).toFixed(1)} %`;
}

/** The longest name that still fits in 80 columns next to the widest figures. */
const NAME_MAX = 32;
/** The position of the task's name in `timesTable`. The group comes before it, and the figures after it. */
const NAME_COLUMN = 1;

/** The comparisons of a group follow its tasks, as rows without figures. A long name has a line of its own. */
function terminalTable(tasks: readonly Task[], comparisons: readonly Comparison[]): Table {
  const whole = timesTable(tasks);
  const textRow = (title: string, line: string): string[] => [
    title,
    line,
    ...whole.columns.slice(NAME_COLUMN + 1).map(() => "–"),
  ];
  const rows = whole.rows.flatMap((row, at) => {
    const { title, name, time } = tasks[at]!;
    const isLastOfGroup = tasks[at + 1]?.title !== title;
    const groupComparisons = isLastOfGroup ? comparisons.filter((one) => one.title === title) : [];
    const taskRows =
      name.length > NAME_MAX ? [textRow(title, name), row.with(NAME_COLUMN, "")] : [row];
    return [
      ...(time === null ? [textRow(title, `${name}: not timed`)] : taskRows),
      ...groupComparisons.map(({ sentence }) => textRow(title, `→ ${sentence}`)),
    ];
  });
  return { ...whole, rows };
}

function timesChart(tasks: readonly TimedTask[]): ChartWithTable[] {
  if (tasks.length === 0) return [];
  const isOneGroup = tasks.every(({ title }) => title === tasks[0]!.title);
  const values = tasks.map(({ time }) => [time.ns, ...intervalOf(time)] as const);
  const model: DotsModel = {
    id: "task-times",
    kind: "dots",
    range: INTERVAL,
    title: "Time per call",
    summary: "Whiskers are 95 % confidence intervals. Further left is faster.",
    x: logAxis("time per call", "nanoseconds", values.flat()),
    rows: tasks.map(({ title, name }) => (isOneGroup ? name : `${title} > ${name}`)),
    series: [{ label: "time", style: 0, values }],
  };
  return [withTable(model, "Task")];
}
