/**
 * Chooses the row that gets the next round of a timing run. The choice is made anew after each round, from the rounds
 * and step counts so far. Changes are log ratios.
 */
import type { TimingRow } from "../../../records/timing/record.js";
import { isRegressedOrImproved } from "../../../records/timing/states.js";
import { workDelta } from "../../../records/timing/work.js";
import { mean } from "../../../shared/statistics/sum.js";
import { CLEAR_ROUNDS_MAX, mayBecomeClear, TRIAL_TEST } from "../../verdicts/clear.js";
import { CONFIRM_ROUNDS, type Judgement } from "../../verdicts/judge.js";
import { canariesOf, mayCancel, ratiosOf } from "../../verdicts/verdicts.js";
import { mayProveMoreUsage } from "../usage/trial.js";
import {
  ESTIMATE_ROUNDS,
  firstFullLook,
  isEndedByFlaw,
  isTimed,
  isUnedited,
  nextLook,
  roundCount,
  rowsOf,
  seemsSlowerBy,
  seemsUnusable,
  type RowState,
} from "./row-state.js";
import type { SessionPlan } from "./session-plan.js";
import { triesFlawedBase } from "./session-round.js";

/** Why a row needs a round. The most urgent reason comes first. */
const REASONS = [
  "confirmation",
  // It seems much slower, and cannot wait.
  "likely regression",
  "first round",
  // It seems slower than its floor, or is a trial of a million nodes.
  "possible regression",
  "first round of unedited code",
  "its turn",
] as const;

/** About 6 %: above a round's noise, but below the 10 % that a gate must find quickly. */
const MUCH_SLOWER = 0.06;
/** A canary that seems to have changed gets more rounds, since a few noisy ones can differ by chance. */
const CANARY_ROUNDS = { usual: 4, ifMoved: 12 };
/** How long a run that should stop goes on after its first regression. */
const AFTER_FAILURE_MS = 10_000;

/** A run between two rounds. */
export interface SessionSnapshot {
  readonly plan: SessionPlan;
  readonly benchmarks: readonly RowState[];
  readonly canaries: readonly RowState[];
  readonly judgements: ReadonlyMap<TimingRow, Judgement>;
  /** The rest of the budget, or Infinity. */
  readonly leftMs: number;
  /** The expected duration of a row's first round. */
  readonly usualRoundMs: number;
  /** The time since a regression has failed the run. Null if there is none, or if every row must be decided anyway. */
  readonly failedForMs: number | null;
  /** Whether the steps are yet to be counted (`plan.countLater`). */
  readonly awaitsCounts: boolean;
}

export interface Entry {
  readonly state: RowState;
  readonly reason: (typeof REASONS)[number];
  /** Among entries with the same reason, the lowest goes first. */
  readonly place: number;
}

/** The rows that need a round and have time for it, the most urgent first. */
export function queueOf(run: SessionSnapshot): Entry[] {
  const entries = [
    ...run.benchmarks.flatMap((state) => benchmarkEntry(state, run) ?? []),
    ...canaryEntries(run),
  ].filter(({ state }) => (state.costMs ?? run.usualRoundMs) <= run.leftMs);
  const unaffordable = beyondBudget(entries, run);
  const compareBy = (rank: (entry: Entry) => number | boolean) => (a: Entry, b: Entry) =>
    Number(rank(a)) - Number(rank(b));
  const orders = [
    compareBy(({ state }) => state.target.isOptional === true),
    compareBy(({ reason }) => REASONS.indexOf(reason)),
    compareBy((entry) => unaffordable.has(entry)),
    compareBy(({ place }) => place),
  ];
  return entries.sort((a, b) => orders.reduce((found, order) => found || order(a, b), 0));
}

function benchmarkEntry(state: RowState, run: SessionSnapshot): Entry | null {
  const { row } = state;
  const { plan } = run;
  if (row.status !== "measured" || row.skipped || isDroppedAfterFailure(state, run)) return null;
  if (!state.isStarted)
    return isTimed(state) || triesFlawedBase(state, plan) ? firstEntry(state, run) : null;
  if (isEndedByFlaw(state, plan)) return null;

  const { rounds } = ratiosOf(row);
  const slowestFirst = -mean(rounds);
  // More rounds do not help a figure that has no value.
  const judgements = rowsOf(state).flatMap((each) =>
    roundCount(each) > 0 ? (run.judgements.get(each) ?? []) : [],
  );
  if (judgements.some(({ awaitsConfirmation }) => awaitsConfirmation))
    return { state, reason: "confirmation", place: slowestFirst };
  const mayUseMore = run.failedForMs === null && plan.looks.length > 1 && mayProveMoreUsage(row);
  if (mayUseMore) return { state, reason: "likely regression", place: slowestFirst };
  if (!judgements.some(({ isOpen }) => isOpen) || nextLook(state, plan) === 0) return null;

  if (cannotWait(state, run)) return { state, reason: "likely regression", place: slowestFirst };
  if (seemsSlowerBy(row, Math.log1p(row.verdict.floor)))
    return { state, reason: "possible regression", place: slowestFirst };
  return { state, reason: row.isTrial ? "possible regression" : "its turn", place: rounds.length };
}

/** Other slower rows wait for the first rounds of the rest, so that the slowest is the one that gets confirmed. */
function cannotWait(state: RowState, { plan, leftMs }: SessionSnapshot): boolean {
  const isTimeShort = leftMs < state.costMs! * (plan.looks.at(-1)! + CONFIRM_ROUNDS);
  const isPressing =
    isTimeShort || plan.afterRegression === "stop" || mayBecomeClear(ratiosOf(state.row).rounds);
  return (seemsMuchSlower(state) && isPressing) || mayProveSlowerTrial(state.row);
}

/** First the rows whose work has grown most, then trials, then other edited rows. */
function firstEntry(state: RowState, { plan, leftMs }: SessionSnapshot): Entry {
  // A row without any round may hide any change, so it waits for at most half of the budget.
  const mayWait = isUnedited(state) && leftMs > (plan.budgetMs ?? 0) / 2;
  const reason = mayWait ? "first round of unedited code" : "first round";
  const growth = growthOf(state);
  if (growth > Math.log1p(state.row.verdict.floor)) return { state, reason, place: -growth };
  return { state, reason, place: state.row.isTrial ? 0 : isUnedited(state) ? 2 : 1 };
}

/** Canaries run if they may cancel a change. A run without a tolerance also reports them for their own sake. */
function canaryEntries({ plan, canaries, judgements, failedForMs }: SessionSnapshot): Entry[] {
  // Noise explains neither a clear change nor a passed short timing.
  const judged = [...judgements]
    .map(([row, judgement]) => ({ row, judgement }))
    .filter(
      ({ row, judgement: { isClear, passedShortTiming } }) =>
        row.rounds[0] && !isClear && !passedShortTiming,
    );
  const changes = judged.filter(({ judgement: { state } }) =>
    failedForMs === null ? isRegressedOrImproved(state) : state === "regressed",
  );
  const areReported = plan.tolerance === undefined && failedForMs === null && judged.length > 0;
  const moved = canariesOf(canaries.map(({ row }) => row)).filter(({ stable }) => !stable);
  const usual = Math.min(CANARY_ROUNDS.usual, plan.looks.at(-1)!);
  const goalOf = (row: TimingRow): number => {
    if (roundCount(row) > usual || moved.some(({ id }) => id === row.id))
      return CANARY_ROUNDS.ifMoved;
    return areReported || mayCancel(row, changes) ? usual : 0;
  };
  // Their turns begin when the benchmarks have enough rounds for a verdict.
  return canaries
    .filter(({ row }) => row.status === "measured" && roundCount(row) < goalOf(row))
    .map((state) => ({
      state,
      reason: "its turn",
      place: firstFullLook(plan) + roundCount(state.row),
    }));
}

/**
 * If all rows took turns in a short budget, none would reach its next look. So only those take turns that reach it
 * together: first the rows with an earlier look, and of those the cheapest.
 * @returns the others
 */
function beyondBudget(entries: readonly Entry[], { plan, leftMs }: SessionSnapshot): Set<Entry> {
  const needs = entries
    .filter(({ reason, state }) => reason === "its turn" && state.target.scope !== "canary")
    .map((entry) => {
      const look = nextLook(entry.state, plan);
      return { entry, look, ms: entry.state.costMs! * (look - roundCount(entry.state.row)) };
    })
    .sort((a, b) => a.look - b.look || a.ms - b.ms);
  const beyond = new Set<Entry>();
  let plannedMs = 0;
  for (const { entry, ms } of needs) {
    if (plannedMs + ms <= leftMs) plannedMs += ms;
    else beyond.add(entry);
  }
  return beyond;
}

/** Whether a row gets no more rounds because another one has failed the run. */
export function isDroppedAfterFailure(state: RowState, run: SessionSnapshot): boolean {
  const { plan, failedForMs } = run;
  const { rounds } = ratiosOf(state.row);
  if (failedForMs === null || mayBecomeClear(rounds)) return false;
  if (rounds.length >= ESTIMATE_ROUNDS) return true;
  // If one unedited row is much slower, changed data may slow the others too, and each needs an accept entry.
  const needsNoEstimate =
    plan.tolerance !== undefined &&
    rounds.length === 0 &&
    isUnedited(state) &&
    !run.benchmarks.some((other) => isUnedited(other) && seemsMuchSlower(other));
  const takesTooLong = state.row.isTrial || run.awaitsCounts || failedForMs > AFTER_FAILURE_MS;
  return needsNoEstimate || (plan.afterRegression === "stop" && takesTooLong);
}

function seemsMuchSlower({ row }: RowState): boolean {
  return seemsSlowerBy(row, MUCH_SLOWER) && !seemsUnusable(row);
}

/** Before its first test, half of the floor is enough: a trial needs those rounds for any verdict, and one is noisy. */
function mayProveSlowerTrial(row: TimingRow): boolean {
  const count = roundCount(row);
  const least = (count < TRIAL_TEST.roundsMin ? 0.5 : 1) * Math.log1p(row.verdict.floor);
  return row.isTrial === true && count < CLEAR_ROUNDS_MAX && seemsSlowerBy(row, least);
}

/** The change of the step count. It is 0 if the counts are missing, or vary between processes of the same side. */
function growthOf({ row: { work }, target }: RowState): number {
  if (work === undefined) return target.firstGrowth ?? 0;
  return work.isRepeatable ? (workDelta(work) ?? 0) : 0;
}
