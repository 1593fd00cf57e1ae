/**
 * Cassandra's gossip and failure detection; its steps are in steps.ts.
 *
 * Nodes ("endpoints") exchange the versions of each other's heartbeats in three messages: SYN, ACK and ACK2. The model
 * stores versions only for a sample of the nodes, the tracked nodes or `subjects`. A node considers an endpoint down
 * when phi, a suspicion level that grows with the endpoint's silence, exceeds a threshold.
 */
import { defineProtocol } from "../define.js";
import type { Model } from "../model.js";
import type { Series } from "../protocol.js";
import {
  arrivalMeasures,
  arrivalModel,
  startsWarm,
  arrivalTallies,
  SPREAD_PERIODS,
  threshold,
  windowSize,
} from "../shared/arrivals.js";
import { CALM_NODE_ROUNDS, detectorFields, detectorLength, subjects } from "../shared/detector.js";
import { choice, whole } from "../shared/parameters.js";
import { believesDown } from "../shared/knows.js";
import { Counters } from "../shared/counters.js";
import { finiteOrNull } from "../shared/measure.js";
import { agreement, agreementText, overdueShare, overdueText } from "../shared/agreement.js";
import { DETECTOR_ANSWERS } from "../shared/answers.js";
import { systems } from "./systems.js";
import { ALARM_IS_RAISED, PHI_IS_TRUE } from "../shared/laws.js";
import { seedNodes } from "../shared/committees.js";

/** Fixed bytes per message: a SYN's header, cluster name and partitioner. Other messages need nearly as many. */
const MESSAGE_BYTES = 60;
/** A version is generation * GENERATION + heartbeats. A node's generation starts at 1 and grows with each restart. */
const GENERATION = 2 ** 18;
/** The index of the choice `start=joined`. */
const JOINED = 0;
const TALLIES = ["handled", "handledBySeeds", "synBytes", "ackBytes", "ack2Bytes"] as const;

type Values = readonly number[];

const model: Model = {
  extends: arrivalModel,
  types: {
    // A message has one entry per tracked node: 26 bits of version, and 6 bits for the flags of steps/versions.ts.
    Entry: { version: "u32:26", _flags: "u32:6" },
    Entries: "Entry[subjects]",
    // How many endpoints a node believes to be live or unreachable. `downSubjects` counts the tracked nodes that it
    // considers down, and `noticedShare` is the share of the real failures that it has noticed.
    View: { live: "f64", unreachable: "f64", noticedShare: "f64", downSubjects: "u32" },
  },
  // The flag "scratch" after a type leaves that member out of the digest of the final state.
  node: {
    checked: "u16 scratch", // when the node last checked phi
    stood: "u16 scratch", // when a check last showed that the node itself had stood still (been paused)
  },
  shard: {
    reach: "u32[2] scratch", // a cache for counting the nodes that an outage has made unreachable
    view: "View scratch", // the view of the node whose turn it is
  },
  tallies: arrivalTallies(TALLIES),
  // Temporary sets of tracked nodes: those that a node knows, and those that are newer or older in a message.
  scratch: { known: "Subjects", newer: "Subjects", older: "Subjects" },
  // "@4" starts a member at word 4 of the message. A message that is declared as the name of another has its members.
  messages: {
    syn: { entries: "Entries @4" },
    ack: "syn",
    ack2: "syn",
    echo: { subject: "u32" },
    echoReply: "echo",
  },
  // The messages that deliver new versions.
  copies: ["ack", "ack2"],
};

/**
 * Measurement steps from the first heartbeat of node 0's last generation until every node knows that generation.
 * A series has one sample per measurement step, a tenth of a period. These are unrelated to steps.ts.
 * @param ownVersions per step, the version of node 0 itself
 * @param knownVersions per step, the oldest version of node 0 at any other node
 */
export function restartKnown(ownVersions: Values, knownVersions: Values): number | null {
  const generation = (value = 0): number => Math.floor(value / GENERATION);
  const newest = ownVersions.reduce((most, value) => Math.max(most, generation(value)), 0);
  const restartStep = ownVersions.findIndex((value) => generation(value) === newest);
  const knownStep = knownVersions.findIndex(
    (value, step) => step >= restartStep && generation(value) === newest,
  );
  const hasRestarted = newest >= 2;
  return hasRestarted && knownStep >= 0 ? knownStep - restartStep : null;
}

/**
 * Measurement steps from the last return of node 0 until nobody believes it to be down. Per step, `firstIsDown` is 1
 * while node 0 is down, and `firstBelievers` is the number of nodes that believe so.
 */
export function restartUp({ firstIsDown = [], firstBelievers = [] }: Series): number | null {
  const start = firstIsDown.findLastIndex(
    (down, step) => down === 0 && firstIsDown[step - 1] === 1,
  );
  if (start < 0) return null;
  const end = firstBelievers.findIndex((believers, step) => step >= start && believers === 0);
  return end < 0 ? null : end - start;
}

const counters = new Counters({
  names: [
    ...TALLIES,
    // "first" means node 0, whose heartbeats are used to measure how fast news spreads.
    "firstVersion", // its own version
    "firstKnown", // its oldest version at any other node
    "firstBelievers", // the number of nodes that believe it to be down
    "firstDown", // 1 while it is down
  ],
  maxima: ["firstVersion"],
  minima: ["firstKnown"],
  series: (at, { nodes }) => ({
    synBytesPerNode: at("synBytes") / nodes,
    ackBytesPerNode: at("ackBytes") / nodes,
    ack2BytesPerNode: at("ack2Bytes") / nodes,
    // Neither maximum nor minimum is finite while nobody is up.
    firstVersion: finiteOrNull(at("firstVersion")) ?? 0,
    firstKnownByAll: finiteOrNull(at("firstKnown")) ?? 0,
    firstBelievers: at("firstBelievers"),
    firstIsDown: at("firstDown"),
  }),
});

// `needs: "return"` marks a measure that has a value only if a node comes back. `from` is the key of its raw value,
// in which "Steps" says that the time is counted in measurement steps.
const measures = counters.measures({
  agreement: counters.overTrial(
    (series) => agreement(series.firstVersion, series.firstKnownByAll),
    agreementText("heartbeat"),
  ),
  overdueShare: counters.overTrial(
    (series) => overdueShare(series.firstVersion, series.firstKnownByAll),
    overdueText("heartbeat"),
  ),
  restartKnown: counters.overTrial(
    (series) => restartKnown(series.firstVersion, series.firstKnownByAll),
    {
      unit: "time",
      better: "lower",
      meaning: "from a restart until all nodes know of it",
      needs: "return",
      from: "restartKnownSteps",
    },
  ),
  restartUp: counters.overTrial(restartUp, {
    unit: "time",
    better: "lower",
    meaning: "from a node's restart until no node considers it down",
    needs: "return",
    from: "restartUpSteps",
  }),
  seedLoadShare: counters.share("handledBySeeds", "handled", {
    better: "lower",
    meaning: "messages that the seeds handle",
    population: "received messages",
  }),
});

export default defineProtocol({
  title: "Cassandra gossip",
  summary:
    "a node sends digests to a live node, an unreachable one and a seed; phi marks a node down, an echo marks it up",
  answer: { ...DETECTOR_ANSWERS, calm: ["agreement", ...DETECTOR_ANSWERS.calm] },
  committees: ({ seeds }, nodes) => [seedNodes(seeds, nodes)],
  source: "Apache Cassandra, org.apache.cassandra.gms: Gossiper, FailureDetector, verb handlers",
  follows: "Cassandra 3.11",
  parameters: {
    subjects,
    seeds: {
      ...whole("seed nodes, evenly spaced by id", [3, 1, 64], "nodes"),
      distinctPeers: true,
    },
    threshold: { ...threshold, tunable: [5, 6, 8, 10, 12, 16] },
    start: choice("nodes known at the start: all nodes, or only the seeds", ["joined", "cold"]),
    clientTimeout: whole(
      "timeout for removing a silent gossip-only member (fat client); 0 = ring members, which are never removed",
      [0, 0, 3600],
      "periods",
    ),
    quarantine: whole(
      "how long a node ignores gossip about a removed endpoint",
      [60, 1, 3600],
      "periods",
    ),
    windowSize,
    digestBytes: whole(
      "size of an endpoint's address, generation and version",
      [15, 1, 64],
      "bytes",
    ),
    heartbeatBytes: whole("size of a heartbeat-only endpoint update", [20, 1, 256], "bytes"),
    stateBytes: whole("size of an endpoint's full state", [600, 1, 65_536], "bytes"),
  },
  clocks: ["event"],
  roundTicks: 3, // one for each of SYN, ACK and ACK2
  overTcp: true,
  // A period without messages does not end the trial.
  rests: () => true,
  endless: true,
  length: detectorLength,
  ...startsWarm(({ parameters }) => parameters.start === JOINED),
  timing: {
    // The periods that a trial must last after a fault, until the timeouts have expired. Phi reaches the threshold
    // after a silence of threshold * ln 10 mean heartbeat intervals, and that mean is at most 2 periods.
    settles: ({ parameters: given }) =>
      SPREAD_PERIODS + Math.max(2 * Math.LN10 * given.threshold, given.clientTimeout),
    calmNodeRounds: CALM_NODE_ROUNDS / 2,
  },
  // Gossiper.intervalInMillis is a constant.
  periodMs: () => 1000,
  systems,
  model,
  fields: detectorFields,
  measures: arrivalMeasures(measures),
  wireBytes: () => ({ rumor: MESSAGE_BYTES, control: MESSAGE_BYTES }),
  messages: { 1: "SYN", 2: "ACK", 3: "ACK2", 4: "echo", 5: "answer to an echo" },
  eventually: PHI_IS_TRUE,
  sometimes: ALARM_IS_RAISED,
  knows: believesDown,
});
