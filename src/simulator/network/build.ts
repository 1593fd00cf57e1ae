/**
 * Builds a network from a user's settings. It checks every field, builds topology and latency, and describes the result
 * for the run's record. Each builder returns a `Described`: the `part` of the network that it built, and that part's
 * `description`. A graph is stored as a `Csr` (compressed sparse rows): `targets` lists the neighbours of all nodes,
 * and `offsets` says where each node's list begins. An undirected edge appears in two lists.
 */
import type {
  BuiltOverlay,
  OnRound,
  buildOverlay as BuildOverlay,
} from "../../library/views/overlay.js";
import { basename } from "node:path";
import { checkNumber, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { checkBudget } from "../../shared/memory/layout.js";
import {
  GRAPH_PER_TRIAL,
  isRandom,
  OVERLAY_TOPOLOGIES,
  OWN_GRAPH_NODES_MAX,
} from "../../shared/random-graphs.js";
import { fieldIn, SettingsReader, type FieldNames } from "../settings/read.js";
import { choicesOf } from "../settings/setting.js";
import { LATENCY_MS_MAX, NETWORK, RUN, type NetworkValues } from "../settings/table.js";
import { inhabitedPlaces, placesFromCities } from "./cities.js";
import { buildCsr, components, csrBytes, type Components } from "./csr.js";
import { readEdgeList } from "./edge-list.js";
import { checkOverlayFits } from "./overlay-fit.js";
import { distanceLatency } from "./geography.js";
import {
  PARETO_MS_MIN,
  constantLatency,
  exponentialLatency,
  logNormalLatency,
  paretoLatency,
  uniformLatency,
  type Unbounded,
} from "./latency.js";
import type { Csr, Graph, Graphs, Latency, Network, Topology, Zones } from "./network.js";
import { selectionOf, type Described, type Reader } from "./selection.js";
import {
  grid,
  kOut,
  reachableOverlay,
  ring,
  scaleFree,
  scaleFreeEdges,
  smallWorld,
} from "./topology.js";

export const TOPOLOGY_NAMES = choicesOf(NETWORK.topology);
export type TopologyName = (typeof TOPOLOGY_NAMES)[number];

export const LATENCY_NAMES = choicesOf(NETWORK.latency);
type LatencyName = (typeof LATENCY_NAMES)[number];

/** Settings of a network (src/simulator/settings/table.ts). A missing one has its default. */
export interface NetworkSpec extends Omit<NetworkValues, "topology" | "latency" | "lossRatio"> {
  readonly topology: TopologyName;
  readonly latency: LatencyName;
  /** Probability that one transmission is lost, 0 .. 0.99. */
  readonly lossRatio: number;
}

export interface BuildOptions {
  /** Names a field in error messages, by the flag or file line that set it. */
  readonly label?: FieldNames["label"];
  readonly onRound?: OnRound | undefined;
  /** The run's workers, for a wrapper that can start threads and sets `firstOverlay`. */
  readonly workers?: number;
  /** Builds the overlay of the first seed, in place of `buildOverlay`. */
  readonly firstOverlay?: (...overlay: Parameters<typeof BuildOverlay>) => Promise<BuiltOverlay>;
}

/** An overlay is a topology built by simulating a protocol such as Cyclon. With this many nodes it takes seconds. */
export const SLOW_OVERLAY_NODES = 200_000;

/** Node ids are u32, and 2^32 - 1 is kept free. */
const NODES_RANGE = RUN.nodes.range;

/**
 * Builds the network of `spec`; the same arguments give the same bytes. It is plain data. All trials share its graph.
 * @param nodes 2 .. 2^32 - 2; a topology "file" takes the file's nodes instead and ignores this, so read the count from
 * the result
 * @param seed u32, for the random topologies
 * @param onRound called while an overlay is built, which takes seconds with many nodes
 * @throws InputError "network.FIELD must be …, got …", or the error of readEdgeList for a file
 */
export async function buildNetwork(
  spec: NetworkSpec,
  nodes: number,
  seed: number,
  onRound?: OnRound,
): Promise<Network> {
  return (await buildForFirstSeed(spec, nodes, seed, { onRound })).network;
}

/**
 * Like `buildNetwork`, but each trial gets its own random graph, unless the spec sets `graphSeed` or the network is
 * large.
 */
export async function buildRunNetwork(
  spec: NetworkSpec,
  nodes: number,
  seed: number,
  options: BuildOptions = {},
): Promise<Network> {
  const { label } = options;
  // `fieldIn` can name a field differently in the middle of an error message (`later`). Use `label` there too.
  const field = fieldIn("network", { label, later: label });
  const { network: first, graphOfSeed } = await buildForFirstSeed(
    spec,
    nodes,
    seed,
    options,
    field,
  );
  // `withPlaces` draws each trial's cities, once the protocol's committees are known.
  const drawsCities = first.cityDraw !== undefined && spec.citiesSeed === undefined;
  const network = drawsCities ? { ...first, cityDraw: { seed, isPerTrial: true } } : first;
  const { description, topology } = network;
  const isShared = spec.graphSeed !== undefined || topology.nodes > OWN_GRAPH_NODES_MAX;
  if (isShared || !isRandom({ nodes: topology.nodes, network: description })) return network;
  return {
    ...network,
    description: { ...description, [GRAPH_PER_TRIAL]: true },
    graphs: { seed, of: graphOfSeed },
  };
}

/** Builds the network for `firstSeed`, and a function that builds its graph for any other seed. */
async function buildForFirstSeed(
  spec: NetworkSpec,
  nodes: number,
  firstSeed: number,
  { onRound, firstOverlay }: BuildOptions,
  field = fieldIn("network"),
): Promise<{ network: Network; graphOfSeed: Graphs["of"] }> {
  const reader = new SettingsReader(NETWORK, spec, field);
  // Each read validates its field. Check the two choices first, and then refuse settings that have no effect with them.
  reader.choice("topology");
  reader.choice("latency");
  reader.refuseUnused();
  const lossRatio = reader.number("lossRatio");
  const fixedSeed = spec.graphSeed === undefined ? {} : { graphSeed: reader.number("graphSeed") };
  const seed = fixedSeed.graphSeed ?? firstSeed;
  const topologyOf = await topologyBuilder(spec, reader, nodes);
  let overlay: BuiltOverlay | undefined;
  if (isOverlay(spec.topology)) {
    const view = viewSizeOf(spec, reader, nodes);
    // Threads share their rows, whereas `buildOverlay` copies them. `topologyOfOverlay` holds the links as sources, as
    // targets and in its result, which has both directions of an undirected link.
    const copies = { rows: firstOverlay ? 1 : 2, lists: 1, graph: spec.directed === false ? 4 : 3 };
    await checkOverlayFits(spec.topology, nodes, view, copies);
    overlay = await firstOverlay?.(spec.topology, nodes, seed, view, onRound);
  }
  const topology = topologyOf({ seed, onRound, overlay });
  const latency = latencyOf(spec, reader, topology.part, firstSeed);
  const zones = zonesOf(reader, topology.part.nodes);
  const sameForAllSeeds = { latency: latency.part, zones };
  // The selection says how nodes choose their peers. It is undefined if they choose uniformly.
  const selection = selectionOf(spec, { ...sameForAllSeeds, topology: topology.part }, seed, field);
  const network: Network = {
    topology: topology.part,
    latency: latency.part,
    lossRatio,
    ...(zones === undefined ? {} : { zones }),
    ...(selection === undefined ? {} : { selection: selection.part }),
    description: {
      topology: spec.topology,
      ...fixedSeed,
      ...topology.description,
      latency: spec.latency,
      ...latency.description,
      lossRatio,
      ...zones,
      ...(reader.choice("committee") === "together" && { committee: "together" }),
      ...selection?.description,
    },
    // Only a graph from a file has `given`: the `names` of its nodes, and `notes` on how it was read.
    ...topology.given,
    // Nodes in cities are numbered along a Hilbert curve, so that close ids are close on the map.
    order: spec.latency === "cities" ? "hilbert" : "id",
    ...latency.cities,
  };
  const graphOfSeed = (trialSeed: number): Graph => {
    const graph = { topology: topologyOf({ seed: trialSeed }).part };
    const trialSelection = selectionOf(spec, { ...sameForAllSeeds, ...graph }, trialSeed);
    return trialSelection === undefined ? graph : { ...graph, selection: trialSelection.part };
  };
  return { network, graphOfSeed };
}

interface GraphOptions {
  readonly seed: number;
  readonly onRound?: OnRound | undefined;
  /** The overlay of this seed, if it is built already. */
  readonly overlay?: BuiltOverlay | undefined;
}

/** Reads the file or loads the code that the topology needs, and returns a function that builds it for a seed. */
async function topologyBuilder(
  spec: NetworkSpec,
  reader: Reader,
  nodes: number,
): Promise<(options: GraphOptions) => Described<Topology>> {
  const { topology } = spec;
  if (topology === "file") {
    const fromFile = await topologyOfFile(spec, reader);
    return () => fromFile;
  }
  checkNumber("nodes", nodes, NODES_RANGE);
  if (topology === "complete")
    return () => ({ part: { kind: "complete", nodes }, description: {} });
  if (isOverlay(topology)) return overlayBuilder(spec, topology, reader, nodes);
  return ({ seed }) => {
    const { part: csr, description } = generateGraph(topology, spec, reader, nodes, seed);
    const edges = csr.targets.length / 2;
    return describedGraph(csr, { ...description, edges }, components(csr));
  };
}

type OverlayTopology = (typeof OVERLAY_TOPOLOGIES)[number];
export function isOverlay(name: TopologyName): name is OverlayTopology {
  return (OVERLAY_TOPOLOGIES as readonly string[]).includes(name);
}

/** The maximum size of HyParView's active view; see src/library/views/options.ts. */
const ACTIVE_MAX = 32;

/** The builder of a peer-sampling overlay. Its graph links each node to the peers in that node's view. */
async function overlayBuilder(
  spec: NetworkSpec,
  name: OverlayTopology,
  reader: Reader,
  nodes: number,
): Promise<(options: GraphOptions) => Described<Topology>> {
  const { buildOverlay } = await import("../../library/views/overlay.js");
  const degree = viewSizeOf(spec, reader, nodes);
  return ({ seed, onRound, overlay = buildOverlay(name, nodes, seed, degree, onRound) }) =>
    topologyOfOverlay(spec, reader, overlay, degree);
}

/** Undefined for SCAMP, which sizes its views itself. */
function viewSizeOf(spec: NetworkSpec, reader: Reader, nodes: number): number | undefined {
  const degreeMax = spec.topology === "hyparview" ? Math.min(ACTIVE_MAX, nodes - 1) : nodes - 1;
  return spec.topology === "scamp" ? undefined : degreeOf(spec, reader, nodes, degreeMax);
}

/**
 * Converts an overlay to a topology. `live` is set if the overlay can keep changing its views during a trial. The user
 * can turn that off with `frozen`.
 */
function topologyOfOverlay(
  spec: NetworkSpec,
  reader: Reader,
  { offsets, targets, live }: BuiltOverlay,
  degree: number | undefined,
): Described<Topology> {
  const nodes = offsets.length - 1;
  const { frozen = false, directed = true } = spec;
  const viewsChange = live !== undefined && !frozen;
  if (viewsChange && !directed) {
    throw new InputError(
      `${reader.field("directed")} can only be false with fixed views: set ${reader.field("frozen")} to true`,
    );
  }
  // `buildCsr` takes a list of edges, each from `sources[i]` to `targets[i]`.
  const sources = new Uint32Array(targets.length);
  for (let node = 0; node < nodes; node++) sources.fill(node, offsets[node], offsets[node + 1]);
  const csr = buildCsr({ nodes, sources, targets }, { symmetric: !directed });
  const viewSettings = degree === undefined ? {} : { degree, frozen };
  const edges = csr.targets.length / (directed ? 1 : 2);
  const { part, description } = describedGraph(
    csr,
    { ...viewSettings, directed, edges },
    components(csr),
  );
  if (!viewsChange) return { part, description };
  return { part: { kind: "graph", nodes, csr, views: live }, description };
}

async function topologyOfFile(spec: NetworkSpec, reader: Reader): Promise<Described<Topology>> {
  if (spec.file === undefined) {
    throw new InputError(
      `${reader.field("file")} must name an edge list when the topology is "file"`,
    );
  }
  const directed = spec.directed ?? false;
  const list = await readEdgeList(spec.file, { directed, latency: spec.latency === "edge" });
  // `notes` are sentences about the assumptions that were made in reading the file.
  const { edges, notes, parts, largestComponent } = list;
  const description = {
    file: basename(spec.file),
    directed,
    edges,
    ...(notes.length === 0 ? {} : { read: notes.join("; ") }),
  };
  return {
    ...describedGraph(list.csr, description, { parts, largestComponent }),
    given: { names: list.ids, notes },
  };
}

/** Wraps a graph as a topology, and adds its mean degree and connectivity to the description. */
function describedGraph(
  csr: Csr,
  description: Network["description"],
  { parts: componentCount, largestComponent }: Components,
): Described<Topology> {
  const nodes = csr.offsets.length - 1;
  const meanNeighbours = Number((csr.targets.length / nodes).toPrecision(4));
  // In a directed graph, a single component need not mean that each node can reach all others.
  const isConnected = componentCount === 1 && description["directed"] !== true;
  return {
    part: { kind: "graph", nodes, csr, isConnected },
    description: { ...description, largestComponent, parts: componentCount, meanNeighbours },
  };
}

/**
 * Generates an undirected graph, after checking that it fits in memory. `degree` is the number of edges that each node
 * adds, and each edge takes two entries of the Csr.
 */
function generateGraph(
  topology: Exclude<TopologyName, "complete" | "file" | OverlayTopology>,
  spec: NetworkSpec,
  reader: Reader,
  nodes: number,
  seed: number,
): Described<Csr> {
  switch (topology) {
    case "k-out": {
      const degree = degreeOf(spec, reader, nodes, nodes - 1);
      checkBudget(csrBytes(nodes, 2 * nodes * degree), nodes);
      return { part: kOut(nodes, degree, seed), description: { degree } };
    }
    case "ring": {
      const degree = degreeOf(spec, reader, nodes, Math.floor(nodes / 2));
      checkBudget(csrBytes(nodes, 2 * nodes * degree), nodes);
      return { part: ring(nodes, degree), description: { degree } };
    }
    case "small-world": {
      const degreeMax = Math.floor((nodes - 1) / 2);
      const degree = degreeOf(spec, reader, nodes, degreeMax);
      const rewire = reader.number("rewire");
      checkBudget(csrBytes(nodes, 2 * nodes * degree), nodes);
      return { part: smallWorld(nodes, degree, rewire, seed), description: { degree, rewire } };
    }
    case "scale-free": {
      const degree = degreeOf(spec, reader, nodes, nodes - 1);
      checkBudget(csrBytes(nodes, 2 * scaleFreeEdges(nodes, degree)), nodes);
      return { part: scaleFree(nodes, degree, seed), description: { degree } };
    }
    case "grid": {
      const torus = spec.torus ?? true;
      checkBudget(csrBytes(nodes, 4 * nodes), nodes);
      return { part: grid(nodes, { torus }), description: { torus } };
    }
    case "reachable": {
      const degree = degreeOf(spec, reader, nodes, Math.floor((nodes - 1) / 2));
      // Only some nodes accept connections, and the setting "reachable" is their share. There must be at least
      // 2 * degree + 1 of them, so that each node finds enough peers.
      const reachableMin = Math.min(nodes, 2 * degree + 1);
      const reachable = Math.max(reachableMin, Math.round(reader.number("reachable") * nodes));
      checkBudget(csrBytes(nodes, 2 * nodes * degree), nodes);
      return {
        part: reachableOverlay(nodes, degree, reachable, seed),
        description: { degree, reachable: Number((reachable / nodes).toPrecision(4)) },
      };
    }
  }
}

/** Validates the user's degree. Without one, returns the default, capped at what a small network allows. */
function degreeOf(spec: NetworkSpec, reader: Reader, nodes: number, degreeMax: number): number {
  const settingMax = NETWORK.degree.range.max;
  const max = Math.min(settingMax, degreeMax);
  if (max < 1) {
    throw new InputError(
      `${reader.field("topology")} ${spec.topology} needs 3 nodes or more, got ${nodes}`,
    );
  }
  if (spec.degree === undefined) return Math.min(reader.number("degree"), max);
  return reader.number("degree", { max, unit: max < settingMax ? `at ${nodes} nodes` : "peers" });
}

function latencyOf(
  spec: NetworkSpec,
  reader: Reader,
  topology: Topology,
  firstSeed: number,
): Described<Latency> & { cities?: Pick<Network, "cityPlaces" | "cityDraw"> } {
  switch (spec.latency) {
    case "round":
      return { part: { kind: "round" }, description: {} };
    case "constant": {
      const latencyMs = reader.number("latencyMs");
      return { part: constantLatency(latencyMs), description: { latencyMs } };
    }
    case "uniform":
      return uniformOf(reader);
    case "lognormal":
      return logNormalOf(reader, reader.number("latencyMs"));
    case "pareto": {
      const latencyMs = reader.number("latencyMs", { min: PARETO_MS_MIN });
      return { part: paretoLatency(latencyMs), description: { latencyMs } };
    }
    case "exponential": {
      const latencyMs = reader.number("latencyMs");
      return { part: exponentialLatency(latencyMs), description: { latencyMs } };
    }
    case "zones":
      return zonesLatencyOf(reader);
    case "edge": {
      if (topology.kind === "graph" && topology.csr.latencyMs !== undefined) {
        return { part: { kind: "edge" }, description: {} };
      }
      const got = spec.file === undefined ? `topology ${spec.topology}` : shown(spec.file);
      throw new InputError(
        `${reader.field("latency")} "edge" requires an edge list with one-way latencies, got ${got}`,
      );
    }
    case "cities": {
      const citiesPreset = reader.choice("citiesPreset");
      const fixed =
        spec.citiesSeed === undefined ? {} : { citiesSeed: reader.number("citiesSeed") };
      const seed = fixed.citiesSeed ?? firstSeed;
      const placement = placesFromCities(topology.nodes, seed);
      return {
        part: distanceLatency(citiesPreset, placement.places),
        description: { citiesPreset, ...fixed },
        cities: { cityPlaces: inhabitedPlaces(placement), cityDraw: { seed, isPerTrial: false } },
      };
    }
  }
}

function uniformOf(reader: Reader): Described<Latency> {
  const minMs = reader.number("latencyMsMin");
  const maxMs = reader.number("latencyMsMax", { min: minMs });
  return {
    part: uniformLatency({ minMs, maxMs }),
    description: { latencyMsMin: minMs, latencyMsMax: maxMs },
  };
}

/**
 * One log-normal latency within a data centre, and one across data centres. They differ only in their median. Each is
 * stored as a table of quantiles, and a tail for the rare delays beyond the table.
 */
function zonesLatencyOf(reader: Reader): Described<Latency> {
  const latencyMs = reader.number("latencyMs");
  const latencyMsAcross = reader.number("latencyMsAcross");
  const dcs = reader.number("dcs");
  if (dcs < 2) {
    throw new InputError(
      `${reader.field("latency")} "zones" needs ${reader.field("dcs")} to be 2 or more, got ${dcs}`,
    );
  }
  const within = logNormalOf(reader, latencyMs);
  const across = logNormalOf(reader, latencyMsAcross);
  return {
    part: {
      kind: "zones",
      withinMs: within.part.quantilesMs,
      acrossMs: across.part.quantilesMs,
      tailsMs: [within.part.tailMs, across.part.tailMs],
    },
    description: { latencyMs, latencyMsAcross, latencySigma: reader.number("latencySigma") },
  };
}

function logNormalOf(reader: Reader, latencyMs: number): Described<Unbounded> {
  const sigma = reader.number("latencySigma");
  const part = logNormalLatency({ medianMs: latencyMs, sigma });
  const longest = part.quantilesMs.at(-1)!;
  if (longest > LATENCY_MS_MAX) {
    throw new InputError(
      `${reader.field("latencySigma")} must keep the longest delay within ${LATENCY_MS_MAX} ms, ` +
        `got ${Math.round(longest)} ms from median ${latencyMs} ms and sigma ${sigma}`,
    );
  }
  return { part, description: { latencyMs, latencySigma: sigma } };
}

/**
 * The data centres and racks; undefined if all nodes share one rack. A rack has at least one node. With `hosts` above
 * 1, each host counts as a rack, and `racks` is ignored, even if a preset sets it.
 */
function zonesOf(reader: Reader, nodes: number): Pick<Zones, "dcs" | "racks"> | undefined {
  const dcs = reader.number("dcs", { max: nodes });
  const racks = reader.number("racks", { max: Math.floor(nodes / dcs) });
  const hosts = reader.number("hosts", { max: nodes });
  if (hosts === 1) return dcs * racks === 1 ? undefined : { dcs, racks };
  if (hosts % dcs === 0) return { dcs, racks: hosts / dcs };
  throw new InputError(
    `${reader.field("hosts")} must be a multiple of the number of data centres (${dcs}), got ${hosts}`,
  );
}
