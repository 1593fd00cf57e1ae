/**
 * Tests exact figures over commits: every difference is a change, whichever commits were compared.
 */
import { expect, it } from "vitest";
import type { HistoryEntry, HistoryFigure } from "../../../records/history/findings.js";
import { figureTrends } from "./figures.js";

const PLACES = new Map(["ref", "c1", "c2", "c3"].map((commit, place) => [commit, place]));

function entry(key: string, base: string, head: string, day: number): HistoryEntry {
  return {
    key,
    id: key,
    createdAt: `2026-01-0${day}`,
    purpose: "history",
    base,
    head,
    class: "one",
    rows: 1,
  };
}

function figure(key: string, metric: string, base: number, head: number): HistoryFigure {
  return { key, id: "size/a.wasm", metric, unit: "bytes", base, head };
}

it("reports each change of a figure by its commit, from the reference on", () => {
  // c3 was measured before c1. The repository's order wins over the clock.
  const entries = [
    entry("a", "ref", "c3", 1),
    entry("b", "ref", "c1", 2),
    entry("c", "c1", "c2", 3),
  ];
  const figures = [
    figure("a", "raw", 10, 13),
    figure("b", "raw", 10, 10),
    figure("c", "raw", 10, 13),
  ];
  const [series, ...others] = figureTrends(entries, figures, (commit) => PLACES.get(commit));
  expect(others).toEqual([]);
  expect(series).toMatchObject({ row: "size/a.wasm raw", unit: "bytes", changes: [2] });
  expect(series!.points.map(({ commit, value }) => [commit, value])).toEqual([
    ["ref", 10],
    ["c1", 10],
    ["c2", 13],
    ["c3", 13],
  ]);
});

it("leaves out parts of a module, which have rows only if they changed", () => {
  const figures = ["raw", "section code", "function a"].map((metric) => figure("a", metric, 1, 2));
  const found = figureTrends([entry("a", "ref", "c1", 1)], figures, () => undefined);
  expect(found.map(({ row }) => row)).toEqual(["size/a.wasm raw"]);
});

it("keeps values with different units apart, such as two kinds of digest", () => {
  const entries = [entry("a", "ref", "c1", 1), entry("b", "c2", "c3", 2)];
  const digests = (key: string, unit: string, value: number): HistoryFigure => {
    return { key, id: "protocol/push", metric: "digest", unit, base: value, head: value };
  };
  const figures = [digests("a", "32 bits", 1), digests("b", "32 bits of course", 2)];
  const found = figureTrends(entries, figures, (commit) => PLACES.get(commit));
  expect(found.map(({ row, changes }) => [row, changes])).toEqual([
    ["protocol/push digest", []],
    ["protocol/push digest", []],
  ]);
});
