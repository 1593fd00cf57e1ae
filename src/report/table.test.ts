/** Columns without a figure are left out, those of text stay. */
import { expect, it } from "vitest";
import { figureColumns, htmlTable } from "./table.js";

const titlesOf = (html: string): string[] =>
  [...html.matchAll(/<th scope="col"[^>]*>([^<]*)</g)].map(([, title]) => title!);

it("leaves out a measure that no run has", () => {
  const columns = figureColumns("Run", "Rounds", "Lost");
  const rows = [
    ["push", "17", "–"],
    ["pull", "–", "–"],
  ];
  expect(titlesOf(htmlTable({ caption: "Runs", columns, rows }))).toEqual(["Run", "Rounds"]);
  expect(titlesOf(htmlTable({ caption: "Runs", columns, rows: [] }))).toHaveLength(3);
});

it("prints once what all rows of a wide table share, and explains its words", () => {
  const columns = figureColumns("Run", "a", "b", "c", "d", "e", "Floor", "Trials");
  const rows = ["push", "pull"].map((run) => [run, "1 ± 2", run, run, run, run, run, "3"]);
  const html = htmlTable({ caption: "Runs", columns, rows });
  expect(titlesOf(html)).toEqual(["Run", "b", "c", "d", "e", "Floor"]);
  expect(html).toContain("<caption>Runs. a: 1 ± 2, Trials: 3</caption>");
  expect(html).toContain("<dt>Floor</dt> <dd>smaller changes do not count</dd>");
});

it("keeps a run that has none of the settings in which two differ", () => {
  const columns = ["Setting", "plain", "lossy"].map((title) => ({ title, align: "left" as const }));
  const html = htmlTable({ caption: "Changed", columns, rows: [["network loss", "–", "0.1"]] });
  expect(titlesOf(html)).toEqual(["Setting", "plain", "lossy"]);
});
