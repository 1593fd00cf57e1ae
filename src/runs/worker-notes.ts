/** Tells the user when a trial cannot keep all of its workers busy. */
import { availableParallelism } from "node:os";
import { formatCount } from "../shared/units.js";
import { BLOCK_NODES } from "../simulator/engine/bits/bit-rounds.js";
import { SHARED_VIEWS_NODES_MIN } from "../simulator/engine/bits/overlay-plan.js";
import { planTrial, type TrialPlan } from "../simulator/engine/plan/plan.js";
import type { Scenario } from "../simulator/scenario/scenario.js";

export function workerNotes(scenario: Scenario, cores = availableParallelism()): string[] {
  if (scenario.workers === 1) return [];
  const plan = planTrial({ ...scenario, observe: false });
  return [...shardNotes(plan, cores), ...viewNotes(plan, scenario)];
}

function viewNotes({ overlay, nodes }: TrialPlan, { network }: Scenario): string[] {
  if (overlay === undefined) return [];
  const serial = "only one worker exchanges views";
  if (nodes < SHARED_VIEWS_NODES_MIN)
    return [`${serial} below ${formatCount(SHARED_VIEWS_NODES_MIN)} nodes`];
  const { churn, outages = [], partitions = [] } = network.environment ?? {};
  const mayLoseLinks = churn !== undefined || outages.length + partitions.length > 0;
  return overlay.protocol === "hyparview" && mayLoseLinks
    ? [`${serial} while HyParView repairs its links`]
    : [];
}

function shardNotes(plan: TrialPlan, cores: number): string[] {
  const { workers, nodes, clock } = plan;
  const shards = plan.path === "bits" ? Math.ceil(nodes / BLOCK_NODES) : plan.shards;
  const trial = `a trial of ${formatCount(nodes)} nodes on the ${clock.kind} clock`;
  const division = `${trial} has ${shards} ${shards === 1 ? "shard" : "shards"}`;
  if (cores < Math.min(workers, shards)) {
    const machine = `this machine has ${cores} ${cores === 1 ? "core" : "cores"}`;
    return [`${workers} workers cannot all run at once: ${machine}`];
  }
  if (shards < workers) return [`only ${shards} of ${workers} workers can be used: ${division}`];
  // On the mailbox path each worker owns whole shards, so the worker with the most sets the pace.
  const equallyFastWorkers = Math.ceil(shards / Math.ceil(shards / workers));
  if (plan.path !== "mailbox" || equallyFastWorkers === workers) return [];
  return [`${workers} workers are no faster than ${equallyFastWorkers}: ${division}`];
}
