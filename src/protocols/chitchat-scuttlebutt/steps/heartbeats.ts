/**
 * chitchat's failure_detector.rs. A newer heartbeat in a digest is an arrival. Phi is the silence divided by the mean
 * interval, and a writer with a phi above the threshold is dead. A "window" holds the recent intervals between a
 * writer's arrivals. `own` is the node's index among the writers, or null if it is no writer.
 */
import { laterBits } from "../../../../assembly/kernels/versions";
import { isDownNow } from "../../../../assembly/internal";
import {
  PERIOD_UNITS, VERSION_MASK, addInterval, beat, believeDown, believeUp, clearWindow, clock, generationOf, hear,
  isAnyOverdue, meanOf, nodeOf, notePhi, sampledTracked, silenceOf,
} from "../../shared/steps/arrivals";
import { Node, Syn, c, scratch, settings, sizes } from "../model";

/** `initialInterval` enters the mean as this many samples. It also seeds an empty window, which makes five in all. */
const PRIOR_SAMPLES = 4.0;
/** Lowers the threshold slightly for the fast pre-check, so that rounding cannot hide an overdue writer. */
const JUST_BELOW_ONE = 0.999999;

/** A writer's heartbeat grows with every message that it receives, and once a round (lib.rs, update_self_heartbeat). */
export function countBeat(node: Node, own: u32 | null): void {
  if (own != null) beat(node, own, clock());
}

/** Records an arrival for each writer whose heartbeat in the digest is newer than the one that the node knows. */
export function hearBeats(node: Node, own: u32 | null, m: Syn): void {
  const time = clock();
  const beats = m.beats;
  scratch.newer.words[0] = laterBits(node.heard, beats, VERSION_MASK, sizes.subjects);
  for (const writer of scratch.newer) {
    if (writer == own) continue;
    const version = beats[writer];
    // A dead writer is alive again when two heartbeats come within the longest interval.
    if (node.downs.has(writer) && silenceOf(node, writer, time) <= sizes.longestInterval) believeUp(node, writer);
    if (!node.downs.has(writer)) {
      if (generationOf(version) != generationOf(node.heard[writer].version)) clearWindow(node, writer);
      addInterval(node, writer, time);
    }
    hear(node, writer, version, time);
  }
}

/** Finds the writers that have been silent for too long. Their earlier intervals do not count when they return. */
export function detectFailures(node: Node, own: u32 | null): void {
  const time = clock();
  if (isAnyOverdue(node, time, settings.threshold * JUST_BELOW_ONE, PRIOR_SAMPLES, priorSum())) {
    for (let writer = 0; writer < sizes.subjects; writer++) {
      if (writer == own || node.heard[writer].version == 0 || node.downs.has(writer)) continue;
      if (phiOf(node, writer, time) <= settings.threshold) continue;
      believeDown(node, writer);
      clearWindow(node, writer);
    }
  }
  // For the measures only: records the phi of one writer per turn, if that writer is up.
  const sampled = sampledTracked(node, time);
  if (sampled == own || node.windows[sampled].count == 0 || isDownNow(c, nodeOf(sampled)) == 1) return;
  notePhi(node, sampled, phiOf(node, sampled, time));
}

function priorSum(): f64 {
  return PRIOR_SAMPLES * settings.initialInterval * PERIOD_UNITS;
}

function phiOf(node: Node, writer: u32, time: u32): f64 {
  const samples = node.windows[writer].count;
  const sum = samples == 0 ? 0.0 : meanOf(node, writer) * samples;
  return (silenceOf(node, writer, time) * (samples + PRIOR_SAMPLES)) / (sum + priorSum());
}
