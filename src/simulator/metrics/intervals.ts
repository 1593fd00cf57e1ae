/**
 * The confidence interval of a measure's mean over trials. It is Student's t, except where small samples are known to
 * mislead: when every trial took the same number of rounds, and when the rumor can die out.
 */
import { studentTQuantile } from "../../shared/statistics/distributions.js";
import { binomialInterval, meanInterval, type Interval } from "../../shared/statistics/interval.js";
import { sum } from "../../shared/statistics/sum.js";
import type { Metrics } from "./counts.js";

/** How the rumor of one trial ended. */
export interface Fate {
  readonly hasDiedOut: boolean;
  /** The share of the nodes that the rumor can no longer reach. */
  readonly missed: number;
}

interface EndedTrial {
  /** Why the trial ended; "quiescent" if the rumor had stopped spreading. */
  readonly stopped: string;
  readonly metrics: Metrics;
}

/** A rumor has died out when it stops before this share of the nodes knows it. */
const DIED_OUT_BELOW = 0.5;
/**
 * On a random graph, a rumor dies out about as often as it misses a given node. So if it misses a smaller share of the
 * nodes than this, it dies out too rarely to justify a wider interval.
 */
const MISSED_MIN = 0.01;

/** The values of the measures if the rumor never leaves its origin. */
const IF_DEAD: Readonly<Record<string, number>> = {
  coverage: 0,
  residue: 1,
  messages: 0,
  messagesPerNode: 0,
  redundancy: 0,
  lost: 0,
  bytes: 0,
  bytesPerNode: 0,
};

/** The measure `diedOut` of a trial: 1 or 0. */
export function diedOut({ stopped, metrics }: EndedTrial): number {
  return Number(stopped === "quiescent" && (metrics["coverage"] ?? 0) < DIED_OUT_BELOW);
}

/** @returns undefined unless the trials spread a single rumor */
export function fatesOf(trials: readonly EndedTrial[]): Fate[] | undefined {
  if (trials.some(({ metrics }) => typeof metrics["diedOut"] !== "number")) return undefined;
  return trials.map(({ stopped, metrics }) => ({
    hasDiedOut: metrics["diedOut"] === 1,
    missed: stopped === "quiescent" ? (metrics["residue"] ?? 0) : 0,
  }));
}

/**
 * Upper confidence bound on the probability of an outcome that no trial had. At a level of 95 %, it is about
 * 3 / trials.
 */
export function unseenChance(trials: number, level = 0.95): number {
  return 1 - (1 - level) ** (1 / trials);
}

/**
 * @param values the measure's value in each trial; nulls are ignored
 * @param fates how the rumor ended in each of these trials
 */
export function trialInterval(
  { name, unit }: { readonly name: string; readonly unit: string },
  values: readonly (number | null)[],
  fates: readonly Fate[] | undefined,
  level = 0.95,
): Interval {
  const known = values.filter((value) => value !== null);
  if (known.length < 2) return [null, null];
  if (name === "diedOut") return binomialInterval(sum(known), known.length, level);
  const { mean, margin } = meanAndMargin(known, level);
  // If all trials took the same number of rounds, widen the interval, because another trial might differ by a round.
  // Trial lengths and times of 0 are exempt, as they are often fixed.
  const isSameRoundCount = margin === 0 && unit === "rounds" && Number.isInteger(mean);
  const mayVary = name !== "rounds" && mean > 0;
  if (isSameRoundCount && mayVary) {
    const chance = unseenChance(known.length, level);
    return [mean - chance, mean + chance];
  }
  // A rumor that dies out gives a very different value, so widen the interval by the uncertain chance of that.
  const dependsOnFate = Object.hasOwn(IF_DEAD, name) && fates?.length === known.length;
  const shifts = dependsOnFate ? shiftsByDyingOut(IF_DEAD[name]!, known, fates, level) : [];
  // Each end is the farther of Student's margin and the shift in that direction.
  return [mean + Math.min(-margin, ...shifts), mean + Math.max(margin, ...shifts)];
}

function meanAndMargin(values: readonly number[], level: number): { mean: number; margin: number } {
  const { mean, stddev } = meanInterval(values);
  const t = studentTQuantile((1 + level) / 2, values.length - 1);
  return { mean, margin: (t * stddev!) / Math.sqrt(values.length) };
}

/**
 * How far the true mean may lie from the sample mean if the rumor can die out. Returns a signed shift for each
 * direction, or none if no widening is needed. Call a trial "dead" if its rumor died out, and "alive" if not. Then
 *
 *     mean = deadShare × (mean of dead trials) + (1 - deadShare) × (mean of alive trials)
 *
 * Both `deadShare` and the mean of the alive trials are uncertain. The two errors are added in quadrature, as in Zou
 * and Donner 2008 (MOVER).
 * @param ifDead the value to assume for a dead trial if the sample has none
 */
function shiftsByDyingOut(
  ifDead: number,
  values: readonly number[],
  fates: readonly Fate[],
  level: number,
): number[] {
  const alive = values.filter((_, trial) => !fates[trial]!.hasDiedOut);
  const dead = values.filter((_, trial) => fates[trial]!.hasDiedOut);
  const meanMissed = sum(fates, (fate) => fate.missed) / fates.length;
  if (alive.length < 2 || meanMissed < MISSED_MIN) return [];

  const deadShare = dead.length / values.length;
  const [deadShareMin, binomialMax] = binomialInterval(dead.length, values.length, level);
  // If no trial died out, the share of missed nodes is a second estimate of that chance (see MISSED_MIN).
  const deadShareMax = dead.length > 0 ? binomialMax : Math.min(binomialMax, meanMissed);

  const { mean: meanOfAlive, margin: marginOfAlive } = meanAndMargin(alive, level);
  const meanOfDead = dead.length > 0 ? sum(dead) / dead.length : ifDead;
  const gap = meanOfDead - meanOfAlive;
  const errorFromAlive = marginOfAlive * (1 - deadShare);
  const totalError = (shareError: number): number => Math.hypot(gap * shareError, errorFromAlive);
  const towardsDead = gap < 0 ? -1 : 1;
  const ifMoreDie = towardsDead * totalError(deadShareMax - deadShare);
  const ifFewerDie = -towardsDead * totalError(deadShare - deadShareMin);
  return [ifMoreDie, ifFewerDie];
}
