/** Whole texts of import, export and of comparisons of stored times. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { renderBencher } from "../../src/report/documents/foreign/exchange.js";
import { isForeign } from "../../src/cli/import/files.js";
import { renderTimingRecord, type TimingRow } from "../../src/records/timing/record.js";
import { rowOf } from "../gate/random-rows.js";
import { hearsayHere } from "./in-process.js";
import { randomRecord, withMessages } from "./measured.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-exchange-"));
afterAll(() => rmSync(folder, { recursive: true }));
const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);

async function ran(...lines: string[]): Promise<string> {
  const texts = [];
  for (const line of lines) {
    const { code, stdout, stderr } = await hearsayHere(line.split(" "), folder);
    const text = `${stderr}${stdout}`.replace(/(\.\d{6})\d+/g, "$1");
    texts.push(
      `$ ${line}\n${/^[[{]/.test(stdout) ? `${text.replace(/\n +/g, " ").trimEnd()}\n` : text}exit ${code}`,
    );
  }
  return texts.join("\n\n");
}

function measured(rows: readonly TimingRow[]) {
  const { header } = randomRecord([]);
  return withMessages({ header: { ...header, rows: rows.length }, rows }, "p", [4, 5]);
}

it("results of other tools are imported and compared", async () => {
  const results = (times: Record<string, number[]>) =>
    JSON.stringify({
      results: Object.entries(times).map(([command, each]) => ({
        command,
        times: each.map((ms) => ms / 1000),
      })),
    });
  write("a.json", results({ both: [100, 100.1, 100.2], once: [5], old: [1] }));
  write("b.json", results({ both: [103, 103.1, 103.2], once: [4], new: [2] }));
  write("c.json", results({ once: [4] }));
  write("d.json", results({ other: [4] }));
  const compared = [
    "a.json b.json",
    "a.json b.json --floor 4 --require-all",
    "c.json c.json --json --require-all",
    "c.json a.json --quiet --strict",
    "c.json d.json",
  ];
  const imported = [
    "c.json",
    "a.json c.json -o all.json",
    "c.json -o one.json --quiet",
    "c.json -o .",
  ];
  expect(
    await ran(
      ...compared.map((each) => `compare ${each}`),
      ...imported.map((each) => `import ${each}`),
    ),
  ).toMatchSnapshot();
  expect(readFileSync(join(folder, "all.json"), "utf8")).toMatch(/^\[\n {\n {2}"schema"/);
});

it("times of the head are exported, and compared with other records", async () => {
  const distribution = { change: 0.5, noise: 0.1, drift: 0.3 };
  const rows = [
    rowOf("many", 21, { ...distribution, confirms: 2 }),
    rowOf("one", 1, distribution),
    { ...rowOf("one", 2, distribution), metric: "heap", unit: "bytes" },
    rowOf("none", 0),
  ];
  write("m.jsonl", renderTimingRecord(measured(rows)));
  write("n.jsonl", renderTimingRecord(measured([rowOf("one", 2)])));
  write("exact.jsonl", renderTimingRecord(measured([])));
  const bench = JSON.parse(
    readFileSync(join(import.meta.dirname, "../promises/stored/bench-1.json"), "utf8"),
  ) as { rows: { id: string; arms: object[] }[] };
  const [row] = bench.rows;
  const variants = [[3], [], [2, 4]].map((nsPerOperation, at) => ({
    ...row!.arms[0],
    name: `arm${at}`,
    nsPerOperation,
  }));
  write(
    "bench.json",
    JSON.stringify({
      ...bench,
      rows: ["a", "b", "b"].map((id, at) => ({ ...row, id, arms: variants, size: at + 1 })),
    }),
  );
  const exported = [
    "m.jsonl --bencher",
    "m.jsonl --github-action-benchmark --quiet",
    "n.jsonl --bencher -o out.json",
    "m.jsonl --bencher -o out.json --quiet",
    "m.jsonl --bencher -o .",
  ];
  const compared = ["n.jsonl m.jsonl", "bench.json bench.json", "exact.jsonl m.jsonl"];
  expect(
    await ran(
      ...exported.map((each) => `export ${each}`),
      ...compared.map((each) => `compare ${each}`),
    ),
  ).toMatchSnapshot();
});

it("Bencher accepts names of 1024 and measures of 64 characters", () => {
  const exported = (id: number, metric: number) => () =>
    renderBencher(measured([{ ...rowOf("a", 1), id: "i".repeat(id), metric: "m".repeat(metric) }]));
  expect(exported(1024, 64)().text).toMatch(/^{\n {2}"i/);
  expect(exported(1025, 64)).toThrow("got 1025 and 64");
  expect(exported(1024, 65)).toThrow("got 1024 and 65");
});

it("a folder is a result when it has files of Criterion.rs outside of packages and old runs", () => {
  const folders = ["a/new", "a/base", "node_modules/new"].map((place) => {
    const top = mkdtempSync(join(folder, "criterion-"));
    mkdirSync(join(top, place), { recursive: true });
    writeFileSync(join(top, place, "benchmark.json"), "");
    return top;
  });
  expect(folders.map(isForeign)).toEqual([true, false, false]);
});
