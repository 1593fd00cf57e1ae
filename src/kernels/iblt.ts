/**
 * Kernels for invertible Bloom lookup tables, which find the difference of two sets of 64-bit ids.
 *
 * A table has `hashes` partitions of `partCells` cells each, and an id is added to one cell in every partition.
 * A cell has four words: first the count of its ids, then the XORs of their checksums, low words and high words.
 * Subtracting two tables cancels the ids that they share. "Peeling" then lists the rest: it reads an id that is alone
 * in a cell, and removes it from its other cells, which may leave more ids alone.
 *
 * An id's hash has two words: xxh64Of8 returns its `checksum`, and xxh64High() then returns its `step`. In partition i,
 * checksum + i * step selects the id's cell.
 * Names that end in `At` are byte addresses, and `>>> 2` turns one into an index of `u32`.
 * TypeScript version of assembly/kernels/iblt.ts.
 */
import { CELL_CHECKSUM, CELL_ID_HIGH, CELL_ID_LOW, CELL_WORDS } from "./iblt-cells.js";
import { u32 } from "./memory.js";
import { xxh64High, xxh64Of8 } from "./xxhash.js";

const TWO_TO_MINUS_32 = 2 ** -32;

/**
 * Adds (sign 1) or removes (sign -1) ids.
 * @param tableAt cells[hashes * partCells], aligned to 16
 * @param partCells cells of a partition, 1 .. 2^21, so that the product in cellBelow is exact as a double
 * @param hashes the number of partitions, 2 .. 8
 * @param idsAt u64[count]
 */
export function ibltAdd(
  tableAt: number,
  partCells: number,
  hashes: number,
  seed: number,
  idsAt: number,
  count: number,
  sign: number,
): void {
  const words = u32;
  const table = tableAt >>> 2;
  const partWords = partCells * CELL_WORDS;
  const end = (idsAt >>> 2) + count * 2;
  for (let idWord = idsAt >>> 2; idWord < end; idWord += 2) {
    const idLow = words[idWord]!;
    const idHigh = words[idWord + 1]!;
    const checksum = xxh64Of8(idLow, idHigh, seed, 0);
    const step = xxh64High();
    let partStart = table;
    let selector = checksum | 0;
    for (let part = 0; part < hashes; part++) {
      const cell = partStart + cellBelow(selector, partCells) * CELL_WORDS;
      words[cell] = (words[cell]! + sign) | 0;
      words[cell + CELL_CHECKSUM] = words[cell + CELL_CHECKSUM]! ^ checksum;
      words[cell + CELL_ID_LOW] = words[cell + CELL_ID_LOW]! ^ idLow;
      words[cell + CELL_ID_HIGH] = words[cell + CELL_ID_HIGH]! ^ idHigh;
      partStart += partWords;
      selector = (selector + step) | 0;
    }
  }
}

/** Subtracts the cells at `otherAt` from those at `tableAt`. The result contains the difference of two sets. */
export function ibltSubtract(tableAt: number, otherAt: number, cells: number): void {
  const words = u32;
  const end = (tableAt >>> 2) + cells * CELL_WORDS;
  let other = otherAt >>> 2;
  for (let cell = tableAt >>> 2; cell < end; cell += CELL_WORDS) {
    words[cell] = (words[cell]! - words[other]!) | 0;
    words[cell + CELL_CHECKSUM] = words[cell + CELL_CHECKSUM]! ^ words[other + CELL_CHECKSUM]!;
    words[cell + CELL_ID_LOW] = words[cell + CELL_ID_LOW]! ^ words[other + CELL_ID_LOW]!;
    words[cell + CELL_ID_HIGH] = words[cell + CELL_ID_HIGH]! ^ words[other + CELL_ID_HIGH]!;
    other += CELL_WORDS;
  }
}

/** Number of cells that are not empty; 0 when a peeling has found all ids. */
export function ibltOccupied(tableAt: number, cells: number): number {
  const words = u32;
  const end = (tableAt >>> 2) + cells * CELL_WORDS;
  let occupied = 0;
  for (let cell = tableAt >>> 2; cell < end; cell += CELL_WORDS) {
    if ((words[cell]! | words[cell + 1]! | words[cell + 2]! | words[cell + 3]!) !== 0) occupied++;
  }
  return occupied;
}

/**
 * Peels the table, until no id is alone in a cell.
 * @param outAt cells[hashes * partCells]: one per id found, its count 1 (added) or -1 (removed)
 * @param stackAt u32[hashes * hashes * partCells], scratch for the indexes of cells that may hold a single id
 * @returns ids found
 */
export function ibltPeel(
  tableAt: number,
  partCells: number,
  hashes: number,
  seed: number,
  outAt: number,
  stackAt: number,
): number {
  const words = u32;
  const table = tableAt >>> 2;
  const stack = stackAt >>> 2;
  const cells = partCells * hashes;
  let out = outAt >>> 2;
  let found = 0;
  for (let first = 0; first < cells; first++) {
    if (!mayHoldOneId(words[table + first * CELL_WORDS]!)) continue;
    words[stack] = first;
    for (let stackSize = 1; stackSize !== 0;) {
      const index = words[stack + --stackSize]!;
      const cell = table + index * CELL_WORDS;
      const count = words[cell]!;
      if (!mayHoldOneId(count)) continue;
      const idLow = words[cell + CELL_ID_LOW]!;
      const idHigh = words[cell + CELL_ID_HIGH]!;
      const checksum = xxh64Of8(idLow, idHigh, seed, 0);
      const step = xxh64High();
      if (checksum !== words[cell + CELL_CHECKSUM]!) continue;
      // Guard against a chance match of the checksum: the id must also map to this cell.
      const ownPart = (index / partCells) >>> 0;
      const cellInPart = cellBelow((checksum + Math.imul(ownPart, step)) | 0, partCells);
      if (cellInPart + ownPart * partCells !== index) continue;
      // Each found id empties its cell, so a valid table contains at most `cells` ids.
      if (found === cells) return found;
      found++;
      words[out] = count;
      words[out + CELL_CHECKSUM] = checksum;
      words[out + CELL_ID_LOW] = idLow;
      words[out + CELL_ID_HIGH] = idHigh;
      out += CELL_WORDS;
      // Remove the id from its cell in every partition, and push the cells that may now hold a single id.
      let firstOfPart = 0;
      let selector = checksum | 0;
      for (let part = 0; part < hashes; part++) {
        const otherIndex = firstOfPart + cellBelow(selector, partCells);
        const other = table + otherIndex * CELL_WORDS;
        const newCount = (words[other]! - count) >>> 0;
        words[other] = newCount;
        words[other + CELL_CHECKSUM] = words[other + CELL_CHECKSUM]! ^ checksum;
        words[other + CELL_ID_LOW] = words[other + CELL_ID_LOW]! ^ idLow;
        words[other + CELL_ID_HIGH] = words[other + CELL_ID_HIGH]! ^ idHigh;
        if (mayHoldOneId(newCount)) words[stack + stackSize++] = otherIndex;
        firstOfPart += partCells;
        selector = (selector + step) | 0;
      }
    }
  }
  return found;
}

/** Whether a count is 1 or -1 (0xffffffff). The cell may still hold several ids, such as two added and one removed. */
function mayHoldOneId(count: number): boolean {
  return count === 1 || count === 0xffffffff;
}

/** Maps a word to 0 .. bound - 1. The MurmurHash3 finaliser decorrelates the cells chosen for one id. */
function cellBelow(word: number, bound: number): number {
  let h = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return (((h ^ (h >>> 16)) >>> 0) * bound * TWO_TO_MINUS_32) >>> 0;
}
