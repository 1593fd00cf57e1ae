/**
 * All objects of a backend share one memory and its buffers. Here random calls on many objects are interleaved, also
 * from inside iterators and getters, and each object is compared with a plain Set or Map.
 */
import { describe, expect, it } from "vitest";
import { Random, span, times } from "../../test/random.js";
import { isFull, testSeed } from "../../test/sample.js";
import type { BackendName } from "../kernels/backend/backend.js";
import { BloomFilter } from "./filters/bloom-filter.js";
import { CountingBloomFilter } from "./filters/counting-bloom-filter.js";
import { CuckooFilter } from "./filters/cuckoo-filter.js";
import { FixedFilter } from "./filters/fixed-filter.js";
import type { FilterKey } from "./filters/keys.js";
import { RotatingBloomFilter } from "./filters/rotating-bloom-filter.js";
import { ScalableBloomFilter } from "./filters/scalable-bloom-filter.js";
import { SeenSet } from "./filters/seen-set.js";
import { MerklePopulation } from "./merkle/merkle-population.js";
import { MerkleTree } from "./merkle/merkle-tree.js";
import { xxh64 } from "./merkle/xxh64.js";
import { PeerSampler } from "./peers/peer-sampler.js";
import { Iblt } from "./reconcile/iblt.js";

/** Keys are numbered from 0 to below this. More than a chunk of 1024, and few enough for every filter's size. */
const KEYS = 1500;
const encoder = new TextEncoder();

/** A key of any type; different numbers give different keys. One in 500 is longer than the buffer for keys. */
function keyOf(id: number): FilterKey {
  if (id % 500 === 7) return `${id}`.padEnd(17_000, "é");
  return [id, BigInt(id), `m${id}`, `é😀${id}`, encoder.encode(`b${id}`.padEnd(8))][id % 5]!;
}

interface World {
  readonly random: Random;
  readonly backend: BackendName;
  /** Calls some other object, as a user's iterator might. */
  meddle(): void;
}

/** An object beside its plain model. */
interface Actor {
  /** Changes both. */
  step(): void;
  /** Compares them. */
  verify(): void;
  /** Uses the shared buffers without a change. */
  look(): void;
  dispose(): void;
}

/** Distinct numbers of keys. */
function someIds({ random }: World): number[] {
  const first = random.below(KEYS);
  return times(random.size(0, 1100), (index) => (first + index) % KEYS);
}

/** One buffer for all keys that are bytes, as a reader of a stream has. */
function reusingBytes(): <T>(key: T) => T {
  const bytes = new Uint8Array(8);
  return (key) => (key instanceof Uint8Array ? (bytes.set(key), bytes as typeof key) : key);
}

/** The values as an array, as a proxy, or as an object with getters. The last two call other objects. */
function listOf<T>(world: World, values: T[]): ArrayLike<T> {
  const form = world.random.below(3);
  if (form === 0) return values;
  const reuse = form === 1 ? (value: T) => value : reusingBytes();
  return new Proxy(form === 1 ? values : { length: values.length }, {
    get(_, name) {
      world.meddle();
      return name === Symbol.iterator && form === 2
        ? undefined
        : reuse(Reflect.get(values, name) as T);
    },
  });
}

/** The values as a list, as a Set, or from a generator that calls other objects. */
function iterableOf<T>(world: World, values: T[]): Iterable<T> {
  const list = listOf(world, values);
  if (Array.isArray(list)) return world.random.chance(0.3) ? new Set(values) : (list as T[]);
  const reuse = reusingBytes();
  return (function* () {
    for (const value of values) {
      world.meddle();
      yield reuse(value);
    }
  })();
}

/** At a rate of 1e-9 there are no false positives in a test of this size, so a filter must equal a Set. */
const EXACT = { items: 2 * KEYS, falsePositiveRate: 1e-9 };

function filterActor(
  world: World,
  filter:
    | BloomFilter
    | CountingBloomFilter
    | RotatingBloomFilter
    | ScalableBloomFilter
    | CuckooFilter,
): Actor {
  const model = new Set<number>();
  const isExact = !(filter instanceof CuckooFilter || filter instanceof ScalableBloomFilter);
  const keys = (ids: number[]) => iterableOf(world, ids.map(keyOf));
  return {
    step() {
      const ids = someIds(world);
      if ("removeMany" in filter && world.random.chance(0.3)) {
        filter.removeMany(keys(ids.filter((id) => model.delete(id))));
      } else if (world.random.chance(0.1)) {
        filter.clear();
        model.clear();
      } else if (isExact && world.random.chance(0.5) && !("removeMany" in filter)) {
        const unseen = ids.map((id) => Number(!model.has(id)));
        expect([...filter.addUnseenMany(keys(ids))]).toEqual(unseen);
        for (const id of ids) model.add(id);
      } else filter.addMany(keys(ids.filter((id) => !model.has(id) && model.add(id))));
    },
    verify() {
      const ids = isExact ? span(0, KEYS - 1) : [...model];
      expect([...filter.hasMany(keys(ids))]).toEqual(ids.map((id) => Number(model.has(id))));
    },
    look: () => filter.has("look"),
    dispose: () => filter.dispose(),
  };
}

function fixedActor(world: World): Actor {
  const keys = [0, ...someIds(world)].map(keyOf);
  const filter = new FixedFilter(iterableOf(world, keys), { backend: world.backend });
  const verify = () => {
    expect(filter.hasMany(iterableOf(world, [...new Set(keys)]))).not.toContain(0);
    expect(filter.items).toBe(new Set(keys).size);
  };
  return { step: verify, verify, look: () => filter.has(1), dispose: () => filter.dispose() };
}

function treeActor(world: World): Actor {
  const options = { leaves: 64, backend: world.backend };
  const tree = new MerkleTree(options);
  const trees = new MerklePopulation({ ...options, nodes: 2 });
  const model = new Map<number, number>();
  return {
    step() {
      const ids = someIds(world);
      const keys = ids.map(keyOf);
      const before = ids.map((id) => model.get(id));
      const after = ids.map(() => (world.random.chance(0.2) ? undefined : world.random.word()));
      ids.forEach((id, at) =>
        after[at] === undefined ? model.delete(id) : model.set(id, after[at]),
      );
      const list = <T>(values: T[]) => listOf(world, values);
      if (world.random.chance(0.7)) tree.setAll(list(keys), list(before), list(after));
      else tree.build(list([...model.keys()].map(keyOf)), list([...model.values()]));
      const nodes = list(ids.map(() => 1));
      trees.update({
        nodes,
        keys: list(keys),
        oldVersions: list(before),
        newVersions: list(after),
      });
    },
    verify() {
      const fresh = new MerkleTree(options);
      fresh.build([...model.keys()].map(keyOf), [...model.values()]);
      expect([tree.root(), trees.root(1)]).toEqual([fresh.root(), fresh.root()]);
      const { masks } = trees.diff(listOf(world, [1, 0]), listOf(world, [1, 1]));
      expect([masks[0], masks[1] !== 0n]).toEqual([0n, model.size > 0]);
      fresh.dispose();
    },
    look: () => [tree.leafOf("look"), trees.diff([0], [0]), xxh64("look", world.backend)],
    dispose: () => [tree.dispose(), trees.dispose()],
  };
}

function setActor(world: World): Actor {
  const { backend } = world;
  const seen = new SeenSet({ backend });
  const table = new Iblt({ cells: 8 * KEYS, hashes: 6, backend });
  const model = new Set<number>();
  return {
    step() {
      const ids = someIds(world);
      const unseen = ids.filter((id) => !model.has(id));
      const answers = seen.addUnseenMany(Uint32Array.from(ids), Uint32Array.from(ids));
      expect(ids.filter((_, at) => answers[at] === 1)).toEqual(unseen);
      table.insert(iterableOf(world, unseen.map(BigInt)));
      for (const id of ids) model.add(id);
    },
    verify() {
      expect([new Set(Array.from(table.decode().extra, Number)), seen.size]).toEqual([
        model,
        model.size,
      ]);
    },
    look: () => seen.hasMany(Uint32Array.of(1), Uint32Array.of(1)),
    dispose: () => [seen.dispose(), table.dispose()],
  };
}

/** Keeps a part of a round after its sampler is gone, and writes to it. */
function samplerActor({ random, backend }: World): Actor {
  const nodes = random.size(4, 5000);
  const sampler = new PeerSampler({ nodes, backend });
  const kept = sampler.round(0, { k: 3 }).subarray(0, 9);
  const copy = [0, 1, 2].flatMap((node) => [...sampler.peers(node, 0, 3)]);
  sampler.roundRobin(1, 0);
  sampler.dispose();
  return {
    step: () => [kept.reverse(), copy.reverse()],
    verify: () => expect([...kept]).toEqual(copy),
    look: () => undefined,
    dispose: () => undefined,
  };
}

const ACTORS: readonly ((world: World) => Actor)[] = [
  ...(["split-block", "classic"] as const).map(
    (kind) => (world: World) =>
      filterActor(world, new BloomFilter({ ...EXACT, kind, backend: world.backend })),
  ),
  (world) => filterActor(world, new CountingBloomFilter({ ...EXACT, backend: world.backend })),
  (world) => filterActor(world, new RotatingBloomFilter({ ...EXACT, backend: world.backend })),
  (world) => filterActor(world, new ScalableBloomFilter({ items: 100, backend: world.backend })),
  (world) => filterActor(world, new CuckooFilter({ items: 2 * KEYS, backend: world.backend })),
  fixedActor,
  treeActor,
  setActor,
  samplerActor,
];

describe.each(["wasm", "ts"] as const)("objects that share the memory of %s", (backend) => {
  it.each(times(isFull ? 50 : 1, (index) => testSeed + index))(
    "equal their plain models, seed %i",
    (seed) => {
      const random = new Random(`${seed} ${backend}`);
      const actors: Actor[] = [];
      const meddle = () => actors.length > 0 && random.chance(0.05) && random.oneOf(actors).look();
      const world = { random, backend, meddle };
      for (const make of ACTORS) actors.push(make(world));
      for (let call = 0; call < 100; call++) {
        const at = random.below(actors.length);
        if (random.chance(0.8)) actors[at]!.step();
        else {
          const [old] = actors.splice(at, 1);
          old!.verify();
          old!.dispose();
          actors.splice(at, 0, ACTORS[at]!(world));
        }
      }
      for (const actor of actors) actor.verify();
      for (const actor of actors) actor.dispose();
    },
  );

  it("keeps all keys from an iterator that asks another filter", () => {
    const ids = times(1000, (id) => `m${id}`);
    const [old, fresh] = times(2, () => new BloomFilter({ items: 10_000, backend }));
    fresh!.addMany(ids.values().filter((id) => !old!.has(id)));
    expect(fresh!.hasMany(ids)).toEqual(new Uint8Array(1000).fill(1));
  });

  it("lets an iterator see the keys that it has just given", () => {
    const filter = new CuckooFilter({ items: 100, backend });
    filter.addMany(["a", "b", "a"].values().filter((key) => !filter.has(key)));
    expect(filter.items).toBe(2);
  });
});
