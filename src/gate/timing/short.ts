/**
 * The timing cross-check of `--count`: each changed benchmark is timed until the result supports or contradicts its step
 * counts.
 */
import type { TimingRow } from "../../records/timing/record.js";
import { needsClock } from "../verdicts/clock.js";
import { checkedCount } from "../verdicts/verdicts.js";
import { QUADS_MIN } from "./quads.js";
import { addRound, type Target } from "./row.js";
import {
  MACHINE,
  SHORT_EFFORT,
  type SessionHooks,
  type SessionPlan,
  type SessionWorld,
} from "./session.js";

export interface ShortPlan extends Pick<SessionPlan, "targets" | "seed" | "budgetMs" | "signal"> {
  /** The rows of the targets, with their counts. Rows of other kinds stay as they are. */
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
  const timed = new Map<TimingRow, TimingRow>();
  const targets = new Map(plan.targets.map((target) => [target.id, target]));
  const expiry = plan.budgetMs === null ? [] : [world.timeout(Math.ceil(plan.budgetMs))];
  const signal = AbortSignal.any([plan.signal, ...expiry]);
  const waiting = plan.rows.filter(needsClock).toSorted((a, b) => urgency(b) - urgency(a));
  for (const [at, counted] of waiting.entries()) {
    const { id } = counted;
    let row = counted;
    while (!signal.aborted && row.note === null && checkedCount(row, plan).isOpen) {
      hooks.onRound(`timing ${id}`, at, waiting.length);
      const before = row.rounds.length;
      row = await withNextRound(row, targets.get(id)!, { seed: plan.seed, signal }, world);
      hooks.onRow?.({ ...row, rounds: row.rounds.slice(before) });
    }
    timed.set(counted, { ...row, verdict: checkedCount(row, plan).verdict });
  }
  return plan.rows.map((row) => timed.get(row) ?? row);
}

/**
 * Priority under a tight budget, highest first: above 3 for a regressed step count, 2 for another changed count, 1 for
 * edited functions with equal counts, and 0 for the rest.
 */
function urgency({ verdict, work }: TimingRow): number {
  if (verdict.state === "regressed") return 3 + verdict.delta!;
  return !work!.isEqual ? 2 : Number(work!.functions.length > 0);
}

/** A row that cannot be timed keeps its counts, and gets a note. */
async function withNextRound(
  row: TimingRow,
  target: Target,
  { seed, signal }: Pick<ShortPlan, "seed" | "signal">,
  world: SessionWorld,
): Promise<TimingRow> {
  try {
    const next = { seed, signal, quads: QUADS_MIN, effort: SHORT_EFFORT };
    const added = await addRound(row, next, (plan) => world.measureRound(target, plan));
    // Keep the size at which the steps were counted, which is the benchmark's smallest.
    return { ...added.row, size: row.size };
  } catch (error) {
    if (signal.aborted) return row;
    return { ...row, note: `it cannot be timed: ${(error as Error).message.split("\n")[0]}` };
  }
}
