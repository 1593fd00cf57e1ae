/** Counting with real processes and commits. No assertion depends on a time. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { onlyInFull, sample } from "../../sample.js";
import { benchOf, keepStages, Repository, skipStages, type Files } from "../repository.js";

skipStages("usage", "check");

const COUNT = ["--base", "HEAD~1", "--count"];

/** 8 steps in each pass, and 10 others. */
const spin = (name: string, passes: number): string =>
  `export function ${name}() {\n  let n = 0;\n  for (let i = 0; i < ${passes}; i++) n += 2;\n  return n;\n}\n`;

/** Exports f(n), which takes 5 n + 1 instructions. */
const LOOP = Buffer.from(
  "0061736d0100000001060160017f017f03020100070501016600000a12011000034020004101" +
    "6b22000d000b20000b",
  "hex",
);

it("counts JavaScript, WebAssembly and workers exactly, and names the function", async () => {
  const lib = (
    passes: number,
    comment = "",
  ): string => `${comment}import { readFileSync } from "node:fs";
import { Worker } from "node:worker_threads";
${spin("plain", passes)}${spin("same", 1000)}
const { f } = (await WebAssembly.instantiate(readFileSync("loop.wasm"))).instance.exports;
export const wasm = () => f(${passes});
export const random = () => Array.from({ length: Math.floor(99 * Math.random()) }, (_, at) => at);
export const unsteady = () => Array.from({ length: process.pid % 4096 }, (_, at) => at);
let cells;
export function blocked() {
  if (cells === undefined) {
    cells = new Int32Array(new SharedArrayBuffer(4));
    new Worker(new URL("worker.js", import.meta.url), { workerData: cells }).unref();
  }
  Atomics.store(cells, 0, 1);
  Atomics.notify(cells, 0);
  while (Atomics.wait(cells, 0, 1) === "ok" && Atomics.load(cells, 0) === 1);
}
`;
  const worker = (
    passes: number,
  ): string => `import { workerData as cells } from "node:worker_threads";
${spin("inWorker", passes)}
for (;;) { Atomics.wait(cells, 0, 0); if (Atomics.load(cells, 0) === 1) serve(); }
function serve() { inWorker(); Atomics.store(cells, 0, 0); Atomics.notify(cells, 0); }`;
  const names = ["plain", "same", "wasm", "random", "unsteady", "blocked"];
  const repository = new Repository({
    "lib.js": lib(1000),
    "worker.js": worker(100_000),
    "loop.wasm": LOOP,
    "a.bench.js": benchOf(Object.fromEntries(names.map((name) => [name, `lib.${name}`]))),
  });
  repository.commit({ "lib.js": lib(1050, "// A comment.\n"), "worker.js": worker(110_000) });
  const { code, rows } = await repository.gate(...COUNT, "--markdown", "comment.md");
  expect(code).toBe(1);
  expect(rows["plain"]).toMatchObject({
    exact: { base: 8 * 1000 + 13, head: 8 * 1050 + 13 },
    verdict: { state: "regressed", reason: "counts" },
    work: { functions: [{ name: "plain", file: "lib.js", line: 4, isEdited: true }] },
  });
  const wasm = { name: "f", file: "loop.wasm", base: 5001, head: 5251 };
  expect(rows["wasm"]!.work!.functions[0]).toMatchObject(wasm);
  const inWorker = { name: "inWorker", file: "worker.js", line: 2, base: 800_013, head: 880_013 };
  expect(rows["blocked"]!.work!.functions[0]).toMatchObject(inWorker);
  for (const name of ["same", "random"]) {
    expect(rows[name]).toMatchObject({
      verdict: { state: "equivalent", reason: "counts" },
      work: { isEqual: true, isUnedited: true, changedFiles: ["lib.js"] },
    });
  }
  expect(rows["unsteady"]).toMatchObject({ exact: null, verdict: { state: "inconclusive" } });
  const comment = readFileSync(join(repository.folder, "comment.md"), "utf8").replaceAll("\\", "");
  expect(comment).toContain("plain (lib.js:4): 8,013 → 8,413 steps, edited");
  expect(comment).toContain("a/unsteady: not repeatable");
});

it("calls a row the same work only when all that it loaded or read is the same", async () => {
  const readers = {
    none: "0",
    read: 'fs.readFileSync("data.md")',
    promised: 'await fs.promises.readFile(new URL("data.md", import.meta.url))',
    variables: 'process.loadEnvFile("variables.md")',
    commented: '(await import("./noted.js")).f() + (await import("./typed.ts")).f()',
    required: '(await import("./noted.cjs")).f() + createRequire(import.meta.url)("./other.cjs")',
    text: 'String((await import("./noted.js")).f)',
    parsed: '(await import("./noted.js")) && fs.readFileSync("noted.js")',
    listed: 'fs.readdirSync("inputs", { recursive: true })',
    spawned: 'execFileSync("git", ["--version"])',
  };
  const head =
    'import fs from "node:fs";\nimport { execFileSync } from "node:child_process";\nimport { createRequire } from "node:module";\n';
  const chosen = ["none", ...sample(Object.keys(readers).slice(1), 3)];
  const files = Object.entries(readers)
    .filter(([name]) => chosen.includes(name))
    .flatMap(([name, read]) => [
      [`${name}.js`, `${head}const data = ${read};\nexport const run = () => String(data);`],
      [`${name}.bench.js`, benchOf({ [name]: "lib.run" }, `./${name}.js`)],
    ]);
  const changing = (word: string): Files => ({
    "data.md": word,
    "variables.md": `WORD=${word}`,
    "noted.js": `export function f() { /* ${word} */ }`,
    "noted.cjs": `exports.f = () => { /* ${word} */ };`,
    "other.cjs": `module.exports = 1; // ${word}`,
    "typed.ts": `export function f(): "${word}" | void {}`,
    [`inputs/inner/${word}.png`]: "",
  });
  const data = changing("old");
  const repository = new Repository({ ...(Object.fromEntries(files) as object), ...data });
  repository.commit({ ...changing("newer"), "README.md": "" });
  const { rows } = await repository.gate(...COUNT);
  const found = Object.entries(rows).map(([name, { verdict, work }]) => {
    const cause = work!.unseen ?? work!.changedFiles.join();
    return `${name}: ${verdict.reason === "same-work" ? "the same" : cause}`;
  });
  const wanted = [
    "commented: the same",
    "listed: inputs",
    "none: the same",
    "parsed: noted.js",
    "promised: data.md",
    "read: data.md",
    "required: the same",
    "spawned: starts another process",
    "text: noted.js",
    "variables: variables.md,(environment variables)",
  ];
  expect(found).toEqual(wanted.filter((line) => chosen.includes(line.split(":")[0]!)));
  const timed = await repository.gate("--base", "HEAD~1", "--strict", "--suite", "none.bench.js");
  // This file alone does not load the changed typed.ts, so --strict fails.
  expect([timed.code, timed.record.rows.flatMap(({ rounds }) => rounds)]).toEqual([3, []]);
  expect(timed.rows["none"]!.unmeasured?.files).toEqual(["typed.ts"]);
  expect(timed.rows["none"]!.verdict).toMatchObject({ state: "equivalent", reason: "same-work" });
});

it("a comment inside the function of a task leaves it the same work", async () => {
  const repository = new Repository({
    "lib.js": spin("mix", 10),
    "a.bench.js": benchOf({ mix: "lib.mix" }),
  });
  repository.commit({ "lib.js": spin("mix", 10).replace("let n", "/* A note. */ let n") });
  expect((await repository.gate(...COUNT)).rows["mix"]!.verdict.reason).toBe("same-work");
});

it("names changed functions that run only in the first calls, or after the call", async (context) => {
  onlyInFull(context);
  const lib = (passes: number, isLater: boolean): string => {
    const later = (by: string): string => (isLater ? `${by}(moved)` : "moved()");
    return `${spin("miss", passes)}${spin("warm", passes)}${spin("moved", 100)}${spin("build", passes)}
const cache = new Map();
let call = 0, table;
export const cached = () => cache.get(++call & 63) ?? cache.set(call & 63, miss());
export const lazy = () => (table ??= build());
export const immediate = async () => void ${later("setImmediate")};
export const microtask = () => void ${later("queueMicrotask")};
export const timer = () => void ${later("setTimeout")};
export const awaited = async () => (await new Promise(setImmediate), warm());
export const rare = () => ++call % 500 === 0 && warm();
`;
  };
  const names = ["cached", "lazy", "immediate", "microtask", "timer", "awaited", "rare", "warm"];
  const repository = new Repository({
    "lib.js": lib(100, false),
    "a.bench.js": benchOf(Object.fromEntries(names.map((name) => [name, `lib.${name}`]))),
  });
  repository.commit({ "lib.js": lib(200, true) });
  const { rows } = await repository.gate(...COUNT, "--markdown", "comment.md");
  const found = Object.values(rows).map(({ work }) =>
    work!.outside?.map(({ name, when }) => `${name} ${when}`).join(),
  );
  const moved = ["moved after", "moved after", "moved after"];
  expect(found).toEqual(["miss first", "build first", ...moved, undefined, undefined, undefined]);
  const comment = readFileSync(join(repository.folder, "comment.md"), "utf8").replaceAll("\\", "");
  expect(comment).toContain("a/cached: miss (lib.js:1) ran only in the first calls");
  expect(comment).toContain("3 benchmarks: moved (lib.js:11) ran after the call had returned");
});

it("waits for a timer that only the first call sets", async () => {
  const lib = (passes: number): string => `${spin("flush", passes)}
let timer;
export const batch = () => void (timer ??= setTimeout(flush, 100)).refresh();
`;
  const repository = new Repository({
    "lib.js": lib(100),
    "a.bench.js": benchOf({ batch: "lib.batch" }),
  });
  repository.commit({ "lib.js": lib(500) });
  const { rows } = await repository.gate(...COUNT);
  expect(rows["batch"]!.work!.outside).toMatchObject([{ name: "flush", when: "after" }]);
});

const library = (work: string): string =>
  `let calls = 0;\nexport function write(n) {\n  for (let i = ${work}; i > 0; i--) n ^= i;\n  return n;\n}\n`;

it("runs a changed bench file on both sides, follows a renamed task, and finds rare calls", async (context) => {
  onlyInFull(context);
  const tasks = { write: "() => lib.write(1000)", old: "() => lib.write(50)" };
  const repository = new Repository({ "lib.js": library("n"), "a.bench.js": benchOf(tasks) });
  const halved = { write: "() => lib.write(500)", young: tasks.old };
  repository.commit({ "lib.js": library("2 * n"), "a.bench.js": benchOf(halved) });
  const shared = await repository.gate(...COUNT);
  expect([shared.code, Object.keys(shared.rows)]).toEqual([1, ["write", "young"]]);
  expect(Math.exp(shared.rows["write"]!.verdict.delta!)).toBeCloseTo(2, 1);
  expect(shared.rows["young"]!.bench).toEqual({ shared: "a.bench.js", renamedFrom: "a/old" });

  // The head's file does not run on the base.
  const calling = { ...halved, write: "() => lib.fresh(500)" };
  const fresh = `${library("++calls % 4000 === 0 ? 8002 * n : 2 * n")}export const fresh = write;`;
  repository.commit({ "lib.js": fresh, "a.bench.js": benchOf(calling) });
  const { rows } = await repository.gate(...COUNT);
  expect(rows["write"]!.bench).toEqual({ differs: ["a.bench.js"] });
  expect(Math.exp(rows["write"]!.verdict.delta!)).toBeCloseTo(2, 1);
});

it("measures the working tree with its submodules, and writes profiles", async (context) => {
  onlyInFull(context);
  keepStages("usage", "check");
  const inner = new Repository({ "lib.js": spin("mix", 1000) });
  const repository = new Repository({
    "a.bench.js": benchOf({ mix: "lib.mix" }, "./inner/lib.js"),
  });
  repository.git("submodule", "add", inner.folder, "inner");
  repository.commit({});
  expect((await repository.hearsay("gate")).stderr).toContain("has no edits");
  repository.write({ "inner/lib.js": spin("mix", 500) });
  const before = repository.git("status", "--porcelain");
  const { code, rows, record } = await repository.gate("--count", "--profile");
  expect([code, record.header.commits.head]).toEqual([0, "working tree"]);
  expect(rows["mix"]).toMatchObject({ exact: { head: 4013 }, verdict: { state: "improved" } });
  expect(repository.git("status", "--porcelain", "--", ":!reports")).toBe(before);
  const { files, functions } = rows["mix"]!.profile!;
  expect(functions).toContainEqual(
    expect.objectContaining({ name: "mix", file: "inner/lib.js", line: 1 }),
  );
  const { nodes } = JSON.parse(readFileSync(join(repository.folder, files.base), "utf8")) as {
    nodes: { callFrame: { functionName: string; url: string } }[];
  };
  const { url } = nodes.find(({ callFrame }) => callFrame.functionName === "mix")!.callFrame;
  expect(existsSync(new URL(url))).toBe(true);

  const committed = await repository.gate("--base", "HEAD");
  expect(committed.stderr).toContain("ignoring uncommitted changes: inner");
  expect(committed.rows["mix"]!.verdict.reason).toBe("same-work");
});

it("takes none of its own results for an edit", async (context) => {
  onlyInFull(context);
  const repository = new Repository({
    "lib.js": spin("mix", 1000),
    "a.bench.js": benchOf({ mix: "lib.mix" }),
  });
  const gate = (...flags: string[]) => repository.hearsay("gate", "--csv", "rows.csv", ...flags);
  for (const out of ["to/a.html", "results/"]) {
    const { code, stderr } = await gate("--base", "HEAD", "-o", out);
    expect(code, stderr).toBe(0);
  }
  expect((await gate("-o", "to/b.html")).stderr).toContain("has no edits");
  repository.write({ "to/mine.html": "<p>mine</p>" });
  const withoutResults = "test ! -e results -a ! -e to/a.html";
  const { code, stderr } = await gate("-o", "to/b.html", "--build", withoutResults);
  expect(code, stderr).toBe(0);
});

it("says first that the base has moved on, and takes the merge base for three dots", async (context) => {
  onlyInFull(context);
  const repository = new Repository({
    "lib.js": spin("mix", 1000),
    "a.bench.js": benchOf({ mix: "lib.mix" }),
  });
  repository.git("branch", "trunk", repository.commit({ "lib.js": spin("mix", 100) }));
  repository.git("checkout", "-b", "release", "HEAD~1");
  repository.commit({ "package.json": '{ "type": "module", "version": "2.0.0" }' });
  const tip = await repository.hearsay("gate", "--base", "trunk", "--count", "--no-report");
  expect(tip.code).toBe(1);
  expect(tip.stdout).toMatch(/The base has moved on: trunk has 1 commit.*does more work/s);
  const { code, record, rows } = await repository.gate("--base", "trunk...");
  expect([code, record.header.baseAhead]).toEqual([0, undefined]);
  expect(rows["mix"]!.verdict.reason).toBe("same-work");
});

it("names the cause in a shallow clone", async () => {
  const repository = new Repository({});
  const head = repository.commit({});
  repository.write({ ".git/shallow": `${head}\n` });
  const { code, stderr } = await repository.hearsay("gate", "--base", "HEAD~1");
  expect([code, stderr]).toEqual([2, expect.stringContaining("git fetch --unshallow")]);
});

it("counts past commits with today's bench, once each, and writes their trend", async (context) => {
  onlyInFull(context);
  const repository = new Repository({ "lib.js": "broken(" });
  repository.commit({ "lib.js": spin("mix", 1000) });
  const slower = repository.commit({ "lib.js": spin("mix", 1100) });
  repository.commit({ "a.bench.js": benchOf({ mix: "lib.mix" }) });
  const first = await repository.hearsay("history", "measure", "--last", "4", "--count");
  expect(first.stdout).toContain("3 commits measured, 0 already recorded, 1 skipped");
  expect(first.stdout).toMatch(new RegExp(`a/mix +8,813 +\\+9.98 % +${slower.slice(0, 7)}`));
  expect(readFileSync(join(repository.folder, "reports/trend.html"), "utf8")).toContain(
    "more work than at",
  );
  const again = await repository.hearsay("history", "measure", "HEAD~2..", "--count");
  expect(again.stdout).toContain("0 commits measured, 2 already recorded, 0 skipped");
});

it("names the functions of a user's AssemblyScript, and does not count its compiler", async (context) => {
  onlyInFull(context);
  const source = (passes: number): string => `export function f(n: i32): i32 {
  return down(n + ${passes}) & 0;
}
function down(n: i32): i32 {
  return n < 2 ? n : down(n - 1) + down(n - 2);
}
`;
  const repository = new Repository({
    "own/f.as.ts": source(5),
    "own/wasm-inputs.ts": `export const name = "f", ts = { f: () => 0 }.f, wasm = "./f.as.ts";
export const sizes = [4];
export const input = (size: number) => [size];`,
  });
  repository.commit({ "own/f.as.ts": source(6) });
  vi.stubEnv("XDG_CACHE_HOME", join(repository.folder, "node_modules", "empty-cache"));
  onTestFinished(() => void vi.unstubAllEnvs());
  const { rows } = await repository.gate(...COUNT);
  const { functions, changedFiles, ...work } = rows["wasm"]!.work!;
  expect(functions[0]).toMatchObject({ name: "down", file: "own/f.as.ts", line: 4 });
  expect(work).toMatchObject({ isRepeatable: true, unseen: null });
  expect(changedFiles[0]).toBe("own/f.as.ts");
});
