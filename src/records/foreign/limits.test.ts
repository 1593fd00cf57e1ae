/** Minimal files of other tools, each with one value at a limit. Checks the result, or the complete error message. */
import { expect, it } from "vitest";
import { contentLines } from "../../../test/content-lines.js";
import { lineOf, outcomesOf } from "../../../test/outcomes.js";
import { importContent } from "../../report/documents/foreign/document.js";
import { fromSamples, nsOf, type ForeignRun } from "./record.js";
import { readForeign, readForeignFolder } from "./read.js";

/** Each bench as id, samples, count, mean, deviation, median, minimum and maximum. */
function read<T>(
  inputs: readonly T[],
  fileOf: (input: T) => unknown = (input) => input,
): Promise<string> {
  return outcomesOf(inputs, (input) => {
    const file = fileOf(input);
    const reported = [] as string[];
    const { benches, machine, createdAt } = readForeign(
      "f",
      typeof file === "string" ? file : JSON.stringify(file),
      (line) => reported.push(line),
    );
    return [
      ...benches.map((bench) => lineOf(Object.values(bench))),
      machine ?? [],
      createdAt ?? [],
      ...reported,
    ]
      .flat()
      .join(" ");
  });
}

it("all units of time are known", () => {
  const units = ["ns", "us", "µs", "ms", "s", "nanosecond", "microsecond", "millisecond", "second"];
  expect(units.map((unit) => nsOf("f", unit))).toEqual([1, 1e3, 1e3, 1e6, 1e9, 1, 1e3, 1e6, 1e9]);
});

it("Google Benchmark", async () => {
  const mean = {
    name: "a_mean",
    run_name: "a",
    run_type: "aggregate",
    aggregate_name: "mean",
    real_time: 2,
  };
  const skipped = (names: string) => [...names].map((name) => ({ name, skipped: true }));
  const files = [
    [mean],
    [{ ...mean, repetitions: 0 }],
    [
      { ...mean, repetitions: 3 },
      { ...mean, aggregate_name: "median", real_time: 0.5 },
    ],
    [{ ...mean, aggregate_name: "stddev" }],
    [
      { name: "a_mean", real_time: 2 },
      { name: "b_stddev", real_time: 3 },
    ],
    [
      { name: "a_mean", real_time: 2 },
      { name: "a_stddev", real_time: 3 },
    ],
    [{ name: "a" }],
    [{ name: "a", real_time: 1 }, ...skipped("abcd")],
    skipped("abcd"),
    [{ name: "a_BigO" }],
  ];
  expect(
    await read(files, (benchmarks) => ({ context: { num_cpus: 2 }, benchmarks })),
  ).toMatchSnapshot();
});

it("pytest, hyperfine, Criterion.rs and others", async () => {
  const stats = { min: 1, max: 5, mean: 3, median: 2, stddev: 0.5, rounds: 1 };
  const pytest = (more: object) => ({
    machine_info: {},
    benchmarks: [{ fullname: "a", stats: { ...stats, ...more } }],
  });
  const message = {
    reason: "benchmark-complete",
    id: "a",
    iteration_count: [2],
    measured_values: [6],
    unit: "us",
  };
  const files = [
    ...[{}, { rounds: 2 }, { data: [4] }].map(pytest),
    { results: [{ command: "a", times: [2] }] },
    { results: [{ command: "a", times: [2], exit_codes: [0, 3, 4] }] },
    {
      schema_version: 2,
      results: [{ command: "a", measurements: [{ time_wall_clock: { value: 2, unit: "ms" } }] }],
    },
    ...[
      {},
      { id: undefined },
      { unit: undefined },
      { iteration_count: undefined },
      { measured_values: [] },
    ].map((more) => ({ ...message, ...more })),
    { ...message, iteration_count: [], measured_values: [] },
    '{ "reason": "other" }\n{ "reason": 1 }',
    [{ name: "a", unit: "ms/op", value: 2 }],
    [{ name: "a", unit: "s", value: 1e300 }],
    [],
    [null],
    null,
    { results: [null] },
    { benchmarks: [{ name: "a" }] },
  ];
  expect(await read(files)).toMatchSnapshot();
  const point = (value: number) => ({ point_estimate: value });
  const estimates = { mean: point(3), median: point(2), std_dev: point(1) };
  const { benches } = readForeignFolder("f", [
    { place: "p", benchmark: { full_id: "a" }, estimates, sample: null, raw: null },
  ]);
  expect(lineOf(Object.values(benches[0]!))).toBe("[a, [], 1, 3, 1, 2, null, null]");
});

it("tinybench and vitest", async () => {
  const latency = { mean: 0.3, sd: 0.1, min: 0, max: 0.5 };
  const tasks = [
    { samples: [0.25] },
    { samples: [0, 0.25], p50: 0.2, min: 0.1 },
    { samplesCount: 1, median: 0, max: 0 },
    { sampleCount: 1 },
    {},
  ];
  expect(
    await read(tasks, (more) => [{ name: "a", latency: { ...latency, ...more } }]),
  ).toMatchSnapshot();
  const benchmarks = [
    { tasks: [{ name: "a", latency: { ...latency, samplesCount: 2 } }, { name: "b" }] },
  ];
  const report = (startTime: number) => ({
    startTime,
    testResults: [{ assertionResults: [{ fullName: "t", benchmarks }] }],
  });
  expect(await read([8.64e15, -8.64e15 - 1], report)).toMatchSnapshot();
  const cells = [
    { Samples: 32, "Latency med (ns)": "0.5" },
    { Samples: "31", "Latency med (ns)": 0 },
    { Samples: 49, Margin: "±1.96%" },
    { Samples: 49, "Latency avg (ns)": 7 },
    { Samples: 1 },
    { Samples: 0 },
    { "Latency avg (ns)": [1] },
  ];
  expect(
    await read(cells, (more) => [{ "Task name": "a", "Latency avg (ns)": "1,000 ± 2%", ...more }]),
  ).toMatchSnapshot();
  const printed = "│ (index) │ Task name │ Latency avg (ns) │ Samples │\n│ 0 │ 'it\\'s' │ '5' │ 3│";
  expect(await read([printed])).toMatchSnapshot();
});

it("a report of imported results has samples, or means where there are none", () => {
  const bare = { ...fromSamples("bare", [40]), samplesNs: [], minNs: null, maxNs: null };
  const benches = [fromSamples("a", [90, 20, 70]), bare, { ...fromSamples("tie", [40]), minNs: 0 }];
  const run = {
    source: "f",
    tool: "t",
    createdAt: null,
    machine: "m",
    quality: "low: order lost",
    benches,
  } as ForeignRun;
  const cases = [
    [run, { ...run, source: "g", benches: [fromSamples("small", [0.5, 900])] }],
    [{ ...run, benches: benches.slice(0, 2) }],
    [{ ...run, benches: [bare] }],
  ];
  expect(cases.map((runs) => contentLines(importContent(runs))).join("\n\n")).toMatchSnapshot();
});
