/**
 * Helpers for bitmap-based rumor rounds that process 32 calling nodes at once. Bit i of a word belongs to caller i,
 * whose peer is element i of the u32[32] at `calls`.
 * Twin: src/shared/kernels/rumor-words.ts.
 */
import { drawBelow, rejectBelow } from "./random";
import { NEIGHBOUR } from "../runtime/peers/peer-words";

/** true when no node of the block of 1024 at `at` is informed. */
export function isBlank(at: u32): bool {
  let any = v128.load(at);
  for (let offset: u32 = 16; offset < 128; offset += 16) any = v128.or(any, v128.load(at + offset));
  return !v128.any_true(any);
}

/** Returns a mask in which bit i is set if random word i at `at` is less than the loss threshold `below`. */
export function lossMask(at: u32, below: u32): u32 {
  const limit = i32x4.splat(below);
  let mask: u32 = 0;
  for (let i: u32 = 0; i < 32; i += 4) {
    mask |= <u32>i32x4.bitmask(i32x4.lt_u(v128.load(at + (i << 2)), limit)) << i;
  }
  return mask;
}

/** Returns a mask in which bit i is set if peer i is in both bitmaps. */
export function peersInBoth(oneAt: u32, otherAt: u32, calls: u32): u32 {
  let bits: u32 = 0;
  for (let end = calls + 128; end != calls;) {
    end -= 16;
    bits = (bits << 4) | inBoth(oneAt, otherAt, load<u32>(end)) | (inBoth(oneAt, otherAt, load<u32>(end, 4)) << 1) |
      (inBoth(oneAt, otherAt, load<u32>(end, 8)) << 2) | (inBoth(oneAt, otherAt, load<u32>(end, 12)) << 3);
  }
  return bits;
}

function inBoth(oneAt: u32, otherAt: u32, peer: u32): u32 {
  const offset = (peer >>> 5) << 2;
  return ((load<u32>(oneAt + offset) & load<u32>(otherAt + offset)) >>> peer) & 1;
}

/**
 * Replaces the random words of a block of 1024 nodes by neighbours. A node that does not call gets 0.
 * @param callersAt bits[1024], then a spare word. A node with no neighbour left for this slot loses its bit.
 * @param startsAt, endsAt u32[1024]: the neighbours of a node are these words at `targetsAt`
 * @param slot which of each node's `fanout` calls this is
 * @param first the first node of the block
 */
export function pickNeighbours(
  wordsAt: u32, callersAt: u32, startsAt: u32, endsAt: u32, targetsAt: u32, slot: u32, fanout: u32, seed: u32, round: u32,
  first: u32,
): void {
  // The first loop replaces each word by the address of its neighbour, or of this zero word. The second loads from there.
  const zeroAt = callersAt + 128;
  store<u32>(zeroAt, 0);
  const slots = i32x4.splat(slot), fanouts = i32x4.splat(fanout), targets = i32x4.splat(targetsAt);
  const zeroAddresses = i32x4.splat(zeroAt), bits = i32x4(1, 2, 4, 8);
  for (let callersOffset: u32 = 0; callersOffset < 128; callersOffset += 4) {
    const callers = load<u32>(callersAt + callersOffset);
    let remainingCallers: u32 = 0;
    // Four callers at a time: `lane` is the first one's bit in `callers`, and `at` its byte offset in the u32 arrays.
    for (let lane: u32 = 0; lane < 32; lane += 4) {
      const at = (callersOffset << 5) + (lane << 2);
      if (callers == 0) {
        v128.store(wordsAt + at, zeroAddresses);
        continue;
      }
      const starts = v128.load(startsAt + at);
      const degrees = i32x4.sub(v128.load(endsAt + at), starts);
      // The high word of word * degree selects the neighbour, and the low word shows whether that is biased.
      const products01 = i64x2.extmul_low_i32x4_u(v128.load(wordsAt + at), degrees);
      const products23 = i64x2.extmul_high_i32x4_u(v128.load(wordsAt + at), degrees);
      const isCalling = v128.and(i32x4.eq(v128.and(i32x4.splat(callers >>> lane), bits), bits), i32x4.gt_s(degrees, slots));
      // A node with no more neighbours than the fanout calls each in turn.
      const isSampled = i32x4.gt_s(degrees, fanouts);
      const places = v128.bitselect(v128.shuffle<i32>(products01, products23, 1, 3, 5, 7), slots, isSampled);
      // A calling node gets the address of targets[start + place], and any other node that of the zero word.
      v128.store(wordsAt + at, v128.bitselect(i32x4.add(targets, i32x4.shl(i32x4.add(starts, places), 2)), zeroAddresses, isCalling));
      remainingCallers |= <u32>i32x4.bitmask(isCalling) << lane;
      // The exact rejection threshold needs a division. It is below the degree, so test against that first.
      const lowProducts = v128.shuffle<i32>(products01, products23, 0, 2, 4, 6);
      const mayBeBiased = v128.and(v128.and(isCalling, isSampled), i32x4.lt_u(lowProducts, degrees));
      if (v128.any_true(mayBeBiased)) {
        replaceBiased(
          wordsAt + at, startsAt + at, endsAt + at, targetsAt, lowProducts, mayBeBiased, seed, NEIGHBOUR | slot, round,
          first + (at >>> 2),
        );
      }
    }
    store<u32>(callersAt + callersOffset, remainingCallers);
  }
  // These loads miss the cache. A separate loop lets them overlap.
  for (let at = wordsAt; at < wordsAt + 4096; at += 8) {
    store<u32>(at, load<u32>(load<u32>(at)));
    store<u32>(at, load<u32>(load<u32>(at, 4)), 4);
  }
}

/**
 * Resamples those marked lanes whose low product word shows that the sample is biased.
 * @param edgesAt the four words in which pickNeighbours has just stored the addresses of the chosen neighbours
 */
function replaceBiased(
  edgesAt: u32, startsAt: u32, endsAt: u32, targetsAt: u32, lowProducts: v128, marked: v128, seed: u32, purpose: u32, round: u32,
  node: u32,
): void {
  for (let lane: u32 = 0; lane < 4; lane++) {
    const start = load<u32>(startsAt + (lane << 2));
    const degree = load<u32>(endsAt + (lane << 2)) - start;
    if (((i32x4.bitmask(marked) >>> lane) & 1) != 0 && <u32>i32x4.extract_lane(lowProducts, 0) < rejectBelow(degree)) {
      store<u32>(edgesAt + (lane << 2), targetsAt + ((start + drawBelow(seed, purpose, round, node + lane, degree)) << 2));
    }
    lowProducts = v128.shuffle<i32>(lowProducts, lowProducts, 1, 2, 3, 0);
  }
}
