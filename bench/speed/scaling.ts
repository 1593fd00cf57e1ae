/** The table of estimated speed-ups on more cores; scaling-times.ts has the method. */
import { loadBuilt } from "../built.ts";
import type * as ScalingTimes from "./scaling-times.js";
import { count, figure, quotients, runsText, type Sizes, type Table } from "./table.ts";

const CORES = [8, 12, 16];

const SCENARIOS = {
  "replica-sync": { protocol: "replica-sync", network: { lossRatio: 0.1 } },
  "push-pull, event clock": {
    protocol: "push-pull",
    network: { latency: "uniform", latencyMsMin: 10, latencyMsMax: 100, lossRatio: 0.1 },
    clock: { periodMs: 200 },
  },
} as const;

export async function estimatedScaling({ nodes = 1e6, pairs }: Sizes): Promise<Table> {
  const { estimator } = await loadBuilt<typeof ScalingTimes>("bench/scaling.js");
  const rows: string[][] = [];
  for (const [name, settings] of Object.entries(SCENARIOS)) {
    const sides = await Promise.all(
      [1, ...CORES].map((workers) => estimator({ ...settings, nodes }, workers)),
    );
    // The first trial of each side pays for page faults and compilation.
    for (const estimate of sides) estimate(0);
    const turns = Array.from({ length: pairs }, (_, seed) =>
      sides.map((estimate) => estimate(seed)),
    );
    if (turns.some((turn) => turn.some(({ digest }) => digest !== turn[0]!.digest))) {
      throw new Error(`${name}: the digest depends on the number of workers`);
    }
    const speedUps = (time: "roundsMs" | "trialMs"): string[] => {
      const [oneWorker, ...others] = sides.map((_, side) => turns.map((turn) => turn[side]![time]));
      return others.map((times) => figure(quotients(oneWorker!, times)));
    };
    const shards = count(turns[0]![0]!.shards);
    rows.push([`${name}: rounds`, shards, ...speedUps("roundsMs")]);
    rows.push([`${name}: whole trial`, shards, ...speedUps("trialMs")]);
  }
  return {
    caption: `Estimated speed-up over one worker: ${count(nodes)} nodes, 10 % loss, WASM, ${runsText(pairs)}.`,
    head: ["", "shards", ...CORES.map((cores) => `${cores} cores`)],
    rows,
  };
}
