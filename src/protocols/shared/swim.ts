/**
 * Shared declarations of the SWIM family: parameters, warnings and measures. Their state is in swim-model.ts. Nodes
 * keep beliefs only about a sample of the cluster, the tracked nodes (`subjects`). An "exchange" is a full state sync.
 */
import type { Measures, ParameterSpec, Protocol, ProtocolSettings } from "../protocol.js";
import type { Limitation } from "../limitations.js";
import { formatBytes, formatNodes } from "../../shared/units.js";
import {
  CALM_NODE_ROUNDS,
  detectorFields,
  detectorLength,
  detectorMeasures,
  subjects,
  WIDE_TRACKED_MAX,
  wideMeasures,
} from "./detector.js";
import { believesStatus } from "./knows.js";
import { onOff, whole } from "./parameters.js";
import { Counters } from "./counters.js";
import { lastOf, measure, mostOf } from "./measure.js";
import { TALLIES } from "./swim-model.js";

/** Counters that are recomputed in each step, unlike the cumulative TALLIES. `spreaders` have updates queued. */
const GAUGES = ["healthScores", "unhealthyNodes", "spreaders"] as const;
/** IPv4 and UDP headers, and a message with only type and sequence number. */
export const DATAGRAM_BYTES = 28 + 13;

export const probeInterval = whole(
  "time between a node's probes; sets the clock period",
  [1000, 20, 600_000],
  "ms",
);
export const probeTimeout = whole(
  "how long a node waits for an ack before probing indirectly",
  [500, 10, 300_000],
  "ms",
);
/** A sample has its news in bursts, which distorts partitions and restarts. So a cluster tracks all nodes if it can. */
export const wideSubjects: ParameterSpec = {
  ...subjects,
  description: `number of nodes that every node monitors; by default all in a cluster of up to ${WIDE_TRACKED_MAX}`,
  max: WIDE_TRACKED_MAX,
};
/** The first parameters of all models of the family, which the shared steps read. */
export const swimParameters = {
  subjects,
  probeInterval,
  probeTimeout,
  indirectChecks: whole(
    "nodes asked to probe indirectly when a ping times out (k)",
    [3, 0, 32],
    "nodes",
  ),
};
export const backgroundLoad = onOff(
  "whether an update about a tracked node takes up as much packet space as updates about all the nodes it represents",
  1,
);

export const memberSizes = {
  nameBytes: whole("length of a node's name", [12, 1, 128], "bytes"),
  metaBytes: whole("size of a node's metadata", [100, 0, 512], "bytes"),
  stateLimit: whole(
    "size limit of a full state sync (memberlist: 20 MiB if encrypted, 40 MiB after v0.6.0); 0 = no limit",
    [0, 0, 4096],
    "MiB",
  ),
};
/** The most members that memberlist accepts in an exchange of full state. */
const STATE_NODES_MAX = 1_048_576;
/** The bytes of a member in an exchange, without its name and metadata. */
const MEMBER_OVERHEAD_BYTES = 70;
const MIB = 1_048_576;

/** A warning when the probe's timeout leaves no time for an indirect probe. */
export function probeTimeoutWarning({
  parameters,
}: Pick<ProtocolSettings, "parameters">): Limitation | undefined {
  const {
    probeInterval: period = 1000,
    probeTimeout: timeout = 500,
    indirectChecks = 0,
  } = parameters;
  if (timeout < period || indirectChecks === 0) return undefined;
  return {
    measures: [],
    why: `probeTimeout (${timeout} ms) is not shorter than probeInterval (${period} ms): a probe fails before an indirect ack can arrive`,
  };
}

/** Bytes of a member in an exchange of full state. */
export function memberBytes({ parameters }: Pick<ProtocolSettings, "parameters">): number {
  return MEMBER_OVERHEAD_BYTES + (parameters.nameBytes ?? 0) + (parameters.metaBytes ?? 0);
}

/**
 * The size at which this cluster's exchanges are cut off, or 0 if they are accepted. memberlist's net.go refuses an
 * exchange that has too many members, or more than `stateLimit` MiB.
 */
export function refusedMiB(settings: Pick<ProtocolSettings, "nodes" | "parameters">): number {
  const {
    nodes,
    parameters: { stateLimit = 0 },
  } = settings;
  const isUnlimited = stateLimit === 0;
  if (isUnlimited) return 0;
  const isTooLarge = nodes > STATE_NODES_MAX || nodes * memberBytes(settings) > stateLimit * MIB;
  return isTooLarge ? stateLimit : 0;
}

/** A warning when the cluster is so large that its exchanges of full state are refused. */
export function refusedState(
  settings: Pick<ProtocolSettings, "nodes" | "parameters">,
): Limitation | undefined {
  const {
    nodes,
    parameters: { stateLimit, pushPullInterval = 0 },
  } = settings;
  if (pushPullInterval === 0 || refusedMiB(settings) === 0) return undefined;
  const bytes = nodes * memberBytes(settings);
  return {
    measures: [],
    why: `a full state sync contains ${formatNodes(nodes)} members (${formatBytes(bytes)}), but syncs are refused beyond ${STATE_NODES_MAX} members or ${stateLimit} MiB (stateLimit)`,
  };
}

/**
 * The longest delay of a timer, in ticks: the probe timeout, the gossip interval or one period. A suspicion lasts
 * longer, but gets its timer only when it ends within a period.
 */
function swimTimerTicks(settings: Pick<ProtocolSettings, "periodTicks" | "parameters">): number {
  const { periodTicks, parameters } = settings;
  const { probeInterval: period = 1, probeTimeout: timeout = 0, gossipInterval = 0 } = parameters;
  const periods = Math.max(1, timeout / period, gossipInterval / period);
  return Math.ceil(periodTicks * periods) + 1;
}

export const FALSE_BELIEFS_AT_END = measure(
  "number",
  "wrong verdicts about tracked nodes that remain at the end",
  "lower",
  {
    label: "wrong verdicts at the end",
    says: "# wrong verdicts remain at the end",
    none: "without a lasting wrong verdict",
  },
);

const SWIM_MEASURES: Measures["named"] = {
  newsCrowdedOut: measure("number", "updates that did not fit into a packet", "lower", {
    total: true,
  }),
  failedProbeRatio: measure("share", "unanswered probes", "lower", { population: "probes" }),
  falseSuspicions: measure("number", "suspicions of live nodes", "lower", { total: true }),
  refutations: measure("number", "suspicions that a tracked node refuted"),
  healthyAccused: measure(
    "number",
    "verdicts about nodes that are neither down nor slow",
    "lower",
    { total: true },
  ),
  exchangesRefused: measure("number", "full state syncs refused as too large", "lower", {
    total: true,
  }),
  falseBeliefsAtEnd: FALSE_BELIEFS_AT_END,
  unhealthyNodesMax: measure("number", "peak number of nodes with a local health score above 0"),
};

const COUNTER_NAMES = [...TALLIES, ...GAUGES];
const counters = new Counters({ names: COUNTER_NAMES });
/**
 * Each counter is recorded as a series of values over time. Most pass through the function `derive`, which runs again
 * whenever one of them changes. `probes` grows all the time, so it is `kept` instead: the engine stores it directly.
 */
const DERIVED_NAMES = COUNTER_NAMES.filter((name) => name !== "probes");

/** The measures of every failure detector, with SWIM's counters added. */
const detector = detectorMeasures({
  named: SWIM_MEASURES,
  // The index of `subjects` in `swimParameters`.
  subjectsAt: 0,
  cells: counters.cells,
  derive(cells) {
    const at = counters.read(cells);
    return Object.fromEntries(DERIVED_NAMES.map((name) => [name, at(name)]));
  },
});

export const swimMeasures: Measures = {
  ...detector,
  kept: ["probes"],
  summary(series) {
    const last = (name: string): number => lastOf(series[name]);
    const probes = last("probes");
    return {
      ...detector.summary(series),
      newsCrowdedOut: last("newsCrowdedOut"),
      failedProbeRatio: probes === 0 ? null : last("failedProbes") / probes,
      falseSuspicions: last("falseSuspicions"),
      falseBeliefsAtEnd: last("falseBeliefs"),
      refutations: last("refutations"),
      healthyAccused: last("healthyAccused"),
      exchangesRefused: last("exchangesRefused"),
      unhealthyNodesMax: mostOf(series.unhealthyNodes),
    };
  },
};

/** The entries of a model whose parameter `subjects` is `wideSubjects`. */
export const tracksAll = {
  measures: wideMeasures(swimMeasures),
  defaultsAt: (nodes) => (nodes <= WIDE_TRACKED_MAX ? { subjects: nodes } : {}),
} satisfies Partial<Protocol<"subjects">>;

/** Kinds of messages, in the order of swim-model.ts. */
const swimMessages = {
  1: "ping",
  2: "ack",
  3: "request to ping",
  4: "nack",
  5: "gossip",
  6: "ping over TCP",
  7: "ack over TCP",
  8: "exchange",
  9: "answer to an exchange",
};

/** The entries that all models of the family declare. Each adds `timing.settles`, its time to react to a fault. */
export const swimShared = {
  clocks: ["event"],
  fields: detectorFields,
  // There is no rumor whose spread would end the trial, so it runs for `length` periods.
  endless: true,
  length: detectorLength,
  timing: { calmNodeRounds: CALM_NODE_ROUNDS },
  // The protocol itself decides which nodes a node probes and gossips with.
  choosesPeers: false,
  announcesLeaves: true,
  timerTicks: swimTimerTicks,
  periodMs: ({ probeInterval: ms }) => ms,
  wireBytes: () => ({ rumor: DATAGRAM_BYTES, control: DATAGRAM_BYTES }),
  messages: swimMessages,
  knows: believesStatus,
} satisfies Partial<Protocol<keyof typeof swimParameters>>;
