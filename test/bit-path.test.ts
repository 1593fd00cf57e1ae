/** Rounds on graphs, on views that change, and with outages give the same result as bit operations and as single messages. */
import { expect, it } from "vitest";
import { inlineExecutor } from "../bench/inline-trial.js";
import type { SettingsLayer } from "../src/simulator/scenario/layer.js";
import { resolveScenario } from "../src/simulator/scenario/resolve.js";
import { sample } from "./sample.js";

const NETWORKS = [
  {},
  { topology: "k-out", degree: 2 },
  { topology: "ring", degree: 1 },
  { topology: "scale-free", degree: 1 },
] as const;
const VIEWS = [
  { topology: "cyclon", degree: 3 },
  { topology: "newscast", degree: 6 },
  { topology: "hyparview" },
] as const;
const OUTAGES = [
  [],
  [{ from: 2, share: 0.3 }],
  [{ from: 0, until: 4, share: 0.9 }],
  [{ from: 3, share: 1 }],
  [
    { from: 1, until: 3, every: 5, share: 0.5 },
    { from: 4, first: 7 },
  ],
];
const RULES = [
  ["push", {}],
  ["pull", {}],
  ["pull", { requestLoss: "off" }],
  ["push-pull", {}],
  ["push-pull", { requestLoss: "off" }],
] as const;

const casesOn = (networks: readonly object[]) =>
  RULES.flatMap(([protocol, own]) =>
    networks.flatMap((network) =>
      OUTAGES.flatMap((outages) =>
        [1, 3].flatMap((fanout) =>
          [0, 0.2].map((lossRatio) => ({
            protocol,
            nodes: 1100,
            parameters: { ...own, fanout },
            network: { ...network, lossRatio },
            environment: { outages },
            stop: { maxRounds: 14 },
          })),
        ),
      ),
    ),
  );

const cases = [...sample(casesOn(NETWORKS), 20), ...sample(casesOn(VIEWS), 6)];

it.each(cases.map((each) => [JSON.stringify(each), each] as const))("%s", async (_, given) => {
  const layer = { settings: given as SettingsLayer["settings"], label: (field: string) => field };
  const { network, nodes, parameters } = await resolveScenario([layer]).build();
  const options = { protocol: given.protocol, nodes, network, parameters, maxRounds: 14 };
  const messages = (await inlineExecutor("wasm", { ...options, observe: true })).runTrial(5);
  for (const backend of ["wasm", "ts"] as const) {
    const executor = await inlineExecutor(backend, options);
    expect(executor.plan.path).toBe("bits");
    const { digest, series, stopped } = executor.runTrial(5);
    expect({ series, stopped, digest }).toEqual({
      series: messages.series,
      stopped: messages.stopped,
      digest: messages.digest,
    });
  }
});
