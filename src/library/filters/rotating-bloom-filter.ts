/**
 * Deduplicates an unbounded stream with two generations of Bloom filter (Yoon 2010, "A2"). Queries check both, and new
 * keys go into the active one. Once that holds `items` keys, the older one is cleared and becomes active. The filter
 * therefore always remembers at least the last `items` keys, and at most twice as many.
 */
import { checkNumber } from "../../shared/check.js";
import type { BackendName } from "../../kernels/backend/backend.js";
import { refuseUnknown } from "../misuse.js";
import { Filter, HASH_BYTES } from "./filter.js";
import { checkBody, pack, unpack } from "./packed.js";
import { BLOCK_BITS, falsePositiveRate, RATE, shapeFor } from "./sizing.js";

export interface RotatingBloomFilterOptions {
  /** Keys per generation. */
  readonly items: number;
  /** False-positive rate of one full generation. The overall rate is less than twice this. Default: 0.01. */
  readonly falsePositiveRate?: number;
  readonly backend?: BackendName;
}

/** Each generation is a split-block Bloom filter: a key selects one block, and sets one bit in each of its 8 words. */
const PROBES = 8;
const BLOCK_BYTES = BLOCK_BITS / 8;
const ITEMS = { min: 1, max: 2 ** 30, integer: true };

export class RotatingBloomFilter extends Filter {
  readonly items: number;
  /** The number of 256-bit blocks per generation. */
  readonly #blocks: number;
  /** The requested false-positive rate of one generation. */
  readonly #rate: number;
  /**
   * The addresses of the generations in `space`, the memory on which the kernels operate. They are the two halves of
   * one allocation, and swap roles at each rotation.
   */
  #activeAt: number;
  #olderAt: number;
  /** The number of keys in the active generation. */
  #activeKeys = 0;
  #rotations = 0;

  constructor(options: RotatingBloomFilterOptions) {
    super(options.backend ?? "wasm");
    refuseUnknown("RotatingBloomFilter", options, ["items", "falsePositiveRate", "backend"]);
    this.items = checkNumber("items", options.items, ITEMS);
    this.#rate = checkNumber("falsePositiveRate", options.falsePositiveRate ?? 0.01, RATE);
    this.#blocks = shapeFor("split-block", BLOCK_BITS, this.items, this.#rate).bits / BLOCK_BITS;
    this.#activeAt = this.space.allocate(this, this.bytes);
    this.#olderAt = this.#activeAt + this.bytes / 2;
  }

  /** The size of both generations together. */
  get bytes(): number {
    return 2 * this.#blocks * BLOCK_BYTES;
  }

  /** The number of rotations so far. */
  get turns(): number {
    return this.#rotations;
  }

  /** The false-positive rate with both generations full: 1 - (1 - f)^2, where f is the rate of one generation. */
  expectedFalsePositiveRate(): number {
    const shape = { kind: "split-block", probes: PROBES, blockBits: BLOCK_BITS } as const;
    const generationRate = falsePositiveRate(
      { ...shape, bits: this.#blocks * BLOCK_BITS },
      this.items,
    );
    return 1 - (1 - generationRate) ** 2;
  }

  clear(): void {
    const at = Math.min(this.#activeAt, this.#olderAt);
    this.space.kernels.filterClear(at, this.bytes);
    this.#activeKeys = 0;
  }

  /** Bytes for `RotatingBloomFilter.load`. */
  serialise(): Uint8Array {
    const half = this.bytes / 2;
    const body = new Uint8Array(this.bytes);
    body.set(this.space.u8.subarray(this.#activeAt, this.#activeAt + half));
    body.set(this.space.u8.subarray(this.#olderAt, this.#olderAt + half), half);
    const numbers = [this.items, this.#rate, this.#activeKeys, this.#rotations] as const;
    return pack({ kind: "rotating", numbers, body }, this.backend);
  }

  static load(
    bytes: Uint8Array,
    options: { readonly backend?: BackendName } = {},
  ): RotatingBloomFilter {
    const { numbers, body } = unpack(bytes, ["rotating"], options.backend ?? "wasm");
    const [items, rate, activeKeys, rotations] = numbers;
    const filter = new RotatingBloomFilter({ ...options, items, falsePositiveRate: rate });
    checkBody(body, filter.bytes);
    filter.space.u8.set(body, filter.#activeAt);
    filter.#activeKeys = checkNumber("filter: keys held", activeKeys, {
      min: 0,
      max: items,
      integer: true,
    });
    filter.#rotations = rotations;
    return filter;
  }

  protected override insertHashes(hashesAt: number, count: number): void {
    const discardedResultsAt = this.unreadAt;
    this.addUnseenHashes(hashesAt, count, discardedResultsAt);
  }

  /** Writes one byte per hash to `resultsAt`: 1 if either generation contains the hash, otherwise 0. */
  protected override queryHashes(hashesAt: number, count: number, resultsAt: number): void {
    const { kernels, u8 } = this.space;
    kernels.splitQuery(this.#activeAt, this.#blocks, hashesAt, count, resultsAt);
    for (let i = 0; i < count; i++) {
      if (u8[resultsAt + i] === 1) continue;
      kernels.splitQuery(this.#olderAt, this.#blocks, hashesAt + HASH_BYTES * i, 1, resultsAt + i);
    }
  }

  /** Adds the hashes, and writes one byte per hash to `resultsAt`: 1 if neither generation contained it. */
  protected override addUnseenHashes(hashesAt: number, count: number, resultsAt: number): void {
    const { kernels } = this.space;
    let done = 0;
    while (done < count) {
      const roomInActive = this.items - this.#activeKeys;
      // The kernel stops early when the active generation is full, and returns the number of hashes that it handled.
      done += kernels.rotatingAdd(
        this.#activeAt,
        this.#olderAt,
        this.#blocks,
        hashesAt + HASH_BYTES * done,
        count - done,
        roomInActive,
        resultsAt + done,
      );
      // The call above has a second result: the number of hashes that were new to the active generation.
      this.#activeKeys += kernels.rotatingGained();
      if (this.#activeKeys >= this.items) this.#rotate();
    }
  }

  #rotate(): void {
    [this.#activeAt, this.#olderAt] = [this.#olderAt, this.#activeAt];
    this.space.kernels.filterClear(this.#activeAt, this.bytes / 2);
    this.#activeKeys = 0;
    this.#rotations++;
  }
}
