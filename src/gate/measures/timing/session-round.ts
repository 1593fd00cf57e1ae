/** One round of a row in a session: its settings, and what follows if its base is flawed or its results differ. */
import { baseFlaw } from "../../../records/timing/flaws.js";
import type { TimingRow } from "../../../records/timing/record.js";
import { firstLineOf } from "../../../shared/errors.js";
import { isClearlySlower } from "../../verdicts/verdicts.js";
import { failedInBase } from "../checks/base-failures.js";
import { WARM_UP_MS_MIN, type RoundPlan, type RoundResult } from "./round.js";
import type { RowState } from "./row-state.js";
import { addRound, modelOfBench, type NextRound, type Target } from "./row.js";
import type { SessionHooks, SessionPlan, SessionWorld } from "./session-plan.js";
import { BaseLacksTrial } from "./trial-round.js";
import { isUnedited, seemsVoid } from "./urgency.js";

/** The maximum length of a canary's round. A quad is four timed batches of calls. */
const CANARY_QUADS = 8;
/** Skips the dead-code check, because step counts already show that the benchmark does work. */
export const SHORT_EFFORT = { warmUpMs: WARM_UP_MS_MIN, inspects: false } as const;

/** @param options.signal aborts at the end of the budget, if there is one */
export function planRound(
  state: RowState,
  plan: SessionPlan,
  hooks: SessionHooks,
  { confirms, signal }: { readonly confirms: boolean; readonly signal?: AbortSignal },
): NextRound {
  const { target } = state;
  const isCanary = target.scope === "canary";
  const isBuiltIn = target.head.suite === undefined;
  return {
    seed: plan.seed,
    confirms,
    quads: isCanary ? Math.min(CANARY_QUADS, plan.quads) : plan.quads,
    figures: isCanary ? [] : (plan.figures ?? []),
    ...(signal === undefined ? {} : { signal }),
    ...(isUnedited(state) && isBuiltIn && { effort: SHORT_EFFORT }),
    onBlock: (side, block) => hooks.onBlock?.(target.id, side, block),
  };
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
export async function addSessionRound(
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
  return added?.row.status === "measured" && !seemsVoid(added) ? added : null;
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
export function isOneTask({ base, head, known }: Target): boolean {
  return base.variant === head.variant || known?.bench?.renamedFrom !== undefined;
}

/** A base that is too fast to measure takes at most its measured time, so a clearly slower head can be judged. */
function despiteEmptyBase(row: TimingRow): TimingRow {
  const isOnlyBaseEmpty = row.status === "dead-code" && row.tasks?.head.isEmpty === false;
  return isOnlyBaseEmpty && isClearlySlower(row) ? { ...row, status: "measured", note: null } : row;
}

/** If the results of base and head differ, the plan may still have the row timed, provided its backends agree. */
async function addDespiteOtherResults(
  { row, target }: RowState,
  next: NextRound,
  { timesOtherResults }: SessionPlan,
  world: SessionWorld,
): ReturnType<typeof addRound> {
  const measure = (round: RoundPlan) => world.measureRound(target, round);
  const added = await addRound(row, next, measure);
  const differsFromTheStart = added.row.status === "incorrect" && row.rounds.length === 0;
  if (!differsFromTheStart || timesOtherResults !== true) return added;
  for (const side of ["head", "base"] as const) {
    if (await world.backendsAgree(target[side])) continue;
    const note = `results differ, and in the ${side} WASM and TypeScript disagree`;
    return { ...added, row: { ...added.row, note } };
  }
  const timed = await addRound({ ...row, hasOtherResults: true }, next, measure);
  // The sides may also differ in their size.
  return timed.row.status === "incorrect" ? added : timed;
}
