/**
 * Scuttlebutt reconciliation; its steps are in steps.ts.
 *
 * Some nodes are writers. Each write is an "entry" (a key and its value), and gets its writer's next version number.
 * A node sends a digest: its latest version of each writer. The peer replies with a delta: the entries the node lacks.
 * Digests also carry heartbeats, which feed a phi accrual failure detector (../shared/arrivals.ts).
 */
import { defineProtocol } from "../define.js";
import type { Model } from "../model.js";
import type { Measures, ParameterSpec, ProtocolSettings } from "../protocol.js";
import {
  arrivalMeasures,
  arrivalModel,
  startsWarm,
  arrivalTallies,
  crashOnLongPaths,
  PERIOD_UNITS,
  SPREAD_PERIODS,
  threshold,
  windowSize,
} from "../shared/arrivals.js";
import { fanout } from "../shared/rumor.js";
import { believerField } from "../shared/detector.js";
import { DATAGRAM_BYTES } from "../shared/swim.js";
import { choice, onOff, real, whole } from "../shared/parameters.js";
import { believesDown } from "../shared/knows.js";
import { Counters } from "../shared/counters.js";
import { meanOf, mostOf, ratio } from "../shared/measure.js";
import { systems } from "./systems.js";
import { ALARM_IS_RAISED, PHI_IS_TRUE } from "../shared/laws.js";
import { seedNodes } from "../shared/committees.js";

const WRITERS_MAX = 32;
/** Largest payload of a UDP packet over IPv4. */
const UDP_BYTES_MAX = 65_507;
/** Counters of the current measuring step. A pair is a live node and a live writer. */
const CELLS = [
  "covered", // live nodes that have all writes, once writing is over
  "live", // nodes that are up
  "behind", // missing versions, summed over the pairs
  "pairsBehind", // pairs with any missing version
  "mostBehind", // the most missing versions of any pair
  "zombieKeys", // deleted keys that nodes still hold
] as const;
/** Totals since the start. */
const TALLIES = [
  "entries", // entries sent
  "wasted", // entries that the receiver already had
  "full", // packets that were too small for all entries
  "resets", // times that a node dropped a writer's keys to fetch them again
] as const;

const parameters = {
  writers: {
    ...whole(
      "nodes that write their own keys; the model tracks the heartbeats of these nodes only",
      [16, 1, WRITERS_MAX],
      "nodes",
    ),
    distinctPeers: true,
    countsSelf: true,
  },
  fanout: { ...fanout, description: "peers that receive a node's digest per round", default: 3 },
  writesPerRound: real("keys that each writer sets per round", [4, 0.001, 60], "keys"),
  writeRounds: whole("length of the write phase", [30, 1, 1000], "rounds"),
  order: choice(
    "which entries go first when a packet cannot hold them all: those of the writer that is furthest behind, or some from each writer",
    ["depth", "breadth"],
  ),
  packetBytes: whole(
    "maximum bytes of entries per packet",
    [UDP_BYTES_MAX, 1400, 1_048_576],
    "bytes",
  ),
  entryBytes: whole("size of a key with its value and version", [100, 8, 1400], "bytes"),
  // The default follows from issue 6653 of quickwit-oss/quickwit, where a digest of 500 nodes filled a datagram.
  digestBytes: whole("size of a node's entry in a digest", [130, 0, 1000], "bytes"),
  threshold,
  initialInterval: real(
    "assumed mean interval before the first heartbeats arrive",
    [5, 0.1, 60],
    "periods",
  ),
  longestInterval: real("longest heartbeat interval that is sampled", [10, 0.5, 16], "periods"),
  windowSize,
  seeds: {
    ...whole(
      "seed nodes; if none of a node's peers in a round is a seed, the node may also contact a seed",
      [3, 0, 64],
      "nodes",
    ),
    distinctPeers: true,
  },
  deleteEvery: whole(
    "every n-th version deletes a key; below 2 = no deletions",
    [0, 0, 1000],
    "versions",
  ),
  keyVersions: whole(
    "number of versions written between a key's creation and its deletion",
    [20, 1, 10_000],
    "versions",
  ),
  graceRounds: real("how long a tombstone is kept", [7200, 1, 1_000_000], "periods"),
  resets: onOff(
    "whether a node that may have missed a tombstone drops the writer's keys and fetches them again",
    1,
  ),
  deadNodes: whole(
    "nodes that left or restarted before the trial, and are still in the digests",
    [0, 0, 100_000],
    "nodes",
  ),
} satisfies Record<string, ParameterSpec>;

type Name = keyof typeof parameters;

/** The size of a whole digest. The parameter `digestBytes` is the size per node. */
function wholeDigestBytes({
  nodes,
  parameters: given,
}: Pick<ProtocolSettings<Name>, "nodes" | "parameters">): number {
  return (nodes + given.deadNodes) * given.digestBytes;
}

const model: Model<Name> = {
  extends: arrivalModel,
  sizes: {
    // The failure detector tracks only its "subjects", here the writers. Its intervals count PERIOD_UNITS per period.
    subjects: ({ parameters: given }) => given.writers,
    firstInterval: ({ parameters: given }) => Math.floor(given.initialInterval * PERIOD_UNITS),
    longestInterval: ({ parameters: given }) => Math.floor(given.longestInterval * PERIOD_UNITS),
    // The last version of each writer. The 1 is the version that it writes at the start.
    totalWrites: ({ parameters: given }) =>
      Math.floor(given.writesPerRound * given.writeRounds) + 1,
    digestBytes: (settings) => Math.min(wholeDigestBytes(settings), 2 ** 31),
    // The entries that fit in an ACK, which has no digest.
    entriesAlone: ({ parameters: given }) => Math.floor(given.packetBytes / given.entryBytes),
    // The entries of a SYN-ACK share the datagram with the digest, as long as the digest itself fits.
    entriesBesideDigest(settings) {
      const given = settings.parameters;
      const left = UDP_BYTES_MAX - wholeDigestBytes(settings);
      return Math.floor(Math.min(left > 0 ? left : Infinity, given.packetBytes) / given.entryBytes);
    },
    // The number of writers that delete keys: all or none.
    deleters: ({ parameters: given }) => (given.deleteEvery > 1 ? given.writers : 0),
  },
  types: {
    // `count` entries of a writer, up to the version `last`.
    Run: { last: "u16", count: "u16" },
    // A gap is the number of a writer's versions that a node lacks. These are their sum, number and maximum.
    Gaps: { sum: "u32", count: "u32", widest: "u32" },
  },
  // For each writer: the version that a node has, and the number of deleted keys that it still has. "ahead" makes the
  // engine prefetch the list.
  node: { versions: "u16[subjects] ahead", zombies: "u16[deleters]" },
  tallies: arrivalTallies(TALLIES),
  // Temporary values of one step.
  scratch: {
    gaps: "Gaps",
    newer: "Subjects", // the set of writers with a newer heartbeat in a digest
    lacking: "u32[subjects]", // per writer, the entries that a peer lacks and that are not in the packet yet
    chosen: "u32[subjects]", // per writer, the entries in the packet
    delta: "Run[subjects]",
  },
  messages: {
    // All three have the same members. A SYN uses only the digest, an ACK only the delta, and a SYN-ACK both.
    syn: {
      entries: "u32", // the number of entries in the delta
      versions: "u16[subjects]", // the digest's versions
      beats: "u32[subjects]", // the digest's heartbeats
      delta: "Run[subjects]",
    },
    synAck: "syn",
    ack: "syn",
  },
};

const counters = new Counters({
  names: [...CELLS, ...TALLIES, "isWritingOver", "pairs"],
  maxima: ["mostBehind"],
  series(at) {
    const pairs = at("pairs");
    return {
      versionsBehindMean: ratio(at("behind"), pairs),
      versionsBehindMax: at("mostBehind"),
      pairsBehindShare: ratio(at("pairsBehind"), pairs),
      hasAllArrived: Number(at("isWritingOver") > 0 && pairs > 0 && at("behind") === 0),
    };
  },
});

/** The lag until the last write has arrived. A trial may go on for long after that, to wait for a fault. */
function meanLag(
  series: Readonly<Record<"versionsBehindMean" | "hasAllArrived", readonly number[]>>,
): number {
  const lastStep = series.hasAllArrived.indexOf(1);
  return meanOf(series.versionsBehindMean.slice(0, lastStep < 0 ? undefined : lastStep + 1));
}

const declared = counters.measures({
  versionsBehindMean: counters.overTrial(meanLag, {
    better: "lower",
    meaning: "missing versions per node per writer, mean until the last write has arrived",
    label: "version lag while writes spread",
    says: "a node is # versions behind while writes spread",
  }),
  versionsBehindMax: counters.overTrial((series) => mostOf(series.versionsBehindMax), {
    better: "lower",
    meaning: "missing versions per node per writer, maximum",
  }),
  entriesPerNode: counters.perNode("entries", { meaning: "entries received per node" }),
  wastedPerNode: counters.perNode("wasted", {
    better: "lower",
    meaning: "duplicate entries received per node",
  }),
  fullPacketsPerNode: counters.perNode("full", {
    meaning: "packets that were too small for all entries",
  }),
  zombieKeysPerNode: counters.perNode("zombieKeys", {
    better: "lower",
    meaning: "deleted keys that a node still has at the end",
  }),
  resetsPerNode: counters.perNode("resets", {
    better: "lower",
    meaning: "times that a node drops a writer's keys and fetches them again",
  }),
});

const arrivals = arrivalMeasures({
  ...declared,
  // `null` turns off this shared measure. It assumes ten steps per period, but a round clock has only one.
  summary: (series) => ({ falseDownsPerPairHour: null, ...declared.summary(series) }),
});
/** `covered` is the index of the counter that gives the coverage. Here that is the nodes that have all writes. */
const measures: Measures = {
  ...arrivals,
  undigested: 2,
  unrecorded: ["hasAllArrived"],
  covered: arrivals.cells.findIndex(({ name }) => name === "covered"),
};

export default defineProtocol({
  title: "Scuttlebutt as in chitchat",
  summary:
    "nodes compare the versions of each writer, and send missing entries in packets of limited size",
  // The headline measures for each kind of scenario.
  answer: (_, clock) => {
    const [falseAlarms, bytes] =
      clock === "event"
        ? ["falseAlarmsPerNodeHour", "bytesPerNodeSecond"]
        : ["falseBeliefsMax", "bytesPerNode"];
    return {
      calm: ["versionsBehindMean", falseAlarms, bytes],
      crash: ["allKnow", falseAlarms, bytes],
      restart: ["rejoin", falseAlarms, bytes],
      pause: [falseAlarms, "versionsBehindMean", bytes],
    };
  },
  workload: ["entryBytes", "writers", "writesPerRound", "writeRounds", "deleteEvery"],
  committees: ({ seeds }, nodes) => [seedNodes(seeds, nodes)],
  source:
    "van Renesse, Dumitriu, Gough, Thomas 2008; quickwit-oss/chitchat: server.rs, state.rs, failure_detector.rs",
  follows: "chitchat 0.10.1",
  parameters,
  roundTicks: 3,
  // A round without messages does not end the trial.
  rests: () => true,
  timing: {
    // The periods that a trial must last after a fault: the last heartbeat spreads, and then phi reaches the threshold
    // after `threshold` mean intervals of silence.
    settles: ({ parameters: given }) =>
      SPREAD_PERIODS + given.threshold * Math.max(2, given.initialInterval),
    // Nodes still monitor each other after the last write, so a trial waits for every fault and then for `settles`.
    waits: true,
  },
  ...startsWarm(),
  tracks: "writers",
  // Quickwit's interval. All times of the model count periods.
  periodMs: () => 1000,
  timesInMs: true,
  systems,
  usualNodes: 300,
  refuses({ nodes, parameters: given }) {
    if (wholeDigestBytes({ nodes, parameters: given }) <= UDP_BYTES_MAX) return undefined;
    const capacity = Math.floor(UDP_BYTES_MAX / given.digestBytes);
    return `real nodes cannot send a digest of ${nodes + given.deadNodes} nodes, including dead ones, because a datagram holds ${capacity} entries: use fewer nodes, or lower digestBytes (0 = no limit)`;
  },
  limitations: ({ parameters: given, measured, ...run }) => [
    crashOnLongPaths({ parameters: given, ...run }),
    given.resets === 0 &&
      (measured.fullPacketsPerNode ?? 0) > 0 &&
      (measured.zombieKeysPerNode ?? 0) > 0 && {
        measures: ["zombieKeysPerNode"],
        why: "the model cannot count the deleted keys of a node that needs several packets to catch up; raise packetBytes",
      },
  ],
  model,
  fields: ({ shards, parameters: { writers } }) => [
    believerField({ shards, parameters: { subjects: writers } }),
  ],
  measures,
  wireBytes: () => ({ rumor: DATAGRAM_BYTES, control: DATAGRAM_BYTES }),
  messages: { 1: "SYN", 2: "SYN-ACK", 3: "ACK" },
  eventually: PHI_IS_TRUE,
  sometimes: ALARM_IS_RAISED,
  knows: believesDown,
});
