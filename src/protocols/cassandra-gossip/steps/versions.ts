/**
 * Compares the versions in a gossip message with those that a node knows, and writes such messages.
 *
 * Versions are stored only for a sample of `sizes.subjects` nodes, the "tracked nodes". For the one with index `s`,
 * `node.heard[s]` is the address of the version that the node knows, and `entries[s]` that of the message's version and
 * flag. A version consists of a generation, which grows with each restart, and a heartbeat count. 0 means unknown.
 *
 * `Subjects` is a bit set of tracked nodes. Each `find` function returns its own set in scratch memory, which is valid
 * until that function is called again.
 */
import { earlierBits, knownBits, laterBits, otherBits, writeChosen } from "../../../../assembly/kernels/versions";
import { GENERATION_MASK, VERSION_MASK } from "../../shared/steps/arrivals";
import { Entries, Node, Subjects, popcount, scratch, sizes } from "../model";

/** A sentinel version: the tracked node was removed, and gossip about it is ignored for a while. */
export const REMOVED = 1;
/** Flag bits above an entry's version: DELTA delivers this version, REQUEST asks for newer ones. A digest has neither. */
export const DELTA = 0x40000000;
export const REQUEST = 0x20000000;
/** Flags are tested as bit masks. This mask has all version bits, so it matches every entry that has a version. */
export const ANY = VERSION_MASK;
/**
 * The imported SIMD kernels handle a block of up to 32 tracked nodes per call, which is one word of a bit set.
 * For the block that starts at `s`, they read on from `node.heard[s]` and `entries[s]`, and their bits belong in
 * `words[s >>> BLOCK_SHIFT]`.
 */
const BLOCK = 32;
const BLOCK_SHIFT = 5;

/** The last block may be shorter. */
function blockLength(first: u32): u32 {
  return Math.min(sizes.subjects - first, BLOCK);
}

/** Tracked nodes that the node has heard of and has not removed. */
export function findKnown(node: Node): Subjects {
  for (let s = 0; s < sizes.subjects; s += BLOCK) {
    scratch.known.words[s >>> BLOCK_SHIFT] = knownBits(node.heard[s], REMOVED, blockLength(s));
  }
  return scratch.known;
}
/** Tracked nodes whose entry has the flag, and a newer version than the node. */
export function findNewer(node: Node, entries: Entries, flag: u32): Subjects {
  for (let s = 0; s < sizes.subjects; s += BLOCK) {
    scratch.newer.words[s >>> BLOCK_SHIFT] = laterBits(node.heard[s], entries[s], flag, blockLength(s));
  }
  return scratch.newer;
}
/** Tracked nodes whose entry has the flag, and an older version than the node. */
export function findOlder(node: Node, entries: Entries, flag: u32): Subjects {
  for (let s = 0; s < sizes.subjects; s += BLOCK) {
    scratch.older.words[s >>> BLOCK_SHIFT] = earlierBits(node.heard[s], entries[s], flag, blockLength(s));
  }
  return scratch.older;
}
/** Counts the tracked nodes of `among` whose entry has another generation than the node knows. */
export function countOtherGenerations(node: Node, entries: Entries, among: Subjects): u32 {
  let others = 0;
  for (let s = 0; s < sizes.subjects; s += BLOCK) {
    const amongBits = among.words[s >>> BLOCK_SHIFT];
    const otherGenerationBits = otherBits(node.heard[s], entries[s], GENERATION_MASK, blockLength(s));
    others += popcount(amongBits & otherGenerationBits);
  }
  return others;
}

/** Writes the node's versions of the chosen tracked nodes, with the flag. All other entries become 0. */
export function writeEntries(entries: Entries, node: Node, chosen: Subjects, flag: u32): void {
  for (let s = 0; s < sizes.subjects; s += BLOCK) {
    // The kernel takes two pairs of a set and its flag. `0, 0` leaves the second pair empty.
    writeChosen(entries[s], node.heard[s], blockLength(s), chosen.words[s >>> BLOCK_SHIFT], flag, 0, 0);
  }
}
/** Like `writeEntries`, but flags the `deltas` as DELTA and the `requests` as REQUEST. */
export function writeAck(entries: Entries, node: Node, deltas: Subjects, requests: Subjects): void {
  for (let s = 0; s < sizes.subjects; s += BLOCK) {
    const word = s >>> BLOCK_SHIFT;
    writeChosen(entries[s], node.heard[s], blockLength(s), deltas.words[word], DELTA, requests.words[word], REQUEST);
  }
}
