/** The headline of `hearsay tune`: the chosen setting, and how certain the choice is. */
import type { SweepRecord } from "../../../records/sweep/record.js";
import { plural } from "../../format.js";
import { labelOf } from "../../measure-words.js";
import type { Answer } from "../run/answer/certainty.js";
import { scoreOf, leastFaultyPool, superlative } from "../run/answer/choice.js";
import { freeNames, goalWord, noneAnswer } from "../run/answer/goal-answer.js";
import { factsOf } from "../run/answer/run-facts.js";
import { exceptionOf } from "../run/answer/statement.js";
import { isFault, isFlawless, meanOf, textOf } from "../run/values.js";
import type { Combination } from "./combinations.js";

/**
 * In the search's result, `choice` is the key of the chosen combination, `least` is the optimised measure, `undecided`
 * lists the rivals that could not be ruled out, and `unseen` describes a goal that limits a rare event.
 */
export function tuneAnswer(
  { choice, least, undecided, unseen }: NonNullable<SweepRecord["tune"]>,
  all: readonly Combination[],
  names: readonly string[],
): Answer<Combination> {
  const best = all.find(({ run }) => run.key === choice);
  const rivals = undecided.length;
  const rivalsText =
    best === undefined
      ? `${plural(rivals, "setting")} may still succeed`
      : `${plural(rivals, "other setting")} may be better`;
  const isCutShort = all.some(({ goals }) => goals.some(({ cutShort }) => cutShort));
  const remedy = isCutShort ? "a higher --max-rounds" : "more --trials or a longer --budget";
  const undecidedNotes = rivals === 0 ? [] : [`${rivalsText}: ${remedy} may decide`];
  if (rivals > 0 && unseen !== undefined) {
    undecidedNotes.push(
      `The goal ${unseen.goal} limits a rare event; confirming it takes ${plural(unseen.trials, "trial")} without that event`,
    );
  }
  if (best === undefined) {
    const isSure = rivals === 0 && all.every(({ state }) => state === "missed");
    return { ...noneAnswer({ all, names, noun: "setting" }, isSure), notes: undecidedNotes };
  }
  // The sentence reads "X is the fastest setting that meets the goal". While rivals remain, it says "known to meet"
  // instead or, if there are no goals, "so far".
  const [bestWord, betterWord] = superlative(best, least);
  const isSettled = rivals === 0;
  const soFar = isSettled ? "" : " so far";
  const meets = isSettled ? "that meets" : "known to meet";
  const qualifier = best.goals.length > 0 ? ` ${meets} ${goalWord(all)}` : soFar;
  // A lower score is better.
  const betterButMissed = all.filter(
    (each) => scoreOf(each, least) < scoreOf(best, least) && each.state === "missed",
  ).length;
  const missedNote = `${plural(betterButMissed, `${betterWord} setting`)} ${betterButMissed === 1 ? "misses" : "miss"} a goal`;
  return {
    sentence: `${best.label} is the ${bestWord} setting${qualifier}${exceptionOf([best], [least, ...names])}`,
    facts: factsOf(best, [...new Set([least, ...names])], best.label),
    notes: [
      ...faultNote(best, all, names),
      ...undecidedNotes,
      ...(isSettled && betterButMissed > 0 ? [missedNote] : []),
    ],
    judged: [best],
    chosen: [best],
  };
}

/** Warns if the chosen setting has avoidable faults, which the search ignores unless a goal covers them. */
function faultNote(
  best: Combination,
  all: readonly Combination[],
  names: readonly string[],
): string[] {
  const unconstrained = freeNames(best, names);
  const { pool: leastFaulty } = leastFaultyPool(
    all.filter(({ state }) => state === "met").concat(best),
    unconstrained,
  );
  const fault = unconstrained.find(
    (name) => isFault(best, name) && meanOf(best, name) !== null && !isFlawless(best, name),
  );
  if (fault === undefined || leastFaulty.includes(best)) return [];
  return [
    `Other settings meet the goals with fewer faults (${labelOf(textOf(best.record, fault))}): add a goal for ${fault} if that matters`,
  ];
}
