/** Several workers deliver messages in the order of one, whether they join short runs or read them in place. */
import { expect, it } from "vitest";
import { inlineExecutor, settingsOf } from "../../bench/inline-trial.js";
import { planTrial } from "../../src/simulator/engine/plan/plan.js";
import { buildNetwork } from "../../src/simulator/network/build.js";
import { buildEnvironment } from "../../src/simulator/network/environment.js";
import { facts, runWithWorkers } from "./backends.js";

const nodes = 4096;
/** A step has 5 ticks, so a stretch of 3 is followed by one of 2. */
const clock = { kind: "event", tickMs: 1, periodTicks: 50, timer: "periodic" } as const;
const outages = [{ from: "40 ms", until: "90 ms", share: 0.2, effect: "pause" }] as const;
const FAULTS = { duplicateRatio: 0.1, downlinkKbps: 2000, outages };

// The sums of push-sum are rounded in the order of arrival. With this fanout, a tick's messages fill the buffer.
it.each([
  ["push-sum", 1, 4, "wasm", {}, true],
  ["push-sum", 1, 3, "ts", FAULTS, true],
  ["push-sum", 3, 2, "wasm", FAULTS, false],
] as const)(
  "%s with stretches of %i ticks and %i workers in %s",
  async (protocol, stretchTicks, workers, backend, faults, joins) => {
    const delays = { latency: "uniform", latencyMsMin: stretchTicks, latencyMsMax: 30 } as const;
    const network = {
      ...(await buildNetwork({ topology: "complete", lossRatio: 0.1, ...delays }, nodes, 1)),
      ...buildEnvironment(faults, { nodes, zones: undefined, clock: "event" }),
    };
    const options = { protocol, nodes, network, clock, parameters: { fanout: 4 }, maxRounds: 3 };
    const plan = planTrial(settingsOf(options, workers));
    expect([plan.shards, plan.stretchTicks, "joinedRuns" in plan.fields]).toEqual([
      4,
      stretchTicks,
      joins,
    ]);
    const alone = (await inlineExecutor("wasm", { ...options, digestEachRound: true })).runTrial(5);
    expect(facts(await runWithWorkers({ ...options, seed: 5, workers }, backend))).toEqual(
      facts(alone),
    );
  },
);
