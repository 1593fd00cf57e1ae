/** Explains why a shard of a Redis Cluster (a master with its replicas) got no new master in a trial, or a late one. */
import type { Cause, Measures, Parameters } from "../protocol.js";
import { noMajority } from "../shared/measure.js";
import { columnsOf, groupsOf, type ParameterName } from "./state.js";

/** The time after which a replica that lost its election tries again, as in Redis's clusterHandleSlaveFailover. */
export function retryMs({ nodeTimeout }: Parameters<"nodeTimeout">): number {
  return 4 * Math.max(1000, nodeTimeout);
}

/**
 * Returns the explanation, or undefined if there is nothing to explain. `measured` has the trial's measures at its end.
 * Among them, `shardsLost` counts the shards whose nodes are all down, and `promotedAll` is the time in ms from the
 * crash until the last replica was promoted to master.
 */
export const cause: NonNullable<Measures["cause"]> = (
  measured,
  { nodes, parameters },
): Cause | undefined => {
  const cluster = { nodes, parameters: parameters as Parameters<ParameterName> };
  const { shardsWithoutMaster, shardsLost, elections, promotions, promotedAll } = measured;
  if (typeof shardsWithoutMaster !== "number" || typeof shardsLost !== "number") return undefined;
  const hasLostElection = elections! > promotions!;
  const valkeyNote =
    cluster.parameters.fastElection === 1
      ? "; in a real Valkey cluster, the replica can try again sooner"
      : "";
  // Every shard has a master again. Only a promotion that took longer than one retry needs an explanation.
  if (shardsWithoutMaster === 0) {
    const wasDelayedByRetry = hasLostElection && (promotedAll ?? 0) > retryMs(cluster.parameters);
    if (!wasDelayedByRetry) return undefined;
    return {
      text: `a replica lost its election, and tried again four timeouts later${valkeyNote}`,
      // The name of the measure that shows the delay.
      late: "promotedAll",
    };
  }
  // Some shard still has no master. Report the first reason that applies.
  if (cluster.parameters.replicas === 0) return { text: "the masters have no replicas" };
  const masters = groupsOf(cluster);
  // In a large cluster `shardsWithoutMaster` is extrapolated from a sample, so it may be a fraction.
  const mastersUp = Math.max(0, masters - Math.round(shardsWithoutMaster));
  if (2 * mastersUp <= masters) return { text: noMajority(mastersUp, masters, "masters") };
  if (shardsLost > 0) {
    // In a large cluster, a node's table has entries ("columns") for only some of the nodes.
    const isTableReduced = columnsOf(cluster) < nodes;
    const reducedTableNote =
      "; in a cluster with more nodes than `columns`, the model puts replicas next to their masters";
    return {
      text: `a master and all its replicas are down${isTableReduced ? reducedTableNote : ""}`,
    };
  }
  if ((measured.staleReplicas ?? 0) > 0) {
    return {
      text: "a replica's data is too old, because the replica restarted without its master or has been disconnected for too long (validityFactor). If the master only fell silent, a real replica may still take over after repl-timeout (60 s)",
    };
  }
  const waiting = hasLostElection
    ? `a replica lost its election, and the trial ended before it won another${valkeyNote}`
    : "the trial ended before a replica was elected";
  return { text: `${waiting}; raise --max-rounds for a longer trial` };
};
