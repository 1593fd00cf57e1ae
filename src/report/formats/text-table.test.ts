import { describe, expect, it } from "vitest";
import { wrapLines, renderTable, wrapped } from "./text-table.js";
import type { Column } from "../table.js";

const columns: readonly Column[] = [
  { title: "name", align: "left" },
  { title: "count", align: "right" },
];

describe("renderTable", () => {
  it("aligns columns and leaves no blanks at line ends", () => {
    const rows = [
      ["push", "5"],
      ["push-pull", "12345"],
    ];
    expect(renderTable(columns, rows)).toBe("name       count\npush           5\npush-pull  12345");
    expect(renderTable([...columns].reverse(), [["5", "push"]])).toBe("count  name\n    5  push");
  });

  it("gives a name that does not fit its own line, and keeps the other rows compact", () => {
    const rows = [
      ["production-cluster-before", "5"],
      ["push-pull", "6"],
    ];
    expect(renderTable(columns, rows, 30).split("\n")).toEqual([
      "name       count",
      "production-cluster-before",
      "               5",
      "push-pull      6",
    ]);
    expect(renderTable(columns, rows, 32)).toContain("production-cluster-before      5");
  });

  it("wraps a long text in the last column", () => {
    const rows = [["5", "the budget ended before it was decided"]];
    expect(renderTable(columns.toReversed(), rows, 30).split("\n")).toEqual([
      "count  name",
      "    5  the budget ended before",
      "       it was decided",
    ]);
  });

  it.each([0, 20, 30, 36, 37])("loses no character of any cell at a width of %d", (width) => {
    const row = ["a".repeat(12), "b".repeat(12), "c".repeat(9)];
    const left = row.map((): Column => ({ title: "", align: "left" }));
    expect(renderTable(left, [row], width).trim().split(/\s+/)).toEqual(row);
  });
});

describe("texts for a terminal", () => {
  it("are wrapped at spaces, and lose no word", () => {
    const text = `${"gossip ".repeat(14)}ends${" here".repeat(3)}`;
    const lines = wrapped(text).split("\n");
    expect(lines.map((line) => line.length)).toEqual([76, 40]);
    expect(lines.join(" ")).toBe(text);
    expect(wrapLines("one two three four", 9, "- ")).toEqual(["- one two", "  three", "  four"]);
  });
});

describe("a character takes its width in a terminal", () => {
  it("in a table", () => {
    const columns: Column[] = [
      { title: "Name", align: "left" },
      { title: "ms", align: "right" },
    ];
    const rows = ["解析する", "🚀 fast", "cafe\u0301"].map((name) => [name, "1"]);
    expect(renderTable(columns, rows).split("\n")).toEqual([
      "Name      ms",
      "解析する   1",
      "🚀 fast    1",
      "cafe\u0301       1",
    ]);
  });

  it("in wrapped text", () => {
    expect(wrapLines("解析 解析 ab", 10, "名 ")).toEqual(["名 解析", "   解析 ab"]);
  });
});
