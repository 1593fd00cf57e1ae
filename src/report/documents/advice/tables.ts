/**
 * The tables and charts of an advice report. `Answers` are the simulated results for one "side": the user's settings,
 * or the settings with the advised change.
 */
import type { AdviceRecord, Answers, Loss } from "../../../records/advice/record.js";
import { formatCount, formatShare } from "../../../shared/units.js";
import { capitalised } from "../../../shared/capital.js";
import { zeroAxis } from "../../chart-axes.js";
import type { ChartWithTable } from "../../chart.js";
import { formatValue } from "../../format.js";
import { tableOf, type Cell, type Table } from "../../table.js";
import { clearPoint, needlessText, riskText } from "./risk.js";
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

/** The series style whose marker is a cross. */
const GOAL_STYLE = 4;
/** An alarm rate of 0 is shown only if at least this many node-hours were simulated. Less would prove nothing. */
const CALM_HOURS_MIN = 1;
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

export function answersTable(record: AdviceRecord): Table {
  const { words, answers } = record;
  const crash = answers.times.flatMap(({ label }, index): Row[] => [
    [`Crash: ${label}`, (each) => crashCell(each, index, "mean")],
    ["… in the slowest trial", (each) => crashCell(each, index, "max")],
  ]);
  const hasAlarmEvidence = sidesOf(record).some(([, side]) =>
    side.alarms.some(
      ({ perHour, hours, nodeHours = hours }) => perHour > 0 || nodeHours >= CALM_HOURS_MIN,
    ),
  );
  // Here `loss` is a packet loss rate, while `lossRows` are about losing a zone or host.
  const alarms = answers.alarms.map(({ loss }, index): Row => {
    const label = index === 0 ? capitalised(words.alarms) : `… with ${formatShare(loss)} loss`;
    return [label, (each) => alarmText(each.alarms[index]!)];
  });
  const rows: Row[] = [
    ...crash,
    ...lossRows(answers),
    ...pauseRows(record),
    ...(hasAlarmEvidence ? alarms : []),
    ["Sent per node", ({ bytesPerNodeSecond }) => rateText(bytesPerNodeSecond)],
  ];
  return sidesTable(`Mean times, measured from the crash of one ${words.victim}`, rows, record);
}

/** The zone or host losses that are not shown in a tile, and any false alarms. */
export function furtherRisksTable(record: AdviceRecord): Table | undefined {
  const { words, answers } = record;
  const alarms = answers.alarms.flatMap(({ loss }, index): Row[] => {
    const label = `${capitalised(words.alarms)} with ${formatShare(loss)} loss`;
    const occurs = sidesOf(record).some(([, side]) => side.alarms[index]!.perHour > 0);
    return occurs ? [[label, (side) => alarmText(side.alarms[index]!)]] : [];
  });
  const rows = [...lossRows(answers).slice(1), ...alarms];
  return rows.length === 0 ? undefined : sidesTable("Further risks", rows, record);
}

function sidesTable(title: string, rows: readonly Row[], record: AdviceRecord): Table {
  return tableOf(title, rows, [
    ["Answer", ([label]) => label],
    ...sidesOf(record).map(([name, side]): Cell<Row> => [name, ([, text]) => text(side)]),
  ]);
}

/** An event that a trial did not see might have happened later, so the cell says "never" only if the cause is known. */
function crashCell(side: Answers, index: number, of: "mean" | "max"): string {
  const { ms } = side.times[index]!;
  return eventText(ms, of, side.trials, noFailoverText(side) === undefined ? UNSEEN : "never");
}

/** @param missing the text where no trial saw the event */
function eventText(ms: Loss["ms"], of: "mean" | "max", trials: number, missing: string): string {
  if (ms.count === 0) return missing;
  const time = timeText(ms[of]);
  return ms.count < trials ? `at least ${time} (${ms.count} of ${trials})` : time;
}

function lossRows({ losses = [] }: Answers): Row[] {
  return losses.map((loss, index): Row => [
    `Loss of ${lostText(loss)}: ${loss.label}`,
    (side) => {
      const { ms, trials, causes } = side.losses?.[index] ?? {};
      if (ms === undefined) return "not simulated";
      return eventText(ms, "mean", trials!, causes!.length > 0 ? "no failover" : UNSEEN);
    },
  ]);
}

function pauseRows({ answers, words }: AdviceRecord): Row[] {
  const longest: Row = [
    `Longest pause without ${words.alarm}`,
    ({ longestPauseMs }) => pauseText(longestPauseMs),
  ];
  if (answers.pause === undefined) return [longest];
  const risk = (side: Answers): string => {
    const point = clearPoint(side);
    if (point !== undefined) return riskText(point);
    // A pause length without trials was proved safe.
    return side.longestPauseMs ? "none" : "";
  };
  const needless: Row = [
    `${capitalised(words.needless!)} per week`,
    (side) => needlessText(side.needless!),
  ];
  return [
    [
      "Safe pause, proved by the timers",
      ({ pause }) => (pause!.safeMs > 0 ? timeText(pause!.safeMs) : "none"),
    ],
    longest,
    ["… its risk", risk],
    ...(answers.needless === undefined ? [] : [needless]),
  ];
}

function alarmText({ perHour, hours, nodeHours }: Answers["alarms"][number]): string {
  if (perHour > 0) return formatValue(perHour, "number");
  return `0 in ${Number((nodeHours ?? hours).toPrecision(2))} ${nodeHours === undefined ? "h" : "node-h"}`;
}

export function growthTable({ growth, answers }: AdviceRecord): Table {
  const title = capitalised(answers.times[0]!.label);
  return tableOf("Your settings in larger clusters", growth, [
    ["Nodes", ({ nodes }) => formatCount(nodes)],
    [title, ({ ms }) => (ms === null ? UNSEEN : timeText(ms))],
    [
      "Pause (alarms)",
      ({ longestPauseMs: ms, pauseTrials, by }) =>
        `${pauseText(ms)}${ms !== null && pauseTrials && by === "trials" ? ` (0 of ${pauseTrials})` : ""}`,
    ],
    ["Sent per node", ({ bytesPerNodeSecond }) => rateText(bytesPerNodeSecond)],
    ["From", ({ by }) => by, "text"],
  ]);
}

/** Charts the times after a crash. Each goal is marked in its measure's row. */
export function timesChart(record: AdviceRecord): ChartWithTable | undefined {
  const { answers, words } = record;
  if (answers.times.every((time) => meanOf(answers, time) === null)) return undefined;
  // A dot is [value, low, high]. A goal has no interval, so all three are its limit.
  const goals = answers.times.map(({ measure }) => {
    const limit = answers.goals.find((goal) => goal.measure === measure)?.limit;
    return limit === undefined ? null : ([limit, limit, limit] as const);
  });
  const series = [
    ...sidesOf(record).map(([label, side], style) => ({
      label,
      style,
      values: side.times.map((time) => {
        const mean = meanOf(side, time);
        return mean === null ? null : ([mean, time.ms.min!, time.ms.max!] as const);
      }),
    })),
    ...(goals.some((goal) => goal !== null)
      ? [{ label: "Goal", style: GOAL_STYLE, values: goals }]
      : []),
  ];
  const rows = answers.times.map(({ label }) => label);
  return {
    model: {
      kind: "dots",
      id: "times",
      title: `Time after one ${words.victim} stops`,
      summary: `Marks are means of ${answers.trials} trials. Lines run from the fastest trial to the slowest.`,
      x: zeroAxis("time", "duration"),
      rows,
      series,
    },
    table: tableOf("Mean, fastest and slowest trial", rows, [
      ["Event", (row) => row],
      ...series.map(({ label, values }): Cell<string> => [
        label,
        (_, index) =>
          [...new Set(values[index] ?? [])].map(timeText).join(", ") ||
          (values === goals ? "" : "not in all trials"),
      ]),
    ]),
  };
}
