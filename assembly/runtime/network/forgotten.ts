/**
 * Preserves message order when a node's full connection table evicts a connection that has messages under way. The node
 * records the tick at which the last of them arrives, and later messages to that peer wait until then. A full table can
 * therefore delay a message, but never reorder it. In names, "forgotten" and "closed" both mean evicted.
 *
 * Each node has a row of "cells" that hold these ticks, preceded by their maximum (FORGOTTEN_UNTIL). In a large network
 * each peer hashes to two cells that it shares with other peers, as in a count-min sketch.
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
  // HAS_TAILS is 1 if messages end in a "tail", extra words that let the receiver hold them back; otherwise it is 0.
  // A held message is delivered after the other arrivals of its tick, so later messages must wait one more tick.
  const until = last + getU32(c, HAS_TAILS);
  raise(row, FORGOTTEN_UNTIL, until);
  raise(row, cellOf(c, node, peer, 0), until);
  raise(row, cellOf(c, node, peer, 1), until);
}

/** Postpones the arrival `tick`, if needed, to stay behind the messages of an evicted connection to `peer`. @inline */
export function behindForgotten(c: u32, node: u32, peer: u32, tick: u32): u32 {
  // BUSY_CLOSED is 0 only if no node of this worker has recorded an eviction. A node never changes its worker.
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
