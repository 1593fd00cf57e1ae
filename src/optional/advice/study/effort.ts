/**
 * Decides how many trials a study runs. A study simulates one choice of a system's settings. Its trials crash a node,
 * pause (freeze) a node, or take down a whole zone. Each kind of trial gets a share of a CPU budget. The costs are
 * estimated rather than measured, so every machine runs the same trials.
 */

/**
 * What a study is for: the main "answer", a candidate in the "search" for better settings, or one "row" of a table,
 * such as the results at a larger size. The last two run fewer trials.
 */
export type Purpose = "answer" | "search" | "row";

/** The number of trials of each kind in one study. */
export interface Effort {
  /** Trials with a crash. */
  readonly crashes: number;
  /**
   * Trials per pause length on the rising part of the risk curve. That curve gives, for each pause length, the
   * probability of a false alarm: that the paused node is taken for dead.
   */
  readonly rise: number;
  /** Trials per pause length at the start of that curve, where the first alarms occur. */
  readonly start: number;
  /** Trials for the pause length given with --longest-pause. */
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
  /**
   * Whether a crash trial can stand in for most pause trials, because a pause causes an alarm only if it outlasts the
   * time to detect the crash. All pause lengths then share the same trials, so each can have more of them.
   */
  readonly isDecidedByCrash: boolean;
  /** Whether the search must run pause trials for each candidate value. */
  readonly searchesPauses: boolean;
}

export const CRASHES_MAX = 30;
const CRASHES_MIN = 4;
/** The most trials at one pause length. */
const PAUSES_MAX = 300;

/** Clusters of up to this size get the small budget. */
const SMALL_NODES = 100;
/** The CPU budgets for one study. On two cores, advice that includes a change takes twice as long. */
const SMALL_BUDGET_MS = 12_000;
const LARGE_BUDGET_MS = 50_000;
/** Above this cluster size, a study's budget is halved if the search needs time for pause trials of its own. */
const CHEAP_SEARCH_NODES_MAX = 25;

/** Scales the budget for pause trials. */
const PURPOSE_SHARES: Readonly<Record<Purpose, number>> = { answer: 1, search: 0.15, row: 0.05 };
/** Shares of the budget for crash trials, for the crash trials of a table row, and for zone loss trials. */
const CRASH_SHARE = 0.3;
const ROW_CRASH_SHARE = 0.08;
const LOSS_SHARE = 0.15;
/**
 * Shares of the budget for the trials at one pause length. The start of the risk curve takes two or three lengths, its
 * rising part six, and the goal one.
 */
const START_SHARE = 0.2;
const START_SHARE_IF_DECIDED_BY_CRASH = 0.6;
const RISE_SHARE = 0.05;
const GOAL_SHARE = 0.6;
/** Zone loss is not simulated if one trial would take more than this share of the large budget. */
const ONE_LOSS_SHARE_MAX = 0.4;

/** @param givenTrials the value of --trials. It sets the number of crash trials, and scales the budget. */
export function effortOf(cost: Cost, purpose: Purpose, givenTrials: number | undefined): Effort {
  const { trialMs, lossMs, isDecidedByCrash } = cost;
  const scale = (givenTrials ?? CRASHES_MAX) / CRASHES_MAX;
  const budgetMs = (cost.nodes <= SMALL_NODES ? SMALL_BUDGET_MS : LARGE_BUDGET_MS) * scale;
  const isSearchCostly = cost.searchesPauses && cost.nodes > CHEAP_SEARCH_NODES_MAX;
  const studyMs = isSearchCostly ? budgetMs / 2 : budgetMs;

  const crashesMax = isSearchCostly && purpose !== "answer" ? CRASHES_MAX / 2 : CRASHES_MAX;
  const crashShare = purpose === "row" ? ROW_CRASH_SHARE : CRASH_SHARE;
  const crashes =
    givenTrials ?? clampCount((crashShare * studyMs) / trialMs, CRASHES_MIN, crashesMax);

  /** The number of trials at one pause length that fit into `share` of `totalMs`, but at least `crashes`. */
  const pauseTrials = (share: number, totalMs: number): number =>
    clampCount((share * PURPOSE_SHARES[purpose] * totalMs) / trialMs, crashes, PAUSES_MAX);
  const startShare = isDecidedByCrash ? START_SHARE_IF_DECIDED_BY_CRASH : START_SHARE;
  const startTrials = pauseTrials(startShare, studyMs);
  const riseTrials = isDecidedByCrash
    ? startTrials
    : Math.min(startTrials, pauseTrials(RISE_SHARE, studyMs));
  // The pause goal and the zone losses get their share of the full budget, even if the search is costly.
  const goalTrials = pauseTrials(GOAL_SHARE, budgetMs);
  const isLossTooSlow = lossMs > LARGE_BUDGET_MS * Math.max(1, scale) * ONE_LOSS_SHARE_MAX;
  const losses = isLossTooSlow ? 0 : clampCount((LOSS_SHARE * budgetMs) / lossMs, 1, crashes);
  return { crashes, rise: riseTrials, start: startTrials, goal: goalTrials, losses };
}

function clampCount(count: number, min: number, max: number): number {
  return Math.max(min, Math.min(max, Math.floor(count)));
}
