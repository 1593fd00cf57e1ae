/**
 * The complete output for given times and machines: explanations of verdicts, findings of `doctor`, shards, and
 * results of other tools. After an intended change, run it with -u and read the difference.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { measured } from "../../test/report/evidence-fixture.js";
import { readForeign } from "../records/foreign/read.js";
import { parseTimingRecord } from "../records/timing/record.js";
import { diagnose, type Observed } from "./doctor/doctor.js";
import { explainLines } from "./verdicts/explain.js";
import { compareForeign } from "./verdicts/foreign-verdicts.js";
import { pastTimes, shardOf } from "./measures/timing/shards.js";
import { statisticsOf } from "./tasks/suites/results.js";

const TESTS = join(import.meta.dirname, "../../test");
const stored = (): ReturnType<typeof parseTimingRecord> => {
  const file = join(TESTS, "promises/stored/measure-1.jsonl");
  return parseTimingRecord(file, readFileSync(file, "utf8"));
};

describe.each([
  ["a stored record", stored],
  ["a record with evidence", measured],
])("of %s", (_, recordOf) => {
  it("every verdict is explained", () => {
    const { header, rows } = recordOf();
    const rule = { looks: header.looks, seed: header.seed };
    const texts = rows.map((row) => explainLines(rows, row, rule).join("\n"));
    expect(texts.join("\n\n")).toMatchSnapshot();
  });

  it("shards divide the measured time", () => {
    const record = recordOf();
    const times = pastTimes([record]);
    const names = [...times.keys(), "new/one", "new/two"];
    const shards = [1, 2].map((index) => [...shardOf(names, times, { index, count: 2 })]);
    expect(shards.flat().sort()).toEqual(names.toSorted());
    expect({ times: Object.fromEntries(times), shards }).toMatchSnapshot();
  });
});

const GOOD = {
  machine: { governor: "performance", boost: false, smt: false, load: 0.1, container: null },
  cores: 8,
  freeCores: 7.4,
  quotaCores: null,
  throttledMs: 0,
  steal: 0,
  onBattery: false,
  clock: { stepNs: 41, costNs: 20 },
  flags: [],
  pins: true,
  memory: { availableShare: 0.6, pressure: 0 },
  node: "26.1.0",
} as unknown as Observed;
const BAD = {
  machine: { governor: "powersave", boost: true, smt: true, load: 2.25, container: "docker" },
  cores: 1,
  freeCores: 0.2,
  quotaCores: 1.5,
  throttledMs: 31,
  steal: 0.05,
  onBattery: true,
  clock: { stepNs: 1e6, costNs: 50 },
  flags: ["--jitless"],
  pins: false,
  memory: { availableShare: 0.04, pressure: 3 },
  node: "26.1.0",
} as unknown as Observed;
const EDGE = {
  machine: { governor: null, boost: null, smt: null, load: null, container: null },
  cores: 2,
  freeCores: 1.4,
  quotaCores: 2,
  throttledMs: null,
  steal: null,
  onBattery: null,
  clock: { stepNs: 2000, costNs: 10_000 },
  flags: ["--expose-gc"],
  pins: true,
  memory: { availableShare: null, pressure: null },
  node: "26.1.0",
} as unknown as Observed;

it.each([
  ["good", GOOD],
  ["bad", BAD],
  ["hardly known", EDGE],
])("a %s machine is reported as such", (_, seen) => {
  const lines = diagnose(seen).map((each) => Object.values(each).join(" | "));
  expect(lines.join("\n")).toMatchSnapshot();
});

it("samples have the statistics that vitest shows", () => {
  expect(statisticsOf([4, 1, 3, 2, 10, 2.5, 3.5])).toMatchSnapshot();
});

const results = readdirSync(join(TESTS, "foreign")).filter((name) => name.endsWith(".json"));

it.each(results)("%s is read, and compared with a copy that is 10 % slower", (name) => {
  const run = readForeign(name, readFileSync(join(TESTS, "foreign", name), "utf8"));
  const benches = run.benches.map((bench) => ({ ...bench, meanNs: 1.1 * bench.meanNs }));
  const rows = compareForeign(run, { ...run, benches }, 0.02);
  const verdicts = rows.map(({ id, delta, ci95, reading }) => {
    const interval = ci95?.map((end) => end.toFixed(4)).join(" to ") ?? "-";
    return `${id}: ${delta?.toFixed(4)}, ${interval}, ${reading}`;
  });
  expect({ benches: run.benches, verdicts }).toMatchSnapshot();
});
