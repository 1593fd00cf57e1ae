/** Notes for a named condition whose time alone would mislead: it held from the start, or it later stopped holding. */
import type { Measure } from "../../../../simulator/metrics/common.js";
import { conditionNames } from "../../../../shared/condition-names.js";
import { plural } from "../../../format.js";
import { answerNames, textOf, valueOf, valueText, type Measured } from "../values.js";
import { wordingNotes } from "./wording.js";

type Condition = NonNullable<Measure["condition"]>;

/** The trials in which a condition held, those of them in which it does not hold at the end, and whether any lost it. */
function courseOf(run: Measured, { name }: Condition) {
  const { lasting, lost } = conditionNames(name);
  const reached = valueOf(run, name)?.count ?? 0;
  const gone = reached - (valueOf(run, lasting)?.count ?? 0);
  return { gone, isLost: (valueOf(run, lost)?.max ?? 0) > 0, lasting };
}

/** Follows a claim about the first time at which a condition holds: ", but it does not last". Else "". */
export function lossText(run: Measured, name: string, isNamed = true): string {
  const { condition } = textOf(run.record, name);
  if (condition?.part !== "first") return "";
  const { gone, isLost } = courseOf(run, condition);
  const named = isNamed ? "this" : `“${condition.meaning}”`;
  if (gone === 0) return isLost ? `, but ${named} temporarily stops holding` : "";
  return `, but ${named} does not ${gone < run.trials.length ? "always " : ""}last`;
}

/** The measures of a condition that add nothing: a condition that was never lost lasts from its first time on. */
export function isRepetition(run: Measured, name: string): boolean {
  const { condition } = textOf(run.record, name);
  if (condition === undefined || condition.part === "afterFault") return false;
  if (condition.part !== "first") return !courseOf(run, condition).isLost;
  // With `sameAs` two names have the first time.
  return (run.record.scenario.answer ?? []).some((other) => {
    const own = textOf(run.record, other).condition;
    return other !== name && own?.part === "first" && own.name === condition.name;
  });
}

/** @param isAlone true: the headline and the tiles are those of this run */
function notesOf(run: Measured, condition: Condition, isAlone: boolean): string[] {
  const words = `“${condition.meaning}”`;
  const { gone, isLost, lasting } = courseOf(run, condition);
  const { min, max } = valueOf(run, condition.name) ?? {};
  const isHeadline = isAlone && max === 0 && answerNames(run)[0] === condition.name;
  const some = gone < run.trials.length ? `${gone} of ${plural(run.trials.length, "trial")}` : "";
  const end =
    gone === 0
      ? `it holds from ${valueText(run, lasting)} to the end of the trial`
      : `it does not hold at the end of ${some || (gone === 1 ? "the trial" : "any trial")}`;
  return [
    ...(min === 0 && !isHeadline
      ? [`${words} holds from the start${max === 0 ? "" : " in some trials"}`]
      : []),
    ...(isLost ? [`${words} held, then stopped holding; ${end}`] : []),
  ];
}

/** A page has notes on at most this many runs; its tables have the others. */
const RUNS_MAX = 3;

/** The notes on users' own questions. */
export function questionNotes(runs: readonly Measured[]): string[] {
  return [...conditionNotes(runs), ...wordingNotes(runs, answerNames(runs[0]!)[0] ?? "")];
}

function conditionNotes(runs: readonly Measured[]): string[] {
  const all = runs.flatMap((run) => {
    const notes = Object.keys(run.record.measures ?? {}).flatMap((name) => {
      const { condition } = textOf(run.record, name);
      return condition?.part === "first" && condition.name === name
        ? notesOf(run, condition, runs.length === 1)
        : [];
    });
    return notes.length === 0 ? [] : { label: run.label, notes };
  });
  if (runs.length === 1) return all.flatMap(({ notes }) => notes);
  const more = all.length - RUNS_MAX;
  return [
    ...all
      .slice(0, RUNS_MAX)
      .flatMap(({ label, notes }) => notes.map((note) => `${label}: ${note}`)),
    ...(more > 0
      ? [`In ${more} more, a condition holds from the start or later stops holding`]
      : []),
  ];
}
