/**
 * Chooses the entries of a packet. If they do not all fit, depth order serves the writer that is furthest behind first.
 * Breadth order takes the same number from each writer, and fills the rest in depth order.
 */
import { widestGap, writeGaps } from "../../../../assembly/kernels/version-gaps";
import { Node, Order, Syn, count, scratch, settings, sizes } from "../model";
import { hasTombstones, keysResentOnReset } from "./tombstones";

/**
 * Chooses up to `capacity` entries that the sender of `m` lacks.
 * @returns the number of entries chosen, which are written to `scratch.delta`
 */
export function chooseEntries(node: Node, m: Syn, capacity: u32): u32 {
  // `chosen[writer]` starts as the number of that writer's versions that the sender lacks (its "gap").
  const chosen = scratch.chosen;
  const lackingCount = writeGaps(chosen, node.versions, m.versions, sizes.subjects);
  if (lackingCount > capacity) shareCapacity(capacity);
  const entries = Math.min(lackingCount, capacity);
  if (entries == 0) return 0;
  count.entries += entries;
  const delta = scratch.delta;
  for (let writer = 0; writer < chosen.length; writer++) {
    // If no entries were chosen, `last` is the receiver's own version, so the delta is a no-op.
    delta[writer].last = m.versions[writer] + chosen[writer];
    delta[writer].count = chosen[writer];
  }
  return entries;
}

/** Divides a packet's capacity among the writers, by reducing the gaps in `scratch.chosen` until they fit. */
function shareCapacity(capacity: u32): void {
  count.full++;
  scratch.lacking.copy(scratch.chosen);
  scratch.chosen.clear();
  let left = capacity;
  if (settings.order == Order.breadth) {
    let writers = 0;
    for (const gap of scratch.lacking) writers += gap > 0 ? 1 : 0;
    const share = Math.floor(capacity / writers);
    for (let writer = 0; writer < sizes.subjects; writer++) left -= grant(writer, share);
  }
  while (left > 0) left -= grant(widestGap(scratch.lacking, sizes.subjects), left);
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

/** Bytes of the chosen entries, plus the keys sent again if the receiver may have missed a deletion (tombstones.ts). */
export function deltaBytes(m: Syn, entries: u32): u32 {
  let sentEntries = entries;
  if (entries > 0 && hasTombstones()) {
    for (let writer = 0; writer < sizes.subjects; writer++) {
      if (scratch.chosen[writer] > 0) sentEntries += keysResentOnReset(m.versions[writer]);
    }
  }
  return sentEntries * settings.entryBytes;
}
