/** The check that a row measures what it claims: benches with a flaw, and ordinary ones that look like them. */
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { benchmarkProvider } from "../../../src/harness/bench/provider.js";
import { callFlaws } from "../../../src/harness/measures/checks/pair.js";
import { parseTimingRecord } from "../../../src/records/timing/record.js";
import { packageRoot } from "../../../src/shared/artifacts.js";
import { hearsayHere } from "../../cli/in-process.js";
import { onlyInFull, sample } from "../../sample.js";
import { projectWith } from "../project.js";
import { benchOf, Repository, skipStages } from "../repository.js";
import { symlinkSync } from "node:fs";

skipStages("usage");

const LIB = `
export { pbkdf2, pbkdf2Sync } from "node:crypto";
export { readFile } from "node:fs/promises";
export { gzipSync } from "node:zlib";
import { createReadStream } from "node:fs";
import { text } from "node:stream/consumers";
export const streamed = () => text(createReadStream("lib.js"));
export const list = (n) => Array.from({ length: n }, (_, i) => (i * 7919) % 1009);
export const sum = (items) => { let all = 0; for (const item of items) all += item; return all; };
export const [a, b, c, d, e, pool] = [500, 500, 500, 500, 100, 100].map(list);
export const [long, topped] = [100_000, 500].map(list), store = new Map();
export const byValue = (x, y) => x - y;
export function drain(queue) { let all = 0; while (queue.length > 0) all += queue.pop(); return all; }
export function* doubled(items) { for (const item of items) yield 2 * item; }
export async function later() { await null; return sum(list(100)); }
let table;
export function lookUp(at) { if (!table) { table = []; for (let i = 0; i < 65536; i++) table.push(i); } return table[at]; }
const known = new Map();
export function fib(n) { if (!known.has(n)) known.set(n, n < 2 ? n : fib(n - 1) + fib(n - 2)); return known.get(n); }
const texts = new Map(), squares = [], cells = new Int32Array(4096);
export const cached = (n) => texts.has(n) ? { hit: true, value: texts.get(n) } : { hit: false, value: texts.set(n, list(n)).get(n) };
export function square(n) { while (squares.length <= n) squares.push(squares.length ** 2); return squares[n]; }
export function cell(at) { if (cells[1] === 0) for (let i = 0; i < 4096; i++) cells[i] = 4096 - i; return cells[at]; }
export function insertionSort(all) { for (let i = 1; i < all.length; i++) for (let j = i; j > 0 && all[j - 1] > all[j]; j--) [all[j - 1], all[j]] = [all[j], all[j - 1]]; }
export const numbers = Float64Array.from(list(200)), once = doubled(list(500)), chain = { next: list(500).reduce((next) => ({ next }), null) };
export const ring = new (class { #slots = list(100); #at = 0; empty() { while (this.#at < 100) this.#slots[this.#at++] = undefined; } })();
export const keys = list(100), [full, refilled] = [0, 1].map(() => new Set(keys));
export const [scratch, deck, turned] = [0, 1, 2].map(() => Float64Array.from(keys)), parts = [200, 200, 200].map(list);
export function shuffle(all) { for (let i = 1; i < all.length; i++) { const j = Math.floor(Math.random() * i); [all[i], all[j]] = [all[j], all[i]]; } return all; }
const index = list(500);
let isSorted = false;
export function least() { if (!isSorted) index.sort(byValue); isSorted = true; return index[0] + 1; }
let timer;
export const debounced = () => { clearTimeout(timer); timer = setTimeout(() => sum(list(1000)), 5); return 1; };
export const inputs = [list(5000), ...Array.from({ length: 63 }, () => list(10))];
export const state = { at: 0, part: 0, ids: doubled({ *[Symbol.iterator]() { for (;;) yield 1; } }) };`;

const TASKS: Readonly<Record<string, readonly [kind: string | false, run: string]>> = {
  "own loop": ["used-up", "() => { while (lib.a.length > 0) lib.a.pop(); }"],
  "library's loop": ["used-up", "() => lib.drain(lib.b)"],
  "no result": ["used-up", "() => { lib.drain(lib.e); }"],
  "sort in place": ["used-up", "() => lib.c.sort((x, y) => x - y)"],
  "sort the same list": ["used-up", "() => { lib.c.sort(lib.byValue); }"],
  // No steps show the work of a built-in function. The next task must still find the list unsorted.
  "sort without steps": ["used-up", "() => lib.numbers.sort()"],
  "library's sort": ["used-up", "() => { lib.insertionSort(lib.numbers); }"],
  "sort in turns": ["used-up", "() => lib.parts[lib.state.part++ % 3].sort(lib.byValue)"],
  "make a list": [false, "() => (lib.state.made ??= Float64Array.from(lib.keys)).length"],
  "sort that list": ["used-up", "() => lib.state.made.sort()"],
  "delete keys": ["used-up", "() => { for (const key of lib.keys) lib.full.delete(key); }"],
  "add and delete": [
    false,
    "() => { for (const key of lib.keys) lib.refilled.add(key).delete(key); }",
  ],
  "refill and sort": [false, "() => (lib.scratch.set(lib.keys), lib.scratch.sort())"],
  "shuffle and sort": [false, "() => lib.shuffle(lib.deck).sort()"],
  reverse: [false, "() => lib.turned.reverse()"],
  "index that is sorted once": [false, "() => lib.least()"],
  "private ring": ["used-up", "() => lib.ring.empty()"],
  "linked list": [
    "used-up",
    "async () => { while (lib.chain.next) lib.chain.next = lib.chain.next.next; }",
  ],
  "one iterator": ["used-up", "() => lib.sum(lib.once)"],
  "all at once": ["used-up", "() => lib.d.splice(0)"],
  "slow drain": ["used-up", "() => { lib.long.splice(111, 10); }"],
  "refilled pool": [
    false,
    "() => { if (lib.topped.splice(0, 10).length === 0) lib.topped.push(...lib.list(500)); }",
  ],
  set: [false, "() => { for (const key of lib.keys) lib.store.set(key, 1); }"],
  get: ["order", "() => lib.store.get(lib.keys[7])"],
  iterate: ["order", "() => { lib.sum(lib.store.values()); }"],
  "pool of inputs": ["used-up", "() => lib.pool.pop()"],
  generator: ["iterator", "() => lib.doubled(lib.list(9))"],
  helpers: ["iterator", "async () => lib.list(9).values().map((x) => x)"],
  promise: ["open", "() => { lib.later(); }"],
  promises: ["open", "() => [1, 2].map(lib.later)"],
  immediate: ["open", "async () => { setImmediate(() => lib.list(100)); }"],
  "thread pool": ["open", '() => { lib.pbkdf2("a", "b", 100, 32, "sha256", () => {}); }'],
  file: ["open", '() => { lib.readFile("lib.js"); }'],
  "lazy table": [false, "() => lib.lookUp(7)"],
  "table without a result": [false, "() => { lib.cell(7); }"],
  "growing table": [false, "() => { lib.square(5000); }"],
  "own table": [
    false,
    "() => { if (!lib.state.all) { lib.state.all = []; for (let i = 0; i < 999; i++) lib.state.all.push(i); } }",
  ],
  "cache with a flag": [false, "() => lib.cached(900)"],
  cache: [false, "() => { lib.fib(40); }"],
  "sort a copy": [false, "() => lib.list(300).sort((x, y) => x - y)"],
  "large first input": [
    false,
    "() => { let n = 0; for (const x of lib.inputs[lib.state.at++ & 63]) n += x; return n; }",
  ],
  "read iterator": [false, "() => { const all = lib.doubled([1]); lib.sum(all); return all; }"],
  "shared iterator": [false, "() => (lib.state.ids.next(), lib.state.ids)"],
  awaited: [false, "() => lib.later()"],
  "awaited file": [false, '() => lib.readFile("lib.js")'],
  stream: [false, "() => lib.streamed()"],
  "synchronous request": [false, '() => lib.gzipSync(lib.pbkdf2Sync("a", "b", 1, 32, "sha256"))'],
  debounce: [false, "() => lib.debounced()"],
  "small callback": [false, "() => (process.nextTick(() => 0), lib.list(100))"],
};

test("unequal and unfinished calls are told from ordinary ones", async (context) => {
  onlyInFull(context);
  const entries = Object.entries(TASKS);
  const bench = benchOf(Object.fromEntries(entries.map(([name, [, run]]) => [name, run])));
  const root = projectWith(["tinybench"], { "lib.js": LIB, "a.bench.js": bench });
  const sources = entries.map(([variant]) => ({
    root,
    suite: "a.bench.js",
    bench: "a",
    variant,
    smallest: false,
  }));
  const flaws = await callFlaws(sources, new AbortController().signal);
  const found = entries.map(([name], at) => [name, flaws[at] && flaws[at].kind]);
  expect(Object.fromEntries(found)).toEqual(
    Object.fromEntries(entries.map(([name, [kind]]) => [name, kind])),
  );
});

test("bench gives no time for a task that relies on an earlier one, and does not blame the optimiser", async (context) => {
  onlyInFull(context);
  const tasks = { set: TASKS["set"]![1], iterate: "() => lib.sum(lib.store.values())" };
  const cwd = projectWith(["tinybench"], { "lib.js": LIB, "a.bench.js": benchOf(tasks) });
  const { stdout } = await hearsayHere(["bench", "a.bench.js", "--quick", "--no-report"], cwd);
  expect(stdout).toContain("The time of iterate is left out: it relies on an earlier task.");
  expect(stdout).toMatch(/^ +set +\d/m);
  expect(stdout).not.toMatch(/^ +iterate +\d|optimiser/m);
});

const storeOf = (passes: number): string => `const rows = [];
export const add = (at) => (rows[at] = "row " + at);
export function search() { let found = 0; for (const row of rows) for (let pass = 1; pass <= ${passes}; pass++) found += pass === 1 ? row.length : 0; return found; }
export const first = () => rows[0].length;
export const firstGap = () => { let gaps = 0; for (let at = 0; at < 100 && !rows[at]; at++) gaps++; return gaps; };`;
const TWO_BENCHES = `import { Bench } from "tinybench";
import * as lib from "./lib.js";
let at = 0;
await new Bench({ name: "write" }).add("add", () => lib.add(at++ % 100)).run();
await new Bench({ name: "read" }).add("search", lib.search).run();`;

test("a task that relies on an earlier Bench does not pass, and regresses by its work", async (context) => {
  onlyInFull(context);
  const repository = new Repository({ "lib.js": storeOf(1), "a.bench.js": TWO_BENCHES });
  repository.commit({ "lib.js": storeOf(3) });
  const { code, rows } = await repository.gate("--base", "HEAD~1");
  expect([code, rows["search"]]).toMatchObject([
    1,
    { flaws: [{ kind: "order" }, { kind: "order" }], verdict: { state: "regressed" } },
  ]);
});

test("bisect finds the commit that slows such a task, and a history gives it no point", async (context) => {
  onlyInFull(context);
  const repository = new Repository({ "lib.js": storeOf(1), "a.bench.js": TWO_BENCHES });
  const slow = repository.commit({ "lib.js": storeOf(3) });
  const range = ["--good", "HEAD~1", "--bad", "HEAD", "--json"];
  const found = await repository.hearsay("bisect", "a/read/search", ...range);
  expect(JSON.parse(found.stdout || "{}"), found.stderr).toMatchObject({ suspects: [slow] });
  const flags = ["--reference", "HEAD~1", "--last", "1", "--rounds", "2"];
  const { stderr } = await repository.hearsay("history", "measure", ...flags);
  expect(stderr).toContain("warning: a/read/search: it relies on an earlier task");
});

test("the provider for Vitest gives such a task no time", async () => {
  const root = projectWith(["tinybench"], {
    "lib.js": storeOf(1),
    "a.bench.js": benchOf({ add: "() => lib.add(0)", gap: "() => lib.firstGap()" }),
  });
  const file = { name: "", filepath: join(root, "a.bench.js") };
  const registrations = ["add", "gap"].map((name) => ({ name, fn: () => undefined }));
  const before = process.cwd();
  process.chdir(root);
  onTestFinished(() => process.chdir(before));
  await expect(
    benchmarkProvider({ rounds: 1 }).run({ test: Object.assign(file, { file }), registrations }),
  ).rejects.toThrow("gap relies on an earlier task: a call takes");
});

test("a task relies on an earlier one if it does less work after it, or fails without it", async () => {
  const root = projectWith(["tinybench"], {
    "lib.js": storeOf(1),
    "a.bench.js": benchOf({
      add: "() => lib.add(0)",
      gap: "() => lib.firstGap()",
      first: "() => lib.first()",
    }),
  });
  const file = { root, suite: "a.bench.js", bench: "a", smallest: false };
  const sources = ["gap", "first"].map((variant) => ({ ...file, variant }));
  expect(await callFlaws(sources, new AbortController().signal)).toMatchObject([
    { kind: "order" },
    { kind: "order", detail: expect.stringContaining("alone, it fails") as string },
  ]);
});

test("bench counts the calls of a full cache", async (context) => {
  onlyInFull(context);
  const cwd = projectWith(["tinybench"], {
    "lib.js": `${LIB}\nlet at = 0;\nexport const next = () => cached(2000 + (at++ & 63));`,
    "a.bench.js": benchOf({ memo: "() => lib.next()" }),
  });
  const { stdout } = await hearsayHere(["bench", "a.bench.js", "--quick", "--json"], cwd);
  const { counted } = parseTimingRecord("stdout", stdout).rows[0]!.tasks!.head;
  expect(counted!.steps).toBeLessThan(100);
});

test("bench takes folders, a name and flags for Node, and gives a flawed task no ratio", async (context) => {
  onlyInFull(context);
  const cwd = projectWith(["tinybench"], {
    "lib.js": `${LIB}\n%NeverOptimizeFunction(sum);`,
    "in/a.bench.js": benchOf(
      {
        "x read": "() => [...lib.doubled(lib.a)]",
        "x lazy": "() => lib.doubled(lib.a)",
        other: "() => 1",
      },
      "../lib.js",
    ),
    "b.bench.js": benchOf({ other: "() => 1" }),
  });
  const args = ["bench", "in", "b.bench.js", "--quick", "--no-report", "-t", "x "];
  expect((await hearsayHere(args, cwd)).stderr).toContain("--node-flag=--allow-natives-syntax");
  const { stdout, code } = await hearsayHere([...args, "--node-flag=--allow-natives-syntax"], cwd);
  expect(stdout).toContain("The time of x lazy is misleading: its work is unfinished.");
  expect(stdout).toContain("Warning: x lazy: it returns an iterator that is never consumed");
  expect(stdout).not.toMatch(/times as fast|other/);
  expect(code).toBe(0);
  const wrong = await hearsayHere([...args, "--node-flag=--version"], cwd);
  expect([wrong.code, wrong.stderr]).toEqual([2, expect.stringContaining("--node-flag must be")]);
});

test("the gate gives a flawed row no ratio, and warns of a result that only the head changes", async () => {
  const lib = (size: number, text: string): string => `${LIB}
    export const words = () => ({ all: ["a", "${text}"], folder: import.meta.url });
    export const dice = () => Math.random() * ${size};
    export const work = () => drain(queue), queue = list(${size});`;
  const repository = new Repository({
    "lib.js": lib(1000, "b"),
    "a.bench.js": benchOf({
      words: "() => lib.words()",
      dice: "() => lib.dice()",
      work: "() => lib.work()",
    }),
  });
  repository.commit({ "lib.js": lib(5000, "c") });
  const { rows, stderr } = await repository.gate("--base", "HEAD~1", "--count");
  expect(stderr).toContain("in call 1, result<text> changed from <text> to <text>");
  expect(rows["words"]!.flaws).toEqual([
    { side: "head", kind: "result", detail: "in call 1: see the run's log" },
  ]);
  expect(rows["dice"]!.flaws).toBeUndefined();
  expect(rows["work"]!.verdict).toMatchObject({
    state: "inconclusive",
    delta: null,
    note: "its calls do unequal work",
  });
});

const spin = (passes: number): string =>
  `export function spin() { let n = 0; for (let i = 0; i < ${passes}; i++) n ^= i; return n; }`;
const ALIAS = 'resolve: { alias: { own: import.meta.dirname + "/src.js" } }';

const PROJECTS: [string, string, object][] = [
  [
    "reads the alias of the project that runs the bench",
    `projects: [{ test: { benchmark: { include: ["other/*"] } } }, { ${ALIAS} }]`,
    { verdict: { state: "regressed" } },
  ],
  [
    "does not pass a bench that loads an installed copy",
    `workspace: [{ ${ALIAS} }]`,
    {
      verdict: { state: "inconclusive", note: "it loads no code from the repository" },
      flaws: [{}, { detail: expect.stringMatching(/^src.js changed.* test.workspace/) as string }],
    },
  ],
];

test.each(sample(PROJECTS, 1))("the gate %s", async (_, options, wanted) => {
  const repository = new Repository({
    "src.js": spin(1000),
    "node_modules/own/package.json": '{ "type": "module", "main": "index.js" }',
    "node_modules/own/index.js": spin(1000),
    "vitest.config.js": `export default { test: { ${options} } };`,
    "a.bench.js":
      'import { bench } from "vitest"; import { spin } from "own"; bench("spin", spin);',
  });
  const vitest = join("node_modules", "vitest");
  symlinkSync(
    join(packageRoot, "tools/vitest-4", vitest),
    join(repository.folder, vitest),
    "junction",
  );
  repository.commit({ "src.js": spin(3000) });
  expect((await repository.gate("--base", "HEAD~1", "--count")).rows["spin"]).toMatchObject(wanted);
});
