import { expect, it } from "vitest";
import { meanInterval } from "./interval.js";
import { quantile } from "./quantile.js";
import { hasOwnBound, isUnanimous, restsOnFew, type TiedSample } from "./ties.js";

/** `count` values, which are 7 apart from the exceptions. */
function sampleOf(count: number, exceptions: readonly number[]): TiedSample {
  const values = Array.from({ length: count }, (_, i) => exceptions[i] ?? 7).sort((a, b) => a - b);
  const ends = { min: values[0]!, max: values.at(-1)! };
  return { count, ...meanInterval(values), ...ends, p50: quantile(values, 0.5) };
}

it.each([
  { count: 1, exceptions: [], unanimous: false, few: false },
  { count: 30, exceptions: [], unanimous: true, few: false },
  { count: 59, exceptions: [], unanimous: false, few: false },
  { count: 5, exceptions: [8], unanimous: false, few: false },
  { count: 30, exceptions: [6], unanimous: false, few: true },
  { count: 30, exceptions: [8, 8, 8], unanimous: false, few: true },
  { count: 30, exceptions: [8, 8, 8, 8], unanimous: false, few: false },
  { count: 30, exceptions: [8, 8, 8, 8, 100], unanimous: false, few: true },
])("judges $count values with the exceptions $exceptions", ({ count, exceptions, ...expected }) => {
  const sample = sampleOf(count, exceptions);
  expect({ unanimous: isUnanimous(sample), few: restsOnFew(sample) }).toEqual(expected);
});

it.each([0.005, 0.02, 0.05, 0.1, 0.2])(
  "lets less than a tenth of the runs of 30 trials miss a chance of %f without a doubt",
  (chance) => {
    let probability = (1 - chance) ** 30;
    let silentMisses = 0;
    for (let hits = 0; hits <= 30; hits++) {
      const sample = sampleOf(30, new Array<number>(hits).fill(8));
      const holds = sample.ci95[0]! <= 7 + chance && 7 + chance <= sample.ci95[1]!;
      if (!holds && !isUnanimous(sample) && !restsOnFew(sample)) silentMisses += probability;
      probability *= ((30 - hits) / (hits + 1)) * (chance / (1 - chance));
    }
    expect(silentMisses).toBeLessThan(0.1);
  },
);

it("leaves the note on ties to an hourly rate that is not zero", () => {
  const rate = { name: "falseAlarms", unit: "per hour" };
  expect(hasOwnBound(rate, sampleOf(2, [0, 0]))).toBe(true);
  expect(hasOwnBound(rate, sampleOf(2, []))).toBe(false);
});
