/**
 * Models a node's receive queue. Only some instances are tracked, and a tracked entry carries the load of w = weight()
 * instances whose entries would really arrive at different times. Its drop probability is therefore smoothed; otherwise
 * nodes would miss all of its copies too often.
 */
import { Node, count, now, settings, sizes } from "../model";
import { ticksOf, weight } from "./times";

/** The smoothing window as a share of the heartbeat interval, roughly the time that a heartbeat takes to spread. */
const RECENT: f64 = 0.2;

/**
 * Queues a message with this many tracked entries.
 * @param arriving the entries that they represent
 * @returns the probability that one of them finds a place
 */
export function enqueue(node: Node, tracked: u32, arriving: f64): f64 {
  const waiting = waitingNow(node);
  // A tracked entry weighs w but needs only one free place, so the queue gets w - 1 extra places.
  const freePlaces = settings.queue + weight() - 1.0 - waiting;
  const dropRate = freePlaces >= arriving ? 0.0 : 1.0 - Math.max(freePlaces / arriving, 0.0);
  node.waiting = waiting + (1.0 - dropRate) * arriving;
  node.countedAt = now;
  count.offered += arriving;
  count.dropped += dropRate * arriving;
  // Only one of the w entries sees the current drop rate. The others see its moving average, `node.dropping`.
  // A node receives `subjects * transmits` tracked entries per heartbeat interval, which sets the window's length.
  const averageDropRate = node.dropping + (dropRate - node.dropping) * Math.min(1.0, tracked / (RECENT * settings.subjects * sizes.transmits));
  node.dropping = averageDropRate;
  return 1.0 - averageDropRate - (dropRate - averageDropRate) / weight();
}

/** Entries in a node's queue: those of the last count, minus those that it has merged since. */
export function waitingNow(node: Node): f64 {
  return Math.max(node.waiting - ((now - node.countedAt) / ticksOf(1000.0)) * settings.mergesPerSecond, 0.0);
}
