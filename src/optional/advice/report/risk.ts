/**
 * Text, tables and charts on the risk that a system takes a frozen but healthy node for failed, and raises an "alarm".
 * A "pause" is a simulated freeze. "Stalls" are the real freezes that the user measured (--stalls), and the alarms that
 * they would raise are called "needless".
 *
 * A record has results for one or two "sides": the user's settings (`answers`), and those with the advised change.
 * Its `words` are the system's own terms: for etcd, the `victim` of a pause is the "leader", an `alarm` is
 * "an election", and `needless` is "needless elections".
 */
import type {
  AdviceRecord,
  Answers,
  Needless,
  PauseCurve,
  PausePoint,
  TradeOff,
} from "../records/record.js";
import { capitalised } from "../../../shared/capital.js";
import { formatCount } from "../../../shared/units.js";
import { shareAxis, zeroAxis } from "../../../report/chart-axes.js";
import {
  AXIS_MARGIN,
  withGoals,
  type GoalLine,
  type ChartWithTable,
  type ScatterModel,
  type ScatterPoint,
} from "../../../report/chart.js";
import { formatValue, plural } from "../../../report/format.js";
import { withSigns, tableOf, type Table } from "../../../report/table.js";
import { sidesOf, timeText, victimText } from "./words.js";
import { INTERVAL, rangeSign } from "../../../report/legend.js";

/** Rounds to two significant digits. */
export const twoDigits = (value: number): number => Number(value.toPrecision(2));
/** Formats a share as a percentage with two digits. Above 99 % it rounds down instead: 0.9996 is "99.9 %". */
const percent = (share: number): string =>
  `${share > 0.99 && share < 1 ? Math.floor(1000 * share) / 10 : twoDigits(100 * share)} %`;
/** Formats an upper bound as a percentage. It rounds up, so that the bound stays true. */
const upperBoundText = (share: number): string => {
  // The place value of the second significant digit: 0.001 for 0.0234, which becomes 0.024.
  // The 1e-9 keeps a floating-point error from adding a whole unit.
  const unit = 10 ** (Math.floor(Math.log10(share)) - 1);
  return percent(Math.min(1, Math.ceil(share / unit - 1e-9) * unit));
};
/** The last part of a dotted key. */
const lastSegment = (key: string): string => key.replace(/.*\./, "");
const weeklyCountText = (count: number): string =>
  count >= 100 ? formatCount(twoDigits(count)) : String(twoDigits(count));

/** The risk of an alarm at one pause length, with its 95 % bounds: "below 1 %", "4 % (2.3 to 6.4 %)". */
export function riskText({ alarms, trials, low, high }: PausePoint): string {
  if (alarms === 0) return `below ${upperBoundText(high)}`;
  if (alarms === trials) return `above ${percent(low)}`;
  return `${percent(alarms / trials)} (${twoDigits(100 * low)} to ${upperBoundText(high)})`;
}

/** The needless alarms per week, with their bounds: "41 (25 to 60)". */
export function needlessText({ perWeek, low, high }: Omit<Needless, "harmlessMs">): string {
  if (high === 0) return "0";
  return `${weeklyCountText(perWeek)} (${weeklyCountText(low)} to ${weeklyCountText(high)})`;
}

/**
 * The trial results for the longest alarm-free pause. Undefined if that length was proved safe rather than simulated.
 */
export function longestPauseTrials({ pause, longestPauseMs }: Answers): PausePoint | undefined {
  return pause?.points.find(({ ms }) => ms === longestPauseMs);
}

interface PauseRow {
  readonly side: string;
  readonly length: string;
  readonly alarms: string;
  readonly risk: string;
}

/** A row for the pauses that the system's timeouts prove safe (up to `safeMs`), then one per simulated length. */
function pauseRows(side: string, pause: PauseCurve | undefined): PauseRow[] {
  if (pause === undefined) return [];
  const simulated = pause.points.map((point) => ({
    side,
    length: timeText(point.ms),
    alarms: `${point.alarms} of ${point.trials}`,
    risk: riskText(point),
  }));
  if (!pause.safeMs) return simulated;
  const length = `up to ${timeText(pause.safeMs)}`;
  return [{ side, length, alarms: "", risk: "none, proved by the timers" }, ...simulated];
}

function pauseTable(record: AdviceRecord): Table {
  const rows = sidesOf(record).flatMap(([side, { pause }]) => pauseRows(side, pause));
  return tableOf(
    `Pauses of ${victimText(record)} that cause ${record.words.alarm}; bounds have 95 % confidence`,
    rows,
    [
      // Only the first row of a side names it.
      ["Settings", ({ side }, index) => (side === rows[index - 1]?.side ? "" : side)],
      ["Pause", ({ length }) => length],
      ["Alarms", ({ alarms }) => alarms],
      ["Risk", ({ risk }) => risk],
    ],
  );
}

/**
 * The simulated pause lengths. They are preceded by a point of zero risk at `safeMs`, the longest pause that is proved
 * safe, if that is more than half of the first length.
 */
function plottedPoints({ safeMs, points }: PauseCurve): PausePoint[] {
  const showsSafePoint = safeMs > points[0]!.ms / 2;
  const zeroRisk = { ms: safeMs, alarms: 0, trials: 1, low: 0, high: 0 };
  return showsSafePoint ? [zeroRisk, ...points] : points;
}

/** The risk of an alarm against the pause length, with a line per side. */
export function pauseChart(record: AdviceRecord): ChartWithTable | undefined {
  const series = sidesOf(record).flatMap(([label, { pause }], sideIndex) => {
    if (pause === undefined || pause.points.length === 0) return [];
    const plotted = plottedPoints(pause);
    const points = plotted.map(({ ms, alarms, trials }) => [ms, alarms / trials] as const);
    const band = plotted.map(({ ms, low, high }) => [ms, low, high] as const);
    return [{ label, style: sideIndex, points, band }];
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

/**
 * The trade-off in one setting (`tradeOff.key`). Each point is a value of it, with its needless alarms per week and its
 * time (`ms`) from a real crash to the main event, `answers.times[0]`, such as "a new leader works".
 */
export function tradeOffTable({ tradeOff, words, answers }: AdviceRecord): Table | undefined {
  if (tradeOff === undefined) return undefined;
  return withSigns(
    [rangeSign(INTERVAL)],
    tableOf(`Fewer ${words.needless} mean a slower response to a real crash`, tradeOff.points, [
      [lastSegment(tradeOff.key), ({ value, role }) => `${value} ${ROLES[role]}`.trim()],
      [capitalised(answers.times[0]!.label), ({ ms }) => timeText(ms)],
      [`${capitalised(words.needless!)} per week`, needlessText],
    ]),
  );
}

/** A point of the trade-off whose response time to a crash is known. */
type TimedPoint = TradeOff["points"][number] & { readonly ms: number };

/** A style selects a colour and a marker. The line through all values has the style of the "other" values. */
const OTHER_VALUES_STYLE = 2;
const TRADE_OFF_SERIES = [
  { role: "today", label: "Your settings", style: 0 },
  { role: "advised", label: "With the change", style: 1 },
  { role: "other", label: "Other values", style: OTHER_VALUES_STYLE },
] as const;

function tradeOffMark(point: TimedPoint, key: string, eventLabel: string): ScatterPoint {
  const description = [
    `${key} ${point.value}`,
    `${eventLabel} after ${timeText(point.ms)}`,
    `${needlessText(point)} per week`,
  ];
  const { ms, perWeek, low, high, value } = point;
  return { x: ms, y: perWeek, low, high, name: value, words: description };
}

/** A line for each goal that limits the mean of what an axis of the trade-off chart shows. */
function tradeOffGoalLines({ goals, times }: Answers): GoalLine[] {
  const axisByMeasure = new Map<string, "x" | "y">([
    [times[0]!.measure, "x"],
    ["needlessPerWeek", "y"],
  ]);
  return goals.flatMap(({ measure, of: statistic, limit }) => {
    const axis = axisByMeasure.get(measure);
    return axis === undefined || statistic !== "mean" ? [] : [{ axis, at: limit, label: "goal" }];
  });
}

export function tradeOffChart(record: AdviceRecord): ChartWithTable | undefined {
  const { tradeOff, words, answers } = record;
  if (tradeOff === undefined) return undefined;
  const timed = tradeOff.points.filter((point): point is TimedPoint => point.ms !== null);
  if (timed.length < 2) return undefined;
  const key = lastSegment(tradeOff.key);
  const eventLabel = answers.times[0]!.label;
  const series = TRADE_OFF_SERIES.map(({ role, label, style }) => ({
    label,
    style,
    points: timed
      .filter((point) => point.role === role)
      .map((point) => tradeOffMark(point, key, eventLabel)),
  })).filter(({ points }) => points.length > 0);
  const linePoints = timed.map(({ ms, perWeek }) => [ms, perWeek] as const);
  const longest = Math.max(...timed.map(({ ms }) => ms));
  const model: ScatterModel = {
    kind: "scatter",
    id: "trade-off",
    title: `${capitalised(words.needless!)} against the response time to a real crash`,
    summary: `Each mark is a value of ${key}. Lower and further left is better.`,
    x: { ...zeroAxis(`time until ${eventLabel}`, "duration"), max: AXIS_MARGIN * longest },
    y: zeroAxis(`${words.needless} per week`, "number"),
    series,
    lines: [{ label: "", style: OTHER_VALUES_STYLE, points: linePoints }],
  };
  return { model: withGoals(model, tradeOffGoalLines(answers)), table: tradeOffTable(record)! };
}

/** A summary of the --stalls file, which holds either single durations or a histogram of them. */
type Stalls = NonNullable<AdviceRecord["stalls"]>;

/** Notes that summarise the stall data and its limitations. */
export function stallNotes({ stalls, answers, change, words }: AdviceRecord): string[] {
  if (stalls === undefined) return [];
  const notes = [stallSummary(stalls, words.victim), longStallsNote(stalls)];
  if (stalls.form === "histogram") {
    notes.push(
      "The estimate assumes that stalls are spread evenly within each bucket. The bounds use the bucket's edges.",
    );
  }
  const { needless, pause } = change?.answers ?? answers;
  if (needless !== undefined && needless.harmlessMs > (pause?.safeMs ?? 0)) {
    notes.push(
      `Stalls up to ${timeText(needless.harmlessMs)} (3/4 of the longest pause without an alarm) are assumed to be harmless. The timers do not guarantee this.`,
    );
  }
  return notes;
}

function stallSummary(stalls: Stalls, victim: string): string {
  // The file covers `nodes` nodes. In the cluster, a stall of any of `exposed` nodes can raise an alarm.
  const { count, overMs, nodes, exposed, longestMs, unbounded: countAboveLastBucket } = stalls;
  const longest =
    countAboveLastBucket > 0
      ? `${formatValue(countAboveLastBucket, "number")} above the last bucket`
      : `up to ${timeText(longestMs)}`;
  const who =
    exposed === 1
      ? `the ${victim} stalls`
      : `each of the ${formatCount(exposed)} ${victim}s stalls`;
  return `Read ${plural(Math.round(count), "stall")} from ${plural(nodes, "node")} in ${spanText(overMs)}, ${longest}. hearsay assumes that ${who} as often as ${nodes === 1 ? "that node" : "one of them"}.`;
}

function longStallsNote({ unbounded: countAboveLastBucket, weekly }: Stalls): string {
  if (countAboveLastBucket > 0)
    return "Stalls above the last bucket count as alarms, because their length is unknown.";
  // The rule of three: if no event was seen, the 95 % upper bound of the expected count is 3.
  // The factor `weekly` converts a count in the file to a count per week in the cluster.
  const unseenPerWeekMax = 3 * weekly;
  return `Rare, longer stalls may be missing from the file. It shows only that the cluster has fewer than ${weeklyCountText(unseenPerWeekMax)} such stalls per week.`;
}

const DAY_MS = 86_400_000;

function spanText(ms: number): string {
  return ms >= DAY_MS && ms % DAY_MS === 0 ? plural(ms / DAY_MS, "day") : timeText(ms);
}
