/**
 * Set reconciliation with Merkle trees. Side `a` sends hashes level by level until the differing leaves are found. Side
 * `b` then sends its ids in those leaves, without an extra round trip.
 */
import type { MerkleFanout } from "../merkle/shape.js";
import { MerkleTree } from "../merkle/merkle-tree.js";
import { differenceOf, type Difference, type IdSet } from "./id-set.js";
import { MessageWriter } from "../message.js";
import { NO_DIFFERENCE, type Sides } from "./sides.js";

export interface MerkleSettings {
  /** If undefined, a power of two is chosen that gives side `a` four to eight ids per leaf. */
  readonly leaves: number | undefined;
  readonly fanout: MerkleFanout;
  readonly levelsPerMessage: number;
}

const IDS_PER_LEAF = 8;
/** The first message also carries the tree's shape: its depth and fanout. */
const SHAPE_BYTES = 2;

export function merkleExchange(sides: Sides, settings: MerkleSettings): Difference {
  const { a, b, exchange } = sides;
  const leafCount = settings.leaves ?? leafCountFor(a.ids.length);
  const treeA = treeOf(sides, a, leafCount, settings);
  const treeB = treeOf(sides, b, leafCount, settings);
  const diff = treeA.diff(treeB, { levelsPerMessage: settings.levelsPerMessage });
  // `diff` compares the trees directly, and computes what sending the hashes would cost. Count that as traffic.
  exchange.add({ ...diff, bytes: diff.bytes + SHAPE_BYTES });
  const differingLeaves = new Set(diff.leaves);
  let found = NO_DIFFERENCE;
  if (differingLeaves.size > 0) {
    const sentIds = idsIn(treeB, b.ids, differingLeaves);
    const received = exchange.send(
      "b",
      new MessageWriter().varint(sentIds.length).words64(sentIds),
    );
    const ownIds = idsIn(treeA, a.ids, differingLeaves);
    const receivedCount = received.varint();
    found = differenceOf(ownIds, received.words64(receivedCount));
  }
  treeA.dispose();
  treeB.dispose();
  return found;
}

/** The smallest power of two, at least 2, for which the average leaf holds at most IDS_PER_LEAF ids. */
function leafCountFor(idCount: number): number {
  const leavesNeeded = Math.max(1, idCount / IDS_PER_LEAF);
  return 2 ** Math.max(1, Math.ceil(Math.log2(leavesNeeded)));
}

/** Builds the tree of a set. A MerkleTree stores a version for each key, so every id becomes a key with version 0. */
function treeOf(
  { space }: Sides,
  { ids }: IdSet,
  leafCount: number,
  { fanout }: MerkleSettings,
): MerkleTree {
  const tree = new MerkleTree({ leaves: leafCount, fanout, backend: space.backend });
  tree.build(ids, new BigUint64Array(ids.length));
  return tree;
}

function idsIn(tree: MerkleTree, ids: BigUint64Array, leaves: ReadonlySet<number>): BigUint64Array {
  return ids.filter((id) => leaves.has(tree.leafOf(id)));
}
