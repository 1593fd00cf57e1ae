/**
 * The sampler and the summed Merkle trees that a round of replica-sync calls, with its default shapes and batches.
 * bench/native/round-kernels.c has the same inputs. The round's filter is "bloom/hashed" in bloom.ts.
 */
import { merkleShape, writeForm } from "../../src/library/merkle/shape.js";
import { NO_PEER } from "../../src/kernels/peer-sampling.js";
import { workspace, type Workspace } from "../../src/kernels/backend/workspace.js";
import { digestOf, inputWords, type KernelBench, type KernelVariant } from "./bench.js";

const BATCH = 512;
const FANOUT = 3;
/** The senders of the sampler are the first nodes of a cluster of this size. */
const CLUSTER_NODES = 2 ** 20;
const KEYS = [0x9e3779b9, 0x7f4a7c15] as const;
const SEED = 1;
const LEAVES = 64;
/** The bytes of a tree's root and of its four inner nodes, and of its bare leaves. */
const UPPER_BYTES = 20;
const LEAF_BYTES = 2 * LEAVES;

/** The memory of one variant. Every list has room for the words that a kernel may write past its end. */
class Memory {
  readonly space: Workspace;

  constructor(space: Workspace) {
    this.space = space;
  }

  list(words: number): number {
    return this.space.allocate(this, 4 * words + 64);
  }

  put(words: Uint32Array): number {
    const at = this.list(words.length);
    this.space.u32.set(words, at / 4);
    return at;
  }
}

type Work = Pick<KernelVariant, "run" | "digest" | "state">;

interface RoundBench extends Pick<KernelBench, "id" | "title" | "operation"> {
  readonly operationsPerNode: number;
  readonly bytesPerNode: number;
  readonly work: (memory: Memory, nodes: number) => Work;
}

function roundBench({ operationsPerNode, bytesPerNode, work, ...names }: RoundBench): KernelBench {
  return {
    ...names,
    scope: "compute",
    sizes: [2 ** 6, 2 ** 12, CLUSTER_NODES],
    headlineSize: 2 ** 12,
    native: { source: "round-kernels.c", kernel: names.id },
    prepare: (nodes) => {
      const arms = (["wasm", "ts"] as const).map((name) => {
        const memory = new Memory(workspace(name));
        return { name, ...work(memory, nodes), dispose: () => memory.space.release(memory) };
      });
      const operations = nodes * operationsPerNode;
      return Promise.resolve({ arms, operations, workingSetBytes: nodes * bytesPerNode });
    },
  };
}

function sampling(memory: Memory, senders: number): Work {
  const { space } = memory;
  const nodesAt = memory.put(Uint32Array.from({ length: senders }, (_, node) => node));
  const outAt = memory.list(FANOUT * senders);
  const scratchAt = memory.list(4 * FANOUT);
  const { hashedPeers } = space.kernels;
  const bound = CLUSTER_NODES - 1;
  const rowAt = (index: number): number => outAt + 4 * FANOUT * index;
  return {
    run: () => {
      for (let i = 0; i < senders; i++) {
        const left = senders - i;
        i += hashedPeers(rowAt(i), nodesAt + 4 * i, left, bound, FANOUT, ...KEYS, 0, scratchAt);
        // The engine draws again for the rare node at which the kernel stops.
        if (i < senders) space.u32.fill(NO_PEER, rowAt(i) / 4, rowAt(i + 1) / 4);
      }
    },
    digest: () => digestOf(space, outAt, 4 * FANOUT * senders),
  };
}

/** A tree for each node, and as many writes, each of a random key at a random node. */
function forestOf(memory: Memory, nodes: number) {
  const { space } = memory;
  const formAt = memory.list(16);
  writeForm(space.u32, formAt, merkleShape(LEAVES, 16), { range: LEAVES, width: 1 }, nodes);
  const bytes = nodes * (UPPER_BYTES + LEAF_BYTES);
  const at = memory.list(bytes / 4);
  const leaves = inputWords(nodes, 1).map((word) => word % (nodes * LEAVES));
  const leavesAt = memory.put(leaves);
  const keysAt = memory.put(leaves.map((leaf) => leaf % LEAVES));
  const placesAt = memory.put(leaves.map((leaf) => at + nodes * UPPER_BYTES + 2 * leaf));
  const scratchAt = memory.list(2 * BATCH);
  const { summedUpdate } = space.kernels;
  const write = (versionsAt: number): void => {
    for (let first = 0; first < nodes; first += BATCH) {
      const offset = 4 * first;
      const count = Math.min(BATCH, nodes - first);
      summedUpdate(
        at,
        formAt,
        leavesAt + offset,
        keysAt + offset,
        placesAt + offset,
        versionsAt + offset,
        count,
        SEED,
        scratchAt,
      );
    }
  };
  const versionsAt = memory.put(leaves.map((_, index) => 1 + (index % 4096)));
  return { at, formAt, versionsAt, write, digest: () => digestOf(space, at, bytes) };
}

function updating(memory: Memory, nodes: number): Work {
  const { versionsAt, write, digest } = forestOf(memory, nodes);
  const zerosAt = memory.list(nodes);
  return {
    run: () => {
      write(zerosAt);
      write(versionsAt);
    },
    digest,
  };
}

function diffing(memory: Memory, nodes: number): Work {
  const { space } = memory;
  const { at, formAt, versionsAt, write } = forestOf(memory, nodes);
  write(versionsAt);
  const randomNodes = (seed: number): number =>
    memory.put(inputWords(nodes, seed).map((word) => word % nodes));
  const firstAt = randomNodes(2);
  const secondAt = randomNodes(3);
  const pairsAt = memory.list(BATCH);
  const comparedAt = memory.list(BATCH);
  const scratchAt = memory.list(BATCH * (1 + LEAVES));
  // A pair differs in two leaves on average.
  const foundAt = memory.list(4 * nodes);
  const { summedDiffRoots, summedDiffPairs } = space.kernels;
  let found = 0;
  return {
    run: () => {
      found = 0;
      for (let first = 0; first < nodes; first += BATCH) {
        const a = firstAt + 4 * first;
        const b = secondAt + 4 * first;
        const pairs = summedDiffRoots(at, formAt, a, b, Math.min(BATCH, nodes - first), pairsAt);
        const nextAt = foundAt + 4 * found;
        found += summedDiffPairs(at, formAt, a, b, pairsAt, pairs, comparedAt, nextAt, scratchAt);
      }
    },
    digest: () => digestOf(space, foundAt, 4 * found),
    state: () => digestOf(space, comparedAt, 4 * BATCH),
  };
}

export const roundKernelBenches: readonly KernelBench[] = [
  roundBench({
    id: "peers/hashed",
    title: `${FANOUT} distinct uniform peers for each listed node, from a hash`,
    operation: "peer",
    operationsPerNode: FANOUT,
    bytesPerNode: 4 + 4 * FANOUT,
    work: sampling,
  }),
  roundBench({
    id: "merkle/summed-diff",
    title: `Comparisons between random nodes' summed trees of ${LEAVES} leaves`,
    operation: "pair",
    operationsPerNode: 1,
    bytesPerNode: UPPER_BYTES + LEAF_BYTES + 16,
    work: diffing,
  }),
  roundBench({
    id: "merkle/summed-update",
    title: `Updates of random nodes' summed trees of ${LEAVES} leaves, undone and applied`,
    operation: "update",
    operationsPerNode: 2,
    bytesPerNode: UPPER_BYTES + LEAF_BYTES + 20,
    work: updating,
  }),
];
