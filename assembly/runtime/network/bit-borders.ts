/**
 * Applies partitions and counts cross-zone traffic in bitmap-based rumor rounds (bit-calls.ts), for 32 callers at once.
 * Bit i of a mask belongs to the caller `node + i`, whose peer is word i at `calls`.
 * `c` is the address of the worker's context (layout/context.ts).
 */
import { addF64, getU32, popcount, toF64 } from "../../memory";
import { lossMask } from "../../kernels/rumor-words";
import { BLOCK_END, BLOCK_FIRST, BLOCK_PASSES, CONTROL_BYTES, COPY_BYTES, FURTHER_CUTS, NODES } from "../layout/context";
import { CUT_PASSES, END_ID, FIRST_ID, OTHERS_END_ID, OTHERS_FIRST_ID, PASSES_IN, PASSES_OUT } from "../layout/network";
import { CARRIED, CROSS_DC, CROSS_RACK } from "../layout/round-counts";
import { furtherCut } from "./partitions";
import { dcEnd, dcFirst, rackEnd, rackFirst } from "./zones";

/** true while a partition lasts. */
export function hasCuts(c: u32): bool {
  return getU32(c, BLOCK_FIRST) != getU32(c, BLOCK_END) || getU32(c, FURTHER_CUTS) != 0;
}

/** Returns a bit mask of the calls, or their answers, that a partition blocks; see isBlocked in partitions.ts. */
export function blockedCalls(c: u32, node: u32, calls: u32, isAnswer: bool): u32 {
  let blocked = blockedBy(getU32(c, BLOCK_FIRST), getU32(c, BLOCK_END), getU32(c, BLOCK_PASSES), node, calls, isAnswer);
  for (let index: u32 = 0; index < getU32(c, FURTHER_CUTS); index++) {
    const cut = furtherCut(c, index);
    const crossing = blockedBy(getU32(cut, FIRST_ID), getU32(cut, END_ID), getU32(cut, CUT_PASSES), node, calls, isAnswer);
    blocked |= crossing & reachingOthers(getU32(cut, OTHERS_FIRST_ID), getU32(cut, OTHERS_END_ID), node, calls);
  }
  return blocked;
}
/**
 * A mask of the calls with an endpoint in [first, end): the only nodes that a "partial" partition cuts its own
 * nodes off from. Returns all ones for an ordinary partition, whose `end` is 0.
 */
function reachingOthers(first: u32, end: u32, node: u32, calls: u32): u32 {
  if (end == 0) return 0xffffffff;
  return (callersBelow(node, end) & ~callersBelow(node, first)) | peersWithin(calls, first, end);
}
/** A mask of the calls, or answers, that cross the border of [first, end) in a direction that `passes` lacks. */
function blockedBy(first: u32, end: u32, passes: u32, node: u32, calls: u32, isAnswer: bool): u32 {
  // `callers`, `peers` and `senders` mark the calls for which that endpoint is inside the partition.
  const callers = callersBelow(node, end) & ~callersBelow(node, first);
  const peers = peersWithin(calls, first, end);
  const senders = isAnswer ? peers : callers;
  const outward: u32 = (passes & PASSES_OUT) == 0 ? senders : 0;
  const inward: u32 = (passes & PASSES_IN) == 0 ? ~senders : 0;
  // A call crosses the border if exactly one of its endpoints is inside.
  return (callers ^ peers) & (outward | inward);
}

/** Counts bytes as countCarried of zones.ts does. The last three arguments are masks of the messages not lost. */
export function countCrossings(c: u32, resultAt: u32, node: u32, calls: u32, requests: u32, copies: u32, answers: u32): void {
  let outsideDc: u32 = 0;
  let outsideRack: u32 = 0;
  // Visit the 32 callers rack by rack, because those of one rack share the borders of their rack and data centre.
  for (let first = node; first - node < 32 && first < getU32(c, NODES); first = rackEnd(c, first)) {
    const rackCallers = callersBelow(node, rackEnd(c, first)) & ~callersBelow(node, first);
    const inDc = peersWithin(calls, dcFirst(c, first), dcEnd(c, first));
    outsideDc |= rackCallers & ~inDc;
    outsideRack |= rackCallers & inDc & ~peersWithin(calls, rackFirst(c, first), rackEnd(c, first));
  }
  addF64(resultAt, CARRIED, bytesOfCalls(c, requests, copies, answers));
  addF64(resultAt, CROSS_DC, bytesOfCalls(c, requests & outsideDc, copies & outsideDc, answers & outsideDc));
  addF64(resultAt, CROSS_RACK, bytesOfCalls(c, requests & outsideRack, copies & outsideRack, answers & outsideRack));
}
function bytesOfCalls(c: u32, requests: u32, copies: u32, answers: u32): f64 {
  const ofCopies = toF64(popcount(copies) + popcount(answers)) * toF64(getU32(c, COPY_BYTES));
  return ofCopies + toF64(popcount(requests)) * toF64(getU32(c, CONTROL_BYTES));
}

/** A mask of those of the 32 callers from `node` on whose id is below `id`. */
function callersBelow(node: u32, id: u32): u32 {
  if (id <= node) return 0;
  return id - node >= 32 ? 0xffffffff : ~(0xffffffff << (id - node));
}
/** A mask of the callers whose peer is in [first, end). lossMask marks the words below a threshold. */
function peersWithin(calls: u32, first: u32, end: u32): u32 {
  return lossMask(calls, end) & ~lossMask(calls, first);
}
