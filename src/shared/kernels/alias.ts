/**
 * Alias tables for constant-time weighted sampling. Each column holds its own item and an alias, and a threshold
 * decides between them. "Light" items weigh less than one column and are topped up from "heavy" ones.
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
  const values = f64;
  const words = u32;
  const weights = weightsAt >>> 3;
  const table = tableAt >>> 2;
  let total = 0;
  for (let i = weights; i < weights + count; i++) total += values[i]!;
  const columnsPerWeight = count / total;
  // The scratch list has the light items at its front, read forwards, and the heavy ones at its back, read backwards.
  let lightAt = scratchAt >>> 2;
  const lightsEnd = lightAt + partition(weights, columnsPerWeight, count, lightAt);
  let heavyAt = lightAt + count - 1;
  // When no item is heavy, all are equal except for rounding errors, and each fills its own column.
  if (heavyAt < lightsEnd) {
    for (let i = 0; i < count; i++) setColumn(table, i, FULL_COLUMN, i);
    return;
  }
  let heavy = words[heavyAt]!;
  // The part of the heavy item that is not in a column yet, as a number of columns.
  let heavyLeft = values[weights + heavy]! * columnsPerWeight;
  while (lightAt < lightsEnd && heavyAt > lightsEnd) {
    // When the heavy item has less than a column left, the next heavy item fills this column up. Otherwise the heavy
    // item fills up the column of a light one. The code uses masks, because a processor cannot predict which case comes
    // next: `a ^ ((a ^ b) & mask)` is b if the heavy item is spent, and a otherwise.
    const isHeavySpent = +(heavyLeft < 1);
    const mask = -isHeavySpent;
    const light = words[lightAt]!;
    const nextHeavy = words[heavyAt - 1]!;
    const incoming = light ^ ((light ^ nextHeavy) & mask);
    const part = values[weights + incoming]! * columnsPerWeight;
    const column = light ^ ((light ^ heavy) & mask);
    const heavyThreshold = thresholdOf(heavyLeft);
    const lightThreshold = thresholdOf(part);
    heavy ^= (heavy ^ nextHeavy) & mask;
    setColumn(table, column, lightThreshold ^ ((lightThreshold ^ heavyThreshold) & mask), heavy);
    heavyLeft += part - 1;
    heavyAt -= isHeavySpent;
    lightAt += 1 - isHeavySpent;
  }
  // At most one of these loops runs. Remaining light items are topped up from the last heavy item, and each remaining
  // heavy item from the next one.
  for (; lightAt < lightsEnd; lightAt++) {
    const light = words[lightAt]!;
    setColumn(table, light, thresholdOf(values[weights + light]! * columnsPerWeight), heavy);
  }
  for (; heavyAt > lightsEnd; heavyAt--) {
    const nextHeavy = words[heavyAt - 1]!;
    setColumn(table, heavy, heavyLeft < 1 ? thresholdOf(heavyLeft) : FULL_COLUMN, nextHeavy);
    heavyLeft += values[weights + nextHeavy]! * columnsPerWeight - 1;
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
 * both ends and only one cursor advances. The test uses the same product as the threshold, because a fraction of
 * exactly 1 would wrap to 0.
 * @returns number of items that need less than a column
 */
function partition(weights: number, columnsPerWeight: number, count: number, list: number): number {
  const values = f64;
  const words = u32;
  let front = list;
  let back = list + count - 1;
  for (let i = 0; i < count; i++) {
    const step = +(values[weights + i]! * columnsPerWeight < 1);
    words[front] = i;
    words[back] = i;
    front += step;
    back += step - 1;
  }
  return front - list;
}

/** Samples an item, given a uniformly chosen column and a random 32-bit word. */
export function aliasItem(tableAt: number, column: number, word: number): number {
  const cell = (tableAt >>> 2) + column * 2;
  // The processor cannot predict this comparison, so a mask is faster than a branch.
  return (column ^ ((column ^ u32[cell + 1]!) & -+(word >>> 0 >= u32[cell]!))) >>> 0;
}

function setColumn(table: number, column: number, threshold: number, alias: number): void {
  u32[table + column * 2] = threshold;
  u32[table + column * 2 + 1] = alias;
}
