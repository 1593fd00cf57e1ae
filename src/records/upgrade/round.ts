/** Gives the runs within a record of `hearsay bench --run` today's form. */
import type { RoundCombination, RoundRecord, StoredRound } from "../round/record.js";
import { upgradeRun } from "./run.js";

export function upgradeRound({ baseline, ...stored }: StoredRound): RoundRecord {
  const upgraded = (combinations: StoredRound["combinations"]): RoundCombination[] =>
    combinations.map((each) => ({ ...each, run: upgradeRun(each.run) }));
  return {
    ...stored,
    combinations: upgraded(stored.combinations),
    ...(baseline && { baseline: { ...baseline, combinations: upgraded(baseline.combinations) } }),
  };
}
