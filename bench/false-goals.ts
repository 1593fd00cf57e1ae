/**
 * `node bench/false-goals.ts [--runs 100] [WORD]`: how often goals that are known to be false are called met. It exits
 * with 1 if that happens for more than 5 % of the seeds of any goal. No result depends on the machine.
 */
import { parseArgs } from "node:util";
import type { ShortScenario } from "../src/index.js";
import type * as Pool from "../src/workers/pool.js";
import { loadBuilt, printRow, type Library } from "./built.ts";

const ONE_PUSH = { protocol: "push", nodes: 100, parameters: { fanout: 6, activeRounds: 1 } };
const PUSH = { protocol: "push", nodes: 1000, parameters: { fanout: 2 } };
const DYING = { ...PUSH, parameters: { fanout: 3, activeRounds: 1 }, network: { lossRatio: 0.4 } };
const SHARED_FILTER = { salt: "shared", fanout: 8, rumors: 50 };
const SHORT = { trials: 5, stop: { maxRounds: 40 } };

/** Most are only just false, and have enough trials to be met. */
const CASES: readonly (readonly [goal: string, truth: string, ShortScenario])[] = [
  [
    "coverage >= 100%",
    "a node is missed with probability (1 - 6/99)^99 = 0.205 %",
    { ...ONE_PUSH, trials: 5 },
  ],
  ["min(coverage) >= 100%", "so 18 % of the trials miss a node", { ...ONE_PUSH, trials: 30 }],
  ["residue <= 0.19%", "the residue is 0.205 %", { ...ONE_PUSH, trials: 30 }],
  ["p90(residue) <= 0", "only 82 % of the trials have no residue", { ...ONE_PUSH, trials: 30 }],
  ["p99(timeTo100) <= 11", "10 % of the trials take longer", { ...PUSH, trials: 5 }],
  [
    "coverage >= 70%",
    "a branching process reaches 73 %, but dies out in 9.5 % of the trials",
    { ...DYING, trials: 30 },
  ],
  ["diedOut <= 9%", "q = (0.4 + 0.6 q)^3 gives 9.5 %", { ...DYING, trials: 50 }],
  [
    "deliveredShare >= 99.9%",
    "it is 99.81 %, but 99.97 % in the trials in which the filter kills no rumor",
    { protocol: "rumor-stream", nodes: 1000, trials: 5, parameters: SHARED_FILTER },
  ],
  [
    "write <= 1 s",
    "after 10 s no write has a quorum",
    { ...SHORT, protocol: "dynamo-kv", nodes: 3, crash: ["1..2@10s"] },
  ],
  [
    "learnRounds99 <= 20",
    "half of the nodes are cut off",
    { ...SHORT, protocol: "anti-entropy", nodes: 20, partition: ["50%@0"] },
  ],
  [
    "learnedMsP99 <= 1 s",
    "a quarter of the nodes is cut off",
    { ...SHORT, protocol: "raft-gossip", nodes: 20, partition: ["15..19@0s"] },
  ],
];

const MET_SHARE_MAX = 0.05;
/** More than any number of trials, so that no two runs share a seed. */
const SEED_STEP = 1000;

const { values, positionals } = parseArgs({
  options: { runs: { type: "string", default: "100" } },
  allowPositionals: true,
});
const runs = Number(values.runs);
const { runScenario } = await loadBuilt<Library>("index.js");
// To start threads would take longer than the trials do.
(await loadBuilt<typeof Pool>("workers/pool.js")).reuseThreads();

printRow(`${runs} seeds each`, "met", "undecided", "missed");
for (const [goal, truth, scenario] of CASES) {
  if (!goal.includes(positionals[0] ?? "")) continue;
  const counts = { met: 0, undecided: 0, missed: 0 };
  for (let run = 0; run < runs; run++) {
    const seed = 1 + run * SEED_STEP;
    const record = await runScenario({
      ...scenario,
      goals: [goal],
      seed,
      backend: "wasm",
      observe: false,
    });
    counts[record.goals![0]!.state]++;
  }
  printRow(goal, ...Object.values(counts).map(String));
  console.log(`  false: ${truth}`);
  if (counts.met > MET_SHARE_MAX * runs) process.exitCode = 1;
}
