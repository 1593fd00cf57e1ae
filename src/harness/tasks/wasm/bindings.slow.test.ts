/** Calls ordinary functions of AssemblyScript through the compiler's real bindings. */
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it, vi } from "vitest";
import { KeptResults } from "../suites/difference.js";
import { prepareTask } from "../suites/task.js";
import { compileBuilds } from "./assemblyscript.js";
import type { WasmInputs } from "./declaration.js";
import { taskOf } from "./inputs.js";
import { findSide } from "./side.js";
import { inputsOfVariant } from "./changes.js";
import { onlyInFull } from "../../../../test/sample.js";

const folder = mkdtempSync(join(tmpdir(), "hearsay-bindings-"));
vi.stubEnv("XDG_CACHE_HOME", folder);
afterAll(() => rmSync(folder, { recursive: true }));

const source = join(folder, "f.as.ts");
writeFileSync(
  source,
  `class Point { x: f64; y: f32 }
  class Body { alive: bool; id: i64; name: string; at: Point; next: Point | null }
  export function typed(a: Uint8ClampedArray, b: Float64Array, c: Int64Array, kept: Float32Array): void { a[1] = 300; b[0] *= 2; c[0] = -1; }
  export function lists(a: i16[], b: StaticArray<f64>, kept: f32[], rows: u8[][]): i32 { a.push(-7); b[1] = 0.1; rows[1][0] = 9; return a.length; }
  export function records(bodies: Body[], step: f64): void {
    bodies.reverse();
    const body = bodies[0]; body.alive = false; body.id++; body.name += "é😀"; body.at.x += step; body.next = { x: 1, y: 2 };
  }
  export function texts(a: string, words: string[], buffer: ArrayBuffer): string { words[0] = a; store<u8>(changetype<usize>(buffer), 5); return a + a; }
  let total: i64 = 0;
  export function double(list: Int32Array, by: i32 = 2): i64 { for (let i = 0; i < list.length; i++) total += list[i] *= by; return total; }
  export function doubleAt(at: usize, length: i32): i64 { for (let i = 0; i < length; i++) { const value = 2 * load<i32>(at + 4 * i); store<i32>(at + 4 * i, value); total += value; } return total; }
  export function range(list: Int32Array): Int32Array { return list.map((value) => value + 1); }`,
);

function inputsOf(name: string, input: () => unknown[] = () => []): WasmInputs {
  const file = join(folder, "wasm-inputs.ts");
  const importFile = () => Promise.resolve({});
  return { file, importFile, name, ts: "", wasm: "./f.as.ts", sizes: [1], unit: "", input };
}

const body = (id: bigint) => ({
  alive: true,
  id,
  name: `b${id}`,
  at: { x: 1, y: 0.5 },
  next: null,
});

it.each<[string, () => unknown[], unknown, unknown[]]>([
  [
    "typed",
    () => [new Uint8ClampedArray(2), [1.5], new BigInt64Array(1), [0.1]],
    undefined,
    [Uint8ClampedArray.of(0, 255), [3], BigInt64Array.of(-1n), [0.1]],
  ],
  [
    "lists",
    () => [[1], [1, 2], [0.1], [[1], [2, 3]]],
    2,
    [[1, -7], [1, 0.1], [0.1], [[1], [9, 3]]],
  ],
  [
    "records",
    () => [[body(1n), body(2n)], 0.25],
    undefined,
    [
      [
        { alive: false, id: 3n, name: "b2é😀", at: { x: 1.25, y: 0.5 }, next: { x: 1, y: 2 } },
        body(1n),
      ],
      0.25,
    ],
  ],
  [
    "texts",
    () => ["ü", ["a", "b"], new ArrayBuffer(2)],
    "üü",
    ["ü", ["ü", "b"], Uint8Array.of(5, 0).buffer],
  ],
])(
  "%s: changed arguments come back, and others stay as they are",
  async (name, input, result, after) => {
    const side = await findSide(inputsOf(name), "wasm").load();
    for (const call of [() => side.checked, () => side.timed(input())]) {
      const args = input();
      expect([call()(...args), args]).toEqual([result, after]);
    }
    expect(side.addsCopyBack!()).toBe(true);
  },
);

it.each(["double", "doubleAt"])(
  "%s gets its first arguments in every resident call",
  async (name) => {
    const inputs = { ...inputsOf(name, () => [Int32Array.of(1, 2, 4)]), resident: true };
    const task = await prepareTask(taskOf(inputs, "wasm", 1));
    const totals: bigint[] = [];
    await task.loop()(() => totals.push(task.run() as bigint), 200);
    expect(new Set(totals.slice(1).map((total, at) => total - totals[at]!))).toEqual(
      new Set([14n]),
    );
  },
);

it("a variant that resets the heap gives equal results, and so does the advice that is followed", async (context) => {
  onlyInFull(context);
  const written = inputsOf("range", () => [new Int32Array(2 ** 14).fill(3)]);
  const digestsOf = async (inputs: WasmInputs): Promise<readonly string[]> => {
    const results = new KeptResults("");
    await taskOf(inputs, "wasm", 1).compare!(results, true);
    return results.digests;
  };
  const variant = inputsOfVariant(written, "wasm+stub+unchecked")!;
  const wanted = await digestsOf(written);
  const found = await digestsOf(variant);
  expect([found.length, found]).toEqual([64, wanted]);
  appendFileSync(source, `\n${variant.addedSource}`);
  expect(await digestsOf({ ...variant, addedSource: undefined })).toEqual(wanted);
});

it("one build that fails leaves the others", () => {
  const [wrong, right] = compileBuilds(source, [
    { addedSource: "export const a: i32 = b;" },
    { ascFlags: ["-O0"] },
  ]);
  expect(wrong).toMatchObject({
    message: expect.stringMatching(/does not compile: .*Cannot find name 'b'/),
  });
  expect(right).toHaveProperty("module");
});
