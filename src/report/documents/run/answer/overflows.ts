/** Puts an overflow of a model's cap at the top of an answer, because every figure below it may be wrong. */
import { mergeOverflows, type OverflowsField } from "../../../../records/run/overflows.js";
import { MODEL_LIMITATION } from "../../../content.js";
import { plural } from "../../../format.js";
import type { Measured } from "../values.js";
import { someOf, type Answer } from "./certainty.js";

/**
 * The limitation becomes the headline, and the former headline a note.
 * @param partsOf returns a run's trials, or a sweep combination's summary of them
 */
export function withOverflows<T extends Measured>(
  answer: Answer<T>,
  allRuns: readonly T[],
  partsOf: (run: T) => readonly OverflowsField[],
): Answer<T> {
  const affected = allRuns.filter((run) => mergeOverflows(partsOf(run)).overflows);
  const { overflows = [] } = mergeOverflows(affected.flatMap(partsOf));
  const [first] = overflows;
  if (first === undefined) return answer;
  const labels = affected.map(({ label }) => label);
  const isEverywhere = affected.length === allRuns.length;
  const where = isEverywhere
    ? ""
    : ` (${someOf(labels, `${labels.length} of ${allRuns.length} runs`)})`;
  const details = overflows.map(({ count, meaning, remedy }, index) => {
    const what = index === 0 ? "that limit was reached" : `also, ${meaning}`;
    return `${what} ${plural(count, "time")} in all trials. To avoid it, ${remedy}`;
  });
  return {
    ...answer,
    sentence: `${MODEL_LIMITATION}${where}: ${first.meaning}, so the figures may be wrong`,
    notes: [...details, answer.sentence, ...answer.notes],
  };
}
