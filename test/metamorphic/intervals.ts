/** The relation of intervals. It takes too many trials for `hearsay check`. */
import { meanInterval } from "../../src/shared/statistics/interval.js";
import { mainNames, valuesOf } from "../../src/optional/hunt/metamorphic/statistical.js";
import {
  brokenBy,
  HELD,
  REFUSED,
  type Finding,
  type Relation,
  type Run,
  type Subject,
} from "../../src/optional/hunt/metamorphic/subject.js";

/** Reports print three digits, so they do not show a miss by less than this share. */
const UNSEEN = 0.0005;

/**
 * Runs with other seeds each give an interval. The mean of all runs stands for the long-run mean.
 * @param least intervals of `runs` that must hold it
 */
export function honestIntervals({
  runs,
  trials,
  least,
}: Record<"runs" | "trials" | "least", number>): Relation {
  const graph = { topology: "small-world", degree: 2 } as const;
  const test = async (subject: Subject): Promise<Finding> => {
    const all: Run[] = [];
    for (let index = 0; index < runs; index++) {
      const settings = { seed: subject.seed + index * trials, trials };
      const run =
        (await subject.run({ ...settings, network: graph })) ?? (await subject.run(settings));
      if (run === undefined) return REFUSED;
      all.push(run);
    }
    for (const name of mainNames(all[0]!)) {
      const samples = all.map((run) => valuesOf(run, name));
      // Equal values show no spread, so they give no interval. This is usual for a count of rare events.
      const spread = samples.filter((values) => new Set(values).size > 1);
      if (spread.length === 0) continue;
      const mean = meanInterval(samples.flat()).mean;
      const missing = spread.filter((values) => {
        const [low, high] = meanInterval(values).ci95;
        return mean < low! - UNSEEN * Math.abs(mean) || mean > high! + UNSEEN * Math.abs(mean);
      });
      if (missing.length > runs - least)
        return brokenBy(all[0]!, `${missing.length} of ${runs} intervals miss the mean ${name}`);
    }
    return HELD;
  };
  return { claim: "95 % intervals hold the long-run mean about 95 % of the time", test };
}
