/** Checks the flags of `run` that measure code, --profile and --count. profile.ts does the work of the first. */
import { isTypeScriptNode } from "../../protocols/shared/kinds.js";
import { InputError } from "../../shared/errors.js";
import { canCompareBackends } from "../../runs/timing.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";
import type { RunFlags } from "./options.js";

function codeMeasurementOf({ profile, count }: RunFlags): "profile" | "count" | undefined {
  if (profile && count)
    throw new InputError("--profile cannot be used with --count, which slows the code down");
  if (profile) return "profile";
  return count ? "count" : undefined;
}

/**
 * Throws an InputError if --profile or --count is given.
 * @param other what the flags cannot be used with
 */
export function refuseCodeMeasurement(flags: RunFlags, other: string): void {
  const measurement = codeMeasurementOf(flags);
  if (measurement !== undefined)
    throw new InputError(`--${measurement} cannot be used with ${other}`);
}

/**
 * Applies --count to each scenario that runs TypeScript nodes, by setting its program's `watch` field.
 * @throws InputError if --count or --profile cannot measure these scenarios
 */
export function withCodeMeasurement(
  scenarios: readonly Scenario[],
  flags: RunFlags,
): readonly Scenario[] {
  const measurement = codeMeasurementOf(flags);
  if (measurement === "profile") {
    checkProfilable(scenarios, flags);
    // The profiles of two backends are shown with their times.
    return scenarios.map((each) => (canCompareBackends(each) ? { ...each, isTimed: true } : each));
  }
  if (measurement !== "count") return scenarios;
  if (scenarios.every(({ protocol }) => !isTypeScriptNode(protocol.program)))
    throw new InputError(
      "--count needs a TypeScript node (NAME.node.ts; docs/optional/typescript-nodes.md)",
    );
  return scenarios.map((scenario) => {
    const { protocol } = scenario;
    const { program } = protocol;
    if (program === undefined || !isTypeScriptNode(program)) return scenario;
    return { ...scenario, protocol: { ...protocol, program: { ...program, watch: measurement } } };
  });
}

function checkProfilable(scenarios: readonly Scenario[], flags: RunFlags): void {
  if ("bun" in process.versions) throw new InputError("--profile needs the inspector of Node");
  // --mix runs several node files. Their bundles all have one name in V8, so a sample cannot be traced to its file.
  const isMixed = ({ protocol: { program } }: Scenario): boolean =>
    isTypeScriptNode(program) && program?.mixed !== undefined;
  if (scenarios.some(isMixed)) refuseCodeMeasurement(flags, "--mix");
}
