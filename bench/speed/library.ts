/** The library as a program calls it: single calls and small sizes, compared with the fastest alternative. */
import { execFileSync } from "node:child_process";
import { BloomFilter as NpmFilter } from "bloomfilter";
import xxhash from "xxhash-wasm";
import type * as Suite from "../kernels/suite.js";
import { loadBuilt, median, root, type Library } from "../built.ts";
import { figure, inTurn, ratio, runsText, type Sizes, type Table } from "./table.ts";

/** A side does `operations` operations, and returns a number that depends on their results. */
type Side = () => number;
interface Row {
  readonly work: string;
  readonly baseline: string;
  readonly operations: number;
  readonly sides: readonly [ours: Side, theirs: Side];
}

/** Blocks are long enough to include garbage collection. */
const PLAN = { passes: 4, blockMs: 4, seed: 1 };
const RATE = 0.01;
const NODES = 10_000;

const keysOf = (prefix: string, length: number): string[] =>
  Array.from({ length }, (_, i) => `${prefix}-${i}`);

function filterRows({ BloomFilter }: Library): Row[] {
  const ours = (items: number) => new BloomFilter({ items, falsePositiveRate: RATE });
  const theirs = (items: number) => NpmFilter.withTargetError(items, RATE);
  const row = (work: string, keys: readonly string[], items: number): Row => ({
    work,
    baseline: "bloomfilter",
    operations: 2 * keys.length || 1,
    // Each side has its own loop, so that its calls have one target.
    sides: [
      () => {
        const filter = ours(items);
        let found = 0;
        for (const key of keys) filter.add(key);
        for (const key of keys) found += +filter.has(key);
        filter.dispose();
        return found;
      },
      () => {
        const filter = theirs(items);
        let found = 0;
        for (const key of keys) filter.add(key);
        for (const key of keys) found += +filter.test(key);
        return found;
      },
    ],
  });
  return [
    row("Bloom filter of 1,000 keys: `add` or `has`", keysOf("message", 1000), 1000),
    row("the same, 50,000 keys", keysOf("message", 50_000), 50_000),
    row("the same, keys with one é", keysOf("méssage", 50_000), 50_000),
    row("the same, Cyrillic keys", keysOf("сообщение", 50_000), 50_000),
    row("the same, Chinese keys", keysOf("消息编号", 50_000), 50_000),
    row("the same, 1,000 keys of 200 characters", keysOf("m".repeat(196), 1000), 1000),
    row("creating a filter for 1,000 keys", [], 1000),
  ];
}

function scalableRows({ BloomFilter, ScalableBloomFilter }: Library): Row[] {
  const keys = keysOf("message", 100_000);
  const ours = new ScalableBloomFilter({ falsePositiveRate: RATE });
  const theirs = new BloomFilter({ items: keys.length, falsePositiveRate: RATE });
  ours.addMany(keys);
  theirs.addMany(keys);
  const common = { baseline: "`BloomFilter`", operations: keys.length };
  return [
    {
      ...common,
      work: "`ScalableBloomFilter` of 100,000 keys: `hasMany`, for each key",
      sides: [() => ours.hasMany(keys)[0]!, () => theirs.hasMany(keys)[0]!],
    },
    {
      ...common,
      work: "the same, `has`",
      sides: [
        () => keys.reduce((found, key) => found + +ours.has(key), 0),
        () => keys.reduce((found, key) => found + +theirs.has(key), 0),
      ],
    },
  ];
}

async function hashRow({ xxh64 }: Library): Promise<Row> {
  const theirs = await xxhash();
  const keys = keysOf("user", 1000);
  return {
    work: "`xxh64` of a short text",
    baseline: "xxhash-wasm",
    operations: keys.length,
    // Reading a digit makes V8 join the pieces of the string.
    sides: [
      () => keys.reduce((sum, key) => sum + xxh64(key).charCodeAt(9), 0),
      () => keys.reduce((sum, key) => sum + theirs.h64ToString(key).charCodeAt(9), 0),
    ],
  };
}

function peerRows({ PeerSampler }: Library): Row[] {
  const uniform = new PeerSampler({ nodes: NODES });
  const weights = Float64Array.from({ length: NODES }, (_, node) => 1 + (node % 10));
  const plain = (node: number): number[] => {
    const peers: number[] = [];
    while (peers.length < 3) {
      // oxlint-disable-next-line no-restricted-properties -- it is what a program would use without the sampler
      const peer = Math.floor(Math.random() * NODES);
      if (peer !== node && !peers.includes(peer)) peers.push(peer);
    }
    return peers;
  };
  const row = (work: string, stride: number, ticksPerCall = 0, sampler = uniform): Row => {
    let tick: number = 0;
    let last: ArrayLike<number> = [];
    const ours = (): number => {
      tick++;
      for (let i = 0; i < NODES; i++, tick += ticksPerCall)
        last = sampler.peers((i * stride) % NODES, tick, 3);
      return last[0]!;
    };
    const theirs = (): number => {
      for (let i = 0; i < NODES; i++) last = plain((i * stride) % NODES);
      return last[0]!;
    };
    return {
      work,
      baseline: "a loop over `Math.random`",
      operations: NODES,
      sides: [ours, theirs],
    };
  };
  return [
    row("sampling 3 peers, nodes in sequence", 1),
    row("the same, nodes in scattered order", 7919),
    row("the same, one node in each tick", 7919, 1),
    row("the same, with weights", 7919, 1, new PeerSampler({ nodes: NODES, weights })),
  ];
}

function treeRow({ MerkleTree }: Library): Row {
  const keys = keysOf("user", 50_000);
  const replica = (changed: number) => {
    const versions = keys.map((_, i): number => (i < changed ? 2 : 1));
    const tree = new MerkleTree({ leaves: 1024, keepKeys: true });
    tree.build(keys, versions);
    return { tree, map: new Map(keys.map((key, i) => [key, versions[i]])) };
  };
  const mine = replica(0);
  const other = replica(10);
  const byMaps = (): number => {
    const found: string[] = [];
    for (const [key, version] of mine.map) if (other.map.get(key) !== version) found.push(key);
    for (const key of other.map.keys()) if (!mine.map.has(key)) found.push(key);
    return found.length;
  };
  const byTrees = (): number => mine.tree.differingKeys(other.tree).length;
  if (byTrees() !== byMaps()) throw new Error("the trees and the maps find different keys");
  const work = "finding 10 differences between two 50,000-key trees";
  return { work, baseline: "comparing two Maps", operations: 1, sides: [byTrees, byMaps] };
}

function changedTreeRows({ MerkleTree }: Library): Row[] {
  const keys = keysOf("user", 5000);
  const versions = keys.map(() => 1);
  const [secure, plain, keeping] = [{ hash: "sha256" } as const, {}, { keepKeys: true }].map(
    (options) => new MerkleTree({ leaves: 1024, ...options }),
  );
  const build = (tree: typeof plain) => (): number => {
    tree!.build(keys, versions);
    return tree!.root().length;
  };
  const setAll = (): number => {
    secure!.setAll(keys, versions, versions);
    return secure!.root().length;
  };
  const common = { baseline: "`build`", operations: keys.length };
  return [
    { ...common, work: "`setAll` with `sha256`, for each key", sides: [setAll, build(secure)] },
    {
      ...common,
      work: "`build` with `keepKeys`, for each key",
      sides: [build(keeping), build(plain)],
    },
  ];
}

function overlayRow({ PeerSamplingService }: Library): Row {
  const service = new PeerSamplingService({ nodes: NODES, protocol: "cyclon" });
  const round = (): number => {
    service.run(1);
    return service.rounds;
  };
  return {
    work: "`measures()` of a Cyclon overlay of 10,000 nodes",
    baseline: "one round",
    operations: 1,
    sides: [() => service.measures().pathLength.mean, round],
  };
}

/** Milliseconds that an import takes in a new process, without a cache of compiled code. */
function importTime(name: string): number {
  const code = `const start = performance.now(); await import("${name}"); console.log(performance.now() - start);`;
  const options = { cwd: root, env: {}, encoding: "utf8" } as const;
  return Number(execFileSync(process.execPath, ["--input-type=module", "-e", code], options));
}

/** Formats the median of times in nanoseconds, in a unit that suits its size. */
function timeText(timesNs: readonly number[]): string {
  const ns = median(timesNs);
  if (!Number.isFinite(ns)) return figure([ns]);
  if (ns >= 1e6) return `${figure([ns / 1e6])} ms`;
  if (ns >= 1e3) return `${figure([ns / 1e3])} µs`;
  return `${figure([ns])} ns`;
}

export async function libraryCalls({ pairs }: Sizes): Promise<Table> {
  const library = await loadBuilt<Library>("index.js");
  const { timeFunctions } = await loadBuilt<typeof Suite>("bench/kernels.js");
  const rows: string[][] = [];
  for (const { work, baseline, operations, sides } of [
    ...filterRows(library),
    ...scalableRows(library),
    await hashRow(library),
    ...peerRows(library),
    overlayRow(library),
    treeRow(library),
    ...changedTreeRows(library),
  ]) {
    const timed = await timeFunctions(sides, { ...PLAN, rounds: pairs });
    const [ours, theirs] = timed.map(({ ns, isSettled }) =>
      ns.map((each) => (isSettled ? each / operations : NaN)),
    );
    rows.push([work, timeText(ours!), baseline, timeText(theirs!), ratio(ours!, theirs!)]);
  }
  const imports = Array.from({ length: pairs }, (_, turn) =>
    inTurn(turn, {
      hearsay: () => importTime("hearsay"),
      "hearsay/kernels": () => importTime("hearsay/kernels"),
      bloomfilter: () => importTime("bloomfilter"),
    }),
  );
  const theirs = imports.map(({ bloomfilter }) => bloomfilter);
  for (const name of ["hearsay/kernels", "hearsay"] as const) {
    const ours = imports.map((turn) => turn[name]);
    rows.push([
      `importing \`${name}\``,
      `${figure(ours)} ms`,
      "bloomfilter",
      `${figure(theirs)} ms`,
      ratio(ours, theirs),
    ]);
  }
  return {
    caption: `Time per call (${runsText(pairs)}).`,
    head: ["operation", "hearsay", "baseline", "baseline time", "hearsay / baseline"],
    rows,
  };
}
