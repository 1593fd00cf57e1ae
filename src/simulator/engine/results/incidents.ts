/**
 * Collects incidents that a trial's measures would hide: drops from full queues, faults that hit no
 * node, and the traffic that links carried.
 */
import {
  BUSY_CLOSED,
  BYTES_LEFT,
  CHECKS_DEPARTURES,
  CONNECTED_LEFT,
  DATAGRAMS_LEFT,
  LARGEST_UNDER_LOSS,
  QUEUE_DROPS,
  SCARCE_ROLES,
  UNTRACKED_ROLES,
  VACANT_ROLES,
} from "../../../../assembly/runtime/layout/context.js";
import { sum } from "../../../shared/statistics/sum.js";
import { contextOf } from "../memory/tick-memory.js";
import type { Incidents, TrialRun } from "../trial-run.js";

/** Combines the incidents that each worker recorded in its context. */
export function incidentsOf(run: TrialRun): Incidents {
  const { workers, environment } = run.task.plan;
  const contexts = Array.from({ length: workers }, (_, worker) => contextOf(run, worker));
  const wordPerWorker = (word: number): number[] => contexts.map((c) => run.words[c / 4 + word]!);
  const unionOfBits = (word: number): number =>
    wordPerWorker(word).reduce((all, bits) => all | bits);
  const sumOfDoubles = (double: number): number =>
    sum(contexts, (c) => run.doubles[c / 8 + double]!);
  const queueDrops = sum(wordPerWorker(QUEUE_DROPS));
  const busyClosed = sum(wordPerWorker(BUSY_CLOSED));
  const largestUnderLoss = Math.max(...wordPerWorker(LARGEST_UNDER_LOSS));
  // Each of these masks has one bit per outage.
  const vacant = unionOfBits(VACANT_ROLES);
  const scarce = unionOfBits(SCARCE_ROLES);
  const untracked = unionOfBits(UNTRACKED_ROLES);
  const departures = {
    datagrams: sumOfDoubles(DATAGRAMS_LEFT),
    connected: sumOfDoubles(CONNECTED_LEFT),
    bytes: sumOfDoubles(BYTES_LEFT),
  };
  const rolesOf = (bits: number): string[] =>
    environment.outages.flatMap(({ nodes }, index) =>
      nodes.kind === "role" && (bits & (1 << index)) !== 0 ? [nodes.role] : [],
    );
  const countsDepartures = wordPerWorker(CHECKS_DEPARTURES)[0] !== 0;
  return {
    ...(countsDepartures && { departures }),
    ...(queueDrops > 0 && { queueDrops }),
    ...(busyClosed > 0 && { busyClosed }),
    ...(largestUnderLoss > 0 && { largestUnderLoss }),
    ...(vacant !== 0 && { vacantRoles: rolesOf(vacant) }),
    ...(scarce !== 0 && { scarceRoles: rolesOf(scarce) }),
    ...(untracked !== 0 && { untrackedRoles: rolesOf(untracked) }),
  };
}
