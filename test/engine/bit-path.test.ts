/** Rounds on graphs, on views that change, and with faults and zones give the same result as bit operations and as single messages. */
import { expect, it } from "vitest";
import { inlineExecutor } from "../../bench/inline-trial.js";
import type { SettingsLayer } from "../../src/simulator/scenario/layer.js";
import { resolveScenario } from "../../src/simulator/scenario/resolve.js";
import { sample } from "../sample.js";

const NETWORKS = [
  {},
  { topology: "k-out", degree: 2 },
  { topology: "ring", degree: 1 },
  { topology: "scale-free", degree: 1 },
  { dcs: 3, racks: 20 },
  { topology: "k-out", degree: 3, dcs: 2 },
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
const CHURN = { session: 3, downtime: 0.8 };
/** Half a round is a tick of pull and push-pull. */
const FAULTS = [
  ...OUTAGES.map((outages) => ({ outages })),
  {
    outages: [
      { from: 0, until: 2, share: 0.5, state: "lost" },
      { from: 5, until: 7, share: 0.6, state: "lost" },
    ],
  },
  { outages: [{ from: 4.5, until: 5.6, every: 3, share: 0.7, state: "lost" }] },
  { outages: [{ from: 3, until: 4, first: 0, share: 1, batches: 9, state: "lost" }] },
  { outages: [{ from: 2, until: 3, first: 0, share: 1, batches: 40, state: "lost" }] },
  { partitions: [{ from: 2, until: 7.5, share: 0.3 }] },
  {
    partitions: [{ from: 3.5, until: 9, first: 70, count: 500, direction: "out" }],
    outages: [{ from: 4, share: 0.1 }],
  },
  { partitions: [{ from: 1, until: 8, first: 500, count: 300, otherFirst: 37, otherCount: 400 }] },
  {
    partitions: [
      { from: 2.5, first: 3, count: 400, otherFirst: 450, otherCount: 333, direction: "in" },
    ],
  },
  { churn: CHURN },
  { churn: { ...CHURN, session: 9, state: "lost" } },
  {
    churn: { ...CHURN, state: "lost" },
    outages: [{ from: 6, until: 8, every: 3.5, share: 0.3, state: "lost" }],
  },
];
/** Views that change allow one partition at a time. */
const OVERLAPPING = {
  partitions: [
    { from: 0, until: 8, first: 0, count: 400, direction: "in" },
    { from: 5, first: 300, count: 333, transport: "datagrams" },
  ],
};
const RULES = [
  ["push", {}],
  ["pull", {}],
  ["pull", { requestLoss: "off" }],
  ["push-pull", {}],
  ["push-pull", { requestLoss: "off" }],
] as const;

const casesOn = (networks: readonly object[], environments: readonly object[]) =>
  RULES.flatMap(([protocol, own]) =>
    networks.flatMap((network) =>
      environments.flatMap((environment) =>
        [1, 3].flatMap((fanout) =>
          [0, 0.2].map((lossRatio) => ({
            protocol,
            nodes: 1100,
            parameters: { ...own, fanout },
            network: { ...network, lossRatio },
            environment,
            stop: { maxRounds: 14 },
          })),
        ),
      ),
    ),
  );

const cases = [
  ...sample(casesOn(NETWORKS, [...FAULTS, OVERLAPPING]), 40),
  ...sample(casesOn(VIEWS, FAULTS), 5),
  // Nodes come back to peers that have dropped them. No view may then list a peer twice.
  casesOn([VIEWS[2]], [{ churn: CHURN }]).find(
    ({ protocol, parameters }) => protocol === "push-pull" && parameters.fanout === 3,
  )!,
];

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
