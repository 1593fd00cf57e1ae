/** Cases for the laws that hold for every protocol: each generated from (test seed, index) alone. */
import { settingsOf, type InlineOptions } from "../../bench/inline-trial.js";
import { planTrial } from "../../src/simulator/engine/plan/plan.js";
import { InputError } from "../../src/shared/errors.js";
import { buildNetwork, type NetworkSpec } from "../../src/simulator/network/build.js";
import { buildEnvironment, type EnvironmentSpec } from "../../src/simulator/network/environment.js";
import type { Network } from "../../src/simulator/network/network.js";
import { seededStream } from "../../src/shared/seeded.js";
import { findProtocol, protocols } from "../../src/protocols/registry.js";
import { testSeed } from "../sample.js";

/** Each case has its own stream, so it is the same when it runs alone. */
let stream = seededStream(testSeed, 0);
const pick = <T>(values: readonly T[]): T => values[stream.below(values.length)]!;

export interface RandomCase extends InlineOptions {
  readonly seed: number;
  readonly workers: number;
  readonly network: NonNullable<InlineOptions["network"]>;
}

/** More than there are cases in any test. */
const REPLACED_BY = 1000;
/** A shard has this many nodes at least. */
export const SHARD_NODES = 1024;

/**
 * Sizes of all magnitudes from 2 to `most`, seldom a power of two. Two of three have several shards, so that several
 * workers have something to do.
 */
function randomNodes(most: number): number {
  if (stream.below(3) === 0) return Math.max(4, 2 + stream.below(pick([3, 30, 1000])));
  const reach = Math.min(most, pick([3000, 3000, 3000, 3000, 10_000, 10_000, 60_000]));
  return SHARD_NODES + 1 + stream.below(reach - SHARD_NODES);
}

/** Case `index` of this run: protocol, parameters, network, environment, clock, size, workers. */
export async function randomCase(index: number): Promise<RandomCase> {
  stream = seededStream(testSeed, index);
  const protocol = pick(protocols).id;
  // Models of membership hold and send far more per node than models of a rumor.
  const { endless = false, notesLaws = false } = findProtocol(protocol)!;
  const isHeavy = endless || notesLaws;
  const nodes = randomNodes(protocol === "redis-cluster" ? 1300 : isHeavy ? 3000 : 100_000);
  // On the complete graph a flood is too much, and a mesh has almost no links.
  const flooding = protocol === "flood";
  const isLinked = flooding || findProtocol(protocol)!.needsLinks === true;
  const topology = pick(
    isLinked
      ? (["k-out", "grid"] as const)
      : (["complete", "complete", "k-out", "scale-free", "small-world", "ring"] as const),
  );
  const randomEvent = pick([false, false, true]);
  const event = randomEvent || !findProtocol(protocol)!.clocks.includes("round");
  // A Redis node may have all others to ping at once: on slow links more messages are in flight
  // than fit in memory.
  const isCrowded = protocol === "redis-cluster" && nodes > 300;
  const delays = isCrowded
    ? (["constant"] as const)
    : (["constant", "uniform", "lognormal", "cities"] as const);
  const spec: NetworkSpec = {
    topology: nodes < 12 && !isLinked ? "complete" : nodes < 12 ? "grid" : topology,
    latency: event ? pick(delays) : "round",
    // With this many nodes, resending half of the messages would not fit in memory either.
    lossRatio: pick(isCrowded ? [0, 0, 0.1, 0.1] : [0, 0, 0.1, 0.5]),
  };
  const timed: NetworkSpec = { ...spec, ...latencyFields(spec.latency) };
  const filled: NetworkSpec = { ...timed, ...selectionFields(timed, nodes, isLinked) };
  const network = await buildNetwork(filled, nodes, testSeed);
  const disturbed = withEnvironment(network, event);
  const parameters: Record<string, number> = {};
  if ("fanout" in findProtocol(protocol)!.parameters)
    parameters.fanout = 1 + stream.below(Math.min(4, nodes - 1));
  if (protocol === "push") parameters.activeRounds = pick([0, 0, 1, 3]);
  if (protocol === "push") parameters.fanoutMean = pick([0, 0, 2.5]);
  Object.assign(parameters, randomParameters(protocol, nodes));
  // A timeout shorter than the random delays makes every node ping every other in every run of the cron.
  if (protocol === "redis-cluster") delete parameters.nodeTimeout;
  // With a small divisor each message names most nodes, and one case takes longer than a minute.
  if (isCrowded) delete parameters.gossipDivisor;
  // The first leader is a voter.
  if (protocol === "raft-gossip")
    parameters.leader = parameters.leader! % Math.min(nodes, parameters.voters!);
  // Perfect matchings are for the complete graph.
  if (spec.topology !== "complete") delete parameters.pairing;
  const period = pick(
    isCrowded ? [200, 200, 200] : isHeavy || nodes > 30_000 ? [50, 50, 200] : [7, 50, 200],
  );
  // A block is not ready before its turn begins.
  if (protocol === "dpos-blocks") {
    parameters.offset = Math.min(parameters.offset!, parameters.repetitions! * period);
  }
  const clock = event
    ? {
        kind: "event" as const,
        tickMs: 1,
        periodTicks: period,
        timer: flooding ? ("periodic" as const) : pick(["periodic", "poisson", "fresh"] as const),
      }
    : undefined;
  const testCase = fitting({
    protocol,
    nodes,
    parameters,
    network: disturbed,
    seed: stream.nextU32(),
    workers: nodes > SHARD_NODES ? 2 + stream.below(3) : 1 + stream.below(2),
    isSharded: true,
    // Long enough for all events of an environment, which end by round 15.
    maxRounds: isCrowded ? 8 : isHeavy && nodes > 500 ? 16 : 30,
    observe: pick([false, true]),
    digestEachRound: true,
    ...(clock === undefined ? {} : { clock }),
  });
  // A case that no memory can hold is replaced by another.
  return testCase ?? randomCase(index + REPLACED_BY);
}

/** A case of few nodes. It may still have two shards, and so two workers. */
export async function randomSmallCase(index: number): Promise<RandomCase> {
  const testCase = await randomCase(index);
  const { endless = false, notesLaws = false } = findProtocol(testCase.protocol)!;
  const nodesMax = endless || notesLaws ? 300 : 2 * SHARD_NODES;
  return testCase.nodes <= nodesMax ? testCase : randomSmallCase(index + REPLACED_BY);
}

/**
 * Reduces a case until it fits in memory. Each worker reserves more than its share of the messages,
 * so it first uses fewer workers. If one is still too much, a Redis node knows fewer others.
 */
function fitting(testCase: RandomCase): RandomCase | undefined {
  for (let workers = testCase.workers; workers > 0; workers--) {
    if (fits(testCase, workers)) return { ...testCase, workers };
  }
  if (testCase.protocol !== "redis-cluster") return undefined;
  return { ...testCase, workers: 1, parameters: { ...testCase.parameters, columns: 32 } };
}

function fits(testCase: RandomCase, workers: number): boolean {
  try {
    planTrial({ ...settingsOf(testCase, workers), observe: true });
    return true;
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return false;
  }
}

/** Sometimes adds node failures and broken links. On an event clock, links may also be slow. */
function withEnvironment(network: Network, event: boolean): Network {
  if (pick([true, false])) return network;
  const { nodes } = network.topology;
  const from = stream.below(6);
  const state = pick(["kept", "lost"] as const);
  const spec: EnvironmentSpec = {
    duplicateRatio: pick([0, 0.2]),
    duplicated: "all",
    ...pick([{}, { partitions: [{ from, until: from + 1 + stream.below(9), share: 0.4 }] }]),
    ...pick([
      {},
      {
        outages: [
          { from: 1 + from, until: 12, share: 0.3, state },
          { from: 3, share: 0.1, notice: 2 },
          ...(event ? [{ from: 2, until: 4, every: 5, share: 0.2, effect: "pause" } as const] : []),
        ],
      },
    ]),
    ...pick([
      {},
      { churn: { law: "weibull", session: 9, downtime: 3, shape: 0.6, state } } as const,
    ]),
    ...(event ? pick([{}, { uplinkKbps: 200, downlinkKbps: 150, queueMs: 125 }]) : {}),
  };
  const clock = event ? "event" : "round";
  const { environment } = buildEnvironment(spec, { nodes, zones: undefined, clock });
  return { ...network, environment };
}

/**
 * Parameters that only some models have. They sometimes differ from their default, within their
 * range.
 */
function randomParameters(id: string, nodes: number): Record<string, number> {
  const { parameters } = findProtocol(id)!;
  const shared = ["fanout", "activeRounds", "fanoutMean", "payloadBytes"];
  const own = Object.entries(parameters).filter(([name]) => !shared.includes(name));
  return Object.fromEntries(
    own.map(([name, { min, max, integer, default: preset, distinctPeers }]) => {
      const reach = Math.min(max, min + (distinctPeers === true ? 1 : 8));
      const value = integer
        ? min + stream.below(reach - min + 1)
        : min + ((reach - min) * stream.below(1000)) / 1000;
      const picked = pick([preset, value]);
      return [name, distinctPeers === true ? Math.min(picked, nodes - 1) : picked];
    }),
  );
}

function latencyFields(latency: NetworkSpec["latency"]): Partial<NetworkSpec> {
  if (latency === "constant") return { latencyMs: 1 + stream.below(40) };
  if (latency === "uniform") return { latencyMsMin: 1, latencyMsMax: 2 + stream.below(80) };
  if (latency === "lognormal") return { latencyMs: 20, latencySigma: 0.6 };
  return {};
}

/** Sometimes adds zones, and any peer selection that the network allows. */
function selectionFields(
  spec: NetworkSpec,
  nodes: number,
  isLinked: boolean,
): Partial<NetworkSpec> {
  const dcs = 1 + stream.below(Math.min(5, nodes));
  const zones = pick([{}, { dcs, racks: 1 + stream.below(Math.floor(nodes / dcs)) }]);
  if (isLinked || stream.below(2) === 0) return zones;
  const directedRounds = pick([0, 0, 2]);
  if (spec.latency === "cities" && stream.below(2) === 0) {
    return { ...zones, selection: "nearest", candidates: 2 + stream.below(15), directedRounds };
  }
  if (spec.topology !== "complete") {
    const alpha = -2 + stream.below(41) / 10;
    const score = pick(["coreness", "pagerank", "betweenness"] as const);
    const way = pick([
      { selection: "degree", alpha },
      { selection: "centrality", alpha, score },
    ] as const);
    return { ...zones, ...way, directedRounds };
  }
  const rho = stream.below(40) / 10;
  // Two racks at least, so that there is a zone to leave.
  const share = (): number => pick([0, 1, stream.below(100) / 100]);
  const split = { dcs: 2, racks: 2, outsideDc: share(), outsideRack: share() };
  let rows = Math.floor(Math.sqrt(nodes));
  while (nodes % rows !== 0) rows--;
  const way = pick([
    { selection: "spatial", rho, ...zones },
    { selection: "spatial", rho, space: "torus", rowNodes: nodes / rows },
    { selection: "zones", ...split },
  ] as const);
  return { ...way, directedRounds };
}

/** The description of a case in a failure message. */
export function caseLabel(testCase: RandomCase): string {
  const { protocol, nodes, parameters, seed, workers, clock, network } = testCase;
  const { description, environment } = network;
  return JSON.stringify({
    protocol,
    nodes,
    parameters,
    seed,
    workers,
    clock,
    network: description,
    environment,
  });
}
