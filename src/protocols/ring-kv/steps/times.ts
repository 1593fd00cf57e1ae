/**
 * The schedule of a hash ring: when instances send heartbeats, and when one leaves. Each node runs one instance, but
 * the model simulates the heartbeats of only `settings.subjects` "tracked" instances, which have the index `s`.
 */
import { phaseWord, ticksPerMs } from "../../../../assembly/internal";
import { c, nodes, now, settings, sizes } from "../model";

/** Random streams for phaseOf: each instance's own draw, and the common offset of the evenly spaced phases. */
const BEAT_PHASE = 1;
const EVEN_PHASE = 2;
/** 2^32. A random 32-bit word divided by this is a number from 0 to 1. */
const WORD_SPAN: f64 = 4294967296.0;

/** Converts milliseconds to ticks. One period of the clock lasts one gossip interval. */
export function ticksOf(ms: f64): f64 {
  return ms * ticksPerMs(c, settings.gossipInterval);
}
/** The heartbeat interval in ticks. */
export function beatTicks(): f64 {
  return ticksOf(settings.heartbeatInterval);
}
/**
 * The tick at which tracked instance `s` sends a heartbeat. Number 1 is the last heartbeat before the trial starts, and
 * number 2 is the first one in the trial.
 */
export function beatTick(s: u32, beatNumber: u32): f64 {
  return (phaseOf(s) + beatNumber - 2.0) * beatTicks();
}
/**
 * The phase of tracked instance `s`: where in each heartbeat interval it sends, from 0 (start) to 1 (end).
 *
 * Real phases are random. But a tracked instance causes the load of w = weight() real ones, so with random phases the
 * load would have w times the real variance. Where phases bunch up, queues would overflow in every interval, and the
 * lost heartbeats would cause false alarms. Evenly spaced phases, on the other hand, would have no variance at all.
 *
 * So a share q of the instances gets a random phase, and the others are evenly spaced. This mix has q * (2 - q) times
 * the variance of random phases. For the real variance that must be 1 / w, which gives q = 1 - sqrt(1 - 1 / w).
 */
function phaseOf(s: u32): f64 {
  const draw = phaseWord(c, BEAT_PHASE, s) / WORD_SPAN;
  const randomShare = 1.0 - Math.sqrt(Math.max(0.0, 1.0 - 1.0 / weight()));
  // A draw below the share selects a random phase. Scaled back to the range 0 to 1, it also serves as that phase.
  if (draw < randomShare) return draw / randomShare;
  const commonOffset = phaseWord(c, EVEN_PHASE, 0) / WORD_SPAN;
  // Even phases are 1 / subjects apart. `phaseStride` is coprime to `subjects`, and shuffles them among the instances.
  const even = commonOffset + (s * sizes.phaseStride) / settings.subjects;
  return even - Math.floor(even);
}
/** The number of instances that each tracked instance represents. */
export function weight(): f64 {
  return nodes.length / settings.subjects;
}
/** The number of the latest heartbeat of a tracked instance that has never stopped. The trial's first has number 2. */
export function beatsByNow(s: u32): u32 {
  const firstTrialBeatTick = beatTick(s, 2);
  return now < firstTrialBeatTick ? 1 : Math.floor((now - firstTrialBeatTick) / beatTicks()) + 2;
}

/** The index of the tracked instance that leaves the ring at the time `settings.leaveAt`, unless that is 0. */
export function leaver(): u32 {
  return settings.subjects - 1;
}
export function leaverHasLeft(): bool {
  return settings.leaveAt > 0 && now >= ticksOf(settings.leaveAt);
}
