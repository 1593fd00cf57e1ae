/** A page of every kind, for tests that must hold on all of them. A new stored record adds its page. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { rendererOf } from "../../src/cli/records/kinds.js";
import { readRecords } from "../../src/cli/records/read.js";
import type { RunRecord } from "../../src/records/run/record.js";
import { profileContent } from "../../src/report/documents/profile.js";
import { renderReport } from "../../src/report/documents/run/page.js";
import { pairedContent } from "../../src/report/documents/timing/document.js";
import { renderPage } from "../../src/report/formats/render-page.js";
import { shellWords } from "../../src/shared/shell.js";
import { hearsayHere } from "../cli/in-process.js";
import { copyWritten } from "../promises/written.js";
import { comparedRecords, demoRecords, goalRecords, suiteRecords } from "./fixture.js";
import { kernelRecords } from "./kernel-fixture.js";
import { timingRecord } from "./timing-fixture.js";
import { trendPage } from "./trend-fixture.js";

const AT = { generatedAt: "2026-03-14T09:20:00.000Z" };

/** Returns the HTML. @param folder is empty */
type Maker = (folder: string) => string | Promise<string>;

function ofRecordsIn(path: string): [string, Maker][] {
  const folder = join(import.meta.dirname, path);
  const names = readdirSync(folder).filter((name) => /\.jsonl?$/.test(name));
  return names.map((name) => [
    name,
    async () => {
      const found = await readRecords(join(folder, name));
      return (await rendererOf(found[0]!.kind, "html")!(found, AT)) as string;
    },
  ]);
}

const ofRuns = (records: () => RunRecord[]) => () => renderReport(records(), AT);

const ofCommand = (line: string): [string, Maker] => [
  line,
  async (folder) => {
    copyWritten(folder);
    await hearsayHere(shellWords(line), folder);
    const files = readdirSync(join(folder, "reports"));
    const name = files.find((each) => each.endsWith(".html") && each !== "index.html")!;
    return readFileSync(join(folder, "reports", name), "utf8");
  },
];

/** The changes are large, so that they differ from their logarithms. */
function gatePage(): string {
  const names = ["merkle/diff/wasm", "bloom/insert/wasm", "peers/uniform/ts"];
  const record = timingRecord({ names, rounds: 6, quads: 12, changes: [4.56, 0.9, -0.5] });
  return renderPage(pairedContent([record]), AT.generatedAt);
}

/** The last box lies at the right edge. */
function flamePage(): string {
  const calls = ["first", "second", "third"].map((name) => ({
    name,
    file: "a.ts",
    line: 1,
    parent: -1,
    totals: [1e6],
  }));
  const functions = calls.map((call) => ({ ...call, shares: [1 / 3] }));
  const profile = {
    title: "a",
    whole: "a call" as const,
    isComparison: false,
    sampleCount: 900,
    files: [],
  };
  return renderPage(profileContent([{ ...profile, functions, calls }]), AT.generatedAt);
}

const MAKERS = new Map<string, Maker>([
  ...ofRecordsIn("../promises/stored"),
  ...ofRecordsIn("records"),
  ["the demo", ofRuns(kernelRecords)],
  ["two backends", ofRuns(() => demoRecords(3000, 4))],
  ["a suite", ofRuns(suiteRecords)],
  ["pairs of runs", ofRuns(comparedRecords)],
  ["goals", ofRuns(goalRecords)],
  ["the gate", gatePage],
  ["a profile", flamePage],
  ["a trend", () => trendPage(["bloom/insert/wasm", "merkle/build/wasm"], 12)],
  ofCommand("run replica-sync --nodes 200 --set updates=64 --set filterBits=256,512 --trials 2"),
  ofCommand("run swim-basic --nodes 24 --crash 5@1s --max-rounds 8 --microscope"),
  ofCommand("run etcd --nodes 3 --max-rounds 2 --microscope"),
  ofCommand("hunt ./lead.node.ts --fail-fast"),
]);

export const PAGE_KINDS = [...MAKERS.keys()];

/** @returns the path of the page */
export async function writePage(kind: string, folder: string): Promise<string> {
  const file = join(folder, "page.html");
  writeFileSync(file, await MAKERS.get(kind)!(folder));
  return file;
}
