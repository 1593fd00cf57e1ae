/**
 * The tables and charts of an advice report.
 *
 * - A "side" is the user's settings, or the settings with the advised change. `Answers` are its simulated results.
 * - The trials crash a node, fail a whole zone or host (`losses`), or "pause" (freeze) a healthy node.
 * - An "alarm" is the system's reaction to a node that it takes for failed.
 * - `words` are the system's own terms: for etcd, the `victim` of a crash is the "leader", an `alarm` "an election".
 */
import type { AdviceRecord, Answers, Growth, Loss } from "../records/record.js";
import { formatCount, formatShare } from "../../../shared/units.js";
import { capitalised } from "../../../shared/capital.js";
import { zeroAxis } from "../../../report/chart-axes.js";
import type { ChartWithTable } from "../../../report/chart.js";
import { formatValue } from "../../../report/format.js";
import { withSigns, tableOf, type ColumnDefinition, type Table } from "../../../report/table.js";
import { longestPauseTrials, needlessText, riskText, twoDigits } from "./risk.js";
import {
  lostText,
  meanOf,
  noFailoverText,
  pauseText,
  placeText,
  rateText,
  sidesOf,
  timeText,
  type FileName,
} from "./words.js";
import { NOT_MODELLED } from "../../../report/measure-words.js";
import { INTERVAL, rangeSign } from "../../../report/legend.js";

/** The series style whose marker is a cross. */
const GOAL_STYLE = 4;
/**
 * An alarm rate of 0 is shown only after this many simulated hours, because less would prove nothing. Where a system
 * counts alarms per node, the hours of all nodes add up (`nodeHours`).
 */
const CALM_HOURS_MIN = 1;
/** The cell for an event that no trial saw. It might have happened after the trials ended. */
const UNSEEN = "not in the trial";

/** The table of the settings that were read, with the origin of each and the model parameter that it sets. */
export function readTable({ read }: AdviceRecord, nameOf: FileName): Table {
  return tableOf(
    `The settings of ${read.system}, and the parameters of ${read.protocol}`,
    read.keys,
    [
      ["Key", ({ key }) => key],
      ["Value", ({ value }) => value, "text"],
      ["From", (row) => (row.from === "file" ? placeText(row, nameOf) : row.from), "text"],
      ["Parameter", ({ parameter }) => parameter, "text"],
    ],
  );
}

/** A row of a table that has one column per side. */
type Row = readonly [label: string, text: (answers: Answers) => string];

/** The main table: every result, for each side. */
export function answersTable(record: AdviceRecord): Table {
  const { words, answers } = record;
  const rows: Row[] = [
    ...crashRows(answers),
    ...lossRows(answers),
    ...pauseRows(record),
    ...(hasAlarmEvidence(record) ? alarmRows(record) : []),
    ["Sent per node", ({ bytesPerNodeSecond }) => rateText(bytesPerNodeSecond)],
  ];
  const caption = `Mean times, measured from the crash of one ${words.victim}`;
  return withSigns([rangeSign(INTERVAL)], sidesTable(caption, rows, record));
}

/** Two rows for each event that follows a crash, such as "a new leader works". */
function crashRows({ times }: Answers): Row[] {
  return times.flatMap(({ label }, index): Row[] => [
    [`Crash: ${label}`, (side) => crashCell(side, index, "mean")],
    ["… in the slowest trial", (side) => crashCell(side, index, "max")],
  ]);
}

/** The alarms in runs without a crash, with a row per rate of packet loss. */
function alarmRows({ words, answers }: AdviceRecord): Row[] {
  return answers.alarms.map(({ loss: packetLoss }, index): Row => {
    const label =
      index === 0 ? capitalised(words.alarms) : `… with ${formatShare(packetLoss)} loss`;
    return [label, (side) => alarmText(side.alarms[index]!)];
  });
}

function hasAlarmEvidence(record: AdviceRecord): boolean {
  return sidesOf(record).some(([, side]) =>
    side.alarms.some(
      ({ perHour, hours, nodeHours }) => perHour > 0 || (nodeHours ?? hours) >= CALM_HOURS_MIN,
    ),
  );
}

/** The risks that the report's key figures omit: zone or host losses after the first, and any false alarms. */
export function furtherRisksTable(record: AdviceRecord): Table | undefined {
  const { words, answers } = record;
  const alarms = answers.alarms.flatMap(({ loss: packetLoss }, index): Row[] => {
    const label = `${capitalised(words.alarms)} with ${formatShare(packetLoss)} loss`;
    const occurs = sidesOf(record).some(([, side]) => side.alarms[index]!.perHour > 0);
    return occurs ? [[label, (side) => alarmText(side.alarms[index]!)]] : [];
  });
  const rows = [...lossRows(answers).slice(1), ...alarms];
  return rows.length === 0 ? undefined : sidesTable("Further risks", rows, record);
}

function sidesTable(title: string, rows: readonly Row[], record: AdviceRecord): Table {
  return tableOf(title, rows, [
    ["Answer", ([label]) => label],
    ...sidesOf(record).map(([name, side]): ColumnDefinition<Row> => [
      name,
      ([, text]) => text(side),
    ]),
  ]);
}

type Statistic = "mean" | "max";

/** The cell says "never" only if a known cause prevented the failover. */
function crashCell(side: Answers, eventIndex: number, statistic: Statistic): string {
  const { ms } = side.times[eventIndex]!;
  const missing = noFailoverText(side) === undefined ? UNSEEN : "never";
  return eventText(ms, statistic, side.trials, missing);
}

/**
 * The time until an event.
 * @param ms summarises the times in the `ms.count` trials that saw the event
 * @param missing the text where no trial saw the event
 */
function eventText(ms: Loss["ms"], statistic: Statistic, trials: number, missing: string): string {
  if (ms.count === 0) return ms.withheld ? NOT_MODELLED : missing;
  const time = timeText(ms[statistic]);
  return ms.count < trials ? `at least ${time} (${ms.count} of ${trials})` : time;
}

function lossRows({ losses = [] }: Answers): Row[] {
  return losses.map((loss, index): Row => [
    `Loss of ${lostText(loss)}: ${loss.label}`,
    (side) => lossCell(side.losses?.[index]),
  ]);
}

function lossCell(loss: Loss | undefined): string {
  if (loss === undefined) return "not simulated";
  const isCauseKnown = loss.causes.length > 0;
  return eventText(loss.ms, "mean", loss.trials, isCauseKnown ? "no failover" : UNSEEN);
}

function pauseRows({ answers, words }: AdviceRecord): Row[] {
  const longest: Row = [
    `Longest pause without ${words.alarm}`,
    ({ longestPauseMs }) => pauseText(longestPauseMs),
  ];
  // Old records lack the details in `pause`.
  if (answers.pause === undefined) return [longest];
  const safe: Row = [
    "Safe pause, proved by the timers",
    ({ pause }) => (pause!.safeMs > 0 ? timeText(pause!.safeMs) : "none"),
  ];
  const risk: Row = ["… its risk", longestPauseRisk];
  // "Needless" alarms are those that the pauses measured in the user's real cluster would raise. They need --stalls.
  if (answers.needless === undefined) return [safe, longest, risk];
  const needless: Row = [
    `${capitalised(words.needless!)} per week`,
    (side) => needlessText(side.needless!),
  ];
  return [safe, longest, risk, needless];
}

/** The risk of an alarm that remains at the longest pause that raised none in the trials. */
function longestPauseRisk(side: Answers): string {
  const trials = longestPauseTrials(side);
  if (trials !== undefined) return riskText(trials);
  // A pause length without trials was proved safe. If the length is 0, or no pause raises an alarm, the cell is empty.
  return side.longestPauseMs ? "none" : "";
}

function alarmText({ perHour, hours, nodeHours }: Answers["alarms"][number]): string {
  if (perHour > 0) return formatValue(perHour, "number");
  const unit = nodeHours === undefined ? "h" : "node-h";
  return `0 in ${twoDigits(nodeHours ?? hours)} ${unit}`;
}

/** A row per cluster size. Its `by` says where the figures come from: "trials", or a "formula" that extrapolates. */
export function growthTable({ growth, answers }: AdviceRecord): Table {
  const title = capitalised(answers.times[0]!.label);
  return tableOf("Your settings in larger clusters", growth, [
    ["Nodes", ({ nodes }) => formatCount(nodes)],
    [title, ({ ms }) => (ms === null ? UNSEEN : timeText(ms))],
    ["Pause (alarms)", growthPauseCell],
    ["Sent per node", ({ bytesPerNodeSecond }) => rateText(bytesPerNodeSecond)],
    ["From", ({ by }) => by, "text"],
  ]);
}

/** The longest pause without an alarm, and its number of trials if it was simulated: "2 s (0 of 20)". */
function growthPauseCell({ longestPauseMs, pauseTrials, by }: Growth): string {
  const length = pauseText(longestPauseMs);
  if (longestPauseMs === null || !pauseTrials || by !== "trials") return length;
  return `${length} (0 of ${pauseTrials})`;
}

/** A mark in the chart of times, with a line from `low` to `high`. */
type Dot = readonly [value: number, low: number, high: number];

/** For each event after a crash: the mean, fastest and slowest trial. Null unless every trial saw the event. */
function timeDots(side: Answers): (Dot | null)[] {
  return side.times.map((time) => {
    const mean = meanOf(side, time);
    return mean === null ? null : [mean, time.ms.min!, time.ms.max!];
  });
}

/** For each event after a crash: the limit of its goal, as a dot without a line. Null if it has no goal. */
function goalDots({ times, goals }: Answers): (Dot | null)[] {
  return times.map(({ measure }) => {
    const limit = goals.find((goal) => goal.measure === measure)?.limit;
    return limit === undefined ? null : [limit, limit, limit];
  });
}

/** Lists the distinct times of a dot, so that a goal's limit appears once. */
function dotCell(dot: Dot | null | undefined, isGoal: boolean): string {
  if (!dot) return isGoal ? "" : "not in all trials";
  return [...new Set(dot)].map(timeText).join(", ");
}

/** Charts the times after a crash, with a row per event. */
export function timesChart(record: AdviceRecord): ChartWithTable | undefined {
  const { answers, words } = record;
  if (answers.times.every((time) => meanOf(answers, time) === null)) return undefined;
  const series = sidesOf(record).map(([label, side], sideIndex) => ({
    label,
    style: sideIndex,
    values: timeDots(side),
  }));
  const goals = goalDots(answers);
  if (goals.some((goal) => goal !== null))
    series.push({ label: "Goal", style: GOAL_STYLE, values: goals });
  const rows = answers.times.map(({ label }) => label);
  return {
    model: {
      kind: "dots",
      range: "range of the trials",
      id: "times",
      title: `Time after one ${words.victim} stops`,
      summary: `Marks are means of ${answers.trials} trials. Lines run from the fastest trial to the slowest.`,
      x: zeroAxis("time", "duration"),
      rows,
      series,
    },
    table: tableOf("Mean, fastest and slowest trial", rows, [
      ["Event", (row) => row],
      ...series.map(({ label, style, values }): ColumnDefinition<string> => [
        label,
        (_, index) => dotCell(values[index], style === GOAL_STYLE),
      ]),
    ]),
  };
}
