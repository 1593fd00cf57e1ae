/** The measures that hearsay offers to a user's code. A record stores them just like the protocol's own. */
import { DETECTOR_MEASURES } from "../../protocols/shared/detector.js";
import { ELECTION_MEASURES, ESTIMATE_MEASURES } from "../../protocols/shared/offered.js";
import { spreadMeasures, type Measure } from "./common.js";

export const READY_MADE_MEASURES: readonly Measure[] = [
  ...Object.entries({
    ...DETECTOR_MEASURES,
    ...ESTIMATE_MEASURES.named,
    ...ELECTION_MEASURES.named,
  }).map(([name, text]) => ({ name, ...text })),
  ...spreadMeasures(ESTIMATE_MEASURES.reached),
];

/** The name alone does not tell, because a user's protocol may give it another meaning. */
export function isReadyMade({ name, meaning }: Measure): boolean {
  return READY_MADE_MEASURES.some((each) => each.name === name && each.meaning === meaning);
}
