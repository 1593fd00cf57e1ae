/**
 * Compares the versions that a node has heard with those in a message. Each word of `heard` packs a 26-bit version
 * above 6 timestamp bits. The message's `words` have a version in their low 26 bits, and flags above them. The *Bits
 * functions compare `count` (1 .. 32) entries and return one bit per entry.
 * Twin: src/shared/kernels/versions.ts.
 */
const TIME_BITS: u32 = 6;
const VERSION_MASK: u32 = 0x3ffffff;
/** A full timestamp has 22 bits, and wraps around. Only its top TIME_BITS are in `heard`. */
const TIME_MASK: u32 = 0x3fffff;
/** An interval window packs the number of intervals into the high bits, and their sum into the low SUM_BITS. */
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

/** Bit i is set if the version of heard[i] is later than `least`. */
export function knownBits(heard: u32, least: u32, count: u32): u32 {
  const leasts = i32x4.splat(least);
  let bits: u32 = 0;
  let i: u32 = 0;
  for (; i + 4 <= count; i += 4) {
    const version = i32x4.shr_u(v128.load(heard + (i << 2)), TIME_BITS);
    bits |= <u32>i32x4.bitmask(i32x4.gt_s(version, leasts)) << i;
  }
  for (; i < count; i++) bits |= u32(load<u32>(heard + (i << 2)) >>> TIME_BITS > least) << i;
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
  const lanes = i32x4(1, 2, 4, 8);
  const zero = i32x4.splat(0);
  let i: u32 = 0;
  for (; i + 4 <= count; i += 4) {
    const isChosen = i32x4.ne(v128.and(i32x4.splat(chosen >>> i), lanes), zero);
    const isOther = i32x4.ne(v128.and(i32x4.splat(others >>> i), lanes), zero);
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
 * Returns 1 if any known node has been silent for more than `limit` times its mean interval between versions, else 0.
 * The mean covers the node's window, plus `prior` assumed intervals that sum to `priorSum`.
 * @param heard   u32[count]; the low 6 bits are the top bits of the last version's 22-bit arrival time
 * @param last    u16[count], the low 16 bits of that time
 * @param windows u32[count], each node's interval window (see SUM_BITS)
 */
export function isAnySilent(
  heard: u32, last: u32, windows: u32, count: u32, now: u32, prior: f64, priorSum: f64, limit: f64,
): u32 {
  const priors = f64x2.splat(prior);
  const priorSums = f64x2.splat(priorSum);
  const limits = f64x2.splat(limit);
  const zero = i32x4.splat(0);
  let any = zero;
  let i: u32 = 0;
  for (; i + 4 <= count; i += 4) {
    const word = v128.load(heard + (i << 2));
    const top = i32x4.shl(v128.and(word, i32x4.splat(0x3f)), 16);
    const heardAt = v128.or(top, v128.load16x4_u(last + (i << 1)));
    const since = v128.and(i32x4.sub(i32x4.splat(now), heardAt), i32x4.splat(TIME_MASK));
    const isKnown = i32x4.ne(i32x4.shr_u(word, TIME_BITS), zero);
    const silence = v128.and(since, isKnown);
    const window = v128.load(windows + (i << 2));
    const samples = i32x4.shr_u(window, SUM_BITS);
    const sum = v128.and(window, i32x4.splat(SUM_MASK));
    any = v128.or(any, exceeds(silence, samples, sum, priors, priorSums, limits));
    any = v128.or(any, exceeds(
      v128.shuffle<i32>(silence, silence, 2, 3, 2, 3), v128.shuffle<i32>(samples, samples, 2, 3, 2, 3),
      v128.shuffle<i32>(sum, sum, 2, 3, 2, 3), priors, priorSums, limits,
    ));
  }
  if (v128.any_true(any)) return 1;
  for (; i < count; i++) {
    const word = load<u32>(heard + (i << 2));
    if (word >>> TIME_BITS == 0) continue;
    const silence = (now - (((word & 0x3f) << 16) | load<u16>(last + (i << 1)))) & TIME_MASK;
    const window = load<u32>(windows + (i << 2));
    const intervalSum = <f64>(window & SUM_MASK) + priorSum;
    if (<f64>silence * (<f64>(window >>> SUM_BITS) + prior) > limit * intervalSum) return 1;
  }
  return 0;
}
/** silence > limit * mean interval, multiplied out, for the two low lanes. All integers are below 2^31. */
function exceeds(
  silence: v128, samples: v128, sum: v128, priors: v128, priorSums: v128, limits: v128,
): v128 {
  const weight = f64x2.add(f64x2.convert_low_i32x4_s(samples), priors);
  const intervalSum = f64x2.add(f64x2.convert_low_i32x4_s(sum), priorSums);
  return f64x2.gt(f64x2.mul(f64x2.convert_low_i32x4_s(silence), weight), f64x2.mul(limits, intervalSum));
}
