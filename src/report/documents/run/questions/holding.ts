/**
 * Notes for a named condition whose time alone would mislead: it held from the start, or it later stopped holding.
 * A condition has several measures, told apart by `condition.part`. Part "first" is the time at which it first holds.
 */
import type { Measure } from "../../../../simulator/metrics/common.js";
import { conditionNames } from "../../../../shared/condition-names.js";
import { plural } from "../../../format.js";
import { answerNames, textOf, valueOf, valueText, type Measured } from "../values.js";
import { wordingNotes } from "./wording.js";

type Condition = NonNullable<Measure["condition"]>;

/**
 * How a condition fared over the trials. `falseAtEnd` counts the trials in which it held once but is false at the
 * end. `isLost` is true if it stopped holding in any trial. `lasting` names the measure of when it holds for good.
 */
function historyOf(run: Measured, { name }: Condition) {
  const { lasting, lost } = conditionNames(name);
  const reached = valueOf(run, name)?.count ?? 0;
  const falseAtEnd = reached - (valueOf(run, lasting)?.count ?? 0);
  return { falseAtEnd, isLost: (valueOf(run, lost)?.max ?? 0) > 0, lasting };
}

/**
 * A caveat to the time at which a condition first holds, such as ", but this does not last", or "".
 * @param isNamed whether the sentence already names the condition, so that "this" can refer to it
 */
export function stopsHoldingText(run: Measured, name: string, isNamed = true): string {
  const { condition } = textOf(run.record, name);
  if (condition?.part !== "first") return "";
  const { falseAtEnd, isLost } = historyOf(run, condition);
  const subject = isNamed ? "this" : `“${condition.meaning}”`;
  if (falseAtEnd === 0) return isLost ? `, but ${subject} temporarily stops holding` : "";
  return `, but ${subject} does not ${falseAtEnd < run.trials.length ? "always " : ""}last`;
}

/** Whether a condition's measure is redundant. For example, if it never stopped holding, the first time says it all. */
export function isRepetition(run: Measured, name: string): boolean {
  const { condition } = textOf(run.record, name);
  if (condition === undefined || condition.part === "afterFault") return false;
  if (condition.part !== "first") return !historyOf(run, condition).isLost;
  // With `sameAs`, the time at which it first holds is reported under two names.
  return (run.record.scenario.answer ?? []).some((other) => {
    const otherCondition = textOf(run.record, other).condition;
    return (
      other !== name && otherCondition?.part === "first" && otherCondition.name === condition.name
    );
  });
}

/** @param isAlone whether this is the report's only run */
function notesOf(run: Measured, condition: Condition, isAlone: boolean): string[] {
  const words = `“${condition.meaning}”`;
  const { falseAtEnd, isLost, lasting } = historyOf(run, condition);
  const { min, max } = valueOf(run, condition.name) ?? {};
  // `min` and `max` are the earliest and the latest time, over the trials, at which the condition first holds.
  const sometimesHoldsAtStart = min === 0;
  const alwaysHoldsAtStart = max === 0;
  const isInHeadline = isAlone && alwaysHoldsAtStart && answerNames(run)[0] === condition.name;
  // These words complete "it does not hold at the end of ...", where "any trial" means that all trials failed.
  const wordsIfAllFail = falseAtEnd === 1 ? "the trial" : "any trial";
  const failingTrials =
    falseAtEnd < run.trials.length
      ? `${falseAtEnd} of ${plural(run.trials.length, "trial")}`
      : wordsIfAllFail;
  const end =
    falseAtEnd === 0
      ? `it holds from ${valueText(run, lasting)} to the end of the trial`
      : `it does not hold at the end of ${failingTrials}`;
  return [
    ...(sometimesHoldsAtStart && !isInHeadline
      ? [`${words} holds from the start${alwaysHoldsAtStart ? "" : " in some trials"}`]
      : []),
    ...(isLost ? [`${words} held, then stopped holding; ${end}`] : []),
  ];
}

/** A page has notes on at most this many runs; its tables have the others. */
const RUNS_MAX = 3;

/** Notes on user-defined conditions and measures. */
export function questionNotes(runs: readonly Measured[]): string[] {
  return [...conditionNotes(runs), ...wordingNotes(runs, answerNames(runs[0]!)[0] ?? "")];
}

function conditionNotes(runs: readonly Measured[]): string[] {
  const notesByRun = runs.flatMap((run) => {
    const notes = Object.keys(run.record.measures ?? {}).flatMap((name) => {
      const { condition } = textOf(run.record, name);
      // Visit each condition once: at the measure that bears its name.
      if (condition?.part !== "first" || condition.name !== name) return [];
      return notesOf(run, condition, runs.length === 1);
    });
    return notes.length === 0 ? [] : { label: run.label, notes };
  });
  if (runs.length === 1) return notesByRun.flatMap(({ notes }) => notes);
  const more = notesByRun.length - RUNS_MAX;
  return [
    ...notesByRun
      .slice(0, RUNS_MAX)
      .flatMap(({ label, notes }) => notes.map((note) => `${label}: ${note}`)),
    ...(more > 0
      ? [
          `In ${more} more ${more === 1 ? "run" : "runs"}, a condition holds from the start or later stops holding`,
        ]
      : []),
  ];
}
