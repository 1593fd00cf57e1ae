/** Computes the verdicts of a record's rows, and their explanation. Both need only the raw quads. */
import type { MeasuredRound, MeasureRow, Verdict } from "../records/timing/record.js";
import { studentTQuantile } from "../shared/statistics/distributions.js";
import { meanInterval } from "../shared/statistics/interval.js";
import { trimmedEstimate, type MeanEstimate } from "../shared/statistics/margin.js";
import { roundLogRatio } from "../shared/statistics/quads.js";
import { detectable, judge, type JudgeRule, type Judgement } from "./judge.js";

/** For a normal distribution this is three standard deviations. */
const CANARY_LEVEL = 0.99865;
/** A run is unstable when stolen time or throttling exceeds this share of the rounds' time. */
const LOST_MAX = 0.01;

export interface Judged {
  readonly row: MeasureRow;
  readonly judgement: Judgement;
}

/** Judges the timed rows without the canaries. Other rows are not part of the family. */
export function judgeRows(rows: readonly MeasureRow[], rule: JudgeRule): Judged[] {
  const timed = rows.filter(isJudged);
  const judgements = judge(
    timed.map((row) => ({
      id: row.id,
      ...ratiosOf(row),
      floor: row.verdict.floor,
    })),
    rule,
  );
  return timed.map((row, index) => ({ row, judgement: judgements[index]! }));
}

export function isJudged({ kind, scope, status }: MeasureRow): boolean {
  return kind === "wall" && scope !== "canary" && status === "measured";
}

export function ratiosOf({ rounds }: MeasureRow): {
  readonly rounds: number[];
  readonly confirmRounds: number[];
} {
  const of = (confirms: boolean): number[] =>
    rounds.filter((round) => round.confirms === confirms).map(roundLogRatio);
  return { rounds: of(false), confirmRounds: of(true) };
}

/** The rows with their verdicts. Canaries and the counters of the machine decide whether times count at all. */
export function withVerdicts(rows: readonly MeasureRow[], rule: JudgeRule): MeasureRow[] {
  const unstable = unstableReason(rows);
  const judged = new Map(
    judgeRows(rows, rule).map(({ row, judgement }) => [row, verdictOf(row, judgement, unstable)]),
  );
  return rows.map((row) => ({ ...row, verdict: judged.get(row) ?? plainVerdict(row) }));
}

/** null: the times of the run are usable. */
export function unstableReason(rows: readonly MeasureRow[]): string | null {
  if (canariesOf(rows).some(({ stable }) => !stable)) return "unstable: a canary moved";
  const rounds = rows.flatMap((row) => row.rounds);
  const share = (of: (round: MeasuredRound) => number): number => {
    const ms = rounds.reduce((sum, { costMs }) => sum + costMs, 0);
    const lost = rounds.reduce((sum, round) => sum + of(round) * round.costMs, 0);
    return ms === 0 ? 0 : lost / ms;
  };
  const stolen = share(({ evidence }) => evidence?.steal ?? 0);
  const throttled = share(({ evidence }) => evidence?.throttled ?? 0);
  const shareText = (of: number): string => `${(100 * of).toFixed(1)} % of the time`;
  if (stolen > LOST_MAX) return `unstable: other machines took ${shareText(stolen)}`;
  return throttled > LOST_MAX ? `unstable: a quota held it ${shareText(throttled)}` : null;
}

/** true when a canary has moved by more than its floor (1 %, or as its past values require), and surely. */
export function canariesOf(
  rows: readonly MeasureRow[],
): { id: string; delta: number; stable: boolean }[] {
  const estimates = rows
    .filter(({ scope, rounds }) => scope === "canary" && rounds.length >= 2)
    .map((row) => ({ row, ...trimmedEstimate(ratiosOf(row).rounds) }));
  // A few rounds give a poor estimate of one canary's spread. So the spread of all canaries is used when it is larger.
  const sum = (of: (one: (typeof estimates)[number]) => number): number =>
    estimates.reduce((total, one) => total + of(one), 0);
  const freedom = sum(({ count }) => count - 1);
  const pooled =
    sum(({ standardError, count }) => standardError ** 2 * count * (count - 1)) / freedom;
  return estimates.map(({ row, mean, standardError, count }) => {
    const error = Math.max(standardError, Math.sqrt(pooled / count));
    const limit = studentTQuantile(CANARY_LEVEL, freedom) * error;
    const moved = Math.abs(mean);
    return { id: row.id, delta: mean, stable: !(moved > row.verdict.floor && moved > limit) };
  });
}

function verdictOf(row: MeasureRow, judgement: Judgement, unstable: string | null): Verdict {
  const { estimate, interval, state, note, look } = judgement;
  const values = ratiosOf(row);
  const isMoved = unstable !== null && state !== "advisory";
  return {
    state: isMoved ? "inconclusive" : state,
    note: isMoved ? unstable : note,
    delta: estimate?.mean ?? null,
    standardError: estimate?.standardError ?? null,
    ci95: interval === null ? null : [...interval],
    floor: row.verdict.floor,
    pRegressed: judgement.pRegressed,
    pImproved: judgement.pImproved,
    pEquivalent: judgement.pEquivalent,
    // Also computed before the first look, to show how certain the row is.
    detectable: detectable(estimate ?? earlyEstimate(values.rounds), row.verdict.floor),
    rounds: values.rounds.length,
    look,
  };
}

function earlyEstimate(rounds: readonly number[]): MeanEstimate | null {
  return rounds.length < 2 ? null : trimmedEstimate(rounds);
}

/**
 * Verdict of a row that is not judged by time. Exact metrics are equal or not. When an exact row has rounds, each is
 * another seed, and together they give the mean change. Rows of sizes keep their verdict.
 */
export function plainVerdict(row: MeasureRow): Verdict {
  if (row.kind === "size") return row.verdict;
  const { kind, exact, note, rounds, verdict } = row;
  const isExact = kind === "exact" && exact !== null;
  const state = !isExact
    ? "inconclusive"
    : exact.base === exact.head && rounds.every((round) => roundLogRatio(round) === 0)
      ? "same"
      : "behaviour-changed";
  const average = isExact && rounds.length > 1 ? meanInterval(ratiosOf(row).rounds) : null;
  const [low = null, high = null] = average?.ci95 ?? [];
  return {
    state,
    note,
    floor: verdict.floor,
    delta: average?.mean ?? null,
    standardError: average === null ? null : (average.stddev ?? 0) / Math.sqrt(rounds.length),
    ci95: low === null || high === null ? null : [low, high],
    pRegressed: null,
    pImproved: null,
    pEquivalent: null,
    detectable: null,
    rounds: rounds.length,
    look: 0,
  };
}

export function percent(logRatio: number): string {
  const change = 100 * Math.expm1(logRatio);
  return `${change < 0 ? "" : "+"}${change.toFixed(2)} %`;
}
