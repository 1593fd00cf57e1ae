/** The forms of TypeScript that load without Vite, by the kinds of file that users write. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { declaredSuites } from "../../../src/harness/tasks/suites/list.js";
import { emptyFolder } from "../../cli/hearsay.js";
import { EXACT } from "../../filters/project.js";
import { onlyInFull, sample } from "../../sample.js";
import { benchOf, keepStages, Repository, skipStages, type Files } from "../repository.js";

skipStages("usage", "check");

const tsconfig = (compilerOptions: object): string => JSON.stringify({ compilerOptions });
const TYPES = "export interface Shape { size: number }\nexport const seven = 7;";

const PACKAGES: Files = {
  "node_modules/old/package.json": "{}",
  "node_modules/old/index.js": 'module.exports["sev" + "en"] = 7;',
  "node_modules/old/lib/part.js": "module.exports = 7;",
  "node_modules/old/built.js": "exports.__esModule = true; exports.default = 7;",
  "node_modules/old/late.js": "exports.seven = globalThis.early;",
};

/** Each is a folder, whose index.ts exports 7. */
const FORMS: Readonly<Record<string, readonly [index: string, others?: Files]>> = {
  enums: ["enum A { x = 3 }\nconst enum B { y = 4 }\nexport default A.x + B.y;"],
  namespaces: ["namespace A { export const x = 7; }\nexport default <number>A.x;"],
  "parameter properties": [
    "class A { constructor(readonly x: number) {} }\nexport default new A(7).x;",
  ],
  "fields before ES2022": [
    "class A { x = 7 }\nclass B extends A { x: number }\nexport default new B().x;",
    { "tsconfig.json": tsconfig({ target: "ES2020" }) },
  ],
  decorators: [
    "const seven = () => () => 7;\nclass A { @seven x() {} }\nexport default new A().x();",
  ],
  "experimental decorators": [
    "const seven = (_, __, method) => { method.value = () => 7; };\nclass A { @seven x() {} }\nexport default new A().x();",
    { "tsconfig.json": tsconfig({ experimentalDecorators: true }) },
  ],
  "imported types": [
    'import { Shape, seven } from "./a.js";\nimport { Other } from "only-types";\nexport default seven as Shape | Other;',
    { "a.ts": TYPES },
  ],
  declarations: [
    'import { type Shape } from "./a.js";\nexport default 7 as Shape;',
    { "a.d.ts": TYPES },
  ],
  "re-exported types": [
    'import { Shape } from "./a";\nexport { Shape };\nexport { Shape as B, seven as default } from "./b";',
    {
      "a.ts": TYPES,
      "b.ts": 'export * from "./a";\nexport { C } from "./c";',
      "c.ts": "export type C = 1;",
    },
  ],
  paths: [
    'import { seven } from "@/a";\nimport * as same from "src/a";\nexport default seven & same.seven;',
    {
      "tsconfig.json": '{ "extends": "./base.json", /* a comment */ }',
      "base.json": tsconfig({ baseUrl: ".", paths: { "@/*": ["none/*", "src/*"] } }),
      "src/a.ts": TYPES,
    },
  ],
  "an unreadable tsconfig": ["export default 7;", { "tsconfig.json": '{ "extends": "absent" }' }],
  folders: ['export { seven as default } from "./a.b";', { "a.b/index.tsx": TYPES }],
  "a folder with a main file": [
    'export { seven as default } from "./a";',
    { "a/package.json": '{ "main": "lib/b" }', "a/lib/b.js": "exports.seven = 7;" },
  ],
  "JavaScript between TypeScript": [
    'export { seven as default } from "./a";',
    { "a.js": 'export * from "./b";', "b.ts": TYPES },
  ],
  "a variable named exports": [
    'import "node:os";\nconst exports = await { x: 6 };\nexports.x++;\nexport default exports.x;',
  ],
  "a test for CommonJS": ['export default typeof require === "undefined" && 7;'],
  "a test for the main file": [
    "export default require.main !== module && 7;",
    { "package.json": "{}" },
  ],
  "both kinds of export": ["export default 7;\nmodule.exports = 7;", { "package.json": "{}" }],
  "files of packages": ['export { default } from "old/lib/part";'],
  JSON: [
    'import all, { x } from "./a.json";\nexport default all.y + x;',
    { "a.json": '{ "x": 3, "y": 4 }' },
  ],
  text: ['import text from "./a.ts?raw";\nexport default text.length;', { "a.ts": "(((((((" }],
  "names of CommonJS": ['import { seven } from "old";\nexport default seven;'],
  "a namespace of CommonJS": ['import * as old from "old";\nexport default old.seven;'],
  "a CommonJS project": [
    'import built from "old/built";\nimport a = require("./a");\nexport default __dirname && built & a & require("./b").seven;',
    {
      "package.json": "{}",
      "tsconfig.json": tsconfig({}),
      "a.ts": 'import { seven } from "./b";\nexport = seven;',
      "b.ts": TYPES,
    },
  ],
  cts: [
    'export { seven as default } from "./a.cjs";',
    {
      "a.cts": 'enum A { x = require("./b").seven }\nmodule.exports = { seven: A.x };',
      "b.ts": TYPES,
    },
  ],
  "Node's default import": ['import all from "old/built.js";\nexport default all.default;'],
  "Node's order, and an unused import": [
    'import { unused } from "./a.ts";\nimport { seven } from "old/late.js";\nexport default seven;',
    { "a.ts": "export const unused = (globalThis.early = 7);" },
  ],
  "a shadowing name": [
    "const seventh = () => function seventh() {};\nexport default seventh().name.length;",
  ],
  "syntax that Node has": [
    "enum E {}\nclass A { #x = 1; static {} async *f() { return { ...this.#x?.y }; } }\n" +
      'export default String(A).replace(/\\s/g, "") === "classA{#x=1;static{}async*f(){return{...this.#x?.y};}}" && 7;',
  ],
};

/** forms.ts imports every form, and throws for one that gives a wrong value. */
function projectWithForms(more: Files): Repository {
  const files = Object.entries(FORMS).flatMap(([name, [index, others]]) =>
    Object.entries({ "index.ts": index, ...others }).map(
      ([file, text]) => [`${name}/${file}`, text] as const,
    ),
  );
  const checks = Object.keys(FORMS).map(
    (name, at) =>
      `import v${at} from "./${name}";\nif (v${at} !== 7) throw new Error("${name}: " + v${at});`,
  );
  return new Repository({
    ...PACKAGES,
    ...Object.fromEntries(files),
    "forms.ts": checks.join("\n"),
    ...more,
  });
}

const RUN = "run replica-sync --nodes 50 --trials 1 --backend wasm --no-report --set";
const COUNT = "gate --base HEAD --count --no-report --suite";
const USES = [
  {
    file: "a.bench.ts",
    line: `${COUNT} a.bench.ts`,
    text: benchOf({ run: "() => lib.EOL" }, "node:os"),
  },
  {
    file: "wasm-inputs.ts",
    line: `${COUNT} wasm-inputs.ts`,
    text: "export const name = 'f', sizes = [1], ts = (n: number) => n, wasm = ts, input = (n: number) => [n];",
  },
  { file: "filter.ts", line: `${RUN} filter=./filter.ts`, text: EXACT },
  {
    file: "sampler.ts",
    line: `${RUN} sampling=./sampler.ts`,
    text: "export const create = () => {}, peers = (node: number) => [(node + 1) % 50];",
  },
  {
    file: "scenario.ts",
    line: "run scenario.ts --trials 1 --backend wasm --no-report",
    text: "export default { name: 'a', protocol: 'push', nodes: 50 };",
  },
];

function run(repository: Repository, line: string) {
  return repository.hearsay(...line.split(" "));
}

describe.for(USES)("$file", ({ file, line, text }) => {
  it("loads every form, and warns once of the unreadable tsconfig.json", async () => {
    const { code, stderr } = await run(
      projectWithForms({ [file]: `import "./forms";\n${text}` }),
      line,
    );
    expect(code, stderr).toBe(0);
    expect(stderr.match(/warning: .*tsconfig.json/g)).toEqual([
      "warning: an unreadable tsconfig/tsconfig.json",
    ]);
  });

  it.for(sample(["ts", "js", "json"], 1))(
    "names the line of a syntax error in .%s",
    async (ending) => {
      const files = {
        [file]: `import "./lib/bad.${ending}";\n${text}`,
        [`lib/bad.${ending}`]: "[\n1,\n)",
      };
      const { code, stderr } = await run(new Repository(files), line);
      expect([code, stderr]).toEqual([2, expect.stringContaining(`lib/bad.${ending}:3: `)]);
      expect(stderr).not.toContain("--build");
    },
  );
});

it("warns of a missing `extends` that keeps only the base from loading", async () => {
  const repository = new Repository({
    "tsconfig.json": '{ "extends": "./base.json" }',
    "lib.ts": "export const one = 1;",
    "a.bench.ts": benchOf({ run: "() => lib.one" }, "@/lib"),
  });
  repository.write({ "base.json": tsconfig({ paths: { "@/*": ["./*"] } }) });
  const { stderr } = await run(repository, `${COUNT} a.bench.ts`);
  expect(stderr).toMatch(/warning: tsconfig\.json .*base\.json/);
});

/** Four lines, which esbuild turns into another number. */
const MOVING_LINES = "// a\n// b\ntype A = 1;\nenum B { a, b, c, d, e, f }\n";

it("names the user's line of an error in a compiled file", async () => {
  const text = `${MOVING_LINES}export function create() { throw new Error("no"); }\nexport const peers = () => [];`;
  const { stderr } = await run(new Repository({ "s.ts": text }), `${RUN} sampling=./s.ts`);
  expect(stderr).toContain("s.ts:5: create failed: no");
});

it("counts the steps of plain JavaScript at the user's line, and leaves nothing in the user's cache", async () => {
  keepStages("usage", "check");
  const cache = emptyFolder();
  vi.stubEnv("XDG_CACHE_HOME", cache);
  onTestFinished(() => void vi.unstubAllEnvs());
  const libraries = (passes: number): Files => {
    const code = `export function run() { let n = 0; const add = () => n++; for (let i = 0; i < ${passes}; i++) add(); return n > 0; }`;
    return { "compiled.ts": MOVING_LINES + code, "plain.js": code };
  };
  const repository = new Repository({
    ...libraries(100),
    "a.bench.ts": benchOf({ compiled: "() => lib.run()" }, "./compiled"),
    "b.bench.js": benchOf({ plain: "() => lib.run()" }, "./plain.js"),
  });
  repository.commit(libraries(200));
  const { code, rows } = await repository.gate("--base", "HEAD~1", "--count");
  expect([code, rows["compiled"]!.work!.head]).toEqual([1, rows["plain"]!.work!.head]);
  expect(JSON.stringify(rows["compiled"]!.work)).toContain(
    '"name":"run","file":"compiled.ts","line":5',
  );
  // What a benchmark's process compiles lasts only for one command.
  expect(existsSync(join(cache, "hearsay", "scripts"))).toBe(false);
});

it.for(sample(["absent", "old/lib/part"], 2))("advises no build for %s", async (specifier) => {
  const repository = new Repository({
    ...PACKAGES,
    "a.bench.js": benchOf({}, specifier),
  });
  const { code, stderr } = await run(repository, `${COUNT} a.bench.js`);
  expect([code, stderr]).toEqual([2, expect.stringContaining("Cannot find")]);
  expect(stderr).not.toMatch(/each commit|--build/);
});

it.for(["head", "base"] as const)("a %s that cannot be loaded asks for the build", async (side) => {
  const roots = {
    base: new Repository({ "a.js": "" }).folder,
    head: new Repository({ "a.js": "" }).folder,
  };
  const read = (root: string, id: string) =>
    root === roots[side]
      ? Promise.reject(new Error("run is not a function"))
      : Promise.resolve({ benches: [{ id, path: [], batches: [] }], notes: [], neverEnds: false });
  const added = { files: ["a.js"], mayBuild: true };
  await expect(
    declaredSuites(roots.base, roots.head, ["a.js"], () => {}, read, added),
  ).rejects.toThrow("run is not a function");
});

it("runs the files of @dapplion/benchmark with Mocha's globals", async (context) => {
  onlyInFull(context);
  keepStages("check");
  const lib = (passes: number): Files => ({
    "a.ts": `export function run() { let n = 0; for (let i = 0; i < ${passes}; i++) n += 2; return n > 0; }`,
  });
  const repository = new Repository({
    ...lib(100),
    "package.json": JSON.stringify({
      scripts: { benchmark: "benchmark 'test/perf/*.test.ts' --local" },
    }),
    "test/perf/a.test.ts": `import { itBench, setBenchOpts } from "@dapplion/benchmark";
import { run } from "../../a";
describe("tree", function () {
  this.timeout(0);
  setBenchOpts({ minMs: 1 });
  let size = 0;
  before("a title", function (done) { setTimeout(() => { this.size = 2; done(); }, 5); });
  beforeEach(function () { size = 3 * this.size; });
  itBench({ id: "run", beforeEach: () => size, fn: (n) => n === 6 && run() });
  describe.skip("skipped", () => itBench("no", run));
});`,
  });
  repository.commit(lib(1000));
  const { code, rows } = await repository.gate("--base", "HEAD~1", "--count");
  expect([code, Object.values(rows).map(({ id, flaws }) => [id, flaws])]).toEqual([
    1,
    [["test/perf/a.test/tree/run", undefined]],
  ]);
});
