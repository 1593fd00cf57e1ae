/**
 * A node's view of the cluster: a table with one column per node. Large clusters use a "reduced" table, which has
 * columns only for the tracked nodes and a sample of the rest. A master and its replicas form a group (seats.ts). Times
 * are in tenths of a second, stored as 16-bit stamps.
 */
import {
  SEED, TRACKED_AT, acquit, convict, getU32, isDownNow, placeIn, trackedNode, trackedIndex,
} from "../../../../assembly/internal";
import { Node, Owner, c, count, nodes, now, period, settings, sizes, world } from "../model";
import { mateOf, memberOf } from "./seats";

/** Runs of the cron in a period, which is a second. */
export const RUNS = 10;
/** Stamps repeat after this many tenths of a second. The stamp 0 means never. */
const STAMPS = 65535;
/**
 * Time starts at an offset, so that events before the trial have smaller stamps. Stamps first wrap after about 90
 * minutes. The offset is 10 * STAMPS + 10,000.
 */
const FIRST_TIME = 665350;
/** The time of the first wrap: 11 * STAMPS. */
const FIRST_REPEAT = 720885;
const EPOCH_MAX = 4095;

/** The current time in tenths of a second, offset by FIRST_TIME. */
export function tenths(): u32 {
  const phase = settings.randomPhase ? getU32(c, SEED) % RUNS : 0;
  return FIRST_TIME + phase + Math.floor(((now as f64) * RUNS) / period);
}
export function stampOf(time: u32): u32 {
  return (time % STAMPS) + 1;
}
/** Tenths of a second from a stamp to the stamp of now. The stamp 0 gives the greatest age. */
export function ageOf(nowStamp: u32, stamp: u32): u32 {
  if (stamp == 0) return STAMPS;
  return nowStamp >= stamp ? nowStamp - stamp : nowStamp + STAMPS - stamp;
}
/** True as long as later times have larger stamps. */
export function areStampsOrdered(time: u32): bool {
  return time < FIRST_REPEAT;
}

export function isReduced(): bool {
  return sizes.listedColumns != 0;
}
export function columnNode(column: u32): Node {
  return isReduced() ? world.columnNodes[column] : nodes[column];
}
/** The column about `node`, or null if a reduced table has none. */
export function columnOf(node: Node): u32 | null {
  if (!isReduced()) return node;
  // If the run lists its tracked nodes (TRACKED_AT), search for the column. Otherwise it can be computed.
  const column = getU32(c, TRACKED_AT) != 0 ? placeIn(world.columnNodes, sizes.columns, node) : spreadColumn(node);
  return column < sizes.columns ? column : null;
}
/** The index of a column's node among the tracked nodes, or null if it is not tracked. */
export function trackedOfColumn(column: u32): u32 | null {
  const subject = trackedIndex(c, settings.subjects, columnNode(column));
  return subject < settings.subjects ? subject : null;
}

/**
 * The node of a column in the evenly spaced sample. By default every `stride`-th id is tracked (measured), and each
 * such stride has `subjectColumns` columns: the tracked node's, then others at even distances.
 */
function spreadNode(column: u32): u32 {
  const perTracked = sizes.subjectColumns;
  return Math.floor(column / perTracked) * sizes.stride + Math.floor(((column % perTracked) * sizes.stride) / perTracked);
}
/** The inverse of spreadNode; at least `columns` for a node without a column. */
function spreadColumn(node: u32): u32 {
  const stride = sizes.stride;
  const perTracked = sizes.subjectColumns;
  const subject = Math.floor(node / stride);
  const offset = node - subject * stride;
  if (offset == 0) return subject * perTracked;
  if (perTracked == 1) return sizes.columns;
  // The first column of this stride whose node is at or after the offset.
  const index = Math.floor((offset * perTracked + stride - 1) / stride);
  // It is this node's column if it exists, and its node lies before the next offset.
  return index < perTracked && index * stride < (offset + 1) * perTracked ? subject * perTracked + index : sizes.columns;
}

/**
 * Chooses the nodes of a reduced table by merging the tracked nodes into an evenly spaced sample. The number of columns
 * is fixed, so for each tracked node outside the sample, one untracked node of the sample is dropped: the next by id,
 * or an earlier one if too few follow. All shards write the same result.
 */
export function listColumns(): void {
  if (!isReduced()) return;
  const subjects = settings.subjects;
  // The drops that are still to be made: at first, one for each tracked node outside the sample.
  let dropsLeft = 0;
  for (let i = 0; i < subjects; i++) if (spreadColumn(trackedNode(c, subjects, i)) >= sizes.columns) dropsLeft++;
  // The untracked nodes of the sample that the merge has not reached yet. Only these can be dropped.
  let untrackedLeft = sizes.columns - (subjects - dropsLeft);
  // The drops that are due now, because their tracked node already has its column.
  let dropsDue = 0;
  let subject = 0;
  let sampleIndex = 0;
  let column = 0;
  // Merge the two sorted lists. A list that is used up yields nodes.length.
  while (column < sizes.columns) {
    const nextTracked = subject < subjects ? trackedNode(c, subjects, subject) : nodes.length;
    const nextSampled = sampleIndex < sizes.columns ? spreadNode(sampleIndex) : nodes.length;
    // Take the smaller id. A node that is both sampled and tracked advances both lists, and simply gets its column.
    if (nextSampled <= nextTracked) sampleIndex++;
    if (nextTracked <= nextSampled) subject++;
    // Tracked, but not sampled: the node gets an extra column, which makes a drop due.
    if (nextTracked < nextSampled) dropsDue++;
    if (nextSampled < nextTracked) {
      // Sampled, but not tracked: drop the node if a drop is due, or if all remaining ones must go anyway.
      const isDropped = dropsLeft > 0 && (dropsDue > 0 || untrackedLeft == dropsLeft);
      untrackedLeft--;
      if (isDropped) {
        dropsLeft--;
        if (dropsDue > 0) dropsDue--;
        continue;
      }
    }
    world.columnNodes[column] = Math.min(nextTracked, nextSampled) as Node;
    column++;
  }
}

/** The column that records who owns a group's slots: its first member's. A group without one never fails over. */
export function slotsColumn(member: Node): u32 | null {
  return columnOf(mateOf(member, 0));
}
/** Whether `node` believes that `other` is a master with slots. */
export function isMaster(node: Node, other: Node): bool {
  const slots = slotsColumn(other);
  return memberOf(other) == (slots == null ? 0 : node.owners[slots].member);
}
export function configEpochOf(node: Node): u32 {
  const slots = slotsColumn(node);
  return slots == null ? 0 : node.owners[slots].epoch;
}
/** Records `member` as the owner of a group's slots, if its epoch is higher than the known owner's. */
export function adopt(owner: Owner, epoch: u32, member: u32): void {
  if (epoch <= owner.epoch || epoch > EPOCH_MAX) return;
  owner.epoch = epoch;
  owner.member = member;
  count.adoptions++;
}

/** PFAIL: the node's own verdict. */
export function suspect(node: Node, column: u32): void {
  node.pfails.add(column);
  if (trackedOfColumn(column) != null && isDownNow(c, columnNode(column)) == 0) count.falsePfails++;
}
/** FAIL: the cluster's verdict. */
export function markFail(node: Node, column: u32, time: u32): void {
  node.pfails.delete(column);
  node.fails.add(column);
  node.failTimes[column] = stampOf(time);
  const subject = trackedOfColumn(column);
  if (subject != null) convict(c, settings.subjects, node, subject);
}
export function clearFail(node: Node, column: u32): void {
  node.fails.delete(column);
  node.unannounced.delete(column);
  const subject = trackedOfColumn(column);
  if (subject != null) acquit(c, settings.subjects, subject);
}
