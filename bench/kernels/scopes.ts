/**
 * The same work in three scopes: the kernel with data that is already in its memory; the kernel with its data copied in
 * and out; and the class that a user calls. The size is the bytes of the batch, see KERNEL_CASES.
 */
import { BloomFilter } from "../../src/library/filters/bloom-filter.js";
import type { WasmScope } from "../../src/records/wasm/record.js";
import { toHex } from "../../src/shared/bytes.js";
import { sha256Bytes } from "../../src/shared/sha256-bytes.js";
import type { BackendName } from "../../src/kernels/backend/backend.js";
import type { LibraryKernels } from "../../src/kernels/functions.js";
import { bindMemory } from "../../src/kernels/memory.js";
import { merkleHashLevels } from "../../src/kernels/merkle.js";
import { STRIP_NODES } from "../../src/kernels/peer-sampling.js";
import { workspace } from "../../src/kernels/backend/workspace.js";
import {
  BOUNDARY_CASE,
  HEADLINE_BYTES,
  KERNEL_CASES,
} from "../../src/harness/tasks/wasm/messages.js";
import { MerkleTree } from "../../src/library/merkle/merkle-tree.js";
import { packTree } from "../../src/library/merkle/packed-tree.js";
import { merkleShape, writeForm } from "../../src/library/merkle/shape.js";
import { PeerSampler } from "../../src/library/peers/peer-sampler.js";
import { isWanted, type KernelVariant, type KernelBench } from "./bench.js";

/** Kernels and a memory that they work on; a Workspace is one. */
export interface KernelMemory {
  readonly kernels: LibraryKernels;
  readonly u8: Uint8Array;
  readonly u32: Uint32Array;
  allocate(owner: object, bytes: number): number;
}

/** One operation, split into steps. The result of `compute` does not depend on how often it ran. */
interface Steps {
  /** The export that does most of the work. Its tier is reported. */
  readonly exportName: string;
  readonly marshalIn: () => void;
  readonly compute: () => void;
  /** @returns the result, in JavaScript's own memory */
  readonly marshalOut: () => Uint8Array;
  /** The filter or tree that `compute` leaves behind. */
  readonly state?: () => Uint8Array;
}

interface Work {
  /**
   * Lays out the data. It calls no kernel of `kernelMemory`, so that the first timed call is cold.
   */
  steps?(kernelMemory: KernelMemory, owner: object, bytes: number): Steps;
  /** The argument of `Whole.run`. It is the same for both backends; with SEED it is the data of `steps`. */
  input(bytes: number, seed: number, backend: BackendName): unknown;
  whole(backend: BackendName, bytes: number): Whole;
}

/** The operation as a user calls it, for inputs of one size. */
export interface Whole {
  readonly run: (input: never) => Uint8Array;
  readonly dispose: () => void;
}

const SEED = 1;
const TICK = 3;
const KEY_BITS = 16;
const BLOCK_BITS = 256;
const FANOUT = 16;
const CHANGED_SHARE = 16;

/** fmix32 of MurmurHash3 over a counter: inputs without a kernel. */
function inputWords(count: number, seed: number): Uint32Array {
  return Uint32Array.from({ length: count }, (_, index) => {
    let h = (index * 0x9e3779b9 + seed) | 0;
    h = Math.imul(h ^ (h >>> 16), 0x85ebca6b);
    h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
    return h ^ (h >>> 16);
  });
}

/** The second half of the keys repeats the first: duplicates, as gossip brings them. */
function repeatedKeys(bytes: number, seed = SEED): Uint32Array {
  const keys = inputWords(bytes / 4, seed);
  keys.copyWithin(keys.length >>> 1, 0, keys.length >>> 1);
  return keys;
}

function bloomBlocks(keys: number): number {
  return Math.max(1, Math.ceil((keys * KEY_BITS) / BLOCK_BITS));
}

const bloomDedup: Work = {
  steps(kernelMemory, owner, bytes) {
    const keys = repeatedKeys(bytes);
    const count = keys.length;
    const blocks = bloomBlocks(count);
    const filterBytes = (blocks * BLOCK_BITS) / 8;
    const [filterAt, keysAt, hashesAt, resultsAt] = [filterBytes, bytes, count * 8, count].map(
      (size) => kernelMemory.allocate(owner, size),
    ) as [number, number, number, number];
    const { kernels, u8, u32 } = kernelMemory;
    const out = new Uint8Array(count);
    return {
      exportName: "splitAddUnseen",
      state: () => u8.slice(filterAt, filterAt + filterBytes),
      marshalIn: () => u32.set(keys, keysAt >>> 2),
      compute: () => {
        kernels.filterClear(filterAt, filterBytes);
        kernels.hashKeys32(keysAt, count, hashesAt);
        kernels.splitAddUnseen(filterAt, blocks, hashesAt, count, resultsAt);
      },
      marshalOut: () => {
        out.set(u8.subarray(resultsAt, resultsAt + count));
        return out;
      },
    };
  },
  input: repeatedKeys,
  whole(backend, bytes) {
    const bits = bloomBlocks(bytes / 4) * BLOCK_BITS;
    const filter = new BloomFilter({ items: Math.max(1, bytes / 4), bits, backend });
    return {
      run: (keys: Uint32Array) => {
        filter.clear();
        return filter.addUnseenMany(keys);
      },
      dispose: () => filter.dispose(),
    };
  },
};

/** Leaf sums of both sides, u64[leaves]. The seed decides which leaves differ. */
function leafSums(bytes: number, seed = SEED): { own: Uint8Array; theirs: Uint8Array } {
  const words = inputWords(bytes / 4, SEED);
  const own = new Uint8Array(words.buffer.slice(0));
  const first = (seed - SEED) % CHANGED_SHARE;
  for (let leaf = first; leaf < bytes / 8; leaf += CHANGED_SHARE) words[2 * leaf]! ^= seed;
  return { own, theirs: new Uint8Array(words.buffer) };
}

function packed(leafBytes: Uint8Array, backend: BackendName): Uint8Array {
  const shape = merkleShape(leafBytes.length / 8, FANOUT);
  return packTree(workspace(backend), { hash: "xxh64", shape, keyRange: 0, leafBytes });
}

const merkleDiff: Work = {
  steps(kernelMemory, owner, bytes) {
    const shape = merkleShape(bytes / 8, FANOUT);
    const treeBytes = shape.nodes * 8;
    const { own, theirs } = leafSums(bytes);
    const [formAt, ownAt, theirsAt, listAt, countsAt] = [
      64,
      treeBytes,
      treeBytes,
      shape.leaves * 4,
      128,
    ].map((size) => kernelMemory.allocate(owner, size)) as [number, number, number, number, number];
    const { kernels, u8, u32 } = kernelMemory;
    writeForm(u32, formAt, shape, { range: 0, width: 0 });
    u8.set(own, ownAt + treeBytes - bytes);
    // Use the twin in this bundle, so that the measured kernels stay cold.
    bindMemory(u8.buffer);
    merkleHashLevels(ownAt, formAt);
    let found = 0;
    return {
      exportName: "merkleHashLevels",
      state: () => u8.slice(theirsAt, theirsAt + treeBytes),
      marshalIn: () => u8.set(theirs, theirsAt + treeBytes - bytes),
      compute: () => {
        kernels.merkleHashLevels(theirsAt, formAt);
        found = kernels.merkleDiff(ownAt, theirsAt, formAt, listAt, countsAt);
      },
      marshalOut: () => u8.slice(listAt, listAt + found * 4),
    };
  },
  input: (bytes, seed, backend) => packed(leafSums(bytes, seed).theirs, backend),
  whole(backend, bytes) {
    const tree = MerkleTree.load(packed(leafSums(bytes).own, backend), { backend });
    return {
      run: (received: Uint8Array) => {
        const other = MerkleTree.load(received, { backend });
        const { leaves } = tree.diff(other);
        other.dispose();
        return bytesOf(leaves);
      },
      dispose: () => tree.dispose(),
    };
  },
};

const peerSampling: Work = {
  steps(kernelMemory, owner, bytes) {
    const nodes = bytes / 4;
    const strips = Math.ceil(nodes / STRIP_NODES);
    const outAt = kernelMemory.allocate(owner, strips * STRIP_NODES * 4);
    const scratchAt = kernelMemory.allocate(owner, 6 * STRIP_NODES * 4);
    const { kernels, u8 } = kernelMemory;
    const out = new Uint8Array(bytes);
    return {
      exportName: "uniformPeers",
      // Only the arguments go in.
      marshalIn: () => undefined,
      compute: () => {
        kernels.uniformPeers(outAt, 0, strips, nodes - 1, 1, 1, SEED, TICK, scratchAt);
      },
      marshalOut: () => {
        out.set(u8.subarray(outAt, outAt + bytes));
        return out;
      },
    };
  },
  input: (_, seed) => TICK + ((seed - SEED) % 2 ** 16),
  whole(backend, bytes) {
    const sampler = new PeerSampler({ nodes: bytes / 4, seed: SEED, backend });
    return {
      run: (tick: number) => bytesOf(sampler.round(tick)),
      dispose: () => sampler.dispose(),
    };
  },
};

const boundary: Work = {
  input: (bytes, seed) => bytesOf(inputWords(bytes / 4, seed)),
  whole(backend, bytes) {
    const space = workspace(backend);
    const out = new Uint8Array(bytes);
    const at = space.allocate(out, bytes);
    const { kernels, u8 } = space;
    return {
      run: (data: Uint8Array) => {
        u8.set(data, at);
        kernels.hashKeys32(at, 0, at);
        out.set(u8.subarray(at, at + bytes));
        return out;
      },
      dispose: () => space.release(out),
    };
  },
};

const WORKS: Readonly<Record<string, Work>> = {
  "peer-sampling": peerSampling,
  "bloom-dedup": bloomDedup,
  "merkle-diff": merkleDiff,
  [BOUNDARY_CASE.id]: boundary,
};

function bytesOf({ buffer, byteOffset, byteLength }: Uint32Array): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}

export function workOf(kernel: string): Work {
  const work = WORKS[kernel];
  if (work === undefined) throw new Error(`hearsay bug: no work named ${kernel}`);
  return work;
}

/** The operation as a user calls it, with its first input. */
export function wholeOf(kernel: string, backend: BackendName, bytes: number) {
  const input = workOf(kernel).input(bytes, SEED, backend) as never;
  const { run, dispose } = workOf(kernel).whole(backend, bytes);
  return { run: () => run(input), dispose };
}

/** 16 hex digits over a result, without a kernel. */
export function resultDigest(result: Uint8Array): string {
  return toHex(sha256Bytes(result)).slice(0, 16);
}

/** One variant in one scope, over the workspace of its backend; its result is the same in all scopes. */
export function scopeVariant(
  kernel: string,
  scope: WasmScope,
  name: BackendName,
  bytes: number,
): KernelVariant {
  const work = workOf(kernel);
  if (scope === "end-to-end") {
    const { run, dispose } = wholeOf(kernel, name, bytes);
    return { name, run, digest: () => resultDigest(run().slice()), dispose };
  }
  const space = workspace(name);
  const owner = {};
  const { marshalIn, compute, marshalOut, state } = work.steps!(space, owner, bytes);
  marshalIn();
  return {
    name,
    run:
      scope === "compute"
        ? compute
        : () => {
            marshalIn();
            compute();
            return marshalOut();
          },
    digest: () => resultDigest(marshalOut()),
    ...(state && { state: () => resultDigest(state()) }),
    dispose: () => space.release(owner),
  };
}

/** Nine benches: each kernel in each scope. */
export const scopesBenches: readonly KernelBench[] = KERNEL_CASES.flatMap(({ id, title, scopes }) =>
  scopes.map((scope): KernelBench => ({
    id: `scopes/${id}/${scope}`,
    title: `${title}: ${scope}`,
    scope,
    operation: "batch",
    sizes: [1024, HEADLINE_BYTES, 4 * HEADLINE_BYTES],
    headlineSize: HEADLINE_BYTES,
    prepare: (bytes, only) =>
      Promise.resolve({
        arms: (["wasm", "ts"] as const)
          .filter((name) => isWanted(name, only))
          .map((name) => scopeVariant(id, scope, name, bytes)),
        operations: 1,
        workingSetBytes: 2 * bytes,
      }),
  })),
);
