/**
 * Shared declarations of the consensus models. Clients ask for entries at fixed times, a committee decides their order,
 * and all nodes learn what is decided. Their steps: steps/decisions.ts.
 */
import { SPREAD_TIMES, TRAFFIC } from "../limitations.js";
import type { Model } from "../model.js";
import type { Measures, Parameters, ParameterSpec, Protocol, Timing } from "../protocol.js";
import { lastValues } from "./items.js";
import { histogramOf } from "./histograms.js";
import { fanout } from "./rumor.js";
import { real, whole } from "./parameters.js";
import { Counters, type Read } from "./counters.js";
import { f64s, measure, parameterIn } from "./measure.js";
import { STANDSTILL, standstill } from "../../shared/standstill.js";
import { evenWork } from "./work.js";

/** The first parameters of every model, in this order. */
export const decisionParameters = {
  entries: whole("client requests per trial", [20, 1, 100_000], "entries"),
  entryInterval: real("time between requests", [50, 0.01, 600_000], "ms"),
  entryBytes: whole("size of a request", [256, 0, 1_048_576], "bytes"),
  fanout: { ...fanout, description: "peers to which a node forwards decisions", default: 4 },
  pullInterval: whole(
    "interval at which a node asks for missed decisions",
    [1000, 10, 600_000],
    "ms",
  ),
} satisfies Record<string, ParameterSpec>;
type Name = keyof typeof decisionParameters;

/** A trial leaves time for this many election attempts. */
const ATTEMPTS = 4;

/** @param timeout the parameter with the longest wait before a node asks for another leader */
export function decisionTiming(timeout: string): Timing<Name> {
  return {
    settles: ({ parameters, periodMs }) => (ATTEMPTS * parameters[timeout]!) / periodMs,
    ...evenWork("entries", "entryInterval", { spread: "learnedMsP99" }),
  };
}

/** Counters that each shard keeps: the bytes sent by leaders, and by all nodes. */
const TALLIES = ["leaderBytes", "allBytes"] as const;

/** The numbers of the shared message kinds. They are fixed, so that they are the same in every model. */
const NEWS_KIND = 62;
const PULL_KIND = 63;

/** The histograms of the time from a request until the first node knows its decision, and until each node does. */
const DECISION_TIMES = 0;
const LEARNED_TIMES = 1;

/**
 * The base model for consensus. A model that extends it sets `committee` to its number of voters. Its parameter
 * `window`, if it has one, is the most entries that may be undecided at once.
 */
export const decisionModel: Model<Name> = {
  sizes: { committee: () => 0, carriedMax: ({ parameters }) => parameters["window"] ?? 0 },
  types: {
    // A node's last vote on an entry: in which leader's term, and for what content. Term 0 means no vote.
    Choice: { term: "u32", content: "u32" },
    // The state that a new leader takes over. The entries before `first` are decided, and the node `informed` knows
    // them. `choices` has the votes on the entries from `first` on.
    Carried: { term: "u32", first: "u32", informed: "Node", choices: "Choice[carriedMax]" },
    // For invariant checks: how many requests clients have made ("born"), and the first decision of each entry.
    Ledger: { born: "u32", decisions: "u32[entries]" },
  },
  // Entries are decided in order, so a node stores only how many it knows. "durable" state survives a restart.
  node: { decided: "u32 durable" },
  // The tick at which each voter's timeout expires, and a lower bound of these ticks.
  // `turns` has each voter's position in the order of the leaders, for models that have such an order.
  firstShard: {
    alarms: { earliestAlarm: "u32", alarm: "u32[committee]" },
    turns: "u32[committee] scratch",
  },
  tallies: { decisionTallies: f64s(TALLIES) },
  // News carries the entries from `known` up to `decided`, so its receiver must already have the first `known`.
  messages: { news: { decided: "u32", known: "u32" }, pull: { known: "u32" } },
  numbers: { news: NEWS_KIND, pull: PULL_KIND },
  // The messages that carry what is being spread.
  copies: ["news"],
};

/** The texts of the shared measures. In `says`, # stands for the value. `from` names the series with the raw value. */
const named: NonNullable<Measures["named"]> = {
  decisionMs: {
    label: "decision latency",
    says: "an entry is decided after #",
    never: "nothing is decided",
    unit: "ms",
    better: "lower",
    meaning: "from a request until the first node learns the decision, mean",
    from: "decisionTicks",
    population: "decisions",
    unfinished: ["unfinishedShare", STANDSTILL],
  },
  decisionMsP99: {
    label: "p99 decision latency",
    never: "nothing is decided",
    says: "99 % of the decisions are made within #",
    unit: "ms",
    better: "lower",
    meaning: "from a request until the first node learns the decision, 99th percentile",
    from: "decisionTicksP99",
    population: "decisions",
    quantile: 0.99,
    unfinished: ["unfinishedShare", STANDSTILL],
  },
  learnedMs: {
    label: "time until a node knows a decision",
    says: "a node learns a decision after #",
    unit: "ms",
    better: "lower",
    meaning: "from a request until a node learns the decision, mean over deliveries",
    from: "learnedTicks",
    population: "deliveries",
    unfinished: ["residue", STANDSTILL],
  },
  learnedMsP99: {
    label: "time until 99 % know a decision",
    says: "99 % know a decision after #",
    unit: "ms",
    better: "lower",
    meaning: "from a request until a node learns the decision, 99th percentile",
    from: "learnedTicksP99",
    never: "fewer than 99 % of the nodes learn every decision",
    population: "nodes",
    quantile: 0.99,
    unfinished: ["residue", STANDSTILL],
  },
  unfinishedShare: measure("share", "planned requests that were not decided", "lower", {
    says: "# of the requests are not decided",
  }),
  bytesPerEntry: measure("bytes", "sent by all nodes per entry", "lower", {
    label: "traffic per entry",
    says: "# per entry",
    population: "decisions",
  }),
  leaderBytesPerEntry: measure("bytes", "sent by the leader per entry", "lower", {
    label: "leader traffic per entry",
    says: "the leader sends # per entry",
    population: "decisions",
  }),
  leaderShare: measure("share", "share of all bytes sent by leaders", "lower", {
    says: "the leader sends # of all bytes",
  }),
  decisionMsMax: {
    label: "longest decision latency",
    never: "nothing is decided",
    says: "the slowest decision takes #",
    unit: "ms",
    better: "lower",
    meaning: "from a request until the first node learns the decision, maximum",
    from: "decisionTicksMax",
    population: "decisions",
    unfinished: ["unfinishedShare", STANDSTILL],
  },
  [STANDSTILL]: standstill("decisions stop"),
};

/** Groups of these measures, for limitations to name. */
export const LEARNING = ["learnedMs", "learnedMsP99", SPREAD_TIMES];
export const DECIDING = ["decisionMs", "decisionMsP99", "decisionMsMax", ...LEARNING];
export const DECISION_TRAFFIC = ["bytesPerEntry", "leaderBytesPerEntry", "leaderShare", TRAFFIC];

/**
 * Adds a model's own measures after the shared ones.
 * @param own its `tallies`, which are summed over the shards, the series that it derives from them, and their texts
 */
export function decisionMeasures<const Tally extends string>(own: {
  readonly named?: Measures["named"];
  readonly tallies?: readonly Tally[];
  readonly derive?: (at: Read<NoInfer<Tally>>) => Parameters;
}): Measures {
  const { tallies = [], derive } = own;
  const counters = new Counters({
    names: [
      "knowingAll", // the live nodes that know all decisions
      "decidedMost", // the most decisions that a live node knows
      ...TALLIES,
      ...tallies,
    ],
    maxima: ["decidedMost"],
  });
  return {
    reached: "have all entries",
    named: { ...named, ...own.named },
    cells: counters.cells,
    histograms: 2,
    progress: "unfinishedShare",
    derive(cells, _, settings) {
      const at = counters.read(cells);
      const decided = at("decidedMost");
      const decision = histogramOf(settings, DECISION_TIMES);
      const learned = histogramOf(settings, LEARNED_TIMES);
      return {
        decided,
        decisionTicks: decision.mean,
        decisionTicksP99: decision.quantile(0.99),
        decisionTicksMax: decision.quantile(1),
        learnedTicks: learned.mean,
        learnedTicksP99: learned.quantile(0.99),
        unfinishedShare: 1 - decision.count / parameterIn(settings, decisionParameters, "entries"),
        bytesPerEntry: at("allBytes") / decided,
        leaderBytesPerEntry: at("leaderBytes") / decided,
        leaderShare: at("leaderBytes") / at("allBytes"),
        ...derive?.(at),
      };
    },
    /** All counts are cumulative, so the last value is the total. */
    summary: lastValues({ ...named, ...own.named }),
  };
}

/** Display names of the messages of `decisionModel`. */
export const decisionMessages = {
  [NEWS_KIND]: "news of decisions",
  [PULL_KIND]: "request for decisions",
} as const;

/** The protocol properties that all consensus models share. */
export const decisionShared = {
  clocks: ["event"],
  overTcp: true,
  // A few nodes send most of the messages.
  hasHubs: true,
  // A period without messages does not end the trial.
  rests: () => true,
  periodMs: ({ pullInterval }) => pullInterval,
  // The steps report violated invariants themselves.
  notesLaws: true,
  fields: () => [],
} satisfies Partial<Protocol<Name>>;
