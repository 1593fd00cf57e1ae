/**
 * Runs a whole timing: judges all rows, gives one round to the first row of the queue (queue.ts), and repeats. It ends
 * when the queue is empty, which it is at the end of the budget.
 */
import { baseFlaw } from "../../../records/timing/flaws.js";
import type { TimingRow } from "../../../records/timing/record.js";
import { sum } from "../../../shared/statistics/sum.js";
import { canaries } from "../../tasks/timer/canaries.js";
import { childSeed, shuffled, uniform } from "../../verdicts/random.js";
import { hasUntimedRise, judgeRows, withVerdicts } from "../../verdicts/verdicts.js";
import { trialUsageRows } from "../usage/trial.js";
import { probePair } from "./probe.js";
import { isDroppedAfterFailure, queueOf, type Entry, type SessionSnapshot } from "./queue.js";
import { backendsAgree, measureRound } from "./round.js";
import { pairOf, type Target } from "./row.js";
import {
  ESTIMATE_ROUNDS,
  initialState,
  isEndedByFlaw,
  isTimed,
  roundCount,
  rowsOf,
  type RowState,
} from "./row-state.js";
import type { SessionHooks, SessionPlan, SessionWorld } from "./session-plan.js";
import { probeIfDue, runRound } from "./session-round.js";

export const MACHINE: SessionWorld = {
  now: () => performance.now(),
  timeout: (ms) => AbortSignal.timeout(ms),
  measureRound,
  backendsAgree,
  probePair,
};

const SKIPPED_NOTE = "the run has already failed; select a benchmark with --only";
const LEFT_OVER_NOTE = "not measured within the budget; select a benchmark with --only";
const LEFT_OPEN_NOTE = "left open, since the run has already failed; select it with --only";

/** Measures and judges. When the signal aborts, it stops between two rounds and returns the results so far. */
export async function measureSession(
  plan: SessionPlan,
  hooks: SessionHooks,
  world: SessionWorld = MACHINE,
): Promise<readonly TimingRow[]> {
  return withVerdicts(await new Session(plan, hooks, world).run(), plan);
}

/** @param floorOf gives the smallest change of a canary that counts: 1 %, or more when its past values require it */
export function canaryTargets(floorOf: (id: string) => number = () => 0.01): readonly Target[] {
  return canaries.map(({ id }) => {
    const pair = pairOf({ root: null, bench: id }, "same", "same");
    return { id, scope: "canary", floor: floorOf(id), ...pair };
  });
}

class Session {
  readonly #plan: SessionPlan;
  readonly #hooks: SessionHooks;
  readonly #world: SessionWorld;
  readonly #start: number;
  readonly #canaries: readonly RowState[];
  readonly #announced = new Set<string>();
  readonly #checked = new Set<RowState>();
  #benchmarks: readonly RowState[];
  #awaitsCounts: boolean;
  #failedAt: number | null = null;

  constructor(plan: SessionPlan, hooks: SessionHooks, world: SessionWorld) {
    this.#plan = plan;
    this.#hooks = hooks;
    this.#world = world;
    this.#start = world.now();
    this.#awaitsCounts = plan.countLater !== undefined;
    this.#benchmarks = plan.targets.map((target) => initialState(target, plan));
    this.#canaries = canaryTargets(plan.canaryFloor).map((target) => initialState(target, plan));
  }

  async run(): Promise<readonly TimingRow[]> {
    await this.#startTrialsAndCount();
    const untimed = this.#benchmarks.filter((state) => !state.isStarted && !isTimed(state));
    for (const row of untimed.flatMap(rowsOf)) this.#hooks.onRow?.(row);
    await this.#runQueue(() => true);
    const end = this.#judge();
    for (const state of this.#benchmarks) state.row = withCauseIfUndecided(state, end);
    return this.#rows();
  }

  /** Trials need no counts, and a regression in one of them makes the counts needless. */
  async #startTrialsAndCount(): Promise<void> {
    const { countLater, targets, signal } = this.#plan;
    if (countLater === undefined) return;
    await this.#runQueue(({ state: { row, target, isStarted }, reason }) => {
      const isUrgent = !isStarted || reason === "likely regression";
      return row.isTrial === true && target.isOptional !== true && isUrgent;
    });
    if (this.#failedAt !== null || signal.aborted) return;
    const counted = await countLater(targets);
    this.#benchmarks = this.#benchmarks.map((state, at) =>
      state.isStarted ? state : initialState(counted[at]!, this.#plan),
    );
    this.#awaitsCounts = false;
  }

  async #runQueue(isWanted: (entry: Entry) => boolean): Promise<void> {
    const plan = this.#plan;
    const hooks = this.#hooks;
    const world = this.#world;
    for (;;) {
      const standing = this.#judge();
      this.#announceClearRegressions(standing);
      const queue = queueOf(standing);
      const next = queue.find(isWanted);
      if (next === undefined || plan.signal.aborted) return;

      const { state } = next;
      const confirms = next.reason === "confirmation";
      const label = `${confirms ? "confirming" : "timing"} ${state.row.id}, round ${state.row.rounds.length + 1}`;
      const waiting = queue.filter((entry) => entry.state.target.scope !== "canary").length;
      const count = Math.max(1, waiting, this.#benchmarks.filter(isTimed).length);
      hooks.onRound(label, count - Math.max(1, waiting), count);
      // A flaw may take the row out of the queue, or fail the run.
      if (await this.#findsFlaws(state)) continue;
      await probeIfDue(state, plan, world);
      const round = { confirms, leftMs: this.#leftMs() };
      if (!(await runRound(state, round, { plan, hooks, world }))) return;
    }
  }

  /** Checks a row before its first round. */
  async #findsFlaws(state: RowState): Promise<boolean> {
    const { check, signal } = this.#plan;
    if (check === undefined || this.#checked.has(state)) return false;
    this.#checked.add(state);
    const leftMs = Math.ceil(Math.max(0, this.#leftMs()));
    const expiry = leftMs === Infinity ? [] : [this.#world.timeout(leftMs)];
    const target = await check(state.target, AbortSignal.any([signal, ...expiry]));
    if (target === state.target) return false;
    Object.assign(state, initialState(target, this.#plan));
    return true;
  }

  #judge(): SessionSnapshot {
    const plan = this.#plan;
    const rows = this.#rows();
    const judged = judgeRows(rows, plan);
    const isRegressed = ({ verdict }: TimingRow): boolean => verdict.state === "regressed";
    // Canaries or a flaw can cancel a regression. The rows that were dropped for it then return to the queue.
    const hasRegression =
      rows.flatMap(trialUsageRows).some(isRegressed) ||
      rows.some(hasUntimedRise) ||
      (judged.some(({ judgement }) => judgement.state === "regressed") &&
        withVerdicts(rows, plan).some(isRegressed));
    const now = this.#world.now();
    this.#failedAt = hasRegression && plan.afterRegression ? (this.#failedAt ?? now) : null;
    const rounds = this.#benchmarks.flatMap(({ row }) => row.rounds);
    return {
      plan,
      // Equally urgent rows go in a random order, so that a short budget does not always miss the last ones.
      benchmarks: shuffled(this.#benchmarks, uniform(childSeed(plan.seed, "order"))),
      canaries: this.#canaries,
      judgements: new Map(judged.map(({ row, judgement }) => [row, judgement])),
      leftMs: this.#leftMs(),
      usualRoundMs: sum(rounds, ({ costMs }) => costMs) / Math.max(1, rounds.length),
      failedForMs: this.#failedAt === null ? null : now - this.#failedAt,
      awaitsCounts: this.#awaitsCounts,
    };
  }

  #announceClearRegressions({ judgements }: SessionSnapshot): void {
    for (const { row } of this.#benchmarks) {
      const { isClear, state, estimate } = judgements.get(row) ?? {};
      const isProven = isClear && state === "regressed" && baseFlaw(row) === undefined;
      if (!isProven || this.#announced.has(row.id)) continue;
      this.#announced.add(row.id);
      this.#hooks.onClear?.(row.id, estimate!.mean);
    }
  }

  #leftMs(): number {
    // The builds may have used the budget up, and would then have been for nothing.
    if (this.#plan.budgetMs === 0 && !this.#benchmarks.some(({ isStarted }) => isStarted))
      return Infinity;
    return (this.#plan.budgetMs ?? Infinity) - (this.#world.now() - this.#start);
  }

  #rows(): readonly TimingRow[] {
    return [...this.#canaries, ...this.#benchmarks].flatMap(rowsOf);
  }
}

/** Records why a row that more rounds could decide has not got them. */
function withCauseIfUndecided(state: RowState, end: SessionSnapshot): TimingRow {
  const { row, target } = state;
  const { plan } = end;
  const { isOpen, awaitsConfirmation } = end.judgements.get(row) ?? {};
  if (!(isOpen || awaitsConfirmation) || row.skipped || isEndedByFlaw(state, plan)) return row;
  if (end.failedForMs !== null && roundCount(row) >= ESTIMATE_ROUNDS)
    return { ...row, note: LEFT_OPEN_NOTE, isLeftOpen: true };
  if (isDroppedAfterFailure(state, end))
    return row.rounds.length > 0
      ? { ...row, note: LEFT_OPEN_NOTE }
      : { ...row, note: SKIPPED_NOTE, skipped: "failure" };
  if (plan.budgetMs === null || plan.signal.aborted) return row;
  return target.isOptional
    ? { ...row, note: LEFT_OVER_NOTE, skipped: "budget" }
    : { ...row, isCutShort: true };
}
