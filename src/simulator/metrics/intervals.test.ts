import { describe, expect, it } from "vitest";
import { Random, times } from "../../../test/random.js";
import { binomialInterval, meanInterval } from "../../shared/statistics/interval.js";
import { diedOut, trialInterval } from "./intervals.js";

const COVERAGE = { name: "coverage", unit: "share" };
const fatesOf = (coverages: readonly number[]) =>
  coverages.map((coverage) => ({ hasDiedOut: coverage < 0.5, missed: 1 - coverage }));
const rounded = (ends: readonly (number | null)[]) => ends.map((end) => Number(end!.toFixed(4)));

it("gives the binomial intervals of R's binom.test", () => {
  expect(rounded(binomialInterval(0, 10))).toEqual([0, 0.3085]);
  expect(rounded(binomialInterval(2, 10))).toEqual([0.0252, 0.5561]);
  expect(rounded(binomialInterval(10, 10))).toEqual([0.6915, 1]);
});

it("counts a rumor as dead only when it stopped by itself", () => {
  const trial = (stopped: string, coverage: number) => diedOut({ stopped, metrics: { coverage } });
  expect([trial("quiescent", 0.49), trial("quiescent", 0.5), trial("round-limit", 0.1)]).toEqual([
    1, 0, 0,
  ]);
});

it("gives equal numbers of rounds a width, which more trials shrink", () => {
  const time = { name: "timeTo99", unit: "rounds" };
  expect(
    rounded(
      trialInterval(
        time,
        times(5, () => 10),
        undefined,
      ),
    ),
  ).toEqual([9.5493, 10.4507]);
  expect(
    rounded(
      trialInterval(
        time,
        times(30, () => 10),
        undefined,
      ),
    ),
  ).toEqual([9.905, 10.095]);
  expect(trialInterval(time, [0, 0], undefined)).toEqual([0, 0]);
});

describe("the coverage of a rumor that can die", () => {
  it("has Student's interval where hardly a node is missed", () => {
    const values = [0.999, 0.998, 1, 0.999, 0.997];
    expect(trialInterval(COVERAGE, values, fatesOf(values))).toEqual(meanInterval(values).ci95);
  });

  it.each([
    [0.09, 5],
    [0.09, 30],
    [0.02, 30],
    [0.02, 100],
    [0.3, 15],
  ])("is held by 95 of 100 intervals when %f die, with %i trials", (chance, trials) => {
    const random = new Random(`${chance} ${trials}`);
    const truth = (1 - chance) * 0.73;
    const held = times(400, () => {
      const values = times(trials, () => (random.chance(chance) ? 0 : random.int(700, 760) / 1000));
      const [low, high] = trialInterval(COVERAGE, values, fatesOf(values));
      return low! <= truth && truth <= high!;
    });
    expect(held.filter(Boolean).length).toBeGreaterThan(0.93 * 400);
  });
});
