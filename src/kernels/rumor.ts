/**
 * Runs push, pull and push-pull rumor rounds on a bitmap with one bit per node. Each worker reads the `informed` bitmap
 * and writes its own `next` bitmap; mergeRound then combines them.
 *
 * Each node calls `fanout` peers, one per "slot". A call carries a push, a pull request, or both. Peers are sampled for
 * a block of 1024 nodes at a time. The nodes are then handled 32 at a time: a mask such as `pushers` has a bit for each
 * of them, and `calls` locates their 32 peers.
 *
 * A name that ends in `At` is a byte address. Every other location, such as `next` or `calls`, is an index of `u32`,
 * the memory as an array of words, which functions keep in the local `words`.
 * TypeScript version of assembly/kernels/rumor.ts.
 */
import { LOSS_OF_PUSH, LOSS_OF_REPLY } from "../../assembly/runtime/peers/peer-words.js";
import { LOST, PUSHED, REPLIED } from "../../assembly/runtime/layout/round-counts.js";
import { LOSSY_PULL, NO_PULL } from "../../assembly/runtime/layout/values.js";
import { f64, popcount, u32 } from "./memory.js";
import { BLOCK_WORDS, peerBlock, rawBlock } from "./random.js";
import {
  openBuckets,
  runBuckets,
  roomOfBuckets,
  sortCalls,
  takeAnswers,
} from "../../assembly/kernels/rumor-buckets.js";
import { pullMarked, pushMarked } from "../../assembly/kernels/rumor-marks.js";
import { isBlank, lossMask } from "./rumor-words.js";

/** The address of an optional structure that is not in use. */
const ABSENT = 0;
const ALL_32_BITS = -1;

/**
 * Runs one round for nodes [from, to). Without pull, a block with no informed node sends nothing, and is skipped.
 *
 * There are three ways to deliver the pushes of 32 nodes, and to tell which of their peers are informed:
 * - with buckets, both are already done, and takeAnswers reads the result;
 * - with marks, pullMarked does both, or pushMarked only the pushes;
 * - otherwise pullWord does both, or pushWord only the pushes.
 * @param informedAt bits[nodes], state at the start of the round; read only
 * @param nextAt     bits[nodes], private to this worker; receives the newly informed nodes
 * @param from       first node, a multiple of 1024
 * @param to         end of the range: a multiple of 1024, or `nodes`
 * @param push       1: informed nodes send to their peers
 * @param pull       NO_PULL, SPARED_PULL or LOSSY_PULL
 * @param fanout     distinct peers per node, 1 .. 64
 * @param lossBelow  a transmission is lost if its random word is less than this; 0 = no loss
 * @param scratchAt  u32[fanout + 2][1024], private: the peers of each slot, then random words for losing calls and
 *   for losing replies
 * @param resultAt   f64[3]: pushes sent, replies sent, and how many of these were lost
 * @param marksAt    a summary of `informed` that saves cache misses (rumor-marks.ts), or ABSENT
 * @param bucketsAt  ABSENT, unless rumorRoundBucketed has already delivered the pushes and stored here which peers are
 *   informed
 */
export function rumorRound(
  informedAt: number,
  nextAt: number,
  from: number,
  to: number,
  nodes: number,
  push: number,
  pull: number,
  fanout: number,
  seed: number,
  tick: number,
  lossBelow: number,
  scratchAt: number,
  resultAt: number,
  marksAt: number,
  bucketsAt: number,
): void {
  const words = u32;
  const next = nextAt >>> 2;
  const callLoss = (scratchAt >>> 2) + fanout * BLOCK_WORDS;
  const replyLoss = callLoss + BLOCK_WORDS;
  let pushed = 0;
  let replied = 0;
  let lost = 0;
  for (let first = from; first < to; first += BLOCK_WORDS) {
    const block = first / BLOCK_WORDS;
    const informedBlock = (informedAt >>> 2) + (first >>> 5);
    if (pull === NO_PULL && isBlank(informedBlock << 2)) continue;
    const size = Math.min(BLOCK_WORDS, to - first);
    for (let slot = 0; slot < fanout; slot++) {
      const peers = (scratchAt >>> 2) + slot * BLOCK_WORDS;
      peerBlock(peers << 2, nodes, seed, slot, tick, block);
      if (lossBelow !== 0) sampleLosses(callLoss, replyLoss, push, pull, seed, slot, tick, block);
      for (let node = 0; node < size; node += 32) {
        const inRange = size - node >= 32 ? ALL_32_BITS : (1 << (size - node)) - 1; // The nodes below `to`.
        const pushers = push !== 0 ? words[informedBlock + (node >>> 5)]! | 0 : 0;
        let lostCalls = 0;
        const losableCalls = pull === LOSSY_PULL ? inRange : pushers;
        if (lossBelow !== 0 && losableCalls !== 0) {
          lostCalls = losableCalls & lossMask((callLoss + node) << 2, lossBelow);
          lost += popcount(lostCalls & pushers); // A lost request without a push is not counted.
        }
        pushed += popcount(pushers);
        const calls = peers + node;
        if (pull === NO_PULL) {
          if (marksAt !== ABSENT) pushMarked(nextAt, 4 * calls, pushers & ~lostCalls, marksAt);
          else if (bucketsAt === ABSENT) pushWord(next, calls, pushers & ~lostCalls);
          continue;
        }
        const informedPeers =
          bucketsAt !== ABSENT
            ? takeAnswers(bucketsAt, 4 * calls)
            : marksAt === ABSENT
              ? pullWord(informedAt >>> 2, next, calls, pushers & ~lostCalls)
              : pullMarked(informedAt, nextAt, 4 * calls, pushers & ~lostCalls, marksAt);
        // Nobody answers a call that was lost.
        let answers = inRange & ~lostCalls & informedPeers;
        replied += popcount(answers);
        if (lossBelow !== 0 && answers !== 0) {
          const lostReplies = answers & lossMask((replyLoss + node) << 2, lossBelow);
          lost += popcount(lostReplies);
          answers &= ~lostReplies;
        }
        words[next + ((first + node) >>> 5)]! |= answers;
      }
    }
  }
  addCounts(resultAt, pushed, replied, lost);
}

function addCounts(resultAt: number, pushed: number, replied: number, lost: number): void {
  const result = resultAt >>> 3;
  f64[result + PUSHED]! += pushed;
  f64[result + REPLIED]! += replied;
  f64[result + LOST]! += lost;
}

/** Fills two u32[1024] with the random words that decide which calls and which replies of one slot are lost. */
function sampleLosses(
  callLoss: number,
  replyLoss: number,
  push: number,
  pull: number,
  seed: number,
  slot: number,
  tick: number,
  block: number,
): void {
  if (push !== 0 || pull === LOSSY_PULL)
    rawBlock(callLoss * 4, seed, LOSS_OF_PUSH | slot, tick, block);
  if (pull !== NO_PULL) rawBlock(replyLoss * 4, seed, LOSS_OF_REPLY | slot, tick, block);
}

/** Sets the peer's bit in `next` for every set bit of `pushers`. */
function pushWord(next: number, calls: number, pushers: number): void {
  if (pushers === 0) return;
  const words = u32;
  for (let i = 0; i < 32; i++) {
    const peer = words[calls + i]!;
    words[next + (peer >>> 5)]! |= ((pushers >>> i) & 1) << peer;
  }
}

/** Pushes as pushWord does, and returns which of the 32 peers are informed. */
function pullWord(informed: number, next: number, calls: number, pushers: number): number {
  const words = u32;
  let answers = 0;
  if (pushers === 0) {
    for (let i = 0; i < 32; i++) {
      const peer = words[calls + i]!;
      answers |= ((words[informed + (peer >>> 5)]! >>> peer) & 1) << i;
    }
    return answers;
  }
  for (let i = 0; i < 32; i++) {
    const peer = words[calls + i]!;
    const word = peer >>> 5;
    answers |= ((words[informed + word]! >>> peer) & 1) << i;
    words[next + word]! |= ((pushers >>> i) & 1) << peer;
  }
  return answers;
}

/**
 * Ends a round for words [fromWord, toWord): ORs every worker's `next` bitmap into `informed`, then clears it.
 * @param nextAt    first worker's bitmap; the others follow at multiples of `stride` bytes
 * @param fromWord  index of u32 words, a multiple of 4; so is toWord
 * @returns nodes newly informed in the range
 */
export function mergeRound(
  informedAt: number,
  nextAt: number,
  stride: number,
  workers: number,
  fromWord: number,
  toWord: number,
): number {
  const words = u32;
  const informed = informedAt >>> 2;
  let gained = 0;
  for (let word = fromWord; word < toWord; word++) {
    let fresh = 0;
    for (let worker = 0; worker < workers; worker++) {
      const cell = (nextAt + worker * stride) / 4 + word;
      fresh |= words[cell]!;
      words[cell] = 0;
    }
    const before = words[informed + word]! | 0;
    fresh &= ~before;
    if (fresh === 0) continue;
    gained += popcount(fresh);
    words[informed + word] = before | fresh;
  }
  return gained;
}

/**
 * Gives the same result as rumorRound, but is faster for bitmaps that are larger than the cache. It sorts calls into
 * buckets by peer until a bucket might overflow. runBuckets then delivers the pushes and looks up the peers, one
 * cache-sized part of the bitmap at a time. Finally rumorRound handles the replies and the counts of those calls.
 * @param bucketShift log2 of the number of nodes per bucket
 * @param capacity    the number of calls that a bucket can hold, at least 1024 times the fanout
 */
export function rumorRoundBucketed(
  informedAt: number,
  nextAt: number,
  from: number,
  to: number,
  nodes: number,
  push: number,
  pull: number,
  fanout: number,
  seed: number,
  tick: number,
  lossBelow: number,
  scratchAt: number,
  resultAt: number,
  bucketShift: number,
  capacity: number,
  bucketsAt: number,
): void {
  const roundSettings = [nodes, push, pull, fanout, seed, tick, lossBelow, scratchAt] as const;
  const blocksIn = (room: number): number => Math.floor(room / (fanout * BLOCK_WORDS));
  for (let first = from; first < to;) {
    openBuckets(bucketsAt, nodes, bucketShift, capacity);
    let end = first;
    // `safeBlocks` more blocks fit even if all their calls fall into the fullest bucket. Calls usually spread out, so
    // the room is measured again when those blocks are done.
    for (let safeBlocks = blocksIn(capacity); safeBlocks > 0 && end < to;) {
      const size = Math.min(BLOCK_WORDS, to - end);
      sortBlock(informedAt, end, size, ...roundSettings, bucketsAt);
      end += size;
      if (--safeBlocks === 0) safeBlocks = blocksIn(roomOfBuckets(bucketsAt));
    }
    runBuckets(bucketsAt, informedAt, nextAt);
    rumorRound(informedAt, nextAt, first, end, ...roundSettings, resultAt, ABSENT, bucketsAt);
    first = end;
  }
}

/** Puts the calls of the `size` nodes from `first` on into buckets, in the order in which rumorRound visits them. */
function sortBlock(
  informedAt: number,
  first: number,
  size: number,
  nodes: number,
  push: number,
  pull: number,
  fanout: number,
  seed: number,
  tick: number,
  lossBelow: number,
  scratchAt: number,
  bucketsAt: number,
): void {
  const informedBlock = (informedAt >>> 2) + (first >>> 5);
  if (pull === NO_PULL && isBlank(informedBlock << 2)) return;
  const block = first >>> 10;
  const callLoss = (scratchAt >>> 2) + fanout * BLOCK_WORDS;
  for (let slot = 0; slot < fanout; slot++) {
    const peers = (scratchAt >>> 2) + slot * BLOCK_WORDS;
    peerBlock(peers * 4, nodes, seed, slot, tick, block);
    // Only lost pushes matter here.
    if (lossBelow !== 0) sampleLosses(callLoss, ABSENT, push, NO_PULL, seed, slot, tick, block);
    for (let node = 0; node < size; node += 32) {
      let pushers = push !== 0 ? u32[informedBlock + (node >>> 5)]! | 0 : 0;
      if (lossBelow !== 0 && pushers !== 0) pushers &= ~lossMask((callLoss + node) << 2, lossBelow);
      if (pull !== NO_PULL || pushers !== 0) sortCalls(bucketsAt, 4 * (peers + node), pushers);
    }
  }
}
