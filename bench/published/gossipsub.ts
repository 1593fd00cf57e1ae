/** gossipsub: real nodes in JavaScript on one machine, measured for this project; a simulation of nim-libp2p. */
import { seededStream } from "../../src/shared/seeded.js";
import { readersOf, valuesOf } from "../../src/simulator/engine/memory/node-state.js";
import type { TrialResult } from "../../src/simulator/engine/trial-run.js";
import { findProtocol } from "../../src/protocols/registry.js";
import { buildNetwork, type NetworkSpec } from "../../src/simulator/network/build.js";
import { buildCsr } from "../../src/simulator/network/csr.js";
import { buildEnvironment } from "../../src/simulator/network/environment.js";
import type { Network } from "../../src/simulator/network/network.js";
import { inlineExecutor, type InlineExecutor } from "../inline-trial.js";
import { chosen, oneOf } from "./settings.js";
import { exactly, meanOf } from "./source.js";
import type { Effort, Estimate, Outcome, Parameters, PublishedSource } from "./source.js";

const LOOPBACK_MS = 2;
/**
 * Rules of @libp2p/gossipsub: it grafts new links; it sends no copy to a peer that sent one while the first copy was
 * checked; ids have 32 bytes.
 */
const JS = { graftAtOnce: 1, keepHigh: 1, skipSenders: 1, idBytes: 32, version: 2 };
/** A size that no message reaches. */
const NEVER_BYTES = 10_485_760;

async function loopback(given: Parameters, effort: Effort): Promise<Outcome> {
  const nodes = Number(given.nodes);
  // Each node dials this many others, and no pair has two links.
  const links = {
    topology: "small-world",
    rewire: 1,
    degree: Number(given.links_dialled),
  } as const;
  const heartbeat = Number(given.heartbeat_s) * 1000;
  const parameters = {
    ...JS,
    items: Number(given.messages),
    interval: 600,
    heartbeat,
    d: Number(given.D),
    dLow: Number(given.D_low),
    dHigh: Number(given.D_high),
    floodPublish: Number(given.flood_publish),
    messageBytes: Number(given.message_bytes),
    checkMs: Number(given.validation_s) * 1000,
    dontWantFrom: Number(given.idontwant_from_bytes ?? NEVER_BYTES),
  };
  const clock = { kind: "event", tickMs: 1, periodTicks: heartbeat, timer: "periodic" } as const;
  const runs = { quick: 10, normal: 30, full: 300 }[effort];
  const results: TrialResult["series"][] = [];
  for (let seed = 1; seed <= runs; seed++) {
    // Each run has its own links, as the real ones had.
    const network = await buildNetwork(
      { ...links, lossRatio: 0, latency: "constant", latencyMs: LOOPBACK_MS },
      nodes,
      seed,
    );
    const options = { protocol: "gossipsub", nodes, network, clock, parameters, maxRounds: 500 };
    results.push((await inlineExecutor("wasm", options)).runTrial(seed).series);
  }
  const mean = (name: string) => meanOf(results.map(({ measures }) => measures[name]!.at(-1)!));
  const delivered = results.map(({ informed }) => informed.at(-1)! / nodes);
  return {
    measures: {
      mesh_degree_mean: mean("meshDegree"),
      copies_per_delivery: mean("copiesPerDelivery"),
      delivered: exactly(Math.min(...delivered.map((share) => Number(share.toFixed(9))))),
      share_hop_1: mean("hop1Share"),
      share_hop_2: mean("hop2Share"),
      share_hop_3: mean("hop3Share"),
      share_hop_4: mean("hop4Share"),
      share_hop_5: mean("hop5Share"),
    },
  };
}

interface Mesh {
  readonly nodes: number;
  /** The number of peers that a node dials. The same number dial it. */
  readonly dials: number;
  /** The time to dial one peer, in a new network. A node dials its peers one after the other. */
  readonly dialMs?: number;
  readonly latency: Pick<NetworkSpec, "latency"> & Partial<NetworkSpec>;
  /** Adds the rates of the links, and may change the links. */
  readonly adapted: (network: Network) => Network;
  readonly heartbeatMs: number;
  readonly parameters: Readonly<Record<string, number>>;
}
interface Spread {
  /** Duplicates per node, besides the one copy that it needs. */
  readonly duplicates: Estimate;
  /** For each run: the duplicates of each listener. */
  readonly listened: readonly (readonly number[])[];
  /** The duplicates of a listener that came from outside its mesh. */
  readonly asked: Estimate;
  /** IWANT per node. */
  readonly requests: Estimate;
  readonly bytes: Estimate;
  /** Seconds from the first copy of the message until a share of the nodes has it. */
  readonly secondsTo: (share: number) => Estimate;
}

/** One message in a mesh that has settled. */
async function spreadOf(mesh: Mesh, runs: number): Promise<Spread> {
  const { nodes, dials, dialMs = 0, latency, adapted, heartbeatMs, parameters } = mesh;
  const connectMs = dials * dialMs;
  const settle = Math.ceil(connectMs / heartbeatMs) + SETTLE_BEATS;
  const spec = { topology: "k-out", degree: dials, lossRatio: 0, ...latency } as const;
  const executor = await inlineExecutor("wasm", {
    protocol: "gossipsub",
    nodes,
    network: adapted(await buildNetwork(spec, nodes, 1)),
    clock: { kind: "event", tickMs: 1, periodTicks: heartbeatMs, timer: "periodic" },
    parameters: { ...parameters, heartbeat: heartbeatMs, connectMs, settle },
    maxRounds: 100,
  });
  const results = Array.from({ length: runs }, (_, index) => ({
    ...executor.runTrial(index + 1),
    listened: duplicatesAtListeners(executor, parameters["listenerEvery"] ?? 0),
  }));
  const last = (name: string) => results.map(({ series }) => series.measures[name]!.at(-1)!);
  return {
    duplicates: meanOf(last("copiesPerDelivery").map((copies) => copies - 1)),
    listened: results.map(({ listened }) => listened),
    asked: meanOf(last("listenerAsked")),
    requests: meanOf(last("messagesIwant")),
    bytes: meanOf(last("bytesMessage")),
    secondsTo: (share) =>
      meanOf(
        results.map(({ spread: { ticks, informed } }) => {
          const at = ticks[informed.findIndex((count) => count >= share * nodes - 1e-9)]!;
          return (at - settle * heartbeatMs) / 1000;
        }),
      ),
  };
}
/** Heartbeats after the last link has come up. */
const SETTLE_BEATS = 12;

/** Reads the state after a trial with one message. A listener that is its author may have no copy. */
function duplicatesAtListeners({ plan, memory }: InlineExecutor, every: number): number[] {
  const { model } = findProtocol("gossipsub")!;
  const values = (name: string) => valuesOf(plan.fields[name]!, memory.buffer);
  const length = every === 0 ? 0 : Math.ceil(plan.nodes / every);
  return Array.from({ length }, (_, index) => readersOf(model, plan, index * every, values))
    .map(({ member }) => member("copies") - 1)
    .filter((duplicates) => duplicates >= 0);
}

/** The figures that ProbeLab gives for its listener. */
function listenerMeasures({ listened, asked }: Spread): Record<string, Estimate> {
  const each = (of: (counts: readonly number[]) => number): Estimate => meanOf(listened.map(of));
  return {
    mean_duplicates: each((counts) => meanOf(counts).value),
    duplicates_after_iwant: asked,
    median_duplicates: each((counts) => counts.toSorted((a, b) => a - b)[counts.length >>> 1]!),
    share_without_duplicates: each(
      (counts) => meanOf(counts.map((one) => Number(one === 0))).value,
    ),
  };
}

/**
 * ProbeLab counts at one node of Hermes, which checks no block (probe-lab/hermes registers no validator for Ethereum's
 * topics, June 2024 and June 2025). Its uplink is not published: 1 Gbit/s is assumed. One listener in 50 nodes gives
 * enough of them, and hardly changes the others.
 */
const LISTENER = { every: 50, uplinkKbps: 1_000_000 };

/** Each listener dials further nodes, until it has about this many peers. */
function withListenerPeers(network: Network, peers: number): Network {
  if (network.topology.kind !== "graph") throw new Error("hearsay bug: a mesh needs links");
  const { csr, nodes } = network.topology;
  const stream = seededStream(1, 0);
  const sources: number[] = [];
  const targets: number[] = [];
  for (let node = 0; node < nodes; node++) {
    const first = csr.offsets[node]!;
    const end = csr.offsets[node + 1]!;
    for (let edge = first; edge < end; edge++) {
      if ((csr.callers![edge >> 3]! & (1 << (edge & 7))) === 0) targets.push(csr.targets[edge]!);
    }
    const further = node % LISTENER.every === 0 ? peers - (end - first) : 0;
    for (let dial = 0; dial < further; dial++) targets.push(stream.below(nodes));
    while (sources.length < targets.length) sources.push(node);
  }
  const edges = { nodes, sources: Uint32Array.from(sources), targets: Uint32Array.from(targets) };
  return {
    ...network,
    topology: { ...network.topology, csr: buildCsr(edges, { symmetric: true }) },
  };
}

/** Blocks with the settings of the preset ethereum-consensus. */
async function beaconBlocks(given: Parameters, effort: Effort): Promise<Outcome> {
  const mesh = { d: Number(given.D ?? 8), dLow: 6, dHigh: 12, skipSenders: 1, floodPublish: 0 };
  // The preset's time to check a block and its uplink are chosen so that 95 % of the nodes have the block after 0.8 s.
  const blocks = { messageBytes: 100_000, checkMs: Number(given.check_ms ?? 50) };
  const isOff = oneOf(given, "idontwant", [false, "about 95 % of nodes"]) === false;
  const version = isOff ? { version: 1 } : { version: 2, adoption: 0.95 };
  const place = { nodes: 5000, zones: undefined, clock: "event" } as const;
  const isListener = oneOf(given, "counted_at", ["a listener", "full nodes"]) === "a listener";
  const nodeRates = Array.from({ length: LISTENER.every }, (_, node) => ({
    uplinkKbps: isListener && node === 0 ? LISTENER.uplinkKbps : 100_000,
  }));
  const { environment } = buildEnvironment({ nodeRates }, place);
  const spread = await spreadOf(
    {
      nodes: place.nodes,
      dials: 25,
      latency: { latency: "lognormal", latencyMs: 60, latencySigma: 0.6 },
      adapted: (network) => ({
        ...(isListener ? withListenerPeers(network, Number(given.listener_peers ?? 0)) : network),
        environment,
      }),
      heartbeatMs: 700,
      parameters: {
        ...mesh,
        ...blocks,
        ...version,
        listenerEvery: isListener ? LISTENER.every : 0,
        listenerMesh: Number(given.listener_mesh ?? 0),
      },
    },
    { quick: 2, normal: 6, full: 60 }[effort],
  );
  const duplicates = isListener ? listenerMeasures(spread) : { mean_duplicates: spread.duplicates };
  return { measures: { ...duplicates, p95_s: spread.secondsTo(0.95) } };
}

/** Mbit/s of the slowest and the fastest class. */
const UPLINKS: Readonly<Record<string, readonly [number, number]>> = {
  "40 to 200 in 5 steps": [40, 200],
  "50 to 150": [50, 150],
};

/** Node i is of class i mod 5, as in shadow/topogen.py of vacp2p/dst-gossipsub-test-node (March 2024). */
const CLASSES = 5;
/**
 * yamux in nim-libp2p (October 2024) sends its whole window as one frame. The receiver reads the whole frame before it
 * opens the window again.
 */
const YAMUX = { windowBytes: 256_000, windowUpdates: "whole" } as const;

/**
 * shadow/main.nim of the same commit: a node dials 7 peers, each when the one before is connected. That takes five round
 * trips: TCP, the choice of encryption, Noise, the choice of a muxer, and identify. The mean round trip is 145 ms.
 */
const SHADOW = { dials: 7, dialMs: 5 * 145 };

function classLatencyMs(one: number, other: number): number {
  return one === other ? Math.max(90 - 18 * one, 40) : 130 - 18 * Math.max(one, other);
}

/** Each class has its rate in both directions, and the faster class of a pair sets its latency. */
function inClasses(network: Network, [slowest, fastest]: readonly [number, number]): Network {
  if (network.topology.kind !== "graph") throw new Error("hearsay bug: a mesh needs links");
  const { csr, nodes } = network.topology;
  const latencyMs = new Float32Array(csr.targets.length);
  for (let node = 0; node < nodes; node++) {
    for (let edge = csr.offsets[node]!; edge < csr.offsets[node + 1]!; edge++) {
      latencyMs[edge] = classLatencyMs(node % CLASSES, csr.targets[edge]! % CLASSES);
    }
  }
  const nodeRates = Array.from({ length: CLASSES }, (_, index) => {
    const kbps = 1000 * (slowest + (index * (fastest - slowest)) / (CLASSES - 1));
    return { uplinkKbps: kbps, downlinkKbps: kbps };
  });
  const spec = { nodeRates, ...YAMUX };
  const { environment } = buildEnvironment(spec, { nodes, zones: undefined, clock: "event" });
  return {
    ...network,
    topology: { ...network.topology, csr: { ...csr, latencyMs } },
    latency: { kind: "edge" },
    environment,
  };
}

async function nimInShadow(given: Parameters, effort: Effort): Promise<Outcome> {
  if (given.version !== undefined && given.version !== "v1.2") {
    return { skipped: "a proposal, which the model does not have" };
  }
  oneOf(given, "version", ["v1.2"]);
  oneOf(given, "latency_ms", ["40 to 130", "40 to 130 in 5 steps"]);
  const uplinks = chosen(given, "uplink_mbps", UPLINKS);
  const parameters = {
    d: Number(given.D),
    dLazy: Number(given.D_lazy ?? 6),
    dLow: Number(given.D_low ?? 6),
    dHigh: Number(given.D_high ?? 12),
    gossipFactor: Number(given.gossip_factor ?? 0.25),
    floodPublish: Number(given.flood_publish ?? false),
    // The script sets dOut. nim-libp2p prunes only above dHigh.
    dOut: 3,
    keepHigh: 1,
    skipSenders: 1,
    // As nim-libp2p of October 2024 (a3b8729cb), and the three research branches that the post of 2025 names.
    forgetDontWant: 1,
    messageBytes: 1000 * Number(given.message_kB),
  };
  const spread = (version: number): Promise<Spread> =>
    spreadOf(
      {
        nodes: Number(given.nodes),
        ...SHADOW,
        latency: { latency: "round" },
        adapted: (network) => inClasses(network, uplinks),
        heartbeatMs: 1000 * Number(given.heartbeat_s),
        parameters: { ...parameters, version },
      },
      Number(given.nodes) > 1500
        ? { quick: 1, normal: 3, full: 30 }[effort]
        : { quick: 3, normal: 5, full: 30 }[effort],
    );
  const own = await spread(2);
  const last = own.secondsTo(1);
  const lastMs = { ...last, value: 1000 * last.value, standardError: 1000 * last.standardError };
  if (oneOf(given, "compare", ["IDONTWANT on / off"]) === undefined) {
    const times = { time_to_last_ms: lastMs, median_time_to_last_ms: lastMs };
    return { measures: { duplicates: own.duplicates, iwants: own.requests, ...times } };
  }
  const without = await spread(1);
  return {
    measures: {
      bytes_ratio: exactly(own.bytes.value / without.bytes.value),
      median_time_ratio: exactly(last.value / without.secondsTo(1).value),
    },
  };
}

export const gossipsubFigures: readonly PublishedSource[] = [
  { id: "js-gossipsub-loopback-2026", measure: loopback },
  { id: "ethereum-field-measurements", measure: beaconBlocks },
  { id: "vac-gossipsub-2024-2025", measure: nimInShadow },
  {
    id: "gossipsub-parameters",
    measure: () => Promise.resolve({ skipped: "for reference: nothing to reproduce" }),
  },
];
