/** Numbers as text, and ends of axes: values on both sides of each limit. */
import { expect, it } from "vitest";
import { formatMean, formatRounded, formatValue, type Format } from "./format.js";
import { logBounds, roundEnds } from "./chart-axes.js";
import { factText, type FactUnit } from "./facts.js";

const plain = (text: string): string => text.replace(/\s/g, " ");

it.each<[number, Format, string]>([
  [99.46, "count", "99.5"],
  [100.6, "count", "101"],
  [-1234.4, "count", "-1,234"],
  [999, "nanoseconds", "999 ns"],
  [1000, "nanoseconds", "1 µs"],
  [2.5e6, "nanoseconds", "2.5 ms"],
  [0, "change", "0 %"],
  [-0.00004, "change", "0 %"],
  [0.00126, "change", "+0.13 %"],
  [-0.09876, "change", "−9.88 %"],
  [0.10456, "change", "+10.5 %"],
  [1e-6, "percent", "0.0001 %"],
  [9.99e-7, "percent", "1 per million"],
  [8.44e-9, "percent", "8.4 per billion"],
  [1.001e-9, "percent", "1 per billion"],
  [1e-12, "percent", "1 per trillion"],
  [2.77e-13, "percent", "2.77e-11 %"],
])("writes %d as %s", (value, format, text) => {
  expect(plain(formatValue(value, format))).toBe(text);
});

it.each<[number, number, Format, string]>([
  [5, 0, "number", "5"],
  [2e-7, 1e-10, "percent", "0.2 per million"],
  [2e-7, 3e-7, "percent", "0.2 per million (0 to 0.5)"],
  [8e-7, 4e-7, "percent", "0.8 per million (0.4 to 1.2)"],
  [2e-7, 5e-8, "percent", "0.2 per million (0.15 to 0.25)"],
  [0.5, 0.123, "number", "0.5 ± 0.12"],
  [0, 0.123, "number", "0 ± 0.123"],
  [-2, 0.5, "number", "-2 ± 0.5"],
  [10_400, 614, "duration", "10.4 s ± 0.61"],
  [5000, 99.4, "count", "5,000 ± 99"],
  [5000, 100.6, "count", "5,000 ± 101"],
])("writes the mean %d with %d as %s", (mean, half, format, text) => {
  expect(plain(formatMean(mean, half, format))).toBe(text);
});

it.each<[number, number | null, Format, string, string]>([
  [7930, 820, "duration", "7.9 s", "0.8"],
  [7.934, null, "number", "7.93", ""],
  [7.934, 0, "number", "7.93", ""],
  [0, 1, "number", "0", ""],
  [7.934, 0.194, "number", "7.93", "0.19"],
  [7.934, 0.195, "number", "7.9", "0.2"],
  [1234.5, 30, "number", "1,235", "30"],
  [-7.934, 0.3, "number", "-7.9", "0.3"],
  [1, 0.0001, "number", "1.00000", "0.00010"],
  [1, 0.00009, "number", "1", ""],
  [0.5, 0.00003, "percent", "50.000 %", "0.003"],
  [0.5, 3e-17, "percent", "50.000000000000 %", "0.000000000000"],
  [0.9996, 0.03, "percent", "99.96 %", "3"],
  [1, 0.003, "percent", "100.0 %", "0.3"],
  [0.2, 3, "number", "0.2", "3"],
  [0.0025, 0.0003, "duration", "2.5 µs", "0.3"],
  [2.5e6, 3e5, "nanoseconds", "2.5 ms", "0.3"],
  [150_000, 3000, "duration", "2 min 30 s", ""],
  ...["KiB", "MiB", "GiB", "TiB"].map((unit, index): [number, number, Format, string, string] => {
    const bytes = 1024 ** (index + 1);
    return [2.54 * bytes, 0.3 * bytes, "bytes", `2.5 ${unit}`, "0.3"];
  }),
])("rounds %d with %s as %s", (mean, half, format, value, reach) => {
  expect(formatRounded(mean, half, format).map(plain)).toEqual([value, reach]);
});

it.each([
  [[1.08, 4.6], 1, 5],
  [[1.07, 4.7], 0.5, 10],
  [[18, 2.2], 2, 20],
  [[0.00055, 0.09], 0.0005, 0.1],
])("has a log axis around %j", (values, min, max) => {
  expect(logBounds(values)).toEqual({ min, max });
});

it.each([
  [0, 10, -1, 11],
  [0.25, 9.75, 0, 10],
  [0.2, 9.8, -1, 11],
  [0, 10.005, -1, 11],
  [0, 10.02, -2, 12],
  [100, 130, 95, 135],
  [100, 170, 90, 180],
  [-4, -4, -4.5, -3.5],
  [0, 0, -1e-10, 1e-10],
  [123_456.3, 123_461.2, 123_456, 123_462],
])("has a linear axis around %d and %d", (low, high, from, to) => {
  expect(roundEnds(low, high)).toEqual([from, to]);
});

it.each<[FactUnit, number, [number, number], string]>([
  ["number", 2 / 3, [5 / 9, 2 / 3], "0.67 (0.556 to 0.67)"],
  ["share", 0.334, [0.334, 0.6], "33 % (33 % to 60 %)"],
  ["number", 2 / 3, [0.5, 0.7], "0.67 (0.5 to 0.7)"],
  ["share", 2e-7, [1.5e-7, 2.5e-7], "0.2 per million (0.15 to 0.25)"],
])("writes an interval that contains its rounded mean: %s %d", (unit, value, ci95, text) => {
  expect(plain(factText({ name: "", unit, value, ci95 }))).toBe(text);
});
