/** Perfect matchings, restart epochs and drift of push-pull averaging. */
import { describe, expect, it } from "vitest";
import { completeGraph, inlineExecutor, type InlineOptions } from "../../../bench/inline-trial.js";
import { buildNetwork } from "../../simulator/network/build.js";

const NODES = 2000;
type Rule = Readonly<Record<string, number>>;

async function runTrial(
  parameters: Rule,
  options: Partial<InlineOptions> = {},
): Promise<Readonly<Record<string, readonly number[]>>> {
  const executor = await inlineExecutor("wasm", {
    protocol: "push-pull-average",
    nodes: NODES,
    untilQuiet: true,
    maxRounds: 40,
    parameters,
    ...options,
  });
  return executor.runTrial(7).series.measures;
}

const eventClock = {
  clock: { kind: "event", tickMs: 1, periodTicks: 400, timer: "fresh" },
  network: { ...completeGraph(NODES), latency: { kind: "constant", ms: 1 } },
} as const;

describe("perfect matchings", () => {
  it("pair every node with one other, except one node when their number is odd", async () => {
    for (const nodes of [2, 3, 100, 101, 5001]) {
      const executor = await inlineExecutor("wasm", {
        protocol: "push-pull-average",
        nodes,
        parameters: { pairing: 1, tolerance: 1e-12 },
        untilQuiet: true,
        maxRounds: 4,
      });
      const { sent } = executor.runTrial(3).series;
      expect(sent).toEqual(sent.map(() => 2 * Math.floor(nodes / 2)));
      // A pair holds one value after one round.
      const first = await inlineExecutor("wasm", {
        protocol: "push-pull-average",
        nodes,
        parameters: { pairing: 1, tolerance: 1e-12 },
        untilQuiet: true,
        maxRounds: 1,
      });
      first.runTrial(3);
      const { at } = first.plan.fields.value!;
      const values = new Float64Array(first.memory.buffer, at, nodes);
      expect(new Set(values).size).toBe(Math.ceil(nodes / 2));
    }
  });

  it("differ in each round, and each round halves the variance", async () => {
    const { variance, sumDrift } = await runTrial(
      { pairing: 1, tolerance: 1e-12 },
      { nodes: 50_000 },
    );
    for (let round = 1; round < 20; round++) {
      expect(Math.abs(variance![round]! / variance![round - 1]! - 0.5)).toBeLessThan(0.02);
    }
    for (const drift of sumDrift!) expect(Math.abs(drift)).toBeLessThan(1e-9);
  });

  it("are refused on a topology", async () => {
    const network = await buildNetwork(
      { topology: "ring", latency: "round", lossRatio: 0 },
      NODES,
      1,
    );
    await expect(runTrial({ pairing: 1 }, { network })).rejects.toThrow(
      "pairing=matching needs the complete graph; use pairing=peers on other topologies",
    );
  });
});

describe("drift", () => {
  const drift = 0.01;
  it("without epochs the error grows by the drift in each round", async () => {
    const { trackingError } = await runTrial({ drift });
    for (let round = 25; round <= 40; round++) {
      expect(Math.abs(trackingError![round]! - drift * round)).toBeLessThan(1e-6);
    }
  });

  it.each([0, 1, 2])(
    "with epochs of 20 the error stays bounded: drift (20 + j), %i",
    async (aggregate) => {
      const { trackingError, sumDrift, estimateMean } = await runTrial(
        { drift, epochRounds: 20, aggregate },
        { maxRounds: 90 },
      );
      // The estimate in an epoch is the true value at the start of the epoch before it.
      for (let round = 21; round <= 90; round++) {
        const age = 20 + ((round - 1) % 20) + 1;
        expect(Math.abs(trackingError![round]! - drift * age)).toBeLessThan(1e-4);
        expect(estimateMean![round]! - estimateMean![21]!).toBeCloseTo(
          drift * 20 * (Math.ceil(round / 20) - 2),
          3,
        );
        if (aggregate === 0) expect(Math.abs(sumDrift![round]!)).toBeLessThan(1e-9);
      }
    },
  );

  it("with epochs keeps up on an event clock too", async () => {
    const { trackingError } = await runTrial(
      { drift, epochRounds: 15 },
      { ...eventClock, maxRounds: 75 },
    );
    const late = trackingError!.slice(300);
    expect(Math.min(...late)).toBeGreaterThan(0.9 * drift * 15);
    expect(Math.max(...late)).toBeLessThan(1.1 * drift * 32);
  });
});

describe("epochs", () => {
  it("repair the error of lost answers", async () => {
    const network = completeGraph(NODES, 0.2);
    const parameters = { initial: 2, tolerance: 1e-12 };
    const options = { network, maxRounds: 400 } as const;
    const spread = (values: readonly number[]): number =>
      Math.max(...values.map((value) => Math.abs(value)));
    const once = await runTrial(parameters, options);
    const again = await runTrial({ ...parameters, epochRounds: 20 }, options);
    // Without epochs a wrong mean stays. With them each epoch has only its own error.
    const frozen = once.sumDrift!.slice(100);
    expect(Math.abs(Math.max(...frozen) - Math.min(...frozen))).toBeLessThan(1e-6);
    expect(spread(frozen)).toBeGreaterThan(1e-4);
    const ends = again.estimateMean!.filter((_, round) => round > 20 && round % 20 === 10);
    expect(new Set(ends.map((value) => value.toFixed(6))).size).toBeGreaterThan(10);
  });

  it("cost nothing while they are off", async () => {
    const { plan } = await inlineExecutor("wasm", { protocol: "push-pull-average", nodes: NODES });
    // A value and two bits. Epochs would add 12 bytes.
    expect(plan.bytesPerNode).toBeLessThan(8.4);
  });

  it("have the same bits on both backends, with loss, on either clock", async () => {
    for (const options of [{ network: completeGraph(NODES, 0.1) }, eventClock]) {
      const parameters = { drift: 0.3, epochRounds: 4, pairing: 1 };
      const all = { protocol: "push-pull-average", nodes: NODES, parameters, maxRounds: 15 };
      const results = await Promise.all(
        (["wasm", "ts"] as const).map(async (backend) =>
          (await inlineExecutor(backend, { ...all, ...options, digestEachRound: true })).runTrial(
            2,
          ),
        ),
      );
      expect(results[0]).toEqual(results[1]);
    }
  });
});
