/** Rows of memory and loading, against sizes that can be calculated. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { USAGE_FLAGS } from "../../../src/harness/measures/usage/messages.js";
import { pairedContent } from "../../../src/report/documents/timing/document.js";
import { benchOf, runningBenchOf, Repository, skipStages } from "../repository.js";
import { onlyInFull } from "../../sample.js";

skipStages("check");

const BENCH = benchOf({
  plain: "() => lib.plain()",
  buffer: "() => lib.buffer()",
  leak: "() => lib.leak()",
  wasm: "() => lib.wasm()",
  lazy: "() => lib.lazy()",
});

const libOf = (isHead: boolean): string => `
const isHead = ${isHead};
const kept = [];
let memory, isReady;
const sum = () => { let all = 0; for (let i = 0; i < 500; i++) all = (all * 3 + i) & 1023; return all; };
export const plain = sum;
export const buffer = () => new Uint8Array(isHead ? 40_000 : 10_000).fill(1).indexOf(2);
export const leak = () => (kept[isHead ? kept.length : 0] = new Uint8Array(8192).fill(1)).indexOf(2);
export const wasm = () => ((memory ??= new WebAssembly.Memory({ initial: isHead ? 160 : 1 })), sum());
export function lazy() {
  if (isHead && !isReady) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
  isReady = true;
  return sum();
}
`;

test("a rise is always shown, belongs to its own task, and fails with --also usage", async () => {
  const repository = new Repository({ "a.bench.js": BENCH, "lib.js": libOf(false) });
  repository.commit({ "lib.js": libOf(true) });
  const { code, record } = await repository.gate("--base", "HEAD~1", "--count", "--also", "usage");
  const usage = record.rows.filter(({ kind }) => kind === "usage");
  expect(usage).toHaveLength(5 * 4);
  const growth = Object.fromEntries(
    usage
      .filter(({ verdict }) => verdict.state === "regressed")
      .map(({ id, metric, exact }) => [`${id} ${metric}`, exact!.head - exact!.base]),
  );
  expect(Object.keys(growth)).toEqual([
    "a/buffer allocated",
    "a/leak retained",
    "a/leak held",
    "a/wasm held",
    "a/lazy load",
  ]);
  expect(growth["a/buffer allocated"]! / 30_000).toBeCloseTo(1, 1);
  expect(growth["a/leak retained"]! / 8192).toBeCloseTo(1, 1);
  expect(growth["a/wasm held"]! / (159 * 65_536)).toBeCloseTo(1, 1);
  expect(code).toBe(1);
  const { sections, facts } = pairedContent([record]);
  expect(sections.map(({ name }) => name)).toContain("Memory and loading");
  expect(facts?.map(({ name }) => name)).toContain("Memory retained per call: a/leak");

  const plain = await repository.hearsay("gate", "--base", "HEAD~1", "--count", "--only", "wasm");
  expect(plain.stdout).toMatch(/a\/wasm held: memory held \S+ KiB → 10\.\d MiB/);
  expect(plain.stdout).toMatch(/add\s--also\susage\sto\sfail/);
  expect(plain.code).toBe(0);
});

test("bisect finds the commit that holds more memory, also beside one that does the same work", async (context) => {
  onlyInFull(context);
  const lib = "export const run = () => [3, 1, 2].sort().length;\n";
  const repository = new Repository({
    "a.bench.js": benchOf({ run: "() => lib.run()" }),
    "lib.js": lib,
  });
  repository.commit({ "lib.js": `${lib}// A comment.` });
  repository.commit({ "lib.js": `${lib}export const table = new Uint8Array(2 ** 23);` });
  const range = ["--good", "HEAD~2", "--bad", "HEAD"];
  const { code, stdout } = await repository.hearsay("bisect", "a/run held", ...range);
  expect(stdout).toMatch(/regressed, memory held .* → [89]\S* MiB/);
  expect(stdout).toContain("equivalent (the same work)");
  expect(stdout).toContain("first commit where the benchmark is larger");
  expect(code).toBe(0);
});

test("bisect adds up memory that grows in small steps", async (context) => {
  onlyInFull(context);
  const libAt = (step: number): string => `export const run = () => [3, 1, 2].sort().length;
    export const table = new Uint8Array(${2 ** 20 * (100 + 6 * step)});`;
  const repository = new Repository({
    "a.bench.js": benchOf({ run: "() => lib.run()" }),
    "lib.js": libAt(0),
  });
  for (let step = 1; step <= 6; step++) repository.commit({ "lib.js": libAt(step) });
  const range = ["--good", "HEAD~6", "--bad", "HEAD", "--json"];
  const { stdout } = await repository.hearsay("bisect", "a/run held", ...range);
  // The fourth step is the first above 20 %.
  expect(JSON.parse(stdout)).toMatchObject({ suspects: [repository.git("rev-parse", "HEAD~2")] });
});

test("allocated bytes leave out the unused ends of V8's pages", async (context) => {
  onlyInFull(context);
  // A page of 256 KiB holds three arrays of 10,800 elements, and two of 11,000 or 16,000.
  const lib = (slight: number, large: number): string => `
    export const slight = () => new Array(${slight}).fill(1).indexOf(2);
    export const large = () => new Array(${large}).fill(1).indexOf(2);`;
  const repository = new Repository({
    "a.bench.js": benchOf({ slight: "() => lib.slight()", large: "() => lib.large()" }),
    "lib.js": lib(10_800, 11_000),
  });
  repository.commit({ "lib.js": lib(11_000, 16_000) });
  const { record } = await repository.gate("--base", "HEAD~1", "--count", "--also", "usage");
  const [slight, large] = record.rows.filter(({ metric }) => metric === "allocated");
  expect(slight!.exact!.head / (8 * 11_000)).toBeCloseTo(1, 1);
  expect([slight!.verdict.state, large!.verdict.state]).toEqual(["equivalent", "regressed"]);
});

test("random inputs are equal on both sides", async (context) => {
  onlyInFull(context);
  const lib = (name: string): string => `const size = 1000 + Math.floor(Math.random() * 100_000);
    export const run = (${name} = size) => new Uint8Array(${name}).indexOf(1);`;
  const repository = new Repository({
    "a.bench.js": benchOf({ run: "() => lib.run()" }),
    "lib.js": lib("a"),
  });
  repository.commit({ "lib.js": lib("b") });
  const { record } = await repository.gate("--base", "HEAD~1", "--count", "--also", "usage");
  const { exact } = record.rows.find(({ metric }) => metric === "allocated")!;
  expect(exact!.head / exact!.base).toBeCloseTo(1, 1);
});

test("base and head take turns to start first", async (context) => {
  onlyInFull(context);
  context.skip(process.platform !== "linux", "needs process ids that rise");
  const folder = mkdtempSync(join(tmpdir(), "hearsay-starts-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const log = join(folder, "log");
  // The slow import of head takes at least three rounds to prove.
  const lib = (side: string, ms: number): string => `import { appendFileSync } from "node:fs";
    if (process.execArgv.join().endsWith("${USAGE_FLAGS.join()}")) {
      appendFileSync(${JSON.stringify(log)}, "${side} " + process.pid + " ");
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ${ms});
    }
    export const run = () => [3, ${ms}, 2].sort().length;`;
  const repository = new Repository({
    "a.bench.js": runningBenchOf({ run: "() => lib.run()" }),
    "lib.js": lib("base", 0),
  });
  repository.commit({ "lib.js": lib("head", 600) });
  // Only with the flag can a benchmark write the log.
  await repository.gate("--base", "HEAD~1", "--count", "--also", "usage", "--no-isolate");
  const [bases, heads] = [/(?<=base )\d+/g, /(?<=head )\d+/g].map((pids) =>
    readFileSync(log, "utf8").match(pids)!.map(Number),
  );
  const firsts = bases!.map((pid, round) => {
    const gap = heads![round]! - pid;
    const hasWrapped = Math.abs(gap) > 2 ** 14;
    return (hasWrapped ? -gap : gap) > 0 ? "base" : "head";
  });
  expect(firsts.slice(0, 3)).toEqual(["base", "head", "base"]);
});
