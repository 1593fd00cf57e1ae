/** The pruned search against one that tries every start for every end. */
import { expect, it } from "vitest";
import { Random, times } from "../../../test/random.js";
import { testSeed } from "../../../test/sample.js";
import { bestPartition, LineSums, type Part } from "./partition.js";

type Search = Parameters<typeof bestPartition>;

function unpruned(...[points, weights, penalty]: Search): Part[] {
  const best = [{ cost: 0, parts: [] as Part[] }];
  for (let end = 1; end <= points.length; end++) {
    const sums = new LineSums();
    let last = { cost: Infinity, start: 0, slopes: false };
    for (let start = end - 1; start >= 0; start--) {
      sums.add(points[start]!, weights[start]!);
      const saving = end - start < 8 ? 0 : sums.slopeGain - penalty;
      const cost = best[start]!.cost + penalty + sums.yy - Math.max(0, saving);
      if (cost < last.cost) last = { cost, start, slopes: saving > 0 };
    }
    const { cost, start, slopes } = last;
    best.push({ cost, parts: [...best[start]!.parts, { start, end, slopes }] });
  }
  return best.at(-1)!.parts;
}

/** Steps and slopes from far below the noise to far above it, with outliers and missing points. */
function randomSearch(random: Random, length: number, changeChance: number): Search {
  const unit = (): number => random.below(2 ** 30) / 2 ** 29 - 1;
  const size = random.oneOf([0.5, 2, 10, 1e4]);
  let index = 0;
  let level = 0;
  let slope = 0;
  const points = times(length, () => {
    if (random.chance(changeChance)) level += size * unit();
    if (random.chance(changeChance)) slope = random.oneOf([0, size * 0.02 * unit()]);
    level += slope;
    index += random.chance(0.05) ? 2 : 1;
    const outlier = random.chance(changeChance) ? 10 : 0;
    return { index, value: level + outlier + unit() + unit() + unit() };
  });
  return [points, times(length, () => 1 + 0.9 * unit()), random.oneOf([3, 8, 20])];
}

it("finds the same parts as the unpruned search", () => {
  const random = new Random(testSeed);
  for (let series = 0; series < 300; series++) {
    const search = randomSearch(random, random.below(400), random.oneOf([0, 0.005, 0.02, 0.2]));
    expect(bestPartition(...search)).toEqual(unpruned(...search));
  }
});

it("reads each point of a long series without a step only a few dozen times", () => {
  const [points, weights] = randomSearch(new Random(1), 5000, 0);
  let reads = 0;
  const counted = points.map(({ index, value }) => ({
    index,
    get value() {
      reads++;
      return value;
    },
  }));
  expect(bestPartition(counted, weights, 20)).toHaveLength(1);
  expect(reads / points.length).toBeLessThan(50);
});
