/**
 * Models the queue in which received ring entries (the heartbeats of instances) wait to be merged. The queue is only a
 * length: it grows with arrivals, shrinks at `mergesPerSecond`, and drops what exceeds `settings.queue`.
 *
 * The model simulates only a sample of "tracked" instances. So a tracked entry stands for w = weight() real entries,
 * and loads the queue as much as all of them. The real ones would arrive at different times, and not all meet the same
 * full queue. The drop probability is therefore averaged over the recent past. Otherwise a node would miss all copies
 * of a heartbeat too often.
 */
import { Node, count, now, settings, sizes } from "../model";
import { ticksOf, weight } from "./times";

/** The averaging window as a share of the heartbeat interval, roughly the time that a heartbeat takes to spread. */
const WINDOW_SHARE: f64 = 0.2;

/**
 * Adds the entries of a message to the queue.
 * @param tracked the number of tracked entries in the message
 * @param arriving the number of real entries that they stand for
 * @returns the probability that a tracked entry is not dropped
 */
export function enqueue(node: Node, tracked: u32, arriving: f64): f64 {
  const waiting = waitingNow(node);
  // A real entry needs only one free place. So that a tracked entry of size w fits as easily, add w - 1 places.
  const freePlaces = settings.queue + weight() - 1.0 - waiting;
  const dropRate = freePlaces >= arriving ? 0.0 : 1.0 - Math.max(freePlaces / arriving, 0.0);
  node.waiting = waiting + (1.0 - dropRate) * arriving;
  node.countedAt = now;
  count.offered += arriving;
  count.dropped += dropRate * arriving;

  // `node.dropping` is an exponential moving average of the drop rate. Its window is counted in tracked entries: in one
  // heartbeat interval, a node receives `transmits` copies from each of the `subjects` tracked instances.
  const entriesInWindow = WINDOW_SHARE * settings.subjects * sizes.transmits;
  const shareOfWindow = Math.min(1.0, tracked / entriesInWindow);
  const averageDropRate = node.dropping + (dropRate - node.dropping) * shareOfWindow;
  node.dropping = averageDropRate;

  // Of the w real entries, w - 1 meet the average drop rate, and one meets the current rate. So their mean drop rate is
  // ((w - 1) * average + current) / w, which equals average + (current - average) / w.
  const extraDropRate = (dropRate - averageDropRate) / weight();
  return 1.0 - averageDropRate - extraDropRate;
}

/** The current length of a node's queue. `node.waiting` is the length that it had at the tick `node.countedAt`. */
export function waitingNow(node: Node): f64 {
  const secondsSince = (now - node.countedAt) / ticksOf(1000.0);
  return Math.max(node.waiting - secondsSince * settings.mergesPerSecond, 0.0);
}
