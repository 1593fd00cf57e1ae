/** Two workers beside one. Cores of a virtual machine are often two threads of one core, so two trials side by side are measured too. */
import { loadBuilt } from "../built.ts";
import { count, ratio, runsText, type Sizes, type Table } from "./table.ts";
import type * as WorkerTimes from "./worker-times.js";

const EVENTS = {
  network: { latency: "uniform", latencyMsMin: 10, latencyMsMax: 100 },
  clock: { periodMs: 200 },
} as const;

/** Name, multiple of the nodes, and settings. The workers of the models meet in each tick. */
const ROWS = [
  ["push-pull in rounds", 12, { protocol: "push-pull" }],
  ["push-pull on the event clock", 1, { protocol: "push-pull", ...EVENTS }],
  ["cassandra-gossip", 1, { protocol: "cassandra-gossip", stop: { maxRounds: 2 } }],
  ["swim-lifeguard", 1, { protocol: "swim-lifeguard", stop: { maxRounds: 4 } }],
] as const;

export async function twoWorkers({ nodes = 1e6, pairs }: Sizes): Promise<Table> {
  const { timeWorkers } = await loadBuilt<typeof WorkerTimes>("bench/workers.js");
  const rows: string[][] = [];
  for (const [name, times, settings] of ROWS) {
    const { one, two, apart } = await timeWorkers({ ...settings, nodes: times * nodes }, pairs);
    rows.push([name, count(times * nodes), ratio(one, two), ratio(one, apart)]);
  }
  return {
    caption: `Speed-up of two cores over one, on WASM (${runsText(pairs)}).`,
    head: ["", "nodes", "two workers share a trial", "two trials in parallel"],
    rows,
  };
}
