/**
 * Serialises the cells of invertible Bloom lookup tables (IBLTs), and extracts decoded ids from them.
 * An IBLT adds each id of a set to several cells. In kernel memory, a cell is four 32-bit words:
 *
 *     word 0      idCount    the number of ids added minus the number removed, signed
 *     word 1      checkSum   the XOR of the ids' hashes
 *     words 2, 3  idSum      the XOR of the ids, low word first
 *
 * In each function, `at` is the byte address of the first cell.
 */
import { InputError } from "../../shared/errors.js";
import type { Workspace } from "../../kernels/backend/workspace.js";
import type { Difference } from "./id-set.js";
import { unzigzag, zigzag, type MessageReader, type MessageWriter } from "../message.js";

export const CELL_BYTES = 16;
const CELL_WORDS = 4;
const ID_LOW_WORD = 2;
const ID_HIGH_WORD = 3;
/** The byte offset of checkSum and idSum in a cell. */
const SUMS_OFFSET = 4;
const ID_COUNT_MAX = 2 ** 31 - 1;

/** In a message, each cell begins with a varint tag. This tag is all that is sent for an empty cell. */
const EMPTY_TAG = 0;
/** The tags from this one on encode an idCount. */
const FIRST_COUNT_TAG = 1;

/**
 * Extracts the ids from decoded cells. Each holds exactly one id, so its idSum is that id. An idCount of 1 makes the id
 * `extra` (only this side has it), and -1 makes it `missing` (only the other side has it).
 */
export function cellsOf({ u32 }: Workspace, at: number, cellCount: number): Difference {
  const firstWord = at >>> 2;
  const ids = { extra: new Uint32Array(2 * cellCount), missing: new Uint32Array(2 * cellCount) };
  const wordsUsed = { extra: 0, missing: 0 };
  for (let word = firstWord; word < firstWord + CELL_WORDS * cellCount; word += CELL_WORDS) {
    const list = u32[word] === 1 ? "extra" : "missing";
    ids[list][wordsUsed[list]++] = u32[word + ID_LOW_WORD]!;
    ids[list][wordsUsed[list]++] = u32[word + ID_HIGH_WORD]!;
  }
  return {
    extra: new BigUint64Array(ids.extra.buffer, 0, wordsUsed.extra / 2).slice().sort(),
    missing: new BigUint64Array(ids.missing.buffer, 0, wordsUsed.missing / 2).slice().sort(),
  };
}

/**
 * Appends cells to a message. A cell that is not empty is sent as its tag, checkSum and idSum. The tag encodes how far
 * idCount is from a prediction, so it usually takes one byte: the differences 0, -1, 1, -2 get the tags 1, 2, 3, 4.
 * @param expected predicts the idCount of each cell; the reader must make the same prediction
 */
export function writeCells(
  space: Workspace,
  writer: MessageWriter,
  at: number,
  cellCount: number,
  expected: (index: number) => number,
): void {
  const { u8, u32 } = space;
  for (let i = 0; i < cellCount; i++) {
    const cellAt = at + i * CELL_BYTES;
    const word = cellAt >>> 2;
    const isEmpty = (u32[word]! | u32[word + 1]! | u32[word + 2]! | u32[word + 3]!) === 0;
    if (isEmpty) {
      writer.byte(EMPTY_TAG);
    } else {
      const idCount = u32[word]! | 0;
      writer.varint(FIRST_COUNT_TAG + zigzag(idCount - expected(i)));
      writer.raw(u8.subarray(cellAt + SUMS_OFFSET, cellAt + CELL_BYTES));
    }
  }
}

/** Reads the output of `writeCells`. The cells at `at` must be zero beforehand. */
export function readCells(
  space: Workspace,
  reader: MessageReader,
  at: number,
  cellCount: number,
  expected: (index: number) => number,
): void {
  const { u8, u32 } = space;
  for (let i = 0; i < cellCount; i++) {
    const cellAt = at + i * CELL_BYTES;
    const tag = reader.varint();
    if (tag === EMPTY_TAG) continue;
    const idCount = unzigzag(tag - FIRST_COUNT_TAG) + expected(i);
    if (Math.abs(idCount) > ID_COUNT_MAX)
      throw new InputError(`message has an out-of-range cell count: ${idCount}`);
    u32[cellAt >>> 2] = idCount;
    u8.set(reader.raw(CELL_BYTES - SUMS_OFFSET), cellAt + SUMS_OFFSET);
  }
}
