/**
 * Compares the entries of a message with the versions of a node, 32 tracked nodes at once. Each `find` function returns a set
 * in scratch memory, which is valid until the function is called again.
 */
import { earlierBits, knownBits, laterBits, otherBits, writeChosen } from "../../../../assembly/kernels/versions";
import { GENERATION_MASK, VERSION_MASK } from "../../shared/steps/arrivals";
import { Entries, Node, Subjects, popcount, scratch, sizes } from "../model";

/** A sentinel version: the endpoint was removed, and gossip about it is ignored for a while. */
export const REMOVED = 1;
/** Flag bits above an entry's version: DELTA delivers this version, REQUEST asks for newer ones. A digest has neither. */
export const DELTA = 0x40000000;
export const REQUEST = 0x20000000;
/** In place of a flag: matches every entry that has a version. */
export const ANY = VERSION_MASK;
/**
 * Tracked nodes per kernel call, one for each bit of a set's word. As kernel arguments, `node.heard[s]` and
 * `entries[s]` are the addresses of the block that starts at tracked node `s`.
 */
const BLOCK = 32;

function blockLength(first: u32): u32 {
  return Math.min(sizes.subjects - first, BLOCK);
}

/** Tracked nodes that the node has heard of and has not removed. */
export function findKnown(node: Node): Subjects {
  for (let s = 0; s < sizes.subjects; s += BLOCK) {
    scratch.known.words[s >>> 5] = knownBits(node.heard[s], REMOVED, blockLength(s));
  }
  return scratch.known;
}
/** Tracked nodes whose entry has the flag, and a newer version than the node. */
export function findNewer(node: Node, entries: Entries, flag: u32): Subjects {
  for (let s = 0; s < sizes.subjects; s += BLOCK) {
    scratch.newer.words[s >>> 5] = laterBits(node.heard[s], entries[s], flag, blockLength(s));
  }
  return scratch.newer;
}
/** Tracked nodes whose entry has the flag, and an older version than the node. */
export function findOlder(node: Node, entries: Entries, flag: u32): Subjects {
  for (let s = 0; s < sizes.subjects; s += BLOCK) {
    scratch.older.words[s >>> 5] = earlierBits(node.heard[s], entries[s], flag, blockLength(s));
  }
  return scratch.older;
}
/** Counts the tracked nodes of `among` whose entry has another generation than the node knows. */
export function countOtherGenerations(node: Node, entries: Entries, among: Subjects): u32 {
  let others = 0;
  for (let s = 0; s < sizes.subjects; s += BLOCK) {
    others += popcount(among.words[s >>> 5] & otherBits(node.heard[s], entries[s], GENERATION_MASK, blockLength(s)));
  }
  return others;
}

/** Writes the node's versions of the chosen tracked nodes, with the flag. All other entries become 0. */
export function writeEntries(entries: Entries, node: Node, chosen: Subjects, flag: u32): void {
  for (let s = 0; s < sizes.subjects; s += BLOCK) {
    // The kernel takes two pairs of a set and its flag. `0, 0` leaves the second pair empty.
    writeChosen(entries[s], node.heard[s], blockLength(s), chosen.words[s >>> 5], flag, 0, 0);
  }
}
/** Like `writeEntries`, but flags the `deltas` as DELTA and the `requests` as REQUEST. */
export function writeAck(entries: Entries, node: Node, deltas: Subjects, requests: Subjects): void {
  for (let s = 0; s < sizes.subjects; s += BLOCK) {
    writeChosen(entries[s], node.heard[s], blockLength(s), deltas.words[s >>> 5], DELTA, requests.words[s >>> 5], REQUEST);
  }
}
