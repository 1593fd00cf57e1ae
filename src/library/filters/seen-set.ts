/**
 * An exact set of u32 pairs, such as (node, message), as a baseline for the filters. It lets a run count the messages
 * lost to false positives. The hash table doubles in size to stay at most half full.
 */
import { InputError } from "../../shared/errors.js";
import type { BackendName } from "../../shared/kernels/backend.js";
import { workspace, type Workspace } from "../../shared/kernels/workspace.js";
import { throwDisposed, warnOfUnknown } from "../misuse.js";

/** Pairs per kernel call. */
const CHUNK = 8192;
/**
 * The initial number of slots ("places") in the hash table. A slot holds one pair, in 8 bytes. The number is always a
 * power of two, so the kernels take `places - 1` as an index mask.
 */
const PLACES_MIN = 16_384;

export class SeenSet {
  /** undefined after `dispose`. */
  #open: Workspace | undefined;
  /** The buffer for one chunk: CHUNK pairs of 8 bytes, followed by CHUNK results of one byte. */
  readonly #pairsAt: number;
  #table: { readonly owner: object; readonly at: number; readonly places: number };
  #size = 0;
  /** The pair (0, 0) marks an empty slot, so its membership is stored separately. */
  #hasZero = false;

  constructor(options: { readonly backend?: BackendName } = {}) {
    warnOfUnknown("SeenSet", options, ["backend"]);
    this.#open = workspace(options.backend ?? "wasm");
    this.#pairsAt = this.#space.allocate(this, CHUNK * 9);
    this.#table = this.#newTable(PLACES_MIN);
  }

  get size(): number {
    return this.#size;
  }

  get bytes(): number {
    return this.#table.places * 8;
  }

  /** Adds all pairs; returns 1 for each that was not in the set before. */
  addUnseenMany(nodes: Uint32Array, messages: Uint32Array): Uint8Array {
    return this.#forEachChunk(
      nodes,
      messages,
      (count, resultsAt) => {
        if ((this.#size + count) * 2 > this.#table.places) this.#grow(this.#size + count);
        const { at, places } = this.#table;
        const { kernels } = this.#space;
        this.#size += kernels.seenAdd(at, places - 1, this.#pairsAt, count, resultsAt) >>> 0;
      },
      /* isAdding */ true,
    );
  }

  /** Returns 1 for each pair that is in the set. */
  hasMany(nodes: Uint32Array, messages: Uint32Array): Uint8Array {
    return this.#forEachChunk(
      nodes,
      messages,
      (count, resultsAt) => {
        const { at, places } = this.#table;
        this.#space.kernels.seenQuery(at, places - 1, this.#pairsAt, count, resultsAt);
      },
      /* isAdding */ false,
    );
  }

  /** Frees the memory. Later calls throw an InputError. */
  dispose(): void {
    this.#open?.release(this.#table.owner);
    this.#open?.release(this);
    this.#open = undefined;
  }

  get #space(): Workspace {
    return this.#open ?? throwDisposed("set");
  }

  #newTable(places: number): { owner: object; at: number; places: number } {
    const owner = {};
    return { owner, at: this.#space.allocate(owner, places * 8), places };
  }

  /** Doubles the table until `size` pairs fill at most half of it, and rehashes. */
  #grow(size: number): void {
    const old = this.#table;
    let { places } = old;
    while (places < size * 2) places *= 2;
    this.#table = this.#newTable(places);
    const { kernels, u32 } = this.#space;
    const resultsAt = this.#pairsAt + CHUNK * 8;
    for (let place = 0; place < old.places; place++) {
      const cell = old.at / 4 + 2 * place;
      if (u32[cell] === 0 && u32[cell + 1] === 0) continue;
      kernels.seenAdd(this.#table.at, places - 1, cell * 4, 1, resultsAt);
    }
    this.#space.release(old.owner);
  }

  /**
   * Passes the pairs to a kernel in chunks, and returns one result per pair.
   * @param visit runs the kernel on the `count` pairs in the buffer
   * @param isAdding whether `visit` adds pairs or only looks them up; the pair (0, 0) gets the same treatment
   */
  #forEachChunk(
    nodes: Uint32Array,
    messages: Uint32Array,
    visit: (count: number, resultsAt: number) => void,
    isAdding: boolean,
  ): Uint8Array {
    if (this.#open === undefined) throwDisposed("set");
    if (nodes.length !== messages.length) {
      throw new InputError(
        `nodes and messages must have the same length, got ${nodes.length} and ${messages.length}`,
      );
    }
    const results = new Uint8Array(nodes.length);
    const resultsAt = this.#pairsAt + CHUNK * 8;
    for (let from = 0; from < nodes.length; from += CHUNK) {
      const count = Math.min(CHUNK, nodes.length - from);
      const inputIndexes = this.#copyPairs(nodes, messages, from, count, isAdding, results);
      visit(inputIndexes.length, resultsAt);
      const { u8 } = this.#space;
      inputIndexes.forEach((index, position) => {
        results[index] = u8[resultsAt + position]!;
      });
    }
    return results;
  }

  /**
   * Copies pairs into the buffer and returns their input indexes. The pair (0, 0) is not copied: it is added or looked
   * up here, and its result is written directly to `results`.
   */
  #copyPairs(
    nodes: Uint32Array,
    messages: Uint32Array,
    from: number,
    count: number,
    isAdding: boolean,
    results: Uint8Array,
  ): number[] {
    const { u32 } = this.#space;
    const inputIndexes: number[] = [];
    for (let index = from; index < from + count; index++) {
      const node = nodes[index]!;
      const message = messages[index]!;
      if (node === 0 && message === 0) {
        // As for any pair, adding reports whether it is new, and a lookup whether it is present. Only adding stores it.
        results[index] = Number(isAdding ? !this.#hasZero : this.#hasZero);
        if (isAdding && !this.#hasZero) this.#size++;
        this.#hasZero ||= isAdding;
        continue;
      }
      u32[this.#pairsAt / 4 + 2 * inputIndexes.length] = node;
      u32[this.#pairsAt / 4 + 2 * inputIndexes.length + 1] = message;
      inputIndexes.push(index);
    }
    return inputIndexes;
  }
}
