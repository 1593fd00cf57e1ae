/**
 * Tests that charts and sentences show the figure that they name, with small records computed by
 * hand.
 */
import { expect, it } from "vitest";
import { makeRecord, summarizeValues } from "../../../../test/report/fixture.js";
import type { ValidatedCase } from "../../../records/validate/record.js";
import type { ChartWithTable } from "../../chart.js";
import { copiesChart } from "./charts/copies.js";
import { publishedCharts } from "../validate/charts.js";
import { trafficCurve } from "./lines/curves.js";
import { prepareRuns } from "./runs.js";
import { statusText } from "./answer/status.js";

const record = makeRecord({ name: "x", mode: "push", nodes: 100, trials: 2, observe: false });

/** The record with these means of all trials on both backends. */
function withMeans(means: Readonly<Record<string, number>>): typeof record {
  const summary = Object.fromEntries(
    Object.entries(means).map(([name, mean]) => [name, summarizeValues([mean])]),
  );
  const variants = record.arms.map((variant) => ({
    ...variant,
    summary: { ...variant.summary, ...summary },
  }));
  return { ...record, arms: variants };
}

it("mentions equal backends only when two ran", () => {
  const status = (digestsEqual: boolean | null): string =>
    statusText(prepareRuns([{ ...record, agreement: { digestsEqual } }]));
  expect(status(true)).toContain("equal digests");
  expect(status(null)).not.toMatch(/digest|both backends/i);
  expect(status(false)).toContain("WRONG OUTPUT");
});

it("splits copies into useful, redundant and lost ones", () => {
  const means = { messagesPerNode: 7, redundancy: 4, lost: 210 };
  const { model } = copiesChart(prepareRuns([withMeans(means)]))!;
  const { parts } = model as Extract<ChartWithTable["model"], { kind: "bars" }>;
  const values = Object.fromEntries(parts.map(({ label, values: [value] }) => [label, value]));
  expect(values["informed a node"]).toBeCloseTo(0.9, 12);
  expect(values["redundant"]).toBe(4);
  expect(values["lost"]).toBeCloseTo(2.1, 12);
});

it("draws the published figures as published, and ours as ours", () => {
  const cases = [1, 2, 3].map((n): ValidatedCase => {
    const measure = { name: "rounds", expected: 10 * n, measured: 10 * n + 1, standardError: 0 };
    return {
      source: "s",
      index: n,
      label: `n ${n}`,
      parameters: { n },
      acceptance: "hard",
      measures: [{ ...measure, runs: 9, reach: 2, verdict: "pass" }],
      verdict: "pass",
      note: null,
      elapsedMs: 1,
    };
  });
  const { model } = publishedCharts("s", cases)[0]!;
  const { series } = model as Extract<ChartWithTable["model"], { kind: "lines" }>;
  const points = Object.fromEntries(series.map((each) => [each.label, each.points]));
  expect(points).toEqual({
    published: [[1, 10], [2, 20], [3, 30]], // prettier-ignore
    hearsay: [[1, 11], [2, 21], [3, 31]], // prettier-ignore
  });
});

it("counts copies by second of simulated time, or by round", () => {
  const { trials } = record.arms[0]!;
  const series = { time: [0, 500, 1000], coverage: [0, 0, 1], messages: [0, 100, 300] };
  const all = trials.map((trial) => ({ ...trial, series }));
  const points = (perSecond: boolean) => trafficCurve(all, { nodes: 100, perSecond }).points;
  expect(points(true)).toEqual([[500, 2], [1000, 6]]); // prettier-ignore
  expect(points(false)).toEqual([[500, 0.002], [1000, 0.006]]); // prettier-ignore
});
