/**
 * One record has the same figures in every format. Each figure of the terminal and of Markdown is on the page, in the
 * same row or sentence. The raw values of CSV, OpenMetrics and JUnit give the figures that the terminal prints.
 */
import { readdirSync } from "node:fs";
import { upgradeSweep } from "../../src/records/upgrade/sweep.js";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  contentOf,
  rendererOf,
  type Format,
  type TaggedRecord,
} from "../../src/cli/records/kinds.js";
import { readRecords } from "../../src/cli/records/read.js";
import { unescape } from "../../src/report/escape.js";
import { formatValue, type Format as Unit } from "../../src/report/format.js";
import { median } from "../../src/shared/statistics/quantile.js";
import { mean } from "../../src/shared/statistics/sum.js";
import { demoRecords, goalRecords, manyRecords, suiteRecords } from "../report/fixture.js";
import { measured } from "../report/evidence-fixture.js";
import { terminalText } from "../terminal.js";
import { randomSweep, randomValidations, randomViews } from "./random-records.js";

const AT = { generatedAt: "2026-03-14T09:20:00.000Z" };
const STORED = join(import.meta.dirname, "../promises/stored");
const SEEDS = [1, 2, 3, 4, 5, 6];

type Case = readonly [name: string, found: readonly TaggedRecord[]];

const stored = await Promise.all(
  readdirSync(STORED)
    .filter((name) => /-\d+\.jsonl?$/.test(name) && !name.startsWith("messages"))
    .map(async (name): Promise<Case> => [name, await readRecords(join(STORED, name))]),
);
const of = <K extends TaggedRecord["kind"]>(
  kind: K,
  records: readonly Extract<TaggedRecord, { kind: K }>["record"][],
): TaggedRecord[] => records.map((record) => ({ kind, record }) as TaggedRecord);
const CASES: readonly Case[] = [
  ...stored,
  ["verdicts of each kind", of("measure", [measured()])],
  ["two backends", of("run", demoRecords(3000, 4))],
  ["a suite", of("run", suiteRecords())],
  ["many runs", of("run", manyRecords(14))],
  ["goals", of("run", goalRecords())],
  ...SEEDS.flatMap((seed): Case[] => [
    [`views ${seed}`, of("views", randomViews(seed))],
    [`validation ${seed}`, of("validate", randomValidations(seed))],
    [`sweep ${seed}`, of("sweep", [upgradeSweep(randomSweep(seed))])],
  ]),
];

async function textOf(found: readonly TaggedRecord[], format: Format): Promise<string> {
  return (await rendererOf(found[0]!.kind, format)!(found, AT)) as string;
}

async function terminalOf(found: readonly TaggedRecord[], columns?: number): Promise<string> {
  return terminalText(await contentOf(found, AT), columns);
}

/**
 * Numbers that are not part of a name. The 95 of an interval and the 99 of "to 99 %" name a column.
 */
function figuresOf(text: string): string[] {
  const plain = text.replace(/\b(?:95|99|100)\s%\s(?:interval|of)|\bto (?:99|100)\s%/g, "");
  return [...(plain.match(/(?<![\w.,/-])\d+(?:[.,]\d+)*(?:e[-+]?\d+)?(?![\w/-]|[.,]\d)/g) ?? [])];
}

/**
 * The sets of figures in a page: one for each table row, with its caption and titles, and one for
 * each other part.
 */
function placesOf(html: string): Set<string>[] {
  const body = html.replace(/<(script|style)\b.*?<\/\1>|<wbr>/gs, "");
  const rows = (body.match(/<table\b.*?<\/table>/gs) ?? []).flatMap((table) => {
    const [head = "", ...others] = table.split(/<tbody>/);
    return others
      .join("")
      .split("<tr")
      .map((row) => `${head} <tr${row}`);
  });
  // A tile is one place, with the line above the tiles that names their runs.
  const tiles = [
    ...body.matchAll(/(<p class="facts-of">[^<]*<\/p>)?<ul class="facts">(.*?)<\/ul>/gs),
  ].flatMap(([, runs = "", list = ""]) => list.split("</li>").map((tile) => runs + tile));
  const parts = body.replace(/<table\b.*?<\/table>/gs, "").split(/<\/(?:p|li|h\d|pre|figcaption)>/);
  return [...rows, ...tiles, ...parts].map(
    (part) => new Set(figuresOf(unescape(part.replace(/<[^>]+>/g, " ")))),
  );
}

/** Lines whose figures are not together in one place of the page. */
function strangeLines(text: string, html: string): string[] {
  const places = placesOf(html);
  return text.split("\n").filter((line) => {
    const figures = figuresOf(line);
    return !places.some((place) => figures.every((figure) => place.has(figure)));
  });
}

describe.each(CASES)("%s", (_, found) => {
  it("has only figures of its page in the terminal and in Markdown", async () => {
    const html = await textOf(found, "html");
    const terminal = await terminalOf(found);
    expect(figuresOf(terminal).length).toBeGreaterThan(0);
    // Only the terminal has a line on the simulator's own speed, unless that is the question.
    expect(strangeLines(terminal.replace(/^\w+ simulates .*/m, ""), html)).toEqual([]);
    // The page leaves out verdicts that no row has.
    const markdown = (await textOf(found, "md")).replace(
      /\\|\b0 (?:regressed|improved|equivalent|inconclusive|advisory)/g,
      "",
    );
    expect(strangeLines(markdown, html)).toEqual([]);
  });

  it("fits a terminal of 80 columns", async () => {
    const lines = (await terminalOf(found, 80)).split("\n");
    // A single word, such as a path, is not broken. Nor is a command, so that it can be copied.
    const isWhole = (line: string): boolean => /^ *(\S+$|hearsay )/.test(line);
    expect(lines.filter((line) => [...line].length > 80 && !isWhole(line))).toEqual([]);
  });
});

it("finds a figure that differs, or that is in another row", async () => {
  const found = of("measure", [measured()]);
  const html = await textOf(found, "html");
  const terminal = await terminalOf(found);
  expect(strangeLines(terminal.replace("+4.99", "+4.98"), html)).toHaveLength(1);
  expect(strangeLines(terminal.replace("+4.99", "+3.98"), html)).toHaveLength(1);
});

const storedCase = (name: string): readonly TaggedRecord[] =>
  stored.find(([each]) => each === name)![1];

/** Values of the samples whose line fits. */
function samplesOf(metrics: string, pattern: RegExp): number[] {
  const lines = metrics.split("\n").filter((line) => !line.startsWith("#") && pattern.test(line));
  return lines.map((line) => Number(line.split(" ").at(-1)));
}

/** The numbers of a column, by the values of the key columns. */
function groupsOf(csv: string, column: string, keys: readonly string[]): number[][] {
  const [titles = [], ...rows] = csv
    .trim()
    .split("\r\n")
    .map((line) => line.split(/,(?=(?:[^"]*"[^"]*")*[^"]*$)/));
  const cell = (row: readonly string[], name: string): string => {
    expect(titles).toContain(name);
    return row[titles.indexOf(name)]!;
  };
  const groups = Map.groupBy(
    rows.filter((row) => cell(row, column) !== ""),
    (row) => keys.map((key) => cell(row, key)).join(),
  );
  return [...groups.values()].map((group) => group.map((row) => Number(cell(row, column))));
}

const secondsOf = (junit: string): number[] =>
  [...junit.matchAll(/<testcase [^>]*time="([^"]+)"/g)].map(([, time]) => Number(time));
const asNs = (seconds: readonly number[]): number[] => seconds.map((each) => each * 1e9);

type Raw = readonly [
  file: string,
  format: Format,
  unit: Unit | "five digits",
  values: (text: string) => number[],
];

const RAW: readonly Raw[] = [
  [
    "run-2.json",
    "openmetrics",
    "bytes",
    (text) => samplesOf(text, /^hearsay_run_metric.*metric="bytesPerNode"/),
  ],
  [
    "run-2.json",
    "csv",
    "number",
    (text) =>
      groupsOf(text.replace(/^(?!record|.*,messagesPerNode,).*\r\n/gm, ""), "value", [
        "backend",
      ]).map((each) => mean(each)),
  ],
  ["sweep-1.json", "openmetrics", "percent", (text) => samplesOf(text, /measure="coverage"/)],
  ["sweep-1.json", "csv", "bytes", (text) => groupsOf(text, "bytesPerNode", []).flat().slice(-1)],
  [
    "bench-1.json",
    "openmetrics",
    "ratio",
    (text) => samplesOf(text, /over_wasm_ratio.*arm="(ts|c)"/),
  ],
  [
    "bench-1.json",
    "openmetrics",
    "number",
    (text) => asNs(samplesOf(text, /operation_seconds.*arm="wasm"/)),
  ],
  [
    "bench-1.json",
    "csv",
    "number",
    (text) =>
      groupsOf(
        text.replace(/^(?!record).*,(?:ts|c|xxhash-wasm),.*\r\n/gm, ""),
        "ns_per_operation",
        ["bench"],
      ).map(median),
  ],
  [
    "import-1.json",
    "openmetrics",
    "nanoseconds",
    (text) => asNs(samplesOf(text, /operation_seconds/)),
  ],
  [
    "import-1.json",
    "csv",
    "nanoseconds",
    (text) => groupsOf(text, "ns", ["bench"]).map((each) => mean(each)),
  ],
  ["import-1.json", "junit", "nanoseconds", (text) => asNs(secondsOf(text))],
  [
    "measure-1.jsonl",
    "openmetrics",
    "change",
    (text) => samplesOf(text, /^hearsay_measure_change_ratio/),
  ],
  [
    "validate-1.json",
    "openmetrics",
    "five digits",
    (text) => samplesOf(text, /_(expected|measured)\{/),
  ],
  ["validate-1.json", "csv", "five digits", (text) => groupsOf(text, "measured", []).flat()],
  ["views-2.json", "openmetrics", "number", (text) => [mean(samplesOf(text, /in_degree_sd/))]],
  [
    "views-2.json",
    "csv",
    "number",
    (text) => [mean(groupsOf(text, "dead_links_per_node", ["seed"]), (each) => each.at(-1)!)],
  ],
  [
    "wasm-2.json",
    "openmetrics",
    "ratio",
    (text) => samplesOf(text, /ts_over_wasm_ratio.*scope="(compute|call|end-to-end)"/),
  ],
  ["wasm-2.json", "openmetrics", "count", (text) => samplesOf(text, /module_bytes/).slice(0, 3)],
];

it.each(RAW)(
  "%s as %s has the values that the terminal prints as %s",
  async (file, format, unit, valuesOf) => {
    const found = storedCase(file);
    const values = valuesOf(await textOf(found, format));
    const terminal = await terminalOf(found);
    expect(values.length).toBeGreaterThan(0);
    for (const value of values) {
      const text =
        unit === "five digits" ? String(Number(value.toPrecision(5))) : formatValue(value, unit);
      expect(terminal).toContain(` ${text.replace("\u00a0", " ")}`);
    }
  },
);

it("views has the geometric mean of the ratios in every format", async () => {
  const [{ record }] = storedCase("views-2.json") as [Extract<TaggedRecord, { kind: "views" }>];
  const [overlay] = record.overlays;
  const trials = [2, 8].map((ratio) => ({
    ...overlay!.trials[0]!,
    arms: overlay!.trials[0]!.arms.map((variant) => ({
      ...variant,
      nsPerNodeRound: variant.backend === "ts" ? 100 * ratio : 100,
    })),
  }));
  const found = of("views", [{ ...record, overlays: [{ ...overlay!, trials }] }]);
  expect(await terminalOf(found)).toContain(" 4× ");
  expect(await textOf(found, "md")).toContain("| 4× |");
  expect(await textOf(found, "html")).toContain(">4×<");
});
