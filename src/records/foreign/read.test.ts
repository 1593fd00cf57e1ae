/** Results that other tools really write, although they look wrong. */
import { expect, it } from "vitest";
import { readForeign } from "./read.js";

const means = (
  content: string | object,
  report?: (line: string) => void,
): Record<string, number> => {
  const { benches } = readForeign(
    "f",
    typeof content === "string" ? content : JSON.stringify(content),
    report,
  );
  return Object.fromEntries(benches.map(({ id, meanNs }) => [id, Math.round(meanNs)]));
};

it.each(["NaN", "-NaN", "Infinity", "-inf", "-nan(ind)"])(
  "reads Google Benchmark with a counter of %s",
  (counter) => {
    const text = `{"context":{},"benchmarks":[{"name":"BM_\\"NaN\\": inf","real_time":100,"hit_rate":${counter}}]}`;
    expect(means(text)).toEqual({ 'BM_"NaN": inf': 100 });
  },
);

it("distinguishes hyperfine's runs of one command", () => {
  const run = (times: number[], branch?: string) => ({
    command: "make",
    times,
    parameters: branch && { branch },
  });
  expect(means({ results: [run([0.99, 1.01], "main"), run([1.2], "topic")] })).toEqual({
    "make (branch=main)": 1e9,
    "make (branch=topic)": 1.2e9,
  });
  expect(means({ results: [run([1]), run([0, 4])] })).toEqual({ make: 1e9, "make (2)": 2e9 });
});

it("reads the times of a coarse clock, and names a bench that has only zeros", () => {
  const stats = { min: 0, max: 0.001, mean: 0.0002, stddev: 0.0004, rounds: 5, median: 0 };
  const benchmarks = [
    { fullname: "figures", stats },
    { fullname: "samples", stats: { ...stats, data: [0, 0, 0.001, 0, 0] } },
    { fullname: "zeros", stats: { ...stats, max: 0, mean: 0 } },
  ];
  const lines: string[] = [];
  expect(means({ machine_info: {}, benchmarks }, (line) => lines.push(line))).toEqual({
    figures: 200_000,
    samples: 200_000,
  });
  expect(lines).toEqual(["f (pytest-benchmark) has no result for zeros (all times are 0)"]);
});

it("counts blank lines in the place of a wrong message of cargo-criterion", () => {
  expect(() => readForeign("f", '{"reason":"group-complete"}\n\n{"reason":7}\n')).toThrow(
    "f line 3",
  );
});

it("takes the name that hyperfine 2 has beside the command", () => {
  const measurements = [{ time_wall_clock: { value: 1, unit: "second" } }];
  const results = [{ command: "./old", name: "parse", measurements }];
  expect(means({ schema_version: 2, results })).toEqual({ parse: 1e9 });
});

it("reads a table that tinybench has printed in colour", () => {
  const green = (text: string): string => `\u001b[32m${text}\u001b[39m`;
  const table = `│ (index) │ Task name │ Latency avg (ns) │ Samples │
│ 0       │ ${green("'sort'")}    │ ${green("'1327 ± 0.92%'")} │ ${green("75330")}   │`;
  expect(means(table)).toEqual({ sort: 1327 });
});
