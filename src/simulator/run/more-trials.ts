/**
 * Chooses the number of trials when the user does not. The default of five gives only a rough interval, so a small
 * scenario gets more. Their cost is estimated from the counts of the first trials, never from elapsed time, so a seed
 * gives the same trials on any machine, backend and number of workers.
 */
import type { TrialRecord } from "../../records/run/record.js";
import { sum } from "../../shared/statistics/sum.js";
import { planTrial, type TrialPlan } from "../engine/plan/plan.js";
import { fewestTrials } from "../metrics/goal-statistics.js";
import { isOverlay, type TopologyName } from "../network/build.js";
import type { Scenario } from "../scenario/scenario.js";

/** With 30 trials, 95 % intervals have at least 90 % coverage, even for skewed times (bench/intervals.ts). */
const TRIALS = [30, 15] as const;
/** A rumor dying out early is a rare event, which takes more trials to observe. */
const TRIALS_IF_DYING = 100;

/** Rough costs in ms on both backends together, fitted to all built-in models with 50 nodes, and to rumors up to 1e5. */
const COST_MS = {
  trial: 3,
  /** Per message: on the bit-level fast path, in any other plain rumor model, and in a model with its own measures. */
  messageOfBits: 0.000_05,
  messageOfRumor: 0.000_5,
  message: 0.002,
  /** Per tick of a trial with one shard. That is cheaper than `tickOfShard`, because idle ticks are skipped. */
  tickAlone: 0.000_2,
  tickOfShard: 0.000_4,
  stateByteInRound: 0.000_005,
  /** Each seed builds its own random graph or overlay. */
  builtEdge: 0.000_5,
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
  const measuresDyingOut = firstTrials[0]!.metrics["diedOut"] !== undefined;
  const canRumorDieOut = plan.dies || firstTrials.some(({ stopped }) => stopped === "quiescent");
  const rumorMayDieOut = measuresDyingOut && canRumorDieOut;
  const wanted = wantedCounts(scenario, rumorMayDieOut);
  return (
    wanted.find((count) => count > trials && (count - trials) * msPerTrial <= spareMs) ?? trials
  );
}

/** An upper bound on `trialsInAll`, known before any trial has run. */
export function trialsAtMost(scenario: Scenario): number {
  const { spareMs = 0, trials, protocol } = scenario;
  if (spareMs === 0) return trials;
  // Only a plain rumor, which has no measures of its own, can die out.
  const rumorMayDieOut = protocol.measures === undefined;
  return Math.max(trials, ...wantedCounts(scenario, rumorMayDieOut));
}

/** Candidate trial counts, largest first. They ignore the verdict, because stopping at a good one would bias it. */
function wantedCounts({ goals = [] }: Scenario, rumorMayDieOut: boolean): number[] {
  const forGoals = goals.map((goal) => fewestTrials(goal));
  return [...forGoals, ...(rumorMayDieOut ? [TRIALS_IF_DYING] : []), ...TRIALS].sort(
    (a, b) => b - a,
  );
}

function costMs(
  { protocol, network, nodes, clock }: Scenario,
  plan: TrialPlan,
  trial: TrialRecord,
): number {
  const { metrics, rounds } = trial;
  const rumorMessageMs = plan.path === "bits" ? COST_MS.messageOfBits : COST_MS.messageOfRumor;
  const isPlainRumor = protocol.measures === undefined;
  const messageMs = isPlainRumor ? rumorMessageMs : COST_MS.message;
  const tickMs = plan.shards === 1 ? COST_MS.tickAlone : COST_MS.tickOfShard * plan.shards;
  const buildsGraphPerSeed = network.graphs !== undefined;
  const edges = network.topology.kind === "graph" ? network.topology.csr.targets.length : 0;
  const hasOverlay = isOverlay(network.description["topology"] as TopologyName);
  const overlayRounds = hasOverlay ? rounds + (buildsGraphPerSeed ? OVERLAY_ROUNDS : 0) : 0;
  return (
    COST_MS.trial +
    ((metrics["messages"] ?? 0) + (metrics["requests"] ?? 0)) * messageMs +
    rounds * clock.periodTicks * tickMs +
    rounds * nodes * plan.bytesPerNode * COST_MS.stateByteInRound +
    (buildsGraphPerSeed ? edges * COST_MS.builtEdge : 0) +
    overlayRounds * nodes * COST_MS.overlayNodeInRound
  );
}
