/**
 * Serialises the cells of invertible Bloom lookup tables (IBLTs), and extracts decoded ids from them.
 * In memory, a cell is 16 bytes: { i32 count, u32 checkSum, u64 idSum }.
 */
import { InputError } from "../../shared/errors.js";
import type { Workspace } from "../../shared/kernels/workspace.js";
import type { Difference } from "./id-set.js";
import { unzigzag, zigzag, type MessageReader, type MessageWriter } from "./message.js";

export const CELL_BYTES = 16;
const COUNT_MAX = 2 ** 31 - 1;

/**
 * Extracts the ids from `count` decoded cells, each of which holds exactly one id. A cell count of 1 makes the id
 * `extra`, and -1 makes it `missing`.
 */
export function cellsOf({ u32 }: Workspace, at: number, count: number): Difference {
  const first = at >>> 2;
  const ids = { extra: new Uint32Array(2 * count), missing: new Uint32Array(2 * count) };
  const wordsUsed = { extra: 0, missing: 0 };
  for (let cell = first; cell < first + 4 * count; cell += 4) {
    const side = u32[cell] === 1 ? "extra" : "missing";
    // Words 2 and 3 of the cell are idSum, which here is the id itself.
    ids[side][wordsUsed[side]++] = u32[cell + 2]!;
    ids[side][wordsUsed[side]++] = u32[cell + 3]!;
  }
  return {
    extra: new BigUint64Array(ids.extra.buffer, 0, wordsUsed.extra / 2).slice().sort(),
    missing: new BigUint64Array(ids.missing.buffer, 0, wordsUsed.missing / 2).slice().sort(),
  };
}

/**
 * Appends cells to a message. An empty cell is a single zero byte. Any other cell is a varint followed by checkSum and
 * idSum. The varint is 1 + zigzag(count - expected count), so typical counts take one byte.
 * @param count the number of cells
 * @param expected predicts the count field of each cell; the reader must make the same prediction
 */
export function writeCells(
  space: Workspace,
  writer: MessageWriter,
  at: number,
  count: number,
  expected: (index: number) => number,
): void {
  const { u8, u32 } = space;
  for (let i = 0; i < count; i++) {
    const cell = at + i * CELL_BYTES;
    const word = cell >>> 2;
    if ((u32[word]! | u32[word + 1]! | u32[word + 2]! | u32[word + 3]!) === 0) writer.byte(0);
    else {
      writer.varint(1 + zigzag((u32[word]! | 0) - expected(i)));
      writer.raw(u8.subarray(cell + 4, cell + CELL_BYTES));
    }
  }
}

/** Reads what writeCells wrote into zeroed cells. */
export function readCells(
  space: Workspace,
  reader: MessageReader,
  at: number,
  count: number,
  expected: (index: number) => number,
): void {
  const { u8, u32 } = space;
  for (let i = 0; i < count; i++) {
    const cell = at + i * CELL_BYTES;
    const tag = reader.varint();
    if (tag === 0) continue;
    const idCount = unzigzag(tag - 1) + expected(i);
    if (Math.abs(idCount) > COUNT_MAX)
      throw new InputError(`message has an out-of-range cell count: ${idCount}`);
    u32[cell >>> 2] = idCount;
    u8.set(reader.raw(CELL_BYTES - 4), cell + 4);
  }
}
