/**
 * Compares the versions that a node has heard of other nodes with those in a message. `heard` and `words` are addresses
 * of u32 arrays, with one entry for each of those other nodes:
 *
 *                bits 31 .. 6    bits 5 .. 0
 *     heard[i]   version         top of the time at which that version arrived
 *
 *                bits 31 .. 26   bits 25 .. 0
 *     words[i]   flags           version in the message
 *
 * The *Bits functions compare `count` (1 .. 32) entries and return one bit per entry. Each function handles four
 * entries at a time with SIMD, and then the rest one by one.
 * Twin: src/kernels/versions.ts.
 */
const TIME_BITS: u32 = 6;
const VERSION_MASK: u32 = 0x3ffffff;
/** An arrival time has 22 bits, and wraps around. Its top 6 bits are in `heard`, and its low 16 in a separate array. */
const TIME_MASK: u32 = 0x3fffff;
const TIME_TOP_MASK: u32 = 0x3f;
const TIME_LOW_BITS: u32 = 16;
/** A "window" sums up the recent intervals between the arrivals of a node's versions: `number << SUM_BITS | sum`. */
const SUM_BITS: u32 = 22;
const SUM_MASK: u32 = 0x3fffff;

/** Bit i is set if words[i] has any of `flags` and a later version than heard[i]. */
export function laterBits(heard: u32, words: u32, flags: u32, count: u32): u32 {
  const masks = i32x4.splat(VERSION_MASK);
  const flagMasks = i32x4.splat(flags);
  const zero = i32x4.splat(0);
  let bits: u32 = 0;
  let i: u32 = 0;
  for (; i + 4 <= count; i += 4) {
    const word = v128.load(words + (i << 2));
    const version = i32x4.shr_u(v128.load(heard + (i << 2)), TIME_BITS);
    const isLater = i32x4.gt_s(v128.and(word, masks), version);
    bits |= <u32>i32x4.bitmask(v128.and(isLater, i32x4.ne(v128.and(word, flagMasks), zero))) << i;
  }
  for (; i < count; i++) {
    const word = load<u32>(words + (i << 2));
    const version = load<u32>(heard + (i << 2)) >>> TIME_BITS;
    bits |= u32((word & flags) != 0 && (word & VERSION_MASK) > version) << i;
  }
  return bits;
}

/** Bit i is set if words[i] has any of `flags` and an earlier version than heard[i]. */
export function earlierBits(heard: u32, words: u32, flags: u32, count: u32): u32 {
  const masks = i32x4.splat(VERSION_MASK);
  const flagMasks = i32x4.splat(flags);
  const zero = i32x4.splat(0);
  let bits: u32 = 0;
  let i: u32 = 0;
  for (; i + 4 <= count; i += 4) {
    const word = v128.load(words + (i << 2));
    const version = i32x4.shr_u(v128.load(heard + (i << 2)), TIME_BITS);
    const isEarlier = i32x4.gt_s(version, v128.and(word, masks));
    bits |= <u32>i32x4.bitmask(v128.and(isEarlier, i32x4.ne(v128.and(word, flagMasks), zero))) << i;
  }
  for (; i < count; i++) {
    const word = load<u32>(words + (i << 2));
    const version = load<u32>(heard + (i << 2)) >>> TIME_BITS;
    bits |= u32((word & flags) != 0 && (word & VERSION_MASK) < version) << i;
  }
  return bits;
}

/** Bit i is set if words[i] and heard[i] differ in the version bits selected by `mask`. */
export function otherBits(heard: u32, words: u32, mask: u32, count: u32): u32 {
  const masks = i32x4.splat(mask);
  let bits: u32 = 0;
  let i: u32 = 0;
  for (; i + 4 <= count; i += 4) {
    const version = i32x4.shr_u(v128.load(heard + (i << 2)), TIME_BITS);
    const differing = v128.and(v128.xor(v128.load(words + (i << 2)), version), masks);
    bits |= <u32>i32x4.bitmask(i32x4.ne(differing, i32x4.splat(0))) << i;
  }
  for (; i < count; i++) {
    const version = load<u32>(heard + (i << 2)) >>> TIME_BITS;
    bits |= u32(((load<u32>(words + (i << 2)) ^ version) & mask) != 0) << i;
  }
  return bits;
}

/** Bit i is set if the version of heard[i] is later than `threshold`. */
export function knownBits(heard: u32, threshold: u32, count: u32): u32 {
  const thresholds = i32x4.splat(threshold);
  let bits: u32 = 0;
  let i: u32 = 0;
  for (; i + 4 <= count; i += 4) {
    const version = i32x4.shr_u(v128.load(heard + (i << 2)), TIME_BITS);
    bits |= <u32>i32x4.bitmask(i32x4.gt_s(version, thresholds)) << i;
  }
  for (; i < count; i++) bits |= u32(load<u32>(heard + (i << 2)) >>> TIME_BITS > threshold) << i;
  return bits;
}

/** Writes u32[count] to `to`: the versions heard. */
export function writeVersions(to: u32, heard: u32, count: u32): void {
  let i: u32 = 0;
  for (; i + 4 <= count; i += 4) {
    v128.store(to + (i << 2), i32x4.shr_u(v128.load(heard + (i << 2)), TIME_BITS));
  }
  for (; i < count; i++) store<u32>(to + (i << 2), load<u32>(heard + (i << 2)) >>> TIME_BITS);
}

/**
 * Writes u32[count] to `to`. Entry i is the version heard plus `flag` if bit i of `chosen` is set, the version plus
 * `otherFlag` if bit i of `others` is set, and otherwise 0. `chosen` and `others` must not overlap.
 */
export function writeChosen(
  to: u32, heard: u32, count: u32, chosen: u32, flag: u32, others: u32, otherFlag: u32,
): void {
  const laneBits = i32x4(1, 2, 4, 8);
  const zero = i32x4.splat(0);
  let i: u32 = 0;
  for (; i + 4 <= count; i += 4) {
    const isChosen = i32x4.ne(v128.and(i32x4.splat(chosen >>> i), laneBits), zero);
    const isOther = i32x4.ne(v128.and(i32x4.splat(others >>> i), laneBits), zero);
    const version = i32x4.shr_u(v128.load(heard + (i << 2)), TIME_BITS);
    const flags = v128.or(v128.and(isChosen, i32x4.splat(flag)), v128.and(isOther, i32x4.splat(otherFlag)));
    v128.store(to + (i << 2), v128.or(flags, v128.and(version, v128.or(isChosen, isOther))));
  }
  for (; i < count; i++) {
    const version = load<u32>(heard + (i << 2)) >>> TIME_BITS;
    const isChosen = (chosen >>> i) & 1;
    const isOther = (others >>> i) & 1;
    store<u32>(to + (i << 2), isChosen ? flag | version : isOther ? otherFlag | version : 0);
  }
}

/**
 * Returns 1 if any node has been silent for more than `limit` times its mean interval between versions, else 0.
 * A node with version 0 is unknown, and is skipped. The mean includes `prior` assumed intervals that sum to `priorSum`:
 *
 *     mean = (sum of the window + priorSum) / (number of intervals in the window + prior)
 *
 * The code multiplies both sides of `silence > limit * mean` by the denominator, so that it needs no division.
 * @param timeLows u16[count], the low bits of each arrival time
 * @param windows  u32[count], each node's window
 */
export function isAnySilent(
  heard: u32, timeLows: u32, windows: u32, count: u32, now: u32, prior: f64, priorSum: f64, limit: f64,
): u32 {
  const priors = f64x2.splat(prior);
  const priorSums = f64x2.splat(priorSum);
  const limits = f64x2.splat(limit);
  const zero = i32x4.splat(0);
  let any = zero;
  let i: u32 = 0;
  for (; i + 4 <= count; i += 4) {
    const word = v128.load(heard + (i << 2));
    const top = i32x4.shl(v128.and(word, i32x4.splat(TIME_TOP_MASK)), TIME_LOW_BITS);
    const heardAt = v128.or(top, v128.load16x4_u(timeLows + (i << 1)));
    const since = v128.and(i32x4.sub(i32x4.splat(now), heardAt), i32x4.splat(TIME_MASK));
    const isKnown = i32x4.ne(i32x4.shr_u(word, TIME_BITS), zero);
    const silence = v128.and(since, isKnown);
    const window = v128.load(windows + (i << 2));
    const intervals = i32x4.shr_u(window, SUM_BITS);
    const sum = v128.and(window, i32x4.splat(SUM_MASK));
    // A vector holds only two f64, so test lanes 0 and 1 first, and then move lanes 2 and 3 into their place.
    any = v128.or(any, isSilentTooLong(silence, intervals, sum, priors, priorSums, limits));
    any = v128.or(any, isSilentTooLong(
      v128.shuffle<i32>(silence, silence, 2, 3, 2, 3), v128.shuffle<i32>(intervals, intervals, 2, 3, 2, 3),
      v128.shuffle<i32>(sum, sum, 2, 3, 2, 3), priors, priorSums, limits,
    ));
  }
  if (v128.any_true(any)) return 1;
  for (; i < count; i++) {
    const word = load<u32>(heard + (i << 2));
    if (word >>> TIME_BITS == 0) continue;
    const heardAt: u32 = ((word & TIME_TOP_MASK) << TIME_LOW_BITS) | load<u16>(timeLows + (i << 1));
    const silence = (now - heardAt) & TIME_MASK;
    const window = load<u32>(windows + (i << 2));
    const intervalSum = <f64>(window & SUM_MASK) + priorSum;
    if (<f64>silence * (<f64>(window >>> SUM_BITS) + prior) > limit * intervalSum) return 1;
  }
  return 0;
}

/** The test of isAnySilent for lanes 0 and 1. All integers are below 2^31, so signed conversions are exact. */
function isSilentTooLong(
  silence: v128, intervals: v128, sum: v128, priors: v128, priorSums: v128, limits: v128,
): v128 {
  const weight = f64x2.add(f64x2.convert_low_i32x4_s(intervals), priors);
  const intervalSum = f64x2.add(f64x2.convert_low_i32x4_s(sum), priorSums);
  return f64x2.gt(f64x2.mul(f64x2.convert_low_i32x4_s(silence), weight), f64x2.mul(limits, intervalSum));
}
