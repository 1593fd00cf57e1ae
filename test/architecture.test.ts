/**
 * The house rules: who may import whom, where packages enter, twins, shape. The table below is the
 * rule; docs explain it. Each law is also tried on small bad examples, which it must find.
 */
import { dirname, join, relative } from "node:path";
import { describe, expect, it } from "vitest";
import {
  cycleViolations,
  importViolations,
  isProduct,
  longFunctionNotes,
  mirrorViolations,
  packageViolations,
  shapeViolations,
  tableViolations,
  type PackagePlaces,
  type Row,
  type Twins,
} from "./architecture/laws.js";
import { outsideSubset } from "../src/simulator/compile/subset.js";
import { readModules, readSources, type Module } from "./architecture/modules.js";

const LEAVES = [
  "src/shared/errors.ts",
  "src/shared/check.ts",
  "src/shared/units.ts",
  "src/shared/artifacts.ts", // node builtins besides the leaves
];
const CONTRACT = "src/protocols/protocol.ts";
const REGISTRY = "src/protocols/registry.ts";
const SCENARIO = "src/simulator/scenario/scenario.ts";

/** What all records share, below and above their schemas. */
const READING = ["classes", "json-text", "machine", "whole-file"].map(
  (name) => `src/records/${name}.ts`,
);
const COMMON = [...READING, "src/records/environment.ts", "src/records/record-text.ts"];
const SIMULATOR = ["compile", "engine", "metrics", "network", "programs", "scenario", "workers"]
  .map((folder) => `src/simulator/${folder}/*`)
  .concat("src/protocols/*");

/** From the bottom up. Every row may import the leaves; a row's own files may import each other. */
const TABLE: readonly Row[] = [
  { files: "assembly/memory.ts", may: [] },
  { files: "assembly/kernels/*", may: ["assembly/memory.ts"] },
  { files: "assembly/runtime/*", may: ["assembly/memory.ts", "assembly/kernels/*"] },
  { files: "assembly/views/*", may: ["assembly/memory.ts", "assembly/kernels/*"] },
  // What programs of users start from; their compiler sees nothing else.
  { files: "assembly/programs/*", may: [] },
  // What the steps of a protocol, ours or a user's, may import.
  {
    files: "assembly/steps.ts",
    may: ["assembly/memory.ts", "assembly/kernels/*", "assembly/runtime/*"],
  },
  {
    files: "src/protocols/shared/steps/*",
    may: ["assembly/steps.ts", "assembly/kernels/*", "assembly/runtime/*"],
  },
  { files: "src/protocols/{id}/names.ts", may: [] },
  {
    files: "src/protocols/{id}/steps*",
    may: [
      "assembly/steps.ts",
      "assembly/kernels/*",
      "assembly/runtime/*",
      "src/protocols/shared/steps/*",
      "src/protocols/{id}/names.ts",
    ],
  },
  { files: "assembly/protocols.ts", may: ["assembly/steps.ts", "src/protocols/*/steps.ts"] },
  {
    files: "assembly/engine.ts",
    may: ["assembly/kernels/*", "assembly/runtime/*", "assembly/views/*"],
  },
  { files: "assembly/index.ts", may: ["assembly/*", "src/protocols/{id}/steps*"] },
  ...LEAVES.map((files) => ({ files, may: [] })),
  // What the parts share.
  { files: "src/shared/memory/*", may: [] },
  { files: "src/shared/statistics/*", may: [] },
  { files: "src/shared/kernels/*", may: ["src/shared/memory/*"] },
  // The library: kernels as classes.
  {
    files: "src/library/*",
    // The words of the context are constants that both sides read.
    may: ["src/shared/*", "assembly/views/context.ts"],
  },
  // The simulator.
  { files: "src/simulator/settings/*", may: [] },
  {
    files: "src/simulator/network/*",
    may: ["src/shared/memory/*", "src/simulator/settings/*", "src/library/views/*"],
  },
  {
    files: CONTRACT,
    may: [],
    mayTypes: ["src/shared/kernels/*", "src/shared/memory/*", "src/simulator/network/*"],
  },
  {
    files: "src/protocols/all.ts",
    may: ["src/protocols/define.ts", "src/protocols/*/protocol.ts"],
  },
  { files: REGISTRY, may: ["src/protocols/all.ts", CONTRACT] },
  {
    files: "src/protocols/define.ts",
    may: [CONTRACT, "src/protocols/shared/*"],
    mayTypes: ["src/shared/memory/*"],
  },
  { files: "src/protocols/built.ts", may: [CONTRACT] },
  { files: "src/protocol.ts", may: ["src/protocols/*"] },
  // Protocols of users: from a folder to compiled files.
  {
    files: "src/simulator/compile/*",
    may: ["src/protocols/*"],
    mayTypes: ["src/shared/memory/*"],
  },
  {
    files: "src/protocols/shared/*",
    may: [CONTRACT, "src/simulator/network/*"],
    mayTypes: ["src/shared/memory/*"],
  },
  {
    files: "src/protocols/{id}/*",
    may: [CONTRACT, "src/protocols/define.ts", "src/protocols/shared/*", "src/simulator/network/*"],
  },
  {
    files: "src/simulator/metrics/*",
    // What detectors measure is read from records without their model.
    may: ["src/shared/memory/*", "src/shared/statistics/*", "src/protocols/shared/detector.ts"],
    mayTypes: [CONTRACT],
  },
  // A type alone, below the engine that plays it.
  {
    files: SCENARIO,
    may: [],
    mayTypes: ["src/simulator/network/*", "src/simulator/metrics/*", CONTRACT],
  },
  {
    files: "src/simulator/engine/*",
    // The words of the context are constants that both sides read.
    may: [
      CONTRACT,
      "src/shared/memory/*",
      "src/shared/kernels/*",
      "src/simulator/network/*",
      "src/simulator/metrics/*",
      "assembly/runtime/context.ts",
      "assembly/views/context.ts",
    ],
    mayTypes: ["src/library/views/*", SCENARIO],
  },
  // Nodes that are programs of users: the engine calls their host as it calls the steps of a model.
  {
    files: "src/simulator/programs/*",
    may: [
      "src/shared/kernels/*",
      "src/shared/memory/*",
      "src/protocols/shared/*",
      "assembly/runtime/context.ts",
    ],
    mayTypes: ["src/simulator/engine/*", CONTRACT],
  },
  {
    files: "src/simulator/workers/*",
    may: [
      "src/simulator/engine/*",
      "src/shared/kernels/*",
      "src/shared/memory/*",
      "src/simulator/programs/*",
      REGISTRY,
      "src/protocols/built.ts",
    ],
    mayTypes: ["src/simulator/metrics/*", CONTRACT],
  },
  {
    files: "src/simulator/scenario/*",
    may: [
      "src/protocols/*",
      "src/simulator/network/*",
      "src/simulator/settings/*",
      "src/simulator/metrics/*",
    ],
    mayTypes: [SCENARIO],
  },
  // Records: a folder for each kind, with its schema (record), what a report says of it (document) and its command.
  ...READING.map((files) => ({ files, may: [] })),
  {
    files: "src/records/{id}/record*",
    may: [...READING, "src/records/*/record*"],
    mayTypes: ["src/simulator/metrics/*"],
  },
  { files: "src/records/environment.ts", may: READING, mayTypes: ["src/records/*/record*"] },
  { files: "src/records/record-text.ts", may: [], mayTypes: ["src/records/*/record*"] },
  {
    files: "src/cli/records/record-head.ts",
    may: ["src/report/*", "src/records/*/record*", ...COMMON],
  },
  { files: "src/records/history/store/*", may: [...COMMON, "src/records/*/record*"] },
  // A trial whose every message is written down.
  {
    files: "src/simulator/microscope/*",
    may: [
      "src/simulator/engine/*",
      "src/shared/kernels/*",
      "src/shared/memory/*",
      "src/simulator/programs/*",
      "src/protocols/*",
      "src/records/*/record*",
      "assembly/runtime/context.ts",
    ],
    mayTypes: [SCENARIO],
  },
  // Statistics are arithmetic: a report is still rebuilt from a stored file alone.
  {
    files: "src/report/client/*",
    may: [
      "src/report/*",
      "src/records/*/document*",
      "src/records/*/record*",
      "src/shared/statistics/*",
      "src/simulator/metrics/*",
    ],
  },
  {
    files: "src/report/*",
    may: ["src/records/*/record*", "src/shared/statistics/*", "src/simulator/metrics/*"],
  },
  {
    files: "src/records/{id}/document*",
    may: [
      "src/records/*/document*",
      "src/report/*",
      "src/records/*/record*",
      "src/records/history/store/*",
      "src/shared/statistics/*",
      "src/simulator/metrics/*",
      ...COMMON,
    ],
  },
  {
    files: "src/cli/records/own-modules.ts",
    may: ["src/simulator/compile/*"],
    mayTypes: ["src/records/*/record*", "src/records/*/document*"],
  },
  {
    files: "src/cli/records/kinds.ts",
    may: [
      "src/cli/records/own-modules.ts",
      "src/records/*/document*",
      "src/records/*/record*",
      "src/report/*",
      ...COMMON,
    ],
  },
  {
    files: "src/simulator/run/*",
    may: [...SIMULATOR, "src/records/*/record*", "src/shared/*", ...COMMON],
  },
  // Trials on many machines.
  {
    files: "src/simulator/queue/*",
    may: [...SIMULATOR, "src/simulator/run/*", "src/records/*/record*", "src/shared/*"],
  },
  // Runs in the browser of a report's reader; the report only carries its bundle.
  {
    files: "src/simulator/panel/*",
    may: [
      "src/simulator/engine/*",
      "src/simulator/network/*",
      "src/simulator/run/raster.ts",
      "src/simulator/run/trial-record.ts",
      "src/protocols/*",
      "src/records/*/document*",
      "src/records/*/record*",
      "src/report/*",
      "src/shared/*",
    ],
    mayTypes: [SCENARIO],
  },
  // The gate: the paired sampler and its rule; what it measures is loaded through a path.
  { files: "src/gate/*", may: ["src/records/*/record*", "src/shared/statistics/*", ...COMMON] },
  {
    files: "src/terminal/*",
    may: ["src/report/*", "src/simulator/metrics/*", ...COMMON],
    mayTypes: [SCENARIO, "src/simulator/run/types.ts", "src/records/*/record*"],
  },
  // Files as commands read them.
  {
    files: "src/records/{id}/files.ts",
    may: [
      "src/records/*/files.ts",
      "src/records/*/record*",
      "src/gate/*",
      "src/report/*",
      ...COMMON,
    ],
  },
  {
    files: "src/cli/records/read.ts",
    may: ["src/records/*/files.ts", "src/records/*/record*", ...COMMON],
    mayTypes: ["src/cli/records/kinds.ts"],
  },
  {
    files: "src/records/{id}/command*",
    may: [
      ...["gate", "library", "protocols", "report", "shared", "simulator", "terminal"].map(
        (folder) => `src/${folder}/*`,
      ),
      "src/records/*",
    ],
  },
  {
    files: "src/index.ts",
    may: ["library", "protocols", "records", "shared", "simulator"].map(
      (folder) => `src/${folder}/*`,
    ),
  },
  { files: "src/cli/*", may: ["src/*"] },
  { files: "bench/*", may: ["src/*"] },
].map((row) => ({
  ...row,
  may: [...row.may, ...(/^assembly|steps|names/.test(row.files) ? [] : LEAVES)],
}));

/** Where each third-party package enters, so that it can be replaced there. */
const PACKAGES: PackagePlaces = {
  commander: ["src/cli/*", "src/cli/terminal/exit.ts", "src/records/*/command*"],
  zod: ["src/records/*", "src/simulator/scenario/*"],
  yaml: ["src/simulator/scenario/*", "src/records/timing/accept.ts"],
  piscina: ["src/simulator/workers/*"],
  sax: ["src/simulator/network/files/graph-xml.ts"],
  yauzl: ["src/simulator/network/files/zip.ts"],
  pg: ["src/shared/postgres/*", "src/records/history/postgres.ts", "src/simulator/queue/*"],
  "pg-boss": ["src/simulator/queue/*"],
  "chart.js": ["src/report/*"],
  "chartjs-chart-error-bars": ["src/report/*"],
  "chartjs-plugin-annotation": ["src/report/*"],
  tinybench: ["bench/*"],
  // Real nodes, which have a lockfile of their own.
  ...Object.fromEntries(
    ["@libp2p/gossipsub", "@libp2p/identify", "@libp2p/plaintext", "@libp2p/tcp", "@libp2p/yamux"]
      .concat("libp2p", "bittorrent-dht", "k-rpc", "k-rpc-socket")
      .map((name) => [name, ["bench/fidelity/npm/*"]]),
  ),
  // Peers that the kernels are measured against.
  ...Object.fromEntries(
    ["bloomfilter", "bloom-filters", "pure-rand", "xxhash-wasm", "merkletreejs"].map((peer) => [
      peer,
      ["bench/*"],
    ]),
  ),
  // The compilers of protocols, where a user has one.
  assemblyscript: ["src/simulator/compile/*"],
  esbuild: ["src/simulator/compile/*"],
  // Files named at run time: a user's scenario, the built TypeScript backend, the built benches. The compiler of steps is
  // named so too, since its types would change those of all files.
  "(computed)": [
    "src/simulator/compile/compile.ts",
    "src/protocols/built.ts",
    "src/simulator/scenario/*",
    "src/shared/kernels/*",
    "src/cli/*",
    "src/records/*/command*",
    "src/gate/*",
  ],
};

const INDEXES = [
  "src/index.ts",
  "assembly/engine.ts",
  "assembly/index.ts",
  "assembly/programs/typescript/node.ts",
  "assembly/protocols.ts",
  "assembly/steps.ts",
  "src/protocol.ts",
];

const root = join(import.meta.dirname, "..");
const sources = readSources(root, ["src", "assembly", "bench", "test"]);
const modules = readModules(sources);

function twins(all: readonly Module[]): Twins[] {
  const kernels = all.filter(({ path }) => path.startsWith("assembly/kernels/"));
  return [
    { assembly: "assembly/memory.ts", twin: "src/shared/kernels/memory.ts", extra: ["bindMemory"] },
    ...kernels.map(({ path }) => {
      return { assembly: path, twin: path.replace("assembly/", "src/shared/"), extra: [] };
    }),
  ];
}

describe("this repository", () => {
  it("was read: modules, imports and functions were found", () => {
    const product = modules.filter(isProduct);
    expect(product.length).toBeGreaterThan(15);
    expect(product.flatMap(({ imports }) => imports).length).toBeGreaterThan(15);
    expect(modules.flatMap(({ functions }) => functions).length).toBeGreaterThan(50);
    const own = modules.find(({ path }) => path === "test/architecture.test.ts");
    expect(own?.imports.map(({ target }) => target)).toContain("test/architecture/laws.ts");
  });

  it("imports downwards only", () => {
    expect(importViolations(modules, TABLE)).toEqual([]);
  });

  it("has an import table that is an order, but for the leaves", () => {
    expect(tableViolations(TABLE.filter(({ files }) => !LEAVES.includes(files)))).toEqual([]);
  });

  it("has no import cycle, type-only imports included", () => {
    expect(cycleViolations(modules)).toEqual([]);
  });

  it("lets each third-party package enter in one place", () => {
    expect(packageViolations(modules, PACKAGES)).toEqual([]);
  });

  it("uses named exports, re-exports in the two index files, and files within their budget", () => {
    expect(shapeViolations(modules, INDEXES)).toEqual([]);
    expect(longFunctionNotes(modules)).toEqual([]);
  });

  it("replaces modules and clocks only in tests with a process of their own; see vitest.config.ts", () => {
    const shared = [...sources].filter(([path]) =>
      /^(src|test\/published)\/.*\.test\.ts$/.test(path),
    );
    expect(shared.length).toBeGreaterThan(50);
    const replacing = /\bvi\.(mock|doMock|stubGlobal|useFakeTimers)\(/;
    expect(shared.flatMap(([path, text]) => (replacing.test(text) ? [path] : []))).toEqual([]);
  });

  it("gives every word of the context one place", () => {
    const text = sources.get("assembly/runtime/context.ts")!;
    const words = text.slice(0, text.indexOf("export const FIELDS"));
    /** Names that begin a table of so many words. */
    const tables: Readonly<Record<string, number>> = { TURNS: 12 };
    // Limits, and the one place that counts doubles, are no words.
    const isWord = (name: string): boolean => !name.endsWith("_MAX") && name !== "TICKS_PER_MS";
    const owners = new Map<number, string[]>();
    for (const [, name = "", at] of words.matchAll(/^export const (\w+): u32 = (\d+);/gm)) {
      for (let word = 0; isWord(name) && word < (tables[name] ?? 1); word++) {
        owners.set(Number(at) + word, [...(owners.get(Number(at) + word) ?? []), name]);
      }
    }
    expect(owners.size).toBeGreaterThan(100);
    expect([...owners.values()].filter(({ length }) => length > 1)).toEqual([]);
  });

  it("mirrors every kernel that is not portable", () => {
    const paths = new Set(modules.map(({ path }) => path));
    const isForBoth = ({ path }: Module): boolean =>
      path.startsWith("assembly/kernels/") &&
      !paths.has(path.replace("assembly/", "src/shared/")) &&
      outsideSubset(sources.get(path)!) === undefined;
    const pairs = twins(modules.filter((module) => !isForBoth(module)));
    expect(pairs.length).toBeGreaterThan(1);
    expect(mirrorViolations(modules, pairs)).toEqual([]);
  });
});

/** Modules from texts by path. */
function example(texts: Readonly<Record<string, string>>): readonly Module[] {
  return readModules(new Map(Object.entries(texts)));
}

/** Violations of the import table when `from` has the line `code`, in which TARGET means the path to `target`. */
function importing(from: string, target: string, code: string): string[] {
  const path = `./${relative(dirname(from), target)}`.replace(
    /\.ts$/,
    target.startsWith("assembly/") ? "" : ".js",
  );
  const texts = { [from]: code.replace("TARGET", path), [target]: "export const a = 1;\n" };
  return importViolations(example(texts), TABLE);
}

describe("the import law", () => {
  it("accepts what the table allows", () => {
    const code = 'import { a } from "TARGET";';
    expect(importing("src/shared/kernels/random.ts", "src/shared/memory/layout.ts", code)).toEqual(
      [],
    );
    const leaf = 'import { a } from "TARGET";';
    expect(importing("src/simulator/network/grid.ts", "src/shared/errors.ts", leaf)).toEqual([]);
    const portable = 'import { a } from "TARGET";';
    expect(importing("src/protocols/push/steps.ts", "assembly/runtime/wheel.ts", portable)).toEqual(
      [],
    );
  });

  it.each([
    ["src/shared/memory/layout.ts", "src/simulator/engine/run.ts", 'import { a } from "TARGET";'],
    [
      "src/simulator/network/grid.ts",
      "src/shared/kernels/random.ts",
      'import { a } from "TARGET";',
    ],
    ["src/simulator/engine/run.ts", "src/protocols/registry.ts", 'import { a } from "TARGET";'],
    [
      "src/simulator/engine/run.ts",
      "src/protocols/push/protocol.ts",
      'import type { a } from "TARGET";',
    ],
    [
      "src/report/documents/run/page.ts",
      "src/simulator/engine/run.ts",
      'import type { a } from "TARGET";',
    ],
    ["src/records/run/record.ts", "src/simulator/metrics/load.ts", 'import { a } from "TARGET";'],
    ["src/simulator/run/run.ts", "src/cli/main.ts", 'const a = await import("TARGET");'],
    ["src/shared/errors.ts", "src/cli/main.ts", 'export { a } from "TARGET";'],
    ["src/shared/units.ts", "src/shared/memory/layout.ts", 'type A = import("TARGET").A;'],
    ["src/simulator/scenario/load.ts", "src/simulator/run/types.ts", 'import { a } from "TARGET";'],
    ["assembly/kernels/random.ts", "assembly/runtime/wheel.ts", 'import { a } from "TARGET";'],
    ["assembly/kernels/random.ts", "src/shared/errors.ts", 'import { a } from "TARGET";'],
    ["src/shared/kernels/wasm.ts", "assembly/index.ts", 'import { a } from "TARGET";'],
    ["src/cli/main.ts", "bench/kernels.ts", 'import { a } from "TARGET";'],
  ])("finds %s importing %s", (from, target, code) => {
    const found = importing(from, target, code);
    expect(found).toHaveLength(1);
    expect(found[0]).toContain(`${from}:1:`);
    expect(found[0]).toContain(target);
  });

  it("finds a protocol importing another, on both sides, and not its own files", () => {
    const code = 'import { a } from "./rule.js";\nimport { b } from "../pull/rule.js";';
    const found = importViolations(
      example({
        "src/protocols/push/protocol.ts": code,
        "src/protocols/push/rule.ts": "",
        "src/protocols/pull/rule.ts": "",
        "src/protocols/push/steps.ts":
          'import { b } from "./steps/a";\nimport { c } from "../pull/steps";',
        "src/protocols/push/steps/a.ts": "",
        "src/protocols/pull/steps.ts": "",
      }),
      TABLE,
    );
    expect(found).toHaveLength(2);
    expect(found[0]).toContain("src/protocols/push/protocol.ts:2:");
    expect(found[1]).toContain("src/protocols/push/steps.ts:2:");
  });

  it("finds files without a row, imports that lead nowhere, and imports of tests", () => {
    expect(importViolations(example({ "src/utils/x.ts": "" }), TABLE)[0]).toContain("no row");
    const lost = example({ "src/shared/memory/layout.ts": 'import "./gone.js";' });
    expect(importViolations(lost, TABLE)[0]).toContain("leads to no module");
    const test = 'import { a } from "TARGET";';
    const found = importing(
      "src/shared/memory/layout.ts",
      "src/shared/memory/layout.test.ts",
      test,
    );
    expect(found[0]).toContain("imports the test");
  });

  it("finds a table that is no order", () => {
    const rows = [
      { files: "src/a/*", may: ["src/b/*"] },
      { files: "src/b/*", may: [], mayTypes: ["src/a/deep.ts"] },
    ];
    expect(tableViolations(rows)).toHaveLength(1);
  });
});

describe("the other laws", () => {
  it("find cycles of values and of types, and none in a diamond", () => {
    const cycle = example({
      "src/shared/memory/a.ts": 'import { b } from "./b.js";',
      "src/shared/memory/b.ts": 'import type { c } from "./c.js";',
      "src/shared/memory/c.ts": 'export type A = import("./a.js").A;',
    });
    expect(cycleViolations(cycle)).toEqual([
      "cycle: src/shared/memory/a.ts -> src/shared/memory/b.ts -> src/shared/memory/c.ts -> src/shared/memory/a.ts",
    ]);
    const diamond = example({
      "a.ts": 'import "./b.js"; import "./c.js";',
      "b.ts": 'import "./d.js";',
      "c.ts": 'import "./d.js";',
      "d.ts": "",
    });
    expect(cycleViolations(diamond)).toEqual([]);
    expect(cycleViolations(example({ "a.ts": 'import "./a.js";' }))).toEqual([
      "cycle: a.ts -> a.ts",
    ]);
  });

  it("find a package at a second place and a package without a place", () => {
    const found = packageViolations(
      example({
        "src/cli/main.ts": 'import { Command } from "commander";\nimport "node:fs";',
        "src/simulator/run/run.ts": 'import { Command } from "commander";',
        "src/report/page.ts": 'import { Chart } from "chart.js/auto";\nimport x from "@scope/x/y";',
        "src/simulator/run/run.test.ts": 'import fc from "fast-check";',
      }),
      PACKAGES,
    );
    expect(found).toEqual([
      "src/simulator/run/run.ts:1: commander enters only in src/cli/*, src/cli/terminal/exit.ts, src/records/*/command*",
      "src/report/page.ts:2: @scope/x has no place",
    ]);
  });

  it("find default exports, re-exports and long files", () => {
    const found = shapeViolations(
      example({
        "src/index.ts": 'export * from "./errors.js";',
        "src/a.ts": "export default 1;",
        "src/b.ts": "export default function f() {}",
        "src/c.ts": "const x = 1;\nexport { x as default };",
        "src/d.ts": 'export { a } from "./a.js";',
        "src/e.ts": 'import { a } from "./a.js";\nexport { a as b };',
        "src/f.ts": "const own = 1;\nexport { own };",
        "src/g.ts": "\n".repeat(501),
        "src/h.ts": "\n".repeat(500),
        "src/g.test.ts": "\n".repeat(501),
      }),
      INDEXES,
    );
    expect(found).toEqual([
      "src/a.ts:1: default export",
      "src/b.ts:1: default export",
      "src/c.ts:2: default export",
      "src/d.ts:1: re-export",
      "src/e.ts:2: re-export",
      "src/g.ts: 501 lines, the limit is 500",
    ]);
  });

  it("note a function over 70 lines", () => {
    const body = (lines: number): string => `{\n${"x();\n".repeat(lines - 2)}}\n`;
    const notes = longFunctionNotes(
      example({ "src/a.ts": `function f() ${body(70)}const g = () => ${body(71)}` }),
    );
    expect(notes).toEqual(["src/a.ts:71: g has 71 lines"]);
  });

  it("find twins that are missing or differ", () => {
    const all = example({
      "assembly/memory.ts": "export function getU8(base: u32, index: u32): u32 { return 0; }",
      "src/shared/kernels/memory.ts":
        "export function getU8(base: number): number { return 0; }\nexport function bindMemory() {}",
      "assembly/kernels/bloom.ts": "export function add(a: u32): void {}",
      "assembly/kernels/random.ts":
        "export function draw(a: u32): void {}\nfunction own(): void {}",
      "src/shared/kernels/random.ts": "export function drew(a: number): void {}",
    });
    expect(mirrorViolations(all, twins(all))).toEqual([
      "src/shared/kernels/memory.ts: getU8 takes 1 parameters, 2 in assembly/memory.ts",
      "assembly/kernels/bloom.ts: its twin src/shared/kernels/bloom.ts is missing",
      "src/shared/kernels/random.ts: draw of assembly/kernels/random.ts is missing",
      "src/shared/kernels/random.ts: drew is not in assembly/kernels/random.ts",
    ]);
  });
});
