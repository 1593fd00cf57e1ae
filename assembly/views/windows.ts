/**
 * Lets workers share a "window" of consecutive turns (turns.ts). A turn changes the rows of its node and of its peer,
 * so turns without a common row give the same result in any order. Each worker has its own context `c`.
 *
 *     planTurns       all workers    1→7   4→2   7→5   3→8
 *     separateTurns   one thread     done  4→2   7→6   3→8    row 7 occurs twice: runs 1→7, and plans 7 again
 *     runTurns        all workers          done  done  done
 *
 * A window has the three lists of a batch (rows.ts), with WINDOW_TURNS_MAX words each. `turns` points into the first.
 */
import { clearBit, getBit, getU32, setBit, setU32 } from "../memory";
import { copyIds, slotOf } from "../kernels/view-rows";
import { HYPARVIEW, NO_PEER, SCRATCH_AT, WINDOW_TURNS_MAX } from "./context";
import { lacksActivePeer, mayChangeLinks } from "./hyparview";
import { shuffleOrder } from "./order";
import { BATCH_CHOICES, BATCH_PEERS, fetchRows } from "./rows";
import { choosePeer, planBatch, runBatch } from "./turns";

/** Byte offsets of a window's second and third list. */
const PEERS: u32 = WINDOW_TURNS_MAX << 2;
const CHOICES: u32 = WINDOW_TURNS_MAX << 3;
/** Added to the choice of a HyParView node that will try a repair. */
const REPAIRS: u32 = 0x100;

/** Plans up to BATCH turns from position `first` of this round's order on. It changes no row. */
export function planTurns(c: u32, rule: u32, turns: u32, count: u32, first: u32): void {
  const batch = getU32(c, SCRATCH_AT);
  shuffleOrder(c);
  planBatch(c, rule, first, count);
  copyIds(turns, batch, count);
  copyIds(turns + PEERS, batch + BATCH_PEERS, count);
  copyIds(turns + CHOICES, batch + BATCH_CHOICES, count);
  if (rule != HYPARVIEW) return;
  for (let k: u32 = 0; k < count; k++) {
    if (lacksActivePeer(c, getU32(turns, k))) setU32(turns + CHOICES, k, getU32(turns + CHOICES, k) | REPAIRS);
  }
}

/**
 * Runs each turn that has a row in common with a later one, and replaces its node and peer by NO_PEER.
 * @param claims a bit per node, set if an earlier turn has its row. All are 0 before and after the call
 * @returns the number of turns for runTurns. A repair in HyParView can change any walk, so it ends the window early
 */
export function separateTurns(c: u32, rule: u32, turns: u32, count: u32, claims: u32): u32 {
  let end = claimRows(turns, 0, count, claims);
  while (end < count) {
    const node = getU32(turns, end);
    freeRow(c, rule, turns, end, claims, node);
    if (rule != HYPARVIEW) choosePeer(c, rule, turns + (end << 2), WINDOW_TURNS_MAX);
    else if (mayChangeLinks(c, node)) break;
    setU32(turns + CHOICES, end, getU32(turns + CHOICES, end) & (REPAIRS - 1));
    const peer = getU32(turns + PEERS, end);
    freeRow(c, rule, turns, end, claims, peer);
    setBit(claims, node);
    setBit(claims, peer);
    end = claimRows(turns, end + 1, count, claims);
  }
  for (let k: u32 = 0; k < end; k++) {
    const isWaiting = getU32(turns, k) != NO_PEER;
    if (isWaiting) setU32(claims, getU32(turns, k) >>> 5, 0);
    setU32(claims, getU32(turns + (isWaiting ? PEERS : CHOICES), k) >>> 5, 0);
  }
  return end;
}

/** Claims the rows of the turns from `first` on. Returns the first that finds one claimed or repairs, or else `end`. */
function claimRows(turns: u32, first: u32, end: u32, claims: u32): u32 {
  for (let k = first; k < end; k++) {
    const node = getU32(turns, k);
    const peer = getU32(turns + PEERS, k);
    if ((getBit(claims, node) | getBit(claims, peer) | (getU32(turns + CHOICES, k) & REPAIRS)) != 0) return k;
    setBit(claims, node);
    setBit(claims, peer);
  }
  return end;
}

/** Runs the waiting turn before `end` that has the row of `id`. There is at most one. */
function freeRow(c: u32, rule: u32, turns: u32, end: u32, claims: u32, id: u32): void {
  if (getBit(claims, id) == 0) return;
  const searched = (end + 3) & ~3; // slotOf takes whole vectors.
  let k = slotOf(turns + PEERS, searched, id);
  if (k >= end) k = slotOf(turns, searched, id);
  if (k >= end) return;
  runTurns(c, rule, turns + (k << 2), 1);
  clearBit(claims, getU32(turns, k));
  // The peer's own turn may follow, and must be planned again. So its claim stays, and its id is kept to clear that.
  setU32(turns + CHOICES, k, getU32(turns + PEERS, k));
  setU32(turns, k, NO_PEER);
  setU32(turns + PEERS, k, NO_PEER);
}

/** Runs those of up to BATCH turns that are still waiting. */
export function runTurns(c: u32, rule: u32, turns: u32, count: u32): void {
  const batch = getU32(c, SCRATCH_AT);
  let waiting: u32 = 0;
  for (let k: u32 = 0; k < count; k++) {
    if (getU32(turns, k) == NO_PEER) continue;
    setU32(batch, waiting, getU32(turns, k));
    setU32(batch + BATCH_PEERS, waiting, getU32(turns + PEERS, k));
    setU32(batch + BATCH_CHOICES, waiting, getU32(turns + CHOICES, k));
    waiting++;
  }
  fetchRows(c, batch, waiting);
  runBatch(c, rule, waiting);
}
