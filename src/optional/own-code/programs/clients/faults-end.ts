/** Finds out when a trial's planned faults are over, so that the clients know when the nodes can recover. */
import { NEVER } from "../../../../simulator/engine/environment/planned-faults.js";
import type { EnvironmentPlan } from "../../../../simulator/engine/environment/environment.js";

/** A fault other than a partition, such as a crash or a pause. */
type PlannedOutage = EnvironmentPlan["outages"][number];

/** The ticks at which a fault begins and ends. `until` is NEVER for a permanent fault. */
interface Span {
  readonly from: number;
  readonly until: number;
}

export interface FaultsEnd {
  /** The last tick at which a fault begins or ends. It is 0 in a trial without planned faults. */
  readonly tick: number;
  /** False if a fault is permanent, or if the trial has churn, which never stops. */
  readonly allFaultsEnd: boolean;
}

export function faultsEnd({ outages, partitions, churn }: EnvironmentPlan): FaultsEnd {
  const spans: Span[] = [...partitions, ...outages.filter(isRealFault).map(spanOf)];
  return {
    tick: Math.max(0, ...spans.map(({ from, until }) => (until < NEVER ? until : from))),
    allFaultsEnd: churn === 0 && spans.every(({ until }) => until < NEVER),
  };
}

/**
 * False for the two outages that are only placeholders. One stands for a rolling restart, and never begins. The other
 * is a crash without nodes, which marks the nodes that exit on their own. A burst of loss has no nodes either, because
 * it affects all links, but it is a real fault.
 */
function isRealFault({ from, effect, nodes }: PlannedOutage): boolean {
  const marksExits = effect === "crash" && nodes.kind === "range" && nodes.end === 0;
  return from < NEVER && !marksExits;
}

/** An outage may repeat with the period `every`. Then `until` ends only its first occurrence, and `ends` the series. */
function spanOf({ from, until, every, ends = NEVER }: PlannedOutage): Span {
  const repeats = every > 0;
  return { from, until: repeats ? ends : until };
}
