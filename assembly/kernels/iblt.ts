/**
 * Invertible Bloom lookup tables (Eppstein et al., SIGCOMM 2011; Goodrich, Mitzenmacher 2011) for 64-bit ids.
 * A table is an array of 16-byte cells, { i32 count, u32 checksum, u64 idSum }: the number of ids in the cell, the XOR
 * of their checksums, and the XOR of the ids themselves.
 *
 * The table is split into equal partitions, one per hash function; the parameter `hashes` is their number. Every id is
 * in one cell of each partition. The low word of the id's XXH64 is its `checksum`, and the high word is its `step`.
 * A hash of checksum + i * step selects its cell in partition i.
 * Twin: src/kernels/iblt.ts.
 */
import { xxh64Of8, xxh64High } from "./xxhash";

/** log2 of the bytes of a cell. */
const CELL_SHIFT: u32 = 4;

/**
 * Adds (sign 1) or removes (sign -1) ids.
 * @param tableAt cells[hashes * partCells], aligned to 16
 * @param partCells cells of a partition, 1 .. 2^21
 * @param hashes 2 .. 8
 * @param idsAt u64[count]
 */
export function ibltAdd(
  tableAt: u32, partCells: u32, hashes: u32, seed: u32, idsAt: u32, count: u32, sign: i32,
): void {
  const end = idsAt + (count << 3);
  // A cell is one vector: `countLane` is added to its count, and `xorLanes` is XORed into its checksum and id sum.
  const countLane = i32x4.replace_lane(i32x4.splat(0), 0, sign);
  for (let p = idsAt; p < end; p += 8) {
    const checksum = xxh64Of8(load<u32>(p), load<u32>(p, 4), seed, 0);
    const step = xxh64High();
    const xorLanes = i64x2(<u64>checksum << 32, load<u64>(p));
    let partAt = tableAt;
    let word = checksum;
    for (let i: u32 = 0; i < hashes; i++) {
      const cell = partAt + (scaleBelow(mixWord(word), partCells) << CELL_SHIFT);
      v128.store(cell, i32x4.add(v128.xor(v128.load(cell), xorLanes), countLane));
      partAt += partCells << CELL_SHIFT;
      word += step;
    }
  }
}

/** Subtracts the cells at `otherAt` from those at `tableAt`. The result contains the difference of two sets. */
export function ibltSubtract(tableAt: u32, otherAt: u32, cells: u32): void {
  const end = tableAt + (cells << CELL_SHIFT);
  let q = otherAt;
  for (let p = tableAt; p < end; p += 16, q += 16) {
    const a = v128.load(p), b = v128.load(q);
    // The shuffle takes the count from a - b (lane 0), and the checksum and id sum from a ^ b (lanes 5 to 7).
    v128.store(p, v128.shuffle<i32>(i32x4.sub(a, b), v128.xor(a, b), 0, 5, 6, 7));
  }
}

/** Number of cells that are not empty; 0 when ibltPeel has found all ids. */
export function ibltOccupied(tableAt: u32, cells: u32): u32 {
  const end = tableAt + (cells << CELL_SHIFT);
  let occupied: u32 = 0;
  for (let p = tableAt; p < end; p += 16) occupied += u32(v128.any_true(v128.load(p)));
  return occupied;
}

/**
 * Finds ids that are alone in a cell and removes them, until none is left.
 * @param outAt cells[hashes * partCells]: one per id found, its count 1 (added) or -1 (removed)
 * @param stackAt u32[hashes * hashes * partCells], overwritten
 * @returns ids found
 */
export function ibltPeel(
  tableAt: u32, partCells: u32, hashes: u32, seed: u32, outAt: u32, stackAt: u32,
): u32 {
  const cells = partCells * hashes;
  let found: u32 = 0;
  for (let start: u32 = 0; start < cells; start++) {
    if (!hasUnitCount(tableAt + (start << CELL_SHIFT))) continue;
    store<u32>(stackAt, start);
    // The stack holds the indexes of `depth` cells that may contain a single id.
    for (let depth: u32 = 1; depth != 0; ) {
      const index = load<u32>(stackAt + (--depth << 2));
      const cell = tableAt + (index << CELL_SHIFT);
      if (!hasUnitCount(cell)) continue;
      const idLow = load<u32>(cell, 8), idHigh = load<u32>(cell, 12);
      const checksum = xxh64Of8(idLow, idHigh, seed, 0);
      const step = xxh64High();
      if (checksum != load<u32>(cell, 4)) continue;
      // Guard against a chance match of the checksum: the id must also map to this cell.
      const part = index / partCells;
      if (scaleBelow(mixWord(checksum + part * step), partCells) + part * partCells != index) continue;
      // Each found id empties its cell, so a valid table yields at most `cells` ids.
      if (found == cells) return found;
      const removed = v128.load(cell);
      v128.store(outAt + (found++ << CELL_SHIFT), removed);
      // Remove the id from its cell in every partition, and push the cells that may now hold a single id.
      let firstOfPart: u32 = 0;
      let word = checksum;
      for (let i: u32 = 0; i < hashes; i++) {
        const other = firstOfPart + scaleBelow(mixWord(word), partCells);
        const at = tableAt + (other << CELL_SHIFT);
        const before = v128.load(at);
        // Subtract one cell from another, as in ibltSubtract.
        v128.store(at, v128.shuffle<i32>(i32x4.sub(before, removed), v128.xor(before, removed), 0, 5, 6, 7));
        if (hasUnitCount(at)) store<u32>(stackAt + (depth++ << 2), other);
        firstOfPart += partCells;
        word += step;
      }
    }
  }
  return found;
}

/** Whether the count is 1 or -1. Only then can the cell contain a single id; the checksum tells whether it does. */
function hasUnitCount(cell: u32): bool {
  const count = load<i32>(cell);
  return count * count == 1;
}

/** The MurmurHash3 finaliser. It decorrelates the cells of one id, whose input words differ only by a fixed step. */
function mixWord(word: u32): u32 {
  let h = word;
  h = (h ^ (h >>> 16)) * 0x85ebca6b;
  h = (h ^ (h >>> 13)) * 0xc2b2ae35;
  return h ^ (h >>> 16);
}

/** `word` scaled from 0 .. 2^32 - 1 to 0 .. bound - 1. */
function scaleBelow(word: u32, bound: u32): u32 {
  return <u32>((<u64>word * <u64>bound) >>> 32);
}
