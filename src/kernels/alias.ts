/**
 * Alias tables (Walker's method), which sample an item by weight in constant time.
 *
 * A table has one column per item, and each column stands for the mean weight. A "light" item weighs less than that, so
 * it fills its column only up to a threshold. The rest of the column goes to another, "heavy" item: the column's alias.
 * To sample, choose a column and a height in it. For the weights 1 and 3:
 *
 *     column 0: threshold 0.5, alias 1     item 0 below the threshold, item 1 above it
 *     column 1: full                       always item 1
 *
 * Names that end in `At` are byte addresses. `>>> 2` turns one into an index of `u32`, and `>>> 3` of `f64`.
 * `weights`, `table` and `list` are such indexes, of an array's first entry: item i weighs `f64[weights + i]`.
 * A processor cannot predict the choices here, so the code selects without a branch: `a ^ ((a ^ b) & mask)` is a if the
 * mask is 0, and b if it is -1.
 * TypeScript version of assembly/kernels/alias.ts, with identical floating-point operations.
 */
import { f64, u32 } from "./memory.js";

/** Thresholds are fixed-point fractions of a column, in units of 2^-32. */
const COLUMN_UNITS = 2 ** 32;
const FULL_COLUMN = 0xffffffff;

/**
 * Builds the table of `count` weights: u32[2 * count], threshold and alias of each column.
 * An item of weight 0 is never chosen. Thresholds are rounded down to 2^-32 of a column.
 * @param weightsAt f64[count], not negative, their sum positive and finite; read only
 * @param scratchAt u32[count]
 */
export function aliasBuild(
  weightsAt: number,
  tableAt: number,
  count: number,
  scratchAt: number,
): void {
  const f64s = f64;
  const u32s = u32;
  const weights = weightsAt >>> 3;
  const table = tableAt >>> 2;
  let total = 0;
  for (let i = weights; i < weights + count; i++) total += f64s[i]!;
  const columnsPerWeight = count / total;
  // The scratch list holds item numbers:  | light items, read forwards -> | <- heavy items, read backwards |
  const list = scratchAt >>> 2;
  const lightsEnd = list + partition(weights, columnsPerWeight, count, list);
  let lightIndex = list;
  let heavyIndex = list + count - 1;
  // When no item is heavy, all are equal except for rounding errors, and each fills its own column.
  if (heavyIndex < lightsEnd) {
    for (let i = 0; i < count; i++) setColumn(table, i, FULL_COLUMN, i);
    return;
  }
  let heavy = u32s[heavyIndex]!;
  // The part of the heavy item that is not in a column yet, as a number of columns.
  let heavyLeft = f64s[weights + heavy]! * columnsPerWeight;
  while (lightIndex < lightsEnd && heavyIndex > lightsEnd) {
    // Each pass completes one column, in one of two ways:
    // - Usually, the next light item comes in. It gets its column, and the current heavy item is the alias.
    // - If the heavy item is "spent" (less than a column of it is left), the next heavy item comes in and replaces it.
    //   The spent item gets its own column, and its replacement is the alias.
    const isHeavySpent = +(heavyLeft < 1);
    const spentMask = -isHeavySpent;
    const light = u32s[lightIndex]!;
    const nextHeavy = u32s[heavyIndex - 1]!;
    const incoming = light ^ ((light ^ nextHeavy) & spentMask); // spent ? nextHeavy : light
    const incomingSize = f64s[weights + incoming]! * columnsPerWeight;
    const column = light ^ ((light ^ heavy) & spentMask); // spent ? heavy : light
    const heavyThreshold = thresholdOf(heavyLeft);
    const lightThreshold = thresholdOf(incomingSize);
    // spent ? heavyThreshold : lightThreshold
    const threshold = lightThreshold ^ ((lightThreshold ^ heavyThreshold) & spentMask);
    heavy ^= (heavy ^ nextHeavy) & spentMask; // spent ? nextHeavy : heavy
    setColumn(table, column, threshold, heavy);
    // In both cases, the incoming item adds its size to what is left, and one column is used up.
    heavyLeft += incomingSize - 1;
    heavyIndex -= isHeavySpent;
    lightIndex += 1 - isHeavySpent;
  }
  // At most one of these loops runs. Remaining light items are topped up from the last heavy item, and each remaining
  // heavy item from the next one.
  for (; lightIndex < lightsEnd; lightIndex++) {
    const light = u32s[lightIndex]!;
    setColumn(table, light, thresholdOf(f64s[weights + light]! * columnsPerWeight), heavy);
  }
  for (; heavyIndex > lightsEnd; heavyIndex--) {
    const nextHeavy = u32s[heavyIndex - 1]!;
    setColumn(table, heavy, heavyLeft < 1 ? thresholdOf(heavyLeft) : FULL_COLUMN, nextHeavy);
    heavyLeft += f64s[weights + nextHeavy]! * columnsPerWeight - 1;
    heavy = nextHeavy;
  }
  // The last heavy item fills a whole column, except for rounding errors.
  setColumn(table, heavy, FULL_COLUMN, heavy);
}

/** Converts a fraction of a column to a threshold, modulo 2^32. */
function thresholdOf(part: number): number {
  return (part * COLUMN_UNITS) | 0;
}

/**
 * Writes light items to the front of `list` and heavy items to the back. To avoid a branch, each item is written at
 * both ends and only one cursor advances. An item's size is computed exactly as in aliasBuild. Otherwise rounding could
 * give a light item the size 1 there, and its threshold would wrap to 0.
 * @returns the number of light items
 */
function partition(weights: number, columnsPerWeight: number, count: number, list: number): number {
  const f64s = f64;
  const u32s = u32;
  let front = list;
  let back = list + count - 1;
  for (let i = 0; i < count; i++) {
    const isLight = +(f64s[weights + i]! * columnsPerWeight < 1);
    u32s[front] = i;
    u32s[back] = i;
    front += isLight;
    back += isLight - 1;
  }
  return front - list;
}

/** Samples an item, given a uniformly chosen column and a random 32-bit word. */
export function aliasItem(tableAt: number, column: number, word: number): number {
  const cell = (tableAt >>> 2) + column * 2;
  const alias = u32[cell + 1]!;
  const threshold = u32[cell]!;
  const aliasMask = -+(word >>> 0 >= threshold);
  return (column ^ ((column ^ alias) & aliasMask)) >>> 0;
}

function setColumn(table: number, column: number, threshold: number, alias: number): void {
  u32[table + column * 2] = threshold;
  u32[table + column * 2 + 1] = alias;
}
