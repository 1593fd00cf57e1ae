/**
 * `node bench/harness/same.ts [--runs 20] [--parts 3] [--budget 4m] [--quads 20] [--only PART] [--out reports/same]`:
 * the A/A study. HEAD is copied and built twice, in two folders, and measured, copy against copy, RUNS times, each with
 * a seed of its own. Every row that is called slower or faster is wrong; the goal is at most 5 % of runs with a slower one.
 *
 * A run takes one of PARTS parts of the suite in turn: a third is some 50 rows, the size of run for which the goal is stated,
 * and every row is seen in a third of the runs. The sides change places each time round the suite, so that what one copy
 * keeps shows as slower in every second run of a row. Finished runs are kept in OUT/runs.jsonl: the same command continues
 * where it was stopped.
 */
import { execFileSync } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import type { TimingHeader, TimingRow } from "../../src/records/timing/record.js";
import type * as Quads from "../../src/shared/statistics/quads.js";
import { loadBuilt, root, runHearsay, temporaryFolder } from "../built.ts";
import { builtCopy } from "./copies.ts";

const { roundLogRatio } = await loadBuilt<typeof Quads>("statistics/quads.js");

/** A line of the journal. */
type Run = ReturnType<typeof measured>;

const { values } = parseArgs({
  options: {
    runs: { type: "string", default: "20" },
    parts: { type: "string", default: "3" },
    budget: { type: "string", default: "" },
    quads: { type: "string", default: "20" },
    only: { type: "string", default: "" },
    out: { type: "string", default: join(root, "reports", "same") },
  },
});
const runs = Number(values.runs);
const parts = Number(values.parts);
/** With fewer rows that reached a look, the result does not represent the suite. */
const JUDGED_MIN = 0.8;

const measuredTrees = ["HEAD:src", "HEAD:assembly", "HEAD:bench/kernels"];
const trees = execFileSync("git", ["rev-parse", ...measuredTrees], { cwd: root, encoding: "utf8" });
const { budget, quads, only } = values;
/** Runs belong to one study when all these values are equal. */
const study = [...trees.trim().split("\n"), parts, budget, quads, only].join(" ");
const journal = join(values.out, "runs.jsonl");
const finished = existsSync(journal)
  ? readFileSync(journal, "utf8")
      .split("\n")
      .filter((line) => line !== "")
      .map((line) => JSON.parse(line) as Run)
      .filter((run) => run.study === study)
  : [];

/** A row that would be called slower or faster with more rounds: a run within a budget decides these first. */
function isSuspect({ rounds, verdict }: TimingRow): boolean {
  const ratios = rounds.map(roundLogRatio);
  const sum = ratios.reduce((total, ratio) => total + ratio, 0);
  return verdict.look === 0 && Math.abs(sum) > ratios.length * verdict.floor;
}

/** The findings of one run, without canaries and sizes. */
function measured(copies: readonly string[], seed: number) {
  const start = performance.now();
  const args = ["compare", ...copies, "--only", only, "--seed", String(seed), "--quads", quads];
  if (budget !== "") args.push("--budget", budget);
  if (parts > 1) args.push("--shard", `${(seed % parts) + 1}/${parts}`);
  const found = runHearsay([...args, "--json", "--quiet", "--no-report", "--out", values.out]);
  // Exit code 1 means a slower row.
  if (found.code > 1) throw new Error(`exit code ${found.code}: ${found.stderr}`);
  const [header, ...all] = found.stdout
    .trim()
    .split("\n")
    .map((line): unknown => JSON.parse(line)) as [TimingHeader, ...TimingRow[]];
  const rows = all.filter(({ scope, kind }) => scope !== "canary" && kind === "wall");
  const idsOf = (test: (row: TimingRow) => boolean) => rows.filter(test).map(({ id }) => id);
  return {
    study,
    seed,
    seconds: Math.round((performance.now() - start) / 1000),
    rows: rows.length,
    timed: rows.filter(({ rounds }) => rounds.length > 0).length,
    open: idsOf(isSuspect),
    judged: rows.filter(({ verdict }) => verdict.look > 0).length,
    equivalent: rows.filter(({ verdict }) => verdict.state === "equivalent").length,
    slower: idsOf(({ verdict }) => verdict.state === "regressed"),
    faster: idsOf(({ verdict }) => verdict.state === "improved"),
    // Rows that a gate without a confirmation would have called slower.
    suspected: idsOf(({ rounds }) => rounds.some(({ confirms }) => confirms)),
    moved: header.canaries.some(({ stable }) => !stable),
  };
}

const folder = temporaryFolder("same");
const seeds = Array.from({ length: runs }, (_, index) => index + 1);
const left = seeds.filter((seed) => finished.every((run) => run.seed !== seed));
if (finished.length > 0) console.log(`${finished.length} runs of this study are already done`);
const copies = left.length === 0 ? [] : [builtCopy(folder, "one"), builtCopy(folder, "another")];
// Protocol behaviour is exact, so skip it: a copy without a command line has no such rows.
for (const copy of copies) rmSync(join(copy, "dist/cli"), { recursive: true });
mkdirSync(values.out, { recursive: true });
for (const seed of left) {
  const isTurned = Math.floor(seed / parts) % 2 === 1;
  const run = measured(isTurned ? copies.toReversed() : copies, seed);
  appendFileSync(journal, `${JSON.stringify(run)}\n`);
  finished.push(run);
  const wrong = [...run.slower.map((id) => `▲ ${id}`), ...run.faster.map((id) => `▼ ${id}`)];
  console.log(
    `run ${seed}: ${run.seconds} s, ${run.judged} of ${run.rows} benchmarks were evaluated, ` +
      `${run.equivalent} equivalent, ${run.suspected.length} suspected` +
      `${run.moved ? "; a canary moved" : ""}${wrong.length === 0 ? "" : `; wrong: ${wrong.join(", ")}`}`,
  );
}

const sum = (of: (run: Run) => number) => finished.reduce((total, run) => total + of(run), 0);
const having = (of: (run: Run) => readonly string[]) =>
  `${finished.filter((run) => of(run).length > 0).length} of ${finished.length}`;
const judgedShare = sum(({ judged }) => judged) / sum(({ rows }) => rows);
const redShare = finished.filter(({ slower }) => slower.length > 0).length / finished.length;
console.log(
  `${sum(({ judged }) => judged)} of ${sum(({ rows }) => rows)} benchmarks were evaluated, ` +
    `${sum(({ equivalent }) => equivalent)} were equivalent; ${sum(({ timed }) => timed)} had a round, ` +
    `${sum(({ open }) => open.length)} of them seemed changed and were not decided`,
);
console.log(
  `runs with a benchmark reported slower: ${having(({ slower }) => slower)} (goal: at most 5 %), ` +
    `before its confirmation: ${having(({ suspected }) => suspected)}, reported faster: ${having(({ faster }) => faster)}; ` +
    `runs in which a canary moved: ${sum(({ moved }) => Number(moved))}`,
);
if (judgedShare < JUDGED_MIN) {
  console.log(
    `fewer than ${100 * JUDGED_MIN} % of benchmarks were evaluated: too few for a conclusion; give more time`,
  );
}
process.exitCode = redShare > 0.05 ? 1 : judgedShare < JUDGED_MIN ? 3 : 0;
