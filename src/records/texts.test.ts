/** Tests of the files directly in this folder: JSON and its limits, machine facts, and modules without shared memory. */
import { createHash } from "node:crypto";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import * as z from "zod";
import { checkClasses } from "./classes.js";
import { textOf } from "../shared/text/decode.js";
import { parseJson } from "./json-text.js";
import { jiffiesOf, readMachine } from "./machine.js";
import { unshared } from "../shared/unshared.js";
import { schemasByKind } from "../cli/records/read.js";
import { numbersIn, recordText } from "./record-text.js";
import type { TrialRecord } from "./run/record.js";

describe("JSON", () => {
  it("is read in the encoding that its byte order mark names", () => {
    const files = [[], [65], [0xef, 0xbb, 0xbf, 65], [0xff, 0xfe, 65, 0], [0xfe, 0xff, 0, 65]];
    expect(files.map((bytes) => textOf(Uint8Array.from(bytes)))).toEqual(["", "A", "A", "A", "A"]);
  });

  it("may be nested 64 levels deep", () => {
    const nested = (depth: number): string =>
      `[{},[],${'{"a":'.repeat(depth - 1)}1${"}".repeat(depth - 1)},[]]`;
    expect(parseJson("f", nested(64))).toHaveLength(4);
    expect(() => parseJson("f", nested(65))).toThrow("f is nested 65 deep, 64 is the limit");
  });

  it("has each field once, whatever its strings contain", () => {
    const value = { "": ':\\":[', "\\": [{ a: null }, "", { a: "{" }] };
    expect(parseJson("f", JSON.stringify(value))).toEqual(value);
    expect(() => parseJson("f", '[{"":1,"b":{"":2},"":3}]')).toThrow("f contains a field twice");
  });

  it("is written with a line for each list of numbers", () => {
    const value = { a: [1, null, "b"], b: [{}, undefined, [2]], c: undefined, d: { e: null } };
    expect([...recordText(value)]).toEqual([
      '{\n "a": [1,null,"b"],\n "b": [\n  {},\n  null,\n  [2]\n ],\n "d": {\n  "e": null\n }\n}\n',
    ]);
  });

  it("is written in pieces of 2^20 characters or more", () => {
    const lengthsOf = (length: number): number[] =>
      [...recordText("a".repeat(length - 2))].map((piece) => piece.length);
    expect([lengthsOf(2 ** 20 - 1), lengthsOf(2 ** 20)]).toEqual([[2 ** 20], [2 ** 20, 1]]);
    const series = { time: [0, 1, 2, 3], measures: { a: [], b: [] } };
    expect(numbersIn({ series } as unknown as TrialRecord)).toBe(20);
  });
});

it.each(["run", "sweep", "validate", "views"] as const)(
  "keeps the limits of a record of %s",
  async (kind) => {
    const limitsOf = (schema: unknown, path: string): string[] => {
      if (typeof schema !== "object" || schema === null) return [];
      const entries = Object.entries(schema);
      const own = entries.filter(
        ([name, value]) => /^(min|max)/.test(name) && Math.abs(value as number) < 2 ** 52,
      );
      const below = entries.flatMap(([name, value]) =>
        limitsOf(value, /^(properties|items|anyOf|\d+)$/.test(name) ? path : `${path}.${name}`),
      );
      return own.length === 0 ? below : [`${path} ${own.flat().join(" ")}`, ...below];
    };
    const { parse } = (await schemasByKind())[kind];
    expect(limitsOf(z.toJSONSchema(parse), "").join("\n")).toMatchSnapshot();
  },
);

it("compares times of two classes only when asked to", () => {
  const a = { source: "a", class: "1" };
  const b = { source: "b", class: "2" };
  expect(() => checkClasses(a, b, false)).toThrow(
    '"a" and "b" are of two classes of machine (1, 2)',
  );
  for (const other of [a, { source: "c" }]) checkClasses(a, other, false);
  checkClasses({ source: "c" }, b, false);
  checkClasses(a, b, true);
});

describe("a machine", () => {
  const ROOT = "no such folder";
  const CPU = "/sys/devices/system/cpu";
  const machineOf = (files: Readonly<Record<string, string>>) =>
    readMachine(ROOT, (file) => files[file] ?? null);

  it("is unknown without its files", () => {
    expect(new Set(Object.values(machineOf({})))).toEqual(new Set([null]));
    const broken = {
      "/proc/loadavg": "1",
      "/proc/stat": "cpu 0 0 0 0 0 0 0 0",
      [join(ROOT, "asconfig.json")]: "{",
    };
    expect(machineOf(broken)).toEqual(machineOf({}));
    expect(machineOf({ "/proc/cpuinfo": "processor : 0" }).load).toBeNull();
    expect(jiffiesOf(() => "cpu 1 2 3 4 5 6 7")).toBeNull();
  });

  it("is read from its files", () => {
    const files = {
      "/proc/cpuinfo": "processor : 0\nmicrocode : 0x2a\nflags : a hypervisor b\nprocessor : 1\n",
      "/proc/loadavg": "3.0 5.0 7.0",
      "/proc/stat": "cpu  1 2 3 4 5 6 9 10 99 99\ncpu0 1",
      [`${CPU}/cpu0/cpufreq/scaling_governor`]: "powersave\n",
      [`${CPU}/intel_pstate/no_turbo`]: "1\n",
      [`${CPU}/smt/active`]: "1\n",
      [join(ROOT, "package-lock.json")]: "lock",
      [join(ROOT, "asconfig.json")]:
        '{"options":{"a":1},"targets":{"release":{"outFile":"f","b":2}}}',
    };
    expect(machineOf(files)).toEqual({
      microcode: "0x2a",
      governor: "powersave",
      boost: false,
      smt: true,
      container: "virtual machine",
      lockfile: createHash("sha256").update("lock").digest("hex").slice(0, 16),
      assemblyScript: null,
      compileFlags: '{"a":1,"b":2}',
      load: 1.5,
      steal: 0.25,
    });
    expect(machineOf({ ...files, [`${CPU}/cpufreq/boost`]: "1" }).boost).toBe(true);
  });

  it.each([
    ["/.dockerenv", "docker"],
    ["/run/.containerenv", "podman"],
    ["/var/run/secrets/kubernetes.io/serviceaccount/namespace", "kubernetes"],
  ])("with %s is a container", (file, name) => {
    expect(machineOf({ [file]: "" }).container).toBe(name);
  });
});

it("clears the bit of shared memory after long sections and names, and no other bit", () => {
  const header = [0, 97, 115, 109, 1, 0, 0, 0];
  // 300 and 128 take two bytes each. The bytes 2 look like imports of a memory.
  const custom = [0, 0xac, 2, ...new Array<number>(300).fill(2)];
  const call = [1, 2, 0x80, 1, ...new Array<number>(128).fill(2), 0, 0x81, 1];
  const moduleOf = (limits: number): Uint8Array =>
    Uint8Array.from([...header, ...custom, 2, 0x90, 1, 2, ...call, 1, 2, 1, 2, 2, limits, 3, 3]);
  expect(unshared(moduleOf(3))).toEqual(moduleOf(1));
  const without = Uint8Array.from([...header, 2, 0x88, 1, 1, ...call, 0, 4, 0, 2, 3, 3]);
  expect(unshared(without)).toEqual(without);
});
