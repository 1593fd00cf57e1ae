/** Sends the answer to a comparison of trees that differ: the hashes that found the leaves, and the keys of those leaves. */
import { latencyOf } from "../../../../assembly/runtime/network/delay";
import { NO_EDGE } from "../../../../assembly/internal";
import { Kind, Node, Versions, c, settings, sizes } from "../model";

export const HASH_BYTES: u32 = 8;
/**
 * An answer's size grows with the number of hashes compared. Two of them are already paid for: the root came with the
 * request, and the fixed size of a `hashes` message includes one more.
 */
const PREPAID_HASHES: u32 = 2;

/**
 * Sends a `hashes` message, which only accounts for the traffic of the comparison.
 * @returns the ticks by which the answer is delayed: a round trip for each level of the tree below the root. On a round
 * clock there is no delay, because the comparison fits into the round.
 */
export function sendHashes(answerer: Node, asker: Node, hashes: u32): u32 {
  const after: u32 = sizes.hasRounds == 1 ? 0 : 2 * sizes.levels * latencyOf(c, answerer, asker, Kind.hashes, NO_EDGE);
  answerer.send.hashes(asker, { bytes: (hashes - PREPAID_HASHES) * HASH_BYTES + sizes.levelBytes, after });
  return after;
}

/** Sends a repair for each key of a leaf that was ever updated. */
export function sendLeaf(answerer: Node, asker: Node, versions: Versions, leaf: u32, after: u32): void {
  const firstKey = leaf * sizes.keysPerLeaf;
  const endKey = Math.min(firstKey + sizes.keysPerLeaf, settings.keys);
  for (let key = firstKey; key < endKey; key++) {
    // Update u writes version u + 1. Version 0 is the initial content.
    if (versions[key] != 0) answerer.send.repair(asker, { update: versions[key] - 1 }, { after });
  }
}
