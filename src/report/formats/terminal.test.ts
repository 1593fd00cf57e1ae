import { PassThrough } from "node:stream";
import { stripVTControlCharacters } from "node:util";
import { expect, it } from "vitest";
import { table, text, type Block } from "../content.js";
import { figureColumns, withShort, type Table } from "../table.js";
import { factLines, renderBlocks } from "./terminal.js";

/** @param columns the terminal's width, or undefined for a pipe */
function linesOf(blocks: readonly Block[], columns?: number): string[] {
  const screen = Object.assign(
    new PassThrough(),
    columns === undefined ? {} : { isTTY: true, columns },
  );
  return stripVTControlCharacters(renderBlocks(blocks, screen)).split("\n");
}

function tableWith([first, ...others]: readonly string[], ...rows: Table["rows"]): Table {
  return { caption: "", columns: figureColumns(first!, ...others), rows };
}

it("shows the short columns that have a figure, under their short titles", () => {
  const whole = tableWith(
    ["Run", "Time", "Bytes", "Loss"],
    ["a", { text: "12", detail: " ± 3" }, "5", "–"],
  );
  const short = withShort(whole, { Run: "run", Time: "ms", Loss: "loss" });
  expect(linesOf(table(short))).toEqual(["run  ms", "a    12"]);
  expect(() => withShort(whole, { Tiem: "ms" })).toThrow("no column Tiem");
});

it("colours a cell by its verdict, and no name that looks like one", () => {
  const screen = Object.assign(new PassThrough(), { isTTY: true, getColorDepth: () => 8 });
  const rows = tableWith(
    ["Row", "Verdict"],
    ["▲ regressed", "same"],
    ["b", { text: "slower", verdict: "worse" }],
  );
  const [, named, judged] = renderBlocks(table(rows), screen).split("\n");
  expect([named, judged]).toEqual([
    "▲ regressed     same",
    "b             \u001B[31mslower\u001B[39m",
  ]);
});

it("continues columns that do not fit in a second table, with the names again", () => {
  const figures = ["1", "2", "3", "4"].map((digit) => digit.repeat(20));
  const wide = table(tableWith(["n", "a", "b", "c", "d"], ["x", ...figures]));
  const words = (columns?: number): string[] =>
    linesOf(wide, columns).map((line) => line.replace(/(.)\1+/g, "$1"));
  expect(words()).toEqual(["n a b c", "x 1 2 3", "", "n d", "x 4"]);
  expect(words(100)).toEqual(["n a b c d", "x 1 2 3 4"]);
});

it("gives a long name its own line in a terminal, and keeps it beside its figures in a pipe", () => {
  const name = "n".repeat(100);
  const blocks = table(tableWith(["Run", "ms"], [name, "12"]));
  expect(linesOf(blocks, 80)).toEqual(["Run       ms", name, "          12"]);
  expect(linesOf(blocks)[1]).toBe(`${name}  12`);
});

it("prints a heading once above its rows, and a row without figures as text", () => {
  const rows = [
    ["case 1", "a", "1"],
    ["case 1", "b", "2"],
    ["case 2", "skipped: it takes a day", "–"],
  ];
  const whole = tableWith(["Case", "Measure", "Value"], ...rows);
  const short = withShort(whole, {
    Case: { title: "", isHeading: true },
    Measure: "m",
    Value: "v",
  });
  expect(linesOf(table(short))).toEqual([
    "  m  v",
    "case 1",
    "  a  1",
    "  b  2",
    "case 2",
    "  skipped: it takes a day",
  ]);
});

it("breaks text between words, but not before a unit", () => {
  expect(linesOf([text(`${"a".repeat(77)} 12\u00a0%`)])).toEqual(["a".repeat(77), "12 %"]);
});

it("prints no control code of a name", () => {
  const blocks = [
    ...table(tableWith(["\x07", "ms"], ["a\rb", "1"])),
    text("c\x07"),
    text("d\x07", "note"),
  ];
  expect(linesOf(blocks)).toEqual(["·    ms", "a·b   1", "c·", "  d·"]);
});

it("aligns the values of facts whose names have wide characters", () => {
  const facts = ["解析する", "parse"].map((name) => ({ name, value: 1, unit: "number" }) as const);
  expect(factLines(facts)).toEqual(["  解析する  1", "  parse     1"]);
});
