import { describe, expect, it } from "vitest";
import { checkNumber } from "./check.js";
import { formatDuration } from "./units.js";

describe("a duration", () => {
  it.each([
    [0, "0 s"],
    [0.0125, "12.5 µs"],
    [4.2, "4.2 ms"],
    [1300, "1.3 s"],
    [125_000, "2 min 5 s"],
    [119_700, "2 min"],
    [-1300, "-1.3 s"],
  ])("of %d ms reads %s", (ms, text) => {
    expect(formatDuration(ms)).toBe(text);
  });
});

describe("a number with a unit", () => {
  const ms = { min: 0, max: 60_000, unit: "ms" };
  const seconds = { min: 0.1, max: 86_400, unit: "s" };
  const bytes = { min: 0, max: 1e9, integer: true, unit: "bytes" };
  it.each([
    ["1ms", ms, 1],
    ["0.07 s", ms, 70],
    [" 1 min", ms, 60_000],
    ["50", ms, 50],
    ["10s", seconds, 10],
    ["1m30s", seconds, 90],
    ["500 ms", seconds, 0.5],
    ["10 kB", bytes, 10_000],
    ["2MiB", bytes, 2_097_152],
    ["5 Mbit/s", { min: 0, max: 1e9, unit: "kbit/s" }, 5000],
    ["5%", { min: 0, max: 0.99 }, 0.05],
  ])("%s is read", (text, range, value) => {
    expect(checkNumber("--flag", text, range)).toBe(value);
  });

  it.each([
    ["5kB", ms],
    ["2 min", ms],
    ["1.5B", bytes],
    ["1ms", { min: 0, max: 0.99 }],
    ["s", ms],
  ])("%s is refused", (text, range) => {
    expect(() => checkNumber("--flag", text, range)).toThrow(/--flag must be a .*got "/);
  });
});
