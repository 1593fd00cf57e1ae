/** The exchange of peers in a BitTorrent swarm; its steps are in steps.ts. */
import { defineProtocol } from "../define.js";
import type { Measures } from "../protocol.js";
import type { Model } from "../model.js";
import { histogramOf } from "../shared/histograms.js";
import { onOff, real, whole } from "../shared/parameters.js";
import { Counters } from "../shared/counters.js";
import { f64s, ratio } from "../shared/measure.js";
import { modelField } from "../shared/fields.js";
import { slowTurns } from "../shared/slow-turns.js";
import { ALL_MEASURES } from "../limitations.js";

/** Maximum dropped peers per message, and maximum peers in the first message over a connection. */
const LOST_MAX = 50;
const FIRST_MAX = 100;
/** IPv4 and TCP. */
const HEADER_BYTES = 40;
/** At the default `pexMs` of one minute. This is the default length of a trial. */
const PERIODS_PER_HOUR = 60;
/**
 * To count the connected components of the swarm (`parts`), the peers of each component elect a leader: the one with
 * the smallest random "election id". There are too many leaders until the news has spread, which takes minutes. So the
 * measure is the minimum over this many final measuring steps.
 */
const STEPS_TO_AGREE = 100;
/** The longest delay that the engine's timers support. It is long enough for a peer that comes back after days. */
const TIMER_TICKS_MAX = 4_194_303;

const parameters = {
  connections: whole("maximum connections per peer", [50, 4, 200], "peers"),
  candidates: whole(
    "maximum addresses that a peer stores for later connections",
    [100, 4, 3000],
    "peers",
  ),
  pexMs: whole(
    "time between PEX messages on a connection; sets the clock period",
    [60_000, 1000, 600_000],
    "ms",
  ),
  added: whole(
    "maximum new peers per message (100 in the first message); 0 = no peer exchange",
    [50, 0, 100],
    "peers",
  ),
  accepted: whole(
    "maximum addresses accepted per connection, excluding those reported as dropped",
    [50, 1, 100],
    "peers",
  ),
  unreachable: real("share of peers that cannot accept incoming connections", [0.5, 0, 0.99]),
  joinMs: whole("time window in which all peers join", [60_000, 1, 86_400_000], "ms"),
  after: whole(
    "only newcomers that join after this time are measured",
    [0, 0, 1_000_000_000],
    "ms",
  ),
  enough: whole("connections that a newcomer needs to count as connected", [10, 1, 200], "peers"),
  trackerPeers: whole("peers per tracker response", [50, 0, 200], "peers"),
  announceMs: whole(
    "time between requests to the tracker; a peer with few connections asks every five periods",
    [1_800_000, 10_000, 86_400_000],
    "ms",
  ),
  trackerLostMs: whole("when the tracker fails; 0 = never", [0, 0, 1_000_000_000], "ms"),
  dhtPeers: whole("peers per DHT response; the DHT replaces a failed tracker", [8, 0, 50], "peers"),
  dials: whole("maximum connection attempts per peer per second", [30, 1, 100], "peers"),
  timeoutMs: whole("timeout of a connection attempt", [15_000, 100, 60_000], "ms"),
  silenceMs: whole(
    "idle time after which a connection is closed",
    [120_000, 1000, 3_600_000],
    "ms",
  ),
  ranking: onOff(
    "whether a peer at its connection limit replaces its lowest-ranked connection with a higher-ranked one (BEP 40)",
    1,
  ),
  turnover: onOff(
    "whether a peer near its connection limit closes 4 % of its connections every fifth period",
    1,
  ),
} as const;
type Name = keyof typeof parameters;

/** Counters of the current state. */
const NOW = [
  "observers", // peers that are up
  "members", // those of them that have joined the swarm
  "connections", // open connections, summed over the members
  "known", // addresses that the members could dial
  "alone", // members without a connection
  "leaders", // connected members that consider themselves the leader of their component
  "looked", // sampled connections
  "gone", // those of them whose other end is down
] as const;
/** Counters that accumulate over the trial. */
const SUMS = [
  "came", // measured newcomers
  "settled", // those of them that got enough connections
  "dials", // connection attempts
  "failed", // dials that timed out
  "refused", // dials that were refused
  "named", // peers listed in the first PEX message of a connection
  "common", // those of them that the receiver was already connected to
] as const;

/**
 * A peer's state during one stay in the swarm. In the types, `T?` may be null, `T:5` takes five bits, and `T[n]` is a
 * list whose length is a number, a parameter or one of the model's `sizes`.
 */
const session = {
  isMember: "bool:1",
  // Whether the timer dialDue is running.
  isDialling: "bool:1",
  // The tick at which a measured newcomer joined; null once it has had enough connections.
  waitsSince: "u32?",
  // The number of open connections, and of unanswered dials.
  connected: "u32",
  awaited: "u32",
  // The number of `candidates` (see `row`) that may be dialled now (`known`), and that are backing off (`resting`).
  known: "u32",
  resting: "u32",
  // Dials that a newcomer may still make without waiting for the timer.
  boostsLeft: "u32",
  // The smallest election id in this connected component, and when that peer was last known to be up.
  leader: "u32",
  leaderAt: "u32",
  // The ticks of the last PEX report, and of the last request to the tracker.
  reportedAt: "u32",
  announcedAt: "u32",
  // The peers to report as dropped in the next PEX message.
  lostCount: "u32",
  lost: `Node[${LOST_MAX}]`,
  slots: "Slot[connections]",
};
/** A peer's row: the part of its state that is stored as one record. `rows` below is the array of these records. */
const row = {
  ...session,
  // The addresses that the peer has stored for later dials, and the backoff state of each.
  candidates: "Node[candidates]",
  retries: "Retry[candidates]",
  // `@0` places this at the start of the row, over the session fields above, so the steps can clear them in one call.
  session: "Session @0",
};
const model: Model<Name> = {
  sizes: {
    // The list `linked` is searched four entries at a time, so its length is rounded up to a multiple of 4.
    linkedCapacity: ({ parameters: given }) => 4 * Math.ceil(given.connections / 4),
    // The most peers in one PEX message: added plus dropped.
    peerCapacity: ({ parameters: given }) => Math.min(given.connections, FIRST_MAX) + LOST_MAX,
  },
  types: {
    // A slot holds a connection or an unanswered dial.
    Slot: {
      peer: "Node?:28", // null in a free slot
      isAwaited: "bool:1", // the peer was dialled and has not answered
      hasList: "bool:1", // the peer was sent the full list of connections
      made: "u32", // the tick at which the dial or the connection began
      heard: "u32", // the tick at which the peer was last heard from
      failures: "u16", // earlier dials to the peer that timed out
      accepted: "u16", // addresses accepted from the peer, limited by the parameter `accepted`
    },
    Retry: { failures: "u32", dueAt: "u32" },
    Session: session,
  },
  node: {
    rows: row,
    // A compact copy of each slot's peer, for fast searches.
    linked: "Node?[linkedCapacity]",
    // A score for each slot. When a connection must be closed, it is the one with the highest score. The flag `scratch`
    // keeps the scores out of the digest, the hash by which trials are compared.
    weakness: "u32[connections] scratch",
  },
  // Tallies are counters that each shard keeps for itself. There is one field of them, with an f64 for each of SUMS.
  tallies: { tallies: f64s(SUMS) },
  // Temporary lists of a peer's new connections and of all its connections. A peer has at most 200.
  scratch: { gained: "Node[200]", all: "Node[200]" },
  messages: {
    dial: {},
    accept: {},
    close: {},
    // `peers` has the added ones, then the dropped ones.
    pex: {
      added: "u8",
      dropped: "u8",
      isFirst: "bool:1",
      leader: "u32",
      leaderAt: "u32",
      peers: "Node[peerCapacity]",
    },
    // It has the same members as `pex`.
    keepAlive: "pex",
  },
  // `comes` fires when the peer joins or returns.
  timers: { dialDue: {}, comes: { tick: "u32" } },
  // These timers fire even if the peer is down or has restarted.
  whileDown: ["dialDue", "comes"],
};

const counters = new Counters({
  names: [...NOW, ...SUMS, "elapsedMs"],
  maxima: ["elapsedMs"],
  // Records the number of leaders at each measuring step. Once the peers agree, each component ("part") has one.
  series: (at) => ({ parts: at("leaders") }),
});

/** Declares the time within which the share `quantile` of all measured newcomers had enough connections. */
const connectedTime = (quantile: number, shareText: string) =>
  counters.formula(
    (at, settings) => {
      // The histogram has only the newcomers that got enough connections, so the quantile is rescaled to them. If 80 %
      // did, the median of all newcomers is the quantile 0.5 / 0.8 of the histogram, and 90 % is never reached.
      const settledShare = ratio(at("settled"), at("came"));
      return quantile <= settledShare
        ? histogramOf(settings).quantile(quantile / settledShare)
        : NaN;
    },
    {
      unit: "ms",
      better: "lower",
      meaning: `until ${shareText} of the newcomers had enough connections`,
      population: "newcomers",
      label: `time until ${shareText} of the newcomers are connected`,
      never: `fewer than ${shareText} of the newcomers get enough connections`,
      // The text for a headline, in which # stands for the value.
      says: `${shareText} of the newcomers have enough connections after #`,
    },
  );

const declared = counters.measures({
  connectedMsTo50: connectedTime(0.5, "half"),
  connectedMsTo90: connectedTime(0.9, "90 %"),
  connectedMsTo99: connectedTime(0.99, "99 %"),
  connectedShare: counters.share("settled", "came", {
    better: "higher",
    meaning: "newcomers that got enough connections",
    population: "newcomers",
    label: "share of connected newcomers",
    // How a report describes a run in which this share is 100 %.
    none: "without a newcomer left out",
    says: "# of the newcomers get enough connections",
  }),
  connections: counters.mean("connections", "members", {
    meaning: "connections per peer",
    population: "peers",
  }),
  knownPeers: counters.mean("known", "members", {
    meaning: "other peers that a peer could dial, mean",
    population: "peers",
  }),
  aloneShare: counters.share("alone", "members", {
    better: "lower",
    meaning: "peers without a connection",
    population: "peers",
  }),
  parts: counters.overTrial(({ parts }) => Math.min(...parts.slice(-STEPS_TO_AGREE)), {
    better: "lower",
    meaning: "connected components of the swarm",
  }),
  goneShare: counters.share("gone", "looked", {
    better: "lower",
    meaning: "connections to peers that are gone",
    population: "connections",
  }),
  failedDialShare: counters.share("failed", "dials", {
    better: "lower",
    meaning: "dialled peers that never answered",
    population: "dials",
  }),
  refusedDialShare: counters.share("refused", "dials", {
    better: "lower",
    meaning: "dialled peers that had no free slot",
    population: "dials",
  }),
  clustering: counters.share("common", "named", {
    meaning: "peers in a connection's first list that the receiver was already connected to",
    population: "peer lists",
  }),
});
/** The steps fill one histogram: the times that newcomers waited for enough connections. */
const measures: Measures = { ...declared, histograms: 1 };

export default defineProtocol({
  title: "BitTorrent peer exchange",
  summary: "peers report their new and lost connections to each other once a minute",
  answer: { calm: ["connectedMsTo90", "connectedShare", "bytesPerNodeSecond"] },
  workload: ["unreachable", "joinMs", "after"],
  source: "BEP 11, BEP 40; libtorrent src/ut_pex.cpp and settings_pack.cpp",
  follows: "libtorrent 2.1",
  parameters,
  clocks: ["event"],
  ...slowTurns(64),
  // There is no rumor to finish, so a trial lasts `length` periods, even if some pass without a message (`rests`).
  endless: true,
  length: () => PERIODS_PER_HOUR,
  // A peer that has lost its state is a newcomer again.
  timing: { lastWorkMs: ({ joinMs }, losesState) => (losesState ? Infinity : joinMs) },
  rests: () => true,
  choosesPeers: false,
  findsPeers: true,
  usualNodes: 1000,
  overTcp: true,
  periodMs: ({ pexMs }) => pexMs,
  timesInMs: true,
  kinds: {
    dial: "connection requests",
    accept: "replies that accept a connection",
    close: "messages that refuse or close a connection",
    pex: "peers gained and lost",
    keepAlive: "keep-alives, when there is no change to report",
  },
  timers: ["dialDue", "comes"],
  model,
  timerTicks: () => TIMER_TICKS_MAX,
  fields: () => [
    modelField("rows"),
    modelField("linked", { digest: false }),
    modelField("tallies", { digest: true }),
  ],
  measures,
  // The engine has a size for messages with a rumor and one for the rest. Here both are a header; steps add the body.
  wireBytes: () => ({ rumor: HEADER_BYTES, control: HEADER_BYTES }),
  knows: ({ member }) => ({ connections: member("connected") }),
  limitations: ({ restartMs, parameters: given }) => [
    restartMs > 0 && {
      // While the tracker works, it replaces the forgotten peers at once.
      measures: given.trackerLostMs > 0 ? [ALL_MEASURES] : [],
      why: "in the model, a restarted peer forgets all other peers, even if the restart is set to keep its state; use a pause instead",
    },
  ],
});
