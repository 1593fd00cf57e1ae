/**
 * Base class for membership filters. It hashes the keys; subclasses insert and query the 8-byte hashes. Names that end
 * in `At` are byte addresses in the workspace, the memory on which the kernels operate.
 */
import type { BackendName } from "../../kernels/backend/backend.js";
import { workspace, type Workspace } from "../../kernels/backend/workspace.js";
import { throwDisposed } from "../misuse.js";
import { keyBuffer, type FilterKey, type FilterKeys, type KeyBuffer } from "./keys.js";

/** A filter turns each key into a hash of this size. */
export const HASH_BYTES = 8;

export abstract class Filter {
  readonly #backend: BackendName;
  /**
   * The workspace's buffer for keys. It writes their hashes at `hashesAt`, and has a result byte for each at
   * `resultsAt`.
   */
  readonly #buffer: KeyBuffer;
  #spaceUntilDisposed: Workspace | undefined;

  /** @throws InputError unless the backend is wasm or ts */
  protected constructor(backend: BackendName) {
    this.#spaceUntilDisposed = workspace(backend);
    this.#backend = backend;
    this.#buffer = keyBuffer(this.#spaceUntilDisposed);
  }

  protected get space(): Workspace {
    return this.#spaceUntilDisposed ?? throwDisposed("filter");
  }

  /** Address of a u8[1024], for subclasses whose kernel writes results that nobody reads. */
  protected get unreadAt(): number {
    return this.#buffer.resultsAt;
  }

  get backend(): BackendName {
    return this.#backend;
  }

  /** Inserts `count` hashes. */
  protected abstract insertHashes(hashesAt: number, count: number): void;
  /** Writes 1 at resultsAt + i where hash i may be in the filter, else 0. */
  protected abstract queryHashes(hashesAt: number, count: number, resultsAt: number): void;

  /** Inserts; writes 1 at resultsAt + i where hash i was not in the filter, else 0. */
  protected addUnseenHashes(hashesAt: number, count: number, resultsAt: number): void {
    // One by one, because a batch may contain the same key twice.
    for (let i = 0; i < count; i++) {
      this.queryHashes(hashesAt + HASH_BYTES * i, 1, resultsAt + i);
      // The query wrote 1 for "seen", and the result is 1 for "unseen".
      this.space.u8[resultsAt + i]! ^= 1;
      this.insertHashes(hashesAt + HASH_BYTES * i, 1);
    }
  }

  /** @throws InputError for a key of another type or range */
  add(key: FilterKey): void {
    this.#buffer.hashOne(key);
    this.insertHashes(this.#buffer.hashesAt, 1);
  }

  /** Returns false if the key was never added. True means that it was added, or is a false positive. */
  has(key: FilterKey): boolean {
    this.#buffer.hashOne(key);
    this.queryHashes(this.#buffer.hashesAt, 1, this.#buffer.resultsAt);
    return this.space.u8[this.#buffer.resultsAt] === 1;
  }

  /** Adds the key and returns whether it was unseen: deduplication in one step. */
  addUnseen(key: FilterKey): boolean {
    this.#buffer.hashOne(key);
    this.addUnseenHashes(this.#buffer.hashesAt, 1, this.#buffer.resultsAt);
    return this.space.u8[this.#buffer.resultsAt] === 1;
  }

  addMany(keys: FilterKeys): void {
    // `keyBuffer(this.space)` is `#buffer`. Reading `space` makes even an empty batch throw after `dispose`.
    keyBuffer(this.space).hashInChunks(keys, (count) =>
      this.insertHashes(this.#buffer.hashesAt, count),
    );
  }

  /** Returns 1 for each key that may be in the filter, in the order of the keys. */
  hasMany(keys: FilterKeys): Uint8Array {
    return keyBuffer(this.space).collectAnswers(keys, (count) => {
      this.queryHashes(this.#buffer.hashesAt, count, this.#buffer.resultsAt);
    });
  }

  /** Adds all keys; returns 1 for each that was not in the filter before. */
  addUnseenMany(keys: FilterKeys): Uint8Array {
    return keyBuffer(this.space).collectAnswers(keys, (count) => {
      this.addUnseenHashes(this.#buffer.hashesAt, count, this.#buffer.resultsAt);
    });
  }

  /** Frees the memory. Later calls throw an InputError. */
  dispose(): void {
    this.#spaceUntilDisposed?.release(this);
    this.#spaceUntilDisposed = undefined;
  }
}
