/**
 * Makes reports/sample.html and the screenshots in docs/ again: npx node tools/sample.ts
 * Its times need a quiet machine. Takes a few minutes.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../bench/built.ts";
import type { RunRecord } from "../src/records/run/record.js";

/** In the order of the page. */
const RUNS = [
  "replica-sync",
  "replica-sync-one-worker",
  "push",
  "pull",
  "push-pull",
  "push-pull-cities",
  "outage-cities",
];

/** Within the repository, so that records know their commit; the commands on the page stay short. */
const folder = join(root, "dist", "sample");

function hearsay(...words: string[]): void {
  const main = join(root, "dist", "cli", "main.js");
  execFileSync(process.execPath, [main, ...words], { cwd: folder, stdio: "inherit" });
}

/** Nodes without locations make a random picture, which takes half a megabyte. */
function withoutNoise(file: string): void {
  const record = JSON.parse(readFileSync(file, "utf8")) as RunRecord;
  if (record.observed?.picture === undefined || record.observed.picture.order === "hilbert") return;
  delete record.observed.picture;
  writeFileSync(file, JSON.stringify(record));
}

execFileSync(process.execPath, [join(root, "tools", "build", "build.mjs")], { stdio: "inherit" });
rmSync(folder, { recursive: true, force: true });
mkdirSync(folder, { recursive: true });
symlinkSync(join(root, "tools"), join(folder, "tools"), "junction");
hearsay("run", "demo", "--no-report");
hearsay("run", "tools/sample-losses.yaml", "--no-report");

const files = readdirSync(join(folder, "reports"));
const records = RUNS.map((name) => {
  const file = files.find((each) => each.replace(/-[0-9a-f]+\.json$/, "") === name);
  if (file === undefined) throw new Error(`no record of ${name}`);
  withoutNoise(join(folder, "reports", file));
  return join("reports", file);
});
const title = "Peer sampling, Bloom dedup and Merkle diffing: how much faster is WebAssembly?";
hearsay("report", ...records, "--title", title, "-o", join(root, "reports", "sample.html"));
rmSync(folder, { recursive: true });
execFileSync(process.execPath, [join(root, "tools", "screenshots.ts")], { stdio: "inherit" });
