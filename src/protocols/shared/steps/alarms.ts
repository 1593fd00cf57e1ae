/**
 * Timers for a consensus committee: each member has one alarm, the tick at which it next acts without a message. All
 * members live in the first shard, so a table of ticks is enough, and rescheduling leaves no stale timer message
 * behind.
 */
import { Node, nodes, now, sizes, world } from "./decision.model";

/** A tick that never comes. */
export const NO_ALARM: u32 = 0xffffffff;

export function setAlarm(node: Node, tick: u32): void {
  world.alarm[node] = tick;
  if (tick < world.earliestAlarm) world.earliestAlarm = tick;
}

/**
 * The next member at or after `from` whose alarm is due; the caller must then set its next alarm. Members that are down
 * or paused are skipped until they return.
 */
export function nextAlarm(from: u32): Node | null {
  if (world.earliestAlarm > now) return null;
  for (let member = from; member < sizes.committee; member++) {
    if (world.alarm[member] <= now && nodes[member].isAwake) return nodes[member];
  }
  // No more alarms are due. `earliestAlarm` is only a lower bound, because setAlarm never raises it, so recompute it.
  let earliest = NO_ALARM;
  for (const tick of world.alarm) earliest = Math.min(earliest, tick);
  world.earliestAlarm = earliest;
  return null;
}

/** The first tick at which `nextAlarm` has work, as long as the same members are awake. */
export function nextAlarmTick(): u32 {
  if (world.earliestAlarm > now) return world.earliestAlarm;
  let earliest = NO_ALARM;
  for (let member = 0; member < sizes.committee; member++) {
    if (world.alarm[member] < earliest && nodes[member].isAwake) earliest = world.alarm[member];
  }
  return earliest;
}
