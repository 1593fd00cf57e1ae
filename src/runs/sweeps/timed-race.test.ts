/** A race for the least time, on a simulated machine whose speed drifts and jitters. */
import { expect, it } from "vitest";
import { Random } from "../../../test/random.js";
import type { Goal } from "../../simulator/metrics/goal-statistics.js";
import { TimedRace } from "./timed-race.js";

const GOAL: Goal = {
  text: "",
  measure: "x",
  of: "mean",
  comparison: "<=",
  limit: 5,
  unit: "number",
};

/** @param outcomes the goal's measure for each setting, by its trial */
function raceOf(
  trueMs: readonly number[],
  seed: number,
  outcomes?: (setting: number, trial: number) => number,
) {
  const random = new Random(seed);
  const goals = outcomes ? [GOAL] : [];
  const race = new TimedRace({
    settings: trueMs.length,
    goals,
    direction: 1,
    trialsMin: 10,
    trialsMax: 40,
  });
  const order: number[] = [];
  for (let next = race.next(); next !== undefined; next = race.next()) {
    const { setting, trial } = next;
    // The machine slows down to half its speed during the race.
    const cost = trueMs[setting]! * (1 + order.length / 160) * (random.int(900, 1100) / 1000);
    order.push(setting);
    race.keep(setting, { cost, values: outcomes ? [outcomes(setting, trial)] : [], hours: 0 });
  }
  const trialsOf = (setting: number): number => order.filter((each) => each === setting).length;
  const rivals = race.rivals().map(({ setting }) => setting);
  return { order, trialsOf, choice: race.choice()?.setting, rivals };
}

it("gives the settings turns, and begins each pass with another one", () => {
  expect(raceOf([100, 100, 100], 1).order.slice(0, 9)).toEqual([0, 1, 2, 1, 2, 0, 2, 0, 1]);
});

it("names no winner among equal times", () => {
  for (let seed = 1; seed <= 20; seed++) {
    expect(raceOf([100, 100, 100, 100], seed).rivals, `seed ${seed}`).not.toEqual([]);
  }
});

it("finds the fastest, and stops giving turns to those that are surely slower", () => {
  const { choice, rivals, trialsOf } = raceOf([300, 100, 120], 1);
  expect([choice, rivals]).toEqual([1, []]);
  expect(trialsOf(0)).toBeLessThan(8);
  expect(trialsOf(1)).toBeLessThan(40);
});

it("returns to a slower setting when the fastest misses the goal late", () => {
  const missesLate = (setting: number, trial: number) => (setting === 0 && trial >= 8 ? 50 : 1);
  const { choice, rivals } = raceOf([100, 300], 1, missesLate);
  expect([choice, rivals]).toEqual([1, []]);
});
