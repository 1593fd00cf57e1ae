/**
 * Filters for a set that is known in advance. A filter is a table of one-byte slots. Each key hashes to three slots and
 * to a one-byte fingerprint. The table is filled so that, for each key of the set, the XOR of its slots is its
 * fingerprint. There are two kinds:
 * - Xor filter (Graf, Lemire 2020): one slot in each third of the table; 1.23 slots per key.
 * - Binary fuse filter (Graf, Lemire 2022): slots in three adjacent segments; 1.125 slots per key for large sets.
 *
 * Names that end in `At` are byte addresses in the memory of the kernels, which are the inner loops.
 */
import { checkChoice, checkNumber } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { BackendName } from "../../kernels/backend/backend.js";
import { workspace, type Workspace } from "../../kernels/backend/workspace.js";
import { throwDisposed, refuseUnknown } from "../misuse.js";
import { HASH_BYTES } from "./filter.js";
import { keyBuffer, type FilterKey, type FilterKeys } from "./keys.js";
import { checkBody, pack, unpack } from "./packed.js";

export type FixedFilterKind = "binary-fuse" | "xor";

export interface FixedFilterOptions {
  /** Default: "binary-fuse", which is smaller than "xor" and no slower. */
  readonly kind?: FixedFilterKind;
  readonly backend?: BackendName;
}

/** Maximum number of seeds to try. Each fails with a probability of a few percent at most. */
const ATTEMPTS = 100;
/** Building needs 45 bytes for each key, which is 3 GB at this limit. */
const KEYS_MAX = 2 ** 26;
const KINDS = ["binary-fuse", "xor"] as const;
/** Maximum segment length of a binary fuse filter. Longer segments have poor cache locality. */
const SEGMENT_MAX = 2 ** 18;
const U32_BYTES = 4;

/** The geometry of a table, which consists of equal segments. An xor filter has exactly three. */
interface Shape {
  readonly segmentSlots: number;
  /** A key's first slot lies below this index, which leaves two more segments for its other slots. */
  readonly firstSlotEnd: number;
  readonly slots: number;
}

export class FixedFilter {
  readonly kind: FixedFilterKind;
  /** The number of distinct keys. */
  readonly items: number;
  /** The kernels and their memory. */
  #spaceUntilDisposed: Workspace | undefined;
  readonly #backend: BackendName;
  readonly #shape: Shape;
  readonly #tableAt: number;
  readonly #seed: number;

  /**
   * @param keys the keys of the set, or a table deserialised by `load`
   * @throws InputError for a key of another type, no keys or more than 2^26, or when there is not enough memory
   */
  constructor(keys: FilterKeys | StoredTable, options: FixedFilterOptions = {}) {
    refuseUnknown("FixedFilter", options, ["kind", "backend"]);
    this.#spaceUntilDisposed = workspace(options.backend ?? "wasm");
    this.#backend = this.#spaceUntilDisposed.backend;
    this.kind = checkChoice("kind", options.kind ?? "binary-fuse", KINDS);
    // Owns the temporary allocations, which are freed once the table is built.
    const scratch = {};
    // Either a loaded table, whose `body` is copied, or the hashes from which a new table is built.
    const source = keys instanceof StoredTable ? keys : distinctHashes(this.#space, keys, scratch);
    this.items = source.count;
    this.#shape = this.kind === "xor" ? xorShape(this.items) : fuseShape(this.items);
    if (source instanceof StoredTable) {
      checkBody(source.body, this.bytes);
      this.#tableAt = this.#space.allocate(this, this.bytes);
      this.#space.u8.set(source.body, this.#tableAt);
      this.#seed = source.seed;
    } else {
      this.#tableAt = this.#space.allocate(this, this.bytes);
      this.#seed = this.#build(source.at, scratch);
    }
    this.#space.release(scratch);
  }

  get backend(): BackendName {
    return this.#backend;
  }

  get bytes(): number {
    return this.#shape.slots;
  }

  /** A key outside the set matches one of 256 equally likely fingerprints. */
  expectedFalsePositiveRate(): number {
    return 1 / 256;
  }

  /** Returns false if the key is not in the set. True means that it is in the set, or is a false positive. */
  has(key: FilterKey): boolean {
    const buffer = keyBuffer(this.#space);
    buffer.hashOne(key);
    this.#query(buffer.hashesAt, 1, buffer.resultsAt);
    return this.#space.u8[buffer.resultsAt] === 1;
  }

  /** Returns 1 for each key that may be in the set, in the order of the keys. */
  hasMany(keys: FilterKeys): Uint8Array {
    const buffer = keyBuffer(this.#space);
    return buffer.collectAnswers(keys, (count) =>
      this.#query(buffer.hashesAt, count, buffer.resultsAt),
    );
  }

  /** Bytes for `FixedFilter.load`. */
  serialise(): Uint8Array {
    const body = this.#space.u8.slice(this.#tableAt, this.#tableAt + this.bytes);
    return pack({ kind: this.kind, numbers: [this.items, this.#seed, 0, 0], body }, this.backend);
  }

  /** @throws InputError for bytes that are truncated, altered, or of another kind */
  static load(bytes: Uint8Array, options: { readonly backend?: BackendName } = {}): FixedFilter {
    const { kind, numbers, body } = unpack(bytes, KINDS, options.backend ?? "wasm");
    const count = checkNumber("filter: keys", numbers[0], { min: 1, max: KEYS_MAX, integer: true });
    const source = new StoredTable({ count, seed: numbers[1], body });
    return new FixedFilter(source, { ...options, kind: kind as FixedFilterKind });
  }

  /** Frees the memory. Later calls throw an InputError. */
  dispose(): void {
    this.#spaceUntilDisposed?.release(this);
    this.#spaceUntilDisposed = undefined;
  }

  get #space(): Workspace {
    return this.#spaceUntilDisposed ?? throwDisposed("filter");
  }

  #query(hashesAt: number, count: number, resultsAt: number): void {
    const { kernels } = this.#space;
    const { segmentSlots, firstSlotEnd } = this.#shape;
    if (this.kind === "xor") {
      kernels.xorQuery(this.#tableAt, segmentSlots, this.#seed, hashesAt, count, resultsAt);
    } else {
      kernels.fuseQuery(
        this.#tableAt,
        segmentSlots,
        firstSlotEnd,
        this.#seed,
        hashesAt,
        count,
        resultsAt,
      );
    }
  }

  /**
   * Fills the table by "peeling": a key that is alone in one of its slots is set aside, because that slot can later be
   * given whatever value the key needs. This repeats until no key is left. If it gets stuck, the next seed is tried.
   * @returns the seed with which this succeeded
   */
  #build(hashesAt: number, scratch: object): number {
    const { kernels } = this.#space;
    const { segmentSlots, firstSlotEnd, slots } = this.#shape;
    const count = this.items;
    // For each key, `xorPlaces` or `fusePlaces` writes the indexes of its three slots, and its fingerprint.
    const keySlotsAt = this.#space.allocate(scratch, count * 3 * U32_BYTES);
    const fingerprintsAt = this.#space.allocate(scratch, count);
    // Peeling needs zeroed working memory: three u32s per slot and one per key.
    const workBytes = (3 * slots + count) * U32_BYTES;
    const workAt = this.#space.allocate(scratch, workBytes);
    for (let seed = 0; seed < ATTEMPTS; seed++) {
      if (this.kind === "xor") {
        kernels.xorPlaces(hashesAt, count, seed, segmentSlots, keySlotsAt, fingerprintsAt);
      } else {
        kernels.fusePlaces(
          hashesAt,
          count,
          seed,
          segmentSlots,
          firstSlotEnd,
          keySlotsAt,
          fingerprintsAt,
        );
      }
      this.#space.u8.fill(0, workAt, workAt + workBytes);
      const filled = kernels.peelTriples(
        this.#tableAt,
        slots,
        keySlotsAt,
        fingerprintsAt,
        count,
        workAt,
      );
      if (filled === 1) return seed;
    }
    throw new Error(
      `hearsay bug: could not build a filter table for ${count} keys in ${ATTEMPTS} attempts`,
    );
  }
}

/** The arguments that `FixedFilter.load` passes to the constructor. */
class StoredTable {
  readonly count: number;
  readonly seed: number;
  readonly body: Uint8Array;

  constructor({ count, seed, body }: { count: number; seed: number; body: Uint8Array }) {
    this.count = count;
    this.seed = seed;
    this.body = body;
  }
}

/** The paper's size, 1.23 slots per key plus 32, in three segments. */
function xorShape(items: number): Shape {
  const segmentSlots = Math.ceil((32 + 1.23 * items) / 3);
  return { segmentSlots, firstSlotEnd: segmentSlots, slots: 3 * segmentSlots };
}

/** Sizing formulas from Graf and Lemire 2022, section 4, for three slots per key. */
function fuseShape(items: number): Shape {
  const log2SegmentSlots = Math.floor(Math.log(items) / Math.log(3.33) + 2.25);
  const segmentSlots = Math.min(SEGMENT_MAX, 2 ** log2SegmentSlots);
  const slotsPerKey =
    items === 1 ? 2 : Math.max(1.125, 0.875 + (0.25 * Math.log(1e6)) / Math.log(items));
  const segments = Math.max(3, Math.ceil((items * slotsPerKey) / segmentSlots));
  return {
    segmentSlots,
    firstSlotEnd: (segments - 2) * segmentSlots,
    slots: segments * segmentSlots,
  };
}

/** Returns the sorted, deduplicated hashes of the keys. Duplicates would make peeling fail for every seed. */
function distinctHashes(
  space: Workspace,
  keys: FilterKeys,
  owner: object,
): { readonly at: number; readonly count: number } {
  const hashes = hashesOf(space, keys);
  const keyCount = hashes.length / 2;
  const at = space.allocate(owner, keyCount * HASH_BYTES);
  space.u32.set(hashes, at / U32_BYTES);
  new BigUint64Array(space.u8.buffer, at, keyCount).sort();
  const count = dropDuplicates(space.u32.subarray(at / U32_BYTES, at / U32_BYTES + hashes.length));
  if (count < 1 || count > KEYS_MAX) {
    throw new InputError(`the number of distinct keys must be from 1 to ${KEYS_MAX}, got ${count}`);
  }
  return { at, count };
}

/** The 64-bit hashes of all keys, as two 32-bit words each. */
function hashesOf(space: Workspace, keys: FilterKeys): Uint32Array {
  const buffer = keyBuffer(space);
  let hashes = new Uint32Array(0);
  let keyCount = 0;
  buffer.hashInChunks(keys, (count, from) => {
    keyCount = from + count;
    if (2 * keyCount > hashes.length) {
      // Make room for twice as many keys, at two words each.
      const shorter = hashes;
      hashes = new Uint32Array(4 * keyCount);
      hashes.set(shorter);
    }
    const { u32 } = space;
    for (let i = 0; i < 2 * count; i++)
      hashes[2 * from + i] = u32[buffer.hashesAt / U32_BYTES + i]!;
  });
  return hashes.subarray(0, 2 * keyCount);
}

/**
 * Moves the distinct hashes to the front, and returns their number.
 * @param words sorted hashes, as two words each
 */
function dropDuplicates(words: Uint32Array): number {
  const hashCount = words.length / 2;
  let count = 0;
  for (let i = 0; i < hashCount; i++) {
    const low = words[2 * i]!;
    const high = words[2 * i + 1]!;
    const equalsLastKept =
      count > 0 && words[2 * count - 2] === low && words[2 * count - 1] === high;
    if (equalsLastKept) continue;
    words[2 * count] = low;
    words[2 * count + 1] = high;
    count++;
  }
  return count;
}
