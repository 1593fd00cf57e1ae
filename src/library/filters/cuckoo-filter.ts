/**
 * Cuckoo filter (Fan et al. 2014). It stores a short hash of each key, its fingerprint, in buckets of four slots. Each
 * key has two candidate buckets, and either can be computed from the other and the fingerprint. An insertion can
 * therefore make room by moving fingerprints to their other buckets. Keys can also be removed.
 *
 * The base class hashes the keys. It also provides `space`: the kernels (the inner loops, in WASM or TypeScript) and
 * their memory. Names that end in `At` are byte addresses in that memory.
 */
import { checkNumber } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { BackendName } from "../../kernels/backend/backend.js";
import { refuseUnknown } from "../misuse.js";
import { Filter, HASH_BYTES } from "./filter.js";
import { keyBuffer, type FilterKey, type FilterKeys } from "./keys.js";
import { checkBody, pack, unpack } from "./packed.js";

export interface CuckooFilterOptions {
  /** The capacity in distinct keys. */
  readonly items: number;
  /** 8 (default) or 16. */
  readonly fingerprintBits?: 8 | 16;
  readonly backend?: BackendName;
}

const ITEMS = { min: 1, max: 2 ** 28, integer: true };
const BUCKET_SLOTS = 4;
/**
 * The load factor at capacity. Most large tables fill to 0.95 (Fan et al., section 4). With 8-bit fingerprints, some
 * sizes fail earlier: 0.935 was the lowest of 50 fillings of 6,765 buckets.
 */
const LOAD = 0.92;
/** Small tables vary more: one of 16 buckets can be full at a load of 0.75. */
const SPARE_KEYS = 64;
/** A filter that was stored before version 1.6 lacks its number of buckets. It was sized for this load. */
const OLD_LOAD = 0.95;
/** An insertion lists the up to 500 slots that it overwrites (its path) as u32s, to restore them if it fails. */
const PATH_BYTES = 500 * 4;

/** The option by which `load` keeps the size of a stored table. */
const STORED_BUCKETS = Symbol("buckets");
type StoredOptions = CuckooFilterOptions & { readonly [STORED_BUCKETS]?: number };

/** The option `items` that gives a table of this many slots, a multiple of 4. */
export function cuckooCapacity(slots: number): number {
  return Math.floor(slots * LOAD) - SPARE_KEYS;
}

export class CuckooFilter extends Filter {
  /** The capacity in keys, set by the option `items`. The property `items` counts the keys that are stored. */
  readonly room: number;
  readonly fingerprintBits: 8 | 16;
  readonly #buckets: number;
  readonly #bucketsAt: number;
  readonly #pathAt: number;
  #storedKeys = 0;

  /** @throws InputError naming the option, or when there is not enough memory */
  constructor(options: CuckooFilterOptions) {
    super(options.backend ?? "wasm");
    refuseUnknown("CuckooFilter", options, ["items", "fingerprintBits", "backend"]);
    this.room = checkNumber("items", options.items, ITEMS);
    this.fingerprintBits = options.fingerprintBits ?? 8;
    if (this.fingerprintBits !== 8 && this.fingerprintBits !== 16) {
      throw new InputError(`fingerprintBits must be 8 or 16, got ${String(this.fingerprintBits)}`);
    }
    this.#buckets =
      (options as StoredOptions)[STORED_BUCKETS] ??
      Math.ceil((this.room + SPARE_KEYS) / (LOAD * BUCKET_SLOTS));
    this.#bucketsAt = this.space.allocate(this, this.bytes);
    this.#pathAt = this.space.allocate(this, PATH_BYTES);
  }

  get bytes(): number {
    return (this.#buckets * BUCKET_SLOTS * this.fingerprintBits) / 8;
  }

  /** The number of stored keys. A key that was added twice counts twice. */
  get items(): number {
    return this.#storedKeys;
  }

  /** The load factor: the fraction of slots in use. */
  get load(): number {
    return this.#storedKeys / (this.#buckets * BUCKET_SLOTS);
  }

  /**
   * The chance that a key which was not added matches a fingerprint in one of its two buckets. No fingerprint is 0.
   * @param load default: the current load factor
   */
  expectedFalsePositiveRate(load: number = this.load): number {
    const matchChance = 1 / (2 ** this.fingerprintBits - 1);
    const fingerprintsCompared = 2 * BUCKET_SLOTS * load;
    return 1 - (1 - matchChance) ** fingerprintsCompared;
  }

  /** Returns false, and changes nothing, when the filter is full. A key that is added twice takes two slots. */
  override add(key: FilterKey): boolean {
    const buffer = keyBuffer(this.space);
    buffer.hashOne(key);
    return this.#insertUntilFull(buffer.hashesAt, 1) === 1;
  }

  /** Removes a key that was added; false when the filter does not contain it. */
  remove(key: FilterKey): boolean {
    return this.removeMany([key]) === 1;
  }

  /**
   * Removes keys that were added.
   * @returns number of keys that were in the filter
   */
  removeMany(keys: FilterKeys): number {
    const buffer = keyBuffer(this.space);
    const before = this.#storedKeys;
    buffer.hashInChunks(keys, (count) => {
      const { kernels } = this.space;
      const bits = this.fingerprintBits;
      this.#storedKeys -= kernels.cuckooRemove(
        this.#bucketsAt,
        this.#buckets,
        bits,
        buffer.hashesAt,
        count,
      );
    });
    return before - this.#storedKeys;
  }

  clear(): void {
    this.space.u8.fill(0, this.#bucketsAt, this.#bucketsAt + this.bytes);
    this.#storedKeys = 0;
  }

  /** Bytes for `CuckooFilter.load`. */
  serialise(): Uint8Array {
    const body = this.space.u8.slice(this.#bucketsAt, this.#bucketsAt + this.bytes);
    return pack(
      {
        kind: "cuckoo",
        numbers: [this.room, this.fingerprintBits, this.#storedKeys, this.#buckets],
        body,
      },
      this.backend,
    );
  }

  /** @throws InputError for bytes that are truncated, altered, or of another kind */
  static load(bytes: Uint8Array, options: { readonly backend?: BackendName } = {}): CuckooFilter {
    const { numbers, body } = unpack(bytes, ["cuckoo"], options.backend ?? "wasm");
    const [items, bits, storedKeys, storedBuckets] = numbers;
    const buckets =
      storedBuckets === 0
        ? Math.ceil(items / (OLD_LOAD * BUCKET_SLOTS))
        : checkNumber("filter: buckets", storedBuckets, {
            min: 1,
            max: body.length,
            integer: true,
          });
    const stored: StoredOptions = {
      ...options,
      items,
      fingerprintBits: bits as 8 | 16,
      [STORED_BUCKETS]: buckets,
    };
    const filter = new CuckooFilter(stored);
    checkBody(body, filter.bytes);
    filter.space.u8.set(body, filter.#bucketsAt);
    filter.#storedKeys = storedKeys;
    return filter;
  }

  /** Adds keys in order. If the filter fills up, it keeps the earlier keys and remains valid. */
  protected override insertHashes(hashesAt: number, count: number): void {
    if (this.#insertUntilFull(hashesAt, count) === count) return;
    const load = this.load.toFixed(3);
    throw new InputError(
      `the cuckoo filter is full: it holds ${this.#storedKeys} keys, at a load factor of ${load}`,
    );
  }

  /** @returns the number of hashes inserted */
  #insertUntilFull(hashesAt: number, count: number): number {
    const bits = this.fingerprintBits;
    const buckets = this.#buckets;
    const { kernels } = this.space;
    const added = kernels.cuckooInsert(
      this.#bucketsAt,
      buckets,
      bits,
      hashesAt,
      count,
      this.#pathAt,
    );
    this.#storedKeys += added;
    return added;
  }

  protected override queryHashes(hashesAt: number, count: number, resultsAt: number): void {
    const bits = this.fingerprintBits;
    this.space.kernels.cuckooQuery(
      this.#bucketsAt,
      this.#buckets,
      bits,
      hashesAt,
      count,
      resultsAt,
    );
  }

  /** Inserts only the hashes that are not in the filter yet. Writes 1 for each of those, and 0 for the others. */
  protected override addUnseenHashes(hashesAt: number, count: number, resultsAt: number): void {
    // One by one, because a batch may contain the same key twice.
    for (let i = 0; i < count; i++) {
      this.queryHashes(hashesAt + HASH_BYTES * i, 1, resultsAt + i);
      const unseen = 1 - this.space.u8[resultsAt + i]!;
      if (unseen === 1) this.insertHashes(hashesAt + HASH_BYTES * i, 1);
      this.space.u8[resultsAt + i] = unseen;
    }
  }
}
