/** All that the page and the terminal show for benches: variants that are timed, wrong or missing, and many rows. */
import { expect, it } from "vitest";
import { briefLines, contentLines } from "../../../../test/content-lines.js";
import { timedVariants } from "../../../records/bench/variant.js";
import { CHART_ROWS_MAX, type LinesModel } from "../../chart.js";
import { benchContent } from "./document.js";
import type { BenchVariant, BenchRecord, BenchRow } from "../../../records/bench/record.js";
import { terminalText } from "../../../../test/terminal.js";

function timed(
  name: string,
  ns: number,
  ci95: [number, number] | [null, null] = [ns / 11, ns / 8],
): BenchVariant {
  const summary = { p50: ns, min: ns - 1, max: ns + 2 };
  const overWasm = name === "wasm" ? null : { ratio: ns / 10, ci95 };
  return {
    name,
    status: "timed",
    note: null,
    digest: "d",
    nsPerOperation: [ns - 1, ns + 2],
    summary,
    overWasm,
  };
}

function untimed(name: string, status: BenchVariant["status"]): BenchVariant {
  return {
    name,
    status,
    note: `it is ${status}`,
    digest: null,
    nsPerOperation: [],
    summary: null,
    overWasm: null,
  };
}

function row(id: string, size: number, variants: BenchVariant[], headline = false): BenchRow {
  return {
    id,
    title: `Title of ${id}`,
    scope: "call",
    operation: "key",
    size,
    headline,
    operations: 1,
    workingSetBytes: 3 * size,
    processes: 2,
    arms: variants,
  };
}

function recordOf(rows: BenchRow[], more: Partial<BenchRecord> = {}): BenchRecord {
  const head = {
    id: "a",
    createdAt: "2026",
    status: "complete",
    command: "hearsay bench",
    rounds: 2,
    blockMs: 15,
  };
  return { ...head, rows, reconciliation: [], ...more } as BenchRecord;
}

const wasm = timed("wasm", 10);

it("benches of several sizes, variants and methods", () => {
  const rows = [
    row("a/x", 10, [wasm, timed("ts", 12), timed("c", 3), untimed("lost", "missing")]),
    row("a/x", 100, [wasm, timed("ts", 30, [1, 100]), timed("slow", 90), timed("fast", 40)], true),
    row("a/x", 1000, [timed("wasm", 20), timed("ts", 15), untimed("c", "missing")]),
    row("a/y", 10, [wasm, timed("ts", 50)]),
    row("a/y", 2000, [wasm, timed("ts", 20, [1.01, 102]), timed("c", 7, [null, null])]),
    row("b/z", 5, [untimed("wasm", "wrong"), untimed("ts", "wrong")]),
    row("b/z", 6, [untimed("wasm", "wrong"), untimed("ts", "missing")]),
    row("c/z", 5, [wasm, timed("ts", 5)]),
    row("c/z", 7, [wasm, { ...timed("ts", 5), overWasm: null }]),
  ];
  const costs = [
    ["tree", 0, 8],
    ["tree", 1, 90],
    ["tree", 50, 4000],
    ["list", 1, 700],
    ["list", 50, 900],
    ["free", 2, 0],
    ["tiny", 3, 1],
  ] as const;
  const reconciliation = costs.map(([method, differences, bytes]) => ({
    method,
    differences,
    bytes,
    items: 1000,
    roundTrips: 1.5,
  }));
  const record = recordOf(rows, { reconciliation });
  expect(contentLines(benchContent([record]))).toMatchSnapshot();
  expect(terminalText(benchContent([record]))).toMatchSnapshot();
});

it("draws the samples' density with a peak for each mode", () => {
  const ns = Array.from({ length: 1000 }, (_, at) => (at % 5 === 0 ? 40 : 10) * (1 + at / 2e4));
  const samples = { ns, operations: 1 };
  const variants = timedVariants([
    { name: "wasm", digest: null, ns: [10], isSettled: true, samples },
  ]);
  const { model } = benchContent([recordOf([row("a/x", 1, variants)])]).chart!;
  const { points } = (model as LinesModel).series[0]!;
  const peaks = points.filter(
    ([, height], at) => height > Math.max(0.01, points[at - 1]?.[1] ?? 1, points[at + 1]?.[1] ?? 1),
  );
  expect(peaks.map(([time]) => Math.round(time))).toEqual([10, 41]);
  // A fifth of the samples are slow.
  expect(peaks[1]![1]).toBeCloseTo(0.25, 1);
});

it("few, many and repeated rows", () => {
  const many = (count: number) =>
    Array.from({ length: count }, (_, at) =>
      row(`m/${at}`, 1, [wasm, timed("ts", 2 + at), timed("c", 5)]),
    );
  const alone = row("a/x", 1, [wasm, untimed("ts", "missing")]);
  const cases = [
    [],
    [recordOf([alone], { status: "partial" }), recordOf([])],
    [
      recordOf([alone, ...many(1)]),
      recordOf([row("m/0", 1, [wasm, timed("ts", 40)])], { id: "b" }),
    ],
    [recordOf(many(CHART_ROWS_MAX))],
    [recordOf([...many(CHART_ROWS_MAX), alone])],
  ];
  expect(briefLines(cases.map((records) => benchContent(records)))).toMatchSnapshot();
  expect(terminalText(benchContent([recordOf([alone])]))).not.toContain("chance");
});
