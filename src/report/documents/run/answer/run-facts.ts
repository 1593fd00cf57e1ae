/**
 * Turns a run's measures into facts, optionally compared with another run. A fact is a key figure below the report's
 * headline, which a page shows as a tile. Functions take a measure's `name`, and `definitionOf` finds its definition.
 *
 * A "fault measure" counts the protocol's own mistakes, such as false alarms, and not the injected faults. It is
 * "flawless" if there were none. A run `lacks` a measure if some trial never reached a value that it should have.
 */
import type { GoalRecord } from "../../../../records/run/record.js";
import { MS_PER_HOUR } from "../../../../shared/units.js";
import { possibleInterval } from "../../../../simulator/metrics/summary.js";
import { FACTS_MAX, type Fact, type Reading, type Verdict } from "../../../facts.js";
import { whyUndecided } from "../../../goals.js";
import { headOf } from "../../../measure-words.js";
import {
  absenceOf,
  atOnceText,
  isFaultMeasure,
  isFlawless,
  isLeast,
  isMost,
  isUnprobed,
  isWithheld,
  lacks,
  meanOf,
  isUnending,
  missingText,
  noIntervalText,
  UNENDING,
  definitionOf,
  unfinishedText,
  valueOf,
  type Measured,
} from "../values.js";
import { sum } from "../../../../shared/statistics/sum.js";
import { hoursOf as hoursOfTrial } from "../../../../simulator/metrics/measures.js";
import { areApart } from "./certainty.js";
import { isSameMeasure } from "./conditions.js";
import { mayOverload } from "./peer-load.js";

/** The simulated hours of all trials; 0 on a round clock. */
export function hoursOf(run: Measured): number {
  const { scenario, arms } = run.record;
  const trials = arms.find((arm) => arm.trials.length > 0)?.trials;
  if (trials !== undefined) return sum(trials, (trial) => hoursOfTrial(scenario, trial));
  // A combination of a sweep stores only a summary of its trials, so use their mean length.
  const { kind, tickMs, periodTicks } = scenario.clock;
  const periods = kind === "event" ? (meanOf(run, "rounds") ?? 0) : 0;
  const hours = meanOf(run, "alarmHours") ?? (periods * tickMs * periodTicks) / MS_PER_HOUR;
  return hours * run.trials.length;
}

/** The 95 % upper bound on the hourly rate of an event that never occurred (the rule of three). */
export function unseenRate(run: Measured, name: string): number | undefined {
  const isUnseen = definitionOf(run.record, name).unit === "per hour" && meanOf(run, name) === 0;
  // When three events are expected, the chance to see none is 5 %.
  return isUnseen && hoursOf(run) > 0 ? 3 / hoursOf(run) : undefined;
}

/**
 * Whether the round limit stopped a trial, and so may have distorted this measure. That is true of any value that the
 * run lacks. Other values are distorted unless they are final, which means that more time would not change them.
 */
export function isCutShort(run: Measured, name: string): boolean {
  // `limit` is set only if the round limit stopped a trial.
  if (run.limit === undefined) return false;
  if (lacks(run, name)) return true;

  // Two values count as final in any run: a flawless one, and the time at which a user's condition first held.
  if (isFlawless(run, name)) return false;
  if (definitionOf(run.record, name).condition?.part === "first") return false;

  // In a run that should have ended by itself, the only other final values are the times to a coverage level.
  if (run.record.scenario.endless !== true) return !name.startsWith("timeTo");

  // A run of fixed duration distorts only fault measures: if it is too short, unfinished work looks like a mistake.
  const isRate = definitionOf(run.record, name).unit === "per hour";
  const isLimitTooLow = run.limit.tryMaxRounds !== undefined;
  return isFaultMeasure(run, name) && !isRate && isLimitTooLow;
}

/** A measure's mean and interval as a tile shows them, or the reason why there is no value. */
function readingOf(run: Measured, name: string): Reading {
  const value = valueOf(run, name);
  const cutShortAt = isCutShort(run, name) ? run.limit!.end : undefined;
  if (value === undefined || value.mean === null) {
    const why = absenceOf(run, name);
    if (why === "omitted") return { value: null, missing: "does not apply" };
    if (isUnending(run, name)) return { value: null, missing: UNENDING, cutShortAt };
    const isUnreached = why === "limit" || why === "never";
    return isUnreached
      ? { value: null, cutShortAt }
      : { value: null, missing: missingText(run, name) };
  }
  if (isMost(run, name)) return { value: value.mean, isMost: true };
  const rateCeiling = unseenRate(run, name);
  const isShare = definitionOf(run.record, name).unit === "share";
  const noInterval = noIntervalText(value);
  // A mean that is only a lower bound (`isLeast`) is shown as "at least", and has no interval. The rate of an event
  // that never occurred has the interval from 0 to its ceiling.
  return {
    value: value.mean,
    ...(isLeast(run, name)
      ? { isLeast: true }
      : rateCeiling === undefined
        ? { ci95: possibleInterval(value, isShare), ...(noInterval && { noInterval }) }
        : { ci95: [0, rateCeiling] }),
    cutShortAt,
    trials: value.count < run.trials.length ? [value.count, run.trials.length] : undefined,
  };
}

export function factOf(run: Measured, name: string): Fact {
  const measure = definitionOf(run.record, name);
  return {
    name: headOf(measure),
    measure: name,
    unit: measure.unit,
    ...readingOf(run, name),
    note: noteOf(run, name),
  };
}

/** The few words below a tile's value, if any. */
function noteOf(run: Measured, name: string): Fact["note"] {
  // Some events need not happen, such as an election while the leader is alive. `otherwise` is the phrase for that.
  const isNeedless = meanOf(run, name) === null && absenceOf(run, name) === "needless";
  if (isNeedless) return definitionOf(run.record, name).otherwise;
  // For a condition that took no time to hold: "holds from the start".
  const atOnce = atOnceText(run, name);
  if (atOnce !== "") return `holds ${atOnce}`;
  // Work that a time leaves out: "25 % of the writes fail".
  return unfinishedText(run, name);
}

/** How a measure of `run` compares with that of `base`. Undefined if there is nothing to compare. */
export function verdictOf(base: Measured, run: Measured, name: string): Verdict | undefined {
  const { better } = definitionOf(run.record, name);
  const baseMean = meanOf(base, name);
  const runMean = meanOf(run, name);
  if (baseMean === null && runMean === null) return undefined;
  if (runMean === null) return missingValueVerdict(run, base, name, "worse");
  if (baseMean === null) return missingValueVerdict(base, run, name, "better");
  const neitherSawEvents = [base, run].every((each) => unseenRate(each, name) !== undefined);
  if (neitherSawEvents) return undefined;
  // Averaging only the trials that produced a value would be too optimistic.
  if (lacks(base, name) || lacks(run, name)) return "undecided";
  // A time of spreading that was measured without probe reads is only a lower bound. It can prove that a run is
  // slower, but not that it is faster.
  const isFasterOneLowerBound =
    (baseMean <= runMean && isUnprobed(base, name)) ||
    (runMean <= baseMean && isUnprobed(run, name));
  if (isFasterOneLowerBound) return "undecided";
  // The cost of an unfinished trial does not tell which run is cheaper.
  if (!isFaultMeasure(run, name) && [base, run].some((each) => isCutShort(each, name)))
    return undefined;
  if (baseMean === runMean && !isMost(run, name)) {
    const trialsVary = Boolean(valueOf(run, name)!.stddev || valueOf(base, name)!.stddev);
    return trialsVary ? "undecided" : "same";
  }
  if (!differSignificantly(base, run, name)) return "undecided";
  // The shorter time may be shorter only because the slow work never finished.
  const isBiased = unfinishedText(runMean < baseMean ? run : base, name) !== undefined;
  if (better === undefined || isBiased) return "changed";
  const hasImproved = better === "higher" ? runMean > baseMean : runMean < baseMean;
  return hasImproved ? "better" : "worse";
}

/**
 * The verdict where only one of two runs has a value.
 * @param verdictIfSure the verdict if the missing value surely counts against `valueless`
 */
function missingValueVerdict(
  valueless: Measured,
  other: Measured,
  name: string,
  verdictIfSure: Verdict,
): Verdict | undefined {
  if (!lacks(valueless, name)) return undefined;
  // A missing value counts against a run only if it had at least as much time as the other. The other's time is the
  // time at which the round limit stopped it, or else its measured value.
  const timeAllowed = valueless.limit?.at ?? Infinity;
  const otherTime = other.limit?.at ?? meanOf(other, name)!;
  const isSure = timeAllowed >= otherTime && !lacks(other, name) && valueless.trials.length > 1;
  return isSure ? verdictIfSure : "undecided";
}

/** Whether two means differ by more than chance explains. */
function differSignificantly(base: Measured, run: Measured, name: string): boolean {
  if (!areApart(base, run, name)) return false;
  const baseCeiling = unseenRate(base, name);
  const rateCeiling = baseCeiling ?? unseenRate(run, name);
  if (rateCeiling === undefined) return true;
  // One run saw no events, but its true rate may be as high as the ceiling. The other's interval must lie above that.
  const runWithEvents = baseCeiling === undefined ? base : run;
  const lowerEnd = valueOf(runWithEvents, name)!.ci95[0] ?? 0;
  const mayBeEqual = lowerEnd <= rateCeiling;
  return !mayBeEqual;
}

/** A few nodes are missed by chance. At this share or above, missed nodes always get a tile. */
export const RESIDUE_SHOWN = 0.01;

/** The share of nodes that were not reached; 0 where that means nothing for the run. */
export function residueOf(run: Measured): number {
  return run.record.scenario.omitted.includes("residue") ? 0 : (meanOf(run, "residue") ?? 0);
}

/**
 * Chooses the measures for the tiles, at most FACTS_MAX.
 * @param requested the wanted measures, starting with that of the headline
 */
export function tileNames(runs: readonly Measured[], requested: readonly string[]): string[] {
  // A value that should have been reached, but was not, is a result too.
  const hasResult = (name: string): boolean =>
    runs.some((run) => meanOf(run, name) !== null || lacks(run, name) || isWithheld(run, name));
  const candidates = new Set(requested);
  const missesNodes =
    !requested.includes("coverage") && runs.some((run) => residueOf(run) >= RESIDUE_SHOWN);
  if (missesNodes) candidates.add("residue");
  const names = [...candidates].filter((name, at) => at === 0 || hasResult(name));
  // A lone tile gets a second one, on traffic or duration.
  const trafficRate = runs[0]!.record.scenario.endless === true ? ["bytesPerNodeSecond"] : [];
  const filler = [...trafficRate, "bytesPerNode", "rounds"].find(
    (name) => hasResult(name) && !names.includes(name),
  );
  if (names.length < 2 && filler !== undefined) names.push(filler);
  return mostImportant(runs, names);
}

/** The FACTS_MAX most important of the measures, in their given order. */
function mostImportant(runs: readonly Measured[], names: readonly string[]): string[] {
  // Lower ranks are kept first: the headline, mistakes that occurred, other measures, mistakes that did not occur.
  const rank = (name: string): number => {
    if (name === names[0]) return 0;
    if (!isFaultMeasure(runs[0]!, name)) return 2;
    return runs.every((run) => isFlawless(run, name)) ? 3 : 1;
  };
  const kept = names.toSorted((a, b) => rank(a) - rank(b)).slice(0, FACTS_MAX);
  return names.filter((name) => kept.includes(name));
}

/**
 * The facts of a run. Its goals come first, the missed ones before the others.
 * @param of the label that tells which run the facts belong to
 */
export function factsOf(run: Measured, names: readonly string[], of?: string): Fact[] {
  const order = ["missed", "undecided", "met"];
  const goals = run.goals
    .toSorted((a, b) => order.indexOf(a.state) - order.indexOf(b.state))
    .map((goal) => goalFact(run, goal));
  const others = tileNames([run], names)
    .map((name) => factOf(run, name))
    .filter(({ name }) => !goals.some((goal) => goal.name === name));
  return [...goals, ...others].slice(0, FACTS_MAX).map((fact) => ({ ...fact, of }));
}

/**
 * The fact for a goal: a limit that the user set on a statistic of a measure, such as its mean. It is the measure's
 * usual fact with the goal's verdict and note, and sometimes with the goal's own interval or statistic.
 */
function goalFact(run: Measured, goal: GoalRecord): Fact {
  const { of: statistic, value, state, trials, trialsMissed } = goal;
  const fact = factOf(run, goal.measure);
  // Only an undecided goal has `trialsNeeded`, the number of trials that would decide it.
  const undecidedNote = goal.trialsNeeded === undefined ? undefined : whyUndecided(goal);
  const isMetDespiteMisses = state === "met" && trialsMissed > 0;
  // The interval that left the goal undecided can be wider than that of the summary.
  const showsGoalInterval = undecidedNote !== undefined && fact.ci95 !== undefined;
  // `fact` shows the mean. Another statistic replaces it, and is shown without an interval.
  const otherStatistic = {
    name: `${fact.name}, ${statistic} of the trials`,
    value,
    ci95: undefined,
    noInterval: undefined,
    trials: undefined,
  };
  return {
    ...fact,
    ...(showsGoalInterval ? { ci95: goal.ci95 } : {}),
    ...(statistic === "mean" ? {} : otherStatistic),
    verdict: state,
    goal: goal.text,
    note: isMetDespiteMisses
      ? `${trialsMissed} of ${trials} trials miss it`
      : (undecidedNote ?? unfinishedText(run, goal.measure)),
  };
}

/** The facts of a run, each with the value that it has in `base`. */
export function comparedFacts(base: Measured, run: Measured, names: readonly string[]): Fact[] {
  const all = tileNames([run, base], names);
  // Only "residue", the share of missed nodes, can lose its tile. It keeps it if it is the headline, if fewer than two
  // tiles would remain, or if either run has a value other than 0.
  const deservesTile = (name: string): boolean =>
    name !== "residue" ||
    name === all[0] ||
    all.length < 3 ||
    [run, base].some((each) => meanOf(each, name) !== 0);
  return all.filter(deservesTile).map((name) => {
    const fact = { ...factOf(run, name), of: run.label };
    if (valueOf(base, name) === undefined || !isSameMeasure(base, run, name)) return fact;
    const before = { ...readingOf(base, name), of: base.label };
    const verdict = tileVerdict(base, run, name);
    return {
      ...fact,
      before,
      verdict: verdict === "better" && mayOverload(run, base) ? "changed" : verdict,
    };
  });
}

/** Like `verdictOf`, but also decides where a run's time is only a lower bound, yet already exceeds the other's. */
function tileVerdict(base: Measured, run: Measured, name: string): Verdict | undefined {
  const isProvenLonger = (unfinished: Measured, other: Measured): boolean =>
    isLeast(unfinished, name) &&
    lacks(unfinished, name) &&
    !lacks(other, name) &&
    definitionOf(run.record, name).better === "lower" &&
    meanOf(unfinished, name)! > (meanOf(other, name) ?? Infinity) &&
    areApart(unfinished, other, name);
  if (isProvenLonger(base, run)) return "better";
  if (isProvenLonger(run, base)) return "worse";
  return verdictOf(base, run, name);
}
