/** The profiles of runs with --profile, one for each backend. */
import { meanShares } from "../../../../records/run/profile.js";
import { BACKEND_LOOKS } from "../../../speedups.js";
import type { ShownProfile } from "../../profile.js";
import type { Run } from "../runs.js";

export function runProfiles(runs: readonly Run[]): ShownProfile[] {
  return runs.flatMap(({ label, record }) =>
    record.arms.flatMap((variant): ShownProfile[] => {
      const functions = meanShares(variant);
      if (variant.profile === undefined || functions.length === 0) return [];
      const { calls, files, sampleCount, of } = variant.profile;
      // TypeScript nodes are the same code on either backend.
      const namesBackend = of === "rounds" || record.arms.length > 1;
      const title = namesBackend ? `${label}, ${BACKEND_LOOKS[variant.backend].label}` : label;
      const whole = of === "rounds" ? "the rounds" : "a trial";
      return [{ title, whole, isComparison: false, functions, calls, sampleCount, files }];
    }),
  );
}
