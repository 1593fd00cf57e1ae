/**
 * How a Serf member handles a user event (serf.go, handleUserEvent). It advances its Lamport clock past the event's
 * time, and drops the event if it is too old for the buffer or is a duplicate (same time and name). Otherwise it
 * delivers the event and queues it for gossip.
 *
 * Events are numbered from 0, and the model keeps only the recent ones, each in a slot of a ring. `shard.over` counts
 * the events that are over (retired), so it is also the number of the oldest event that still has a slot.
 *
 * A set of events has a bit per slot, in 32-bit words. `sizes.cells` is the number of words, a power of two. For the
 * events that a member has, these words are `node.cells[word].held`.
 */
import { LAST_TICK, countLatest } from "../../../../assembly/internal";
import { upOrSubstitute } from "../../shared/steps/presence";
import {
  Cap, Events, Node, Source, c, count, countOverflow, nodes, now, origin, popcount, seeded, settings, shard, sizes,
} from "../model";
import { enqueue, holds, hold, isQueued, release } from "./queue";
import { bornBefore, eventInSlot, setTime, slotOf, timeOf } from "./spread";

/** Random stream for the choice of a sender. */
const SENDERS = 0xf4000000;
const WHOLE_WORD = 0xffffffff;

export function senderOf(event: u32): Node {
  if (event == 0 || settings.source == Source.one) return origin;
  return seeded.below(SENDERS, event, 0, nodes.length) as Node;
}
/**
 * Creates an event at its sender, or at another member if the sender is down. Nobody leaves in the place of another:
 * such an event gets the time 0 and is never sent.
 */
export function giveBirth(event: u32): void {
  let node = senderOf(event);
  const live = upOrSubstitute(node, SENDERS, settings.source == Source.one ? 0 : event) as Node | null;
  if (live != null && !settings.leaves) node = live;
  if (!shard.has(node)) return;
  setTime(event, node.isUp ? clockOf(node) : 0);
  if (!node.isUp) return;
  deliverEvent(node, event);
  enqueue(node, slotOf(event));
}

/** The time that a member's next event gets. */
function clockOf(node: Node): u32 {
  return node.latestTime + 1;
}
/** Advances the member's Lamport clock past `time`. */
export function witness(node: Node, time: u32): void {
  if (time > node.latestTime) node.latestTime = time;
}
function isTooOld(node: Node, event: u32): bool {
  return timeOf(event) + settings.eventBuffer < clockOf(node);
}

/**
 * Handles a message's events newest first, as in a real packet. Order matters: a newer event advances the Lamport
 * clock, which can make an older one too old.
 * @param oldestAtSend the value of `shard.over` when the message was sent
 * @param isExchange whether the message is a push/pull exchange of full state, whose events are not gossiped further
 * @returns whether an event was new to the member
 */
export function receiveEvents(node: Node, oldestAtSend: u32, events: Events, isExchange: bool): bool {
  let hasNewEvent = false;
  // Walk the ring's words backwards. The word of the oldest slot also has the newest events, in the bits below that
  // slot, so it is visited first and last. With 2 words and the oldest event in slot 40:
  //
  //     step 0    word 1 & newestMask     slots 39 to 32
  //     step 1    word 0 & WHOLE_WORD     slots 31 to 0
  //     step 2    word 1 & ~newestMask    slots 63 to 40
  const oldestSlot = slotOf(oldestAtSend);
  const newestMask = (1 << (oldestSlot & 31)) - 1;
  for (let step = 0; step <= sizes.cells; step++) {
    const word = ((oldestSlot >>> 5) + sizes.cells - step) & (sizes.cells - 1);
    const slots = events.words[word] & (step == 0 ? newestMask : step == sizes.cells ? ~newestMask : WHOLE_WORD);
    if (slots == 0) continue;
    if (!isExchange) count.copies += popcount(slots);
    // Known events are skipped at once, unless slots were reused since the message was sent.
    let unread = oldestAtSend == shard.over ? slots & ~node.cells[word].held : slots;
    while (unread != 0) {
      const bit = 31 - Math.clz32(unread);
      unread ^= 1 << bit;
      const event = eventInSlot((word << 5) + bit, oldestAtSend);
      if (event < shard.over) {
        count.expired++;
        countOverflow(Cap.activeEvents);
      } else if (!holds(node, slotOf(event)) && deliverIfAcceptable(node, event, isExchange)) hasNewEvent = true;
    }
  }
  return hasNewEvent;
}
/** Handles an event that the member does not have. Returns false if it is dropped as too old or as a duplicate. */
function deliverIfAcceptable(node: Node, event: u32, isExchange: bool): bool {
  witness(node, timeOf(event));
  if (isTooOld(node, event)) {
    count.tooOld++;
    return false;
  }
  if (settings.eventNames > 0 && holdsDuplicate(node, event)) {
    count.merged++;
    return false;
  }
  deliverEvent(node, event);
  // The engine's counter LAST_TICK holds the tick of the latest delivery, plus 1 so that 0 means none.
  countLatest(c, LAST_TICK, now + 1);
  if (isExchange) count.repaired++;
  else {
    count.firstCopies++;
    enqueue(node, slotOf(event));
  }
  return true;
}
/** Whether the member has another event of the same Lamport time and name. The name is `event % eventNames`. */
function holdsDuplicate(node: Node, event: u32): bool {
  const end = bornBefore(now);
  for (let other = shard.over; other < end; other++) {
    if (other == event || !holds(node, slotOf(other))) continue;
    if (other % settings.eventNames == event % settings.eventNames && timeOf(other) == timeOf(event)) return true;
  }
  return false;
}
function deliverEvent(node: Node, event: u32): void {
  witness(node, timeOf(event));
  hold(node, slotOf(event));
  shard.reached[slotOf(event)]++;
}

/** Writes the member's events that are still in its buffer into `events`. */
export function bufferedEvents(node: Node, events: Events): void {
  for (let word = 0; word < sizes.cells; word++) events.words[word] = node.cells[word].held;
  // A real buffer would still have an event that has lost its slot.
  if (shard.over > 0 && !isTooOld(node, shard.over - 1)) countOverflow(Cap.activeEvents);
  // No event can be too old until the clock exceeds the length of the buffer.
  if (clockOf(node) <= settings.eventBuffer) return;
  for (const slot of events) if (isTooOld(node, eventInSlot(slot, shard.over))) events.delete(slot);
}

/**
 * Frees an event's slot for a later event, and counts its final result. A sent event is `owed` to every member that is
 * up, and is `delivered` to those of them that have it.
 */
export function retire(event: u32): void {
  const slot = slotOf(event);
  const wasSent = timeOf(event) > 0;
  let owed = 0;
  let delivered = 0;
  let queued = 0;
  for (const node of shard.nodes) {
    const isHeld = holds(node, slot);
    if (isHeld && isQueued(node, slot)) queued++;
    // The member has yet to gossip the event, or could still get it in a full state sync.
    const isPending = isHeld ? isQueued(node, slot) : wasSent && sizes.exchangePeriods > 0 && !isTooOld(node, event);
    if (isPending && node.isUp) countOverflow(Cap.activeEvents);
    if (isHeld) release(node, slot);
    if (!wasSent || !node.isUp) continue;
    owed++;
    if (isHeld) delivered++;
  }
  count.owed += owed;
  count.delivered += delivered;
  count.queued -= queued;
  shard.reached[slot] = 0;
}
