/** The flags of `run` that measure the code of TypeScript nodes: --profile and --count. */
import { InputError } from "../../shared/errors.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";
import type { RunFlags } from "./options.js";

function codeMeasurementOf({ profile, count }: RunFlags): "profile" | "count" | undefined {
  if (profile && count)
    throw new InputError("--profile cannot be used with --count, which slows the code down");
  return profile ? "profile" : count && "count";
}

/** @param other what the flags cannot be used with */
export function refuseCodeMeasurement(flags: RunFlags, other: string): void {
  const watch = codeMeasurementOf(flags);
  if (watch !== undefined) throw new InputError(`--${watch} cannot be used with ${other}`);
}

/**
 * Applies --profile or --count to each scenario that runs TypeScript nodes.
 * @throws InputError if a flag is given and no scenario runs such nodes
 */
export function withCodeMeasurement(
  scenarios: readonly Scenario[],
  flags: RunFlags,
): readonly Scenario[] {
  const watch = codeMeasurementOf(flags);
  if (watch === undefined) return scenarios;
  if (scenarios.every(({ protocol }) => protocol.program?.declared === undefined))
    throw new InputError(
      `--${watch} needs a TypeScript node (NAME.node.ts; docs/typescript-nodes.md)`,
    );
  return scenarios.map((scenario) => {
    const { protocol } = scenario;
    const { program } = protocol;
    if (program?.declared === undefined) return scenario;
    // All bundles have one name in V8, so a sample cannot be traced to its file.
    if (watch === "profile" && program.mixed !== undefined) refuseCodeMeasurement(flags, "--mix");
    return { ...scenario, protocol: { ...protocol, program: { ...program, watch } } };
  });
}
