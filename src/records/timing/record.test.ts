/** Timing records: which files are read, and which are refused with one line. */
import { describe, expect, it } from "vitest";
import { randomRecord } from "../../../test/cli/measured.js";
import { InputError } from "../../shared/errors.js";
import { floorOf, parseFloors } from "./floors.js";
import { readProfile } from "./profile.js";
import { parseTimingRecord, renderTimingRecord, type TimingRecord } from "./record.js";

const { header, rows } = randomRecord([], { commits: { base: "a", head: null } });
const record: TimingRecord = {
  header: { ...header, canaries: [] },
  rows: [
    { ...rows[0]!, id: "</script>", scope: "call", status: "failed", note: "exit 9", rounds: [] },
  ],
};
const text = renderTimingRecord(record);

describe("measure record", () => {
  it("is read back unchanged, and written again to the same bytes", () => {
    const read = parseTimingRecord("r", text);
    expect(read).toEqual(record);
    expect(renderTimingRecord(read)).toBe(text);
  });

  it.each([
    ["nothing", "", "line 1 is not valid JSON"],
    ["a cut line", text.slice(0, -20), "is partial: it has 0 of 1 rows"],
    ["a cut file", text.split("\n")[0]!, "is partial: it has 0 of 1 rows"],
    [
      "a newer schema",
      text.replace('"schema":1', '"schema":2'),
      "newer hearsay (unknown schema 2)",
    ],
    ["an endless number", text.replace('"floor":0.02', '"floor":1e999'), "line 2: verdict.floor"],
    ["a wrong row after a blank line", text.replace("\n", "\n\n{}\n"), "line 3"],
    [
      "an unknown field",
      text.replace('"size":1', '"size":1,"x":1'),
      "line 2 was written by a newer",
    ],
    [
      "an unknown field in a damaged row",
      text.replace('"size":1', '"size":-1,"x":1'),
      "line 2: size",
    ],
    [
      "an unknown choice",
      text.replace('"call"', '"x"'),
      'newer hearsay (unknown value "x" of "scope")',
    ],
    ["a number for a choice", text.replace('"call"', "1"), "line 2: scope"],
    ["a missing choice", text.replace('"scope":"call",', ""), "line 2: scope"],
    ["a row twice", `${text.replace('"rows":1', '"rows":2')}${text.split("\n")[1]}`, "twice"],
    ["deep nesting", `${"[".repeat(1e5)}`, "line 1 is not valid JSON"],
  ])("refuses %s in one line", (_, damaged, message) => {
    expect(() => parseTimingRecord("r", damaged)).toThrow(InputError);
    try {
      parseTimingRecord("r", damaged);
    } catch (error) {
      expect((error as Error).message).toContain(message);
      expect((error as Error).message).not.toContain("\n");
    }
  });
});

it("a profile without a call tree gets each function as a root, in the times of its row", () => {
  const functions = [
    { name: "f", file: "a.js", line: 1, base: 30, head: 10 },
    { name: "g", file: "a.js", line: 2, base: 10, head: 10 },
  ];
  const stored = { files: { base: "b", head: "h" }, functions };
  const { calls } = readProfile(stored, (side) => (side === "base" ? 4 : null));
  expect(calls).toMatchObject([
    { name: "f", parent: -1, totals: [3, 10] },
    { name: "g", parent: -1, totals: [1, 10] },
  ]);
});

describe("floors", () => {
  it("need ten values, are three robust deviations wide, and are never below the minimum", () => {
    const past = [0.01, -0.01, 0.01, -0.01, 0.01, -0.01, 0.01, -0.01, 0.01, -0.01];
    const floors = { class: "c", rows: { a: past, b: past.slice(1), c: past.map(() => 0) } };
    expect(floorOf(floors, "a", 0.02)).toBeCloseTo(Math.expm1(3 * 1.4826 * 0.01), 12);
    expect(floorOf(floors, "b", 0.02)).toBe(0.02);
    expect(floorOf(floors, "c", 0.02)).toBe(0.02);
    expect(floorOf(null, "a", 0.02)).toBe(0.02);
    expect(() => parseFloors("f", '{"class":1}')).toThrow(InputError);
  });
});
