/**
 * SWIM with Lifeguard, as HashiCorp's memberlist runs it. The shared rules are in ../shared/steps.
 * - A node probes as in SWIM, and also pings over TCP. A helper that gets no ack sends a nack (swim-probe.ts).
 * - Missing nacks worsen a node's local health, which makes its probes wait longer.
 * - Each further accuser shortens a suspicion (swim-news.ts).
 * - News also spreads by gossip, and by exchanges of the full state (swim-gossip.ts).
 */
import { startMemberlist } from "../shared/steps/memberlist";
import {} from "./model";

export {
  onMessage, beforeMessages, eachTick, handleTurns, swimMeasure as measure, swimNextWork as nextWork,
} from "../shared/steps/swim-run";

export function start(): void {
  startMemberlist();
}
