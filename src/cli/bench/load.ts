/** Implements `hearsay bench --run`: times the rounds of a load, and compares them with a baseline. */
import type { RoundRecord } from "../../records/round/record.js";
import { recordText } from "../../records/record-text.js";
import { roundContent, roundText } from "../../report/documents/round/bench/document.js";
import { printable } from "../../report/escape.js";
import { sha256 } from "../../shared/sha256.js";
import { shellWord, shellWords } from "../../shared/shell.js";
import { withFilterFiles } from "../../runs/own-filter.js";
import { loadSteps } from "../../runs/own-protocol.js";
import { steadyRounds, wantsSteadyLoad, withSteadyLoad } from "../../runs/steady-load.js";
import { planTrial } from "../../simulator/engine/plan/plan.js";
import { openSuite } from "../../runs/suite.js";
import type { SweepTask } from "../../runs/sweeps/sweep.js";
import { timedTask } from "../../runs/sweeps/timed.js";
import { jobKey } from "../../simulator/scenario/job.js";
import { rangeTitle } from "../../simulator/scenario/ranges.js";
import { resolveVariants, sizedTitle } from "../../simulator/scenario/resolve.js";
import type { Context } from "../frame/context.js";
import { recordHead, recordResult, recordTargets } from "../frame/record.js";
import type { Result } from "../frame/result.js";
import { parseRunFlags, refuseSuite } from "../gate/open-scenario.js";
import { flagLayer } from "../run/options.js";
import { chosenArguments } from "../run/sweep/repeat.js";
import { buildTasks, noteAll } from "../run/sweep/tasks.js";
import { titleOf } from "../run/title.js";
import { refuseCodeMeasurement } from "../run/watch.js";
import { workloadChoice } from "../run/workload-flags.js";
import { EXIT } from "../terminal/exit.js";
import { baselineFile, findBaseline } from "./baselines.js";
import type { BenchFlags } from "./benches.js";
import { timeTasks } from "./load-trials.js";

/** @param load the text of --run */
export async function benchLoad(
  load: string,
  flags: BenchFlags,
  context: Context,
): Promise<Result> {
  const { suite, title, sweep, tasks, textOf } = await openLoad(load);
  const targets = recordTargets("round", suite.name, flags);
  const head = await recordHead("round", true, context);
  const identity = { ...head, load, loadKey: sha256(tasks.map(loadKeyOf).sort().join(), 16) };
  const wanted = { ...identity, keys: tasks.map(loadKeyOf) };
  const warn = (line: string) => context.stderr.write(`warning: ${printable(line)}\n`);
  const baseline = await findBaseline(wanted, flags, warn);
  const saved = baselineFile(wanted, flags);
  noteAll(suite, sweep.variants, tasks, context);

  const { runs, earlyExit } = await context.watch((watched) =>
    timeTasks(tasks, head.command, watched),
  );
  if (runs.size === 0) return { exit: earlyExit ?? EXIT.interrupted };
  const record: RoundRecord = {
    ...identity,
    status: earlyExit === undefined ? "complete" : "partial",
    title,
    settings: sweep.ranges.map(({ field, values }) => ({
      field,
      ...rangeTitle(field, tasks[0]!.scenario.protocol.parameters),
      values: [...values],
    })),
    combinations: tasks
      .filter((task) => runs.has(task))
      .map((task) => ({
        key: loadKeyOf(task),
        values: task.values,
        text: textOf(task),
        run: runs.get(task)!,
      })),
    ...(baseline && { baseline }),
  };
  const result = recordResult(record, targets, () => roundContent([record]), context.stdout);
  const summary = (): string => roundText(record, context.stdout);
  if (earlyExit !== undefined) return { ...result, summary, exit: earlyExit };
  const text = recordText({ ...record, baseline: undefined });
  const baselineFiles = saved === undefined ? [] : [{ file: saved, text }];
  return { ...result, summary, files: [...result.files!, ...baselineFiles] };
}

/** Reads the text as `gate --run` does, except that a setting may have several values, and both backends may run. */
async function openLoad(load: string) {
  const words = shellWords(load);
  const [name = "", ...args] = words;
  const flags = parseRunFlags(args);
  refuseCodeMeasurement(flags, "bench --run");
  const suite = await openSuite(name, [], loadSteps, workloadChoice(flags));
  refuseSuite(name, suite);
  const [scenario] = suite.scenarios;
  const given = await withFilterFiles(flagLayer(flags), suite.scenarios);
  const sweep = resolveVariants([scenario!, given]);
  // The keys of the tasks are not used, so they need no hash of the module.
  const tasks = withSteadyLoads(name, await buildTasks(sweep.variants, "")).map(timedTask);
  const sizes = tasks.map((task) => task.scenario.nodes);
  const textOf = (task: SweepTask): string | null => {
    // The gate takes only one backend, by default WASM.
    const dropped = task.scenario.backends.length > 1 ? ["--backend"] : [];
    const chosen = chosenArguments(words, sweep.ranges, task, dropped);
    return chosen?.map((word) => shellWord(word)).join(" ") ?? null;
  };
  return { suite, title: sizedTitle(titleOf(suite, given), sizes), sweep, tasks, textOf };
}

/** The loads of one size last equally long, so that the model's answers can be compared. */
function withSteadyLoads(name: string, tasks: readonly SweepTask[]): SweepTask[] {
  return tasks.map((task) => {
    if (!wantsSteadyLoad(name, task.scenario)) return task;
    const ofSize = tasks.filter(({ scenario }) => scenario.nodes === task.scenario.nodes);
    const scenario = withSteadyLoad(
      task.scenario,
      Math.max(...ofSize.map((each) => steadyRounds(each.scenario))),
    );
    // A load that does not fit is refused before any is timed.
    planTrial({ ...scenario, observe: false });
    return { ...task, scenario };
  });
}

/** A default that is typed makes no other load. Nor do the number of trials, and an edit of the user's code. */
function loadKeyOf({ settings, scenario }: SweepTask): string {
  const { nodes, seed, parameters, workers, backends, filterFile, samplerFile } = scenario;
  const { trials: _trials, backend: _backend, ...others } = settings;
  const placement = JSON.stringify([workers, backends, filterFile?.file, samplerFile?.file]);
  return jobKey({ ...others, nodes, seed, parameters }, placement);
}
