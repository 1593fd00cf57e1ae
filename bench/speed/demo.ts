/**
 * The speed-ups of several runs of the demo, which take about a minute each. The run with the median speed-up becomes
 * reports/sample.html and its pictures in docs/.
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
import type { RunRecord } from "../../src/records/run/record.js";
import { kernelsTable, partsTable, speedupOf } from "../../tools/speedup-ranges.ts";
import { root } from "../built.ts";
import { thisSetUp } from "./page.ts";
import { count, markdown, type Sizes, type Table } from "./table.ts";

/** Fewer runs do not show how much the speed-ups vary. */
export const DEMO_RUNS_MIN = 5;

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
function runDemo(out: string): { out: string; record: RunRecord } {
  hearsay("run", "demo");
  renameSync(join(folder, "reports"), join(folder, out));
  const record = JSON.parse(readFileSync(recordFile(out, NAMES[0]!), "utf8")) as RunRecord;
  return { out, record };
}

function writeSample(out: string): void {
  renameSync(join(folder, out), join(folder, "reports"));
  symlinkSync(join(root, "tools"), join(folder, "tools"), "junction");
  hearsay("run", "tools/sample-losses.yaml", "--no-report");
  const files = NAMES.map((name) => recordFile("reports", name));
  for (const file of files) withoutNoise(file);
  const title = "Peer sampling, Bloom dedup and Merkle diffing: how much faster is WebAssembly?";
  hearsay("report", ...files, "--title", title, "-o", join(root, "reports", "sample.html"));
  execFileSync(process.execPath, [join(root, "tools", "screenshots.ts")], { stdio: "inherit" });
}

/** @throws Error when the runs have different sizes */
export function demoRuns({ pairs: runs }: Sizes): Table {
  const removeFolder = (): void => rmSync(folder, { recursive: true, force: true });
  removeFolder();
  mkdirSync(folder, { recursive: true });
  process.once("exit", removeFolder);
  const demos = Array.from({ length: runs }, (_, index) => runDemo(`run-${index + 1}`));
  const records = demos.map(({ record }) => record);
  const { nodes } = records[0]!.scenario;
  if (records.some(({ scenario }) => scenario.nodes !== nodes))
    throw new Error("the runs have different sizes, because free memory changed");
  const sorted = demos.toSorted((a, b) => speedupOf(a.record) - speedupOf(b.record));
  const caption = `Ranges over ${runs} runs of \`npm start\` with ${count(nodes)} nodes.\nMeasured with ${thisSetUp()}.`;
  return {
    caption,
    ...partsTable(records),
    summary: markdown({ caption, ...kernelsTable(records) }),
    writeFiles: () => writeSample(sorted[runs >> 1]!.out),
  };
}
