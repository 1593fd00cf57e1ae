/** The main results table of a run report, with the headline measures first and the best run on top. */
import { formatCount } from "../../../../shared/units.js";
import { stateOf } from "../answer/goal-answer.js";
import type { Run } from "../runs.js";
import { headOf } from "../../../measure-words.js";
import { answerOf } from "../answer/answer.js";
import { scoreOf } from "../answer/choice.js";
import { figureColumns, tableOf, type Cell, type Table } from "../../../table.js";
import { committeeCells } from "./committee.js";
import { alternativesOf, comparedNames } from "../answer/conditions.js";
import { pairsOf } from "../answer/pairs.js";
import { measureColumns, type MeasureColumn } from "../questions/wording.js";
import {
  answerNames,
  cellText,
  isFault,
  isFlawless,
  textOf,
  valueOf,
  type Measured,
} from "../values.js";

/** The measures of the first table: those of the answers and of the goals. */
export function firstNames(runs: readonly Run[]): string[] {
  const headlineNames = runs.flatMap(answerNames);
  const goals = runs.flatMap((run) => run.goals.map(({ measure }) => measure));
  return [...new Set([...headlineNames, ...comparedNames(runs, headlineNames), ...goals])].filter(
    (name) => runs.some((run) => valueOf(run, name) !== undefined),
  );
}

/** @param trials undefined if the runs have different numbers of trials */
export function meansCaption(trials: number | undefined): string {
  return trials === 1
    ? "Values of one trial"
    : `Means over ${trials ?? "the"} trials, ± 95 % confidence interval`;
}

/** @param without measures to leave out */
export function rankingTable(
  all: readonly Run[],
  without: readonly string[] = [],
): Table | undefined {
  const runs = all.filter(({ trials }) => trials.length > 0);
  const names = firstNames(runs).filter((name) => !without.includes(name));
  if (names.length === 0) return undefined;
  if (runs.length === 1)
    return meansTable(meansCaption(runs[0]!.trials.length), "Measure", runs[0]!, names);
  const sizesDiffer = new Set(runs.map(({ record }) => record.scenario.nodes)).size > 1;
  const measures = measureColumns(runs, names);

  const trialCounts = new Set(runs.map(({ trials }) => trials.length));
  const commonTrialCount = trialCounts.size === 1 ? runs[0]!.trials.length : undefined;
  const hasGoals = runs.some(({ goals }) => goals.length > 0);
  return tableOf(meansCaption(commonTrialCount), rankRuns(runs), [
    ["Run", ({ label }) => label],
    ...measures.map(measureCell),
    hasGoals && ["Goals", goalsText, "text"],
    ...committeeCells(runs),
    sizesDiffer && ["Nodes", ({ record }) => formatCount(record.scenario.nodes)],
    commonTrialCount === undefined && ["Trials", ({ trials }) => String(trials.length)],
  ]);
}

/**
 * A table of one run's means, one row per measure.
 * @param firstTitle the title of the first column
 */
export function meansTable(caption: string, firstTitle: string, run: Run, names: string[]): Table {
  const rows = names.map((name) => [headOf(textOf(run.record, name)), cellText(run, name)]);
  return { caption, columns: figureColumns(firstTitle, "Mean"), rows };
}

export function measureCell<T extends Measured>({ name, measure, has }: MeasureColumn<T>): Cell<T> {
  return [headOf(measure), (run) => (has(run) ? cellText(run, name) : "–")];
}

function goalsText({ goals }: Run): string {
  const missed = goals.filter(({ state }) => state !== "met");
  return missed.length === 0
    ? "met"
    : missed.map(({ text, state }) => `${text}: ${state}`).join("; ");
}

/** Whether the table is a ranking, which requires all runs to share the same conditions. */
export function isOrdered(runs: readonly Run[]): boolean {
  return runs.length > 1 && pairsOf(runs).length === 0 && alternativesOf(runs).length === 1;
}

/**
 * Orders the runs, with comparable runs together: first the run that the headline chooses, then by goals, faults and
 * the first measure. If runs are paired with baselines, the given order is kept.
 */
function rankRuns(runs: readonly Run[]): readonly Run[] {
  if (pairsOf(runs).length > 0) return runs;
  const [best] = answerOf(runs).chosen ?? [];
  // Lower comes first: the chosen run, then the others by the state of their goals.
  const standing = (run: Run): number =>
    run === best ? -1 : ["met", "undecided", "missed"].indexOf(stateOf(run));
  // A group of alternatives holds the runs that share the same conditions.
  return alternativesOf(runs).flatMap((group) => {
    const [main = ""] = comparedNames(group, answerNames(group[0]!));
    return group.toSorted(
      (a, b) =>
        standing(a) - standing(b) ||
        Number(hasFault(a)) - Number(hasFault(b)) ||
        // Two infinite scores give NaN, which `|| 0` turns into a tie.
        scoreOf(a, main) - scoreOf(b, main) ||
        0,
    );
  });
}

/** Whether a headline measure that counts faults, such as false alarms, is short of its best possible value. */
function hasFault(run: Run): boolean {
  return answerNames(run).some((name) => isFault(run, name) && !isFlawless(run, name));
}
