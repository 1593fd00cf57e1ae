/** The cost of spreading: messages, bytes, losses and redundancy of one trial. */
import type { Metrics, TrialCounts } from "./counts.js";
import { sum } from "../../shared/statistics/sum.js";
import type { WireBytes } from "../../protocols/protocol.js";

/**
 * Adds up the traffic of a trial's steps into these measures:
 * - messages, messagesPerNode: rumor copies sent, lost ones included
 * - requests: control messages, which do not carry the rumor
 * - lost: rumor copies lost
 * - bytes, bytesPerNode: sent by all nodes, requests included
 * - redundancy: copies received per node beyond the one that informed it, duplicates included; a copy still in flight
 *   at the end of the trial counts as received
 * @param size the fixed size of each of the two types of message
 * @param startSteps the number of steps that the protocol takes to start up. Their traffic is left out
 */
export function trafficMetrics(
  counts: TrialCounts,
  size: WireBytes,
  startSteps = 0,
  endStep = Infinity,
): Metrics {
  const { nodes } = counts;
  const total = (steps: readonly number[] = []): number => sum(steps.slice(startSteps, endStep));
  const messages = total(counts.sent);
  const requests = total(counts.requests);
  const lost = total(counts.lost);
  const bytesBeyondFixedSizes = total(counts.bytes);
  const bytes = messages * size.rumor + requests * size.control + bytesBeyondFixedSizes;
  const receivedCopies = messages + (counts.duplicates ?? 0) - lost;
  // A useful copy is one that informed its receiver. If the engine did not count these (`informings`), there was one
  // for each informed node except the rumor's origin.
  const informedAtEnd = counts.informed.at(-1) ?? 1;
  const usefulCopies = counts.informings ?? informedAtEnd - 1;
  return {
    messages,
    messagesPerNode: messages / nodes,
    requests,
    lost,
    bytes,
    bytesPerNode: bytes / nodes,
    redundancy: (receivedCopies - usefulCopies) / nodes,
  };
}
