/**
 * How often the gate's verdict is wrong, for commits that add 0, 3, 5 and 10 % to the work of a task.
 *   node bench/harness/verdicts.ts FILE [--minutes 25]
 * runs the default gate on such commits for that time, and appends its rows to FILE. Then it prints the verdicts in
 * FILE, and those of 1,000 simulated runs of 20 benchmarks, which resample its rounds.
 */
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type * as Simulation from "../../src/gate/verdicts/simulation.js";
import type { Verdict } from "../../src/records/timing/record.js";
import { loadBuilt, temporaryFolder } from "../built.ts";
import { writeRepository } from "../corpus/pair.ts";
import { gateRows } from "../corpus/verdict.ts";

interface Run extends Simulation.RecordedRounds {
  readonly verdict: Verdict;
}

const CHANGES = [0, 0.03, 0.05, 0.1];
/** So many that the cost of the call does not matter: with a tenth, 5 % more steps take 4.7 % more time. */
const STEPS = 20_000;
/** Kinds of work that a machine disturbs in different ways: arithmetic, memory that is collected, a hash table. */
const TASKS = Object.entries({
  integer: "sum = (Math.imul(sum, 5) + i) | 0",
  objects: "kept[i & 7] = [i, { i }]",
  table: "sum += table.get(keys[(i * 7) & 4095])",
});

/** @param first differs between the commits, so that a task with equal work counts as edited */
const taskFile = (step: string, first: number, change: number) => ({
  "task.js": `const table = new Map(Array.from({ length: 4096 }, (_, i) => ["key " + i, i]));
const keys = [...table.keys()], kept = [];
export function task() {
  let sum = ${first};
  for (let i = 0; i < ${Math.round(STEPS * (1 + change))}; i++) ${step};
  return sum;
}`,
});

function measure(index: number, folder: string): Run {
  const change = CHANGES[index % CHANGES.length]!;
  const [task, step] = TASKS[index % TASKS.length]!;
  const files = { base: taskFile(step, 1, 0), head: taskFile(step, 2, change) };
  writeRepository({ name: task, install: undefined, files }, folder, "head");
  const { rows, stderr } = gateRows(folder, ["--seed", String(index)]);
  const row = rows.find(({ kind, status }) => kind === "wall" && status === "measured");
  if (row === undefined) throw new Error(`${task} was not timed: ${stderr}`);
  return { task, change, rounds: row.rounds, verdict: row.verdict };
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { minutes: { type: "string", default: "25" } },
});
const [file = "verdicts.jsonl"] = positionals;
const lines = existsSync(file) ? readFileSync(file, "utf8").trim().split("\n") : [];
const runs = lines.map((line) => JSON.parse(line) as Run);
const top = temporaryFolder("verdicts");
while (performance.now() < 60_000 * Number(values.minutes)) {
  runs.push(measure(runs.length, join(top, String(runs.length))));
  appendFileSync(file, `${JSON.stringify(runs.at(-1))}\n`);
}

const { simulateRuns } = await loadBuilt<typeof Simulation>("measure/simulation.js");
const percent = (share: number): string => `${(100 * share).toFixed(1)} %`;
for (const [change, real] of Map.groupBy(runs, (run) => run.change)) {
  const byState = Map.groupBy(real, ({ verdict }) => verdict.state);
  const counts = [...byState].map(([state, { length }]) => `${length} ${state}`);
  console.log(`${percent(change)} more work, ${real.length} real runs: ${counts.join(", ")}`);
  const recorded = runs.filter((run) => run.change === 0 || run.change === change);
  for (const rule of ["default", "--strict"]) {
    const { found, passed, falseRed, covered } = simulateRuns(
      recorded,
      { runs: 1000, rows: 20, seed: 11 },
      rule === "default",
    );
    console.log(
      `  simulated, ${rule}: ${percent(found)} regressed, ${percent(passed)} equivalent, ` +
        `${percent(falseRed)} with a false alarm, ${percent(covered[1])} of the intervals hold`,
    );
  }
}
