import { expect, it } from "vitest";
import { randomRound, rowOf, workOf } from "../../../test/gate/random-rows.js";
import type { TimingRow } from "../../records/timing/record.js";
import { RULE_REVISION, type JudgeRule } from "./judge.js";
import { withVerdicts } from "./verdicts.js";

const STORED: JudgeRule = { looks: [4, 8, 14, 20], seed: 1, clearLevel: 0.001 };
const RULE: JudgeRule = { ...STORED, revision: RULE_REVISION };

const verdictOf = (row: TimingRow, rule = RULE) => withVerdicts([row], rule)[0]!.verdict;

function withStolenTime(row: TimingRow): TimingRow {
  const none = { ms: 0, majorBlocks: [] };
  const evidence = {
    order: { blocks: 12, overlaps: 0 },
    collections: { base: none, head: none },
    steal: 0.018,
    throttled: 0,
  };
  return { ...row, rounds: row.rounds.map((round) => ({ ...round, evidence })) };
}

it.each([
  [0, "equivalent"],
  [-0.04, "improved"],
  [0.05, "regressed"],
])("with stolen time, a change of %d is still %s", (change, state) => {
  const row = withStolenTime(rowOf("a", 8, { change, confirms: change > 0 ? 8 : 0 }));
  expect([verdictOf(row).state, verdictOf(row, STORED).state]).toEqual([state, state]);
});

it("a row that relies on an earlier task never passes, and regresses by a clear rise of its work", () => {
  const reliant = (head: number, change: number, isRepeatable = true): TimingRow => ({
    ...rowOf("a", 8, { change }),
    work: workOf({ base: 100, head, isEqual: false, changedFileCount: 1, isRepeatable }),
    flaws: [{ side: "base", kind: "order", detail: "" }],
  });
  for (const row of [reliant(110, 0), reliant(50, -0.5), reliant(275, 0, false)])
    expect(verdictOf(row)).toMatchObject({ state: "inconclusive", delta: null });
  for (const status of ["measured", "dead-code"] as const)
    expect(withVerdicts([{ ...reliant(275, 0), status }], RULE)).toMatchObject([
      { status: "measured", rounds: [], verdict: { state: "regressed", delta: Math.log(2.75) } },
    ]);
});

it("a flaw of the base excuses a small slowdown, but a clear one only in older records", () => {
  const flawed = (change: number): TimingRow => ({
    ...rowOf("a", 8, { change, confirms: 8 }),
    flaws: [{ side: "base", kind: "slowing", detail: "" }],
  });
  expect(verdictOf(flawed(4)).state).toBe("regressed");
  for (const verdict of [
    verdictOf(flawed(4), STORED),
    verdictOf(flawed(0.1)),
    verdictOf(flawed(-0.5)),
  ])
    expect(verdict).toMatchObject({ state: "inconclusive", delta: null });
});

it("an early pass records the bound that it has shown", () => {
  const quick = { ...RULE, tolerance: 0.05 };
  expect(verdictOf(rowOf("a", 3), quick)).toMatchObject({
    state: "equivalent",
    floor: 0.02,
    within: 0.05,
  });
  expect(verdictOf(rowOf("a", 4), quick)).not.toHaveProperty("within");
  expect(verdictOf(rowOf("a", 3)).state).toBe("inconclusive");
});

it("an unedited row whose estimate is above the floor passes only in older records", () => {
  const rounds = [0.01, 0.045].map((change) => randomRound(1, false, { change }));
  const row = { ...rowOf("a", 0), rounds, work: workOf({ isUnedited: true, changedFileCount: 1 }) };
  expect([verdictOf(row).state, verdictOf(row, STORED).state]).toEqual([
    "inconclusive",
    "equivalent",
  ]);
});
