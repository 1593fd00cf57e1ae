/** Split and merge give the same bytes, and parts of other runs are refused. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { randomRecord } from "../../../test/cli/measured.js";
import { InputError } from "../../shared/errors.js";
import { judgedAgain } from "../../harness/verdicts/merged.js";
import { pastTimes, shardOf } from "../../harness/measures/timing/shards.js";
import { mergeParts, splitRecord, type Part } from "./merge.js";
import { renderTimingRecord, type TimingHeader, type TimingRecord } from "./record.js";

const SAMPLED = ["a/1/ts", "a/1/wasm", "b/2/ts", "c/3/ts", "d/4/ts"].map((id, index) => ({
  id,
  percent: index === 2 ? 5 : 0,
}));
const whole = randomRecord(SAMPLED);

const named = (records: readonly TimingRecord[]): Part[] =>
  records.map((record, index) => ({ name: `part ${index + 1}`, record }));
const merged = (records: readonly TimingRecord[]): TimingRecord =>
  judgedAgain(mergeParts(named(records)));
const withHeader = (record: TimingRecord, header: Partial<TimingHeader>): TimingRecord => ({
  ...record,
  header: { ...record.header, ...header },
});

describe("split and merge", () => {
  it("give the same bytes, whatever the number and order of parts", async () => {
    const text = renderTimingRecord(whole);
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: SAMPLED.length }), fc.gen(), (count, generate) => {
        const parts = splitRecord(whole, count);
        const order = generate(fc.shuffledSubarray, parts, { minLength: count });
        expect(renderTimingRecord(merged(order))).toBe(text);
      }),
      { numRuns: 20 },
    );
    expect(() => splitRecord(whole, SAMPLED.length + 1)).toThrow(InputError);
  });

  it("split again what was merged, to the same bytes", () => {
    const command = "hearsay compare a b --shard 1/2 --out o1";
    const again = withHeader(whole, { command, plan: undefined });
    const text = renderTimingRecord(judgedAgain(again));
    expect(renderTimingRecord(merged(splitRecord(again, 2)))).toBe(text);
  });

  it("keep a refused file that only a later part has", () => {
    const [first, second] = splitRecord(whole, 2);
    const leftOut = [{ file: "a.js", cause: "it lacks ignored data", isRefused: true as const }];
    expect(merged([first!, withHeader(second!, { leftOut })]).header.leftOut).toEqual(leftOut);
  });

  it("keep rows of one benchmark and several metrics in their places", () => {
    const twice = whole.rows.map((row) => ({ ...row, metric: "cpu" }));
    const rows = [...whole.rows, ...twice];
    const record = judgedAgain({ header: { ...whole.header, rows: rows.length }, rows });
    const text = renderTimingRecord(record);
    expect(renderTimingRecord(merged(splitRecord(record, 3)))).toBe(text);
  });

  const [one, two] = splitRecord(whole, 2) as [TimingRecord, TimingRecord];
  const cases: readonly (readonly [string, readonly TimingRecord[], string])[] = [
    ["a missing part", [one], "shard 2 of 2 is missing"],
    ["a part twice", [one, two, one], "both shard 1 of 2"],
    ["another seed", [one, withHeader(two, { seed: 2 })], "differ in their seed"],
    ["other commits", [one, withHeader(two, { commits: { base: "x", head: "b" } })], "commits"],
    ["another configuration", [one, withHeader(two, { configHash: "x" })], "config hash"],
    ["a partial part", [one, withHeader(two, { status: "partial" })], "part 2 is partial"],
    [
      "no plan",
      [one, two].map(({ header: { plan: _, ...header }, rows }) => ({ header, rows })),
      "does not list the rows",
    ],
    [
      "a shard beyond the count",
      [one, two, withHeader(two, { shard: { index: 3, count: 2 } })],
      "exceeds the shard count",
    ],
    [
      "a row in two parts",
      [one, { header: two.header, rows: [...two.rows, one.rows[1]!] }],
      "part 1 and part 2 both have a/1/ts",
    ],
    [
      "a planned row that nobody has",
      [one, { header: two.header, rows: two.rows.slice(0, -1) }],
      "row c/3/ts is missing",
    ],
    [
      "a row that was not planned",
      [one, { header: two.header, rows: [...two.rows, { ...two.rows[1]!, id: "new" }] }],
      "the plan lacks new",
    ],
  ];
  it.each(cases)("refuse %s", (_, parts, message) => {
    expect(() => mergeParts(named(parts))).toThrow(message);
  });
});

describe("shards that ran separately", () => {
  const plan = ["canary/x", "a", "b"];
  const shard = (index: number, percent: number, canary: number): TimingRecord => {
    const id = index === 1 ? "a" : "b";
    const record = randomRecord(
      [{ id, percent }],
      { id: `s${index}`, plan, shard: { index, count: 2 } },
      index,
    );
    const moved = randomRecord([{ id: "canary/x", percent: canary }], {}, index + 5).rows[1]!;
    const rows = record.rows.map((row) =>
      row.scope === "canary" ? { ...moved, scope: row.scope } : row,
    );
    return { header: record.header, rows };
  };

  it("keep their own canaries, which apply only to their rows", () => {
    const record = merged([shard(1, 5, 0), shard(2, 5, 3)]);
    expect(record.rows.map(({ id }) => id)).toEqual(["canary/x", "a", "b", "canary/x@2"]);
    expect(record.rows[1]!.verdict.state).toBe("regressed");
    expect(record.rows[2]!.verdict).toMatchObject({
      state: "inconclusive",
      note: "unstable: a canary moved",
    });
    expect(record.header.parts?.map(({ id }) => id)).toEqual(["s1", "s2"]);
    // Judged again from the file alone.
    expect(judgedAgain(record)).toEqual(record);
  });

  it("are judged as one family", () => {
    // Alone, p of about 0.005 passes at 0.05; among 40 rows without a change it does not.
    const weak = { id: "a", percent: 0 };
    const rule = randomRecord([
      weak,
      ...Array.from({ length: 39 }, (_, i) => ({ id: `n${i}`, percent: 0 })),
    ]);
    const noisy = rule.rows.map((row) => {
      if (row.id !== "a") return row;
      // Rounds of +3 % +- 0.8 %: t = 3.5 against a floor of 2 %.
      const rounds = row.rounds.map((round, index) => {
        const head = 103 + (index % 2 === 0 ? 0.75 : -0.75);
        return {
          ...round,
          quads: [
            {
              order: "ABBA" as const,
              ns: [100, head, head, 100] as [number, number, number, number],
            },
          ],
        };
      });
      return {
        ...row,
        rounds: [...rounds, ...rounds.map((round) => ({ ...round, confirms: true }))],
      };
    });
    const alone = judgedAgain({ header: rule.header, rows: noisy.slice(0, 2) }).rows[1]!;
    const among = judgedAgain({ header: rule.header, rows: noisy }).rows[1]!;
    expect(alone.verdict.pRegressed).toBeLessThan(0.05);
    expect(alone.verdict.pRegressed).toBeGreaterThan(0.05 / 40);
    expect([alone.verdict.state, among.verdict.state]).toEqual(["regressed", "inconclusive"]);
  });
});

describe("assigning benchmarks to shards", () => {
  const names = Array.from({ length: 17 }, (_, index) => `bench-${index}`);
  const shares = (past: ReadonlyMap<string, number>, count: number): string[][] =>
    Array.from({ length: count }, (_, index) => [
      ...shardOf(names, past, { index: index + 1, count }),
    ]);

  it("gives every benchmark to one shard, and about equally many to each when no times are known", () => {
    for (const count of [1, 2, 5, 17]) {
      const parts = shares(new Map(), count);
      expect(parts.flat().toSorted()).toEqual(names.toSorted());
      const sizes = parts.map(({ length }) => length);
      expect(Math.max(...sizes) - Math.min(...sizes)).toBeLessThan(2);
    }
    expect(() => shares(new Map(), 18)).toThrow(InputError);
  });

  it("assigns the longest first, so the longest shard is within about 4/3 of the optimum", () => {
    const past = new Map(names.map((name, index) => [name, (index + 1) ** 2]));
    const total = [...past.values()].reduce((sum, ms) => sum + ms, 0);
    for (const count of [2, 3, 4]) {
      const spans = shares(past, count).map((part) =>
        part.reduce((sum, name) => sum + past.get(name)!, 0),
      );
      // Graham 1969: longest-first ends within 4/3 - 1/(3n) of the best, which is at least the mean and the longest.
      const best = Math.max(total / count, 17 ** 2);
      expect(Math.max(...spans)).toBeLessThanOrEqual((4 / 3) * best);
    }
  });

  it("reads past times from records, without canaries", () => {
    expect([...pastTimes([whole])]).toEqual([
      ["a/1", 160],
      ["b/2", 160],
      ["c/3", 80],
      ["d/4", 80],
    ]);
  });
});
