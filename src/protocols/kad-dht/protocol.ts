/**
 * A distributed hash table after Kademlia; its steps are in steps.ts. A node's routing table holds "contacts", grouped
 * into "buckets" by the length of the prefix that their ids share with its own. A lookup queries ever nearer nodes
 * until it has found those nearest to a target id. "Upkeep" is the traffic that keeps the tables fresh.
 */
import { defineProtocol } from "../define.js";
import { TIMES } from "../limitations.js";
import type { Measures, ParameterSpec } from "../protocol.js";
import { choice, onOff, real, whole } from "../shared/parameters.js";
import { DIAL_MS, HOPS, STORE_PAUSE_MS, SUMS, isStored, model } from "./state.js";
import { Counters } from "../shared/counters.js";
import { lookupTimePercentile } from "../shared/lookups.js";
import { growthAfter, ratio } from "../shared/measure.js";
import { modelField } from "../shared/fields.js";
import { growingWork } from "../shared/work.js";

/** Indexed by `transport`. udp: IPv4 and UDP. libp2p: IPv4 and TCP, plus Noise (18) and yamux (12) frames. */
const HEADER_BYTES = [28, 70];
/** The index of "libp2p" among the choices of `transport`. */
const LIBP2P = 1;
const MINUTE_MS = 60_000;
/** The interval at which a node queries its oldest contact (libtorrent). */
const OLDEST_QUERY_INTERVAL_MS = 5000;
/** The index of "oldest" among the choices of `upkeep`. */
const UPKEEP_OLDEST = 2;
/** The time that the last lookup gets to finish. */
const LAST_LOOKUP_MS = 30_000;
/** The time that the last store gets to finish, in query timeouts. */
const LAST_STORE_TIMEOUTS = 5;

type ParameterValues = Readonly<Record<string, number>>;

/** Each triple is [default, minimum, maximum]. The default of a `choice` is an index into its options. */
const parameters = {
  lookups: whole("number of measured lookups", [1000, 1, 10_000_000], "lookups"),
  interval: real("time between lookup starts", [50, 0.01, 3_600_000], "ms"),
  after: whole(
    "time until the first lookup; with records, by default until they are stored",
    [0, 0, 1_000_000_000],
    "ms",
  ),
  tables: choice("whether routing tables are stored, or generated at random on demand", [
    "exact",
    "lazy",
  ]),
  start: choice(
    "whether tables start full or nodes join within joinMs; lazy tables are always full",
    ["full", "joins"],
  ),
  joinMs: whole("time window in which all nodes join", [5000, 1, 1_000_000_000], "ms"),
  k: whole("K: contacts per bucket and nodes per response", [8, 1, 32], "nodes"),
  wideBuckets: onOff("whether the first four buckets hold 128, 64, 32 and 16 contacts", 0),
  alpha: whole("parallel queries per lookup", [3, 1, 32], "nodes"),
  rounds: onOff("whether a lookup waits for all pending queries before sending more", 1),
  settled: whole(
    "number of nearest nodes that must answer before a lookup ends; 0 = K",
    [0, 0, 32],
    "nodes",
  ),
  followUp: onOff(
    "whether a converged lookup also queries the rest of the K nearest nodes and waits for them",
    0,
  ),
  transport: choice("message format: bencoded datagrams, or protocol buffers over connections", [
    "udp",
    "libp2p",
  ]),
  slowMs: whole(
    "soft timeout after which a lookup queries one more node; 0 = off",
    [0, 0, 60_000],
    "ms",
  ),
  timeoutMs: whole("query timeout", [2000, 100, 60_000], "ms"),
  failures: whole("failed queries in a row after which a contact is dropped", [3, 1, 30], ""),
  upkeep: choice(
    "routing table maintenance: none, refresh stale buckets, query the oldest contact every 5 s, ping old contacts, or refresh as IPFS does",
    ["off", "buckets", "oldest", "contacts", "cycle"],
    1,
  ),
  refreshMs: whole(
    "age at which a node refreshes a bucket or a contact",
    [900_000, 10_000, 86_400_000],
    "ms",
  ),
  records: whole(
    "number of stored records; if above 0, lookups search for records instead of nodes",
    [0, 0, 64],
    "records",
  ),
  republishMs: whole(
    "time after which a record is stored again",
    [900_000, 10_000, 1_000_000_000],
    "ms",
  ),
  expiryMs: whole("how long a node keeps a record", [2_700_000, 10_000, 1_000_000_000], "ms"),
  listSize: whole(
    "nodes that the model remembers per lookup, if that is more than alpha + 2 k + 8",
    [0, 0, 1000],
    "nodes",
  ),
} satisfies Record<string, ParameterSpec>;

/** Names of the counters of the lookups that succeeded after 1, 2, … hops. */
const hopCells = Array.from({ length: HOPS }, (_, hop) => `hops${hop + 1}` as const);

/**
 * `observers` counts the live nodes, and `contacts` their routing table entries. The SUMS are totals over the measured
 * lookups, such as those that have `finished`, those that `found` their target, and their `silent` (unanswered)
 * queries. Below, `counters.share(a, b)` and `counters.mean(a, b)` both divide counter a by counter b.
 */
const counters = new Counters({
  names: ["observers", "contacts", ...SUMS, ...hopCells, "upkeepBytes", "elapsedMs", "endMsMax"],
  maxima: ["elapsedMs", "endMsMax"],
  series: (at) => ({
    lookupsEnded: at("finished"),
    found: at("found"),
    endMs: at("endMs"),
    ...Object.fromEntries(hopCells.map((name) => [`${name}Share`, ratio(at(name), at("found"))])),
  }),
});

const declared = counters.measures({
  success: counters.share("found", "finished", {
    better: "higher",
    meaning: "lookups that found the nearest of all nodes, or the record",
    population: "finished lookups",
    label: "share of successful lookups",
    none: "without a failed lookup",
    says: "# of the lookups find their target",
  }),
  hops: counters.mean("hopSum", "found", {
    better: "lower",
    meaning: "hops to the nearest node, mean",
    population: "successful lookups",
    says: "a successful lookup takes # hops on average",
  }),
  queries: counters.mean("queries", "finished", {
    better: "lower",
    meaning: "nodes queried per lookup",
    population: "finished lookups",
  }),
  roundsPerLookup: counters.mean("rounds", "finished", {
    meaning: "rounds of queries per lookup",
    population: "finished lookups",
  }),
  foundMsTo50: lookupTimePercentile(counters, 50),
  foundMsTo90: lookupTimePercentile(counters, 90),
  foundMsTo99: lookupTimePercentile(counters, 99),
  lookupMs: counters.mean("endMs", "finished", {
    unit: "ms",
    better: "lower",
    meaning: "until a lookup ends, mean",
    population: "finished lookups",
    unfinished: ["success"],
    label: "lookup time",
    says: "a lookup ends after #",
    never: "no lookup ends",
  }),
  silentShare: counters.share("silent", "queries", {
    better: "lower",
    meaning: "queries without an answer",
    population: "queries",
  }),
  contacts: counters.mean("contacts", "observers", {
    meaning: "routing table contacts per live node, mean",
    population: "live nodes",
  }),
  upkeep: counters.formula(
    (at, { nodes }) => ratio((1000 * at("upkeepBytes")) / nodes, at("elapsedMs")),
    {
      unit: "bytes/s",
      better: "lower",
      meaning: "sent and received per node to maintain its routing table",
      label: "maintenance traffic per node",
      says: "# of maintenance traffic per node",
    },
  ),
  lookupMsMax: counters.formula((at) => (at("finished") > 0 ? at("endMsMax") : NaN), {
    unit: "ms",
    better: "lower",
    meaning: "until a lookup ends, maximum",
    population: "finished lookups",
    unfinished: ["success"],
    label: "longest lookup time",
    says: "the slowest lookup ends after #",
    never: "no lookup ends",
  }),
});
/** The one histogram holds the times of the successful lookups, for the percentiles. */
const measures: Measures = {
  ...declared,
  histograms: 1,
  undigested: 1,
  unrecorded: ["found", "endMs"],
  sinceFault: {
    subject: "the success and the mean time of lookups are",
    summary: ({ found, endMs, lookupsEnded }, step) => ({
      success: ratio(growthAfter(step, found), growthAfter(step, lookupsEnded)),
      lookupMs: ratio(growthAfter(step, endMs), growthAfter(step, lookupsEnded)),
    }),
  },
};

const periodMs = ({ upkeep }: ParameterValues): number =>
  upkeep === UPKEEP_OLDEST ? OLDEST_QUERY_INTERVAL_MS : MINUTE_MS;

const CALM_ANSWER = ["lookupMs", "success", "upkeep"];

export default defineProtocol({
  title: "Kademlia DHT",
  summary:
    "lookups query ever closer nodes; routing tables hold K contacts per common prefix length",
  // A fault that ends delays only a few lookups.
  answer: { calm: CALM_ANSWER, churn: CALM_ANSWER, pause: ["lookupMsMax", ...CALM_ANSWER] },
  workload: ["lookups", "interval", "records"],
  source: "BEP 5; Maymounkov and Mazières 2002; libtorrent src/kademlia",
  follows: "libtorrent 2.0, bittorrent-dht 11, go-libp2p-kad-dht of 2026",
  parameters,
  defaultsAt: (_, { records, timeoutMs }) => ({
    after: records === 0 ? 0 : records * STORE_PAUSE_MS + LAST_STORE_TIMEOUTS * timeoutMs,
  }),
  clocks: ["event"],
  // A trial always lasts `length` periods, even if some of them have no messages (`rests`).
  endless: true,
  length: (given) => {
    const { after, lookups, interval } = given;
    return Math.ceil((after + lookups * interval + LAST_LOOKUP_MS) / periodMs(given));
  },
  rests: () => true,
  timing: growingWork("lookups", "interval", "after"),
  choosesPeers: false,
  findsPeers: true,
  overTcp: ({ transport }) => transport === LIBP2P,
  periodMs,
  timesInMs: true,
  kinds: {
    findNode: "queries for the nearest nodes",
    nodes: "answers with the nearest nodes",
    getPeers: "queries for a record",
    peers: "answers to a query for a record, with a token",
    announce: "records to be stored",
    ping: "checks whether a node is up",
    pong: "answers to a ping",
  },
  // In order: a lookup's queries are overdue, a ping times out, a node joins or returns, a lookup retries its start.
  timers: ["lookupDue", "pingOver", "comes", "again"],
  model,
  // 2^22 - 1 ticks. A longer wait, such as for a node that comes back after days, takes several timers.
  timerTicks: () => 4_194_303,
  // The order in memory of the model's state, with overrides. `digest` says whether a field enters the trial's digest.
  fields: (settings) => [
    // Lazy tables take no memory.
    modelField("tables", isStored(settings) ? {} : { count: 0 }),
    ...["order", "starts", "rules", "lookups"].map((name) =>
      modelField(name, { shared: "by shard", digest: false }),
    ),
    modelField("stored"),
    modelField("tallies", { digest: true }),
  ],
  measures,
  limitations: ({ cutMs, parameters: { transport, timeoutMs } }) => [
    Math.min(cutMs, 0.8 * timeoutMs) > DIAL_MS[transport]! && {
      measures: [TIMES],
      why: `a real dial across a partition fails after ${DIAL_MS[transport]! / 1000} s, but in the model it takes the query timeout; use a partition no longer than that`,
    },
  ],
  wireBytes: ({ transport }) => ({
    rumor: HEADER_BYTES[transport]!,
    control: HEADER_BYTES[transport]!,
  }),
  knows: ({ member }) => ({ contacts: Math.max(0, member("contactCount")) }),
});
