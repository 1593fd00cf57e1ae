/**
 * Sizes of BitTorrent's messages. Lookups in a DHT: over full tables that do not change, by the rule of Kademlia, and in young networks, whose tables
 * have only nodes that asked or answered, as the npm package bittorrent-dht has them.
 */
import { pexBytes } from "../../src/protocols/bt-pex/steps/sizes.js";
import kadDht from "../../src/protocols/kad-dht/protocol.js";
import { PRESETS } from "../../src/simulator/scenario/presets.js";
import { completeGraph, inlineExecutor } from "../inline-trial.js";
import { oneOf } from "./settings.js";
import {
  exactly,
  meanOf,
  type Effort,
  type Estimate,
  type Outcome,
  type Parameters,
  type PublishedSource,
} from "./source.js";
import { sum } from "../../src/shared/statistics/sum.js";

type Series = Readonly<Record<string, readonly number[]>>;
type Given = Readonly<Record<string, number>>;

const TRIALS: Readonly<Record<Effort, number>> = { quick: 4, normal: 8, full: 16 };
const LOOKUPS: Readonly<Record<Effort, number>> = { quick: 1500, normal: 4000, full: 10_000 };
const MILLION = 1e6;
const HEADER_BYTES = 28;
const LATENCY_MS = 10;
/** In the measured networks 20 nodes joined at a time, each in about this many ms at this latency. */
const JOIN_MS = 100;
const JOINING = 20;

/** Measures of some trials, each from its own seed. */
async function runTrial(nodes: number, parameters: Given, trials: number): Promise<Series[]> {
  const defaults = Object.entries(kadDht.parameters).map(([name, spec]) => [name, spec.default]);
  const all = { ...(Object.fromEntries(defaults) as Given), ...parameters };
  const executor = await inlineExecutor("wasm", {
    protocol: "kad-dht",
    nodes,
    parameters,
    maxRounds: kadDht.length!(all),
    network: { ...completeGraph(nodes), latency: { kind: "constant", ms: LATENCY_MS } },
    clock: { kind: "event", tickMs: 5, periodTicks: 12_000, timer: "periodic" },
  });
  return Array.from({ length: trials }, (_, seed) => executor.runTrial(1 + seed).series.measures);
}
const lastOf = (trials: readonly Series[], name: string): Estimate =>
  meanOf(trials.map((series) => series[name]!.at(-1)!));

/** Lookups over full tables. Tables that are generated on demand are the same. */
const staticTrials = new Map<string, Promise<Series[]>>();
function overStaticTables(nodes: number, rules: Given, effort: Effort): Promise<Series[]> {
  const key = JSON.stringify([nodes, rules, effort]);
  const trials = nodes < MILLION ? TRIALS[effort] : TRIALS[effort] / 2;
  const parameters = { ...rules, tables: 1, lookups: LOOKUPS[effort], interval: 1 };
  return staticTrials.getOrInsertComputed(key, () => runTrial(nodes, parameters, trials));
}

async function measureStatic(parameters: Parameters, effort: Effort): Promise<Outcome> {
  const { K, alpha, from_nodes: from } = parameters;
  const rules = { k: Number(K), alpha: Number(alpha) };
  if (from !== undefined) {
    const ends = [Number(from), Number(parameters.to_nodes)];
    const [few, many] = await Promise.all(
      ends.map(async (size) => lastOf(await overStaticTables(size, rules, effort), "hops")),
    );
    const doublings = Math.log2(ends[1]! / ends[0]!);
    const value = (many!.value - few!.value) / doublings;
    const standardError = Math.hypot(many!.standardError, few!.standardError) / doublings;
    return { measures: { hops_per_doubling: { value, standardError, runs: many!.runs } } };
  }
  const trials = await overStaticTables(Number(parameters.nodes), rules, effort);
  if (oneOf(parameters, "figure", ["hops"]) === "hops") {
    const shares = [3, 4, 5].map((hops): [string, Estimate] => [
      `share_with_${hops}_hops`,
      lastOf(trials, `hops${hops}Share`),
    ]);
    return { measures: Object.fromEntries(shares) };
  }
  return {
    measures: {
      hops_mean: lastOf(trials, "hops"),
      queries_mean: lastOf(trials, "queries"),
      rounds_mean: lastOf(trials, "roundsPerLookup"),
      success: lastOf(trials, "success"),
    },
  };
}

/** Mean of a measure over the lookups that finished after the first `earlier`. */
function laterMean(series: Series, name: string, earlier: number): number {
  const finished = series.lookupsEnded!;
  const step = earlier === 0 ? 0 : finished.findIndex((count) => count >= earlier);
  const before = finished[step]!;
  const all = finished.at(-1)!;
  const sumBefore = before === 0 ? 0 : before * series[name]![step]!;
  return (all * series[name]!.at(-1)! - sumBefore) / (all - before);
}

/** All nodes join, 20 at a time. Then some look up random ids. */
async function measureYoung(parameters: Parameters, effort: Effort): Promise<Outcome> {
  const { nodes: size = 200, K = 8, alpha = 3, lookups = 400 } = parameters;
  const nodes = Number(size);
  const earlier = Number(parameters.earlier_lookups_per_node ?? 0) * nodes;
  const joinMs = (nodes * JOIN_MS) / JOINING;
  const trials = await runTrial(
    nodes,
    {
      k: Number(K),
      alpha: Number(alpha),
      rounds: 0,
      upkeep: 0,
      timeoutMs: 300,
      start: 1,
      joinMs,
      after: joinMs + 1000,
      lookups: earlier + Number(lookups),
      interval: 5,
    },
    TRIALS[effort] / 2,
  );
  if (oneOf(parameters, "message", ["find_node"]) !== undefined) {
    const bytes = lastOf(trials, "bytesFindNode");
    const count = lastOf(trials, "messagesFindNode");
    const value = bytes.value / count.value - HEADER_BYTES;
    return { measures: { query_bytes: { value, standardError: 0, runs: count.runs } } };
  }
  const later = (name: string): Estimate =>
    meanOf(trials.map((series) => laterMean(series, name, earlier)));
  return {
    measures: {
      hops_mean: later("hops"),
      queries_mean: later("queries"),
      nearest_found: later("success"),
      table_entries_mean: lastOf(trials, "contacts"),
    },
  };
}

/** About 7000 IPFS servers, looked up by the rule of its clients. */
async function measureDeployed(_: Parameters, effort: Effort): Promise<Outcome> {
  const { parameters } = PRESETS.ipfs!;
  const rules = Object.entries(parameters ?? {}).filter(([, value]) => typeof value === "number");
  const trials = await overStaticTables(7000, Object.fromEntries(rules) as Given, effort);
  const shares = trials.map((series) =>
    sum([1, 2, 3], (hops) => series[`hops${hops}Share`]!.at(-1)!),
  );
  return { measures: { share_found_within_3_hops: meanOf(shares) } };
}

/** Sizes without headers: of the exchange of peers by its function, of a lookup's messages as they were sent. */
async function measureSizes(given: Parameters): Promise<Outcome> {
  if (oneOf(given, "message", ["find_node"]) === undefined) {
    oneOf(given, "ip", [4]);
    const bytes = pexBytes(Number(given.added), Number(given.dropped));
    return { measures: { pex_message_bytes: exactly(bytes) } };
  }
  const [series] = await runTrial(1000, { tables: 1, lookups: 100 }, 1);
  const sizeOf = (kind: string): Estimate =>
    exactly(series![`bytes${kind}`]!.at(-1)! / series![`messages${kind}`]!.at(-1)! - HEADER_BYTES);
  return { measures: { query_bytes: sizeOf("FindNode"), reply_8_nodes_bytes: sizeOf("Nodes") } };
}

export const dhtFigures: readonly PublishedSource[] = [
  { id: "kademlia-static-tables", measure: measureStatic },
  { id: "bittorrent-dht-loopback", measure: measureYoung },
  { id: "bittorrent-messages-pex", measure: measureSizes },
  { id: "dht-measurements", measure: measureDeployed },
];
