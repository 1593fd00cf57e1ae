/**
 * Converts timings to tinybench's result format (milliseconds and calls per second), which Vitest prints, stores and
 * compares.
 */
import { studentTQuantile } from "../../../shared/statistics/distributions.js";
import { quantile } from "../../../shared/statistics/quantile.js";
import { mean as average } from "../../../shared/statistics/sum.js";

/** tinybench's `Statistics`; its documentation explains each field. */
export interface Statistics {
  readonly aad: number;
  readonly critical: number;
  readonly df: number;
  readonly mad: number;
  readonly max: number;
  readonly mean: number;
  readonly min: number;
  readonly moe: number;
  readonly p50: number;
  readonly p75: number;
  readonly p99: number;
  readonly p995: number;
  readonly p999: number;
  readonly rme: number;
  readonly samples: undefined;
  readonly samplesCount: number;
  readonly sd: number;
  readonly sem: number;
  readonly variance: number;
}

export interface BenchResult {
  readonly name: string;
  readonly state: "completed";
  readonly latency: Statistics;
  readonly throughput: Statistics;
  readonly period: number;
  readonly totalTime: number;
  readonly runtime: "node";
  readonly runtimeVersion: string;
  readonly timestampProviderName: "performanceNow";
}

/**
 * @param ms at least one sample, in milliseconds per call
 * @param centre overrides the mean, which Vitest uses for ranking and in its matchers
 */
export function resultOf(name: string, ms: readonly number[], centre?: number): BenchResult {
  const statistics = statisticsOf(ms);
  const mean = centre ?? statistics.mean;
  const rates = statisticsOf(ms.map((each) => 1000 / Math.max(each, 1e-9)));
  return {
    name,
    state: "completed",
    latency: { ...statistics, mean },
    throughput: centre === undefined ? rates : { ...rates, mean: 1000 / centre },
    period: mean,
    totalTime: statistics.mean * ms.length,
    runtime: "node",
    runtimeVersion: process.version,
    timestampProviderName: "performanceNow",
  };
}

export function statisticsOf(samples: readonly number[]): Statistics {
  const sorted = samples.toSorted((a, b) => a - b);
  const count = sorted.length;
  const mean = average(sorted);
  const df = count - 1;
  const variance = df === 0 ? 0 : (average(sorted, (each) => (each - mean) ** 2) * count) / df;
  const sem = Math.sqrt(variance / count);
  const critical = df === 0 ? 0 : studentTQuantile(0.975, df);
  const quantileAt = (probability: number): number => quantile(sorted, probability);
  const deviations = sorted.map((each) => Math.abs(each - quantileAt(0.5))).sort((a, b) => a - b);
  return {
    mean,
    variance,
    sem,
    df,
    critical,
    sd: Math.sqrt(variance),
    moe: critical * sem,
    rme: (100 * critical * sem) / Math.abs(mean),
    min: sorted[0]!,
    max: sorted.at(-1)!,
    mad: quantile(deviations, 0.5),
    aad: average(sorted, (each) => Math.abs(each - mean)),
    p50: quantileAt(0.5),
    p75: quantileAt(0.75),
    p99: quantileAt(0.99),
    p995: quantileAt(0.995),
    p999: quantileAt(0.999),
    samples: undefined,
    samplesCount: count,
  };
}
