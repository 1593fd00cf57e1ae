/**
 * An exact set of u32 pairs, such as (node, message), as a baseline for the filters. It lets a run count the messages
 * lost to false positives. The hash table doubles in size to stay at most half full.
 */
import { InputError } from "../../shared/errors.js";
import type { BackendName } from "../../kernels/backend/backend.js";
import { workspace, type Workspace } from "../../kernels/backend/workspace.js";
import { throwDisposed, refuseUnknown } from "../misuse.js";

/** Pairs per kernel call. */
const CHUNK = 8192;
const PAIR_BYTES = 8;
const INITIAL_SLOTS = 16_384;

/** A hash table at the address `at` of the workspace, the memory on which the kernels operate. */
interface Table {
  /** The workspace frees memory by owner. Each table has its own, so that it can be freed when it is outgrown. */
  readonly owner: object;
  readonly at: number;
  /** A slot holds one pair. The number is a power of two, so the kernels take `slots - 1` as an index mask. */
  readonly slots: number;
}

/** The result of "add" is 1 for a pair that is new. The result of "query" is 1 for a pair that is in the set. */
type Operation = "add" | "query";

export class SeenSet {
  /** Undefined after `dispose`. The getter `#workspace` returns it, or throws in that case. */
  #workspaceIfOpen: Workspace | undefined;
  /** The addresses of a kernel's input, CHUNK pairs, and of its output, one byte per pair. */
  readonly #pairsAt: number;
  readonly #resultsAt: number;
  #table: Table;
  #size = 0;
  /** The pair (0, 0) marks an empty slot, so its membership is stored separately. */
  #hasZero = false;

  constructor(options: { readonly backend?: BackendName } = {}) {
    refuseUnknown("SeenSet", options, ["backend"]);
    this.#workspaceIfOpen = workspace(options.backend ?? "wasm");
    this.#pairsAt = this.#workspace.allocate(this, CHUNK * PAIR_BYTES + CHUNK);
    this.#resultsAt = this.#pairsAt + CHUNK * PAIR_BYTES;
    this.#table = this.#newTable(INITIAL_SLOTS);
  }

  get size(): number {
    return this.#size;
  }

  get bytes(): number {
    return this.#table.slots * PAIR_BYTES;
  }

  /** Adds all pairs; returns 1 for each that was not in the set before. */
  addUnseenMany(nodes: Uint32Array, messages: Uint32Array): Uint8Array {
    return this.#applyToPairs("add", nodes, messages);
  }

  /** Returns 1 for each pair that is in the set. */
  hasMany(nodes: Uint32Array, messages: Uint32Array): Uint8Array {
    return this.#applyToPairs("query", nodes, messages);
  }

  /** Frees the memory. Later calls throw an InputError. */
  dispose(): void {
    this.#workspaceIfOpen?.release(this.#table.owner);
    this.#workspaceIfOpen?.release(this);
    this.#workspaceIfOpen = undefined;
  }

  get #workspace(): Workspace {
    return this.#workspaceIfOpen ?? throwDisposed("set");
  }

  /** Returns one result for each pair (nodes[i], messages[i]). */
  #applyToPairs(operation: Operation, nodes: Uint32Array, messages: Uint32Array): Uint8Array {
    if (this.#workspaceIfOpen === undefined) throwDisposed("set");
    if (nodes.length !== messages.length) {
      throw new InputError(
        `nodes and messages must have the same length, got ${nodes.length} and ${messages.length}`,
      );
    }
    const results = new Uint8Array(nodes.length);
    for (let from = 0; from < nodes.length; from += CHUNK) {
      const end = Math.min(from + CHUNK, nodes.length);
      const { u32 } = this.#workspace;
      // For each pair in the kernel's input, its index in `nodes`. The two differ because (0, 0) is left out.
      const indexes: number[] = [];
      for (let index = from; index < end; index++) {
        const node = nodes[index]!;
        const message = messages[index]!;
        if (node === 0 && message === 0) {
          results[index] = this.#applyToZeroPair(operation);
          continue;
        }
        const word = (this.#pairsAt + indexes.length * PAIR_BYTES) / 4;
        u32[word] = node;
        u32[word + 1] = message;
        indexes.push(index);
      }
      this.#runKernel(operation, indexes.length);
      const { u8 } = this.#workspace;
      indexes.forEach((index, position) => {
        results[index] = u8[this.#resultsAt + position]!;
      });
    }
    return results;
  }

  #applyToZeroPair(operation: Operation): number {
    if (operation === "query") return Number(this.#hasZero);
    if (this.#hasZero) return 0;
    this.#hasZero = true;
    this.#size++;
    return 1;
  }

  /** Applies the operation to the first `count` pairs at `#pairsAt`, and leaves the results at `#resultsAt`. */
  #runKernel(operation: Operation, count: number): void {
    if (operation === "add") this.#growToHold(this.#size + count);
    const { at, slots } = this.#table;
    const { kernels } = this.#workspace;
    if (operation === "add") {
      const newPairs = kernels.seenAdd(at, slots - 1, this.#pairsAt, count, this.#resultsAt) >>> 0;
      this.#size += newPairs;
    } else {
      kernels.seenQuery(at, slots - 1, this.#pairsAt, count, this.#resultsAt);
    }
  }

  /** Doubles the table until `size` pairs fill at most half of it, and rehashes. */
  #growToHold(size: number): void {
    const old = this.#table;
    if (old.slots >= size * 2) return;
    let { slots } = old;
    while (slots < size * 2) slots *= 2;
    this.#table = this.#newTable(slots);
    const { kernels, u32 } = this.#workspace;
    for (let slot = 0; slot < old.slots; slot++) {
      const pairAt = old.at + slot * PAIR_BYTES;
      const word = pairAt / 4;
      const isEmpty = u32[word] === 0 && u32[word + 1] === 0;
      if (!isEmpty) kernels.seenAdd(this.#table.at, slots - 1, pairAt, 1, this.#resultsAt);
    }
    this.#workspace.release(old.owner);
  }

  #newTable(slots: number): Table {
    const owner = {};
    return { owner, at: this.#workspace.allocate(owner, slots * PAIR_BYTES), slots };
  }
}
