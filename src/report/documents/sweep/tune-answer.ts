/**
 * The headline of `hearsay tune`: the combination of settings that it chose, and how certain the choice is. The
 * messages call a combination a "setting".
 */
import type { SweepRecord } from "../../../records/sweep/record.js";
import { plural } from "../../format.js";
import { labelOf } from "../../measure-words.js";
import { someOf, type Answer } from "../run/answer/certainty.js";
import { scoreOf, leastFaultyPool, superlative } from "../run/answer/choice.js";
import { freeNames, goalWord, noneAnswer } from "../run/answer/goal-answer.js";
import { factsOf } from "../run/answer/run-facts.js";
import { exceptionOf } from "../run/answer/statement.js";
import { isFaultMeasure, isFlawless, meanOf, definitionOf } from "../run/values.js";
import type { Combination } from "./combinations.js";

/**
 * The result of the search:
 * - `least` names the measure that it optimised.
 * - `choice` is the key of the best combination that meets the goals, or null.
 * - `undecided` lists the rivals: combinations that need more trials, and may be better than the choice.
 */
type Tune = NonNullable<SweepRecord["tune"]>;

/** @param names the measures to report */
export function tuneAnswer(
  tune: Tune,
  all: readonly Combination[],
  names: readonly string[],
): Answer<Combination> {
  const { choice, least: optimised } = tune;
  const best = all.find(({ run }) => run.key === choice);
  const isSettled = tune.undecided.length === 0;
  const doubts = isSettled ? [] : rivalNotes(tune, all, best !== undefined);
  if (best === undefined) {
    const isSure = isSettled && all.every(({ state }) => state === "missed");
    return { ...noneAnswer({ all, names, noun: "setting" }, isSure), notes: doubts };
  }
  // For example: "fanout 3 is the cheapest setting that meets the goal, but 5 % of the nodes are not reached".
  const [bestWord] = superlative(best, optimised);
  // A rival that meets the goals is one whose time the trials cannot tell from that of the choice.
  const tied = all.filter(({ run, state }) => state === "met" && tune.undecided.includes(run.key));
  const tiedNames = someOf(
    [best, ...tied].map(({ label }) => `“${label}”`),
    plural(tied.length + 1, "setting"),
  );
  const claim =
    tied.length === 0
      ? `${best.label} is the ${bestWord} setting${qualifierOf(best, all, isSettled)}`
      : `the trials cannot tell which of ${tiedNames} is the ${bestWord}${qualifierOf(best, all, true)}`;
  const caveat = exceptionOf([best], [optimised, ...names]);
  return {
    sentence: `${claim}${caveat}`,
    facts: factsOf(best, [...new Set([optimised, ...names])], best.label),
    notes: [
      ...faultNote(best, all, names),
      ...(isSettled ? betterButMissedNote(best, all, optimised) : doubts),
    ],
    judged: [best],
    chosen: [best],
  };
}

/** The words after "X is the fastest setting". They claim less while rivals remain. */
function qualifierOf(best: Combination, all: readonly Combination[], isSettled: boolean): string {
  if (best.goals.length === 0) return isSettled ? "" : " so far";
  const meets = isSettled ? "that meets" : "known to meet";
  return ` ${meets} ${goalWord(all)}`;
}

/** Says how many rivals remain, and what would decide them. */
function rivalNotes(
  { undecided, unseen: rareEvent }: Tune,
  all: readonly Combination[],
  hasChoice: boolean,
): string[] {
  const rivalsText = hasChoice
    ? `${plural(undecided.length, "other setting")} may be better`
    : `${plural(undecided.length, "setting")} may still succeed`;
  const hitRoundLimit = all.some(({ goals }) => goals.some(({ cutShort }) => cutShort));
  const remedy = hitRoundLimit ? "a higher --max-rounds" : "more --trials or a longer --budget";
  // Nothing but a larger cap decides a setting that overflowed, and the headline says so.
  const hasAllOverflowed = undecided.every((key) =>
    all.some(({ run }) => run.key === key && run.overflows),
  );
  const notes = [hasAllOverflowed ? rivalsText : `${rivalsText}: ${remedy} may decide`];
  if (rareEvent !== undefined) {
    notes.push(
      `The goal ${rareEvent.goal} concerns a rare event, so confirming the goal takes ${plural(rareEvent.trials, "trial")} in which the event does not occur`,
    );
  }
  return notes;
}

/** Counts the combinations that beat the choice in the optimised measure: "2 cheaper settings miss a goal". */
function betterButMissedNote(
  best: Combination,
  all: readonly Combination[],
  optimised: string,
): string[] {
  // A lower score is better.
  const count = all.filter(
    (each) => scoreOf(each, optimised) < scoreOf(best, optimised) && each.state === "missed",
  ).length;
  if (count === 0) return [];
  const [, betterWord] = superlative(best, optimised);
  return [`${plural(count, `${betterWord} setting`)} ${count === 1 ? "misses" : "miss"} a goal`];
}

/**
 * Warns if another combination meets the goals with fewer faults than the chosen one. A fault is a mistake of the
 * protocol, such as a false alarm. The search ignores faults unless a goal limits them.
 */
function faultNote(
  best: Combination,
  all: readonly Combination[],
  names: readonly string[],
): string[] {
  const namesWithoutGoal = freeNames(best, names);
  const meetingGoals = all.filter(({ state }) => state === "met").concat(best);
  const { pool: leastFaulty } = leastFaultyPool(meetingGoals, namesWithoutGoal);
  // The first measure that shows faults of the chosen combination.
  const fault = namesWithoutGoal.find(
    (name) => isFaultMeasure(best, name) && meanOf(best, name) !== null && !isFlawless(best, name),
  );
  if (fault === undefined || leastFaulty.includes(best)) return [];
  return [
    `Other settings meet the goals with fewer faults (${labelOf(definitionOf(best.record, fault))}): add a goal for ${fault} if that matters`,
  ];
}
