/**
 * Builds the peer selection rule from a user's settings. It validates the fields and builds the
 * tables that assembly/runtime/peers/selection.ts samples from. By default, selection is uniform.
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
      const { csr } = graphFor(reader, name, topology);
      const alpha = reader.number("alpha");
      return { part: weightedRule(csr, degrees(csr), alpha), description: { alpha } };
    }
    case "centrality":
      return byCentrality(reader, graphFor(reader, name, topology).csr, seed);
    case "zones":
      return byZones(reader, spec, completeFor(reader, name, topology), zones);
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
      return byDistance(reader, spec, completeFor(reader, name, topology));
  }
}

/** Checks that the topology is a graph with fixed neighbours, as this selection requires. */
function graphFor(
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

/**
 * Checks that the topology is complete, as this selection requires.
 * @returns the number of nodes
 */
function completeFor(reader: Reader, name: SelectionName, topology: Topology): number {
  if (topology.kind === "complete") return topology.nodes;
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
  const sources = reader.number("sources");
  const rule = weightedRule(csr, betweenness(csr, sources, seed), alpha);
  return { part: rule, description: { score, sources, alpha } };
}

/** Alias tables of all rows: a neighbour's weight is its score to the power alpha. */
function weightedRule(
  { offsets, targets }: Csr,
  scores: Float64Array,
  alpha: number,
): SelectionRule {
  const nodes = scores.length;
  checkBudget(8 * targets.length, nodes);
  const weights = scores.map((score) => score ** alpha);
  let degreeMax = 0;
  for (let node = 0; node < nodes; node++) {
    degreeMax = Math.max(degreeMax, offsets[node + 1]! - offsets[node]!);
  }
  const rows = new AliasRows(targets.length, degreeMax);
  for (let node = 0; node < nodes; node++) {
    const first = offsets[node]!;
    rows.build(first, offsets[node + 1]! - first, (index) => weights[targets[first + index]!]!);
  }
  return { kind: "weighted", table: rows.table };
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
  checkBudget(8 * nodes, nodes);
  const rows = new AliasRows(nodes - 1, nodes - 1);
  const weights = weightsByDistance(nodes, rho);
  const rowCount = nodes / rowNodes;
  // All nodes share one table. Entry `index` is the offset index + 1 to a peer, as steps right and down on the torus.
  // Its distance takes the shorter way round in each direction.
  rows.build(0, nodes - 1, (index) => {
    const right = (index + 1) % rowNodes;
    const down = (index + 1 - right) / rowNodes;
    return weights[Math.min(right, rowNodes - right) + Math.min(down, rowCount - down)]!;
  });
  const rule = { kind: "spatial", table: rows.table, rowNodes } as const;
  return { part: rule, description: { space, rho, ...(space === "ring" ? {} : { rowNodes }) } };
}

/** d^-rho by distance, up to the farthest on a ring. */
function weightsByDistance(nodes: number, rho: number): Float64Array {
  return Float64Array.from({ length: Math.floor(nodes / 2) + 2 }, (_, d) => Math.max(1, d) ** -rho);
}

/** Nodes in a row of the torus: the given width, or the width that makes the torus most nearly a square. */
function torusWidth(reader: Reader, spec: NetworkValues, nodes: number): number {
  if (spec.rowNodes !== undefined) {
    const rowNodes = reader.number("rowNodes", { max: nodes });
    if (nodes % rowNodes === 0) return rowNodes;
    throw new InputError(
      `${reader.field("rowNodes")} must divide ${nodes} nodes into rows, got ${rowNodes}`,
    );
  }
  let rows = Math.floor(Math.sqrt(nodes));
  while (nodes % rows !== 0) rows--;
  if (nodes / rows <= ASPECT_MAX * rows) return nodes / rows;
  throw new InputError(
    `${reader.field("space")} "torus" requires a node count that forms a nearly square grid, such as 100 x 100, got ${nodes}`,
  );
}
