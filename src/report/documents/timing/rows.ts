/** The state, sort order and formatted times of the benchmarks (rows) in a timing record. */
import type {
  TimingRecord,
  TimingRow,
  Verdict,
  VerdictState,
} from "../../../records/timing/record.js";
import type { Accepted } from "../../../records/timing/accept.js";
import { blocksOfSide } from "../../../records/timing/estimate.js";
import { voidingFlaw } from "../../../records/timing/flaws.js";
import { intervalOf, trimmedEstimate } from "../../../shared/statistics/margin.js";
import { roundLogRatio } from "../../../shared/statistics/quads.js";
import { median } from "../../../shared/statistics/quantile.js";
import { formatValue, type Format } from "../../format.js";

/** A row with the record that it is in. */
export interface Measured {
  readonly row: TimingRow;
  readonly record: TimingRecord;
  /** The row's ID, plus its metric and record where these are needed to make it unique in the page. */
  readonly name: string;
  /** Whether the accept file permits this benchmark's slowdown. */
  readonly isAccepted: boolean;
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

/** A row whose results differ, or that crashed, has no verdict by time. */
export function stateOf({ status, verdict }: TimingRow): RowState {
  return status === "incorrect" || status === "failed" ? "wrong" : verdict.state;
}

/** All benchmarks except canaries (noise checks), worst first: by slowdown relative to the floor (threshold). */
export function measuredRows(
  records: readonly TimingRecord[],
  accepted: readonly Accepted[] = [],
): readonly Measured[] {
  const excused = new Set(
    accepted.flatMap(({ row, outcome }) => (outcome === "accepted" && row !== null ? [row] : [])),
  );
  const all = records.flatMap((record) =>
    record.rows.filter(({ scope }) => scope !== "canary").map((row) => ({ row, record })),
  );
  // Group usage rows (memory, load time) separately: they are optional, and must not rename their task's row.
  const groupKey = (row: TimingRow): string => `${row.kind === "usage"} ${row.id}`;
  const byId = Map.groupBy(all, ({ row }) => groupKey(row));
  const named = all.map(({ row, record }): Measured => {
    const sameId = byId.get(groupKey(row))!;
    const parts = [
      row.id,
      ...(sameId.length > 1 || row.kind === "usage" ? [row.metric] : []),
      ...(sameId.some((other) => other.record !== record) ? [record.header.id] : []),
    ];
    return { row, record, name: parts.join(" · "), isAccepted: excused.has(row) };
  });
  return named.sort((a, b) => rank(b.row) - rank(a.row));
}

/**
 * The sort key of a row: its change in units of the floor. Wrong results come first, and rows
 * without a finding last.
 */
export function rank(row: TimingRow): number {
  if (stateOf(row) === "wrong") return Infinity;
  if (row.verdict.state === "behaviour-changed") return Number.MAX_VALUE;
  const { delta } = estimateOf(row);
  const { floor } = row.verdict;
  return delta === null ? -Infinity : delta / Math.log1p(Math.max(floor, 1e-4));
}

/** The timed rows. The others hold step counts, or results other than speed. */
export function timedRows(rows: readonly Measured[]): readonly Measured[] {
  return rows.filter(({ row }) => row.kind === "wall");
}

/** The rows with a verdict on speed, from times or from counts. */
export function judgedRows(rows: readonly Measured[]): readonly Measured[] {
  return rows.filter(({ row }) => row.kind === "wall" || row.kind === "count");
}

/** Whether short tables list this benchmark. They omit it if its counts are equal and there is nothing else to report. */
export function isNotable({ row }: Measured): boolean {
  const { kind, rounds, verdict, work, bench, flaws } = row;
  // A verdict from step counts is notable unless it is "equivalent". A verdict from times is notable if a round ran.
  const hasNotableVerdict =
    kind === "count" || verdict.reason === "counts"
      ? verdict.state !== "equivalent"
      : rounds.length > 0;
  const hasEqualCounts = work?.isEqual === true;
  // `bench` is set if the benchmark's own definition differs between the commits, and `flaws` if it has defects.
  return !hasEqualCounts || hasNotableVerdict || bench !== undefined || flaws !== undefined;
}

/**
 * Whether the verdict's change refers to step counts rather than time. A counted benchmark may also be timed briefly
 * as a cross-check, and the reason "clock" means that this timing determined its verdict.
 */
export function isOfSteps({ kind, verdict }: TimingRow): boolean {
  return kind === "count" && verdict.reason !== "clock";
}

/** The log time ratio from a counted benchmark's short cross-check, or null if it was not timed. */
export function clockChange(row: TimingRow): number | null {
  if (voidingFlaw(row) !== undefined) return null;
  if (row.verdict.reason === "clock") return row.verdict.delta;
  return row.rounds.length === 0 ? null : median(row.rounds.map(roundLogRatio));
}

/** Change and interval of a row. Before its first verdict they come from the rounds so far. */
export function estimateOf(row: TimingRow): Pick<Verdict, "delta" | "ci95"> {
  const { verdict, kind, status, rounds } = row;
  const isTimedAndUndecided =
    kind === "wall" && status === "measured" && verdict.state === "inconclusive";
  const lacksEstimate = isTimedAndUndecided && verdict.delta === null;
  // A voiding flaw is a defect of the benchmark that makes its times meaningless.
  if (!lacksEstimate || voidingFlaw(row) !== undefined) return verdict;
  const ratios = rounds.filter(({ quads }) => quads.length > 0).map(roundLogRatio);
  if (ratios.length < 2) return { delta: ratios[0] ?? null, ci95: null };
  const estimate = trimmedEstimate(ratios);
  return { delta: estimate.mean, ci95: [...intervalOf(estimate)] };
}

/** Whether rows were timed and none of them got a verdict that compares base and head. */
export function isUndecided(timed: readonly Measured[]): boolean {
  const decided = new Set<RowState>(["wrong", "regressed", "improved", "equivalent"]);
  return timed.length > 0 && timed.every(({ row }) => !decided.has(stateOf(row)));
}

/**
 * Sorts rows by importance to a reader: confirmed changes first, then the others by the size of their estimate.
 */
export function byWeight(rows: readonly Measured[]): readonly Measured[] {
  const weight = ({ row }: Measured): number => {
    const changeInFloors = Math.abs(rank(row));
    const isChange = ["regressed", "improved"].includes(row.verdict.state);
    // The cap keeps every confirmed change ahead of every other row.
    return (
      (isChange ? 1e9 : 0) + (Number.isFinite(changeInFloors) ? Math.min(changeInFloors, 1e8) : 0)
    );
  };
  return [...rows].sort((a, b) => weight(b) - weight(a));
}

/** Median over all blocks of a side, in the row's unit (usually ns per call); null where nothing was timed. */
export function sideTime(row: TimingRow, side: "base" | "head"): number | null {
  const times = blocksOfSide(row, side === "base" ? "A" : "B").flat();
  return times.length === 0 ? null : median(times);
}

/**
 * The time to show next to a change. The head's is the base's median times the paired ratio: when the machine's speed
 * varies between rounds, two separate medians can contradict that ratio.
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
  const [base, head] = (["base", "head"] as const).map((side) =>
    isOfSteps(row) ? null : pairedTime(row, side),
  );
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
  readonly name: "Memory and loading" | "Behaviour" | "Sizes" | "Clusters";
  /** "12 protocol metrics unchanged, 1 changed". */
  readonly summary: string;
  /** What changed, an entry for each protocol or file. */
  readonly changes: readonly string[];
}
