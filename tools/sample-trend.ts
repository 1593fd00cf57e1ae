/**
 * Measures the site's sample trend: the three kernels and the round, in ten commits of this repository.
 * `npm run sample-trend -- build [FOLDER]` builds the commits, and `measure [FOLDER]` times them.
 * Only the second step needs a quiet machine.
 */
import { execFileSync } from "node:child_process";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { root, temporaryFolder } from "../bench/built.ts";
import { recordOfRows } from "../src/harness/bench/record.js";
import { measureRound } from "../src/harness/measures/timing/round.js";
import { addRound, emptyRow, pairOf } from "../src/harness/measures/timing/row.js";
import { renderTimingRecord, type TimingRow } from "../src/records/timing/record.js";
import { SAMPLE_RECORDS } from "./site/trends.ts";

/** Oldest first. The first is the reference, so all must have its digest of the round. */
const COMMITS =
  "66aa3581 0ef7abea ac6a51fe 1099215f 9148db63 9f09242c fdd2b8f2 5ca42ed5 45a761c6 ae58c546";
const BENCHES = [
  "peers/uniform",
  "bloom/population",
  "merkle/population-diff/fanout-16",
  "rounds/replica-sync",
];
const PLAN = { seed: 1, quads: 8 };

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: "string", default: "4" },
    commits: { type: "string", default: COMMITS },
  },
});
const builds = resolve(positionals[1] ?? join(tmpdir(), "hearsay-sample-builds"));
const hearsay = join(root, "dist/cli/main.js");
const git = (...args: string[]): string => String(execFileSync("git", args, { cwd: root })).trim();
const commits = values.commits.split(" ").map((commit) => git("rev-parse", commit));

/** All commits use this checkout's compiler and packages. */
function build(commit: string): void {
  const cwd = join(builds, commit);
  const marker = join(cwd, "built");
  if (fs.existsSync(marker)) return;
  console.log(`building ${commit}`);
  fs.mkdirSync(cwd, { recursive: true });
  git("archive", "-o", join(cwd, "source.tar"), commit);
  execFileSync("tar", ["-xf", "source.tar"], { cwd });
  const packages = join(cwd, "node_modules");
  if (!fs.existsSync(packages)) fs.symlinkSync(join(root, "node_modules"), packages, "junction");
  execFileSync(process.execPath, ["tools/build/build.mjs", "--for-measuring"], { cwd });
  fs.writeFileSync(marker, "");
}

/** The rounds of a gate, without its canaries and probes, which would take most of the time. */
async function measureRow(commit: string, bench: string): Promise<TimingRow> {
  const source = { root: join(builds, commits[0]!), headRoot: join(builds, commit), bench };
  const pair = pairOf(source, "wasm", "wasm");
  let row = emptyRow({ id: `${bench}/wasm`, scope: "compute", floor: 0.02 });
  // A row whose result has changed gets no rounds, and so no point.
  while (row.status === "measured" && row.rounds.length < Number(values.rounds)) {
    row = (await addRound(row, PLAN, (plan) => measureRound(pair, plan))).row;
  }
  return row;
}

async function measure(commit: string, store: string): Promise<void> {
  console.log(`measuring ${commit}`);
  const rows: TimingRow[] = [];
  for (const bench of BENCHES) rows.push(await measureRow(commit, bench));
  const command = "npm run sample-trend -- measure";
  const record = recordOfRows(rows, {
    ...PLAN,
    command,
    name: commit,
    roundsForVerdict: Number(values.rounds),
  });
  const header = {
    ...record.header,
    purpose: "history",
    commits: { base: commits[0]!, head: commit },
  } as const;
  const file = join(store, "latest.jsonl");
  fs.writeFileSync(file, renderTimingRecord({ ...record, header }));
  execFileSync(process.execPath, [hearsay, "history", "add", "--store", store, file]);
}

if (positionals[0] === "build") {
  for (const commit of commits) build(commit);
} else if (positionals[0] === "measure") {
  const store = temporaryFolder("trend");
  for (const commit of commits) await measure(commit, store);
  fs.rmSync(join(root, SAMPLE_RECORDS), { recursive: true, force: true });
  fs.cpSync(join(store, "records"), join(root, SAMPLE_RECORDS), { recursive: true });
  execFileSync(
    process.execPath,
    [hearsay, "history", "trend", "--store", store, "-o", "reports/trend.html"],
    {
      cwd: root,
      stdio: "inherit",
    },
  );
} else {
  console.error(
    'usage: npm run sample-trend -- build|measure [FOLDER] [--rounds N] [--commits "A B"]',
  );
  process.exitCode = 2;
}
