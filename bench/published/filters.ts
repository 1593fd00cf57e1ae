/** Rates of false positives: the Bloom family, filters for fixed sets, stable filters (Deng 2006). */
import { BloomFilter } from "../../src/library/filters/bloom-filter.js";
import { cuckooCapacity, CuckooFilter } from "../../src/library/filters/cuckoo-filter.js";
import { FixedFilter } from "../../src/library/filters/fixed-filter.js";
import { RotatingBloomFilter } from "../../src/library/filters/rotating-bloom-filter.js";
import { StableBloomFilter } from "../../src/library/filters/stable-bloom-filter.js";
import { falsePositiveRate, shapeOf, type BloomKind } from "../../src/library/filters/sizing.js";
import { chosen, oneOf } from "./settings.js";
import {
  exactly,
  meanOf,
  shareOf,
  type Effort,
  type Estimate,
  type Outcome,
  type Parameters,
  type PublishedSource,
} from "./source.js";
import { sum } from "../../src/shared/statistics/sum.js";

const KEYS = 100_000;
const CHUNK = 100_000;
/** The number of false positives to wait for, and the maximum number of keys to query. */
const EFFORTS: Readonly<Record<Effort, { readonly wanted: number; readonly asked: number }>> = {
  quick: { wanted: 300, asked: 400_000 },
  normal: { wanted: 2000, asked: 4_000_000 },
  full: { wanted: 20_000, asked: 100_000_000 },
};

/** The distinct keys from `from` to `from + count - 1`. */
function keysFrom(from: number, count: number): Uint32Array {
  const keys = new Uint32Array(count);
  for (let index = 0; index < count; index++) keys[index] = from + index;
  return keys;
}

/** Queries keys that were never added, until enough false positives are found. */
function falsePositives(hasMany: (keys: Uint32Array) => Uint8Array, effort: Effort): Estimate {
  const { wanted, asked } = EFFORTS[effort];
  let found = 0;
  let count = 0;
  while (found < wanted && count < asked) {
    const answers = hasMany(keysFrom(2 ** 31 + count, CHUNK));
    found += sum(answers);
    count += CHUNK;
  }
  return shareOf(found, count);
}

function bloom(parameters: Parameters, kind: BloomKind, effort: Effort): Outcome {
  const keys = Number(parameters.keys ?? KEYS);
  const blocks = parameters.blocks;
  const bits = blocks === undefined ? keys * Number(parameters.bits_per_key) : Number(blocks) * 256;
  if (blocks !== undefined && parameters.bits_per_key !== undefined) {
    oneOf(parameters, "bits_per_key", [Math.round(bits / keys)]);
  }
  const filter = new BloomFilter({
    items: keys,
    kind,
    bits: Math.round(bits),
    ...(kind === "blocked" ? { blockBits: Number(parameters.block_bits) as 64 | 256 | 512 } : {}),
    ...(parameters.k === undefined ? {} : { probes: Number(parameters.k) }),
  });
  filter.addMany(keysFrom(0, keys));
  const fpr = falsePositives((list) => filter.hasMany(list), effort);
  const shape = shapeOf(kind, filter.shape.blockBits, bits, keys);
  const formula = falsePositiveRate({ ...shape, probes: filter.shape.probes }, keys);
  filter.dispose();
  if (kind !== "blocked") return { measures: { fpr, fpr_by_formula: exactly(formula) } };
  // The published figures of blocked filters come from an approximation, which is up to 19 % too low. So the
  // approximation is compared with them, and the measured rate with the exact one.
  const approximate = exactly(meanShareRate(parameters));
  return {
    measures: { fpr: approximate },
    formulas: [{ name: "fpr", expected: formula, estimate: fpr }],
  };
}

/** Poisson keys per block, share of set bits at its mean. */
function meanShareRate({ block_bits: block, bits_per_key: bitsPerKey, k }: Parameters): number {
  const bits = Number(block);
  const probes = Number(k);
  const mean = bits / Number(bitsPerKey);
  let term = Math.exp(-mean);
  let rate = 0;
  for (let keys = 1; keys < 4 * mean + 60; keys++) {
    term *= mean / keys;
    rate += term * (1 - (1 - 1 / bits) ** (probes * keys)) ** probes;
  }
  return rate;
}

function fixed(
  kind: "xor" | "binary-fuse",
  { fingerprint_bits: fingerprintBits = 8 }: Parameters,
  effort: Effort,
): Outcome {
  if (fingerprintBits !== 8) {
    return {
      skipped: `${kind} filters have fingerprints of 8 bits here, not ${String(fingerprintBits)}`,
    };
  }
  const items = 1_000_000;
  const filter = new FixedFilter(keysFrom(0, items), { kind });
  const bits = exactly((filter.bytes * 8) / items);
  const measures = { bits_per_key: bits, bits_per_key_reported: bits };
  return { measures: { ...measures, fpr: falsePositives((list) => filter.hasMany(list), effort) } };
}

function cuckoo({ fingerprint_bits: bits, load }: Parameters, effort: Effort): Outcome {
  const places = 2 ** 17;
  const items = Math.floor(places * Number(load));
  // The published load is above the one that the filter is sized for.
  const filter = new CuckooFilter({
    items: cuckooCapacity(places),
    fingerprintBits: Number(bits) as 8 | 16,
  });
  for (let key = 0; key < items; key++) {
    if (!filter.add(key)) throw new Error(`the cuckoo filter was full at a load of ${filter.load}`);
  }
  const hasMany = (keys: Uint32Array): Uint8Array =>
    keys.map((key) => Number(filter.has(key))) as never;
  return {
    measures: {
      fpr: falsePositives(hasMany, effort),
      bits_per_key: exactly((filter.bytes * 8) / items),
    },
  };
}

/** Both generations full: the second one is filled to the last key but one. */
function twoBuffers(_: Parameters, effort: Effort): Outcome {
  const items = 50_000;
  const filter = new RotatingBloomFilter({ items, falsePositiveRate: 0.01 });
  filter.addMany(keysFrom(0, 2 * items - 1));
  const fpr = falsePositives((list) => filter.hasMany(list), effort);
  const remembered = filter.hasMany(keysFrom(items - 1, items)).every((answer) => answer === 1);
  if (!remembered) throw new Error("a key among the last n was forgotten");
  const expected = filter.expectedFalsePositiveRate();
  filter.dispose();
  return { formulas: [{ name: "fpr_max", expected, estimate: fpr }] };
}

const FILTERS: Readonly<Record<string, (given: Parameters, effort: Effort) => Outcome>> = {
  classic: (given, effort) => bloom(given, "classic", effort),
  "blocked, k independent bits in one block": (given, effort) => bloom(given, "blocked", effort),
  "split block": (given, effort) => bloom(given, "split-block", effort),
  "split block (8 lanes x 32 bit, one bit each)": (given, effort) =>
    bloom(given, "split-block", effort),
  xor: (given, effort) => fixed("xor", given, effort),
  "binary fuse (3-wise)": (given, effort) => fixed("binary-fuse", given, effort),
  cuckoo,
  "two-buffer ageing (A2): query both, swap when the active one holds n keys, each with fpr f":
    twoBuffers,
};

export const filterFigures: PublishedSource = {
  id: "bloom-family",
  measure: (given, effort) => Promise.resolve(chosen(given, "filter", FILTERS)(given, effort)),
};

const STABLE_RUNS: Readonly<Record<Effort, number>> = { quick: 1, normal: 4, full: 20 };

export const stableFigures: PublishedSource = {
  id: "deng-2006-stable-bloom",
  measure({ cells, K, max, P, inserts }, effort) {
    const zeros: number[] = [];
    const rates: number[] = [];
    for (let seed = 1; seed <= STABLE_RUNS[effort]; seed++) {
      const filter = new StableBloomFilter({
        cells: Number(cells),
        probes: Number(K),
        most: Number(max),
        fade: Number(P),
        seed,
      });
      filter.addMany(keysFrom(seed * 1_000_000, Number(inserts)));
      zeros.push(filter.zeroShare());
      // Query with new keys of the stream itself. Each also fades cells, as the formula assumes.
      const unseen = filter.addUnseenMany(keysFrom(2 ** 31, 100_000));
      rates.push(1 - sum(unseen) / unseen.length);
      filter.dispose();
    }
    return Promise.resolve({ measures: { zero_fraction: meanOf(zeros), fpr: meanOf(rates) } });
  },
};
