/** Users' files in real processes: the tasks that their own tools would run, in the state that these would give them. */
import { spawnSync } from "node:child_process";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { VariantProcess } from "../../../src/harness/tasks/processes/variant-process.js";
import type { Reply } from "../../../src/harness/tasks/processes/messages.js";
import { listedBenches } from "../../../src/harness/tasks/suites/list.js";
import { projectWith, type Files } from "../project.js";
import { onlyInFull } from "../../sample.js";

/** "file > group > task", sorted. */
async function listed(cwd: string): Promise<string[]> {
  const benches = await listedBenches(cwd, ["*.bench.*"]);
  return benches
    .flatMap(({ suite, path, batches }) =>
      batches.flat().map((name) => [suite, ...path, name].join(" > ")),
    )
    .sort();
}

function runVitest(cwd: string, ...args: string[]): void {
  const main = join(cwd, "node_modules", "vitest", "vitest.mjs");
  const { PATH, NODE_COMPILE_CACHE } = process.env;
  const env = { PATH, NODE_COMPILE_CACHE, NO_COLOR: "1" };
  const run = spawnSync(process.execPath, [main, "bench", "--run", ...args], {
    cwd,
    env,
    encoding: "utf8",
  });
  expect(run.status, run.stdout + run.stderr).toBe(0);
}

/** Prepares one task in a process of its own, and lets the file clean up. */
async function prepared(
  root: string,
  suite: string,
  bench: string,
  variant: string,
): Promise<Reply> {
  const child = new VariantProcess();
  try {
    return await child.ask({
      ask: "prepare",
      source: { root, suite, bench, variant, smallest: false },
    });
  } finally {
    await child.close();
  }
}

const SHARED: Files = {
  "types.ts": "export interface Row { n: number }\nexport const one = 1;",
  "barrel.ts": 'export { Row, one } from "./types";',
  "node_modules/old/package.json": "{}",
  "node_modules/old/index.js": 'for (const name of ["two"]) module.exports[name] = 2;',
};

describe("vitest lists the same tasks", () => {
  it("in version 4", async (context) => {
    onlyInFull(context);
    const head = `import { bench as real, describe, test } from "vitest";
      const once = { time: 0, iterations: 1, warmupTime: 0, warmupIterations: 0 };
      const bench = (name, declare = real) => declare(name, () => 1, once);`;
    const cwd = projectWith(["vitest@4", "happy-dom"], {
      ...SHARED,
      "vitest.config.js": "export default { test: { allowOnly: true } };",
      "forms.bench.ts": `${head}
        import { one } from "./barrel"; import { two } from "old";
        bench("top " + one + two);
        describe("late", async () => {
          await new Promise((done) => setTimeout(done, 20));
          bench("a"); describe("inner", async () => { await 0; bench("b"); });
        });
        describe("ways", () => {
          bench("skipped", real.skip); bench("if", real.skipIf(false)); bench("unless", real.runIf(false)); real.todo("later");
        });
        describe.skip.each([1, 2])("never %i", () => bench("x"));
        describe("option", { skip: true }, () => bench("x"));
        describe.each([{ n: 1 }, { n: "s" }])("size $n %#", () => bench("x"));
        describe.each\`a | b\n\${1} | \${2}\`("table $a $b", () => bench("x"));
        test("no bench", () => { throw new Error("a test ran"); });`,
      "only.bench.js": `${head} bench("a"); describe.only("d", () => bench("b"));`,
      "dom.bench.js": `// @vitest-${"environment"} happy-dom\n${head} bench(document.createElement("p").tagName);`,
    });
    runVitest(cwd, "--outputJson", "out.json");
    const { files } = JSON.parse(readFileSync(join(cwd, "out.json"), "utf8")) as {
      files: {
        groups: { fullName: string; benchmarks: { name: string; sampleCount?: number }[] }[];
      }[];
    };
    const names = files
      .flatMap(({ groups }) => groups)
      .flatMap(({ fullName, benchmarks }) =>
        benchmarks.filter((one) => one.sampleCount).map(({ name }) => `${fullName} > ${name}`),
      );
    expect(names).toHaveLength(9);
    expect(await listed(cwd)).toEqual(names.sort());
  });

  it("in version 5", async (context) => {
    onlyInFull(context);
    const cwd = projectWith(["vitest", "happy-dom"], {
      ...SHARED,
      "vitest.config.js": 'export default { test: { benchmark: { provider: "./provider.js" } } };',
      "provider.js": `import { appendFileSync } from "node:fs";
        export default { run: async ({ test, registrations }) => registrations.map(({ name }) => {
          appendFileSync("out.txt", test.fullName + " > " + name + "\\n");
          const figures = new Proxy({}, { get: (_, key) => (key === "then" ? undefined : 1) });
          const { mean, min, max, p75, p99, p995, p999, rme, samplesCount } = figures;
          const latency = { mean, min, max, p75, p99, p995, p999, rme, samplesCount };
          return { name, latency, throughput: latency, period: 1, totalTime: 1 };
        }) };`,
      "fixtures.ts": `import { test as base } from "vitest";
        export const test = base.extend({ word: "plain", made: async ({ word }, use) => use(word + " made") });`,
      "extended.bench.ts": `import { test } from "./fixtures"; import { one } from "./barrel"; import { two } from "old";
        test("fixture", ({ bench, made }) => bench(made + one + two, () => 1).run());`,
      "forms.bench.ts": `import { aroundEach, beforeAll, beforeEach, describe, test } from "vitest";
        let state = "";
        const run = ({ bench }) => bench("x" + state, () => 1).run();
        describe("late", async () => {
          await new Promise((done) => setTimeout(done, 20));
          describe("inner", () => test("t", run));
          beforeEach(({ task }) => { state += " " + task.name; });
          aroundEach(async (inner) => { state += " around"; await inner(); state = ""; });
        });
        beforeAll(() => { state = " all"; });
        test("option", { skip: true }, run);
        test.skipIf(true)("if", run);
        test("context", ({ skip, bench }) => { skip(); return run({ bench }); });
        test.for([1, 2])("for %i", { timeout: 9000 }, (n, { bench }) => bench.compare(bench("a" + n, () => 1), bench("b", () => 1)));
        test("in turn", async ({ bench }) => {
          bench("never run", () => 1);
          const { latency } = await bench("first", () => 1).run();
          await bench("second " + typeof latency.mean, () => 1).run();
        });`,
      "dom.bench.js": `// @vitest-${"environment"} happy-dom
        import { test } from "vitest"; test("t", ({ bench }) => bench(document.createElement("p").tagName, () => 1).run());`,
    });
    runVitest(cwd);
    const names = readFileSync(join(cwd, "out.txt"), "utf8").trim().split("\n");
    expect(names).toHaveLength(9);
    expect(await listed(cwd)).toEqual(names.sort());
  });
});

it("scripts for tinybench and mitata have the tasks that Node would run", async () => {
  const bench =
    'import { Bench } from "tinybench"; const wait = () => new Promise((done) => setTimeout(done, 20));';
  const cwd = projectWith(["tinybench", "mitata"], {
    "late.bench.js": `${bench} async function main() { const b = new Bench().add("a", () => 1); await wait(); b.add("b", () => 1); await b.run(); }
      if (import.meta.main) main().then(() => process.exit(0)).catch(() => process.exit(1));`,
    "exit.bench.js": `${bench} new Bench().add("a", () => 1).runSync(); setInterval(wait, 99); process.exit(); new Bench().add("never", () => 1);`,
    "mitata.bench.js": `import { bench, group, run, summary } from "mitata";
      group("g", () => summary(() => { bench("plain", () => 1); bench("loop", (state) => { for (const _ of state); }); }));
      bench("of $n", function* (state) { yield { [0]: () => state.get("n"), bench: (n) => n }; }).range("n", 1, 8);
      bench("filtered", () => 1);
      await run({ filter: /^(?!filtered)/ });`,
  });
  expect(await listed(cwd)).toEqual([
    "exit.bench.js > a",
    "late.bench.js > a",
    "late.bench.js > b",
    "mitata.bench.js > g > loop",
    "mitata.bench.js > g > plain",
    "mitata.bench.js > n=1 > of 1",
    "mitata.bench.js > n=8 > of 8",
  ]);
  expect(await prepared(cwd, "mitata.bench.js", "mitata/n=8", "of 8")).toMatchObject({
    task: { returnsNothing: false },
  });
});

it("a task runs at its own place in the file, which cleans up afterwards", async () => {
  const log =
    'import { appendFileSync } from "node:fs"; const log = (text) => void appendFileSync("log", text + " ");';
  const cwd = projectWith(["tinybench", "vitest"], {
    "a.bench.js": `${log} import { Bench } from "tinybench"; let size;
      for (size of [1, 2]) await new Bench({ name: "of " + size }).add("t", () => log(size), { digest: () => (log("timed"), 0) }).run();
      log("end");`,
    "b.bench.js": `${log} import { afterAll, beforeAll, bench, describe } from "vitest";
      describe("other", () => { beforeAll(() => log("other")); bench("t", () => 1); });
      describe("d", () => { bench("t", () => log("timed")); beforeAll(() => (log("inner"), () => log("undo"))); });
      beforeAll(() => log("outer")); afterAll(() => log("end"));`,
  });
  await prepared(cwd, "a.bench.js", "a/of 1", "t");
  expect(readFileSync(join(cwd, "log"), "utf8")).toBe("1 timed 1 2 end ");
  rmSync(join(cwd, "log"));
  await prepared(cwd, "b.bench.js", "b/d", "t");
  expect(readFileSync(join(cwd, "log"), "utf8")).toBe("outer inner timed undo end ");
});

it("names the import that a file for Vitest 4 lacks", async () => {
  const cwd = projectWith(["vitest@4"], { "a.bench.js": 'import "vitest"; import "./dist/a.js";' });
  await expect(listed(cwd)).rejects.toThrow(/cannot be loaded: .*dist\/a\.js/);
});

it("Vitest 4 runs the hooks of a describe only with CodSpeed's plugin", async () => {
  const file = `import { beforeAll, bench, describe } from "vitest"; let state = "not prepared";
    describe("d", () => { beforeAll(() => { state = "prepared"; }); bench("t", () => { throw new Error(state); }); });`;
  const plain = projectWith(["vitest@4"], { "a.bench.js": file });
  await expect(prepared(plain, "a.bench.js", "a/d", "t")).rejects.toThrow(/^not prepared/);
  const [listing] = await listedBenches(plain, ["a.bench.js"]);
  expect(listing!.notes).toEqual([expect.stringContaining("ignored: beforeAll in a describe")]);
  const config = 'export default { plugins: [{ name: "codspeed:vitest" }] };';
  const cwd = projectWith(["vitest@4"], { "a.bench.js": file, "vitest.config.js": config });
  await expect(prepared(cwd, "a.bench.js", "a/d", "t")).rejects.toThrow(/^prepared/);
});

it.each([
  ["vitest", 'test.only("t", ({ bench }) => bench("a", () => 1).run());'],
  ["vitest@4", 'describe.only("t", () => bench("a", () => 1));'],
])("with %s, .only is named, and fails in CI", async (tool, text) => {
  const cwd = projectWith([tool], {
    "a.bench.js": `import { bench, describe, test } from "vitest"; ${text}`,
  });
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("CI", "");
  const [listing] = await listedBenches(cwd, ["a.bench.js"]);
  expect(listing).toMatchObject({
    batches: [["a"]],
    notes: [expect.stringContaining('"t" has .only')],
  });
  vi.stubEnv("CI", "true");
  await expect(listed(cwd)).rejects.toThrow('"t" has .only');
});

it("refuses by name what it cannot imitate", async () => {
  const cwd = projectWith(["tinybench", "mitata", "vitest"], {
    "a.bench.js":
      'import { Bench } from "tinybench"; await new Bench({ concurrency: "task" }).add("t", async () => 1).run();',
    "b.bench.js":
      'import { bench } from "mitata"; bench("t", function* () { yield { concurrency: 2, bench: async () => 1 }; });',
    "vitest.config.js": "export default { test: { provide: { size: 9 } } };",
    "c.bench.js": 'import { bench, inject } from "vitest"; bench("t " + inject("size"), () => 1);',
  });
  for (const name of ["a", "b"])
    await expect(prepared(cwd, `${name}.bench.js`, name, "t")).rejects.toThrow("concurrency");
  await expect(listed(cwd)).rejects.toThrow("inject() needs test.provide");
});

it("refuses a task of mitata that keeps a function in place of calling it", async () => {
  const cwd = projectWith(["mitata"], {
    "a.bench.js": `import { bench, do_not_optimize } from "mitata";
      bench("uncalled", () => do_not_optimize(() => [1].join()));
      bench("called", () => {
        // do_not_optimize(() => [1].join());
        do_not_optimize((() => [1].map((one) => one))());
      });`,
  });
  await expect(prepared(cwd, "a.bench.js", "a", "uncalled")).rejects.toThrow("never calls");
  expect(await prepared(cwd, "a.bench.js", "a", "called")).toHaveProperty("task");
});

it("tasks with a digest begin at the same input, whatever their hooks draw", async () => {
  const cwd = projectWith(["tinybench"], {
    "a.bench.js": `import { Bench } from "tinybench"; let input = 0;
      const options = { beforeEach: () => void input++, digest: (result) => result };
      await new Bench().add("a", () => input, options).add("b", () => input, options).add("first", () => 1, options).run();`,
  });
  const digests = [];
  for (const name of ["a", "b", "first"])
    digests.push((await prepared(cwd, "a.bench.js", "a", name)).digest);
  expect(digests).toEqual(Array(3).fill(digests[2]));
});

it("mitata's objects and long texts as arguments are named by their position", async () => {
  const cwd = projectWith(["mitata"], {
    "a.bench.js": `import { bench } from "mitata";
      bench("t", () => 1).args("x", [{ n: 1 }, { n: 2 }, [1, 2], "x".repeat(99)]);`,
  });
  expect(await listed(cwd)).toEqual(
    ["#1", "#2", "#4", "1,2"].map((label) => `a.bench.js > x=${label} > t`),
  );
});

it("with vite and without it, Node runs the same code as real ES modules", async () => {
  const files = {
    "step.ts": "export function step(hash: number): number { return hash + 1; }",
    "hash.ts":
      'import { step } from "./step";\nexport function hash(seed: number): number { return step(seed); }',
    "a.bench.ts": `import { types } from "node:util"; import { Bench } from "tinybench"; import * as all from "./hash.js";
      const seen = () => [types.isModuleNamespaceObject(all), String(all.hash).replace(/\\s/g, ""), import.meta.url.split("/").at(-1)];
      new Bench().add("t", () => {
        if (seen().join() !== "true,functionhash(seed){returnstep(seed);},a.bench.ts") throw new Error(seen().join());
      });`,
  };
  for (const [loader, packages] of Object.entries({ node: [], vite: ["vite"] })) {
    const cwd = projectWith(["tinybench", ...packages], files);
    expect(await prepared(cwd, "a.bench.ts", "a", "t")).toMatchObject({ task: { loader } });
  }
});
