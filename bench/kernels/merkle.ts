/**
 * Merkle tree benchmarks: the kernels compared with C, and MerkleTree.build compared with merkletreejs and node:crypto.
 * As in bench/native/merkle.c, item i has the key XXH64(i, seed 1) and version i.
 */
import { hash } from "node:crypto";
import type { BackendName } from "../../src/kernels/backend/backend.js";
import { MERKLE_BLOCK } from "../../src/kernels/merkle.js";
import { workspace, type Workspace } from "../../src/kernels/backend/workspace.js";
import { Forest } from "../../src/library/merkle/forest.js";
import { MerkleTree } from "../../src/library/merkle/merkle-tree.js";
import { merkleShape, writeForm, type MerkleFanout } from "../../src/library/merkle/shape.js";
import {
  digestOf,
  digestOfBytes,
  inputWords,
  type KernelVariant,
  type KernelBench,
} from "./bench.js";
import { packageOf } from "./absent.js";

/** Leaves that differ between "nearly equal" trees, and comparisons per run. */
const FEW = 10;
const FEW_REPEATS = 64;
/** One in this many items differs between dissimilar trees. */
const MANY_SHARE = 16;
/** Point updates per run and direction. */
const UPDATES = 4096;
const LEAVES = [2 ** 8, 2 ** 14, 2 ** 20];
const POPULATION_LEAVES = 64;
const POPULATION_FANOUT = 16;
const BY_HASH = { range: 0, width: 0 };

/** Trees, items and lists of one variant, all in its workspace. */
class Fixture {
  readonly space: Workspace;
  readonly formAt: number;
  readonly treeBytes: number;
  readonly leavesBytes: number;
  readonly trees: number;
  readonly keysAt: number;
  readonly versionsAt: number;
  readonly laterAt: number;
  readonly scratchAt: number;

  constructor(
    backend: BackendName,
    leaves: number,
    fanout: MerkleFanout,
    trees: number,
    items: number,
  ) {
    const space = workspace(backend);
    const shape = merkleShape(leaves, fanout);
    this.space = space;
    this.treeBytes = shape.nodes * 8;
    this.leavesBytes = leaves * 8;
    this.formAt = space.allocate(this, 64);
    this.trees = space.allocate(this, this.treeBytes * trees);
    this.keysAt = space.allocate(this, items * 8);
    this.versionsAt = space.allocate(this, items * 8);
    this.laterAt = space.allocate(this, items * 8);
    this.scratchAt = space.allocate(this, 4 * MERKLE_BLOCK);
    writeForm(space.u32, this.formAt, shape, BY_HASH);
    this.#fillItems(items);
  }

  /** The leaves of tree `index` are at its end. */
  leavesAt(index: number): number {
    return this.trees + (index + 1) * this.treeBytes - this.leavesBytes;
  }

  clearLeaves(): void {
    this.space.u8.fill(0, this.leavesAt(0), this.leavesAt(0) + this.leavesBytes);
  }

  addItems(count: number): void {
    const { kernels } = this.space;
    kernels.merkleAddItems(this.trees, this.formAt, this.keysAt, this.versionsAt, count);
  }

  hashLevels(): void {
    this.space.kernels.merkleHashLevels(this.trees, this.formAt);
  }

  /** Updates the first `count` items of tree `index` to their later versions. */
  update(index: number, count: number): void {
    const at = this.trees + index * this.treeBytes;
    const { kernels } = this.space;
    const { keysAt, versionsAt, laterAt, scratchAt } = this;
    kernels.merkleUpdate(at, this.formAt, 0, keysAt, versionsAt, laterAt, count, scratchAt);
  }

  dispose(): void {
    this.space.release(this);
  }

  #fillItems(items: number): void {
    const { kernels, u32 } = this.space;
    for (let i = 0; i < items; i++) {
      u32[(this.keysAt >>> 2) + i * 2] = kernels.xxh64Of8(i, 0, 1, 0);
      u32[(this.keysAt >>> 2) + i * 2 + 1] = kernels.xxh64High();
      u32[(this.versionsAt >>> 2) + i * 2] = i;
      u32[(this.laterAt >>> 2) + i * 2] = i + 1;
    }
  }
}

const BACKENDS = ["wasm", "ts"] as const;

/** What a variant does with its trees, and the amount of work in a run. */
interface Work extends Pick<KernelVariant, "run" | "digest" | "state"> {
  readonly operations: number;
  readonly workingSetBytes: number;
}

interface TreeBench extends Pick<KernelBench, "title" | "operation"> {
  /** The name of the bench. Its C version has the fanout appended. */
  readonly name: string;
  readonly kernel?: string;
  readonly fanout: MerkleFanout;
  readonly sizes?: readonly number[];
  fixture(backend: BackendName, size: number): Fixture;
  work(fixture: Fixture, size: number): Work;
}

/** A bench of both backends over trees in their memory. */
function treeBench({ name, title, operation, ...bench }: TreeBench): KernelBench {
  const { fanout, kernel = `${name}-${fanout}`, sizes = LEAVES } = bench;
  return {
    id: `merkle/${name}/fanout-${fanout}`,
    title,
    scope: "compute",
    operation,
    sizes,
    headlineSize: sizes[1]!,
    native: { source: "merkle.c", kernel },
    prepare: (size) => {
      const variants = BACKENDS.map((backend) => {
        const fixture = bench.fixture(backend, size);
        return { name: backend, ...bench.work(fixture, size), dispose: () => fixture.dispose() };
      });
      return Promise.resolve({ arms: variants, ...(variants[0] as Work) });
    },
  };
}

const oneTree = (fanout: MerkleFanout) => (backend: BackendName, size: number) =>
  new Fixture(backend, size, fanout, 1, size);

function buildBench(fanout: MerkleFanout): KernelBench {
  return treeBench({
    name: "build",
    title: `Merkle tree from as many items as leaves, fanout ${fanout}`,
    operation: "item",
    fanout,
    fixture: oneTree(fanout),
    work: (fixture, size) => ({
      run: () => {
        fixture.clearLeaves();
        fixture.addItems(size);
        fixture.hashLevels();
      },
      digest: () => digestOf(fixture.space, fixture.trees, fixture.treeBytes),
      operations: size,
      workingSetBytes: fixture.treeBytes + size * 16,
    }),
  });
}

function levelsBench(fanout: MerkleFanout): KernelBench {
  return treeBench({
    name: "levels",
    title: `Inner nodes of a Merkle tree from its leaves, fanout ${fanout}`,
    operation: "leaf",
    fanout,
    fixture: oneTree(fanout),
    work: (fixture, size) => {
      fixture.addItems(size);
      return {
        run: () => fixture.hashLevels(),
        digest: () => digestOf(fixture.space, fixture.trees, fixture.treeBytes),
        operations: size,
        workingSetBytes: fixture.treeBytes,
      };
    },
  });
}

function updateBench(fanout: MerkleFanout): KernelBench {
  return treeBench({
    name: "update",
    title: `Point updates of a Merkle tree up to its root, applied and undone, fanout ${fanout}`,
    operation: "update",
    fanout,
    fixture: oneTree(fanout),
    work: (fixture, size) => {
      fixture.addItems(size);
      fixture.hashLevels();
      const count = Math.min(size, UPDATES);
      const { keysAt, versionsAt, laterAt, scratchAt, trees, treeBytes, formAt } = fixture;
      const { merkleUpdate } = fixture.space.kernels;
      return {
        run: () => {
          merkleUpdate(trees, formAt, 0, keysAt, versionsAt, laterAt, count, scratchAt);
          merkleUpdate(trees, formAt, 0, keysAt, laterAt, versionsAt, count, scratchAt);
        },
        digest: () => digestOf(fixture.space, trees, treeBytes),
        operations: 2 * count,
        workingSetBytes: Math.min(treeBytes, count * 24 * Math.log2(size)) + count * 24,
      };
    },
  });
}

function diffBench(fanout: MerkleFanout, amount: "few" | "many"): KernelBench {
  return treeBench({
    name: `diff-${amount}`,
    kernel: `${amount}-${fanout}`,
    title:
      amount === "few"
        ? `Comparison of Merkle trees with ${FEW} changed items, fanout ${fanout}`
        : `Comparison of Merkle trees with one item in ${MANY_SHARE} changed, fanout ${fanout}`,
    operation: amount === "few" ? "comparison" : "differing leaf",
    fanout,
    fixture: (backend, size) => new Fixture(backend, size, fanout, 2, size),
    work: (fixture, size) => {
      const { space, treeBytes, formAt } = fixture;
      const a = fixture.trees;
      const b = fixture.trees + treeBytes;
      const listAt = space.allocate(fixture, size * 4);
      const countsAt = space.allocate(fixture, 100);
      fixture.addItems(size);
      fixture.hashLevels();
      space.u8.copyWithin(b, a, b);
      fixture.update(1, amount === "few" ? FEW : size / MANY_SHARE);
      const { merkleDiff } = space.kernels;
      const found = merkleDiff(a, b, formAt, listAt, countsAt);
      const repeats = amount === "few" ? FEW_REPEATS : 1;
      const levels = merkleShape(size, fanout).levels.length;
      return {
        run: () => {
          for (let i = 0; i < repeats; i++) merkleDiff(a, b, formAt, listAt, countsAt);
        },
        digest: () => digestOf(space, listAt, found * 4),
        state: () => digestOf(space, a, 2 * treeBytes) + digestOf(space, countsAt, 100),
        operations: amount === "few" ? repeats : found,
        workingSetBytes: found * levels * fanout * 16,
      };
    },
  });
}

/** A tree of 64 leaves for each node; update i is at a random node, as is comparison i. */
function populationBench(what: "update" | "diff"): KernelBench {
  const leaves = POPULATION_LEAVES;
  const fanout = POPULATION_FANOUT;
  return treeBench({
    name: `population-${what}`,
    kernel: `population-${what}`,
    title:
      what === "update"
        ? `Updates of random nodes' ${leaves}-leaf trees, applied and undone`
        : `Comparisons between random nodes' ${leaves}-leaf trees`,
    operation: what === "update" ? "update" : "pair",
    fanout,
    sizes: [2 ** 6, 2 ** 12, 2 ** 18],
    fixture: (backend, nodes) => new Fixture(backend, leaves, fanout, 1, nodes),
    work: (fixture, nodes) => {
      const { space, treeBytes, keysAt, versionsAt, laterAt, scratchAt } = fixture;
      const forest = new Forest(space, fixture, nodes, merkleShape(leaves, fanout), BY_HASH);
      const { at, formAt } = forest;
      const [firstAt, secondAt, comparedAt] = [1, 2, 3].map(() =>
        space.allocate(fixture, nodes * 4),
      );
      const randomNodes = (seed: number) => inputWords(nodes, seed).map((word) => word % nodes);
      space.u32.set(randomNodes(2), firstAt! >>> 2);
      space.u32.set(randomNodes(3), secondAt! >>> 2);
      space.u8.fill(0xff, versionsAt, versionsAt + nodes * 8);
      const { merkleUpdate } = space.kernels;
      const update = (oldAt: number, newAt: number): void =>
        merkleUpdate(at, formAt, firstAt!, keysAt, oldAt, newAt, nodes, scratchAt);
      const workingSetBytes = nodes * (treeBytes + 20);
      const digestOfTrees = () => digestOfBytes(treeByTree(fixture, forest, nodes));
      if (what === "update") {
        return {
          run: () => {
            update(versionsAt, laterAt);
            update(laterAt, versionsAt);
          },
          digest: digestOfTrees,
          operations: 2 * nodes,
          workingSetBytes,
        };
      }
      update(versionsAt, laterAt);
      const masksAt = space.allocate(fixture, nodes * 8);
      return {
        run: () => forest.diff(firstAt!, secondAt!, nodes, comparedAt!),
        // The timed call lists the leaves, and the C version marks them in a mask for each pair.
        digest: () => {
          space.u8.fill(0, masksAt, masksAt + nodes * 8);
          forest.diff(firstAt!, secondAt!, nodes, comparedAt!, masksAt);
          return digestOf(space, masksAt, nodes * 8);
        },
        state: digestOfTrees,
        operations: nodes,
        workingSetBytes,
      };
    },
  });
}

/** The hashes of a forest in the layout of the C version, which stores one tree after the other. */
function treeByTree({ space, treeBytes }: Fixture, forest: Forest, trees: number): Uint8Array {
  const hashes = new Uint8Array(trees * treeBytes);
  let offset = 0;
  for (const { at, bytes } of forest.levels) {
    for (let tree = 0, from = at; tree < trees; tree++, from += bytes)
      hashes.set(space.u8.subarray(from, from + bytes), tree * treeBytes + offset);
    offset += bytes;
  }
  return hashes;
}

/** SHA-256 root over a power of two of items, by the shortest plain code. */
function plainRoot(items: readonly Buffer[]): Buffer {
  let level = items.map((item) => hash("sha256", item, "buffer"));
  while (level.length > 1) {
    level = Array.from({ length: level.length / 2 }, (_, i) =>
      hash("sha256", Buffer.concat([level[2 * i]!, level[2 * i + 1]!]), "buffer"),
    );
  }
  return level[0]!;
}

/** What a user calls: items as keys and versions in, a root out. */
const endToEnd: KernelBench = {
  id: "merkle/build/end-to-end",
  title: "MerkleTree.build with one leaf per item, fanout 2, compared with SHA-256 packages",
  scope: "end-to-end",
  operation: "item",
  sizes: [2 ** 8, 2 ** 11, 2 ** 14],
  headlineSize: 2 ** 11,
  prepare: async (size) => {
    const { MerkleTree: PackageTree } = await packageOf(
      "merkletreejs",
      () => import("merkletreejs"),
    );
    const fixture = new Fixture("wasm", 2, 2, 1, size);
    const keys = new BigUint64Array(size);
    new Uint8Array(keys.buffer).set(
      fixture.space.u8.subarray(fixture.keysAt, fixture.keysAt + size * 8),
    );
    fixture.dispose();
    const versions = Uint32Array.from(keys, (_, i) => i);
    const ours = (name: string, tree: MerkleTree, expected?: string): KernelVariant => ({
      name,
      run: () => tree.build(keys, versions),
      ...(expected === undefined
        ? { digest: () => tree.root() }
        : {
            check: () => (tree.root().length === 64 ? undefined : "its root is not 64 digits long"),
          }),
      dispose: () => tree.dispose(),
    });
    const items = Array.from(keys, (key, i) => {
      const item = Buffer.alloc(16);
      item.writeBigUInt64LE(key, 0);
      item.writeBigUInt64LE(BigInt(i), 8);
      return item;
    });
    const sha256 = (bytes: Buffer): Buffer => hash("sha256", bytes, "buffer");
    const root = plainRoot(items).toString("hex");
    const peer = (name: string, build: () => Buffer): KernelVariant => {
      let last: Buffer = Buffer.alloc(0);
      return {
        name,
        run: () => {
          last = build();
        },
        check: () => (last.toString("hex") === root ? undefined : `its root is not ${root}`),
      };
    };
    const variants = [
      ours("wasm", new MerkleTree({ leaves: size, fanout: 2 })),
      ours("ts", new MerkleTree({ leaves: size, fanout: 2, backend: "ts" })),
      ours("sha256", new MerkleTree({ leaves: size, fanout: 2, hash: "sha256" }), "sha256"),
      peer("merkletreejs", () => new PackageTree(items.map(sha256), sha256).getRoot()),
      peer("plain", () => plainRoot(items)),
    ];
    return { arms: variants, operations: size, workingSetBytes: size * 32 };
  },
};

const exchangeBench: KernelBench = {
  id: "merkle/exchange",
  title: `MerkleTree.startExchange and receive: two trees with one key per leaf find ${FEW} differing keys`,
  scope: "end-to-end",
  operation: "exchange",
  sizes: [2 ** 8, 2 ** 11, 2 ** 14],
  headlineSize: 2 ** 11,
  prepare: (leaves) => {
    const keys = Array.from({ length: leaves }, (_, i) => `key/${i}`);
    const variants = BACKENDS.map((backend): KernelVariant => {
      const trees = [0, FEW].map((newer) => {
        const tree = new MerkleTree({ leaves, keepKeys: true, backend });
        tree.build(
          keys,
          Uint32Array.from(keys, (_, i) => (i < newer ? 2 : 1)),
        );
        return tree;
      });
      let messages: Uint8Array[] = [];
      const deliver = (message: Uint8Array, to: number): void => {
        messages.push(message);
        for (const reply of trees[to]!.receive(message).replies) deliver(reply, 1 - to);
      };
      return {
        name: backend,
        run: () => {
          messages = [];
          deliver(trees[0]!.startExchange(), 1);
        },
        digest: () => digestOfBytes(Buffer.concat(messages)),
        dispose: () => trees.forEach((tree) => tree.dispose()),
      };
    });
    return Promise.resolve({ arms: variants, operations: 1, workingSetBytes: leaves * 16 });
  },
};

export const merkleBenches: readonly KernelBench[] = [
  buildBench(2),
  buildBench(16),
  levelsBench(2),
  levelsBench(16),
  updateBench(2),
  updateBench(16),
  diffBench(2, "few"),
  diffBench(16, "few"),
  diffBench(2, "many"),
  diffBench(16, "many"),
  populationBench("update"),
  populationBench("diff"),
  endToEnd,
  exchangeBench,
];
