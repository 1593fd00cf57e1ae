/** The data for the page's controls: all runnable models, and the values of one run. */
import type { Description, Model } from "../browser/jobs.js";
import { scenarioNotes, settingNotes } from "../../../cli/run/scenario-notes.js";
import type { Protocol } from "../../../protocols/protocol.js";
import { protocols } from "../../../protocols/registry.js";
import { capitalised } from "../../../shared/capital.js";
import { builtinNames, findSuite } from "../../../simulator/scenario/find.js";
import { PRESETS, SYSTEM_PRESETS } from "../../../simulator/scenario/presets.js";
import { sizedTitle } from "../../../simulator/scenario/resolve.js";
import type { Scenario } from "../../../simulator/scenario/scenario.js";
import type { ReadCommand } from "./read.js";

/** Node counts that simulate in about a second, for rumor protocols and for heavier models. */
const RUMOR_NODES = 10_000;
const MODEL_NODES = 64;

/** Lists all models. As on the command line, a built-in scenario shadows a protocol or preset of the same name. */
export async function modelsOf(userProtocols: readonly Protocol[]): Promise<Model[]> {
  const scenarioNames = builtinNames();
  const userModels = userProtocols.map((each) => protocolModel(each, "Your protocols", "./"));
  const systemNames = SYSTEM_PRESETS.filter((name) => protocols.every(({ id }) => id !== name));
  const unshadowedModels = [
    ...systemNames.map(systemModel),
    ...protocols.map((each) => protocolModel(each, "Protocols")),
  ].filter(({ name }) => !scenarioNames.includes(name));
  const scenarioModels = await Promise.all(scenarioNames.map(scenarioModel));
  return [...userModels, ...unshadowedModels, ...scenarioModels];
}

function protocolModel(protocol: Protocol, group: Model["group"], namePrefix = ""): Model {
  const { id, title, measures, usualNodes = Infinity } = protocol;
  // A protocol without measures of its own only counts the nodes that a rumor has reached.
  const isRumor = measures === undefined;
  const nodes = Math.min(usualNodes, isRumor ? RUMOR_NODES : MODEL_NODES);
  return { group, name: `${namePrefix}${id}`, title, nodes };
}

/** The preset of a real system, such as etcd. Its summary has the form "system: its main values". */
function systemModel(name: string): Model {
  const { usualNodes = Infinity, summary } = PRESETS[name]!;
  const title = capitalised(summary.replace(/: .*/, ""));
  return { group: "Systems", name, title, nodes: Math.min(usualNodes, MODEL_NODES) };
}

async function scenarioModel(name: string): Promise<Model> {
  const { title, scenarios } = await findSuite(name);
  const sizes = scenarios.flatMap(({ settings }) => settings.nodes ?? []).map(Number);
  return { group: "Scenarios", name, title: sizedTitle(title, sizes), nodes: undefined };
}

/** Describes one run for the page's controls. The `parts` are the scenarios of a suite, of which `part` is running. */
export function describe({ suite, resolved }: ReadCommand, scenario: Scenario): Description {
  const { protocol, parameters, nodes, seed, trials, network } = scenario;
  const isSuite = suite.scenarios.length > 1;
  const { preset } = suite.scenarios.find(
    ({ settings }) => settings.name === scenario.name,
  )!.settings;
  const presetValues = PRESETS[String(preset)]?.parameters ?? {};
  return {
    // Prefer the short title: a preset's full summary may quote values that the sliders have changed.
    title: isSuite ? scenario.title : (suite.shortTitle ?? suite.title),
    protocol: protocol.id,
    parts: isSuite ? suite.scenarios.map(({ settings }) => settings.name ?? "") : [],
    part: scenario.name,
    nodes,
    loss: Number(network.description["lossRatio"] ?? 0),
    seed,
    trials,
    parameters: Object.entries(protocol.parameters).map(([name, spec]) => ({
      ...spec,
      name,
      value: parameters[name]!,
      ofPreset: typeof presetValues[name] === "number" ? presetValues[name] : undefined,
      isWorkload: isWorkloadParameter(protocol, name),
    })),
    notes: [...settingNotes(suite, [resolved]), ...scenarioNotes(scenario)],
  };
}

/**
 * Whether a parameter describes the work (sizes, counts, rates) rather than the protocol. A protocol lists these in
 * `workload`. The number of items that a node tracks always counts too: the parameter "subjects", unless `tracks`
 * names another.
 */
function isWorkloadParameter({ tracks, workload }: Protocol, name: string): boolean {
  return name === (tracks ?? "subjects") || (workload ?? []).includes(name);
}
