/** What a timing run keeps for each benchmark while it adds rounds of measurement to the benchmark's row of results. */
import type { TimingRow } from "../../../records/timing/record.js";
import { mean } from "../../../shared/statistics/sum.js";
import { figureRows } from "./figures.js";
import { fullLookRoundCounts } from "../../verdicts/judge.js";
import { emptyRow, type Target } from "./row.js";
import type { SessionPlan } from "./session-plan.js";

export interface RowState {
  /** The benchmark, and where base and head find it. */
  readonly target: Target;
  /** The row for the time per call. */
  row: TimingRow;
  /** One more row for each "figure": a quantity other than the time per call that the same rounds measure. */
  figureRows: readonly TimingRow[];
  /** The expected duration of the next round; null before the first. */
  costMs: number | null;
  /** Whether its first rounds proved a large change. */
  isClear: boolean;
}

export function initialState(target: Target, plan: SessionPlan): RowState {
  // A row's "floor" is the smallest change that counts. By default it is `floorMin`, the lowest that its metric allows.
  const { figures = [], figureFloor = (_id, _metric, floorMin) => floorMin } = plan;
  const row = emptyRow(target);
  const floorOf = (metric: string, floorMin: number) => figureFloor(row.id, metric, floorMin);
  // A canary only measures the machine's timing noise, so it has no figures.
  const rows = target.scope === "canary" ? [] : figureRows(row, figures, floorOf);
  return { target, row, figureRows: rows, costMs: null, isClear: false };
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

/** The number of rounds at the first look that can prove a change. A row with fewer rounds is "unjudged". */
export function firstFullLook(plan: SessionPlan): number {
  return fullLookRoundCounts(plan)[0]!;
}
