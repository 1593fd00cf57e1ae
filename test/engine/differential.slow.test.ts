/**
 * Tests that both backends agree in large random cases, and in fixed cases that random ones seldom
 * reach.
 */
import { describe, expect, it } from "vitest";
import { inlineExecutor, settingsOf } from "../../bench/inline-trial.js";
import { buildNetwork, type NetworkSpec } from "../../src/simulator/network/build.js";
import { buildEnvironment } from "../../src/simulator/network/environment.js";
import { TrialExecutor } from "../../src/runs/trials.js";
import { WorkerPool } from "../../src/workers/pool.js";
import { scenarioOf } from "../answers/inline.js";
import { expectEqualBackends, facts, runWithWorkers } from "./backends.js";
import { randomCase } from "./random-case.js";
import { span } from "../random.js";
import { sample, testSeed } from "../sample.js";

describe(`both backends, any number of workers (HEARSAY_TEST_SEED=${testSeed})`, () => {
  it.each(sample(span(0, 39), 6))("case %i", async (index) => {
    await expectEqualBackends(await randomCase(index));
  });

  it.each(["cyclon", "newscast", "hyparview", "framework-healer"] as const)(
    "views of %s keep changing, and heal after a crash",
    async (topology) => {
      const nodes = 3000;
      const spec = { topology, latency: "round", lossRatio: 0 } as const;
      const bare = await buildNetwork(spec, nodes, 1);
      const outages = [{ from: 2, share: 0.5 }];
      const place = { nodes, zones: undefined, clock: "round" } as const;
      const { environment } = buildEnvironment({ outages }, place);
      const network = { ...bare, environment };
      const options = { protocol: "push-pull", nodes, network, digestEachRound: true };
      const alone = (await inlineExecutor("ts", options)).runTrial(3);
      expect(facts(await runWithWorkers({ ...options, seed: 3, workers: 2 }, "wasm"))).toEqual(
        facts(alone),
      );
      expect(alone.stopped).toBe("coverage");
      expect(alone.series.measures.viewMessagesPerNode!.at(-1)).toBeGreaterThan(5);
    },
  );

  const churn = { law: "exponential", session: "6 s", downtime: "3 s" } as const;
  it.each(["bitcoin-tx-trickle", "gossipsub"])("%s: links close and open", async (protocol) => {
    const nodes = 2100;
    const spec = { topology: "k-out", degree: 4, latency: "uniform", lossRatio: 0 } as const;
    const built = await buildNetwork({ ...spec, latencyMsMin: 3, latencyMsMax: 40 }, nodes, 1);
    const outages = [{ from: "3 s", until: "6 s", share: 0.2 }];
    const where = { nodes, zones: undefined, clock: "event" } as const;
    const network = { ...built, ...buildEnvironment({ churn, outages }, where) };
    const clock = { kind: "event", tickMs: 1, periodTicks: 1000, timer: "periodic" } as const;
    const parameters = { items: 8, interval: 1000 };
    const options = { protocol, nodes, network, clock, parameters, maxRounds: 10, isSharded: true };
    const alone = await inlineExecutor("wasm", { ...options, digestEachRound: true });
    const reference = facts(alone.runTrial(5));
    // The links of the first trial are forgotten.
    expect(facts(alone.runTrial(5))).toEqual(reference);
    const other = await inlineExecutor("ts", { ...options, digestEachRound: true });
    expect(facts(other.runTrial(5))).toEqual(reference);
    expect(facts(await runWithWorkers({ ...options, seed: 5, workers: 3 }, "wasm"))).toEqual(
      reference,
    );
  });

  it("a stretch may reach into ticks whose messages waited in the list of a block", async () => {
    const nodes = 60_000;
    const spec = { topology: "complete", latency: "uniform", lossRatio: 0 } as const;
    const network = await buildNetwork({ ...spec, latencyMsMin: 200, latencyMsMax: 500 }, nodes, 1);
    const clock = { kind: "event", tickMs: 1, periodTicks: 2000, timer: "periodic" } as const;
    const options = { protocol: "push-pull", nodes, network, clock, maxRounds: 5 };
    const alone = await inlineExecutor("wasm", { ...options, digestEachRound: true });
    const reference = facts(alone.runTrial(5));
    for (let trial = 0; trial < 3; trial++) {
      expect(facts(await runWithWorkers({ ...options, seed: 5, workers: 2 }, "wasm"))).toEqual(
        reference,
      );
    }
  });
});

describe("both ways to run an event clock", () => {
  const latencies: readonly NetworkSpec[] = [
    { topology: "complete", latency: "constant", latencyMs: 7, lossRatio: 0 },
    { topology: "complete", latency: "uniform", latencyMsMin: 10, latencyMsMax: 100, lossRatio: 0 },
    // Longer than the ticks that have lists of their own.
    { topology: "complete", latency: "lognormal", latencyMs: 300, latencySigma: 0.8, lossRatio: 0 },
  ];
  for (const protocol of ["push", "pull", "push-pull"]) {
    it(`${protocol}: short loops and single messages leave the same digests`, async () => {
      for (const spec of latencies) {
        const nodes = 5000;
        const network = await buildNetwork(spec, nodes, 1);
        const clock = { kind: "event", tickMs: 1, periodTicks: 200, timer: "periodic" } as const;
        const options = { protocol, nodes, network, clock, digestEachRound: true };
        const short = await inlineExecutor("wasm", options);
        const single = await inlineExecutor("wasm", { ...options, observe: true });
        expect([short.plan.path, single.plan.path]).toEqual(["contacts", "mailbox"]);
        expect(facts(single.runTrial(7)), spec.latency).toEqual(facts(short.runTrial(7)));
      }
    });
  }

  it("cases that short loops cannot run use single messages", async () => {
    const nodes = 2000;
    const complete = latencies[1]!;
    const specs: readonly NetworkSpec[] = [
      complete,
      { ...complete, lossRatio: 0.2 },
      { ...complete, topology: "k-out" },
      { ...complete, dcs: 2, racks: 2, selection: "zones", outsideDc: 0.1, outsideRack: 0.1 },
    ];
    for (const [index, spec] of specs.entries()) {
      const network = await buildNetwork(spec, nodes, 1);
      for (const timer of ["periodic", "poisson"] as const) {
        const clock = { kind: "event", tickMs: 1, periodTicks: 200, timer } as const;
        const parameters = { fanout: index === 0 ? 2 : 1 };
        const options = { protocol: "push", nodes, network, clock, parameters };
        const chosen = await inlineExecutor("wasm", { ...options, digestEachRound: true });
        const single = await inlineExecutor("wasm", {
          ...options,
          digestEachRound: true,
          observe: true,
        });
        expect(facts(chosen.runTrial(7)), `${index}, ${timer}`).toEqual(facts(single.runTrial(7)));
      }
    }
  });
});

describe("both ways to run a round", () => {
  for (const protocol of ["push", "pull", "push-pull"]) {
    for (const lossRatio of [0, 0.3]) {
      it(`${protocol} with loss ${lossRatio}: bits and mailboxes leave the same digests`, async () => {
        for (const [nodes, fanout] of [
          [2, 1],
          [33, 3],
          [5000, 1],
          [40_001, 2],
        ] as const) {
          const network = { ...settingsOf({ protocol, nodes }).network, lossRatio };
          const options = {
            protocol,
            nodes,
            network,
            parameters: { fanout },
            digestEachRound: true,
          };
          const bits = await inlineExecutor("wasm", options);
          const mail = await inlineExecutor("wasm", { ...options, observe: true });
          expect([bits.plan.path, mail.plan.path]).toEqual(["bits", "mailbox"]);
          expect(facts(mail.runTrial(7)), `nodes ${nodes}`).toEqual(facts(bits.runTrial(7)));
        }
      });
    }
  }
});

it("faults by role give the same digest on both backends and with two workers", async () => {
  const scenario = await scenarioOf({
    protocol: "raft-gossip",
    nodes: 2100,
    network: { latency: "uniform", latencyMsMin: 20, latencyMsMax: 60, lossRatio: 0.01 },
    parameters: { entries: 10, entryBytes: 9000 },
    environment: { uplinkKbps: 9000, downlinkKbps: 4000, connections: "new" },
    crash: ["leader@2500ms"],
    restart: ["1000..1099@1s..1015ms", "learners:10%:50@1500ms..1600ms"],
    slow: ["5%:80ms@1s..3s"],
    partition: ["30%:in@2s..2200ms", "followers:1@2100ms..2400ms", "2000..2050@2s..3s"],
    stop: { maxRounds: 50 },
  });
  const pool = new WorkerPool(2);
  try {
    const sharded = { ...scenario, protocol: { ...scenario.protocol, turnCost: Infinity } };
    const digestOf = async (backend: "wasm" | "ts", workers: number) => {
      const executor = new TrialExecutor(sharded, pool, { workers });
      const { digest } = await executor.runTrial(backend, 1, () => undefined);
      expect(executor.plan).toMatchObject({ shards: 3, workers });
      return digest;
    };
    const alone = await digestOf("wasm", 1);
    expect([await digestOf("wasm", 2), await digestOf("ts", 1)]).toEqual([alone, alone]);
  } finally {
    await pool.close();
  }
});
