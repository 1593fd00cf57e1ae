/**
 * Multi-Paxos, which decides a sequence of log entries; its steps are in steps.ts. All nodes flood its messages over
 * their links. The gossip is "semantic" because nodes understand the votes, and so can filter and merge them.
 * The `decision…` imports are the parts that all consensus models share, such as the clients' requests.
 */
import { roles } from "./roles.js";
import { defineProtocol } from "../define.js";
import { largeUnderLoss } from "../shared/large-messages.js";
import type { Model } from "../model.js";
import type { Parameters } from "../protocol.js";
import {
  DECIDING,
  DECISION_TRAFFIC,
  decisionMeasures,
  decisionMessages,
  decisionModel,
  decisionParameters,
  decisionShared,
  decisionTiming,
} from "../shared/decisions.js";
import { onOff, whole } from "../shared/parameters.js";
import { f64s, measure } from "../shared/measure.js";
import { DECISION_ANSWERS } from "../shared/answers.js";
import { decisionsArrive, minority } from "../shared/laws.js";
import { slowTurns } from "../shared/slow-turns.js";

/** The size of a vote: ballot, log index, value id and sender. */
const VOTE_BYTES = 64;

const parameters = {
  ...decisionParameters,
  acceptors: whole(
    "number of voting nodes (the lowest ids); all nodes forward messages",
    [31, 1, 1001],
    "nodes",
  ),
  window: whole("maximum number of undecided entries in flight", [16, 1, 64], "entries"),
  filter: onOff("whether nodes drop votes that cannot affect the outcome", 1),
  mergeWait: whole(
    "how long a node batches identical votes; 0 = one message per vote",
    [0, 0, 60_000],
    "ms",
  ),
  ballotTimeout: whole(
    "how long an acceptor waits for a decision before it tries to lead",
    [2000, 10, 600_000],
    "ms",
  ),
};
type Name = keyof typeof parameters;

/** The events that the steps count. A received vote is "fresh" if it is new to the node, and otherwise "known". */
const TALLIES = ["votesSent", "freshVotes", "knownVotes", "filteredVotes", "ballots"] as const;

const measures = decisionMeasures({
  tallies: TALLIES,
  derive: (sumOf) => ({
    votesSent: sumOf("votesSent"),
    filteredVotes: sumOf("filteredVotes"),
    duplicateShare: sumOf("knownVotes") / sumOf("freshVotes", "knownVotes"),
    ballots: sumOf("ballots"),
  }),
  named: {
    votesSent: measure("number", "votes sent over all links", "lower"),
    filteredVotes: measure("number", "votes not forwarded, counted once per node"),
    duplicateShare: measure("share", "received votes that were duplicates", "lower", {
      population: "received votes",
    }),
    ballots: measure("number", "times that a node became leader", "lower"),
  },
});

const acceptorsOf = (nodes: number, { acceptors }: Parameters<Name>): number =>
  Math.min(nodes, acceptors);

const model: Model<Name> = {
  extends: decisionModel,
  sizes: {
    committee: ({ nodes, parameters: given }) => acceptorsOf(nodes, given),
    // The number of log entries for which a node keeps state: those in progress, and as many decided ones.
    remembered: ({ parameters: given }) => 2 * given.window,
    // The most voters that one merged message can name.
    mergedMax: ({ nodes, parameters: given }) =>
      given.mergeWait > 0 ? acceptorsOf(nodes, given) : 0,
  },
  types: {
    // Two types for a set of acceptors. `Merged` travels in a vote message, and takes no space if merging is off.
    Votes: "bits[acceptors]",
    Merged: "bits[mergedMax]",
    // A node's state for one log entry. `votes` are the acceptors that have voted for `value` in `ballot`.
    Slot: {
      entry: "u32?",
      ballot: "u32",
      value: "u32",
      // The ballot of the last proposal that the node forwarded.
      proposal: "u32",
      // Whether it has new votes that wait to be sent as one merged message.
      isFresh: "bool",
      isDecided: "bool",
      votes: "Votes",
    },
    // An acceptor's own latest vote for one log entry.
    Accepted: { entry: "u32?", ballot: "u32", value: "u32" },
  },
  node: {
    // `ballot` is the newest that the node has seen, and `promises` are the acceptors that it has seen promise it.
    // `isMerging` says that the timer `mergeEnds` is running.
    rows: { ballot: "u32", isMerging: "bool", promises: "Votes", slots: "Slot[remembered]" },
  },
  groups: {
    // All of this state is on disk.
    Acceptor: {
      count: "acceptors",
      members: {
        // `promised` is a ballot. A leader proposes from the entry `firstProposed` on; earlier ones are decided.
        acceptorRows: { promised: "u32", leads: "bool", firstProposed: "u32" },
        accepted: "Accepted[window]",
        // The values from earlier ballots that a new leader must propose again.
        carried: "Carried",
      },
    },
  },
  // The ledger has the first decision of each entry, against which the invariant `twoValues` is checked.
  firstShard: { ledger: "Ledger" },
  tallies: { voteCounts: f64s(TALLIES) },
  messages: {
    prepare: { ballot: "u32" },
    promise: { ballot: "u32", voter: "Acceptor" },
    proposal: { value: "u32", ballot: "u32", entry: "u32" },
    vote: { value: "u32", ballot: "u32", entry: "u32", voter: "Acceptor", merged: "Merged" },
  },
  timers: { mergeEnds: {} },
  // This timer expires even while its node is down.
  whileDown: ["mergeEnds"],
  // Messages and timers are numbered in order, from `prepare` on. The display names at the end use these numbers, so
  // the timer `mergeEnds` is shown as "merged votes".
  numbers: { prepare: 1, mergeEnds: 5 },
  // The messages that count as copies of the item that is being spread.
  copies: ["proposal"],
};

export default defineProtocol({
  title: "Paxos over semantic gossip",
  summary: "nodes flood Paxos messages, filtering and merging the votes",
  answer: DECISION_ANSWERS,
  workload: ["entries", "entryInterval", "entryBytes"],
  ...slowTurns(128),
  source:
    "Lamport 2001, Paxos Made Simple; the gossip is based on the abstract of Cason et al. 2021",
  parameters,
  ...decisionShared,
  needsLinks: true,
  choosesPeers: false,
  timing: decisionTiming("ballotTimeout"),
  limitations: ({ nodes, parameters: { acceptors, entries, entryBytes }, lossRatio, measured }) => {
    // Over each link, a majority sends votes for every entry, and promises with about one entry for a new leader.
    const majority = Math.min(nodes, acceptors) / 2;
    const hiddenBytes = ((measured["ballots"] ?? 1) - 1) * majority * entryBytes;
    return [
      hiddenBytes > (entries * (entryBytes + majority * VOTE_BYTES)) / 5 && {
        measures: DECISION_TRAFFIC,
        why: "a real promise carries the entries that its sender has accepted; here it has the size of a vote; use more entries",
      },
      largeUnderLoss(entryBytes, lossRatio, DECIDING),
    ];
  },
  never: { twoValues: "two values decided for one entry" },
  eventually: decisionsArrive("acceptors", minority),
  sometimes: {
    "a new ballot begins": ({ up, member }) => up.some((node) => member(node, "ballot") > 1),
  },
  model,
  measures,
  // The longest timer is `mergeWait`. A period lasts `pullInterval` ms, which gives the conversion to ticks.
  timerTicks: ({ parameters: given, periodTicks, delayTicksMax }) =>
    Math.max(delayTicksMax, Math.ceil((given.mergeWait * periodTicks) / given.pullInterval) + 1),
  wireBytes: () => ({ rumor: VOTE_BYTES, control: VOTE_BYTES }),
  messages: {
    1: "prepare",
    2: "promise",
    3: "proposal",
    4: "vote",
    5: "merged votes",
    ...decisionMessages,
  },
  roles,
  firstLeader: () => 0,
  roleSizes: ({ acceptors }, nodes) => ({ leader: 1, acceptors: Math.min(nodes, acceptors) - 1 }),
  knows: ({ member }) => {
    const known = { ballot: member("ballot"), decided: member("decided") };
    const leads = member("leads");
    if (leads === 1) return { role: "leader", ...known };
    if (leads === 0) return { role: "acceptor", ...known };
    // Only acceptors have the field `leads`. For any other node it reads as -1.
    return known;
  },
});
