/** Runs one round of a row in a session, and decides what follows if its base is flawed or its results differ. */
import { baseFlaw } from "../../../records/timing/flaws.js";
import type { MeasuredRound, TimingRow } from "../../../records/timing/record.js";
import { firstLineOf } from "../../../shared/errors.js";
import { mean } from "../../../shared/statistics/sum.js";
import { callsOfRow } from "../../verdicts/block-size.js";
import { mayBecomeClear } from "../../verdicts/clear.js";
import { isClearlySlower, ratiosOf } from "../../verdicts/verdicts.js";
import { failedInBase } from "../checks/base-failures.js";
import { withFigures } from "./figures.js";
import { WARM_UP_MS_MIN, type RoundPlan, type RoundResult } from "./round.js";
import {
  ESTIMATE_ROUNDS,
  firstFullLook,
  isUnedited,
  mayBeSlower,
  nextCostMs,
  rowsOf,
  seemsUnusable,
  type RowState,
} from "./row-state.js";
import { addRound, modelOfBench, type NextRound, type Target } from "./row.js";
import type { SessionHooks, SessionPlan, SessionWorld } from "./session-plan.js";
import { BaseLacksTrial } from "./trial-round.js";

/** The maximum length of a canary's round. A quad is four timed batches of calls. */
const CANARY_QUADS = 8;
/** Skips the dead-code check, because step counts already show that the benchmark does work. */
export const SHORT_EFFORT = { warmUpMs: WARM_UP_MS_MIN, inspects: false } as const;

interface RoundContext {
  readonly plan: SessionPlan;
  readonly hooks: SessionHooks;
  readonly world: SessionWorld;
}

/**
 * Adds one round to the row. If the round fails, the row gets the status "failed".
 * @param round.leftMs the rest of the budget, or Infinity
 * @returns false if the end of the budget or Ctrl-C stopped it
 */
export async function runRound(
  state: RowState,
  { confirms, leftMs }: { readonly confirms: boolean; readonly leftMs: number },
  { plan, hooks, world }: RoundContext,
): Promise<boolean> {
  const { target, row } = state;
  if (leftMs <= 0 || plan.signal.aborted) return false;
  const expiry = leftMs === Infinity ? undefined : world.timeout(Math.ceil(leftMs));
  const isCanary = target.scope === "canary";
  const isBuiltIn = target.head.suite === undefined;
  const next: NextRound = {
    seed: plan.seed,
    confirms,
    quads: isCanary ? Math.min(CANARY_QUADS, plan.quads) : plan.quads,
    figures: isCanary ? [] : (plan.figures ?? []),
    ...(expiry && { signal: expiry }),
    ...(isUnedited(state) && isBuiltIn && { effort: SHORT_EFFORT }),
    onBlock: (side, block) => hooks.onBlock?.(target.id, side, block),
  };
  state.isStarted = true;
  let finished: MeasuredRound | null = null;
  try {
    const added = await addSessionRound(state, next, plan, world);
    if (added === null) return true;
    finished = added.found.round;
    state.row = added.row;
    state.figureRows = withFigures(state.figureRows, state.row, added.found.figures ?? {});
    if (finished !== null) state.costMs = nextCostMs(state.row);
  } catch (error) {
    if (expiry?.aborted === true || plan.signal.aborted) return false;
    const reason = firstLineOf(error);
    const note = confirms ? `failed during the confirmation: ${reason}` : reason;
    state.row = { ...row, status: "failed", note };
    state.figureRows = withFigures(state.figureRows, state.row, {});
  }
  // Report each row with only the new round, which its seed identifies.
  for (const each of rowsOf(state))
    hooks.onRow?.({ ...each, rounds: each.rounds.filter(({ seed }) => seed === finished?.seed) });
  return true;
}

/**
 * Probes a row at most once: extra processes find out how long V8 takes to compile the benchmark, so that later rounds
 * warm up for long enough. That costs about a round, so a row that may end soon gets none.
 */
export async function probeIfDue(
  state: RowState,
  plan: SessionPlan,
  world: SessionWorld,
): Promise<void> {
  const { row, target } = state;
  const { evidence } = row;
  if (evidence === undefined || state.isProbed || !needsProbe(state, plan)) return;
  state.isProbed = true;
  const tiers = await world.probePair(target, callsOfRow(row));
  state.row = { ...row, evidence: { ...evidence, tiers } };
}

function needsProbe(state: RowState, plan: SessionPlan): boolean {
  const { row, target } = state;
  const { rounds } = ratiosOf(row);
  if (plan.probes === false || target.scope === "canary") return false;
  if (plan.clearLevel !== undefined && plan.looks.length > 1 && mayBecomeClear(rounds))
    return false;
  if (isUnedited(state) && rounds.length < ESTIMATE_ROUNDS) return false;
  // A task's first round has a long warm-up anyway, so it shows what a probe could reveal.
  if (plan.tolerance !== undefined && row.tasks !== undefined)
    return mayBeSlower(row) || rounds.length >= firstFullLook(plan);
  const seemsChanged = Math.abs(mean(rounds)) > row.verdict.floor;
  return plan.budgetMs === null || seemsChanged || rounds.length >= plan.looks[0]!;
}

/** Whether a row with a flawed base gets one round, which shows whether its head may be clearly slower. */
export function triesFlawedBase({ row, target }: RowState, { revision }: SessionPlan): boolean {
  const flaw = baseFlaw(row);
  // With "foreign" code, both sides run the same.
  return (
    revision !== undefined && flaw !== undefined && flaw.kind !== "foreign" && isOneTask(target)
  );
}

interface Added {
  readonly row: TimingRow;
  readonly found: Pick<RoundResult, "round" | "figures">;
}

/**
 * A row whose base is flawed keeps its first round only if the head may be clearly slower. Otherwise its times mean nothing,
 * and so does a failure: work that the calls leave unfinished may pile up.
 * @returns null if the round is dropped
 */
async function addSessionRound(
  state: RowState,
  next: NextRound,
  plan: SessionPlan,
  world: SessionWorld,
): Promise<Added | null> {
  if (
    modelOfBench(state.target.head) !== undefined &&
    isOneTask(state.target) &&
    state.row.rounds.length === 0
  )
    return addFirstOfModel(state, next, world);
  const adding = addDespiteOtherResults(state, next, plan, world).then(({ row, found }) => ({
    row: isOneTask(state.target) ? despiteEmptyBase(row) : row,
    found,
  }));
  if (state.row.rounds.length > 0 || baseFlaw(state.row) === undefined) return adding;
  const added = await adding.catch(() => null);
  return added?.row.status === "measured" && !seemsUnusable(added.row) ? added : null;
}

/** A new, repaired or corrected model fails nothing, and has no time to compare with. */
async function addFirstOfModel(
  { row, target }: RowState,
  next: NextRound,
  world: SessionWorld,
): Promise<Added> {
  try {
    const added = await addRound(row, next, (round) => world.measureRound(target, round));
    if (added.row.status !== "incorrect") return added;
    const note = "its results have changed, so its time was not measured";
    return { ...added, row: { ...added.row, status: "measured", note, skipped: "results" } };
  } catch (error) {
    if (!(error instanceof BaseLacksTrial)) throw error;
    const reason = firstLineOf(error);
    const found = { round: null };
    if (!target.isNewModel) return { row: failedInBase(row, reason), found };
    const note = `the base cannot run it: ${reason}`;
    return { row: { ...row, status: "missing-base", note }, found };
  }
}

/** False if two different tasks are compared. A flaw in the first then leaves nothing to compare with. */
function isOneTask({ base, head, known }: Target): boolean {
  return base.variant === head.variant || known?.bench?.renamedFrom !== undefined;
}

/** A base that is too fast to measure takes at most its measured time, so a clearly slower head can be judged. */
function despiteEmptyBase(row: TimingRow): TimingRow {
  const isOnlyBaseEmpty = row.status === "dead-code" && row.tasks?.head.isEmpty === false;
  return isOnlyBaseEmpty && isClearlySlower(row) ? { ...row, status: "measured", note: null } : row;
}

/** If the results of base and head differ, the plan may still have the row timed, provided its backends agree. */
export async function addDespiteOtherResults(
  { row, target }: Pick<RowState, "row" | "target">,
  next: NextRound,
  { timesOtherResults }: Pick<SessionPlan, "timesOtherResults">,
  world: SessionWorld,
): ReturnType<typeof addRound> {
  const measure = (round: RoundPlan) => world.measureRound(target, round);
  const added = await addRound(row, next, measure);
  const differsFromTheStart = added.row.status === "incorrect" && row.rounds.length === 0;
  if (!differsFromTheStart || timesOtherResults !== true) return added;
  for (const side of target.head.suite === undefined ? (["head", "base"] as const) : []) {
    if (await world.backendsAgree(target[side])) continue;
    const note = `results differ, and in the ${side} WASM and TypeScript disagree`;
    return { ...added, row: { ...added.row, note } };
  }
  const timed = await addRound({ ...row, hasOtherResults: true }, next, measure);
  // The sides may also differ in their size.
  return timed.row.status === "incorrect" ? added : timed;
}
