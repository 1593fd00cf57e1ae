/** For each system: how its crash is simulated, which values are searched, how it grows, and where its limits are. */
import { refusedState } from "../protocols/shared/swim.js";
import type { Values } from "./read/rules.js";
import type { Family } from "./read/recognize.js";

/** A cluster as the model sees it: its size, and all parameters. */
export interface Cluster {
  readonly nodes: number;
  readonly parameters: Values;
}

/** A key that the search may change. */
export interface Dial {
  /** The key's name without its block. */
  readonly key: string;
  /** Round values to try. The first detects a crash soonest. */
  readonly values: readonly number[];
  /**
   * Returns another key that must change with this one.
   * @param now the values of all keys, by their names without a block
   */
  readonly along?: (now: Values) => Values;
}

export interface Profile {
  readonly words: { readonly victim: string; readonly alarm: string; readonly alarms: string };
  readonly nodes: readonly [min: number, max: number];
  /** The node that crashes or pauses, in the syntax of --crash. */
  readonly victim: string;
  /** The victim's role, if the printed commands use it instead of the id. */
  readonly role?: string;
  /** Measures of a crash with their labels; the first is the answer. */
  readonly times: (cluster: Cluster) => Readonly<Record<string, string>>;
  /** The measure for the time of the first verdict. A longer pause is not survived. */
  readonly verdict: string;
  /**
   * The measure that stays 0 when a pause is survived, and its rate (default: the count per hour).
   */
  readonly alarms: readonly [count: string, rate?: string];
  /** The time until the nodes' timers have drifted apart, and the detectors have enough samples. */
  readonly warmUpMs: (cluster: Cluster) => number;
  /** Time from a crash to the end of a trial, if the model's default is longer than needed. */
  readonly followMs?: (cluster: Cluster) => number;
  /** Parameters that no key sets. */
  readonly workload?: (cluster: Cluster, isCalm: boolean) => Values;
  /** The budget of nodes for all trials of one question, so large clusters get fewer trials. */
  readonly work: number;
  /** Growth is simulated up to this size. */
  readonly simulatedMax: number;
  /**
   * Extrapolates a simulated cluster to `nodes`: the ms added to times and pauses, and the factor
   * of the bytes.
   */
  readonly grows: (from: Cluster, nodes: number) => Grown;
  readonly limits: (cluster: Cluster, system: string) => readonly (string | false)[];
  readonly dials: readonly Dial[];
  readonly notes: (cluster: Cluster, system: string) => readonly (string | false)[];
}

interface Grown {
  readonly ms: number;
  readonly pauseMs: number;
  readonly bytes: number;
}

function steps(from: number, to: number, step: number): number[] {
  return Array.from(
    { length: Math.floor((to - from) / step) + 1 },
    (_, index) => from + index * step,
  );
}

/** Round numbers of milliseconds. From 400 on they are at most 25 % apart. */
function roundTimes(min: number, max: number): number[] {
  const decade = [...steps(10, 19, 1), ...steps(20, 45, 5), ...steps(50, 90, 10)];
  return [10, 100, 1000, 10_000]
    .flatMap((scale) => decade.map((value) => value * scale))
    .filter((ms) => ms >= min && ms <= max);
}

const KNOWN = { allKnow: "all nodes know", firstKnows: "the first node knows" };
const DETECTOR = {
  words: { victim: "node", alarm: "a false alarm", alarms: "false alarms per node and hour" },
  times: () => KNOWN,
  verdict: "firstKnows",
  alarms: ["falseAlarms", "falseAlarmsPerNodeHour"],
} as const;

/** HashiCorp's sizing guidelines for one datacenter. */
const CONSUL_AGENTS = 5000;
/** The model was compared with real agents only from this interval on. */
const PROBE_MS_MIN = 500;

/**
 * Bytes per second: a probe and its answer, and both sides of an exchange, whose interval grows
 * beyond 32 nodes.
 */
function memberlistBytes({ nodes, parameters }: Cluster): number {
  const { probeInterval, pushPullInterval, nameBytes, metaBytes } = parameters;
  const stretch = 1 + Math.max(0, Math.ceil(Math.log2(nodes / 32)));
  const state = nodes * (70 + nameBytes! + metaBytes!);
  return 1000 * (150 / probeInterval! + (2 * state) / (pushPullInterval! * stretch));
}

const consul: Profile = {
  ...DETECTOR,
  nodes: [2, 50_000],
  victim: "1",
  warmUpMs: ({ parameters }) => 5 * parameters.probeInterval!,
  work: 45_000,
  simulatedMax: 400,
  grows(from, nodes) {
    const { suspicionMult, probeInterval, gossipInterval } = from.parameters;
    const decades = Math.log10(nodes / from.nodes);
    const pauseMs = suspicionMult! * probeInterval! * decades;
    const bytes = memberlistBytes({ ...from, nodes }) / memberlistBytes(from);
    return { ms: pauseMs + gossipInterval! * decades, pauseMs, bytes };
  },
  limits: (cluster) => [
    cluster.nodes > CONSUL_AGENTS && "HashiCorp recommends at most 5,000 agents in a datacenter",
    refusedState(cluster) !== undefined && "the encrypted full state exceeds 20 MiB and is refused",
  ],
  dials: [
    { key: "suspicion_mult", values: [...steps(1, 10, 1), 12, 15, 20, 25, 30] },
    {
      key: "probe_interval",
      values: roundTimes(PROBE_MS_MIN, 30_000),
      // Helpers need time to answer before the next probe.
      along: ({ probe_interval: interval, probe_timeout: timeout }) =>
        timeout! >= interval! ? { probe_timeout: Math.round(interval! / 2) } : {},
    },
    { key: "gossip_interval", values: [50, 100, 150, 200, 250, 300, 400, 500, 750, 1000] },
    { key: "gossip_nodes", values: [8, 6, 5, 4, 3, 2] },
  ],
  notes: ({ parameters: { probeInterval, probeTimeout } }) => [
    probeInterval! < PROBE_MS_MIN &&
      "The model was not compared with agents that probe more often than every 500 ms.",
    probeTimeout! >= probeInterval! &&
      "probe_timeout is not below probe_interval, so a probe fails before a helper can answer.",
    "The results are valid for one crash in a quiet pool. The model has no bursts of joins and leaves.",
  ],
};

const mastersOf = ({ nodes, parameters }: Cluster): number =>
  Math.ceil(nodes / (1 + parameters.replicas!));

/**
 * A message has a header, and an entry for each node that is mentioned. The rate of pings grows
 * with the root of the size.
 */
function busBytes({ nodes, parameters }: Cluster): number {
  return (2256 + 104 * Math.max(3, nodes / parameters.gossipDivisor!)) * Math.sqrt(nodes);
}

const redis: Profile = {
  ...DETECTOR,
  words: { ...DETECTOR.words, victim: "master" },
  nodes: [3, 2000],
  victim: "0",
  times: ({ parameters }) => ({
    ...(parameters.replicas! > 0 ? { promotedFirst: "a new master works" } : {}),
    ...KNOWN,
    pfailFirst: "the first node suspects it (PFAIL)",
  }),
  // In a large cluster some node has always just received a pong, so the phase of the crash does not matter.
  warmUpMs: ({ nodes, parameters }) =>
    parameters.nodeTimeout! * Math.min(20, Math.max(0.5, 100 / nodes)),
  followMs: ({ parameters }) => 1.7 * parameters.nodeTimeout! + 3000,
  work: 4000,
  simulatedMax: 200,
  grows: (from, nodes) => ({
    ms: 0,
    pauseMs: 0,
    bytes: busBytes({ ...from, nodes }) / busBytes(from),
  }),
  limits: ({ nodes }, system) => [
    system === "Valkey"
      ? nodes > 2000 && "Valkey 9 is designed for 2,000 nodes"
      : nodes > 1000 && "Redis Cluster is designed for 1,000 nodes",
  ],
  dials: [{ key: "cluster-node-timeout", values: roundTimes(500, 120_000) }],
  notes: (cluster, system) => [
    mastersOf(cluster) < 3 &&
      "With fewer than 3 masters, no majority is left to declare a master dead.",
    system === "Valkey" &&
      "Valkey is simulated as Redis. Its shorter election delays are left out.",
    cluster.nodes > 1024 &&
      "Above 1,024 nodes the model's tables are reduced: a failover may be a second too late.",
  ],
};

/** Entries are rare, so that heartbeats, not requests, keep the leader in place. */
const entryIntervalOf = ({ parameters }: Cluster): number =>
  Math.max(1000, parameters.electionTimeoutMin!);

const etcd: Profile = {
  words: { victim: "leader", alarm: "an election", alarms: "elections per hour" },
  nodes: [3, 25],
  role: "leader",
  victim: "0",
  times: () => ({ leaderlessMs: "a new leader works", noticedMs: "a member asks for votes" }),
  verdict: "leaderlessMs",
  alarms: ["elections"],
  warmUpMs: (cluster) => 2.75 * entryIntervalOf(cluster),
  workload: (cluster, isCalm) => ({
    voters: cluster.nodes,
    entryInterval: entryIntervalOf(cluster),
    entries: isCalm ? Math.max(10, Math.round(300_000 / entryIntervalOf(cluster))) : 5,
  }),
  work: 1000,
  simulatedMax: 250,
  grows: () => ({ ms: 0, pauseMs: 0, bytes: 1 }),
  limits: ({ nodes }) => [nodes > 7 && "etcd recommends at most 7 members"],
  dials: [
    {
      key: "election-timeout",
      values: roundTimes(100, 50_000),
      along: ({ "election-timeout": timeout, "heartbeat-interval": heartbeat }) =>
        timeout! < 5 * heartbeat! ? { "heartbeat-interval": Math.round(timeout! / 10) } : {},
    },
  ],
  notes: () => [
    "Traffic is estimated for a nearly idle cluster. The model has no slow disks: count a slow fsync as a pause.",
  ],
};

const cassandra: Profile = {
  ...DETECTOR,
  nodes: [2, 10_000],
  // Node 0 is a seed, whose heartbeats spread faster.
  victim: "1",
  // The first interval of a detector counts as 2 s, and fades slowly.
  warmUpMs: () => 120_000,
  followMs: ({ parameters }) => 3000 * parameters.threshold! + 15_000,
  workload: ({ nodes }, isCalm) => (isCalm ? {} : { subjects: Math.min(nodes, 2) }),
  work: 30_000,
  simulatedMax: 50,
  grows: (from, nodes) => ({
    ms: 1000 * Math.log(nodes / from.nodes),
    pauseMs: 0,
    bytes: nodes / from.nodes,
  }),
  limits: () => [],
  dials: [{ key: "phi_convict_threshold", values: steps(5, 16, 1) }],
  notes: () => [
    "The model of Cassandra has two data centres, and was not compared with a real cluster. Its bytes leave out the tokens.",
  ],
};

export const PROFILES: Readonly<Record<Family, Profile>> = { consul, redis, etcd, cassandra };
