/**
 * Builds the peer selection rule from a user's settings. It validates the fields and builds the
 * tables that assembly/runtime/peers/selection.ts samples from. By default, selection is uniform.
 *
 * Weighted rules use alias tables (Walker 1977), which allow a weighted random choice in constant time. `AliasRows`
 * builds one or more of them in a single array. A `Csr` is a graph in compressed sparse rows: all lists of neighbours,
 * one after the other.
 */
import { InputError } from "../../shared/errors.js";
import { checkBudget } from "../../shared/memory/layout.js";
import { fieldIn, SettingsReader } from "../settings/read.js";
import { choicesOf } from "../settings/setting.js";
import { NETWORK, type NetworkValues } from "../settings/table.js";
import { AliasRows } from "./alias-rows.js";
import { betweenness, coreness, degrees, pagerank } from "./centrality.js";
import type {
  Csr,
  Latency,
  Network,
  Selection,
  SelectionRule,
  Topology,
  Zones,
} from "./network.js";

export const SELECTION_NAMES = choicesOf(NETWORK.selection);
type SelectionName = (typeof SELECTION_NAMES)[number];

export type Reader = SettingsReader<typeof NETWORK>;

/** A part of a network, and its description for the record. */
export interface Described<T> {
  readonly part: T;
  readonly description: Network["description"];
  /** Only for a topology from a file: its node names, and the assumptions made in reading it. */
  readonly given?: Pick<Network, "names" | "notes">;
}

/** The maximum aspect ratio of a torus whose width is chosen automatically. */
const ASPECT_MAX = 16;
/** An alias table has two 32-bit numbers for each item that can be chosen. */
const ALIAS_ITEM_BYTES = 8;

/** The parts of a network that a selection needs. */
export interface SelectionInput {
  readonly topology: Topology;
  readonly latency: Latency;
  readonly zones: Zones | undefined;
}

/**
 * The selection of `spec`; the same arguments give the same bytes.
 * @returns undefined where peers are uniform
 * @throws InputError "network.FIELD must be …, got …"
 */
export function selectionOf(
  spec: NetworkValues,
  input: SelectionInput,
  seed: number,
  field = fieldIn("network"),
): Described<Selection> | undefined {
  const reader = new SettingsReader(NETWORK, spec, field);
  reader.refuseUnused();
  const name = reader.choice("selection");
  if (name === "uniform") return undefined;
  // After this many rounds, selection becomes uniform. 0 means never.
  const rounds = reader.number("directedRounds");
  const { part: rule, description } = ruleOf(reader, spec, name, input, seed);
  const roundsDescription = rounds === 0 ? {} : { directedRounds: rounds };
  return {
    part: { rule, directedRounds: rounds },
    description: { selection: name, ...description, ...roundsDescription },
  };
}

function ruleOf(
  reader: Reader,
  spec: NetworkValues,
  name: Exclude<SelectionName, "uniform">,
  { topology, latency, zones }: SelectionInput,
  seed: number,
): Described<SelectionRule> {
  switch (name) {
    case "degree": {
      const { csr } = requireFixedGraph(reader, name, topology);
      const alpha = reader.number("alpha");
      return { part: weightedRule(csr, degrees(csr), alpha), description: { alpha } };
    }
    case "centrality":
      return byCentrality(reader, requireFixedGraph(reader, name, topology).csr, seed);
    case "zones":
      requireComplete(reader, name, topology);
      return byZones(reader, spec, topology.nodes, zones);
    case "nearest": {
      if (latency.kind !== "edge" && latency.kind !== "distance") {
        throw new InputError(
          `${reader.field("selection")} "nearest" requires per-pair latencies: set ${reader.field("latency")} to ` +
            '"cities" or "edge"',
        );
      }
      const candidates = reader.number("candidates");
      return { part: { kind: "nearest", candidates }, description: { candidates } };
    }
    case "spatial":
      requireComplete(reader, name, topology);
      return byDistance(reader, spec, topology.nodes);
  }
}

/** Checks that the topology is a graph with fixed neighbours. A graph with `views` changes during a trial. */
function requireFixedGraph(
  reader: Reader,
  name: SelectionName,
  topology: Topology,
): Topology & { readonly kind: "graph" } {
  if (topology.kind === "graph" && topology.views !== undefined) {
    throw new InputError(
      `${reader.field("selection")} "${name}" needs fixed neighbours: set ${reader.field("frozen")} to true`,
    );
  }
  if (topology.kind === "graph") return topology;
  throw new InputError(
    `${reader.field("selection")} "${name}" needs neighbours to choose from, but the topology is "complete"`,
  );
}

/** Checks that every node can choose any other node. */
function requireComplete(reader: Reader, name: SelectionName, topology: Topology): void {
  if (topology.kind === "complete") return;
  throw new InputError(
    `${reader.field("selection")} "${name}" needs the topology "complete", got a graph`,
  );
}

function byCentrality(reader: Reader, csr: Csr, seed: number): Described<SelectionRule> {
  const score = reader.choice("score");
  const alpha = reader.number("alpha");
  if (score !== "betweenness") {
    const scores = score === "coreness" ? coreness(csr) : pagerank(csr);
    return { part: weightedRule(csr, scores, alpha), description: { score, alpha } };
  }
  // Betweenness is estimated from the shortest paths of this many source nodes.
  const sources = reader.number("sources");
  const rule = weightedRule(csr, betweenness(csr, sources, seed), alpha);
  return { part: rule, description: { score, sources, alpha } };
}

/**
 * The rule that picks a neighbour with weight score^alpha. Each node gets an alias table of its neighbours, which are
 * targets[offsets[node] .. offsets[node + 1]).
 */
function weightedRule(
  { offsets, targets }: Csr,
  scores: Float64Array,
  alpha: number,
): SelectionRule {
  const nodes = scores.length;
  checkBudget(ALIAS_ITEM_BYTES * targets.length, nodes);
  const weights = scores.map((score) => score ** alpha);
  let degreeMax = 0;
  for (let node = 0; node < nodes; node++) {
    degreeMax = Math.max(degreeMax, offsets[node + 1]! - offsets[node]!);
  }
  const aliases = new AliasRows(targets.length, degreeMax);
  for (let node = 0; node < nodes; node++) {
    const first = offsets[node]!;
    const degree = offsets[node + 1]! - first;
    aliases.build(first, degree, (index) => weights[targets[first + index]!]!);
  }
  return { kind: "weighted", table: aliases.table };
}

/** The rule that picks given shares of a node's peers outside its data centre and outside its rack. */
function byZones(
  reader: Reader,
  spec: NetworkValues,
  nodes: number,
  zones: Zones | undefined,
): Described<SelectionRule> {
  if (zones === undefined) {
    throw new InputError(
      `${reader.field("selection")} "zones" needs ${reader.field("dcs")} or ${reader.field("racks")} above 1`,
    );
  }
  const shareOutside = (setting: "outsideDc" | "outsideRack", zoneCount: number): number => {
    if (zoneCount > 1) return reader.number(setting);
    if (spec[setting] !== undefined) {
      const what = setting === "outsideDc" ? "data centre" : "rack";
      throw new InputError(`${reader.field(setting)} has no effect with one ${what}: leave it out`);
    }
    return 0;
  };
  const outsideDc = shareOutside("outsideDc", Math.min(zones.dcs, nodes));
  const outsideRack = shareOutside("outsideRack", zones.racks);
  const rule = { kind: "zones", outsideDc, outsideRack } as const;
  const description = {
    ...(zones.dcs === 1 ? {} : { outsideDc }),
    ...(zones.racks === 1 ? {} : { outsideRack }),
  };
  return { part: rule, description };
}

/** The rule that picks a peer at distance d on a ring or torus with weight d^-rho. */
function byDistance(reader: Reader, spec: NetworkValues, nodes: number): Described<SelectionRule> {
  const space = reader.choice("space");
  const rho = reader.number("rho");
  const rowNodes = space === "ring" ? nodes : torusWidth(reader, spec, nodes);
  checkBudget(ALIAS_ITEM_BYTES * nodes, nodes);
  const peers = nodes - 1;
  const aliases = new AliasRows(peers, peers);
  const weights = weightsByDistance(nodes, rho);
  const rowCount = nodes / rowNodes;
  // A torus looks the same from every node, and a ring is a torus with one row. So all nodes share one table, whose
  // items are the offsets from a node to its peers. With rows of 10, offset 23 is 3 steps right and 2 steps down.
  aliases.build(0, peers, (index) => {
    const offset = index + 1; // Offset 0 would be the node itself.
    const right = offset % rowNodes;
    const down = (offset - right) / rowNodes;
    // Take the shorter way round in each direction.
    const distance = Math.min(right, rowNodes - right) + Math.min(down, rowCount - down);
    return weights[distance]!;
  });
  const rule = { kind: "spatial", table: aliases.table, rowNodes } as const;
  return { part: rule, description: { space, rho, ...(space === "ring" ? {} : { rowNodes }) } };
}

/** The weight d^-rho of each distance d. No peer is at distance 0, whose entry is 1 only to keep it finite. */
function weightsByDistance(nodes: number, rho: number): Float64Array {
  // No peer on a ring or torus is more than nodes / 2 steps away.
  const distanceBound = Math.floor(nodes / 2) + 1;
  return Float64Array.from({ length: distanceBound + 1 }, (_, d) => Math.max(1, d) ** -rho);
}

/** Nodes in a row of the torus: the given width, or the width that makes the torus most nearly a square. */
function torusWidth(reader: Reader, spec: NetworkValues, nodes: number): number {
  if (spec.rowNodes !== undefined) {
    const rowNodes = reader.number("rowNodes", { max: nodes });
    if (nodes % rowNodes === 0) return rowNodes;
    throw new InputError(
      `${reader.field("rowNodes")} must be a divisor of the number of nodes (${nodes}), got ${rowNodes}`,
    );
  }
  let rows = Math.floor(Math.sqrt(nodes));
  while (nodes % rows !== 0) rows--;
  if (nodes / rows <= ASPECT_MAX * rows) return nodes / rows;
  throw new InputError(
    `${reader.field("space")} "torus" requires a node count that forms a nearly square grid, such as 100 x 100, got ${nodes}`,
  );
}
