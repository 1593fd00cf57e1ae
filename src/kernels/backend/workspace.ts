/**
 * The memory and kernels shared by all library objects (filters, trees, samplers) of one backend on one thread. Shared
 * WebAssembly memory grows in place, so addresses and older views stay valid. An object's memory is freed when it is
 * disposed of or garbage-collected.
 */
import { checkChoice } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { Allocator } from "../../shared/memory/allocator.js";
import { Ballast } from "../../shared/memory/ballast.js";
import { preferHugePages } from "../../shared/memory/huge-pages.js";
import { FIELDS_START, MEMORY_LIMIT_BYTES, PAGE_BYTES } from "../../shared/memory/layout.js";
import { createGrowableMemory } from "../../shared/memory/memory.js";
import { formatBytes } from "../../shared/units.js";
import type { BackendName } from "./backend.js";
import { loadLibrary, type LoadedKernels } from "./load-library.js";

/** Minimum growth step, so that many small allocations rarely grow the memory. */
const GROWTH_BYTES_MIN = 2 ** 20;
const DISPOSE_ADVICE =
  "; call dispose() on objects that you no longer need, because garbage collection frees them only between turns of the event loop";

export class Workspace<Kernels extends LoadedKernels = LoadedKernels> {
  readonly backend: BackendName;
  readonly kernels: Kernels;
  readonly #memory = createGrowableMemory();
  readonly #allocator = new Allocator(FIELDS_START);
  readonly #ballast = new Ballast();
  /** The addresses allocated for each owner. */
  readonly #addressesByOwner = new WeakMap<object, number[]>();
  readonly #finalizer = new FinalizationRegistry<readonly number[]>((addresses) =>
    this.#free(addresses),
  );
  #u8 = new Uint8Array(0);
  #u32 = new Uint32Array(0);
  #f64 = new Float64Array(0);

  constructor(
    backend: BackendName,
    load: (backend: BackendName, memory: WebAssembly.Memory) => Kernels,
  ) {
    this.backend = backend;
    this.kernels = load(backend, this.#memory);
    this.#bind();
  }

  /** Views of the whole memory; read them again after `allocate`. */
  get u8(): Uint8Array {
    return this.#u8;
  }
  get u32(): Uint32Array {
    return this.#u32;
  }
  get f64(): Float64Array {
    return this.#f64;
  }

  /** Bytes that objects hold now; freed and unused memory does not count. */
  get liveBytes(): number {
    return this.#allocator.liveBytes;
  }

  /**
   * Reserves zeroed memory that `owner` holds until `release(owner)` or until it is collected.
   * @returns an address, a multiple of 128
   * @throws InputError when 4 GiB, the limit of WebAssembly memory, would be exceeded
   */
  allocate(owner: object, bytes: number): number {
    const at = this.#reserve(bytes);
    this.#grow(this.#allocator.end);
    this.#ballast.follow(this.liveBytes);
    // Eight bytes at a time, then the rest: V8 fills shared memory element by element.
    const restAt = at + bytes - (bytes % 8);
    this.#f64.fill(0, at / 8, restAt / 8);
    this.#u8.fill(0, restAt, at + bytes);
    const addresses = this.#addressesByOwner.get(owner);
    if (addresses === undefined) {
      const newAddresses = [at];
      this.#addressesByOwner.set(owner, newAddresses);
      // The list is both the value passed to the finalizer and the token with which `release` unregisters it.
      this.#finalizer.register(owner, newAddresses, newAddresses);
    } else {
      addresses.push(at);
    }
    return at;
  }

  /** Frees all memory allocated for `owner`. */
  release(owner: object): void {
    const addresses = this.#addressesByOwner.get(owner);
    if (addresses === undefined) return;
    this.#addressesByOwner.delete(owner);
    this.#finalizer.unregister(addresses);
    this.#free(addresses);
  }

  #reserve(bytes: number): number {
    // NaN fails this test too.
    if (bytes <= MEMORY_LIMIT_BYTES) {
      // A freed range may have room even when the end of the memory has none.
      const at = this.#allocator.allocate(bytes);
      if (this.#allocator.end <= MEMORY_LIMIT_BYTES) return at;
      this.#allocator.release(at);
    }
    const wouldFitAlone = bytes <= MEMORY_LIMIT_BYTES - FIELDS_START;
    throw new InputError(
      `needs ${formatBytes(bytes)}, but ${formatBytes(this.#allocator.end)} is already in use; ` +
        `${formatBytes(MEMORY_LIMIT_BYTES)} is the limit of WebAssembly memory` +
        (wouldFitAlone ? DISPOSE_ADVICE : ""),
    );
  }

  #free(addresses: readonly number[]): void {
    for (const at of addresses) this.#allocator.release(at);
    this.#ballast.follow(this.liveBytes);
  }

  #grow(bytes: number): void {
    const missing = bytes - this.#u8.length;
    if (missing <= 0) return;
    const room = MEMORY_LIMIT_BYTES - this.#u8.length;
    const growth = Math.min(room, Math.max(missing, GROWTH_BYTES_MIN, this.#u8.length / 2));
    this.#memory.grow(Math.ceil(growth / PAGE_BYTES));
    this.#bind();
    preferHugePages(this.#memory, this.#u8.length);
  }

  #bind(): void {
    const { buffer } = this.#memory;
    this.#u8 = new Uint8Array(buffer);
    this.#u32 = new Uint32Array(buffer);
    this.#f64 = new Float64Array(buffer);
    this.kernels.bindMemory?.(buffer);
  }
}

const workspaces = new Map<BackendName, Workspace>();

/**
 * This thread's workspace of a backend, created on first use.
 * @throws InputError unless the name is wasm or ts
 */
export function workspace(backend: BackendName): Workspace {
  const name = checkChoice("backend", backend, ["wasm", "ts"] as const);
  let existing = workspaces.get(name);
  if (existing === undefined) {
    existing = new Workspace(name, loadLibrary);
    workspaces.set(name, existing);
  }
  return existing;
}
