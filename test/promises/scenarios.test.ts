/** Calls of the library that worked in 1.0.0: the scenario of a record runs again, and `undefined` means the default. */
import { expect, it } from "vitest";
import * as entry from "../../src/on-demand.js";
import type { RunRecord } from "../../src/records/run/record.js";
import { runProtocol, runScenario } from "../../src/runs/run-protocol.js";

type Settings = NonNullable<Parameters<typeof runProtocol>[1]>;
const SMALL = { nodes: 60, trials: 2, seed: 5, backend: "wasm", observe: false } as const;
const digests = ({ arms }: RunRecord): string[] => arms[0]!.trials.map(({ digest }) => digest);

it.each<[string, Settings]>([
  [
    "push",
    { parameters: { fanout: 2 }, network: { topology: "k-out", degree: 4, lossRatio: 0.1 } },
  ],
  [
    "push-pull",
    {
      network: { latency: "uniform", latencyMsMin: 5, latencyMsMax: 40 },
      clock: { timer: "poisson", periodMs: 70 },
      stop: { coverage: 0.5, minRounds: 2 },
    },
  ],
  ["swim-basic", { stop: { maxRounds: 5 } }],
])("the scenario of a record of %s gives the same trials: %j", async (protocol, settings) => {
  const first = await runProtocol(protocol, { ...SMALL, ...settings });
  const again = await runScenario({ ...first.scenario, backend: "wasm", observe: false });
  expect(again.scenario).toEqual(first.scenario);
  expect(digests(again)).toEqual(digests(first));
});

it("refuses the scenario of a record with faults, which it has only as text", async () => {
  const { scenario } = await runProtocol("push", { ...SMALL, crash: ["30%@2"] });
  await expect(runScenario(scenario)).rejects.toThrow(
    /cannot be run again: it describes network\.outages/,
  );
});

it("a parameter that is undefined has its default", async () => {
  const { scenario } = await runProtocol("push", {
    ...SMALL,
    parameters: { fanout: undefined } as never,
  });
  expect(scenario.parameters["fanout"]).toBe(1);
});

it("calls that share one object of settings run with the values that it had at each call", async () => {
  const settings = { ...SMALL, nodes: 0, parameters: { fanout: 0 } };
  const scenario = { ...settings, protocol: "push" };
  const runs = [1, 2].flatMap((size) => {
    settings.nodes = scenario.nodes = 10 * size;
    settings.parameters.fanout = size;
    return [entry.runProtocol("push", settings), entry.runScenario(scenario)];
  });
  const sizes = (await Promise.all(runs)).map(
    ({ scenario: { nodes, parameters } }) => `${nodes} ${parameters["fanout"]}`,
  );
  expect(sizes).toEqual(["10 1", "10 1", "20 2", "20 2"]);
});
