/**
 * Helpers for bitmap-based rumor rounds that process 32 calling nodes at once. Bit i of a mask belongs to node i,
 * whose peer is element i of the u32[32] at `peersAt`.
 * Twin: src/kernels/rumor-words.ts.
 */
import { drawBelow, rejectBelow } from "./random";
import { NEIGHBOUR } from "../runtime/peers/peer-words";

/** Size of a bitmap with one bit for each node of a block of 1024. */
const BLOCK_BITMAP_BYTES: u32 = 128;

/** true when no node of the block of 1024 at `at` is informed. */
export function isBlank(at: u32): bool {
  let any = v128.load(at);
  for (let offset: u32 = 16; offset < BLOCK_BITMAP_BYTES; offset += 16) any = v128.or(any, v128.load(at + offset));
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
export function peersInBoth(oneAt: u32, otherAt: u32, peersAt: u32): u32 {
  let bits: u32 = 0;
  // Four peers at a time, from the last to the first, so that the first ends up in bit 0.
  for (let end = peersAt + 128; end != peersAt;) {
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
 * Picks the neighbour that each node of a block of 1024 calls. A node makes up to `fanout` calls in a round. If it has
 * more neighbours than that, each call goes to a random one. Otherwise it calls each of them in turn.
 * @param wordsAt   u32[1024]: a random word for each node, which is replaced by its neighbour, or 0 if it does not call
 * @param callersAt bits[1024] of the nodes that call, then a spare word. A node with no neighbour left loses its bit.
 * @param startsAt, endsAt u32[1024]: a node's neighbours are elements [start, end) of the u32 array at `targetsAt`
 * @param slot      which of the `fanout` calls this is
 * @param first     the first node of the block
 */
export function pickNeighbours(
  wordsAt: u32, callersAt: u32, startsAt: u32, endsAt: u32, targetsAt: u32, slot: u32, fanout: u32, seed: u32, round: u32,
  first: u32,
): void {
  // The first loop replaces each random word by the address of the chosen neighbour, and the second loads from there.
  // A node that does not call gets the address of the spare word, which holds 0.
  const zeroAt = callersAt + BLOCK_BITMAP_BYTES;
  store<u32>(zeroAt, 0);
  const slots = i32x4.splat(slot), fanouts = i32x4.splat(fanout), targets = i32x4.splat(targetsAt);
  const zeroAddresses = i32x4.splat(zeroAt), laneBits = i32x4(1, 2, 4, 8);
  for (let callersOffset: u32 = 0; callersOffset < BLOCK_BITMAP_BYTES; callersOffset += 4) {
    const callers = load<u32>(callersAt + callersOffset);
    let remainingCallers: u32 = 0;
    // Four nodes at a time: `bit` is the first one's bit in `callers`, and `at` its byte offset in the u32 arrays.
    for (let bit: u32 = 0; bit < 32; bit += 4) {
      const at = (callersOffset << 5) + (bit << 2);
      if (callers == 0) {
        v128.store(wordsAt + at, zeroAddresses);
        continue;
      }
      const starts = v128.load(startsAt + at);
      const degrees = i32x4.sub(v128.load(endsAt + at), starts);
      // The high half of word * degree selects the neighbour. The low half shows whether the word is one of the few
      // that would favour some neighbours, and must be rejected as biased (Lemire 2019).
      const products01 = i64x2.extmul_low_i32x4_u(v128.load(wordsAt + at), degrees);
      const products23 = i64x2.extmul_high_i32x4_u(v128.load(wordsAt + at), degrees);
      const isCaller: v128 = i32x4.eq(v128.and(i32x4.splat(callers >>> bit), laneBits), laneBits);
      const hasNeighbourLeft: v128 = i32x4.gt_s(degrees, slots);
      const isCalling = v128.and(isCaller, hasNeighbourLeft);
      const isSampled = i32x4.gt_s(degrees, fanouts);
      const randomIndices: v128 = v128.shuffle<i32>(products01, products23, 1, 3, 5, 7);
      const indices = v128.bitselect(randomIndices, slots, isSampled);
      const neighbourAddresses: v128 = i32x4.add(targets, i32x4.shl(i32x4.add(starts, indices), 2));
      v128.store(wordsAt + at, v128.bitselect(neighbourAddresses, zeroAddresses, isCalling));
      remainingCallers |= <u32>i32x4.bitmask(isCalling) << bit;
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
 * Draws a new neighbour for those of four nodes, from `node` on, whose sample really is biased.
 * @param purpose     id of the random stream for the new draws
 * @param addressesAt the four words in which pickNeighbours has just stored the addresses of the chosen neighbours
 */
function replaceBiased(
  addressesAt: u32, startsAt: u32, endsAt: u32, targetsAt: u32, lowProducts: v128, mayBeBiased: v128, seed: u32, purpose: u32, round: u32,
  node: u32,
): void {
  for (let lane: u32 = 0; lane < 4; lane++) {
    const start = load<u32>(startsAt + (lane << 2));
    const degree = load<u32>(endsAt + (lane << 2)) - start;
    if (((i32x4.bitmask(mayBeBiased) >>> lane) & 1) != 0 && <u32>i32x4.extract_lane(lowProducts, 0) < rejectBelow(degree)) {
      store<u32>(addressesAt + (lane << 2), targetsAt + ((start + drawBelow(seed, purpose, round, node + lane, degree)) << 2));
    }
    // extract_lane needs a constant lane, so rotate the next product into lane 0.
    lowProducts = v128.shuffle<i32>(lowProducts, lowProducts, 1, 2, 3, 0);
  }
}
