/** The intervals of `hearsay bench`, for simulated processes that differ by a known amount. */
import { expect, it } from "vitest";
import { rowOf, type ProcessResult } from "../../bench/kernels/row.js";
import { uniform } from "../../src/harness/verdicts/random.js";
import {
  benchRowSchema,
  type BenchRecord,
  type BenchRow,
  type StoredBench,
} from "../../src/records/bench/record.js";
import { untimedVariant } from "../../src/records/bench/variant.js";
import { upgradeBench } from "../../src/records/upgrade/bench.js";
import { benchContent } from "../../src/report/documents/bench/document.js";
import { terminalText } from "../terminal.js";

const HEAD = {
  id: "a/x",
  title: "",
  scope: "call",
  operation: "key",
  size: 1,
  headline: true,
  operations: 1,
  workingSetBytes: 1,
} as const;

/** Within the process, the machine's speed halves, and the ratio hardly varies. */
function processWith(ratio: number, isSettled = true): ProcessResult {
  const samples = { ns: [1, 2], operations: 1 };
  const times = [
    { name: "wasm", digest: null, ns: [10, 20], isSettled: true, samples },
    {
      name: "ts",
      digest: null,
      ns: [10 * ratio * 1.001, (20 * ratio) / 1.001],
      isSettled,
      samples,
    },
  ];
  return { row: HEAD, busyShare: 0, times, rejected: [] };
}

const rowWith = (...ratios: number[]): BenchRow => rowOf(ratios.map((each) => processWith(each)));
const ratioIn = ({ arms }: BenchRow) => arms[1]!.overWasm;

function reportOf(...rows: StoredBench["rows"]): string {
  const named = rows.map((row, at) => ({ ...row, id: `a/${at}` }));
  const head = { id: "a", createdAt: "2026", status: "complete", command: "hearsay bench" };
  const record = { ...head, rounds: 6, blockMs: 1, rows: named, reconciliation: [] };
  return terminalText(benchContent([upgradeBench(record as unknown as StoredBench)])).replace(
    /\s+/g,
    " ",
  );
}

it("gives Student's interval over the processes", () => {
  const row = rowWith(...[-0.1, 0, 0.1].map((log) => 5 * Math.exp(log)));
  expect(benchRowSchema.parse(row).processes).toBe(3);
  expect(row.arms[1]!.samples!.count).toBe(6);
  // The 97.5 % quantile of t with 2 degrees of freedom is 4.3027.
  const reach = (4.3027 * 0.1) / Math.sqrt(3);
  expect(ratioIn(row)).toEqual({
    ratio: expect.closeTo(5, 6) as number,
    ci95: [-reach, reach].map((end) => expect.closeTo(5 * Math.exp(end), 3) as number),
  });
});

it("covers the true ratio in 95 % of the runs, when processes differ by 7 %", () => {
  const random = uniform(1);
  const normal = () => Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random());
  const held = Array.from({ length: 1000 }, () =>
    ratioIn(rowWith(...Array.from({ length: 6 }, () => 5 * Math.exp(0.07 * normal())))),
  ).filter((found) => found!.ci95[0]! < 5 && 5 < found!.ci95[1]!);
  expect(held.length).toBeGreaterThan(930);
  expect(held.length).toBeLessThan(970);
});

it("leaves out a process that did not settle, and gives no ratio if most did not", () => {
  const cold = processWith(50, false);
  expect(ratioIn(rowOf([processWith(5), cold, processWith(5)]))!.ratio).toBeCloseTo(5);
  expect(ratioIn(rowOf([processWith(5), cold, cold]))).toBeNull();
});

it("does not time a variant that was wrong in one process", () => {
  const good = processWith(5);
  const rejected = [untimedVariant("ts", "wrong", "differs", null)];
  const { arms } = rowOf([good, { ...good, times: good.times.slice(0, 1), rejected }, good]);
  expect(arms.map(({ status }) => status)).toEqual(["timed", "wrong"]);
});

it("says that a figure rests on one process, and never calls it clear", () => {
  const { processes: _, ...old } = rowWith(5, 5.01, 5.02);
  for (const row of [rowWith(5), old]) {
    const report = reportOf(row, row);
    expect(report).toMatch(/one process/);
    expect(report).toMatch(/clear result 0 of 2/);
  }
});

it("gives the rounds that an interrupted run has, and not those that it planned", () => {
  const rows = [rowWith(5, 5.1), { ...rowWith(5), id: "a/y" }];
  const head = { id: "a", createdAt: "2026", status: "partial", command: "hearsay bench" };
  const record = { ...head, rounds: 6, blockMs: 1, rows, reconciliation: [] };
  const content = benchContent([record as unknown as BenchRecord]);
  expect(content.status).toContain("Interrupted after 1 to 2 rounds of 6.");
  expect(JSON.stringify(content.sections)).toContain("In each of 1 to 2 rounds");
  expect(content.notes.join()).not.toContain("--rounds");
});

it("shows and describes the newest record of a benchmark, in any order of files", () => {
  const head = { id: "a", command: "hearsay bench", rounds: 3, blockMs: 1, reconciliation: [] };
  const records = [
    { ...head, createdAt: "2026-01-01", status: "partial", rows: [rowWith(9)] },
    { ...head, createdAt: "2026-01-02", status: "complete", rows: [rowWith(5, 5.1, 5.2)] },
  ] as unknown as BenchRecord[];
  for (const order of [records, records.toReversed()]) {
    const { answer, state, notes } = benchContent(order);
    expect(answer).toContain("5.1 times");
    expect([state, notes]).toEqual(["fine", [expect.stringContaining("the newest is shown")]]);
  }
});

it("counts as clear exactly the ratios that it does not mark with ?", () => {
  const report = reportOf(rowWith(5, 5.1, 5.2), rowWith(4, 5, 6), rowWith(0.9, 1, 1.1));
  expect(report).toMatch(/clear result 2 of 3/);
  expect(report.match(/~?[\d.]+×\??(?= a\/| These are)/g)).toEqual(["5.1×", "~4.93×", "0.997×?"]);
});
