/**
 * Set reconciliation with Merkle trees. Side `a` sends hashes level by level until the differing leaves are found. Side
 * `b` then sends its ids in those leaves, without an extra round trip.
 */
import type { MerkleFanout } from "../merkle/shape.js";
import { MerkleTree } from "../merkle/merkle-tree.js";
import { differenceOf, type Difference, type IdSet } from "./id-set.js";
import { MessageWriter } from "./message.js";
import { NO_DIFFERENCE, type Sides } from "./sides.js";

export interface MerkleSettings {
  /** If undefined, a power of two is chosen that gives side `a` four to eight ids per leaf. */
  readonly leaves: number | undefined;
  readonly fanout: MerkleFanout;
  readonly levelsPerMessage: number;
}

const IDS_PER_LEAF = 8;
/** Bytes for the tree's depth and fanout in the first message. */
const FORM_BYTES = 2;

export function merkleExchange(sides: Sides, settings: MerkleSettings): Difference {
  const { a, b, exchange } = sides;
  const leaves = settings.leaves ?? leavesFor(a.ids.length);
  const treeA = treeOf(sides, a, leaves, settings);
  const treeB = treeOf(sides, b, leaves, settings);
  const diff = treeA.diff(treeB, { levelsPerMessage: settings.levelsPerMessage });
  // The descent's messages are not built: `diff` computes their cost, which is added to the totals.
  exchange.add({ ...diff, bytes: diff.bytes + FORM_BYTES });
  const differing = new Set(diff.leaves);
  let found = NO_DIFFERENCE;
  if (differing.size > 0) {
    const sentIds = idsIn(treeB, b.ids, differing);
    const received = exchange.send(
      "b",
      new MessageWriter().varint(sentIds.length).words64(sentIds),
    );
    found = differenceOf(idsIn(treeA, a.ids, differing), received.words64(received.varint()));
  }
  treeA.dispose();
  treeB.dispose();
  return found;
}

function leavesFor(ids: number): number {
  return 2 ** Math.max(1, Math.ceil(Math.log2(Math.max(1, ids / IDS_PER_LEAF))));
}

/** A tree whose keys are the ids, all of one version. */
function treeOf(
  { space }: Sides,
  { ids }: IdSet,
  leaves: number,
  { fanout }: MerkleSettings,
): MerkleTree {
  const tree = new MerkleTree({ leaves, fanout, backend: space.backend });
  tree.build(ids, new BigUint64Array(ids.length));
  return tree;
}

function idsIn(tree: MerkleTree, ids: BigUint64Array, leaves: ReadonlySet<number>): BigUint64Array {
  return ids.filter((id) => leaves.has(tree.leafOf(id)));
}
