/** A kernel whose results change: the outcome of the round, and how the reports show it beside the time. */
import { expect, it } from "vitest";
import { outcomeRows } from "../../../src/harness/measures/runs/changed-kernel.js";
import { applyAccept } from "../../../src/records/timing/accept.js";
import { parseTimingRecord, renderTimingRecord } from "../../../src/records/timing/record.js";
import { renderTimingComment } from "../../../src/report/documents/timing/comment.js";
import { pairedContent } from "../../../src/report/documents/timing/document.js";
import { outcomeTable } from "../../../src/report/documents/timing/outcome.js";
import { measuredRows } from "../../../src/report/documents/timing/rows.js";
import { wholeText } from "../../../src/report/table.js";
import { randomRecord } from "../../cli/measured.js";

type Metrics = Record<string, number>;

/** The rows for two command lines that print these measures for seed 1, and twice as much for seed 2. */
function rowsFor(base: Metrics, head: Metrics) {
  return outcomeRows("base", "head", (cliPath) => {
    const measures = Object.entries(cliPath.startsWith("base") ? base : head);
    const trials = [1, 2].map((seed) => ({
      rounds: 20,
      metrics: Object.fromEntries(measures.map(([name, value]) => [name, seed * value])),
    }));
    return Promise.resolve(JSON.stringify({ arms: [{ trials }] }));
  });
}

const OLD = { falsePositiveShare: 0.01, bytesPerNode: 1000 };
const NEW = { falsePositiveRate: 0.04, falsePositiveShare: 0.02, bytesPerNode: 1100 };

it("compares the means and the ratios of the seeds, by a measure that both sides have", async () => {
  const rows = await rowsFor(OLD, NEW);
  expect(
    rows.map(({ metric, exact, verdict }) => [metric, exact, Math.exp(verdict.delta!).toFixed(2)]),
  ).toEqual([
    ["falsePositiveShare", { base: 0.015, head: 0.03 }, "2.00"],
    ["rounds", { base: 20, head: 20 }, "1.00"],
    ["bytesPerNode", { base: 1500, head: 1650 }, "1.10"],
  ]);
  expect((await rowsFor(NEW, NEW))[0]!.metric).toBe("falsePositiveRate");
});

it("times each kernel in turns, without the first trials of a process", async () => {
  const order: string[] = [];
  const rows = await outcomeRows("base", "head", (cliPath) => {
    order.push(cliPath[0]!);
    const warmMs = cliPath.startsWith("base") ? 2 : 3;
    const trials = [99, 9, warmMs, warmMs, warmMs].map((dedup) => ({
      rounds: 20,
      metrics: OLD,
      kernelMs: { dedup },
    }));
    return Promise.resolve(JSON.stringify({ arms: [{ trials }] }));
  });
  expect(order.join("")).toBe("bhhb".repeat(3));
  const record = { header: randomRecord([]).header, rows };
  expect(
    outcomeTable(measuredRows([record]))
      .rows[0]!.slice(0, 4)
      .map(wholeText)
      .join("|"),
  ).toMatch(/^dedup per round\|100.µs\|150.µs\|\+50/);
});

it("gives no ratio for a side without false positives", async () => {
  const [row] = await rowsFor(OLD, { ...OLD, falsePositiveShare: 0 });
  expect(row).toMatchObject({
    exact: { head: 0 },
    verdict: { state: "behaviour-changed", delta: null },
  });
});

it("shows time and outcome in one table, and fails in every format unless accepted", async () => {
  const timed = randomRecord([{ id: "bloom/a/wasm", percent: -20 }]);
  const rows = [
    ...timed.rows.map((row) =>
      row.scope === "canary" ? row : { ...row, hasOtherResults: true as const },
    ),
    ...(await rowsFor(OLD, NEW)),
  ];
  const record = parseTimingRecord(
    "f",
    renderTimingRecord({ header: { ...timed.header, rows: rows.length }, rows }),
  );
  const changes = outcomeTable(measuredRows([record])).rows.map((cells) => [cells[0], cells[3]]);
  expect(changes).toEqual([
    ["bloom/a/wasm", expect.stringMatching(/^−(19|20)/)],
    ["false positives", expect.stringMatching(/^\+100\s%/)],
    ["rounds", expect.stringMatching(/^0/)],
    ["bytes per node", expect.stringMatching(/^\+10\s%/)],
  ]);
  expect(renderTimingComment([record])).toMatch(/### ✗ Results[^]*\| false positives \|/);

  const entry = {
    benchmark: "bloom",
    results: "changed",
    commits: { from: "a" },
    reason: "r",
    owner: "o",
    expires: "",
  } as const;
  const accepted = await applyAccept([entry], record.rows, "a", () => Promise.resolve(true));
  const endings = [{}, { accepted }].map((options) => {
    const content = pairedContent([record], options);
    return [content.state, content.cases().some(({ outcome }) => outcome === "error")];
  });
  expect(endings).toEqual([
    ["wrong", true],
    ["fine", false],
  ]);
});

it("a page does not look passed when --require-all fails the run", () => {
  const { header, rows } = randomRecord([
    { id: "a/ts", percent: 0 },
    { id: "b/ts", percent: 0 },
  ]);
  const record = { header, rows: rows.with(-1, { ...rows.at(-1)!, status: "missing-head" }) };
  const { state, facts } = pairedContent([record], { requireAll: true });
  expect({ state, facts }).toEqual({ state: "missed", facts: [] });
});

it("gives both sides the same seeds, and each round new ones", async () => {
  const seeds = { base: [] as number[], head: [] as number[] };
  await outcomeRows("base", "head", (cliPath, args) => {
    seeds[cliPath.startsWith("base") ? "base" : "head"].push(
      Number(args[args.indexOf("--seed") + 1]),
    );
    return Promise.resolve(JSON.stringify({ arms: [{ trials: [{ rounds: 20, metrics: OLD }] }] }));
  });
  expect(seeds).toEqual({ base: [1, 6, 11, 16, 21, 26], head: [1, 6, 11, 16, 21, 26] });
});
