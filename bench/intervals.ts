/**
 * `node bench/intervals.ts [--runs 300] [WORD]`: how often the 95 % interval of a run with the default number of trials
 * holds the long-run mean, which is the mean over the trials of all runs. It exits with 1 when a share is below 90 %
 * by more than chance.
 */
import { parseArgs } from "node:util";
import type { RunRecord, ShortScenario } from "../src/index.js";
import type * as Pool from "../src/simulator/workers/pool.js";
import { loadBuilt, printRow, type Library } from "./built.ts";

const RUMOR = ["residue", "messagesPerNode", "diedOut"];
const SPREAD = ["timeTo99", "timeTo100", "messagesPerNode"];

/** Runs whose five trials once gave intervals that held the mean far less often, with three measures each. */
const CASES: readonly (readonly [title: string, ShortScenario, measures: readonly string[]])[] = [
  [
    "push, 1,000 nodes, fanout 3 once, 40 % loss",
    {
      protocol: "push",
      nodes: 1000,
      parameters: { fanout: 3, activeRounds: 1 },
      network: { lossRatio: 0.4 },
    },
    RUMOR,
  ],
  [
    "gossip-p, 300 nodes, fanout 3, p0 0.6",
    { protocol: "gossip-p", nodes: 300, parameters: { fanout: 3, p0: 0.6 } },
    RUMOR,
  ],
  [
    "rumor-mongering, 1,000 nodes, blind, 10 % loss",
    {
      protocol: "rumor-mongering",
      nodes: 1000,
      parameters: { interest: "blind" },
      network: { lossRatio: 0.1 },
    },
    RUMOR,
  ],
  [
    "push-pull, 10,000 nodes, 10 % loss",
    { protocol: "push-pull", nodes: 1e4, network: { lossRatio: 0.1 } },
    SPREAD,
  ],
  ["push-pull, 1,000 nodes", { protocol: "push-pull", nodes: 1000 }, SPREAD],
  [
    "swim-basic, 12 nodes, a crash",
    { protocol: "swim-basic", nodes: 12, crash: ["3@2s"] },
    ["firstKnows", "allKnow", "bytesPerNodeSecond"],
  ],
];

const AIM = 0.9;
/** More than any default number of trials, so that no two runs share a seed. */
const SEED_STEP = 1000;

const { values, positionals } = parseArgs({
  options: { runs: { type: "string", default: "300" } },
  allowPositionals: true,
});
const runs = Number(values.runs);
const { runScenario } = await loadBuilt<Library>("index.js");
// To start threads would take longer than the trials do.
(await loadBuilt<typeof Pool>("workers/pool.js")).reuseThreads();
/** Two standard errors of a share that is at the aim. */
const chance = 2 * Math.sqrt((AIM * (1 - AIM)) / runs);

printRow(`${runs} runs each`, "trials", "mean", "held");
for (const [title, scenario, measures] of CASES) {
  if (!title.includes(positionals[0] ?? "")) continue;
  console.log(title);
  const all: RunRecord["arms"][number]["summary"][] = [];
  for (let run = 0; run < runs; run++) {
    const seed = 1 + run * SEED_STEP;
    const { arms } = await runScenario({ ...scenario, seed, backend: "wasm", observe: false });
    all.push(arms[0]!.summary);
  }
  for (const name of measures) {
    const summaries = all.map((summary) => summary[name]!);
    const trials = summaries.reduce((sum, { count }) => sum + count, 0);
    const mean = summaries.reduce((sum, each) => sum + each.count * each.mean!, 0) / trials;
    const held =
      summaries.filter(({ ci95: [low, high] }) => low! <= mean && mean <= high!).length / runs;
    const cells = [(trials / runs).toFixed(0), mean.toPrecision(3), `${(100 * held).toFixed(1)} %`];
    printRow(`  ${name}`, ...cells);
    if (held < AIM) {
      const doubt = `${runs} runs cannot distinguish this from 90 %: the sampling error is ${(100 * chance).toFixed(1)}; raise --runs`;
      console.log(`    ${held < AIM - chance ? "too low" : doubt}`);
    }
    if (held < AIM - chance) process.exitCode = 1;
  }
}
