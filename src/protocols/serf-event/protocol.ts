/**
 * Declares the model of user events in Serf and Consul; its steps are in steps.ts. A member (a node) stamps an event
 * with its Lamport time, and broadcasts it over the gossip library memberlist. Each receiver queues a new event, and
 * sends it a limited number of times. Periodic exchanges of full state repair what gossip missed.
 *
 * With the parameter `leaves`, each event is a member's announcement that it will leave (a "leave intent").
 *
 * The model tracks only recent events, each in a "slot". An event is "retired" when a newer one takes its slot.
 */
import { sum } from "../../shared/statistics/sum.js";
import { defineProtocol } from "../define.js";
import { sizeOf } from "../model-layout.js";
import type { Model, SizeSettings } from "../model.js";
import type { Measures, Parameters, ParameterSpec } from "../protocol.js";
import { memberBytes, memberSizes, refusedMiB, refusedState } from "../shared/swim.js";
import { consul } from "../shared/consul.js";
import { choice, onOff, whole } from "../shared/parameters.js";
import { bitNumbers } from "../shared/knows.js";
import { Counters } from "../shared/counters.js";
import { f64s, finiteOrNull, measure, mostOf, numbered, parameterIn } from "../shared/measure.js";
import { windowFor } from "../shared/windows.js";
import { TRANSMITS_MAX, periodsOf, pushPullScale, retransmitLimit } from "../shared/swim-model.js";
import { evenWork } from "../shared/work.js";
import { TIMES, type Limitation, type LimitedRun } from "../limitations.js";

/** IPv4 and UDP headers; everything else varies, and is counted as it is sent. */
const HEADER_BYTES = 28;
/**
 * Overheads from memberlist's net.go. A packet with several events is a "compound message", and each is a "part":
 *
 *     | COMPOUND_BYTES | then for each part: LENGTH_BYTES, USER_BYTES (a type tag), the event |
 */
const COMPOUND_BYTES = 2;
const LENGTH_BYTES = 2;
const USER_BYTES = 1;
const SLOTS_MAX = 256;

// `whole` declares an integer parameter from its description, [default, minimum, maximum] and unit.
const parameters = {
  events: whole("total number of user events", [1, 1, 1_000_000], "events"),
  eventInterval: whole("time between events", [1000, 1, 600_000], "ms"),
  gossipInterval: whole(
    "time between gossip packets; sets the clock period",
    [200, 20, 60_000],
    "ms",
  ),
  source: choice("sender of the events: a random member each time, or always the same one", [
    "any",
    "one",
  ]),
  eventNames: whole(
    "number of event names; events with the same name and Lamport time count as one; 0 = all names differ",
    [0, 0, 1_000_000],
    "names",
  ),
  eventBytes: whole(
    "size of an event, including its type, Lamport time, name and payload; Serf's limit is 512",
    [100, 32, 512],
    "bytes",
  ),
  eventBuffer: whole(
    "number of recent Lamport times whose events a member remembers",
    [512, 1, 512],
    "times",
  ),
  activeEvents: whole(
    "number of recent events that the model tracks; by default it grows with the number of events",
    [64, 32, SLOTS_MAX],
    "events",
  ),
  gossipNodes: whole("members to gossip to per interval", [3, 1, 16], "nodes"),
  retransmitMult: whole(
    "a member sends each event retransmitMult * log10(nodes) times",
    [4, 1, 8],
    "",
  ),
  probeInterval: whole(
    "time between pings; pings and their answers carry events; 0 = no pings",
    [1000, 0, 60_000],
    "ms",
  ),
  pushPullInterval: whole(
    "time between full state syncs, scaled up above 32 nodes; 0 = never",
    [30_000, 0, 600_000],
    "ms",
  ),
  udpBufferSize: whole("maximum packet size", [1400, 600, 65_000], "bytes"),
  membershipBytes: whole(
    "bytes per gossip packet used by membership updates",
    [0, 0, 65_000],
    "bytes",
  ),
  coordinateBytes: whole("size of the network coordinate in an ack", [100, 0, 400], "bytes"),
  ...memberSizes,
  leaves: onOff(
    "whether events are leave intents, whose senders wait for the broadcast to finish",
    0,
  ),
  broadcastTimeout: whole(
    "with leaves=on, the longest that a member waits for the broadcast of its leave intent to finish",
    [5000, 100, 600_000],
    "ms",
  ),
  leavePropagateDelay: whole(
    "with leaves=on, the delay from the end of the broadcast until the process exits; 3 s in Consul",
    [1000, 0, 60_000],
    "ms",
  ),
} satisfies Record<string, ParameterSpec>;
type Name = keyof typeof parameters;

/** The number of events that the model tracks at once, each in its own slot. It is a power of two. */
function slotCount({ events, activeEvents }: Parameters<Name>): number {
  let slots = 32;
  while (slots < Math.min(events, activeEvents, SLOTS_MAX)) slots *= 2;
  return slots;
}
type Sized = Pick<SizeSettings<Name>, "nodes" | "parameters">;
/** How many times a member sends each event. */
const transmits = (settings: Sized): number => Math.min(TRANSMITS_MAX, retransmitLimit(settings));
/** The bits of an event's transmit counter. */
const transmitBits = (settings: Sized): number => 32 - Math.clz32(transmits(settings));
/** A member stores its events in `Cell` records of 32 slots each. */
const cellCount = ({ parameters: given }: Sized): number => slotCount(given) / 32;
// The encoded sizes of a ping and an ack without events, as in shared/memberlist.ts. A ping has the names of two
// members, and an ack has its sender's network coordinate.
const pingBytes = ({ parameters: given }: Sized): number => 46 + 2 * given.nameBytes;
const ackBytes = ({ parameters: given }: Sized): number => 10 + given.coordinateBytes;
const partBytes = ({ parameters: given }: Sized): number =>
  LENGTH_BYTES + USER_BYTES + given.eventBytes;
/** Events that fit into a packet beside other content. */
function capacityBeside(usedBytes: number, settings: Sized): number {
  const capacity = settings.parameters.udpBufferSize - COMPOUND_BYTES - usedBytes;
  return Math.max(0, Math.floor(capacity / partBytes(settings)));
}

/** Counters that the steps keep. Those without a comment are measures too, and `named` below describes them. */
const TALLIES = [
  "owed", // (retired event, member that was up at its retirement) pairs
  "delivered", // those of them in which the member had the event
  "copies", // copies of events received by gossip
  "firstCopies", // deliveries by gossip
  "repaired", // deliveries by an exchange of full state
  "tooOld",
  "merged",
  "expired",
  "crowdedOut",
  "exchangesRefused",
  "queued", // events that are in queues now
  "queueDepthMax",
] as const;
const LEAVE_TALLIES = [
  "leavesSent", // leaves whose broadcast has finished or timed out
  "leaveWaits", // the periods that these broadcasts took, summed
  "leaveTimeouts", // those of them that timed out
  "leavesEnded", // leaves whose process has exited
  "unaware", // the share of the members that lacked the intent at that time, summed over these leaves
] as const;
/** The coverage milestones whose times are measured, in percent of the members. */
const MILESTONES = ["50", "99", "99_9", "100"] as const;
/** For each milestone: the sum of the periods that events took to reach it, and the number of these events. */
const SPREAD_TALLIES = MILESTONES.flatMap(
  (share) => [`spread${share}`, `reached${share}`] as const,
);
/** One counter for each slot: the number of members that have its event. */
const HOLDERS = numbered("slot", SLOTS_MAX);
const counters = new Counters({
  // `live` counts the members that are up. `covered` is `live` times the delivered share of all (event, member) pairs.
  // `slowest99` is the most periods that an event took to reach 99 %. Only the first shard counts it.
  names: [
    "covered",
    "live",
    ...TALLIES,
    ...SPREAD_TALLIES,
    ...HOLDERS,
    ...LEAVE_TALLIES,
    "slowest99",
  ],
  maxima: ["queueDepthMax"],
});

/** How reports present the measures: a unit, a meaning, which direction is better, and wording. "#" is the value. */
const named: Measures["named"] = {
  spreadMsTo50: measure("ms", "from an event until 50 % of the members have it", "lower", {
    population: "nodes",
    quantile: 0.5,
    unfinished: ["deliveredShare"],
  }),
  spreadMsTo99: measure("ms", "from an event until 99 % of the members have it", "lower", {
    label: "time until 99 % have an event",
    never: "fewer than 99 % of the members get an event",
    says: "99 % of the members have an event after #",
    population: "nodes",
    quantile: 0.99,
    unfinished: ["deliveredShare"],
  }),
  spreadMsTo99_9: measure("ms", "from an event until 99.9 % of the members have it", "lower", {
    population: "nodes",
    quantile: 0.999,
    unfinished: ["deliveredShare"],
  }),
  spreadMsTo100: measure("ms", "from an event until all members have it", "lower", {
    population: "nodes",
    quantile: 1,
    unfinished: ["deliveredShare"],
  }),
  deliveredShare: measure("share", "(event, member) pairs delivered", "higher", {
    label: "share of delivered events",
    says: "# of the events are delivered",
    none: "without a lost event",
  }),
  eventsToAll: measure("number", "events that reached all members", "higher"),
  copiesPerDelivery: measure("number", "gossiped copies received per delivery", "lower"),
  repairedShare: measure("share", "deliveries made by full state syncs"),
  tooOld: measure("number", "copies of unknown events that members dropped as too old", "lower"),
  merged: measure(
    "number",
    "copies dropped because another event had the same name and Lamport time",
  ),
  expired: measure("number", "copies of events that the model no longer tracks"),
  crowdedOut: measure("number", "events that did not fit into a packet", "lower"),
  exchangesRefused: measure("number", "full state syncs refused as too large", "lower"),
  queueDepth: measure("number", "peak of the mean queue depth over live members", "lower"),
  queueDepthMax: measure("number", "peak queue depth of any member", "lower"),
  leaveMs: measure("ms", "that a member waits until its intent to leave is sent", "lower", {
    label: "wait before leaving",
    says: "a member waits # before leaving",
    never: "no member leaves",
  }),
  leaveTimeoutShare: measure("share", "leaves that wait until broadcastTimeout", "lower", {
    label: "share of leaves that time out",
    says: "# of the leaves time out",
    none: "without a timeout",
  }),
  takenForFailedShare: measure(
    "share",
    "members that miss the leave intent before the process exits, and so show it as failed",
    "lower",
    {
      label: "share that mistakes a leave for a failure",
      says: "# of the members mistake a leave for a failure",
      none: "without a leave mistaken for a failure",
    },
  ),
  spreadMsTo99Max: measure("ms", "until 99 % of the members have the slowest event", "lower", {
    label: "longest time until 99 % have an event",
    never: "fewer than 99 % of the members get an event",
    says: "99 % of the members have the slowest event after #",
    population: "nodes",
    quantile: 0.99,
    unfinished: ["deliveredShare"],
  }),
};

const measures: Measures = {
  named,
  cells: counters.cells,
  undigested: 1,
  // Computes the measures at one step. Here `cells` are the values of the counters, not the model's `Cell` records.
  derive(cells, _, settings) {
    const counterValue = counters.read(cells);
    // All deliveries so far: those of the events that still have a slot, plus those of retired events.
    const deliveries = sum(counters.slice(cells, HOLDERS)) + counterValue("delivered");
    const periodMs = parameterIn(settings, parameters, "gossipInterval");
    const spreads = MILESTONES.map((share) => {
      const periods = counterValue(`spread${share}`) / counterValue(`reached${share}`);
      return [`spreadMsTo${share}`, periods * periodMs] as const;
    });
    return {
      ...Object.fromEntries(spreads),
      deliveredShare: counterValue("covered") / counterValue("live"),
      eventsToAll: counterValue("reached100"),
      copiesPerDelivery: counterValue("copies") / deliveries,
      repairedShare: counterValue("repaired") / deliveries,
      tooOld: counterValue("tooOld"),
      merged: counterValue("merged"),
      expired: counterValue("expired"),
      crowdedOut: counterValue("crowdedOut"),
      exchangesRefused: counterValue("exchangesRefused"),
      queueDepth: counterValue("queued") / counterValue("live"),
      queueDepthMax: counterValue("queueDepthMax"),
      ...(parameterIn(settings, parameters, "leaves") === 1 && {
        leaveMs: (counterValue("leaveWaits") / counterValue("leavesSent")) * periodMs,
        leaveTimeoutShare: counterValue("leaveTimeouts") / counterValue("leavesSent"),
        takenForFailedShare: counterValue("unaware") / counterValue("leavesEnded"),
      }),
      spreadMsTo99Max: counterValue("reached99") > 0 ? counterValue("slowest99") * periodMs : NaN,
    };
  },
  // A trial's result is the last value of each measure, but the peak for `queueDepth`.
  summary(series) {
    const last = Object.entries(series).map(
      ([name, all]) => [name, finiteOrNull(all.at(-1))] as const,
    );
    return { ...Object.fromEntries(last), queueDepth: mostOf(series.queueDepth) };
  },
};

/** The latest Lamport time that a member has seen, the length of its queue, and its events. */
const memberRow = { latestTime: "u32", depth: "u32", cells: "Cell[cells]" };

/**
 * The state and messages that the steps use. State exists per `node`, per `shard` (a range of nodes), or once in the
 * `world`. The suffix "scratch" keeps a value out of the trial's digest, whereas the entry `scratch` is working memory
 * for one step. `sizes` are numbers that follow from the settings, and can be lengths in types, as in "u32[slots]".
 */
const model: Model<Name> = {
  caps: {
    activeEvents: {
      meaning:
        "the model forgot events that members still had to send, by gossip or in a full state sync",
      remedy: `raise activeEvents (at most ${SLOTS_MAX}), or send fewer events`,
    },
  },
  sizes: {
    slots: ({ parameters: given }) => slotCount(given),
    // `world.times` has two entries per slot, so that no shard reads an entry while another writes it.
    timeSlots: ({ parameters: given }) => 2 * slotCount(given),
    cells: cellCount,
    transmits,
    digits: transmitBits,
    rowBytes: (settings) => sizeOf(model, "Row", settings),
    gossipCapacity: (settings) => capacityBeside(settings.parameters.membershipBytes, settings),
    pingCapacity: (settings) => capacityBeside(pingBytes(settings), settings),
    ackCapacity: (settings) => capacityBeside(ackBytes(settings), settings),
    pingBytes,
    ackBytes,
    partBytes,
    // The size of an event that is sent alone, without a compound message.
    singleBytes: ({ parameters: given }) => USER_BYTES + given.eventBytes,
    compoundBytes: () => COMPOUND_BYTES,
    // The size of one member in an exchange of full state.
    memberBytes,
    // 0 if memberlist accepts such an exchange. Otherwise the size at which it cuts the exchange off.
    refusedMiB,
    probePeriods: ({ parameters: given }) => periodsOf(given.probeInterval, given.gossipInterval),
    exchangePeriods: ({ nodes, parameters: given }) =>
      periodsOf(given.pushPullInterval * pushPullScale(nodes), given.gossipInterval),
  },
  enums: { Stage: ["leaving", "announced", "left"] },
  types: {
    Row: memberRow,
    Events: "bits[slots]",
    // Each word has a bit for each of 32 slots. `held` marks the events that the member has. `transmits` counts the
    // sends that each has left: word k holds binary digit k of all 32 counts.
    Cell: { held: "u32", transmits: "u32[digits]" },
    Leave: { event: "u32", stage: "Stage", announcedAt: "u32" },
    // How many of the MILESTONES an event has reached.
    Progress: { event: "u32", shares: "u32" },
  },
  node: {
    rows: memberRow,
    // Whether the member has had its first turn.
    hasJoined: "bool scratch",
    // If false, its queue is empty. Testing this spares idle members a read of their row.
    mayHaveQueue: "bool scratch",
  },
  shard: {
    figures: {
      // How many events have been retired, and how many created. The events from `over` up to `born` have a slot.
      over: "u32 scratch",
      born: "u32",
      // The leaves whose process has not exited yet.
      openLeaves: "u32",
      // The longest queue so far.
      depthMax: "u32",
      // The tick of the last measurement.
      lastStep: "u32",
      // Whether some event may not have reached all members yet.
      isIncomplete: "bool",
    },
    // By slot: how many of the shard's members have the event.
    reached: "u32[slots] scratch",
    progress: "Progress[slots] scratch",
    leaves: "Leave[slots] scratch",
  },
  // The Lamport time of each event that has a slot.
  world: { times: "u32[timeSlots] scratch" },
  // The counters that each shard sums up. `queueDepthMax` is a maximum, and comes from `depthMax` instead.
  tallies: {
    tallies: f64s([
      ...TALLIES.filter((name) => name !== "queueDepthMax"),
      ...SPREAD_TALLIES,
      ...LEAVE_TALLIES,
      "slowest99",
    ]),
  },
  scratch: {
    // The targets of one turn's gossip, and the events of the packet that is being built.
    peers: "Node[16]",
    packet: "Events",
    // While a packet is filled by priority: the queued events with the same number of sends left.
    tier: "Events",
    // The members whose rows are to be prefetched into the CPU cache.
    readers: "Node[]",
  },
  // `over` is the number of retired events at send time, which lets the receiver map slots back to events.
  messages: {
    gossip: { over: "u32", events: "Events" },
    // A name in place of the members means the same members as that message.
    ping: "gossip",
    ack: "gossip",
    exchange: { over: "u32", events: "Events", latestTime: "u32" },
    exchangeAnswer: "exchange",
  },
  // The messages that count as carrying events, and those that go over a connection instead of in a datagram.
  copies: ["gossip"],
  connections: ["exchange", "exchangeAnswer"],
};

/** Returns an error message if a leave could still be in progress when a later one takes its slot. */
function tooManyLeaves({
  parameters: given,
}: {
  parameters: Parameters<Name>;
}): string | undefined {
  const { leaves, events, eventInterval, broadcastTimeout, leavePropagateDelay } = given;
  const slots = slotCount(given);
  const longestLeaveMs = broadcastTimeout + leavePropagateDelay + given.gossipInterval;
  const areSlotsReused = events > slots;
  const slotLifetimeMs = slots * eventInterval;
  if (leaves === 0 || !areSlotsReused || slotLifetimeMs > longestLeaveMs) return undefined;
  return `too many leaves can overlap: the model tracks only ${slots} at a time (set by activeEvents, maximum ${SLOTS_MAX}); set events to ${slots} or less, or eventInterval above ${Math.ceil(longestLeaveMs / slots)} ms`;
}

/** The time after a crash until memberlist has declared the member dead, and has stopped gossiping to it. */
const SKIPPED_AFTER_MS = 45_000;

/** Packets to 30 % dead members slow an event by about a fifth. */
function manyDead({ nodes, parameters: given, faults }: LimitedRun<Name>): Limitation | undefined {
  const lastEventMs = (given.events - 1) * given.eventInterval;
  const longDown = faults.filter(
    ({ kind, startMs, endMs }) =>
      kind === "crash" && Math.min(endMs, lastEventMs) - startMs > SKIPPED_AFTER_MS,
  );
  if (sum(longDown, (fault) => fault.nodes) <= 0.3 * nodes) return undefined;
  return {
    measures: [TIMES],
    why: "Serf stops gossiping to dead members, and the model does not; simulate the live members alone",
  };
}

export default defineProtocol({
  title: "Serf user events",
  summary:
    "members queue events by Lamport time, and send each a limited number of times over memberlist's gossip",
  // The headline measures of a run without faults (`calm`), and whether reports chart the spread of a single event.
  answer: ({ events, leaves }) => {
    if (leaves === 1)
      return { calm: ["leaveMs", "leaveTimeoutShare", "takenForFailedShare"], spreads: false };
    const calm = ["spreadMsTo99", "deliveredShare", "bytesPerNode"];
    if (events === 1) return { calm, spreads: true };
    // A fault that ends delays only some of the events.
    return { calm, churn: calm, pause: ["spreadMsTo99Max", ...calm], spreads: false };
  },
  // Runs that differ in these parameters do different work, so they are not ranked against each other.
  workload: ["eventBytes", "events", "eventInterval"],
  source: "hashicorp/serf, hashicorp/memberlist",
  follows: "Serf 0.10.2",
  parameters,
  clocks: ["event"],
  fields: () => [],
  model,
  // Members stop sending events by themselves, and a trial runs until all have stopped.
  dies: true,
  systems: [consul(parameters)],
  // The work is `events` items, evenly spaced `eventInterval` apart.
  timing: evenWork("events", "eventInterval", { spread: "spreadMsTo99" }),
  // The protocol itself decides which nodes a node gossips with.
  choosesPeers: false,
  periodMs: ({ gossipInterval }) => gossipInterval,
  measures,
  // Members keep old events in their buffers and send them in every full state sync, so each event needs a slot.
  defaultsAt: (_, { events }) => ({ activeEvents: windowFor(events, parameters.activeEvents) }),
  refuses: tooManyLeaves,
  limitations: (run) => [refusedState(run), manyDead(run)],
  wireBytes: () => ({ rumor: HEADER_BYTES, control: HEADER_BYTES }),
  messages: { 1: "gossip", 2: "ping", 3: "ack", 4: "exchange", 5: "answer to an exchange" },
  // What the microscope (the message viewer) shows of a node. `member` reads a value of its state.
  knows: ({ member, parameters: given }) => {
    const words = Array.from({ length: slotCount(given) / 32 }, (_, cell) =>
      member("cells", cell, "held"),
    );
    // A member's Lamport clock is the time that its next event gets.
    return { clock: member("latestTime") + 1, events: bitNumbers(words) };
  },
});
