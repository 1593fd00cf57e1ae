/**
 * A sharded database over plain Raft; its steps are in steps.ts. The data is split into ranges. Each range has its
 * own Raft group of a few storage nodes ("stores"). Gossip tells all nodes which store leads each group, and how much
 * free capacity the stores have.
 */
import { ROLES, roles } from "./roles.js";
import { defineProtocol } from "../define.js";
import { REACH, SPREAD_TIMES } from "../limitations.js";
import { largeUnderLoss } from "../shared/large-messages.js";
import type { Model } from "../model.js";
import type { Measures, Parameters } from "../protocol.js";
import { histogramOf } from "../shared/histograms.js";
import { onOff, whole } from "../shared/parameters.js";
import { Counters } from "../shared/counters.js";
import { f64s, ratio } from "../shared/measure.js";
import { STANDSTILL, standstill } from "../../shared/standstill.js";
import { growingWork } from "../shared/work.js";
import { firstNodes } from "../shared/committees.js";

/** The size of an "info", a gossiped key-value pair: length, type, key, origin, timestamp and expiry. */
const INFO_BYTES = 110;
/** The size of a Raft message without its payload. */
const CONTROL_BYTES = 60;

/** A connection breaks after this long without an acknowledgement, and loses its messages. */
const BREAK_MS = 30_000;
const WRITE_TIMES = ["writtenMs", "writtenMsP99", "writtenMsMax"];

const parameters = {
  stores: whole("number of storage nodes (the lowest ids)", [64, 1, 1024], "nodes"),
  ranges: whole("data ranges, each with its own Raft group", [16, 1, 64], ""),
  replicas: whole("stores per Raft group", [3, 1, 7], "nodes"),
  writes: whole("client writes, issued at any node", [400, 0, 100_000], "writes"),
  writeInterval: whole("time between writes", [100, 1, 600_000], "ms"),
  capacities: whole("stores whose capacity is gossiped and tracked", [16, 0, 64], "nodes"),
  renewInterval: whole(
    "time after which a node gossips its own info again",
    [60_000, 100, 3_600_000],
    "ms",
  ),
  gossip: onOff(
    "whether leaders and capacities are gossiped; if not, clients try each store in turn",
    1,
  ),
  heartbeatInterval: whole("time between a group's heartbeats", [1000, 10, 60_000], "ms"),
  electionTimeout: whole(
    "minimum election timeout; the maximum is twice as long",
    [3000, 20, 600_000],
    "ms",
  ),
  retryInterval: whole(
    "how long a client waits before it asks another store",
    [1000, 10, 600_000],
    "ms",
  ),
  valueBytes: whole("size of a write", [1000, 0, 1_000_000], "bytes"),
};
type Name = keyof typeof parameters;

/** The events that the steps count. */
const TALLIES = ["elections", "refusals", "retries", "sent"] as const;

/** The index of the histogram of write latencies. Histogram 0, the default, holds the delays of gossip. */
const WRITE_HISTOGRAM = 1;

/** `knowing` counts the live nodes that know a leader for every range, and `lostRanges` the groups without a majority. */
const counters = new Counters({ names: ["knowing", ...TALLIES, "lostRanges"] });

/**
 * - `says` is the report's headline, with # for the value. `never` replaces it if the event never happened.
 * - `from` names the raw value of a time, which is in ticks.
 * - `unfinished` names the measures of work left undone. If they exceed 1 %, the time is only a lower bound.
 */
const counterMeasures = counters.measures({
  knownMs: counters.formula((_, settings) => histogramOf(settings).mean, {
    unit: "ms",
    better: "lower",
    meaning: "to deliver a new leader or capacity to a node, mean",
    population: "deliveries",
    unfinished: ["residue", "unfinishedShare"],
    label: "time until a node knows a change",
    says: "a node learns of a new leader or capacity after #",
    from: "knownTicks",
  }),
  knownMsP99: counters.percentile(99, {
    unit: "ms",
    better: "lower",
    meaning: "to deliver a new leader or capacity to a node, 99th percentile",
    population: "deliveries",
    unfinished: ["residue", "unfinishedShare"],
    from: "knownTicksP99",
  }),
  writtenMs: counters.formula((_, settings) => histogramOf(settings, WRITE_HISTOGRAM).mean, {
    unit: "ms",
    better: "lower",
    meaning: "from a client's write until it hears that a majority stored it, mean",
    population: "finished writes",
    unfinished: ["unfinishedShare", STANDSTILL],
    label: "write latency",
    says: "a write completes after #",
    never: "no write completes",
    from: "writtenTicks",
  }),
  writtenMsP99: counters.percentile(
    99,
    {
      unit: "ms",
      better: "lower",
      meaning: "from a client's write until it hears that a majority stored it, 99th percentile",
      population: "finished writes",
      unfinished: ["unfinishedShare", STANDSTILL],
      label: "p99 write latency",
      says: "99 % of the finished writes take at most #",
      never: "no write completes",
      from: "writtenTicksP99",
    },
    WRITE_HISTOGRAM,
  ),
  written: counters.formula((_, settings) => histogramOf(settings, WRITE_HISTOGRAM).count, {
    better: "higher",
    meaning: "completed writes",
    label: "finished writes",
    says: "# writes complete",
  }),
  unfinishedShare: counters.formula(
    (at, settings) => ratio(at("sent") - histogramOf(settings, WRITE_HISTOGRAM).count, at("sent")),
    {
      unit: "share",
      better: "lower",
      meaning: "writes that were sent and did not finish",
      population: "writes",
      says: "# of the writes do not finish",
    },
  ),
  refusals: counters.total("refusals", {
    better: "lower",
    meaning: "writes sent to a store that was not the leader",
  }),
  retries: counters.total("retries", {
    better: "lower",
    meaning: "client requests that timed out",
  }),
  elections: counters.total("elections", { meaning: "leaders elected" }),
  writtenMsMax: counters.formula(
    (_, settings) => histogramOf(settings, WRITE_HISTOGRAM).quantile(1),
    {
      unit: "ms",
      better: "lower",
      meaning: "from a client's write until it hears that a majority stored it, maximum",
      population: "finished writes",
      unfinished: ["unfinishedShare", STANDSTILL],
      label: "longest write latency",
      says: "the slowest finished write takes #",
      never: "no write completes",
      from: "writtenTicksMax",
    },
  ),
  [STANDSTILL]: counters.formula((at, settings) => {
    const { count } = histogramOf(settings, WRITE_HISTOGRAM);
    return Number(at("lostRanges") > 0 && count < at("sent"));
  }, standstill("writes to at least one range stop")),
});
const measures: Measures = { ...counterMeasures, histograms: 2, undigested: 1 };

/** There is one info for the leader of each range, and one for each gossiped capacity. */
const infoCount = ({ ranges, capacities }: Parameters<Name>): number => ranges + capacities;

/** The fields of every Raft message. `sender` and `receiver` are "places": positions of stores in the range's group. */
const IN_GROUP = { sender: "u8", receiver: "u8", range: "u16", term: "u32" };

const model: Model<Name> = {
  caps: {
    terms: {
      meaning: "the model stopped all elections after 16,383 terms",
      remedy: "use a shorter trial or a longer election timeout",
    },
    pending: {
      meaning:
        "leaders dropped writes, because the model lets only 1,024 of them wait for a majority",
      remedy: "use a longer writeInterval or retryInterval, or more ranges",
    },
    tries: {
      meaning:
        "clients tried a write more than 254 times, after which the model asks only one store",
      remedy: "use a longer retryInterval",
    },
  },
  sizes: {
    keys: ({ parameters: given }) => infoCount(given),
    storeCount: ({ nodes, parameters: given }) => Math.min(nodes, given.stores),
    // The number of stores in a group.
    places: ({ nodes, parameters: given }) => Math.min(nodes, given.stores, given.replicas),
    writeCapacity: ({ parameters: given }) => given.writes + 1,
  },
  enums: { Role: ROLES },
  types: {
    // `stamp` is the tick at which the info was created, plus 1. It is 0 if the node lacks the info.
    // The `content` of a range's info is the place of its leader.
    Info: { stamp: "u32", content: "u32" },
    // A store's Raft state in one group. `vote` and `leader` are places; `votes` and `match` are indexed by place.
    Replica: {
      term: "u32",
      vote: "u32?",
      role: "Role",
      votes: "bits[7]",
      // The tick of a leader's next heartbeat, or of another store's election timeout.
      due: "u32",
      leader: "u32?",
      // The index and term of the log's last entry.
      last: "u32",
      lastTerm: "u32",
      // Leader only: the last entry that needs no further reply to a client, and each store's match index.
      finished: "u32",
      match: "u32[7]",
      range: "u32",
      place: "u32",
      store: "Node",
    },
    // The model stores no log entries. It keeps only each term's first log index, and the term of the entry before it.
    Term: { first: "u32", before: "u32" },
    // A group's true state, for invariant checks: the term and place of its latest leader, and the index and term of
    // its last commit.
    Truth: { term: "u32", place: "u32", finished: "u32", finishedTerm: "u32" },
  },
  // A restart clears `started`, which is how the steps notice it.
  node: { infos: "Info[keys]", started: "bool" },
  // The newest stamp of each key that the peer has.
  link: { stamps: "u32[keys]" },
  // State that exists once, and not per node. All stores are in the first shard.
  // The flag "scratch" keeps a value out of the digest of the trial's final state.
  firstShard: {
    // The Raft group of each range.
    groups: "Replica[ranges][replicas]",
    leaders: "Truth[ranges]",
    // Elections stop once this table is full.
    terms: "Term[ranges][16384] scratch",
    // Per replica, a ring buffer of the writes that it is replicating as leader, indexed by log position.
    pending: "u32[ranges][replicas][1024] scratch",
    // The number of attempts of each write, and its client. Only the client's shard writes these entries.
    tries: "u8[writeCapacity]",
    clients: "Node[writeCapacity] scratch",
  },
  tallies: { tallies: f64s(TALLIES) },
  messages: {
    info: { key: "u32", stamp: "u32", content: "u32" },
    // Between a client and a store. The field `write` is the number of the write.
    write: { write: "u32", place: "u32" },
    done: { write: "u32" },
    refused: { write: "u32", leader: "u32?" },
    // Raft's AppendEntries, with the entries after `previous` up to `last`, whose term is `lastTerm`.
    append: { ...IN_GROUP, previous: "u32", last: "u32", lastTerm: "u32" },
    // Its reply. If the entries were accepted (`isTaken`), both logs agree up to `shared`. If not, that is a guess.
    appended: { ...IN_GROUP, isTaken: "bool", shared: "u32" },
    // A heartbeat has the same fields as `append`.
    beat: "append",
    // Raft's RequestVote, and its reply.
    ask: { ...IN_GROUP, last: "u32", lastTerm: "u32" },
    vote: IN_GROUP,
  },
  timers: { retry: { write: "u32", tries: "u32" } },
  // The messages that count as copies of what is spread.
  copies: ["info"],
  // The messages that go to any node, and not over a link to a gossip peer.
  direct: ["write", "done", "refused", "append", "appended", "beat", "ask", "vote"],
};

export default defineProtocol({
  title: "Multi-Raft with gossiped addresses",
  summary:
    "Raft groups of storage nodes commit writes; gossip announces each group's leader and each node's capacity",
  answer: {
    calm: ["writtenMs", "knownMs"],
    crash: ["writtenMsMax", "writtenMsP99", "written", "knownMs"],
    pause: ["writtenMsMax", "writtenMsP99", "written", "knownMs"],
  },
  workload: ["valueBytes", "writes", "writeInterval"],
  source:
    "Ongaro 2014, Consensus: Bridging Theory and Practice; for the gossip, cockroachdb/cockroach: pkg/gossip",
  follows: "Ongaro 2014 (plain Raft)",
  parameters,
  clocks: ["event"],
  overTcp: true,
  // A few nodes, the stores, send most messages.
  hasHubs: true,
  // Gossip goes to all neighbours.
  choosesPeers: false,
  // A trial runs for its whole length, at any coverage.
  endless: true,
  // The trial's length in periods of one second: all writes, and time for an election.
  length: ({ writes, writeInterval, electionTimeout }) =>
    Math.max(60, (writes * writeInterval + 4 * electionTimeout) / 1000),
  // A period without messages does not end the trial.
  rests: () => true,
  timing: growingWork("writes", "writeInterval"),
  periodMs: () => 1000,
  timesInMs: true,
  kinds: {
    info: "infos: leaders and capacities",
    write: "client writes",
    done: "write acknowledgements",
    refused: "refusals from stores that are not the leader",
    append: "writes replicated within a group",
    appended: "replication acknowledgements",
    beat: "heartbeats",
    ask: "requests for votes",
    vote: "votes",
  },
  timerTicks: ({ parameters: { retryInterval }, ticksPerMs }) =>
    Math.ceil(retryInterval * ticksPerMs) + 1,
  // The invariants. `notesLaws` says that the steps check them and report violations themselves.
  never: {
    twoLeaders: "two leaders of a group in one term",
    lostWrite: "a finished write that is lost",
  },
  notesLaws: true,
  fields: () => [],
  model,
  measures,
  wireBytes: () => ({ rumor: INFO_BYTES, control: CONTROL_BYTES }),
  roles,
  committees: ({ stores }, nodes) => [firstNodes("stores", stores, nodes)],
  roleSizes: ({ ranges, stores }) => ({ leaders: Math.min(ranges, stores), followers: stores }),
  // What the microscope shows of a node: for each range, the place of the leader that the node knows.
  knows: ({ member, parameters: { ranges } }) => {
    const leaders = Array.from({ length: ranges }, (_, range) =>
      member("infos", range, "stamp") === 0 ? "-" : member("infos", range, "content"),
    );
    return { "leaders' positions in their groups": leaders.join(" ") };
  },
  limitations: ({ parameters: given, faults, restartMs, cutMs, ...run }) => {
    const hasHealedCut = faults.some(({ kind, endMs }) => kind === "partition" && endMs < Infinity);
    return [
      given.gossip === 1 &&
        (restartMs > 0 || run.hasChurn || (hasHealedCut && cutMs > BREAK_MS)) && {
          measures: ["knownMs", "knownMsP99", REACH, SPREAD_TIMES],
          why: `a real node gets all infos when it connects again, and here it waits for their renewal; use crashes that last, or partitions of at most ${BREAK_MS / 1000} s`,
        },
      largeUnderLoss(given.valueBytes, run.lossRatio, WRITE_TIMES),
    ];
  },
});
