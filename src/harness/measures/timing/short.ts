/**
 * The timing cross-check of `--count`. That option judges benchmarks by their step counts. Each benchmark that may have
 * changed is then timed in short rounds, until the timing supports or contradicts its counts.
 */
import { baseFlaw } from "../../../records/timing/flaws.js";
import type { TimingRow } from "../../../records/timing/record.js";
import { firstLineOf } from "../../../shared/errors.js";
import { needsClock } from "../../verdicts/clock.js";
import { checkedCount } from "../../verdicts/verdicts.js";
import { QUADS_MIN } from "./quads.js";
import type { Target } from "./row.js";
import { mayBeCollision } from "./same-inputs.js";
import { MACHINE } from "./session.js";
import { addDespiteOtherResults, SHORT_EFFORT } from "./session-round.js";
import type { SessionHooks, SessionPlan, SessionWorld } from "./session-plan.js";

export interface ShortPlan extends Pick<
  SessionPlan,
  "targets" | "seed" | "budgetMs" | "signal" | "timesOtherResults"
> {
  /** The results so far: one row for each target, with its counts in `work`. Rows of other kinds stay as they are. */
  readonly rows: readonly TimingRow[];
  /** The significance level of the early tests for a large change (verdicts/clear.ts). */
  readonly clearLevel: number;
}

/** @returns the rows in their order, with their rounds and verdicts */
export async function timeCounted(
  plan: ShortPlan,
  hooks: SessionHooks,
  world: SessionWorld = MACHINE,
): Promise<readonly TimingRow[]> {
  // From a row of `plan.rows` to the same row with its timing.
  const replacements = new Map<TimingRow, TimingRow>();
  const targets = new Map(plan.targets.map((target) => [target.id, target]));
  const expiry = plan.budgetMs === null ? [] : [world.timeout(Math.ceil(plan.budgetMs))];
  const signal = AbortSignal.any([plan.signal, ...expiry]);
  // `needsClock` selects the counted rows whose code or inputs may have changed.
  const waiting = plan.rows.filter(needsClock).toSorted((a, b) => urgency(b) - urgency(a));
  for (const [at, counted] of waiting.entries()) {
    const { id } = counted;
    let row = counted;
    while (!signal.aborted && needsRound(row, plan)) {
      hooks.onRound(`timing ${id}`, at, waiting.length);
      const before = row.rounds.length;
      row = await withNextRound(row, targets.get(id)!, { ...plan, signal }, world);
      // `onRow` expects only the new round.
      hooks.onRow?.({ ...row, rounds: row.rounds.slice(before) });
    }
    replacements.set(counted, { ...row, verdict: checkedCount(row, plan).verdict });
  }
  return plan.rows.map((row) => replacements.get(row) ?? row);
}

/** `checkedCount` weighs a row's counts against its timing so far. It stays open until the timing is conclusive. */
function needsRound(row: TimingRow, plan: ShortPlan): boolean {
  const hasProblem = row.note !== null;
  return !hasProblem && checkedCount(row, plan).isOpen;
}

const URGENCY = { regressed: 3, otherCounts: 2, editedFunctions: 1, rest: 0 };

/** Rows with a higher urgency are timed first, in case the budget runs out. */
function urgency({ verdict, work }: TimingRow): number {
  // Among regressions, the largest comes first. Its `delta` is the positive log ratio of the counts.
  if (verdict.state === "regressed") return URGENCY.regressed + verdict.delta!;
  if (!work!.isEqual) return URGENCY.otherCounts;
  return work!.functions.length > 0 ? URGENCY.editedFunctions : URGENCY.rest;
}

/** If a failure may be due to a flawed base, or to two processes at once, the row keeps its counts and gets a note. */
async function withNextRound(
  row: TimingRow,
  target: Target,
  plan: ShortPlan,
  world: SessionWorld,
): Promise<TimingRow> {
  const { seed, signal } = plan;
  try {
    // A short round: few quads (groups of four timed batches of calls), and no check for dead code.
    const next = { seed, signal, quads: QUADS_MIN, effort: SHORT_EFFORT };
    const added = await addDespiteOtherResults({ row, target }, next, plan, world);
    // Keep the size at which the steps were counted, which is the benchmark's smallest.
    return { ...added.row, size: row.size };
  } catch (error) {
    if (signal.aborted) return row;
    const reason = firstLineOf(error);
    return mayBeCollision(error) || baseFlaw(row) !== undefined
      ? { ...row, note: `it cannot be timed: ${reason}` }
      : { ...row, status: "failed", note: reason };
  }
}
