/**
 * SWIM (Das, Gupta, Motivala 2002). The shared rules are in ../shared/steps.
 * - In each period a node pings one other member. After a timeout it asks helpers to ping it too (swim-probe.ts).
 * - Without an ack by the end of the period the member is dead, or a suspect for a fixed time.
 * - A node that hears an accusation of itself refutes it with a later incarnation (swim-news.ts).
 * - Only pings and acks carry news. The least-sent update goes first (swim-packets.ts).
 */
import { findRepresentatives } from "../shared/steps/swim-tracked";
import { period, settings, shard } from "./model";

export {
  onMessage, beforeMessages, eachTick, handleTurns, swimMeasure as measure, swimNextWork as nextWork,
} from "../shared/steps/swim-run";

export function start(): void {
  findRepresentatives();
  shard.suspicionTicks[0] = settings.suspicionPeriods * period;
}
