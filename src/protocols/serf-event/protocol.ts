/** User events of Serf and Consul; its steps are in steps.ts. */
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
import { TRANSMITS_MAX, periodsOf, pushPullScale, retransmitLimit } from "../shared/swim-model.js";
import { evenWork } from "../shared/work.js";

/** IPv4 and UDP headers; everything else varies, and is counted as it is sent. */
const HEADER_BYTES = 28;
/** Overheads from memberlist's net.go: a compound message's header, each part's length, and a user message's tag. */
const COMPOUND_BYTES = 2;
const LENGTH_BYTES = 2;
const USER_BYTES = 1;
const SLOTS_MAX = 256;

/** The number of events that the model tracks at once, each in its own slot. It is a power of two. */
function slotCount({ events, activeEvents }: Parameters<Name>): number {
  let slots = 32;
  while (slots < Math.min(events, activeEvents, SLOTS_MAX)) slots *= 2;
  return slots;
}
type Sized = Pick<SizeSettings<Name>, "nodes" | "parameters">;
const transmits = (settings: Sized): number => Math.min(TRANSMITS_MAX, retransmitLimit(settings));
/** The bits of an event's transmit counter. */
const digits = (settings: Sized): number => 32 - Math.clz32(transmits(settings));
/** A member stores its events in `Cell` records of 32 slots each. */
const cellCount = ({ parameters: given }: Sized): number => slotCount(given) / 32;
// The MessagePack sizes of shared/memberlist.ts. Serf's acks carry a coordinate.
const pingBytes = ({ parameters: given }: Sized): number => 46 + 2 * given.nameBytes;
const ackBytes = ({ parameters: given }: Sized): number => 10 + given.coordinateBytes;
const partBytes = ({ parameters: given }: Sized): number =>
  LENGTH_BYTES + USER_BYTES + given.eventBytes;
/** Events that fit into a packet beside other content. */
function capacityBeside(usedBytes: number, settings: Sized): number {
  const capacity = settings.parameters.udpBufferSize - COMPOUND_BYTES - usedBytes;
  return Math.max(0, Math.floor(capacity / partBytes(settings)));
}

/** Measurement counters that the steps add up. */
const TALLIES = [
  "owed",
  "delivered",
  "copies",
  "firstCopies",
  "repaired",
  "tooOld",
  "merged",
  "expired",
  "crowdedOut",
  "exchangesRefused",
  "queued",
  "queueDepthMax",
] as const;
const LEAVE_TALLIES = [
  "leavesSent",
  "leaveWaits",
  "leaveTimeouts",
  "leavesEnded",
  "unaware",
] as const;
/** The coverage milestones whose times are measured, in percent of the members. */
const SHARES = ["50", "99", "99_9", "100"] as const;
/** For each share of the members: the periods that events took to reach it, and the number of these events. */
const SPREAD_TALLIES = SHARES.flatMap((share) => [`spread${share}`, `reached${share}`] as const);
/** The number of members that hold the event in each slot. */
const HOLDERS = numbered("slot", SLOTS_MAX);
const counters = new Counters({
  names: ["covered", "live", ...TALLIES, ...SPREAD_TALLIES, ...HOLDERS, ...LEAVE_TALLIES],
  maxima: ["queueDepthMax"],
});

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
};

const measures: Measures = {
  named,
  cells: counters.cells,
  derive(cells, _, settings) {
    const counterValue = counters.read(cells);
    // All deliveries so far: those of the events that still have a slot, plus those of retired events.
    const held = sum(counters.slice(cells, HOLDERS)) + counterValue("delivered");
    const periodMs = parameterIn(settings, parameters, "gossipInterval");
    const spreads = SHARES.map((share) => {
      const periods = counterValue(`spread${share}`) / counterValue(`reached${share}`);
      return [`spreadMsTo${share}`, periods * periodMs] as const;
    });
    return {
      ...Object.fromEntries(spreads),
      deliveredShare: counterValue("covered") / counterValue("live"),
      eventsToAll: counterValue("reached100"),
      copiesPerDelivery: counterValue("copies") / held,
      repairedShare: counterValue("repaired") / held,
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
    };
  },
  summary(series) {
    const last = Object.entries(series).map(
      ([name, all]) => [name, finiteOrNull(all.at(-1))] as const,
    );
    return { ...Object.fromEntries(last), queueDepth: mostOf(series.queueDepth) };
  },
};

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
    "size of an event with type, Lamport time, name and payload; Serf's limit is 512",
    [100, 32, 512],
    "bytes",
  ),
  eventBuffer: whole(
    "number of recent Lamport times whose events a member remembers",
    [512, 1, 512],
    "times",
  ),
  activeEvents: whole(
    "number of recent events that the model tracks; older ones are measured and forgotten",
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
    "with leaves: maximum time a member waits for its intent's last transmission",
    [5000, 100, 600_000],
    "ms",
  ),
  leavePropagateDelay: whole(
    "with leaves: delay from the end of the broadcast until the process exits; 3 s in Consul",
    [1000, 0, 60_000],
    "ms",
  ),
} satisfies Record<string, ParameterSpec>;
type Name = keyof typeof parameters;

/** The latest Lamport time that a member has seen, the length of its queue, and its events. */
const row = { latestTime: "u32", depth: "u32", cells: "Cell[cells]" };

const model: Model<Name> = {
  sizes: {
    slots: ({ parameters: given }) => slotCount(given),
    timeSlots: ({ parameters: given }) => 2 * slotCount(given),
    cells: cellCount,
    transmits,
    digits,
    rowBytes: (settings) => sizeOf(model, "Row", settings),
    gossipCapacity: (settings) => capacityBeside(settings.parameters.membershipBytes, settings),
    pingCapacity: (settings) => capacityBeside(pingBytes(settings), settings),
    ackCapacity: (settings) => capacityBeside(ackBytes(settings), settings),
    pingBytes,
    ackBytes,
    partBytes,
    singleBytes: ({ parameters: given }) => USER_BYTES + given.eventBytes,
    compoundBytes: () => COMPOUND_BYTES,
    memberBytes,
    refusedMiB,
    probePeriods: ({ parameters: given }) => periodsOf(given.probeInterval, given.gossipInterval),
    exchangePeriods: ({ nodes, parameters: given }) =>
      periodsOf(given.pushPullInterval * pushPullScale(nodes), given.gossipInterval),
  },
  enums: { Stage: ["leaving", "announced", "left"] },
  types: {
    Row: row,
    Events: "bits[slots]",
    // For 32 slots: a bit mask of the events that the member has, and bit-sliced counters of their transmits left.
    Cell: { held: "u32", transmits: "u32[digits]" },
    Leave: { event: "u32", stage: "Stage", announcedAt: "u32" },
    // How many coverage milestones (SHARES) an event has reached.
    Progress: { event: "u32", shares: "u32" },
  },
  node: {
    rows: row,
    hasJoined: "bool scratch",
    mayHaveQueue: "bool scratch",
  },
  shard: {
    // `over` counts the events that have lost their slot by this tick, and `born` those that have been created.
    figures: {
      over: "u32 scratch",
      born: "u32",
      openLeaves: "u32",
      depthMax: "u32",
      lastStep: "u32",
      isIncomplete: "bool",
    },
    reached: "u32[slots] scratch",
    progress: "Progress[slots] scratch",
    leaves: "Leave[slots] scratch",
  },
  world: { times: "u32[timeSlots] scratch" },
  tallies: {
    tallies: f64s([
      ...TALLIES.filter((name) => name !== "queueDepthMax"),
      ...SPREAD_TALLIES,
      ...LEAVE_TALLIES,
    ]),
  },
  scratch: {
    peers: "Node[16]",
    packet: "Events",
    tier: "Events",
    readers: "Node[]",
  },
  // `over` is the number of retired events at send time, which lets the receiver map slots back to events.
  messages: {
    gossip: { over: "u32", events: "Events" },
    ping: "gossip",
    ack: "gossip",
    exchange: { over: "u32", events: "Events", latestTime: "u32" },
    exchangeAnswer: "exchange",
  },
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
  if (leaves === 0 || events <= slots || slots * eventInterval > longestLeaveMs) return undefined;
  return `the model tracks ${slots} leaves at a time (activeEvents, at most ${SLOTS_MAX}): use no more events than that, or an eventInterval above ${Math.ceil(longestLeaveMs / slots)} ms`;
}

export default defineProtocol({
  title: "Serf user events",
  summary:
    "members queue events by Lamport time, and send each a limited number of times over memberlist's gossip",
  answer: ({ events, leaves }) => ({
    calm:
      leaves === 1
        ? ["leaveMs", "leaveTimeoutShare", "takenForFailedShare"]
        : ["spreadMsTo99", "deliveredShare", "bytesPerNode"],
    spreads: events === 1 && leaves === 0,
  }),
  workload: ["eventBytes", "events", "eventInterval"],
  source: "hashicorp/serf, hashicorp/memberlist",
  follows: "Serf 0.10.2",
  parameters,
  clocks: ["event"],
  fields: () => [],
  model,
  dies: true,
  systems: [consul(parameters)],
  timing: evenWork("events", "eventInterval"),
  // The protocol itself decides which nodes a node gossips with.
  choosesPeers: false,
  periodMs: ({ gossipInterval }) => gossipInterval,
  measures,
  refuses: tooManyLeaves,
  outsideDomain: refusedState,
  wireBytes: () => ({ rumor: HEADER_BYTES, control: HEADER_BYTES }),
  messages: { 1: "gossip", 2: "ping", 3: "ack", 4: "exchange", 5: "answer to an exchange" },
  knows: ({ member, parameters: given }) => {
    const words = Array.from({ length: slotCount(given) / 32 }, (_, cell) =>
      member("cells", cell, "held"),
    );
    return { clock: member("latestTime") + 1, events: bitNumbers(words) };
  },
});
