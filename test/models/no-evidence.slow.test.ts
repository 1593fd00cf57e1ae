/**
 * What was not observed must not count as success. Checks every measure of every built-in model, so a new one is covered
 * automatically. Each exception states why its value is real.
 */
import { describe, expect, it } from "vitest";
import type { Protocol } from "../../src/protocols/protocol.js";
import { protocols } from "../../src/protocols/registry.js";
import { measuresOf } from "../../src/simulator/metrics/measures.js";
import { goalResults } from "../../src/runs/goals.js";
import { trialRecord } from "../../src/runs/trial-record.js";
import type { ScenarioSettings } from "../../src/simulator/scenario/schema.js";
import { plain, runOf } from "../answers/inline.js";
import { executorOf, smallScenario } from "../engine/small-trial.js";
import { onlyInFull, sample } from "../sample.js";

/** A node needs no peer to notify, to send its first announcement, or to announce an address. */
const LOCAL = [
  "notificationDelay",
  "notificationDelayMax",
  "firstInvMs",
  "unownedMax",
  "unownedAddressTime",
];
/** Raft's voters are all on one side, and Dynamo's sloppy quorum finds substitutes on each. */
const FINISHED_ON_ONE_SIDE: Readonly<Record<string, readonly string[]>> = {
  "raft-gossip": ["decisionMs", "decisionMsP99", "decisionMsMax"],
  "dynamo-kv": ["read", "write"],
};
/** Two survivors cannot do the work of these models. In the others they can still reach each other. */
const NEEDS_MANY = /raft|paxos|pbft|cometbft|dpos|dynamo|weave|bt-pex/;
/** These are no means, so 0 is their true value when nothing happens. */
const ZERO_WHEN_IDLE = /^(?:onBad|unowned|doublyOwned|movedShare$|deadRequestShareMax$)/;

/** Runs one trial, and judges a generous goal on each time as if 30 trials had agreed. */
async function outcomeOf(protocol: Protocol, settings: Partial<ScenarioSettings>) {
  const scenario = { ...(await smallScenario(protocol, { nodes: 20, ...settings })), capacity: 4 };
  const trial = trialRecord(scenario, (await executorOf(scenario)).runTrial(1));
  const measures = measuresOf(scenario).filter(({ name }) => name in trial.metrics);
  const goals = measures
    .filter(
      ({ name, unit, better }) =>
        ["ms", "rounds"].includes(unit) && better !== "higher" && !LOCAL.includes(name),
    )
    .map(
      ({ name, unit }) =>
        ({ text: name, measure: name, unit, of: "mean", comparison: "<=", limit: 1e9 }) as const,
    );
  const results = goalResults(
    { ...scenario, goals },
    Array.from({ length: 30 }, () => trial),
    { isLongEnough: true },
  );
  const met = results.filter(({ state }) => state === "met").map(({ measure }) => measure);
  return { metrics: trial.metrics, measures, met };
}

describe.each(sample(protocols, 15))("$id", (protocol) => {
  it("has no time and no figure per delivery when every node is isolated", async () => {
    const partition = [1, 2, 3, 4, 5].map((node) => `${node}@0`);
    const { metrics, measures, met } = await outcomeOf(protocol, { nodes: 6, partition });
    expect(met).toEqual([]);
    const perDelivery = measures.filter(({ population = "" }) =>
      /^(?:deliveries|nodes|successful|received)/.test(population),
    );
    expect(
      perDelivery.filter(({ name }) => metrics[name] !== null).map(({ name }) => name),
    ).toEqual([]);
    // A misspelt name would count as no unfinished work.
    const named = measures.flatMap(({ unfinished = [] }) => unfinished);
    expect(named.filter((name) => !(name in metrics))).toEqual([]);
  });

  it("meets no goal on a time when half of the nodes are cut off", async () => {
    const { met } = await outcomeOf(protocol, { partition: ["50%@0"] });
    expect(met.filter((name) => name !== "timeTo50")).toEqual(
      FINISHED_ON_ONE_SIDE[protocol.id] ?? [],
    );
  });

  it("meets a goal on a time after most nodes crash only if the survivors finish", async () => {
    const { met, metrics } = await outcomeOf(protocol, { crash: ["2..19@0"] });
    const hasFinished = metrics["residue"] === 0 && !NEEDS_MANY.test(protocol.id);
    const isReal = (name: string): boolean =>
      name === "timeTo50" || (hasFinished && (metrics[name]! > 0 || ZERO_WHEN_IDLE.test(name)));
    expect(met.filter((name) => !isReal(name))).toEqual([]);
  });
});

it("makes no mean, share or time of counters that are all 0", () => {
  const zeroes = protocols.flatMap(({ id, measures, parameters }) => {
    if (measures === undefined) return [];
    const cells = measures.cells.map(({ combine }) => (combine === "min" ? Infinity : 0));
    const defaults = Object.values(parameters).map((spec) => spec.default);
    const values = Object.entries(
      measures.derive(cells, cells, { nodes: 20, parameters: defaults }),
    );
    const summary = measures.summary(
      Object.fromEntries(values.map(([name, value]) => [name, [value, value]])),
    );
    return Object.entries(measures.named ?? {}).flatMap(
      ([name, { from = name, unit, population }]) => {
        const needsSamples =
          population !== undefined ||
          /Mean|P\d/.test(name) ||
          ["share", "time", "ms", "rounds"].includes(unit);
        return needsSamples && summary[from] === 0 && !ZERO_WHEN_IDLE.test(name)
          ? `${id} ${name}`
          : [];
      },
    );
  });
  expect(zeroes).toEqual([]);
});

it.each(
  sample<[string, Partial<ScenarioSettings>, string]>(
    [
      [
        "write <= 10 ms",
        { protocol: "dynamo-kv", nodes: 3, crash: ["1..2@0s"] },
        "is missed: no write succeeds",
      ],
      [
        "write <= 1 s",
        { protocol: "dynamo-kv", nodes: 3, crash: ["1..2@10s"] },
        "is missed: no write succeeds",
      ],
      [
        "write <= 1 s",
        { protocol: "dynamo-kv", nodes: 3, crash: ["1..2@10s..60s"] },
        "of the writes fail",
      ],
      [
        "failedWriteShare <= 1%",
        { protocol: "dynamo-kv", nodes: 3, crash: ["1..2@10s"], trials: 30 },
        "is missed",
      ],
      [
        "knownByAll <= 5 s",
        {
          protocol: "k8s-endpoint-churn",
          nodes: 8,
          partition: ["4..7@25s..70s"],
          trials: 5,
          parameters: { changes: 65 },
        },
        "only the first 64 of 65 changes are timed",
      ],
      [
        "staleShare <= 1%",
        { protocol: "dynamo-kv", nodes: 3, crash: ["1..2@0s"] },
        "there are no successful reads",
      ],
      [
        "learnRounds99 <= 10",
        { protocol: "anti-entropy", nodes: 20, partition: ["50%@0"] },
        "is missed: fewer than 99 %",
      ],
      [
        "agreement <= 20 s",
        { protocol: "cassandra-gossip", nodes: 8, partition: ["50%@20s"] },
        "of the heartbeats never reach all nodes",
      ],
    ],
    2,
  ),
)("says why %s is not met", async (goal, settings, reason) => {
  const content = await runOf({ ...settings, goals: [goal] });
  expect(content.goals.map(({ state }) => state === "met")).toEqual([false]);
  expect(plain(JSON.stringify([content.answer, content.facts, content.notes]))).toContain(reason);
});

it("takes a stream's time to coverage as a lower bound when deliveries are missing", async () => {
  const gossipsub = protocols.find(({ id }) => id === "gossipsub")!;
  const metWith = async (items: number, partition: string[]): Promise<string[]> =>
    (await outcomeOf(gossipsub, { parameters: { items }, partition })).met;
  // With 80 % delivered, half of the nodes know at the 62nd percentile of the deliveries, not at the median.
  expect(await metWith(10, ["10%@0"])).not.toContain("timeTo50");
  expect(await metWith(10, [])).toContain("timeTo50");
  // The time of a single item is exact.
  expect(await metWith(1, ["10%@0"])).toContain("timeTo50");
});

it("meets no goal on the last failover while a Redis shard is lost", async () => {
  const redis = protocols.find(({ id }) => id === "redis-cluster")!;
  const times = ["promotedAll", "adoptedAll"];
  const metAfter = async (crash: string[]): Promise<string[]> => {
    const { met, metrics } = await outcomeOf(redis, { crash, stop: { maxRounds: 60 } });
    expect(metrics["promotions"]).toBe(1);
    return times.filter((name) => met.includes(name));
  };
  expect(await metAfter(["10@1s"])).toEqual(times);
  // Nodes 0 and 1 are a master and its only replica.
  expect(await metAfter(["10@1s", "0..1@1s"])).toEqual([]);
});

it("does not call a time better that leaves out half of the work", async (context) => {
  onlyInFull(context);
  const cutOff = { protocol: "kad-dht", nodes: 30, partition: ["50%@0s"], stop: { maxRounds: 15 } };
  const { answer, facts } = await runOf(
    ...[1, 3].map((alpha) => ({ ...cutOff, trials: 3, parameters: { alpha } })),
  );
  expect(plain(JSON.stringify(answer))).toMatch(/but only \d+ % of the lookups/);
  expect(facts).toContainEqual(
    expect.objectContaining({ measure: "lookupMs", verdict: "changed" }),
  );
});
