/** Tests how JSON is decoded, parsed within its limits, and written. */
import { describe, expect, it } from "vitest";
import { textOf } from "../shared/text/decode.js";
import { parseJson } from "./json-text.js";
import { numbersIn, recordText } from "./record-text.js";
import type { TrialRecord } from "./run/record.js";

describe("JSON", () => {
  it("is read in the encoding that its byte order mark names", () => {
    const files = [[], [65], [0xef, 0xbb, 0xbf, 65], [0xff, 0xfe, 65, 0], [0xfe, 0xff, 0, 65]];
    expect(files.map((bytes) => textOf(Uint8Array.from(bytes), "f"))).toEqual([
      "",
      "A",
      "A",
      "A",
      "A",
    ]);
  });

  it("may be nested 64 levels deep", () => {
    const nested = (depth: number): string =>
      `[{},[],${'{"a":'.repeat(depth - 1)}1${"}".repeat(depth - 1)},[]]`;
    expect(parseJson("f", nested(64))).toHaveLength(4);
    expect(() => parseJson("f", nested(65))).toThrow("f is nested 65 levels deep; the limit is 64");
  });

  it("has each field once, whatever its strings contain", () => {
    const value = { "": ':\\":[', "\\": [{ a: null }, "", { a: "{" }] };
    expect(parseJson("f", JSON.stringify(value))).toEqual(value);
    expect(() => parseJson("f", '[{"":1,"b":{"":2},"":3}]')).toThrow("f contains a duplicate key");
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
