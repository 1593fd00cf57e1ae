/**
 * Notes for a condition whose time alone would mislead: it held from the start, or it later stopped holding.
 *
 * A condition is a state that a model waits for, such as "all nodes are red". One named `done` has these measures:
 *
 *     measure          condition.part   value in a trial
 *     done             "first"          the time at which it first holds
 *     doneLasting      "lasting"        the time from which it holds to the end; none if it is false at the end
 *     doneLost         "lost"           how often it stopped holding
 *     doneAfterFault   "afterFault"     the time that it takes to hold after a fault
 *
 * `definitionOf` looks up a measure's definition, and `valueOf` its statistics over the trials.
 */
import type { Measure } from "../../../../simulator/metrics/common.js";
import { judgedName } from "../../../../simulator/metrics/judged.js";
import { conditionNames } from "../../../../shared/condition-names.js";
import { plural } from "../../../format.js";
import { answerNames, definitionOf, valueOf, valueText, type Measured } from "../values.js";
import { wordingNotes } from "./wording.js";

type Condition = NonNullable<Measure["condition"]>;

/** How a condition fared over the trials of a run. */
interface History {
  /** The number of trials in which it held at some time, but is false at the end. */
  readonly falseAtEnd: number;
  /** Whether it stopped holding in any trial, even briefly. */
  readonly stopsHolding: boolean;
}

function historyOf(run: Measured, { name }: Condition): History {
  const { lasting, lost } = conditionNames(name);
  // `count` is the number of trials in which a measure has a value.
  const everTrue = valueOf(run, name)?.count ?? 0;
  const trueAtEnd = valueOf(run, lasting)?.count ?? 0;
  return { falseAtEnd: everTrue - trueAtEnd, stopsHolding: (valueOf(run, lost)?.max ?? 0) > 0 };
}

/**
 * A caveat to the time at which a condition first holds, such as ", but this does not last", or "".
 * @param isNamed whether the sentence already names the condition, so that "this" can refer to it
 */
export function stopsHoldingText(run: Measured, name: string, isNamed = true): string {
  const { condition } = definitionOf(run.record, name);
  if (condition?.part !== "first" || judgedName(run.record.scenario, name) !== name) return "";
  const { falseAtEnd, stopsHolding } = historyOf(run, condition);
  const subject = isNamed ? "this" : `“${condition.meaning}”`;
  if (falseAtEnd === 0) return stopsHolding ? `, but ${subject} temporarily stops holding` : "";
  return `, but ${subject} does not ${falseAtEnd < run.trials.length ? "always " : ""}last`;
}

/** Whether a condition's measure only repeats what another measure says. */
export function isRepetition(run: Measured, name: string): boolean {
  const { condition } = definitionOf(run.record, name);
  if (condition === undefined || condition.part === "afterFault") return false;
  // "lasting" and "lost" add nothing to the first time if the condition never stopped holding.
  if (condition.part !== "first") return !historyOf(run, condition).stopsHolding;
  // The time at which a condition first holds may also be reported under a built-in name, such as "timeTo99". It is
  // then redundant if the headline measures (`answer`) have it under its other name.
  return run.record.scenario.answer.some((other) => {
    const otherCondition = definitionOf(run.record, other).condition;
    return (
      other !== name && otherCondition?.part === "first" && otherCondition.name === condition.name
    );
  });
}

/** A page has notes on at most this many runs; its tables have the others. */
const RUNS_MAX = 3;

/** Notes on the runs' conditions, and a note if the runs define their main measure differently. */
export function questionNotes(runs: readonly Measured[]): string[] {
  const mainMeasure = answerNames(runs[0]!)[0] ?? "";
  return [...conditionNotes(runs), ...wordingNotes(runs, mainMeasure)];
}

function conditionNotes(runs: readonly Measured[]): string[] {
  const isOnlyRun = runs.length === 1;
  const runsWithNotes = runs
    .map((run) => ({
      label: run.label,
      notes: conditionsOf(run).flatMap((condition) => notesOf(run, condition, isOnlyRun)),
    }))
    .filter(({ notes }) => notes.length > 0);
  if (isOnlyRun) return runsWithNotes.flatMap(({ notes }) => notes);
  const labelledNotes = runsWithNotes
    .slice(0, RUNS_MAX)
    .flatMap(({ label, notes }) => notes.map((note) => `${label}: ${note}`));
  const more = runsWithNotes.length - RUNS_MAX;
  if (more <= 0) return labelledNotes;
  return [
    ...labelledNotes,
    `In ${more} more ${more === 1 ? "run" : "runs"}, a condition holds from the start or later stops holding`,
  ];
}

/** Each condition of a run, once. It is taken from the measure that bears its name. */
function conditionsOf({ record }: Measured): Condition[] {
  return Object.keys(record.measures ?? {}).flatMap((name) => {
    const { condition } = definitionOf(record, name);
    return condition?.part === "first" && condition.name === name ? [condition] : [];
  });
}

function notesOf(run: Measured, condition: Condition, isOnlyRun: boolean): string[] {
  const quoted = `“${condition.meaning}”`;
  const firstTime = valueOf(run, condition.name);
  const sometimesHoldsAtStart = firstTime?.min === 0;
  const alwaysHoldsAtStart = firstTime?.max === 0;
  const headlineSaysSo = isOnlyRun && alwaysHoldsAtStart && answerNames(run)[0] === condition.name;
  const notes: string[] = [];
  if (sometimesHoldsAtStart && !headlineSaysSo)
    notes.push(`${quoted} holds from the start${alwaysHoldsAtStart ? "" : " in some trials"}`);
  if (historyOf(run, condition).stopsHolding)
    notes.push(`${quoted} held, then stopped holding; ${endText(run, condition)}`);
  return notes;
}

/** Says whether the condition holds at the end of the trials. */
function endText(run: Measured, condition: Condition): string {
  const { falseAtEnd } = historyOf(run, condition);
  if (falseAtEnd === 0) {
    const { lasting } = conditionNames(condition.name);
    return `it holds from ${valueText(run, lasting)} to the end of the trial`;
  }
  if (falseAtEnd < run.trials.length)
    return `it does not hold at the end of ${falseAtEnd} of ${plural(run.trials.length, "trial")}`;
  return `it does not hold at the end of ${falseAtEnd === 1 ? "the trial" : "any trial"}`;
}
