/**
 * Results of other tools, in test/foreign: each written by the tool itself (google benchmark 1.7.1,
 * hyperfine, pytest-benchmark 5.2.3, vitest 3.2.4 and 5.1.1, tinybench 6.2.3), except for
 * Criterion.rs, whose files follow its book and the files of version 0.5, and for the minimal files
 * in the forms of other versions. Known figures are read off the files.
 */
import { Console } from "node:console";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Writable } from "node:stream";
import { Bench } from "tinybench";
import { describe, expect, it } from "vitest";
import { loadForeign } from "../../src/cli/import/files.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { InputError } from "../../src/shared/errors.js";
import { renderTimingRecord } from "../../src/records/timing/record.js";
import { readForeign } from "../../src/records/foreign/read.js";
import { textOf } from "../../src/shared/text/decode.js";
import { compareForeign } from "../../src/harness/verdicts/foreign-verdicts.js";
import { renderBencher, renderGithubAction } from "../../src/report/documents/foreign/exchange.js";
import { emptyFolder } from "./hearsay.js";
import { hearsayHere } from "./in-process.js";
import { randomRecord, randomText } from "./measured.js";
import { stripVTControlCharacters } from "node:util";

const FOLDER = join(packageRoot, "test", "foreign");
const sample = (name: string): string => join(FOLDER, name);
const json = (name: string): unknown => JSON.parse(readFileSync(sample(name), "utf8"));

interface Known {
  readonly file: string;
  readonly tool: string;
  readonly ids: readonly string[];
  /**
   * For the first bench: the stored samples (0 if the file has only figures), their original
   * number, and the file's mean.
   */
  readonly samples: number;
  readonly count: number;
  readonly meanNs: number;
}

/** Mean by Google Benchmark's own aggregate, hyperfine's and pytest-benchmark's own mean, and so on. */
function known(): Known[] {
  const google = json("google.json") as { benchmarks: { name: string; real_time: number }[] };
  const fine = json("hyperfine.json") as { results: { mean: number }[] };
  const pytest = json("pytest.json") as { benchmarks: { stats: { mean: number } }[] };
  const old = json("vitest-3.json") as {
    files: { groups: { benchmarks: { mean: number; sampleCount: number }[] }[] }[];
  };
  const now = json("vitest-5.json") as {
    testResults: { assertionResults: { benchmarks: { tasks: { latency: Latency }[] }[] }[] }[];
  };
  const tiny = json("tinybench.json") as { result: { latency: Latency } }[];
  const { latency } = now.testResults[0]!.assertionResults[0]!.benchmarks[0]!.tasks[0]!;
  const before = old.files[0]!.groups[0]!.benchmarks[0]!;
  const mean = google.benchmarks.find(({ name }) => name === "BM_StringCreation_mean")!.real_time;
  return [
    {
      file: "google.json",
      tool: "Google Benchmark",
      samples: 5,
      count: 5,
      meanNs: mean,
      ids: ["BM_StringCreation", "BM_Copy/64", "BM_Copy/4096"],
    },
    {
      file: "hyperfine.json",
      tool: "hyperfine",
      ids: ["true", "sleep 0.01"],
      samples: 8,
      count: 8,
      meanNs: fine.results[0]!.mean * 1e9,
    },
    {
      file: "pytest.json",
      tool: "pytest-benchmark",
      samples: 8,
      count: 8,
      ids: ["test_sum.py::test_sum[100]", "test_sum.py::test_sum[1000]"],
      meanNs: pytest.benchmarks[0]!.stats.mean * 1e9,
    },
    {
      file: "vitest-3.json",
      tool: "vitest",
      samples: 0,
      count: before.sampleCount,
      ids: ["sum.bench.js > sums > loop 100", "sum.bench.js > sums > loop 1000"],
      meanNs: before.mean * 1e6,
    },
    {
      file: "vitest-5.json",
      tool: "vitest",
      ids: ["loops > loop 100", "loops > loop 1000"],
      samples: 0,
      count: latency.samplesCount,
      meanNs: latency.mean * 1e6,
    },
    {
      file: "tinybench.json",
      tool: "tinybench",
      ids: ["loop 100", "loop 1000"],
      samples: 0,
      count: tiny[0]!.result.latency.samplesCount,
      meanNs: tiny[0]!.result.latency.mean * 1e6,
    },
    {
      file: "node-bench.jsonl",
      tool: "node:bench",
      ids: [
        "other.bench.js > same",
        "sums > loop size=100",
        "sums > loop size=1000",
        "sum.bench.js > same",
      ],
      samples: 2,
      count: 2,
      meanNs: 7000,
    },
    {
      file: "criterion",
      tool: "Criterion.rs",
      samples: 10,
      count: 10,
      meanNs: 50,
      ids: ["sums/wrapping/100", "sums/wrapping/1000"],
    },
    {
      file: "criterion-messages.jsonl",
      tool: "Criterion.rs",
      ids: ["norm"],
      samples: 5,
      count: 5,
      meanNs: 4140,
    },
  ];
}

interface Latency {
  readonly mean: number;
  readonly samplesCount: number;
}

describe("reading", () => {
  it.each(known())("$file", ({ file, tool, ids, samples, count, meanNs }) => {
    const run = loadForeign(sample(file));
    expect(run).toMatchObject({ tool, quality: "low: order lost" });
    expect(run.benches.map(({ id }) => id)).toEqual(ids);
    const [first] = run.benches;
    expect({ samples: first!.samplesNs.length, count: first!.count }).toEqual({ samples, count });
    // Criterion's own estimate is a regression through all samples. It is near the mean of ratios,
    // but not equal.
    expect(first!.meanNs / meanNs).toBeCloseTo(1, tool === "Criterion.rs" ? 2 : 9);
    // Imported, and read again from our own record of it.
    expect(readForeign(run.source, JSON.stringify(run))).toEqual(run);
  });

  it("names the benchmarks of node:bench without a result, and refuses a run that did not end", () => {
    const text = readFileSync(sample("node-bench.jsonl"), "utf8");
    const notes: string[] = [];
    const run = readForeign("n", `\n> bench\n> node --bench\n\n${text}`, (line) =>
      notes.push(line),
    );
    expect(run.benches[1]!.samplesNs).toEqual([120.82, 117.82, 138.26]);
    expect(notes).toEqual([expect.stringContaining("sums > skipped, sums > throws")]);
    const cut = text.slice(0, text.indexOf('{"type":"bench:summary"'));
    expect(() => readForeign("n", cut)).toThrow("did not end");
  });

  it("tells Vitest's tasks of one name apart by their file and their comparison", () => {
    const text = readFileSync(sample("vitest-5-names.json"), "utf8");
    const idsIn = (report: string) => readForeign("v", report).benches.map(({ id }) => id);
    expect(idsIn(text).toSorted()).toEqual([
      "a/join.bench.js > join > 10 words > join",
      "a/join.bench.js > join > 100 words > join",
      "b/join.bench.js > join > join",
      "join > 10 words > reduce",
      "join > 100 words > reduce",
    ]);
    expect(idsIn(text.replaceAll("/project/", "/other/clone/"))).toEqual(idsIn(text));
    expect(idsIn(text.replaceAll("100 words", "10 words"))).toContain("join > reduce (2)");
  });

  it("takes aggregates of Google Benchmark and figures of Criterion.rs where samples are missing", () => {
    const google = json("google.json") as { benchmarks: { run_type: string }[] };
    const benchmarks = google.benchmarks.filter((each) => each.run_type === "aggregate");
    const kept = readForeign("g", JSON.stringify({ ...google, benchmarks }));
    const whole = loadForeign(sample("google.json"));
    expect(kept.benches[0]!.meanNs / whole.benches[0]!.meanNs).toBeCloseTo(1, 9);
    expect(kept.benches[0]!.stddevNs! / whole.benches[0]!.stddevNs!).toBeCloseTo(1, 9);
    expect(kept.benches[0]).toMatchObject({ count: 5, samplesNs: [] });
  });

  it.each([
    [
      "a version of 2018, whose names alone mark aggregates",
      "google-2018.json",
      ["BM_Copy/8"],
      3,
      102,
    ],
    [
      "complexity, which is no benchmark",
      "google-complexity.json",
      ["BM_Sort/1024", "BM_Sort/2048"],
      1,
      1000,
    ],
    ["hyperfine 2", "hyperfine-2.json", ["parse old.txt"], 3, 2e8],
    ["tinybench 2", "tinybench-2.json", ["split"], 3, 10_000],
    [
      "a task of vitest that threw",
      "vitest-failed.json",
      ["a.bench.ts > parse > normal"],
      100,
      10_000,
    ],
    ["github-action-benchmark", "github-action.json", ["parse"], 1, 100.5],
  ])("reads %s", (_, file, ids, count, meanNs) => {
    const reported: string[] = [];
    const text = readFileSync(sample(file), "utf8");
    const run = readForeign(file, text, (line) => reported.push(line));
    expect(run.benches.map(({ id }) => id)).toEqual(ids);
    expect(run.benches[0]!.count).toBe(count);
    expect(run.benches[0]!.meanNs).toBeCloseTo(meanNs, 6);
    const isPart = file === "vitest-failed.json";
    expect(reported).toEqual(
      isPart ? [`${file} (vitest) has no result for a.bench.ts > parse > failing`] : [],
    );
  });

  it.each([
    [
      "tinybench",
      (good: object, bad: object) => [good, { ...bad, result: { state: "errored" } }, bad],
    ],
    [
      "vitest",
      (good: object, bad: object) => ({
        testResults: [
          { assertionResults: [{ fullName: "t", benchmarks: [{ tasks: [good, bad] }] }] },
        ],
      }),
    ],
  ])("names tasks of %s that have no result", (tool, of) => {
    const latency = { mean: 1, sd: 0, min: 1, max: 1, samplesCount: 9 };
    const text = JSON.stringify(of({ name: "good", latency }, { name: "bad" }));
    const reported: string[] = [];
    expect(readForeign("f", text, (line) => reported.push(line)).benches).toHaveLength(1);
    expect(reported.join()).toMatch(new RegExp(`^f \\(${tool}\\) has no result for .*bad`));
  });

  it("reads the table that tinybench prints, saved as text or as JSON", async () => {
    const bench = new Bench({ time: 5, warmupTime: 1 });
    bench.add("it's | 1,000", () => [3, 1, 2].toSorted());
    bench.add("broken", () => {
      throw new Error("no");
    });
    await bench.run();
    let printed = "";
    const stdout = new Writable({
      write(chunk, _, done) {
        printed += String(chunk);
        done();
      },
    });
    new Console({ stdout }).table(bench.table());
    const tasks = bench.tasks.map(({ name, result }) => ({ name, result }));
    const whole = readForeign("tasks", JSON.stringify(tasks)).benches[0]!;
    for (const text of [`# a benchmark\r\n${printed}done`, JSON.stringify(bench.table())]) {
      const reported: string[] = [];
      const { benches } = readForeign("f", text, (line) => reported.push(line));
      expect(reported).toEqual(["f (tinybench) has no result for broken"]);
      expect(benches).toHaveLength(1);
      const { id, count, meanNs, medianNs, stddevNs } = benches[0]!;
      expect({ id, count }).toEqual({ id: "it's | 1,000", count: whole.count });
      expect(meanNs / whole.meanNs).toBeCloseTo(1, 2);
      expect(medianNs! / whole.medianNs!).toBeCloseTo(1, 1);
      expect(stddevNs! / whole.stddevNs!).toBeCloseTo(1, 1);
    }
    const old = `┌─────────┬───────────┬─────────┬───────────────────┬──────────┬─────────┐
│ (index) │ Task Name │ ops/sec │ Average Time (ns) │  Margin  │ Samples │
├─────────┼───────────┼─────────┼───────────────────┼──────────┼─────────┤
│    0    │  'split'  │ '1,000' │      1000000      │ '±1.00%' │   100   │
└─────────┴───────────┴─────────┴───────────────────┴──────────┴─────────┘`;
    const [split] = readForeign("f", old).benches;
    // 1 % of a millisecond is 1.96 standard errors.
    expect(split).toMatchObject({ id: "split", count: 100, meanNs: 1e6, medianNs: null });
    expect(split!.stddevNs).toBeCloseTo((1e4 * 10) / 1.96, 6);
  });

  it("reads NaN and Infinity, and files with a byte order mark or in UTF-16", () => {
    const text = readFileSync(sample("google-complexity.json"), "utf8");
    const ids = (bytes: Uint8Array) =>
      readForeign("f", textOf(bytes, "f")).benches.map(({ id }) => id);
    const nan = text.replace('"real_time": 1000.0', '"real_time": NaN');
    expect(ids(Buffer.from(nan))).toEqual(["BM_Sort/2048"]);
    const all = ["BM_Sort/1024", "BM_Sort/2048"];
    expect(ids(Buffer.from(`\ufeff${text}`))).toEqual(all);
    expect(ids(Buffer.from(`\ufeff${text}`, "utf16le"))).toEqual(all);
  });

  const google = { context: {}, benchmarks: [{ name: "a", real_time: 1, time_unit: "ns" }] };
  const entry = google.benchmarks[0]!;
  it.each<readonly [string, unknown, RegExp]>([
    ["nothing of ours", { files: ["a"] }, /is not a result file from Google Benchmark/],
    ["an empty list", [], /^"f": the file: /],
    ["time zero", { ...google, benchmarks: [{ ...entry, real_time: 0 }] }, /all times are 0/],
    ["a time below zero", { ...google, benchmarks: [{ ...entry, real_time: -1 }] }, /samplesNs/],
    [
      "a unit that is none",
      { ...google, benchmarks: [{ ...entry, time_unit: "constructor" }] },
      /unit must be/,
    ],
    [
      "a failed bench",
      { ...google, benchmarks: [{ ...entry, error_occurred: true }] },
      /no result: a/,
    ],
    ["no time", { ...google, benchmarks: [{ name: "a" }] }, /no real_time/],
    [
      "a command that failed",
      { results: [{ command: "x", times: [1], exit_codes: [1] }] },
      /exited with code 1/,
    ],
    ["a name twice", [1, 1].map((value) => ({ name: "x", unit: "ns", value })), /"x" twice/],
    ["a measured record", { schema: 1, kind: "measure" }, /contains both sides/],
    [
      "more counts than times",
      {
        reason: "benchmark-complete",
        id: "a",
        iteration_count: [1, 2],
        measured_values: [1],
        unit: "ns",
      },
      /2 iteration counts for 1/,
    ],
    ["no message of a bench", { reason: "group-complete" }, /no benchmark in it/],
  ])("refuses %s in one line", (_, value, message) => {
    const read = () => readForeign('"f"', JSON.stringify(value));
    expect(read).toThrow(InputError);
    expect(read).toThrow(message);
    expect(read).not.toThrow(/\n/);
  });
});

describe("comparing", () => {
  /** hyperfine's format, times in seconds. */
  const fine = (times: readonly number[]) =>
    readForeign("f", JSON.stringify({ results: [{ command: "x", times }] }));
  const base = [1, 1.01, 0.99, 1, 1.005, 0.995];

  it("follows the interval, and is advisory", () => {
    const reading = (head: readonly number[]) => compareForeign(fine(base), fine(head), 0.02)[0]!;
    expect(reading(base.map((each) => each * 1.1))).toMatchObject({
      state: "advisory",
      reading: "slower",
    });
    expect(reading(base.map((each) => each * 0.9)).reading).toBe("faster");
    expect(reading(base).reading).toBe("within");
    expect(reading([0.5, 2, 1]).reading).toBe("undecided");
    expect(reading([1.1])).toMatchObject({ reading: "undecided", ci95: null });
    expect(reading(base.map((each) => each * 1.1)).note).toBe("low quality: order lost");
  });

  it("compares the heads of paired records, from one class of machine unless --cross-class is given", async () => {
    const cwd = emptyFolder();
    const record = randomRecord([{ id: "a/ts", percent: 5 }]);
    const { environment } = record.header;
    const other = { ...record.header, environment: { ...environment, class: "other" } };
    writeFileSync(join(cwd, "here.jsonl"), renderTimingRecord(record));
    writeFileSync(join(cwd, "there.jsonl"), renderTimingRecord({ ...record, header: other }));
    const same = await hearsayHere(["compare", "here.jsonl", "here.jsonl"], cwd);
    expect(same).toMatchObject({ code: 0, stderr: "" });
    expect(same.stdout).toMatch(/a\/ts .*  0 % .* within/);
    const refused = await hearsayHere(["compare", "here.jsonl", "there.jsonl"], cwd);
    expect(refused).toMatchObject({ code: 2, stdout: "" });
    expect(refused.stderr).toMatch(/^hearsay: .*different machine classes .*--cross-class.*\n$/);
    const asked = await hearsayHere(["compare", "here.jsonl", "there.jsonl", "--cross-class"], cwd);
    expect(asked.code).toBe(0);
    expect(asked.stdout.replaceAll("\n", " ")).toContain(
      "Different machine classes: a change may come from the machines, not from the code.",
    );
  });

  it("never fails a gate, and exits as documented", async () => {
    const cwd = emptyFolder();
    for (const [name, factor] of [
      ["a", 1],
      ["b", 3],
    ] as const) {
      const results = [{ command: "x\u001b[31m", times: base.map((each) => each * factor) }];
      const more = name === "a" ? [{ command: "gone", times: [1, 2] }] : [];
      writeFileSync(join(cwd, name), JSON.stringify({ results: [...results, ...more] }));
    }
    const reported = await hearsayHere(["compare", "a", "b"], cwd);
    expect(reported).toMatchObject({ code: 0, stderr: "" });
    expect(reported.stdout).toMatch(/\+200 % .* slower/);
    expect(reported.stdout).toContain("Advisory only");
    expect(reported.stdout).not.toContain("\u001b");
    const { stdout } = await hearsayHere(["compare", "a", "b"], cwd, { NO_COLOR: "1" }, 80);
    expect(
      Math.max(
        ...stripVTControlCharacters(stdout)
          .split("\n")
          .map(({ length }) => length),
      ),
    ).toBeLessThan(81);
    expect((await hearsayHere(["compare", "a", "b", "--strict"], cwd)).code).toBe(3);
    expect((await hearsayHere(["compare", "a", "b", "--require-all"], cwd)).code).toBe(5);
    expect((await hearsayHere(["compare", "a", sample("google.json")], cwd)).code).toBe(2);
    expect((await hearsayHere(["compare", "a", "none"], cwd)).stderr).toBe(
      'hearsay: there is no record "none"\n',
    );
  });

  it("tells Criterion's leftovers, baselines and other units from new times", async () => {
    const cwd = emptyFolder();
    for (const name of ["a", "b"])
      cpSync(sample("criterion"), join(cwd, name), { recursive: true });
    const bench = join(cwd, "b", "sums", "wrapping", "100");
    cpSync(join(bench, "new"), join(bench, "parser-new"), { recursive: true });
    writeFileSync(join(bench, "new", "sample.json"), '{"iters":[1,1,1],"times":[9000,9001,9002]}');
    const raw = (unit: string): void =>
      writeFileSync(
        join(bench, "new", "raw.csv"),
        `group,sample_measured_value,unit,iteration_count\nsums,9000,${unit},1\n`,
      );
    raw("ns");
    const { stdout } = await hearsayHere(["compare", "a", "b"], cwd);
    expect(stdout).toMatch(/\/100 .* slower\n.*\/1000 .* same samples\n/);
    raw("bytes");
    expect(await hearsayHere(["import", "b"], cwd)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('"bytes" in raw.csv') as string,
    });
  });

  it("reads the folder of Criterion.rs, without its files of the previous run", () => {
    const cwd = emptyFolder();
    const folder = join(cwd, "criterion");
    cpSync(sample("criterion"), folder, { recursive: true });
    const place = join(folder, "sums", "wrapping", "100");
    mkdirSync(join(place, "base"));
    writeFileSync(join(place, "base", "benchmark.json"), "{}");
    expect(loadForeign(folder).benches).toHaveLength(2);
    writeFileSync(join(place, "new", "sample.json"), '{"iters":[1],"times":[]}');
    expect(() => loadForeign(folder)).toThrow(/1 iteration counts for 0 times/);
  });
});

describe("exporting", () => {
  const record = randomRecord([
    { id: "a/ts", percent: 5 },
    { id: "b/ts", percent: 0 },
  ]);

  it("gives Bencher the head's nanoseconds with bounds", () => {
    const { text, omitted: left } = renderBencher(record);
    const made = JSON.parse(text) as Record<
      string,
      [{ measures: { latency: Record<string, number> } }]
    >;
    expect(left).toBe(0);
    expect(Object.keys(made)).toEqual(["a/ts", "b/ts"]);
    for (const [id, ns] of [
      ["a/ts", 105],
      ["b/ts", 100],
    ] as const) {
      const { value, lower_value: low, upper_value: high } = made[id]![0].measures.latency;
      expect(value! / ns).toBeCloseTo(1, 2);
      expect(low).toBeLessThanOrEqual(value!);
      expect(high).toBeGreaterThanOrEqual(value!);
    }
    expect(renderBencher(record).text).toBe(text);
  });

  it("gives github-action-benchmark a list of name, unit and value", () => {
    const { text } = renderGithubAction(record);
    const [first] = JSON.parse(text) as Record<string, unknown>[];
    expect(first).toMatchObject({ name: "a/ts", unit: "ns/call" });
    expect(first!["value"]).toBeGreaterThan(100);
    expect(first!["range"]).toMatch(/^± [\d.e-]+$/);
    expect(first!["extra"]).toContain("regressed against a");
  });

  it("leaves out rows that were not measured, and refuses an empty or partial record", async () => {
    const rows = record.rows.map((row) =>
      row.id === "a/ts" ? { ...row, status: "failed" as const } : row,
    );
    expect(renderBencher({ ...record, rows }).omitted).toBe(1);
    expect(() => renderBencher({ ...record, rows: rows.slice(0, 2) })).toThrow(InputError);
    const cwd = emptyFolder();
    const text = randomText([{ id: "a/ts", percent: 0 }]);
    writeFileSync(join(cwd, "whole"), text);
    writeFileSync(join(cwd, "cut"), text.slice(0, -9));
    expect((await hearsayHere(["export", "whole", "--bencher"], cwd)).code).toBe(0);
    expect(await hearsayHere(["export", "cut", "--bencher"], cwd)).toMatchObject({
      code: 2,
      stdout: "",
    });
    expect((await hearsayHere(["export", "whole"], cwd)).code).toBe(2);
  });
});
