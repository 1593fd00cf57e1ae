/** Shared declarations of the models that run over memberlist: its parameters, and the values that follow from them. */
import type { Limitation, Limitations, LimitedRun } from "../limitations.js";
import type { Model } from "../model.js";
import type { Protocol, TimedRun } from "../protocol.js";
import { FALSE_ALARMS, subjects } from "./detector.js";
import {
  backgroundLoad,
  probeTimeoutWarning,
  memberSizes,
  probeInterval,
  probeTimeout,
  refusedState,
  swimShared,
  memberBytes,
  refusedMiB,
} from "./swim.js";
import { newsBeyondSample } from "./swim-sample.js";
import { CONFIRMATIONS_MAX, periodsOf, pushPullScale, swimModel, ticksOf } from "./swim-model.js";
import { onOff, whole } from "./parameters.js";
import { ALARM_IS_RAISED, BELIEFS_ARE_TRUE, DEAD_ARE_DOWN, groupsAgree } from "./laws.js";

export const memberlistParameters = {
  subjects,
  probeInterval: { ...probeInterval, tunable: [750, 1000, 2000] },
  probeTimeout,
  indirectChecks: whole(
    "nodes asked to probe indirectly when a ping times out",
    [3, 0, 16],
    "nodes",
  ),
  suspicionMult: {
    ...whole(
      "the minimum suspicion timeout is suspicionMult * log10(nodes) probe intervals; it applies after suspicionMult - 2 confirmations",
      [4, 1, 100],
      "",
    ),
    tunable: [2, 3, 4, 5, 6],
  },
  suspicionMaxTimeoutMult: whole(
    "maximum suspicion timeout as a multiple of the minimum",
    [6, 1, 20],
    "",
  ),
  awarenessMaxMultiplier: whole(
    "largest factor by which poor local health lengthens the probe interval; 1 = local health is off",
    [8, 1, 16],
    "",
  ),
  retransmitMult: whole(
    "a node sends each update retransmitMult * log10(nodes) times",
    [4, 0, 20],
    "",
  ),
  gossipInterval: whole(
    "time between gossip packets while updates are queued",
    [200, 20, 60_000],
    "ms",
  ),
  gossipNodes: whole("nodes to gossip to per interval", [3, 0, 24], "nodes"),
  gossipToTheDeadTime: whole(
    "how long a dead node still receives gossip",
    [30_000, 0, 3_600_000],
    "ms",
  ),
  pushPullInterval: whole(
    "time between full state syncs, scaled up above 32 nodes; 0 = never",
    [30_000, 0, 3_600_000],
    "ms",
  ),
  udpBufferSize: whole("maximum packet size", [1400, 500, 65_000], "bytes"),
  tcpPings: onOff("whether a node also pings over TCP during an indirect probe", 1),
  nacks: onOff("whether indirect probers report a missing ack", 1),
  buddy: onOff("whether a ping to a suspect carries the suspicion", 1),
  ...memberSizes,
  backgroundLoad,
  reconnectInterval: whole(
    "time between attempts to reconnect to a failed member, 30 s in Serf and Consul; 0 = never, as in plain memberlist",
    [0, 0, 3_600_000],
    "ms",
  ),
} satisfies Protocol["parameters"];
type Name = keyof typeof memberlistParameters;

/** A compound message has its type and count once, and a length for each part (net.go). */
const COMPOUND_BYTES = 2;
const PART_BYTES = 2;
/** With these a helper keeps 16 requests. Even if every probe of a cluster fails, it has 1.5 on average. */
const SPARE_RELAYS = 13;

type Sized = Pick<TimedRun<Name>, "nodes" | "parameters">;
/**
 * A node that suspects a member is an "accuser", and each accuser after the first confirms the suspicion. Returns how
 * many confirmations shorten it to its minimum timeout (suspicion.go), or 0 if the cluster is too small to supply them.
 */
function confirmations({ nodes, parameters }: Sized): number {
  const wanted = Math.max(0, parameters.suspicionMult - 2);
  return nodes < wanted + 2 ? 0 : wanted;
}
// The sizes of an "alarm" (a suspect or dead update) and of an alive update. The constants here, and in `pingBytes` and
// `requestBytes` below, follow from the names of the fields, which MessagePack writes out.
const alarmBytes = ({ parameters }: Sized): number => PART_BYTES + 31 + 2 * parameters.nameBytes;
const aliveBytes = ({ parameters }: Sized): number =>
  PART_BYTES + 62 + parameters.nameBytes + parameters.metaBytes;

/**
 * The `model` entry of `memberlistModel` below: SWIM's state and messages, with memberlist's features. `sizes` are the
 * whole numbers that the steps read; a flag is 1 or 0.
 */
export const memberlistState: Model<Name> = {
  extends: swimModel,
  sizes: {
    isRoundRobin: () => 1,
    hasSuspicion: () => 1,
    hasNacks: ({ parameters }) => parameters.nacks,
    hasBuddy: ({ parameters }) => parameters.buddy,
    hasTcpPings: ({ parameters }) => parameters.tcpPings,
    healthMax: ({ parameters }) => parameters.awarenessMaxMultiplier - 1,
    confirmations: (settings) => Math.min(confirmations(settings), CONFIRMATIONS_MAX),
    lacksConfirmations: (settings) => Number(confirmations(settings) > CONFIRMATIONS_MAX),
    spareRelays: ({ parameters }) => parameters.nacks * SPARE_RELAYS,
    // The bits kept of each accuser's id, to recognise a repeated accusation. The ids share one 32-bit word, which must
    // hold one for each confirmation: 2 of 16 bits, 4 of 8 bits, or 8 of 4 bits.
    markBits(settings) {
      const count = confirmations(settings);
      if (count <= 2) return 16;
      return count <= 4 ? 8 : 4;
    },
    gossipTicks: (settings) => ticksOf(settings.parameters.gossipInterval, settings),
    gossipNodes: ({ parameters }) => parameters.gossipNodes,
    gossipToDeadTicks: (settings) => ticksOf(settings.parameters.gossipToTheDeadTime, settings),
    // An "exchange" is a full state sync. `pushPullScale` stretches its interval in large clusters.
    exchangePeriods: ({ nodes, parameters }) =>
      periodsOf(parameters.pushPullInterval * pushPullScale(nodes), parameters.probeInterval),
    reconnectPeriods: ({ parameters }) =>
      periodsOf(parameters.reconnectInterval, parameters.probeInterval),
    refusedMiB,
    pingBytes: ({ parameters }) => 46 + 2 * parameters.nameBytes,
    requestBytes: ({ parameters }) => 72 + 2 * parameters.nameBytes,
    ackBytes: () => 10,
    alarmBytes,
    aliveBytes,
    memberBytes,
    packetBytes: ({ parameters }) => parameters.udpBufferSize - COMPOUND_BYTES,
    // The most updates in one packet. The model follows only a sample of the cluster, the tracked nodes, and a packet
    // has at most one update about each of them.
    piecesMax(settings) {
      const { subjects: trackedNodes, udpBufferSize } = settings.parameters;
      const smallestUpdateBytes = Math.min(alarmBytes(settings), aliveBytes(settings));
      return Math.min(trackedNodes, Math.floor(udpBufferSize / smallestUpdateBytes));
    },
  },
};

const minSuspicionPeriods = ({ nodes, parameters }: Sized): number =>
  parameters.suspicionMult * Math.max(1, Math.log10(nodes));

/** The periods until a crashed node has almost surely been probed. */
const PROBED_PERIODS = 18;
/** The gossip intervals until an update reaches everyone. */
const SPREAD_INTERVALS = 10;
/** Reconnect intervals within which some member contacts a lone failed node, with 95 % probability. */
const RECONNECTS = 3;
/** In clusters up to this size, a suspicion may not get the confirmations that shorten it. */
const FEW_NODES = 32;

/**
 * The periods after a fault until all nodes know of it: the time for a probe, the suspicion timeout and gossip. A node
 * that returns may also have to wait for a full state sync or a reconnect.
 */
export function memberlistSettles({ nodes, parameters, hasReturns }: TimedRun<Name>): number {
  const { suspicionMaxTimeoutMult, gossipInterval, pushPullInterval } = parameters;
  // Allow for the maximum timeout in a small cluster, and for twice the minimum in a larger one.
  const timeoutFactor = nodes <= FEW_NODES ? suspicionMaxTimeoutMult : 2;
  const suspicionPeriods = minSuspicionPeriods({ nodes, parameters }) * timeoutFactor;
  const exchangeMs = pushPullInterval * pushPullScale(nodes);
  const returnMs = Math.max(exchangeMs, RECONNECTS * parameters.reconnectInterval);
  const waitMs = SPREAD_INTERVALS * gossipInterval + (hasReturns ? returnMs : 0);
  return PROBED_PERIODS + suspicionPeriods + waitMs / parameters.probeInterval;
}

/** A warning when the sides of a long partition stay apart, because they have declared each other dead. */
function lastingSplitWarning({ parameters, cutMs }: LimitedRun<Name>): Limitation | undefined {
  const { reconnectInterval, joinInterval = 0, gossipToTheDeadTime } = parameters;
  if (reconnectInterval > 0 || joinInterval > 0 || cutMs <= gossipToTheDeadTime) return undefined;
  return {
    measures: [],
    why: "plain memberlist does not contact members that it has declared dead, so the sides of a long partition stay apart; Serf and Consul reconnect (--set reconnectInterval=30s)",
  };
}

/**
 * Verdicts rise steeply as a partition approaches the suspicion timeout, and the model's rise is late. With 40 of 120
 * nodes cut off for 8 s, 0.3 s less than the timeout, memberlist 0.2.2 had 1,657 verdicts, and the model about 1,400.
 */
function cutNearTimeout(run: LimitedRun<Name>): Limitation | false {
  const { cutMs, measured, parameters } = run;
  const endMs = (minSuspicionPeriods(run) + 0.25) * parameters.probeInterval;
  const isNear = cutMs > endMs / 2 && cutMs < endMs;
  return (
    isNear &&
    (measured["healthyAccused"] ?? 0) > 0 && {
      measures: [...FALSE_ALARMS, "healthyAccused"],
      why: `after a partition that ends just before suspicions time out, real members give more wrong verdicts; use a partition of at least ${Math.ceil(endMs / 100) / 10} s`,
    }
  );
}

/** @param trackedMax the maximum of the model's `subjects` */
export const memberlistLimitations = (
  run: LimitedRun<Name>,
  trackedMax: number,
): ReturnType<Limitations> => [
  probeTimeoutWarning(run),
  refusedState(run),
  lastingSplitWarning(run),
  cutNearTimeout(run),
  newsBeyondSample(run, trackedMax, {
    alarm: alarmBytes(run),
    alive: aliveBytes(run),
    packet: run.parameters.udpBufferSize,
    gossipPackets:
      (run.parameters.gossipNodes * run.parameters.probeInterval) / run.parameters.gossipInterval,
  }),
  run.pauseMs > 0 && {
    measures: ["slowAlarmsPerNodeHour", "slowAlarmsPerNode", "healthyAccused"],
    why: "after a pause, a real process still fires a missed timer, and so may suspect other members; use a slow node instead of a pause",
  },
];

/** The entries of a protocol's declaration that all memberlist models share. Each adds its names and measures. */
export const memberlistModel = {
  ...swimShared,
  model: memberlistState,
  timing: { ...swimShared.timing, settles: memberlistSettles },
  // Without reconnects or joins, groups that have declared each other dead never merge again.
  eventually: ({ reconnectInterval, joinInterval = 0 }) =>
    reconnectInterval + joinInterval > 0
      ? BELIEFS_ARE_TRUE
      : { ...groupsAgree("dead"), ...DEAD_ARE_DOWN },
  sometimes: ALARM_IS_RAISED,
} satisfies Partial<Protocol<Name>>;
