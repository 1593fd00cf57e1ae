/** Collects from a run's trials the evidence on each goal (a limit on a measure), which metrics/goals.ts judges. */
import type { GoalRecord, TrialRecord } from "../../records/run/record.js";
import { isUpper, type Goal } from "../metrics/goal-statistics.js";
import { judgeGoals, type GoalResult, type TrialEvidence } from "../metrics/goals.js";
import { fatesOf } from "../metrics/intervals.js";
import { measuresOf } from "../metrics/measures.js";
import { fullRounds } from "../scenario/length.js";
import type { Scenario } from "../scenario/scenario.js";
import { eventsOf } from "./events.js";

const MS_PER_HOUR = 3_600_000;

/** A measure of a trial by its name; null when the trial has no value. */
export function measured(trial: TrialRecord, name: string): number | null {
  const isTrialField =
    name === "rounds" ||
    name === "elapsedMs" ||
    name === "nsPerNodeRound" ||
    name === "cpuMsPerNode";
  return (isTrialField ? trial[name] : trial.metrics[name]) ?? null;
}

/** The simulated hours of a trial, during which a rare event could occur. */
export function hoursOf({ clock }: Pick<Scenario, "clock">, { series }: TrialRecord): number {
  return clock.kind === "event" ? (series.time.at(-1) ?? 0) / MS_PER_HOUR : 0;
}

/** true when the model cannot predict the goal's measure for this trial. */
function cannotTell({ unsure }: TrialRecord, { measure }: Goal): boolean {
  return unsure?.measures.includes(measure) === true;
}

/** Measures that grow with the length of a trial, although they are not declared as totals. */
const GROWING = ["rounds", "redundancy", "elapsedMs"];

/**
 * Whether a longer trial might have missed the goal. That is so if the round limit ended the trial before a planned
 * fault, or while the measure was still growing.
 */
function isUnfinished(scenario: Scenario, trial: TrialRecord, goal: Goal): boolean {
  if (trial.stopped !== "round-limit") return false;
  const { protocol, stop } = scenario;
  const events = eventsOf(scenario);
  const trialEnd = trial.series.time.at(-1) ?? 0;
  // Unnamed events are the endless repetitions of an outage, and are ignored.
  const hasFaultAhead = events.some(({ name, from }) => name !== "" && from >= trialEnd);
  if (hasFaultAhead) return true;
  const measure = measuresOf(scenario).find(({ name }) => name === goal.measure);
  const mayGrowPastLimit =
    isUpper(goal) && (measure?.total === true || GROWING.includes(goal.measure));
  if (protocol.endless !== true) return mayGrowPastLimit;

  // An endless model always hits the limit. It is cut short only if it is still reacting to a fault.
  const isStillReacting = events.length > 0 && stop.maxRounds < (stop.neededRounds ?? 0);
  // Only a measure of bad events has a `none` text, which describes a run without any: "without a false alarm".
  const countsBadEvents = measure?.none !== undefined;
  return isStillReacting && (mayGrowPastLimit || countsBadEvents);
}

/**
 * A lower bound on a measure that has no value because the trial hit the round limit. It exists only if the trial
 * is inconclusive: it was shorter than usual, or it ended before the time that the goal allows had passed.
 * Otherwise, the missing value is itself the result.
 */
function atLeastOf(scenario: Scenario, trial: TrialRecord, goal: Goal): number | undefined {
  if (trial.stopped !== "round-limit" || measured(trial, goal.measure) !== null) return undefined;
  const { protocol, parameters, clock } = scenario;
  const trialEnd = trial.series.time.at(-1) ?? 0;
  // The starts and ends of the faults, without the unnamed repetitions of an outage.
  const eventTimes = eventsOf(scenario).flatMap(({ name, from, until }) =>
    name === "" ? [] : [from, until ?? from],
  );
  // Coverage times are measured from when spreading starts, which is `leadMs` into the trial. Other times may start as
  // late as the last event.
  const isCoverageTime = goal.measure.startsWith("timeTo");
  const start = isCoverageTime
    ? (protocol.leadMs?.(parameters, clock.tickMs * clock.periodTicks) ?? 0)
    : Math.max(0, ...eventTimes);
  // A time is at least as long as the trial has waited for it. The wait says nothing of other measures, so they get 0.
  const isTime = goal.unit === (clock.kind === "event" ? "ms" : "rounds");
  const bound = isTime ? Math.max(0, trialEnd - start) : 0;
  const isInconclusive = trial.rounds < fullRounds(scenario) || (isTime && bound < goal.limit);
  return isInconclusive ? bound : undefined;
}

/**
 * Everything that `judgeGoals` needs to know about a trial.
 * @param isLongEnough whether the caller has chosen the length of the trials for these goals
 */
export function evidenceOf(
  scenario: Scenario,
  trial: TrialRecord,
  { isLongEnough = false } = {},
): TrialEvidence {
  const { goals = [] } = scenario;
  return {
    values: goals.map((goal) => measured(trial, goal.measure)),
    hours: hoursOf(scenario, trial),
    hasDeath: trial.death !== undefined,
    fate: fatesOf([trial])?.[0],
    unsure: goals.map((goal) => cannotTell(trial, goal)),
    // `lowerBound` flags a value that exists but may be too low. `atLeast` is a bound for a value that is missing.
    lowerBound: goals.map(({ measure }) => trial.lowerBounds?.includes(measure) === true),
    ...(!isLongEnough && {
      unfinished: goals.map((goal) => isUnfinished(scenario, trial, goal)),
      atLeast: goals.map((goal) => atLeastOf(scenario, trial, goal)),
    }),
  };
}

/** @param trials the trials of one backend; both give the same values */
export function goalResults(
  scenario: Scenario,
  trials: readonly TrialRecord[],
  { isLongEnough = false } = {},
): GoalRecord[] {
  const evidence = trials.map((trial) => evidenceOf(scenario, trial, { isLongEnough }));
  return judgeGoals(scenario.goals ?? [], evidence).map(goalRecord);
}

export function goalRecord({ ci95, ...result }: GoalResult): GoalRecord {
  return { ...result, ci95: [...ci95] };
}
