/** Values of SciPy and mpmath for small and extreme inputs, to 11 digits, and the ends of each domain. */
import { describe, expect, it } from "vitest";
import { bcaInterval } from "./bootstrap.js";
import * as distributions from "./distributions.js";
import { meanInterval, pairedRatio, ratioOfMeans } from "./interval.js";
import { LatencyHistogram } from "./latency-histogram.js";
import * as margin from "./margin.js";
import { median, medianError, quantile } from "./quantile.js";
import * as ranks from "./rank-tests.js";
import { leastSquares, weightedLeastSquares } from "./regression.js";
import { sum } from "./sum.js";

function expectDigits(found: readonly (number | null)[], wanted: readonly number[]): void {
  const ratios = found.map((value, index) => Number((value! / wanted[index]!).toFixed(11)));
  expect(ratios).toEqual(wanted.map(() => 1));
}

/** The minimal standard generator of Park and Miller. */
function lehmer(): () => number {
  let state = 1;
  return () => (state = (state * 16_807) % 2_147_483_647) / 2_147_483_647;
}

const A = [3.1, 4.7, 4.7, 2.2, 9.5, 6, 4.7];
const B = [2.2, 1, 3.3, 4.7, 0.4];

describe("distributions", () => {
  it.each([
    ["normalQuantile", [1e-300], -37.0470962993612],
    ["normalQuantile", [1e-12], -7.03448382530113],
    ["normalQuantile", [1e-10], -6.36134090240406],
    ["normalQuantile", [1e-4], -3.71901648545568],
    ["normalQuantile", [0.08], -1.40507156030963],
    ["normalQuantile", [0.93], 1.47579102817917],
    ["normalCdf", [-30], 4.90671392714819e-198],
    ["normalCdf", [-3.4], 0.000336929265676881],
    ["normalCdf", [-2.49], 0.00638715476494317],
    ["normalCdf", [0.7], 0.758036347776927],
    ["studentTCdf", [-0.3, 0.5], 0.422429576065245],
    ["studentTCdf", [-2, 7.5], 0.0414484976490832],
    ["studentTCdf", [-1e9, 3], 1.10265779084358e-27],
    ["studentTCdf", [-1e200, 1], 3.18309886183791e-201],
    ["studentTCdf", [-6, 200], 4.55756017440519e-9],
    ["studentTCdf", [-3, 201], 0.00152064287405924],
    ["studentTCdf", [-8, 5000], 7.66993594345773e-16],
    ["studentTCdf", [0.7, Infinity], 0.758036347776927],
    ["studentTQuantile", [0.422429576065245, 0.5], -0.3],
    ["logGamma", [0.001], 6.90717888538385],
    ["logGamma", [0.3], 1.09579799481808],
    ["logGamma", [40.25], 107.551631537605],
    ["regularizedBeta", [0.2, 0.5, 3.5], 0.772547181940237],
    ["regularizedBeta", [0.9, 2.5, 0.3], 0.319751352137276],
    ["regularizedBeta", [0.55, 300, 250], 0.583758195143794],
  ] as const)("%s of %j", (name, args, wanted) => {
    expectDigits([Reflect.apply(distributions[name], undefined, args) as number], [wanted]);
  });

  it("have exact values at the ends of their domains, and NaN outside", () => {
    const { regularizedBeta: beta, studentTQuantile: t, studentTCdf: cdf } = distributions;
    expect([beta(0, 2, 3), beta(1, 2, 3), cdf(0, 3), cdf(Infinity, 3)]).toEqual([0, 1, 0.5, 1]);
    expect([t(0.5, 3), t(0, 3), t(1, 3)]).toEqual([0, -Infinity, Infinity]);
    expect(t(1e-300, 0.1)).toBe(-Infinity);
    const outside = [
      beta(0.5, 0, 1),
      beta(0.5, 1, 0),
      beta(-0.1, 1, 1),
      beta(1.1, 1, 1),
      beta(0, 0, 1),
      beta(1, 1, 0),
    ];
    outside.push(t(0.5, 0), t(1.5, 3), t(-0.5, 3), cdf(Infinity, 0), distributions.logGamma(0));
    expect(outside).toEqual(outside.map(() => NaN));
  });
});

describe("tests of samples", () => {
  it("give the p-values of SciPy", () => {
    const kendall = ranks.mannKendall(A);
    expectDigits([kendall.s, kendall.p], [6, 0.43300340262828]);
    const smirnov = [ranks.ksDistance(A, B), ranks.ksDistanceMax(0.05, 7, 5)];
    expectDigits(smirnov, [0.514285714285714, 0.79522282096967]);
  });

  it("give 1 where nothing differs", () => {
    const trends = [ranks.mannKendall([2, 2, 2]), ranks.mannKendall([1, 2, 1])];
    expect(trends.map(({ p }) => p)).toEqual([1, 1]);
  });

  it("try all signs of 14 values, and sample 20,000 patterns of 15", () => {
    let samples = 0;
    const ones = (count: number): number[] => Array<number>(count).fill(1);
    const flipAll = (): number => (samples++, 0.499);
    expect([ranks.signFlipP(ones(14), flipAll), samples]).toEqual([2 ** -14, 0]);
    expect([ranks.signFlipP(ones(15), flipAll), samples]).toEqual([1 / 20_001, 15 * 20_000]);
    expect(ranks.signFlipP(ones(15), () => 0.5)).toBe(1);
    // 0.1 + 0.2 - 0.3 counts as zero with either sign.
    expect(ranks.signFlipP([0.1, 0.2, -0.3], flipAll)).toBe(5 / 8);
    expect(ranks.signFlipP([0, 0], flipAll)).toBe(1);
    expect(ranks.signedRanks([5, -1, 0, -5, 2])).toEqual([4.5, -2, 0, -4.5, 3]);
  });
});

describe("estimates", () => {
  it("have the errors and intervals of SciPy", () => {
    const { mean, standardError, count } = margin.trimmedEstimate([...A, ...B]);
    expectDigits([mean, standardError, count], [3.7, 0.525028343906081, 8]);
    expectDigits([medianError(B)], [0.997195197291788]);
    const unit = { mean: 0, standardError: 1, count: 7 };
    const ends = [margin.intervalOf(unit)[1], margin.intervalOf(unit, 0.005)[0]];
    expectDigits(ends, [2.44691185114498, -3.70742802132481]);
    expectDigits([margin.detectableMean(unit, 1, { alpha: 0.05, power: 0.8 })], [3.84888356569584]);
    const { ci95 } = ratioOfMeans(
      { count: 2, mean: 10, stddev: 3 },
      { count: 5, mean: 4, stddev: 1 },
    );
    expectDigits(ci95, [0.667130445541071, 9.36848264349709]);
  });

  it("without spread or without a second value are exact or open", () => {
    const still = { mean: 0.5, standardError: 0, count: 3 };
    expect([0.4, 0.5, 0.6].map((limit) => margin.pAbove(still, limit))).toEqual([0, 0.5, 1]);
    const one = { count: 1, mean: 0.5, stddev: 1 };
    expect(ratioOfMeans(one, { count: 3, mean: 0.25, stddev: 1 })).toEqual({
      ratio: 2,
      ci95: [null, null],
    });
    expect(() => ratioOfMeans({ ...one, mean: 0 }, one)).toThrow("both means to be positive");
    expect(() => ratioOfMeans(one, { ...one, mean: 0 })).toThrow("both means to be positive");
    expect(() => meanInterval([])).toThrow("mean of no values");
    expect(() => pairedRatio([1], [1, 2])).toThrow("must have the same length");
    expect([quantile([1, Infinity], 0), quantile([1, 2], 1)]).toEqual([1, 2]);
    expect(margin.benjaminiHochberg([0.5, 0.25], 0.5)).toEqual([true, true]);
    expect(margin.benjaminiHochberg([0.51, 0.26], 0.5)).toEqual([false, false]);
  });

  it("by the bootstrap equal a reference in NumPy that has the same random numbers", () => {
    const of = (
      statistic: (sample: readonly number[]) => number,
      resamples: number,
      level: number,
    ) => bcaInterval([1, 2, 4, 8, 9, 13, 40, 7], statistic, { level, resamples, random: lehmer() });
    expectDigits(
      of((sample) => sum(sample) / sample.length, 99, 0.9),
      [5.95387582864825, 20.604906423903],
    );
    expectDigits(of(median, 99, 0.8), [3, 9]);
    // All resamples lie on one side of these statistics.
    const distinct = (sign: number) => (sample: readonly number[]) =>
      sign * 100 * new Set(sample).size + sum(sample);
    expectDigits(of(distinct(1), 20, 0.99999), [584.65978785916, 789]);
    expectDigits(of(distinct(-1), 20, 0.99999), [-610.999995281886, -369.953619853257]);
  });

  it("of lines are those of NumPy", () => {
    const xs = [1, 2, 4, 7, 11];
    const plain = leastSquares(xs, B)!;
    expectDigits(
      [plain.slope, plain.intercept, ...plain.ci95],
      [-0.05, 2.57, -0.830291195569935, 0.730291195569935],
    );
    const line = weightedLeastSquares(xs, B, [1, 2, 0.5, 3, 1])!;
    expectDigits(line.slopeCi95, [-0.833580072232624, 1.07883554668518]);
    expectDigits(
      [...line.interceptCi95, line.chiSquare],
      [-3.81879171062005, 7.97012991013343, 7.4208596918086],
    );
    expect([
      leastSquares([0, 1e-200], [1, 2]),
      weightedLeastSquares([0, 1e-200], [1, 2], [1, 1]),
    ]).toEqual([null, null]);
    expect(() => weightedLeastSquares([1, 2], [1, 2], [1])).toThrow("differ in number");
    expect(() => weightedLeastSquares([1, 2], [1, NaN], [1, 1])).toThrow("not finite");
  });
});

it.each([
  [0.9, 0],
  [1023.9, 1023],
  [1024, 1024],
  [2047, 2047],
  [2048, 2048.5],
  [5003, 5001.5],
  [2 ** 50 - 1, 2 ** 50 - 2 ** 38 - 0.5],
  [2 ** 60, 2 ** 52 - 2 ** 40 - 0.5],
])("a histogram gives %d as the middle of its cell", (ns, middle) => {
  const histogram = new LatencyHistogram();
  for (const value of [2 ** 60, ns, 2 ** 60]) histogram.record(value);
  expect([0, 1 / 3].map((share) => histogram.percentile(share))).toEqual([middle, middle]);
  expect(histogram.percentile(0.34)).toBe(2 ** 52 - 2 ** 40 - 0.5);
});
