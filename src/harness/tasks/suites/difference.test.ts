/**
 * Tests that results are compared by structure, and that a difference names the call, the place and
 * both values.
 */
import { expect, it } from "vitest";
import { published, revealed } from "../../../shared/terminal-only.js";
import { findDifference, KeptResults } from "./difference.js";
import { shapeOf } from "./shape.js";
import { usualDifference } from "./usual-differences.js";
import { unmarked } from "../../../../test/marks.js";

async function noteOf(a: readonly unknown[], b: readonly unknown[]): Promise<string | undefined> {
  const base = new KeptResults("a");
  const head = new KeptResults("b");
  for (const value of a) base.add(value);
  for (const value of b) head.add(value);
  return (await findDifference(base, head))?.note;
}

const cyclic = (value: number): object => {
  const node: Record<string, unknown> = { value };
  return Object.assign(node, { self: node });
};
const mapOf = (entries: object): Map<string, unknown> => new Map(Object.entries(entries));
const otherNaN = new Float64Array(BigUint64Array.of(0x7ff8000000000001n).buffer);

it.each<[unknown, unknown]>([
  [NaN, NaN],
  [0, -0],
  [2n, 2],
  [[NaN], otherNaN],
  [[1, 2], Int32Array.of(1, 2)],
  [Buffer.from([1]), Uint8Array.of(9, 1).subarray(1)],
  [mapOf({ a: 1, b: 2 }), mapOf({ b: 2, a: 1 })],
  [new Set([[1], [2]]), new Set([[2], [1]])],
  [
    { a: 1, b: 2, c: undefined },
    { b: 2, a: 1 },
  ],
  [cyclic(1), cyclic(1)],
])("%o equals %o", async (a, b) => {
  expect(await noteOf([a], [b])).toBeUndefined();
});

it.each<[unknown, unknown, string]>([
  [NaN, null, ": a gives NaN, b gives null"],
  [[Infinity], [-Infinity], " at result[0]: a gives Infinity, b gives -Infinity"],
  ["1", 1, ': a gives "1", b gives 1'],
  [mapOf({ k: [1] }), mapOf({ k: [1, 2] }), ' at result.get("k")[1]: a gives nothing, b gives 2'],
  [new Set([1, 3]), new Set([1, 2]), " at result.has(2): a gives false, b gives true"],
  [new Map(), {}, ": a gives Map {}, b gives {}"],
  [
    Int8Array.of(-1),
    Uint8Array.of(255),
    " at result[0]: a gives -1, b gives 255. The 8 bits are equal, but one side treats them as signed",
  ],
  [2n ** 63n, 2n ** 63n + 1n, ": a gives 9223372036854775808n, b gives 9223372036854775809n"],
  [cyclic(1), cyclic(2), " at result.value: a gives 1, b gives 2"],
  [`${"x".repeat(99)}a`, `${"x".repeat(99)}b`, ': a gives …xxxxxxxxa", b gives …xxxxxxxxb"'],
  [
    new Date(0),
    new Date(1),
    ': a gives "1970-01-01T00:00:00.000Z", b gives "1970-01-01T00:00:00.001Z"',
  ],
])("%o differs from %o", async (a, b, text) => {
  expect(unmarked(await noteOf([a], [b]))).toBe(`results differ${text}`);
});

it("counts the distinct inputs of repeating calls that both sides made", async () => {
  expect(unmarked(await noteOf([1, 2, 3, 1, 2, 3, 1], [1, 5, 6, 1, 5, 6]))).toBe(
    "results differ for 2 of 3 inputs, first in call 2: a gives 2, b gives 5",
  );
  expect(await noteOf([1, 2, 3], [1, 2])).toBeUndefined();
});

class Hidden {
  readonly #value = 1;
  get value(): number {
    return this.#value;
  }
}

it.each([() => 1, new WeakMap(), new Hidden(), { inner: Promise.resolve() }])(
  "%o cannot be compared",
  (value) => expect(() => new KeptResults("a").add(value)).toThrow("cannot be compared"),
);

const f32 = Math.fround;

it.each<[unknown, unknown, string | null]>([
  [0x811c9dc5, 0x811c9dc5 | 0, "The 32 bits are equal"],
  [{ hash: -5, count: 3 }, { hash: -5 >>> 0, count: 3 }, "The 32 bits are equal"],
  [2n ** 64n - 1n, -1n, "The 64 bits are equal"],
  [2 ** 40 + 7, 7, "The low 32 bits are equal"],
  [[0x01020304, 0x0a0b0cff], [0x04030201, 0xff0c0b0a | 0], "The byte order"],
  [0x1234, 0x3412, "The byte order"],
  [Uint8Array.of(1, 2, 3, 4, 5, 6, 7, 8), [4, 3, 2, 1, 8, 7, 6, 5], "The byte order"],
  [[0.1, 0.5], [f32(0.1), 0.5], "One side computes with f32"],
  [0.1 + 0.7, f32(f32(0.1) + f32(0.7)), "One side computes with f32"],
  [0.1 + 0.2, 0.3, "Only the last digits"],
  [[3.5, 2], [3, 2], "One side drops the fraction"],
  // No name fits these, or none fits all numbers.
  [1_000_000, 1_000_001, null],
  [0.5, 0.75, null],
  [[-1, 5], [2 ** 32 - 1, 6], null],
  [[-1, "a"], [2 ** 32 - 1, "b"], null],
  [[-1], [2 ** 32 - 1, 6], null],
  [NaN, 0, null],
])("%o and %o differ in a usual way: %s", (a, b, start) => {
  const found = usualDifference(shapeOf(a), shapeOf(b));
  expect(found?.slice(0, start?.length) ?? null).toBe(start);
});

it("gives a log no text of results or inputs, and a record no value", async () => {
  const [base, head] = ["a", "b"].map((name) => new KeptResults(name, () => "k3y"));
  base!.add({ k3y: ["none"] });
  head!.add({ k3y: ["k3y".repeat(100)] });
  const { note } = (await findDifference(base!, head!))!;
  expect(revealed(note)).toMatch(/input <text>, at result<text>: a gives <text>, b gives <text>/);
  expect(published(note)).toBe("results differ: see the run's log");
});
