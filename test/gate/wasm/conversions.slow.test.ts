/** `wasm --why` reads from the compiled module which lines convert integers to f64 and back. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { hotConversions } from "../../../src/harness/wasm/why/conversions.js";
import type { SideProfile } from "../../../src/records/wasm/record.js";
import { projectWith } from "../project.js";

const SOURCE = `export function hot(list: Int32Array, x: f64): i32 {
  let sum = Math.min(list.length, 100) as i32;
  for (let i = 0; i < list.length; i++) {
    sum += Math.min(Math.min(list[i], i), sum) as i32; // converts
    sum += min(list[i], i);
    sum ^= Math.abs(list[i]) as i32; // converts
    sum ^= Math.imul(sum, list[i]) as i32; // converts
    sum += Math.sqrt(list[i]) as i32;
    sum += (list[i] * x) as i32;
  }
  return sum;
}
export function cold(list: Int32Array): i32 {
  let sum = 0;
  for (let i = 0; i < list.length; i++) sum += Math.max(list[i], i) as i32;
  return sum;
}`;

it("names the lines in the loops of hot functions, unless they compute with fractions", () => {
  const root = projectWith([], { "f/f.as.ts": SOURCE });
  const written = { source: join(root, "f", "f.as.ts"), hasReset: false };
  const functions = [
    { name: "hot", share: 0.6 },
    { name: "cold", share: 0.001 },
  ];
  const expected = SOURCE.split("\n").flatMap((line, at) =>
    line.endsWith("// converts") ? `f/f.as.ts:${at + 1}` : [],
  );
  expect(hotConversions(root, written, { functions } as SideProfile)).toEqual(expected);
});
