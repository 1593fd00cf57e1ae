/**
 * A Bloom filter that grows by adding sub-filters, called slices (Almeida et al. 2007). Each slice has twice the
 * capacity and half the false-positive rate of the previous one, so the rates sum to at most the requested rate.
 */
import { checkNumber } from "../../shared/check.js";
import type { BackendName } from "../../kernels/backend/backend.js";
import { workspace, type Workspace } from "../../kernels/backend/workspace.js";
import { throwDisposed, refuseUnknown } from "../misuse.js";
import { BloomFilter } from "./bloom-filter.js";
import { HASH_BYTES } from "./filter.js";
import { keyBuffer, type FilterKey, type FilterKeys, type KeyBuffer } from "./keys.js";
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

/** A Bloom filter that accepts hashes, so that a key is hashed once for all slices. */
class Slice extends BloomFilter {
  override insertHashes(hashesAt: number, count: number): void {
    super.insertHashes(hashesAt, count);
  }

  override queryHashes(hashesAt: number, count: number, resultsAt: number): void {
    super.queryHashes(hashesAt, count, resultsAt);
  }
}

export class ScalableBloomFilter {
  readonly #firstSliceItems: number;
  readonly #rate: number;
  readonly #space: Workspace;
  readonly #buffer: KeyBuffer;
  /** The slices, oldest first. After `dispose` this is undefined, and the getter `#liveSlices` throws. */
  #slicesUntilDisposed: Slice[] | undefined = [];
  #keysInLastSlice = 0;

  constructor(options: ScalableBloomFilterOptions = {}) {
    refuseUnknown("ScalableBloomFilter", options, ["items", "falsePositiveRate", "backend"]);
    this.#firstSliceItems = checkNumber("items", options.items ?? 1024, ITEMS);
    this.#rate = checkNumber("falsePositiveRate", options.falsePositiveRate ?? 0.01, RATE);
    this.#space = workspace(options.backend ?? "wasm");
    this.#buffer = keyBuffer(this.#space);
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
    this.#buffer.hashOne(key);
    return this.#hasHash(this.#buffer.hashesAt, 0);
  }

  /** Adds the key unless `has` reports it already, and returns whether it was added. */
  addUnseen(key: FilterKey): boolean {
    if (this.has(key)) return false;
    this.#addHash(this.#buffer.hashesAt);
    return true;
  }

  addMany(keys: FilterKeys): void {
    if (this.#slicesUntilDisposed === undefined) throwDisposed("filter");
    this.#buffer.hashInChunks(keys, (count) => {
      // Full slices no longer change, so they can answer for the whole chunk beforehand.
      const full = this.#liveSlices.length - 1;
      const found = this.#queryChunk(count, full);
      for (let i = 0; i < count; i++) {
        const hashAt = this.#buffer.hashesAt + i * HASH_BYTES;
        if (found[i] === 0 && !this.#hasHash(hashAt, full)) this.#addHash(hashAt);
      }
    });
  }

  /** Returns 1 for each key that may be in the filter, in the order of the keys. */
  hasMany(keys: FilterKeys): Uint8Array {
    if (this.#slicesUntilDisposed === undefined) throwDisposed("filter");
    return this.#buffer.collectAnswers(keys, (count) => {
      this.#space.u8.set(this.#queryChunk(count, this.#liveSlices.length), this.#buffer.resultsAt);
    });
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

  get #liveSlices(): Slice[] {
    return this.#slicesUntilDisposed ?? throwDisposed("filter");
  }

  /** Asks the slices from `firstSlice` on. The newest comes first, because it has the most keys. */
  #hasHash(hashAt: number, firstSlice: number): boolean {
    const slices = this.#liveSlices;
    const { resultsAt } = this.#buffer;
    for (let slice = slices.length - 1; slice >= firstSlice; slice--) {
      slices[slice]!.queryHashes(hashAt, 1, resultsAt);
      if (this.#space.u8[resultsAt] === 1) return true;
    }
    return false;
  }

  /** Returns 1 for each of the buffer's `count` hashes that one of the first `sliceCount` slices may have. */
  #queryChunk(count: number, sliceCount: number): Uint8Array {
    const { hashesAt, resultsAt } = this.#buffer;
    const { u8 } = this.#space;
    const found = new Uint8Array(count);
    for (let slice = 0; slice < sliceCount; slice++) {
      this.#liveSlices[slice]!.queryHashes(hashesAt, count, resultsAt);
      for (let i = 0; i < count; i++) found[i]! |= u8[resultsAt + i]!;
    }
    return found;
  }

  #addHash(hashAt: number): void {
    const last = this.#liveSlices.at(-1)!;
    last.insertHashes(hashAt, 1);
    this.#keysInLastSlice++;
    if (this.#keysInLastSlice >= last.items) this.#grow();
  }

  #grow(): void {
    const { items, kind, bits } = sliceShape(this.#liveSlices.length, {
      items: this.#firstSliceItems,
      falsePositiveRate: this.#rate,
    });
    this.#liveSlices.push(new Slice({ items, kind, bits, backend: this.#space.backend }));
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
