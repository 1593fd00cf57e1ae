/** Reads the profiles that a run stores in its trials. */
import { sum } from "../../shared/statistics/sum.js";
import type { FunctionShares } from "../profile.js";
import type { RunVariant } from "./record.js";

/** The functions of the profiled seeds, the largest first. */
export function meanShares({ trials }: RunVariant): FunctionShares[] {
  const profiles = trials.flatMap(({ profile }) => (profile === undefined ? [] : [profile]));
  return [...Map.groupBy(profiles.flat(), ({ name, place }) => `${name} ${place}`).values()]
    .map((same) => ({
      name: same[0]!.name,
      // The name of a package is enough to find it.
      file: same[0]!.place.replace(/^.*node_modules\//, ""),
      line: null,
      wasmIndex: same[0]!.wasmIndex,
      shares: [sum(same, ({ share }) => share) / profiles.length],
    }))
    .sort((a, b) => b.shares[0]! - a.shares[0]!);
}
