/**
 * Applies partitions and counts cross-zone traffic for the fast path that keeps one bit per node (bit-calls.ts).
 * In a round, each node "calls" a peer: it sends a request or a copy of the rumor, and the peer may answer.
 *
 * The functions handle the 32 callers from `node` on at once. `calls` is the address of the ids of their 32 peers. Bit
 * i of a mask stands for the call from `node + i` to `calls[i]`.
 */
import { addF64, getU32, popcount, toF64 } from "../../memory";
import { lossMask } from "../../kernels/rumor-words";
import { BLOCK_END, BLOCK_FIRST, BLOCK_PASSES, CONTROL_BYTES, COPY_BYTES, FURTHER_CUTS, NODES } from "../layout/context";
import { CUT_PASSES, END_ID, FIRST_ID, OTHERS_END_ID, OTHERS_FIRST_ID, PASSES_IN, PASSES_OUT } from "../layout/network";
import { CARRIED, CROSS_DC, CROSS_RACK } from "../layout/round-counts";
import { furtherCut } from "./partitions";
import { dcEnd, dcFirst, rackEnd, rackFirst } from "./zones";

/**
 * true while a partition ("cut") lasts. A partition separates a range of ids from the other nodes. The context holds
 * the first as [BLOCK_FIRST, BLOCK_END), and FURTHER_CUTS counts the others, which have a record each.
 */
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
 * A partial partition cuts its nodes off only from a second range of ids, [first, end). This is the mask of the calls
 * with an endpoint in that range. An ordinary partition has an `end` of 0, and the mask then has all calls.
 */
function reachingOthers(first: u32, end: u32, node: u32, calls: u32): u32 {
  if (end == 0) return 0xffffffff;
  return (callersBelow(node, end) & ~callersBelow(node, first)) | peersWithin(calls, first, end);
}
/**
 * A mask of the calls, or answers, that the partition of the ids [first, end) blocks.
 * @param passes flags for the directions that it lets through: PASSES_OUT and PASSES_IN
 */
function blockedBy(first: u32, end: u32, passes: u32, node: u32, calls: u32, isAnswer: bool): u32 {
  const callerInside = callersBelow(node, end) & ~callersBelow(node, first);
  const peerInside = peersWithin(calls, first, end);
  const senderInside = isAnswer ? peerInside : callerInside;
  const blockedOutward: u32 = (passes & PASSES_OUT) == 0 ? senderInside : 0;
  const blockedInward: u32 = (passes & PASSES_IN) == 0 ? ~senderInside : 0;
  const crossesBorder: u32 = callerInside ^ peerInside;
  return crossesBorder & (blockedOutward | blockedInward);
}

/**
 * Adds bytes to three counters at `resultAt`: all that are carried, those between data centres, and those between
 * racks of one data centre. Data centres and racks are ranges of ids. The masks have only messages that are not lost.
 * @param requests mask of the callers that send a request
 * @param copies mask of the callers that send a copy of the rumor
 * @param answers mask of the calls that are answered with a copy
 */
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
/** A mask of the callers whose peer is in [first, end). */
function peersWithin(calls: u32, first: u32, end: u32): u32 {
  // No loss is involved: lossMask just marks those of 32 numbers that are below a limit.
  return lossMask(calls, end) & ~lossMask(calls, first);
}
