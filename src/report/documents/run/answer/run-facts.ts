/** Turns a run's measures into facts (tiles), optionally compared with another run. */
import type { GoalRecord } from "../../../../records/run/record.js";
import { sum } from "../../../../shared/statistics/sum.js";
import { simulatedHours } from "../../../../simulator/metrics/measures.js";
import { possibleInterval } from "../../../../simulator/metrics/summary.js";
import { FACTS_MAX, type Fact, type Reading, type Verdict } from "../../../facts.js";
import { whyUndecided } from "../../../goals.js";
import { headOf } from "../../../measure-words.js";
import {
  absenceOf,
  atOnceText,
  isFault,
  isFlawless,
  isLeast,
  isUnprobed,
  lacks,
  meanOf,
  missingText,
  textOf,
  unfinishedText,
  valueOf,
  type Measured,
} from "../values.js";
import { areApart } from "./certainty.js";
import { isSameMeasure } from "./conditions.js";

/** The simulated hours of all trials; 0 on a round clock. */
export function hoursOf(run: Measured): number {
  // A combination of a sweep has no trials, only their summary.
  if (run.record.arms.length > 0) return sum(simulatedHours(run.record));
  const { kind, tickMs, periodTicks } = run.record.scenario.clock;
  const periods = kind === "event" ? (meanOf(run, "rounds") ?? 0) * run.trials.length : 0;
  return (periods * tickMs * periodTicks) / 3_600_000;
}

/** The 95 % upper bound on the hourly rate of an event that never occurred (the rule of three). */
export function unseenRate(run: Measured, name: string): number | undefined {
  const isUnseen = textOf(run.record, name).unit === "per hour" && meanOf(run, name) === 0;
  // When three events are expected, the chance to see none is 5 %.
  return isUnseen && hoursOf(run) > 0 ? 3 / hoursOf(run) : undefined;
}

/** Whether the round limit may have distorted a measure. */
export function isCutShort(run: Measured, name: string): boolean {
  if (run.limit === undefined) return false;
  if (lacks(run, name)) return true;
  // A fault measure without faults counts as final, and so does the time at which a condition first held.
  if (isFlawless(run, name) || textOf(run.record, name).condition?.part === "first") return false;
  // In a run that should have ended by itself, the only other final values are the times to a coverage level.
  if (run.record.scenario.endless !== true) return !name.startsWith("timeTo");
  // In a run of fixed duration, work that is still unfinished when a short trial ends looks like a fault.
  const isRate = textOf(run.record, name).unit === "per hour";
  const isLimitTooLow = run.limit.tryMaxRounds !== undefined;
  return isFault(run, name) && !isRate && isLimitTooLow;
}

/** A measure's mean and interval as a tile shows them, or the reason why there is no value. */
function readingOf(run: Measured, name: string): Reading {
  const value = valueOf(run, name);
  const cutShortAt = isCutShort(run, name) ? run.limit!.end : undefined;
  if (value === undefined || value.mean === null) {
    const why = absenceOf(run, name);
    if (why === "omitted") return { value: null, missing: "does not apply" };
    const isUnreached = why === "limit" || why === "never";
    return isUnreached
      ? { value: null, cutShortAt }
      : { value: null, missing: missingText(run, name) };
  }
  const unseen = unseenRate(run, name);
  const isShare = textOf(run.record, name).unit === "share";
  // `isLeast` marks a mean that is only a lower bound, and so has no interval.
  return {
    value: value.mean,
    ...(isLeast(run, name)
      ? { isLeast: true }
      : { ci95: unseen === undefined ? possibleInterval(value, isShare) : [0, unseen] }),
    cutShortAt,
    trials: value.count < run.trials.length ? [value.count, run.trials.length] : undefined,
  };
}

export function factOf(run: Measured, name: string): Fact {
  const measure = textOf(run.record, name);
  const isNeedless = meanOf(run, name) === null && absenceOf(run, name) === "needless";
  const atOnce = atOnceText(run, name);
  let note: Fact["note"];
  // `otherwise` is the measure's own explanation for having no value.
  if (isNeedless) note = measure.otherwise;
  else if (atOnce !== "") note = `holds ${atOnce}`;
  else note = unfinishedText(run, name);
  return {
    name: headOf(measure),
    measure: name,
    unit: measure.unit,
    ...readingOf(run, name),
    note,
  };
}

/** The verdict on a change of a measure. Undefined where neither run has a result for it. */
export function verdictOf(base: Measured, run: Measured, name: string): Verdict | undefined {
  const { better } = textOf(run.record, name);
  const baseMean = meanOf(base, name);
  const runMean = meanOf(run, name);
  if (baseMean === null || runMean === null) {
    const [valueless, other] = runMean === null ? [run, base] : [base, run];
    if (baseMean === runMean || !lacks(valueless, name)) return undefined;
    // A missing value counts against a run only if it had at least as much time as the other.
    const timeAllowed = valueless.limit?.at ?? Infinity;
    const otherTime = other.limit?.at ?? (baseMean ?? runMean)!;
    const isFair = timeAllowed >= otherTime;
    const isSure = isFair && !lacks(other, name) && valueless.trials.length > 1;
    if (!isSure) return "undecided";
    return valueless === run ? "worse" : "better";
  }
  // A run that saw no events has only an upper bound on its rate.
  const baseBound = unseenRate(base, name);
  const runBound = unseenRate(run, name);
  if (baseBound !== undefined && runBound !== undefined) return undefined;
  // Averaging only the trials that produced a value would be too optimistic.
  if (lacks(base, name) || lacks(run, name)) return "undecided";
  // A lower bound can prove that a run is slower, but not that it is faster.
  const isFasterOneLowerBound =
    (baseMean <= runMean && isUnprobed(base, name)) ||
    (runMean <= baseMean && isUnprobed(run, name));
  if (isFasterOneLowerBound) return "undecided";
  // The cost of an unfinished trial does not tell which run is cheaper.
  if (!isFault(run, name) && [base, run].some((each) => isCutShort(each, name))) return undefined;
  if (baseMean === runMean) {
    const trialsVary = Boolean(valueOf(run, name)!.stddev || valueOf(base, name)!.stddev);
    return trialsVary ? "undecided" : "same";
  }
  // If one run saw no events, the other's interval must lie above that run's upper bound. If both saw events, the
  // bound is -Infinity, so only `areApart` decides.
  const unseenBound = baseBound ?? runBound ?? -Infinity;
  const runWithEvents = baseBound === undefined ? base : run;
  const lowerEnd = valueOf(runWithEvents, name)!.ci95[0] ?? 0;
  if (!areApart(base, run, name) || lowerEnd <= unseenBound) return "undecided";
  // The shorter time may be shorter only because the slow work never finished.
  const isBiased = unfinishedText(runMean < baseMean ? run : base, name) !== undefined;
  if (better === undefined || isBiased) return "changed";
  const hasImproved = better === "higher" ? runMean > baseMean : runMean < baseMean;
  return hasImproved ? "better" : "worse";
}

/** A few nodes are missed by chance. At this share or above, missed nodes always get a tile. */
export const RESIDUE_SHOWN = 0.01;

/** The share of nodes that were not reached; 0 where that means nothing for the run. */
export function residueOf(run: Measured): number {
  return run.record.scenario.omitted?.includes("residue") === true
    ? 0
    : (meanOf(run, "residue") ?? 0);
}

/** Chooses the measures for the tiles. The headline measure has priority, then faults that occurred. */
export function tileNames(runs: readonly Measured[], requested: readonly string[]): string[] {
  const has = (name: string): boolean =>
    runs.some((run) => meanOf(run, name) !== null || lacks(run, name));
  const missesNodes =
    !requested.includes("coverage") && runs.some((run) => residueOf(run) >= RESIDUE_SHOWN);
  const names = [...new Set([...requested, ...(missesNodes ? ["residue"] : [])])].filter(
    (name, at) => at === 0 || has(name),
  );
  const traffic = runs[0]!.record.scenario.endless === true ? ["bytesPerNodeSecond"] : [];
  // A lone tile gets a second one, on traffic or duration.
  const filler = [...traffic, "bytesPerNode", "rounds"].find(
    (name) => has(name) && !names.includes(name),
  );
  if (names.length < 2 && filler !== undefined) names.push(filler);
  // Lower ranks are kept first: the headline, faults that occurred, other measures, faults that did not occur.
  const rank = (name: string): number => {
    if (name === names[0]) return 0;
    if (!isFault(runs[0]!, name)) return 2;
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

function goalFact(run: Measured, goal: GoalRecord): Fact {
  // `of` is the statistic that the goal limits, such as the mean.
  const { of, value, state, trials, trialsMissed } = goal;
  const fact = factOf(run, goal.measure);
  const advice = goal.trialsNeeded === undefined ? undefined : whyUndecided(goal);
  const isMetDespiteMisses = state === "met" && trialsMissed > 0;
  return {
    ...fact,
    // The interval that left the goal undecided can be wider than that of the summary.
    ...(advice !== undefined && fact.ci95 !== undefined && { ci95: goal.ci95 }),
    ...(of === "mean"
      ? {}
      : { name: `${fact.name}, ${of} of the trials`, value, ci95: undefined, trials: undefined }),
    verdict: state,
    goal: goal.text,
    note: isMetDespiteMisses
      ? `${trialsMissed} of ${trials} trials miss it`
      : (advice ?? unfinishedText(run, goal.measure)),
  };
}

/** The facts of a run, each with the value that it has in `base`. */
export function comparedFacts(base: Measured, run: Measured, names: readonly string[]): Fact[] {
  const all = tileNames([run, base], names);
  // Drop the missed-nodes tile if it is 0 for both runs and at least two other tiles remain.
  const deservesTile = (name: string): boolean =>
    name !== "residue" ||
    name === all[0] ||
    all.length < 3 ||
    [run, base].some((each) => meanOf(each, name) !== 0);
  return all.filter(deservesTile).map((name) => {
    const fact = { ...factOf(run, name), of: run.label };
    if (valueOf(base, name) === undefined || !isSameMeasure(base, run, name)) return fact;
    const before = { ...readingOf(base, name), of: base.label };
    const isProvenLonger = (bounded: Measured, other: Measured): boolean =>
      isLeast(bounded, name) &&
      lacks(bounded, name) &&
      !lacks(other, name) &&
      textOf(run.record, name).better === "lower" &&
      meanOf(bounded, name)! > (meanOf(other, name) ?? Infinity) &&
      areApart(bounded, other, name);
    // Even a lower bound can prove that a run is slower.
    let verdict: Verdict | undefined;
    if (isProvenLonger(base, run)) verdict = "better";
    else if (isProvenLonger(run, base)) verdict = "worse";
    else verdict = verdictOf(base, run, name);
    return { ...fact, before, verdict };
  });
}
