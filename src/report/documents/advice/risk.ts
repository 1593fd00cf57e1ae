/**
 * Text, tables and charts for two risks: that a pause of a healthy node raises an alarm, and that stalls cause needless
 * failovers. A "pause" is simulated, while "stalls" are the real pauses that the user measured (--stalls).
 */
import type {
  AdviceRecord,
  Answers,
  Needless,
  PausePoint,
} from "../../../records/advice/record.js";
import { capitalised } from "../../../shared/capital.js";
import { formatCount } from "../../../shared/units.js";
import { shareAxis, zeroAxis } from "../../chart-axes.js";
import { AXIS_MARGIN, withGoals, type ChartWithTable, type ScatterModel } from "../../chart.js";
import { formatValue, plural } from "../../format.js";
import { tableOf, type Table } from "../../table.js";
import { sidesOf, timeText, victimText } from "./words.js";

/** Rounds to two significant digits. */
export const twoDigits = (value: number): number => Number(value.toPrecision(2));
/** Formats a share as a percentage, without rounding a share below 1 up to 100 %. */
const percent = (share: number): string =>
  `${share > 0.99 && share < 1 ? Math.floor(1000 * share) / 10 : twoDigits(100 * share)} %`;
/** Formats an upper bound as a percentage. It rounds up, so that the bound stays true. */
const upperBoundText = (share: number): string => {
  // The value of the second significant digit. The 1e-9 keeps a rounding error from adding a whole unit.
  const unit = 10 ** (Math.floor(Math.log10(share)) - 1);
  return percent(Math.min(1, Math.ceil(share / unit - 1e-9) * unit));
};
/** The last part of a dotted key. */
const lastSegment = (key: string): string => key.replace(/.*\./, "");
const weeklyCountText = (count: number): string =>
  count >= 100 ? formatCount(twoDigits(count)) : String(twoDigits(count));

/** "below 1 %", "4 % (2.3 to 6.4 %)". */
export function riskText({ alarms, trials, low, high }: PausePoint): string {
  if (alarms === 0) return `below ${upperBoundText(high)}`;
  if (alarms === trials) return `above ${percent(low)}`;
  return `${percent(alarms / trials)} (${twoDigits(100 * low)} to ${upperBoundText(high)})`;
}

/** "41 (25 to 60)". */
export function needlessText({ perWeek, low, high }: Omit<Needless, "harmlessMs">): string {
  if (high === 0) return "0";
  return `${weeklyCountText(perWeek)} (${weeklyCountText(low)} to ${weeklyCountText(high)})`;
}

/**
 * The trial results for the longest alarm-free pause. Undefined if that length was proved safe rather than simulated.
 */
export function clearPoint({ pause, longestPauseMs }: Answers): PausePoint | undefined {
  return pause?.points.find(({ ms }) => ms === longestPauseMs);
}

function pauseTable(record: AdviceRecord): Table {
  // Each row is [settings, pause length, alarms, risk].
  const rows = sidesOf(record).flatMap(([side, { pause }]) => [
    ...(pause?.safeMs
      ? [[side, `up to ${timeText(pause.safeMs)}`, "", "none, proved by the timers"]]
      : []),
    ...(pause?.points ?? []).map((point) => [
      side,
      timeText(point.ms),
      `${point.alarms} of ${point.trials}`,
      riskText(point),
    ]),
  ]);
  return tableOf(
    `Pauses of ${victimText(record)} that cause ${record.words.alarm}; bounds have 95 % confidence`,
    rows,
    [
      ["Settings", ([side], index) => (side === rows[index - 1]?.[0] ? "" : side!)],
      ["Pause", (row) => row[1]!],
      ["Alarms", (row) => row[2]!],
      ["Risk", (row) => row[3]!],
    ],
  );
}

export function pauseChart(record: AdviceRecord): ChartWithTable | undefined {
  const series = sidesOf(record).flatMap(([label, { pause }], style) => {
    if (pause === undefined || pause.points.length === 0) return [];
    // Start the curve at the longest provably safe pause, if that is close to the first measured point.
    const isNear = pause.safeMs > pause.points[0]!.ms / 2;
    const start = isNear ? [{ ms: pause.safeMs, alarms: 0, trials: 1, low: 0, high: 0 }] : [];
    const all = [...start, ...pause.points];
    const points = all.map(({ ms, alarms, trials }) => [ms, alarms / trials] as const);
    return [
      { label, style, points, band: all.map(({ ms, low, high }) => [ms, low, high] as const) },
    ];
  });
  if (series.length === 0) return undefined;
  const goalPauseMs = record.answers.goals.find(({ measure }) => measure === "longestPause")?.limit;
  const lengths = [
    ...series.flatMap(({ points }) => points.map(([ms]) => ms)),
    ...(goalPauseMs ? [goalPauseMs] : []),
  ];
  return {
    model: {
      kind: "lines",
      id: "pauses",
      title: `Risk that a pause of ${victimText(record)} causes ${record.words.alarm}`,
      summary: "Lines show the share of trials with an alarm. Bands show the confidence bounds.",
      x: { ...zeroAxis("pause length", "duration"), max: AXIS_MARGIN * Math.max(...lengths) },
      y: shareAxis("pauses with an alarm"),
      series,
      ...(goalPauseMs && { goals: [{ axis: "x", at: goalPauseMs, label: "your pause" }] }),
    },
    table: pauseTable(record),
  };
}

/** The word after a value in the trade-off table. */
const ROLES = { today: "today", advised: "advised", other: "" } as const;

/** For several values of one setting: the response time to a real crash, against needless failovers per week. */
export function tradeOffTable({ tradeOff, words, answers }: AdviceRecord): Table | undefined {
  if (tradeOff === undefined) return undefined;
  return tableOf(
    `Fewer ${words.needless} mean a slower response to a real crash`,
    tradeOff.points,
    [
      [lastSegment(tradeOff.key), ({ value, role }) => `${value} ${ROLES[role]}`.trim()],
      [capitalised(answers.times[0]!.label), ({ ms }) => timeText(ms)],
      [`${capitalised(words.needless!)} per week`, needlessText],
    ],
  );
}

export function tradeOffChart(record: AdviceRecord): ChartWithTable | undefined {
  const { tradeOff, words, answers } = record;
  const known = (tradeOff?.points ?? []).flatMap(({ ms, ...point }) =>
    ms === null ? [] : [{ ...point, ms }],
  );
  if (tradeOff === undefined || known.length < 2) return undefined;
  const key = lastSegment(tradeOff.key);
  const { label, measure } = answers.times[0]!;
  const series = (
    [
      ["today", "Your settings"],
      ["advised", "With the change"],
      ["other", "Other values"],
    ] as const
  ).flatMap(([role, name], style) => {
    const points = known
      .filter((point) => point.role === role)
      .map((point) => ({
        x: point.ms,
        y: point.perWeek,
        low: point.low,
        high: point.high,
        name: point.value,
        words: [
          `${key} ${point.value}`,
          `${label} after ${timeText(point.ms)}`,
          `${needlessText(point)} per week`,
        ],
      }));
    return points.length === 0 ? [] : [{ label: name, style, points }];
  });
  const axes = new Map<string, "x" | "y">([
    [measure, "x"],
    ["needlessPerWeek", "y"],
  ]);
  const goals = answers.goals.flatMap(({ measure: name, of, limit }) => {
    const axis = axes.get(name);
    return axis === undefined || of !== "mean" ? [] : [{ axis, at: limit, label: "goal" }];
  });
  const longest = Math.max(...known.map(({ ms }) => ms));
  const model: ScatterModel = {
    kind: "scatter",
    id: "trade-off",
    title: `${capitalised(words.needless!)} against the response time to a real crash`,
    summary: `Each mark is a value of ${key}. Lower and further left is better.`,
    x: { ...zeroAxis(`time until ${label}`, "duration"), max: AXIS_MARGIN * longest },
    y: zeroAxis(`${words.needless} per week`, "number"),
    series,
    lines: [
      { label: "", style: 2, points: known.map(({ ms, perWeek }) => [ms, perWeek] as const) },
    ],
  };
  return { model: withGoals(model, goals), table: tradeOffTable(record)! };
}

/** Notes that summarise the stall data and its limitations. */
export function stallNotes({ stalls, answers, change, words }: AdviceRecord): string[] {
  if (stalls === undefined) return [];
  const { count, overMs, nodes, exposed, longestMs, unbounded, weekly, form } = stalls;
  const longest =
    unbounded > 0
      ? `${formatValue(unbounded, "number")} above the last bucket`
      : `up to ${timeText(longestMs)}`;
  const who =
    exposed === 1
      ? `the ${words.victim} stalls`
      : `each of the ${formatCount(exposed)} ${words.victim}s stalls`;
  const { needless, pause } = change?.answers ?? answers;
  const isAssumed = needless !== undefined && needless.harmlessMs > (pause?.safeMs ?? 0);
  return [
    `Read ${plural(Math.round(count), "stall")} from ${plural(nodes, "node")} in ${spanText(overMs)}, ${longest}. hearsay assumes that ${who} as often as ${nodes === 1 ? "that node" : "one of them"}.`,
    unbounded > 0
      ? "Stalls above the last bucket count as alarms, because their length is unknown."
      : // The rule of three: if no event was seen, the 95 % upper bound of the expected count is 3.
        `The file may have missed rare, longer stalls. It shows only that the cluster has fewer than ${weeklyCountText(3 * weekly)} of them per week.`,
    form === "histogram" &&
      "The estimate assumes that stalls are spread evenly within each bucket. The bounds use the bucket's edges.",
    isAssumed &&
      `Stalls up to ${timeText(needless.harmlessMs)} (3/4 of the longest pause without an alarm) are assumed to be harmless. The timers do not guarantee this.`,
  ].filter((note) => note !== false);
}

const DAY_MS = 86_400_000;

function spanText(ms: number): string {
  return ms >= DAY_MS && ms % DAY_MS === 0 ? plural(ms / DAY_MS, "day") : timeText(ms);
}
