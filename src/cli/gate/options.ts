/** Resolves a command's flags, its plan and its stages into the options of one comparison. */
import { TOLERANCE } from "../../harness/verdicts/next-step.js";
import { flagsOf } from "../../report/command-text.js";
import type { Context } from "../frame/context.js";
import type { ReadySides, Request, Options } from "./stage-data.js";
import { stagesOf } from "./stages.js";
import { isExactName } from "./targets.js";
import { plannedFlags, timedFigures, type TimingFlags } from "./timing-flags.js";

export function optionsOf(
  { purpose, flags: given, accept = [], onlyUsage = false }: Request,
  { plan, baseFailure }: ReadySides,
  context: Context,
): Options {
  const flags = { ...plannedFlags(given, plan) };
  // A head that stands in for the base needs no timing, so --no-count does not apply.
  if (baseFailure !== undefined && flags.count === false) delete flags.count;
  const usual = stagesOf(purpose);
  const count = flags.count ?? usual.count;
  const acceptsNothing = accept.every(({ isExpired }) => isExpired);
  return {
    ...flags,
    purpose,
    onlyUsage,
    stages: {
      ...usual,
      count,
      exact: usual.exact || (usual.namedExact && flags.only?.some(isExactName) === true),
      usage: usual.usage || flags.also?.includes("usage") === true,
    },
    skipsSameCode: usual.count && count,
    afterRegression: usual.favoursSpeed && acceptsNothing ? afterRegressionOf(flags) : undefined,
    tolerance: usual.favoursSpeed && !needsExactRule(flags, context) ? TOLERANCE : undefined,
  };
}

function afterRegressionOf(flags: TimingFlags): Options["afterRegression"] {
  // Shards may be merged under an accept file.
  if (flags.rounds !== undefined || flags.shard !== undefined) return undefined;
  // Even an estimate for each of hearsay's own benchmarks takes minutes.
  const runsAllBuiltInBenches = flags.suite === undefined && flags.only === undefined;
  return runsAllBuiltInBenches && flags.count === undefined ? "stop" : "estimate";
}

/** Whether each row must be proven to be within its floor. */
function needsExactRule(flags: TimingFlags, { args }: Context): boolean {
  const hasOwnFloor = flagsOf(args, ["--floor"]).length > 0;
  const hasOwnRounds =
    flags.rounds !== undefined || flags.count === true || timedFigures(flags).length > 0;
  return hasOwnFloor || hasOwnRounds || flags.strict === true;
}
