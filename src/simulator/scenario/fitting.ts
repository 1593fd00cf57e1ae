/**
 * Scales down settings that were written for a larger cluster, as when a preset runs with a small --nodes. Settings
 * come in layers: preset, file, flags. Only values from layers before the one that sets the node count are reduced.
 * Others stay as given, and are validated later. Also drops network settings that a sweep's variant does not use.
 */
import { findProtocol } from "../../protocols/registry.js";
import type { Settings } from "../settings/setting.js";
import { NETWORK } from "../settings/table.js";
import { mostFor } from "./parameters.js";
import type { PlainSettings, ScenarioSettings } from "./schema.js";

interface Layer {
  readonly settings: Partial<ScenarioSettings>;
}

type Group = "network" | "parameters" | "environment";

/** Whether a field may be scaled down ("loose"), because it is set in an earlier layer than the number of nodes. */
export type IsLoose = (group: Group, name: string) => boolean;

export function looseFields(layers: readonly Layer[]): IsLoose {
  const nodesLayerIndex = layers.findLastIndex(({ settings }) => settings.nodes !== undefined);
  return (group, name) => {
    const sets = ({ settings }: Layer): boolean =>
      (settings[group] as Record<string, unknown> | undefined)?.[name] !== undefined;
    return layers.findLastIndex(sets) < nodesLayerIndex;
  };
}

/**
 * Fits the loose network settings, parameters and events (outages and partitions) to `settings.nodes`.
 * @param isBuiltin whether the events come from a built-in scenario. Only then are they moved to nodes that exist
 */
export function fitToCluster(
  settings: PlainSettings,
  isLoose: IsLoose,
  isBuiltin = false,
): PlainSettings {
  const { nodes, network = {}, environment } = settings;
  if (nodes === undefined || network.topology === "file") return settings;
  const smallerNetwork = fittedNetwork(network, nodes, isLoose);
  const { outages, partitions } = environment ?? {};
  const moveIntoNetwork = <Event extends AnyEvent>(event: Event): Event =>
    isBuiltin ? withinNetwork(event, nodes, smallerNetwork.dcs ?? 1) : event;
  const fitOutage = (outage: Outage): Outage => fittedBatches(moveIntoNetwork(outage), nodes);
  const events = {
    ...(outages && isLoose("environment", "outages") && { outages: outages.map(fitOutage) }),
    ...(partitions &&
      isLoose("environment", "partitions") && { partitions: partitions.map(moveIntoNetwork) }),
  };
  return {
    ...settings,
    network: smallerNetwork,
    parameters: fittedParameters(settings, nodes, isLoose),
    ...(environment && { environment: { ...environment, ...events } }),
  };
}

type Network = NonNullable<PlainSettings["network"]>;

/**
 * Removes from one variant of a sweep the network settings that only other variants use. For example, in a sweep over
 * topologies, `degree` is dropped for topologies without one. A setting that no variant uses is kept, so that
 * validation rejects it. Latency models and peer selections work the same way.
 */
export function withoutUnread(
  variant: PlainSettings,
  sweep: Pick<Partial<ScenarioSettings>, "network">,
): PlainSettings {
  if (variant.network === undefined) return variant;
  const table: Settings = NETWORK;
  const values: Readonly<Record<string, unknown>> = { ...variant.network };
  const swept: Readonly<Record<string, unknown>> = sweep.network ?? {};
  // A setting's `of` maps a "chooser", such as topology, to the choices under which the setting is read.
  const isForOtherVariants = (name: string): boolean =>
    Object.entries(table[name]?.of ?? {}).some(([chooser, readingChoices]) => {
      const reads = (choice: unknown): boolean => readingChoices.some((each) => each === choice);
      return !reads(values[chooser]) && [swept[chooser]].flat().some(reads);
    });
  return {
    ...variant,
    network: Object.fromEntries(
      Object.entries(values).filter(([name]) => !isForOtherVariants(name)),
    ),
  };
}

/** Reduces `dcs` and `racks` so that each has at least one node, and `degree` so that there are enough peers. */
function fittedNetwork(network: Network, nodes: number, isLoose: IsLoose): Network {
  // Returns the capped setting as an override to spread, or no override if the setting must stay.
  const atMost = (name: "dcs" | "racks" | "degree", most: number): Partial<Network> => {
    const value = network[name];
    if (value === undefined || !isLoose("network", name)) return {};
    return { [name]: Math.max(1, Math.min(value, Math.floor(most))) };
  };
  if (network.topology === "reachable" && nodes === 2 && isLoose("network", "topology")) {
    // Two nodes are too few for this topology, so use k-out, in which one dials the other.
    const { reachable: _, ...others } = network;
    return fittedNetwork({ ...others, topology: "k-out" }, nodes, isLoose);
  }
  // The number of data centres after capping, which limits the racks in each.
  const { dcs: fittedDcs = 1 } = { ...network, ...atMost("dcs", nodes) };
  const { topology = "k-out" } = network;
  // These two need `degree` other nodes. The rest get room for twice that, as a ring has `degree` on either side.
  const isOneSided = topology === "k-out" || topology === "scale-free";
  return {
    ...network,
    ...atMost("dcs", nodes),
    ...atMost("racks", nodes / fittedDcs),
    ...atMost("degree", isOneSided ? nodes - 1 : (nodes - 1) / 2),
  };
}

function fittedParameters(
  { protocol = "", parameters = {} }: PlainSettings,
  nodes: number,
  isLoose: IsLoose,
): PlainSettings["parameters"] {
  const specs = findProtocol(protocol)?.parameters ?? {};
  const entries = Object.entries(parameters).map(([name, value]) => {
    const spec = specs[name];
    if (spec === undefined || typeof value !== "number" || !isLoose("parameters", name)) {
      return [name, value];
    }
    return [name, Math.min(value, mostFor(spec, nodes))];
  });
  return Object.fromEntries(entries) as PlainSettings["parameters"];
}

type Outage = NonNullable<NonNullable<PlainSettings["environment"]>["outages"]>[number];
/** An outage or a partition, reduced to its start and the node or data centre that it names. */
type AnyEvent = Pick<Outage, "from" | "first" | "dc">;

/** Moves an event to the last node or data centre if it names one that does not exist. */
function withinNetwork<Event extends AnyEvent>(event: Event, nodes: number, dcs: number): Event {
  const { first, dc } = event;
  return {
    ...event,
    ...(typeof first === "number" && { first: Math.min(first, nodes - 1) }),
    ...(dc !== undefined && { dc: Math.min(dc, dcs - 1) }),
  };
}

/** Reduces the number of batches so that each has at least one node. */
function fittedBatches(outage: Outage, nodes: number): Outage {
  const { batches, ...unbatched } = outage;
  if (batches === undefined || outage.share === undefined) return outage;
  const first = typeof outage.first === "number" ? outage.first : 0;
  // A `first` below 1 is a share of the cluster, not a node id.
  const nodesBefore = first < 1 ? Math.round(first * nodes) : first;
  const affected = Math.min(nodes - nodesBefore, Math.round(outage.share * nodes));
  return affected < 2 ? unbatched : { ...unbatched, batches: Math.min(batches, affected) };
}
