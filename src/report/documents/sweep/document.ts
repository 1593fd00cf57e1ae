/**
 * The report of a sweep: parameters as columns, and the cheapest combination that meets the goals.
 */
import type { SweepRecord } from "../../../records/sweep/record.js";
import { formatCount } from "../../../shared/units.js";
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
import { plural } from "../../format.js";
import type { JunitCase } from "../../formats/junit.js";
import type { Family } from "../../formats/openmetrics.js";
import { busyNotes } from "../../speedups.js";
import type { Table } from "../../table.js";
import { inSentences } from "../run/answer/answer.js";
import { withNodeIncidents } from "../run/answer/node-incidents.js";
import { firstInWords } from "../run/answer/certainty.js";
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
import { parameterCharts } from "./parameter-chart.js";
import { speedCharts, speedTable, timedCombinations } from "./speed.js";
import { resultsTable, sweepCsv } from "./tables.js";

/** Row limits for the terminal. `hearsay tune` shows only its choice and the runners-up. */
const ROWS_MAX = 40;
const TUNED_ROWS_MAX = 8;

export function sweepContent(
  records: readonly SweepRecord[],
  { title }: { readonly title?: string } = {},
): ReportContent {
  const record = records[0]!;
  const all = combinationsOf(record);
  const names = namesOf(record, all);
  const answer = inSentences(
    withNodeIncidents(answerOf(record, all, names), all, ({ run }) => [run]),
  );
  const { sentence, facts, notes, judged = [], chosen = [] } = answer;
  const goals = labelledGoals(judged, all);
  const isPartial = record.status === "partial";
  // The page shows only the chosen combination's goals, but a missed goal in any combination causes exit code 1.
  const missed =
    record.tune === undefined ? all.filter(({ state }) => state === "missed").length : 0;
  const timed = timedCombinations(all);
  const speedTables = timed.length === 0 ? [] : [speedTable(record, timed)];
  const timingCharts = speedCharts(timed);
  const moreCharts = names.flatMap((name) => parameterCharts(record, all, name, chosen));
  // Take the headline's chart out of its list: time per trial for an answer about speed, else the first measure.
  const isAboutSpeed = facts[0]?.measure === "elapsedMs";
  const trialTimeChart = isAboutSpeed ? timingCharts.pop() : undefined;
  const chart = trialTimeChart ?? moreCharts.shift();
  const rerunBlocks = repeatBlocks(record);
  const results = resultsTable(record, all, names);
  const status = statusOf(all.length, missed, isPartial);
  const front = frontChart(contestsOf(rangedOf(record), all)[0], names, chosen);
  const sections = [
    ...section(
      "speed",
      ["Speed", "Time and memory on this machine"],
      [...speedTables.flatMap(table), ...charts("wide", timingCharts)],
    ),
    ...courseSection([...courseCharts(all).values()].flat()),
    ...chartSections(moreCharts, front),
    ...section(
      "results",
      ["Results", `All ${formatCount(all.length)} combinations`],
      [...rerunBlocks, ...table(results)],
    ),
    ...section("data", "Data", [
      text(`Each combination uses seeds starting at ${record.scenario.seed}.`),
      { kind: "downloads" },
    ]),
  ];
  return {
    ...ofRecords(records, sections),
    kind: "sweep",
    question: title ?? questionOf(record),
    answer: sentence,
    facts,
    notes: [...busyNotes(timed), ...notes],
    goals,
    state: isPartial ? "partial" : missed > 0 ? "missed" : "fine",
    status,
    chart: chart && { ...chart, model: { ...chart.model, id: "answer" } },
    terminal: () => [
      ...firstRows(results, record.tune === undefined ? ROWS_MAX : TUNED_ROWS_MAX),
      ...speedTables.flatMap((each) => firstRows(each, ROWS_MAX)),
      ...rerunBlocks,
      text(status, "lead"),
    ],
    data: { records },
    csv: () => sweepCsv(record, all, names),
    cases: () => casesOf(record, all),
    families: () => familiesOf(record, all),
  };
}

function statusOf(combinations: number, missed: number, isPartial: boolean): string {
  const missedText = missed > 0 ? `, ${formatCount(missed)} with a missed goal` : "";
  const partialText = isPartial ? ". Interrupted: run the same command to resume" : "";
  return `${plural(combinations, "combination")}${missedText}${partialText}.`;
}

/** The command that reruns the setting that `hearsay tune` chose, if there is one. */
function repeatBlocks({ tune }: SweepRecord): Block[] {
  const repeat = tune?.repeat ?? null;
  if (repeat === null) return [];
  return [text("To run the chosen setting:", "lead"), text(repeat, "command")];
}

/** The goals of the combinations that the answer judges, each with its combination's full label. */
function labelledGoals(judged: readonly Combination[], all: readonly Combination[]) {
  return judged.flatMap(({ run, goals }) => {
    const { label } = all.find((each) => each.run === run)!;
    return goals.map((goal) => ({ ...goal, at: label }));
  });
}

/** Charts the Pareto front of one group of comparable combinations. */
function frontChart(
  contest: Contest | undefined,
  names: readonly string[],
  chosen: readonly Combination[],
): ChartWithTable | undefined {
  if (contest === undefined || contest.group.length < POINTS_MIN) return undefined;
  const condition = contest.condition && `with ${contest.condition}`;
  return costChart(contest.group, { id: "front-of-sweep", names, chosen, condition });
}

/** The chart sections, which precede the results table. */
function chartSections(
  more: readonly ChartWithTable[],
  front: ChartWithTable | undefined,
): Section[] {
  const layout = more.some(({ model }) => panelsOf(model).length > 0) ? "wide" : "narrow";
  return [
    ...section("measures", ["Measures", "The other measures"], charts(layout, more)),
    ...section("front", ["Speed and cost", "Speed against cost"], charts("wide", [front])),
  ];
}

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
      help: "Every measure of a combination, mean over its trials.",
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

function questionOf(record: SweepRecord): string {
  const { settings, runs, scenario } = record;
  const size = `${formatCount(scenario.nodes)} nodes`;
  // The title is the user's text, and may name the size already.
  const shouldOmitSize =
    record.title.includes(size) || runs.some(({ nodes }) => nodes !== scenario.nodes);
  const title = shouldOmitSize ? record.title : `${record.title}, ${size}`;
  // The question names a setting that users choose, if there is one, and not a condition such as loss.
  const choices = rangedOf(record).filter(({ isChoice }) => isChoice);
  const asked = choices.length > 0 ? choices : settings;
  const names = firstInWords(asked.map(({ name }) => name));
  const goals = [...new Set((runs[0]?.goals ?? []).map(({ text: goal }) => goal))];
  if (goals.length === 0)
    return `${title}: what ${asked.length > 1 ? "do" : "does"} ${names} change?`;
  return `${title}: which ${names} gives ${firstInWords(goals)}?`;
}
