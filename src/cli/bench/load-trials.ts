/**
 * Runs the trials of `hearsay bench --run`. The combinations of one size take turns, so that a drift of the machine's
 * speed affects all alike. Sizes follow each other, because a large trial would empty the caches of a small one.
 */
import type { RunRecord } from "../../records/run/record.js";
import { TrialFailure } from "../../shared/errors.js";
import { sum } from "../../shared/statistics/sum.js";
import { formatCount, formatDuration } from "../../shared/units.js";
import { planTrial } from "../../simulator/engine/plan/plan.js";
import { Session } from "../../runs/run-scenario.js";
import type { SweepTask } from "../../runs/sweeps/sweep.js";
import { passes, type Cell } from "../../runs/sweeps/timed.js";
import { runInTurns } from "../../runs/sweeps/turns.js";
import type { Watched } from "../frame/context.js";
import type { TrialProgress } from "../../runs/types.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";
import { trialShare } from "../terminal/progress.js";
import { EXIT } from "../terminal/exit.js";

/** Short trials are noisy. So without --trials, a combination gets more until they have taken this long. */
const MEASURED_MS = 2000;
const TRIALS_MAX = 30;
/** Long trials vary little. Without --trials, three are enough once they have taken this long. */
const LONG = { trials: 3, ms: 6000 };

/** @returns the record of each task that has a trial, and why the trials ended early, if they did */
export async function timeTasks(tasks: readonly SweepTask[], command: string, watched: Watched) {
  const { progress, signal } = watched;
  const sizes = [...Map.groupBy(tasks, ({ scenario }) => scenario.nodes)];
  const runs = new Map<SweepTask, RunRecord>();
  let earlyExit: number | Error | undefined;
  for (const [index, [nodes, group]] of sizes.entries()) {
    const cells = group.map((task): Cell => ({ task, trials: [] }));
    const place = sizes.length > 1 ? `${index + 1}/${sizes.length} ` : "";
    const scenarios = group.map(({ scenario }) => scenario);
    const show = (phase: string): void =>
      progress.status(`${place}${formatCount(nodes)} nodes: ${phase}`);
    const trials = passes(cells, isDue, (trial) => show(`trial ${trial + 1}`));
    const lineOf = progressLine(cells);
    try {
      await runInTurns(scenarios, trials, {
        keep: ({ cell }, results) => cell.trials.push(results),
        onProgress: (scenario, now) => show(lineOf(scenario, now)),
        signal,
      });
    } catch (error) {
      if (!signal.aborted && !(error instanceof TrialFailure)) throw error;
      earlyExit = signal.aborted ? EXIT.interrupted : (error as Error);
    }
    for (const cell of cells)
      if (cell.trials.length > 0) runs.set(cell.task, recordOf(cell, command));
    if (earlyExit !== undefined) break;
  }
  return { runs, earlyExit };
}

/** Shorter trials are repeated for a time, in the warm-up too, so their count says nothing of the time left. */
const LONG_TRIAL_MS = 1500;

/**
 * Follows the trials of one size. A long load has one trial as its warm-up, and the fewest trials.
 * @returns a function that gives the line for each report: "trial 2, 45 %, about 20 s left"
 */
function progressLine(cells: readonly Cell[]) {
  const startedAt = performance.now();
  let running = { key: "", round: 0, since: startedAt };
  let isLong = false;
  const shares = new Map<string, number>();
  const planned = sum(
    cells,
    ({ task: { settings, scenario } }) =>
      1 + (settings.trials === undefined ? LONG.trials : scenario.trials),
  );
  return (scenario: Scenario, now: Omit<TrialProgress, "trials">): string => {
    const { backend, trial, round, coverage, isWarmUp, isInLockstep } = now;
    const cell = cells.findIndex(({ task }) => task.scenario === scenario);
    const weight = isInLockstep ? 1 : 1 / scenario.backends.length;
    const key = `${cell} ${backend} ${isWarmUp ? "warm-up" : trial}`;
    const isSameTrial = key === running.key && round >= running.round;
    running = { key, round, since: isSameTrial ? running.since : performance.now() };
    isLong ||= performance.now() - running.since > LONG_TRIAL_MS;
    shares.set(key, weight * trialShare(scenario, round, coverage));
    const done = sum([...shares.values()]) / planned;
    const leftMs = ((performance.now() - startedAt) * (1 - done)) / done;
    const phase = isWarmUp ? "warm-up" : `trial ${trial + 1}`;
    return isLong && done < 1
      ? `${phase}, ${Math.round(100 * done)} %, about ${formatDuration(Number(leftMs.toPrecision(2)))} left`
      : phase;
  };
}

function isDue({ task, trials }: Cell, _: number, all: readonly Cell[]): boolean {
  if (task.settings.trials !== undefined) return trials.length < task.scenario.trials;
  const results = all.flatMap((cell) => cell.trials.flat());
  const ms = sum(results, ({ record }) => record.elapsedMs) / all.length;
  if (trials.length < task.scenario.trials) return trials.length < LONG.trials || ms < LONG.ms;
  return trials.length < TRIALS_MAX && ms < MEASURED_MS;
}

function recordOf({ task: { scenario }, trials }: Cell, command: string): RunRecord {
  const session = new Session({ ...scenario, trials: trials.length }, { command });
  for (const result of trials.flat()) session.addTurn(result);
  return session.record({ plan: planTrial(scenario) });
}
