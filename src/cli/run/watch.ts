/** The flags of `run` that measure the code of TypeScript nodes: --profile and --count. */
import { isTypeScriptNode } from "../../protocols/shared/kinds.js";
import { InputError } from "../../shared/errors.js";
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
 * Applies --profile or --count to each scenario that runs TypeScript nodes, by setting its program's `watch` field.
 * @throws InputError if a flag is given and no scenario runs such nodes
 */
export function withCodeMeasurement(
  scenarios: readonly Scenario[],
  flags: RunFlags,
): readonly Scenario[] {
  const measurement = codeMeasurementOf(flags);
  if (measurement === undefined) return scenarios;
  if (scenarios.every(({ protocol }) => !isTypeScriptNode(protocol.program)))
    throw new InputError(
      `--${measurement} needs a TypeScript node (NAME.node.ts; docs/typescript-nodes.md)`,
    );
  return scenarios.map((scenario) => {
    const { protocol } = scenario;
    const { program } = protocol;
    if (program === undefined || !isTypeScriptNode(program)) return scenario;
    // --mix runs several node files. Their bundles all have one name in V8, so a sample cannot be traced to its file.
    if (measurement === "profile" && program.mixed !== undefined)
      refuseCodeMeasurement(flags, "--mix");
    return { ...scenario, protocol: { ...protocol, program: { ...program, watch: measurement } } };
  });
}
