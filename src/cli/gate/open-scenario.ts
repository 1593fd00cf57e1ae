/** Reads the arguments of `hearsay run` as the one scenario of a benchmark. */
import { Command } from "commander";
import { partTimesSchema } from "../../records/round-parts.js";
import { ROUND_METRIC, TRIAL_METRIC } from "../../records/timing/scenario-times.js";
import { meantName, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { isFilterPath, KERNELS } from "../../shared/filter-file.js";
import { planTrial } from "../../simulator/engine/plan/plan.js";
import { measuresOf } from "../../simulator/metrics/measures.js";
import { withFilterFiles } from "../../runs/own-filter.js";
import { loadSteps } from "../../runs/own-protocol.js";
import { buildWithWorkers } from "../../runs/overlay-threads.js";
import { wantsSteadyLoad, withSteadyLoad } from "../../runs/steady-load.js";
import { openSuite } from "../../runs/suite.js";
import { builtinNames, findSuite, isShipped } from "../../simulator/scenario/find.js";
import type { LoadedSuite } from "../../simulator/scenario/load.js";
import { labelOf, merge } from "../../simulator/scenario/merge-layers.js";
import { rangesOf } from "../../simulator/scenario/ranges.js";
import { resolveScenario } from "../../simulator/scenario/resolve.js";
import type { Scenario } from "../../simulator/scenario/scenario.js";
import { SCENARIO_FILE } from "../../harness/project/simulated-files.js";
import { addScenarioFlags, flagLayer, type RunFlags } from "../run/options.js";
import { withCodeMeasurement } from "../run/watch.js";
import { addWorkloadFlags, workloadChoice } from "../run/workload-flags.js";

/** Loads the user's code that the scenario names. */
export async function openScenario([name, ...args]: readonly string[]): Promise<Scenario> {
  const flags = parseRunFlags(args);
  const suite = await openSuite(name!, [], loadSteps, workloadChoice(flags));
  refuseSeveral(name!, suite, flags);
  const layers = [...suite.scenarios, await withFilterFiles(flagLayer(flags), suite.scenarios)];
  const built = await resolveScenario(layers).build(buildWithWorkers);
  const scenario = wantsSteadyLoad(name!, built) ? withSteadyLoad(built) : built;
  planTrial(scenario);
  const asked = layers.findLast(({ settings }) => settings.backend)?.settings.backend;
  const backends = [asked === "ts" ? "ts" : "wasm"] as const;
  return withCodeMeasurement([{ ...scenario, backends }], flags)[0]!;
}

/** Refuses a name that no row of this scenario can have. */
export function checkMetrics(scenario: Scenario, metrics: readonly string[]): void {
  const times = [ROUND_METRIC, TRIAL_METRIC, ...Object.keys(partTimesSchema.shape)];
  const names = [...times, ...measuresOf(scenario).map(({ name }) => name)];
  const unknown = metrics.find((metric) => !names.includes(metric));
  if (unknown !== undefined)
    throw new InputError(`the scenario has no row ${shown(unknown)}${meantName(unknown, names)}`);
}

/**
 * Refuses what is wrong whatever the user's code does, and loads none of it.
 * @returns the files that the settings name as a filter or a sampler
 */
export async function checkSettings([name, ...args]: readonly string[]): Promise<string[]> {
  const suite = SCENARIO_FILE.test(name!) ? await findSuite(name!) : { scenarios: [] };
  const flags = parseRunFlags(args);
  refuseSeveral(name!, suite, flags);
  const parameters = {
    ...suite.scenarios[0]?.settings.parameters,
    ...flagLayer(flags).settings.parameters,
  };
  return KERNELS.map((kernel) => parameters[kernel]).filter(isFilterPath);
}

/** @param args the words of --run after the scenario's name */
export function parseRunFlags(args: readonly string[]): RunFlags {
  const command = new Command().exitOverride().configureOutput({ outputError: () => undefined });
  return addWorkloadFlags(addScenarioFlags(command.helpOption(false)))
    .option("--count")
    .parse(["--no-observe", ...args], { from: "user" })
    .opts<RunFlags>();
}

export function refuseSuite(name: string, { scenarios }: Pick<LoadedSuite, "scenarios">): void {
  if (scenarios.length <= 1) return;
  const named = scenarios.flatMap(({ settings }) => [settings.preset, settings.protocol]);
  const single = named.find(
    (each) => typeof each === "string" && !builtinNames().includes(each) && isShipped(each),
  );
  throw new InputError(
    `${name} has ${scenarios.length} scenarios, but a benchmark needs one${single ? `, such as --run ${String(single)}` : ""}`,
  );
}

function refuseSeveral(
  name: string,
  { scenarios }: Pick<LoadedSuite, "scenarios">,
  flags: RunFlags,
): void {
  refuseSuite(name, { scenarios });
  if (flagLayer(flags).settings.backend === "both")
    throw new InputError("a benchmark has one backend: give --run twice, once with --backend ts");
  const layers = [...scenarios, flagLayer(flags)];
  const settings = merge(layers.map((layer) => layer.settings));
  const swept = Array.isArray(settings.preset) ? "preset" : rangesOf(settings)[0]?.field;
  if (swept === undefined) return;
  const place = labelOf(layers)(swept);
  throw new InputError(`${place} has several values, but a benchmark cannot be a sweep`);
}
