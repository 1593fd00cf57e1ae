/**
 * Serf's graceful leave. A member gossips its leave intent until the transmits are used up or a timeout expires. It
 * then announces itself dead, waits for `leavePropagateDelay`, and exits. Members that missed the intent show it as
 * failed.
 */
import { ticksPerMs } from "../../../../assembly/internal";
import { Leave, Node, Stage, c, count, now, period, settings, shard } from "../model";
import { senderOf } from "./events";
import { isQueued } from "./queue";
import { ageOf, bornBefore, reachedShare, slotOf, timeOf } from "./spread";

/** Advances each leave of the shard's members to its next stage, if due. Runs once per measurement step. */
export function followLeaves(): void {
  shard.openLeaves = 0;
  const end = bornBefore(now);
  for (let event = shard.over; event < end; event++) {
    const node = senderOf(event);
    // Each event is a leave intent. Its time is 0 if its sender was down, and it was never sent.
    if (!shard.has(node) || timeOf(event) == 0) continue;
    const leave = shard.leaves[slotOf(event)];
    // Slots are reused, so a record of another event starts afresh.
    if (leave.event != event) leave.stage = Stage.leaving;
    leave.event = event;
    advance(node, leave);
    if (leave.stage != Stage.left) shard.openLeaves++;
  }
}

function advance(node: Node, leave: Leave): void {
  const perMs = ticksPerMs(c, settings.gossipInterval);
  if (leave.stage == Stage.leaving) {
    const age = ageOf(leave.event, now);
    const isWaiting = isQueued(node, slotOf(leave.event));
    if (isWaiting && age < settings.broadcastTimeout * perMs) return;
    leave.stage = Stage.announced;
    leave.announcedAt = now;
    count.leavesSent++;
    count.leaveWaits += age / period;
    if (isWaiting) count.leaveTimeouts++;
  } else if (leave.stage == Stage.announced && now - leave.announcedAt >= settings.leavePropagateDelay * perMs) {
    leave.stage = Stage.left;
    count.leavesEnded++;
    count.unaware += 1.0 - reachedShare(leave.event);
  }
}
