/**
 * Decides whether a message will be lost, before it is sent. Each decision compares a random word with the context's
 * LOSS_BELOW, which is the probability of loss times 2^32.
 *
 * When a node acts, it chooses some peers and sends each a "push", to which the peer may send a reply. The "slot" of a
 * push is its peer's position among those chosen. The words of a push and its reply depend on the node and the slot,
 * not on the peer. The fast path in bit-calls.ts draws the same words, so both lose the same messages. carry.ts decides
 * the loss of the datagrams that nobody asks about in advance.
 */
import { getU32, mul32, setU32 } from "../../memory";
import { BLOCK_WORDS, rawBlock, threefry } from "../../kernels/random";
import {
  DRAWN_PUSH_LOSS, DRAWN_REPLY_LOSS, EVENT_CLOCK, LOSS_BELOW, LOSS_BY_SLOT, SCRATCH_AT, SEED, SLOTS,
} from "../layout/context";
import { ANSWER_SHIFT, DOOMED, KIND_NUMBER, SPARED } from "../layout/message";
import { BLOCK_BYTES_SHIFT, NODE_TO_BLOCK_SHIFT } from "../layout/values";
import { drawTick } from "../access";
import { LOSS_OF_PUSH, LOSS_OF_REPLY } from "../peers/peer-words";
import { openBlock } from "../peers/peers";
import { sawLost } from "../witness";

/** The random stream of isMessageLost. */
const LOSS_OF_MESSAGE: u32 = 0x32000000;

/** 1 when the push in `slot` of `node` is lost in this round or tick. A "call" is another word for a push. */
function isSlotCallLost(c: u32, node: u32, slot: u32): u32 {
  return isSlotLost(c, node, slot, LOSS_OF_PUSH, DRAWN_PUSH_LOSS, getU32(c, SLOTS));
}
/** 1 when the reply to the push in `slot` of `node` will be lost. */
function isReplyLost(c: u32, node: u32, slot: u32): u32 {
  if (getU32(c, LOSS_BELOW) == 0) return 0;
  // The blocks for replies start at 2 * SLOTS; isSlotLost shows the layout.
  return isSlotLost(c, node, slot, LOSS_OF_REPLY, DRAWN_REPLY_LOSS, getU32(c, SLOTS) << 1);
}
/**
 * Decides the fates of a push and of its reply. A fate is the flag DOOMED (lost) or SPARED (not lost).
 * @returns flags for the push to carry: its own fate, and its reply's fate shifted left by ANSWER_SHIFT. The result is
 *   0 if this trial does not decide losses by slot.
 */
export function slotFates(c: u32, from: u32, slot: u32): u32 {
  if (getU32(c, LOSS_BY_SLOT) == 0) return 0;
  const replyFate = isReplyLost(c, from, slot) == 1 ? DOOMED : SPARED;
  const pushFate: u32 = isSlotCallLost(c, from, slot) == 1 ? DOOMED : SPARED;
  return (replyFate << ANSWER_SHIFT) | pushFate;
}

/**
 * 1 when the push, or the reply, in `slot` is lost. On an event clock its word is computed singly. On a round clock
 * nodes act in order, so the worker caches the words of the current 1024 nodes in its scratch memory, a block per slot:
 *
 *     | SLOTS blocks for choosing peers | SLOTS blocks for pushes | SLOTS blocks for replies |
 *
 * @param purpose selects the random stream: that of pushes or that of replies
 * @param cachedCountField index of the context word that counts how many of the stream's blocks are filled
 * @param firstBlock index in the scratch memory of the stream's block for slot 0
 */
function isSlotLost(c: u32, node: u32, slot: u32, purpose: u32, cachedCountField: u32, firstBlock: u32): u32 {
  const lossThreshold = getU32(c, LOSS_BELOW);
  if (lossThreshold == 0) return 0;
  if (getU32(c, EVENT_CLOCK) == 1) {
    return threefry(getU32(c, SEED), purpose | slot, drawTick(c), node) < lossThreshold ? 1 : 0;
  }
  const nodeGroup: u32 = node >>> NODE_TO_BLOCK_SHIFT;
  // Empty the cache if it holds the words of another group of nodes. Then fill the missing blocks up to `slot`.
  openBlock(c, nodeGroup);
  const words = getU32(c, SCRATCH_AT) + (firstBlock << BLOCK_BYTES_SHIFT);
  for (let next = getU32(c, cachedCountField); next <= slot; next++) {
    rawBlock(words + (next << BLOCK_BYTES_SHIFT), getU32(c, SEED), purpose | next, drawTick(c), nodeGroup);
    setU32(c, cachedCountField, next + 1);
  }
  return getU32(words + (slot << BLOCK_BYTES_SHIFT), node & (BLOCK_WORDS - 1)) < lossThreshold ? 1 : 0;
}

/** 1 when a message without a slot is lost. Its word depends on the two nodes, the round or tick, and its kind. */
export function isMessageLost(c: u32, from: u32, to: u32, kind: u32): u32 {
  const lossThreshold = getU32(c, LOSS_BELOW);
  if (lossThreshold == 0) return 0;
  // Time and kind must share one input of threefry. The factor, 2^32 over the golden ratio, scatters the time's bits.
  const key = mul32(drawTick(c), 0x9e3779b1) ^ (LOSS_OF_MESSAGE | kind);
  const isLost: u32 = threefry(getU32(c, SEED), key, from, to) < lossThreshold ? 1 : 0;
  if (isLost == 1) sawLost(c, from, to, kind & KIND_NUMBER);
  return isLost;
}
