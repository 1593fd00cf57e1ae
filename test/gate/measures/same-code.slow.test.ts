/** Which edits give one of hearsay's own benchmarks other code. A small repository is built like hearsay. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import binaryen from "assemblyscript/binaryen";
import { build, type BuildOptions } from "esbuild";
import { afterAll, expect, it } from "vitest";
import { kernelBenches, trialBenches } from "../../../bench/kernels/suite.js";
import type { VariantSource } from "../../../src/harness/tasks/processes/messages.js";
import { digestPrograms } from "../../../src/harness/measures/same/pair.js";
import { usageRows } from "../../../src/harness/measures/usage/pair.js";
import { packageRoot } from "../../../src/shared/artifacts.js";
import { encloseBundle } from "../../../src/simulator/compile/enclose.js";
import { isFull, sample } from "../../sample.js";

const top = mkdtempSync(join(tmpdir(), "hearsay-same-"));
afterAll(() => rmSync(top, { recursive: true }));
const { signal } = new AbortController();

/** No edit below changes a result, and all code under `size > 10` runs only at the timed size. */
const FILES: Readonly<Record<string, string>> = {
  "package.json": '{ "name": "toy", "version": "1.0.0", "type": "module" }',
  "data/small.csv": "1,2",
  "data/large.csv": "3,4",
  "data/keys-100.csv": "5,6",
  "docs/unused.csv": "5,6",
  "dist/.built/wasm": "a hash of the sources",
  "dist/threads/sort.js": 'import "node:fs"; export function sortAll() { return 1000; }',
  "package-lock.json": JSON.stringify({
    packages: {
      "node_modules/late": { integrity: "first", dependencies: { inner: "1" } },
      "node_modules/inner": { integrity: "second" },
      "node_modules/linter": { integrity: "third" },
    },
  }),
  "node_modules/used/index.js": "exports.twice = (n) => 2 * n;",
  "node_modules/late/package.json": '{ "version": "1.0.0" }',
  "src/report.js":
    'import { clamp } from "./shared.js"; import { IdSet } from "./library/set.ts"; console.log("Both are equal", clamp, IdSet);',
  "src/shared.js": `
    export function clamp(value, most = 64) { /* a note */ const least = 0; return Math.max(least, Math.min(value, most)); }
    export function onlyForReports() { return 7; }`,
  "src/library/set.ts": `
    const LIMIT = [30];
    const LARGE = 2 ** 8;
    export class IdSet {
      fill() { return 10; }
      has(id) {
        if (id < 0) { throw new Error("40"); }
        if (id > 0) this.last = 50;
        if (id > LARGE) return id;
        if (!id) return id === 0 ? 60 : 20;
        return 70;
      }
      clear() { return LIMIT; }
    }`,
  "src/large.js": "export const spin = () => { for (let i = 0; i < 1000; i++); };",
  "src/twins.js": `
    function helper(n) { return n + 100; }
    export function insert(n) { return n + 1; }
    export function flush(n) { return helper(n); }
    export function other(n) { return n + 3; }`,
  "src/kernels.wat": `(module
    (memory 1) (data (i32.const 0) "table") (global $limit (mut i32) (i32.const 500))
    (func $helper (param i32) (result i32) (i32.add (local.get 0) (i32.const 100)))
    (func (export "insert") (param i32) (result i32) (i32.add (local.get 0) (i32.const 1)))
    (func (export "flush") (param i32) (result i32) (call $helper (global.get $limit)))
    (func (export "pushAct") (result i32) (i32.const 200))
    (func (export "other") (result i32) (i32.const 300)))`,
  "src/suite.js": `
    import { readFileSync } from "node:fs";
    import { twice } from "used";
    import * as twins from "../twins.js";
    import { clamp } from "./shared.js";
    import { IdSet } from "./library/set.ts";
    const BATCH = 32;
    const STRIDES = [1, 2, 4];
    const read = (name) => readFileSync(new URL("../../" + name, import.meta.url));
    let instance;
    function kernelsOf(name) {
      return name === "ts" ? twins : (instance ??= new WebAssembly.Instance(new WebAssembly.Module(read("dist/kernels.wasm")))).exports;
    }
    function repeatsFor(scale) { return 3 * scale; }
    function benchOf(id, repeats) {
      return { id, sizes: [1, 100], headlineSize: 100, prepare: async (size, name) => {
        const kernels = kernelsOf(name);
        const step = kernels[id + "Act"];
        const seen = new Map();
        new IdSet().fill();
        read("data/" + "small" + ".csv");
        return { arms: [{ name, digest: () => "same", run() {
          kernels.insert(twice(clamp(BATCH)));
          new IdSet().has();
          if (size > 10) {
            kernels.flush(STRIDES[1], repeats, seen, step?.(), "a b", read("data/large.csv"));
            import("./large.js");
            import("late");
            read("data/keys-" + size + ".csv");
            import(inDist("threads", "sort.js")).then((script) => script.sortAll("wasm"));
          }
        } }] };
      } };
    }
    export const kernelBenches = [benchOf("push", repeatsFor(2))];`,
};

interface Edit {
  readonly file?: string;
  readonly from?: string | RegExp;
  readonly to?: string;
  readonly options?: BuildOptions;
  readonly isEnclosed?: false;
  /** The name of a custom section to add to the module. */
  readonly section?: string;
}

async function built(change: Edit, asObject = false): Promise<string> {
  const { file, from = "", to = "", options, isEnclosed, section } = change;
  const root = mkdtempSync(join(top, "side-"));
  const files = { ...FILES };
  if (file !== undefined) {
    files[file] = FILES[file]!.replace(from, to);
    expect(files[file]).not.toBe(FILES[file]);
  }
  if (asObject)
    files["src/suite.js"] = files["src/suite.js"]!.replace("* as twins", "{ kernels as twins }");
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  const common = { absWorkingDir: root, bundle: true, format: "esm", platform: "node" } as const;
  await build({ ...common, entryPoints: ["src/twins.js"], outdir: "dist" });
  if (isEnclosed !== false) encloseBundle(join(root, "dist/twins.js"), asObject);
  await build({
    ...common,
    entryPoints: { "bench/kernels": "src/suite.js", "cli/main": "src/report.js" },
    outdir: "dist",
    splitting: true,
    chunkNames: "chunks/[name]-[hash]",
    external: ["used", "late", "../twins.js"],
    ...options,
  });
  const module = binaryen.parseText(files["src/kernels.wat"]!);
  if (section !== undefined) module.addCustomSection(section, Uint8Array.of(0));
  writeFileSync(join(root, "dist/kernels.wasm"), module.emitBinary());
  return root;
}

let original: Promise<string> | undefined;

/** The backends whose benchmark has other code after the edit. */
async function changedBy(edit: Edit, asObject = false): Promise<string> {
  const before = asObject ? built({}, true) : (original ??= built({}));
  const [base, head] = await Promise.all([before, built(edit, asObject)]);
  const variants = ["wasm", "ts"];
  const pairs = variants.map((variant) => {
    const source = { bench: "push", variant, smallest: true };
    return { base: { ...source, root: base }, head: { ...source, root: head } };
  });
  const { digests } = await digestPrograms(pairs, signal);
  if (digests.includes(undefined)) return "unknown";
  return variants.filter((_, at) => digests[at]!.base !== digests[at]!.head).join(" ");
}

const edit = (file: string, from: string | RegExp, to: string): Edit => ({ file, from, to });
const inSuite = (from: string, to: string): Edit => edit("src/suite.js", from, to);
const inModule = (from: string | RegExp, to: string): Edit => edit("src/kernels.wat", from, to);
const BOTH = "wasm ts";

type Case = [edit: string, changed: string, change: Edit];

const CASES: Case[] = [
  ["a local name", "", edit("src/shared.js", /least/g, "lowest")],
  ["a build stamp that is named like a backend", "", edit("dist/.built/wasm", "a hash", "another")],
  ["a constant", BOTH, inSuite("= 32", "= 33")],
  ["a table", BOTH, inSuite("2, 4]", "3, 4]")],
  ["a default", BOTH, edit("src/shared.js", "= 64", "= 65")],
  ["Map for WeakMap", BOTH, inSuite("new Map", "new WeakMap")],
  ["a data file for large sizes", BOTH, edit("data/large.csv", "3", "4")],
  ["a dependency", BOTH, edit("node_modules/used/index.js", "2 * n", "n + n")],
  ["an option of the bundler", BOTH, { options: { minifySyntax: true } }],
  ["a WASM data segment", "wasm", inModule('"table"', '"TABLE"')],
];
const RARER_CASES: Case[] = [
  ["a top-level name", "", edit("src/suite.js", /BATCH/g, "CHUNK")],
  [
    "a report that takes one more import",
    "",
    edit("src/report.js", /clamp/g, "clamp, onlyForReports"),
  ],
  ["the version", "", edit("package.json", "1.0.0", "1.1.0")],
  ["a file that it cannot read", "", edit("docs/unused.csv", "5", "7")],
  ["another twin", "", edit("src/twins.js", "n + 3", "n + 4")],
  [
    "a new WASM function before the others",
    "",
    inModule("(func $helper", '(func (export "a") (param f64)) (func $helper'),
  ],
  ["a string with a space", BOTH, inSuite('"a b"', '"a b c"')],
  ["a function that runs only on loading", BOTH, inSuite("3 * scale", "4 * scale")],
  ["a script for large sizes", BOTH, edit("src/large.js", "1000", "2000")],
  ["a data file with a computed name", BOTH, edit("data/small.csv", "1", "2")],
  ["a dependency for large sizes", BOTH, edit("node_modules/late/package.json", "1.0", "2.0")],
  ["a data file that is named after the size", BOTH, edit("data/keys-100.csv", "5", "7")],
  ["a script that is loaded by its path", BOTH, edit("dist/threads/sort.js", "1000", "2000")],
  ["a dependency's other build", BOTH, edit("package-lock.json", "first", "other")],
  ["a dependency's dependency", BOTH, edit("package-lock.json", "second", "other")],
  ["a package that it cannot import", "", edit("package-lock.json", "third", "other")],
  ["hints for the compiler", "wasm", { section: "metadata.code.branch_hint" }],
  ["a backend that is no longer enclosed", BOTH, { isEnclosed: false }],
  ["the callee of a twin for large sizes", "ts", edit("src/twins.js", "100", "101")],
  ["the callee of a kernel for large sizes", "wasm", inModule("const 100", "const 101")],
  ["a kernel with a computed name", "wasm", inModule("const 200", "const 201")],
  ["a WASM global", "wasm", inModule("const 500", "const 501")],
  [
    "another process",
    "unknown",
    inSuite("const seen", 'process.getBuiltinModule("child_process").spawnSync("git"); const seen'),
  ],
  [
    "another thread",
    "unknown",
    inSuite(
      "const seen",
      'new (process.getBuiltinModule("worker_threads").Worker)("", { eval: true }); const seen',
    ),
  ],
];

it.each([...CASES, ...sample(RARER_CASES, 3)])(
  "%s changes the code of: %s",
  async (_, changed, change) => {
    expect(await changedBy(change)).toBe(changed);
  },
);

it("tells the twins apart when they are exported as one object", async () => {
  expect(await changedBy(edit("src/twins.js", "100", "101"), true)).toBe("ts");
  expect(await changedBy(edit("src/twins.js", "n + 3", "n + 4"), true)).toBe("");
});

it("compares a module with indirect calls as a whole", async () => {
  const table =
    "(table 1 funcref) (elem (i32.const 0) $target) (func $target (drop (i32.const 1)))";
  const [base, head] = await Promise.all(
    [table, table.replace("const 1", "const 2")].map(async (text) => {
      const root = await built(inModule("(func $helper", `${text} (func $helper`));
      return { root, bench: "push", variant: "wasm", smallest: true };
    }),
  );
  const {
    digests: [digests],
  } = await digestPrograms([{ base: base!, head: head! }], signal);
  expect(digests!.base).not.toBe(digests!.head);
});

async function afterLibraryEdit(from: string | RegExp, to: string) {
  const sourceIn = (root: string) => ({ root, bench: "push", variant: "ts", smallest: true });
  const [base, head] = await Promise.all([
    (original ??= built({})),
    built(edit("src/library/set.ts", from, to)),
  ]);
  return { base: sourceIn(base), head: sourceIn(head) };
}

const NAMED = ["src/library/set.ts"];

it.each([
  ["a timed method", "20", "99", []],
  ["a method that only prepares", "10", "99", NAMED],
  ["an error's message", "40", "99", []],
  ["an unused branch of a timed method", "50", "99", NAMED],
  ["an unused branch of an expression", "60", "99", NAMED],
  ["the code after an early return", "70", "99", NAMED],
  ["a constant of a method that never runs", "30", "99", NAMED],
  ["a limit that a timed method only compares with", "2 ** 8", "2 ** 9", NAMED],
  ["a timed method, to use a new constant", /(export[^]*)20/, "const MORE = 99; $1 MORE", []],
  ["an unused branch, which now works twice", "this.last = 50;", "{ $& $& }", NAMED],
  ["a timed method, which loses an unused shortcut", "if (id > 0) this.last = 50;", "", NAMED],
])("tells whether an edit of %s has run", async (_, from, to, expected) => {
  const { editsNotRun } = await digestPrograms([await afterLibraryEdit(from, to)], signal);
  expect(editsNotRun).toEqual(expected);
});

it("finds a leak in a class of the library", async () => {
  const pair = await afterLibraryEdit(
    "return id === 0",
    "return (globalThis.seen ??= []).push(id) && id === 0",
  );
  expect((await digestPrograms([pair], signal)).runsEdits).toEqual([true]);
  const targets = [{ id: "push/ts", scope: "call", floor: 0.02, ...pair }] as const;
  const metrics = ["retained"] as const;
  const rows = await usageRows({
    targets,
    metrics,
    isJudged: true,
    signal,
    onRow: () => undefined,
  });
  expect(rows).toMatchObject([{ metric: "retained", verdict: { state: "regressed" } }]);
});

const own = { root: packageRoot, variant: "wasm", smallest: true };

it("finds the same digests for hearsay's own trials in each process", async () => {
  const sources = trialBenches
    .slice(0, isFull ? undefined : 1)
    .map(({ id, scenario }): VariantSource => ({ ...own, bench: id, isTrial: true, scenario }));
  const { digests } = await digestPrograms(
    sources.map((base) => ({ base, head: base })),
    signal,
  );
  for (const pair of digests) expect(pair!.base).toBe(pair!.head);
});

// A benchmark could hide a kernel from this comparison, by passing its caller around while it is loaded.
it("finds all that a benchmark of a kernel uses at its timed size", async () => {
  const benches = isFull
    ? kernelBenches
    : kernelBenches.filter(({ id }) => id.startsWith("scopes/merkle"));
  const pairs = benches.map(({ id: bench }) => ({
    base: { ...own, bench },
    head: { ...own, bench, smallest: false },
  }));
  const { digests } = await digestPrograms(pairs, signal);
  expect(benches.filter((_, at) => !digests[at]).map(({ id }) => id)).toEqual([]);
  const programOf = (digest: string): string => digest.split("-")[0]!;
  const differing = benches.filter(
    (_, at) => programOf(digests[at]!.base) !== programOf(digests[at]!.head),
  );
  expect(differing.map(({ id }) => id)).toEqual([]);
});
