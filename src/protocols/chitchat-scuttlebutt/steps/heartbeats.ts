/**
 * The failure detector of chitchat (failure_detector.rs). In the model it watches only the "writers": the
 * `sizes.subjects` nodes that write keys.
 *
 * A gossip exchange opens with a "digest" (a Syn), which has a heartbeat for each writer. One that is newer than the
 * receiver's is an arrival. A node keeps the recent intervals between arrivals in a "window". Phi is the time since the
 * last arrival, divided by the mean interval. A node believes a writer dead (`node.downs`) when its phi exceeds the
 * threshold.
 *
 * `node.heard[writer].version` is the latest heartbeat that a node knows. `own` is the node's index among the writers,
 * or null if it is no writer. Times count PERIOD_UNITS per gossip period.
 */
import { laterBits } from "../../../../assembly/kernels/versions";
import { isUpAnywhere } from "../../../../assembly/internal";
import {
  PERIOD_UNITS, VERSION_MASK, addInterval, beat, believeDown, believeUp, clearWindow, clock, generationOf, hear,
  isAnyOverdue, meanOf, nodeOf, notePhi, sampledTracked, silenceOf,
} from "../../shared/steps/arrivals";
import { Node, Syn, c, scratch, settings, sizes } from "../model";

/**
 * The imaginary intervals, each of `settings.initialInterval`, that `phiOf` adds to a window's mean. Chitchat's prior
 * has five. The fifth is already in the window, where `addInterval` puts it.
 */
const PRIOR_SAMPLES = 4.0;
/** The heartbeat of a writer that the node has not heard of. */
const NEVER_HEARD = 0;
/** Lowers the threshold slightly for the fast pre-check, so that rounding cannot hide an overdue writer. */
const JUST_BELOW_ONE = 0.999999;

/** A writer's heartbeat grows with every message that it receives, and once a round (lib.rs, update_self_heartbeat). */
export function raiseOwnHeartbeat(node: Node, own: u32 | null): void {
  // `beat` stores the writer's next heartbeat.
  if (own != null) beat(node, own, clock());
}

/** Records an arrival for each writer whose heartbeat in the digest is newer than the one that the node knows. */
export function hearBeats(node: Node, own: u32 | null, m: Syn): void {
  const time = clock();
  const beats = m.beats;
  // The kernel returns a bit for each writer with a newer heartbeat; VERSION_MASK makes it consider all of them. There
  // are at most 32 writers, so one word holds the whole set.
  scratch.newer.words[0] = laterBits(node.heard, beats, VERSION_MASK, sizes.subjects);
  for (const writer of scratch.newer) {
    if (writer == own) continue;
    const version = beats[writer];
    // A dead writer is alive again when two heartbeats come within the longest interval.
    if (node.downs.has(writer) && silenceOf(node, writer, time) <= sizes.longestInterval) believeUp(node, writer);
    if (!node.downs.has(writer)) {
      // A heartbeat includes its writer's generation, which grows with each restart.
      const hasRestarted = generationOf(version) != generationOf(node.heard[writer].version);
      if (hasRestarted) clearWindow(node, writer);
      addInterval(node, writer, time);
    }
    // Store the heartbeat and the time of its arrival.
    hear(node, writer, version, time);
  }
}

/** Finds the writers that have been silent for too long. Their earlier intervals do not count when they return. */
export function detectFailures(node: Node, own: u32 | null): void {
  const time = clock();
  if (isAnyOverdue(node, time, settings.threshold * JUST_BELOW_ONE, PRIOR_SAMPLES, priorSum())) {
    for (let writer = 0; writer < sizes.subjects; writer++) {
      if (writer == own || node.heard[writer].version == NEVER_HEARD || node.downs.has(writer)) continue;
      if (phiOf(node, writer, time) <= settings.threshold) continue;
      believeDown(node, writer);
      clearWindow(node, writer);
    }
  }
  // For the measures only: records the phi of one writer per turn, if that writer is up.
  const sampled = sampledTracked(node, time);
  if (sampled == own || node.windows[sampled].count == 0 || isUpAnywhere(c, nodeOf(sampled)) == 0) return;
  notePhi(node, sampled, phiOf(node, sampled, time));
}

function priorSum(): f64 {
  return PRIOR_SAMPLES * settings.initialInterval * PERIOD_UNITS;
}

function phiOf(node: Node, writer: u32, time: u32): f64 {
  const samples = node.windows[writer].count;
  const sum = samples == 0 ? 0.0 : meanOf(node, writer) * samples;
  // This is silence / mean, where mean = (sum + priorSum) / (samples + PRIOR_SAMPLES).
  return (silenceOf(node, writer, time) * (samples + PRIOR_SAMPLES)) / (sum + priorSum());
}
