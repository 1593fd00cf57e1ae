/** Each model with its defaults and with each of its workloads switched on, and the answers of their small runs. */
import type { Protocol } from "../../src/protocols/protocol.js";
import { protocols } from "../../src/protocols/registry.js";
import { answerOfRun } from "../../src/simulator/metrics/answer.js";
import type { Measure } from "../../src/simulator/metrics/common.js";
import { measuresOf } from "../../src/simulator/metrics/measures.js";
import { totalOf } from "../../src/simulator/metrics/totals.js";
import { rawTrialRecord } from "../../src/runs/trial-record.js";
import type { Scenario } from "../../src/simulator/scenario/scenario.js";
import { settingsOf } from "../answers/small-runs.js";
import { meanOf, scenarioOf, type Settings } from "../trials.js";
import { runAll } from "./subjects.js";

type Values = Readonly<Record<string, number | string>>;

export const NODES = 40;

const ITEMS = [{ items: 20 }];
/** Values that switch a workload or a mechanism on, where `switchesOf` cannot derive them. */
const SWITCHES: Readonly<Record<string, readonly Values[]>> = {
  "alertmanager-ha": [{ receiverDelay: 2000 }, { receiverFailsAt: 30_000, receiverFailsFor: 5000 }],
  "anti-entropy": [{ updatesPerRound: 1, method: "merkle" }, { k: 2 }, { initialUpdates: 20 }],
  "bitcoin-erlay": ITEMS,
  "bitcoin-tx-trickle": ITEMS,
  "bt-pex": [{ trackerLostMs: 30_000 }],
  "chitchat-scuttlebutt": [{ deleteEvery: 4 }],
  "config-spread": [
    { changes: 4, writers: 4 },
    { chunks: 16 },
    { canaryShare: 0.2 },
    { canaryShare: 0.2, changes: 2, badChange: 1 },
  ],
  "dpos-blocks": [{ elections: 1 }],
  "dynamo-kv": [{ hints: 0 }],
  "eth-block-legacy": ITEMS,
  "eth-tx-sqrt": ITEMS,
  gossipsub: [...ITEMS, { listenerEvery: 4 }],
  "k8s-endpoint-churn": [{ hubs: 3 }, { mode: "gossip" }],
  "kad-dht": [{ records: 16 }],
  "pbft-broadcast": [{ liars: 1 }],
  "pbft-gossip": [{ liars: 1 }],
  push: [{ activeRounds: 3, fanout: 3 }],
  "push-pull-average": [{ epochRounds: 20 }, { drift: 0.001 }],
  "ring-kv": [{ leaveAt: 20_000 }],
  "rumor-stream": [{ fanout: 6, filter: "exact" }],
  "serf-event": [{ events: 20 }, { events: 20, source: "one" }],
  "weave-mesh-topology": [{ atOnce: 4 }],
};

/** The listed switches, each other choice of a workload parameter, and a value for each one that is 0 by default. */
function switchesOf({ id, workload = [], parameters }: Protocol): Values[] {
  const listed = SWITCHES[id] ?? [];
  const derived = workload
    .filter((name) => !listed.some((values) => name in values))
    .flatMap((name): Values[] => {
      const { choices, default: usual, integer } = parameters[name]!;
      if (choices) return choices.toSpliced(usual, 1).map((choice) => ({ [name]: choice }));
      return usual === 0 ? [{ [name]: integer ? 1 : 0.1 }] : [];
    });
  return [...listed, ...derived];
}

interface Estimate {
  /** Null unless most trials have a value. */
  readonly mean: number | null;
  readonly standardError: number;
}

export interface Outcome {
  readonly scenario: Scenario;
  readonly answer: readonly Measure[];
  /** Of the longest trial. */
  readonly rounds: number;
  readonly estimate: (measure: string) => Estimate;
}

export interface Variant {
  readonly protocol: Protocol;
  /** "dynamo-kv hints=0", or "dynamo-kv defaults". */
  readonly label: string;
  readonly run: (settings?: Settings) => Promise<Outcome>;
}

function estimateOf(all: readonly (number | null | undefined)[]): Estimate {
  const values = all.filter((value) => typeof value === "number");
  if (2 * values.length <= all.length) return { mean: null, standardError: 0 };
  const mean = meanOf(values);
  const variance = meanOf(values.map((value) => (value - mean) ** 2));
  return { mean, standardError: Math.sqrt(variance / (values.length - 1)) };
}

async function outcomeOf(protocol: Protocol, settings: Settings): Promise<Outcome> {
  const scenario = await scenarioOf({
    ...settingsOf(protocol, Number(settings.nodes ?? NODES), settings),
    // The seed is fixed, so that an exception is needed in every run or in none.
    seed: 1,
    trials: protocol.clocks[0] === "round" ? 8 : 2,
    observe: false,
  });
  // A model's rules must keep the relations even where it withholds a measure.
  const trials = (await runAll(scenario)).map((result) => rawTrialRecord(scenario, result));
  const estimate = (name: string) => estimateOf(trials.map(({ metrics }) => metrics[name]));
  // As in a report, a burst is answered with a total in place of the rate.
  const answer = answerOfRun(scenario).map(
    (name) => (estimate(name).mean === null && totalOf(name)) || name,
  );
  return {
    scenario,
    answer: measuresOf(scenario).filter(({ name }) => answer.includes(name)),
    rounds: Math.ceil(Math.max(...trials.map(({ rounds }) => rounds))),
    estimate,
  };
}

function variantOf(protocol: Protocol, values: Values): Variant {
  const words = Object.entries(values).map((pair) => pair.join("="));
  let calm: Promise<Outcome> | undefined;
  return {
    protocol,
    label: `${protocol.id} ${words.join(",") || "defaults"}`,
    run(settings) {
      if (settings === undefined) return (calm ??= outcomeOf(protocol, { parameters: values }));
      const parameters = { ...values, ...settings.parameters };
      // With an `environment`, settingsOf leaves the length of the trial to the faults.
      const hasFault = settings.crash ?? settings.restart ?? settings.pause ?? settings.partition;
      return outcomeOf(protocol, { ...(hasFault && { environment: {} }), ...settings, parameters });
    },
  };
}

export const VARIANTS = protocols.flatMap((protocol) =>
  [{}, ...switchesOf(protocol)].map((values) => variantOf(protocol, values)),
);
