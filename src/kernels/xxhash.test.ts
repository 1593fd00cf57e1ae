/** XXH64 in WASM and in both forms of TypeScript, against the vectors of xxHash's own sanity test and xxhash-wasm. */
import { fc, test } from "@fast-check/vitest";
import { beforeEach, describe, expect, it } from "vitest";
import { workspace } from "../../test/engine/workspace.js";
import { isV8 } from "./is-v8.js";
import { bindMemory } from "./memory.js";
import * as bigint from "./xxhash-bigint.js";
import * as halves from "./xxhash-halves.js";

/** The functions of one form, and the memory in which they may use 4 KiB from `at` on. */
interface Form {
  readonly kernels: Omit<typeof bigint, "hashCells" | "addItemHash" | "removeItemHash">;
  readonly u8: Uint8Array;
  readonly at: number;
}

function inWasm(): Form {
  const space = workspace("wasm");
  const at = space.allocate(space, 4096);
  return { kernels: space.kernels, u8: space.u8, at };
}

const memory = new Uint8Array(4096);
const FORMS: Readonly<Record<string, Form>> = {
  WASM: inWasm(),
  BigInts: { kernels: bigint, u8: memory, at: 0 },
  halves: { kernels: halves, u8: memory, at: 0 },
};
beforeEach(() => bindMemory(memory.buffer));

const PRIME32 = 2_654_435_761n;
const PRIME64 = 11_400_714_785_074_694_797n;
const MASK = (1n << 64n) - 1n;

/** Input of the sanity test of xxHash (tests/sanity_test.c): the top bytes of a product chain. */
function sanityBytes(length: number): Uint8Array {
  let state = PRIME32;
  return Uint8Array.from({ length }, () => {
    const byte = Number(state >> 56n);
    state = (state * PRIME64) & MASK;
    return byte;
  });
}

/** [length, seed, hash]: facts of the sanity test. */
const VECTORS: readonly [number, bigint, bigint][] = [
  [0, 0n, 0xef46db3751d8e999n],
  [0, PRIME32, 0xac75fda2929b17efn],
  [1, 0n, 0xe934a84adb052768n],
  [1, PRIME32, 0x5014607643a9b4c3n],
  [4, 0n, 0x9136a0dca57457een],
  [14, 0n, 0x8282dcc4994e35c8n],
  [14, PRIME32, 0xc3bd6bf63deb6df0n],
  [222, 0n, 0xb641ae8cb691c174n],
  [222, PRIME32, 0x20cb8ab7ae10c14an],
];

function low(word: bigint): number {
  return Number(word & 0xffffffffn);
}

function high(word: bigint): number {
  return Number(word >> 32n);
}

function hash(space: Form, bytes: Uint8Array, seed: bigint, offset = 0): bigint {
  const at = space.at + offset;
  space.u8.set(bytes, at);
  const lowWord = space.kernels.xxh64(at, bytes.length, low(seed), high(seed)) >>> 0;
  return (BigInt(space.kernels.xxh64High() >>> 0) << 32n) | BigInt(lowWord);
}

/** The 64-bit word at byte `at`, little-endian. */
function wordAt(bytes: Uint8Array, at: number): bigint {
  return new DataView(bytes.buffer).getBigUint64(at, true);
}

describe.each(Object.entries(FORMS))("XXH64 with %s", (_, space) => {
  it.each(VECTORS)("gives the published hash of %i bytes, seed %i", (length, seed, expected) => {
    expect(hash(space, sanityBytes(length), seed).toString(16)).toBe(expected.toString(16));
  });

  test.prop([
    fc.uint8Array({ maxLength: 200 }),
    fc.bigInt({ min: 0n, max: MASK }),
    fc.integer({ min: 0, max: 7 }),
  ])("agrees with xxhash-wasm at any alignment", async (bytes, seed, offset) => {
    const { default: load } = await import("xxhash-wasm");
    const peer = await load();
    expect(hash(space, bytes, seed, offset)).toBe(peer.h64Raw(bytes, seed));
  });

  test.prop([fc.uint8Array({ minLength: 16, maxLength: 16 }), fc.bigInt({ min: 0n, max: MASK })])(
    "short forms equal the long form",
    (bytes, seed) => {
      const { kernels } = space;
      const first = wordAt(bytes, 0);
      const second = wordAt(bytes, 8);
      const of8 = kernels.xxh64Of8(low(first), high(first), low(seed), high(seed)) >>> 0;
      const of8High = kernels.xxh64High() >>> 0;
      const long8 = hash(space, bytes.slice(0, 8), seed);
      expect([of8, of8High]).toEqual([low(long8), high(long8)]);
      const of16 = kernels.xxh64Of16(low(first), high(first), low(second), high(second)) >>> 0;
      const of16High = kernels.xxh64High() >>> 0;
      const long16 = hash(space, bytes, 0n);
      expect([of16, of16High]).toEqual([low(long16), high(long16)]);
    },
  );

  test.prop([
    fc.uint8Array({ minLength: 32, maxLength: 2000 }),
    fc.bigInt({ min: 0n, max: MASK }),
    fc.array(fc.integer({ min: 0, max: 20 }), { maxLength: 5 }),
    fc.integer({ min: 0, max: 7 }),
  ])("gives the same hash by pieces", (bytes, seed, stripes, offset) => {
    const { kernels } = space;
    const stateAt = space.at;
    const at = stateAt + 32 + offset;
    space.u8.set(bytes, at);
    kernels.xxh64Start(stateAt, low(seed), high(seed));
    const whole = bytes.length - (bytes.length % 32);
    let done = 0;
    for (const count of [...stripes, 100]) {
      const piece = Math.min(count * 32, whole - done);
      kernels.xxh64Absorb(stateAt, at + done, piece);
      done += piece;
    }
    const rest = bytes.length - whole;
    const result = kernels.xxh64End(stateAt, at + whole, rest, bytes.length) >>> 0;
    const resultHigh = kernels.xxh64High() >>> 0;
    const expected = hash(space, bytes, seed);
    expect([result, resultHigh]).toEqual([low(expected), high(expected)]);
  });
});

/** Carries between the halves happen at these values. */
const edgeWord = fc.oneof(fc.constantFrom(0, 2 ** 31, 2 ** 32 - 1), fc.nat(2 ** 32 - 1));

describe.each([
  ["BigInts", bigint],
  ["halves", halves],
])("the hashes of a Merkle tree with %s", (_, form) => {
  const cells = new BigUint64Array(memory.buffer);
  const words = fc.array(edgeWord, { minLength: 64, maxLength: 64 });
  const inWasmOf = (count: number): bigint => hash(FORMS["WASM"]!, memory.slice(0, 8 * count), 0n);

  test.prop([words, fc.constantFrom(2, 4, 8, 16, 32)])("hash cells", (input, count) => {
    new Uint32Array(memory.buffer).set(input);
    form.hashCells(40, 0, count);
    expect(cells[40]).toBe(inWasmOf(count));
  });

  test.prop([words])("add an item to a leaf, and remove it", (input) => {
    new Uint32Array(memory.buffer).set(input);
    const before = cells[2]!;
    form.addItemHash(2, 0, 1);
    expect(cells[2]).toBe((before + inWasmOf(2)) & MASK);
    form.removeItemHash(2, 0, 1);
    expect(cells[2]).toBe(before);
  });
});

it.each([
  ["Node 20, which has no navigator", { process: { versions: { v8: "11.3" } } }, true],
  ["Bun", { process: { versions: { v8: "14.6", bun: "1.5.0" } } }, false],
  ["Chromium", { navigator: { userAgent: "HeadlessChrome/156.0 Safari/537.36" } }, true],
  ["Firefox", { process: {}, navigator: { userAgent: "Gecko/20100101 Firefox/153.0" } }, false],
  ["an unknown engine", {}, false],
])("tells whether %s is V8", (_, globals, expected) => {
  expect(isV8(globals)).toBe(expected);
});
