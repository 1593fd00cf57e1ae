import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { artifact } from "../../../shared/artifacts.js";
import { runsOf } from "../binary/instructions.js";
import { WasmModule } from "../../../shared/wasm/module.js";
import { COUNTER_PREFIX, addStepCounters as withCounters } from "./wasm-meter.js";

const hex = (text: string): Buffer => Buffer.from(text.replaceAll(/\s|\|/g, ""), "hex");
const addStepCounters = (bytes: Uint8Array) =>
  withCounters(new WasmModule(bytes), () => ["note", ""]) as BufferSource;

it("counts each instruction of a loop and of the branch that is taken", () => {
  // Imports the global e.g and the function e.h.
  // f(n): loop { n = n - 1; br_if n }; if (g) { g } else { 1 + 2 }
  const code = "00 0340 2000 4101 6b 2200 0d00 0b 2300 047f 2300 05 4101 4102 6a 0b 0b";
  const bytes =
    hex(`0061736d01000000 | 0106 01 60 017f 017f | 020e 02 0165 0167 037f00 0165 0168 0000
    | 0302 0100 | 0705 01 0166 0001 | 0a1d 01 1b ${code}`);
  expect(new WasmModule(bytes).functions).toMatchObject([{ index: 1, name: "f" }]);
  for (const [g, result, steps] of [
    [9, 9, 5 * 1000 + 2 + 1],
    [0, 3, 5 * 1000 + 2 + 3],
  ] as const) {
    const module = new WebAssembly.Module(addStepCounters(bytes));
    const { exports } = new WebAssembly.Instance(module, { e: { g, h: () => 0 } });
    expect((exports["f"] as (n: number) => number)(1000)).toBe(result);
    expect((exports[`${COUNTER_PREFIX}0`] as WebAssembly.Global).value).toBe(BigInt(steps));
  }
});

// Each operand is 0x0b, which would end the run if it were read as an instruction.
it.each([
  ["f32.const", "43 0b0b0b0b"],
  ["f64.const", "44 0b0b0b0b0b0b0b0b"],
  ["a load from a second memory", "28 42 0b 8b0b"],
  ["call_indirect", "11 0b 0b"],
  ["select with a reference type", "1c 01 630b"],
  ["memory.copy", "fc0a 0b 0b"],
  ["table.size", "fc10 0b"],
  ["v128.const", `fd0c ${"0b".repeat(16)}`],
  ["i8x16.extract_lane_s", "fd15 0b"],
  ["v128.load8_lane", "fd54 0b 0b 0b"],
  ["v128.load64_zero", "fd5d 0b 0b"],
  ["a relaxed swizzle", "fd8002"],
  ["i32.atomic.rmw.add", "fe1e 0b 0b"],
  ["struct.get", "fb02 0b 0b"],
  ["array.copy", "fb11 0b 0b"],
  ["ref.cast", "fb16 0b"],
])("reads %s as one instruction", (_, code) => {
  expect(runsOf(hex(`00 ${code} 1a 0b`)).runs).toEqual([{ at: 1, steps: 2 }]);
});

it("begins a run after each instruction that may jump, and refuses one that it does not know", () => {
  const { runs } = runsOf(hex("00 1f40 01 00 0b0b 1a 0e 01 0b0b 1a fb18 030b0b0b 1a 0b 0b"));
  expect(runs.map(({ steps }) => steps)).toEqual([2, 2, 1]);
  expect(() => runsOf(hex("00 e0 0b"))).toThrow("unknown instruction 0xe0");
});

it("keeps the module of this package valid, with SIMD and atomics, and also an empty one", () => {
  expect(WebAssembly.validate(addStepCounters(readFileSync(artifact("hearsay.wasm"))))).toBe(true);
  expect(WebAssembly.validate(addStepCounters(hex("0061736d01000000")))).toBe(true);
});

it.each([
  ["load offset", true, "28 02"],
  ["local", true, "20"],
  ["branch target", true, "0d"],
  ["vector constant", true, `fd0c ${"00".repeat(15)}`],
  ["function index", false, "10"],
  ["global index", false, "23"],
])("a different %s counts as an edit: %s", (_, isEdit, instruction) => {
  const hashWith = (operand: string): number => runsOf(hex(`00 ${instruction} ${operand} 0b`)).code;
  expect(hashWith("00") !== hashWith("01")).toBe(isEdit);
});
