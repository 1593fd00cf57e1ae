/**
 * Filters for a set that is known in advance. Each key maps to three slots of an 8-bit table, whose XOR is the key's
 * fingerprint.
 * - Xor filter (Graf, Lemire 2020): one slot in each third of the table; 1.23 slots per key.
 * - Binary fuse filter (Graf, Lemire 2022): slots in three adjacent segments; 1.125 slots per key for large sets.
 */
import { checkChoice, checkNumber } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { BackendName } from "../../shared/kernels/backend.js";
import { workspace, type Workspace } from "../../shared/kernels/workspace.js";
import { throwDisposed, warnOfUnknown } from "../misuse.js";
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

/**
 * Table geometry in slots. `width` is a third of the table (xor) or one segment (binary-fuse). A key's first slot is
 * below `starts`, and `slots` is the total.
 */
interface Shape {
  readonly width: number;
  readonly starts: number;
  readonly slots: number;
}

export class FixedFilter {
  readonly kind: FixedFilterKind;
  /** The number of distinct keys. */
  readonly items: number;
  /** undefined after `dispose`. */
  #open: Workspace | undefined;
  readonly #backend: BackendName;
  readonly #shape: Shape;
  readonly #tableAt: number;
  readonly #seed: number;

  /**
   * @param keys the keys of the set, or a table deserialised by `load`
   * @throws InputError for a key of another type, no keys or more than 2^26, or when there is not enough memory
   */
  constructor(keys: FilterKeys | StoredTable, options: FixedFilterOptions = {}) {
    warnOfUnknown("FixedFilter", options, ["kind", "backend"]);
    this.#open = workspace(options.backend ?? "wasm");
    this.#backend = this.#open.backend;
    this.kind = checkChoice("kind", options.kind ?? "binary-fuse", KINDS);
    // Owns the temporary allocations, which are freed once the table is built.
    const scratch = {};
    // Either a loaded table, whose `body` is copied, or the hashes from which a new table is built.
    const source = keys instanceof StoredTable ? keys : distinctHashes(this.#space, keys, scratch);
    this.items = source.count;
    this.#shape = this.kind === "xor" ? xorShape(this.items) : fuseShape(this.items);
    if ("body" in source) checkBody(source.body, this.bytes);
    this.#tableAt = this.#space.allocate(this, this.bytes);
    if ("body" in source) {
      this.#space.u8.set(source.body, this.#tableAt);
      this.#seed = source.seed;
    } else {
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
    return pack({ kind: this.kind, numbers: [this.items, this.#seed, 0, 0], body });
  }

  /** @throws InputError for bytes that are truncated, altered, or of another kind */
  static load(bytes: Uint8Array, options: { readonly backend?: BackendName } = {}): FixedFilter {
    const { kind, numbers, body } = unpack(bytes, KINDS);
    const count = checkNumber("filter: keys", numbers[0], { min: 1, max: KEYS_MAX, integer: true });
    const source = new StoredTable({ count, seed: numbers[1], body });
    return new FixedFilter(source, { ...options, kind: kind as FixedFilterKind });
  }

  /** Frees the memory. Later calls throw an InputError. */
  dispose(): void {
    this.#open?.release(this);
    this.#open = undefined;
  }

  get #space(): Workspace {
    return this.#open ?? throwDisposed("filter");
  }

  #query(hashesAt: number, count: number, resultsAt: number): void {
    const { kernels } = this.#space;
    const { width, starts } = this.#shape;
    if (this.kind === "xor") {
      kernels.xorQuery(this.#tableAt, width, this.#seed, hashesAt, count, resultsAt);
    } else {
      kernels.fuseQuery(this.#tableAt, width, starts, this.#seed, hashesAt, count, resultsAt);
    }
  }

  /**
   * Fills the table by peeling (see `peelTriples`), which can get stuck and is then retried with the next seed.
   * @returns the seed with which this succeeded
   */
  #build(hashesAt: number, scratch: object): number {
    const { kernels } = this.#space;
    const { width, starts, slots } = this.#shape;
    const count = this.items;
    // Each key has three u32 slot numbers (its "places") and a one-byte fingerprint.
    const placesAt = this.#space.allocate(scratch, count * 12);
    const printsAt = this.#space.allocate(scratch, count);
    // Working memory of peelTriples, which must be zeroed before each attempt.
    const linksBytes = slots * 12 + count * 4;
    const linksAt = this.#space.allocate(scratch, linksBytes);
    for (let seed = 0; seed < ATTEMPTS; seed++) {
      if (this.kind === "xor") kernels.xorPlaces(hashesAt, count, seed, width, placesAt, printsAt);
      else kernels.fusePlaces(hashesAt, count, seed, width, starts, placesAt, printsAt);
      this.#space.u8.fill(0, linksAt, linksAt + linksBytes);
      const filled = kernels.peelTriples(this.#tableAt, slots, placesAt, printsAt, count, linksAt);
      if (filled === 1) return seed;
    }
    throw new Error(`hearsay bug: no table for ${count} keys in ${ATTEMPTS} attempts`);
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

function xorShape(items: number): Shape {
  const width = Math.ceil((32 + 1.23 * items) / 3);
  return { width, starts: width, slots: 3 * width };
}

/** Sizing formulas from Graf and Lemire 2022, section 4, for three slots per key. */
function fuseShape(items: number): Shape {
  const bits = Math.floor(Math.log(items) / Math.log(3.33) + 2.25);
  const width = Math.min(SEGMENT_MAX, 2 ** bits);
  const slotsPerKey =
    items === 1 ? 2 : Math.max(1.125, 0.875 + (0.25 * Math.log(1e6)) / Math.log(items));
  const segments = Math.max(3, Math.ceil((items * slotsPerKey) / width));
  return { width, starts: (segments - 2) * width, slots: segments * width };
}

/** Returns the sorted, deduplicated hashes of the keys. Duplicates would make peeling fail for every seed. */
function distinctHashes(
  space: Workspace,
  keys: FilterKeys,
  owner: object,
): { readonly at: number; readonly count: number } {
  const buffer = keyBuffer(space);
  // Collect the hashes, two words each, in a growing array.
  let hashes = new Uint32Array(0);
  let keyCount = 0;
  buffer.hashInChunks(keys, (count, from) => {
    keyCount = from + count;
    if (2 * keyCount > hashes.length) {
      const shorter = hashes;
      hashes = new Uint32Array(4 * keyCount);
      hashes.set(shorter);
    }
    const { u32 } = space;
    for (let i = 0; i < 2 * count; i++) hashes[2 * from + i] = u32[buffer.hashesAt / 4 + i]!;
  });
  // Sort them in kernel memory, then drop adjacent duplicates in place.
  const at = space.allocate(owner, keyCount * 8);
  space.u32.set(hashes.subarray(0, 2 * keyCount), at / 4);
  new BigUint64Array(space.u8.buffer, at, keyCount).sort();
  const { u32 } = space;
  const words = u32.subarray(at / 4, at / 4 + 2 * keyCount);
  let count = 0;
  for (let i = 0; i < keyCount; i++) {
    const low = words[2 * i]!;
    const high = words[2 * i + 1]!;
    if (count > 0 && words[2 * count - 2] === low && words[2 * count - 1] === high) continue;
    words[2 * count] = low;
    words[2 * count + 1] = high;
    count++;
  }
  if (count < 1 || count > KEYS_MAX) {
    throw new InputError(`the number of distinct keys must be from 1 to ${KEYS_MAX}, got ${count}`);
  }
  return { at, count };
}
