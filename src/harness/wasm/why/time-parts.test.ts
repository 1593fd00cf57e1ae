import { expect, it } from "vitest";
import { contradicts, timeParts } from "./time-parts.js";

/** @param stacks the samples of each stack; "$" marks a function of WebAssembly */
function partsOf(stacks: Readonly<Record<string, number>>, calling?: number) {
  const all = Object.entries(stacks).map(([path, weight]) => ({
    frames: path.split(" > ").map((name) => ({
      name: name.replace("$", ""),
      file: "f.ts",
      line: 3,
      ...(/^\$|^js-to/.test(name) && { wasmIndex: 0 }),
    })),
    weight,
  }));
  return timeParts(all, "wasm", calling);
}

it("sorts samples by their stacks, and leaves out the harness", () => {
  const found = partsOf({
    loop0: 500,
    "loop0 > beforeEach > $__new": 500,
    "loop0 > run0 > f > __lowerTypedArray > set": 10,
    "loop0 > run0 > f > passStringToWasm0 > charCodeAt": 20,
    "loop0 > run0 > f > passStringToWasm0 > $__wbindgen_malloc": 4,
    "loop0 > run0 > f > js-to-wasm:i:i": 1,
    "loop0 > run0 > f > js-to-wasm:i:i > $inner": 50,
    "loop0 > run0 > f > js-to-wasm:i:i > $inner > $~lib/rt/itcms/step > $visit": 10,
    "(garbage collector)": 5,
  })!;
  expect(found.parts).toEqual({
    computing: 0.5,
    copying: 0.1,
    strings: 0.2,
    memory: 0.19,
    calling: 0.01,
    other: 0,
  });
  expect(found.functions[0]).toEqual({
    name: "inner",
    place: "f.ts:3",
    part: "computing",
    share: 0.5,
  });
});

it("gives entering the module no larger share than the clock allows", () => {
  const stacks = { "run0 > js-to-wasm:i:i": 25, "run0 > js-to-wasm:i:i > $f": 75 };
  expect(partsOf(stacks, 0.2)!.parts).toMatchObject({ computing: 0.75, calling: 0.25 });
  const { parts, functions } = partsOf(stacks, 0.01)!;
  expect(parts.calling).toBeCloseTo(0.03);
  expect(parts.computing).toBeCloseTo(0.97);
  expect(functions[1]!.name).toBe("(unnamed WASM code)");
});

it("has no shares without a sample of the function", () => {
  expect(partsOf({ loop0: 5, "(program)": 9 })).toBeNull();
});

it("counts JavaScript that the module calls as calling, however cheap it is to enter", () => {
  const stacks = {
    "run0 > $total": 10,
    "run0 > $total > $wasm-to-js": 20,
    "run0 > $total > $wasm-to-js > invoke_ii": 50,
    "run0 > $total > $wasm-to-js > invoke_ii > $step": 10,
    "run0 > $total > $<dlmalloc::Dlmalloc as A>::malloc": 10,
  };
  expect(partsOf(stacks, 0.001)).toMatchObject({
    importShare: 0.7,
    parts: { computing: 0.2, calling: 0.7, memory: 0.1 },
  });
});

it.each([
  ["a call that was missed", { "run0 > $f": 99, run0: 1 }, [0, 1, 0], true],
  ["time in imports", { "run0 > $f": 9, "run0 > $f > item": 91 }, [1, 0, 0], true],
  ["allocation in the module", { "run0 > $f": 20, "run0 > $f > $dlmalloc": 80 }, [1, 0, 0], false],
  ["allocation in the glue", { "run0 > $f": 20, "run0 > $malloc": 80 }, [0.2, 0.8, 0], false],
  ["a very short call", { "run0 > $f": 80, run0: 20 }, [0, 0.4, 0.6], false],
] as const)("judges the split for %s", (_, stacks, [computing, copying, calling], expected) => {
  expect(contradicts(partsOf(stacks)!, { computing, copying, calling })).toBe(expected);
});
