/**
 * One synchronous round of push, pull or push-pull of a single rumor on the complete graph, with one bit for each node.
 * It is the fast path of models whose messages only mean "you are informed". All contacts read the state at the start
 * of the round. Each worker writes its own `next` bitmap. These are merged by OR, so the result does not depend
 * on the order of the nodes. There is no branch inside a word of 32 nodes. Words with only informed or only uninformed
 * nodes need half of the work. Twin: src/shared/kernels/rumor.ts.
 */
import { BLOCK_WORDS, peerBlock, rawBlock } from "./random";
import { openBuckets, runBuckets, roomOfBuckets, sortCalls, takeAnswers } from "./rumor-buckets";
import { pullMarked, pushMarked } from "./rumor-marks";
import { isBlank, lossMask } from "./rumor-words";
import { addF64 } from "../memory";
import { LOSS_OF_PUSH, LOSS_OF_REPLY } from "../runtime/peers/peer-words";
import { LOST, PUSHED, REPLIED } from "../runtime/layout/round-counts";

/** The value of `pull` with which requests can be lost too. */
const LOSSY_PULL: u32 = 2;

/**
 * Runs one round for nodes [from, to).
 * @param informedAt bits[nodes], state at the start of the round; read only
 * @param nextAt     bits[nodes], this worker's own; gains the newly informed
 * @param from       first node, a multiple of 1024
 * @param to         end of the range: a multiple of 1024, or `nodes`
 * @param push       1: informed nodes send to their peers
 * @param pull       1: every node asks its peers, informed peers answer. 2: the same, and requests can be lost
 * @param fanout     distinct peers per node, 1 .. 64
 * @param lossBelow  a transmission is lost when its random word is below this value; 0 = no loss
 * @param scratchAt  u32[(fanout + 2) * 1024], this worker's own
 * @param resultAt   f64[3]: pushes sent, replies sent, transmissions lost
 * @param marksAt    the summary bitmap of rumor-marks.ts; 0 = there is none
 * @param bucketsAt  buckets in which the contacts of these nodes were processed; 0 = they are processed now
 */
export function rumorRound(
  informedAt: u32, nextAt: u32, from: u32, to: u32, nodes: u32, push: u32, pull: u32,
  fanout: u32, seed: u32, tick: u32, lossBelow: u32, scratchAt: u32, resultAt: u32, marksAt: u32, bucketsAt: u32,
): void {
  let pushed: u32 = 0, replied: u32 = 0, lost: u32 = 0;
  // The scratch has a block of 4096 (1 << 12) bytes for the peers of each slot, then two blocks of loss words.
  const lossPushAt = scratchAt + (fanout << 12);
  const lossReplyAt = lossPushAt + 4096;
  for (let first = from; first < to; first += BLOCK_WORDS) {
    const block = first >>> 10;
    const blockAt = informedAt + (first >>> 3);
    if (pull == 0 && isBlank(blockAt)) continue;
    const size = min<u32>(BLOCK_WORDS, to - first);
    for (let slot: u32 = 0; slot < fanout; slot++) {
      const peersAt = scratchAt + (slot << 12);
      peerBlock(peersAt, nodes, seed, slot, tick, block);
      if (lossBelow != 0) sampleLosses(lossPushAt, lossReplyAt, push, pull, seed, slot, tick, block);
      // 32 nodes at a time. Two masks have a bit for each: `callers` if it pushes, and `dropped` if its call is lost.
      // `calls` is no mask, but the address of their 32 peers.
      for (let node: u32 = 0; node < size; node += 32) {
        const inRange: u32 = size - node >= 32 ? 0xffffffff : (1 << (size - node)) - 1;
        const wordAt = blockAt + (node >>> 3);
        const callers = push != 0 ? load<u32>(wordAt) : 0;
        let dropped: u32 = 0;
        const losable = pull == LOSSY_PULL ? inRange : callers;
        if (lossBelow != 0 && losable != 0) {
          dropped = losable & lossMask(lossPushAt + (node << 2), lossBelow);
          lost += popcnt(dropped & callers);
        }
        pushed += popcnt(callers);
        const calls = peersAt + (node << 2);
        if (pull == 0) {
          // With buckets, runBuckets has already delivered the pushes.
          if (marksAt != 0) pushMarked(nextAt, calls, callers & ~dropped, marksAt);
          else if (bucketsAt == 0) pushWord(nextAt, calls, callers & ~dropped);
          continue;
        }
        // A peer answers if it is informed and the call was not lost. Which peers are informed comes from the buckets
        // if there are any, else from pullWord, or from pullMarked if there is a summary bitmap. These two also push.
        let answers = inRange & ~dropped & (bucketsAt != 0
          ? takeAnswers(bucketsAt, calls)
          : marksAt == 0
          ? pullWord(informedAt, nextAt, calls, callers & ~dropped)
          : pullMarked(informedAt, nextAt, calls, callers & ~dropped, marksAt));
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
  if (pull != 0) rawBlock(replyAt, seed, LOSS_OF_REPLY | slot, tick, block);
}

/** Sets the peer's bit in `next` for every set bit of `callers`. */
function pushWord(nextAt: u32, calls: u32, callers: u32): void {
  if (callers == 0) return;
  for (let i: u32 = 0; i < 32; i += 2) {
    const peer = load<u32>(calls + (i << 2));
    const at = nextAt + ((peer >>> 5) << 2);
    store<u32>(at, load<u32>(at) | (((callers >>> i) & 1) << peer));
    const peer2 = load<u32>(calls + (i << 2), 4);
    const at2 = nextAt + ((peer2 >>> 5) << 2);
    store<u32>(at2, load<u32>(at2) | (((callers >>> (i + 1)) & 1) << peer2));
  }
}

/** Pushes as pushWord does, and returns which of the 32 peers are informed. */
function pullWord(informedAt: u32, nextAt: u32, calls: u32, callers: u32): u32 {
  let answers: u32 = 0;
  if (callers == 0) {
    for (let i: u32 = 0; i < 32; i += 4) {
      answers |= bitOf(informedAt, load<u32>(calls + (i << 2))) << i;
      answers |= bitOf(informedAt, load<u32>(calls + (i << 2), 4)) << (i + 1);
      answers |= bitOf(informedAt, load<u32>(calls + (i << 2), 8)) << (i + 2);
      answers |= bitOf(informedAt, load<u32>(calls + (i << 2), 12)) << (i + 3);
    }
    return answers;
  }
  for (let i: u32 = 0; i < 32; i += 2) {
    const peer = load<u32>(calls + (i << 2));
    const offset = (peer >>> 5) << 2;
    answers |= ((load<u32>(informedAt + offset) >>> peer) & 1) << i;
    store<u32>(nextAt + offset, load<u32>(nextAt + offset) | (((callers >>> i) & 1) << peer));
    const peer2 = load<u32>(calls + (i << 2), 4);
    const offset2 = (peer2 >>> 5) << 2;
    answers |= ((load<u32>(informedAt + offset2) >>> peer2) & 1) << (i + 1);
    store<u32>(
      nextAt + offset2,
      load<u32>(nextAt + offset2) | (((callers >>> (i + 1)) & 1) << peer2),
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
 * The same round as rumorRound, for bitmaps that are larger than the cache: see rumor-buckets.ts. The result is equal,
 * because OR does not depend on the order.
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
    // Sort only as many blocks as would fit even if all their contacts fell into the fullest bucket.
    for (let blocks = capacity / (fanout << 10); blocks > 0 && end < to;) {
      const size = min<u32>(BLOCK_WORDS, to - end);
      sortBlock(informedAt, end, size, nodes, push, pull, fanout, seed, tick, lossBelow, scratchAt, bucketsAt);
      end += size;
      if (--blocks == 0) blocks = roomOfBuckets(bucketsAt) / (fanout << 10);
    }
    runBuckets(bucketsAt, informedAt, nextAt);
    rumorRound(informedAt, nextAt, first, end, nodes, push, pull, fanout, seed, tick, lossBelow, scratchAt, resultAt, 0, bucketsAt);
    first = end;
  }
}

/** Sorts the contacts of the `size` nodes from `first` on, in the order in which rumorRound asks for them. */
function sortBlock(
  informedAt: u32, first: u32, size: u32, nodes: u32, push: u32, pull: u32,
  fanout: u32, seed: u32, tick: u32, lossBelow: u32, scratchAt: u32, bucketsAt: u32,
): void {
  const blockAt = informedAt + (first >>> 3);
  if (pull == 0 && isBlank(blockAt)) return;
  const lossAt = scratchAt + (fanout << 12);
  for (let slot: u32 = 0; slot < fanout; slot++) {
    const peersAt = scratchAt + (slot << 12);
    peerBlock(peersAt, nodes, seed, slot, tick, first >>> 10);
    // Only lost pushes matter here, so the reply address and `pull` are 0.
    if (lossBelow != 0) sampleLosses(lossAt, 0, push, 0, seed, slot, tick, first >>> 10);
    for (let node: u32 = 0; node < size; node += 32) {
      let pushes = push != 0 ? load<u32>(blockAt + (node >>> 3)) : 0;
      if (lossBelow != 0 && pushes != 0) pushes &= ~lossMask(lossAt + (node << 2), lossBelow);
      if (pull != 0 || pushes != 0) sortCalls(bucketsAt, peersAt + (node << 2), pushes);
    }
  }
}
