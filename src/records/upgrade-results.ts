/** Gives single results today's form. This part of upgrade/ needs no scenario, so a sweep's journal uses it too. */
import { connectionOverflows } from "./run/overflows.js";
import type { TrialRecord } from "./run/record.js";
import { worded } from "./run/warnings.js";
import type { SweptRun } from "./sweep/record.js";

export function upgradeTrial(trial: TrialRecord): TrialRecord {
  const { overflows, busyClosed = 0, fullTableMessages } = trial;
  // Before 1.4, a full table of connections showed only in `busyClosed`.
  const isUnlisted = busyClosed > 0 && overflows === undefined && fullTableMessages === undefined;
  return isUnlisted ? { ...trial, overflows: connectionOverflows(busyClosed) } : trial;
}

/** `unsure` was once the only warning. */
export function upgradeSweptRun(run: SweptRun): SweptRun {
  const { warnings, unsure } = run;
  return warnings || unsure === undefined ? run : { ...run, warnings: [worded(unsure)] };
}
