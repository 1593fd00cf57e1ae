/**
 * Tests the limits of flags: the values at each end are accepted, and the next ones are refused.
 */
import { expect, it } from "vitest";
import { renderFindings } from "./doctor.js";
import { createProgram } from "./program.js";

const { commands } = createProgram([], () => undefined);

function optionOf(command: string, flag: string) {
  const { options } = commands.find((each) => each.name() === command)!;
  return options.find(({ long }) => long === flag)!;
}

it.each([
  ["views", "--nodes", 2, 2 ** 22, 10_000],
  ["views", "--rounds", 0, 10_000, 50],
  ["views", "--heal", 0, 10_000, 30],
  ["views", "--trials", 1, 1000, 3],
  ["views", "--seed", 0, 2 ** 32 - 1, 1],
  ["views", "--crash", 0, 0.99, 0.5],
  ["runner", "--threads", 1, 1024, undefined],
])("%s %s is from %d to %d", (command, flag, least, most, usual) => {
  const option = optionOf(command, flag);
  const parse = (value: number): unknown => option.parseArg!(String(value), undefined);
  expect([parse(least), parse(most), option.defaultValue]).toEqual([least, most, usual]);
  const refused = most < 1 ? [-0.01, 1] : [least - 1, most + 1, least + 0.5];
  for (const value of refused) expect(() => parse(value)).toThrow(`${flag} must be`);
});

it.each([
  ["runner", "--memory", "1MB", 1e6],
  ["run", "--nodes", "7..7", 7],
  ["run", "--nodes", "1_0..1_2,20", [10, 11, 12, 20]],
  ["run", "--set", "a=1_0,b, ", { a: [10, "b", " "] }],
  ["run", "--network", "cyclon:frozen", { topology: "cyclon", frozen: true }],
  ["run", "--latency", "5", { latency: "constant", latencyMs: 5 }],
])("%s %s accepts %s", (command, flag, text, value) => {
  expect(optionOf(command, flag).parseArg!(text, undefined)).toEqual(value);
});

it.each([
  ["runner", "--memory", "999999B", "must be a size"],
  ["runner", "--memory", "much", "must be a size"],
  ["run", "--nodes", "8..7", "the smaller first"],
  ["run", "--nodes", "7.5..9", "two whole numbers"],
  ["run", "--nodes", "7..9.5", "two whole numbers"],
  ["run", "--network", "ring:thawed", "--network must be one of"],
  ["run", "--network", "rign:frozen", "--network must be one of"],
  ["run", "--latency", "uniform:1", "--latency must be uniform:"],
  ["run", "--latency", "uniform:1:2:3", "--latency must be uniform:"],
])("%s %s refuses %s", (command, flag, text, message) => {
  expect(() => optionOf(command, flag).parseArg!(text, undefined)).toThrow(message);
});

it("counts the findings of the doctor", () => {
  const levels = ["ok", "ok", "warn", "bad", "ok", "warn"] as const;
  const findings = levels.map((level) => ({ name: "n", level, found: "f", advice: "a" }));
  expect(renderFindings(findings).split("\n").slice(-2)).toEqual([
    "warn  n  f      a",
    "3 ok, 2 warn, 1 bad",
  ]);
});
