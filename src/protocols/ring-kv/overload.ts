/**
 * Detects when a gossiped hash ring is overloaded. Each node runs one instance of a service, and each instance has an
 * entry in the ring, which it gossips anew at every heartbeat. The model simulates the entries of only a sample of
 * "tracked" instances. The parameter `subjects` is the size of that sample.
 *
 * When receive queues overflow or packets are full, entries crowd each other out in bursts, which a sample cannot
 * reproduce (docs/simulate/validation.md has the errors). So a small ring then tracks every instance, and a larger one
 * withholds what depends on the slowest entries.
 */
import { TIMES, type Limitation, type LimitedRun } from "../limitations.js";
import type { Parameters } from "../protocol.js";
import { FALSE_ALARMS, subjects as subjectsParameter } from "../shared/detector.js";
import { retransmitLimit } from "../shared/swim-model.js";

type ParameterName =
  | "retransmitMult"
  | "heartbeatInterval"
  | "mergesPerSecond"
  | "queue"
  | "packetBytes";

/** A node receives each entry about 8 times, so a drop rate below this barely delays it. */
const DROPPED_SHARE_MAX = 0.01;

/**
 * Overrides the default of `subjects` to track every instance, if the ring may be overloaded and is small enough.
 * @returns the parameter defaults to override, if any
 */
export function trackedForOverload(
  nodes: number,
  given: Parameters<ParameterName>,
  entryBytes: number,
): { subjects?: number } {
  // In a heartbeat interval, a node receives every entry as many times as each node retransmits it.
  const arrivalsPerInterval = nodes * retransmitLimit({ nodes, parameters: given });
  const mergesPerInterval = (given.mergesPerSecond * given.heartbeatInterval) / 1000;
  const queueKeepsUp = arrivalsPerInterval <= Math.min(mergesPerInterval, given.queue);
  const ringFitsPacket = nodes * entryBytes <= given.packetBytes;
  if (queueKeepsUp && ringFitsPacket) return {};
  const isTooLargeToTrack = nodes > subjectsParameter.max;
  return isTooLargeToTrack ? {} : { subjects: nodes };
}

/** The limitation of a ring that may be overloaded, if only some of its instances are tracked. */
export function overload(
  { nodes, parameters, measured }: LimitedRun<"subjects" | "heartbeatTimeout" | ParameterName>,
  entryBytes: number,
): Limitation | undefined {
  const tracked = parameters.subjects;
  const isDropping = (measured.droppedShare ?? 0) > DROPPED_SHARE_MAX;
  // Judge packets by the size of the ring, and not by a measure. The model spreads the tracked heartbeats evenly over
  // time, so they may all fit into packets where real ones would not.
  const mayBeFull = nodes * entryBytes > parameters.packetBytes;
  if (tracked === nodes || !(isDropping || mayBeFull)) return undefined;
  const remedy =
    nodes <= subjectsParameter.max
      ? `--set subjects=${nodes} tracks all instances`
      : `the model can track at most ${subjectsParameter.max} instances`;
  // The mean age holds, and so do the verdicts while even the oldest heartbeat is far from the timeout.
  const isNearTimeout = (measured.oldestHeartbeatAge ?? 0) > parameters.heartbeatTimeout / 3;
  // A tracked entry takes the places of many at once, which overflows a queue that is just long enough.
  const isLumpy = nodes / tracked > parameters.queue / 5 && (measured.droppedShare ?? 0) < 0.4;
  const isSwamped = nodes > tracked * parameters.queue;
  return {
    measures: [
      "agreement",
      "overdueShare",
      "oldestHeartbeatAge",
      ...(isNearTimeout || isSwamped ? [TIMES, ...FALSE_ALARMS, "falseBeliefsAtEnd"] : []),
      ...(isLumpy ? ["droppedShare"] : []),
    ],
    why: `${isDropping ? "queues overflow" : "packets may be full"} in bursts, which ${tracked} tracked instances of ${nodes} do not reproduce; ${remedy}`,
  };
}
