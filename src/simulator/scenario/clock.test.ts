/** A record stores the times that were used, also when a file's period scaled them. */
import { expect, it } from "vitest";
import { completeGraph, inlineExecutor } from "../../../bench/inline-trial.js";
import { ranParameters } from "./clock.js";
import { resolveScenario } from "./resolve.js";

it("stores the times that were used, and they give the same trial", async () => {
  const settings = {
    protocol: "swim-lifeguard",
    nodes: 40,
    clock: { periodMs: 200 },
    parameters: { subjects: 4 },
  };
  const scenario = await resolveScenario([{ settings, label: (field) => field }]).build();
  const ran = ranParameters(scenario);
  expect(scenario.parameters).toMatchObject({ probeInterval: 1000, probeTimeout: 500 });
  expect(ran).toMatchObject({ probeInterval: 200, probeTimeout: 100, gossipInterval: 40 });
  expect(ran).toMatchObject({ suspicionMult: 4, subjects: 4 });
  const digests = await Promise.all(
    [scenario.parameters, ran].map(async (parameters) => {
      const { runTrial } = await inlineExecutor("wasm", {
        protocol: "swim-lifeguard",
        nodes: 40,
        parameters,
        maxRounds: 20,
        clock: scenario.clock,
        network: { ...completeGraph(40, 0.2), latency: { kind: "constant", ms: 1 } },
      });
      return runTrial(1).digest;
    }),
  );
  expect(digests[0]).toBe(digests[1]);
});

it("changes nothing but the period itself where a model's times count in ms", async () => {
  const ran = async (protocol: string): Promise<Record<string, number>> => {
    const settings = { protocol, nodes: 60, clock: { periodMs: 2000 } };
    const scenario = await resolveScenario([{ settings, label: (field) => field }]).build();
    return ranParameters(scenario);
  };
  expect(await ran("bitcoin-block-compact")).toMatchObject({
    interval: 600_000,
    validationMs: 200,
  });
  expect(await ran("gossipsub")).toMatchObject({ heartbeat: 2000, interval: 1000 });
});
