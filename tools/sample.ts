/**
 * Runs the demo several times, and prints its speed-ups and durations: npx node tools/sample.ts [--runs 5] [--only-print]
 * Then it writes them into README.md and docs/speed.md, and makes reports/sample.html and the pictures in docs/ from the
 * run with the median speed-up. It needs a quiet machine, and about a minute for each run.
 */
import { execFileSync } from "node:child_process";
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { root } from "../bench/built.ts";
import type { RunRecord } from "../src/records/run/record.js";
import { withPart } from "./docs/generated.ts";
import { intervalLines, kernelsTable, partsTable, speedupOf } from "./speedup-ranges.ts";

/** Fewer runs do not show how much the speed-ups vary. */
const RUNS_MIN = 5;

/** In the order of the page. */
const NAMES = ["replica-sync", "push-pull-cities", "outage-cities"];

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

/** @param out a folder of records, within `folder` */
function recordFile(out: string, name: string): string {
  const files = readdirSync(join(folder, out));
  const file = files.find((each) => each.replace(/-[0-9a-f]+\.json$/, "") === name);
  if (file === undefined) throw new Error(`no record of ${name}`);
  return join(folder, out, file);
}

/** Every run writes to reports/, so that the command on the page is the usual one. */
function runDemo(out: string): { out: string; record: RunRecord; seconds: number } {
  const start = performance.now();
  hearsay("run", "demo");
  const seconds = (performance.now() - start) / 1000;
  renameSync(join(folder, "reports"), join(folder, out));
  const record = JSON.parse(readFileSync(recordFile(out, NAMES[0]!), "utf8")) as RunRecord;
  return { out, record, seconds };
}

function writeSample(out: string): void {
  renameSync(join(folder, out), join(folder, "reports"));
  symlinkSync(join(root, "tools"), join(folder, "tools"), "junction");
  hearsay("run", "tools/sample-losses.yaml", "--no-report");
  const files = NAMES.map((name) => recordFile("reports", name));
  for (const file of files) withoutNoise(file);
  const title = "Peer sampling, Bloom dedup and Merkle diffing: how much faster is WebAssembly?";
  hearsay("report", ...files, "--title", title, "-o", join(root, "reports", "sample.html"));
}

const { values: flags } = parseArgs({
  options: {
    runs: { type: "string", default: String(RUNS_MIN) },
    "only-print": { type: "boolean", default: false },
  },
});
const count = Number(flags.runs);
const least = flags["only-print"] ? 1 : RUNS_MIN;
if (!Number.isInteger(count) || count < least) {
  console.error(`--runs must be an integer of at least ${least}, got ${flags.runs}`);
  process.exit(2);
}

execFileSync(process.execPath, [join(root, "tools", "build", "build.mjs")], { stdio: "inherit" });
rmSync(folder, { recursive: true, force: true });
mkdirSync(folder, { recursive: true });
const demos = Array.from({ length: count }, (_, index) => runDemo(`run-${index + 1}`));
const records = demos.map(({ record }) => record);
if (new Set(records.map(({ scenario }) => scenario.nodes)).size > 1) {
  throw new Error("the runs have different sizes, because free memory changed");
}
console.log(`\n${partsTable(records)}\n\n${intervalLines(demos).join("\n")}\n`);
if (!flags["only-print"]) {
  const tables = { "README.md": kernelsTable, "docs/speed.md": partsTable };
  for (const [page, tableOf] of Object.entries(tables)) {
    const file = join(root, page);
    writeFileSync(file, withPart(readFileSync(file, "utf8"), "tools/sample.ts", tableOf(records)));
  }
  const sorted = demos.toSorted((a, b) => speedupOf(a.record) - speedupOf(b.record));
  writeSample(sorted[count >> 1]!.out);
  execFileSync(process.execPath, [join(root, "tools", "screenshots.ts")], { stdio: "inherit" });
}
rmSync(folder, { recursive: true });
