/**
 * Declares the model of a hash ring in a gossiped key-value store; its steps are in steps.ts. Each node runs one
 * instance of a service. The ring has an entry for each instance, with its tokens (its positions on the ring) and its
 * latest heartbeat. Every node keeps a copy of the ring, and considers an instance unhealthy if its heartbeat is old.
 *
 * To save memory, nodes keep entries only for a sample of `subjects` tracked instances, which represent all others.
 */
import { defineProtocol } from "../define.js";
import type { Measures, ParameterSpec } from "../protocol.js";
import { believerField, CALM_NODE_ROUNDS, detectorMeasures, subjects } from "../shared/detector.js";
import { fanout } from "../shared/rumor.js";
import { DATAGRAM_BYTES, FALSE_BELIEFS_AT_END } from "../shared/swim.js";
import { whole } from "../shared/parameters.js";
import { believes } from "../shared/knows.js";
import { Counters } from "../shared/counters.js";
import { f64s, lastOf, meanOf, measure, mostOf, ratio } from "../shared/measure.js";
import { pushPullScale, retransmitLimit } from "../shared/swim-model.js";
import { JUDGES_LARGE_MESSAGES, largeUnderLoss } from "../shared/large-messages.js";
import { modelField } from "../shared/fields.js";
import { agreement, agreementText, overdueShare, overdueText } from "../shared/agreement.js";
import { DETECTOR_ANSWERS } from "../shared/answers.js";
import { overload, trackedForOverload } from "./overload.js";
import { systems } from "./systems.js";
import { ALARM_IS_RAISED, LIVE_ARE_UP, noDeadIsTrusted } from "../shared/laws.js";

/** The shortest partition after which the nodes of its two sides can have forgotten each other. */
const FORGETTING_PARTITION_MS = 60_000;
/** The error of that estimate (`forgetMs` in steps/partitions.ts). */
const FORGETTING_ERROR = 0.4;
const AGES = ["heartbeatAge", "oldestHeartbeatAge"];
/** Wire sizes of a ring entry without its tokens, and of each token. */
const ENTRY_BYTES = 100;
const TOKEN_BYTES = 5;
/** Time for a heartbeat to reach all nodes, and for one exchange to repair what it missed. */
const SPREAD_MS = 60_000;
/** An entry counts heartbeats in 16 bits. */
const HEARTBEATS_MAX = 65_000;
const GOLDEN_RATIO = (1 + Math.sqrt(5)) / 2;
/** Counters that accumulate over the trial. */
const TALLIES = [
  "offered", // entries that arrived at a receive queue
  "dropped", // those of them that found it full
  "leftOut", // entries that did not fit into a packet
] as const;
/** Sums over the live nodes, which steps/measure.ts recomputes in each step. */
const GAUGES = [
  "ages", // the ages of the heartbeats that they know, in ticks
  "known", // the number of heartbeats in `ages`
  "ghosts", // entries that still show an instance which has left
  "backlog", // entries that wait in receive queues
  "oldest", // the age of each node's oldest heartbeat, for a sample of nodes
  "watchers", // the number of nodes in that sample
] as const;

// `whole` declares an integer parameter from its description, [default, minimum, maximum] and unit.
const parameters = {
  subjects,
  fanout: {
    ...fanout,
    description: "number of peers that a node gossips to in each interval",
    default: 3,
  },
  gossipInterval: whole(
    "time between gossip packets; sets the clock period",
    [200, 10, 60_000],
    "ms",
  ),
  heartbeatInterval: whole("time between an instance's heartbeats", [5000, 200, 600_000], "ms"),
  heartbeatTimeout: whole(
    "heartbeat age at which an instance becomes unhealthy",
    [60_000, 200, 3_600_000],
    "ms",
  ),
  retransmitMult: whole(
    "a node sends each entry retransmitMult * ceil(log10(n + 1)) times",
    [4, 1, 20],
    "times",
  ),
  pushPullInterval: whole(
    "time between full ring syncs, scaled up above 32 nodes",
    [30_000, 200, 3_600_000],
    "ms",
  ),
  tokens: whole("tokens per instance; each adds 5 bytes to its entry", [128, 0, 4096], "tokens"),
  packetBytes: whole("maximum packet size", [10_485_760, 512, 1_073_741_824], "bytes"),
  queue: whole(
    "capacity of the receive queue; further messages are dropped",
    [1024, 1, 1_000_000],
    "messages",
  ),
  mergesPerSecond: whole(
    "messages that a node merges per second",
    [10_000, 1, 100_000_000],
    "messages/s",
  ),
  leaveAt: whole(
    "time at which the last tracked instance leaves the ring; 0 = never",
    [0, 0, 86_400_000],
    "ms",
  ),
  tombstone: whole(
    "how long nodes keep the entry of an instance that has left",
    [300_000, 0, 86_400_000],
    "ms",
  ),
  rejoinInterval: whole(
    "time between an instance's attempts to rejoin all members; 0 = never",
    [0, 0, 3_600_000],
    "ms",
  ),
} satisfies Record<string, ParameterSpec>;

const entryBytes = ({ tokens }: { readonly tokens: number }): number =>
  ENTRY_BYTES + TOKEN_BYTES * tokens;

/**
 * A stride that visits each of `count` positions once, and spreads consecutive visits evenly. It assigns the heartbeat
 * times to the tracked instances. For 8 positions it is 5, which gives the order 0, 5, 2, 7, 4, 1, 6, 3.
 */
function strideOf(count: number): number {
  const gcd = (a: number, b: number): number => (b === 0 ? a : gcd(b, a % b));
  let stride = Math.round(count / GOLDEN_RATIO);
  while (gcd(count, stride) !== 1) stride++;
  return stride;
}

/**
 * An instance that stops is unhealthy after one timeout, and one that was cut off returns within one rejoin interval. A
 * trial lasts for the longer of the two, plus the time for the next heartbeat to reach all nodes.
 * @returns the default length of a trial, in gossip intervals
 */
function trialLength(given: Readonly<Record<keyof typeof parameters, number>>): number {
  const waitMs = Math.max(given.heartbeatTimeout, given.rejoinInterval);
  const recoveryMs = Math.max(SPREAD_MS, given.heartbeatInterval + SPREAD_MS / 2);
  return (waitMs + recoveryMs) / given.gossipInterval;
}

/**
 * How reports present the model's own measures. `from` names the raw value in the summary of a trial. `unfinished`
 * names a share of unfinished work: if that is high, the time is only a lower bound.
 */
const named: Measures["named"] = {
  agreement: agreementText("change"),
  overdueShare: overdueText("change"),
  droppedShare: measure("share", "entries dropped from full queues", "lower", {
    population: "queued entries",
  }),
  entriesLeftOut: measure("number", "entries that did not fit into a packet", "lower", {
    total: true,
  }),
  heartbeatAge: {
    label: "heartbeat age",
    says: "the latest known heartbeat of a peer is # old",
    unit: "time",
    better: "lower",
    meaning: "since the latest heartbeat that a node has from a peer",
    from: "heartbeatAgeTicks",
    unfinished: ["overdueShare"],
  },
  oldestHeartbeatAge: measure("time", "since the oldest heartbeat in a node's ring", "lower", {
    label: "age of the oldest heartbeat",
    from: "oldestHeartbeatAgeTicks",
    unfinished: ["overdueShare"],
  }),
  falseBeliefsAtEnd: FALSE_BELIEFS_AT_END,
  ghosts: measure("number", "instances that left and are still in a ring", "lower"),
};

// In `firstBeats` and `firstKnown`, "first" is tracked instance 0, whose heartbeats time how fast a change spreads.
const counters = new Counters({
  names: [...TALLIES, ...GAUGES, "firstBeats", "firstKnown", "forgetShare"],
  // The number of its newest heartbeat that any node has, and `forgetShare` of steps/partitions.ts:
  maxima: ["firstBeats", "forgetShare"],
  // The number of its newest heartbeat that all nodes have:
  minima: ["firstKnown"],
});

/** A failure detector's standard measures, plus the values that `derive` computes from the counters in each step. */
const measures = detectorMeasures({
  named,
  // The index of `subjects` in `parameters`.
  subjectsAt: 0,
  cells: counters.cells,
  derive(cells) {
    const counterValue = counters.read(cells);
    const newest = counterValue("firstBeats");
    const knownByAll = counterValue("firstKnown");
    return {
      droppedShare: ratio(counterValue("dropped"), counterValue("offered")),
      entriesLeftOut: counterValue("leftOut"),
      heartbeatAgeTicks: ratio(counterValue("ages"), counterValue("known")),
      oldestHeartbeatAgeTicks: ratio(counterValue("oldest"), counterValue("watchers")),
      ghosts: counterValue("ghosts"),
      forgetShare: Math.max(0, counterValue("forgetShare")),
      messagesWaiting: counterValue("backlog"),
      // Neither maximum nor minimum is finite while nobody is up.
      firstBeats: Number.isFinite(newest) ? newest : 0,
      firstKnownByAll: Number.isFinite(knownByAll) ? knownByAll : 0,
    };
  },
});

export default defineProtocol({
  title: "Ring in a gossiped key-value store",
  summary:
    "instances rewrite their entries at each heartbeat; a node that receives a newer entry passes it on",
  // The headline measures of a report, for each kind of scenario. `calm` is one without faults.
  answer: {
    ...DETECTOR_ANSWERS,
    calm: ["agreement", "bytesPerNodeSecond", "heartbeatAge", "falseAlarmsPerNodeHour"],
    pause: ["falseAlarmsPerNodeHour", "falseBeliefsAtEnd", "bytesPerNodeSecond"],
  },
  source: "Grafana dskit, ring/ and kv/memberlist, as Loki and Mimir run it",
  follows: "Grafana dskit of August 2026",
  parameters,
  clocks: ["event"],
  overTcp: true,
  // dskit's tcp_transport.go opens a connection for each packet, and gives up after packet-dial-timeout. That is 5 s,
  // or 2 s in some releases.
  breakAfterMs: 5000,
  // No coverage ends a trial, because there is always a next heartbeat to spread.
  endless: true,
  length: trialLength,
  // The length of a trial without faults, in nodes times rounds: half that of other failure detectors.
  timing: { calmNodeRounds: CALM_NODE_ROUNDS / 2 },
  systems,
  defaultsAt: (nodes, given) => trackedForOverload(nodes, given, entryBytes(given)),
  refuses: ({ rounds, parameters: { gossipInterval, heartbeatInterval } }) => {
    const most = Math.floor((HEARTBEATS_MAX * heartbeatInterval) / gossipInterval);
    return rounds > most
      ? `a trial is limited to ${HEARTBEATS_MAX} heartbeats: use --max-rounds ${most} or less`
      : undefined;
  },
  // A trial goes on after a round without messages.
  rests: () => true,
  periodMs: ({ gossipInterval }) => gossipInterval,
  fields: ({ parameters: given, shards }) => [
    believerField({ parameters: given, shards }),
    modelField("tallies", { shared: true }),
  ],
  model: {
    caps: {
      splits: {
        meaning:
          "the model follows at most 8 ranges of nodes that partitions cut off, and ignored further ones",
        remedy: "use fewer different partitions",
      },
    },
    sizes: {
      transmits: retransmitLimit,
      // Shuffles the evenly spaced heartbeat times among the tracked instances.
      phaseStride: ({ parameters: given }) => strideOf(given.subjects),
      entryBytes: ({ parameters: given }) => entryBytes(given),
      exchangeMs: ({ nodes, parameters: given }) => given.pushPullInterval * pushPullScale(nodes),
      rejoinPeriods: ({ parameters: { rejoinInterval, gossipInterval } }) =>
        rejoinInterval === 0 ? 0 : Math.max(1, Math.floor(rejoinInterval / gossipInterval)),
    },
    types: {
      // What a node knows of one tracked instance. In a type, ":1" is a width in bits.
      Entry: {
        // The number of the newest known heartbeat; 0 = the instance is unknown.
        beats: "u16",
        // How many more times the node will send this entry.
        transmits: "u8",
        hasLeft: "bool:1",
        isUnhealthy: "bool:1",
        // This byte lies at bit 24 of word 0, on top of the two booleans, so that both can be tested at once.
        flags: "u8 @0.24",
      },
      Beats: "u16[subjects]",
      // A partition as a node sees it: the range of node ids that is cut off, how many turns that has lasted, and
      // whether the node has forgotten the other side.
      Split: { first: "u32", end: "u32", turns: "u32:31", isForgotten: "bool:1" },
    },
    node: {
      // The members of this group are stored together. Steps read them directly, as in `node.waiting`.
      rows: {
        // The length that the receive queue had at the tick `countedAt`. "scratch" keeps a member out of the digest,
        // the hash of a trial's results.
        waiting: "f32 scratch",
        countedAt: "u32",
        // The share of the recent entries that the queue dropped.
        dropping: "f32 scratch",
        // How many of `splits` are in use.
        splitCount: "u32",
      },
      entries: "Entry[subjects]",
      splits: "Split[8]",
      // The sum of the entries' `beats`, if the last measurement found all healthy and none has changed since. Else 0.
      healthyBeatSum: "u32 scratch",
    },
    tallies: { tallies: f64s(TALLIES) },
    scratch: {
      // The tracked instances that are down or have left. The measures of heartbeat age omit them.
      ageless: "bits[64]",
      // For each tracked instance, how many nodes have no heartbeat of it.
      unknowing: "u32[subjects]",
      // The content of the packet that is being built.
      beats: "Beats",
    },
    messages: {
      // `beats[s]` is the heartbeat number of tracked instance s, or 0 if the message omits it. Only the last tracked
      // instance, the "leaver", can leave the ring, so one flag suffices to say that it has.
      entries: { leaverHasLeft: "bool", beats: "Beats" },
      // The two halves of a full ring sync have the same members as `entries`.
      exchange: "entries",
      exchangeAnswer: "entries",
    },
    // The messages that count as carrying the spread item, here the heartbeats.
    copies: ["entries"],
  },
  measures: {
    ...measures,
    // The digest leaves out the last counters, from `firstBeats` on.
    undigested: 3,
    summary(series) {
      const last = (name: string): number => lastOf(series[name]);
      const secondHalfMean = (ages: readonly number[] = []): number =>
        meanOf(ages.slice(Math.floor(ages.length / 2)));
      return {
        ...measures.summary(series),
        agreementSteps: agreement(series.firstBeats ?? [], series.firstKnownByAll ?? []),
        overdueShare: overdueShare(series.firstBeats ?? [], series.firstKnownByAll ?? []),
        droppedShare: last("droppedShare"),
        entriesLeftOut: last("entriesLeftOut"),
        heartbeatAgeTicks: secondHalfMean(series.heartbeatAgeTicks),
        oldestHeartbeatAgeTicks: secondHalfMean(series.oldestHeartbeatAgeTicks),
        falseBeliefsAtEnd: last("falseBeliefs"),
        ghosts: last("ghosts"),
      };
    },
  },
  ...JUDGES_LARGE_MESSAGES,
  limitations: (run) => [
    // Heartbeats travel in datagrams. Only a node that returns waits for an exchange of the whole ring, over TCP.
    (run.cutMs + run.restartMs > 0 || run.hasChurn) &&
      largeUnderLoss(run.nodes * entryBytes(run.parameters), run.lossRatio, ["rejoin"]),
    overload(run, entryBytes(run.parameters)),
    Math.abs(mostOf(run.series.forgetShare) - 1) < FORGETTING_ERROR && {
      measures: ["rejoin", "falseBeliefsAtEnd", "falseBeliefs", "ghosts", ...AGES],
      why: "the partition lasts about as long as its sides take to forget each other, and the model only estimates that time; use a much shorter or longer partition",
    },
    run.cutMs > FORGETTING_PARTITION_MS &&
      run.parameters.rejoinInterval === 0 && {
        measures: [],
        why: "the sides of a long partition forget each other, and stay apart without rejoin_interval (--set rejoinInterval=60s)",
      },
  ],
  wireBytes: () => ({ rumor: DATAGRAM_BYTES, control: DATAGRAM_BYTES }),
  messages: { 1: "heartbeats", 2: "exchange", 3: "answer to an exchange" },
  // What must hold some time after the last fault. Live nodes need to see each other as up only with a rejoinInterval,
  // because without one the sides of a long partition stay apart.
  eventually: ({ rejoinInterval }) => ({
    ...(rejoinInterval > 0 && LIVE_ARE_UP),
    ...noDeadIsTrusted((member, node, s) => {
      // The node trusts tracked instance s if it knows a heartbeat, and has marked it neither unhealthy nor left.
      const entry = (name: string): number => member(node, "entries", s, name);
      return entry("beats") > 0 && entry("isUnhealthy") + entry("hasLeft") === 0;
    }),
  }),
  sometimes: ALARM_IS_RAISED,
  knows: believes(({ member }, s) => {
    if (member("entries", s, "isUnhealthy") === 1) return "down";
    return member("entries", s, "hasLeft") === 1 ? "left" : "up";
  }),
});
