/** The parts of a ring that depend only on the time: heartbeats, and the instance that leaves. */
import { phaseWord, ticksPerMs } from "../../../../assembly/internal";
import { c, nodes, now, settings, sizes } from "../model";

/** Random streams for phaseOf: each instance's own draw, and the common offset of the evenly spaced phases. */
const BEAT_PHASE = 1;
const EVEN_PHASE = 2;

/** The gossip interval is the period of the clock. */
export function ticksOf(ms: f64): f64 {
  return ms * ticksPerMs(c, settings.gossipInterval);
}
export function beatTicks(): f64 {
  return ticksOf(settings.heartbeatInterval);
}
/** The tick of heartbeat number `beats` of tracked instance `s`. Number 2 is the first one after the start. */
export function beatTick(s: u32, beats: u32): f64 {
  return (phaseOf(s) + beats - 2.0) * beatTicks();
}
/**
 * The heartbeat phase of tracked instance `s`, from 0 to 1. Each tracked instance carries the load of w instances, so
 * fully random phases would inflate the load's variance w-fold. Heartbeats in a crowded phase would then always be
 * dropped, causing false alarms. Instead, most phases are evenly spaced and only a share q is random. That scales the
 * variance by q * (2 - q), and q is chosen to make this 1 / w.
 */
function phaseOf(s: u32): f64 {
  const draw = phaseWord(c, BEAT_PHASE, s) / 4294967296.0;
  const randomShare = 1.0 - Math.sqrt(Math.max(0.0, 1.0 - 1.0 / weight()));
  if (draw < randomShare) return draw / randomShare;
  // Multiplying by `phaseStride` shuffles the evenly spaced phases among the instances.
  const even = phaseWord(c, EVEN_PHASE, 0) / 4294967296.0 + (s * sizes.phaseStride) / settings.subjects;
  return even - Math.floor(even);
}
/** w: the number of instances that each tracked instance represents. */
export function weight(): f64 {
  return nodes.length / settings.subjects;
}
/** The number of the latest heartbeat of a tracked instance that has never stopped. */
export function beatsByNow(s: u32): u32 {
  const secondBeatTick = beatTick(s, 2);
  return now < secondBeatTick ? 1 : Math.floor((now - secondBeatTick) / beatTicks()) + 2;
}

/** The index of the tracked instance that leaves at `leaveAt`. */
export function leaver(): u32 {
  return settings.subjects - 1;
}
export function leaverHasLeft(): bool {
  return settings.leaveAt > 0 && now >= ticksOf(settings.leaveAt);
}
