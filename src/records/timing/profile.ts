/**
 * Reads the profile of a gate's row, in one form for every release. The row itself stays as it was measured, because
 * `merge` writes it again and a history's keys are hashes of it.
 */
import { sum } from "../../shared/statistics/sum.js";
import { flatCalls } from "../profile.js";
import type { RowProfile } from "./work.js";

/** Early releases did not store the number of samples. */
const USUAL_SAMPLES = 2500;
const SIDES = ["base", "head"] as const;

/** @param timeOf the time of a call in the row's own timing, if it has one. It replaces the time under the profiler */
export function readProfile(profile: RowProfile, timeOf: (side: "base" | "head") => number | null) {
  const { files, helperFiles = [], sampleCount = USUAL_SAMPLES } = profile;
  const storedNs = SIDES.map((side) => sum(profile.functions, (one) => one[side]));
  const ns = SIDES.map((side, at) => timeOf(side) ?? storedNs[at]!);
  const functions = profile.functions.map(({ base, head, ...place }) => ({
    ...place,
    shares: [base, head].map((time, at) => time / (storedNs[at] || 1)),
  }));
  return {
    functions,
    ns,
    calls: profile.calls ?? flatCalls(functions, ns),
    sampleCount,
    files: [files.base, files.head, ...helperFiles].sort(),
  };
}
