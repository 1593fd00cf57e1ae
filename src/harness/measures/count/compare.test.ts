import { expect, it } from "vitest";
import { isSameWork } from "../../../records/timing/work.js";
import { workOf } from "./compare.js";
import type { FunctionCount, RowCounts } from "./messages.js";

type Brief = readonly [name: string, line: number | null, code: string, steps: number];

function side(functions: readonly Brief[], changes: Partial<RowCounts> = {}): RowCounts {
  const counts = functions.map(([name, line, code, steps], index): FunctionCount => ({
    name,
    file: "a.js",
    line,
    offset: line ?? index,
    code,
    steps,
    skipped: 0,
  }));
  const files = { files: [["a.js", "1"]] as const, unseen: null, uncounted: null };
  return { functions: counts, ...files, calls: 2, size: 1, digest: null, ...changes };
}

const base = side([
  ["f", 1, "F", 100],
  ["", 2, "A", 10],
  ["", 3, "B", 20],
]);

it("follows functions that moved or were renamed, and identifies a new one without a name", () => {
  const head = side([
    ["", 1, "C", 6],
    ["", 5, "A", 10],
    ["", 6, "B", 20],
    ["g", 9, "F", 100],
  ]);
  expect(workOf({ base, head }, { base, head }, [])).toMatchObject({
    base: 65,
    head: 68,
    isEqual: false,
    isRepeatable: true,
    functions: [{ name: "", line: 1, base: 0, head: 3, isEdited: false }],
  });
});

it("pairs the edited functions of a stripped module only if both sides have equally many", () => {
  const pairsOf = (...functions: Brief[]) =>
    workOf({ base: side([["", null, "A", 100]]), head: side(functions) }, null, []).functions.map(
      (each) => `${each.base} → ${each.head}`,
    );
  expect(pairsOf(["", null, "B", 300])).toEqual(["50 → 150"]);
  expect(pairsOf(["", null, "C", 2], ["", null, "B", 300])).toEqual(["0 → 150", "0 → 1", "50 → 0"]);
});

it("does not treat equal sums as equal counts", () => {
  const head = side([
    ["f", 1, "G", 110],
    ["", 2, "A", 10],
    ["", 3, "B", 10],
  ]);
  const work = workOf({ base, head }, { base, head }, []);
  expect([work.base, work.head, work.isEqual]).toEqual([65, 65, false]);
  expect(work.functions).toMatchObject([{ name: "f", isEdited: true }, { line: 3 }]);
});

it("names no function whose count is not repeatable", () => {
  const [head, again] = [130, 131].map((steps) =>
    side([
      ["f", 1, "F", steps],
      ["", 2, "A", 12],
    ]),
  );
  const work = workOf({ base, head: head! }, { base, head: again! }, []);
  expect([work.isRepeatable, work.functions.map(({ line }) => line)]).toEqual([false, [2, 3]]);
});

it.each<[Partial<RowCounts>, string[], boolean]>([
  [{}, [], true],
  [{}, ["a.patch"], false],
  [{ unseen: "starts another process" }, [], false],
])("equal counts with %j and suspects %j are the same work: %s", (changes, suspects, isSame) => {
  expect(isSameWork(workOf({ base, head: { ...base, ...changes } }, null, suspects))).toBe(isSame);
});

it("calls a row unedited only if its code is equal, and every count that repeats", () => {
  const one = (code: string, steps: number, changes = {}) => side([["f", 1, code, steps]], changes);
  const old = one("F", 100);
  const isUnedited = (head: RowCounts, again = head, file = "a.js") =>
    workOf({ base: old, head }, { base: old, head: again }, [file]).isUnedited === true;
  expect(isUnedited(old)).toBe(true);
  expect(isUnedited(one("F", 101), one("F", 99))).toBe(true);
  expect(isUnedited(one("F", 101))).toBe(false);
  expect(isUnedited(one("G", 100))).toBe(false);
  expect(isUnedited(one("G", 101), one("G", 99))).toBe(false);
  expect(isUnedited(one("F", 100, { uncounted: "starts another process" }))).toBe(false);
  expect(isUnedited(old, old, "addon.node")).toBe(false);
});
