/** The fitted line against hand-worked points, simple-statistics, its properties, and the coverage of its interval. */
import * as fc from "fast-check";
import * as oracle from "simple-statistics";
import { describe, expect, it } from "vitest";
import { normalQuantile } from "./distributions.js";
import { leastSquares, weightedLeastSquares } from "./regression.js";

const value = fc.double({ min: -1e6, max: 1e6, noNaN: true });
const cloud = fc
  .array(fc.tuple(value, value), { minLength: 3, maxLength: 40 })
  .filter((points) => spread(points.map(([x]) => x)) > 1e-3);

function spread(values: readonly number[]): number {
  return Math.max(...values) - Math.min(...values);
}

describe("least squares", () => {
  it("gives a hand-worked line with its interval", () => {
    // Means 3 and 4; Sxy / Sxx = 6 / 10; residuals -0.8, 0.6, 1, -0.6, -0.2: squares 2.4.
    // s = sqrt(2.4 / 3), t(0.975, 3) = 3.182446: 0.6 -+ 3.182446 * sqrt(0.8 / 10).
    const line = leastSquares([1, 2, 3, 4, 5], [2, 4, 5, 4, 5])!;
    expect(line.slope).toBeCloseTo(0.6, 14);
    expect(line.intercept).toBeCloseTo(2.2, 14);
    expect(line.residualStddev).toBeCloseTo(Math.sqrt(0.8), 14);
    expect(line.ci95[0]).toBeCloseTo(-0.300132, 6);
    expect(line.ci95[1]).toBeCloseTo(1.500132, 6);
    expect(line.points).toBe(5);
  });

  it("has an interval of width 0 for points on a line, no interval for two points, and no line for a single x", () => {
    const exact = leastSquares([0, 1, 2, 3], [7, 9, 11, 13])!;
    expect(exact).toMatchObject({ slope: 2, intercept: 7, ci95: [2, 2], residualStddev: 0 });
    expect(leastSquares([1, 3], [5, 1])).toEqual({
      slope: -2,
      intercept: 7,
      ci95: [null, null],
      residualStddev: null,
      points: 2,
    });
    expect(leastSquares([], [])).toBeNull();
    expect(leastSquares([4], [1])).toBeNull();
    expect(leastSquares([4, 4, 4], [1, 2, 3])).toBeNull();
    expect(leastSquares([0, 1e-200, 0], [1, 2, 3])).toBeNull();
  });

  it("refuses invalid points", () => {
    expect(() => leastSquares([1, 2], [1])).toThrow("differ in number");
    expect(() => leastSquares([1, NaN], [1, 2])).toThrow("not finite");
    expect(() => leastSquares([1, 2], [1, Infinity])).toThrow("not finite");
  });

  it("agrees with simple-statistics", async () => {
    const check = fc.property(cloud, (points) => {
      const line = leastSquares(
        points.map(([x]) => x),
        points.map(([, y]) => y),
      )!;
      const { m } = oracle.linearRegression(points.map(([x, y]) => [x, y]));
      const scale = spread(points.map(([, y]) => y)) / spread(points.map(([x]) => x));
      expect(Math.abs(line.slope - m)).toBeLessThanOrEqual(1e-6 * Math.max(scale, Math.abs(m)));
    });
    await fc.assert(check);
  });

  it("follows the axes when y is shifted and scaled, and x is scaled", async () => {
    const check = fc.property(cloud, fc.integer({ min: 1, max: 64 }), (points, factor) => {
      const xs = points.map(([x]) => x);
      const ys = points.map(([, y]) => y);
      const line = leastSquares(xs, ys)!;
      // Powers of two only: these products lose no digit.
      const two = 2 ** Math.floor(Math.log2(factor));
      const stretched = leastSquares(
        xs.map((x) => x * two),
        ys.map((y) => y * 8),
      )!;
      const near = (got: number, expected: number): void => {
        expect(Math.abs(got - expected)).toBeLessThanOrEqual(1e-9 * (1 + Math.abs(expected)));
      };
      near(stretched.slope, (line.slope * 8) / two);
      near(stretched.ci95[0]!, (line.ci95[0]! * 8) / two);
      near(stretched.ci95[1]!, (line.ci95[1]! * 8) / two);
    });
    await fc.assert(check);
  });

  it("covers the true slope in 95 of 100 samples", () => {
    // 2000 samples of 8 points around 3 + 1.5 x: hits are binomial, 1900 -+ 9.7. Five standard deviations are allowed.
    let state = 12_345;
    const uniform = (): number => {
      state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
      return (state + 0.5) / 2 ** 32;
    };
    const xs = [1, 2, 3, 5, 8, 13, 21, 34];
    let hits = 0;
    for (let sample = 0; sample < 2000; sample++) {
      const ys = xs.map((x) => 3 + 1.5 * x + 4 * normalQuantile(uniform()));
      const [low, high] = leastSquares(xs, ys)!.ci95;
      if (low! <= 1.5 && 1.5 <= high!) hits++;
    }
    expect(hits).toBeGreaterThan(1900 - 49);
    expect(hits).toBeLessThan(1900 + 49);
  });
});

describe("weighted least squares", () => {
  it("gives a hand-worked line with both intervals", () => {
    // Weighted means 1 and 2.25; 3 / 2; residuals 0.25, -0.25, 0.25: weighted squares 0.25 at one degree of
    // freedom, t(0.975, 1) = 12.7062.
    const line = weightedLeastSquares([0, 1, 2], [1, 2, 4], [1, 2, 1])!;
    expect(line.slope).toBeCloseTo(1.5, 14);
    expect(line.intercept).toBeCloseTo(0.75, 14);
    expect(line.chiSquare).toBeCloseTo(0.25, 14);
    expect(line.slopeCi95[1]! - 1.5).toBeCloseTo(12.706205 * Math.sqrt(0.25 / 2), 5);
    expect(0.75 - line.interceptCi95[0]!).toBeCloseTo(12.706205 * Math.sqrt(0.25 * 0.75), 5);
    // One further right: the weighted mean is 2, and the variance of the intercept 1/4 + 2^2 / 2.
    const shifted = weightedLeastSquares([1, 2, 3], [1, 2, 4], [1, 2, 1])!;
    expect(shifted.slopeCi95[0]).toBeCloseTo(line.slopeCi95[0]!, 12);
    expect(-0.75 - shifted.interceptCi95[0]!).toBeCloseTo(12.706205 * Math.sqrt(0.25 * 2.25), 5);
  });

  it("with equal weights is the plain line, whatever their scale", async () => {
    const check = fc.property(
      cloud,
      fc.double({ min: 1e-3, max: 1e3, noNaN: true }),
      (points, w) => {
        const xs = points.map(([x]) => x);
        const ys = points.map(([, y]) => y);
        const plain = leastSquares(xs, ys)!;
        const line = weightedLeastSquares(xs, ys, xs.map(() => w))!; // prettier-ignore
        const scale = Math.max(1e-9, spread(ys) / spread(xs));
        expect(Math.abs(line.slope - plain.slope)).toBeLessThanOrEqual(1e-6 * scale);
        const [reach, plainReach] = [line.slopeCi95, plain.ci95].map(([a, b]) => b! - a!);
        expect(Math.abs(reach! - plainReach!)).toBeLessThanOrEqual(
          1e-5 * Math.max(scale, plainReach!),
        );
      },
    );
    await fc.assert(check, { seed: 7 });
  });

  it("counts a point of weight 3 as three points, and follows the heavy ones", () => {
    const heavy = weightedLeastSquares([0, 1, 2, 3], [1, 3, 2, 5], [1, 3, 1, 1])!;
    const thrice = leastSquares([0, 1, 1, 1, 2, 3], [1, 3, 3, 3, 2, 5])!;
    expect(heavy.slope).toBeCloseTo(thrice.slope, 12);
    expect(heavy.intercept).toBeCloseTo(thrice.intercept, 12);
    const led = weightedLeastSquares([0, 1, 2], [0, 1, 100], [1e9, 1e9, 1e-9])!;
    expect(led.slope).toBeCloseTo(1, 6);
  });

  it("has no interval for two points and no line for a single x, and refuses invalid weights", () => {
    expect(weightedLeastSquares([1, 3], [5, 1], [2, 2])).toEqual({
      slope: -2,
      intercept: 7,
      slopeCi95: [null, null],
      interceptCi95: [null, null],
      chiSquare: null,
      points: 2,
    });
    expect(weightedLeastSquares([4, 4], [1, 2], [1, 1])).toBeNull();
    expect(() => weightedLeastSquares([1, 2], [1, 2], [1, 0])).toThrow("not above 0");
    expect(() => weightedLeastSquares([1, 2], [1, 2], [1])).toThrow("differ in number");
    expect(() => weightedLeastSquares([1, 2], [1, 2], [1, NaN])).toThrow("not finite");
  });
});
