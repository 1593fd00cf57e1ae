/** Why a shard of a Redis Cluster got no new master, or a late one. */
import type { Cause, Measures, Parameters } from "../protocol.js";
import { noMajority } from "../shared/measure.js";
import { columnsOf, groupsOf, type ParameterName } from "./state.js";

/** clusterHandleSlaveFailover: a replica without a majority tries again after four timeouts, and at least 4 s. */
export function retryMs({ nodeTimeout }: Parameters<"nodeTimeout">): number {
  return 4 * Math.max(1000, nodeTimeout);
}

export const cause: NonNullable<Measures["cause"]> = (
  measured,
  { nodes, parameters },
): Cause | undefined => {
  const cluster = { nodes, parameters: parameters as Parameters<ParameterName> };
  const { shardsWithoutMaster, shardsLost, elections, promotions, promotedAll } = measured;
  if (typeof shardsWithoutMaster !== "number" || typeof shardsLost !== "number") return undefined;
  const hasLostElection = elections! > promotions!;
  const valkeyNote =
    cluster.parameters.fastElection === 1 ? "; a real Valkey can try again sooner" : "";
  // Every shard has a master again. Only a promotion that took longer than one retry needs an explanation.
  if (shardsWithoutMaster === 0) {
    return hasLostElection && (promotedAll ?? 0) > retryMs(cluster.parameters)
      ? {
          text: `a replica lost its election, and tried again four timeouts later${valkeyNote}`,
          late: "promotedAll",
        }
      : undefined;
  }
  // Some shard still has no master. Report the first reason that applies.
  if (cluster.parameters.replicas === 0) return { text: "the masters have no replicas" };
  const masters = groupsOf(cluster);
  const mastersUp = Math.max(0, masters - Math.round(shardsWithoutMaster));
  if (2 * mastersUp <= masters) return { text: noMajority(mastersUp, masters, "masters") };
  if (shardsLost > 0) {
    const reducedTableNote =
      "; in a cluster with more nodes than `columns`, the model puts replicas next to their masters";
    return {
      text: `a master is down with all its replicas${columnsOf(cluster) < nodes ? reducedTableNote : ""}`,
    };
  }
  if ((measured.staleReplicas ?? 0) > 0) {
    return {
      text: "a replica's data is too old, because it restarted without its master or lost it too long ago (validityFactor). If the master only fell silent, a real replica may still replace it after repl-timeout (60 s)",
    };
  }
  const waiting = hasLostElection
    ? `a replica lost its election, and the trial ended before it won another${valkeyNote}`
    : "the trial ended before a replica was elected";
  return { text: `${waiting}; raise --max-rounds for a longer trial` };
};
