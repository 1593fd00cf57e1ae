/**
 * Per-node state for phi accrual failure detection. "Phi" is the level of suspicion. It grows with a node's silence,
 * relative to the usual interval between its heartbeats. All nodes monitor the same sample of the cluster, the tracked
 * nodes (`sizes.subjects` of them), and `s` is an index among these. For each `s`, a node stores:
 *
 *     heard[s]     the latest version (26 bits), then the high 6 bits of its arrival time
 *     timeLow[s]   the low 16 bits of that time
 *     windows[s]   the sum and the count of the recent intervals between arrivals
 *     downs        a bit for whether the node considers `s` down
 *
 * `heard[s]` and `windows[s]` each pack two fields into one word, and `.whole` is that word.
 * The parameter `time` is always the result of `clock()`.
 */
import { isAnySilent } from "../../../../assembly/kernels/versions";
import {
  IS_PAST, NONE, acquit, bitsNext, convict, countBeliever, forgetBelievers, getU32, measureBeliefs,
  noteValue, trackedNode, trackedIndex,
} from "../../../../assembly/internal";
import { Cap, Node, c, count, countOverflow, now, period, shard, sizes, world } from "./arrival.model";
import { withSample } from "./windows";

/** Times are counted in 256ths of a period, modulo 2^22: they repeat after 16,384 periods. */
export const PERIOD_UNITS = 256;
const TIME_MASK = 0x3fffff;
/** A heartbeat that is in flight at time 0 is already stored, with a time of arrival up to this far ahead. */
const AHEAD_MAX = 8 * PERIOD_UNITS;
const TIME_HIGH_BITS = 6;
const TIME_LOW_BITS = 16;
const TIME_LOW_MASK = 0xffff;
/**
 * A version numbers a heartbeat. Its high 8 bits are the "generation", which counts the starts of the tracked node. Its
 * low 18 bits count the heartbeats since the last start, from 1. The version 0 means that none was heard.
 */
const BEAT_BITS = 18;
export const VERSION_MASK = 0x3ffffff;
export const GENERATION_MASK = 0x3fc0000;
export const FIRST_VERSION = (1 << BEAT_BITS) | 1;
const GENERATION_MAX = 255;

/** The number of the histogram that collects the values of phi. */
const PHI_HISTOGRAM = 0;

/** True before time 0; see warm-windows.ts. Nodes give no verdicts then. */
export function isPast(): bool {
  return getU32(c, IS_PAST) == 1;
}

export function clock(): u32 {
  return Math.floor(((now as f64) * PERIOD_UNITS) / period) & TIME_MASK;
}

/** The node's index among the tracked nodes, or null if it is not tracked. */
export function asTracked(node: Node): u32 | null {
  const s = trackedIndex(c, sizes.subjects, node);
  return s < sizes.subjects ? s : null;
}
export function nodeOf(s: u32): Node {
  return trackedNode(c, sizes.subjects, s) as Node;
}

export function generationOf(version: u32): u32 {
  return version >>> BEAT_BITS;
}
/** The time since the latest version arrived, in the units of `clock`. */
export function silenceOf(node: Node, s: u32, time: u32): u32 {
  const silence = (time - arrivalOf(node, s, 0)) & TIME_MASK;
  return silence > TIME_MASK - AHEAD_MAX ? 0 : silence;
}
/** When the latest version arrived, on a clock that starts at the time `zero`. */
export function arrivalOf(node: Node, s: u32, zero: u32): u32 {
  return (((node.heard[s].timeHigh << TIME_LOW_BITS) | node.timeLow[s]) - zero) & TIME_MASK;
}
/** Stores a version and the time of its arrival. */
export function hear(node: Node, s: u32, version: u32, time: u32): void {
  node.heard[s].whole = (version << TIME_HIGH_BITS) | (time >>> TIME_LOW_BITS);
  node.timeLow[s] = time & TIME_LOW_MASK;
}

/** The next heartbeat of a node that is tracked node `s`. The first one after a restart starts a new generation. */
export function beat(node: Node, s: u32, time: u32): void {
  const before = node.heard[s].version;
  if (generationOf(before + 1) != generationOf(before)) countOverflow(Cap.heartbeats);
  hear(node, s, before == 0 ? boot(s) : before + 1, time);
}
/** Starts a new generation for a tracked node, and returns its first version. `world.boots` survives crashes. */
export function boot(s: u32): u32 {
  if (world.boots[s] == GENERATION_MAX) countOverflow(Cap.generations);
  world.boots[s] = Math.min(world.boots[s] + 1, GENERATION_MAX);
  return (world.boots[s] << BEAT_BITS) | 1;
}

/**
 * Adds the time since the last arrival to the window; call it before `hear`. An empty window takes `firstInterval`.
 * @returns the sample, or null when it is too long to count
 */
export function addInterval(node: Node, s: u32, time: u32): u32 | null {
  // The past samples only the intervals of the steady state.
  if (isPast() && (time < sizes.spreadPeriods * PERIOD_UNITS || node.heard[s].version <= FIRST_VERSION)) return null;
  const interval = node.windows[s].count == 0 && !isPast() ? sizes.firstInterval : silenceOf(node, s, time);
  if (interval > sizes.longestInterval) return null;
  // A mean must not become 0.
  const sample = Math.max(interval, 1);
  addSample(node, s, sample, time);
  return sample;
}
/** Adds an interval to the window. A full window drops one mean interval, and `time` randomises how that is rounded. */
export function addSample(node: Node, s: u32, sample: u32, time: u32): void {
  const window = node.windows[s];
  window.whole = withSample(window.whole, sample, sizes.windowSize, time);
}
export function hasFullWindow(node: Node, s: u32): bool {
  return node.windows[s].count == sizes.windowSize;
}
export function clearWindow(node: Node, s: u32): void {
  node.windows[s].whole = 0;
}
/** The mean interval, in the units of `clock`; the window must not be empty. */
export function meanOf(node: Node, s: u32): f64 {
  return node.windows[s].sum / node.windows[s].count;
}
/** Whether the silence is longer than `limit` mean intervals. Without samples it is false. */
export function isOverdue(node: Node, s: u32, time: u32, limit: f64): bool {
  const window = node.windows[s];
  return (silenceOf(node, s, time) as f64) * window.count > limit * window.sum;
}
/** Whether any tracked node `isOverdue`. Each window counts as if it had `prior` more intervals, of sum `priorSum`. */
export function isAnyOverdue(node: Node, time: u32, limit: f64, prior: f64 = 0.0, priorSum: f64 = 0.0): bool {
  return isAnySilent(node.heard, node.timeLow, node.windows, sizes.subjects, time, prior, priorSum, limit) == 1;
}

/** Changes the node's belief. `convict` here, and `acquit` below, report the change to the detector's measures. */
export function believeDown(node: Node, s: u32): void {
  if (node.downs.has(s)) return;
  node.downs.add(s);
  convict(c, sizes.subjects, node, s);
}
export function believeUp(node: Node, s: u32): void {
  if (!node.downs.has(s)) return;
  node.downs.delete(s);
  acquit(c, sizes.subjects, s);
}

/** The tracked node whose phi a node notes in this period, for the measures. */
export function sampledTracked(node: Node, time: u32): u32 {
  return (node + Math.floor(time / PERIOD_UNITS)) % sizes.subjects;
}
/** Adds a node's phi for `s`, and its mean interval in periods, to the measures. */
export function notePhi(node: Node, s: u32, phi: f64): void {
  count.pairsSampled++;
  count.meanIntervals += meanOf(node, s) / PERIOD_UNITS;
  noteValue(c, PHI_HISTOGRAM, phi);
}

/**
 * Counts anew, for each tracked node, the live nodes that believe it to be down ("believers"). Few do, and the `downs`
 * of a shard's nodes are adjacent in memory, so they are scanned as one long bit set. With 32 bits per node, bit 70 is
 * the belief of the shard's third node about tracked node 6.
 */
export function measureVerdicts(): void {
  forgetBelievers(c, sizes.subjects);
  const first = shard.first;
  const bitsPerNode = 32 * first.downs.words.length;
  const words = (shard.end - first) * first.downs.words.length;
  for (let bit = bitsNext(first.downs, 0, words); bit != NONE; bit = bitsNext(first.downs, bit + 1, words)) {
    const node = (first + Math.floor(bit / bitsPerNode)) as Node;
    if (node.isUp) countBeliever(c, sizes.subjects, bit % bitsPerNode);
  }
  measureBeliefs(c, sizes.subjects);
}
