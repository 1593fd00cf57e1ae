/** A rate does not depend on the length of the trial. A run tests a sample of the models, and HEARSAY_FULL=1 tests all. */
import { describe, expect, it } from "vitest";
import type { Protocol } from "../../src/protocols/protocol.js";
import { measuresOf } from "../../src/simulator/metrics/measures.js";
import { sample } from "../sample.js";
import { valuesOf, type Settings } from "../trials.js";
import { VARIANTS, type Outcome } from "./workloads.js";

const TOLERANCE = 0.1;
const STANDARD_ERRORS = 3;

const SITUATIONS: Readonly<Record<string, Settings>> = {
  calm: {},
  "with loss": { network: { lossRatio: 0.05 } },
  "with a crash": { crash: ["3@5"] },
  "with a partition": { partition: ["24..35@5..25"] },
};

const lasting = (rounds: number): Settings => ({ stop: { minRounds: rounds, maxRounds: rounds } });

const CHANGES: Readonly<Record<string, (outcome: Outcome) => Settings>> = {
  "twice the work": ({ scenario: { protocol, parameters }, rounds }) => {
    const count = protocol.timing?.work?.count;
    return count ? { parameters: { [count]: 2 * parameters[count]! } } : lasting(2 * rounds);
  },
  "quiet time at the end": ({ rounds }) => lasting(2 * rounds),
};

/** The rates that both runs have, and that differ by more than the tolerance and their noise. */
function changedRates(one: Outcome, other: Outcome): string[] {
  return measuresOf(one.scenario)
    .filter(({ name, unit }) => unit === "bytes/s" || /Per\w*(Round|Hour|Period)$/.test(name))
    // Lookups keep Kademlia's buckets fresh, so it really needs more upkeep without them.
    .filter(({ name }) => one.scenario.protocol.id !== "kad-dht" || name !== "upkeep")
    .flatMap(({ name }) => {
      const before = one.estimate(name);
      const after = other.estimate(name);
      if (before.mean === null || after.mean === null) return [];
      const noise = STANDARD_ERRORS * Math.hypot(before.standardError, after.standardError);
      const isSame = Math.abs(after.mean - before.mean) <= TOLERANCE * before.mean + noise;
      return isSame ? [] : [`${name}: ${before.mean} -> ${after.mean}`];
    });
}

const CASES = VARIANTS.flatMap((variant) =>
  Object.entries(SITUATIONS).map(
    ([name, settings]) => [variant.label, name, variant, settings] as const,
  ),
);

/** Whether twice the work really changes a rate. */
function growsWithWork({ id, timing }: Protocol, { partition, crash }: Settings): boolean {
  // Its push-pull sends the whole log, which grows with every alert.
  if (id === "alertmanager-ha") return true;
  // The fault then meets a smaller share of the work.
  return timing?.work !== undefined && (partition ?? crash) !== undefined;
}

describe.each(Object.entries(CHANGES))("%s changes no rate", (name, change) => {
  const cases = CASES.filter(
    ([, , { protocol }, settings]) =>
      name !== "twice the work" || !growsWithWork(protocol, settings),
  );
  it.each(sample(cases, 6))("%s, %s", async (__, ___, variant, settings) => {
    const usual = await variant.run(settings);
    const longer = await variant.run({ ...settings, ...change(usual) });
    const changed = changedRates(usual, longer);
    expect(changed, changed.join()).toEqual([]);
  });
});

it.each(["50%@1", "50%@1..150"])(
  "a crash of %s does not lower the rate of a node that is up",
  async (crash) => {
    // Without trees, each live node passes each of 15 updates a second on to 8 peers, in 308 bytes.
    const parameters = {
      updates: 90,
      updatesPerRound: 3,
      fanout: 8,
      compareEvery: 0,
      filter: "exact",
    };
    const [rate] = await valuesOf("bytesPerNodeSecond", {
      protocol: "replica-sync",
      nodes: 700,
      parameters,
      network: { latency: "constant", latencyMs: 20 },
      crash: [crash],
    });
    expect(rate! / (15 * 8 * 308)).toBeCloseTo(1, 1);
  },
);

it("the calm after a large crash does not lower a detector's traffic", async () => {
  const rateAfter = (rounds: number) =>
    valuesOf("bytesPerNodeSecond", {
      protocol: "swim-basic",
      nodes: 32,
      crash: ["50%@5s"],
      ...lasting(rounds),
    });
  expect(await rateAfter(600)).toEqual(await rateAfter(120));
});
