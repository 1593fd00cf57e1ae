/**
 * Scales down settings that were written for a larger cluster, as when a preset runs with a small --nodes.
 *
 * Settings come in layers: preset, file, flags. A field is "loose" if its value comes from an earlier layer than the
 * number of nodes. Only loose fields are reduced. Others stay as given, and are validated later.
 *
 * This file also drops the network settings that one variant of a sweep does not use.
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

/** Whether a field may be scaled down. */
export type IsLoose = (group: Group, name: string) => boolean;

export function looseFields(layers: readonly Layer[]): IsLoose {
  const nodesLayerIndex = layers.findLastIndex(({ settings }) => settings.nodes !== undefined);
  return (group, name) => {
    const setsField = ({ settings }: Layer): boolean =>
      (settings[group] as Record<string, unknown> | undefined)?.[name] !== undefined;
    return layers.findLastIndex(setsField) < nodesLayerIndex;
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
  const moveIntoNetwork = <Event extends AnyEvent>(event: Event): Event =>
    isBuiltin ? withinNetwork(event, nodes, smallerNetwork.dcs ?? 1) : event;
  const smallerEnvironment = { ...environment };
  const { outages, partitions } = smallerEnvironment;
  if (outages && isLoose("environment", "outages")) {
    smallerEnvironment.outages = outages.map((outage) =>
      fittedBatches(moveIntoNetwork(outage), nodes),
    );
  }
  if (partitions && isLoose("environment", "partitions")) {
    smallerEnvironment.partitions = partitions.map(moveIntoNetwork);
  }
  return {
    ...settings,
    network: smallerNetwork,
    parameters: fittedParameters(settings, nodes, isLoose),
    ...(environment && { environment: smallerEnvironment }),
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
  const values: Values = { ...variant.network };
  const sweptValues: Values = sweep.network ?? {};
  const kept = Object.entries(values).filter(
    ([name]) => !isForOtherVariants(name, values, sweptValues),
  );
  return { ...variant, network: Object.fromEntries(kept) };
}

type Values = Readonly<Record<string, unknown>>;

/**
 * Whether this variant does not read the network setting `name`, but another variant does.
 * @param values the network settings of this variant
 * @param sweptValues those of the whole sweep, in which a swept setting has a list of values
 */
function isForOtherVariants(name: string, values: Values, sweptValues: Values): boolean {
  const table: Settings = NETWORK;
  // `of` says when a setting is read. For `degree`, it is like { topology: ["k-out", "scale-free", …] }.
  const conditions = Object.entries(table[name]?.of ?? {});
  return conditions.some(([decidingSetting, choicesThatRead]) => {
    const reads = (choice: unknown): boolean => choicesThatRead.some((each) => each === choice);
    const allChoices = [sweptValues[decidingSetting]].flat();
    return !reads(values[decidingSetting]) && allChoices.some(reads);
  });
}

/**
 * Reduces `dcs` (data centres) and `racks` (per data centre) so that each has at least one node, and `degree` so that
 * there are enough peers.
 */
function fittedNetwork(network: Network, nodes: number, isLoose: IsLoose): Network {
  if (network.topology === "reachable" && nodes === 2 && isLoose("network", "topology")) {
    // Two nodes are too few for this topology, so use k-out, in which one dials the other.
    const { reachable: _, ...others } = network;
    return fittedNetwork({ ...others, topology: "k-out" }, nodes, isLoose);
  }
  const fitted = { ...network };
  const capIfLoose = (name: "dcs" | "racks" | "degree", most: number): void => {
    const value = network[name];
    if (value === undefined || !isLoose("network", name)) return;
    fitted[name] = Math.max(1, Math.min(value, Math.floor(most)));
  };
  capIfLoose("dcs", nodes);
  const { dcs = 1, topology = "k-out" } = fitted;
  capIfLoose("racks", nodes / dcs);
  // These two topologies need `degree` other nodes. The rest get twice that, as a ring has `degree` on either side.
  const isOneSided = topology === "k-out" || topology === "scale-free";
  capIfLoose("degree", isOneSided ? nodes - 1 : (nodes - 1) / 2);
  return fitted;
}

/** Reduces each parameter that counts distinct peers to the most that the cluster has. */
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
/** An outage or a partition, reduced to its start time, the id of its first node, and its data centre. */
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

/** A rolling restart takes its nodes down in batches. Reduces their number so that each has at least one node. */
function fittedBatches(outage: Outage, nodes: number): Outage {
  const { batches, ...unbatched } = outage;
  if (batches === undefined || outage.share === undefined) return outage;
  const first = typeof outage.first === "number" ? outage.first : 0;
  // A `first` below 1 is a share of the cluster, not a node id.
  const nodesBefore = first < 1 ? Math.round(first * nodes) : first;
  const affected = Math.min(nodes - nodesBefore, Math.round(outage.share * nodes));
  return affected < 2 ? unbatched : { ...unbatched, batches: Math.min(batches, affected) };
}
