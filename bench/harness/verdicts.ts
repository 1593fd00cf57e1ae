/**
 * How often the gate's verdict is wrong, for commits that add 0, 3, 5 and 10 % to the work of a task.
 *   node bench/harness/verdicts.ts FILE [--minutes 5]
 * runs the default gate on such commits for that time, and appends its rows to FILE. Then it prints a table of the
 * verdicts in FILE, and of 1,000 simulated runs of 20 benchmarks, which resample its rounds. The added work is not the
 * added time, so a plain loop times each commit too, and gives the true change.
 */
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type * as Simulation from "../../src/harness/verdicts/simulation.js";
import type { Verdict } from "../../src/records/timing/record.js";
import { loadBuilt, median, temporaryFolder } from "../built.ts";
import { writeRepository } from "../corpus/pair.ts";
import { gateRows, plainRatio } from "../corpus/verdict.ts";
import { thisSetUp } from "../speed/page.ts";
import { markdown } from "../speed/table.ts";

interface Run extends Simulation.RecordedRounds {
  readonly verdict: Verdict;
  /** Head time / base time in a plain loop, for each pair of processes. Empty for equal work. */
  readonly plainRatios: readonly number[];
}

const CHANGES = [0, 0.03, 0.05, 0.1];
/** So many that the cost of the call does not matter: with a tenth, 5 % more steps take 4.7 % more time. */
const STEPS = 20_000;
/** V8 compiles the same code differently in each process, so one pair does not give the true change. */
const PLAIN_PAIRS = 3;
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
  const base = join(folder, "base");
  const head = join(folder, "head");
  writeRepository({ name: task, install: undefined, files }, base, "base");
  writeRepository({ name: task, install: undefined, files }, head, "head");
  const length = change === 0 ? 0 : PLAIN_PAIRS;
  const plainRatios = Array.from({ length }, () => plainRatio([base, head]));
  const { rows, stderr } = gateRows(head, ["--seed", String(index)]);
  const row = rows.find(({ kind, status }) => kind === "wall" && status === "measured");
  if (row === undefined) throw new Error(`${task} was not timed: ${stderr}`);
  return { task, change, rounds: row.rounds, verdict: row.verdict, plainRatios };
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { minutes: { type: "string", default: "5" } },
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

/** The change in time that the plain loop found, over all runs of this task with this much more work. */
function trueChange({ task, change }: Run): number {
  if (change === 0) return 0;
  const same = runs.filter((run) => run.task === task && run.change === change);
  const found = median(same.flatMap(({ plainRatios }) => plainRatios)) - 1;
  if (found > 0) return found;
  throw new Error(`the plain loop finds no slowdown in ${task} with ${percent(change)} more work`);
}

function tableRow(change: number, real: readonly Run[]): string[] {
  const byState = Map.groupBy(real, ({ verdict }) => verdict.state);
  const counts = [...byState].map(([state, { length }]) => `${length} ${state}`);
  const truths = real.map(trueChange);
  const span = new Set([Math.min(...truths), Math.max(...truths)].map(percent));
  const recorded = runs
    .filter((run) => run.change === 0 || run.change === change)
    .map((run) => ({ ...run, change: trueChange(run) }));
  const size = { runs: 1000, rows: 20, seed: 11 };
  const { found, passed, falseRed, covered } = simulateRuns(recorded, size, true);
  const strict = simulateRuns(recorded, size, false);
  const shares = [found, passed, strict.passed, falseRed, covered[change === 0 ? 0 : 1]];
  return [percent(change), [...span].join(" to "), counts.join(", "), ...shares.map(percent)];
}

const simulated = ["simulated: regressed", "passed", "passed with `--strict`", "false alarm"];
console.log(
  markdown({
    caption: `${runs.length} real runs, with ${thisSetUp()}:`,
    head: ["more work", "more time", "real runs", ...simulated, "interval holds"],
    rows: [...Map.groupBy(runs, (run) => run.change)].map((group) => tableRow(...group)),
  }),
);
