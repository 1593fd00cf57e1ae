/**
 * The state, sort order and formatted times of the rows in a timing record. A row compares one metric of one benchmark
 * between two sides, a base and a head commit. The file also has `Listing`, the summary of results other than speed.
 *
 * A row of the kind "wall" is timed, in rounds that each give one sample. A row of the kind "count" compares the
 * number of executed steps instead. In both, the verdict's `delta` is the change as a log ratio, ln(head / base), and
 * `ci95` is its 95 % interval. The verdict's `floor` is the smallest relative change that counts: 0.02 is 2 %.
 */
import type { TimingRecord, TimingRow, VerdictState } from "../../../records/timing/record.js";
import type { Accepted } from "../../../records/timing/accept.js";
import { blocksOfSide, estimateOf, isOfSteps } from "../../../records/timing/estimate.js";
import { isRegressedOrImproved } from "../../../records/timing/states.js";
import { median } from "../../../shared/statistics/quantile.js";
import { formatValue, type Format } from "../../format.js";
import { quotable } from "../../ratio-words.js";

/** A row with the record that it is in. */
export interface Measured {
  readonly row: TimingRow;
  readonly record: TimingRecord;
  /** The row's ID, plus its metric and record where these are needed to make it unique in the page. */
  readonly name: string;
  /** Whether the user has listed this benchmark's slowdown as intended, in the accept file. */
  readonly isAccepted: boolean;
  /** Whether that file allows its results to change. */
  readonly mayHaveOtherResults: boolean;
}

export type RowState = VerdictState | "wrong";

/** Each state has its own shape, so that none depends on colour alone. */
export const STATE_WORDS: Readonly<Record<RowState, string>> = {
  wrong: "✗ results differ",
  regressed: "▲ regressed",
  improved: "▼ improved",
  equivalent: "= equivalent",
  inconclusive: "? inconclusive",
  advisory: "◇ advisory",
  "behaviour-changed": "≠ behaviour changed",
  same: "= the same",
};

/** "within 5 %" if any of these rows has passed without a proof of its floor, and otherwise null. */
export function withinText(rows: readonly TimingRow[]): string | null {
  const bounds = rows.flatMap(({ verdict }) => verdict.within ?? []);
  return bounds.length === 0 ? null : `within ${formatValue(Math.max(...bounds), "percent")}`;
}

/** Whether the row looks slower, but was left open because another one had failed the run. */
export function isUnconfirmed({ isLeftOpen, verdict }: TimingRow): boolean {
  return isLeftOpen === true && verdict.obstacle === "unconfirmed";
}

/** Why a row was not measured. */
export function statusWord({ status, failsInBase, skipped }: TimingRow): string {
  if (skipped && status === "measured") return "skipped";
  if (status === "missing-base") return failsInBase ? "broken in base" : "missing in base";
  return status === "missing-head" ? "missing in head" : status;
}

/** A row's state in words that claim no more than was shown. */
export function stateText(row: TimingRow): string {
  if (row.status !== "measured")
    return `${stateOf(row) === "wrong" ? "✗" : "?"} ${statusWord(row)}`;
  if (row.skipped) return "– skipped";
  if (isUnconfirmed(row)) return "? unconfirmed";
  const within = withinText([row]);
  return within === null ? STATE_WORDS[stateOf(row)] : `= ${within}`;
}

/** A row whose results differ, or that crashed, has no verdict by time. */
export function stateOf({ status, verdict }: TimingRow): RowState {
  return status === "incorrect" || status === "failed" ? "wrong" : verdict.state;
}

/** Whether the row fails the run by its results, whatever its time. */
export function isWrong({ row, mayHaveOtherResults }: Measured): boolean {
  return stateOf(row) === "wrong" || (row.hasOtherResults === true && !mayHaveOtherResults);
}

export function failsRun(measured: Measured): boolean {
  return isWrong(measured) || (stateOf(measured.row) === "regressed" && !measured.isAccepted);
}

/** All rows, the highest `rank` first. Canaries, which only check the machine's noise, are left out. */
export function measuredRows(
  records: readonly TimingRecord[],
  accepted: readonly Accepted[] = [],
): readonly Measured[] {
  const acceptedRows = new Set(
    accepted.flatMap(({ row, outcome }) => (outcome === "accepted" && row !== null ? [row] : [])),
  );
  const all = records.flatMap((record) =>
    record.rows.filter(({ scope }) => scope !== "canary").map((row) => ({ row, record })),
  );
  const byId = Map.groupBy(all, ({ row }) => row.id);
  const named = all.map(({ row, record }): Measured => ({
    row,
    record,
    name: uniqueName({ row, record }, byId.get(row.id)!),
    isAccepted: acceptedRows.has(row),
    mayHaveOtherResults: accepted.some((one) => one.row === row && one.allowsResults),
  }));
  return named.sort((a, b) => rank(b.row) - rank(a.row));
}

export function metricLabel({ label, metric }: TimingRow): string {
  return label ?? metric;
}

type RowInRecord = Pick<Measured, "row" | "record">;

/**
 * The row's ID, followed by what tells it from its namesakes: "lib/parse", "lib/parse · allocated".
 * @param sameId all rows with this ID, including the row itself
 */
function uniqueName({ row, record }: RowInRecord, sameId: readonly RowInRecord[]): string {
  // Usage rows (memory, load time) are optional. So that adding them renames no other row, they always carry their
  // metric, and they are namesakes only of each other.
  const isUsage = row.kind === "usage";
  const namesakes = sameId.filter((other) => (other.row.kind === "usage") === isUsage);
  const parts = [row.id];
  if (isUsage || namesakes.length > 1) parts.push(metricLabel(row));
  if (namesakes.some((other) => other.record !== record)) parts.push(record.header.id);
  return parts.join(" · ");
}

/** Stands in for a smaller floor, to avoid a division by 0. */
const FLOOR_MIN = 1e-4;

/**
 * How bad a row is: its change in multiples of its floor, positive if it is slower. Wrong results rank above all
 * others, then changed behaviour. A row without an estimate ranks lowest.
 */
export function rank(row: TimingRow): number {
  if (stateOf(row) === "wrong") return Infinity;
  if (row.verdict.state === "behaviour-changed") return Number.MAX_VALUE;
  const { delta } = estimateOf(row);
  if (delta === null) return -Infinity;
  // For an outcome, higher may be better.
  const isFallWorse =
    row.kind === "cluster" && (row.verdict.state === "regressed" || row.looksWorse);
  return (
    (isFallWorse ? Math.abs(delta) : delta) / Math.log1p(Math.max(row.verdict.floor, FLOOR_MIN))
  );
}

/** Whether rows were timed and none of them got a verdict that compares base and head. */
export function isUndecided(timed: readonly Measured[]): boolean {
  const decided = new Set<RowState>(["wrong", "regressed", "improved", "equivalent"]);
  return timed.length > 0 && timed.every(({ row }) => !decided.has(stateOf(row)));
}

/**
 * Sorts rows by their weight for a reader: confirmed changes first, and otherwise the largest change first.
 * Unlike `rank`, the weight ignores the direction, so a large improvement also comes early.
 */
export function byWeight(rows: readonly Measured[]): readonly Measured[] {
  return [...rows].sort((a, b) => weightOf(b.row) - weightOf(a.row));
}

/** The bonus exceeds the cap on a change, so every confirmed change outweighs every other row. */
const CONFIRMED_BONUS = 1e9;
const CHANGE_IN_FLOORS_MAX = 1e8;

function weightOf(row: TimingRow): number {
  const changeInFloors = Math.abs(rank(row));
  const cappedChange = Number.isFinite(changeInFloors)
    ? Math.min(changeInFloors, CHANGE_IN_FLOORS_MAX)
    : 0;
  const isConfirmed = isRegressedOrImproved(row.verdict.state);
  return isConfirmed ? CONFIRMED_BONUS + cappedChange : cappedChange;
}

/** The median of a side's times, in the row's unit (usually ns per call). Null if nothing was timed. */
export function sideTime(row: TimingRow, side: "base" | "head"): number | null {
  // A block is one timed batch of calls. Records call the base "A" and the head "B".
  const times = blocksOfSide(row, side === "base" ? "A" : "B").flat();
  return times.length === 0 ? null : median(times);
}

/**
 * The time to show next to a change. For the base it is the median. For the head it is the base's median times the
 * estimated ratio, because the head's own median can contradict that ratio if the machine's speed varied.
 */
export function pairedTime(row: TimingRow, side: "base" | "head"): number | null {
  const base = sideTime(row, "base");
  const { delta } = estimateOf(row);
  if (side === "base" || base === null || delta === null || isOfSteps(row))
    return sideTime(row, side);
  return base * Math.exp(delta);
}

/** A text such as "1.2 µs → 3.1 µs", or null if the row is not judged by its times. */
export function sidesText(row: TimingRow): string | null {
  if (isOfSteps(row)) return null;
  const base = pairedTime(row, "base");
  const head = pairedTime(row, "head");
  if (base === null || head === null) return null;
  // A counted benchmark's `unit` describes its steps, not its times.
  const format = row.kind === "count" ? "nanoseconds" : formatOf(row);
  return `${formatValue(base, format)} → ${formatValue(head, format)}`;
}

/** The number format of a row's values. They are times, except in the rows for extra metrics that `--also` adds. */
export function formatOf({ unit }: TimingRow): Format {
  if (unit.startsWith("bytes")) return "bytes";
  return unit.startsWith("ns") ? "nanoseconds" : "number";
}

/** Converts a log ratio to a relative change: 0.03 means 3 % slower. */
export function changeOf(logRatio: number): number {
  return Math.expm1(logRatio);
}

/** @param logRatio null where nothing was compared */
export function changeText(logRatio: number | null): string {
  return formatValue(logRatio === null ? null : changeOf(logRatio), "change");
}

/** A change for a headline: "+20 %", or "+118 % to +323 %" if its interval is wide. */
export function quotedChangeText({ delta, ci95 }: TimingRow["verdict"]): string {
  if (delta === null || ci95 === null) return changeText(delta);
  const ratios = quotable({ ratio: Math.exp(delta), ci95: [Math.exp(ci95[0]), Math.exp(ci95[1])] });
  return ratios.map((ratio) => changeText(Math.log(ratio))).join(" to ");
}

/** Omits extreme bounds: two rounds on a busy machine can give an interval spanning twenty orders of magnitude. */
export function intervalText(ci95: readonly [number, number] | null): string {
  if (ci95 === null) return "–";
  const [low, high] = ci95;
  const hasBoundBeyondTenfold = Math.max(-low, high) > Math.log(10);
  const spansOverTenfold = high - low > Math.log(10);
  if (hasBoundBeyondTenfold && spansOverTenfold) return "wider than 10×";
  return ci95.map(changeText).join(" to ");
}

/** On a machine that is quiet enough for a verdict, equal builds differ by less than this. */
const CANARY_DELTA_MAX = 0.05;

/** Whether every canary's change is small. A non-significant change is not enough, since it may just be very noisy. */
export function isSteady(canaries: readonly { readonly delta: number }[]): boolean {
  return canaries.every(({ delta }) => Math.abs(delta) <= CANARY_DELTA_MAX);
}

/** A short summary of one kind of result other than speed. */
export interface Listing {
  readonly name: "Memory and loading" | "Behaviour" | "Sizes";
  /** "12 protocol metrics unchanged, 1 changed". */
  readonly summary: string;
  /** What changed, an entry for each protocol or file. */
  readonly changes: readonly string[];
}
