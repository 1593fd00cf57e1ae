/**
 * Tests markup that generated reports seldom have: limits of tables and pages, old pages, users'
 * scripts, the index.
 */
import { expect, it } from "vitest";
import { argumentsOf, flagsOf } from "./command-text.js";
import type { PageContent } from "./content.js";
import { renderIndex } from "./formats/index-page.js";
import { renderOpenMetrics } from "./formats/openmetrics.js";
import { readHeading } from "./read-heading.js";
import { renderPage } from "./formats/render-page.js";
import { figureColumns, htmlTable, withShort } from "./table.js";

it("moves equal columns into the caption from 8 columns and 2 rows on", () => {
  const captionOf = (columns: number, rows: number): string => {
    const titles = [..."bcdefgh"].slice(0, columns - 1);
    const row = (at: number): string[] => [
      "run",
      "1",
      "2×",
      ...titles.slice(2).map(() => String(at)),
    ];
    const table = {
      caption: "T",
      columns: figureColumns("a", ...titles),
      rows: [0, 1].slice(0, rows).map(row),
    };
    return /<caption>(.*)</.exec(htmlTable(withShort(table, { c: "c" })))![1]!;
  };
  expect([captionOf(7, 2), captionOf(8, 1), captionOf(8, 2)]).toEqual(["T", "T", "T. b: 1"]);
});

it("collapses legends of more than 3 entries", () => {
  const htmlOf = (name: string, ...titles: string[]): string =>
    htmlTable({
      caption: "T",
      columns: figureColumns("Run", ...titles),
      rows: [[name, ...titles]],
    });
  const words = ["p50", "p90", "p99", "Base"];
  expect([3, 4].map((count) => htmlOf("n", ...words.slice(0, count)).includes("<details"))).toEqual(
    [false, true],
  );
});

it("uses a smaller font for an answer of more than 110 characters", () => {
  const texts = { kind: "run", question: "", state: "fine", status: "", client: "client" } as const;
  const content: Omit<PageContent, "answer"> = {
    ...texts,
    notes: [],
    goals: [],
    origins: [],
    sections: [],
    data: {},
  };
  const isLong = (length: number): boolean =>
    renderPage({ ...content, answer: "a".repeat(length) }, "").includes('<h1 class="answer long">');
  expect([110, 111].map(isLong)).toEqual([false, true]);
});

it("reads the heading of a page of an older release", () => {
  const parts = [
    '<p class="brand">hearsay <span>run · <time datetime="2026">',
    "<h1>A &amp; B</h1>",
    '<p class="finding"><b>A</b> wins</p>',
  ];
  const about = { kind: "run", question: "A & B", answer: "A wins", createdAt: "2026" };
  expect(readHeading(parts.join(""))).toEqual({ ...about, state: "fine" });
  expect(readHeading(`${parts.join("")}<p class="status partial">`)).toEqual({
    ...about,
    state: "partial",
  });
  for (const missing of parts)
    expect(readHeading(parts.join("").replace(missing, ""))).toBeUndefined();
  expect(readHeading('<meta name="hearsay" content="{">')).toBeUndefined();
});

it("has a search field in an index of two or more reports", () => {
  const states = ["missed", "wrong", "missed", "met"] as const;
  const entries = states.map((state, at) => {
    return {
      state,
      kind: "run",
      question: "q",
      answer: "a",
      file: `${at} .html`,
      createdAt: `2026-03-1${at}T09:15:07Z`,
    };
  });
  const pages = [0, 1, 2, 4].map((count) => renderIndex(entries.slice(0, count)));
  const parts = ['<ul class="index">', '<div id="find"', "<script>"];
  expect(pages.map((page) => parts.filter((part) => page.includes(part)).length)).toEqual([
    0, 1, 3, 3,
  ]);
  expect(/<header>.*?<\/li>/s.exec(pages[3]!)![0]).toMatchSnapshot();
});

it("writes samples without labels, and those without a finite value", () => {
  const samples = [NaN, Infinity, -Infinity].map((value) => ({ labels: {}, value }));
  expect(renderOpenMetrics([{ name: "m", help: "h", samples }])).toBe(
    "# TYPE m gauge\n# HELP m h\nm NaN\nm +Inf\nm -Inf\n# EOF\n",
  );
});

it("finds flags with their values in a command", () => {
  const args = argumentsOf("hearsay run --a 'it'\\''s' x --b=2 --c 3");
  expect(flagsOf(args, ["--a", "--b"])).toEqual(["--a", "it's", "--b=2"]);
});
