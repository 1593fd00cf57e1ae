/**
 * Alias tables (Walker 1977) for weighted sampling in constant time. Each of n columns holds 1/n of the total weight. A
 * random word below a column's threshold selects its own item; any other word selects its alias. The table is built in
 * one sweep over light and heavy items (Hübschle-Schneider, Sanders 2019, Parallel Weighted Random Sampling, section
 * 4.1). The f64 operations have a fixed order, so both backends produce the same bytes.
 * A light item weighs less than one column; all others are heavy.
 * Twin: src/shared/kernels/alias.ts.
 */

/** 2^32: a threshold is the share of a column that its own item has, in units of 2^-32. */
const COLUMN_UNITS: f64 = 4294967296;
const FULL_COLUMN: u32 = 0xffffffff;

/**
 * Builds the table of `count` weights: u32[2 * count], threshold and alias of each column.
 * An item of weight 0 is never chosen. Thresholds are rounded down to 2^-32 of a column.
 * @param weightsAt f64[count], not negative, their sum positive and finite; read only
 * @param scratchAt u32[count]
 */
export function aliasBuild(weightsAt: u32, tableAt: u32, count: u32, scratchAt: u32): void {
  let total: f64 = 0;
  for (let i: u32 = 0; i < count; i++) total += load<f64>(weightsAt + (i << 3));
  const columnsPerWeight = <f64>count / total;
  // The scratch list has the light items at its front, read forwards, and the heavy ones at its back, read backwards.
  let lightAt = scratchAt;
  const lightsEnd = scratchAt + (partition(weightsAt, columnsPerWeight, count, scratchAt) << 2);
  let heavyAt = scratchAt + (count << 2) - 4;
  // When no item is heavy, all are equal except for rounding errors, and each fills its own column.
  if (heavyAt < lightsEnd) {
    for (let i: u32 = 0; i < count; i++) setColumn(tableAt, i, FULL_COLUMN, i);
    return;
  }
  let heavy = load<u32>(heavyAt);
  // The part of the heavy item that is not in a column yet, as a number of columns.
  let heavyLeft = load<f64>(weightsAt + (heavy << 3)) * columnsPerWeight;
  while (lightAt < lightsEnd && heavyAt > lightsEnd) {
    // When the heavy item has less than a column left, the next heavy item fills this column up. Otherwise the heavy
    // item fills up the column of a light one. The code uses masks, because a processor cannot predict which case comes
    // next: `a ^ ((a ^ b) & mask)` is b if the heavy item is spent, and a otherwise.
    const isHeavySpent = u32(heavyLeft < 1);
    const mask = 0 - isHeavySpent;
    const light = load<u32>(lightAt);
    const nextHeavy = load<u32>(heavyAt - 4);
    const incoming = light ^ ((light ^ nextHeavy) & mask);
    const part = load<f64>(weightsAt + (incoming << 3)) * columnsPerWeight;
    const column = light ^ ((light ^ heavy) & mask);
    const heavyThreshold = thresholdOf(heavyLeft);
    const lightThreshold = thresholdOf(part);
    heavy ^= (heavy ^ nextHeavy) & mask;
    setColumn(tableAt, column, lightThreshold ^ ((lightThreshold ^ heavyThreshold) & mask), heavy);
    heavyLeft += part - 1;
    heavyAt -= isHeavySpent << 2;
    lightAt += 4 - (isHeavySpent << 2);
  }
  // At most one of these loops runs. Remaining light items are topped up from the last heavy item, and each remaining
  // heavy item from the next one.
  for (; lightAt < lightsEnd; lightAt += 4) {
    const light = load<u32>(lightAt);
    const part = load<f64>(weightsAt + (light << 3)) * columnsPerWeight;
    setColumn(tableAt, light, thresholdOf(part), heavy);
  }
  for (; heavyAt > lightsEnd; heavyAt -= 4) {
    const nextHeavy = load<u32>(heavyAt - 4);
    setColumn(tableAt, heavy, heavyLeft < 1 ? thresholdOf(heavyLeft) : FULL_COLUMN, nextHeavy);
    heavyLeft += load<f64>(weightsAt + (nextHeavy << 3)) * columnsPerWeight - 1;
    heavy = nextHeavy;
  }
  // The last heavy item fills a whole column, except for rounding errors.
  setColumn(tableAt, heavy, FULL_COLUMN, heavy);
}

/** A part of a column in units of 2^-32, modulo 2^32; parts are below 2^31. */
function thresholdOf(part: f64): u32 {
  return <u32><i64>(part * COLUMN_UNITS);
}

/**
 * Lists items that need less than a column from the front of u32[count], and the others from its back, both in
 * ascending order. Each item is written at both ends and counted at one, which avoids a branch. The comparison uses the
 * same product as the threshold: a share of 1 would become 0.
 * @returns number of items that need less than a column
 */
function partition(weightsAt: u32, columnsPerWeight: f64, count: u32, listAt: u32): u32 {
  let front = listAt;
  let back = listAt + (count << 2) - 4;
  for (let i: u32 = 0; i < count; i++) {
    const step = u32(load<f64>(weightsAt + (i << 3)) * columnsPerWeight < 1) << 2;
    store<u32>(front, i);
    store<u32>(back, i);
    front += step;
    back -= 4 - step;
  }
  return (front - listAt) >>> 2;
}

/** Samples an item, given a random column and a random word. */
export function aliasItem(tableAt: u32, column: u32, word: u32): u32 {
  const cell = load<u64>(tableAt + (column << 3));
  // The processor cannot predict this comparison, so a mask is faster than a branch.
  return column ^ ((column ^ <u32>(cell >>> 32)) & (0 - u32(word >= <u32>cell)));
}

function setColumn(tableAt: u32, column: u32, threshold: u32, alias: u32): void {
  store<u32>(tableAt + (column << 3), threshold);
  store<u32>(tableAt + (column << 3), alias, 4);
}
