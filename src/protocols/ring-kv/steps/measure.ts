/**
 * Measures of a ring: who is considered unhealthy, the age of heartbeats, queues, and "ghosts" (instances that have
 * left but are still known). `s` indexes the tracked instances; `entry.beats` is the newest known heartbeat's number.
 */
import { countBeliever, forgetBelievers, isGone, measureBeliefs, trackedNode } from "../../../../assembly/internal";
import { Entry, Node, addTallies, c, cells, now, scratch, settings, shard } from "../model";
import { waitingNow } from "./queue";
import { beatTick, beatTicks, leaver, leaverHasLeft } from "./times";

/** The age of the oldest heartbeat is sampled on this many nodes per shard. */
const WATCHERS = 8;

export function measureRing(): void {
  forgetBelievers(c, settings.subjects);
  // `unknowing[s]` counts the nodes that lack a heartbeat of instance s. The ages omit the instances in `ageless`.
  scratch.unknowing.clear();
  scratch.ageless.clear();
  for (let s = 0; s < settings.subjects; s++) if (!hasAge(s)) scratch.ageless.add(s);
  let live = 0;
  // The sum of the heartbeat numbers in all entries that have an age. The sum of the ages follows from it below.
  let shardBeatSum = 0.0;
  for (const node of shard.upNodes) {
    let nodeBeatSum = scanEntries(node);
    for (const s of scratch.ageless) nodeBeatSum -= beatsOf(node.entries[s]);
    shardBeatSum += nodeBeatSum;
    live++;
    // For tracked instance 0: the newest heartbeat that any node has, and the newest that all have.
    cells.firstBeats = Math.max(cells.firstBeats, node.entries[0].beats);
    cells.firstKnown = Math.min(cells.firstKnown, node.entries[0].beats);
    if (live <= WATCHERS) measureOldest(node);
    if (node.waiting != 0) cells.backlog += Math.min(waitingNow(node), 1.0 * settings.queue);
  }
  if (leaverHasLeft()) cells.ghosts += live - scratch.unknowing[leaver()];
  // The age of heartbeat n is (time since heartbeat 0) - n * interval. Sum the two terms separately over all entries.
  let ages = -shardBeatSum * beatTicks();
  for (let s = 0; s < settings.subjects; s++) {
    if (scratch.ageless.has(s)) continue;
    const knowing = live - scratch.unknowing[s];
    cells.known += knowing;
    ages += knowing * (now - beatTick(s, 0));
  }
  cells.ages += ages;
  measureBeliefs(c, settings.subjects);
  addTallies();
}

/**
 * Scans a node's entries. Counts the node as a believer for each instance that it considers unhealthy, and in
 * `scratch.unknowing` for each that is unknown to it or has left.
 * @returns the sum of its heartbeat numbers, without those of instances that have left
 */
function scanEntries(node: Node): u32 {
  const entries = node.entries;
  const subjects = settings.subjects;
  let beatSum = 0;
  let unusual = 0;
  // First pass, without branches: sum all entries, and make `unusual` non-zero if any is unhealthy, has left (both are
  // in `flags`), or is unknown. `entry.beats - 1` has high bits only if `entry.beats` is 0, which means unknown.
  for (const entry of entries) {
    beatSum += entry.beats;
    unusual |= entry.flags | ((entry.beats - 1) >>> 16);
  }
  // Second pass, only for the rare node with an unusual entry.
  for (let s = 0; s < subjects && unusual != 0; s++) {
    if (entries[s].isUnhealthy) countBeliever(c, subjects, s);
    if (beatsOf(entries[s]) != 0) continue;
    // The instance is unknown or has left. A tombstone keeps its last heartbeat number, so take that out of the sum.
    beatSum -= entries[s].beats;
    scratch.unknowing[s]++;
  }
  return beatSum;
}

function measureOldest(node: Node): void {
  let oldest: f64 = now;
  for (let s = 0; s < settings.subjects; s++) {
    const beats = beatsOf(node.entries[s]);
    if (beats != 0 && !scratch.ageless.has(s)) oldest = Math.min(oldest, beatTick(s, beats));
  }
  cells.oldest += now - oldest;
  cells.watchers++;
}

/** 0 for an instance that is unknown or has left. */
function beatsOf(entry: Entry): u32 {
  return entry.hasLeft ? 0 : entry.beats;
}
/** False for an instance that is down or has left. */
function hasAge(s: u32): bool {
  return isGone(c, trackedNode(c, settings.subjects, s)) == 0 && !(s == leaver() && leaverHasLeft());
}
