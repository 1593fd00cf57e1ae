/** The classes of the library with sample calls, for rules that hold for all of them. */
import { BloomFilter } from "../../src/library/filters/bloom-filter.js";
import { BloomPopulation } from "../../src/library/filters/bloom-population.js";
import { CountingBloomFilter } from "../../src/library/filters/counting-bloom-filter.js";
import { CuckooFilter } from "../../src/library/filters/cuckoo-filter.js";
import { FixedFilter } from "../../src/library/filters/fixed-filter.js";
import { RotatingBloomFilter } from "../../src/library/filters/rotating-bloom-filter.js";
import { ScalableBloomFilter } from "../../src/library/filters/scalable-bloom-filter.js";
import { SeenSet } from "../../src/library/filters/seen-set.js";
import { StableBloomFilter } from "../../src/library/filters/stable-bloom-filter.js";
import { MerklePopulation } from "../../src/library/merkle/merkle-population.js";
import { MerkleTree } from "../../src/library/merkle/merkle-tree.js";
import { PeerSampler } from "../../src/library/peers/peer-sampler.js";
import { Iblt } from "../../src/library/reconcile/iblt.js";
import { PinSketch } from "../../src/library/reconcile/pinsketch.js";
import { StrataEstimator } from "../../src/library/reconcile/strata.js";
import { PeerSamplingService } from "../../src/library/views/service.js";

export type Calls = Record<string, (...values: unknown[]) => unknown>;
const ONE = Uint32Array.of(1);
const OF_FILTERS = { add: [1], has: [1], addUnseen: [1], addMany: [[]], hasMany: [[]], clear: [] };
const STORED = { ...OF_FILTERS, addUnseenMany: [[]], serialise: [] };
const REMOVING = { ...STORED, remove: [1], removeMany: [[]] };
const PAIRS = { addUnseenMany: [ONE, ONE], hasMany: [ONE, ONE] };
/** Stands for a second object of the class. */
export const OTHER = Symbol("other");

/** Each class with further options, and the arguments of its methods. */
export const CLASSES: [string, (more: object) => { dispose(): void }, Record<string, unknown[]>][] =
  [
    [
      "BloomFilter",
      (more) => new BloomFilter({ items: 9, ...more }),
      { ...STORED, union: [OTHER], body: [], estimateCardinality: [] },
    ],
    ["CountingBloomFilter", (more) => new CountingBloomFilter({ items: 9, ...more }), REMOVING],
    ["CuckooFilter", (more) => new CuckooFilter({ items: 9, ...more }), REMOVING],
    ["RotatingBloomFilter", (more) => new RotatingBloomFilter({ items: 9, ...more }), STORED],
    [
      "StableBloomFilter",
      (more) => new StableBloomFilter({ cells: 99, ...more }),
      { ...STORED, zeroShare: [] },
    ],
    ["ScalableBloomFilter", (more) => new ScalableBloomFilter(more), OF_FILTERS],
    [
      "FixedFilter",
      (more) => new FixedFilter([1], more),
      { has: [1], hasMany: [[]], serialise: [] },
    ],
    ["SeenSet", (more) => new SeenSet(more), PAIRS],
    [
      "BloomPopulation",
      (more) => new BloomPopulation({ nodes: 2, generations: 2, ...more }),
      { ...PAIRS, addMany: [ONE, ONE], turn: [], clear: [] },
    ],
    [
      "MerkleTree",
      (more) => new MerkleTree({ leaves: 2, ...more }),
      {
        build: [[], []],
        insert: [1, 1],
        setAll: [[], [], []],
        root: [],
        leafOf: [1],
        diff: [OTHER],
        startExchange: [],
        receive: [new MerkleTree({ leaves: 2, backend: "ts" }).startExchange()],
        serialise: [],
      },
    ],
    [
      "MerklePopulation",
      (more) => new MerklePopulation({ nodes: 2, ...more }),
      {
        update: [{ nodes: [], keys: [], oldVersions: [], newVersions: [] }],
        diff: [[], []],
        root: [0],
      },
    ],
    [
      "Iblt",
      (more) => new Iblt({ cells: 8, ...more }),
      {
        insert: [[]],
        delete: [[]],
        subtract: [OTHER],
        decode: [],
        decodeDifference: [OTHER],
        clear: [],
        serialise: [],
      },
    ],
    [
      "PinSketch",
      (more) => new PinSketch({ capacity: 2, ...more }),
      { add: [[]], merge: [OTHER], decode: [], serialise: [] },
    ],
    ["StrataEstimator", (more) => new StrataEstimator(more), { insert: [[]], difference: [OTHER] }],
    [
      "PeerSampler",
      (more) => new PeerSampler({ nodes: 9, ...more }),
      { peer: [0, 0], peers: [0, 0, 2], round: [0], roundRobin: [0, 0], roundRobinRound: [0] },
    ],
    [
      "PeerSamplingService",
      (more) => new PeerSamplingService({ protocol: "cyclon", nodes: 9, ...more }),
      {
        run: [1],
        kill: [[0]],
        isAlive: [0],
        neighbours: [0],
        view: [0],
        passiveView: [0],
        measures: [],
        digest: [],
        links: [],
        rows: [],
      },
    ],
  ];
