/**
 * Shared declarations of the two models of PBFT. In pbft-broadcast a validator sends each vote to all others, and in
 * pbft-gossip to a few, which forward it. An "entry" is a position in the log, and a "content" is a number above 0 that
 * identifies a proposal for it. The steps are in steps/pbft.ts and its files.
 */
import type { Model } from "../model.js";
import type { NodeState, Parameters, Protocol } from "../protocol.js";
import { largeUnderLoss } from "./large-messages.js";
import {
  DECIDING,
  DECISION_TRAFFIC,
  LEARNING,
  decisionMeasures,
  decisionMessages,
  decisionModel,
  decisionParameters,
  decisionShared,
  decisionTiming,
} from "./decisions.js";
import { whole } from "./parameters.js";
import { roles } from "./pbft-roles.js";
import { f64s, measure } from "./measure.js";
import { decisionsArrive, underAThird } from "./laws.js";

/** The size of a vote: kind, view, sequence number, digest and signature. A request has the same overhead. */
const VOTE_BYTES = 128;

/** The parameters of gossip come last. Without gossip they are 0, and each message is sent to all validators. */
export const pbftParameters = {
  ...decisionParameters,
  validators: whole(
    "number of voting nodes (the lowest ids); the others only learn the decisions",
    [31, 1, 1023],
    "nodes",
  ),
  window: whole("maximum number of undecided entries in flight", [16, 1, 32], "entries"),
  viewTimeout: whole(
    "how long a validator waits for a decision before requesting a view change",
    [2000, 10, 600_000],
    "ms",
  ),
  liars: whole(
    "Byzantine validators (the first ones, fewer than a third); they send two proposals and vote for both",
    [0, 0, 341],
    "nodes",
  ),
  voterFanout: whole(
    "number of validators to which each vote is sent or forwarded at each hop",
    [4, 1, 64],
    "nodes",
  ),
  mergeWait: whole(
    "how long a validator batches votes; 0 = one message per vote",
    [0, 0, 60_000],
    "ms",
  ),
};
/** pbft-broadcast lacks the two parameters of gossip. */
type ParameterName = Exclude<keyof typeof pbftParameters, "voterFanout" | "mergeWait">;

const TALLIES = [
  "prePrepares",
  "prepares",
  "commits",
  "viewChanges",
  "newViews",
  "duplicateVotes",
  "freshVotes",
  "viewsBegun",
] as const;

export const pbftMeasures = decisionMeasures({
  tallies: TALLIES,
  derive: (at) => ({
    prePrepares: at("prePrepares"),
    prepares: at("prepares"),
    commits: at("commits"),
    viewChanges: at("viewChanges"),
    newViews: at("newViews"),
    duplicateShare: at("duplicateVotes") / at("duplicateVotes", "freshVotes"),
    views: at("viewsBegun"),
  }),
  named: {
    prePrepares: measure("number", "proposals sent"),
    prepares: measure("number", "prepare votes sent"),
    commits: measure("number", "commit votes sent"),
    viewChanges: measure("number", "view-change requests sent"),
    newViews: measure("number", "new-view messages sent"),
    duplicateShare: measure("share", "received votes that were duplicates", "lower", {
      population: "received votes",
    }),
    views: measure("number", "completed view changes", "lower"),
  },
});

const validatorsOf = (nodes: number, { validators }: Parameters<ParameterName>): number =>
  Math.min(nodes, validators);

/** The members of a vote message. If votes are batched (`mergeWait`), `merged` is the set of all voters in it. */
const VOTE = {
  content: "u32",
  view: "u32",
  entry: "u32",
  voter: "Validator",
  merged: "Merged",
};

export const pbftModel: Model<ParameterName> = {
  extends: decisionModel,
  sizes: {
    committee: ({ nodes, parameters }) => validatorsOf(nodes, parameters),
    // Only pbft-gossip has these two parameters.
    relayFanout: ({ parameters }) => parameters["voterFanout"] ?? 0,
    mergeMs: ({ parameters }) => parameters["mergeWait"] ?? 0,
    mergedMax: ({ nodes, parameters }) =>
      (parameters["mergeWait"] ?? 0) > 0 ? validatorsOf(nodes, parameters) : 0,
  },
  enums: { Phase: ["prepare", "commit"] },
  types: {
    // Two sets of validators. `Merged` travels in messages, and has no bits unless votes are batched.
    Votes: "bits[validators]",
    Merged: "bits[mergedMax]",
    // An entry in progress. Entry e uses the slot e % window. In the types, "?" allows null and ":1" takes one bit.
    Slot: {
      entry: "u32?",
      // The content that the primary proposed; 0 means none.
      proposed: "u32",
      // `prepared` is the last content that a quorum prepared. `preparedView` is that view plus 1, so 0 means none.
      preparedView: "u32",
      prepared: "u32",
      // The view that `proposed` and `votes` belong to.
      votesView: "u32",
      isCommitted: "bool:1",
      isDecided: "bool:1",
      hasLied: "bool:1",
      // The indexes in `votes` of the sets that have gained votes which are still to be passed on.
      fresh: "bits[4]",
      // The voters: two sets for the prepare phase, then two for commit. A lying primary proposes two contents.
      votes: "Votes[4]",
    },
  },
  // A restart clears `started`, which tells the validator to start its timer again.
  node: { started: "bool" },
  groups: {
    Validator: {
      count: "validators",
      members: {
        replicas: {
          view: "u32",
          isChanging: "bool",
          // View changes requested since the last decision.
          failed: "u32",
          // With gossip: the validator's position in its own random order of receivers.
          cursor: "u32",
          // The tick at which it sends its merged votes; 0 while it has none.
          mergeAt: "u32",
          // The tick at which its view-change timer expires.
          patienceEnd: "u32",
          // The last view whose proof it has asked for.
          askedView: "u32",
          // The first entry that the primary of this view may propose.
          firstProposed: "u32",
        },
        slots: "Slot[window]",
        // The latest view that each validator has asked this one for. "scratch" keeps it out of the trial's digest.
        viewChanges: "u32[validators] scratch",
        // The undecided entries that a new primary must propose again.
        carried: "Carried",
      },
    },
  },
  // The first decision of each entry, against which later ones are checked.
  firstShard: { ledger: "Ledger" },
  tallies: { voteCounts: f64s(TALLIES) },
  // A message that is given as the name of another has the same members.
  messages: {
    prePrepare: { content: "u32", view: "u32", entry: "u32" },
    prepare: VOTE,
    commit: "prepare",
    viewChange: { view: "u32", voter: "Validator" },
    newView: { view: "u32" },
    // Asks for the proof of a view that the sender has not begun yet.
    whichView: "newView",
  },
  // The kinds of these messages are numbered from 1, in the order above.
  numbers: { prePrepare: 1 },
  // The messages that carry the item being spread.
  copies: ["prePrepare"],
};

/** The stage of a validator's next entry to decide, for display; "" before its proposal. */
function nextEntry(decided: number, { parameters, member }: NodeState<ParameterName>): string {
  const ofSlot = (name: string): number => member("slots", decided % parameters.window, name);
  if (ofSlot("entry") !== decided) return "";
  if (ofSlot("isCommitted") === 1) return "committed";
  if (ofSlot("prepared") !== 0) return "prepared";
  return ofSlot("proposed") === 0 ? "" : "proposed";
}

/** The part of the protocol's declaration that both models share. Each adds its name and parameters. */
export const pbftShared = {
  source: "Castro, Liskov 1999, Practical Byzantine Fault Tolerance, sections 4.2 to 4.5",
  ...decisionShared,
  timing: decisionTiming("viewTimeout"),
  limitations: ({ parameters: given, cutMs, restartMs, lossRatio, uplinkKbps, measured }) => [
    cutMs + restartMs > 0 && {
      measures: LEARNING,
      why: "the model has no checkpoints or state transfer, which a real validator uses to catch up; use a pause, or a crash that lasts",
    },
    (measured["views"] ?? 0) > 0 && {
      measures: [...DECISION_TRAFFIC, ...(uplinkKbps < Infinity ? DECIDING : [])],
      why: "a real view change carries proofs of all entries since the last checkpoint; here it has the size of a vote; spare the primary, or raise viewTimeout",
    },
    largeUnderLoss(given.entryBytes, lossRatio, DECIDING),
  ],
  never: { twoDecisions: "two decisions for one entry" },
  messages: {
    1: "proposal",
    2: "prepare",
    3: "commit",
    4: "view change",
    5: "new view",
    6: "request for the view",
    ...decisionMessages,
  },
  roles,
  firstLeader: () => 0,
  roleSizes: (given, nodes) => ({ leader: 1, primary: 1, backups: validatorsOf(nodes, given) - 1 }),
  knows: (state) => {
    // Negative for a node that is not a validator.
    const view = state.member("view");
    const decided = state.member("decided");
    return view < 0 ? { decided } : { view, decided, next: nextEntry(decided, state) };
  },
  // Decisions must arrive while no more validators are down than this. Liars count against the tolerated faults.
  eventually: decisionsArrive("validators", (count, { parameters }) =>
    Math.max(0, underAThird(count) - parameters.liars!),
  ),
  sometimes: { "the view changes": ({ values }) => values.newViews! > 0 },
  measures: {
    ...pbftMeasures,
    notes: ({ liars, entries }) =>
      liars! > 0
        ? [
            `liars delay requests only until an honest primary takes over, so latencies depend on the number of requests, which a late fault raises; compare runs with --set entries=${entries}`,
          ]
        : [],
  },
  model: pbftModel,
  wireBytes: () => ({ rumor: VOTE_BYTES, control: VOTE_BYTES }),
} satisfies Partial<Protocol<ParameterName>>;
