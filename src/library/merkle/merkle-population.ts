/**
 * One small Merkle tree per node, stored in one forest so that a million nodes fit in memory. Updates and comparisons
 * are batched, as in an anti-entropy round. A 64-leaf tree takes 552 bytes at fanout 16 (69 hashes), or 1016 bytes at
 * fanout 2 (127 hashes). A "node" here is a member of the network, except in `shape.nodes`, which counts tree nodes.
 */
import { checkNumber, shown } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import type { BackendName } from "../../kernels/backend/backend.js";
import { workspace, type Workspace } from "../../kernels/backend/workspace.js";
import { throwDisposed, refuseUnknown } from "../misuse.js";
import { Forest } from "./forest.js";
import {
  itemBuffer,
  ITEMS_MAX,
  snapshotList,
  type MerkleKey,
  type MerkleVersion,
} from "./items.js";
import {
  keyPlacement,
  merkleShape,
  type KeyPlacement,
  type MerkleFanout,
  type MerkleShape,
} from "./shape.js";
import { hex64 } from "./xxh64-nodes.js";

/** Limited so that a bitmask of a tree's leaves fits in a u64. */
const POPULATION_LEAVES_MAX = 64;
/** At this limit, even two-leaf trees take 1.5 GiB in total. */
const POPULATION_NODES_MAX = 2 ** 26;

export interface MerklePopulationOptions {
  /** The number of trees, 1 .. 2^26. */
  readonly nodes: number;
  /** A power of two, 2 .. 64; default 64. */
  readonly leaves?: number;
  /** Default 16. */
  readonly fanout?: MerkleFanout;
  /** As in MerkleTreeOptions. */
  readonly keyRange?: number;
  /** Default wasm. */
  readonly backend?: BackendName;
}

/** Entry i changes the version of `keys[i]` at node `nodes[i]`. An `undefined` version means that the key is absent. */
export interface PopulationUpdates {
  readonly nodes: ArrayLike<number>;
  readonly keys: ArrayLike<MerkleKey>;
  readonly oldVersions: ArrayLike<MerkleVersion | undefined>;
  readonly newVersions: ArrayLike<MerkleVersion | undefined>;
}

export interface PopulationDiff {
  /** Per pair, a bitmask in which bit i is set if leaf i differs. */
  readonly masks: BigUint64Array;
  /** Per pair, the number of hashes compared, including the root. It is 1 for equal trees. */
  readonly hashesCompared: Uint32Array;
}

export class MerklePopulation {
  readonly backend: BackendName;
  readonly nodes: number;
  readonly shape: MerkleShape;
  readonly bytesPerNode: number;
  readonly #placement: KeyPlacement;
  /** undefined after `dispose`. */
  #open: Workspace | undefined;
  readonly #forest: Forest;

  /**
   * Empty trees.
   * @throws InputError naming the option, or when the memory would pass 4 GiB
   */
  constructor(options: MerklePopulationOptions) {
    refuseUnknown("MerklePopulation", options, [
      "nodes",
      "leaves",
      "fanout",
      "keyRange",
      "backend",
    ]);
    const { nodes, leaves = 64, fanout = 16, keyRange, backend = "wasm" } = options;
    const limits = { min: 1, max: POPULATION_NODES_MAX, integer: true };
    this.nodes = checkNumber("nodes", nodes, limits);
    this.shape = merkleShape(leaves, fanout, POPULATION_LEAVES_MAX);
    this.#placement = keyPlacement(keyRange, leaves);
    this.backend = backend;
    this.bytesPerNode = this.shape.nodes * 8;
    this.#open = workspace(backend);
    this.#forest = new Forest(this.#space, this, this.nodes, this.shape, this.#placement);
  }

  /** Bytes of all trees. */
  get memoryBytes(): number {
    return this.nodes * this.bytesPerNode;
  }

  /**
   * Applies updates in order.
   * @throws InputError naming the entry that cannot be used; earlier blocks of 1024 stay applied
   */
  update(updates: PopulationUpdates): void {
    const nodes = snapshotList(updates.nodes);
    const keys = snapshotList(updates.keys);
    const oldVersions = snapshotList(updates.oldVersions);
    const newVersions = snapshotList(updates.newVersions);
    checkLength("keys", keys.length, nodes.length);
    checkLength("oldVersions", oldVersions.length, nodes.length);
    checkLength("newVersions", newVersions.length, nodes.length);
    const space = this.#space;
    const buffer = itemBuffer(space);
    const { nodesAt, keysAt, oldAt, newAt, scratchAt } = buffer;
    const { at, formAt } = this.#forest;
    for (let from = 0; from < nodes.length; from += ITEMS_MAX) {
      const count = Math.min(ITEMS_MAX, nodes.length - from);
      this.#setNodes("nodes", nodesAt, nodes, from, count);
      buffer.setKeys(keys, from, count, this.#placement);
      buffer.setVersions("oldVersions", oldAt, oldVersions, from, count, "absent");
      buffer.setVersions("newVersions", newAt, newVersions, from, count, "absent");
      space.kernels.merkleUpdate(at, formAt, nodesAt, keysAt, oldAt, newAt, count, scratchAt);
    }
  }

  /**
   * Compares the trees of `first[i]` and `second[i]` for every i.
   * @throws InputError naming the entry that is not a node
   */
  diff(first: ArrayLike<number>, second: ArrayLike<number>): PopulationDiff {
    checkLength("second", second.length, first.length);
    const firsts = snapshotList(first);
    const seconds = snapshotList(second);
    const masks = new BigUint64Array(first.length);
    const maskBytes = new Uint8Array(masks.buffer);
    const hashesCompared = new Uint32Array(first.length);
    const space = this.#space;
    // A diff needs no versions, so their buffers receive its results.
    const { nodesAt, othersAt, oldAt: comparedAt, newAt: masksAt } = itemBuffer(space);
    const compared = comparedAt >>> 2;
    for (let from = 0; from < first.length; from += ITEMS_MAX) {
      const count = Math.min(ITEMS_MAX, first.length - from);
      this.#setNodes("first", nodesAt, firsts, from, count);
      this.#setNodes("second", othersAt, seconds, from, count);
      space.u32.fill(1, compared, compared + count);
      space.u8.fill(0, masksAt, masksAt + 8 * count);
      this.#forest.diff(nodesAt, othersAt, count, comparedAt, masksAt);
      maskBytes.set(space.u8.subarray(masksAt, masksAt + 8 * count), 8 * from);
      hashesCompared.set(space.u32.subarray(compared, compared + count), from);
    }
    return { masks, hashesCompared };
  }

  /** Hash of a node's root, 16 hex digits. */
  root(node: number): string {
    checkNumber("node", node, { min: 0, max: this.nodes - 1, integer: true });
    return hex64(this.#space.u32, this.#forest.rootAt(node));
  }

  /** Frees the memory. Later calls throw an InputError. */
  dispose(): void {
    this.#open?.release(this);
    this.#open = undefined;
  }

  get #space(): Workspace {
    return this.#open ?? throwDisposed("population");
  }

  /** Validates `count` node ids, starting at `nodes[from]`, and writes them to `at`. */
  #setNodes(
    field: string,
    at: number,
    nodes: ArrayLike<number>,
    from: number,
    count: number,
  ): void {
    const words = this.#space.u32;
    const first = at >>> 2;
    const limit = this.nodes;
    for (let i = 0; i < count; i++) {
      const node = nodes[from + i]!;
      if (!(node >= 0 && node < limit && Number.isInteger(node))) {
        throw new InputError(
          `${field}[${from + i}] must be a whole number from 0 to ${limit - 1}, ` +
            `got ${shown(node)}`,
        );
      }
      words[first + i] = node;
    }
  }
}

function checkLength(field: string, length: number, expected: number): void {
  if (length !== expected) {
    throw new InputError(
      `${field} must have ${expected} entries to match the other lists, got ${length}`,
    );
  }
}
