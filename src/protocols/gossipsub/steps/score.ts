/**
 * Peer scores of gossipsub v1.1, for one topic. A node scores each peer by what it has seen on their link.
 * - P1 rewards time in the mesh, and P2 messages that the peer was the first to deliver.
 * - P3 punishes a peer of the mesh that delivers too few messages in time. P3b keeps this penalty after a prune.
 * - P7 punishes broken promises, and grafts during a backoff.
 *   A promise is a message that the peer offered and the node asked for.
 * The counters are in `link.seen[0]`: `firsts` (P2), `deliveries` (P3), `failures` (P3b) and `penalties` (P7). They
 * decay at each heartbeat. Without `scores` the array `link.seen` is empty, and every score is 0.
 */
import { toMs } from "../../../../assembly/internal";
import { Items, Link, Node, c, now, period, settings, shard, sizes, ticks } from "../model";

/** A counter below this value becomes 0 (DecayToZero). In its "decay time" a counter falls from 1 to this. */
const NEARLY_ZERO: f64 = 0.01;

/** Whether peer scoring is on. The model gives its lists for scoring the length 0 when it is off. */
export function keepsScores(): bool {
  return sizes.scoredSlots != 0;
}
export function scoreOf(link: Link): f64 {
  if (!keepsScores()) return 0.0;
  const seen = link.seen[0];
  const meshTimeShare = link.inMesh ? Math.min(1.0, toMs(c, now - seen.graftedAt) / settings.timeMs) : 0.0;
  const excessPenalties = Math.max(0.0, seen.penalties - settings.penaltyThreshold);
  const rewards = settings.timePoints * meshTimeShare + settings.firstWeight * seen.firsts;
  const deliveryCost = settings.meshWeight * (deliveryPenalty(link) + seen.failures);
  const misbehaviourCost = settings.penaltyWeight * excessPenalties * excessPenalties;
  return rewards - deliveryCost - misbehaviourCost;
}
export function isBelow(link: Link, threshold: f64): bool {
  return keepsScores() && scoreOf(link) < threshold;
}
/**
 * P3: the square of the deliveries by which a mesh peer falls short of `meshThreshold`. It is 0 for `meshActivationMs`
 * after the peer joined the mesh, and after publishing began, which is at heartbeat number `settle`.
 */
function deliveryPenalty(link: Link): f64 {
  const graceStart = Math.max(link.seen[0].graftedAt, settings.settle * period);
  if (!link.inMesh || now <= graceStart + ticks(settings.meshActivationMs)) return 0.0;
  const deficit = Math.max(0.0, settings.meshThreshold - link.seen[0].deliveries);
  return deficit * deficit;
}

export function noteJoin(link: Link): void {
  if (keepsScores()) link.seen[0].graftedAt = now;
}
/** Carries a peer's P3 penalty over into P3b. Must be called while the link is still in the mesh. */
export function noteLeave(link: Link): void {
  if (keepsScores()) link.seen[0].failures += deliveryPenalty(link);
}
export function punish(link: Link): void {
  if (keepsScores()) link.seen[0].penalties += 1.0;
}
/**
 * Credits a peer for delivered messages; call this before storing them. A duplicate still counts while the first copy
 * is being validated, and for `meshWindowMs` afterwards.
 */
export function noteDeliveries(node: Node, link: Link, items: Items, checkTicks: u32): void {
  const seen = link.seen[0];
  for (const item of items) {
    if (!node.have.has(item)) {
      node.inTimeUntil[item] = now + checkTicks + ticks(settings.meshWindowMs);
      seen.firsts = Math.min(settings.firstCap, seen.firsts + 1.0);
    }
    if (link.inMesh && now <= node.inTimeUntil[item]) seen.deliveries = Math.min(settings.meshCap, seen.deliveries + 1.0);
  }
}

/** Computes each counter's decay factor per heartbeat: NEARLY_ZERO ^ (heartbeat / decay time). */
export function startScores(): void {
  const logDecayTimesBeatMs = Math.log(NEARLY_ZERO) * toMs(c, period);
  shard.firstDecay = Math.exp(logDecayTimesBeatMs / settings.firstDecayMs);
  shard.meshDecay = Math.exp(logDecayTimesBeatMs / settings.meshDecayMs);
  shard.penaltyDecay = Math.exp(logDecayTimesBeatMs / settings.penaltyDecayMs);
}
export function decayScores(node: Node): void {
  for (const link of node.links) {
    const seen = link.seen[0];
    seen.firsts = applyDecay(seen.firsts, shard.firstDecay);
    seen.deliveries = applyDecay(seen.deliveries, shard.meshDecay);
    seen.failures = applyDecay(seen.failures, shard.meshDecay);
    seen.penalties = applyDecay(seen.penalties, shard.penaltyDecay);
  }
}
function applyDecay(counter: f64, factor: f64): f64 {
  return counter * factor < NEARLY_ZERO ? 0.0 : counter * factor;
}
