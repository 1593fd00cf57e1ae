/**
 * Per-system knowledge for `advise`: how to simulate a crash, which values to search, scaling formulas and size limits.
 *
 * `advise` runs trials in which one node, the victim, crashes or pauses (freezes for a while). An alarm is the system's
 * reaction to a node that seems dead, such as an election. A crash should cause one quickly, and a pause should not.
 */
import { refusedState } from "../../../protocols/shared/swim.js";
import type { Configuration } from "./read/configuration.js";
import type { Values } from "./read/rules.js";
import type { Family } from "./read/recognize.js";

/** A cluster as the model sees it: its size, and all parameters. */
export interface Cluster {
  readonly nodes: number;
  readonly parameters: Values;
  /** The longest delay of a message. */
  readonly delayMs: number;
}

/** A configuration key that the search for better settings may change. */
export interface Dial {
  /** The key's short name, such as probe_interval for gossip_lan.probe_interval. */
  readonly key: string;
  /** Round values to try, ordered from the fastest crash detection to the slowest. */
  readonly values: readonly number[];
  /**
   * Returns dependent adjustments: another key that must change too, or this key as the system rounds it.
   * @param now the values of all keys, by short name
   */
  readonly along?: (now: Values) => Values;
}

/** Messages, each written as `condition && "text"`. The reader of the list drops the items that are `false`. */
type Messages = readonly (string | false)[];

/** What `advise` knows about one system. A "measure" is the name of a number that a trial reports. */
export interface Profile {
  /** The system's terms in the printed advice: for the victim, one alarm, their rate, and those caused by pauses. */
  readonly words: Readonly<Record<"victim" | "alarm" | "alarms" | "needless", string>>;
  /** The supported cluster sizes. */
  readonly nodes: readonly [min: number, max: number];
  /** The node that crashes or pauses, in the syntax of --crash. */
  readonly victim: string;
  /** The victim's role, if the printed commands use it instead of the id. */
  readonly role?: string;
  /** Labels by measure name for the times after a crash. The first is the headline result. */
  readonly times: Readonly<Record<string, string>>;
  /** The measure and label for recovery from a zone loss. Default: the first of `times`. */
  readonly recovery?: readonly [measure: string, label: string];
  /** Set if equally large zones can differ in their mix of masters and replicas, so it matters which zone is lost. */
  readonly placesRoles?: true;
  /** The measure for the time to first detection of a crash. A pause longer than that causes an alarm. */
  readonly verdict: string;
  /** The measure that counts alarms, and its rate for each node (default: the count per hour). */
  readonly alarms: readonly [count: string, rate?: string];
  readonly pauses: PauseRules;
  /** CPU time per simulated second, in ms. Measured on one core of an AMD EPYC. */
  readonly costMs: (cluster: Cluster) => number;
  /** Roughly how long the cluster takes to recover from a crash. */
  readonly reactionMs: (cluster: Cluster) => number;
  /** For a model that does not start in its steady state: the time until the nodes' timers have drifted apart. */
  readonly warmUpMs?: (cluster: Cluster) => number;
  /** Try ending crash trials after `reactionMs`, because the model's default length is longer than needed. */
  readonly endsEarly?: true;
  /** Model parameters that no configuration key sets. `isFaultFree` marks a trial without a crash or pause. */
  readonly workload?: (cluster: Cluster, isFaultFree: boolean) => Values;
  /** The results for larger clusters are simulated up to this size. Above it, `grows` estimates them. */
  readonly simulatedMax: number;
  /** Extrapolates a simulated cluster to `nodes`. */
  readonly grows: (from: Cluster, nodes: number) => Extrapolation;
  /** A message for each size limit that the cluster exceeds. */
  readonly limits: (cluster: Cluster, system: string) => Messages;
  readonly dials: readonly Dial[];
  /** Caveats to print with the results. */
  readonly notes: (cluster: Cluster, system: string) => Messages;
}

interface PauseRules {
  /** The longest pause that cannot cause an alarm when no message is lost. */
  readonly safeMs: (cluster: Cluster) => number;
  /** Whether alarms begin soon after `safeMs`. If so, a recommended value should make pauses provably safe. */
  readonly isProofTight: boolean;
  /** How many protocol periods after the end of a pause an alarm can still occur. */
  readonly echo: number;
  /**
   * Set for systems in which a pause causes an alarm only if it outlasts the time to detect a crash. A crash trial then
   * predicts the outcome of a pause, and only a pause within this many ms of the detection time has to be simulated.
   */
  readonly blurMs?: number;
  /** Measures besides the alarm count that reveal an alarm by not being 0. */
  readonly signs?: readonly string[];
  /** The number of nodes whose pause can cause an alarm. Default: all. */
  readonly exposed?: (cluster: Cluster) => number;
  /** Whether the nodes keep their random timeouts from one pause to the next, until an alarm. */
  readonly keepsTimeouts?: boolean;
}

/** How the results change from a simulated cluster to a larger one. */
interface Extrapolation {
  /** Added to each time after a crash. */
  readonly ms: number;
  /** Added to the longest pause that causes no alarm. */
  readonly pauseMs: number;
  /** The factor by which each node's traffic grows. */
  readonly bytes: number;
}

/** The numbers from `from` to `to`, inclusive. */
function steps(from: number, to: number, step: number): number[] {
  return Array.from(
    { length: Math.floor((to - from) / step) + 1 },
    (_, index) => from + index * step,
  );
}

/** Round numbers of milliseconds, at most 10 % apart: 100, 110, …, 200, 220, 240, 250, …, 500, 550, …, 1000, 1100, … */
function roundTimes(min: number, max: number): number[] {
  const wideningSteps = [...steps(10, 19, 1), ...steps(20, 48, 2), ...steps(50, 95, 5)];
  const skippedMultiplesOf5 = [25, 35, 45];
  const leadingDigits = [...wideningSteps, ...skippedMultiplesOf5].sort((a, b) => a - b);
  return [10, 100, 1000, 10_000]
    .flatMap((scale) => leadingDigits.map((digits) => digits * scale))
    .filter((ms) => ms >= min && ms <= max);
}

const DETECTION_TIMES = { allKnow: "all nodes know", firstKnows: "the first node knows" };
/** The profile fields that the gossip failure detectors share: Consul, Redis and Cassandra. */
const DETECTOR = {
  words: {
    victim: "node",
    alarm: "a false alarm",
    alarms: "false alarms per node per hour",
    needless: "false alarms",
  },
  times: DETECTION_TIMES,
  verdict: "firstKnows",
  alarms: ["falseAlarms", "falseAlarmsPerNodeHour"],
} as const satisfies Partial<Profile>;

/** HashiCorp's sizing guidelines for one datacenter. */
const CONSUL_AGENTS = 5000;
/** The shortest probe interval at which the model was compared with real agents. */
const PROBE_MS_MIN = 500;

/** Bytes per second for probes, their acks and push/pull exchanges, which become less frequent above 32 nodes. */
function memberlistBytes({ nodes, parameters }: Cluster): number {
  const { probeInterval, pushPullInterval, nameBytes, metaBytes } = parameters;
  const intervalFactor = 1 + Math.max(0, Math.ceil(Math.log2(nodes / 32)));
  const memberOverheadBytes = 70;
  const probeAndAckBytes = 150;
  const stateBytes = nodes * (memberOverheadBytes + nameBytes! + metaBytes!);
  return (
    1000 *
    (probeAndAckBytes / probeInterval! + (2 * stateBytes) / (pushPullInterval! * intervalFactor))
  );
}

// In the profiles below, `parameters` are those of the protocol model, with times in ms. The formulas for `costMs`,
// `reactionMs` and `warmUpMs` are rough estimates, which set the number and the length of the trials.
const consul: Profile = {
  ...DETECTOR,
  nodes: [2, 50_000],
  victim: "1",
  warmUpMs: ({ parameters }) => 5 * parameters.probeInterval!,
  // A probe fails after one interval, so a shorter pause is safe. After a longer one, the victim is suspected. It can
  // usually refute that in time, but gossip cannot guarantee it.
  pauses: {
    safeMs: ({ parameters, delayMs }) => parameters.probeInterval! - 2 * delayMs,
    isProofTight: false,
    echo: 10,
  },
  costMs: ({ nodes, parameters }) => (60 + 3 * nodes) / parameters.probeInterval!,
  reactionMs: ({ nodes, parameters }) =>
    parameters.probeInterval! * (12 + parameters.suspicionMult! * Math.max(1, Math.log10(nodes))),
  simulatedMax: 400,
  grows(from, nodes) {
    const { suspicionMult, probeInterval, gossipInterval } = from.parameters;
    // Both the suspicion timeout and the time for gossip to spread grow with the logarithm of the size.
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
      // Indirect probes need time to complete before the next probe.
      along: ({ probe_interval: interval, probe_timeout: timeout }) =>
        timeout! >= interval! ? { probe_timeout: Math.round(interval! / 2) } : {},
    },
    { key: "gossip_interval", values: [50, 100, 150, 200, 250, 300, 400, 500, 750, 1000] },
    { key: "gossip_nodes", values: [8, 6, 5, 4, 3, 2] },
  ],
  notes: ({ parameters: { probeInterval, probeTimeout } }) => [
    probeInterval! < PROBE_MS_MIN &&
      "The model has not been validated against agents that probe more often than every 500 ms.",
    probeTimeout! >= probeInterval! &&
      "probe_timeout is not shorter than probe_interval, so a probe fails before an indirect probe can be answered.",
    "The results assume stable membership. The model does not simulate bursts of joins and leaves.",
    "These results cover gossip between agents. For server elections, add --pool raft.",
  ],
};

/** The interval of Redis's cluster timer. */
const CRON_MS = 100;
/** Above this size, a zone has so many masters that the elections after its loss often begin in the same tick. */
const SPLIT_VOTES_NODES = 24;

const mastersOf = ({ nodes, parameters }: Cluster): number =>
  Math.ceil(nodes / (1 + parameters.replicas!));

/**
 * Relative cluster bus traffic: the message size (header plus gossip entries) times a ping rate that grows with √nodes.
 */
function busBytes({ nodes, parameters }: Cluster): number {
  const headerBytes = 2256;
  const entryBytes = 104;
  const entries = Math.max(3, nodes / parameters.gossipDivisor!);
  return (headerBytes + entryBytes * entries) * Math.sqrt(nodes);
}

const REDIS_DETECTION_TIMES = {
  ...DETECTION_TIMES,
  pfailFirst: "the first node suspects it (PFAIL)",
};

const redis: Profile = {
  ...DETECTOR,
  words: { ...DETECTOR.words, victim: "master", needless: "needless failovers" },
  nodes: [3, 2000],
  victim: "0",
  times: { promotedFirst: "a new master works", ...REDIS_DETECTION_TIMES },
  // Pings come in waves aligned to whole seconds. `randomPhase` shifts those waves in each trial. Without it, all
  // pauses of one length would have the same outcome.
  workload: () => ({ randomPhase: 1 }),
  // From half a node timeout (200 nodes or more) to 20 of them (5 nodes or fewer).
  warmUpMs: ({ nodes, parameters }) =>
    parameters.nodeTimeout! * Math.min(20, Math.max(0.5, 100 / nodes)),
  recovery: ["promotedAll", "all new masters work"],
  placesRoles: true,
  // A node is suspected (PFAIL) only if a ping goes unanswered for the whole timeout, counted in ticks of CRON_MS.
  pauses: {
    safeMs: ({ parameters, delayMs }) =>
      CRON_MS * (Math.floor(parameters.nodeTimeout! / CRON_MS) - 1) - 2 * delayMs,
    isProofTight: true,
    echo: 2,
    blurMs: 1.5 * CRON_MS,
    exposed: mastersOf,
  },
  costMs: ({ nodes, parameters }) =>
    0.1 + (0.007 * nodes + 0.00004 * nodes ** 2) * Math.sqrt(15_000 / parameters.nodeTimeout!),
  reactionMs: ({ parameters }) => 1.7 * parameters.nodeTimeout! + 3000,
  endsEarly: true,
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
    system === "Valkey" &&
      "Valkey is simulated with the election rules of 9.1. Older releases take 0.5 to 1 s longer to fail over.",
    cluster.nodes > SPLIT_VOTES_NODES &&
      cluster.parameters.replicas! > 0 &&
      "The model assumes a latency of at least 10 ms. On a faster network, fewer elections fail after the loss of a zone.",
    cluster.nodes > 1024 &&
      "Above 1,024 nodes, the model tracks only a sample of the nodes, so it may overestimate failover times by a second.",
  ],
};

/** Without replicas a pause causes no failover. The master is only declared dead. */
const redisWithoutReplicas: Profile = {
  ...redis,
  words: { ...DETECTOR.words, victim: "master" },
  times: REDIS_DETECTION_TIMES,
};

/** The time between Raft log entries. It is long, so that heartbeats rather than entries keep the leader in place. */
const entryIntervalOf = ({ parameters }: Cluster): number =>
  Math.max(1000, parameters.electionTimeoutMin!);

/** A fault-free Raft trial appends one log entry per minute. It lasts an hour, or less above 7 nodes. */
function faultFreeWorkload({ nodes }: Cluster): Values {
  const nodeMinutesMax = 7 * 60;
  const minutes = Math.max(2, Math.min(60, Math.floor(nodeMinutesMax / nodes)));
  return { entryInterval: 60_000, entries: 1 + minutes };
}

const RAFT_PAUSES = {
  isProofTight: true,
  echo: 2,
  // An election that has begun may end after the trial, and is then missing from the count. These measures reveal it.
  signs: ["candidacies", "leaderless"],
  // Only the leader's pause causes an election.
  exposed: () => 1,
};

const etcd: Profile = {
  words: {
    victim: "leader",
    alarm: "an election",
    alarms: "elections per hour",
    needless: "needless elections",
  },
  nodes: [3, 25],
  role: "leader",
  victim: "0",
  times: { leaderlessMs: "a new leader works", noticedMs: "a member asks for votes" },
  verdict: "noticedMs",
  alarms: ["elections"],
  warmUpMs: (cluster) => 2.75 * entryIntervalOf(cluster),
  workload: (cluster, isFaultFree) => ({
    voters: cluster.nodes,
    ...(isFaultFree
      ? faultFreeWorkload(cluster)
      : { entryInterval: entryIntervalOf(cluster), entries: 5 }),
  }),
  // `safeMs` is two heartbeat intervals short of the timeout. The last heartbeat may be one interval old when the pause
  // begins. And a follower counts its timeout in ticks of one interval, the first of which may come at once.
  pauses: {
    ...RAFT_PAUSES,
    blurMs: 20,
    keepsTimeouts: true,
    safeMs: ({ parameters, delayMs }) =>
      parameters.electionTimeoutMin! - 2 * parameters.heartbeatInterval! - delayMs,
  },
  costMs: ({ nodes, parameters }) => (3 * nodes) / parameters.heartbeatInterval!,
  reactionMs: ({ parameters }) => 4 * parameters.electionTimeoutMax!,
  simulatedMax: 250,
  grows: () => ({ ms: 0, pauseMs: 0, bytes: 1 }),
  limits: ({ nodes }) => [nodes > 7 && "etcd recommends at most 7 members"],
  dials: [
    {
      key: "election-timeout",
      values: roundTimes(100, 50_000),
      // etcd requires a timeout of at least five heartbeats, and rounds it down to whole heartbeats.
      along: ({ "election-timeout": timeout, "heartbeat-interval": heartbeat }): Values =>
        timeout! < 5 * heartbeat!
          ? { "heartbeat-interval": Math.round(timeout! / 10) }
          : { "election-timeout": timeout! - (timeout! % heartbeat!) },
    },
  ],
  notes: () => [
    "Traffic is estimated for a nearly idle cluster. The model does not simulate slow disks, so treat a slow fsync as a pause.",
  ],
};

/** hashicorp/raft: an idle leader sends at least this often. */
const CONTACT_MS = 100;

const consulRaft: Profile = {
  ...etcd,
  // The leader steps down if it hears no replies within its lease. Followers wait twice as long.
  pauses: {
    ...RAFT_PAUSES,
    safeMs: ({ parameters, delayMs }) => parameters.leaderLease! - CONTACT_MS - 2 * delayMs,
  },
  limits: ({ nodes }) => [nodes > 7 && "HashiCorp recommends at most 7 servers"],
  dials: [{ key: "raft_multiplier", values: steps(1, 10, 1) }],
  notes: ({ parameters }) => [
    "Traffic is estimated for a nearly idle cluster. A pause freezes the whole server; a slow disk alone has less effect.",
    parameters.preVote === 1 &&
      "Elections take longer in Consul releases without pre-vote. For those, add --set raft_prevote_disabled=true.",
  ],
};

const cassandra: Profile = {
  ...DETECTOR,
  nodes: [2, 10_000],
  // Node 0 is a seed, whose heartbeats spread faster.
  victim: "1",
  // Heartbeats spread by gossip and can be delayed arbitrarily, so no pause is provably safe.
  pauses: { safeMs: () => 0, isProofTight: false, echo: 10 },
  // In a small cluster the empty ticks take most of the time.
  costMs: ({ nodes }) => Math.max(0.45, 0.02 + 0.006 * nodes),
  reactionMs: ({ parameters }) => 3000 * parameters.threshold! + 15_000,
  endsEarly: true,
  // `subjects` is the number of nodes whose heartbeats the model tracks.
  workload: ({ nodes }, isFaultFree) => (isFaultFree ? {} : { subjects: Math.min(nodes, 2) }),
  simulatedMax: 50,
  grows: (from, nodes) => ({
    ms: 1000 * Math.log(nodes / from.nodes),
    pauseMs: 0,
    bytes: nodes / from.nodes,
  }),
  limits: () => [],
  dials: [{ key: "phi_convict_threshold", values: steps(5, 16, 1) }],
  notes: () => [
    "The Cassandra model has two data centres and has not been validated against a real cluster. The traffic estimate excludes token data.",
  ],
};

const PROFILES: Readonly<Record<Family, Profile>> = { consul, redis, etcd, cassandra };

export function profileOf({ family, preset, facts }: Configuration): Profile {
  if (facts.some(({ sets, value }) => sets === "replicas" && value === 0))
    return redisWithoutReplicas;
  return preset === "consul-raft" ? consulRaft : PROFILES[family];
}
