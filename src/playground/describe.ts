/** The data for the page's controls: all runnable models, and the values of one run. */
import type { Description, Model } from "../browser/playground/jobs.js";
import { scenarioNotes, settingNotes } from "../cli/run/scenario-notes.js";
import type { Protocol } from "../protocols/protocol.js";
import { protocols } from "../protocols/registry.js";
import { builtinNames } from "../simulator/scenario/find.js";
import { PRESETS, SYSTEM_PRESETS } from "../simulator/scenario/presets.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import type { ReadCommand } from "./read.js";

/** Sizes that take about a second: of a rumor, and of a model with more state. */
const RUMOR_NODES = 10_000;
const MODEL_NODES = 64;

/** A built-in scenario hides a protocol or a preset of the same name, as on the command line. */
export function modelsOf(own: readonly Protocol[]): Model[] {
  const scenarios = builtinNames();
  const ofProtocol = (group: string, prefix = "") => {
    return ({ id, measures, usualNodes = Infinity }: Protocol): Model => {
      const nodes = Math.min(usualNodes, measures === undefined ? RUMOR_NODES : MODEL_NODES);
      return { group, name: `${prefix}${id}`, nodes };
    };
  };
  const systems = SYSTEM_PRESETS.filter((name) => protocols.every(({ id }) => id !== name)).map(
    (name): Model => {
      const nodes = Math.min(PRESETS[name]!.usualNodes ?? Infinity, MODEL_NODES);
      return { group: "Systems", name, nodes };
    },
  );
  return [
    ...own.map(ofProtocol("Your protocols", "./")),
    ...[...systems, ...protocols.map(ofProtocol("Protocols"))]
      .filter(({ name }) => !scenarios.includes(name))
      .sort(
        (one, other) => other.group.localeCompare(one.group) || one.name.localeCompare(other.name),
      ),
    ...scenarios.map((name) => ({ group: "Scenarios", name, nodes: undefined })),
  ];
}

export function describe({ suite, resolved }: ReadCommand, scenario: Scenario): Description {
  const { protocol, parameters, nodes, seed, trials, network } = scenario;
  const isSuite = suite.scenarios.length > 1;
  const { preset } = suite.scenarios.find(
    ({ settings }) => settings.name === scenario.name,
  )!.settings;
  const given = PRESETS[String(preset)]?.parameters ?? {};
  return {
    // The summary of a preset may state values that the sliders change.
    title: isSuite ? scenario.title : suite.title.replace(/: .*/, ""),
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
      ofPreset: typeof given[name] === "number" ? given[name] : undefined,
      isWorkload:
        name === (protocol.tracks ?? "subjects") || (protocol.workload ?? []).includes(name),
    })),
    notes: [...settingNotes(suite, [resolved]), ...scenarioNotes(scenario)],
  };
}
