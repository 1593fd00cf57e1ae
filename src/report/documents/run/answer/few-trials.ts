/** Warns about rare outcomes that a few trials can miss: a rumor dying out, or a value unlike the one they all had. */
import { UNANIMOUS_TRIALS_MIN } from "../../../../simulator/metrics/goal-statistics.js";
import { unseenChance } from "../../../../simulator/metrics/intervals.js";
import { formatValue } from "../../../format.js";
import { headOf } from "../../../measure-words.js";
import { answerNames, cellText, definitionOf, valueOf, type Measured } from "../values.js";

export function fewTrialsNotes(run: Measured): string[] {
  const trials = run.trials.length;
  return [dyingOutNote(run, trials), equalNote(run, trials)].filter((note) => note !== "");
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
  if (run.record.scenario.omitted?.includes("diedOut") === true) return "";
  const [, highestRisk] = diedOut!.ci95;
  return `the rumor did not die out in any of the ${trials} trials, but the risk may be up to ${percent(highestRisk!)}; only more --trials can rule that out`;
}

/** Warns if a headline or goal measure is identical in all trials, since a zero-width interval suggests certainty. */
function equalNote(run: Measured, trials: number): string {
  // With this many trials, a value that none of them had is rare enough to ignore.
  if (trials >= UNANIMOUS_TRIALS_MIN) return "";
  const goalMeasures = run.goals.map(({ measure }) => measure);
  const headlineMeasure = answerNames(run).slice(0, 1);
  const name = [...goalMeasures, ...headlineMeasure].find((each) => {
    const { count = 0, ci95 = [] } = valueOf(run, each) ?? {};
    const [low, high] = ci95;
    const isSameInAllTrials = count === trials && low === high;
    // Hourly rates of zero are already reported with an upper bound.
    return isSameInAllTrials && definitionOf(run.record, each).unit !== "per hour";
  });
  if (name === undefined) return "";
  const title = headOf(definitionOf(run.record, name));
  return `${title}: all ${trials} trials have the same value, but the chance that another trial differs may be as high as ${percent(unseenChance(trials))}`;
}
