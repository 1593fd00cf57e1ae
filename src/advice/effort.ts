/** Decides how many trials fit in the time budget. It uses estimated costs, so every machine runs the same trials. */

/** What a study is for. The main answer gets the whole budget; search candidates and table rows get a fraction. */
export type Purpose = "answer" | "search" | "row";

export interface Effort {
  /** Trials with a crash. */
  readonly crashes: number;
  /** Trials per pause length: on the rising part of the risk curve, at its start, and for --longest-pause. */
  readonly rise: number;
  readonly start: number;
  readonly goal: number;
  /** Trials that simulate the loss of a zone or host; 0 if a single trial would take too long. */
  readonly losses: number;
}

export interface Cost {
  /** The size of the user's cluster. */
  readonly nodes: number;
  /** The estimated CPU time of a crash or pause trial (`trialMs`) and of a zone loss trial (`lossMs`). */
  readonly trialMs: number;
  readonly lossMs: number;
  /** Whether one crash trial determines the outcome for most pause lengths. */
  readonly isDecidedByCrash: boolean;
  /** Whether the search must run pause trials for each candidate value. */
  readonly searchesPauses: boolean;
}

export const CRASHES_MAX = 30;
const CRASHES_MIN = 4;
const PAUSES_MAX = 300;
/**
 * The CPU budget for one set of values, for small and large clusters. On two cores, advice with a change takes twice
 * this.
 */
const SMALL_NODES = 100;
const SMALL_MS = 12_000;
const LARGE_MS = 50_000;
/** Above this size, a search with pause trials uses half of the budget, leaving fewer trials for the risk curves. */
const CHEAP_NODES = 25;
const SHARES: Readonly<Record<Purpose, number>> = { answer: 1, search: 0.15, row: 0.05 };

/** @param asked the value of --trials, which scales all other trial counts */
export function effortOf(cost: Cost, purpose: Purpose, asked: number | undefined): Effort {
  const { trialMs, lossMs, isDecidedByCrash } = cost;
  const scale = (asked ?? CRASHES_MAX) / CRASHES_MAX;
  const allMs = (cost.nodes <= SMALL_NODES ? SMALL_MS : LARGE_MS) * scale;
  const isShared = cost.searchesPauses && cost.nodes > CHEAP_NODES;
  const ownMs = isShared ? allMs / 2 : allMs;
  const within = (count: number, min: number, max: number): number =>
    Math.max(min, Math.min(max, Math.floor(count)));
  const most = isShared && purpose !== "answer" ? CRASHES_MAX / 2 : CRASHES_MAX;
  const crashes =
    asked ?? within(((purpose === "row" ? 0.08 : 0.3) * ownMs) / trialMs, CRASHES_MIN, most);
  const pauses = (share: number, ms = ownMs): number =>
    within((share * SHARES[purpose] * ms) / trialMs, crashes, PAUSES_MAX);
  // Finding the start of the risk curve takes two or three pause lengths; its rising part takes six.
  const start = pauses(isDecidedByCrash ? 0.6 : 0.2);
  return {
    crashes,
    rise: isDecidedByCrash ? start : Math.min(start, pauses(0.05)),
    start,
    goal: pauses(0.6, allMs),
    losses:
      lossMs > LARGE_MS * Math.max(1, scale) * 0.4
        ? 0
        : within((0.15 * allMs) / lossMs, 1, crashes),
  };
}
