/**
 * Computes the levels of a Merkle tree, and writes the descriptor ("form") that the kernels read. The leaf count is a
 * power of two. If the fanout is 16 and the leaf count is not a power of 16, the root has only 2, 4 or 8 children.
 */
import { checkNumber } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import {
  FORM_FANOUT_BITS,
  FORM_LEAF_BITS,
  FORM_TREES,
  FORM_WIDTH_HIGH,
  FORM_WIDTH_LOW,
} from "../../kernels/merkle.js";

/** 2^25 hashes of 8 bytes take 256 MiB: several such trees fit into 4 GiB. */
export const LEAVES_MAX = 2 ** 24;
/** Height of the largest tree at fanout 2. */
export const LEVELS_MAX = 25;
/** Up to this limit, keys and their quotients are exact as doubles. */
export const KEY_RANGE_MAX = 2 ** 53;

/** The `range` and `width` of a KeyPlacement that has no key range. */
const PLACED_BY_HASH = 0;

export type MerkleFanout = 2 | 16;

/** A level's node count, and the number of children per node (0 for leaves). */
export interface MerkleLevel {
  readonly nodes: number;
  readonly fanout: number;
}

export interface MerkleShape {
  readonly leaves: number;
  readonly fanout: MerkleFanout;
  /** Nodes of all levels. */
  readonly nodes: number;
  /** Root first, leaves last. */
  readonly levels: readonly MerkleLevel[];
}

/**
 * @param leaves a power of two from 2 to `leavesMax`
 * @throws InputError naming `leaves` or `fanout`
 */
export function merkleShape(leaves: number, fanout: number, leavesMax = LEAVES_MAX): MerkleShape {
  const count = checkNumber("leaves", leaves, { min: 2, max: leavesMax, integer: true });
  if (!Number.isInteger(Math.log2(count))) {
    throw new InputError(`leaves must be a power of two from 2 to ${leavesMax}, got ${count}`);
  }
  if (fanout !== 2 && fanout !== 16) {
    throw new InputError(`fanout must be 2 or 16, got ${String(fanout)}`);
  }
  const levels: MerkleLevel[] = [{ nodes: count, fanout: 0 }];
  for (let nodes = count; nodes > 1;) {
    const children = Math.min(fanout, nodes);
    nodes /= children;
    levels.unshift({ nodes, fanout: children });
  }
  const totalNodes = levels.reduce((sum, level) => sum + level.nodes, 0);
  return { leaves: count, fanout, nodes: totalNodes, levels };
}

/**
 * How keys map to leaves. Without a range, a key's position is its XXH64, so leaves fill evenly. With a range, the
 * position is the key itself, 0 .. range - 1, and each leaf covers `width` consecutive keys.
 */
export interface KeyPlacement {
  /** 0 when keys are placed by hash. */
  readonly range: number;
  /** Keys per leaf, or 0 when they are placed by hash. It is rounded up, so the last leaves may stay empty. */
  readonly width: number;
}

/** @throws InputError unless `range` is undefined or a whole number from `leaves` to 2^53 */
export function keyPlacement(range: number | undefined, leaves: number): KeyPlacement {
  if (range === undefined) return { range: PLACED_BY_HASH, width: PLACED_BY_HASH };
  checkNumber("keyRange", range, { min: leaves, max: KEY_RANGE_MAX, integer: true });
  return { range, width: Math.ceil(range / leaves) };
}

/** The half-open range that a leaf covers: keys, or key hashes if keys are placed by hash. */
export function leafPositions(
  leaf: number,
  { leaves }: MerkleShape,
  { range, width }: KeyPlacement,
): { from: bigint; to: bigint } {
  const isPlacedByHash = range === PLACED_BY_HASH;
  const positionsPerLeaf = isPlacedByHash ? 2n ** 64n / BigInt(leaves) : BigInt(width);
  const end = isPlacedByHash ? 2n ** 64n : BigInt(range);
  const from = positionsPerLeaf * BigInt(leaf);
  const to = from + positionsPerLeaf;
  // `width` is rounded up, so the last leaves can reach past the end.
  return { from: from < end ? from : end, to: to < end ? to : end };
}

/**
 * Writes the form to the byte address `formAt` of the memory `words`. The FORM_ constants are its word offsets.
 * @param trees for a forest: the trees that each level has room for
 */
export function writeForm(
  words: Uint32Array,
  formAt: number,
  shape: MerkleShape,
  { width }: KeyPlacement,
  trees = 1,
): void {
  const form = formAt >>> 2;
  words[form + FORM_LEAF_BITS] = Math.log2(shape.leaves);
  words[form + FORM_FANOUT_BITS] = Math.log2(shape.fanout);
  words[form + FORM_WIDTH_LOW] = width % 2 ** 32;
  words[form + FORM_WIDTH_HIGH] = Math.floor(width / 2 ** 32);
  words[form + FORM_TREES] = trees;
}
