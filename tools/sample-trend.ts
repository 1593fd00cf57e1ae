/**
 * Measures the site's sample trend: the three kernels and the round, in ten commits of this repository.
 * `build [FOLDER]` builds the commits, and `measure [FOLDER]` times them. Only the second step needs a quiet machine.
 */
import { execFileSync, spawnSync } from "node:child_process";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { root, temporaryFolder } from "../bench/built.ts";
import { SAMPLE_RECORDS } from "./site/trends.ts";

/** Oldest first. The first is the reference, since earlier commits have another digest of the round. */
const COMMITS =
  "aae556e3 66aa3581 65f9b67c 0ef7abea ac6a51fe 1099215f 9148db63 9f09242c c4efa6f3 fdd2b8f2";
const BENCHES = [
  "peers/uniform",
  "bloom/population",
  "merkle/population-diff/fanout-16",
  "rounds/replica-sync",
];
/** Replaces a build's list of benchmarks, because `--only` takes a single name. */
const SELECTION = `import { kernelBenches as all } from "./all-kernels.js";
export const kernelBenches = all.filter(({ id }) => ${JSON.stringify(BENCHES)}.includes(id));
`;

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
  const allKernels = join(cwd, "dist/bench/all-kernels.js");
  if (fs.existsSync(allKernels)) return;
  console.log(`building ${commit}`);
  fs.mkdirSync(cwd, { recursive: true });
  git("archive", "-o", join(cwd, "source.tar"), commit);
  execFileSync("tar", ["-xf", "source.tar"], { cwd });
  const packages = join(cwd, "node_modules");
  if (!fs.existsSync(packages)) fs.symlinkSync(join(root, "node_modules"), packages, "junction");
  execFileSync(process.execPath, ["tools/build/build.mjs", "--for-measuring"], { cwd });
  fs.renameSync(join(cwd, "dist/bench/kernels.js"), allKernels);
  fs.writeFileSync(join(cwd, "dist/bench/kernels.js"), SELECTION);
}

/** A build's folder has the name of its commit, so the record of `compare` only needs the purpose of a history. */
function measure(commit: string, store: string): void {
  console.log(`measuring ${commit}`);
  const flags = ["--only", "/wasm", "--rounds", values.rounds, "--no-report", "--json"];
  const command = [hearsay, "compare", commits[0]!, commit, ...flags];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, {
    cwd: builds,
    encoding: "utf8",
  });
  // 1 is a slowdown, and 4 a row whose result has changed. Such a row gets no point.
  if (![0, 1, 4].includes(status!) || stdout === "") throw new Error(stderr);
  const file = join(store, "latest.jsonl");
  fs.writeFileSync(file, stdout.replace('"purpose":"compare"', '"purpose":"history"'));
  execFileSync(process.execPath, [hearsay, "history", "add", "--store", store, file]);
}

if (positionals[0] === "build") {
  for (const commit of commits) build(commit);
} else if (positionals[0] === "measure") {
  const store = temporaryFolder("trend");
  for (const commit of commits) measure(commit, store);
  fs.rmSync(join(root, SAMPLE_RECORDS), { recursive: true, force: true });
  fs.cpSync(join(store, "records"), join(root, SAMPLE_RECORDS), { recursive: true });
  execFileSync(process.execPath, [hearsay, "history", "trend", "--store", store], {
    cwd: root,
    stdio: "inherit",
  });
} else {
  console.error('usage: sample-trend.ts build|measure [FOLDER] [--rounds N] [--commits "A B"]');
  process.exitCode = 2;
}
