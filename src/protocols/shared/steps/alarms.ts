/**
 * Alarms of a committee: the committee is the first few nodes. Each has one tick at which it acts next without a
 * message. All of them are in the first shard, so a table of ticks is enough, and a moved timer leaves no old
 * message. Table: the earliest of all, then one for each node.
 */
import { NONE, TICK, getU32, isAwake, setU32 } from "../../../../assembly/steps";

/** A tick that never comes: the node has nothing to do by itself. */
export const NO_ALARM: u32 = 0xffffffff;

export function setAlarm(alarms: u32, node: u32, tick: u32): void {
  setU32(alarms, 1 + node, tick);
  if (tick < getU32(alarms, 0)) setU32(alarms, 0, tick);
}

/**
 * The next node from `from` on whose alarm is due; NONE when there is none left. A node that is down or paused acts
 * when it returns. The returned node must set its next alarm.
 * @param count nodes of the committee
 */
export function nextAlarm(c: u32, alarms: u32, from: u32, count: u32): u32 {
  const tick = getU32(c, TICK);
  if (getU32(alarms, 0) > tick) return NONE;
  for (let node = from; node < count; node++) {
    if (getU32(alarms, 1 + node) <= tick && isAwake(c, node) == 1) return node;
  }
  findEarliest(alarms, count);
  return NONE;
}
/** The first tick at which nextAlarm has work, as long as the same nodes are awake. */
export function nextAlarmTick(c: u32, alarms: u32, count: u32): u32 {
  if (getU32(alarms, 0) > getU32(c, TICK)) return getU32(alarms, 0);
  let earliest = NO_ALARM;
  for (let node: u32 = 0; node < count; node++) {
    if (getU32(alarms, 1 + node) < earliest && isAwake(c, node) == 1) earliest = getU32(alarms, 1 + node);
  }
  return earliest;
}
function findEarliest(alarms: u32, count: u32): void {
  let earliest = NO_ALARM;
  for (let node: u32 = 0; node < count; node++) {
    if (getU32(alarms, 1 + node) < earliest) earliest = getU32(alarms, 1 + node);
  }
  setU32(alarms, 0, earliest);
}
