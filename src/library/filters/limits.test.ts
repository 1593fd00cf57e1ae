/** The limits of all filters and of their stored form, with their complete error messages. */
import { expect, it } from "vitest";
import { span } from "../../../test/random.js";
import { refusals } from "../../../test/models/transcript.js";
import { BloomFilter } from "./bloom-filter.js";
import { BloomPopulation } from "./bloom-population.js";
import { CountingBloomFilter } from "./counting-bloom-filter.js";
import { CuckooFilter } from "./cuckoo-filter.js";
import { FixedFilter } from "./fixed-filter.js";
import { workspace } from "../../kernels/backend/workspace.js";
import { xxh64Of } from "../hash-of.js";
import { pack, unpack, type PackedFilter, type PackedKind } from "./packed.js";
import { RotatingBloomFilter } from "./rotating-bloom-filter.js";
import { ScalableBloomFilter } from "./scalable-bloom-filter.js";
import { SeenSet } from "./seen-set.js";
import { StableBloomFilter } from "./stable-bloom-filter.js";

it.each<[string, new (options: never) => unknown, object, object]>([
  [
    "BloomFilter",
    BloomFilter,
    { items: 1 },
    { items: 0, falsePositiveRate: 0, bits: 63, probes: 0 },
  ],
  ["CountingBloomFilter", CountingBloomFilter, { items: 1 }, { items: 0, falsePositiveRate: 0 }],
  ["RotatingBloomFilter", RotatingBloomFilter, { items: 1 }, { items: 0, falsePositiveRate: 0 }],
  ["ScalableBloomFilter", ScalableBloomFilter, {}, { items: 0, falsePositiveRate: 0 }],
  ["CuckooFilter", CuckooFilter, { items: 1 }, { items: 0, fingerprintBits: 9 }],
  [
    "StableBloomFilter",
    StableBloomFilter,
    { cells: 20 },
    { cells: 7, probes: 0, most: 0, fade: 21, seed: -1 },
  ],
  [
    "BloomPopulation",
    BloomPopulation,
    { nodes: 1 },
    { nodes: 0, itemsPerNode: 0, falsePositiveRate: 0, bitsPerNode: 255, generations: 3 },
  ],
])("options of %s", (_, Kind, valid, wrong) => {
  const actions = Object.entries(wrong).map(
    ([name, value]) =>
      () =>
        new Kind({ ...valid, [name]: value } as never),
  );
  expect(refusals(...actions)).toMatchSnapshot();
});

it("options that do not fit together", () => {
  const blocked = (blockBits: number) =>
    new BloomFilter({ items: 9, kind: "blocked", blockBits: blockBits as 64 });
  const text = refusals(
    () => new BloomFilter({ items: 9, probes: 7 }),
    () => blocked(128),
    () => blocked(64).union(blocked(256)),
    () => new BloomFilter({ items: 2 ** 30, kind: "classic" }),
    () => new BloomPopulation({ nodes: 1, bitsPerNode: 257 }),
    () => new FixedFilter([1], { kind: "fuse" as "xor" }),
  );
  expect(text).toMatchSnapshot();
});

it("keys and pairs", () => {
  const filter = new BloomFilter({ items: 9 });
  const population = new BloomPopulation({ nodes: 3 });
  const one = Uint32Array.of(3);
  const two = Uint32Array.of(2, 3);
  const text = refusals(
    ...[-1, 0.5, 2 ** 53, -1n, 2n ** 64n, null].map((key) => () => filter.add(key as number)),
    () => population.addMany(one, one),
    () => population.hasMany(two, two),
    () => population.addUnseenMany(one, two),
    () => population.clear(3),
    () => population.turn(),
    () => new SeenSet().hasMany(two, one),
    () => new FixedFilter([]),
    () => new CuckooFilter({ items: 7 }).addMany(span(1, 99)),
  );
  expect(text).toMatchSnapshot();
});

it("a Bloom filter that is too large names the given options, and a kind that fits", () => {
  const sized = (items: number) => () => new BloomFilter({ items, falsePositiveRate: 1e-9 });
  expect(sized(42e6)).toThrow(/^42000000 items at a falsePositiveRate .* "classic" needs 216 MiB$/);
  expect(sized(42e7)).toThrow(/the limit is 512 MiB$/);
});

function packed(kind: PackedKind, numbers: PackedFilter["numbers"], bytes: number): Uint8Array {
  return pack({ kind, numbers, body: new Uint8Array(bytes) }, "wasm");
}

it("the stored form: header, body, checksum", () => {
  const bytes = pack(
    { kind: "xor", numbers: [1, 2, 3, 4], body: Uint8Array.of(0xaa, 0xbb) },
    "wasm",
  );
  const numbers = ["f03f", "0040", "0840", "1040"].map((top) => `000000000000${top}`).join("");
  expect(Buffer.from(bytes.subarray(0, 42)).toString("hex")).toBe(`4853465401080000${numbers}aabb`);
  expect(Buffer.from(bytes).readBigUInt64LE(42)).toBe(
    xxh64Of(bytes.subarray(0, 42), workspace("wasm")),
  );
  expect(unpack(packed("xor", [1, 2, 3, 4], 0), ["xor"], "wasm").numbers).toEqual([1, 2, 3, 4]);
});

it("stored filters whose checksum is right, but whose content is not", () => {
  const withByte = (at: number, value: number): Buffer => {
    const bytes = Buffer.from(packed("classic", [64, 1, 64, 1], 8));
    bytes[at] = value;
    bytes.writeBigUInt64LE(xxh64Of(bytes.subarray(0, 48), workspace("wasm")), 48);
    return bytes;
  };
  const text = refusals(
    () => BloomFilter.load(new Uint8Array(47)),
    () => BloomFilter.load(withByte(0, 0)),
    () => BloomFilter.load(withByte(4, 2)),
    () => BloomFilter.load(withByte(5, 9)),
    () => BloomFilter.load(withByte(48, 0).fill(1, 48)),
    () => BloomFilter.load(packed("classic", [64, 1, 64, 1], 9)),
    () => CountingBloomFilter.load(packed("counting", [128, 1, 1, 0.5], 32)),
    () => CountingBloomFilter.load(packed("counting", [128, 1, 1, 0.5], 64)),
    () => CuckooFilter.load(packed("cuckoo", [1, 8, 0, 0], 5)),
    () => FixedFilter.load(packed("xor", [0, 0, 0, 0], 36)),
    () => FixedFilter.load(packed("xor", [1, 0, 0, 0], 35)),
    () => RotatingBloomFilter.load(packed("rotating", [5, 0.5, 0, 0], 32)),
    () => RotatingBloomFilter.load(packed("rotating", [5, 0.5, 6, 0], 64)),
    () => StableBloomFilter.load(packed("stable", [257, 1, 0, -1], 8)),
  );
  expect(text).toMatchSnapshot();
});

it("a stable filter counts its keys modulo 2^32", () => {
  const filter = StableBloomFilter.load(packed("stable", [257, 1, 0, 2 ** 32 - 1], 8));
  filter.addMany([1, 2, 3]);
  expect(unpack(filter.serialise(), ["stable"], "wasm").numbers[3]).toBe(2);
  filter.dispose();
});
