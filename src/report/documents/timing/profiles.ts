/** The profiles of a gate's benchmarks, each with base and head in one flame graph. */
import { sum } from "../../../shared/statistics/sum.js";
import { isOfTrial } from "../../flame-graph.js";
import { flatCalls, type ShownProfile } from "../profile.js";
import { pairedTime, type Measured } from "./rows.js";

/** The samples of a profile whose record does not say. */
const USUAL_SAMPLES = 2500;
const SIDES = ["base", "head"] as const;

/** The profiles of those benchmarks (rows) that have one. */
export function profilesOf(all: readonly Measured[]): readonly ShownProfile[] {
  return all.flatMap(({ row, name }): ShownProfile[] => {
    if (row.profile === undefined) return [];
    const { files, helperFiles = [], sampleCount = USUAL_SAMPLES } = row.profile;
    const storedNs = SIDES.map((side) => sum(row.profile!.functions, (one) => one[side]));
    // An old record has the times of the profiles themselves, and no call tree.
    const ns = SIDES.map((side, at) => pairedTime(row, side) ?? storedNs[at]!);
    const functions = row.profile.functions.map(({ base, head, ...place }) => ({
      ...place,
      shares: [base, head].map((time, at) => time / (storedNs[at] || 1)),
    }));
    const calls = row.profile.calls ?? flatCalls(functions, ns);
    return [
      {
        title: name,
        whole: isOfTrial(calls) ? "the rounds" : "a call",
        isComparison: true,
        functions,
        ns,
        calls,
        sampleCount,
        files: [files.base, files.head, ...helperFiles].sort(),
      },
    ];
  });
}
