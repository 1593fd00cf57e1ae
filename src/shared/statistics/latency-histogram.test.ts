import { describe, expect, it } from "vitest";
import { LatencyHistogram } from "./latency-histogram.js";

function percentiles(values: readonly number[], shares: readonly number[]): number[] {
  const histogram = new LatencyHistogram();
  for (const value of values) histogram.record(value);
  return shares.map((share) => histogram.percentile(share));
}

describe("a histogram of latencies", () => {
  it("keeps small values exactly", () => {
    const values = Array.from({ length: 100 }, (_, index) => 100 - index);
    expect(percentiles(values, [0, 0.5, 0.9, 0.99, 1])).toEqual([1, 50, 90, 99, 100]);
  });

  it("keeps three significant digits up to days, at the ends of octaves too", () => {
    for (let exponent = 0; exponent < 52; exponent++) {
      for (const value of [2 ** exponent, 2 ** exponent * 1.7, 2 ** (exponent + 1) - 1]) {
        const [found] = percentiles([value], [0.5]);
        expect(Math.abs(found! - Math.floor(value)) / value).toBeLessThanOrEqual(0.0005);
      }
    }
  });

  it("has no percentile when it is empty, and counts too long values as the longest", () => {
    expect(() => new LatencyHistogram().percentile(0.5)).toThrow("an empty histogram");
    expect(percentiles([2 ** 60], [1])).toEqual(percentiles([2 ** 52 - 1], [1]));
  });
});
