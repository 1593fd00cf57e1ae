/**
 * `hearsay run` with ranges: every combination of the values is played, side by side, and one record keeps the
 * summaries of all. An interrupted sweep goes on when the same command is given again.
 */
import { join } from "node:path";
import { Interrupted } from "../../../shared/errors.js";
import { readEnvironment } from "../../../records/environment.js";
import { openSweepJournal } from "../../../records/sweep/journal.js";
import type { SweepRecord, SweptRun } from "../../../records/sweep/record.js";
import { commandText } from "../../../report/command-text.js";
import { plural } from "../../../report/format.js";
import { lanesFor, type PlayTrials } from "../../../simulator/run/side-by-side.js";
import { sweepId, sweepRecord } from "../../../simulator/run/sweep-record.js";
import { playSweep, type SweepTask } from "../../../simulator/run/sweep.js";
import type { LoadedSuite } from "../../../simulator/scenario/load.js";
import { EXIT } from "../../terminal/exit.js";
import { checkFolderWritable, writeWhole } from "../../terminal/files.js";
import { forecast } from "../forecast.js";
import { goalExit } from "../../terminal/goal-lines.js";
import { catchInterrupt } from "../../terminal/interrupt.js";
import type { RunFlags } from "../options.js";
import { createStepProgress, type StepProgress } from "../../terminal/step-progress.js";
import { writeSweepPage } from "./page.js";
import { renderSweep } from "./summary.js";
import { buildTasks, combinationText, noteAll, rangesText, type Sweep } from "./tasks.js";

/** Runs a sweep; returns the exit code. Throws InputError before it plays or writes anything. */
export async function runSweep(
  suite: LoadedSuite,
  sweep: Sweep,
  flags: RunFlags,
  args: readonly string[],
): Promise<number> {
  const progress = createStepProgress(process.stderr, flags.quiet === true);
  const { ranges, variants } = sweep;
  progress.note(rangesText(sweep, ` of ${plural(variants[0]!.scenario.trials, "trial")}`));
  checkFolderWritable("--out", flags.out);
  const environment = readEnvironment();
  const tasks = await buildTasks(variants, environment.wasmHash);
  if (flags.dryRun === true) {
    const nodesMax = Math.max(...tasks.map(({ scenario }) => scenario.nodes));
    const lanes = lanesFor(tasks[0]!.scenario.workers, nodesMax);
    process.stdout.write(`${await forecast(tasks, lanes)}\n`);
    return EXIT.fine;
  }
  noteAll(suite.name, variants, tasks, progress);
  const stem = join(flags.out, `${suite.name}-${sweepId(tasks)}`);
  const journal = openSweepJournal(`${stem}.part.jsonl`);
  const runs = new Map<string, SweptRun>();
  for (const { key } of tasks) {
    const run = journal.done.get(key);
    if (run !== undefined) runs.set(key, run);
  }
  if (runs.size > 0) {
    progress.note(`goes on: ${runs.size} of ${tasks.length} combinations were played before`);
  }
  const isWhole = await play(sweep, tasks, runs, {
    progress,
    keep: (run) => {
      journal.append(run);
    },
    queue: flags.queue,
    wasmHash: environment.wasmHash,
  });
  const command = commandText(args);
  const { title } = suite;
  const record = sweepRecord({ title, command, environment, ranges, tasks, runs });
  writeWhole(`${stem}.json`, `${JSON.stringify(record)}\n`);
  if (isWhole) journal.remove();
  tell(record, await writeSweepPage(record, `${stem}.json`, flags), flags);
  if (!isWhole) return EXIT.interrupted;
  return goalExit(
    record.runs.flatMap(({ goals = [] }) => goals),
    flags.strict === true,
  );
}

interface Playing {
  readonly progress: StepProgress;
  readonly keep: (run: SweptRun) => void;
  /** Address of a queue; undefined: the cores of this machine play. */
  readonly queue: string | undefined;
  readonly wasmHash: string;
}

/** @returns false when it was interrupted */
async function play(
  sweep: Sweep,
  tasks: readonly SweepTask[],
  done: Map<string, SweptRun>,
  { progress, keep, queue, wasmHash }: Playing,
): Promise<boolean> {
  const interrupt = catchInterrupt(() => {
    progress.note("stopping; the same command goes on from here. Ctrl-C again to quit at once");
  });
  const { signal } = interrupt;
  const unplayed = tasks.filter(({ key }) => !done.has(key));
  const titleOf = ({ values }: Pick<SweepTask, "values">): string => combinationText(sweep, values);
  const playAll = (playTrials?: PlayTrials): Promise<void> =>
    playSweep(
      unplayed,
      (run) => {
        keep(run);
        done.set(run.key, run);
        progress.step(titleOf(run), done.size - 1, tasks.length);
      },
      signal,
      playTrials,
    );
  try {
    if (unplayed.length === 0) return true;
    if (queue === undefined) await playAll();
    else {
      const { withRunners } = await import("../../queue/queue.js");
      await withRunners(
        queue,
        { tasks: unplayed, wasmHash, titleOf, signal, note: (line) => progress.note(line) },
        playAll,
      );
    }
    return true;
  } catch (error) {
    if (error instanceof Interrupted) progress.note(error.message);
    else if (!signal.aborted) throw error;
    return false;
  } finally {
    interrupt.release();
    progress.end();
  }
}

function tell(record: SweepRecord, wrote: string, flags: RunFlags): void {
  if (flags.json === true) {
    process.stdout.write(`${JSON.stringify(record, null, 1)}\n`);
    if (flags.quiet !== true) process.stderr.write(`${wrote}\n`);
  } else if (flags.quiet !== true) {
    process.stdout.write(`${renderSweep(record)}\n\n${wrote}\n`);
  }
}
