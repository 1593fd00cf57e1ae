import { expect, it } from "vitest";
import type { EngineRow, WasmRecord } from "../../../records/wasm/record.js";
import { tablesOf } from "../../content.js";
import { enginesContent } from "./engines.js";

const SIZES = [10, 1000];

/** Each ratio has an interval of 10 % around it. */
function row(label: string, ratios: readonly number[], more: Partial<EngineRow> = {}): EngineRow {
  const points = ratios.map((ratio, at): EngineRow["points"][number] => ({
    size: SIZES[at]!,
    wasm: { ns: [1], median: 1, ci95: [null, null] },
    ts: { ns: [ratio], median: ratio, ci95: [null, null] },
    tsOverWasm: { ratio, ci95: [ratio / 1.1, ratio * 1.1] },
  }));
  return { engine: "node", version: "1", label, status: "timed", inputs: 64, points, ...more };
}

function contentBesideNode(...others: EngineRow[]) {
  const engines = [
    { name: "f", unit: "keys", sizes: SIZES, rows: [row("Node", [0.5, 2]), ...others] },
  ];
  return enginesContent([{ status: "complete", rounds: 3, engines } as WasmRecord], undefined);
}

it.each([
  ["The engines agree: WASM is 2.0 to 3.0 times as fast at 1,000 keys.", row("Bun", [0.5, 3])],
  ["The engines agree: WASM is faster at 1,000 keys.", row("Bun", [0.5, 70], { caveat: "BigInt" })],
  [
    "The engines disagree at 1,000 keys: WASM is faster in Node, TypeScript in Bun.",
    row("Bun", [0.5, 0.8]),
  ],
  [
    "The engines disagree at 10 keys: WASM is faster in Bun, TypeScript in Node.",
    row("Bun", [2, 2]),
  ],
  ["WASM is faster at 1,000 keys in Node; undecided in Bun.", row("Bun", [0.5, 0.95])],
  ["In Node, WASM is 2.0 times as fast at 1,000 keys.", row("Bun", [], { status: "failed" })],
  ["WASM and TypeScript give different results in Bun.", row("Bun", [], { status: "differs" })],
])("answers: %s", (answer, bun) => {
  expect(contentBesideNode(bun).answer).toBe(answer);
});

it("shows break-even sizes, and marks each ratio that needs care", () => {
  const { sections, notes } = contentBesideNode(
    row("Bun", [1, 3], { caveat: "BigInt" }),
    row("Chromium", [2]),
    row("Firefox", [], { status: "skipped", reason: "it needs node:fs" }),
  );
  expect(tablesOf(sections)[0]![1].rows).toEqual([
    ["Node", "0.5×", "2×", "WASM from about 100"],
    ["Bun", "1×?*", "3×*", "WASM from 1,000 or less"],
    ["Chromium", "2×", "unsettled", "undecided"],
    ["Firefox", "–", "–", "skipped"],
  ]);
  expect(notes).toEqual(["f was skipped in Firefox: it needs node:fs."]);
});
