/** The accessors and the integer operations of portable code in TypeScript, against DataView and BigInt. */
import { expect, expectTypeOf, it, vi } from "vitest";
import { Random, grid, span } from "../../test/random.js";
import * as memory from "./memory.js";

/** 64 bytes of 0x11, bound to the accessors. */
function bound(): Uint8Array {
  const bytes = new Uint8Array(64).fill(0x11);
  memory.bindMemory(bytes.buffer);
  return bytes;
}

it.each([
  ["Uint8", 1, 0xfe, memory.setU8, memory.getU8],
  ["Uint16", 2, 0xfedc, memory.setU16, memory.getU16],
  ["Int16", 2, -300, memory.setU16, memory.getI16],
  ["Uint32", 4, 0xfedcba98, memory.setU32, memory.getU32],
  ["Float32", 4, -1.5, memory.setF32, memory.getF32],
  ["Float64", 8, 0.1, memory.setF64, memory.getF64],
] as const)("writes and reads one element of %s", (type, size, value, set, get) => {
  const bytes = bound();
  const expected = bytes.slice();
  new DataView(expected.buffer)[`set${type}`](16 + 3 * size, value, true);
  set(16, 3, value);
  expect(bytes).toEqual(expected);
  expect(get(16, 3)).toBe(value);
});

it("reaches single bytes above 2 GiB, and never by indexing the byte array", () => {
  const { buffer } = new WebAssembly.Memory({ initial: 2 ** 15 + 1 });
  memory.bindMemory(buffer);
  const store = vi.spyOn(memory.bytesView, "setUint8");
  const load = vi.spyOn(memory.bytesView, "getUint8");
  memory.setU8(2 ** 31 - 1, 4, 0x1fe);
  expect([memory.getU8(2 ** 31, 3), new Uint8Array(buffer)[2 ** 31 + 3]]).toEqual([0xfe, 0xfe]);
  expect([store.mock.calls.length, load.mock.calls.length]).toEqual([1, 1]);
  // So the type check refuses `u8[at]` in every kernel.
  expectTypeOf<number>().not.toExtend<keyof typeof memory.u8>();
});

it("wraps a byte's address as WASM does, so that reading at a null index does not throw", () => {
  bound()[15] = 7;
  expect(memory.getU8(16, 0xffffffff)).toBe(7);
});

it("adds to a double", () => {
  bound();
  memory.setF64(16, 1, 2.5);
  memory.addF64(16, 1, 4);
  expect(memory.getF64(16, 1)).toBe(6.5);
});

it("sets, clears and reads single bits", () => {
  const bytes = bound();
  memory.setBit(16, 39);
  memory.clearBit(16, 44);
  expect([...bytes.subarray(19, 23)]).toEqual([0x11, 0x91, 0x01, 0x11]);
  expect([38, 39, 40, 44].map((bit) => memory.getBit(16, bit))).toEqual([0, 1, 1, 0]);
});

it("copies and clears bytes", () => {
  const bytes = bound();
  bytes.set([1, 2, 3, 4, 5, 6, 7, 8]);
  memory.copy(2, 1, 3);
  memory.clear(5, 2);
  expect([...bytes.subarray(0, 8)]).toEqual([1, 2, 2, 3, 4, 0, 0, 8]);
});

it("raises words, and reports a change", () => {
  const words = new Uint32Array(bound().buffer);
  words.set([1, 5, 2, 2 ** 31, 1, 9, 5, 3, 4, 9]);
  expect([memory.raiseU32(4, 24, 3), memory.raiseU32(4, 24, 3)]).toEqual([1, 0]);
  expect([...words.subarray(0, 5)]).toEqual([1, 5, 3, 2 ** 31, 1]);
});

it("computes with unsigned words exactly", () => {
  const edges = [1, 2, 0xffff, 0x10000, 2 ** 21, 2 ** 21 + 1, 2 ** 22 - 1, 2 ** 31, 2 ** 32 - 1];
  const words = [...edges, ...new Random(1).words(20)];
  // The low word of these products has all bits set, so a double rounds them up to the next high word.
  const inverse = (odd: number): number =>
    span(1, 5).reduce((x) => Math.imul(x, 2 - Math.imul(odd, x)), 1);
  const odds = words.filter((word) => word % 2 === 1);
  const pairs = [...grid(words, words), ...odds.map((b) => [-inverse(b) >>> 0, b] as const)];
  const { mul32, mulHigh, div32 } = memory;
  expect(
    pairs.map(([a, b]) => [mul32(a, b), mulHigh(a, b), mulHigh(a | 0, b), div32(a, b)]),
  ).toEqual(
    pairs.map(([a, b]) => {
      const product = BigInt(a) * BigInt(b);
      return [product % 2n ** 32n, product >> 32n, product >> 32n, Math.floor(a / b)].map(Number);
    }),
  );
  const { popcount, lowestBit, leadingZeros, toU32 } = memory;
  expect(words.map((w) => [popcount(w), lowestBit(w), leadingZeros(w), toU32(w + 0.9)])).toEqual(
    words.map((word) => {
      const bits = word.toString(2).padStart(32, "0");
      return [bits.replaceAll("0", "").length, 31 - bits.lastIndexOf("1"), bits.indexOf("1"), word];
    }),
  );
  expect(memory.mulSigned(-300, 7)).toBe(-2100);
});
