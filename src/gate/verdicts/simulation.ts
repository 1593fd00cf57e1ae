/**
 * Estimates the gate's false alarm and detection rates in two ways:
 * - `simulate` draws rounds from a noise model. For comparison, a naive gate applies a t-test to the first ten rounds.
 * - `simulateRuns` resamples real rounds, which `recordRounds` measures.
 */
import type { MeasuredRound } from "../../records/timing/record.js";
import { normalQuantile } from "../../shared/statistics/distributions.js";
import { meanEstimate, pAbove, type MeanEstimate } from "../../shared/statistics/margin.js";
import { roundLogRatio } from "../../shared/statistics/quads.js";
import { callsOfRow } from "../timing/block-size.js";
import { clearLevelOf } from "./clear.js";
import { CONFIRM_ROUNDS, judge, type JudgeRule } from "./judge.js";
import { childSeed, uniform } from "../timing/random.js";
import { measureRound } from "../timing/round.js";

const FLOOR = 0.02;
const LOOKS = [4, 8, 14, 20];
const NAIVE_ROUNDS = 10;

/** The rule of `gate`. */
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

/** Shares of runs. "Red" means that a row was called slower, and "falseRed" that an unchanged row was. */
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
      const centre = (row === 0 ? Math.log1p(change) : 0) + noise.biasSd * normal(random);
      const sample = (): number => {
        const isNoisy = random() < noise.noisyShare;
        return centre + noise.sd * (isNoisy ? 5 : 1) * normal(random);
      };
      return {
        id: `row ${row}`,
        rounds: Array.from({ length: LOOKS.at(-1)! }, sample),
        confirmRounds: Array.from({ length: CONFIRM_ROUNDS }, sample),
        floor: FLOOR,
      };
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

function isRedNaively(rounds: readonly number[]): boolean {
  const estimate = meanEstimate(rounds.slice(0, NAIVE_ROUNDS));
  const p = 2 * Math.min(pAbove(estimate, 0), 1 - pAbove(estimate, 0));
  return p < 0.05 && estimate.mean > Math.log1p(FLOOR);
}

/** A standard normal sample. The lower bound avoids the infinite quantile of 0. */
function normal(random: () => number): number {
  return normalQuantile(Math.max(random(), 2 ** -33));
}

/** Measured rounds of a task, and the true change of the head's work in them. */
export interface RecordedRounds {
  readonly task: string;
  readonly change: number;
  readonly rounds: readonly MeasuredRound[];
}

/**
 * Measures rounds as the gate does.
 * @param suites the base and head files, relative to `root`, each with a Bench named "work"
 */
export async function recordRounds(
  root: string,
  suites: readonly [string, string],
  task: string,
  count: number,
  seed: number,
): Promise<RecordedRounds["rounds"]> {
  const [base, head] = suites.map((suite) => {
    const bench = `${suite.replace(".bench.mjs", "")}/work`;
    return { root, suite, bench, variant: task, smallest: false };
  });
  const rounds: MeasuredRound[] = [];
  let calls = null;
  for (let index = 0; index < count; index++) {
    const plan = { confirms: false, quads: 20, calls, probedBlocks: 0 };
    const roundSeed = childSeed(seed, `${task} ${suites.join()} ${index}`);
    const found = await measureRound({ base: base!, head: head! }, { ...plan, seed: roundSeed });
    if (found.round === null) throw new Error(found.note ?? found.status);
    calls = callsOfRow(found);
    rounds.push(found.round);
  }
  return rounds;
}

export interface SimulatedShares {
  /** Share of runs in which a row of equal code was called slower. */
  readonly falseRed: number;
  /** Share of runs in which the row with more work was called slower. */
  readonly found: number;
  /** Share of rows whose interval contains the true change, for equal code and for more work. */
  readonly covered: readonly [equal: number, slower: number];
  /** Mean log ratio of all rounds of equal code. It would not be 0 if the two sides were treated differently. */
  readonly off: MeanEstimate;
}

/**
 * Judges runs resampled from recorded rounds. The first benchmark does more work, and the rest compare identical code.
 * Their base and head are swapped at random, or the recording's sampling error would bias every run.
 */
export function simulateRuns(
  recorded: readonly RecordedRounds[],
  { runs, rows, seed }: Record<"runs" | "rows" | "seed", number>,
): SimulatedShares {
  const poolOf = (matching: readonly RecordedRounds[]) => {
    return [...Map.groupBy(matching, ({ task }) => task).values()].map((parts) => {
      const rounds = parts.flatMap((part) => part.rounds.map(roundLogRatio));
      return { rounds, truth: Math.log1p(parts[0]!.change) };
    });
  };
  const pools = {
    equal: poolOf(recorded.filter(({ change }) => change <= 0)),
    slower: poolOf(recorded.filter(({ change }) => change > 0)),
  };
  const kindOf = (row: number): keyof typeof pools => (row === 0 ? "slower" : "equal");
  const counts = {
    falseRed: 0,
    found: 0,
    covered: { equal: 0, slower: 0 },
    estimated: { equal: 0, slower: 0 },
  };
  for (let run = 0; run < runs; run++) {
    const random = uniform(childSeed(seed, `drawn ${run}`));
    const pick = <T>(values: readonly T[]): T => values[Math.floor(random() * values.length)]!;
    const simulated = Array.from({ length: rows }, (_, row) => {
      // `truth` is the true log ratio, which is 0 for identical code.
      const { rounds, truth } = pick(pools[kindOf(row)]);
      const sign = (): number => (truth === 0 && random() < 0.5 ? -1 : 1);
      const sample = (length: number) => Array.from({ length }, () => sign() * pick(rounds));
      const evidence = { rounds: sample(LOOKS.at(-1)!), confirmRounds: sample(CONFIRM_ROUNDS) };
      return { id: `row ${row}`, ...evidence, floor: FLOOR, truth };
    });
    const judged = judge(simulated, ruleOf(rows, seed));
    if (judged[0]!.state === "regressed") counts.found++;
    if (judged.slice(1).some(({ state }) => state === "regressed")) counts.falseRed++;
    for (const [row, { interval }] of judged.entries()) {
      if (interval === null) continue;
      const [low, high] = interval;
      const kind = kindOf(row);
      counts.estimated[kind]++;
      if (low <= simulated[row]!.truth && simulated[row]!.truth <= high) counts.covered[kind]++;
    }
  }
  const covered = (kind: keyof typeof pools): number =>
    counts.covered[kind] / counts.estimated[kind];
  return {
    falseRed: counts.falseRed / runs,
    found: counts.found / runs,
    covered: [covered("equal"), covered("slower")],
    off: meanEstimate(pools.equal.flatMap(({ rounds }) => rounds)),
  };
}
