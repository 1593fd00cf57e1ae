/** Estimates the needless failovers per week that the measured stalls cause, and checks goals on that rate. */
import type { Needless, PauseCurve } from "../../records/advice/record.js";
import type { GoalRecord } from "../../records/run/record.js";
import { stateWithin } from "../../simulator/metrics/goal-statistics.js";
import { shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { mean, sum } from "../../shared/statistics/sum.js";
import { harmlessMs, riskAlong } from "../pauses.js";
import { numberOf } from "./bins.js";
import type { Stalls } from "./stalls.js";

const WEEK_MS = 7 * 86_400_000;
/** Stalls are assumed to be uniform within a bucket, as in Prometheus. The risk is sampled at this many points. */
const BUCKET_PARTS = 32;

export const NEEDLESS = "needlessPerWeek";
/** The goal of --stalls when the user gives none: one in ten weeks. */
export const USUAL_GOAL = `${NEEDLESS} <= 0.1`;

export interface Exposure {
  readonly stalls: Stalls;
  /** The number of nodes whose stall can cause an alarm. */
  readonly nodes: number;
  /** A safety factor by which each stall's duration is multiplied. */
  readonly stretch: number;
}

/** The factor that converts a count in the file to a count per week for the whole cluster. */
export function weekly({ stalls, nodes }: Omit<Exposure, "stretch">): number {
  // The file covers `stalls.nodes` nodes during `stalls.overMs`.
  return ((WEEK_MS / stalls.overMs) * nodes) / stalls.nodes;
}

/** Sums each stall's probability of an alarm (`share`) and its bounds, and scales the sums to one week. */
export function needlessOf(curve: PauseCurve, exposure: Exposure): Needless {
  const { stalls, stretch } = exposure;
  const longestHarmlessMs = harmlessMs(curve);
  const riskAt = riskAlong(curve);
  const risks = stalls.bins
    .filter(({ toMs }) => toMs * stretch > longestHarmlessMs)
    .map(({ count, ...bin }) => {
      const from = bin.fromMs * stretch;
      const to = bin.toMs * stretch;
      const { low } = riskAt(from);
      // The +Inf bucket has no upper bound, so assume that each of its stalls causes an alarm.
      if (to === Infinity) return { count, share: 1, low, high: 1 };
      const parts = Array.from({ length: from === to ? 1 : BUCKET_PARTS }, (_, part) =>
        riskAt(from + ((to - from) * (part + 0.5)) / BUCKET_PARTS),
      );
      return { count, share: mean(parts, ({ share }) => share), low, high: riskAt(to).high };
    });
  const total = (part: "share" | "low" | "high"): number =>
    weekly(exposure) * sum(risks, (risk) => risk.count * risk[part]);
  return {
    perWeek: total("share"),
    low: total("low"),
    high: total("high"),
    harmlessMs: longestHarmlessMs,
  };
}

export function isNeedlessGoal(text: string): boolean {
  return /needless(?!Candidacies)/i.test(text);
}

/** @throws InputError */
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
