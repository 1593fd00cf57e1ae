/**
 * Serf's graceful leave. A member gossips its leave intent until the transmits are used up or a timeout expires. It
 * then announces itself dead, waits for `leavePropagateDelay`, and exits. Members that missed the intent show it as
 * failed.
 *
 * Each event of the model is one leave intent. Events are numbered from 0, and a recent one has a slot in a ring, which
 * also keeps the state of its leave. An event is "over" once a newer one takes its slot. `shard.over` counts those, so
 * it is also the number of the oldest event that has a slot.
 */
import { ticksPerMs } from "../../../../assembly/internal";
import { Leave, Node, Stage, c, count, now, period, settings, shard } from "../model";
import { senderOf } from "./events";
import { isQueued } from "./queue";
import { ageOf, bornBefore, reachedShare, slotOf, timeOf } from "./spread";

/** Advances each leave of the shard's members to its next stage, if due. Runs once per measurement step. */
export function followLeaves(): void {
  shard.openLeaves = 0;
  const eventsSoFar = bornBefore(now);
  for (let event = shard.over; event < eventsSoFar; event++) {
    const node = senderOf(event);
    // The Lamport time 0 marks an event that was never sent, because its sender was down.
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
  const ticksPerMillisecond = ticksPerMs(c, settings.gossipInterval);
  if (leave.stage == Stage.leaving) {
    const ageTicks = ageOf(leave.event, now);
    const hasTransmitsLeft = isQueued(node, slotOf(leave.event));
    if (hasTransmitsLeft && ageTicks < settings.broadcastTimeout * ticksPerMillisecond) return;
    leave.stage = Stage.announced;
    leave.announcedAt = now;
    count.leavesSent++;
    // The sum of the times that the intents were gossiped, in periods.
    count.leaveWaits += ageTicks / period;
    if (hasTransmitsLeft) count.leaveTimeouts++;
  } else if (leave.stage == Stage.announced && now - leave.announcedAt >= settings.leavePropagateDelay * ticksPerMillisecond) {
    leave.stage = Stage.left;
    count.leavesEnded++;
    // The sum, over all ended leaves, of the share of the live members that have missed the intent.
    count.unaware += 1.0 - reachedShare(leave.event);
  }
}
