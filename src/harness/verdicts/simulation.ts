/**
 * Estimates the gate's false alarm and detection rates by judging many made-up runs.
 * - `simulate` draws rounds from a noise model. For comparison, a naive gate applies a t-test to the first ten rounds.
 * - `simulateRuns` resamples real rounds, which bench/harness/verdicts.ts measures.
 */
import type { MeasuredRound } from "../../records/timing/record.js";
import { normalQuantile } from "../../shared/statistics/distributions.js";
import { meanEstimate, pAbove, type MeanEstimate } from "../../shared/statistics/margin.js";
import { roundLogRatio } from "../../shared/statistics/quads.js";
import { clearLevelOf } from "./clear.js";
import { CONFIRM_ROUNDS, judge, type Evidence, type Judgement, type JudgeRule } from "./judge.js";
import { childSeed, uniform } from "./random.js";
import { nextStep, TOLERANCE } from "./next-step.js";

/** The smallest change that counts: 2 %. */
const FLOOR = 0.02;
/** The numbers of rounds after which the gate tests a row. */
const LOOKS = [4, 8, 14, 20];
const ROUNDS_MAX = LOOKS.at(-1)!;
const NAIVE_ROUNDS = 10;

/** The rule of the `gate` command. `clearLevel` is the significance level for stopping at a large change. */
function ruleOf(rows: number, seed: number): JudgeRule {
  return { looks: LOOKS, seed, clearLevel: clearLevelOf(rows) };
}

export interface Noise {
  /** Standard deviation of a round's log ratio. */
  readonly sd: number;
  /** Share of rounds that are five times noisier. */
  readonly noisyShare: number;
  /** Standard deviation of a bias that a row keeps through the run. */
  readonly biasSd: number;
}

/** The result of `simulate`, as shares of its runs. A "red" row was called slower, and a "false red" was unchanged. */
export interface SimulationCell {
  readonly falseRed: number;
  readonly falseRedNaive: number;
  /** The first row, which has the change, was called slower. */
  readonly found: number;
}

/** Simulates `runs` runs of `rows` benchmarks each. `change` slows the first benchmark (0.05 is 5 %). */
export function simulate(
  noise: Noise,
  { runs, rows, change, seed }: Record<"runs" | "rows" | "change" | "seed", number>,
): SimulationCell {
  const counts = { falseRed: 0, falseRedNaive: 0, found: 0 };
  for (let run = 0; run < runs; run++) {
    const random = uniform(childSeed(seed, `run ${run}`));
    const evidence = Array.from({ length: rows }, (_, row) => {
      const trueLogRatio = row === 0 ? Math.log1p(change) : 0;
      return modelledRow(row, trueLogRatio, noise, random);
    });
    const isRedByRow = judge(evidence, ruleOf(rows, seed)).map(
      ({ state }) => state === "regressed",
    );
    const isNaivelyRedByRow = evidence.map(({ rounds }) => isRedNaively(rounds));
    const firstUnchanged = change > 0 ? 1 : 0;
    if (isRedByRow.slice(firstUnchanged).some(Boolean)) counts.falseRed++;
    if (isNaivelyRedByRow.slice(firstUnchanged).some(Boolean)) counts.falseRedNaive++;
    if (isRedByRow[0]) counts.found++;
  }
  const share = (count: number): number => count / runs;
  return {
    falseRed: share(counts.falseRed),
    falseRedNaive: share(counts.falseRedNaive),
    found: share(counts.found),
  };
}

/** Draws all rounds that the gate may ask for, including the extra rounds that confirm a regression. */
function modelledRow(
  row: number,
  trueLogRatio: number,
  noise: Noise,
  random: () => number,
): Evidence {
  const centre = trueLogRatio + noise.biasSd * normal(random);
  const drawRound = (): number => {
    const isNoisy = random() < noise.noisyShare;
    return centre + noise.sd * (isNoisy ? 5 : 1) * normal(random);
  };
  return {
    id: `row ${row}`,
    rounds: Array.from({ length: ROUNDS_MAX }, drawRound),
    confirmRounds: Array.from({ length: CONFIRM_ROUNDS }, drawRound),
    floor: FLOOR,
  };
}

/** Whether a two-sided t-test finds a change, and the mean is slower than the floor. */
function isRedNaively(rounds: readonly number[]): boolean {
  const estimate = meanEstimate(rounds.slice(0, NAIVE_ROUNDS));
  const p = 2 * Math.min(pAbove(estimate, 0), 1 - pAbove(estimate, 0));
  return p < 0.05 && estimate.mean > Math.log1p(FLOOR);
}

/** A standard normal sample. The lower bound avoids the infinite quantile of 0. */
function normal(random: () => number): number {
  return normalQuantile(Math.max(random(), 2 ** -33));
}

/** Measured rounds of a task, which is one timed function of a benchmark file. */
export interface RecordedRounds {
  readonly task: string;
  /** How much slower the head really is: 0.05 is 5 %, and 0 means equal code. */
  readonly change: number;
  readonly rounds: readonly MeasuredRound[];
}

export interface SimulatedShares {
  /** Share of runs in which a row of equal code was called slower. */
  readonly falseRed: number;
  /** Share of runs in which the row with more work was called slower. */
  readonly found: number;
  /** Share of runs in which it was called equivalent. */
  readonly passed: number;
  /** Share of rows whose interval contains the true change, for equal code and for more work. */
  readonly covered: readonly [equal: number, slower: number];
  /** Mean log ratio of all rounds of equal code. It would not be 0 if the two sides were treated differently. */
  readonly off: MeanEstimate;
}

/** All recorded rounds of one task, from which a simulated row draws. */
interface Pool {
  readonly logRatios: readonly number[];
  /** 0 for equal code. */
  readonly trueLogRatio: number;
}

interface ResampledRow extends Evidence {
  readonly trueLogRatio: number;
}

/** How many rows got a confidence interval, and how many of those intervals contain the true change. */
interface Coverage {
  intervals: number;
  hits: number;
}

/** Judges runs resampled from recorded rounds. Only the first row does more work, if any recording does. */
export function simulateRuns(
  recorded: readonly RecordedRounds[],
  { runs, rows, seed }: Record<"runs" | "rows" | "seed", number>,
  passesEarly = false,
): SimulatedShares {
  const equalPools = poolsByTask(recorded.filter(({ change }) => change <= 0));
  const slowerPools = poolsByTask(recorded.filter(({ change }) => change > 0));
  const counts = { falseRed: 0, found: 0, passed: 0 };
  const rule = { ...ruleOf(rows, seed), tolerance: passesEarly ? TOLERANCE : undefined };
  const equal: Coverage = { intervals: 0, hits: 0 };
  const slower: Coverage = { intervals: 0, hits: 0 };
  for (let run = 0; run < runs; run++) {
    const random = uniform(childSeed(seed, `drawn ${run}`));
    const simulated = Array.from({ length: rows }, (_, row) =>
      untilPassed(
        resampledRow(row, row === 0 && slowerPools.length > 0 ? slowerPools : equalPools, random),
        rule,
      ),
    );
    const judged = judge(simulated, rule);
    if (judged[0]!.state === "equivalent") counts.passed++;
    if (judged[0]!.state === "regressed") counts.found++;
    if (judged.slice(1).some(({ state }) => state === "regressed")) counts.falseRed++;
    for (const [row, judgement] of judged.entries()) {
      addToCoverage(row === 0 ? slower : equal, judgement, simulated[row]!.trueLogRatio);
    }
  }
  return {
    falseRed: counts.falseRed / runs,
    found: counts.found / runs,
    passed: counts.passed / runs,
    covered: [equal.hits / equal.intervals, slower.hits / slower.intervals],
    off: meanEstimate(equalPools.flatMap(({ logRatios }) => logRatios)),
  };
}

/** Drops the rounds that a session would not have run, because the row passed or gave up before. */
function untilPassed(row: ResampledRow, rule: JudgeRule): ResampledRow {
  if (rule.tolerance === undefined) return row;
  const starts = row.rounds.map((_, at) => ({ ...row, rounds: row.rounds.slice(0, at + 1) }));
  return starts.find((start) => nextStep(start, rule) !== "measure") ?? row;
}

function poolsByTask(recorded: readonly RecordedRounds[]): Pool[] {
  const byTask = Map.groupBy(recorded, ({ task }) => task);
  return [...byTask.values()].map((recordings) => ({
    logRatios: recordings.flatMap(({ rounds }) => rounds.map(roundLogRatio)),
    trueLogRatio: Math.log1p(recordings[0]!.change),
  }));
}

/** Picks a task, and draws the row's rounds from it with replacement. */
function resampledRow(row: number, pools: readonly Pool[], random: () => number): ResampledRow {
  const { logRatios, trueLogRatio } = pick(pools, random);
  const drawRound = (): number => {
    // For equal code, base and head are swapped at random. Otherwise the recording's own error would bias every run.
    const isSwapped = trueLogRatio === 0 && random() < 0.5;
    return (isSwapped ? -1 : 1) * pick(logRatios, random);
  };
  return {
    id: `row ${row}`,
    rounds: Array.from({ length: ROUNDS_MAX }, drawRound),
    confirmRounds: Array.from({ length: CONFIRM_ROUNDS }, drawRound),
    floor: FLOOR,
    trueLogRatio,
  };
}

function pick<T>(values: readonly T[], random: () => number): T {
  return values[Math.floor(random() * values.length)]!;
}

function addToCoverage(coverage: Coverage, { interval }: Judgement, trueLogRatio: number): void {
  if (interval === null) return;
  const [low, high] = interval;
  coverage.intervals++;
  if (low <= trueLogRatio && trueLogRatio <= high) coverage.hits++;
}
