/**
 * Estimates needless failovers per week, and checks goals on that rate. A failover is needless if the node had only
 * stalled (paused) and had not crashed. The estimate combines the stalls in the user's file, counted in bins by
 * duration, with a simulated `PauseCurve`: the probability that a stall of a given duration causes a failover.
 */
import type { Needless, PauseCurve } from "../../records/record.js";
import type { GoalRecord } from "../../../../records/run/record.js";
import { stateWithin } from "../../../../simulator/metrics/goal-statistics.js";
import { shown } from "../../../../shared/check.js";
import { InputError } from "../../../../shared/errors.js";
import { sum } from "../../../../shared/statistics/sum.js";
import { harmlessMs, riskAlong, type Risk } from "../pauses.js";
import { numberOf } from "./bins.js";
import type { Stalls } from "./stalls.js";

const WEEK_MS = 7 * 86_400_000;
/** Stalls are assumed to be uniform within a bin, as in Prometheus. The risk is averaged over this many parts. */
const BIN_PARTS = 32;
/** For timeouts that are kept: the number of equally likely timeouts, and of stalls that are followed one by one. */
const TIMEOUT_LEVELS = 128;
const STEPS_MAX = 10_000;

/** The name of the rate in a goal. */
export const NEEDLESS = "needlessPerWeek";
/** The goal of --stalls when the user gives none: one in ten weeks. */
export const USUAL_GOAL = `${NEEDLESS} <= 0.1`;

/** The stalls to which a cluster is exposed. */
export interface Exposure {
  readonly stalls: Stalls;
  /** The number of the cluster's nodes whose stall can cause a failover. */
  readonly nodes: number;
  /** A safety factor by which each stall's duration is multiplied. */
  readonly stretch: number;
  /** If true, the nodes keep their random timeouts until a failover. Otherwise each stall meets new ones. */
  readonly keepsTimeouts?: boolean | undefined;
}

/** Stalls that each cause a failover with the probability `risk`, if the timeouts are new. */
interface Risky {
  readonly count: number;
  readonly risk: number;
}

/** The factor that converts a count in the file to a count per week for the whole cluster. */
export function weekly({ stalls, nodes }: Omit<Exposure, "stretch">): number {
  // The file covers `stalls.nodes` nodes during `stalls.overMs`.
  return ((WEEK_MS / stalls.overMs) * nodes) / stalls.nodes;
}

/** The expected number of needless failovers per week, with its confidence bounds. */
export function needlessOf(curve: PauseCurve, exposure: Exposure): Needless {
  const { stalls, stretch } = exposure;
  const longestHarmlessMs = harmlessMs(curve);
  const riskAt = riskAlong(curve);
  const parts = stalls.bins
    .filter(({ toMs }) => toMs * stretch > longestHarmlessMs)
    .flatMap(({ count, fromMs, toMs }) =>
      risksOfBin(fromMs * stretch, toMs * stretch, riskAt).map((risk, _, { length }) => ({
        count: (weekly(exposure) * count) / length,
        risk,
      })),
    );
  const perWeekOf = (bound: keyof Risk): number => {
    const ofWeek = parts.map(({ count, risk }) => ({ count, risk: risk[bound] }));
    return exposure.keepsTimeouts
      ? failoversWithKeptTimeouts(ofWeek)
      : sum(ofWeek, ({ count, risk }) => count * risk);
  };
  return {
    perWeek: perWeekOf("share"),
    low: perWeekOf("low"),
    high: perWeekOf("high"),
    harmlessMs: longestHarmlessMs,
  };
}

/**
 * The expected failovers from these stalls in a random order, if only a failover draws new timeouts. Short timeouts are
 * soon replaced and long ones stay, so there are fewer failovers than the sum of the risks.
 */
function failoversWithKeptTimeouts(stalls: readonly Risky[]): number {
  const total = sum(stalls, ({ count }) => count);
  // The levels go from the shortest timeout to the longest. A stall with a risk of 0.3 outlasts the first 30 % of them.
  const outlasted = Array.from({ length: TIMEOUT_LEVELS }, (_, level) =>
    sum(
      stalls,
      ({ count, risk }) => count * Math.min(1, Math.max(0, risk * TIMEOUT_LEVELS - level)),
    ),
  );
  let chances = outlasted.map(() => 1 / TIMEOUT_LEVELS);
  let failovers = 0;
  for (let step = 0; step < Math.min(total, STEPS_MAX); step++) {
    const replaced = chances.map((chance, level) => (chance * outlasted[level]!) / total);
    const risk = sum(replaced, (chance) => chance);
    // The risk hardly falls any more at the last step, which stands for all remaining stalls.
    failovers += risk * (step + 1 === STEPS_MAX ? total - step : Math.min(1, total - step));
    chances = chances.map((chance, level) => chance - replaced[level]! + risk / TIMEOUT_LEVELS);
  }
  return failovers;
}

/**
 * For equal parts of a bin, the probability (`share`) that one stall causes a failover, and its confidence bounds
 * (`low`, `high`). A longer stall is never safer, so the bounds are those of the bin's shortest and longest duration.
 */
function risksOfBin(fromMs: number, toMs: number, riskAt: (ms: number) => Risk): Risk[] {
  const { low } = riskAt(fromMs);
  // The last bin of a histogram has no upper end, so assume that each of its stalls causes a failover.
  if (toMs === Infinity) return [{ share: 1, low, high: 1 }];
  const { high } = riskAt(toMs);
  return Array.from({ length: fromMs === toMs ? 1 : BIN_PARTS }, (_, part) => {
    const { share } = riskAt(fromMs + ((toMs - fromMs) * (part + 0.5)) / BIN_PARTS);
    return { share, low, high };
  });
}

/** Whether a goal is about this rate, even if it is misspelt. `needlessCandidacies` is a different measure. */
export function isNeedlessGoal(text: string): boolean {
  return /needless(?!Candidacies)/i.test(text);
}

/**
 * Parses a goal such as "needlessPerWeek <= 1".
 * @throws InputError
 */
export function needlessLimit(text: string): Pick<GoalRecord, "comparison" | "limit"> {
  const [, sign, digits = ""] =
    new RegExp(`^\\s*${NEEDLESS}\\s*(<=|≤|<)\\s*(\\S+)\\s*$`).exec(text) ?? [];
  const limit = numberOf(digits);
  if (limit !== undefined) return { comparison: sign === "<" ? "<" : "<=", limit };
  throw new InputError(
    `--goal on stalls must have the form "${NEEDLESS} <= 1", got ${shown(text)}`,
  );
}

/** Judges a goal by the confidence bounds, not by the point estimate. */
export function judgeNeedless(
  text: string,
  { perWeek, low, high }: Needless,
  trials: number,
): GoalRecord {
  const { comparison, limit } = needlessLimit(text);
  const state = stateWithin({ comparison, limit }, [low, high]);
  const goal = { text, measure: NEEDLESS, of: "mean", comparison, limit, unit: "number" } as const;
  return { ...goal, state, value: perWeek, ci95: [low, high], trials, trialsMissed: 0 };
}
