/** The search for the cheapest combination that meets all goals: runs the trials of a race (see race.ts) in parallel. */
import type { TrialRecord } from "../../../records/run/record.js";
import type { SweptRun } from "../../../records/sweep/record.js";
import type { Measure } from "../../metrics/common.js";
import { withRate } from "../../metrics/rates.js";
import { evidenceOf, goalRecord, measured } from "../goals.js";
import { RaceAhead } from "./race-ahead.js";
import { Race, type RaceTrial } from "./race.js";
import { runSideBySide, type RunTrials, type WantedTrial } from "../side-by-side.js";
import { sweptRun, type SweepTask } from "./sweep.js";
import type { Scenario } from "../../scenario/scenario.js";

export interface TuneOptions {
  readonly tasks: readonly SweepTask[];
  /** The cost to optimise. It is minimised, unless higher values of this measure are better. */
  readonly least: Measure;
  readonly trialsMin: number;
  readonly trialsMax: number;
  /** Aborted when the time budget runs out. */
  readonly signal: AbortSignal;
  readonly onTrial: (race: Race) => void;
  /** Runs the trials, on the cores of this machine or on runners. */
  readonly runTrials?: RunTrials;
}

/** Number of trials that runners get at once. It is limited, because earlier results decide which trials are needed. */
const TRIALS_AHEAD_MAX = 32;

export interface Tuned {
  readonly race: Race;
  /** The run of each combination that finished a trial, by task key. */
  readonly runs: ReadonlyMap<string, SweptRun>;
}

interface Wanted extends WantedTrial {
  /** The index into `tasks`. The race calls each combination a "setting". */
  readonly setting: number;
}

export async function runSearch(options: TuneOptions): Promise<Tuned> {
  const {
    tasks,
    least: costMeasure,
    trialsMin,
    trialsMax,
    signal,
    runTrials = runSideBySide,
  } = options;
  const scenarios = tasks.map(({ scenario }) => scenario);
  const { goals = [], workers } = scenarios[0]!;
  const direction = costMeasure.better === "higher" ? -1 : 1;
  const race = new Race({ settings: tasks.length, goals, direction, trialsMin, trialsMax });
  const trials: TrialRecord[][] = tasks.map(() => []);
  const raceSize = { settings: tasks.length, trialsMax };
  // `RaceAhead` hands out trials before earlier results are known, and calls back with those that the race asks for.
  const speculativeRace = new RaceAhead<TrialRecord>(race, raceSize, ({ setting }, result) => {
    const scenario = scenarios[setting]!;
    const record = withRate(result, costMeasure, scenario.clock.kind);
    trials[setting]!.push(record);
    race.keep(setting, raceTrial(scenario, costMeasure.name, record));
    options.onTrial(race);
  });
  const raceFinished = new AbortController();
  const stopSignal = AbortSignal.any([signal, raceFinished.signal]);
  try {
    await runTrials<Wanted>(workers, {
      ahead: TRIALS_AHEAD_MAX,
      nodesMax: Math.max(...scenarios.map(({ nodes }) => nodes)),
      next() {
        const next = stopSignal.aborted ? undefined : speculativeRace.next();
        return next && { ...next, scenario: scenarios[next.setting]! };
      },
      keep(step, record) {
        speculativeRace.keep(step, record);
        if (speculativeRace.isOver) raceFinished.abort();
      },
      signal: stopSignal,
    });
  } catch (error) {
    // The race has finished or its time is over, so the result uses the trials so far.
    if (!stopSignal.aborted) throw error;
  }
  // Use the race's stricter verdicts, because a few passing trials do not prove that a goal is met.
  const verdictsBySetting = new Map(race.standings().map((each) => [each.setting, each.goals]));
  const trialCount = trials.flat().length;
  const runs = tasks.flatMap((task, setting) => {
    const finished = trials[setting]!;
    if (finished.length === 0) return [];
    const verdicts = verdictsBySetting.get(setting)!.map(goalRecord);
    const run = sweptRun(task, finished, trialCount);
    return [[task.key, run.goals === undefined ? run : { ...run, goals: verdicts }] as const];
  });
  return { race, runs: new Map(runs) };
}

/** @param costName the name of the measure that is the trial's cost */
export function raceTrial(scenario: Scenario, costName: string, trial: TrialRecord): RaceTrial {
  return { cost: measured(trial, costName), ...evidenceOf(scenario, trial) };
}
