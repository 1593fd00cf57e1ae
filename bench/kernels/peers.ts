/**
 * Peer sampling benchmarks: the kernels compared with C, and the public PeerSampler API. The baselines only generate
 * uniform integers, so weighted and distinct sampling are built on them in the usual way.
 */
import type { BackendName } from "../../src/kernels/backend/backend.js";
import { STRIP_NODES } from "../../src/kernels/peer-sampling.js";
import { workspace, type Workspace } from "../../src/kernels/backend/workspace.js";
import { PeerSampler } from "../../src/library/peers/peer-sampler.js";
import {
  digestOf,
  digestOfBytes,
  inputWords,
  type KernelVariant,
  type KernelBench,
} from "./bench.js";
import { builtinRandom } from "./random.js";
import { packageOf } from "./absent.js";

const SEED = 1;
const TICK = 3;
const K = 3;
const DEGREE = 16;
const GROUPS = 16;
/** A member of the node's own group has this weight relative to any other node. */
const OWN_WEIGHT = 64;
const EPOCH = 1;
const POSITION = 5;
const SIZES = [2 ** 12, 2 ** 16, 2 ** 20, 2 ** 22];
/** Sizes for benches whose cost comes from the rows of a graph, or from orders. */
const ROW_SIZES = [2 ** 12, 2 ** 16, 2 ** 20];
/** Tables grow until they need DRAM. Peers are chosen only for the first SAMPLED_MAX nodes. */
const TABLE_SIZES = [2 ** 12, 2 ** 16, 2 ** 20, 2 ** 23];
const SAMPLED_MAX = 2 ** 18;
const BACKENDS = ["wasm", "ts"] as const;

/** Memory of one variant: results, scratch, and the tables of its distribution. */
interface Fixture {
  readonly space: Workspace;
  readonly owner: object;
  readonly outAt: number;
  readonly scratchAt: number;
  readonly nodes: number;
  /** The number of nodes that get peers. */
  readonly senders: number;
}

/** A built-in variant: `prepare` lays out its tables and returns what is timed. */
function ours(
  name: BackendName,
  nodes: number,
  resultBytes: number,
  prepare: (fixture: Fixture) => () => void,
): KernelVariant {
  const space = workspace(name);
  const owner = {};
  const outAt = space.allocate(owner, resultBytes);
  const scratchAt = space.allocate(owner, (K + 2) * 2 * STRIP_NODES * 4);
  return {
    name,
    run: prepare({ space, owner, outAt, scratchAt, nodes, senders: Math.min(nodes, SAMPLED_MAX) }),
    digest: () => digestOf(space, outAt, resultBytes),
    dispose: () => space.release(owner),
  };
}

function store({ space, owner }: Fixture, words: Uint32Array): number {
  const at = space.allocate(owner, words.length * 4);
  space.u32.set(words, at / 4);
  return at;
}

function storeWeights({ space, owner }: Fixture, weights: Float64Array): number {
  const at = space.allocate(owner, weights.length * 8);
  space.f64.set(weights, at / 8);
  return at;
}

function heavyWeights(nodes: number): Float64Array {
  return Float64Array.from(inputWords(nodes, 7), (word) => 1 + (word & 1023) ** 2);
}

/** A random integer below a bound, from the package or from Math.random. */
type Below = (bound: number) => number;

async function generators(): Promise<readonly (readonly [string, Below])[]> {
  const { xoroshiro128plus } = await packageOf(
    "pure-rand",
    () => import("pure-rand/generator/xoroshiro128plus"),
  );
  const { uniformInt } = await packageOf(
    "pure-rand",
    () => import("pure-rand/distribution/uniformInt"),
  );
  const generator = xoroshiro128plus(SEED);
  return [
    ["pure-rand", (bound) => uniformInt(generator, 0, bound - 1)],
    ["plain", (bound) => Math.floor(builtinRandom() * bound)],
  ];
}

/** A baseline variant. Its check verifies that every peer is in range and differs from the node itself. */
function foreign(
  name: string,
  nodes: number,
  results: number,
  k: number,
  fill: (out: Uint32Array, k: number) => void,
): KernelVariant {
  const out = new Uint32Array(results * k);
  return {
    name,
    run: () => fill(out, k),
    check: () => {
      const wrong = out.findIndex((peer, i) => peer >= nodes || peer === Math.floor(i / k));
      return wrong === -1 ? undefined : `peer ${wrong} is ${out[wrong]!}`;
    },
  };
}

/** Samples k distinct peers per node by rejection. */
function fillDistinct(out: Uint32Array, k: number, below: Below): void {
  const nodes = out.length / k;
  for (let node = 0, at = 0; node < nodes; node++) {
    for (const first = at; at < first + k;) {
      const rank = below(nodes - 1);
      const peer = rank >= node ? rank + 1 : rank;
      let repeated = false;
      for (let i = first; i < at; i++) repeated ||= out[i] === peer;
      if (!repeated) out[at++] = peer;
    }
  }
}

function uniformBench(id: string, title: string, k: number): KernelBench {
  return {
    id: `peers/${id}`,
    title,
    scope: "compute",
    operation: "peer",
    sizes: SIZES,
    headlineSize: 2 ** 16,
    native: { source: "peers.c", kernel: id },
    prepare: async (nodes) => ({
      arms: [
        ...BACKENDS.map((name) =>
          ours(name, nodes, nodes * k * 4, ({ space: { kernels }, outAt, scratchAt }) => {
            const strips = nodes / STRIP_NODES;
            return () =>
              kernels.uniformPeers(outAt, 0, strips, nodes - 1, k, 1, SEED, TICK, scratchAt);
          }),
        ),
        ...(await generators()).map(([name, below]) =>
          foreign(name, nodes, nodes, k, (out) => fillDistinct(out, k, below)),
        ),
      ],
      operations: nodes * k,
      workingSetBytes: nodes * k * 4,
    }),
  };
}

/** What a bench measures per node, and how many nodes it has. */
interface Shape {
  readonly sizes: readonly number[];
  /** The number of nodes that get results, for each size. */
  readonly results: (nodes: number) => number;
  readonly peers: number;
  readonly resultBytes: number;
  readonly tableBytes: number;
}

const all = (nodes: number): number => nodes;
const some = (nodes: number): number => Math.min(nodes, SAMPLED_MAX);

/** A bench of a kernel that needs tables. */
function tableBench(
  id: string,
  bench: Pick<KernelBench, "title" | "operation">,
  shape: Shape,
  prepare: (fixture: Fixture) => () => void,
  others: (nodes: number) => Promise<readonly KernelVariant[]>,
): KernelBench {
  return {
    id: `peers/${id}`,
    ...bench,
    scope: "compute",
    sizes: shape.sizes,
    headlineSize: 2 ** 16,
    native: { source: "peers.c", kernel: id },
    prepare: async (nodes) => {
      const results = shape.results(nodes);
      const resultBytes = results * shape.resultBytes;
      return {
        arms: [
          ...BACKENDS.map((name) => ours(name, nodes, resultBytes, prepare)),
          ...(await others(nodes)),
        ],
        operations: results * shape.peers,
        workingSetBytes: resultBytes + nodes * shape.tableBytes,
      };
    },
  };
}

function neighbours({ space, ...fixture }: Fixture): () => void {
  const { kernels } = space;
  const { nodes, outAt, scratchAt } = fixture;
  const offsetsAt = store(
    { space, ...fixture },
    Uint32Array.from({ length: nodes + 1 }, (_, i) => i * DEGREE),
  );
  const targetsAt = store({ space, ...fixture }, randomTargets(nodes));
  const strips = nodes / STRIP_NODES;
  return () =>
    kernels.neighbourPeers(
      outAt,
      0,
      strips,
      nodes,
      offsetsAt,
      targetsAt,
      K,
      1,
      SEED,
      TICK,
      scratchAt,
    );
}

function randomTargets(nodes: number): Uint32Array {
  return inputWords(nodes * DEGREE, 5).map((word) => Math.floor(word * (nodes / 2 ** 32)));
}

function weighted(fixture: Fixture): () => void {
  const { space, owner, nodes, senders, outAt, scratchAt } = fixture;
  const { kernels } = space;
  const weightsAt = storeWeights(fixture, heavyWeights(nodes));
  const tableAt = space.allocate(owner, nodes * 8);
  kernels.aliasBuild(weightsAt, tableAt, nodes, space.allocate(owner, nodes * 4));
  return () => {
    kernels.weightedPeers(outAt, 0, senders, nodes, tableAt, nodes, 0, 1, 1, SEED, TICK, scratchAt);
  };
}

function aliasBuild(fixture: Fixture): () => void {
  const { space, owner, nodes, outAt } = fixture;
  const listAt = space.allocate(owner, nodes * 4);
  const weightsAt = storeWeights(fixture, heavyWeights(nodes));
  return () => {
    space.kernels.aliasBuild(weightsAt, outAt, nodes, listAt);
  };
}

function byGroup(fixture: Fixture): () => void {
  const { space, owner, nodes, senders, outAt, scratchAt } = fixture;
  const { kernels } = space;
  const groups = inputWords(nodes, 9).map((word) => word % GROUPS);
  const starts = new Uint32Array(GROUPS + 1);
  for (const group of groups) starts[group + 1]!++;
  for (let group = 0; group < GROUPS; group++) starts[group + 1]! += starts[group]!;
  const members = new Uint32Array(nodes + 1);
  const next = starts.slice();
  groups.forEach((group, node) => (members[next[group]!++] = node));
  const [groupsAt, startsAt, membersAt] = [groups, starts, members].map((words) =>
    store(fixture, words),
  ) as [number, number, number];
  const tablesAt = space.allocate(owner, GROUPS * GROUPS * 8);
  for (let own = 0; own < GROUPS; own++) {
    const row = Float64Array.from({ length: GROUPS }, (_, group) => {
      const isOwn = group === own;
      const count = starts[group + 1]! - starts[group]! - (isOwn ? 1 : 0);
      return count * (isOwn ? OWN_WEIGHT : 1);
    });
    kernels.aliasBuild(storeWeights(fixture, row), tablesAt + own * GROUPS * 8, GROUPS, scratchAt);
  }
  return () => {
    kernels.groupPeers(
      outAt,
      0,
      senders,
      groupsAt,
      startsAt,
      membersAt,
      tablesAt,
      GROUPS,
      1,
      1,
      SEED,
      TICK,
      scratchAt,
    );
  };
}

/** The usual alternative to alias tables: binary search in cumulative weights. */
async function searchVariants(nodes: number): Promise<readonly KernelVariant[]> {
  const sums = heavyWeights(nodes);
  for (let node = 1; node < nodes; node++) sums[node]! += sums[node - 1]!;
  const total = sums[nodes - 1]!;
  return (await generators()).map(([name, below]) =>
    foreign(name, nodes, some(nodes), 1, (out) => {
      for (let node = 0; node < out.length; node++) {
        let peer = node;
        while (peer === node) {
          const place = below(2 ** 31) * (total / 2 ** 31);
          let from = 0;
          let to = nodes - 1;
          while (from < to) {
            const middle = (from + to) >>> 1;
            if (sums[middle]! <= place) from = middle + 1;
            else to = middle;
          }
          peer = from;
        }
        out[node] = peer;
      }
    }),
  );
}

/** Three distinct positions of a row. A repeated one is sampled again. */
async function rowVariants(nodes: number): Promise<readonly KernelVariant[]> {
  const targets = randomTargets(nodes);
  return (await generators()).map(([name, below]) => {
    const out = new Uint32Array(nodes * K);
    const run = (): void => {
      for (let node = 0, at = 0; node < nodes; node++) {
        const first = below(DEGREE);
        let second = below(DEGREE);
        while (second === first) second = below(DEGREE);
        let third = below(DEGREE);
        while (third === first || third === second) third = below(DEGREE);
        out[at++] = targets[node * DEGREE + first]!;
        out[at++] = targets[node * DEGREE + second]!;
        out[at++] = targets[node * DEGREE + third]!;
      }
    };
    const check = (): string | undefined =>
      out.some((peer) => peer >= nodes) ? "a peer is not a node" : undefined;
    return { name, run, check };
  });
}

function samplerVariant(
  name: BackendName,
  nodes: number,
  sample: (made: PeerSampler) => Uint32Array,
): KernelVariant {
  const made = new PeerSampler({ nodes, seed: SEED, backend: name });
  let last = new Uint32Array(0);
  return {
    name,
    run: () => {
      last = sample(made) as Uint32Array<ArrayBuffer>;
    },
    digest: () => digestOfBytes(new Uint8Array(last.buffer, last.byteOffset, last.byteLength)),
    dispose: () => made.dispose(),
  };
}

export const peersBenches: readonly KernelBench[] = [
  uniformBench("uniform", "One peer per node", 1),
  uniformBench("distinct", "Three distinct peers per node", K),
  tableBench(
    "neighbours",
    { title: "Three distinct neighbours out of 16 per node", operation: "peer" },
    { sizes: ROW_SIZES, results: all, peers: K, resultBytes: K * 4, tableBytes: 4 + DEGREE * 4 },
    neighbours,
    rowVariants,
  ),
  tableBench(
    "weighted",
    { title: "One weighted peer per node, alias table", operation: "peer" },
    { sizes: TABLE_SIZES, results: some, peers: 1, resultBytes: 4, tableBytes: 8 },
    weighted,
    searchVariants,
  ),
  tableBench(
    "alias-build",
    { title: "Building an alias table", operation: "weight" },
    { sizes: SIZES, results: all, peers: 1, resultBytes: 8, tableBytes: 12 },
    aliasBuild,
    () => Promise.resolve([]),
  ),
  tableBench(
    "group",
    { title: "One peer per node by group, 16 groups", operation: "peer" },
    { sizes: TABLE_SIZES, results: some, peers: 1, resultBytes: 4, tableBytes: 8 },
    byGroup,
    () => Promise.resolve([]),
  ),
  tableBench(
    "round-robin",
    { title: "Next round-robin peer per node", operation: "peer" },
    { sizes: ROW_SIZES, results: all, peers: 1, resultBytes: 4, tableBytes: 0 },
    ({ space: { kernels }, outAt, nodes }) =>
      () =>
        kernels.orderedPeers(outAt, 0, nodes, nodes - 1, SEED, EPOCH, POSITION),
    () => Promise.resolve([]),
  ),
  {
    id: "peers/sampler-round",
    title: "PeerSampler.round, one peer per node",
    scope: "end-to-end",
    operation: "peer",
    sizes: SIZES,
    headlineSize: 2 ** 16,
    prepare: async (nodes) => ({
      arms: [
        ...BACKENDS.map((name) => samplerVariant(name, nodes, (made) => made.round(TICK))),
        ...(await generators()).map(([name, below]) =>
          foreign(name, nodes, nodes, 1, (out, k) => fillDistinct(out, k, below)),
        ),
      ],
      operations: nodes,
      workingSetBytes: nodes * 4,
    }),
  },
  {
    id: "peers/sampler-peer",
    title: "PeerSampler.peer, nodes in sequence",
    scope: "call",
    operation: "peer",
    sizes: [2 ** 12, 2 ** 16],
    headlineSize: 2 ** 16,
    prepare: async (nodes) => ({
      arms: [
        ...BACKENDS.map((name) => {
          const out = new Uint32Array(nodes);
          return samplerVariant(name, nodes, (made) => {
            for (let node = 0; node < nodes; node++) out[node] = made.peer(node, TICK);
            return out;
          });
        }),
        ...(await generators()).map(([name, below]) =>
          foreign(name, nodes, nodes, 1, (out, k) => fillDistinct(out, k, below)),
        ),
      ],
      operations: nodes,
      workingSetBytes: nodes * 4,
    }),
  },
];
