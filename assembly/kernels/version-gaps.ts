/**
 * Rows of up to 32 versions below 2^16, a word each, and their gaps to other versions. A gap is 0 when the other
 * version is not smaller. A digest has the versions of a row as u16. Twin: src/shared/kernels/version-gaps.ts.
 */

/** Parts of the result of gapsBelow: the sum has 21 bits, the number has 6 bits. */
const NUMBER_SHIFT: u32 = 21;
const WIDER_SHIFT: u32 = 27;

/** Writes the digest of a row. An odd count gets a last u16 of zero. */
export function writeDigest(digest: u32, row: u32, count: u32): void {
  let i: u32 = 0;
  for (; i + 8 <= count; i += 8) {
    const at = row + (i << 2);
    v128.store(digest + (i << 1), i16x8.narrow_i32x4_u(v128.load(at), v128.load(at, 16)));
  }
  for (; i < count; i++) store<u16>(digest + (i << 1), load<u32>(row + (i << 2)));
  if ((count & 1) != 0) store<u16>(digest + (count << 1), 0);
}

/** Writes u32[count] to `gaps`: how far the row is ahead of the digest. @returns their sum */
export function writeGaps(gaps: u32, row: u32, digest: u32, count: u32): u32 {
  let sums = i32x4.splat(0);
  let i: u32 = 0;
  for (; i + 4 <= count; i += 4) {
    const gap = i16x8.sub_sat_u(v128.load(row + (i << 2)), v128.load16x4_u(digest + (i << 1)));
    v128.store(gaps + (i << 2), gap);
    sums = i32x4.add(sums, gap);
  }
  let sum = sumOf(sums);
  for (; i < count; i++) {
    const own = load<u32>(row + (i << 2));
    const gap = own - min<u32>(own, load<u16>(digest + (i << 1)));
    store<u32>(gaps + (i << 2), gap);
    sum += gap;
  }
  return sum;
}

/**
 * How far the versions of a row are behind `newest`.
 * @returns from the lowest bit: the sum of the gaps, the number of gaps above 0, and 1 when a gap is wider than `widest`
 */
export function gapsBelow(row: u32, count: u32, newest: u32, widest: u32): u32 {
  const zero = i32x4.splat(0);
  let sums = zero;
  let widests = zero;
  let i: u32 = 0;
  for (; i + 4 <= count; i += 4) {
    const gap = i16x8.sub_sat_u(i32x4.splat(newest), v128.load(row + (i << 2)));
    sums = i32x4.add(sums, v128.or(gap, v128.and(i32x4.ne(gap, zero), i32x4.splat(1 << NUMBER_SHIFT))));
    widests = i32x4.max_u(widests, gap);
  }
  let sum = sumOf(sums);
  let isWider = u32(v128.any_true(i32x4.gt_u(widests, i32x4.splat(widest))));
  for (; i < count; i++) {
    const gap = newest - min<u32>(newest, load<u32>(row + (i << 2)));
    sum += gap | (u32(gap != 0) << NUMBER_SHIFT);
    isWider |= u32(gap > widest);
  }
  return sum | (isWider << WIDER_SHIFT);
}

/** Index of the widest of u32[count] gaps; of equal gaps the first. */
export function widestGap(gaps: u32, count: u32): u32 {
  // A key is a gap above its index, counted backwards.
  let places = i32x4(31, 30, 29, 28);
  let keys = i32x4.splat(0);
  let i: u32 = 0;
  for (; i + 4 <= count; i += 4) {
    keys = i32x4.max_u(keys, v128.or(i32x4.shl(v128.load(gaps + (i << 2)), 5), places));
    places = i32x4.sub(places, i32x4.splat(4));
  }
  keys = i32x4.max_u(keys, v128.shuffle<i32>(keys, keys, 2, 3, 0, 1));
  let key = max<u32>(i32x4.extract_lane(keys, 0), i32x4.extract_lane(keys, 1));
  for (; i < count; i++) key = max<u32>(key, (load<u32>(gaps + (i << 2)) << 5) | (31 - i));
  return 31 - (key & 31);
}

function sumOf(lanes: v128): u32 {
  const pairs = i32x4.add(lanes, v128.shuffle<i32>(lanes, lanes, 2, 3, 0, 1));
  return i32x4.extract_lane(pairs, 0) + i32x4.extract_lane(pairs, 1);
}
