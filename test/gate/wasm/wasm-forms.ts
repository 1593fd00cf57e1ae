/** One small function for `hearsay wasm`, in each form that compilers give it. */
import { projectWith, type Files } from "../project.js";

/**
 * (memory (export "memory") 1)
 * (func (export "first") (param $at i32) (param $length i32) (result i32)
 *   (i32.store8 (local.get $at) (i32.const 7))
 *   (i32.div_u (local.get $length) (i32.load8_u offset=1 (local.get $at))))
 */
export const MODULE = Buffer.from(
  "0061736d0100000001070160027f7f017f030201000503010001071202066d656d6f727902000566697273740000" +
    "0a13011100200041073a0000200120002d00016e0b",
  "hex",
);

/** A project with the folder `f`. `ts` is a statement to add to the TypeScript side. */
export function functionProject(
  wasm: string,
  { ts = "", second = "1 + (seed % 3)", files = {} } = {},
): string {
  return projectWith([], {
    ...files,
    "f/first.wasm": MODULE,
    "f/wasm-inputs.ts": `export const name = "first", sizes = [8], wasm = "${wasm}";
      export const ts = (bytes: Uint8Array) => { bytes[0] = 7; ${ts}; return Math.floor(bytes.length / bytes[1]!); };
      export const input = (size: number, seed: number) => [new Uint8Array(size).fill(${second}, 1)];`,
  });
}

const COPYING = `export function first(bytes) {
  const heap = new Uint8Array(wasm.memory.buffer); heap.set(bytes);
  const result = wasm.first(0, bytes.length); bytes.set(heap.subarray(0, bytes.length)); return result; }`;

export const FORMS: [string, string, Files][] = [
  ["a plain module", "./first.wasm", {}],
  [
    "glue for bundlers",
    "./glue.js",
    { "f/glue.js": `import * as wasm from "./first.wasm"; ${COPYING}` },
  ],
  [
    "glue for the web",
    "./glue.js",
    {
      "f/glue.js": `let wasm; export function initSync() {} ${COPYING}
        export default async () => { wasm = (await WebAssembly.instantiateStreaming(fetch(new URL("first.wasm", import.meta.url)))).instance.exports; };`,
    },
  ],
  [
    "a factory as Emscripten writes it",
    "./glue.cjs",
    {
      "f/glue.cjs": `module.exports = async () => {
        const { exports } = (await WebAssembly.instantiate(require("fs").readFileSync(__dirname + "/first.wasm"))).instance;
        return { _first: exports.first, _malloc: () => 64, HEAPU8: new Uint8Array(exports.memory.buffer) }; };`,
    },
  ],
];

const FETCHING = `const load = async () => (await WebAssembly.instantiateStreaming(fetch(new URL("first.wasm", import.meta.url)))).instance.exports;`;

function installed(manifest: object, glue: string): Files {
  return {
    "node_modules/first/package.json": JSON.stringify({
      name: "first",
      type: "module",
      ...manifest,
    }),
    "node_modules/first/glue.js": glue,
    "node_modules/first/first.wasm": MODULE,
  };
}

const FOR_BUNDLERS = installed(
  { module: "glue.js" },
  `import * as wasm from "./first.wasm"; ${COPYING}`,
);

/** The same function in packages that `require` cannot find, or that fetch their module themselves. */
export const PACKAGES: [string, string, Files][] = [
  ["only `module`", "first", FOR_BUNDLERS],
  [
    "only `module`, behind an adapter",
    "./adapter.ts",
    { ...FOR_BUNDLERS, "f/adapter.ts": 'export { first } from "first";' },
  ],
  [
    "a promise as its default export",
    "first",
    installed(
      { main: "glue.js" },
      `${FETCHING} let wasm; ${COPYING.replace("export ", "")}
      export default load().then((exports) => ((wasm = exports), { first }));`,
    ),
  ],
  [
    "only an `import` condition, and a fetch during its import",
    "first",
    installed(
      { exports: { import: "./glue.js" } },
      `${FETCHING} const wasm = await load(); ${COPYING}`,
    ),
  ],
];
