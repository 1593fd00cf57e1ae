/** Addresses of fields, the budget of memory, and the sizes of memories. */
import { expect, it } from "vitest";
import { Allocator } from "./allocator.js";
import { checkBudget, fieldBytes, layOut, type ElementType, type FieldSpec } from "./layout.js";
import { createGrowableMemory, createMemory } from "./memory.js";

const GIB_4 = 2 ** 32;
const field = (type: ElementType, count: number): FieldSpec => ({
  name: type,
  type,
  count,
  meaning: "",
});

it("a field has the bytes of its elements, and bits are padded to blocks of 1024", () => {
  const types = ["u8", "u16", "i16", "u32", "f64"] as const;
  expect(types.map((type) => fieldBytes(field(type, 3)))).toEqual([3, 6, 6, 12, 24]);
  expect([0, 1, 1024, 1025].map((bits) => fieldBytes(field("bits", bits)))).toEqual([
    0, 128, 128, 256,
  ]);
});

it("fields follow each other at multiples of 128", () => {
  const { fields, end } = layOut([field("u8", 129), field("u32", 0), field("f64", 16)], 1);
  expect(fields.flatMap(({ at, bytes }) => [at, bytes])).toEqual([128, 256, 384, 0, 384, 128]);
  expect([end, layOut([]).end]).toEqual([512, 65_536]);
});

it("the budget is 4 GiB, and a refusal names settings that fit", () => {
  const refusal = (...given: Parameters<typeof checkBudget>): string | undefined => {
    try {
      checkBudget(...given);
    } catch (error) {
      return (error as Error).message;
    }
    return undefined;
  };
  expect(refusal(GIB_4, 10)).toBeUndefined();
  expect([
    refusal(GIB_4 + 1, 5e8),
    refusal(1.5 * GIB_4, 1e9),
    refusal(100 * GIB_4, 10),
    refusal(2 * GIB_4, 10, () => []),
    refusal(2 * GIB_4, 10, () => ["--a", "--b"]),
  ]).toMatchSnapshot();
});

it("a memory has whole pages, and at least two", () => {
  const pages = [0, 2 * 65_536, 2 * 65_536 + 1].map(
    (bytes) => createMemory(bytes).buffer.byteLength / 65_536,
  );
  expect([...pages, createGrowableMemory().buffer.byteLength / 65_536]).toEqual([2, 2, 3, 2]);
});

it("the allocator joins only ranges that touch, and fills a gap exactly", () => {
  const allocator = new Allocator(0);
  const starts = [0, 128, 129, 1, 1, 1].map((bytes) => allocator.allocate(bytes));
  expect([starts, allocator.liveBytes]).toEqual([[0, 128, 256, 512, 640, 768], 896]);
  for (const at of [640, 0, 256, 128]) allocator.release(at);
  expect([allocator.liveBytes, allocator.end]).toEqual([256, 896]);
  expect([513, 384, 128, 128, 128].map((bytes) => allocator.allocate(bytes))).toEqual([
    896, 0, 384, 640, 1536,
  ]);
});

it("suggests a number of nodes that fits, also when the limit lies just above a power of ten", () => {
  // At 42.5 bytes per node, 4 GiB hold 1.0106e8 nodes, and 0.99e8 with the margin.
  expect(() => checkBudget(42.5e9, 1e9)).toThrow("try --nodes 9e7");
});
