/** Early verdicts for large changes: how soon they come, and how seldom for equal code. */
import { expect, it } from "vitest";
import { normalQuantile } from "../../shared/statistics/distributions.js";
import { uniform } from "./random.js";
import { CLEAR_RATE, clearChange, clearLevelOf } from "./clear.js";
import { judge, RULE_REVISION } from "./judge.js";

const WOBBLE = [0.02, -0.03, 0.01, 0, -0.01, 0.03, -0.02, 0.01];
const around = (factor: number): number[] => WOBBLE.map((noise) => Math.log(factor) + noise);
const rule = { looks: [4, 8, 14, 20], seed: 1, clearLevel: clearLevelOf(10) };
const judged = (rounds: readonly number[], changes: object = {}) =>
  judge([{ id: "a", rounds, confirmRounds: [], floor: 0.02 }], { ...rule, ...changes })[0]!;

it.each([
  [48, "regressed", 3],
  [3, "regressed", 4],
  [2, "regressed", 5],
  [1.25, "regressed", 8],
  [1 / 2, "improved", 5],
])("a factor of %d is %s after %i rounds, and not before", (factor, state, count) => {
  const rounds = around(factor);
  expect(judged(rounds.slice(0, count))).toMatchObject({
    state,
    isOpen: false,
    awaitsConfirmation: false,
  });
  expect(judged(rounds.slice(0, count - 1)).state).toBe("inconclusive");
  expect(judged(rounds).estimate!.count).toBe(count);
});

it("a small change, a round that disagrees and an older record need the usual confirmation", () => {
  const rows = [
    judged(around(1.1)),
    judged(around(2).with(1, 0.05)),
    judged(around(48), { clearLevel: undefined }),
  ];
  for (const row of rows)
    expect(row).toMatchObject({ state: "inconclusive", awaitsConfirmation: true });
});

it.each([2, 3, 4, 5, 6, 7])("a slowdown fails with a fixed %i rounds, if it recurs", (count) => {
  const fixed = { ...rule, looks: [count], revision: RULE_REVISION };
  const judgedWith = (rounds: number[], confirmRounds: number[]) =>
    judge([{ id: "a", rounds, confirmRounds, floor: 0.02 }], fixed)[0]!;
  // One disturbed round leaves a t-test of so few without a result.
  const rounds = around(1.2).slice(0, count).with(0, Math.log(30));
  expect(judgedWith(rounds, []).awaitsConfirmation).toBe(true);
  expect(judgedWith(rounds, around(1.2)).state).toBe("regressed");
  expect(judgedWith(rounds, around(1))).toMatchObject({
    state: "inconclusive",
    awaitsConfirmation: false,
  });
  expect(judgedWith(around(1).slice(0, count), []).awaitsConfirmation).toBe(false);
});

it("a trial that is 60 % slower fails after a fixed four rounds", () => {
  const row = { id: "a", rounds: around(1.6).slice(0, 4), confirmRounds: [], floor: 0.05 };
  const fixed = { ...rule, looks: [4], revision: RULE_REVISION };
  expect(judge([{ ...row, isTrial: true }], fixed)[0]!.state).toBe("regressed");
});

it("says in an older record that two rounds are too few, however large the change", () => {
  expect(judged(around(48).slice(0, 2), { looks: [2] }).note).toBe("2 rounds are too few");
});

it.each<[string, (normal: () => number, random: () => number) => number]>([
  ["20 % noise", (normal) => 0.2 * normal()],
  ["100 % noise", (normal) => normal()],
  ["heavy tails", (normal) => (0.05 * normal()) / Math.abs(normal())],
  [
    "one process in twenty that runs four times as slowly",
    (normal, random) =>
      0.02 * normal() + 1.39 * (Number(random() < 0.05) - Number(random() < 0.05)),
  ],
])("runs of 200 rows of equal code seldom have a clear row, with %s", (_, noise) => {
  const random = uniform(7);
  const normal = (): number => normalQuantile(Math.max(random(), 2 ** -33));
  const runs = 200;
  const rows = 200;
  const test = { floor: 0.02, level: clearLevelOf(rows) };
  let alarms = 0;
  for (let row = 0; row < runs * rows; row++) {
    const rounds = WOBBLE.map(() => noise(normal, random));
    if (clearChange(rounds, test) !== null) alarms++;
  }
  // Both directions count here. The rate allows one of each.
  expect(alarms).toBeLessThanOrEqual(2 * CLEAR_RATE * runs);
});

/** The share of runs that call a trial slower, and their mean number of rounds. Its rounds vary by 3.5 %. */
function trialRuns(change: number, runs: number): { share: number; rounds: number } {
  const random = uniform(11);
  let regressed = 0;
  let roundCount = 0;
  for (let run = 0; run < runs; run++) {
    const row = { id: "t", rounds: [] as number[], confirmRounds: [], floor: 0.05, isTrial: true };
    while (judge([row], rule)[0]!.isOpen)
      row.rounds.push(Math.log1p(change) + 0.035 * normalQuantile(Math.max(random(), 2 ** -33)));
    if (judge([row], rule)[0]!.state === "regressed") regressed++;
    roundCount += row.rounds.length;
  }
  return { share: regressed / runs, rounds: roundCount / runs };
}

it("a trial that is 7 % slower regresses within a few rounds, and an unchanged one hardly ever", () => {
  const slower = trialRuns(0.07, 100);
  expect(slower.share).toBeGreaterThan(0.9);
  expect(slower.rounds).toBeLessThan(8);
  expect(trialRuns(0, 300).share).toBeLessThan(0.01);
});

it("a trial of an older record, or with a fixed number of rounds, is judged like a kernel", () => {
  const row = { id: "t", rounds: around(1.06), confirmRounds: [], floor: 0.05 };
  const stateOf = (isTrial: boolean, looks = rule.looks) =>
    judge([{ ...row, isTrial }], { ...rule, looks })[0]!.state;
  expect([stateOf(true), stateOf(false), stateOf(true, [8])]).toEqual([
    "regressed",
    "inconclusive",
    "inconclusive",
  ]);
});
