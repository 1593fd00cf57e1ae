/**
 * Goals, such as "coverage >= 99.99%" or "p90(allKnow) <= 10 s": reads them, and judges them by the trials of a run. A
 * goal without a function applies to the mean. Runs, sweeps, `tune` and `advise` all get their verdicts from
 * `judgeGoals`. It handles missing and unreliable values; goal-statistics.ts has the statistical tests.
 */
import { meantName, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { quantile } from "../../shared/statistics/quantile.js";
import { sum } from "../../shared/statistics/sum.js";
import { quantityIn, UNITS } from "../../shared/units.js";
import type { MeasuredRun } from "./common.js";
import {
  decide,
  holds,
  intervalOfMean,
  isUpper,
  PROBABILITIES,
  stateWithin,
  STATISTICS,
  type Decision,
  type Goal,
} from "./goal-statistics.js";
import type { Fate } from "./intervals.js";
import { measuresOf, whyAbsent } from "./measures.js";
import { summarize } from "./summary.js";

export interface GoalResult extends Goal, Decision {
  /** null if it depends on a trial without a value, such as a detection time for a crash that went unnoticed. */
  readonly value: number | null;
  /** The confidence interval of the mean. An end is null if it is unbounded. */
  readonly ci95: readonly [number | null, number | null];
  readonly trials: number;
  /** The number of single trials that miss the goal. */
  readonly trialsMissed: number;
  /** Set if the goal is missed because a node died. The value describes only the survivors. */
  readonly nodeDied?: true | undefined;
  /** Set if the goal is undecided because the round limit ended trials too early. */
  readonly cutShort?: true | undefined;
  /** Set if the goal is undecided because the model cannot predict the measure with these settings. */
  readonly unsure?: true | undefined;
  /** Set if the goal is undecided because the value is only a lower bound. */
  readonly lowerBound?: true | undefined;
}

/** Limits on these measures require a unit, because a bare "10" is ambiguous. */
const UNIT_NEEDED = ["ms", "ns"];

/** Captures a statistic and its measure, or else a bare measure, followed by the comparison, number and unit. */
const FORM =
  /^\s*(?:(\w+)\s*\(\s*(\w+)\s*\)|(\w+))\s*(<=|>=|<|>|≤|≥)\s*([-+\d._e]+)\s*((?!,)\S*(?:\s+[\d.]+\s*[a-zµ]+)*)\s*$/;

/**
 * @param field the name of the setting in messages: "--goal"
 * @throws InputError for an invalid goal, and for a measure that such a run cannot have
 */
export function parseGoal(field: string, text: string, run: MeasuredRun): Goal {
  const [, statistic = "mean", wrappedMeasure, bareMeasure, sign = "", digits = "", unit = ""] =
    FORM.exec(text) ?? [];
  const name = wrappedMeasure ?? bareMeasure;
  const limit = Number(digits.replace(/(?<=\d)_(?=\d)/g, ""));
  if (name === undefined || !Number.isFinite(limit)) {
    const example = '"coverage >= 99.9%" or "p90(allKnow) <= 10 s"';
    throw new InputError(
      `${field} must be a measure and its limit, such as ${example}, got ${shown(text)}`,
    );
  }
  const of = STATISTICS.find((each) => each === statistic);
  if (of === undefined) {
    throw new InputError(
      `${field} must use one of ${STATISTICS.join(", ")}, got ${shown(statistic)}`,
    );
  }
  const measures = measuresOf(run);
  const measure = measures.find((each) => each.name === name);
  if (measure === undefined) {
    const why = whyAbsent(name, run) ?? "is not a measure";
    const hint = meantName(
      name,
      measures.map((each) => each.name),
    );
    throw new InputError(`${field}: ${name} ${why} (hearsay list measures)${hint}`);
  }
  const comparison = sign.replace("≤", "<=").replace("≥", ">=") as Goal["comparison"];
  const value = convertLimit(field, text, { unit, measured: measure.unit, limit });
  return { text, measure: name, of, comparison, limit: value, unit: measure.unit };
}

/** Converts `limit` from the `unit` that the user wrote ("" for none) to `measured`, the unit of the measure. */
function convertLimit(
  field: string,
  text: string,
  {
    unit,
    measured,
    limit,
  }: { readonly unit: string; readonly measured: string; readonly limit: number },
): number {
  const names = Object.keys(UNITS[measured] ?? {});
  if (unit === "" && measured === "share" && Math.abs(limit) > 1) {
    throw new InputError(
      `${field}: a share must be between 0 and 1 or end in %, got ${shown(text)}`,
    );
  }
  if (unit === "" && (limit === 0 || !UNIT_NEEDED.includes(measured))) return limit;
  const value = quantityIn(measured, `${limit} ${unit}`);
  if (value !== undefined) return value;
  const allowed = names.length === 0 ? "no unit" : `one of the units ${names.join(", ")}`;
  throw new InputError(`${field}: the limit must have ${allowed}, got ${shown(text)}`);
}

/** Data of a run's trials for a goal. */
export interface GoalSample {
  /** The value of each trial; null where the event did not happen. */
  readonly values: readonly (number | null)[];
  /** Simulated hours of all trials, in which the event could have happened. */
  readonly hours: number;
  /** For a single rumor: how it ended in each trial. */
  readonly fates?: readonly Fate[] | undefined;
  /** Whether a trial ended before it had a chance to miss the goal. */
  readonly isUnfinished?: boolean;
  /** Whether the model cannot predict the measure for at least one trial. */
  readonly isUnsure?: boolean;
  /** Whether the true value may be higher than the measured one in some trial. */
  readonly isLowerBound?: boolean;
  /** For each trial that hit the round limit before it had a value: a lower bound on that value. */
  readonly atLeast?: readonly (number | undefined)[];
}

/** What one trial contributes to the verdicts. Each list has an entry per goal; see `GoalSample` for the meanings. */
export interface TrialEvidence {
  readonly values: readonly (number | null)[];
  readonly hours: number;
  /** Whether a node died on its own, rather than from an injected fault. */
  readonly hasDeath?: boolean;
  readonly fate?: Fate | undefined;
  readonly unfinished?: readonly boolean[];
  readonly unsure?: readonly boolean[];
  readonly lowerBound?: readonly boolean[];
  readonly atLeast?: readonly (number | undefined)[];
}

/** @param level the confidence level; repeated tests of the same data need more than 0.95 */
export function judgeGoals(
  goals: readonly Goal[],
  trials: readonly TrialEvidence[],
  level = 0.95,
): GoalResult[] {
  return goals.map((goal, index) => {
    const sample: GoalSample = {
      values: trials.map(({ values }) => values[index] ?? null),
      hours: sum(trials, ({ hours }) => hours),
      fates: trials.flatMap(({ fate }) => fate ?? []),
      isUnfinished: trials.some(({ unfinished }) => unfinished?.[index] === true),
      isUnsure: trials.some(({ unsure }) => unsure?.[index] === true),
      isLowerBound: trials.some(({ lowerBound }) => lowerBound?.[index] === true),
      atLeast: trials.map(({ atLeast }) => atLeast?.[index]),
    };
    const result = judgeGoal(goal, sample, level);
    const hasAnyNodeDied = trials.some(({ hasDeath }) => hasDeath);
    if (!hasAnyNodeDied) return result;
    // A node that died on its own makes every goal missed, whatever the values are.
    const { value, ci95 } = result;
    const trialsMissed = sample.values.filter(
      (each, trial) => trials[trial]!.hasDeath || each === null || !holds(goal, each),
    ).length;
    return {
      ...goal,
      value,
      ci95,
      trials: trials.length,
      trialsMissed,
      state: "missed",
      nodeDied: true,
    };
  });
}

export function judgeGoal(goal: Goal, sample: GoalSample, level = 0.95): GoalResult {
  const statistical = judgeByValues(goal, sample, level);
  // More trials do not help in any of the following cases.
  const { trialsNeeded: _, ...result } = statistical;
  if (sample.isUnsure === true) return { ...result, state: "undecided", unsure: true };
  // A lower bound can only prove that the true value is high.
  const isProvenHigh = result.state === (isUpper(goal) ? "missed" : "met");
  if (sample.isLowerBound === true && result.value !== null && !isProvenHigh)
    return { ...result, state: "undecided", lowerBound: true };
  // Trials that the round limit cut short could have changed the verdict, had they run longer: one without a value
  // might still have got a good one, and an unfinished one might still have missed the goal.
  const mayStillMeet =
    sample.values.includes(null) && result.state !== "met" && !isSurelyMissed(goal, sample, level);
  const mayStillMiss = sample.isUnfinished === true && result.state !== "missed";
  if (!mayStillMeet && !mayStillMiss) return statistical;
  // The goal is undecided. Recount the misses: a trial that was cut short counts only if it cannot meet the goal.
  const valuesOrBounds = sample.values.map(
    (value, trial) => value ?? sample.atLeast?.[trial] ?? null,
  );
  const trialsMissed = valuesOrBounds.filter((value, trial) => {
    const missesLimit = !holds(goal, value ?? Infinity);
    // The true value of a trial without one may be arbitrarily high, so it may still meet a lower limit.
    const isConclusive = sample.values[trial] !== null || isUpper(goal);
    return missesLimit && isConclusive;
  }).length;
  return { ...result, trialsMissed, state: "undecided", cutShort: true };
}

/** Whether the trials without a value would miss the goal even if they had run longer. */
function isSurelyMissed(
  goal: Goal,
  { values, hours, atLeast = [] }: GoalSample,
  level: number,
): boolean {
  const lowerBounds = values.map((value, trial) => value ?? atLeast[trial] ?? null);
  // A trial with neither a value nor a lower bound was not cut short: the event never happened in it.
  if (lowerBounds.includes(null)) return true;
  if (!isUpper(goal)) return false;
  const missesAlways = lowerBounds.every((value) => !holds(goal, value!));
  return (
    missesAlways || judgeByValues(goal, { values: lowerBounds, hours }, level).state === "missed"
  );
}

/** The verdict of the statistical tests alone, without regard to unreliable values or the round limit. */
function judgeByValues(goal: Goal, sample: GoalSample, level: number): GoalResult {
  const trials = sample.values.length;
  const values = sample.values.filter((value) => value !== null);
  const trialsMissed = trials - values.filter((value) => holds(goal, value)).length;
  const lacksValues = trials === 0 || values.length < trials;
  if (lacksValues) {
    const result = { ...goal, value: null, ci95: [null, null], trials, trialsMissed } as const;
    if (trials === 0) return { ...result, state: "undecided" };
    if (goal.of === "mean") return { ...result, state: "missed" };
    // A trial without a value misses the limit. A quantile allows some such trials.
    const worst = isUpper(goal) ? Infinity : -Infinity;
    const filled = (missing: number): number[] => sample.values.map((each) => each ?? missing);
    const decision = decide(goal, { ...sample, values: filled(worst) }, level);
    // For the reported quantile, an event that never happened is later than any other, whichever way the goal points.
    const isTime = goal.unit === "ms" || goal.unit === "rounds";
    const sorted = filled(isTime ? Infinity : worst).sort((a, b) => a - b);
    const value = quantile(sorted, PROBABILITIES[goal.of]);
    return { ...result, ...(Number.isFinite(value) && { value }), ...decision };
  }
  const observed = { ...sample, values };
  const value = summarize(values)[goal.of];
  const ci95 = intervalOfMean(goal, observed, 0.95);
  return { ...goal, value, ci95, trials, trialsMissed, ...decide(goal, observed, level) };
}

/** true when all trials support an undecided goal, but they are too few to rule out a rare miss. */
export function lacksOnlyTrials(goal: GoalResult): boolean {
  if (goal.trialsNeeded === undefined || goal.trialsMissed > 0) return false;
  return goal.of !== "mean" || stateWithin(goal, goal.ci95) === "met";
}

/** Whether the goal would stay undecided however many more trials ran. */
export function isBeyondTrials(
  goal: Pick<GoalResult, "cutShort" | "unsure" | "lowerBound">,
): boolean {
  return goal.cutShort === true || goal.unsure === true || goal.lowerBound === true;
}

/** "met", "missed" or "undecided" for all goals of a run together. */
export function worstState(results: readonly Pick<GoalResult, "state">[]): GoalResult["state"] {
  const states = results.map(({ state }) => state);
  return states.includes("missed") ? "missed" : states.includes("undecided") ? "undecided" : "met";
}
