/**
 * Preserves message order when a node has more busy connections than its table holds. On evicting a connection, the
 * node records when its last message arrives, and later messages to that peer wait until then. In a large network peers
 * share cells, as in a count-min sketch. A full table can therefore delay a message, but never reorder it.
 * `c` is the address of the worker's context (layout/context.ts).
 */
import { getU32, mul32, mulHigh, setU32 } from "../../memory";
import { BUSY_CLOSED, FORGOTTEN_AT, FORGOTTEN_WORDS, HAS_TAILS, NODES } from "../layout/context";
import { FORGOTTEN_CELLS, FORGOTTEN_UNTIL } from "../layout/network";
import { clearShort } from "../numbers/short-copies";
import { mixed } from "../numbers/short-random";

/** Records that a full table evicted the connection to `peer`, whose last message arrives at `last`. */
export function noteForgotten(c: u32, node: u32, peer: u32, last: u32): void {
  setU32(c, BUSY_CLOSED, getU32(c, BUSY_CLOSED) + 1);
  const row = rowOf(c, node);
  // HAS_TAILS is 0 or 1. With tails, add a tick: a message that waits at its receiver comes after that tick's arrivals.
  const until = last + getU32(c, HAS_TAILS);
  raise(row, FORGOTTEN_UNTIL, until);
  raise(row, cellOf(c, node, peer, 0), until);
  raise(row, cellOf(c, node, peer, 1), until);
}

/** @returns `tick`, or the later one before which no message to this peer may arrive @inline */
export function behindForgotten(c: u32, node: u32, peer: u32, tick: u32): u32 {
  // A node always runs on the same worker, so if this worker has evicted no busy connection, neither has the node.
  return getU32(c, BUSY_CLOSED) == 0 ? tick : behindCells(c, node, peer, tick);
}
/** Each of the peer's two cells is an upper bound, so the lower one is used. */
function behindCells(c: u32, node: u32, peer: u32, tick: u32): u32 {
  const row = rowOf(c, node);
  if (getU32(row, FORGOTTEN_UNTIL) <= tick) return tick;
  const one = getU32(row, cellOf(c, node, peer, 0));
  const other = getU32(row, cellOf(c, node, peer, 1));
  const until = one < other ? one : other;
  return until > tick ? until : tick;
}

export function clearForgotten(c: u32, node: u32): void {
  if (getU32(c, FORGOTTEN_AT) != 0) clearShort(rowOf(c, node), getU32(c, FORGOTTEN_WORDS) << 2);
}

function rowOf(c: u32, node: u32): u32 {
  return getU32(c, FORGOTTEN_AT) + mul32(node, getU32(c, FORGOTTEN_WORDS) << 2);
}
/** Word index of a peer's cell for hash function 0 or 1. A row with a cell per node needs no hash. */
function cellOf(c: u32, node: u32, peer: u32, hash: u32): u32 {
  const cells = getU32(c, FORGOTTEN_WORDS) - FORGOTTEN_CELLS;
  return FORGOTTEN_CELLS + (cells == getU32(c, NODES) ? peer : mulHigh(mixed(hash, 0, node, peer) >>> 0, cells));
}
function raise(row: u32, word: u32, tick: u32): void {
  if (tick > getU32(row, word)) setU32(row, word, tick);
}
