/**
 * Computes the network cost of comparing two Merkle trees. One side sends hashes, and the other replies with one bit
 * per hash to mark mismatches. The next message holds the hashes below the mismatched nodes, in order, so no indexes
 * are sent.
 */
import type { MerkleShape } from "./shape.js";

/** Header bytes per message: 20 for IPv4 (RFC 791) and 8 for UDP (RFC 768). */
export const MESSAGE_HEADER_BYTES = 28;

export interface ExchangeCost {
  /** Hashes sent to be compared. */
  readonly hashesCompared: number;
  /** Requests and answers. */
  readonly messages: number;
  /** Headers, hashes and answer bits. */
  readonly bytes: number;
  readonly roundTrips: number;
}

/**
 * The cost when each message covers `levelsPerMessage` levels. Only the deepest level's hashes are sent, because they
 * determine the levels above. A value of 1 is the classic descent from the root; the tree's height sends all leaves in
 * one message.
 * @param differing differing nodes per level, root first
 */
export function exchangeCost(
  { levels }: MerkleShape,
  differing: readonly number[],
  levelsPerMessage: number,
  hashBytes: number,
): ExchangeCost {
  const cost = { hashesCompared: 0, messages: 0, bytes: 0, roundTrips: 0 };
  // The "parents" are the deepest level of the previous round trip. The first round trip covers the whole tree, as if
  // it were below a single differing parent.
  let differingParents = 1;
  let parentLevelNodes = 1;
  for (let first = 0; first < levels.length && differingParents > 0; first += levelsPerMessage) {
    const deepest = Math.min(first + levelsPerMessage, levels.length) - 1;
    const { nodes } = levels[deepest]!;
    const descendantsPerParent = nodes / parentLevelNodes;
    const hashes = differingParents * descendantsPerParent;
    cost.hashesCompared += hashes;
    cost.messages += 2;
    cost.bytes += 2 * MESSAGE_HEADER_BYTES + hashes * hashBytes + Math.ceil(hashes / 8);
    cost.roundTrips += 1;
    differingParents = differing[deepest]!;
    parentLevelNodes = nodes;
  }
  return cost;
}

/** A run of adjacent leaves, both ends included. */
export interface LeafRange {
  readonly first: number;
  readonly last: number;
}

/** Merges consecutive leaf indexes into ranges. The input must be sorted. */
export function mergeLeaves(leaves: Uint32Array): LeafRange[] {
  const ranges: LeafRange[] = [];
  let start = 0;
  for (let i = 1; i <= leaves.length; i++) {
    if (i < leaves.length && leaves[i] === leaves[i - 1]! + 1) continue;
    ranges.push({ first: leaves[start]!, last: leaves[i - 1]! });
    start = i;
  }
  return ranges;
}
