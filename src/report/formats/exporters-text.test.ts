/** Tests JUnit and OpenMetrics output: what counts as a failure, and that parsers accept it. */
import { describe, expect, it } from "vitest";
import {
  demoRecords,
  HOSTILE_TEXTS,
  hostileRecord,
  partialRecord,
} from "../../../test/report/fixture.js";
import type { BenchRecord } from "../../records/bench/record.js";
import type { RunRecord } from "../../records/run/record.js";
import type { ValidateRecord } from "../../records/validate/record.js";
import { renderJunit } from "./junit.js";
import { renderOpenMetrics } from "./openmetrics.js";
import { runContent } from "../documents/run/document.js";
import { benchContent } from "../documents/bench/document.js";
import { validateContent } from "../documents/validate/document.js";

const runJunit = (records: readonly RunRecord[]): string =>
  renderJunit("hearsay run", runContent(records).cases());
const runOpenMetrics = (records: readonly RunRecord[]): string =>
  renderOpenMetrics(runContent(records).families());

const [demo] = demoRecords(500, 2);
const wrong = { ...demo!, agreement: { ...demo!.agreement, digestsEqual: false } };
const { schema, environment } = demo!;
const shared = {
  schema,
  id: "r",
  createdAt: "2026-03-14T09:20:00.000Z",
  command: "x",
  environment,
};

const variant = (name: string, status: "timed" | "wrong" | "missing") => ({
  name,
  status,
  note: status === "timed" ? null : `${status} <&>`,
  digest: null,
  nsPerOperation: status === "timed" ? [2, 4] : [],
  summary: status === "timed" ? { p50: 3, min: 2, max: 4 } : null,
  overWasm: null,
});

const bench: BenchRecord = {
  ...shared,
  kind: "bench",
  status: "complete",
  rounds: 2,
  blockMs: 1,
  seed: 1,
  reconciliation: [],
  rows: [
    {
      id: "a/b",
      processes: 2,
      title: "t",
      scope: "call",
      operation: "op",
      size: 8,
      headline: true,
      operations: 1,
      workingSetBytes: 8,
      arms: [variant("wasm", "timed"), variant("ts", "wrong"), variant("c", "missing")],
    },
  ],
};

const measure = { name: "mean", expected: 5, standardError: 0.1, runs: 9 };
const place = { source: "s", parameters: {}, acceptance: "hard", elapsedMs: 1500 } as const;
const validate: ValidateRecord = {
  ...shared,
  kind: "validate",
  status: "complete",
  effort: "quick",
  sources: { s: "S" },
  cases: [
    {
      ...place,
      index: 0,
      label: "good",
      verdict: "pass",
      note: null,
      measures: [{ ...measure, measured: 5.1, reach: 0.5, verdict: "pass" }],
    },
    {
      ...place,
      index: 1,
      label: "bad",
      verdict: "fail",
      note: null,
      measures: [{ ...measure, measured: 7, reach: 0.5, verdict: "fail" }],
    },
    {
      ...place,
      index: 2,
      label: "left",
      verdict: "skipped",
      note: "too large",
      measures: [],
    },
  ],
};

describe("JUnit", () => {
  it("fails where digests differ, and marks what was interrupted", () => {
    expect(runJunit([demo!])).toMatch(/tests="1" failures="0" errors="0" skipped="0"/);
    expect(runJunit([wrong])).toContain(
      '<failure message="the digests of the backends differ">the digests of the backends differ</failure>',
    );
    expect(runJunit([partialRecord()])).toContain('<error message="interrupted');
  });

  it("fails wrong variants and failed cases, and skips missing ones", () => {
    const benches = renderJunit("hearsay bench", benchContent([bench]).cases());
    expect(benches).toMatch(
      /<testsuites .*tests="3" failures="1" errors="0" skipped="1" time="0.000000003">/,
    );
    expect(benches).toContain(
      '<failure message="wrong &lt;&amp;&gt;">wrong &lt;&amp;&gt;</failure>',
    );
    const cases = renderJunit("hearsay validate", validateContent([validate]).cases());
    expect(cases).toMatch(
      /<testsuites .*tests="3" failures="1" errors="0" skipped="1" time="4.5">/,
    );
    expect(cases).toContain(
      '<failure message="mean is 7, not 5 within 0.5">mean is 7, not 5 within 0.5</failure>',
    );
    expect(cases).toContain('<skipped message="too large">too large</skipped>');
  });

  it("closes every tag and escapes every name", () => {
    const text = runJunit(HOSTILE_TEXTS.map(hostileRecord));
    expect(text).not.toMatch(/<(?!\/?(?:testsuites?|testcase|failure|error|skipped)\b|\?xml )/);
    expect(text).not.toMatch(/[\u0000-\u0008\u000b-\u001f]/);
    expect(text.match(/<testcase[ >]/g)).toHaveLength(HOSTILE_TEXTS.length);
    expect(runJunit([])).toMatch(/<testsuites .*tests="0"/);
  });
});

const SAMPLE =
  /^[a-z_]+\{(?:[a-z]+="(?:[^"\\\n]|\\[\\"n])*",?)+\} (?:-?\d+(?:\.\d+)?(?:e[+-]?\d+)?|NaN|[+-]Inf)$/;

describe("OpenMetrics", () => {
  it("has no # in a label, where GitLab would cut the line", () => {
    const samples = [{ labels: { bench: "Array#map" }, value: 1 }];
    expect(renderOpenMetrics([{ name: "a", help: "", samples }])).toContain(
      '\na{bench="Array%23map"} 1\n',
    );
  });

  it.each([
    ["run", runOpenMetrics([demo!, wrong, ...HOSTILE_TEXTS.map(hostileRecord)])],
    ["bench", renderOpenMetrics(benchContent([bench]).families())],
    ["validate", renderOpenMetrics(validateContent([validate]).families())],
  ])(
    "of %s records: each line is a comment or a sample, families do not mix, the end is marked",
    (_, text) => {
      const lines = text.split("\n");
      expect(lines.splice(-2)).toEqual(["# EOF", ""]);
      const seen = new Set<string>();
      let family = "";
      for (const line of lines) {
        const type = /^# TYPE (\S+) gauge$/.exec(line)?.[1];
        if (type !== undefined) {
          expect(seen.has(type)).toBe(false);
          seen.add((family = type));
        } else if (line.startsWith("#")) {
          expect(line).toMatch(new RegExp(`^# (UNIT|HELP) ${family} `));
          if (line.startsWith("# UNIT")) expect(family.endsWith(line.split(" ")[3]!)).toBe(true);
        } else {
          expect(line).toMatch(SAMPLE);
          expect(line.startsWith(`${family}{`)).toBe(true);
        }
      }
      expect(seen.size).toBeGreaterThan(1);
    },
  );

  it("leaves out what was not measured, and reports what was", () => {
    const text = renderOpenMetrics(benchContent([bench]).families());
    expect(text).toContain('size="8",arm="wasm"} 3e-9\n');
    expect(text).toContain(
      'hearsay_bench_correct{record="r",bench="a/b",scope="call",size="8",arm="ts"} 0\n',
    );
    expect(text).not.toContain("over_wasm");
    expect(runOpenMetrics([])).toBe("# EOF\n");
    const samples = [{ labels: { a: 'q"\\\n' }, value: Infinity }];
    expect(renderOpenMetrics([{ name: "x", help: "h", samples }])).toContain(
      'x{a="q\\"\\\\\\n"} +Inf',
    );
  });
});
