/**
 * Compares version vectors (rows of u16). A "digest" is a copy of a row, and a "gap" is how far one version is ahead of
 * another, or 0 if it is not ahead. Twin: src/kernels/version-gaps.ts.
 */

/** Writes the digest of a row. If `count` is odd, a zero u16 pads it to a whole word. */
export function writeDigest(digest: u32, row: u32, count: u32): void {
  let i: u32 = 0;
  for (; i + 8 <= count; i += 8) v128.store(digest + (i << 1), v128.load(row + (i << 1)));
  for (; i < count; i++) store<u16>(digest + (i << 1), load<u16>(row + (i << 1)));
  if ((count & 1) != 0) store<u16>(digest + (count << 1), 0);
}

/**
 * Writes u32[count] to `gaps`: how far the row is ahead of the digest.
 * @returns their sum
 */
export function writeGaps(gaps: u32, row: u32, digest: u32, count: u32): u32 {
  let sums = i32x4.splat(0);
  let i: u32 = 0;
  for (; i + 4 <= count; i += 4) {
    // There is no saturating subtraction of u32 lanes. The one for u16 works, because each lane's upper half is 0.
    const gap = i16x8.sub_sat_u(v128.load16x4_u(row + (i << 1)), v128.load16x4_u(digest + (i << 1)));
    v128.store(gaps + (i << 2), gap);
    sums = i32x4.add(sums, gap);
  }
  let sum = sumOf(sums);
  for (; i < count; i++) {
    const own: u32 = load<u16>(row + (i << 1));
    const gap = own - min<u32>(own, load<u16>(digest + (i << 1)));
    store<u32>(gaps + (i << 2), gap);
    sum += gap;
  }
  return sum;
}

/**
 * Measures how far the versions of a row are behind `newest`. `count` is at most 32,768.
 * @param out u32[3]: the sum of the gaps, the number of gaps above 0, the widest gap
 */
export function gapsBelow(out: u32, row: u32, count: u32, newest: u32): void {
  const newests = i16x8.splat(<i16>newest);
  const ones = i16x8.splat(1);
  const zero: v128 = i32x4.splat(0);
  let sums = zero;
  let gapCounts = zero;
  let widests = zero;
  let i: u32 = 0;
  for (; i + 8 <= count; i += 8) {
    const gap = i16x8.sub_sat_u(newests, v128.load(row + (i << 1)));
    sums = i32x4.add(sums, i32x4.extadd_pairwise_i16x8_u(gap));
    gapCounts = i16x8.add(gapCounts, i16x8.min_u(gap, ones));
    widests = i16x8.max_u(widests, gap);
  }
  let sum = sumOf(sums);
  let positiveGaps = sumOf(i32x4.extadd_pairwise_i16x8_u(gapCounts));
  let widest = largestOf(i32x4.max_u(i32x4.extend_low_i16x8_u(widests), i32x4.extend_high_i16x8_u(widests)));
  for (; i < count; i++) {
    const gap = newest - min<u32>(newest, load<u16>(row + (i << 1)));
    sum += gap;
    positiveGaps += u32(gap != 0);
    widest = max<u32>(widest, gap);
  }
  store<u32>(out, sum);
  store<u32>(out, positiveGaps, 4);
  store<u32>(out, widest, 8);
}

/** Index of the widest of up to 32 gaps (u32 each). Ties go to the first. */
export function widestGap(gaps: u32, count: u32): u32 {
  // A gap's key is `gap << 5 | (31 - index)`. The largest key has the widest gap and, among ties, the lowest index.
  let reversedIndexes = i32x4(31, 30, 29, 28);
  let keys = i32x4.splat(0);
  let i: u32 = 0;
  for (; i + 4 <= count; i += 4) {
    keys = i32x4.max_u(keys, v128.or(i32x4.shl(v128.load(gaps + (i << 2)), 5), reversedIndexes));
    reversedIndexes = i32x4.sub(reversedIndexes, i32x4.splat(4));
  }
  let key = largestOf(keys);
  for (; i < count; i++) key = max<u32>(key, (load<u32>(gaps + (i << 2)) << 5) | (31 - i));
  return 31 - (key & 31);
}

function largestOf(lanes: v128): u32 {
  const pairs = i32x4.max_u(lanes, v128.shuffle<i32>(lanes, lanes, 2, 3, 0, 1));
  return max<u32>(i32x4.extract_lane(pairs, 0), i32x4.extract_lane(pairs, 1));
}
function sumOf(lanes: v128): u32 {
  const pairs = i32x4.add(lanes, v128.shuffle<i32>(lanes, lanes, 2, 3, 0, 1));
  return i32x4.extract_lane(pairs, 0) + i32x4.extract_lane(pairs, 1);
}
