/** Limits of timing records: bounds of fields, truncated records, floors, and the parts that a merge refuses. */
import { expect, it } from "vitest";
import * as z from "zod";
import { randomRecord } from "../../../test/cli/measured.js";
import { lineOf, outcomesOf } from "../../../test/outcomes.js";
import { benchRecordSchema } from "../bench/record.js";
import { foreignRunSchema } from "../foreign/record.js";
import { wasmRecordSchema } from "../wasm/record.js";
import {
  timingHeaderSchema,
  timingRowSchema,
  readTimingRecord,
  renderTimingRecord,
  type TimingRecord,
} from "./record.js";
import { acceptSchema, applyAccept, parseAccept } from "./accept.js";
import { floorOf, withRun } from "./floors.js";
import { mergeParts, splitRecord } from "./merge.js";

/** "rows.size minimum 1" for each bound within a JSON schema. */
function boundsOf(schema: unknown, path: readonly string[] = []): [bound: string, field: string][] {
  if (typeof schema !== "object" || schema === null || path.includes("environment")) return [];
  return Object.entries(schema).flatMap(([key, value]: [string, unknown]): [string, string][] => {
    if (typeof value !== "number")
      return boundsOf(
        value,
        /^(properties|items|anyOf|prefixItems|\d+)$/.test(key) ? path : [...path, key],
      );
    return Math.abs(value) === Number.MAX_SAFE_INTEGER
      ? []
      : [[`${key} ${value}`, path.slice(-2).join(".")]];
  });
}

it.each(
  Object.entries({
    timingHeaderSchema,
    timingRowSchema,
    acceptSchema,
    benchRecordSchema,
    foreignRunSchema,
    wasmRecordSchema,
  }),
)("%s keeps its bounds", (_, schema) => {
  const byBound = Map.groupBy(boundsOf(z.toJSONSchema(schema)), ([bound]) => bound);
  const lines = [...byBound].map(
    ([bound, fields]) => `${bound}: ${[...new Set(fields.map(([, field]) => field))].join(" ")}`,
  );
  expect(lines.sort().join("\n")).toMatchSnapshot();
});

const record = randomRecord([
  { id: "a", percent: 0 },
  { id: "b", percent: 0 },
]);

it("a truncated or damaged record reports what it lacks", async () => {
  const [header, canary, a, b] = renderTimingRecord(record).split("\n") as [
    string,
    string,
    string,
    string,
  ];
  const texts = {
    "without the last line end": [header, canary, a, b],
    "a cut row": [header, canary, a, b.slice(0, 9)],
    "a cut header": [header.slice(0, 9)],
    "only a header": [header],
    "a row too many": [header.replace('"rows":3', '"rows":2'), canary, a, b],
    "a wrong row": [header, canary, a.replace('"size":1', '"size":-1'), ""],
    "a journal": [header.replace("complete", "partial"), canary, a, b, a, ""],
  };
  const read = await outcomesOf(Object.keys(texts) as (keyof typeof texts)[], (name) => {
    const found = readTimingRecord("f", texts[name].join("\n"));
    return [found.partial, found.record.header.rows];
  });
  expect(read).toMatchSnapshot();
});

it("a floor is 3 x 1.4826 median deviations of the last 1000 runs", () => {
  const floor = (values: number[]): number =>
    Math.log1p(floorOf({ class: "", rows: { a: values } }, "a", 0)) / 3 / 1.4826;
  const squares = Array.from({ length: 11 }, (_, at) => at ** 2 / 100);
  expect(
    [squares.slice(2), squares.slice(1), squares].map((values) => lineOf(floor(values))),
  ).toEqual(["0", "0.24", "0.24"]);
  const past = withRun(
    { class: "", rows: { a: Array.from({ length: 1000 }, (_, at) => at) } },
    "",
    [["a", -1]],
  ).rows["a"]!;
  expect([past.length, past[0], past.at(-1)]).toEqual([1000, 1, -1]);
});

it("a slowdown is accepted up to its limit, from a file of up to a million characters", async () => {
  expect(parseAccept("f", "accept: []".padEnd(1e6), "")).toEqual([]);
  expect(() => parseAccept("f", "accept: []".padEnd(1e6 + 1), "")).toThrow(
    "more than 1000000 characters",
  );
  const row = {
    ...record.rows[1]!,
    verdict: { ...record.rows[1]!.verdict, state: "regressed" as const, delta: 0.1 },
  };
  const entry = {
    benchmark: "a",
    commits: { from: "x", to: "z" },
    reason: "",
    owner: "",
    expires: "",
  };
  const entries = [0, -1e-9].map((less) => ({ ...entry, limit: 100 * Math.expm1(0.1) + less }));
  const isAncestor = (earlier: string, later: string) => Promise.resolve(earlier <= later);
  const accepted = (
    await Promise.all(entries.map((one) => applyAccept([one], [row], "y", isAncestor)))
  ).flat();
  // An entry that is too low fails nothing beside one that is enough.
  expect(await applyAccept(entries, [row], "y", isAncestor)).toEqual([accepted[0]]);
  expect(accepted.map(({ outcome }) => outcome)).toEqual(["accepted", "over its limit"]);
});

it("shards that ran separately get one id, the earliest time and a command without --shard", () => {
  const parts = splitRecord(record, 2).map(({ header, rows }, at): TimingRecord => ({
    rows,
    header: {
      ...header,
      id: `${at}`,
      createdAt: `${9 - at}`,
      command: `gate --shard ${at + 1}/2 --quiet`,
    },
  }));
  const merged = (...records: TimingRecord[]) =>
    mergeParts(records.map((each, at) => ({ name: `p${at}`, record: each })));
  expect(merged(...parts).header).toMatchObject({
    id: "5cc3a655",
    createdAt: "8",
    command: "gate --quiet",
  });
  expect(merged(record).rows).toEqual(record.rows);
  const third = { ...parts[1]!, header: { ...parts[1]!.header, shard: { index: 3, count: 2 } } };
  expect(() => merged(...parts, third)).toThrow("exceeds the shard count of 2");
  expect(() => splitRecord(record, 3)).toThrow("at most 2");
});
