/**
 * Broadcasts along a tree over an overlay that repairs itself; its steps are in steps.ts. HyParView maintains the
 * overlay: a node has connections to the peers of its "active view", and keeps replacements in its "passive view".
 * Plumtree chooses which connections form the tree.
 */
import { defineProtocol } from "../define.js";
import type { Measures } from "../protocol.js";
import type { Model } from "../model.js";
import { choice, real, whole } from "../shared/parameters.js";
import { Counters } from "../shared/counters.js";
import { f64s, finiteOrNull, growthAfter, measure, ratio } from "../shared/measure.js";
import { growingWork } from "../shared/work.js";
import { modelField } from "../shared/fields.js";
import { ALL_MEASURES, TIMES, type Limitation, type PlannedFault } from "../limitations.js";
import { largeUnderLoss } from "../shared/large-messages.js";

/** IPv4 and TCP. */
const HEADER_BYTES = 40;
const PERIOD_MS = 1000;
/** A trial runs this much longer than its broadcasts, so that the last messages can arrive. */
const REST_MS = 1000;

/** Each triple is [default, minimum, maximum]. */
const parameters = {
  spread: choice(
    "how broadcasts spread: along a tree, to all connections, or to `fanout` peers of the passive view",
    ["tree", "flood", "gossip"],
  ),
  broadcasts: whole("total number of broadcasts", [60, 1, 1024], "broadcasts"),
  interval: real("time between broadcast starts", [1000, 1, 600_000], "ms"),
  senders: choice("origin of a broadcast: always the same node, or a random one", ["one", "any"]),
  active: whole("size of the active view: maximum connections per node", [5, 1, 32], "peers"),
  passive: whole("size of the passive view: maximum backup peers per node", [30, 1, 64], "peers"),
  activeWalk: whole("random walk length for joins and shuffles", [6, 1, 32], "steps"),
  passiveWalk: whole(
    "remaining walk length at which a joining node enters a passive view",
    [3, 0, 32],
    "steps",
  ),
  fanout: whole("gossip: peers to which a node forwards a new broadcast", [4, 1, 32], "peers"),
  graftMs: whole("how long a node waits for an announced broadcast", [500, 1, 60_000], "ms"),
  payloadBytes: whole("size of a broadcast", [1024, 0, 1_000_000], "bytes"),
} as const;

/** Counts of finished broadcasts. A broadcast is finished when the next one is due. */
const BROADCAST_COUNTS = [
  // Summed over all finished broadcasts:
  "owed", // live nodes, which should have got the broadcast
  "delivered", // those that got it
  // For the latest finished broadcast alone:
  "live", // live nodes
  "got", // those that got it
  "copies", // copies sent
  "hops", // hops, summed over all deliveries
] as const;

// The types below are written as text. "T[n]" is a list, whose length may be a parameter, and "bits[n]" a set of
// numbers below n. "T?" may be null, "T:31" takes 31 bits, and "T @3.8" is stored at bit 8 of word 3.
const nodeState = {
  // Requests for a connection that have no answer yet, and all attempts since the node's last turn.
  waiting: "u16",
  attempts: "u16",
  // For each of the latest four broadcasts: the earliest tick at which this node may request it again (`graft`), and
  // the hops by which it reached this node.
  nextGraft: "u32[4]",
  hopsOf: "u8[4]",
  active: "Slot[active]",
  passive: "Slot[passive]",
  received: "bits[broadcasts]",
};
/** The running counts of each shard. */
const shardCounts = {
  // `mostHops` is the longest path of the latest finished broadcast. Its maximum over all shards is `lastHop`.
  ...f64s([...BROADCAST_COUNTS, "mostHops"]),
  // The values of `copies`, `hops` and `mostHops` so far, over the whole shard, for each of the latest four broadcasts.
  copiesOf: "f64[4]",
  hopsOf: "f64[4]",
  mostHopsOf: "f64[4]",
};
const model: Model = {
  caps: {
    interval: {
      meaning:
        "broadcasts were still spreading when the next one began, so the model measured their reach too soon",
      remedy: "use a longer interval",
    },
    hops: {
      meaning: "broadcasts took more than the 255 hops that the model counts",
      remedy: "raise active",
    },
  },
  types: {
    // An entry of a view. A lazy link is outside the broadcast tree, and carries only announcements.
    Slot: { peer: "Node?:31", isLazy: "bool:1" },
    View: "Slot[]",
    // The peers in a shuffle or its answer.
    Entries: "Node[8]",
  },
  node: { rows: nodeState },
  // `rows` and `tallies` also name the areas of memory that hold this state; `fields` below reserves them.
  tallies: { tallies: shardCounts },
  // `kinds` below says what each message is for.
  messages: {
    copy: { broadcast: "u16", hops: "u16" },
    have: { broadcast: "u32" },
    // The same members as `have`.
    graft: "have",
    prune: {},
    neighbor: { isUrgent: "bool" },
    accept: {},
    refuse: {},
    disconnect: {},
    // A shuffle refreshes passive views: `owner` sends `size` of its peers on a random walk with `steps` steps left.
    shuffle: { size: "u8", steps: "u8", owner: "Node", entries: "Entries" },
    shuffled: { size: "u32", entries: "Entries" },
    join: {},
    forwardJoin: { steps: "u8 @3.8", newcomer: "Node" },
  },
  // Fires when a broadcast is overdue. Here `owner` is the peer that announced it.
  timers: { missing: { broadcast: "u32", owner: "Node" } },
  // The messages that carry the broadcast itself.
  copies: ["copy"],
};

/** `observers` counts the nodes that are up, and `alone` those of them without a connection. */
const counters = new Counters({
  names: ["observers", "connections", "alone", ...BROADCAST_COUNTS, "lastHop"],
  maxima: ["lastHop"],
});

const named: NonNullable<Measures["named"]> = {
  delivery: {
    label: "reach of a broadcast",
    none: "without a missed node",
    says: "a broadcast reaches # of the nodes",
    unit: "share",
    better: "higher",
    meaning: "live nodes reached per broadcast, mean",
  },
  redundancy: measure(
    "number",
    "redundant copies of the last broadcast per node reached",
    "lower",
    {
      label: "redundant copies per node",
      says: "# redundant copies per node",
      population: "deliveries",
    },
  ),
  deliveryLeast: measure("share", "nodes that get the broadcast with the lowest reach", "higher", {
    label: "reach of the worst broadcast",
    says: "the worst broadcast reaches # of the nodes",
  }),
  deliveryLast: measure("share", "nodes that get the last broadcast", "higher", {
    label: "reach of the last broadcast",
    says: "the last broadcast reaches # of the nodes",
  }),
  hops: measure("number", "hops per delivery of the last broadcast, mean", "lower", {
    population: "deliveries",
  }),
  lastHop: measure("number", "hops per delivery of the last broadcast, maximum", "lower", {
    population: "deliveries",
  }),
  connections: measure("number", "connections per node, mean"),
  aloneShare: measure("share", "nodes without a connection", "lower"),
};

const measures: Measures = {
  named,
  cells: counters.cells,
  unrecorded: ["delivered", "owed"],
  sinceFault: {
    subject: "the mean reach of a broadcast is",
    summary: ({ delivered, owed }, step) => ({
      delivery: ratio(growthAfter(step, delivered), growthAfter(step, owed)),
    }),
  },
  derive(cells) {
    const at = counters.read(cells);
    // The origin of a broadcast has it without receiving it. Each receiver needs one copy; the rest are redundant.
    const receivers = at("got") - 1;
    return {
      delivery: at("delivered") / at("owed"),
      delivered: at("delivered"),
      owed: at("owed"),
      deliveryLast: at("got") / at("live"),
      redundancy: ratio(at("copies"), receivers) - 1,
      hops: ratio(at("hops"), receivers),
      lastHop: receivers > 0 ? at("lastHop") : NaN,
      connections: at("connections") / at("observers"),
      aloneShare: at("alone") / at("observers"),
    };
  },
  summary(series) {
    const finalValues = Object.keys(named).map(
      (name) => [name, finiteOrNull(series[name]?.at(-1))] as const,
    );
    const reachPerBroadcast = (series["deliveryLast"] ?? []).filter(Number.isFinite);
    return {
      ...(Object.fromEntries(finalValues) as Record<string, number | null>),
      deliveryLeast: reachPerBroadcast.length === 0 ? null : Math.min(...reachPerBroadcast),
    };
  },
};

/** TCP doubles its timeout, so after a longer partition the next resend may come after the connection's 30 s. */
const OUTLASTED_MS_MAX = 15_000;

/** Connections outlast a short partition. Of the broadcasts that they held, only the mean reach counts late arrivals. */
function healedPartition(
  faults: readonly PlannedFault[],
  hasRestarts: boolean,
): Limitation | undefined {
  const partitions = faults.filter(({ kind }) => kind === "partition");
  const healed = partitions.find(({ endMs }) => endMs < Infinity);
  if (healed === undefined) return undefined;
  if (partitions.length > 1 || hasRestarts || healed.endMs - healed.startMs > OUTLASTED_MS_MAX) {
    return {
      measures: [ALL_MEASURES],
      why: `real connections time out one by one in a partition, and nodes in the model replace all or none; use one partition of at most ${OUTLASTED_MS_MAX / 1000} s without restarts, or one that does not end`,
    };
  }
  return {
    measures: ["deliveryLeast", "deliveryLast", "redundancy", "hops", "lastHop"],
    why: "a broadcast that a partition holds back arrives after the model has measured it, and counts only in the mean reach; use a partition that does not end, or a crash",
  };
}

export default defineProtocol({
  title: "Broadcast tree over HyParView",
  summary: "broadcasts follow a tree; nodes replace their connections when peers fail",
  // The measures that a report shows first, by the kind of failure in the run; `calm` is a run without one.
  answer: {
    calm: ["delivery", "redundancy"],
    crash: ["delivery", "deliveryLeast", "redundancy"],
    pause: ["delivery", "deliveryLeast", "redundancy"],
  },
  workload: ["payloadBytes", "broadcasts", "interval", "senders"],
  source: "Leitão, Pereira, Rodrigues 2007: HyParView (DSN), Epidemic Broadcast Trees (SRDS)",
  follows: "the papers of Leitão et al. 2007, as quoted and implemented by iroh-gossip (June 2026)",
  parameters,
  clocks: ["event"],
  // A trial always lasts `length` periods, even if all nodes are reached or some periods have no messages (`rests`).
  endless: true,
  length: ({ broadcasts, interval }) => Math.ceil((broadcasts * interval + REST_MS) / PERIOD_MS),
  rests: () => true,
  timing: growingWork("broadcasts", "interval"),
  choosesPeers: false,
  findsPeers: true,
  overTcp: true,
  periodMs: () => PERIOD_MS,
  timesInMs: true,
  kinds: {
    copy: "broadcasts",
    have: "announcements of a broadcast",
    graft: "requests for a broadcast, which add a link to the tree",
    prune: "replies to a duplicate, which remove a link from the tree",
    neighbor: "connection requests",
    accept: "replies that accept a connection",
    refuse: "replies that refuse a connection",
    disconnect: "messages that close a connection",
    shuffle: "view entries on a random walk",
    shuffled: "answers to a shuffle",
    join: "join requests from a node that knows no peers",
    forwardJoin: "join requests on a random walk",
  },
  timers: ["missing"],
  model,
  // An upper bound on the delay of a timer. `missing` waits for `graftMs`, and less if it is set again.
  timerTicks: ({ parameters: { graftMs }, ticksPerMs }) => Math.ceil(2 * graftMs * ticksPerMs) + 1,
  fields: () => [modelField("rows", { ahead: true }), modelField("tallies", { digest: true })],
  inOrder: true,
  measures,
  wireBytes: ({ payloadBytes }) => ({
    rumor: HEADER_BYTES + payloadBytes,
    control: HEADER_BYTES,
  }),
  limitations: ({ faults, parameters: given, lossRatio, ...run }) => [
    healedPartition(faults, run.restartMs > 0 || run.hasChurn),
    // A late copy is requested again, over another link.
    largeUnderLoss(given.payloadBytes, lossRatio, [TIMES, "redundancy"]),
  ],
});
