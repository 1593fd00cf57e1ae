/**
 * Runs the trials of `hearsay bench --run`. The combinations of one size take turns, so that a drift of the machine's
 * speed affects all alike. Sizes follow each other, because a large trial would empty the caches of a small one.
 */
import type { RunRecord } from "../../records/run/record.js";
import type { TurnResult } from "../../records/sweep/journal.js";
import { TrialFailure } from "../../shared/errors.js";
import { sum } from "../../shared/statistics/sum.js";
import { formatCount } from "../../shared/units.js";
import { planTrial } from "../../simulator/engine/plan/plan.js";
import { Session } from "../../runs/run-scenario.js";
import type { SweepTask } from "../../runs/sweeps/sweep.js";
import { inPassOrder, Turns } from "../../runs/sweeps/turns.js";
import type { Watched } from "../frame/context.js";
import { EXIT } from "../terminal/exit.js";

/** Short trials are noisy. So without --trials, a combination gets more until they have taken this long. */
const MEASURED_MS = 2000;
const TRIALS_MAX = 30;

/** For each trial of a task, the results of its backends. */
type Trials = Map<SweepTask, TurnResult[][]>;

/** @returns the record of each task that has a trial, and why the trials ended early, if they did */
export async function timeTasks(tasks: readonly SweepTask[], command: string, watched: Watched) {
  const { progress, signal } = watched;
  const sizes = [...Map.groupBy(tasks, ({ scenario }) => scenario.nodes)];
  const runs = new Map<SweepTask, RunRecord>();
  let earlyExit: number | Error | undefined;
  for (const [index, [nodes, group]] of sizes.entries()) {
    const trials: Trials = new Map(group.map((task) => [task, []]));
    const place = sizes.length > 1 ? `${index + 1}/${sizes.length} ` : "";
    const show = (phase: string): void =>
      progress.status(`${place}${formatCount(nodes)} nodes: ${phase}`);
    try {
      await takeTurns(trials, signal, show);
    } catch (error) {
      if (!signal.aborted && !(error instanceof TrialFailure)) throw error;
      earlyExit = signal.aborted ? EXIT.interrupted : (error as Error);
    }
    for (const [task, results] of trials)
      if (results.length > 0) runs.set(task, recordOf(task, results, command));
    if (earlyExit !== undefined) break;
  }
  return { runs, earlyExit };
}

async function takeTurns(trials: Trials, signal: AbortSignal, show: (phase: string) => void) {
  const tasks = [...trials.keys()];
  const turns = new Turns(signal);
  try {
    show("warm-up");
    await turns.warmUp(tasks.map(({ scenario }) => scenario));
    for (let trial = 0; ; trial++) {
      const measuredMs = sum([...trials.values()].flat(2), ({ record }) => record.elapsedMs);
      const hasTimeLeft = trial < TRIALS_MAX && measuredMs < MEASURED_MS * tasks.length;
      const due = tasks.filter(
        ({ scenario, settings }) =>
          trial < scenario.trials || (settings.trials === undefined && hasTimeLeft),
      );
      if (due.length === 0) return;
      show(`trial ${trial + 1}`);
      for (const task of inPassOrder(due, trial))
        trials.get(task)!.push(await turns.run({ scenario: task.scenario, trial }));
    }
  } finally {
    await turns.close();
  }
}

function recordOf({ scenario }: SweepTask, trials: TurnResult[][], command: string): RunRecord {
  const session = new Session({ ...scenario, trials: trials.length }, { command });
  for (const result of trials.flat()) session.addTurn(result);
  return session.record({ plan: planTrial(scenario) });
}
