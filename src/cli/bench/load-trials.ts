/**
 * Runs the trials of `hearsay bench --run`. The combinations of one size take turns, so that a drift of the machine's
 * speed affects all alike. Sizes follow each other, because a large trial would empty the caches of a small one.
 */
import type { RunRecord } from "../../records/run/record.js";
import { TrialFailure } from "../../shared/errors.js";
import { sum } from "../../shared/statistics/sum.js";
import { formatCount } from "../../shared/units.js";
import { planTrial } from "../../simulator/engine/plan/plan.js";
import { Session } from "../../runs/run-scenario.js";
import type { SweepTask } from "../../runs/sweeps/sweep.js";
import { passes, type Cell } from "../../runs/sweeps/timed.js";
import { runInTurns } from "../../runs/sweeps/turns.js";
import type { Watched } from "../frame/context.js";
import { EXIT } from "../terminal/exit.js";

/** Short trials are noisy. So without --trials, a combination gets more until they have taken this long. */
const MEASURED_MS = 2000;
const TRIALS_MAX = 30;

/** @returns the record of each task that has a trial, and why the trials ended early, if they did */
export async function timeTasks(tasks: readonly SweepTask[], command: string, watched: Watched) {
  const { progress, signal } = watched;
  const sizes = [...Map.groupBy(tasks, ({ scenario }) => scenario.nodes)];
  const runs = new Map<SweepTask, RunRecord>();
  let earlyExit: number | Error | undefined;
  for (const [index, [nodes, group]] of sizes.entries()) {
    const cells = group.map((task): Cell => ({ task, trials: [] }));
    const place = sizes.length > 1 ? `${index + 1}/${sizes.length} ` : "";
    const show = (phase: string): void =>
      progress.status(`${place}${formatCount(nodes)} nodes: ${phase}`);
    const scenarios = group.map(({ scenario }) => scenario);
    const trials = passes(cells, isDue, (trial) => show(`trial ${trial + 1}`));
    try {
      show("warm-up");
      await runInTurns(scenarios, trials, {
        keep: ({ cell }, results) => cell.trials.push(results),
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

function isDue({ task, trials }: Cell, _: number, all: readonly Cell[]): boolean {
  if (trials.length < task.scenario.trials) return true;
  if (task.settings.trials !== undefined || trials.length >= TRIALS_MAX) return false;
  const results = all.flatMap((cell) => cell.trials.flat());
  return sum(results, ({ record }) => record.elapsedMs) < MEASURED_MS * all.length;
}

function recordOf({ task: { scenario }, trials }: Cell, command: string): RunRecord {
  const session = new Session({ ...scenario, trials: trials.length }, { command });
  for (const result of trials.flat()) session.addTurn(result);
  return session.record({ plan: planTrial(scenario) });
}
