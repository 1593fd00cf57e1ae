/**
 * Chooses the number of trials when the user does not. The default of five gives only a rough interval, so a small
 * scenario gets more. Their cost is estimated from the counts of the first trials, never from elapsed time, so a seed
 * gives the same trials on any machine, backend and number of workers.
 */
import type { TrialRecord } from "../records/run/record.js";
import { sum } from "../shared/statistics/sum.js";
import { planTrial, type TrialPlan } from "../simulator/engine/plan/plan.js";
import { fewestTrials } from "../simulator/metrics/goal-statistics.js";
import { isOverlay, type TopologyName } from "../simulator/network/build.js";
import type { Scenario } from "../simulator/scenario/scenario.js";
import { GRAPH_PER_TRIAL } from "../shared/random-graphs.js";

/**
 * The preferred number of trials, and a cheaper second choice. With 30 trials, a 95 % confidence interval contains the
 * true value at least 90 % of the time, even for skewed distributions (bench/intervals.ts).
 */
const TRIALS = [30, 15] as const;
/** A rumor dying out early is a rare event, which takes more trials to observe. */
const TRIALS_IF_DYING = 100;

/**
 * Rough costs in ms, on both backends together. They are fitted to runs of all built-in models with 50 nodes, and of
 * plain rumors with up to 1e5 nodes. A "plain rumor" is a model that spreads one rumor and has no measures of its own.
 */
const COST_MS = {
  trial: 3,
  /** Per message of a plain rumor on the engine's fast path, which stores one bit per node. */
  messageOfBits: 0.000_05,
  /** Per message of any other plain rumor. */
  messageOfRumor: 0.000_5,
  /** Per message of any other model. */
  message: 0.002,
  /** Per tick of a trial with one shard (block of nodes). Such a trial skips idle ticks, so it is cheaper. */
  tickAlone: 0.000_2,
  /** Per tick and shard, in a trial with several shards. */
  tickOfShard: 0.000_4,
  /** Per round and byte of the nodes' state. */
  stateByteInRound: 0.000_005,
  /** Per edge of a graph that is built anew for each trial. */
  builtEdge: 0.000_5,
  /** Per round and node of an overlay, which is a topology that the nodes maintain by gossip. */
  overlayNodeInRound: 0.005,
} as const;
/** An overlay gossips for about this many rounds before its trial begins. */
const OVERLAY_ROUNDS = 30;

/**
 * @param firstTrials the scenario's initial trials, from one backend
 * @returns the total number of trials to run, including `firstTrials`
 */
export function trialsInAll(scenario: Scenario, firstTrials: readonly TrialRecord[]): number {
  // `spareMs` is the time budget for the additional trials.
  const { spareMs = 0, trials } = scenario;
  if (spareMs === 0 || firstTrials.length < trials) return trials;
  // Plan for one worker, so that the estimate does not depend on the worker count.
  const plan = planTrial({ ...scenario, workers: 1, observe: false });
  const msPerTrial = sum(firstTrials, (trial) => costMs(scenario, plan, trial)) / trials;
  const wanted = wantedCounts(scenario, mayRumorDieOut(plan, firstTrials));
  const largestAffordable = wanted.find(
    (count) => count > trials && (count - trials) * msPerTrial <= spareMs,
  );
  return largestAffordable ?? trials;
}

/**
 * The `count` scenarios of a suite share the time for further trials. A scenario with goals keeps all of it, so that its
 * verdict is the same as when it runs alone.
 */
export function withSharedSpareTime(scenario: Scenario, count: number): Scenario {
  const { spareMs, goals } = scenario;
  return spareMs === undefined || goals ? scenario : { ...scenario, spareMs: spareMs / count };
}

/** A rumor may die out if its nodes stop spreading it by design (`dies`), or if a trial has ended in silence. */
function mayRumorDieOut(plan: TrialPlan, firstTrials: readonly TrialRecord[]): boolean {
  const isDyingOutMeasured = firstTrials[0]!.metrics["diedOut"] !== undefined;
  if (!isDyingOutMeasured) return false;
  return plan.dies || firstTrials.some(({ stopped }) => stopped === "quiescent");
}

/** An upper bound on `trialsInAll`, known before any trial has run. */
export function trialsAtMost(scenario: Scenario): number {
  const { spareMs = 0, trials, protocol } = scenario;
  if (spareMs === 0) return trials;
  // Only a plain rumor, which has no measures of its own, can die out.
  const rumorMayDieOut = protocol.measures === undefined;
  return Math.max(trials, ...wantedCounts(scenario, rumorMayDieOut));
}

/**
 * Candidate trial counts, largest first. A goal, such as a limit on the 99th percentile, adds the fewest trials that
 * can show it to be met. Whether it is met so far is ignored, because stopping at a good result would bias the verdict.
 */
function wantedCounts({ goals = [] }: Scenario, rumorMayDieOut: boolean): number[] {
  const forGoals = goals.map((goal) => fewestTrials(goal));
  return [...forGoals, ...(rumorMayDieOut ? [TRIALS_IF_DYING] : []), ...TRIALS].sort(
    (a, b) => b - a,
  );
}

/** Estimates how long a trial took to run, from its counts. */
function costMs(
  { protocol, network, nodes, clock }: Scenario,
  plan: TrialPlan,
  trial: TrialRecord,
): number {
  const { metrics, rounds } = trial;
  // Withheld traffic leaves no estimate.
  if (metrics["messages"] === null) return Infinity;
  const rumorMessageCostMs = plan.path === "bits" ? COST_MS.messageOfBits : COST_MS.messageOfRumor;
  const isPlainRumor = protocol.measures === undefined;
  const messageCostMs = isPlainRumor ? rumorMessageCostMs : COST_MS.message;
  const tickCostMs = plan.shards === 1 ? COST_MS.tickAlone : COST_MS.tickOfShard * plan.shards;
  const buildsGraphPerSeed = network.description[GRAPH_PER_TRIAL] === true;
  const edges = network.topology.kind === "graph" ? network.topology.csr.targets.length : 0;
  const hasOverlay = isOverlay(network.description["topology"] as TopologyName);
  const warmUpRounds = buildsGraphPerSeed ? OVERLAY_ROUNDS : 0;
  const overlayRounds = hasOverlay ? rounds + warmUpRounds : 0;

  const messagesMs = ((metrics["messages"] ?? 0) + (metrics["requests"] ?? 0)) * messageCostMs;
  const ticksMs = rounds * clock.periodTicks * tickCostMs;
  const stateMs = rounds * nodes * plan.bytesPerNode * COST_MS.stateByteInRound;
  const graphMs = buildsGraphPerSeed ? edges * COST_MS.builtEdge : 0;
  const overlayMs = overlayRounds * nodes * COST_MS.overlayNodeInRound;
  return COST_MS.trial + messagesMs + ticksMs + stateMs + graphMs + overlayMs;
}
