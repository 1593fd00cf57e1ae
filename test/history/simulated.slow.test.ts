/**
 * How often the trend finds a change, and how often it reports a false one, in simulated series with the noise of
 * reports/sample-trend. HEARSAY_FULL=1 runs more series, and prints the figures of docs/history.md.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { parseTimingRecord } from "../../src/records/timing/record.js";
import { levelsOf, type SeriesLevels } from "../../src/report/documents/history/levels.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { normalQuantile } from "../../src/shared/statistics/distributions.js";
import { intervalOf, trimmedEstimate } from "../../src/shared/statistics/margin.js";
import { roundLogRatio } from "../../src/shared/statistics/quads.js";
import { mean, sum } from "../../src/shared/statistics/sum.js";
import { Random, times } from "../random.js";
import { isFull } from "../sample.js";

const SAMPLE = join(packageRoot, "reports/sample-trend");
/** The sample's first seven commits come before its speed-up. All other differences between them count as noise. */
const SAMPLE_STEP_AT = 7;
const SERIES = isFull ? 2000 : 400;

const variance = (values: readonly number[]): number =>
  sum(values, (value) => (value - mean(values)) ** 2) / (values.length - 1);

/** For each benchmark of the sample: how its rounds deviate within a run, and what that leaves of the runs' variance. */
const NOISES = (() => {
  const rows = readdirSync(SAMPLE)
    .map((name) => parseTimingRecord(name, readFileSync(join(SAMPLE, name), "utf8")))
    .sort((a, b) => a.header.createdAt.localeCompare(b.header.createdAt))
    .flatMap((record) => record.rows);
  return [...Map.groupBy(rows, ({ id }) => id).values()].map((ofBenchmark) => {
    const runs = ofBenchmark.map(({ rounds }) => rounds.map(roundLogRatio));
    const means = runs.map((rounds) => mean(rounds));
    const levels = [means.slice(0, SAMPLE_STEP_AT), means.slice(SAMPLE_STEP_AT)];
    const total = sum(levels, (each) => variance(each) * (each.length - 1)) / (means.length - 2);
    // Deviations from a run's own mean are too small by this factor.
    const deviations = runs.flatMap((rounds) =>
      rounds.map((each) => (each - mean(rounds)) * Math.sqrt(rounds.length / (rounds.length - 1))),
    );
    return { deviations, between: total - mean(runs, (each) => variance(each) / each.length) };
  });
})();
/** Ten runs say little about one benchmark, so all share one standard deviation between runs. */
const BETWEEN = Math.sqrt(mean(NOISES, ({ between }) => Math.max(0, between)));

interface Conditions {
  /** The rounds of a point. */
  readonly rounds?: number;
  /** A factor on the variation between runs. */
  readonly between?: number;
  /** The chance that a run is off by 30 %, without its interval showing it. */
  readonly outliers?: number;
}

function simulate(truth: readonly number[], random: Random, conditions: Conditions): SeriesLevels {
  const { rounds = 4, between = 1, outliers = 0 } = conditions;
  const { deviations } = random.oneOf(NOISES);
  const unitInterval = intervalOf({ ...trimmedEstimate(flat(rounds)), standardError: 1 });
  const points = truth.map((level, at) => {
    const luck = between * BETWEEN * normalQuantile((random.word() + 0.5) / 2 ** 32);
    const run = level + luck + (random.chance(outliers) ? random.pick(-0.3, 0.3) : 0);
    const estimate = trimmedEstimate(times(rounds, () => run + random.oneOf(deviations)));
    const [low, high] = unitInterval.map((end) => estimate.mean + end * estimate.standardError);
    return {
      commit: `c${at}`,
      createdAt: "",
      key: "",
      value: estimate.mean,
      low: low!,
      high: high!,
    };
  });
  return levelsOf(points, Math.log(1.02), "reference");
}

const flat = (count: number, percent = 0): number[] =>
  times(count, () => Math.log1p(percent / 100));
const creep = (count: number, percent: number): number[] =>
  times(count, (at) => Math.log1p(((at + 1) * percent) / 100));

type Outcome = (found: SeriesLevels, truth: readonly number[]) => boolean;
const anyChange: Outcome = ({ breaks, change }) => breaks.length > 0 || change !== 0;
const stepFound: Outcome = ({ breaks, change }, truth) =>
  change * truth.at(-1)! > 0 && breaks.some(({ index }) => Math.abs(index - truth.length + 3) <= 1);
const commitFound: Outcome = (found, truth) =>
  stepFound(found, truth) && found.breaks.at(-1)!.index === truth.length - 3;
const cancelled: Outcome = ({ breaks, change }) => breaks.length >= 2 && change === 0;
const addedUp: Outcome = ({ change }, truth) => Math.abs(change / truth.at(-1)! - 1) < 1 / 3;

const lines: string[] = [];
afterAll(() => {
  if (isFull) console.log([`between runs: ${(100 * BETWEEN).toFixed(2)} %`, ...lines].join("\n"));
});

function shareOf(name: string, truth: number[], outcome: Outcome, conditions: Conditions): number {
  const random = new Random(name);
  // The fit takes quadratic time.
  const count = truth.length > 30 ? SERIES / (isFull ? 4 : 10) : SERIES;
  const share = mean(
    times(count, () => Number(outcome(simulate(truth, random, conditions), truth))),
  );
  lines.push(`${name}: ${(100 * share).toFixed(1)} % of ${count}`);
  return share;
}

it.each<[string, number[], Outcome, Conditions]>([
  ["3 points at +10 % after 7", [...flat(7), ...flat(3, 10)], stepFound, {}],
  ["3 points at +10 % after 7, at the right commit", [...flat(7), ...flat(3, 10)], commitFound, {}],
  ["3 points at -10 % after 7", [...flat(7), ...flat(3, -10)], stepFound, {}],
  ["3 points at +10 % after 50", [...flat(50), ...flat(3, 10)], stepFound, {}],
  ["3 points at +10 % after 200", [...flat(200), ...flat(3, 10)], stepFound, {}],
  ["3 points of 8 rounds at +10 % after 7", [...flat(7), ...flat(3, 10)], stepFound, { rounds: 8 }],
  ["5 points at +10 %, reverted", [...flat(7), ...flat(5, 10), ...flat(5)], cancelled, {}],
  ["12 commits add 1.5 % each", creep(12, 1.5), addedUp, {}],
  ["100 commits add 0.1 % each", creep(100, 0.1), addedUp, {}],
])("nine of ten series show: %s", (...row) => {
  expect(shareOf(...row)).toBeGreaterThanOrEqual(0.9);
});

it("the shortest series that can show a step shows it almost as often", () => {
  const truth = [...flat(3), ...flat(3, 10)];
  expect(shareOf("3 points at +10 % after 3", truth, stepFound, {})).toBeGreaterThanOrEqual(0.85);
});

it.each<[string, number, Conditions]>([
  ["6 flat points", 6, {}],
  ["10 flat points", 10, {}],
  ["50 flat points", 50, {}],
  ["400 flat points", 400, {}],
  ["10 flat points of 8 rounds", 10, { rounds: 8 }],
  ["10 flat points, 3 times the variation between runs", 10, { between: 3 }],
  ["50 flat points, 3 times the variation between runs", 50, { between: 3 }],
  ["50 flat points, 5 % outliers", 50, { outliers: 0.05 }],
])("at most one of twenty series gets a change: %s", (name, count, conditions) => {
  expect(shareOf(name, flat(count), anyChange, conditions)).toBeLessThanOrEqual(0.05);
});
