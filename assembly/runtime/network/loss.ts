/**
 * Decides losses before a message is sent. A call (or "push") goes to one of the peers that a node chose, and its
 * "slot" is that peer's position among them. Losses of calls and their answers (or "replies") are keyed by slot, to
 * match the bitmap-based rounds in bit-calls.ts. Steps can also ask whether a message will be lost. carry.ts decides
 * the loss of all other datagrams.
 * `c` is the address of the worker's context (layout/context.ts).
 */
import { getU32, mul32, setU32 } from "../../memory";
import { BLOCK_WORDS, rawBlock, threefry } from "../../kernels/random";
import {
  DRAWN_PUSH_LOSS, DRAWN_REPLY_LOSS, EVENT_CLOCK, LOSS_BELOW, LOSS_BY_SLOT, SCRATCH_AT, SEED, SLOTS,
} from "../layout/context";
import { ANSWER_SHIFT, DOOMED, KIND_NUMBER, SPARED } from "../layout/message";
import { drawTick } from "../access";
import { LOSS_OF_PUSH, LOSS_OF_REPLY } from "../peers/peer-words";
import { openBlock } from "../peers/peers";
import { sawLost, sawPushLost } from "../witness";

/** Random stream for the loss of individual messages on an event clock. */
const LOSS_OF_MESSAGE: u32 = 0x32000000;

/** 1 when the push in `slot` of `node` is lost in this round or tick. */
export function isPushLost(c: u32, node: u32, slot: u32): u32 {
  if (getU32(c, LOSS_BELOW) == 0) return 0;
  const isLost = isSlotCallLost(c, node, slot);
  if (isLost == 1) sawPushLost(c, node, slot);
  return isLost;
}
/** Like isPushLost, but it does not report the loss to the microscope. */
export function isSlotCallLost(c: u32, node: u32, slot: u32): u32 {
  return isSlotLost(c, node, slot, LOSS_OF_PUSH, DRAWN_PUSH_LOSS, getU32(c, SLOTS));
}
/** 1 when the reply to the request in `slot` of `node` will be lost. */
export function isReplyLost(c: u32, node: u32, slot: u32): u32 {
  if (getU32(c, LOSS_BELOW) == 0) return 0;
  return isSlotLost(c, node, slot, LOSS_OF_REPLY, DRAWN_REPLY_LOSS, getU32(c, SLOTS) << 1);
}
/** Decides the loss of a call and of its answer in advance, as DOOMED or SPARED flags for the call's kind. */
export function slotFates(c: u32, from: u32, slot: u32): u32 {
  if (getU32(c, LOSS_BY_SLOT) == 0) return 0;
  const answer = isReplyLost(c, from, slot) == 1 ? DOOMED : SPARED;
  return (answer << ANSWER_SHIFT) | (isSlotCallLost(c, from, slot) == 1 ? DOOMED : SPARED);
}

/**
 * 1 when the message in `slot` is lost, which it is when its random word is less than LOSS_BELOW.
 * Each slot caches its random words in its own scratch block. Nodes go through all their slots in turn, so a shared
 * block would be regenerated for every message.
 * @param purpose selects the random stream: that of calls or that of answers
 * @param cachedCountField index of the context word that counts the cached slots
 * @param firstBlock the scratch block of slot 0. The blocks of calls begin at SLOTS, and those of answers at 2 * SLOTS.
 */
function isSlotLost(c: u32, node: u32, slot: u32, purpose: u32, cachedCountField: u32, firstBlock: u32): u32 {
  const lossThreshold = getU32(c, LOSS_BELOW);
  if (lossThreshold == 0) return 0;
  if (getU32(c, EVENT_CLOCK) == 1) {
    return threefry(getU32(c, SEED), purpose | slot, drawTick(c), node) < lossThreshold ? 1 : 0;
  }
  // A block has one word for each of 2^10 consecutive nodes, so it takes 2^12 bytes.
  openBlock(c, node >>> 10);
  const words = getU32(c, SCRATCH_AT) + (firstBlock << 12);
  for (let next = getU32(c, cachedCountField); next <= slot; next++) {
    rawBlock(words + (next << 12), getU32(c, SEED), purpose | next, drawTick(c), node >>> 10);
    setU32(c, cachedCountField, next + 1);
  }
  return getU32(words + (slot << 12), node & (BLOCK_WORDS - 1)) < lossThreshold ? 1 : 0;
}

/** 1 when one message between two nodes is lost; keyed by the pair, the tick and the kind. */
export function isMessageLost(c: u32, from: u32, to: u32, kind: u32): u32 {
  const lossThreshold = getU32(c, LOSS_BELOW);
  if (lossThreshold == 0) return 0;
  const key = mul32(drawTick(c), 0x9e3779b1) ^ (LOSS_OF_MESSAGE | kind);
  const isLost: u32 = threefry(getU32(c, SEED), key, from, to) < lossThreshold ? 1 : 0;
  if (isLost == 1) sawLost(c, from, to, kind & KIND_NUMBER);
  return isLost;
}
