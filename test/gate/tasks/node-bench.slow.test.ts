/** Files for Node's own runner, and Node's own imports of WebAssembly, in real processes. */
import { expect, it } from "vitest";
import { listedBenches } from "../../../src/harness/tasks/suites/list.js";
import { parseTimingRecord } from "../../../src/records/timing/record.js";
import { tasksOf } from "../../../src/report/documents/tasks/times.js";
import { hearsayHere } from "../../cli/in-process.js";
import { projectWith } from "../project.js";
import { keepStages, Repository, skipStages } from "../repository.js";
import { onlyInFull } from "../../sample.js";

skipStages("usage", "check");

const IMPORTS = `import { before, bench, runFile, suite } from "node:bench";`;
const sumOf = (passes: number): string =>
  `export function sum(n) { let total = 0; for (let i = 0; i < ${passes} * n; i++) total += i % n; return total / ${passes}; }`;
const fileFor = (name: string): string => `${IMPORTS} import { sum } from "../lib.js";
  suite("${name}", () => {
    before(() => sum(1));
    bench("sum", { params: { n: 100 } }, (b) => { b.start(); for (let i = 0; i < 10; i++) sum(b.params.n); b.end(10); });
  });`;

function repositoryWithScript(): Repository {
  const bench = "node --experimental-bench --bench --bench-samples 5 'a/*.mjs' b/b.mjs > out.txt";
  return new Repository({
    "package.json": JSON.stringify({ type: "module", scripts: { bench } }),
    "lib.js": sumOf(1),
    "a/a.mjs": fileFor("a"),
    "b/b.mjs": fileFor("b"),
  });
}

it("finds a slowdown in each file that the script's patterns name", async () => {
  const repository = repositoryWithScript();
  repository.write({ "lib.js": sumOf(3) });
  const { code, stdout } = await repository.hearsay("gate", "--count", "--json", "--no-report");
  const slower = parseTimingRecord("stdout", stdout).rows.filter(
    ({ verdict }) => verdict.state === "regressed",
  );
  expect([code, slower.map(({ id }) => id).sort()]).toEqual([
    1,
    ["a/a/a/sum n=100", "b/b/b/sum n=100"],
  ]);
});

it("counts steps and allocations per operation, as it does times", async (context) => {
  onlyInFull(context);
  keepStages("usage");
  const sampleOf = (operations: number): string =>
    `bench("of ${operations}", (b) => { b.start(); for (let i = 0; i < ${operations}; i++) kept[i & 7] = list(); b.end(${operations}); });`;
  const listOf = (length: number): string =>
    `export function list() { const all = new Array(${length}); for (let i = 0; i < ${length}; i++) all[i] = i; return all; }`;
  const repository = new Repository({
    "a.bench.js": `${IMPORTS} import { list } from "./lib.js"; const kept = []; ${sampleOf(50)} ${sampleOf(500)}`,
    "lib.js": listOf(100),
  });
  repository.write({ "lib.js": listOf(300) });
  const { record, rows } = await repository.gate("--count");
  const [few, many] = record.rows.filter(({ metric }) => metric === "allocated");
  expect(rows["of 500"]!.work!.head / rows["of 50"]!.work!.head).toBeCloseTo(1, 1);
  expect(many!.exact!.head / few!.exact!.head).toBeCloseTo(1, 0);
});

it("counts only what lies between start() and end()", async (context) => {
  onlyInFull(context);
  const fill = "for (let i = 0; i < 20000; i++) input[i & 63] = sum(1);";
  const repository = new Repository({
    "lib.js": sumOf(1),
    "a.bench.js": `${IMPORTS} import { sum } from "./lib.js";
      bench("sum", (b) => { const input = []; ${fill} b.start(); sum(500); b.end(1); ${fill} });`,
  });
  repository.commit({ "lib.js": sumOf(2) });
  const { code, rows } = await repository.gate("--base=HEAD~1", "--count");
  const { base, head } = rows["sum"]!.work!;
  expect([code, base < 20000]).toEqual([1, true]);
  expect(head / base).toBeCloseTo(2, 1);
});

it("fails if the head breaks a hook", async (context) => {
  onlyInFull(context);
  const repository = repositoryWithScript();
  repository.write({
    "lib.js": sumOf(1).replace("let total", `if (n === 1) throw new Error("too small"); let total`),
  });
  const { code, stdout } = await repository.hearsay("gate", "--count", "--no-report");
  expect([code, stdout]).toEqual([4, expect.stringContaining("too small")]);
});

it("gives a recorded time as it is, per operation", async (context) => {
  onlyInFull(context);
  const cwd = projectWith([], {
    "a.bench.js": `${IMPORTS}
      bench("timed", (b) => { b.start(); b.end(JSON.stringify(process.versions).length && 1); });
      bench("recorded", (b) => void b.record({ operations: 100, duration_ns: 700_000n }));`,
  });
  const { stdout } = await hearsayHere(["bench", "a.bench.js", "--quick", "--json"], cwd);
  const { rows } = parseTimingRecord("stdout", stdout);
  const recorded = tasksOf(rows.filter(({ tasks }) => tasks !== undefined)).at(-1)!;
  expect([recorded.name, recorded.time?.ns]).toEqual(["recorded", expect.closeTo(7000, 3)]);
});

it("refuses runFile, and a forgotten only in CI", async () => {
  const cwd = projectWith([], {
    "all.bench.js": `${IMPORTS} runFile("only.bench.js");`,
    "only.bench.js": `${IMPORTS} bench.only("a", () => {}); bench("b", () => {});`,
  });
  await expect(listedBenches(cwd, ["all.bench.js"])).rejects.toThrow("pass that file");
  const { code, stderr } = await hearsayHere(["bench", "only.bench.js"], cwd, { CI: "true" });
  expect([code, stderr]).toEqual([2, expect.stringContaining('"a" has .only')]);
});

/** (global (export "seven") i32 (i32.const 7)) */
const MODULE = Buffer.from("0061736d010000000606017f0041070b07090105736576656e0300", "hex");

it.for(["js", "ts"])("imports WebAssembly as Node does, in a .%s file", async (ending) => {
  const cwd = projectWith([], {
    "a.wasm": MODULE,
    [`a.bench.${ending}`]: `${IMPORTS} import source code from "./a.wasm"; import { seven } from "./a.wasm";
      bench([code instanceof WebAssembly.Module, seven].join(), () => {});`,
  });
  const [listed] = await listedBenches(cwd, ["a.bench.*"]);
  expect(listed!.batches).toEqual([["true,7"]]);
});
