/**
 * Weave's mesh, in which every peer learns the links of all others. Each peer has a "record", the list of its links,
 * and raises the record's version when a link goes down or up. The steps are in steps.ts.
 *
 * In a trial, only a few "flapping" links ever change. So the model stores only the records of their two ends, and of
 * each record only the version.
 */
import { defineProtocol } from "../define.js";
import type { Model } from "../model.js";
import type { Measures } from "../protocol.js";
import { onOff, whole } from "../shared/parameters.js";
import { Counters } from "../shared/counters.js";
import { f64s, lastOf, mostOf, ratio } from "../shared/measure.js";
import { evenWork } from "../shared/work.js";
import { allAgreeOn } from "../shared/laws.js";
import { TIMES } from "../limitations.js";

/** A short peer id has 12 bits (mesh/peer.go, peerShortIDBits). */
const PEERS_MAX = 4096;
/** A silent connection breaks after two of its heartbeats (mesh/connection.go, extendReadDeadline). */
const LINK_TIMEOUT_MS = 60_000;
const PERIOD_MS = 1000;
/** A message's overhead: TCP and IPv4 headers, length and tag, channel name and sender, and Go's gob type header. */
const MESSAGE_BYTES = 40 + 5 + 29 + 231;

/**
 * Measured anew each time:
 * - `final`: the live peers that know the topology as it is after the trial's last change;
 * - `outdated`: those that do not know it as it is now;
 * - `seconds`: the simulated time.
 */
const SNAPSHOT_COUNTERS = ["final", "outdated", "seconds"] as const;
/** Running totals. `byBroadcast` and `byGossip` count the changes that peers learned in each way. */
const RUNNING_TOTALS = [
  "byBroadcast",
  "byGossip",
  "outdatedMs",
  "broadcastBytes",
  "gossipBytes",
] as const;

const parameters = {
  links: whole(
    "number of flapping links, spread over the peers; by default at most one for three peers",
    [8, 1, 16],
    "links",
  ),
  changes: whole(
    "number of link changes; each link alternates between down and up",
    [16, 1, 255],
    "changes",
  ),
  changeInterval: whole("time between changes", [5000, 1, 3_600_000], "ms"),
  atOnce: whole("links that change at the same time", [1, 1, 16], "links"),
  gossipInterval: whole(
    "time between exchanges of the whole topology",
    [30_000, 1000, 3_600_000],
    "ms",
  ),
  broadcast: onOff(
    "whether changes are broadcast after a second instead of waiting for the next exchange",
    1,
  ),
};
type Name = keyof typeof parameters;

/**
 * The delays before a peer broadcasts a change (local_peer.go, deferTopologyUpdateDuration), and before it recomputes
 * its routes (routes.go, recalcDeferTime).
 */
const UPDATE_MS = 1000;
const ROUTES_MS = 100;

function ticksOf(ms: number, periodTicks: number): number {
  return Math.max(1, Math.round((ms * periodTicks) / PERIOD_MS));
}
/** The size of a peer's "row" of versions in 32-bit words. Each flapping link takes two bytes, one for each end. */
const rowWords = (links: number): number => Math.ceil(links / 2);

// In a field's type, "?" allows null, ":2" is a width in bits, and "scratch" keeps it out of the state's digest.
const model: Model<Name> = {
  sizes: {
    records: ({ parameters: given }) => 2 * given.links,
    rowWords: ({ parameters: given }) => rowWords(given.links),
    rowBytes: ({ parameters: given }) => 4 * rowWords(given.links),
    edges: ({ edges }) => edges,
    // The most neighbours that a peer sends to (routes.go, randomNeighbours). The 1e-9 absorbs a rounding error.
    gossipPeers: ({ nodes }) => Math.floor(2 * Math.log2(nodes) + 1e-9),
    gossipPeriods: ({ parameters: given }) => Math.ceil(given.gossipInterval / PERIOD_MS),
    changeTicks: ({ parameters: given, periodTicks }) => ticksOf(given.changeInterval, periodTicks),
    updateTicks: ({ periodTicks }) => ticksOf(UPDATE_MS, periodTicks),
    routesTicks: ({ periodTicks }) => ticksOf(ROUTES_MS, periodTicks),
  },
  // `Words` is the same row as `Versions`, read four versions at a time. `Records` is a set of record numbers.
  types: { Versions: "u8[rowBytes]", Words: "u32[rowWords]", Records: "bits[32]" },
  // `routes` is the tick at which the peer's latest route computation finishes.
  node: { versions: "Versions", routes: "u32 scratch" },
  // The tick at which the peer of a record broadcasts its change.
  shard: { pending: "u32?[records] scratch" },
  // The peer of each record, and the newest versions that each peer has ever received. A restart does not erase those.
  world: { ends: "Node[records] scratch", delivered: "Versions[nodes] scratch" },
  tallies: { tallies: f64s(RUNNING_TOTALS) },
  scratch: { records: "Records", lost: "Records", versions: "Versions", liveMask: "Versions" },
  // `update` broadcasts a change, `all` is the periodic whole topology, and `news` passes on what was new in that.
  // All three have the same field, in which a record that is not sent has version 0.
  messages: { update: { versions: "Versions" }, news: "update", all: "update" },
  // A peer that is computing its routes sends nothing yet. When this timer fires, it sends `records` in a message of
  // the kind `sendAs`, though not to `source`, the neighbour that they came from.
  timers: { routesReady: { sendAs: "u32:2", source: "Node?:30", records: "Records" } },
  copies: ["update", "news", "all"],
};

/** A "delivery" is one peer learning of one changed record for the first time, in either way. */
const DELIVERIES = ["byBroadcast", "byGossip"] as const;

const counters = new Counters({
  names: [...SNAPSHOT_COUNTERS, ...RUNNING_TOTALS],
  maxima: ["seconds"],
  series: (at, { nodes }) => ({
    elapsedSeconds: at("seconds"),
    outdatedPeers: at("outdated"),
    learnedPerPeer: at(...DELIVERIES) / nodes,
    byGossipPerPeer: at("byGossip") / nodes,
    outdatedMsPerPeer: at("outdatedMs") / nodes,
    broadcastBytesPerPeer: at("broadcastBytes") / nodes,
    gossipBytesPerPeer: at("gossipBytes") / nodes,
  }),
});

// A time counts only the deliveries that happened. `unfinished` names the measure that tells how much is missing: if
// `residue`, the share of peers left uninformed, is above 1 %, the time is only a lower bound.
const counterMeasures = counters.measures({
  learnMsP50: counters.percentile(50, {
    unit: "ms",
    better: "lower",
    meaning: "to deliver a link change to a peer, median",
    population: "deliveries",
    unfinished: ["residue"],
  }),
  learnMsP99: counters.percentile(99, {
    unit: "ms",
    better: "lower",
    meaning: "to deliver a link change to a peer, 99th percentile",
    population: "deliveries",
    unfinished: ["residue"],
    label: "p99 delivery time of a change",
    never: "no peer learns of a changed link",
    says: "99 % of the delivered link changes arrive within #",
  }),
  learnMsMax: counters.percentile(100, {
    unit: "ms",
    better: "lower",
    meaning: "to deliver a link change to a peer, maximum",
    population: "deliveries",
    unfinished: ["residue"],
  }),
  outdatedMsMean: counters.mean("outdatedMs", DELIVERIES, {
    unit: "ms",
    better: "lower",
    meaning: "that a peer keeps using outdated routes after a change, mean",
    population: "deliveries",
    unfinished: ["residue"],
  }),
  outdatedPeersMax: counters.overTrial((series) => mostOf(series.outdatedPeers), {
    better: "lower",
    meaning: "peak number of outdated peers",
  }),
  byGossipShare: counters.share("byGossip", DELIVERIES, {
    meaning: "changes learned by periodic gossip, not from peers that pass changes on",
    population: "deliveries",
  }),
  broadcastBytesPerPeerSecond: counters.fromHost({
    unit: "bytes/s",
    better: "lower",
    meaning: "that a peer sends to forward changes",
  }),
  gossipBytesPerPeerSecond: counters.overTrial(
    (series) => ratio(lastOf(series.gossipBytesPerPeer), lastOf(series.elapsedSeconds)),
    { unit: "bytes/s", better: "lower", meaning: "that a peer sends as periodic gossip" },
  ),
});
const measures: Measures = {
  ...counterMeasures,
  histograms: 1,
  reached: "know all changes",
  streamRates: { broadcastBytesPerPeerSecond: ["broadcastBytesPerPeer"] },
};

export default defineProtocol({
  title: "Weave's mesh of peers that gossip their links",
  summary:
    "peers broadcast link changes through their neighbours, and periodically exchange the full topology",
  answer: { calm: ["learnMsP99", "residue", "bytesPerNodeSecond"] },
  workload: ["changes", "changeInterval", "atOnce"],
  source: "weaveworks/mesh: router.go, peers.go, routes.go, gossip_channel.go",
  follows: "weaveworks/mesh of November 2019",
  parameters,
  // More flapping links would cut peers of a small mesh off.
  defaultsAt: (nodes, { atOnce }) => ({
    links: Math.min(parameters.links.default, Math.max(atOnce, Math.floor(nodes / 3))),
  }),
  clocks: ["event"],
  rests: () => true,
  timing: {
    ...evenWork("changes", "changeInterval"),
    // Links change at the end of each interval, `atOnce` of them together.
    stream: ({ parameters: { changes, atOnce, changeInterval }, periodMs }, roundsOf) => {
      const interval = changeInterval / periodMs;
      const lastWrite = Math.floor(changes / atOnce) * interval;
      return { spread: interval + roundsOf("learnMsP99"), lastWrite, interval };
    },
  },
  choosesPeers: false,
  needsLinks: true,
  overTcp: true,
  periodMs: () => PERIOD_MS,
  timerTicks: ({ periodTicks }) => ticksOf(ROUTES_MS, periodTicks),
  model,
  fields: () => [],
  limitations: ({ nodes, hasChurn, cutMs, restartMs, pauseMs }) => [
    nodes > PEERS_MAX && {
      measures: [],
      why: `Weave's short peer ids have 12 bits, so they collide when there are more than ${PEERS_MAX} peers, which affects its fast data path but not its gossip`,
    },
    (hasChurn || Math.max(cutMs, restartMs, pauseMs) > LINK_TIMEOUT_MS) && {
      measures: [TIMES],
      why: `Weave would drop the links of an absent peer, but in the model changes wait for its return; use faults of at most ${LINK_TIMEOUT_MS / 1000} s, and no churn`,
    },
  ],
  measures,
  wireBytes: () => ({ rumor: MESSAGE_BYTES, control: MESSAGE_BYTES }),
  eventually: { "all live peers know the same topology": allAgreeOn("versions") },
  knows: ({ row }) => ({ versions: Array.from(row("versions")).join(" ") }),
});
