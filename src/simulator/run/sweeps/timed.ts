/** Runs a sweep that measures real run time. Its combinations run one at a time, so they do not slow each other. */
import type { RunRecord } from "../../../records/run/record.js";
import type { SweptRun, SweptTiming } from "../../../records/sweep/record.js";
import { TrialFailure } from "../../../shared/errors.js";
import { sha256 } from "../../../shared/sha256.js";
import { sum } from "../../../shared/statistics/sum.js";
import { trialsAtMost } from "../more-trials.js";
import { runScenario } from "../run-scenario.js";
import { sweptRun, type SweepTask } from "./sweep.js";

/** Marks a task as timed. It gets a different key, because times depend on the number of workers. */
export function timedTask(task: SweepTask): SweepTask {
  const key = sha256(
    `${task.key} timed with ${task.settings.workers ?? 1} workers`,
    task.key.length,
  );
  return { ...task, key, scenario: { ...task.scenario, isTimed: true, observe: false } };
}

/** @throws TrialFailure when a trial fails or the backends disagree; the signal's reason when it aborts */
export async function runTimedTasks(
  tasks: readonly SweepTask[],
  keep: (run: SweptRun) => void,
  signal: AbortSignal,
): Promise<void> {
  const trialCount = sum(tasks, ({ scenario }) => scenario.trials);
  const trialCountMax = sum(tasks, ({ scenario }) => trialsAtMost(scenario));
  const onFailure = (cause: string, error: Error = new TrialFailure(cause)): never => {
    throw error;
  };
  for (const task of tasks) {
    const { scenario } = task;
    const record = await runScenario(scenario, { signal, onFailure });
    signal.throwIfAborted();
    if (record.agreement.digestsEqual === false) {
      const combination = `${scenario.name} (${task.values.join(", ")})`;
      throw new TrialFailure(`the backends disagree: digests differ in ${combination}`);
    }
    const run = sweptRun(task, record.arms[0]!.trials, trialCount, trialCountMax);
    keep({ ...run, timing: timingOf(record) });
  }
}

function timingOf({ arms, comparison }: RunRecord): SweptTiming {
  const { workers, memoryBytes } = arms[0]!;
  const times = arms.map(({ backend, summary }) => [backend, summary["elapsedMs"]!] as const);
  return {
    workers,
    memoryBytes,
    elapsedMs: Object.fromEntries(times),
    ...comparison,
  };
}
