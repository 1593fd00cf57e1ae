/**
 * Goals, such as "coverage >= 99.99%" or "p90(allKnow) <= 10 s": reads them, and judges them by the trials of a run. A
 * goal without a function applies to the mean, and the 95 % interval of the mean decides. Goals with min, p50, p90, p99
 * or max are decided by the values of the trials.
 */
import { meantName, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { Interval } from "../../shared/statistics/interval.js";
import { quantityIn, UNITS } from "../../shared/units.js";
import type { MeasuredRun } from "./common.js";
import { trialInterval, type Fate } from "./intervals.js";
import { measuresOf, whyAbsent } from "./measures.js";
import { possibleInterval, summarize, type SampleSummary } from "./summary.js";

const STATISTICS = ["mean", "min", "p50", "p90", "p99", "max"] as const;

export interface Goal {
  /** The goal as the user wrote it: "allKnow <= 10 s". */
  readonly text: string;
  readonly measure: string;
  readonly of: (typeof STATISTICS)[number];
  readonly comparison: "<=" | ">=" | "<" | ">";
  /** In the unit of the measure, as a record stores it. */
  readonly limit: number;
  readonly unit: string;
}

export interface GoalResult extends Goal {
  readonly state: "met" | "missed" | "undecided";
  /** null where a trial has no value: when not all nodes noticed a crash, there is no time. */
  readonly value: number | null;
  /** Interval of the mean. An end is null when the trials do not limit it. */
  readonly ci95: readonly [number | null, number | null];
  readonly trials: number;
  /** The number of single trials that miss the goal. */
  readonly trialsMissed: number;
  /** true: undecided, because the goal holds only for trials that the round limit ended too early. */
  readonly cutShort?: true | undefined;
  /** true: undecided, because the model cannot tell the measure with these settings. */
  readonly unsure?: true | undefined;
}

/** A value without a unit could be misread: 10 is not a time. */
const UNIT_NEEDED = ["ms", "ns"];

const FORM =
  /^\s*(?:(\w+)\s*\(\s*(\w+)\s*\)|(\w+))\s*(<=|>=|<|>|≤|≥)\s*([-+\d._e]+)\s*((?!,)\S*(?:\s+[\d.]+\s*[a-zµ]+)*)\s*$/;

/**
 * @param field the name of the setting in messages: "--goal"
 * @throws InputError for an invalid goal, and for a measure that such a run cannot have
 */
export function parseGoal(field: string, text: string, run: MeasuredRun): Goal {
  const [, statistic = "mean", inner, alone, sign = "", digits = "", unit = ""] =
    FORM.exec(text) ?? [];
  const name = inner ?? alone;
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
  const value = limitIn(field, text, { unit, measured: measure.unit, limit });
  return { text, measure: name, of, comparison, limit: value, unit: measure.unit };
}

function limitIn(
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
    throw new InputError(`${field}: a share is 0 to 1, or has a %, got ${shown(text)}`);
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
  /** true: a trial ended before it could break the goal. */
  readonly isUnfinished?: boolean;
  /** true: the model cannot tell the measure for some trial. */
  readonly isUnsure?: boolean;
  /** For each trial that the round limit kept from having a value: the least value that it could have had. */
  readonly atLeast?: readonly (number | undefined)[];
}

/** @param level the confidence level of the deciding interval; repeated tests of the same data need more than 0.95 */
export function judgeGoal(goal: Goal, sample: GoalSample, level = 0.95): GoalResult {
  const result = byValues(goal, sample, level);
  if (sample.isUnsure === true) return { ...result, state: "undecided", unsure: true };
  const isOpen =
    result.value === null
      ? result.state === "missed" && !isSurelyMissed(goal, sample, level)
      : sample.isUnfinished === true && result.state !== "missed";
  if (!isOpen) return result;
  const known = sample.values.map((value, trial) => value ?? sample.atLeast?.[trial] ?? null);
  const trialsMissed = known.filter(
    (value, trial) => !holds(goal, value!) && (sample.values[trial] !== null || isUpper(goal)),
  ).length;
  return { ...result, trialsMissed, state: "undecided", cutShort: true };
}

export function isUpper({ comparison }: Pick<Goal, "comparison">): boolean {
  return comparison.startsWith("<");
}

/** Whether trials without a value miss the goal however they would have gone on. */
function isSurelyMissed(
  goal: Goal,
  { values, hours, atLeast = [] }: GoalSample,
  level: number,
): boolean {
  const least = values.map((value, trial) => value ?? atLeast[trial] ?? null);
  if (least.includes(null)) return true;
  if (!isUpper(goal)) return false;
  const missesAlways = least.every((value) => !holds(goal, value!));
  return missesAlways || byValues(goal, { values: least, hours }, level).state === "missed";
}

function byValues(goal: Goal, sample: GoalSample, level: number): GoalResult {
  const { values } = sample;
  const summary = summarize(values);
  // When the event never happened, its time is longer than any limit.
  const isWhole = summary.count === values.length && values.length > 0;
  const value = isWhole ? summary[goal.of] : null;
  const ci95 = isWhole ? intervalOf(goal, summary, sample, 0.95) : ([null, null] as const);
  const trialsMissed = values.filter((each) => each === null || !holds(goal, each)).length;
  const result = { ...goal, value, ci95, trials: values.length, trialsMissed };
  if (values.length === 0) return { ...result, state: "undecided" };
  if (value === null) return { ...result, state: "missed" };
  if (goal.of !== "mean") return { ...result, state: holds(goal, value) ? "met" : "missed" };
  return { ...result, state: stateOf(goal, intervalOf(goal, summary, sample, level)) };
}

function stateOf(goal: Goal, [low, high]: Interval): GoalResult["state"] {
  if (low === null || high === null) return "undecided";
  const [isLowGood, isHighGood] = [holds(goal, low), holds(goal, high)];
  if (isLowGood !== isHighGood) return "undecided";
  return isLowGood ? "met" : "missed";
}

/**
 * The interval of the mean. When no event was seen, its rate may still be up to 3 in the simulated hours. These hours
 * are not multiplied by the number of nodes, because one wrong verdict can reach every node.
 */
function intervalOf(
  { measure, unit }: Goal,
  summary: SampleSummary,
  { values, hours, fates }: GoalSample,
  level: number,
): Interval {
  if (unit === "per hour" && summary.max === 0) {
    // When 3 events are expected, the chance to see none is 5 %.
    return [0, hours > 0 ? -Math.log(1 - level) / hours : null];
  }
  const ci95 = trialInterval({ name: measure, unit }, values, fates, level);
  return possibleInterval({ ...summary, ci95 }, unit === "share");
}

function holds({ comparison, limit }: Goal, value: number): boolean {
  switch (comparison) {
    case "<=":
      return value <= limit;
    case ">=":
      return value >= limit;
    case "<":
      return value < limit;
    case ">":
      return value > limit;
  }
}

/** true when no number of further trials decides the goal. */
export function isBeyondTrials(goal: Pick<GoalResult, "cutShort" | "unsure">): boolean {
  return goal.cutShort === true || goal.unsure === true;
}

/** "met", "missed" or "undecided" for all goals of a run together. */
export function worstState(results: readonly Pick<GoalResult, "state">[]): GoalResult["state"] {
  const states = results.map(({ state }) => state);
  return states.includes("missed") ? "missed" : states.includes("undecided") ? "undecided" : "met";
}
