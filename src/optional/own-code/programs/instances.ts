/**
 * Manages a program's WebAssembly instances. Normally each running node has its own. If the module exports the address
 * range of its state (the linker symbols __global_base and __data_end), all nodes share one instance, and their state
 * is swapped in and out between calls.
 */
import { InputError } from "../../../shared/errors.js";
import { formatBytes } from "../../../shared/units.js";
import type { Program } from "../../../protocols/program.js";
import { bytesOf, copy, WORD_BYTES, type Bytes } from "./bytes.js";
import type { NodeExports } from "./interface.js";

/** Each WASM memory reserves address space, so a process can hold only 16,000 (measured with Node 26 on x86-64). */
export const INSTANCES_MAX = 15_000;
/** The measured overhead per instance, excluding its linear memory. */
const INSTANCE_BYTES = 8192;
const PAGE_BYTES = 4096;
const NO_NODE = -1;

/** The bytes that an instance needs. A page that holds only zeros is taken as never written, and does not count. */
export function touchedBytes(memory: ArrayBufferLike): number {
  const words = new Uint32Array(memory);
  const pageWords = PAGE_BYTES / WORD_BYTES;
  let bytes = INSTANCE_BYTES;
  for (let page = 0; page < words.length; page += pageWords) {
    if (words.subarray(page, page + pageWords).some((word) => word !== 0)) bytes += PAGE_BYTES;
  }
  return bytes;
}

/** The memory that a program's nodes need in addition to the trial's own. */
export function memoryOfNodes(program: Program | undefined, nodes: number): number {
  if (program === undefined) return 0;
  const { state, instanceBytes = 0 } = program;
  if (state === undefined) return nodes * instanceBytes;
  // The nodes share an instance, so each needs only a copy of the state's address range.
  const [low, high] = state;
  return nodes * (high - low);
}

export interface Instances {
  /** The address range that the module declares for its state. Undefined until an instance exists. */
  readonly state: readonly [number, number] | undefined;
  /** Makes the instance in which a node starts. */
  create(node: number): NodeExports;
  /** Discards the instance of a node that has stopped. */
  end(node: number): void;
  /** The exports of a running node, ready for a call. */
  exportsOf(node: number): NodeExports;
  /** The memory of the node that is being called. When a WebAssembly memory grows, its older views become empty. */
  memoryOf(node: number): Bytes;
  /** The bytes that one node's own instance needs. It is 0 if no node is running, or if the nodes share an instance. */
  readonly instanceBytes: number;
}

/**
 * Checks that the nodes of all concurrent trials fit in memory, and within the limit on instances.
 * @param trials the number of concurrent trials, each of which has `nodes` nodes
 * @param bytes the memory that one node needs
 * @param instances the maximum number of instances per process
 * @param free the machine's free memory, in bytes
 * @throws InputError if the nodes do not fit
 */
export function checkMemory(
  { nodes, file, trials }: { nodes: number; readonly file: string; trials: number },
  { bytes, instances, free }: { bytes: number; instances: number; free: number },
): void {
  const nodesThatFitInMemory = free / bytes;
  const nodesMax = Math.floor(Math.min(instances, nodesThatFitInMemory) / trials);
  if (nodes <= nodesMax) return;
  const why =
    nodesThatFitInMemory < instances
      ? `each node needs ${formatBytes(bytes)}, and ${formatBytes(free)} are free`
      : `a process can hold only ${instances} instances`;
  const sharing = trials === 1 ? "" : ` for ${trials} trials at once`;
  throw new InputError(
    `${nodes} nodes of ${file} do not fit in memory: ${why}${sharing}; try --nodes ${nodesMax}`,
  );
}

/** Creates the instance of a node. A shared instance is created as that of node 0. */
type MakeInstance = (node: number) => { readonly exports: object };

/** Runs the instance's `_initialize`, if it has one, and returns its exports. */
function initialize(instance: { readonly exports: object }): NodeExports {
  const exports = instance.exports as NodeExports;
  exports._initialize?.();
  return exports;
}

export class SeparateInstances implements Instances {
  state: readonly [number, number] | undefined;
  readonly #make: MakeInstance;
  readonly #exportsByNode: (NodeExports | undefined)[];
  readonly #memoryByNode: (Bytes | undefined)[];

  constructor(make: MakeInstance, nodes: number) {
    this.#make = make;
    this.#exportsByNode = new Array<NodeExports | undefined>(nodes).fill(undefined);
    this.#memoryByNode = new Array<Bytes | undefined>(nodes).fill(undefined);
  }

  create(node: number): NodeExports {
    const instance = this.#make(node);
    const exports = instance.exports as NodeExports;
    this.state ??= stateRange(instance);
    // Register the instance first, because it may call the host during initialisation.
    this.#exportsByNode[node] = exports;
    this.#memoryByNode[node] = bytesOf(exports.memory.buffer);
    return initialize(instance);
  }

  end(node: number): void {
    this.#exportsByNode[node] = undefined;
    this.#memoryByNode[node] = undefined;
  }

  exportsOf(node: number): NodeExports {
    return this.#exportsByNode[node]!;
  }

  memoryOf(node: number): Bytes {
    const memory = this.#memoryByNode[node]!;
    const hasGrown = memory.bytes.length === 0;
    if (!hasGrown) return memory;
    return (this.#memoryByNode[node] = bytesOf(this.#exportsByNode[node]!.memory.buffer));
  }

  get instanceBytes(): number {
    const runningNode = this.#exportsByNode.findIndex((exports) => exports !== undefined);
    if (runningNode < 0) return 0;
    return touchedBytes(this.memoryOf(runningNode).words.buffer);
  }
}

export class SharedInstance implements Instances {
  readonly state: readonly [number, number];
  readonly #make: MakeInstance;
  /** Start and length of the state, extended to whole words. */
  readonly #stateAt: number;
  readonly #stateBytes: number;
  /** The saved state of every node, back to back. */
  readonly #savedStates: Bytes;
  /** The state before a node starts. */
  readonly #initialState: Uint8Array;
  #exports: NodeExports;
  #memory: Bytes;
  /** The node whose state is in the instance, or `NO_NODE`. */
  #current = NO_NODE;

  constructor(make: MakeInstance, nodes: number, state: readonly [number, number]) {
    const [low, high] = state;
    this.state = state;
    this.#make = make;
    this.#stateAt = low - (low % WORD_BYTES);
    this.#stateBytes = Math.ceil((high - this.#stateAt) / WORD_BYTES) * WORD_BYTES;
    this.#exports = initialize(make(0));
    this.#memory = bytesOf(this.#exports.memory.buffer);
    this.#initialState = this.#memory.bytes.slice(this.#stateAt, this.#stateAt + this.#stateBytes);
    this.#savedStates = bytesOf(new ArrayBuffer(nodes * this.#stateBytes));
  }

  create(node: number): NodeExports {
    this.#saveCurrent();
    this.memoryOf().bytes.set(this.#initialState, this.#stateAt);
    this.#current = node;
    return this.#exports;
  }

  /**
   * Replaces the shared instance if this node was the last to use it. The node may have died during a call, which
   * leaves the module's stack pointer, a global outside the saved state, in the middle of that call.
   */
  end(node: number): void {
    if (node !== this.#current) return;
    this.#exports = initialize(this.#make(0));
    this.#memory = bytesOf(this.#exports.memory.buffer);
    this.#current = NO_NODE;
  }

  exportsOf(node: number): NodeExports {
    if (node === this.#current) return this.#exports;
    this.#saveCurrent();
    // Load this node's saved state into the instance. `copy` takes the destination first.
    copy(
      this.memoryOf(),
      this.#stateAt,
      this.#savedStates,
      node * this.#stateBytes,
      this.#stateBytes,
    );
    this.#current = node;
    return this.#exports;
  }

  memoryOf(): Bytes {
    const hasGrown = this.#memory.bytes.length === 0;
    if (hasGrown) this.#memory = bytesOf(this.#exports.memory.buffer);
    return this.#memory;
  }

  readonly instanceBytes = 0;

  /** Copies the state that is in the instance to its node's slot in `#savedStates`. */
  #saveCurrent(): void {
    if (this.#current === NO_NODE) return;
    copy(
      this.#savedStates,
      this.#current * this.#stateBytes,
      this.memoryOf(),
      this.#stateAt,
      this.#stateBytes,
    );
  }
}

/** The range of addresses in which a module declares that all its state lies. */
function stateRange({
  exports,
}: {
  readonly exports: object;
}): readonly [number, number] | undefined {
  const { __global_base: low, __data_end: high } = exports as WebAssembly.Exports;
  if (!(low instanceof WebAssembly.Global) || !(high instanceof WebAssembly.Global))
    return undefined;
  return [Number(low.value), Number(high.value)];
}
