/** Checks benchmarks for flaws, such as work that is optimised away, before they are timed. */
import { isUsersTask } from "../../gate/measures/checks/pair.js";
import { emptyRow, type Target } from "../../gate/measures/timing/row.js";
import { ifSound } from "../../gate/verdicts/verdicts.js";
import { baseFlaw } from "../../records/timing/flaws.js";
import type { TimingRow } from "../../records/timing/record.js";
import { Interrupted } from "../../shared/errors.js";
import type { Context } from "../frame/context.js";
import { isKnown, usageOf } from "./usage.js";
import { budgetLeftMs, type Run, type Findings } from "./run.js";
import { withScriptFlaws } from "./guesses.js";

/** The share of the remaining budget that this check may use. */
const CHECK_SHARE = 0.25;

/** Measures memory use and load time, and checks the benchmarks for flaws. */
export async function check(counted: Omit<Findings, "usage">, run: Run): Promise<Findings> {
  const { options, context } = run;
  const { stages, onlyUsage } = options;
  let { targets } = counted;
  // An increase is judged as a regression only with --also usage.
  const isJudged = options.also?.includes("usage") === true;
  const usage = stages.usage
    ? await usageOf(targets, { isJudged, isOnly: onlyUsage, budgetMs: budgetLeftMs(run) }, context)
    : [];
  if (stages.check) targets = await withChecks(targets, budgetLeftMs(run), context);
  if (stages.verdicts) targets = await withScriptFlaws(targets, run);
  // With `onlyUsage`, keep only the targets whose result is known without timing: equal work, or not comparable.
  return { ...counted, usage, targets: onlyUsage ? targets.filter(isKnown) : targets };
}

/** Checks the bystanders whose timing failed. An old flaw may be the cause, such as unfinished work that piles up. */
export async function withLateChecks(
  rows: readonly TimingRow[],
  all: readonly Target[],
  signal: AbortSignal,
  context: Context,
): Promise<readonly TimingRow[]> {
  const failed = new Set(rows.filter(({ status }) => status === "failed").map(({ id }) => id));
  const targets = all.filter(({ id, isBystander }) => isBystander && failed.has(id));
  if (targets.length === 0) return rows;
  const { checkTargets } = await context.sampler();
  const flaws = await checkTargets({ targets, signal, onFile: () => undefined });
  const flawed = targets
    .map((target) => ifSound({ ...emptyRow(target), flaws: [...flaws.get(target.id)!] }, {}))
    .filter((row) => baseFlaw(row) !== undefined);
  return rows.map((row) => flawed.find(({ id }) => id === row.id) ?? row);
}

/**
 * Returns all targets (benchmarks to compare between base and head) with their flaws added to `known`, which holds
 * the findings from before timing. Checks only the user's own tasks that still have to be timed.
 */
async function withChecks(
  allTargets: readonly Target[],
  budgetMs: number | null,
  context: Context,
): Promise<readonly Target[]> {
  // A target `isKnown` if it needs no timing: it cannot be compared, or base and head execute the same steps.
  const targetsToCheck = allTargets.filter(
    (one) => isUsersTask(one.base) && isUsersTask(one.head) && !isKnown(one) && !one.isBystander,
  );
  if (targetsToCheck.length === 0) return allTargets;
  const { checkTargets } = await context.sampler();
  const flawsById = await context.watch(async ({ progress, signal }) => {
    // One signal that fires when the check's share of the budget is used up, or none if there is no budget.
    const timeouts =
      budgetMs === null ? [] : [AbortSignal.timeout(Math.ceil(budgetMs * CHECK_SHARE))];
    const flaws = await checkTargets({
      targets: targetsToCheck,
      signal: AbortSignal.any([signal, ...timeouts]),
      onFile: (file, done, files) => progress.step(`checking ${file}`, done, files),
    });
    if (signal.aborted) throw new Interrupted("stopped before anything was timed");
    if (timeouts[0]?.aborted)
      progress.note("  the budget ran out before all benchmarks were checked");
    return flaws;
  });
  return allTargets.map((target) => {
    const flaws = [...(target.known?.flaws ?? []), ...(flawsById.get(target.id) ?? [])];
    return flaws.length === 0 ? target : { ...target, known: { ...target.known, flaws } };
  });
}
