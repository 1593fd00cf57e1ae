/** Warns about rare outcomes that a few trials can miss: a rumor dying out, or variation in a seemingly constant value. */
import { UNANIMOUS_TRIALS_MIN } from "../../../../simulator/metrics/goal-statistics.js";
import { unseenChance } from "../../../../simulator/metrics/intervals.js";
import { formatValue } from "../../../format.js";
import { headOf } from "../../../measure-words.js";
import { answerNames, cellText, textOf, valueOf, type Measured } from "../values.js";

export function fewTrialsNotes(run: Measured): string[] {
  const trials = run.trials.length;
  return [deathNote(run, trials), equalNote(run, trials)].filter((note) => note !== "");
}

const percent = (share: number): string => formatValue(Number(share.toPrecision(2)), "percent");

function deathNote(run: Measured, trials: number): string {
  const { mean = null, ci95 } = valueOf(run, "diedOut") ?? {};
  if (mean === null || mean === 1) return "";
  if (mean > 0)
    return `the rumor dies out in ${Math.round(mean * trials)} of ${trials} trials: ${cellText(run, "diedOut")}`;
  if (run.record.scenario.omitted?.includes("diedOut") === true) return "";
  return `the rumor died out in none of ${trials} trials, but the risk may be up to ${percent(ci95![1]!)}; only more --trials can rule that out`;
}

/** Warns if a headline or goal measure is identical in all trials, since a zero-width interval suggests certainty. */
function equalNote(run: Measured, trials: number): string {
  const asked = [...run.goals.map(({ measure }) => measure), ...answerNames(run).slice(0, 1)];
  const name = asked.find((each) => {
    const { count = 0, ci95: [low, high] = [] } = valueOf(run, each) ?? {};
    // Hourly rates of zero are already reported with an upper bound.
    return count === trials && low === high && textOf(run.record, each).unit !== "per hour";
  });
  if (name === undefined || trials >= UNANIMOUS_TRIALS_MIN) return "";
  const head = headOf(textOf(run.record, name));
  return `${head}: all ${trials} trials have the same value, but up to ${percent(unseenChance(trials))} of further trials may differ`;
}
