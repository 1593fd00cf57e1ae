/**
 * Sentences, ticks and marks that need evidence: each must be missing where the record does not support it, and be present
 * where it does.
 */
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { readRecords } from "../../src/cli/records/read.js";
import type { ReportContent } from "../../src/report/content.js";
import type { BenchRecord } from "../../src/records/bench/record.js";
import type { TimingRecord } from "../../src/records/timing/record.js";
import type { RunRecord } from "../../src/records/run/record.js";
import type { ViewsRecord } from "../../src/records/views/record.js";
import type { WasmRecord } from "../../src/records/wasm/record.js";
import { benchContent } from "../../src/report/documents/bench/document.js";
import { renderJunit } from "../../src/report/formats/junit.js";
import { pairedContent } from "../../src/report/documents/timing/document.js";
import { renderTimingComment } from "../../src/report/documents/timing/comment.js";
import { renderReport } from "../../src/report/documents/run/page.js";
import { runContent } from "../../src/report/documents/run/document.js";
import { viewsContent } from "../../src/report/documents/views/document.js";
import { wasmContent } from "../../src/report/documents/wasm/document.js";
import { demoRecords, makeRecord, partialRecord, suiteRecords } from "../report/fixture.js";
import { timingRecord } from "../report/timing-fixture.js";
import { renderOpenMetrics } from "../../src/report/formats/openmetrics.js";
import { renderPage } from "../../src/report/formats/render-page.js";
import { terminalText } from "../terminal.js";

const AT = { generatedAt: "2026-03-14T09:20:00.000Z" };
const pageOf = (content: ReportContent): string => renderPage(content, AT.generatedAt);
const stored = async <T>(name: string): Promise<T> => {
  const [found] = await readRecords(join(import.meta.dirname, "../promises/stored", name));
  return found!.record as T;
};

/** With two rounds and with one, no result is certain. */
const noisy = await stored<TimingRecord>("measure-1.jsonl");
const bench = await stored<BenchRecord>("bench-1.json");
const wasm = await stored<WasmRecord>("wasm-2.json");
const views = await stored<ViewsRecord>("views-2.json");

const steady = timingRecord({ names: ["a/b"], rounds: 8, quads: 12, changes: [0] });
const surely = { ci95: [16, 18] as [number, number] };
const sureBench: BenchRecord = {
  ...bench,
  rows: bench.rows.map((row) => ({
    ...row,
    processes: 6,
    arms: row.arms.map((variant) => ({
      ...variant,
      overWasm: variant.overWasm && { ...variant.overWasm, ...surely },
    })),
  })),
};
const lone: BenchRecord = {
  ...bench,
  rows: bench.rows.map((row) => ({ ...row, arms: row.arms.slice(0, 1) })),
};
const sureWasm: WasmRecord = {
  ...wasm,
  scopes: wasm.scopes.map((row) => ({ ...row, tsOverWasm: { ...row.tsOverWasm, ...surely } })),
};
const surePoints: WasmRecord = {
  ...wasm,
  boundary: wasm.boundary.map((each) => ({
    ...each,
    points: each.points.map((point) => ({
      ...point,
      tsOverWasm: { ratio: 0.5, ci95: [0.4, 0.6] },
    })),
  })),
};
const [first] = views.overlays;
/** Without a crash, so that the sentence is about in-degrees. */
const overlay = { ...first!, trials: first!.trials.map((trial) => ({ ...trial, healing: [] })) };
const alone: ViewsRecord = { ...views, overlays: [overlay] };
/** Two trials, each with this many times the spread of the first. */
const spread = (name: string, factor: number) => {
  const [trial] = overlay.trials;
  const points = trial!.points.map((each) => ({ ...each, inDegreeSd: factor * each.inDegreeSd }));
  return { ...overlay, name, trials: [1, 2].map((seed) => ({ ...trial!, seed, points })) };
};
const even: ViewsRecord = { ...views, overlays: [spread("a", 1), spread("b", 1)] };
const several: ViewsRecord = { ...views, overlays: [spread("a", 1), spread("b", 2)] };

/** Without the program of "Try it here", which contains the words of every possible answer. */
const page = (records: readonly RunRecord[]): string =>
  renderReport(records, AT).replace(/<script>.*?<\/script>/gs, "");
const demo = demoRecords(500, 3).slice(0, 3);
const cut = [partialRecord()];
const suite = suiteRecords();
const once = [makeRecord({ name: "push", mode: "push", nodes: 64, trials: 1 })];
const goal = {
  text: "timeTo99 <= 9",
  unit: "time",
  value: 9,
  ci95: [8, 10],
  trials: 3,
  trialsMissed: 1,
};
const withGoal = (state: string): RunRecord =>
  ({ ...demo[0]!, goals: [{ ...goal, state }] }) as unknown as RunRecord;
const junit = (records: readonly RunRecord[]): string =>
  renderJunit("hearsay run", runContent(records).cases());

describe("a claim needs evidence", () => {
  it.each<[claim: RegExp, without: () => string, withEvidence: () => string]>([
    [
      /✓ No regression found/,
      () => renderTimingComment([noisy]),
      () => renderTimingComment([steady]),
    ],
    [
      /&quot;state&quot;:&quot;fine&quot;/,
      () => pageOf(pairedContent([noisy])),
      () => pageOf(pairedContent([steady])),
    ],
    [/= held/, () => pageOf(pairedContent([noisy])), () => pageOf(pairedContent([steady]))],
    [
      /times as fast as TypeScript/,
      () => pageOf(benchContent([bench])),
      () => pageOf(benchContent([sureBench])),
    ],
    [
      /All results matched/,
      () => pageOf(benchContent([lone])),
      () => pageOf(benchContent([bench])),
    ],
    [
      /bench_correct\{/,
      () => renderOpenMetrics(benchContent([lone]).families()),
      () => renderOpenMetrics(benchContent([bench]).families()),
    ],
    [
      / 17\.1× /,
      () => terminalText(benchContent([bench])),
      () => terminalText(benchContent([sureBench])),
    ],
    [
      /WASM is \S+( to \S+)? times as fast as TypeScript in [\w ]+, end to end/,
      () => pageOf(wasmContent([wasm])),
      () => pageOf(wasmContent([sureWasm])),
    ],
    [
      /TypeScript is faster at every size\./,
      () => pageOf(wasmContent([wasm])),
      () => pageOf(wasmContent([surePoints])),
    ],
    [/the most even/, () => pageOf(viewsContent([alone])), () => pageOf(viewsContent([several]))],
    [/the most even/, () => pageOf(viewsContent([even])), () => pageOf(viewsContent([several]))],
    [/equal digests/, () => page(cut), () => page(demo)],
    [/Both backends run the same seeds/, () => page(cut), () => page(demo)],
    [/an extra trial, which is traced/, () => page(cut), () => page(demo)],
    [/interval of a mean is Student/, () => page(once), () => page(demo)],
    [/Results, best first/, () => page(suite), () => page(demo)],
    [
      /between [\d.]+ \(cut-6\)/,
      () => page(suite),
      () => page(suite.filter(({ scenario }) => scenario.name.startsWith("cut"))),
    ],
    [
      /name="push" time="[\d.]+"\/>/,
      () => junit([withGoal("undecided")]),
      () => junit([withGoal("met")]),
    ],
  ])("%s", (claim, without, withEvidence) => {
    expect(without()).not.toMatch(claim);
    expect(withEvidence()).toMatch(claim);
  });
});
