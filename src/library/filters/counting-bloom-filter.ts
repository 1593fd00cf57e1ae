/**
 * A Bloom filter of 4-bit counters, from which keys can be removed (Fan et al. 2000). Adding a key increments a few
 * counters anywhere in the filter, and removing it decrements them.
 *
 * The base class hashes the keys. It also provides `space`: the kernels (the inner loops, in WASM or TypeScript) and
 * their memory. Names that end in `At` are byte addresses in that memory.
 */
import { checkNumber } from "../../shared/check.js";
import type { BackendName } from "../../kernels/backend/backend.js";
import { refuseUnknown } from "../misuse.js";
import { Filter } from "./filter.js";
import { keyBuffer, type FilterKey, type FilterKeys } from "./keys.js";
import { checkBody, pack, unpack } from "./packed.js";
import { falsePositiveRate, RATE, shapeFor, type BloomShape } from "./sizing.js";

export interface CountingBloomFilterOptions {
  readonly items: number;
  /** Default: 0.01. */
  readonly falsePositiveRate?: number;
  readonly backend?: BackendName;
}

/** The number of counters is rounded up to a multiple of this. */
const COUNTERS_MULTIPLE = 64;
const COUNTERS_PER_BYTE = 2;
const ITEMS = { min: 1, max: 2 ** 30, integer: true };

export class CountingBloomFilter extends Filter {
  readonly items: number;
  /** Sized like a classic Bloom filter: `bits` is the number of counters, and each key uses `probes` of them. */
  readonly shape: BloomShape;
  /** The address of the counters. */
  readonly #at: number;

  constructor(options: CountingBloomFilterOptions) {
    super(options.backend ?? "wasm");
    refuseUnknown("CountingBloomFilter", options, ["items", "falsePositiveRate", "backend"]);
    this.items = checkNumber("items", options.items, ITEMS);
    const rate = checkNumber("falsePositiveRate", options.falsePositiveRate ?? 0.01, RATE);
    this.shape = shapeFor("classic", COUNTERS_MULTIPLE, this.items, rate);
    this.#at = this.space.allocate(this, this.bytes);
  }

  get bytes(): number {
    return this.shape.bits / COUNTERS_PER_BYTE;
  }

  expectedFalsePositiveRate(items: number = this.items): number {
    return falsePositiveRate(this.shape, items);
  }

  /**
   * Removes a key. Only remove keys that were added; otherwise the counters of other keys are decremented. A counter
   * saturates at 15, so a removed key may still be reported (probability below 1e-14 per counter).
   */
  remove(key: FilterKey): void {
    this.removeMany([key]);
  }

  removeMany(keys: FilterKeys): void {
    const buffer = keyBuffer(this.space);
    const { bits, probes } = this.shape;
    buffer.hashInChunks(keys, (count) => {
      this.space.kernels.countingRemove(this.#at, bits, probes, buffer.hashesAt, count);
    });
  }

  clear(): void {
    this.space.kernels.filterClear(this.#at, this.bytes);
  }

  /** Bytes for `CountingBloomFilter.load`. */
  serialise(): Uint8Array {
    const { bits, probes } = this.shape;
    const rate = this.expectedFalsePositiveRate();
    const body = this.space.u8.slice(this.#at, this.#at + this.bytes);
    return pack(
      { kind: "counting", numbers: [bits, probes, this.items, rate], body },
      this.backend,
    );
  }

  static load(
    bytes: Uint8Array,
    options: { readonly backend?: BackendName } = {},
  ): CountingBloomFilter {
    const { numbers, body } = unpack(bytes, ["counting"], options.backend ?? "wasm");
    // The stored `probes` is skipped, because the constructor derives it.
    const [bits, , items, rate] = numbers;
    // The stored rate is the one achieved at this size, which may be below the constructor's minimum.
    const falsePositiveRate = Math.max(rate, RATE.min);
    const filter = new CountingBloomFilter({ ...options, items, falsePositiveRate });
    // The body must match both the stored size and the size that the constructor derived from the options.
    checkBody(body, bits / COUNTERS_PER_BYTE);
    checkBody(body, filter.bytes);
    filter.space.u8.set(body, filter.#at);
    return filter;
  }

  protected override insertHashes(hashesAt: number, count: number): void {
    const { bits, probes } = this.shape;
    this.space.kernels.countingInsert(this.#at, bits, probes, hashesAt, count);
  }

  protected override queryHashes(hashesAt: number, count: number, resultsAt: number): void {
    const { bits, probes } = this.shape;
    this.space.kernels.countingQuery(this.#at, bits, probes, hashesAt, count, resultsAt);
  }
}
