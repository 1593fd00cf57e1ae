/**
 * Tests `hearsay wasm FOLDER` in real processes: the template, plain modules, glue, and each kind
 * of failure. No time is asserted.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { listedBenches } from "../../../src/harness/tasks/suites/list.js";
import { wasmRecordSchema } from "../../../src/records/wasm/record.js";
import { wasmContent } from "../../../src/report/documents/wasm/document.js";
import { hearsay } from "../../cli/hearsay.js";
import { onlyInFull, sample } from "../../sample.js";
import { terminalText } from "../../terminal.js";
import { projectWith } from "../project.js";
import { FORMS, functionProject, MODULE, PACKAGES } from "./wasm-forms.js";

const ONCE = "--quick --rounds 1 --samples 1 --no-report --quiet --json".split(" ");

it("the folder of `new wasm` runs as it is, and is a suite for the gate", async () => {
  const cwd = projectWith([], { "package.json": '{"type":"commonjs"}' });
  const env = { XDG_CACHE_HOME: join(cwd, "cache") };
  expect(hearsay(["new", "wasm", "bits"], { cwd }).stdout).toContain("hearsay wasm ./bits");
  const inputs = join(cwd, "bits", "wasm-inputs.ts");
  writeFileSync(inputs, readFileSync(inputs, "utf8").replace("64, 1024, 16_384", "64"));
  const run = hearsay(["wasm", "./bits", ...ONCE], { cwd, env });
  expect(run.code, run.stderr).toBe(0);
  const record = wasmRecordSchema.parse(JSON.parse(run.stdout));
  expect(record.boundary[0]!.points.map(({ bytes }) => bytes)).toEqual([4, 64]);
  const { sizes, starts, memory, kind } = record.function!;
  expect([kind, starts.length, memory!.startBytes]).toEqual(["AssemblyScript", 2, 2 ** 16]);
  expect(sizes.map(({ inputs: count, shares }) => [count, shares === null])).toEqual([
    [64, true],
    [64, false],
  ]);
  expect(record.size!.module.functions.map(({ name }) => name)).toContain("countBits");
  expect([memory!.growthBytes, record.function!.plain?.ratio]).toEqual([0, expect.any(Number)]);
  const benches = await listedBenches(cwd, ["bits"]);
  expect(benches.map(({ id, batches }) => `${id} ${batches.join()}`)).toEqual([
    "bits/4 ts,wasm",
    "bits/64 ts,wasm",
  ]);
});

function compared(...given: Parameters<typeof functionProject>) {
  const cwd = functionProject(...given);
  return hearsay(["wasm", "f", "--only", "size", ...ONCE], { cwd });
}

it.each([...sample(FORMS, 1), ...sample(PACKAGES, 1)])("takes %s", (_, wasm, files) => {
  const { code, stdout, stderr } = compared(wasm, { files });
  expect(code, stderr).toBe(0);
  expect(wasmRecordSchema.parse(JSON.parse(stdout)).size!.module.rawBytes).toBe(MODULE.length);
});

it.each(
  sample(
    [
      ["require", "", 0],
      ["import, if the inputs file has started that", 'import { start } from "two"; start();', 1],
    ],
    1,
  ),
)("takes a package's entry for %s", (_, prologue, result) => {
  const exports = { import: "./index.mjs", require: "./index.cjs" };
  const cwd = projectWith([], {
    "node_modules/two/package.json": JSON.stringify({ exports }),
    "node_modules/two/index.mjs": "let n; export const start = () => (n = 1), f = () => n;",
    "node_modules/two/index.cjs": "exports.f = () => 0;",
    "f/wasm-inputs.ts": `${prologue}
      export const name = "f", ts = () => ${result}, wasm = "two", sizes = [1], input = () => [];`,
  });
  const { code, stderr } = hearsay(["wasm", "f", "--only", "phases", ...ONCE], { cwd });
  expect(code, stderr).toBe(0);
});

/** (func (export "spin") (param $n i32) (result i32)), which counts $n down to 0 and returns it. */
const SPIN = Buffer.from(
  "0061736d0100000001060160017f017f03020100070801047370696e00000a120110000340200041016b22000d000b20000b",
  "hex",
);

it("recognises in a profile a module that was fetched from a data URL", (context) => {
  onlyInFull(context);
  const url = `data:application/wasm;base64,${SPIN.toString("base64")}`;
  const cwd = projectWith([], {
    "f/glue.js": `export const { spin } = (await WebAssembly.instantiateStreaming(fetch("${url}"))).instance.exports;`,
    "f/wasm-inputs.ts": `export const name = "spin", ts = () => 0, wasm = "./glue.js", sizes = [1e5], input = (size) => [size];`,
  });
  const { stdout, stderr } = hearsay(["wasm", "f", "--only", "scopes", ...ONCE], { cwd });
  expect(
    wasmRecordSchema.parse(JSON.parse(stdout)).function!.sizes[0]!.shares,
    stderr,
  ).not.toBeNull();
});

const FAILURES: [string, Parameters<typeof compared>, number, RegExp][] = [
  [
    "a missing export",
    ["./a.js", { files: { "f/a.js": "export const other = () => 1;" } }],
    2,
    /\.\/a\.js has no function first; it exports other/,
  ],
  [
    "a trap",
    ["./first.wasm", { ts: "if (!bytes[1]) return 0", second: "seed % 5" }],
    4,
    /wasm traps in first\(\[0, 0, .*\]\) from input\(8, \d+\): divide by zero/,
  ],
  [
    "another result",
    ["./first.wasm", { ts: "if (bytes[1] === 3) return 9" }],
    4,
    /differ for \d+ of 64 inputs, first in first\(\[0, 3, .* at result\.returned: ts gives 9, wasm gives 2/,
  ],
  [
    "another output",
    ["./first.wasm", { ts: "bytes[5] = 0" }],
    4,
    /changedArguments\[0\]\[5\]: ts gives 0, wasm gives \d/,
  ],
];

it.each(sample(FAILURES, 2))("%s gives an error of one line", (_, args, exit, message) => {
  const { code, stderr } = compared(...args);
  expect(stderr).toMatch(/^hearsay: [^\n]+\n$/);
  expect([code, stderr]).toEqual([exit, expect.stringMatching(message)]);
});

it("compares a stateful function from the same state, and times the first call at the largest size", (context) => {
  onlyInFull(context);
  const cwd = projectWith([], {
    "f/wasm-inputs.ts": `export const name = "next", sizes = [1, 2];
      const counter = (firstMs, calls = 0) => (size) => {
        if (size === 2 && calls === 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, firstMs);
        return calls++;
      };
      export const ts = counter(150), wasm = counter(0), input = (size) => [size];`,
  });
  const { code, stdout, stderr } = hearsay(["wasm", "f", "--only", "phases", ...ONCE], { cwd });
  expect(code, stderr).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({
    function: { firstCallSize: 2, sizes: [{ inputs: 64 }, { inputs: 64 }] },
  });
  // No size was timed, so there is no table of sizes.
  const text = terminalText(wasmContent([wasmRecordSchema.parse(JSON.parse(stdout))]));
  expect(text).toContain("first call");
  expect(text).not.toMatch(/^size$/m);
});

/**
 * (import "host" "item" (func $item (param i32) (result i32)))
 * (table (export "table") 2 funcref), which holds a function that returns item(n) + … + item(1) for its argument n.
 */
const IN_TABLE = Buffer.from(
  "0061736d0100000001060160017f017f020d0104686f7374046974656d000003020100040401700002070901057461626c6501000907010041000b0101" +
    "0a1d011b01017f03402001200010006a2101200041016b22000d000b20010b",
  "hex",
);

it("sees calls through a table and into JavaScript, in a module that its first call fetches", (context) => {
  onlyInFull(context);
  const cwd = projectWith([], {
    "f/total.wasm": IN_TABLE,
    "f/item.js": "export const item = (n) => n;",
    "f/glue.js": `import { item } from "./item.js";
      let table;
      export async function total(n) {
        if (!table) {
          const response = fetch(new URL("total.wasm", import.meta.url));
          ({ table } = (await WebAssembly.instantiateStreaming(response, { host: { item } })).instance.exports);
          table.set(1, table.get(0));
          if (table.get(1) !== table.get(0)) throw new Error("a function has lost its identity");
        }
        return table.get(1)(n);
      }`,
    "f/total.js": "export const total = async (n) => (n * (n + 1)) / 2;",
    "f/wasm-inputs.ts": `import "./item.js";
      export const name = "total", ts = "./total.js", wasm = "./glue.js", sizes = [3, 500], input = (size) => [size];`,
  });
  const recordOf = (part: string) => {
    const { code, stdout, stderr } = hearsay(["wasm", "f", "--only", part, ...ONCE], { cwd });
    expect(code, stderr).toBe(0);
    return wasmRecordSchema.parse(JSON.parse(stdout));
  };
  const { function: fn, size } = recordOf("size");
  expect(size!.module.rawBytes).toBe(IN_TABLE.length);
  expect(fn).toMatchObject({
    sizes: [{ size: 3 }, { importCalls: 500 }],
    imports: { mostCalled: "item" },
    notes: [],
  });
  // The inputs file has imported a part of the WASM side.
  expect(recordOf("phases").function!.starts).toMatchObject([
    { arm: "wasm", load: null },
    { arm: "ts", load: { median: expect.any(Number) as number } },
  ]);
});

it("gives no load time to an adapter of a CommonJS package that the inputs file has imported", () => {
  const cwd = projectWith([], {
    "node_modules/half/index.js": "exports.half = (n) => n / 2;",
    "f/adapter.ts": 'import { half } from "half"; export const f = (n: number) => half(n);',
    "f/other.js": "export const f = (n) => n / 2;",
    "f/wasm-inputs.ts": `import { half } from "half";
      export const name = "f", ts = "./adapter.ts", wasm = "./other.js", sizes = [8], input = (size) => [half(size)];`,
  });
  const { stdout } = hearsay(["wasm", "f", "--only", "phases", ...ONCE], { cwd });
  const { starts } = wasmRecordSchema.parse(JSON.parse(stdout)).function!;
  expect(starts.filter(({ load }) => load === null)).toMatchObject([{ arm: "ts" }]);
});

it.each([
  ["a new instance for each call is no leak", "const { memory, first } = start();", "", false],
  ["a memory that each call grows is a leak", "", "const { memory, first } = start();", true],
])("%s", (_, inCall, atStart, leaks) => {
  const cwd = projectWith([], {
    "f/glue.js": `const module = new WebAssembly.Module(Uint8Array.of(${MODULE.join()}));
      const start = () => new WebAssembly.Instance(module).exports;
      ${atStart}
      export function f() { ${inCall} memory.grow(1); new Uint8Array(memory.buffer)[1] = 1; first(0, 1); pause(); return 0; }
      function pause() { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 0.2); }`,
    "f/wasm-inputs.ts": `export const name = "f", ts = () => 0, wasm = "./glue.js", sizes = [1], input = () => [];`,
  });
  const { code, stdout, stderr } = hearsay(["wasm", "f", "--only", "memory", ...ONCE], { cwd });
  expect(code, stderr).toBe(0);
  expect(wasmRecordSchema.parse(JSON.parse(stdout)).function!.memory!.growthBytes! > 0).toBe(leaks);
});

it.for([
  [1, "", "afterCall"],
  [2, "__wbg_hasher_free", "free()"],
] as const)(
  "finds a leak that only size %i has, in a module with the name “%s”",
  ([size, name, remedy], context) => {
    onlyInFull(context);
    const customSection = [0, name.length + 1, name.length, ...Buffer.from(name)];
    const cwd = projectWith([], {
      "f/glue.js": `const module = new WebAssembly.Module(Uint8Array.of(${[...MODULE, ...customSection].join()}));
      const { memory, first } = new WebAssembly.Instance(module).exports;
      export function f(size) { memory.grow(size === ${size} ? 1 : 0); new Uint8Array(memory.buffer)[1] = 1; first(0, 1); return 0; }`,
      "f/wasm-inputs.ts": `export const name = "f", ts = () => 0, wasm = "./glue.js", sizes = [1, 2, 3], input = (size) => [size];`,
    });
    const { code, stdout, stderr } = hearsay(["wasm", "f", "--only", "memory", ...ONCE], { cwd });
    expect(code, stderr).toBe(0);
    const { memory, notes } = wasmRecordSchema.parse(JSON.parse(stdout)).function!;
    expect(memory!.growthBytes).toBe(2 ** 16);
    expect(notes).toEqual([expect.stringContaining(`at size ${size},`)]);
    expect(notes[0]).toContain(remedy);
  },
);
