/** One round of a row in a session: its settings, and what follows if base and head give different results. */
import { WARM_UP_MS_MIN, type RoundPlan } from "./round.js";
import type { RowState } from "./row-state.js";
import { addRound, type NextRound } from "./row.js";
import type { SessionHooks, SessionPlan, SessionWorld } from "./session-plan.js";
import { isUnedited } from "./urgency.js";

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

/** If the results of base and head differ, the plan may still have the row timed, provided its backends agree. */
export async function addSessionRound(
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
