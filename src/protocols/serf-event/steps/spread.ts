/**
 * Tracks when events are created and how far they have spread. An event keeps its slot until `slots` newer events
 * exist; it is then "over".
 */
import { CHURN, MORTAL, bornBy, bornTick, getU32 } from "../../../../assembly/internal";
import { addTallies, c, cells, count, lastCells, lowestBit, now, period, settings, shard, sizes, world } from "../model";

/** The minimum interval, which guarantees that an event keeps its slot for at least two ticks. */
const INTERVAL_MIN = 0.0625;

/** Ticks between consecutive events. */
function interval(): f64 {
  return Math.max((settings.eventInterval / settings.gossipInterval) * period, INTERVAL_MIN);
}
/** Events that are born in the ticks up to this one. */
export function bornUntil(tick: u32): u32 {
  return bornBy(tick, interval(), settings.events);
}
export function bornBefore(tick: u32): u32 {
  return tick == 0 ? 0 : bornUntil(tick - 1);
}
/** Events that are over by the end of a tick. */
export function overBy(tick: u32): u32 {
  return Math.max(bornUntil(tick), sizes.slots) - sizes.slots;
}
export function ageOf(event: u32, tick: u32): u32 {
  return tick - bornTick(event, interval());
}

export function slotOf(event: u32): u32 {
  return event & (sizes.slots - 1);
}
/** The event that had a slot when `first` was the oldest one. */
export function eventInSlot(slot: u32, first: u32): u32 {
  return first + slotOf(slot - first);
}
/**
 * The Lamport time of an event; 0 if its sender was down. The array has two entries per slot, so no shard reads an
 * entry while another writes it.
 */
export function timeOf(event: u32): u32 {
  return world.times[event & (world.times.length - 1)];
}
export function setTime(event: u32, time: u32): void {
  world.times[event & (world.times.length - 1)] = time;
}
/** The share of the live members that had an event at the end of the last step. */
export function reachedShare(event: u32): f64 {
  return lastCells.slot[slotOf(event)] / lastCells.live;
}

/** Counts the holders of each event that has a slot, and the coverage. */
export function measureEvents(): void {
  const live = getU32(c, MORTAL) == 1 ? recount() : shard.nodes.length;
  let delivered = 0.0;
  let events = 0;
  const end = bornBefore(now);
  for (let event = shard.over; event < end; event++) {
    if (timeOf(event) == 0) continue;
    events++;
    delivered += shard.reached[slotOf(event)];
    cells.slot[slotOf(event)] += shard.reached[slotOf(event)];
  }
  cells.live += live;
  // Coverage is the delivered share of all (event, member) pairs, expressed as a number of members. `count.owed` and
  // `count.delivered` are the pairs of the events that are over.
  const pairs = count.owed + 1.0 * live * events;
  if (pairs > 0.0) cells.covered += (live * (count.delivered + delivered)) / pairs;
  cells.queueDepthMax = Math.max(cells.queueDepthMax, shard.depthMax);
  if (shard.isFirst) recordSpreadTimes();
  addTallies();
}

/**
 * A crash may delete a member's state, so members, events and queues are counted again.
 * @returns members that are up
 */
function recount(): u32 {
  shard.reached.clear();
  let live = 0;
  let queued = 0;
  for (const node of shard.upNodes) {
    live++;
    queued += node.depth;
    for (let word = 0; word < sizes.cells; word++) {
      for (let left = node.cells[word].held; left != 0; left &= left - 1) shard.reached[(word << 5) + lowestBit(left)]++;
    }
  }
  count.queued = queued;
  return live;
}

/**
 * Records spread times from the previous step's totals, so their resolution is one step (a tenth of a period).
 * Also sets `shard.isIncomplete`: whether some event may not have reached all members yet.
 */
function recordSpreadTimes(): void {
  const last = shard.lastStep;
  const end = bornBefore(last);
  shard.isIncomplete = now > 0 && shard.born > end;
  for (let event = shard.over; event < end; event++) {
    if (timeOf(event) > 0 && !recordMilestones(event, ageOf(event, last) / period)) shard.isIncomplete = true;
  }
  shard.lastStep = now;
}
/**
 * Records an event's age for each coverage milestone that it has newly reached.
 * @returns whether all members have the event
 */
function recordMilestones(event: u32, periods: f64): bool {
  const progress = shard.progress[slotOf(event)];
  // `progress.shares` counts the milestones reached, 0 to 4. It starts afresh when the slot has a new event.
  if (progress.event != event) progress.shares = 0;
  progress.event = event;
  const share = reachedShare(event);
  if (progress.shares == 0 && share >= 0.5) {
    count.spread50 += periods;
    count.reached50++;
    progress.shares++;
  }
  if (progress.shares == 1 && share >= 0.99) {
    count.spread99 += periods;
    count.reached99++;
    progress.shares++;
  }
  if (progress.shares == 2 && share >= 0.999) {
    count.spread99_9 += periods;
    count.reached99_9++;
    progress.shares++;
  }
  if (progress.shares == 3 && share >= 1.0) {
    count.spread100 += periods;
    count.reached100++;
    progress.shares++;
  }
  // Members that return from a crash may lack it again. Under churn some always do.
  return progress.shares == 4 && (share >= 1.0 || getU32(c, CHURN) != 0);
}
