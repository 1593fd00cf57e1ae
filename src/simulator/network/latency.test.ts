/** Quantile tables against closed forms, and the normal quantile against printed values. */
import { probit } from "simple-statistics";
import { describe, expect, it } from "vitest";
import { mean } from "../../shared/statistics/sum.js";
import {
  QUANTILES_LENGTH,
  constantLatency,
  exponentialLatency,
  logNormalLatency,
  normalQuantile,
  uniformLatency,
} from "./latency.js";

describe("normalQuantile", () => {
  it.each([
    // Abramowitz, Stegun 1964, table 26.5 and 26.6, upper tails.
    [0.5, 0],
    [0.9, 1.2815515655],
    [0.975, 1.9599639845],
    [0.99, 2.326347874],
    [0.999, 3.0902323062],
    [0.000001, -4.7534243088],
  ])("at %f is %f", (probability, z) => {
    expect(normalQuantile(probability)).toBeCloseTo(z, 7);
  });

  it("inverts the integral of the density", () => {
    for (const probability of [0.51, 0.6, 0.8, 0.975, 0.976, 0.99, 0.9995]) {
      expect(0.5 + densityUpTo(normalQuantile(probability))).toBeCloseTo(probability, 8);
    }
  });

  it("is odd around the median, and where simple-statistics puts it", () => {
    for (let step = 1; step < 1000; step++) {
      const z = normalQuantile(step / 1000);
      expect(z).toBeCloseTo(-normalQuantile(1 - step / 1000), 8);
      expect(Math.abs(z - probit(step / 1000))).toBeLessThan(0.02); // probit is off by 0.01
    }
  });
});

/** Integral of the standard normal density from 0 to z, by Simpson's rule. */
function densityUpTo(z: number): number {
  const steps = 2000;
  let sum = 0;
  for (let step = 0; step <= steps; step++) {
    const weight = step === 0 || step === steps ? 1 : step % 2 === 1 ? 4 : 2;
    sum += weight * Math.exp(-0.5 * ((z * step) / steps) ** 2);
  }
  return (sum * z) / steps / 3 / Math.sqrt(2 * Math.PI);
}

describe("tables", () => {
  it("constant keeps its delay", () => {
    expect(constantLatency(25)).toEqual({ kind: "constant", ms: 25 });
  });

  it("uniform has the mean and variance of its range, and stays inside", () => {
    const { quantilesMs } = uniformLatency({ minMs: 10, maxMs: 70 });
    expect(quantilesMs.length).toBe(QUANTILES_LENGTH);
    expect(mean(quantilesMs)).toBeCloseTo(40, 9);
    expect(mean(quantilesMs.map((ms) => (ms - 40) ** 2))).toBeCloseTo(60 ** 2 / 12, 2);
    expect(quantilesMs[0]).toBeGreaterThanOrEqual(10);
    expect(quantilesMs.at(-1)).toBeLessThanOrEqual(70);
    expect(uniformLatency({ minMs: 5, maxMs: 5 }).quantilesMs.every((ms) => ms === 5)).toBe(true);
  });

  it("log-normal has its median and its mean, median * exp(sigma^2 / 2)", () => {
    const { quantilesMs } = logNormalLatency({ medianMs: 80, sigma: 0.5 });
    const middle = QUANTILES_LENGTH / 2;
    expect(Math.sqrt(quantilesMs[middle - 1]! * quantilesMs[middle]!)).toBeCloseTo(80, 9);
    expect(mean(quantilesMs) / (80 * Math.exp(0.125))).toBeCloseTo(1, 3);
    expect(quantilesMs.every((ms, i) => i === 0 || ms > quantilesMs[i - 1]!)).toBe(true);
  });

  it("exponential has its tail: each finer table repeats the first, longer by mean * ln(1024)", () => {
    const { quantilesMs, tailMs } = exponentialLatency(50);
    expect(mean(quantilesMs) / 50).toBeCloseTo(1, 3);
    expect(tailMs.length).toBe(2 * QUANTILES_LENGTH);
    for (const [at, ms] of tailMs.entries()) {
      const shift = 50 * Math.log(QUANTILES_LENGTH) * (1 + Math.floor(at / QUANTILES_LENGTH));
      expect(ms).toBeCloseTo(shift + quantilesMs[at % QUANTILES_LENGTH]!, 6);
    }
  });
});
