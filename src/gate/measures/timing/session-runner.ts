/** Runs the single rounds and probes of a session, and keeps them within its budget. session.ts chooses their order. */
import type { MeasuredRound, TimingRow } from "../../../records/timing/record.js";
import { firstLineOf } from "../../../shared/errors.js";
import { withFigures } from "./figures.js";
import { CONFIRM_ROUNDS } from "../../verdicts/judge.js";
import { judgeRows } from "../../verdicts/verdicts.js";
import { callsOfRow } from "../../verdicts/block-size.js";
import {
  firstFullLook,
  nextCostMs,
  nextLook,
  roundCount,
  rowsOf,
  type RowState,
} from "./row-state.js";
import type { SessionHooks, SessionPlan, SessionWorld } from "./session-plan.js";
import { addSessionRound, planRound } from "./session-round.js";
import { mayBeSlower, seemsChanged } from "./urgency.js";

/** A point in time, as a share of the whole budget: 0 is the start of the run, and 1 the end of the budget. */
export type Deadline = number;

export const END_OF_BUDGET: Deadline = 1;
/** The share of the benchmarks' time that canaries may use beyond their first rounds. */
const CANARY_SHARE = 0.1;

export class SessionRunner {
  /** For `onRound`: the place of the current row among those that now take turns. */
  progress = { index: 0, count: 1 };
  readonly plan: SessionPlan;
  readonly hooks: SessionHooks;
  readonly #world: SessionWorld;
  readonly #start: number;
  readonly #spentMs = { benchmarks: 0, canaries: 0 };
  #roundsStarted = 0;

  constructor(plan: SessionPlan, hooks: SessionHooks, world: SessionWorld) {
    this.plan = plan;
    this.hooks = hooks;
    this.#world = world;
    this.#start = world.now();
  }

  get hasTimeForCanaries(): boolean {
    return this.#spentMs.canaries < CANARY_SHARE * this.#spentMs.benchmarks;
  }

  /** The deadline that lets a step use this share of the remaining budget. */
  deadlineAfter(share: number): Deadline {
    const spent = (this.#world.now() - this.#start) / (this.plan.budgetMs || Infinity);
    return spent + share * (1 - spent);
  }

  /** Whether the rest of the budget may be too short for all looks of a started row, and its confirmation. */
  isTimeShortFor({ costMs }: RowState): boolean {
    const leftMs = (this.plan.budgetMs ?? Infinity) - (this.#world.now() - this.#start);
    return leftMs < costMs! * (this.plan.looks.at(-1)! + CONFIRM_ROUNDS);
  }

  /**
   * The rows that can reach their next look in the remaining time, from the first of these groups that has any:
   * 1. Unjudged rows that seem changed, because only many rounds can prove a change.
   * 2. Other unjudged rows, as they may hide any change.
   * 3. Rows that were judged but not decided, the least certain first.
   */
  affordable(
    states: readonly RowState[],
    allRows: readonly TimingRow[],
    deadline: Deadline,
  ): readonly RowState[] {
    const { budgetMs } = this.plan;
    if (budgetMs === null) return states;
    const leftMs = budgetMs * deadline - (this.#world.now() - this.#start);
    const byRow = new Map(judgeRows(allRows, this.plan).map((one) => [one.row, one]));
    // The standard error relative to the floor, which is the smallest change that counts. A floor may be 0.
    const uncertainty = ({ row }: RowState): number =>
      (byRow.get(row)?.judgement.estimate?.standardError ?? 0) / Math.max(row.verdict.floor, 1e-6);
    const fullLook = firstFullLook(this.plan);
    const unjudged = states
      .filter(({ row }) => roundCount(row) < fullLook)
      .toSorted((a, b) => a.costMs! - b.costMs!);
    const groups = [
      unjudged.filter(seemsChanged),
      unjudged.filter((state) => !seemsChanged(state)),
      states
        .filter(({ row }) => roundCount(row) >= fullLook)
        .toSorted((a, b) => uncertainty(b) - uncertainty(a) || a.costMs! - b.costMs!),
    ];
    const fitting = groups.map((group) => this.#fitWithin(group, leftMs));
    return fitting.find((group) => group.length > 0) ?? [];
  }

  /** Goes through `states` in order, and keeps each one whose next look still fits into `leftMs`. */
  #fitWithin(states: readonly RowState[], leftMs: number): readonly RowState[] {
    let sumMs = 0;
    return states.filter((state) => {
      const rounds = nextLook(state, this.plan) - roundCount(state.row);
      // A probe (see `probe`) takes about as long as a round.
      const probeRounds = this.#needsProbe(state) ? 1 : 0;
      const needMs = state.costMs! * (rounds + probeRounds) * (1 + CANARY_SHARE);
      const fits = sumMs + needMs <= leftMs;
      if (fits) sumMs += needMs;
      return fits;
    });
  }

  /** With a budget, rows that seem equal get no probe before their first look, so more rows reach one. */
  #needsProbe(state: RowState): boolean {
    const { evidence } = state.row;
    const { probes, budgetMs, looks } = this.plan;
    const isTimedButUnprobed = evidence !== undefined && evidence.tiers.base === null;
    if (probes === false || !isTimedButUnprobed) return false;
    // A probe lengthens the warm-up. A task's first round has a long one anyway, so it shows what that could reveal.
    if (this.plan.tolerance !== undefined && state.row.tasks !== undefined)
      return mayBeSlower(state) || roundCount(state.row) >= firstFullLook(this.plan);
    return budgetMs === null || seemsChanged(state) || roundCount(state.row) >= looks[0]!;
  }

  /**
   * Probes a row once, after its first round: extra processes find out how long V8 takes to compile the benchmark, so
   * that later rounds warm up for long enough. The result is kept in the row's `evidence.tiers`.
   */
  async probe(state: RowState): Promise<void> {
    const { row, target } = state;
    if (row.evidence === undefined || !this.#needsProbe(state) || this.plan.signal.aborted) return;
    const start = this.#world.now();
    state.row = {
      ...row,
      evidence: { ...row.evidence, tiers: await this.#world.probePair(target, callsOfRow(row)) },
    };
    this.#spentMs.benchmarks += this.#world.now() - start;
  }

  /**
   * Runs one round of a row. If the round fails, the row gets the status "failed".
   * @param options.confirms whether the round is part of a confirmation
   * @returns false if out of time or aborted
   */
  async runRound(state: RowState, deadline: Deadline, { confirms = false } = {}): Promise<boolean> {
    const { plan, hooks } = this;
    const { target, row } = state;
    if (plan.signal.aborted) return false;
    const start = this.#world.now();
    const spentMs = start - this.#start;
    const meanRoundMs = spentMs / Math.max(1, this.#roundsStarted);
    const expectedMs = state.costMs ?? meanRoundMs;
    if (plan.budgetMs !== null && spentMs + expectedMs > plan.budgetMs * deadline) return false;

    this.#roundsStarted++;
    const label = `${confirms ? "confirming" : "timing"} ${target.id}, round ${row.rounds.length + 1}`;
    hooks.onRound(label, this.progress.index, this.progress.count);
    const leftMs = plan.budgetMs === null ? null : plan.budgetMs - spentMs;
    const expiry = leftMs === null ? undefined : this.#world.timeout(Math.ceil(leftMs));
    let finished: MeasuredRound | null = null;
    try {
      const next = planRound(state, plan, hooks, { confirms, ...(expiry && { signal: expiry }) });
      const added = await addSessionRound(state, next, plan, this.#world);
      if (added === null) return true;
      finished = added.found.round;
      state.row = added.row;
      state.figureRows = withFigures(state.figureRows, state.row, added.found.figures ?? {});
      if (finished !== null) state.costMs = nextCostMs(state.row);
    } catch (error) {
      // The end of the budget stops the round's processes, and so can Ctrl-C. Neither is a failure of the row.
      if (expiry?.aborted === true || plan.signal.aborted) return false;
      const reason = firstLineOf(error);
      const note = confirms ? `failed during the confirmation: ${reason}` : reason;
      state.row = { ...row, status: "failed", note };
      state.figureRows = withFigures(state.figureRows, state.row, {});
    }

    const account = target.scope === "canary" ? "canaries" : "benchmarks";
    this.#spentMs[account] += this.#world.now() - start;
    // Report each row with only the new round, which its seed identifies.
    for (const each of rowsOf(state)) {
      hooks.onRow?.({ ...each, rounds: each.rounds.filter(({ seed }) => seed === finished?.seed) });
    }
    return true;
  }
}
