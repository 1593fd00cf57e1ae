/**
 * Chooses the entries with which a node answers a peer's digest, the message `m`. An entry is one version of one
 * writer, and a writer's "gap" is the number of its versions that the node has and the peer lacks.
 *
 * If the entries do not all fit in a packet, depth order serves the widest gap first. Breadth order takes the same
 * number from each writer, and fills the rest in depth order. With gaps of 8, 3 and 1, and room for 6 entries:
 *
 *     depth      6, 0, 0
 *     breadth    3, 2, 1
 */
import { widestGap, writeGaps } from "../../../../assembly/kernels/version-gaps";
import { Node, Order, Syn, count, scratch, settings, sizes } from "../model";
import { hasTombstones, keysResentOnReset } from "./tombstones";

/**
 * Chooses up to `capacity` entries that the peer lacks. `sizes.subjects` is the number of writers.
 * @returns the number of entries chosen, which are written to `scratch.delta`
 */
export function chooseEntries(node: Node, m: Syn, capacity: u32): u32 {
  // `chosen[writer]` is the number of that writer's entries to send. `writeGaps` sets it to the whole gap, and returns
  // the sum of the gaps.
  const chosen = scratch.chosen;
  const lackingCount = writeGaps(chosen, node.versions, m.versions, sizes.subjects);
  if (lackingCount > capacity) shareCapacity(capacity);
  const entries = Math.min(lackingCount, capacity);
  if (entries == 0) return 0;
  count.entries += entries;
  const delta = scratch.delta;
  for (let writer = 0; writer < chosen.length; writer++) {
    // The chosen entries continue from the peer's version, and end at the version `last`.
    delta[writer].last = m.versions[writer] + chosen[writer];
    delta[writer].count = chosen[writer];
  }
  return entries;
}

/** Divides a packet's capacity among the writers, when the gaps in `scratch.chosen` do not all fit. */
function shareCapacity(capacity: u32): void {
  count.full++;
  // Starts again from an empty packet, with all gaps in `scratch.lacking`.
  scratch.lacking.copy(scratch.chosen);
  scratch.chosen.clear();
  let left = capacity;
  if (settings.order == Order.breadth) {
    let writersWithGap = 0;
    for (const gap of scratch.lacking) writersWithGap += gap > 0 ? 1 : 0;
    const share = Math.floor(capacity / writersWithGap);
    for (let writer = 0; writer < sizes.subjects; writer++) left -= grant(writer, share);
  }
  while (left > 0) {
    const writerWithWidestGap = widestGap(scratch.lacking, sizes.subjects);
    left -= grant(writerWithWidestGap, left);
  }
}

/**
 * Moves up to `most` entries of a writer from `scratch.lacking` into the packet (`scratch.chosen`).
 * @returns how many
 */
function grant(writer: u32, most: u32): u32 {
  const entries = Math.min(scratch.lacking[writer], most);
  scratch.lacking[writer] -= entries;
  scratch.chosen[writer] += entries;
  return entries;
}

/**
 * The bytes of the entries that `chooseEntries` has just chosen. A peer that may have missed a deletion is "reset": it
 * is also sent the writer's older keys again (tombstones.ts).
 */
export function deltaBytes(m: Syn, entries: u32): u32 {
  let sentEntries = entries;
  if (entries > 0 && hasTombstones()) {
    for (let writer = 0; writer < sizes.subjects; writer++) {
      if (scratch.chosen[writer] > 0) sentEntries += keysResentOnReset(m.versions[writer]);
    }
  }
  return sentEntries * settings.entryBytes;
}
