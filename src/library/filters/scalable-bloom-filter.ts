/**
 * A Bloom filter that grows by adding sub-filters, called slices (Almeida et al. 2007). Each slice has twice the
 * capacity and half the false-positive rate of the previous one, so the rates sum to at most the requested rate.
 */
import { checkNumber } from "../../shared/check.js";
import type { BackendName } from "../../shared/kernels/backend.js";
import { throwDisposed, warnOfUnknown } from "../misuse.js";
import { BloomFilter } from "./bloom-filter.js";
import type { FilterKey, FilterKeys } from "./keys.js";
import { BLOCK_BITS, CLASSIC_BLOCK_BITS, shapeFor, type BloomShape } from "./sizing.js";

export interface ScalableBloomFilterOptions {
  /** The capacity of the first slice. Default: 1024. */
  readonly items?: number;
  /** Upper bound on the false-positive rate, for any number of keys. Default: 0.01. */
  readonly falsePositiveRate?: number;
  readonly backend?: BackendName;
}

/** Each new slice multiplies the capacity by GROWTH and the false-positive rate by TIGHTENING. */
const GROWTH = 2;
const TIGHTENING = 0.5;
const RATE = { min: 1e-6, max: 0.5 };
/** Slices stop doubling here, so that each stays below the 2^32 bits of a BloomFilter until memory is full. */
const SLICE_ITEMS_MAX = 2 ** 25;
/** Below this rate, split blocks need over 1.7 times the memory of the slower classic layout. */
const SPLIT_RATE_MIN = 1e-5;
/** For fewer keys, the formula of a classic filter understates its rate. */
const CLASSIC_ITEMS_MIN = 1024;
const ITEMS = { min: 1, max: 2 ** 24, integer: true };

export class ScalableBloomFilter {
  readonly #firstSliceItems: number;
  readonly #rate: number;
  readonly #backend: BackendName;
  /** The slices, oldest first. After `dispose` this is undefined, and the getter `#liveSlices` throws. */
  #slicesUntilDisposed: BloomFilter[] | undefined = [];
  #keysInLastSlice = 0;

  constructor(options: ScalableBloomFilterOptions = {}) {
    warnOfUnknown("ScalableBloomFilter", options, ["items", "falsePositiveRate", "backend"]);
    this.#firstSliceItems = checkNumber("items", options.items ?? 1024, ITEMS);
    this.#rate = checkNumber("falsePositiveRate", options.falsePositiveRate ?? 0.01, RATE);
    this.#backend = options.backend ?? "wasm";
    this.#grow();
  }

  /** The number of slices. */
  get slices(): number {
    return this.#liveSlices.length;
  }

  get bytes(): number {
    return this.#liveSlices.reduce((sum, slice) => sum + slice.bytes, 0);
  }

  /** The requested false-positive rate, which is an upper bound for any number of keys. */
  get falsePositiveRateMax(): number {
    return this.#rate;
  }

  add(key: FilterKey): void {
    this.addUnseen(key);
  }

  has(key: FilterKey): boolean {
    return this.#liveSlices.some((slice) => slice.has(key));
  }

  /** Adds the key unless `has` reports it already, and returns whether it was added. */
  addUnseen(key: FilterKey): boolean {
    if (this.has(key)) return false;
    const last = this.#liveSlices.at(-1)!;
    last.add(key);
    this.#keysInLastSlice++;
    if (this.#keysInLastSlice >= last.items) this.#grow();
    return true;
  }

  addMany(keys: FilterKeys): void {
    if (this.#slicesUntilDisposed === undefined) throwDisposed("filter");
    for (const key of keys) this.add(key);
  }

  /** Returns 1 for each key that may be in the filter, in the order of the keys. */
  hasMany(keys: FilterKeys): Uint8Array {
    if (this.#slicesUntilDisposed === undefined) throwDisposed("filter");
    return Uint8Array.from(Array.from(keys, (key) => Number(this.has(key))));
  }

  clear(): void {
    for (const slice of this.#liveSlices.splice(0)) slice.dispose();
    this.#grow();
  }

  /** Frees the memory. Later calls throw an InputError. */
  dispose(): void {
    for (const slice of this.#slicesUntilDisposed ?? []) slice.dispose();
    this.#slicesUntilDisposed = undefined;
  }

  get #liveSlices(): BloomFilter[] {
    return this.#slicesUntilDisposed ?? throwDisposed("filter");
  }

  #grow(): void {
    const { items, kind, bits } = sliceShape(this.#liveSlices.length, {
      items: this.#firstSliceItems,
      falsePositiveRate: this.#rate,
    });
    this.#liveSlices.push(new BloomFilter({ items, kind, bits, backend: this.#backend }));
    this.#keysInLastSlice = 0;
  }
}

/** The slices get 1/2, 1/4, 1/8, ... of the requested rate, so their sum stays below it. */
export function sliceShape(
  index: number,
  options: { readonly items: number; readonly falsePositiveRate: number },
): BloomShape & { readonly items: number } {
  const items = Math.min(options.items * GROWTH ** index, SLICE_ITEMS_MAX);
  const rate = options.falsePositiveRate * (1 - TIGHTENING) * TIGHTENING ** index;
  const shape =
    rate < SPLIT_RATE_MIN && items >= CLASSIC_ITEMS_MIN
      ? shapeFor("classic", CLASSIC_BLOCK_BITS, items, rate)
      : shapeFor("split-block", BLOCK_BITS, items, rate);
  return { ...shape, items };
}
