/**
 * Stable Bloom filter for deduplicating an unbounded stream (Deng, Rafiei 2006). Each cell is a counter from 0 to a
 * maximum, `most`. An insertion first decrements a number of consecutive cells, `fade`, at a random offset. Then it
 * sets the key's own cells to the maximum. The fraction of zero cells converges, and so does the false-positive rate.
 * Old keys are gradually forgotten, so false negatives occur too.
 */
import { checkNumber } from "../../shared/check.js";
import type { BackendName } from "../../kernels/backend/backend.js";
import { refuseUnknown } from "../misuse.js";
import { Filter } from "./filter.js";
import { pack, unpack } from "./packed.js";

export interface StableBloomFilterOptions {
  /** The number of cells. Each takes one byte. */
  readonly cells: number;
  /** Cells per key; default 3. */
  readonly probes?: number;
  /** Value of a cell that a key has just set, 1 .. 255; default 3. */
  readonly most?: number;
  /** Cells decremented per insertion; default 10. */
  readonly fade?: number;
  /** Seed for choosing which cells to decrement; default 1. */
  readonly seed?: number;
  readonly backend?: BackendName;
}

const U32_MAX = 2 ** 32 - 1;

export class StableBloomFilter extends Filter {
  readonly cells: number;
  readonly probes: number;
  readonly most: number;
  readonly fade: number;
  readonly #seed: number;
  /** The address of the cells in `space`, the memory on which the kernels operate. */
  readonly #cellsAt: number;
  /** Insertions so far, modulo 2^32. With the seed, this determines which cells the next insertion decrements. */
  #added = 0;

  constructor(options: StableBloomFilterOptions) {
    super(options.backend ?? "wasm");
    refuseUnknown("StableBloomFilter", options, [
      "cells",
      "probes",
      "most",
      "fade",
      "seed",
      "backend",
    ]);
    const { cells, probes = 3, most = 3, fade = 10, seed = 1 } = options;
    this.cells = checkNumber("cells", cells, { min: 8, max: 2 ** 31, integer: true });
    this.probes = checkNumber("probes", probes, { min: 1, max: 32, integer: true });
    this.most = checkNumber("most", most, { min: 1, max: 255, integer: true });
    this.fade = checkNumber("fade", fade, { min: 1, max: this.cells, integer: true });
    this.#seed = checkNumber("seed", seed, { min: 0, max: U32_MAX, integer: true });
    this.#cellsAt = this.space.allocate(this, this.cells);
  }

  /** Share of cells that are zero. */
  zeroShare(): number {
    return (this.space.kernels.zeroCells(this.#cellsAt, this.cells) >>> 0) / this.cells;
  }

  /** The steady-state fraction of zero cells. The paper calls `fade` P, `probes` K, `cells` m and `most` Max. */
  expectedZeroShare(): number {
    const { cells, probes, most, fade } = this;
    return (1 / (1 + 1 / (fade * (1 / probes - 1 / cells)))) ** most;
  }

  /** The steady-state false-positive rate for a stream of distinct keys. */
  expectedFalsePositiveRate(): number {
    return (1 - this.expectedZeroShare()) ** this.probes;
  }

  clear(): void {
    this.space.u8.fill(0, this.#cellsAt, this.#cellsAt + this.cells);
    this.#added = 0;
  }

  /** Bytes for `StableBloomFilter.load`. */
  serialise(): Uint8Array {
    const { probes, most, fade } = this;
    const body = this.space.u8.slice(this.#cellsAt, this.#cellsAt + this.cells);
    // The format has room for only four numbers. `probes` and `most` are below 256, so one number holds both.
    const probesAndMost = probes * 256 + most;
    const numbers = [probesAndMost, fade, this.#seed, this.#added] as const;
    return pack({ kind: "stable", numbers, body }, this.backend);
  }

  static load(
    bytes: Uint8Array,
    options: { readonly backend?: BackendName } = {},
  ): StableBloomFilter {
    const { numbers, body } = unpack(bytes, ["stable"], options.backend ?? "wasm");
    const [probesAndMost, fade, seed, added] = numbers;
    const settings = {
      probes: Math.floor(probesAndMost / 256),
      most: probesAndMost % 256,
      fade,
      seed,
    };
    const filter = new StableBloomFilter({ ...options, ...settings, cells: body.length });
    filter.space.u8.set(body, filter.#cellsAt);
    filter.#added = checkNumber("filter: keys added", added, { min: 0, max: U32_MAX });
    return filter;
  }

  /** The only kernel that inserts also writes results. They go to `unreadAt`, a scratch buffer that nobody reads. */
  protected override insertHashes(hashesAt: number, count: number): void {
    this.addUnseenHashes(hashesAt, count, this.unreadAt);
  }

  /** Writes one byte per key hash to `resultsAt`: 1 if the filter contains it. A query decrements no cells. */
  protected override queryHashes(hashesAt: number, count: number, resultsAt: number): void {
    const { kernels } = this.space;
    kernels.stableQuery(this.#cellsAt, this.cells, this.probes, hashesAt, count, resultsAt);
  }

  /** Inserts the key hashes, and writes one byte for each to `resultsAt`: 1 if the filter did not contain it. */
  protected override addUnseenHashes(hashesAt: number, count: number, resultsAt: number): void {
    this.space.kernels.stableAddUnseen(
      this.#cellsAt,
      this.cells,
      this.probes,
      this.most,
      this.fade,
      this.#seed,
      this.#added,
      hashesAt,
      count,
      resultsAt,
    );
    this.#added = (this.#added + count) % 2 ** 32;
  }
}
