/** What a timing run keeps for each benchmark while it adds rounds of measurement to the benchmark's row of results. */
import { baseFlaw } from "../../../records/timing/flaws.js";
import type { TimingRow } from "../../../records/timing/record.js";
import { mean } from "../../../shared/statistics/sum.js";
import { figureRows } from "./figures.js";
import { isSettled } from "../../verdicts/counts.js";
import { fullLookRoundCounts } from "../../verdicts/judge.js";
import { isClearlySlower, ratiosOf } from "../../verdicts/verdicts.js";
import { emptyRow, type Target } from "./row.js";
import type { SessionPlan } from "./session-plan.js";

/** The rounds that give an estimate of a change, if no verdict is needed. */
export const ESTIMATE_ROUNDS = 3;
/** Half of the slowdown that counts despite a flawed base, because a few rounds are noisy. */
const DESPITE_FLAW_FACTOR = 1.15;

export interface RowState {
  /** The benchmark, and where base and head find it. */
  readonly target: Target;
  /** The row for the time per call. */
  row: TimingRow;
  /** One more row for each "figure": a quantity other than the time per call that the same rounds measure. */
  figureRows: readonly TimingRow[];
  /** The expected duration of the next round; null before the first. */
  costMs: number | null;
  /** Whether a round was tried, even if it gave no times. */
  isStarted: boolean;
  isProbed: boolean;
}

export function initialState(target: Target, plan: SessionPlan): RowState {
  // A row's "floor" is the smallest change that counts. By default it is `floorMin`, the lowest that its metric allows.
  const { figures = [], figureFloor = (_id, _metric, floorMin) => floorMin } = plan;
  const row = emptyRow(target);
  const floorOf = (metric: string, floorMin: number) => figureFloor(row.id, metric, floorMin);
  // A canary only measures the machine's timing noise, so it has no figures.
  const rows = target.scope === "canary" ? [] : figureRows(row, figures, floorOf);
  return { target, row, figureRows: rows, costMs: null, isStarted: false, isProbed: false };
}

export function rowsOf(state: RowState): readonly TimingRow[] {
  return [state.row, ...state.figureRows];
}

/** The number of a row's rounds, without the extra ones that confirm a slowdown. */
export function roundCount({ rounds }: TimingRow): number {
  return rounds.filter(({ confirms }) => !confirms).length;
}

/** The mean duration of a row's rounds. The first round does extra setup, so it counts only while there is no other. */
export function nextCostMs({ rounds }: TimingRow): number {
  return mean(rounds.length > 1 ? rounds.slice(1) : rounds, ({ costMs }) => costMs);
}

/** The number of rounds at the row's next look, or 0 if no look is left. */
export function nextLook({ row }: RowState, { looks }: SessionPlan): number {
  return looks.find((look) => look > roundCount(row)) ?? 0;
}

/** The number of rounds at the first look that can prove a change. */
export function firstFullLook(plan: SessionPlan): number {
  return fullLookRoundCounts(plan)[0]!;
}

/** False if something is wrong with the row, or if its verdict is known without timing. */
export function isTimed({ row }: RowState): boolean {
  return row.status === "measured" && !isSettled(row);
}

/** Whether the benchmark ran no edited function, and its step counts are equal. */
export function isUnedited({ row }: RowState): boolean {
  return row.work?.isUnedited === true;
}

/** Whether the mean of the rounds so far exceeds this log ratio. */
export function seemsSlowerBy(row: TimingRow, least: number): boolean {
  const { rounds } = ratiosOf(row);
  return rounds.length > 0 && mean(rounds) > least;
}

/** Whether the first round, or the mean of all, is slower than the floor. */
export function mayBeSlower(row: TimingRow): boolean {
  const floor = Math.log1p(row.verdict.floor);
  return ratiosOf(row).rounds[0]! > floor || seemsSlowerBy(row, floor);
}

/** Whether the base is flawed, and the head is not slow enough to get a verdict despite that. */
export function seemsUnusable(row: TimingRow): boolean {
  return baseFlaw(row) !== undefined && !isClearlySlower(row, DESPITE_FLAW_FACTOR);
}

/** Whether a flawed base makes more rounds useless. Noise can imitate a flaw, so a slower row gets its full look. */
export function isEndedByFlaw({ row, figureRows }: RowState, plan: SessionPlan): boolean {
  if (!seemsUnusable(row) || plan.looks.length === 1 || figureRows.length > 0) return false;
  return roundCount(row) >= (mayBeSlower(row) ? firstFullLook(plan) : ESTIMATE_ROUNDS);
}
