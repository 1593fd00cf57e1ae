/** Collects from a run's trials the evidence on each goal (a limit on a measure), which metrics/goals.ts judges. */
import type { GoalRecord, TrialRecord } from "../records/run/record.js";
import { upperBoundFlag } from "../shared/filter-file.js";
import { lastFaultEnd } from "../simulator/metrics/conditions.js";
import { isUpper, type Goal } from "../simulator/metrics/goal-statistics.js";
import { judgeGoals, type GoalResult, type TrialEvidence } from "../simulator/metrics/goals.js";
import { fatesOf } from "../simulator/metrics/intervals.js";
import { isBeforeFaultEnd, isMoment, judgedName } from "../simulator/metrics/judged.js";
import { ownValuesOf } from "../simulator/metrics/kernel-times.js";
import { hoursOf, measuresOf } from "../simulator/metrics/measures.js";
import { totalOf } from "../simulator/metrics/totals.js";
import { fullRounds } from "../simulator/scenario/length.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import { eventsOf } from "./events.js";
import { recoveryField } from "./recovery.js";

/** A measure of a trial by its name; null when the trial has no value. */
export function measured(trial: TrialRecord, name: string): number | null {
  const own = ownValuesOf(trial);
  return (Object.hasOwn(own, name) ? own[name] : trial.metrics[name]) ?? null;
}

/** Whether the model cannot predict the goal's measure in this trial. After an overflow of a cap, it can predict none. */
function cannotTell({ overflows, unsure }: TrialRecord, { measure }: Goal): boolean {
  return overflows !== undefined || unsure?.measures.includes(measure) === true;
}

/** Measures that grow with the length of a trial, although they are not declared as totals. */
const GROWING = ["rounds", "redundancy", "elapsedMs"];

/** `eventsOf` lists the planned faults as spans of time. It names each once, and leaves its repetitions unnamed. */
function isRepetition({ name }: { readonly name: string }): boolean {
  return name === "";
}

/**
 * Whether a longer trial might have missed the goal. That is so if the round limit ended the trial before a planned
 * fault, or while the measure was still growing.
 */
function isUnfinished(scenario: Scenario, trial: TrialRecord, goal: Goal): boolean {
  if (trial.stopped !== "round-limit") return false;
  const { protocol, stop } = scenario;
  const faults = eventsOf(scenario);
  const trialEnd = trial.series.time.at(-1) ?? 0;
  // Repetitions are ignored, because they go on for ever.
  const hasFaultAhead = faults.some((fault) => !isRepetition(fault) && fault.from >= trialEnd);
  if (hasFaultAhead) return true;
  const measure = measuresOf(scenario).find(({ name }) => name === goal.measure);
  // The end of a fault may yet undo a state, as when nodes return empty.
  if (measure !== undefined && isMoment(measure) && trialEnd < lastFaultEnd(scenario)) return true;
  const growsWithTime =
    measure?.total === true ||
    GROWING.includes(goal.measure) ||
    goal.measure.startsWith("kernelMs");
  const mayGrowPastLimit = isUpper(goal) && growsWithTime;
  if (protocol.endless !== true) return mayGrowPastLimit;

  // An endless protocol, such as a failure detector, always runs to the round limit. It is cut short only if it is
  // still reacting to a fault. By `neededRounds`, all faults have happened and the protocol's timers have expired.
  const isStillReacting = faults.length > 0 && stop.maxRounds < (stop.neededRounds ?? 0);
  // Only a measure of bad events has a `none` text, which describes a run without any: "without a false alarm".
  const countsBadEvents = measure?.none !== undefined;
  return isStillReacting && (mayGrowPastLimit || countsBadEvents);
}

/**
 * A lower bound on a measure that has no value because the trial hit the round limit. For example, if a rumor has not
 * reached all nodes after 8 s, the time to reach them is at least 8 s.
 * @returns undefined if the measure has a value, or if the trial was long enough for its absence to be the result
 */
function boundOnMissingValue(
  scenario: Scenario,
  trial: TrialRecord,
  goal: Goal,
): number | undefined {
  if (measured(trial, goal.measure) !== null || totalOf(goal.measure)) return undefined;
  const trialEnd = trial.series.time.at(-1) ?? 0;
  // A trial that reached its coverage before the fault was over has not failed to recover.
  const isCoveredEarly = trial.stopped === "coverage" && trialEnd <= lastFaultEnd(scenario);
  if (isCoveredEarly && isAfterFault(goal.measure)) return 0;
  if (trial.stopped !== "round-limit") return undefined;
  const start = latestStartOf(goal.measure, scenario);
  // A time is at least as long as the trial has waited for it. The wait says nothing of other measures, so they get 0.
  const isTime = goal.unit === (scenario.clock.kind === "event" ? "ms" : "rounds");
  const bound = isTime ? Math.max(0, trialEnd - start) : 0;
  // The value may be missing only for lack of time: the trial had fewer rounds than the scenario normally gets
  // (`fullRounds`), or it has not yet waited as long as the goal allows.
  const isShorterThanUsual = trial.rounds < fullRounds(scenario);
  const couldStillBeInTime = isTime && bound < goal.limit;
  return isShorterThanUsual || couldStillBeInTime ? bound : undefined;
}

const isAfterFault = (measure: string): boolean => measure.endsWith("AfterFault");

/** The latest moment of a trial from which a measure of time may be counted. */
function latestStartOf(measure: string, scenario: Scenario): number {
  const { protocol, parameters, clock } = scenario;
  // The time to inform a share of the nodes is counted from the end of the protocol's warm-up, `leadMs`.
  if (measure.startsWith("timeTo") && !isAfterFault(measure)) {
    const periodMs = clock.tickMs * clock.periodTicks;
    return protocol.leadMs?.(parameters, periodMs) ?? 0;
  }
  // Any other time may be counted from the start or the end of a fault.
  const faults = eventsOf(scenario).filter((fault) => !isRepetition(fault));
  return Math.max(0, ...faults.flatMap(({ from, until }) => [from, until ?? from]));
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
  const faults = recoveryField(scenario);
  const goals = (scenario.goals ?? []).map((goal) => ({
    ...goal,
    measure: judgedName(faults, goal.measure),
  }));
  const isEarly = (goal: Goal): boolean => {
    const measure = measuresOf(scenario).find(({ name }) => name === goal.measure);
    const isAtLimit = trial.stopped === "round-limit";
    const result = { value: measured(trial, goal.measure), rounds: trial.rounds, isAtLimit };
    return measure !== undefined && isBeforeFaultEnd({ ...scenario, ...faults }, measure, result);
  };
  return {
    ...(faults.recovery && { beforeFaultEnd: goals.map(isEarly) }),
    values: goals.map((goal) => measured(trial, goal.measure)),
    hours: hoursOf(scenario, trial),
    // Whether a node died on its own, rather than from an injected fault.
    hasDeath: trial.death !== undefined,
    // In a trial that spreads one rumor: whether the rumor died out, and how much of the network it missed.
    fate: fatesOf([trial])?.[0],
    unsure: goals.map((goal) => cannotTell(trial, goal)),
    // `lowerBound` flags a value that exists but may be too low. `atLeast` is a bound for a value that is missing.
    lowerBound: goals.map(({ measure }) => trial.lowerBounds?.includes(measure) === true),
    upperBound: goals.map(({ measure }) => trial.metrics[upperBoundFlag(measure) ?? ""] === 1),
    ...(!isLongEnough && {
      unfinished: goals.map((goal) => isUnfinished(scenario, trial, goal)),
      atLeast: goals.map((goal) => boundOnMissingValue(scenario, trial, goal)),
    }),
  };
}

/**
 * Judges each of the scenario's goals.
 * @param trials the trials of one backend; both backends give the same values
 */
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
