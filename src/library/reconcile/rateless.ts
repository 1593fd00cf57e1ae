/**
 * Rateless invertible Bloom lookup table (Yang, Gilad, Alizadeh 2024), for finding the difference of two sets.
 *
 * An encoder turns a set into an endless sequence of "symbols". A symbol sums up some of the ids: it holds their count,
 * their XOR and a checksum, in a cell of CELL_BYTES. Symbol i contains an id with probability 1 / (1 + i / 2).
 *
 * A decoder subtracts the local set's symbols from those of another set, so that shared ids cancel. A symbol with one
 * id left reveals that id. Removing the id from the other symbols reveals more, until the whole difference is known.
 *
 * Kernels do the arithmetic in the workspace's memory. Names that end in `At` are byte addresses in it. Memory is
 * allocated for an owner, which can be any object, and is freed by releasing that owner.
 */
import type { Workspace } from "../../kernels/backend/workspace.js";
import { CELL_BYTES, readCells, writeCells } from "./cells.js";
import type { Difference } from "./id-set.js";
import type { MessageReader, MessageWriter } from "../message.js";

/**
 * A "source" is the record that the kernels keep for each id to be encoded. It begins with the id. The rest is the id's
 * checksum, the next symbol to contain the id, and the state of the random generator that picks those symbols.
 */
const SOURCE_BYTES = 24;
const U32_BYTES = 4;
/** Initial number of symbols. The buffer doubles as needed. */
const SYMBOLS_START = 64;
/** The sign with which `ratelessEncode` sums ids into cells. */
const ADD = 1;
const SUBTRACT = -1;

/** The mean number of ids in a symbol, for a set of `count` ids. Messages store counts relative to it. */
function expectedCount(count: number, symbol: number): number {
  return Math.round(count / (1 + symbol / 2));
}

/** An array of `count` 64-bit ids at address `at` of the workspace. The caller owns that memory. */
export interface PlacedIds {
  readonly at: number;
  readonly count: number;
}

/** The encoder: computes the symbols of one set on demand, and keeps them. */
export class CodedSymbols {
  /** The number of ids in the set. */
  readonly count: number;
  readonly #space: Workspace;
  readonly #sourcesAt: number;
  /** The symbols encoded so far: `count` cells at address `at`. */
  #cells: { readonly owner: object; readonly at: number; readonly count: number };

  constructor(space: Workspace, { at, count }: PlacedIds, seed: number) {
    this.#space = space;
    this.count = count;
    this.#sourcesAt = space.allocate(this, count * SOURCE_BYTES);
    space.kernels.ratelessPrepare(this.#sourcesAt, at, count, seed);
    this.#cells = { owner: {}, at: 0, count: 0 };
  }

  /** Encodes at least `end` symbols and returns their address, which is valid until the buffer next grows. */
  encodeUpTo(end: number): number {
    const { owner, at, count: encodedCount } = this.#cells;
    if (end <= encodedCount) return at;
    const space = this.#space;
    const wanted = Math.max(end, encodedCount * 2, SYMBOLS_START);
    const grown = { owner: {}, at: 0, count: wanted };
    grown.at = space.allocate(grown.owner, wanted * CELL_BYTES);
    space.u8.copyWithin(grown.at, at, at + encodedCount * CELL_BYTES);
    space.release(owner);
    const newCellsAt = grown.at + encodedCount * CELL_BYTES;
    space.kernels.ratelessEncode(
      newCellsAt,
      encodedCount,
      wanted,
      this.#sourcesAt,
      this.count,
      ADD,
    );
    this.#cells = grown;
    return grown.at;
  }

  /** Appends the symbols from .. end - 1 to a message. */
  write(writer: MessageWriter, from: number, end: number): void {
    const at = this.encodeUpTo(end) + from * CELL_BYTES;
    const expected = (i: number): number => expectedCount(this.count, from + i);
    writeCells(this.#space, writer, at, end - from, expected);
  }

  dispose(): void {
    this.#space.release(this);
    this.#space.release(this.#cells.owner);
  }
}

/** The addresses of a decoder's memory, for up to `symbols` symbols. */
interface DecoderMemory {
  readonly owner: object;
  readonly symbols: number;
  /** The other set's symbols, minus the local ones and the ids decoded so far. */
  readonly cellsAt: number;
  /** The decoded ids: `missing` from the local set, or `extra` in it. They are sources, to cancel in later symbols. */
  readonly missingAt: number;
  readonly extraAt: number;
  /** Scratch for the decoding kernel: a stack of symbol indexes, each a u32. */
  readonly stackAt: number;
}

export class RatelessDecoder {
  readonly #space: Workspace;
  readonly #own: CodedSymbols;
  readonly #seed: number;
  /** Two u32 counters, which the decoding kernel updates: how many missing and extra ids it has found. */
  readonly #foundCountsAt: number;
  #taken = 0;
  #memory: DecoderMemory;

  /** @param own symbols of the local set, made with the same seed */
  constructor(space: Workspace, own: CodedSymbols, seed: number) {
    this.#space = space;
    this.#own = own;
    this.#seed = seed;
    this.#foundCountsAt = space.allocate(this, 2 * U32_BYTES);
    this.#memory = decoderMemory(space, SYMBOLS_START);
  }

  /** The number of symbols read so far. */
  get taken(): number {
    return this.#taken;
  }

  /**
   * Reads the next `count` symbols of a set with `theirCount` ids from a message.
   * @returns how many symbols were needed in all, or 0 when more are needed
   */
  read(reader: MessageReader, count: number, theirCount: number): number {
    const from = this.#taken;
    const at = this.#reserveCells(count);
    readCells(this.#space, reader, at, count, (i) => expectedCount(theirCount, from + i));
    return this.#decode(from, from + count);
  }

  /** Like `read`, but copies the next `count` symbols from an encoder in the same workspace instead of a message. */
  take(theirs: CodedSymbols, count: number): number {
    const from = this.#taken;
    const end = from + count;
    const at = this.#reserveCells(count);
    const theirsAt = theirs.encodeUpTo(end) + from * CELL_BYTES;
    this.#space.u8.copyWithin(at, theirsAt, theirsAt + count * CELL_BYTES);
    return this.#decode(from, end);
  }

  /** The difference as far as it is known. */
  found(): Difference {
    const [missing, extra] = this.#foundCounts();
    return {
      missing: this.#idsOf(this.#memory.missingAt, missing),
      extra: this.#idsOf(this.#memory.extraAt, extra),
    };
  }

  dispose(): void {
    this.#space.release(this);
    this.#space.release(this.#memory.owner);
  }

  /** Address of zeroed cells for the next `count` symbols. */
  #reserveCells(count: number): number {
    const old = this.#memory;
    const wanted = this.#taken + count;
    if (wanted > old.symbols) {
      const grown = decoderMemory(this.#space, Math.max(wanted, old.symbols * 2));
      const { u8 } = this.#space;
      u8.copyWithin(grown.cellsAt, old.cellsAt, old.cellsAt + this.#taken * CELL_BYTES);
      const [missing, extra] = this.#foundCounts();
      u8.copyWithin(grown.missingAt, old.missingAt, old.missingAt + missing * SOURCE_BYTES);
      u8.copyWithin(grown.extraAt, old.extraAt, old.extraAt + extra * SOURCE_BYTES);
      this.#space.release(old.owner);
      this.#memory = grown;
    }
    return this.#memory.cellsAt + this.#taken * CELL_BYTES;
  }

  /**
   * Continues decoding with the cells from .. end - 1, which hold the other set's symbols. It first subtracts the local
   * symbols and cancels the ids found so far, which leaves only the unknown part of the difference.
   * @returns as `read`
   */
  #decode(from: number, end: number): number {
    const { ibltSubtract, ratelessEncode, ratelessDecode } = this.#space.kernels;
    const ownAt = this.#own.encodeUpTo(end) + from * CELL_BYTES;
    const { cellsAt, missingAt, extraAt, stackAt } = this.#memory;
    const at = cellsAt + from * CELL_BYTES;
    const [missing, extra] = this.#foundCounts();
    ibltSubtract(at, ownAt, end - from);
    // After the subtraction, a missing id counts +1 in its symbols and an extra id -1. The opposite signs cancel them.
    ratelessEncode(at, from, end, missingAt, missing, SUBTRACT);
    ratelessEncode(at, from, end, extraAt, extra, ADD);
    this.#taken = end;
    const countsAt = this.#foundCountsAt;
    return ratelessDecode(cellsAt, from, end, missingAt, extraAt, countsAt, stackAt, this.#seed);
  }

  #foundCounts(): [missing: number, extra: number] {
    const { u32 } = this.#space;
    return [u32[this.#foundCountsAt >>> 2]!, u32[(this.#foundCountsAt >>> 2) + 1]!];
  }

  /** The ids of `count` sources, ascending. Each id is copied as two 32-bit words. */
  #idsOf(sourcesAt: number, count: number): BigUint64Array {
    const { u32 } = this.#space;
    const words = new Uint32Array(2 * count);
    for (let i = 0; i < count; i++) {
      const source = (sourcesAt + i * SOURCE_BYTES) >>> 2;
      words[2 * i] = u32[source]!;
      words[2 * i + 1] = u32[source + 1]!;
    }
    return new BigUint64Array(words.buffer).sort();
  }
}

/** Allocates the four arrays in one block. Each has `symbols` entries, as a symbol reveals at most one id. */
function decoderMemory(space: Workspace, symbols: number): DecoderMemory {
  const owner = {};
  const cellsAt = space.allocate(owner, symbols * (CELL_BYTES + 2 * SOURCE_BYTES + U32_BYTES));
  const missingAt = cellsAt + symbols * CELL_BYTES;
  const extraAt = missingAt + symbols * SOURCE_BYTES;
  return { owner, symbols, cellsAt, missingAt, extraAt, stackAt: extraAt + symbols * SOURCE_BYTES };
}
