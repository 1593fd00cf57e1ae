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
  /** The slices, oldest first, while the filter is open. After `dispose` it is undefined, and `#slices` throws. */
  #open: BloomFilter[] | undefined = [];
  #keysInLastSlice = 0;

  constructor(options: ScalableBloomFilterOptions = {}) {
    warnOfUnknown("ScalableBloomFilter", options, ["items", "falsePositiveRate", "backend"]);
    this.#firstSliceItems = checkNumber("items", options.items ?? 1024, ITEMS);
    this.#rate = checkNumber("falsePositiveRate", options.falsePositiveRate ?? 0.01, RATE);
    this.#backend = options.backend ?? "wasm";
    this.#grow();
  }

  get slices(): number {
    return this.#slices.length;
  }

  get bytes(): number {
    return this.#slices.reduce((sum, slice) => sum + slice.bytes, 0);
  }

  /** Upper bound on the false-positive rate: P0 / (1 - r) in the paper. */
  get falsePositiveRateMax(): number {
    return this.#rate;
  }

  add(key: FilterKey): void {
    this.addUnseen(key);
  }

  has(key: FilterKey): boolean {
    return this.#slices.some((slice) => slice.has(key));
  }

  addUnseen(key: FilterKey): boolean {
    if (this.has(key)) return false;
    const last = this.#slices.at(-1)!;
    last.add(key);
    this.#keysInLastSlice++;
    if (this.#keysInLastSlice >= last.items) this.#grow();
    return true;
  }

  addMany(keys: FilterKeys): void {
    if (this.#open === undefined) throwDisposed("filter");
    for (const key of keys) this.add(key);
  }

  /** Returns 1 for each key that may be in the filter, in the order of the keys. */
  hasMany(keys: FilterKeys): Uint8Array {
    if (this.#open === undefined) throwDisposed("filter");
    return Uint8Array.from(Array.from(keys, (key) => Number(this.has(key))));
  }

  clear(): void {
    for (const slice of this.#slices.splice(0)) slice.dispose();
    this.#grow();
  }

  /** Frees the memory. Later calls throw an InputError. */
  dispose(): void {
    for (const slice of this.#open ?? []) slice.dispose();
    this.#open = undefined;
  }

  get #slices(): BloomFilter[] {
    return this.#open ?? throwDisposed("filter");
  }

  /** Appends a slice. The rates form a geometric series that sums to the requested rate. */
  #grow(): void {
    const index = this.#slices.length;
    const items = this.#firstSliceItems * GROWTH ** index;
    const falsePositiveRate = this.#rate * (1 - TIGHTENING) * TIGHTENING ** index;
    if (falsePositiveRate < SLICE_RATE_MIN) {
      throw new InputError(
        `scalable filter is full after ${index} slices: set items higher than ${this.#firstSliceItems}`,
      );
    }
    this.#slices.push(new BloomFilter({ items, falsePositiveRate, backend: this.#backend }));
    this.#keysInLastSlice = 0;
  }
}
