/**
 * Alias tables (Walker 1977) for weighted sampling in constant time. A table has one column per item, and all columns
 * hold the same weight. An item is "light" if it weighs less than a column, and "heavy" otherwise. An item that does
 * not fill its own column shares it with a heavy item, the column's "alias". For the weights 1 and 3:
 *
 *     column 0: half item 0, half item 1 (threshold 2^31, alias 1)
 *     column 1: all item 1
 *
 * To sample, choose a random column. A random word below its threshold selects its own item, and any other its alias.
 *
 * The table is built in one sweep (Hübschle-Schneider, Sanders 2019, Parallel Weighted Random Sampling, section 4.1).
 * The f64 operations have a fixed order, so both backends produce the same bytes.
 * Twin: src/kernels/alias.ts.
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
    // Each iteration completes one column. A processor cannot predict which of the two cases comes next, so the code
    // selects with a mask: `a ^ ((a ^ b) & spentMask)` means `isHeavySpent ? b : a`. With branches it would read:
    //   if (isHeavySpent) { setColumn(heavy, heavyThreshold, nextHeavy); heavy = nextHeavy; }
    //   else { setColumn(light, lightThreshold, heavy); move on to the next light item; }
    const isHeavySpent = u32(heavyLeft < 1);
    const spentMask = 0 - isHeavySpent;
    const light = load<u32>(lightAt);
    const nextHeavy = load<u32>(heavyAt - 4);
    const incoming = light ^ ((light ^ nextHeavy) & spentMask);
    const incomingColumns = load<f64>(weightsAt + (incoming << 3)) * columnsPerWeight;
    const column = light ^ ((light ^ heavy) & spentMask);
    const heavyThreshold = thresholdOf(heavyLeft);
    const lightThreshold = thresholdOf(incomingColumns);
    heavy ^= (heavy ^ nextHeavy) & spentMask;
    setColumn(tableAt, column, lightThreshold ^ ((lightThreshold ^ heavyThreshold) & spentMask), heavy);
    // The incoming item adds its weight, and the completed column takes away 1.
    heavyLeft += incomingColumns - 1;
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

/** Converts a part of a column to a threshold. A part of 1 or more wraps around, so callers discard that result. */
function thresholdOf(part: f64): u32 {
  return <u32><i64>(part * COLUMN_UNITS);
}

/**
 * Lists the light items from the front of u32[count], and the heavy ones from its back, both in ascending order. To
 * avoid a branch, each item is written at both ends, but only one end advances. The test for "light" must use the same
 * product as the threshold does. Otherwise rounding could give a light item a part of 1, whose threshold wraps to 0.
 * @returns the number of light items
 */
function partition(weightsAt: u32, columnsPerWeight: f64, count: u32, listAt: u32): u32 {
  let front = listAt;
  let back = listAt + (count << 2) - 4;
  for (let i: u32 = 0; i < count; i++) {
    const frontStep = u32(load<f64>(weightsAt + (i << 3)) * columnsPerWeight < 1) << 2;
    store<u32>(front, i);
    store<u32>(back, i);
    front += frontStep;
    back -= 4 - frontStep;
  }
  return (front - listAt) >>> 2;
}

/** Samples an item, given a random column and a random word. */
export function aliasItem(tableAt: u32, column: u32, word: u32): u32 {
  const cell = load<u64>(tableAt + (column << 3));
  const alias: u32 = <u32>(cell >>> 32);
  const threshold: u32 = <u32>cell;
  // This is `word >= threshold ? alias : column`. The processor cannot predict it, so a mask is faster than a branch.
  return column ^ ((column ^ alias) & (0 - u32(word >= threshold)));
}

function setColumn(tableAt: u32, column: u32, threshold: u32, alias: u32): void {
  store<u32>(tableAt + (column << 3), threshold);
  store<u32>(tableAt + (column << 3), alias, 4);
}
