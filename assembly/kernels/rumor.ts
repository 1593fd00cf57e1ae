/**
 * One synchronous round of push, pull or push-pull of a single rumor on the complete graph, with one bit for each node.
 * It is the fast path of models whose messages only mean "you are informed".
 *
 * Each node has `fanout` peers, in slots 0 .. fanout - 1. A "contact" is one message to such a peer, which pushes the
 * rumor, requests it, or both. All contacts read the state at the start of the round. Each worker writes its own `next`
 * bitmap. These are merged by OR, so the result does not depend on the order of the nodes.
 *
 * Random numbers are drawn for blocks of 1024 nodes. Nodes are then handled 32 at a time, with masks in which bit i
 * belongs to node i. Twin: src/kernels/rumor.ts.
 */
import { BLOCK_WORDS, peerBlock, rawBlock } from "./random";
import { openBuckets, runBuckets, roomOfBuckets, sortCalls, takeAnswers } from "./rumor-buckets";
import { pullMarked, pushMarked } from "./rumor-marks";
import { isBlank, lossMask } from "./rumor-words";
import { addF64 } from "../memory";
import { LOSS_OF_PUSH, LOSS_OF_REPLY } from "../runtime/peers/peer-words";
import { LOST, PUSHED, REPLIED } from "../runtime/layout/round-counts";
import { BLOCK_BYTES_SHIFT, LOSSY_PULL, NO_PULL, NODE_TO_BLOCK_SHIFT } from "../runtime/layout/values";

/** Passed as the address of an optional structure that is not in use. */
const ABSENT: u32 = 0;

const BLOCK_BYTES: u32 = 4096;

/**
 * Runs one round for nodes [from, to). Contacts reach the peers' bits in one of three ways, with the same result:
 * - directly (pushWord, or pullWord, which also pushes), if `marksAt` and `bucketsAt` are both ABSENT;
 * - through the marks (pushMarked, pullMarked);
 * - through buckets. These have delivered the pushes beforehand, so only takeAnswers remains.
 * @param informedAt bits[nodes], state at the start of the round; read only
 * @param nextAt     bits[nodes], this worker's own; gains the newly informed
 * @param from       first node, a multiple of 1024
 * @param to         end of the range: a multiple of 1024, or `nodes`
 * @param push       1: informed nodes send to their peers
 * @param pull       unless NO_PULL, every node asks its peers, and informed peers answer
 * @param fanout     distinct peers per node, 1 .. 64
 * @param lossBelow  a transmission is lost when its random word is below this value; 0 = no loss
 * @param scratchAt  u32[(fanout + 2) * 1024], this worker's own
 * @param resultAt   f64[3]: pushes sent, replies sent, transmissions lost
 * @param marksAt    a small summary of the informed bitmap that saves cache misses (rumor-marks.ts), or ABSENT
 * @param bucketsAt  from rumorRoundBucketed, which has already delivered the pushes and stored the answers; or ABSENT
 */
export function rumorRound(
  informedAt: u32, nextAt: u32, from: u32, to: u32, nodes: u32, push: u32, pull: u32,
  fanout: u32, seed: u32, tick: u32, lossBelow: u32, scratchAt: u32, resultAt: u32, marksAt: u32, bucketsAt: u32,
): void {
  let pushed: u32 = 0, replied: u32 = 0, lost: u32 = 0;
  // The scratch has a block of peers for each slot, then two blocks of random words that decide the losses.
  const lossPushAt = scratchAt + (fanout << BLOCK_BYTES_SHIFT);
  const lossReplyAt = lossPushAt + BLOCK_BYTES;
  for (let first = from; first < to; first += BLOCK_WORDS) {
    const block = first >>> NODE_TO_BLOCK_SHIFT;
    const blockAt = informedAt + (first >>> 3);
    // Without pull, a block with no informed node sends nothing.
    if (pull == NO_PULL && isBlank(blockAt)) continue;
    const size = min<u32>(BLOCK_WORDS, to - first);
    for (let slot: u32 = 0; slot < fanout; slot++) {
      const blockPeersAt = scratchAt + (slot << BLOCK_BYTES_SHIFT);
      peerBlock(blockPeersAt, nodes, seed, slot, tick, block);
      if (lossBelow != 0) sampleLosses(lossPushAt, lossReplyAt, push, pull, seed, slot, tick, block);
      // `node` counts from the start of the block, and is the first of 32 nodes.
      for (let node: u32 = 0; node < size; node += 32) {
        const inRange: u32 = size - node >= 32 ? 0xffffffff : (1 << (size - node)) - 1;
        const informedWordAt = blockAt + (node >>> 3);
        const pushers = push != 0 ? load<u32>(informedWordAt) : 0;
        let lostContacts: u32 = 0;
        // A push and a request travel in one contact, so they are lost together. Only lost pushes count as `lost`.
        const losable = pull == LOSSY_PULL ? inRange : pushers;
        if (lossBelow != 0 && losable != 0) {
          lostContacts = losable & lossMask(lossPushAt + (node << 2), lossBelow);
          lost += popcnt(lostContacts & pushers);
        }
        pushed += popcnt(pushers);
        const peersAt = blockPeersAt + (node << 2);
        const deliveredPushes: u32 = pushers & ~lostContacts;
        if (pull == NO_PULL) {
          // With buckets, runBuckets has already delivered the pushes.
          if (marksAt != ABSENT) pushMarked(nextAt, peersAt, deliveredPushes, marksAt);
          else if (bucketsAt == ABSENT) pushWord(nextAt, peersAt, deliveredPushes);
          continue;
        }
        // Through buckets, directly, or through the marks. The last two also deliver the pushes.
        const informedPeers: u32 = bucketsAt != ABSENT ? takeAnswers(bucketsAt, peersAt)
          : marksAt == ABSENT ? pullWord(informedAt, nextAt, peersAt, deliveredPushes)
          : pullMarked(informedAt, nextAt, peersAt, deliveredPushes, marksAt);
        let answers = inRange & ~lostContacts & informedPeers;
        replied += popcnt(answers);
        if (lossBelow != 0 && answers != 0) {
          const lostReplies = answers & lossMask(lossReplyAt + (node << 2), lossBelow);
          lost += popcnt(lostReplies);
          answers &= ~lostReplies;
        }
        const ownAt = nextAt + ((first + node) >>> 3);
        store<u32>(ownAt, load<u32>(ownAt) | answers);
      }
    }
    // Add the u32 counters to the f64 totals after each block, so that they cannot overflow.
    addF64(resultAt, PUSHED, <f64>pushed);
    addF64(resultAt, REPLIED, <f64>replied);
    addF64(resultAt, LOST, <f64>lost);
    pushed = 0; replied = 0; lost = 0;
  }
}

/** Words that decide which pushes and which replies of a slot are lost, for a block of nodes. */
function sampleLosses(
  pushAt: u32, replyAt: u32, push: u32, pull: u32, seed: u32, slot: u32, tick: u32, block: u32,
): void {
  if (push != 0 || pull == LOSSY_PULL) rawBlock(pushAt, seed, LOSS_OF_PUSH | slot, tick, block);
  if (pull != NO_PULL) rawBlock(replyAt, seed, LOSS_OF_REPLY | slot, tick, block);
}

/** Sets the peer's bit in `next` for every set bit of `pushers`. Unrolled by two. A shift counts modulo 32. */
function pushWord(nextAt: u32, peersAt: u32, pushers: u32): void {
  if (pushers == 0) return;
  for (let i: u32 = 0; i < 32; i += 2) {
    const peer = load<u32>(peersAt + (i << 2));
    const at = nextAt + ((peer >>> 5) << 2);
    store<u32>(at, load<u32>(at) | (((pushers >>> i) & 1) << peer));
    const peer2 = load<u32>(peersAt + (i << 2), 4);
    const at2 = nextAt + ((peer2 >>> 5) << 2);
    store<u32>(at2, load<u32>(at2) | (((pushers >>> (i + 1)) & 1) << peer2));
  }
}

/** Pushes as pushWord does, and returns which of the 32 peers are informed. The loops are unrolled by four and two. */
function pullWord(informedAt: u32, nextAt: u32, peersAt: u32, pushers: u32): u32 {
  let answers: u32 = 0;
  if (pushers == 0) {
    for (let i: u32 = 0; i < 32; i += 4) {
      answers |= bitOf(informedAt, load<u32>(peersAt + (i << 2))) << i;
      answers |= bitOf(informedAt, load<u32>(peersAt + (i << 2), 4)) << (i + 1);
      answers |= bitOf(informedAt, load<u32>(peersAt + (i << 2), 8)) << (i + 2);
      answers |= bitOf(informedAt, load<u32>(peersAt + (i << 2), 12)) << (i + 3);
    }
    return answers;
  }
  for (let i: u32 = 0; i < 32; i += 2) {
    const peer = load<u32>(peersAt + (i << 2));
    const offset = (peer >>> 5) << 2;
    answers |= ((load<u32>(informedAt + offset) >>> peer) & 1) << i;
    store<u32>(nextAt + offset, load<u32>(nextAt + offset) | (((pushers >>> i) & 1) << peer));
    const peer2 = load<u32>(peersAt + (i << 2), 4);
    const offset2 = (peer2 >>> 5) << 2;
    answers |= ((load<u32>(informedAt + offset2) >>> peer2) & 1) << (i + 1);
    store<u32>(
      nextAt + offset2,
      load<u32>(nextAt + offset2) | (((pushers >>> (i + 1)) & 1) << peer2),
    );
  }
  return answers;
}

function bitOf(base: u32, index: u32): u32 {
  return (load<u32>(base + ((index >>> 5) << 2)) >>> index) & 1;
}

/**
 * Ends a round for the words [fromWord, toWord): informed gains all workers' `next`, which are zeroed.
 * @param nextAt    first worker's bitmap; the others follow at multiples of `stride` bytes
 * @param fromWord  index of u32 words, a multiple of 4; so is toWord
 * @returns nodes newly informed in the range
 */
export function mergeRound(
  informedAt: u32, nextAt: u32, stride: u32, workers: u32, fromWord: u32, toWord: u32,
): u32 {
  let gained: u32 = 0;
  const zero = i32x4.splat(0);
  for (let word = fromWord; word < toWord; word += 4) {
    const offset = word << 2;
    let next = v128.load(nextAt + offset);
    v128.store(nextAt + offset, zero);
    for (let worker: u32 = 1; worker < workers; worker++) {
      const at = nextAt + worker * stride + offset;
      next = v128.or(next, v128.load(at));
      v128.store(at, zero);
    }
    const informed = v128.load(informedAt + offset);
    const fresh = v128.andnot(next, informed);
    if (!v128.any_true(fresh)) continue;
    gained += <u32>popcnt<u64>(i64x2.extract_lane(fresh, 0)) +
      <u32>popcnt<u64>(i64x2.extract_lane(fresh, 1));
    v128.store(informedAt + offset, v128.or(informed, fresh));
  }
  return gained;
}

/**
 * The same round as rumorRound, for bitmaps that are larger than the cache. It first sorts the contacts into buckets,
 * each for one range of peers, and then delivers them bucket by bucket. The result is equal, because OR does not depend
 * on the order.
 * @param bucketShift log2 of the nodes of one bucket
 * @param capacity    contacts of one bucket, at least 1024 times the fanout
 */
export function rumorRoundBucketed(
  informedAt: u32, nextAt: u32, from: u32, to: u32, nodes: u32, push: u32, pull: u32,
  fanout: u32, seed: u32, tick: u32, lossBelow: u32, scratchAt: u32, resultAt: u32,
  bucketShift: u32, capacity: u32, bucketsAt: u32,
): void {
  for (let first = from; first < to;) {
    openBuckets(bucketsAt, nodes, bucketShift, capacity);
    let end = first;
    // Fill the buckets with the contacts of the nodes [first, end), one block at a time. `blocksThatFit` assumes the
    // worst: that all contacts fall into the fullest bucket. So when it reaches 0, it is computed again from the room
    // that is really left. The loop ends if it is still 0.
    for (let blocksThatFit = capacity / (fanout << NODE_TO_BLOCK_SHIFT); blocksThatFit > 0 && end < to;) {
      const size = min<u32>(BLOCK_WORDS, to - end);
      sortBlock(informedAt, end, size, nodes, push, pull, fanout, seed, tick, lossBelow, scratchAt, bucketsAt);
      end += size;
      if (--blocksThatFit == 0) blocksThatFit = roomOfBuckets(bucketsAt) / (fanout << NODE_TO_BLOCK_SHIFT);
    }
    runBuckets(bucketsAt, informedAt, nextAt);
    rumorRound(informedAt, nextAt, first, end, nodes, push, pull, fanout, seed, tick, lossBelow, scratchAt, resultAt, ABSENT, bucketsAt);
    first = end;
  }
}

/** Puts the contacts of the `size` nodes from `first` on into the buckets, in the order in which rumorRound asks. */
function sortBlock(
  informedAt: u32, first: u32, size: u32, nodes: u32, push: u32, pull: u32,
  fanout: u32, seed: u32, tick: u32, lossBelow: u32, scratchAt: u32, bucketsAt: u32,
): void {
  const blockAt = informedAt + (first >>> 3);
  if (pull == NO_PULL && isBlank(blockAt)) return;
  const lossAt = scratchAt + (fanout << BLOCK_BYTES_SHIFT);
  for (let slot: u32 = 0; slot < fanout; slot++) {
    const blockPeersAt = scratchAt + (slot << BLOCK_BYTES_SHIFT);
    peerBlock(blockPeersAt, nodes, seed, slot, tick, first >>> NODE_TO_BLOCK_SHIFT);
    // Only lost pushes matter here, so no words are drawn for replies.
    if (lossBelow != 0) sampleLosses(lossAt, ABSENT, push, NO_PULL, seed, slot, tick, first >>> NODE_TO_BLOCK_SHIFT);
    for (let node: u32 = 0; node < size; node += 32) {
      let pushes = push != 0 ? load<u32>(blockAt + (node >>> 3)) : 0;
      if (lossBelow != 0 && pushes != 0) pushes &= ~lossMask(lossAt + (node << 2), lossBelow);
      if (pull != NO_PULL || pushes != 0) sortCalls(bucketsAt, blockPeersAt + (node << 2), pushes);
    }
  }
}
