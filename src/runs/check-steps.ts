/**
 * Runs a user's protocol code (its "steps") with runtime checks, such as bounds checks, in the user's own scenarios.
 * The checked trials are additional, so they do not affect measured times. Their number depends on the size of the
 * scenarios, never on elapsed time.
 */
import type { RunRecord } from "../records/run/record.js";
import type { SweptRun } from "../records/sweep/record.js";
import { InputError, TrialFailure } from "../shared/errors.js";
import { sum } from "../shared/statistics/sum.js";
import { StepFault, announceWarnings } from "../shared/step-findings.js";
import { formatCount } from "../shared/units.js";
import { announceWait } from "../shared/waits.js";
import { TOLERANT, withIndexChecks } from "../simulator/compile/outputs.js";
import { withLength } from "../simulator/scenario/length.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import { WorkerPool } from "../workers/pool.js";
import { runScenario } from "./run-scenario.js";
import { TrialExecutor } from "./trials.js";
import type { RunHooks } from "./types.js";

/**
 * The largest run that is checked in full, in nodes × trials over all scenarios. Checking it takes
 * about as long as compiling the WebAssembly module.
 */
const SMALL_RUN_SIZE_MAX = 50_000;
/** A trial with a higher round limit counts as proportionally more trials. */
const USUAL_ROUNDS_MAX = 1000;
/** The share of a large run's time that its check may take. */
const CHECK_SHARE = 0.1;
/**
 * The time of a round on each backend, and with checks, relative to WebAssembly. `checked` has a margin: the templates
 * of `hearsay new protocol` measured up to 2.4.
 */
const ROUND_COST = { wasm: 1, ts: 2, checked: 4 };
/** The minimum budget for a check, in nodes × rounds. It takes about as long as starting the thread. */
const BUDGET_NODE_ROUNDS_MIN = 1_000_000;

/** Whether a run, given as the size of each of its scenarios, is small enough to check all its trials in full. */
export function isSmallRun(
  parts: readonly { nodes: number; trials: number; maxRounds: number }[],
): boolean {
  const nodeTrialsOf = ({ nodes, trials, maxRounds }: (typeof parts)[number]): number =>
    nodes * trials * Math.max(1, maxRounds / USUAL_ROUNDS_MAX);
  return sum(parts, nodeTrialsOf) <= SMALL_RUN_SIZE_MAX;
}

/** A scenario and its number of measured trials. */
interface ScenarioRun {
  readonly scenario: Scenario;
  readonly trials: number;
  /** The mean length of its trials; null or undefined when none has finished. */
  readonly meanRounds?: number | null | undefined;
}

const sizeOf = ({ scenario: { nodes, stop }, trials }: ScenarioRun) => ({
  nodes,
  trials,
  maxRounds: stop.maxRounds,
});

/**
 * Like `runScenario`, but also runs the checked trials.
 * @throws InputError with the line of an error in the steps
 */
export async function runChecked(scenario: Scenario, hooks: RunHooks): Promise<RunRecord> {
  const planned = { scenario, trials: scenario.trials };
  // If the run is small, the check comes before it, because an out-of-range write could make it fail unpredictably.
  if (isSmallRun([sizeOf(planned)])) {
    await checkSteps([planned], hooks.signal);
    return runScenario(scenario, hooks);
  }
  // A large run goes first, because its length sets the check's budget. Its failures are held back until the check has
  // passed, since an error in the steps may be their cause.
  const causes: string[] = [];
  const record = await runScenario(scenario, {
    ...hooks,
    onFailure: (cause) => causes.push(cause),
  });
  const meanRounds = record.arms[0]?.summary["rounds"]?.mean;
  await checkSteps([{ ...planned, meanRounds }], hooks.signal);
  for (const cause of causes) hooks.onFailure?.(cause);
  return record;
}

/**
 * Checks the finished combinations of a sweep or a search.
 * @throws InputError like `runChecked`
 */
export function checkSwept(
  tasks: readonly { readonly key: string; readonly scenario: Scenario }[],
  runs: ReadonlyMap<string, SweptRun>,
): Promise<void> {
  const ran = tasks.flatMap(({ key, scenario }) => {
    const run = runs.get(key);
    return run ? { scenario, trials: run.trials, meanRounds: run.summary["rounds"]?.mean } : [];
  });
  return checkSteps(ran);
}

async function checkSteps(all: readonly ScenarioRun[], signal?: AbortSignal): Promise<void> {
  const usersRuns = all.filter(({ scenario }) => hasCheckedBuild(scenario));
  const chosen = isSmallRun(usersRuns.map(sizeOf)) ? usersRuns : shortenToBudget(usersRuns);
  if (chosen.length === 0 || signal?.aborted === true) return;
  await using pool = new WorkerPool(1);
  try {
    for (const each of chosen) await runCheckedTrials(each, pool, signal);
  } catch (error) {
    if ((error as Error).name !== "TrialAborted") throw error;
  }
}

/** Only a user's protocol has a build with checks. `withIndexChecks` returns any other protocol unchanged. */
function hasCheckedBuild({ protocol }: Scenario): boolean {
  return withIndexChecks(protocol) !== protocol;
}

/**
 * Plans one checked trial per scenario, shortened to fit the time budget. If a trial is shortened, it tells the user
 * through `announceWait`, the channel for notices during a run.
 */
function shortenToBudget(all: readonly ScenarioRun[]): ScenarioRun[] {
  const checks = all.map((run) => {
    const budgetRounds = roundsWithinBudget(run, all.length);
    return {
      scenario: limitedToRounds(run.scenario, budgetRounds),
      trials: 1,
      budgetRounds,
      measuredRounds: Math.ceil(run.meanRounds ?? 0),
    };
  });
  const [shortest] = checks
    .filter(({ budgetRounds, measuredRounds }) => budgetRounds < measuredRounds)
    .sort((a, b) => a.budgetRounds - b.budgetRounds);
  if (shortest !== undefined) {
    const roundsText = `${formatCount(shortest.budgetRounds)} of ${formatCount(shortest.measuredRounds)} rounds`;
    announceWait(
      `the protocol's steps are checked for only ${roundsText}, in one trial; a full check requires nodes × trials <= ${formatCount(SMALL_RUN_SIZE_MAX)}`,
    );
  }
  return checks.filter(({ budgetRounds }) => budgetRounds > 0);
}

/** The scenario with trials that end after at most `budgetRounds` rounds. */
function limitedToRounds(scenario: Scenario, budgetRounds: number): Scenario {
  const { stop } = scenario;
  const capped = budgetRounds < stop.maxRounds ? withLength(stop, budgetRounds) : stop;
  const minRounds = Math.min(stop.minRounds ?? 0, capped.maxRounds);
  return { ...scenario, stop: { ...capped, minRounds } };
}

/** Whether untraced trials bypass the protocol's steps, and run much faster on bit sets of informed nodes. */
function hasFastPath({ protocol }: Scenario): boolean {
  return protocol.bitRounds !== undefined;
}

/** The number of checked rounds that a run can afford. The minimum budget is divided among `runCount` runs. */
function roundsWithinBudget(
  { scenario, trials, meanRounds }: ScenarioRun,
  runCount: number,
): number {
  const { backends, workers, nodes } = scenario;
  const budgetRoundsMin = BUDGET_NODE_ROUNDS_MIN / runCount / nodes;
  // Measured trials on the fast path take too little time to pay for more than the minimum.
  if (hasFastPath(scenario)) return Math.floor(budgetRoundsMin);
  // The time of the measured run, in units of one WebAssembly round.
  const runTime =
    (trials * (meanRounds ?? 0) * sum(backends, (name) => ROUND_COST[name])) / workers;
  return Math.floor(Math.max(budgetRoundsMin, (CHECK_SHARE * runTime) / ROUND_COST.checked));
}

async function runCheckedTrials(
  { scenario, trials }: ScenarioRun,
  pool: WorkerPool,
  signal: AbortSignal | undefined,
): Promise<void> {
  // In the TOLERANT build, an out-of-range or null read is only a warning. Other errors throw a `StepFault`.
  const checked = { ...scenario, protocol: withIndexChecks(scenario.protocol, TOLERANT) };
  // `observe` traces the trial, which keeps it off the fast path, so that the steps really run.
  const options = { observe: hasFastPath(scenario) };
  const executor = new TrialExecutor(checked, pool, options);
  for (let trial = 0; trial < trials; trial++) {
    const seed = (scenario.seed + trial) >>> 0;
    try {
      const { warnings } = await executor.runTrial("ts", seed, () => undefined, signal);
      announceWarnings(warnings);
    } catch (error) {
      if (error instanceof StepFault)
        throw new InputError(
          `${error.message} (${formatCount(scenario.nodes)} nodes, seed ${seed})`,
        );
      // The run itself reports other failures, such as a violated invariant.
      if (error instanceof TrialFailure) return;
      throw error;
    }
  }
}
