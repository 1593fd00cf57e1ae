/**
 * A Redis Cluster node's view of the cluster: a table with one entry, or "column", per node.
 *
 * A large cluster uses a "reduced" table, with columns for only a sample of the nodes. That sample always includes the
 * "tracked" nodes, on which failure detection is measured. `settings.subjects` is their number.
 * `c` is the address of the engine's context.
 */
import {
  SEED, TRACKED_AT, acquit, convict, getU32, isUpAnywhere, placeIn, trackedNode, trackedIndex,
} from "../../../../assembly/internal";
import { Cap, Node, Owner, c, count, countOverflow, nodes, now, period, settings, sizes, world } from "../model";
import { mateOf, memberOf } from "./seats";

// --- Time. It is counted in tenths of a second, and stored in a table as a 16-bit "stamp".

/** Redis's periodic task runs this often in a period, which is a second. One run is thus one unit of time. */
export const RUNS = 10;
/** Stamps repeat after this many tenths of a second. The stamp 0 means never. */
const STAMPS = 65535;
/**
 * The time at which a trial starts: 10 * STAMPS + 10,000. It is a whole second, and leaves 10,000 smaller stamps for
 * the pongs from before the trial.
 */
const FIRST_TIME = 665350;
/** The time at which the stamps first wrap around, about 90 minutes into a trial: 11 * STAMPS. */
const FIRST_REPEAT = 720885;
/** A table stores an epoch in 12 bits. */
const EPOCH_MAX = 4095;

/** The current time in tenths of a second, offset by FIRST_TIME. */
export function tenths(): u32 {
  // With `randomPhase`, the seed shifts where the seconds begin. `now` and `period` are in ticks.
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

// --- Columns

/** Only a reduced table needs the list `world.columnNodes`, whose length is `sizes.listedColumns`. */
export function isReduced(): bool {
  return sizes.listedColumns != 0;
}
export function columnNode(column: u32): Node {
  return isReduced() ? world.columnNodes[column] : nodes[column];
}
/** The column about `node`, or null if a reduced table has none. */
export function columnOf(node: Node): u32 | null {
  if (!isReduced()) return node;
  // If the scenario chooses its own tracked nodes, the column needs a binary search. Otherwise it can be computed.
  const hasCustomTracked = getU32(c, TRACKED_AT) != 0;
  const column = hasCustomTracked ? placeIn(world.columnNodes, sizes.columns, node) : defaultColumnOf(node);
  return column < sizes.columns ? column : null;
}
/** The index of a column's node among the tracked nodes, or null if it is not tracked. */
export function trackedOfColumn(column: u32): u32 | null {
  const tracked = trackedIndex(c, settings.subjects, columnNode(column));
  return tracked < settings.subjects ? tracked : null;
}

/**
 * The node of a column in the default sample. The ids are cut into blocks of `sizes.stride`, each of which begins with
 * a tracked node. A block has `sizes.subjectColumns` evenly spaced columns. With 3 columns per block of 10:
 *
 *     column   0  1  2 |  3   4   5
 *     node     0  3  6 | 10  13  16
 */
function defaultNodeOf(column: u32): u32 {
  const perBlock = sizes.subjectColumns;
  const block = Math.floor(column / perBlock);
  const offset = Math.floor(((column % perBlock) * sizes.stride) / perBlock);
  return block * sizes.stride + offset;
}
/** The inverse of `defaultNodeOf`. For a node without a column, the result is `sizes.columns` or more. */
function defaultColumnOf(node: u32): u32 {
  const stride = sizes.stride;
  const perBlock = sizes.subjectColumns;
  const block = Math.floor(node / stride);
  const offset = node - block * stride;
  if (offset == 0) return block * perBlock;
  if (perBlock == 1) return sizes.columns;
  // The block's first column at or after this node has the index ceil(offset * perBlock / stride).
  const index = Math.floor((offset * perBlock + stride - 1) / stride);
  // That column's node has the offset floor(index * stride / perBlock). It is this node if that is below offset + 1.
  const hasColumn = index < perBlock && index * stride < (offset + 1) * perBlock;
  return hasColumn ? block * perBlock + index : sizes.columns;
}

/**
 * Chooses the nodes of a reduced table by merging the tracked nodes into the default sample. The number of columns is
 * fixed, so for each tracked node outside the sample, one untracked node of the sample is dropped: the next by id, or
 * an earlier one if too few follow. All shards write the same result.
 *
 *     sample    0  3     6  10  13  16
 *     tracked   0     4     10
 *     result    0  3  4     10  13  16
 */
export function listColumns(): void {
  if (!isReduced()) return;
  const subjects = settings.subjects;
  // The drops that are still to be made: at first, one for each tracked node outside the sample.
  let dropsLeft = 0;
  for (let i = 0; i < subjects; i++) if (defaultColumnOf(trackedNode(c, subjects, i)) >= sizes.columns) dropsLeft++;
  // The untracked nodes of the sample that the merge has not reached yet. Only these can be dropped.
  let untrackedLeft = sizes.columns - (subjects - dropsLeft);
  // The drops that are due now, because their tracked node already has its column.
  let dropsDue = 0;
  let trackedDone = 0;
  let sampledDone = 0;
  let column = 0;
  // Merge the two sorted lists. A list that is used up yields nodes.length.
  while (column < sizes.columns) {
    const nextTracked = trackedDone < subjects ? trackedNode(c, subjects, trackedDone) : nodes.length;
    const nextSampled = sampledDone < sizes.columns ? defaultNodeOf(sampledDone) : nodes.length;
    // Take the smaller id. A node that is both sampled and tracked advances both lists, and simply gets its column.
    if (nextSampled <= nextTracked) sampledDone++;
    if (nextTracked <= nextSampled) trackedDone++;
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

// --- Masters
//
// A master and its replicas form a group, whose members are numbered from 0, the initial master. A node's belief about
// a group is an `Owner`: the `member` that owns the group's hash slots, and the `epoch` in which it was elected.
// `memberOf(node)` is a node's number in its group, and `mateOf(node, k)` is member k of that group.

/**
 * The column with the `Owner` of the node's group: that of member 0. If a reduced table has no such column, the result
 * is null, and the group never fails over.
 */
export function slotsColumn(node: Node): u32 | null {
  return columnOf(mateOf(node, 0));
}
/** Whether `node` believes that `other` is a master with slots. */
export function isMaster(node: Node, other: Node): bool {
  const ownerColumn = slotsColumn(other);
  return memberOf(other) == (ownerColumn == null ? 0 : node.owners[ownerColumn].member);
}
/** The epoch in which the master of the node's own group was elected, as far as the node knows. */
export function configEpochOf(node: Node): u32 {
  const ownerColumn = slotsColumn(node);
  return ownerColumn == null ? 0 : node.owners[ownerColumn].epoch;
}
/** Records `member` as the owner of a group's slots, if its epoch is higher than the known owner's. */
export function adopt(owner: Owner, epoch: u32, member: u32): void {
  if (epoch > EPOCH_MAX) countOverflow(Cap.epochs);
  if (epoch <= owner.epoch || epoch > EPOCH_MAX) return;
  owner.epoch = epoch;
  owner.member = member;
  count.adoptions++;
}

// --- Failure flags. For the measures, `convict` and `acquit` tell the engine when a tracked node's FAIL flag changes.

/** Flags a peer as PFAIL: this node suspects it. */
export function suspect(node: Node, column: u32): void {
  node.pfails.add(column);
  if (trackedOfColumn(column) != null && isUpAnywhere(c, columnNode(column)) == 1) count.falsePfails++;
}
/** Flags a peer as FAIL: a majority of masters has confirmed the suspicion. */
export function markFail(node: Node, column: u32, time: u32): void {
  node.pfails.delete(column);
  node.fails.add(column);
  node.failTimes[column] = stampOf(time);
  const tracked = trackedOfColumn(column);
  if (tracked != null) convict(c, settings.subjects, node, tracked);
}
/** Removes the FAIL flag, and takes the peer out of the queue of FAILs that the node is yet to broadcast. */
export function clearFail(node: Node, column: u32): void {
  node.fails.delete(column);
  node.unannounced.delete(column);
  const tracked = trackedOfColumn(column);
  if (tracked != null) acquit(c, settings.subjects, tracked);
}
