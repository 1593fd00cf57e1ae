/**
 * Runs the experiments of `hearsay wasm --why`, which look for changes that make a WASM function faster. A change is a
 * compiler flag or a way of calling the module. Three of them get special treatment here:
 * - UNCHECKED turns off bounds checks.
 * - RESETTING uses the AssemblyScript runtime that has no garbage collector, and resets the heap after each call.
 * - RESIDENT leaves the arguments and the result in the module's memory, instead of copying them on each call.
 *
 * The best of many noisy timings looks better than it is. So screening the changes, confirming them and comparing with
 * TypeScript each use their own rounds of timing.
 *
 * A "step" (`WhyStep`) is one combination of changes that was tried. Only `whySteps` and `plan.onStep` use the word
 * for something else: a unit of the progress bar.
 */
import { relative } from "node:path";
import type {
  Ratio,
  SideProfile,
  TriedChange,
  Why,
  WhyStep,
} from "../../../records/wasm/record.js";
import { firstLineOf, TrialFailure } from "../../../shared/errors.js";
import { isSureGain } from "../../../shared/statistics/interval.js";
import { inOneProcess } from "../../measures/count/process.js";
import type { VariantSource } from "../../tasks/processes/messages.js";
import type { Profile, Stack } from "../../measures/profile/stacks.js";
import type { SuiteFile } from "../../tasks/suites/file.js";
import { WARM_UP_MS_MIN, withProcesses } from "../../measures/timing/round.js";
import type { TimedBackend } from "../../tasks/wasm/declaration.js";
import type { SurveyReply } from "../../tasks/wasm/messages.js";
import { measureRatio, pairOfSize, type RowsPlan } from "../rows.js";
import {
  CHANGES,
  exportLines,
  RESETTING,
  RESIDENT,
  taskOfChanges,
  UNCHECKED,
  withChanges,
  type Change,
  type Settings,
} from "../../tasks/wasm/changes.js";
import { hotConversions } from "./conversions.js";
import { timeParts } from "./time-parts.js";

/** The minimum speed-up worth recommending. Code placement alone can cause smaller ones. */
const GAIN_MIN = 1.05;
/** A reset of the heap also frees global objects. So it must look this much faster than a safer change. */
const RESET_LEAD = 1.15;
/** The rounds in which each change is screened on its own. They give its `firstGain`. */
const FIRST_ROUNDS = 2;
/** With fewer rounds an interval is too wide to confirm most gains. */
const ROUNDS_MIN = 4;
/** For the progress bar: the usual numbers of changes that are screened, confirmed and compared with TypeScript. */
const USUAL = { screened: 6, confirmed: 3, recommended: 2 };

export interface WhyPlan extends RowsPlan {
  readonly profile: typeof profileTask;
}

/** The expected length of the progress bar, in calls of `plan.onStep`. */
export function whySteps({ rounds }: Pick<RowsPlan, "rounds">): number {
  const { screened, confirmed, recommended } = USUAL;
  // The 3 fixed calls are for compiling the variants, and profiling each side.
  return 3 + screened * FIRST_ROUNDS + (confirmed + recommended) * Math.max(ROUNDS_MIN, rounds);
}

/** @returns null if profiling failed */
export async function profileTask(
  source: VariantSource,
  signal: AbortSignal,
): Promise<readonly Stack[] | null> {
  const request = { ask: "profile", source, repository: process.cwd() } as const;
  const outcome = await inOneProcess<Profile>([request], signal)[0]!;
  return outcome.status === "done" ? outcome.value.wholeStacks! : null;
}

/**
 * @param callingShare the measured share of time spent entering the module
 * @returns null if profiling failed
 */
export async function profileSide(
  file: SuiteFile,
  size: number,
  side: TimedBackend,
  callingShare: number | undefined,
  plan: WhyPlan,
): Promise<SideProfile | null> {
  plan.onStep(`profiling ${side}`);
  const found = await plan.profile(pairOfSize(file, size, side, side).base, plan.signal);
  return found && timeParts(found, side, callingShare);
}

/** The function under study, and how to time it. */
interface Subject {
  readonly file: SuiteFile;
  /** Results are compared at all sizes. The last one is timed. */
  readonly sizes: readonly number[];
  /** The user's own settings, before any change. */
  readonly written: Settings;
  readonly plan: WhyPlan;
}

/**
 * Profiles both sides, screens each change alone, combines the promising ones step by step, and times the best
 * combinations against TypeScript. Returns partial results if the signal aborts.
 * @param variants the user's own settings (`written`), and the outcome of compiling each change (`built`)
 * @param callingShare the measured share of time spent entering the module, at the largest size
 */
export async function findWhy(
  file: SuiteFile,
  sizes: readonly number[],
  variants: NonNullable<SurveyReply["variants"]>,
  callingShare: number | undefined,
  given: WhyPlan,
): Promise<Why> {
  const { written, built } = variants;
  const plan = { ...given, rounds: Math.max(ROUNDS_MIN, given.rounds) };
  const subject = { file, sizes, written, plan };
  const size = sizes.at(-1)!;
  const profiles: Why["profiles"] = { wasm: null, ts: null };
  for (const side of ["wasm", "ts"] as const)
    profiles[side] = await profileSide(file, size, side, callingShare, plan);
  const tried: TriedChange[] = [];
  for (const candidate of built) {
    const change = changeOf(candidate);
    const { title, price } = change;
    // Before screening, the status "timed" means "to be timed": the change compiled, and gave different code.
    const canBeTimed = candidate.status === "timed";
    const screening = canBeTimed ? await screenChange(subject, change) : { firstGain: null };
    if (plan.signal.aborted) break;
    tried.push({ ...candidate, title, price, ...screening });
  }
  const steps = await combineChanges(subject, tried);
  // Time the best steps against TypeScript, and write the results into these same elements of `steps`.
  for (const step of recommendedSteps(steps)) {
    const task = taskOfChanges(step.changes.map((id) => changeOf({ id })));
    const { ratio, failure } = await attempt(() => timeTasks(subject, "against ts", [task, "ts"]));
    Object.assign(step, { tsOverWasm: ratio, failure, isKept: failure === null });
  }
  const conversions = hotConversions(file.root, written, profiles.wasm);
  return { size, tried, steps, profiles, ...(conversions.length > 0 && { conversions }) };
}

function changeOf({ id }: Pick<Change, "id">): Change {
  return CHANGES.find((change) => change.id === id)!;
}

/**
 * Times two tasks at the largest size. A task names a version of the function: "ts", "wasm", or WASM with changes, such
 * as "wasm+unchecked". `candidate` is always WASM, and `reference` may be either.
 * @returns how many times faster `candidate` is than `reference`, or null if the signal aborted
 */
function timeTasks(
  { file, sizes, plan }: Subject,
  name: string,
  [candidate, reference]: readonly [string, string],
  rounds = plan.rounds,
): Promise<Ratio | null> {
  const pair = pairOfSize(file, sizes.at(-1)!, candidate, reference);
  // `plan.cold` sets the warm-up of a new process: its length, and how long the speed must then stay steady (`holdMs`).
  // WebAssembly is fully optimised sooner than JavaScript, so it needs less of both.
  const areBothWasm = reference !== "ts";
  const fullWarmUpMs = plan.cold?.warmUpMs ?? WARM_UP_MS_MIN;
  const warmUpMs = areBothWasm ? fullWarmUpMs / 2 : fullWarmUpMs;
  const holdMs = areBothWasm ? 0 : (plan.cold?.holdMs ?? 0);
  const cold = { ...plan.cold, warmUpMs, holdMs, inspects: false };
  return measureRatio(`${candidate}, ${name}`, pair, { ...plan, rounds, cold });
}

/** Returns a variant's failure as a result of the experiment instead of throwing it. */
export async function attempt(
  work: () => Promise<Ratio | null>,
): Promise<{ readonly ratio: Ratio | null; readonly failure: string | null }> {
  try {
    return { ratio: await work(), failure: null };
  } catch (error) {
    if (!(error instanceof TrialFailure)) throw error;
    return { ratio: null, failure: error.message };
  }
}

async function screenChange(
  subject: Subject,
  change: Change,
): Promise<Pick<TriedChange, "status" | "failure" | "firstGain">> {
  const tasks = [taskOfChanges([change]), "wasm"] as const;
  const { ratio, failure } = await attempt(() =>
    timeTasks(subject, "first look", tasks, FIRST_ROUNDS),
  );
  return {
    status: failure === null ? "timed" : "failed",
    failure,
    firstGain: ratio?.ratio ?? null,
  };
}

/**
 * Adds the promising changes one by one, best first. RESIDENT is the most invasive, so it comes last.
 * @returns a step for each combination that was tried, whether or not it was kept
 */
async function combineChanges(subject: Subject, tried: readonly TriedChange[]): Promise<WhyStep[]> {
  const screenedChanges = tried.filter(({ firstGain }) => firstGain !== null);
  const rankOf = ({ id, firstGain }: TriedChange): number =>
    firstGain! / (id === RESETTING.id ? RESET_LEAD : 1);
  const promising = screenedChanges
    .filter(({ firstGain }) => firstGain! >= GAIN_MIN)
    .sort((a, b) => rankOf(b) - rankOf(a))
    .map(changeOf);
  const steps: WhyStep[] = [];
  let kept: readonly Change[] = [];
  // Times the kept changes plus this one against the kept changes alone, and keeps it if it gains enough.
  const tryAddingIfEligible = async (change: Change): Promise<void> => {
    // Only one change of a group, such as the runtimes, can be kept. This also skips a change that is already kept.
    const isGroupFree = kept.every(({ group }) => group !== change.group);
    const wasScreened = screenedChanges.some(({ id }) => id === change.id);
    if (!isGroupFree || !wasScreened) return;
    // A heap reset would free resident data.
    const compatibleChanges = change === RESIDENT ? withoutHeapReset(kept, promising) : kept;
    const changes = [...compatibleChanges, change];
    const step = await confirmChanges(subject, changes, kept);
    if (subject.plan.signal.aborted) return;
    steps.push(step);
    if (step.isKept) kept = changes;
  };
  for (const change of promising) if (change !== RESIDENT) await tryAddingIfEligible(change);
  // A kept change removes a cost that may have hidden others. So try these two even if they gained little alone.
  const wasUncheckedTried = steps.some(({ id }) => id === UNCHECKED.id);
  if (kept.length > 0 && !wasUncheckedTried) await tryAddingIfEligible(UNCHECKED);
  if (promising.includes(RESIDENT) || kept.length > 0) await tryAddingIfEligible(RESIDENT);
  // Without the cost of copying, bounds checks may matter after all. So try UNCHECKED again.
  if (kept.includes(RESIDENT)) await tryAddingIfEligible(UNCHECKED);
  return steps;
}

/** Replaces RESETTING with the best other runtime in `bestFirst`, or drops it if there is none. */
function withoutHeapReset(changes: readonly Change[], bestFirst: readonly Change[]): Change[] {
  const otherRuntime = bestFirst.find(
    (change) => change.group === RESETTING.group && change !== RESETTING,
  );
  if (otherRuntime === undefined) return changes.filter((change) => change !== RESETTING);
  return changes.map((change) => (change === RESETTING ? otherRuntime : change));
}

/** Times `changes` against `before`. They are kept if the gain reaches GAIN_MIN and its interval lies above 1. */
async function confirmChanges(
  subject: Subject,
  changes: readonly Change[],
  before: readonly Change[],
): Promise<WhyStep> {
  const { file, written } = subject;
  const task = taskOfChanges(changes);
  const { ratio: gain, failure } = await attempt(async () => {
    await compareSmallerSizes(subject, task);
    return timeTasks(subject, "confirming", [task, taskOfChanges(before)]);
  });
  const settings = withChanges(written, changes);
  const relativeToRoot = (path: string): string => relative(file.root, path).replaceAll("\\", "/");
  const { addedSource, source } = settings;
  return {
    id: changes.at(-1)!.id,
    changes: changes.map(({ id }) => id),
    gain,
    failure,
    isKept: gain !== null && gain.ratio >= GAIN_MIN && isSureGain(gain),
    isResident: changes.includes(RESIDENT),
    tsOverWasm: null,
    // The lines that the user must add to get these changes: exports in the inputs file, and any AssemblyScript.
    edits: [
      ...exportLines(written, settings).map((line) => ({ file: file.suite, line })),
      ...(addedSource ? [{ file: relativeToRoot(source!), line: addedSource }] : []),
    ],
  };
}

/** Compares results at the smaller sizes. The first timing round covers the largest. */
async function compareSmallerSizes({ file, sizes, plan }: Subject, task: string): Promise<void> {
  if (sizes.length === 1 || plan.signal.aborted) return;
  const pair = pairOfSize(file, sizes[0]!, task, "wasm");
  await withProcesses({ ...plan, pair }, async (both) => {
    for (const size of sizes.slice(0, -1)) {
      const { mismatch } = await both.compare(pairOfSize(file, size, task, "wasm"));
      if (mismatch !== null) throw new Error(mismatch.note);
    }
  }).catch((error: Error) => {
    throw new TrialFailure(firstLineOf(error));
  });
}

/** The best step that still copies the arguments on each call, and the best one that leaves them in the module. */
function recommendedSteps(steps: readonly WhyStep[]): WhyStep[] {
  // Each kept step is faster than the one before it, so the last is the best.
  const bestCopying = steps.findLast(({ isKept, isResident }) => isKept && !isResident);
  const bestResident = steps.findLast(({ isKept, isResident }) => isKept && isResident);
  return [bestCopying, bestResident].filter((step) => step !== undefined);
}
