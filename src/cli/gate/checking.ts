/** Checks benchmarks for flaws, such as an input that the first call uses up, before they are timed. */
import { isUsersTask } from "../../harness/measures/checks/pair.js";
import { Reliance } from "../../harness/measures/checks/reliance.js";
import type { Target } from "../../harness/measures/timing/row.js";
import type { SessionPlan } from "../../harness/measures/timing/session-plan.js";
import { throwIfStopped } from "../../harness/tasks/processes/stops.js";
import type { Flaw } from "../../records/timing/flaw-schema.js";
import { Interrupted } from "../../shared/errors.js";
import { isKnown } from "./usage.js";
import { budgetLeftMs, type Comparison, type Findings } from "./stage-data.js";
import { withScriptFlaws } from "./guesses.js";

/** The share of the remaining budget that the checks of `--count` may use. */
const CHECK_SHARE = 0.25;

/** Adds the flaws that must be known from the start. A timing session checks each row when its turn comes. */
export async function check(
  counted: Omit<Findings, "usage">,
  comparison: Comparison,
): Promise<Findings> {
  const { stages, onlyUsage, count } = comparison.options;
  let { targets } = counted;
  if (stages.check && count === true) targets = await withChecks(targets, comparison);
  if (stages.verdicts) targets = await withScriptFlaws(targets, comparison);
  const usage = stages.usage ? targets.filter((target) => !isKnown(target)) : [];
  // With `onlyUsage`, keep only the targets whose result is known without timing: equal work, or not comparable.
  return { ...counted, usage, targets: onlyUsage ? targets.filter(isKnown) : targets };
}

/** The check for a timing session, or undefined if no target needs one. */
export function checkInTurn(
  all: readonly Target[],
  { options, context }: Comparison,
): SessionPlan["check"] {
  if (!options.stages.check || !all.some(needsCheck)) return undefined;
  const reliance = relianceOf(all.filter(needsCheck));
  return async (target, signal) => {
    if (!needsCheck(target)) return target;
    const { checkTargets } = await context.sampler();
    const flawsById = await checkTargets({ targets: [target], reliance, signal });
    throwIfStopped();
    return withFlaws(target, flawsById.get(target.id));
  };
}

/** `--count` has the verdicts of all rows before it times any. */
async function withChecks(
  all: readonly Target[],
  comparison: Comparison,
): Promise<readonly Target[]> {
  const targets = all.filter(needsCheck);
  if (targets.length === 0) return all;
  const budgetMs = budgetLeftMs(comparison);
  const { checkTargets } = await comparison.context.sampler();
  const flawsById = await comparison.context.watch(async ({ progress, signal }) => {
    // One signal that fires when the check's share of the budget is used up, or none if there is no budget.
    const timeouts =
      budgetMs === null ? [] : [AbortSignal.timeout(Math.ceil(budgetMs * CHECK_SHARE))];
    const flaws = await checkTargets({
      targets,
      reliance: relianceOf(targets),
      signal: AbortSignal.any([signal, ...timeouts]),
      onFile: (file, done, files) => progress.step(`checking ${file}`, done, files),
    });
    if (signal.aborted) throw new Interrupted("stopped before anything was timed");
    if (timeouts[0]?.aborted)
      progress.note("  the budget ran out before all benchmarks were checked");
    return flaws;
  });
  return all.map((target) => withFlaws(target, flawsById.get(target.id)));
}

/** Only the user's own tasks are checked, and only if they are timed. */
function needsCheck(target: Target): boolean {
  return isUsersTask(target.base) && isUsersTask(target.head) && !isKnown(target);
}

function relianceOf(targets: readonly Target[]): Reliance {
  return new Reliance(targets.flatMap(({ base, head }) => [base, head]));
}

function withFlaws(target: Target, found: readonly Flaw[] = []): Target {
  const flaws = [...(target.known?.flaws ?? []), ...found];
  return found.length === 0 ? target : { ...target, known: { ...target.known, flaws } };
}
