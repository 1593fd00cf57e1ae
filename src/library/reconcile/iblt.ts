/**
 * An invertible Bloom lookup table (IBLT). Each id is summed into several cells. Subtracting one set's table from
 * another's leaves only their difference, which can be decoded if it is small enough for the number of cells.
 * The table has `hashes` equal partitions, and an id has one cell in each. Decoding ("peeling") repeatedly removes the
 * id of a cell that holds only one.
 *
 * The cells are in kernel memory, and names that end in `At` are byte addresses there. A cell holds a signed 32-bit
 * count of its ids, then the XOR of their hashes, and the XOR of the ids themselves.
 */
import { checkNumber } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { BackendName } from "../../kernels/backend/backend.js";
import { workspace, type Workspace } from "../../kernels/backend/workspace.js";
import { xxh64Of } from "../hash-of.js";
import { throwDisposed, refuseUnknown } from "../misuse.js";
import { cellsOf, CELL_BYTES, readCells, writeCells } from "./cells.js";
import { idArray, inBlocks, type Difference, type Ids } from "./id-set.js";
import { MessageReader, MessageWriter, unzigzag, zigzag } from "../message.js";

/** Maximum cells per partition. Up to this size, cell indexes are sampled without bias. */
export const PARTITION_CELLS_MAX = 2 ** 21;
/** First bytes of a serialised table. */
const MAGIC = 0x54_4c_42_49; // "IBLT"
const VERSION = 1;

export interface IbltOptions {
  /**
   * The number of cells, rounded up to a multiple of `hashes`. A difference of d ids needs 1.3 to 2 cells per id, and
   * more if d is small.
   */
  readonly cells: number;
  /** The number of cells for each id; default 4. With 3, two ids share all cells too often (1 in 200 tables). */
  readonly hashes?: number;
  /** Two tables must have the same seed to be subtracted; default 0. */
  readonly seed?: number;
  /** Default wasm. */
  readonly backend?: BackendName;
}

/** `extra` lists ids with a positive count (inserted); `missing`, ids with a negative one (deleted or subtracted). */
export interface IbltDecoded extends Difference {
  /** Whether all ids were decoded. When false, the lists hold the ids that were found. */
  readonly isComplete: boolean;
}

export class Iblt {
  readonly backend: BackendName;
  readonly cells: number;
  readonly hashes: number;
  readonly seed: number;
  #spaceUntilDisposed: Workspace | undefined;
  readonly #cellsPerPartition: number;
  readonly #tableAt: number;

  /**
   * An empty table.
   * @throws InputError naming the option
   */
  constructor(options: IbltOptions) {
    refuseUnknown("Iblt", options, ["cells", "hashes", "seed", "backend"]);
    const { cells, hashes = 4, seed = 0, backend = "wasm" } = options;
    this.#spaceUntilDisposed = workspace(backend);
    this.backend = backend;
    this.hashes = checkNumber("hashes", hashes, { min: 2, max: 8, integer: true });
    const max = PARTITION_CELLS_MAX * hashes;
    checkNumber("cells", cells, { min: 1, max, integer: true });
    this.seed = checkNumber("seed", seed, { min: 0, max: 2 ** 32 - 1, integer: true });
    this.#cellsPerPartition = Math.ceil(cells / hashes);
    this.cells = this.#cellsPerPartition * hashes;
    this.#tableAt = this.#space.allocate(this, this.cells * CELL_BYTES);
  }

  /** Adds ids that are not in the table. An id that is in the table twice cannot be decoded. */
  insert(ids: Ids): void {
    this.#add(ids, 1);
  }

  /** Removes ids. An id that was not inserted leaves a count of -1. */
  delete(ids: Ids): void {
    this.#add(ids, -1);
  }

  /** Like `insert`, for a u64[count] array already in kernel memory. */
  insertAt(idsAt: number, count: number): void {
    this.#space.kernels.ibltAdd(...this.#tableArguments(), idsAt, count, 1);
  }

  /**
   * Subtracts the ids of `other` from this table.
   * @throws InputError unless both tables have the same options
   */
  subtract(other: Iblt): void {
    this.#checkCompatible(other);
    this.#space.kernels.ibltSubtract(this.#tableAt, other.#tableAt, this.cells);
  }

  /** The ids that the table holds, found by peeling a copy of it. */
  decode(): IbltDecoded {
    return this.#decode(undefined);
  }

  /** Equivalent to `subtract` followed by `decode`, but modifies neither table. */
  decodeDifference(other: Iblt): IbltDecoded {
    this.#checkCompatible(other);
    return this.#decode(other);
  }

  clear(): void {
    this.#space.u8.fill(0, this.#tableAt, this.#tableAt + this.cells * CELL_BYTES);
  }

  /** The table as bytes for `Iblt.load`: a header, the cells (see cells.ts) and a checksum. */
  serialise(): Uint8Array {
    const writer = new MessageWriter();
    writer.word32(MAGIC).byte(VERSION).byte(this.hashes).varint(this.cells).word32(this.seed);
    this.writeCells(writer);
    const body = writer.finish();
    return writer.word64(xxh64Of(body, this.#space)).finish();
  }

  /**
   * Loads a table from the output of `serialise`.
   * @throws InputError if the data is truncated, corrupt or not an IBLT
   */
  static load(bytes: Uint8Array, backend: BackendName = "wasm"): Iblt {
    const body = bytes.subarray(0, Math.max(0, bytes.length - 8));
    const reader = new MessageReader(body);
    if (reader.word32() !== MAGIC || reader.byte() !== VERSION) {
      throw new InputError(`bytes must begin with a version ${VERSION} IBLT header`);
    }
    const storedChecksum = new MessageReader(bytes.subarray(body.length)).word64();
    if (storedChecksum !== xxh64Of(body, workspace(backend))) {
      throw new InputError("IBLT checksum mismatch: the data is truncated or corrupt");
    }
    const hashes = reader.byte();
    const cells = reader.varint();
    const table = new Iblt({ cells, hashes, seed: reader.word32(), backend });
    table.readCells(reader);
    return table;
  }

  /** Appends only the cells to a message, for a receiver that knows the options. */
  writeCells(writer: MessageWriter): void {
    // Each cell's count is encoded as its distance from the mean, which keeps it short. The number of ids goes first,
    // so that the reader can compute the same mean.
    const netIds = this.#netCount();
    const meanIdsPerCell = Math.round(netIds / this.#cellsPerPartition);
    writer.varint(zigzag(netIds));
    writeCells(this.#space, writer, this.#tableAt, this.cells, () => meanIdsPerCell);
  }

  /** Reads what `writeCells` appended into this empty table. */
  readCells(reader: MessageReader): void {
    const netIds = unzigzag(reader.varint());
    const meanIdsPerCell = Math.round(netIds / this.#cellsPerPartition);
    readCells(this.#space, reader, this.#tableAt, this.cells, () => meanIdsPerCell);
  }

  /** Frees the memory. Later calls throw an InputError. */
  dispose(): void {
    this.#spaceUntilDisposed?.release(this);
    this.#spaceUntilDisposed = undefined;
  }

  get #space(): Workspace {
    return this.#spaceUntilDisposed ?? throwDisposed("table");
  }

  #checkCompatible(other: Iblt): void {
    if (other.#spaceUntilDisposed === undefined) throwDisposed("table");
    for (const field of ["backend", "cells", "hashes", "seed"] as const) {
      if (this[field] !== other[field]) {
        throw new InputError(
          `both tables must have the same ${field}, got ${this[field]} and ${other[field]}`,
        );
      }
    }
  }

  /** Decodes a copy of this table, after subtracting `other` if it is given. */
  #decode(other: Iblt | undefined): IbltDecoded {
    const space = this.#space;
    const { ibltSubtract, ibltPeel, ibltOccupied } = space.kernels;
    const owner = {};
    const { hashes, seed } = this;
    // One allocation holds a copy of the table, the output (one cell per id found), and a stack of cells to visit.
    const tableBytes = this.cells * CELL_BYTES;
    const stackBytes = this.cells * hashes * 4;
    const copyAt = space.allocate(owner, tableBytes * 2 + stackBytes);
    const outAt = copyAt + tableBytes;
    const stackAt = outAt + tableBytes;

    space.u8.copyWithin(copyAt, this.#tableAt, this.#tableAt + tableBytes);
    if (other !== undefined) ibltSubtract(copyAt, other.#tableAt, this.cells);
    const idsFound = ibltPeel(copyAt, this.#cellsPerPartition, hashes, seed, outAt, stackAt);
    const isComplete = ibltOccupied(copyAt, this.cells) === 0;
    const decoded = { ...cellsOf(space, outAt, idsFound), isComplete };
    space.release(owner);
    return decoded;
  }

  #add(ids: Ids, sign: number): void {
    const list = idArray("ids", ids);
    const space = this.#space;
    inBlocks(space, list, (at, count) =>
      space.kernels.ibltAdd(...this.#tableArguments(), at, count, sign),
    );
  }

  #tableArguments(): [tableAt: number, partCells: number, hashes: number, seed: number] {
    return [this.#tableAt, this.#cellsPerPartition, this.hashes, this.seed];
  }

  /** Insertions minus deletions. Each id occurs once per partition, so summing the first partition is enough. */
  #netCount(): number {
    const words = this.#space.u32;
    let net = 0;
    for (let cell = 0; cell < this.#cellsPerPartition; cell++) {
      const countAt = this.#tableAt + cell * CELL_BYTES;
      net += words[countAt >>> 2]! | 0;
    }
    return net;
  }
}

/** The number of cells with which a difference of `ids` ids decodes in over 99 % of tables with 4 hashes. */
export function cellsFor(ids: number): number {
  // Two cells per id fail in 0.1 % of tables at 100 ids (eppstein-2011-iblt.json). Small differences need extra cells.
  return 2 * ids + 20;
}
