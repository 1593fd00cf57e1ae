/**
 * Searches for the cheapest "setting", a combination of parameter values, that meets all goals. A `Race` decides from
 * the results so far which setting needs another trial. This file runs those trials in parallel.
 */
import type { TrialRecord } from "../../records/run/record.js";
import type { SweptRun } from "../../records/sweep/record.js";
import { waitedShareOf, type WaitedTime } from "../../shared/busy.js";
import { InputError } from "../../shared/errors.js";
import { pathLabel } from "../../shared/text/file.js";
import { MACHINE_TIMES, type Measure } from "../../simulator/metrics/common.js";
import { withRate } from "../../simulator/metrics/rates.js";
import { judgedName } from "../../simulator/metrics/judged.js";
import { evidenceOf, goalRecord, measured } from "../goals.js";
import { recoveryField } from "../recovery.js";
import { areTimed } from "../timing.js";
import { RaceAhead, type RaceStep } from "./race-ahead.js";
import { Race, type RaceTrial } from "./race.js";
import { runSideBySide, type RunTrials, type WantedTrial } from "../side-by-side.js";
import { sweptRun, type SweepTask } from "./sweep.js";
import { TimedRace } from "./timed-race.js";
import { inTurns } from "./turns.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";
import { peakBytes } from "../threads.js";

export interface TuneOptions {
  /** For each setting, its scenario and the key that identifies it. */
  readonly tasks: readonly SweepTask[];
  /** The cost to optimise. It is minimised, unless higher values of this measure are better. */
  readonly least: Measure;
  readonly trialsMin: number;
  readonly trialsMax: number;
  /** Aborted when the time budget runs out. */
  readonly signal: AbortSignal;
  readonly onTrial: (race: Race) => void;
  /**
   * Runs the trials, on the cores of this machine or on remote runners. It calls `next` for a trial to start, and
   * `keep` with each result.
   */
  readonly runTrials?: RunTrials;
}

/** Number of trials that runners get at once. It is limited, because earlier results decide which trials are needed. */
const TRIALS_AHEAD_MAX = 32;

export interface Tuned {
  readonly race: Race;
  /** The run of each setting that finished a trial, by task key. */
  readonly runs: ReadonlyMap<string, SweptRun>;
  /** The share of the trials' time that went to waiting for a core. It is 0 unless they were timed on this machine. */
  readonly waitedShare: number;
  readonly clock: WaitedTime["clock"];
}

interface SettingTrial extends WantedTrial {
  /** The setting's index in `tasks`. */
  readonly setting: number;
}

export async function runSearch(options: TuneOptions): Promise<Tuned> {
  const { tasks, least: costMeasure, trialsMin, trialsMax, signal } = options;
  const scenarios = tasks.map(({ scenario }) => scenario);
  const isCostTimed = [...MACHINE_TIMES, "cpuMsPerNode"].includes(costMeasure.name);
  const { runTrials = areTimed(scenarios, isCostTimed) ? inTurns(scenarios) : runSideBySide } =
    options;
  const { goals = [], workers } = scenarios[0]!;
  const direction = costMeasure.better === "higher" ? -1 : 1;
  const rules = { settings: tasks.length, goals, direction, trialsMin, trialsMax } as const;
  const race = isCostTimed ? new TimedRace(rules) : new Race(rules);
  const trialsBySetting: TrialRecord[][] = tasks.map(() => []);
  const passToRace = ({ setting }: RaceStep, result: TrialRecord): void => {
    const scenario = scenarios[setting]!;
    // The cost may be a rate, such as a total per second, which the record does not have yet.
    const record = withRate(result, costMeasure, scenario.clock.kind);
    checkHasCost(scenario, costMeasure, record);
    trialsBySetting[setting]!.push(record);
    race.keep(setting, raceTrial(scenario, costMeasure.name, record));
    options.onTrial(race);
  };
  // `RaceAhead` hands out trials before earlier results are known, and passes on only those that the race asks for.
  const speculativeRace = new RaceAhead(race, { settings: tasks.length, trialsMax }, passToRace);
  const total = { elapsedMs: 0, waitedMs: 0 };
  let isRunningTime = true;
  const raceFinished = new AbortController();
  const stopSignal = AbortSignal.any([signal, raceFinished.signal]);
  try {
    await runTrials<SettingTrial>(workers, {
      ahead: TRIALS_AHEAD_MAX,
      nodesMax: Math.max(...scenarios.map(({ nodes }) => nodes)),
      bytesMax: peakBytes(scenarios),
      next() {
        if (stopSignal.aborted) return undefined;
        const trial = speculativeRace.next();
        return trial && { ...trial, scenario: scenarios[trial.setting]! };
      },
      keep(trial, record, { waitedMs = 0, clock } = {}) {
        isRunningTime &&= clock === "running";
        total.elapsedMs += record.elapsedMs;
        total.waitedMs += waitedMs;
        speculativeRace.keep(trial, record);
        if (speculativeRace.isOver) raceFinished.abort();
      },
      signal: stopSignal,
    });
  } catch (error) {
    // The race has finished or its time is over, so the result uses the trials so far.
    if (!stopSignal.aborted) throw error;
  }
  const clock = isRunningTime ? "running" : undefined;
  const waitedShare = waitedShareOf({ ...total, clock });
  return { race, runs: runsByKey(tasks, trialsBySetting, race), waitedShare, clock };
}

/**
 * The race drops a setting without a cost. But one whose cost is withheld may be the cheapest.
 * @throws InputError for such a setting
 */
function checkHasCost({ filterFile }: Scenario, cost: Measure, trial: TrialRecord): void {
  if (!trial.unsure?.measures.includes(cost.rateOf ?? cost.name)) return;
  const subject = filterFile ? pathLabel(filterFile.file) : "some settings";
  throw new InputError(`--least ${cost.name} is unknown for ${subject}: ${trial.unsure.why}`);
}

/** Summarises the trials of each setting that has any. */
function runsByKey(
  tasks: readonly SweepTask[],
  trialsBySetting: readonly (readonly TrialRecord[])[],
  race: Race,
): Map<string, SweptRun> {
  const verdictsBySetting = new Map(race.standings().map((each) => [each.setting, each.goals]));
  // The more trials the whole search has, the less detail `sweptRun` keeps.
  const totalTrials = trialsBySetting.flat().length;
  const runs = new Map<string, SweptRun>();
  for (const [setting, task] of tasks.entries()) {
    const trials = trialsBySetting[setting]!;
    if (trials.length === 0) continue;
    // The race's stricter verdicts replace the run's own, because a few passing trials do not prove that a goal is met.
    const verdicts = verdictsBySetting.get(setting)!.map(goalRecord);
    const run = sweptRun(task, trials, totalTrials);
    runs.set(task.key, run.goals === undefined ? run : { ...run, goals: verdicts });
  }
  return runs;
}

/** @param costName the name of the measure that is the trial's cost */
export function raceTrial(scenario: Scenario, costName: string, trial: TrialRecord): RaceTrial {
  const hasOverflow = trial.overflows !== undefined;
  const cost = measured(trial, judgedName(recoveryField(scenario), costName));
  return { cost, hasOverflow, ...evidenceOf(scenario, trial) };
}
