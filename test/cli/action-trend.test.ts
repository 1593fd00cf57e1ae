/** `hearsay report data.js`: the trend of github-action-benchmark's history. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import type { Trend } from "../../src/report/documents/history/trend.js";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";

const commit = (at: number): string => `${at}a`.padEnd(40, "f");

/** Twenty runs. From the twelfth on, `benchesOf` is told that the code takes twice as long. */
function dataJs(
  benchesOf: (factor: number, at: number) => object[],
  idOf = commit,
  more = (_at: number): object => ({}),
): string {
  const runs = Array.from({ length: 20 }, (_, at) => ({
    commit: {
      id: idOf(at),
      message: `<b>${at}</b>\nbody`,
      timestamp: `2025-03-${10 + at}T10:00:00Z`,
    },
    date: Date.UTC(2026, 0, at),
    benches: benchesOf((at < 12 ? 1 : 2) * (1 + ((at * 0.618) % 1) / 100), at),
    ...more(at),
  }));
  const data = { repoUrl: "https://git.example/o/r", entries: { Benchmark: runs } };
  return `window.BENCHMARK_DATA = ${JSON.stringify(data, null, 2)}`;
}

async function report(text: string, ...flags: string[]) {
  const cwd = emptyFolder();
  writeFileSync(join(cwd, "data.js"), text);
  return { cwd, ...(await hearsayHere(["report", "data.js", ...flags], cwd)) };
}

it.each<[string, (factor: number, at: number) => object, number]>([
  ["ops/sec", (factor) => ({ unit: "ops/sec", value: 1000 / factor }), 1e6],
  ["iter/sec", (factor) => ({ unit: "iter/sec", value: 1000 / factor }), 1e6],
  ["QPS", (factor) => ({ unit: "QPS", value: 1000 / factor }), 1e6],
  ["ns/iter", (factor) => ({ unit: "ns/iter", value: 50 * factor }), 50],
  ["Go's units", (factor) => ({ unit: "ns/op\t 0 B/op", value: 50 * factor }), 50],
  ["median ms", (factor) => ({ unit: "median ms", value: factor }), 1e6],
  ["ms (p95)", (factor) => ({ unit: "ms (p95)", value: factor }), 1e6],
  ["seconds as text", (factor) => ({ unit: "seconds", value: String(factor) }), 1e9],
  [
    "changing units",
    (factor, at) => (at % 2 ? { unit: "ms", value: factor } : { unit: "us", value: 1e3 * factor }),
    1e6,
  ],
])("finds a slowdown in %s", async (_, bench, ns) => {
  const text = dataJs((factor, at) => [{ name: "parse", ...bench(factor, at) }]);
  const { series } = JSON.parse((await report(text, "--json")).stdout) as Trend;
  expect(series).toMatchObject([
    {
      scale: { atZero: ns },
      breaks: [{ firstBad: commit(12), size: expect.closeTo(0.69, 1) as number }],
    },
  ]);
});

it.each([
  [
    "a benchmark is added before its namesakes",
    dataJs((_, at) =>
      (at < 12 ? [1, 9] : [5, 1, 9]).map((value) => ({ name: "", unit: "ms", value })),
    ),
  ],
  [
    "the last commit runs again on a slower machine",
    dataJs(
      (value) => [{ name: "parse", unit: "ms", value }],
      (at) => commit(Math.min(at, 10)),
    ),
  ],
])("finds no step if %s", async (_, text) => {
  const { series } = JSON.parse((await report(text, "--json")).stdout) as Trend;
  expect(series).not.toHaveLength(0);
  expect(series.flatMap(({ breaks }) => breaks)).toEqual([]);
});

it.each([
  ["customSmallerIsBetter", "MB/s", 1, /^a \(MB\/s\) is [\d.]+ % worse/],
  ["customBiggerIsBetter", "kB", -1, /^a \(1\/kB\) is [\d.]+ % worse/],
  ["customBiggerIsBetter", "s", 1, /^a \(1\/s\) is [\d.]+ % better/],
  ["customBiggerIsBetter", "ops/s", -1, /^a takes [\d.]+ % more time/],
  ["customSmallerIsBetter", "ms", 1, /^a takes [\d.]+ % more time/],
  // The action calls all results of JMH smaller-is-better, also a throughput.
  ["jmh", "ops/s", -1, /^a takes [\d.]+ % more time/],
])("follows the direction of %s for %s", async (tool, unit, power, answer) => {
  const benchesOf = (factor: number) => [{ name: "a", unit, value: 100 * factor ** power }];
  expect((await report(dataJs(benchesOf, commit, () => ({ tool })))).stdout).toMatch(answer);
});

it("orders by commit, and shows a Go result with several metrics once", async () => {
  const benchesOf = (factor: number) => [
    { name: "BenchmarkA", unit: "ns/op\t 64 B/op", value: 100 * factor },
    { name: "BenchmarkA - ns/op", unit: "ns/op", value: 100 * factor },
    { name: "BenchmarkA - B/op", unit: "B/op", value: 64 },
  ];
  const text = dataJs(benchesOf, commit, (at) => (at < 5 ? { date: Date.UTC(2026, 5, at) } : {}));
  const { series } = JSON.parse((await report(text, "--json")).stdout) as Trend;
  expect(series.map(({ row, breaks }) => [row, breaks.length]).toSorted()).toEqual([
    ["BenchmarkA - B/op (size)", 0],
    ["BenchmarkA", 1],
  ]);
});

it.each([
  ["the last two runs", (at: number) => at > 17],
  ["the last four runs", (at: number) => at > 15],
])("leads with a confirmed slowdown if %s had a fast machine", async (_, isFast) => {
  const text = dataJs((factor, at) =>
    ["find", "insert", "scan", "count"].map((name) => ({
      name,
      unit: "ms",
      value:
        (factor * (name === "find" && at >= 8 ? 1.3 : 1)) /
        (at < 12 ? 1 : 2) /
        (isFast(at) ? 2 : 1),
    })),
  );
  const words = (await report(text)).stdout.replaceAll(/\s+/g, " ");
  expect(words).toMatch(/^find takes (29|30)\S* % more time since .*7afffff\.\.8afffff/);
  expect(
    words.match(/all 4 benchmarks moved together, by −(49|50)|Unconfirmed: \w+ takes/gi),
  ).toEqual([expect.stringContaining("together")]);
});

it("shows no change for a flat series whose first run was fast", async () => {
  const text = dataJs((_, at) => [{ name: "parse", unit: "ms", value: 9 + (at % 3) }]);
  expect((await report(text, "--md")).stdout).toMatch(/^\| parse \| 0 % \|/m);
});

it("writes a page that says what the times are, and what it has left out", async () => {
  const text = dataJs((factor) => [
    { name: "parse", unit: "ms", value: factor },
    { name: "quality", unit: "points", value: 1 / factor },
  ]);
  const { cwd, stdout } = await report(text);
  expect(stdout).toMatch(/^parse takes .* more time since .*12affff \(2025-03-22\)/s);
  expect(stdout).toMatch(/unpaired.*Left out .*points/s);
  const page = readFileSync(join(cwd, "reports/report.html"), "utf8");
  expect(page).toContain(`href="https://git.example/o/r/commit/${commit(12)}"`);
  expect(page).not.toMatch(/<b>12|hearsay bisect/);
});

it.each([
  ["code", "window.BENCHMARK_DATA = (() => process.exit(9))()"],
  ["code after the data", `${dataJs(() => [])}; process.exit(9)`],
  ["no times", dataJs(() => [])],
])("refuses a file with %s in one line", async (_, text) => {
  expect(await report(text)).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/^.*\n$/) as string,
  });
});
