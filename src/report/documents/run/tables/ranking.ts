/**
 * The results table, the first table of a run report, with the best run on top. It starts with the headline measures
 * (`answerNames`): those that a run is judged by, the most important first.
 */
import { formatCount } from "../../../../shared/units.js";
import { stateOf } from "../answer/goal-answer.js";
import type { Run } from "../runs.js";
import { headOf } from "../../../measure-words.js";
import { answerOf } from "../answer/answer.js";
import { scoreOf } from "../answer/choice.js";
import {
  withSigns,
  figureColumns,
  tableOf,
  type ColumnDefinition,
  type Table,
} from "../../../table.js";
import { committeeCells } from "./committee.js";
import { alternativesOf, comparedNames } from "../answer/conditions.js";
import { pairsOf } from "../answer/pairs.js";
import { measureColumns, type MeasureColumn } from "../questions/wording.js";
import {
  answerNames,
  cellText,
  isFaultMeasure,
  isFlawless,
  definitionOf,
  valueOf,
  type Measured,
} from "../values.js";
import { loadNames } from "../answer/peer-load.js";
import { MEAN_SIGNS } from "../../../legend.js";

/** The measures of the results table: the headline measures, those that the goals set limits on, and the load. */
export function resultsTableNames(runs: readonly Run[]): string[] {
  const headlineNames = runs.flatMap(answerNames);
  // For runs of different lengths, this gives a rate in place of the total bytes.
  const comparableNames = comparedNames(runs, headlineNames);
  const goalNames = runs.flatMap((run) => run.goals.map(({ measure }) => measure));
  const names = new Set([...headlineNames, ...comparableNames, ...goalNames, ...loadNames(runs)]);
  return [...names].filter((name) => runs.some((run) => valueOf(run, name) !== undefined));
}

/** @param trials undefined if the runs have different numbers of trials */
export function meansCaption(trials: number | undefined): string {
  return trials === 1
    ? "Values of one trial"
    : `Means over ${trials ?? "the"} trials, ± 95 % confidence interval`;
}

/**
 * One row per run or, for a single run, one row per measure. Undefined if there is no measure to show.
 * @param without measures to leave out
 */
export function rankingTable(
  all: readonly Run[],
  without: readonly string[] = [],
): Table | undefined {
  const runs = all.filter(({ trials }) => trials.length > 0);
  const names = resultsTableNames(runs).filter((name) => !without.includes(name));
  if (names.length === 0) return undefined;
  if (runs.length === 1)
    return meansTable(meansCaption(runs[0]!.trials.length), "Measure", runs[0]!, names);
  const sizesDiffer = new Set(runs.map(({ record }) => record.scenario.nodes)).size > 1;
  const measures = measureColumns(runs, names);

  const trialCounts = new Set(runs.map(({ trials }) => trials.length));
  const commonTrialCount = trialCounts.size === 1 ? runs[0]!.trials.length : undefined;
  const hasGoals = runs.some(({ goals }) => goals.length > 0);
  return withSigns(
    MEAN_SIGNS,
    tableOf(meansCaption(commonTrialCount), rankRuns(runs), [
      ["Run", ({ label }) => label],
      ...measures.map(measureCell),
      hasGoals && ["Goals", goalsText, "verdict"],
      ...committeeCells(runs),
      sizesDiffer && ["Nodes", ({ record }) => formatCount(record.scenario.nodes)],
      commonTrialCount === undefined && ["Trials", ({ trials }) => String(trials.length)],
    ]),
  );
}

/**
 * A table of one run's means, one row per measure.
 * @param firstTitle the title of the first column
 */
export function meansTable(caption: string, firstTitle: string, run: Run, names: string[]): Table {
  const rows = names.map((name) => [headOf(definitionOf(run.record, name)), cellText(run, name)]);
  return withSigns(MEAN_SIGNS, { caption, columns: figureColumns(firstTitle, "Mean"), rows });
}

/** A measure's column: its heading, and the function that formats a run's cell. */
export function measureCell<T extends Measured>({
  name,
  measure,
  has,
}: MeasureColumn<T>): ColumnDefinition<T> {
  return [headOf(measure), (run) => (has(run) ? cellText(run, name) : "–")];
}

function goalsText({ goals }: Run): string {
  const missed = goals.filter(({ state }) => state !== "met");
  return missed.length === 0
    ? "met"
    : missed.map(({ text, state }) => `${text}: ${state}`).join("; ");
}

/** Whether the table is one ranking from best to worst. */
export function isOrdered(runs: readonly Run[]): boolean {
  return runs.length > 1 && !hasPairs(runs) && alternativesOf(runs).length === 1;
}

/** Whether runs are compared with a baseline run, as "before" and "after", instead of being ranked. */
function hasPairs(runs: readonly Run[]): boolean {
  return pairsOf(runs).length > 0;
}

/** Ranks each group of alternatives: runs with the same size, workload and network faults, which can be compared. */
function rankRuns(runs: readonly Run[]): readonly Run[] {
  if (hasPairs(runs)) return runs;
  // The run that the report's headline recommends, if any, comes first. The others follow by how their goals fared.
  const [recommended] = answerOf(runs).chosen ?? [];
  const standing = (run: Run): number =>
    run === recommended ? -1 : ["met", "undecided", "missed"].indexOf(stateOf(run));
  return alternativesOf(runs).flatMap((group) => {
    const [mainMeasure = ""] = comparedNames(group, answerNames(group[0]!));
    return group.toSorted(
      (a, b) =>
        standing(a) - standing(b) ||
        Number(makesMistakes(a)) - Number(makesMistakes(b)) ||
        compareScores(a, b, mainMeasure),
    );
  });
}

/** Puts the run with the better value of a measure first. A lower score is better; a missing value scores Infinity. */
function compareScores(a: Run, b: Run, name: string): number {
  const difference = scoreOf(a, name) - scoreOf(b, name);
  return Number.isNaN(difference) ? 0 : difference;
}

/** Whether a headline measure shows mistakes of the protocol, such as false alarms. */
function makesMistakes(run: Run): boolean {
  return answerNames(run).some((name) => isFaultMeasure(run, name) && !isFlawless(run, name));
}
