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

  it("shortens names until the table fits", () => {
    const text = renderTable(
      columns,
      [
        ["a".repeat(90), "5"],
        ["b", "6"],
      ],
      40,
    );
    const widths = text.split("\n").map((line) => [...line].length);
    expect(Math.max(...widths)).toBe(40);
    expect(text).toContain("a…");
  });

  it("keeps names distinct that begin or end alike", () => {
    const names = ["before", "after"].flatMap((end) => [`production-cluster-${end}`, `p-${end}`]);
    const text = renderTable(
      columns,
      names.map((name) => [name, "5"]),
      22,
    );
    expect(text).toContain("productio…efore");
    expect(new Set(text.split("\n")).size).toBe(5);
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
