/** Elections of Raft (Ongaro's thesis, etcd on loopback), and what gossip saves its leader. */
import { buildEnvironment, type EnvironmentSpec } from "../../src/simulator/network/environment.js";
import { uniformLatency } from "../../src/simulator/network/latency.js";
import type { Latency } from "../../src/simulator/network/network.js";
import { completeGraph, inlineExecutor, type InlineExecutor } from "../inline-trial.js";
import { exactly, meanOf, quantileOf, shareOf } from "./source.js";
import type { Effort, Estimate, Outcome, Parameters, PublishedSource } from "./source.js";

interface Setting {
  readonly nodes: number;
  readonly parameters: Readonly<Record<string, number>>;
  readonly environment: EnvironmentSpec;
  readonly latency: Latency;
  readonly tickMs: number;
  readonly seconds: number;
}

/** Plain Raft, with only voters. */
function executor({
  nodes,
  parameters,
  environment,
  latency,
  tickMs,
  seconds,
}: Setting): Promise<InlineExecutor> {
  const place = { nodes, zones: undefined, clock: "event" } as const;
  const network = { ...completeGraph(nodes), latency, ...buildEnvironment(environment, place) };
  return inlineExecutor("wasm", {
    protocol: "raft-gossip",
    nodes,
    network,
    maxRounds: seconds,
    parameters: { voters: nodes, relay: 0, pullInterval: 1000, ...parameters },
    clock: { kind: "event", tickMs, periodTicks: 1000 / tickMs, timer: "periodic" },
  });
}

/** One election after the leader was lost; times in ms. */
interface Election {
  readonly noticed: number;
  readonly elected: number;
  readonly terms: number;
}

/** Late enough for heartbeats of any phase, even in the slowest cluster. */
const CRASH_MS = 600;
/**
 * The second request, which ends a trial, is created when the leader goes down. The next leader
 * handles it.
 */
const SECOND_MS = CRASH_MS + 1;

/** The leader crashes, and another is elected. */
async function elections(
  setting: Omit<Setting, "environment" | "seconds"> & { readonly down?: number },
  count: number,
): Promise<Election[]> {
  const { down = 0, tickMs, parameters } = setting;
  const gone = Array.from({ length: down }, (_, index) => ({ from: 0, first: index + 1 }));
  const { runTrial } = await executor({
    ...setting,
    // News that an entry is decided would count as a heartbeat.
    parameters: { entries: 2, entryInterval: SECOND_MS, tellCommits: 0, ...parameters },
    environment: { outages: [{ from: `${CRASH_MS} ms`, first: 0 }, ...gone] },
    seconds: 60,
  });
  return Array.from({ length: count }, (_, index) => {
    const { noticedTicks, leaderlessTicks, terms } = runTrial(index + 1).series.measures;
    return {
      noticed: noticedTicks!.at(-1)! * tickMs,
      elected: leaderlessTicks!.at(-1)! * tickMs,
      terms: terms!.at(-1)! - 1,
    };
  });
}

const RANGE_MS = 1000;
const trialsOf = (effort: Effort): number => ({ quick: 100, normal: 2000, full: 30_000 })[effort];

/**
 * The formula of the thesis treats every split vote as a restart of all timers. The model's candidates begin to wait
 * again before the others do, so its elections are up to 6 % shorter where most votes are split; both are shown. The
 * thesis counts from the last heartbeat that was heard, the model from the crash.
 */
async function measureElections(parameters: Parameters, effort: Effort): Promise<Outcome> {
  const { cluster, available, one_way_latency_over_timeout_range: latency } = parameters;
  const nodes = Number(cluster);
  if (latency === undefined) return measureSimulated(parameters, effort);
  const l = Number(latency);
  const all = await elections(
    {
      nodes,
      down: nodes - 1 - Number(available),
      tickMs: 1,
      latency: { kind: "constant", ms: l * RANGE_MS },
      parameters: {
        electionTimeoutMin: RANGE_MS,
        electionTimeoutMax: 2 * RANGE_MS,
        heartbeatInterval: RANGE_MS / 2,
      },
    },
    trialsOf(effort),
  );
  const split = shareOf(all.filter(({ terms }) => terms > 1).length, all.length);
  const noticed = meanOf(all.map((each) => each.noticed / RANGE_MS));
  const own = meanOf(all.map(({ elected }) => elected / RANGE_MS - l));
  const attempt = noticed.value + 1 / 4;
  const success = 1 - split.value;
  const expected: Estimate = {
    value: attempt / success + l - 1 / 4,
    standardError: Math.hypot(
      noticed.standardError / success,
      (attempt * split.standardError) / success ** 2,
    ),
    runs: all.length,
  };
  return {
    measures: { split_vote_share: split, expected_election_time_in_ranges: expected },
    formulas: [{ name: "with the timers of the model", expected: expected.value, estimate: own }],
  };
}

/** Cases of the thesis with random latencies, or with voters whose logs are behind. */
async function measureSimulated(parameters: Parameters, effort: Effort): Promise<Outcome> {
  const { cluster, one_way_latency_ms: latency, timeout_ms: timeouts, eligible } = parameters;
  if (eligible !== undefined) return { skipped: "logs that differ at the start cannot be set" };
  const [minMs = 0, maxMs = 0] = latency as number[];
  const [least = 0, most = 0] = timeouts as number[];
  const all = await elections(
    {
      nodes: Number(cluster),
      down: Number(cluster) - 1 - Number(parameters.available),
      tickMs: 1,
      latency: uniformLatency({ minMs, maxMs }),
      parameters: { electionTimeoutMin: least, electionTimeoutMax: most, heartbeatInterval: 1 },
    },
    trialsOf(effort),
  );
  const times = all.map(({ elected }) => elected);
  return { measures: { mean_ms: meanOf(times), p999_ms: quantileOf(times, 0.999) } };
}

export const electionFigures: PublishedSource = {
  id: "ongaro-2014-raft-elections",
  measure: measureElections,
};

/** etcd's settings on loopback; a tick of the model is a hundredth of its heartbeat interval. */
async function measureEtcd(parameters: Parameters, effort: Effort): Promise<Outcome> {
  const { members, heartbeat_ms: given, value_bytes: bytes, load } = parameters;
  const nodes = Number(members);
  const heartbeat = Number(given ?? 20);
  const timeout = Number(parameters.election_timeout_ms ?? 10 * heartbeat);
  const rules = {
    heartbeatInterval: heartbeat,
    clockStep: heartbeat,
    quorumCheck: 1,
    tellCommits: 1,
    electionTimeoutMin: timeout,
    electionTimeoutMax: 2 * timeout,
  };
  const shared = { nodes, tickMs: 0.2, latency: { kind: "constant" as const, ms: 0.4 } };
  if (load !== undefined) return { skipped: "heartbeats have this size in the model" };
  if (bytes !== undefined) {
    const puts = { entries: 1000, entryInterval: 2, entryBytes: Number(bytes) };
    const setting = { ...shared, parameters: { ...rules, ...puts }, environment: {}, seconds: 10 };
    const { leaderBytesPerEntry } = (await executor(setting)).runTrial(1).series.measures;
    const each = leaderBytesPerEntry!.at(-1)! / (nodes - 1);
    return { measures: { leader_bytes_per_follower_and_put: exactly(each) } };
  }
  const all = await elections({ ...shared, parameters: rules }, trialsOf(effort));
  const ticks = all.map(({ elected }) => elected / heartbeat);
  return {
    measures: {
      mean_ticks: meanOf(ticks),
      p10: quantileOf(ticks, 0.1),
      p50: quantileOf(ticks, 0.5),
      p90: quantileOf(ticks, 0.9),
      share_with_more_than_one_term: shareOf(
        all.filter(({ terms }) => terms > 1).length,
        all.length,
      ),
    },
  };
}

export const etcdFigures: PublishedSource = { id: "etcd-loopback", measure: measureEtcd };

/** Uplinks of 8 Mbit/s carry this many bytes in a ms; clients request 1.5 times as much. */
const UPLINK_BYTES = 1000;
const OVERLOAD = 1.5;
const SECONDS = 10;

/**
 * The leader's uplink limits what is decided in ten seconds.
 * @param copies how many copies of each entry it sends
 */
async function decidedInTime(
  voters: number,
  entryBytes: number,
  copies: number,
  relay: 0 | 1,
): Promise<number> {
  const entryInterval = (copies * entryBytes) / UPLINK_BYTES / OVERLOAD;
  const { runTrial } = await executor({
    nodes: voters,
    tickMs: 1,
    seconds: SECONDS,
    latency: { kind: "constant", ms: 1 },
    parameters: {
      entries: 100_000,
      entryInterval,
      entryBytes,
      tellCommits: 0,
      relay,
      voterFanout: copies,
      heartbeatInterval: 1000,
      electionTimeoutMin: 60_000,
      electionTimeoutMax: 61_000,
    },
    environment: { uplinkKbps: UPLINK_BYTES * 8 },
  });
  return runTrial(1).series.measures.decided!.at(-1)!;
}

async function measureGain(parameters: Parameters): Promise<Outcome> {
  const { voters, leader_fanout: fanout, entry_bytes: bytes } = parameters;
  const nodes = Number(voters);
  const size = Number(bytes);
  const direct = await decidedInTime(nodes, size, nodes - 1, 0);
  const relayed = await decidedInTime(nodes, size, Number(fanout), 1);
  return { measures: { throughput_gain_over_direct_replication: exactly(relayed / direct) } };
}

export const gossipGainFigures: PublishedSource = {
  id: "gossip-with-consensus",
  measure: measureGain,
};
