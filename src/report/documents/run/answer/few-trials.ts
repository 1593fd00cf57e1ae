/** Warns about rare outcomes that a few trials can miss: a rumor dying out, or a value unlike the one they all had. */
import { unseenChance } from "../../../../simulator/metrics/intervals.js";
import {
  hasOwnBound,
  isUnanimous,
  restsOnFew,
  type TiedSample,
} from "../../../../shared/statistics/ties.js";
import { listInWords } from "../../../../shared/words.js";
import { formatValue } from "../../../format.js";
import { labelOf } from "../../../measure-words.js";
import { answerNames, cellText, definitionOf, valueOf, type Measured } from "../values.js";

export function fewTrialsNotes(run: Measured): string[] {
  const notes = [dyingOutNote(run, run.trials.length), ...tieNotes([run], answerNames, () => "")];
  return notes.filter((note) => note !== "");
}

const percent = (share: number): string => formatValue(Number(share.toPrecision(2)), "percent");

/** Says how often the rumor died out or, if it never did, how large that risk may still be. */
function dyingOutNote(run: Measured, trials: number): string {
  // The mean of "diedOut" is the share of trials in which the rumor stopped before half of the nodes knew it.
  const diedOut = valueOf(run, "diedOut");
  const share = diedOut?.mean ?? null;
  if (share === null || share === 1) return "";
  if (share > 0)
    return `the rumor dies out in ${Math.round(share * trials)} of ${trials} trials: ${cellText(run, "diedOut")}`;
  // A scenario omits this measure if its rumor cannot die out.
  if (run.record.scenario.omitted.includes("diedOut")) return "";
  const [, highestRisk] = diedOut!.ci95;
  return `the rumor did not die out in any of the ${trials} trials, but the risk may be up to ${percent(highestRisk!)}; only more --trials can rule that out`;
}

/** The labels of the measures, among `names` and those of the goals, whose trials pass the test. */
function labelsWhere(
  run: Measured,
  names: readonly string[],
  test: (sample: TiedSample) => boolean,
): string[] {
  const goalMeasures = run.goals.map(({ measure }) => measure);
  return [...new Set([...goalMeasures, ...names])].flatMap((name) => {
    const sample = valueOf(run, name);
    if (sample?.count !== run.trials.length || !test(sample)) return [];
    const definition = definitionOf(run.record, name);
    return hasOwnBound(definition, sample) ? [] : [labelOf(definition)];
  });
}

function equalText(labels: readonly string[], trials: number): string {
  const chance = percent(unseenChance(trials));
  return `${listInWords(labels)}: all ${trials} trials have the same value, but the chance that another trial differs may be as high as ${chance}`;
}

/**
 * Warns of main or goal measures that are equal in all or nearly all trials.
 * @param nameOf names some of the runs
 */
export function tieNotes<T extends Measured>(
  runs: readonly T[],
  namesOf: (run: T) => readonly string[],
  nameOf: (some: readonly T[]) => string,
): string[] {
  return [...equalNotes(runs, namesOf, nameOf), ...exceptionNotes(runs, namesOf, nameOf)];
}

function exceptionNotes<T extends Measured>(
  runs: readonly T[],
  namesOf: (run: T) => readonly string[],
  nameOf: (some: readonly T[]) => string,
): string[] {
  const labelsOf = (run: T): string[] => labelsWhere(run, namesOf(run), restsOnFew);
  const some = runs.filter((run) => labelsOf(run).length > 0);
  if (some.length === 0) return [];
  const labels = listInWords([...new Set(some.flatMap(labelsOf))]);
  const where = some.length === runs.length ? "" : `with ${nameOf(some)}, `;
  return [
    `${labels}: ${where}only a few trials differ from the rest, so the interval may be too narrow; raise --trials`,
  ];
}

/** The note is about the runs with the fewest trials, whose doubt is the largest. */
function equalNotes<T extends Measured>(
  runs: readonly T[],
  namesOf: (run: T) => readonly string[],
  nameOf: (some: readonly T[]) => string,
): string[] {
  const labelsOf = (run: T): string[] => labelsWhere(run, namesOf(run), isUnanimous);
  const doubted = runs.filter((run) => labelsOf(run).length > 0);
  if (doubted.length === 0) return [];
  const trials = Math.min(...doubted.map((run) => run.trials.length));
  const some = doubted.filter((run) => run.trials.length === trials);
  const labels = [...new Set(some.flatMap(labelsOf))];
  if (some.length === runs.length && some.every((run) => labelsOf(run).length === labels.length))
    return [equalText(labels, trials)];
  const where = some.length === runs.length ? "" : `with ${nameOf(some)}, `;
  return [
    `${where}some values are the same in all ${trials} trials, and so have no interval, but the chance that another trial differs may be as high as ${percent(unseenChance(trials))}`,
  ];
}
