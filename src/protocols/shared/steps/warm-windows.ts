/**
 * Starts a trial in the steady state of a cluster that has run for long.
 *
 * The engine first runs the model's "past", without faults, and keeps what the nodes have heard in it:
 *
 *     | heartbeats spread | intervals are sampled | messages in flight arrive |
 *     0            `sizes.spreadPeriods`   `sizes.pastPeriods`, the trial's time 0
 *
 * A real window takes up to half an hour to fill, so the samples are extrapolated to full windows. A node that restarts
 * has empty windows, as a real one does.
 */
import { Node, now, period, shard, sizes } from "./arrival.model";
import {
  FIRST_VERSION, PERIOD_UNITS, addInterval, arrivalOf, asTracked, boot, hasFullWindow, hear, isPast,
} from "./arrivals";

/**
 * Windows differ, since seeds and the phases of timers favour some pairs, but a few samples would exaggerate that. So a
 * window's own samples are averaged with this many of the shard's mean.
 */
const POOLED_SAMPLES: f64 = 50;

/** True at the end of the past, when nodes take no more turns, and only receive what is in flight at time 0. */
export function isPastOver(): bool {
  return isPast() && now >= sizes.pastPeriods * period;
}

/** Turns the shard's past into its state at time 0. */
export function startWarm(): void {
  let count: f64 = 0;
  let sum: f64 = 0;
  let squares: f64 = 0;
  for (const node of shard.nodes) {
    for (let s = 0; s < sizes.subjects; s++) {
      count += node.windows[s].count;
      sum += node.windows[s].sum;
      if (sizes.squared > 0) squares += node.squares[s];
    }
  }
  const mean = sum / Math.max(count, 1.0);
  const variance = Math.max(0.0, squares / Math.max(count, 1.0) - mean * mean);
  for (const node of shard.nodes) {
    const own = asTracked(node);
    if (own != null) boot(own);
    for (let s = 0; s < sizes.subjects; s++) {
      const version = node.heard[s].version;
      if (version == 0) continue;
      // On a graph of long paths, heartbeats may not have come this far. A full window would take that for a crash.
      const isWarm = version > FIRST_VERSION && count > 0;
      hear(node, s, version, isWarm ? arrivalOf(node, s, sizes.pastPeriods * PERIOD_UNITS) : 0);
      if (s == own || hasFullWindow(node, s)) continue;
      if (isWarm) fillWindow(node, s, mean, variance);
      else if (sizes.squared == 0) addInterval(node, s, 0);
    }
  }
}

function fillWindow(node: Node, s: u32, pooledMean: f64, variance: f64): void {
  const window = node.windows[s];
  const mean = (window.sum + POOLED_SAMPLES * pooledMean) / (window.count + POOLED_SAMPLES);
  const sum: u32 = Math.round(sizes.windowSize * mean);
  window.sum = sum;
  window.count = sizes.windowSize;
  if (sizes.squared > 0) node.squares[s] = sizes.windowSize * variance + (1.0 * sum * sum) / sizes.windowSize;
}
