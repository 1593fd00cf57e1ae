/**
 * Detects overload. When queues overflow or packets are full, entries crowd each other out in bursts, which a sample of
 * tracked instances cannot reproduce (docs/tracked-nodes.md has the errors). So small rings track every instance, and
 * larger ones flag their results as unreliable. The parameter `subjects` is the number of tracked instances.
 */
import type { Measures, Parameters, ProtocolSettings } from "../protocol.js";
import { subjects } from "../shared/detector.js";
import { retransmitLimit } from "../shared/swim-model.js";

type ParameterName =
  | "retransmitMult"
  | "heartbeatInterval"
  | "mergesPerSecond"
  | "queue"
  | "packetBytes";
type Unsure = NonNullable<Measures["unsure"]>;

/** A node receives each entry about 8 times, so a drop rate below this barely delays it. */
const DROPPED_SHARE_MAX = 0.01;

/** Overrides the default of `subjects` to track every instance, if the ring may be overloaded and is small enough. */
export function trackedForOverload(
  nodes: number,
  given: Parameters<ParameterName>,
  entryBytes: number,
): { subjects?: number } {
  // The entries that a node receives in a heartbeat interval.
  const entries = nodes * retransmitLimit({ nodes, parameters: given });
  const mergeCapacity = (given.mergesPerSecond * given.heartbeatInterval) / 1000;
  const queueKeepsUp = entries <= Math.min(mergeCapacity, given.queue);
  const ringFitsPacket = nodes * entryBytes <= given.packetBytes;
  const isTooLargeToTrack = nodes > subjects.max;
  return (queueKeepsUp && ringFitsPacket) || isTooLargeToTrack ? {} : { subjects: nodes };
}

/**
 * Flags the measures as unreliable if the ring may be overloaded and only some of its instances are tracked.
 * @param names the names of the model's own measures
 */
export function unsureUnderOverload(
  names: readonly string[],
  { droppedShare }: Readonly<Record<string, number | null | undefined>>,
  { nodes, parameters }: Pick<ProtocolSettings, "nodes" | "parameters">,
  entryBytes: number,
): ReturnType<Unsure> {
  const tracked = parameters["subjects"]!;
  const isDropping = (droppedShare ?? 0) > DROPPED_SHARE_MAX;
  // Tracked heartbeats are spread evenly, so they may all fit where real ones would not.
  const mayBeFull = nodes * entryBytes > parameters["packetBytes"]!;
  if (tracked === nodes || !(isDropping || mayBeFull)) return undefined;
  const remedy =
    nodes <= subjects.max
      ? `--set subjects=${nodes} tracks all`
      : `only up to ${subjects.max} can be tracked`;
  return {
    measures: names.filter((name) => name !== "droppedShare"),
    why:
      `${isDropping ? "queues overflow" : "packets may be full"}, and ${tracked} of ${nodes} instances are tracked: ` +
      `times, ages and false alarms are unreliable, and may be off by a third or more; ${remedy}`,
  };
}
