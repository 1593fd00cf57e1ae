/** The tables and charts of an advice. */
import type { AdviceRecord, Answers } from "../../../records/advice/record.js";
import { formatCount, formatShare } from "../../../shared/units.js";
import { capitalised } from "../../../shared/capital.js";
import type { ChartWithTable } from "../../chart.js";
import { formatValue } from "../../format.js";
import { tableOf, type Cell, type Table } from "../../table.js";
import { meanOf, pauseText, placeText, rateText, timeText, type FileName } from "./words.js";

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

/** The user's settings, and those with the change. */
export function sidesOf({
  answers,
  change,
}: AdviceRecord): (readonly [name: string, answers: Answers])[] {
  return [
    ["Your settings", answers],
    ...(change === null ? [] : [["With the change", change.answers] as const]),
  ];
}

type Row = readonly [label: string, text: (answers: Answers) => string];

export function answersTable(record: AdviceRecord): Table {
  const { words, answers } = record;
  const crash = answers.times.flatMap(({ label }, index): Row[] => [
    [`Crash: ${label}`, (each) => timeText(meanOf(each, each.times[index]!))],
    [
      `… in the slowest of ${answers.trials} trials`,
      ({ times, trials }) =>
        timeText(times[index]!.ms.count < trials ? null : times[index]!.ms.max),
    ],
  ]);
  const alarms = answers.alarms.map(({ loss }, index): Row => {
    const label = index === 0 ? capitalised(words.alarms) : `… with ${formatShare(loss)} loss`;
    return [label, (each) => alarmText(each.alarms[index]!)];
  });
  const rows: Row[] = [
    ...crash,
    [`Longest pause without ${words.alarm}`, ({ longestPauseMs }) => pauseText(longestPauseMs)],
    ...alarms,
    ["A node sends", ({ bytesPerNodeSecond }) => rateText(bytesPerNodeSecond)],
  ];
  return tableOf(`Times are means from the crash of one ${words.victim}`, rows, [
    ["Answer", ([label]) => label],
    ...sidesOf(record).map(([name, side]): Cell<Row> => [name, ([, text]) => text(side)]),
  ]);
}

function alarmText({ perHour, hours }: Answers["alarms"][number]): string {
  return perHour > 0
    ? formatValue(perHour, "number")
    : `0 in ${formatValue(Math.max(1, Math.round(hours * 60)), "count")} min`;
}

export function growthTable({ growth, answers }: AdviceRecord): Table {
  const title = capitalised(answers.times[0]!.label);
  return tableOf("Your settings in larger clusters", growth, [
    ["Nodes", ({ nodes }) => formatCount(nodes)],
    [title, ({ ms }) => timeText(ms)],
    ["Longest pause", ({ longestPauseMs }) => pauseText(longestPauseMs)],
    ["A node sends", ({ bytesPerNodeSecond }) => rateText(bytesPerNodeSecond)],
    ["From", ({ by }) => by, "text"],
  ]);
}

export function timesChart(record: AdviceRecord): ChartWithTable | undefined {
  const { answers, words } = record;
  if (answers.times.every(({ ms }) => ms.mean === null)) return undefined;
  const goal = answers.goals.find(({ measure }) =>
    answers.times.some((time) => time.measure === measure),
  );
  const series = sidesOf(record).map(([label, { times, longestPauseMs: pause }], style) => ({
    label,
    style,
    values: [
      ...times.map(({ ms: { mean, min, max } }) =>
        mean === null ? null : ([mean, min!, max!] as const),
      ),
      pause === null ? null : ([pause, pause, pause] as const),
    ],
  }));
  const rows = [...answers.times.map(({ label }) => label), "longest pause survived"];
  return {
    model: {
      kind: "dots",
      id: "times",
      title: `Time after one ${words.victim} stops`,
      summary: `Marks are means of ${answers.trials} trials. Lines reach from the fastest trial to the slowest.`,
      x: { label: "time", format: "duration", scale: "linear", min: 0 },
      rows,
      series,
      ...(goal && { reference: { at: goal.limit, label: "goal" } }),
    },
    table: tableOf("Mean, fastest and slowest trial", rows, [
      ["Event", (row) => row],
      ...series.map(({ label, values }): Cell<string> => [
        label,
        (_, index) => [...new Set(values[index] ?? [null])].map(timeText).join(", "),
      ]),
    ]),
  };
}
