/** Judges goals by the trials of a run. */
import type { GoalRecord, TrialRecord } from "../../records/run/record.js";
import { judgeGoal, type GoalResult } from "../metrics/goals.js";
import type { Scenario } from "../scenario/scenario.js";
import { sum } from "../../shared/statistics/sum.js";

const MS_PER_HOUR = 3_600_000;

/** A measure of a trial by its name; null when the trial has no value. */
export function measured(trial: TrialRecord, name: string): number | null {
  const isOwn = name === "rounds" || name === "elapsedMs" || name === "nsPerNodeRound";
  return isOwn ? trial[name] : (trial.metrics[name] ?? null);
}

/** The simulated hours of a trial, during which a rare event could occur. */
export function hoursOf({ clock }: Pick<Scenario, "clock">, { series }: TrialRecord): number {
  return clock.kind === "event" ? (series.time.at(-1) ?? 0) / MS_PER_HOUR : 0;
}

/** @param trials the trials of one backend; both give the same values */
export function goalResults(scenario: Scenario, trials: readonly TrialRecord[]): GoalRecord[] {
  const { goals = [] } = scenario;
  const hours = sum(trials, (trial) => hoursOf(scenario, trial));
  return goals.map((goal) => {
    const values = trials.map((trial) => measured(trial, goal.measure));
    return goalRecord(judgeGoal(goal, { values, hours }));
  });
}

export function goalRecord({ ci95, ...result }: GoalResult): GoalRecord {
  return { ...result, ci95: [...ci95] };
}
