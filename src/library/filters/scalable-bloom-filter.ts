/**
 * A Bloom filter that grows by adding sub-filters, called slices (Almeida et al. 2007). Each slice has twice the
 * capacity and half the false-positive rate of the previous one, so the rates sum to at most the requested rate.
 */
import { checkNumber } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { BackendName } from "../../shared/kernels/backend.js";
import { throwDisposed, warnOfUnknown } from "../misuse.js";
import { BloomFilter } from "./bloom-filter.js";
import type { FilterKey, FilterKeys } from "./keys.js";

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
/** The lowest false-positive rate for which a BloomFilter can be sized. */
const SLICE_RATE_MIN = 1e-9;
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

  /** Appends a slice. The slices get 1/2, 1/4, 1/8, ... of the requested rate, so their sum stays below it. */
  #grow(): void {
    const index = this.#liveSlices.length;
    const items = this.#firstSliceItems * GROWTH ** index;
    const falsePositiveRate = this.#rate * (1 - TIGHTENING) * TIGHTENING ** index;
    if (falsePositiveRate < SLICE_RATE_MIN) {
      throw new InputError(
        `the scalable filter is full after ${index} slices: set the items option higher than ${this.#firstSliceItems}`,
      );
    }
    this.#liveSlices.push(new BloomFilter({ items, falsePositiveRate, backend: this.#backend }));
    this.#keysInLastSlice = 0;
  }
}
