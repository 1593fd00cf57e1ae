/**
 * Implements `hearsay tune`. It tries the combinations of the swept values, and records the choice: the combination
 * that meets all goals and is best in the objective, the measure that --least names.
 *
 * The search is a race: only combinations that may still win get more trials. Combination i has its scenario in
 * `sweep.variants[i]`, and is ready to run in `tasks[i]`. The race and the messages call it "setting" i.
 */
import { join } from "node:path";
import { isBusy } from "../../shared/busy.js";
import { firstNames, meantName, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { SweepRecord } from "../../records/sweep/record.js";
import { LOAD_MEASURES, type Measure } from "../../simulator/metrics/common.js";
import { measuresOf } from "../../simulator/metrics/measures.js";
import { comparable } from "../../simulator/metrics/rates.js";
import { commandText } from "../../report/command-text.js";
import { plural } from "../../report/format.js";
import type { Submission } from "../../optional/queue/jobs/submit.js";
import { LOOK_LEVEL, type Race } from "../../runs/sweeps/race.js";
import { sweepId, sweepRecord } from "../../runs/sweeps/sweep-record.js";
import type { SweepTask } from "../../runs/sweeps/sweep.js";
import { runSearch, type TuneOptions } from "../../runs/sweeps/tune.js";
import { withFilterFiles } from "../../runs/own-filter.js";
import { openSuite } from "../../runs/suite.js";
import { checkSwept } from "../../runs/check-steps.js";
import { RUN } from "../../simulator/settings/table.js";
import { EXIT } from "../terminal/exit.js";
import { checkFolderWritable } from "../terminal/files.js";
import { workloadChoice } from "../run/workload-flags.js";
import { flagLayer, type TuneFlags } from "../run/options.js";
import { titleOf } from "../run/title.js";
import { repeatCommand } from "../run/sweep/repeat.js";
import {
  buildTasks,
  combinationText,
  noteAll,
  rangesText,
  sweepOf,
  sweepsWorkers,
  tunableSweep,
  type Sweep,
} from "../run/sweep/tasks.js";
import type { SettingsLayer } from "../../simulator/scenario/layer.js";
import type { LoadedSuite } from "../../simulator/scenario/load.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";
import { fewestTrials } from "../../simulator/metrics/goal-statistics.js";
import type { Context, Watched } from "../frame/context.js";
import type { Result } from "../frame/result.js";
import { sweepResult } from "../run/sweep/result.js";
import { withRunners } from "../run/sweep/runners.js";

/** Trials per setting. A setting that is still undecided then is too close to a goal for the difference to matter. */
const TRIALS_MAX = 200;
/** Default minimum of trials for the winner. A failure that hits 1 trial in 10 then has a 4 % chance to go unseen. */
const TRIALS_MIN = 30;

export async function runTune(name: string, flags: TuneFlags, context: Context): Promise<Result> {
  const suite = await openSuite(name, [], undefined, workloadChoice(flags));
  const given = flagLayer(flags);
  // A filter file that is not loaded is refused. It cannot travel to a runner.
  const layer = flags.queue === undefined ? await withFilterFiles(given, suite.scenarios) : given;
  const sweep = sweepToSearch(suite, layer, context);
  const trialsMin =
    layer.settings.trials ?? Math.max(TRIALS_MIN, sweep.variants[0]!.scenario.trials);
  context.note(
    rangesText(sweep, `; the best one is run for at least ${plural(trialsMin, "trial")}`),
  );
  checkFolderWritable("--out", flags.out);
  const environment = await context.environment();
  const tasks = await buildTasks(
    sweep.variants,
    environment.wasmHash,
    LOAD_MEASURES.includes(flags.least),
  );
  const objective = comparable(objectiveOf(flags.least, tasks), tasks[0]!.scenario);
  if (objective.name !== flags.least) {
    context.note(
      `--least: comparing ${objective.name} instead of ${flags.least}, because a total would favour the settings with the shortest trials`,
    );
  }
  noteAll(suite, sweep.variants, tasks, context);

  const trialsMax = Math.max(trialsMin, trialLimit(tasks[0]!.scenario));
  const { race, runs, waitedShare, clock, interrupted } = await context.watch((watched) =>
    search({ tasks, least: objective, trialsMin, trialsMax }, flags, {
      ...watched,
      wasmHash: environment.wasmHash,
      titleOf: ({ values }) => combinationText(sweep, values),
    }),
  );
  // If the protocol is a user's own, run it again with runtime checks in its steps.
  if (!interrupted) await checkSwept(tasks, runs);

  const command = commandText(context.args);
  const sweepFields = sweepRecord({
    title: titleOf(suite, layer),
    command,
    environment,
    tasks,
    runs,
    ranges: sweep.ranges,
  });
  const tune = tuneFields(race, { sweep, tasks, objective }, flags.budget, context.args);
  const record: SweepRecord = {
    ...sweepFields,
    status: interrupted ? "partial" : "complete",
    measures: withRateText(sweepFields.measures, objective),
    tune: { ...tune, ...(isBusy(waitedShare) && { waitedShare, clock }) },
  };
  const file = join(flags.out, `tune-${suite.name}-${sweepId(tasks)}.json`);
  const result = sweepResult(record, file, context);
  const exit = interrupted
    ? EXIT.interrupted
    : exitOf(tune.choice !== null, tune.undecided.length, flags);
  return { ...result, exit: result.exit ?? exit };
}

/** The combinations to search: those of the user's ranges, or else of the values that the protocol suggests. */
function sweepToSearch(suite: LoadedSuite, layer: SettingsLayer, context: Context): Sweep {
  const sweep = sweepOf(suite, layer) ?? tunableSweep(suite, layer);
  if (sweep === undefined) {
    throw new InputError("tune needs settings with a range, such as --set fanout=1..8");
  }
  if (sweepsWorkers(sweep)) {
    throw new InputError("tune takes a single --workers value: use hearsay run to compare several");
  }
  return withoutRefusedValues(sweep, context);
}

/** The outcome of the race, as the record stores it. The record names a combination by the key of its task. */
function tuneFields(
  race: Race,
  { sweep, tasks, objective }: { sweep: Sweep; tasks: readonly SweepTask[]; objective: Measure },
  budgetMs: number,
  args: readonly string[],
): NonNullable<SweepRecord["tune"]> {
  const choice = race.choice();
  // A goal such as "under 1 false alarm per hour" is proved by `unseen.trials` trials in which no alarm is seen.
  const unseen = race.unseenTrials();
  // The rivals are the undecided combinations that may still be better than the choice.
  const undecided = race.rivals().map(({ setting }) => tasks[setting]!.key);
  return {
    least: objective.name,
    choice: choice === undefined ? null : tasks[choice.setting]!.key,
    undecided,
    ...(unseen === undefined ? {} : { unseen: { goal: unseen.goal.text, trials: unseen.trials } }),
    budgetMs,
    repeat: choice === undefined ? null : (repeatOf(args, sweep, choice) ?? null),
  };
}

/**
 * The most trials that a setting gets. A goal on a high quantile may need more than TRIALS_MAX to be decided at the
 * race's confidence level, LOOK_LEVEL.
 */
function trialLimit({ goals = [] }: Scenario): number {
  return Math.max(TRIALS_MAX, ...goals.map((goal) => fewestTrials(goal, LOOK_LEVEL)));
}

/**
 * A record describes the measures of each model, by model id and then by measure name. If the objective is a rate that
 * was derived from a total (`rateOf` names the total), no model describes it, so this adds its description to each.
 */
function withRateText(
  texts: SweepRecord["measures"] = {},
  { name, rateOf, ...text }: Measure,
): NonNullable<SweepRecord["measures"]> {
  if (rateOf === undefined) return texts;
  return Object.fromEntries(
    Object.entries(texts).map(([id, modelTexts]) => [id, { ...modelTexts, [name]: text }]),
  );
}

/** Drops the combinations with which the system that the protocol models would refuse to start. */
function withoutRefusedValues({ ranges, variants }: Sweep, context: Context): Sweep {
  const accepted = variants.filter(({ scenario }) => scenario.refusal === undefined);
  const refusal = variants.find((variant) => !accepted.includes(variant))?.scenario.refusal;
  if (refusal === undefined) return { ranges, variants };
  if (accepted.length === 0) throw new InputError(`tune has nothing to search: ${refusal}`);
  context.note(`${plural(variants.length - accepted.length, "combination")} left out: ${refusal}`);
  const keptRanges = ranges.map(({ field, values }, index) => ({
    field,
    values: values.filter((value) => accepted.some((variant) => variant.values[index] === value)),
  }));
  return { ranges: keptRanges, variants: accepted };
}

/** @param undecided settings that may still be better than the choice */
function exitOf(hasChoice: boolean, undecided: number, { strict }: TuneFlags): number {
  if (!hasChoice) return undecided > 0 ? EXIT.undecided : EXIT.failed;
  return undecided > 0 && strict === true ? EXIT.undecided : EXIT.fine;
}

/**
 * Finds the measure that --least names.
 * @throws InputError when a combination cannot have the measure, or the measure has no better
 * direction
 */
function objectiveOf(name: string, tasks: readonly SweepTask[]): Measure {
  const { scenario } = tasks[0]!;
  const all = measuresOf(scenario);
  const found = all.find((measure) => measure.name === name);
  if (found?.better !== undefined) return found;
  // A count or gauge that the user declared has no better direction, so --least minimises it.
  if (found?.isDeclared === true) return { ...found, better: "lower" };
  const measures = all.filter(({ better, isDeclared }) => better !== undefined || isDeclared);
  const names = measures.map((measure) => measure.name);
  throw new InputError(
    `--least must be one of ${firstNames(names)}, got ${shown(name)}${meantName(name, names)}`,
  );
}

/** Runs the race until it is decided, --budget is used up, or the user interrupts. */
async function search(
  options: Pick<TuneOptions, "tasks" | "least" | "trialsMin" | "trialsMax">,
  { budget, queue }: Pick<TuneFlags, "budget" | "queue">,
  {
    progress,
    signal: interrupt,
    ...submissionFields
  }: Pick<Submission, "wasmHash" | "titleOf"> & Watched,
): Promise<Awaited<ReturnType<typeof runSearch>> & { readonly interrupted: boolean }> {
  const { tasks } = options;
  // The budget also stops the race, but only the user's `interrupt` marks the result as interrupted.
  const signal = AbortSignal.any([interrupt, AbortSignal.timeout(budget)]);
  const note = (line: string): void => progress.note(line);
  const onTrial = (raceSoFar: Race): void => {
    const decided = tasks.length - raceSoFar.rivals().length;
    progress.step(stateText(raceSoFar), Math.min(decided, tasks.length - 1), tasks.length);
  };
  const tuned = await withRunners(
    queue,
    { ...submissionFields, tasks, signal, note },
    (runTrials) => runSearch({ ...options, signal, onTrial, ...(runTrials && { runTrials }) }),
  );
  return { ...tuned, interrupted: interrupt.aborted };
}

/** The words after the count in a progress line: "3/9 settings decided, 120 trials, candidate found". */
function stateText(race: Race): string {
  const found = race.choice() === undefined ? "no candidate yet" : "candidate found";
  return `settings decided, ${plural(race.trials, "trial")}, ${found}`;
}

/** The `hearsay run` command that repeats the chosen setting; undefined if flags cannot express it. */
function repeatOf(
  args: readonly string[],
  { ranges, variants }: Sweep,
  { setting, trials }: { readonly setting: number; readonly trials: number },
): string | undefined {
  const { values, settings } = variants[setting]!;
  return repeatCommand(args, ranges, {
    values,
    settings,
    trials: Math.min(trials, RUN.trials.range.max),
  });
}
