/**
 * `hearsay run` with ranges: every combination of the values runs, in parallel, and one record
 * keeps the summaries of all. An interrupted sweep continues when the same command is given again.
 *
 * A combination takes three forms: a `variant` holds its settings, a `task` is ready to run, and a `run` is its result.
 * A task and its run have the same `key`.
 */
import { join } from "node:path";
import { InputError, Interrupted } from "../../../shared/errors.js";
import { openSweepJournal, type SweepJournal } from "../../../records/sweep/journal.js";
import type { SweptRun } from "../../../records/sweep/record.js";
import { commandText } from "../../../report/command-text.js";
import { plural } from "../../../report/format.js";
import { checkSwept } from "../../../runs/check-steps.js";
import { slotsFor } from "../../../runs/side-by-side.js";
import { peakBytes } from "../../../runs/threads.js";
import { areTimed, timesKernels } from "../../../runs/timing.js";
import { sweepId, sweepRecord, tradeOffField } from "../../../runs/sweeps/sweep-record.js";
import { runSweepTasks, type SweepTask } from "../../../runs/sweeps/sweep.js";
import { runTimedTasks, timedTask } from "../../../runs/sweeps/timed.js";
import { EXIT } from "../../terminal/exit.js";
import { checkFolderWritable } from "../../terminal/files.js";
import { forecast } from "../forecast.js";
import { goalExit } from "../../terminal/goal-lines.js";
import type { RunFlags } from "../options.js";
import {
  buildTasks,
  combinationText,
  noteAll,
  rangesText,
  sweepsWorkers,
  type SuiteSweep,
  type Sweep,
} from "./tasks.js";
import type { Context, Watched } from "../../frame/context.js";
import type { Result } from "../../frame/result.js";
import { joinedResults, sweepResult } from "./result.js";
import { withRunners } from "./runners.js";

/** A sweep whose tasks are built and fit into memory. */
interface ReadySweep extends SuiteSweep {
  readonly tasks: readonly SweepTask[];
}

/** Runs the sweeps of a suite in order. Throws InputError before it runs or writes anything. */
export async function runSweeps(
  sweeps: readonly SuiteSweep[],
  flags: RunFlags,
  context: Context,
): Promise<Result> {
  const ready: ReadySweep[] = [];
  for (const each of sweeps)
    ready.push({ ...each, tasks: await tasksOf(each.sweep, flags, context) });
  if (flags.dryRun === true) return dryRun(ready.flatMap(({ tasks }) => tasks));
  if (ready.length === 1) return runSweep(ready[0]!, flags, context);
  const results: Result[] = [];
  for (const each of ready) {
    try {
      results.push(await runSweep(each, flags, context));
    } catch (error) {
      // The finished sweeps are still printed.
      if (results.length === 0) throw error;
      return { ...joinedResults(results), exit: error as Error };
    }
    if (results.at(-1)!.exit === EXIT.interrupted) break;
  }
  return joinedResults(results);
}

async function tasksOf(sweep: Sweep, flags: RunFlags, context: Context): Promise<SweepTask[]> {
  const { variants } = sweep;
  const { trials } = variants[0]!.scenario;
  // Unless the user chose the number of trials, a combination may get more.
  const atLeast = variants[0]!.settings.trials === undefined ? "at least " : "";
  context.note(rangesText(sweep, ` of ${atLeast}${plural(trials, "trial")}`));
  checkFolderWritable("--out", flags.out);
  const { wasmHash } = await context.environment();
  return withTiming(await buildTasks(variants, wasmHash), sweep, flags);
}

async function runSweep(
  { suite, sweep, tasks }: ReadySweep,
  flags: RunFlags,
  context: Context,
): Promise<Result> {
  const { ranges, variants } = sweep;
  const environment = await context.environment();
  noteAll(suite, variants, tasks, context);

  const stem = join(flags.out, `${suite.name}-${sweepId(tasks)}`);
  // The journal stores what is finished, so that an interrupted sweep can resume.
  const journal = openSweepJournal(`${stem}.part.jsonl`, environment.class);
  const runs = new Map<string, SweptRun>();
  for (const { key } of tasks) {
    const run = journal.done.get(key);
    if (run !== undefined) runs.set(key, run);
  }
  if (runs.size > 0) {
    context.note(`continuing: ${runs.size} of ${tasks.length} combinations are already done`);
  }
  if (journal.turns.length > 0) {
    const trials = plural(journal.turns.length, "trial");
    context.note(`continuing: the results and times of ${trials} are from the interrupted run`);
  }
  const earlyExit = await context.watch(
    (watched) =>
      runRemaining(sweep, tasks, runs, {
        ...watched,
        journal,
        queue: flags.queue,
        wasmHash: environment.wasmHash,
      }),
    "stopping; run the same command again to resume",
  );
  // If the protocol is a user's own, run it again with runtime checks in its steps.
  if (earlyExit !== EXIT.interrupted) await checkSwept(tasks, runs);

  const command = commandText(context.args);
  const { title } = suite;
  const record = {
    ...sweepRecord({ title, command, environment, ranges, tasks, runs }),
    ...tradeOffField(ranges, tasks),
    // A timed sweep that ends early may have some trials of every combination.
    ...(isTimed(tasks) && earlyExit !== undefined && { status: "partial" as const }),
  };
  const result = sweepResult(record, `${stem}.json`, context);
  if (record.status === "complete" && result.written !== undefined) journal.remove();
  const verdictExit = reportVerdicts(record.runs, flags, context);
  // A failure to save the result comes first, then an interrupt or error during the sweep, then the verdicts.
  return { ...result, exit: result.exit ?? earlyExit ?? verdictExit };
}

/** Forecasts the cost of the tasks instead of running them. */
async function dryRun(tasks: readonly SweepTask[]): Promise<Result> {
  const nodesMax = Math.max(...tasks.map(({ scenario }) => scenario.nodes));
  const bytesMax = peakBytes(tasks.map(({ scenario }) => scenario));
  const parallelTrials = isTimed(tasks)
    ? 1
    : slotsFor(tasks[0]!.scenario.workers, nodesMax, bytesMax);
  return { output: `${await forecast(tasks, parallelTrials)}\n` };
}

/** Warns if the workload's checker could not judge some trials. Returns the exit code for the goals and the checker. */
function reportVerdicts(runs: readonly SweptRun[], flags: RunFlags, context: Context): number {
  const goals = runs.flatMap(({ goals = [] }) => goals);
  // The measure `withoutVerdict` is 1 for a trial that the checker could not judge, and otherwise 0.
  const unjudged = runs.filter(({ summary }) => summary["withoutVerdict"]?.max === 1);
  const hasUnjudged = unjudged.length > 0;
  if (hasUnjudged) {
    const first = unjudged[0]!.values.join(", ");
    context.stderr.write(
      `the workload check reached no verdict for ${unjudged.length} of the combinations; to see why, run this one alone: ${first}\n`,
    );
  }
  const exit = goalExit(goals, flags.strict === true);
  return exit === EXIT.fine && hasUnjudged ? EXIT.undecided : exit;
}

/**
 * Marks the tasks of a timed sweep. Worker counts and the designs of kernels are ranked by time. With --queue, tasks are
 * never timed, because the queue's runners are other machines and run several trials at once.
 */
function withTiming(tasks: SweepTask[], sweep: Sweep, { queue }: RunFlags): SweepTask[] {
  if (queue !== undefined && sweepsWorkers(sweep))
    throw new InputError(
      "a sweep over --workers benchmarks this machine, so it cannot be used with --queue",
    );
  const scenarios = tasks.map(({ scenario }) => scenario);
  const needsTiming = areTimed(scenarios, sweepsWorkers(sweep) || scenarios.every(timesKernels));
  return needsTiming && queue === undefined ? tasks.map(timedTask) : tasks;
}

function isTimed(tasks: readonly SweepTask[]): boolean {
  return tasks[0]!.scenario.isTimed === true;
}

interface Running extends Watched {
  readonly journal: SweepJournal;
  /** The URL of a queue, or undefined to use the cores of this machine. */
  readonly queue: string | undefined;
  readonly wasmHash: string;
}

/**
 * Runs the tasks that are not yet in `runs`, and adds their results to it.
 * @returns undefined if all finished; otherwise the exit code of an interrupt, or an error that came after some results
 */
async function runRemaining(
  sweep: Sweep,
  tasks: readonly SweepTask[],
  runs: Map<string, SweptRun>,
  { progress, signal, journal, queue, wasmHash }: Running,
): Promise<number | Error | undefined> {
  const remainingTasks = tasks.filter(({ key }) => !runs.has(key));
  const titleOf = ({ values }: Pick<SweepTask, "values">): string => combinationText(sweep, values);
  const note = (line: string): void => progress.note(line);
  const onRun = (run: SweptRun): void => {
    runs.set(run.key, run);
    journal.append(run);
    progress.step(titleOf(run), runs.size - 1, tasks.length);
  };
  try {
    if (remainingTasks.length === 0) return undefined;
    if (isTimed(tasks)) {
      await runTimedTasks(tasks, {
        journal,
        keep: (run) => runs.set(run.key, run),
        onProgress: (text, done, all) => progress.step(text, done, all),
        signal,
      });
      return undefined;
    }
    await withRunners(
      queue,
      { tasks: remainingTasks, wasmHash, titleOf, signal, note },
      (runTrials) => runSweepTasks(remainingTasks, onRun, signal, runTrials),
    );
    return undefined;
  } catch (error) {
    if (error instanceof Interrupted) {
      progress.note(error.message);
      return EXIT.interrupted;
    }
    if (signal.aborted) return EXIT.interrupted;
    // A real failure. If there are results, return it instead of throwing, so that they are still recorded.
    if (runs.size === 0) throw error;
    return error as Error;
  }
}
