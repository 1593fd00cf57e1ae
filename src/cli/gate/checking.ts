/** Checks benchmarks for flaws, such as work that is optimised away, before they are timed. */
import { isUsersTask } from "../../gate/checks/pair.js";
import type { Target } from "../../gate/timing/row.js";
import { Interrupted } from "../../shared/errors.js";
import type { Context } from "../frame/context.js";
import { isKnown } from "./usage.js";

/** The share of the remaining budget that this check may use. */
const CHECK_SHARE = 0.25;

/**
 * Returns the targets (benchmarks to compare between base and head) with their flaws added to `known`, which holds
 * what is known before timing. Checks only the user's own tasks that still have to be timed.
 */
export async function withChecks(
  all: readonly Target[],
  budgetMs: number | null,
  context: Context,
): Promise<readonly Target[]> {
  const targets = all.filter(
    (one) => isUsersTask(one.base) && isUsersTask(one.head) && !isKnown(one),
  );
  if (targets.length === 0) return all;
  const { checkTargets } = await context.sampler();
  const flawsById = await context.watch(async ({ progress, signal }) => {
    const timeouts =
      budgetMs === null ? [] : [AbortSignal.timeout(Math.ceil(budgetMs * CHECK_SHARE))];
    const flaws = await checkTargets({
      targets,
      signal: AbortSignal.any([signal, ...timeouts]),
      onFile: (file, done, files) => progress.step(`checking ${file}`, done, files),
    });
    if (signal.aborted) throw new Interrupted("stopped before anything was timed");
    if (timeouts[0]?.aborted)
      progress.note("  the budget ran out before all benchmarks were checked");
    return flaws;
  });
  return all.map((target) => {
    const flaws = [...(target.known?.flaws ?? []), ...(flawsById.get(target.id) ?? [])];
    return flaws.length === 0 ? target : { ...target, known: { ...target.known, flaws } };
  });
}
