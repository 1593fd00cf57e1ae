/** All that the page and the terminal show for a history, for short, long and changing series. */
import { expect, it } from "vitest";
import { briefLines, contentLines } from "../../../../test/content-lines.js";
import { hashOf, lineOf } from "../../../../test/outcomes.js";
import { trendContent } from "./document.js";
import type { HistoryEntry } from "../../../records/history/findings.js";
import { inOrder } from "./commit-order.js";
import { referencesOf, trendOf, type Trend } from "./trend.js";
import { terminalText } from "../../../../test/terminal.js";

const commit = (at: number): string => `${at}a`.padEnd(40, "f");
const entryAt = (at: number, more: Partial<HistoryEntry> = {}): HistoryEntry => ({
  key: `key${at}`,
  id: `id${at}`,
  createdAt: new Date(Date.UTC(2026, 0, 1 + at, 9, 26, 53)).toISOString(),
  purpose: "history",
  base: "a long name of a reference",
  head: commit(at),
  class: "m",
  rows: 1000 + at,
  ...more,
});

/** @param rows the level of each row at each commit; a row has no point where it is undefined */
function history(
  count: number,
  rows: Record<string, (at: number) => number | undefined>,
  figures: Record<string, (at: number) => number> = {},
) {
  const entries = Array.from({ length: count }, (_, at) =>
    entryAt(at, at === 10 ? { head: commit(9) } : {}),
  );
  const points = entries.flatMap(({ key }, at) =>
    Object.entries(rows).flatMap(([row, level]) => {
      const delta = (level(at) ?? NaN) + ((at * 0.618) % 1) / 100;
      return Number.isNaN(delta)
        ? []
        : [
            {
              key,
              row,
              delta,
              low: delta - 0.01 * (1 + (at % 3)),
              high: delta + 0.01,
              floor: at === 1 ? 0.005 : 0.002,
            },
          ];
    }),
  );
  const exact = entries.flatMap(({ key }, at) =>
    Object.entries(figures).map(([metric, value]) => ({
      key,
      id: "size/a",
      metric,
      unit: "bytes",
      base: value(-1),
      head: value(at),
    })),
  );
  return { entries, trend: trendOf({ entries, points, figures: exact }, () => undefined) };
}

const summary = (trend: Trend, isChosen = false): string =>
  terminalText(trendContent(trend, [], { isChosen }));

it("changes of times and of exact figures", () => {
  const { entries, trend } = history(
    14,
    {
      flat: () => 0,
      small: (at) => (at < 5 ? 0 : 0.05),
      twice: (at) => (at < 3 ? 0 : at < 10 ? -0.3 : -0.2),
      once: (at) => (at === 0 ? 0 : undefined),
      two: (at) => (at < 2 ? at : undefined),
    },
    {
      raw: (at) => 1000 + Math.floor((at + 1) / 6),
      gzip: () => 5,
      brotli: (at) => Number(at > 1),
      digest: (at) => (at < 4 ? 255 : 4096),
    },
  );
  const others = [entryAt(20, { purpose: "gate", base: null })];
  const whole = {
    ...trend,
    others: 1,
    references: [{ commit: commit(99), since: entries[0]!.createdAt }, ...trend.references],
  };
  expect(
    contentLines(
      trendContent(whole, [...entries, ...others], {
        argumentsOf: (key) => ["--suite", key],
        subjectOf: (name) =>
          name === commit(5) ? "parser: check every token of a long input twice" : undefined,
      }),
    ),
  ).toMatchSnapshot();
  expect(
    `${summary(whole)}\n${summary(trend, true)}\nnumbers: ${hashOf(lineOf(trend))}`,
  ).toMatchSnapshot();
});

it.each([
  ["confirmed", 7],
  ["unconfirmed", 13],
])("the first chart shows the %s slowdown of the headline, not a larger speed-up", (_, from) => {
  const { entries, trend } = history(14, {
    faster: (at) => (at < from ? 0 : -0.5),
    slower: (at) => (at < from ? 0 : 0.1),
  });
  const { answer, chart } = trendContent(trend, entries);
  expect(answer).toMatch(/slower takes .* more time/);
  expect(chart?.model.title).toBe("slower");
});

it("answers without a change report which rows could show one", () => {
  const short = (at: number): number | undefined => (at < 5 ? 0 : undefined);
  const flat = (): number => 0;
  const cases = [
    history(0, {}),
    history(3, { a: flat }),
    history(6, { a: short, b: short }),
    history(6, { a: flat, b: short, c: short }),
  ];
  cases.push(
    history(6, { a: flat }),
    history(6, { a: flat, b: flat }),
    history(6, { a: (at) => (at < 3 ? 0 : -1) }),
    history(1, {}, { raw: flat }),
  );
  const contents = cases.map(({ entries, trend }) => trendContent(trend, entries));
  expect(
    briefLines(
      contents,
      cases.map(({ trend }) => summary(trend)),
    ),
  ).toMatchSnapshot();
});

it("long series lose their whiskers, and creep is a sloping level", () => {
  const contents = [60, 61].map((count) => {
    const { trend } = history(count, { a: (at) => at / 500 });
    const series = { ...trend.series[0]!, scale: { atZero: 1e5, format: "nanoseconds" as const } };
    return trendContent({ ...trend, series: [series] }, []);
  });
  expect(briefLines(contents)).toMatchSnapshot();
});

it("points of one commit are ordered by time, and only an anchor to another commit is a new reference", () => {
  const points = [
    { commit: "b", createdAt: "1" },
    { commit: "a", createdAt: "3" },
    { commit: "a", createdAt: "2" },
  ];
  expect(inOrder(points, (name) => "ab".indexOf(name))).toEqual(points.toReversed());
  const entries = [
    entryAt(0, { head: null }),
    entryAt(1, { base: "r" }),
    entryAt(2, { purpose: "anchor", base: "r", head: "r" }),
  ];
  expect(referencesOf(entries).map((each) => each.commit)).toEqual(["r"]);
});
