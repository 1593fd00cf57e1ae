/**
 * Collects incidents that a trial's measures would hide: drops from full queues, overflows of the model's caps, faults
 * that hit no node, and the traffic that links carried.
 */
import {
  BACKLOG_MAX,
  BUSY_CLOSED,
  BYTES_LEFT,
  CAP_OVERFLOWS,
  CAPS_MAX,
  CHECKS_DEPARTURES,
  CONNECTED_LEFT,
  DATAGRAMS_LEFT,
  FULL_TABLE_MESSAGES,
  LARGE_IN_BURST,
  LARGEST_UNDER_LOSS,
  QUEUE_DROPS,
  SCARCE_ROLES,
  UNTRACKED_ROLES,
  VACANT_ROLES,
} from "../../../../assembly/runtime/layout/context.js";
import { sum } from "../../../shared/statistics/sum.js";
import { contextOf } from "../memory/tick-memory.js";
import type { Incidents, TrialRun } from "../trial-run.js";

/**
 * Combines the incidents that each worker recorded in its "context", a block of memory with its settings and counters.
 * The imported constants are indexes into a context. An incident that did not occur is left out.
 */
export function incidentsOf(run: TrialRun): Incidents {
  const { workers, clock } = run.task.plan;
  const contextAddresses = Array.from({ length: workers }, (_, worker) => contextOf(run, worker));
  const wordPerWorker = (index: number): number[] =>
    contextAddresses.map((address) => run.words[address / Uint32Array.BYTES_PER_ELEMENT + index]!);
  const sumOfDoubles = (index: number): number =>
    sum(
      contextAddresses,
      (address) => run.doubles[address / Float64Array.BYTES_PER_ELEMENT + index]!,
    );
  const unionOfBits = (index: number): number =>
    wordPerWorker(index).reduce((all, bits) => all | bits);
  const incidents: { -readonly [Name in keyof Incidents]: Incidents[Name] } = {};

  // The traffic that left the senders. Only some trials count it, and all workers agree on that.
  const countsDepartures = wordPerWorker(CHECKS_DEPARTURES)[0] !== 0;
  if (countsDepartures) {
    incidents.departures = {
      datagrams: sumOfDoubles(DATAGRAMS_LEFT),
      connected: sumOfDoubles(CONNECTED_LEFT),
      bytes: sumOfDoubles(BYTES_LEFT),
    };
  }
  const queueDrops = sum(wordPerWorker(QUEUE_DROPS));
  if (queueDrops > 0) incidents.queueDrops = queueDrops;
  const backlogTicks = Math.max(...wordPerWorker(BACKLOG_MAX));
  if (backlogTicks > 0) incidents.backlogMsMax = backlogTicks * clock.tickMs;
  const overflowCounts = Array.from({ length: CAPS_MAX }, (_, cap) =>
    sumOfDoubles(CAP_OVERFLOWS + cap),
  );
  if (overflowCounts.some((count) => count > 0)) incidents.overflowCounts = overflowCounts;
  // Connections that a full table closed while they still had messages in flight.
  const busyClosed = sum(wordPerWorker(BUSY_CLOSED));
  if (busyClosed > 0) incidents.busyClosed = busyClosed;
  const fullTableMessages = sum(wordPerWorker(FULL_TABLE_MESSAGES));
  if (fullTableMessages > 0) incidents.fullTableMessages = fullTableMessages;
  // The bytes of the largest message over a lossy connection; 0 if no message was large.
  const largestUnderLoss = Math.max(...wordPerWorker(LARGEST_UNDER_LOSS));
  if (largestUnderLoss > 0) incidents.largestUnderLoss = largestUnderLoss;
  if (unionOfBits(LARGE_IN_BURST) !== 0) incidents.hasLargeInBurst = true;

  // An outage can target the nodes that have a role, such as the leader. These masks have one bit per outage.
  // "Vacant": no node had the role.
  const vacant = unionOfBits(VACANT_ROLES);
  if (vacant !== 0) incidents.vacantRoles = targetedRoles(run, vacant);
  // "Scarce": fewer nodes had the role than the outage asked for.
  const scarce = unionOfBits(SCARCE_ROLES);
  if (scarce !== 0) incidents.scarceRoles = targetedRoles(run, scarce);
  // "Untracked": the outage hit no node in the sample that the failure detector tracks.
  const untracked = unionOfBits(UNTRACKED_ROLES);
  if (untracked !== 0) incidents.untrackedRoles = targetedRoles(run, untracked);
  return incidents;
}

/** @param outageMask selects outages of the plan: bit i stands for outage i */
function targetedRoles(run: TrialRun, outageMask: number): string[] {
  return run.task.plan.environment.outages.flatMap(({ nodes }, index) =>
    nodes.kind === "role" && (outageMask & (1 << index)) !== 0 ? [nodes.role] : [],
  );
}
