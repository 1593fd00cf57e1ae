/** Each trial has its own random graph, so that an interval covers all chance. */
import { expect, it } from "vitest";
import { runContent } from "../../src/report/documents/run/document.js";
import { meanInterval } from "../../src/shared/statistics/interval.js";
import { networkBuilder } from "../../src/simulator/network/shared-networks.js";
import { runProtocol } from "../../src/runs/run-protocol.js";
import { trialRecord } from "../../src/runs/trial-record.js";
import { recordOf, sweptOf } from "../answers/inline.js";
import { sample } from "../sample.js";
import { scenarioOf, type Settings } from "../trials.js";
import { runAll } from "./subjects.js";

const SMALL_WORLD = { topology: "small-world", degree: 2 } as const;

async function digestsOf(settings: Settings): Promise<string[]> {
  const scenario = await scenarioOf({ observe: false, ...settings });
  return (await runAll(scenario)).map(({ digest }) => digest);
}

/** How many of 20 runs have an interval that holds the mean of all. */
async function holding(isShared: boolean): Promise<number> {
  const runs: number[][] = [];
  for (let seed = 0; seed < 600; seed += 30) {
    const network = { ...SMALL_WORLD, ...(isShared && { graphSeed: seed }) };
    const settings = { protocol: "push-pull", nodes: 200, seed, trials: 30, observe: false };
    const scenario = await scenarioOf({ ...settings, network });
    const results = await runAll(scenario);
    runs.push(results.map((each) => trialRecord(scenario, each).metrics["timeTo99"]!));
  }
  const mean = meanInterval(runs.flat()).mean;
  const intervals = runs.map((values) => meanInterval(values).ci95);
  return intervals.filter(([low, high]) => low! <= mean && mean <= high!).length;
}

it("intervals hold the long-run mean, and those of one graph often do not", async () => {
  expect(await holding(false)).toBeGreaterThanOrEqual(17);
  expect(await holding(true)).toBeLessThan(14);
});

const NETWORKS: readonly (readonly [string, NonNullable<Settings["network"]>])[] = [
  ["push", { topology: "k-out", degree: 2 }],
  ["push", { topology: "cyclon", degree: 4 }],
  ["push", { topology: "scamp" }],
  ["push", { topology: "scale-free", selection: "degree" }],
  ["push", { topology: "grid", selection: "centrality", score: "betweenness", sources: 3 }],
  ["gossipsub", { topology: "k-out", latency: "cities" }],
  ["weave-mesh-topology", { topology: "reachable", degree: 3, latency: "constant", latencyMs: 5 }],
];

it.each(sample(NETWORKS, 3))(
  "a later trial of %s on %j equals the run of its seed",
  async (protocol, network) => {
    const settings = { protocol, nodes: 40, network, stop: { maxRounds: 20 } };
    const all = await digestsOf({ ...settings, seed: 7, trials: 4 });
    expect(await digestsOf({ ...settings, seed: 10, trials: 1 })).toEqual([all[3]]);
  },
);

it("workers of both backends run each trial on its graph", async () => {
  const settings = { nodes: 50, network: { topology: "k-out", degree: 2 }, trials: 3 } as const;
  const { arms } = await runProtocol("flood", settings);
  const expected = await digestsOf({ protocol: "flood", ...settings });
  expect(arms.map(({ trials }) => trials.map(({ digest }) => digest))).toEqual([
    expected,
    expected,
  ]);
});

it("the graph of a seed that is named serves all trials", async () => {
  const settings = { protocol: "push", nodes: 40, network: { ...SMALL_WORLD, graphSeed: 7 } };
  const all = await digestsOf({ ...settings, seed: 7, trials: 3 });
  expect(await digestsOf({ ...settings, seed: 9, trials: 1 })).toEqual([all[2]]);
  const own = await digestsOf({ ...settings, network: SMALL_WORLD, seed: 7, trials: 3 });
  expect(own.map((digest, trial) => digest === all[trial])).toEqual([true, false, false]);
});

it("trials share a graph above 100,000 nodes, and scenarios of a sweep share the graph of a seed", async () => {
  const build = networkBuilder();
  const spec = { topology: "k-out", degree: 1, latency: "round", lossRatio: 0 } as const;
  expect((await build(spec, 100_001, 1)).graphs).toBeUndefined();
  const calm = await build(spec, 50, 1);
  const lossy = await build({ ...spec, lossRatio: 0.1 }, 50, 1);
  expect(lossy.graphs!.of(2)).toBe(calm.graphs!.of(2));
});

it("a report says when its intervals are for one graph", async () => {
  const note = "All trials share one random graph, so the intervals are for this graph only.";
  const notesOf = async (network: NonNullable<Settings["network"]>) =>
    runContent([await recordOf({ protocol: "push", nodes: 30, network })]).notes;
  expect(await notesOf({ ...SMALL_WORLD, graphSeed: 1 })).toContain(note);
  expect(await notesOf(SMALL_WORLD)).not.toContain(note);
  expect(await notesOf({ topology: "ring" })).not.toContain(note);
  const network = { ...SMALL_WORLD, graphSeed: [1, 2] };
  expect((await sweptOf({ protocol: "push", nodes: 30, network })).notes).toContain(note);
});
