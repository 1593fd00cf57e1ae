/** Files for benchmark.js, for old versions of tools, and for tools that hearsay does not run, in real processes. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { VariantProcess } from "../../../src/harness/tasks/processes/variant-process.js";
import { listedBenches, type ListedBench } from "../../../src/harness/tasks/suites/list.js";
import { emptyFolder } from "../../cli/hearsay.js";
import { hearsayHere } from "../../cli/in-process.js";
import { projectWith } from "../project.js";

async function listed(cwd: string, note?: (line: string) => void): Promise<string[]> {
  const benches = await listedBenches(cwd, ["*.bench.*"], note);
  return benches.flatMap(({ id, batches }) => batches.flat().map((name) => `${id}/${name}`));
}

/**
 * Prepares one task in a process of its own.
 * @returns the lines that the file has added to "log"
 */
async function logOf(
  root: string,
  suite: string,
  bench: string,
  variant: string,
): Promise<string[]> {
  const child = new VariantProcess();
  try {
    await child.ask({ ask: "prepare", source: { root, suite, bench, variant, smallest: false } });
    return [...new Set(readFileSync(join(root, "log"), "utf8").trim().split("\n"))];
  } finally {
    await child.close();
  }
}

const LOG = `const fs = process.getBuiltinModule("fs"); fs.writeFileSync("log", "");
globalThis.log = (text) => fs.appendFileSync("log", text + "\\n");`;

it("runs suites of benchmark.js: at once, chained, deferred, with setup, alone, and never run", async () => {
  const cwd = projectWith(["benchmark", "vitest"], {
    "a.bench.cjs": `const Benchmark = require("benchmark"); ${LOG}
      for (var size of [1, 2]) {
        const suite = new Benchmark.Suite("size " + size);
        suite.add("read", () => log("size " + size)).add("throws", () => { throw new Error(); });
        suite.on("cycle", (event) => String(event.target)).run();
      }
      new Benchmark("alone", () => 1).run();
      module.exports = new Benchmark.Suite("idle").add({ name: "text", fn: "1 + 1" });`,
    "b.bench.js": `import Benchmark from "benchmark"; ${LOG}
      let outer = "unset";
      const second = new Benchmark.Suite("second")
        .add("shared", { setup() { var inner = "inner"; }, fn() { log(inner); } })
        .add("closure", { setup() { const text = "outer"; outer = text; }, fn() { log(outer); } });
      new Benchmark.Suite("first", { onStart: () => log("start") })
        .add("later", (deferred) => setTimeout(() => { log("done"); deferred.resolve(); }, 20), { defer: true })
        .on("complete", function () {
          log("fastest " + this.filter("fastest").map("name"));
          second.run({ async: true });
        })
        .run();`,
  });
  expect(await listed(cwd)).toEqual([
    ...[1, 2].flatMap((size) => [`a/size ${size}/read`, `a/size ${size}/throws`]),
    "a/alone",
    "a/idle/text",
    "b/first/later",
    "b/second/shared",
    "b/second/closure",
  ]);
  expect(await logOf(cwd, "a.bench.cjs", "a/size 1", "read")).toEqual(["size 1"]);
  expect(await logOf(cwd, "b.bench.js", "b/first", "later")).toEqual(["start", "done"]);
  const before = ["start", "done", "fastest later"];
  expect(await logOf(cwd, "b.bench.js", "b/second", "shared")).toEqual([...before, "inner"]);
  expect(await logOf(cwd, "b.bench.js", "b/second", "closure")).toEqual([
    ...before,
    "inner",
    "outer",
  ]);
});

it("runs a file for mitata before version 1, whose bench() returns nothing", async () => {
  const cwd = projectWith([], {
    "node_modules/mitata/package.json": '{ "type": "module", "version": "0.1.14" }',
    "node_modules/mitata/index.js": "export function bench() {}",
    "a.bench.js": `import { baseline, bench, group, run } from "mitata"; ${LOG}
      group({ name: "g" }, () => { baseline("old", () => log("old")); bench(function young() {}); });
      await run();`,
  });
  expect(await listed(cwd)).toEqual(["a/g/old", "a/g/young"]);
  expect(await logOf(cwd, "a.bench.js", "a/g", "old")).toEqual(["old"]);
});

it("runs a plain file for vitest with vite alone, and asks for vitest when a file needs more", async () => {
  const cwd = projectWith(["vite"], {
    "a.bench.ts": `import { beforeAll, bench, describe, test } from "vitest"; ${LOG}
      describe("g", () => {
        beforeAll(() => log("before"));
        bench("one", (): void => log("one"));
        bench.skip("skipped", () => {});
      });
      test("t", async ({ bench }) => { await bench("two", () => 2).run(); });`,
    "each.ts": 'import { describe } from "vitest"; describe.each([1])("g", () => {});',
  });
  expect(await listed(cwd)).toEqual(["a/g/one", "a/t/two"]);
  expect(await logOf(cwd, "a.bench.ts", "a/g", "one")).toEqual(["before", "one"]);
  await expect(listedBenches(cwd, ["each.ts"])).rejects.toThrow("npm install --save-dev vitest");
});

it("refuses a file for another tool by name before it runs, and leaves it out beside other benches", async () => {
  const cwd = projectWith(["tinybench"], {
    "a.bench.js": 'import { Bench } from "tinybench"; new Bench().add("one", () => 1);',
    "b.bench.js": 'import bench from "nanobench"; for (;;);',
    "c.bench.js": 'import "./inner.js"; for (;;);',
    "inner.js": 'import { Suite } from "bench-node";',
  });
  const { code, stderr } = await hearsayHere(["bench", "b.bench.js"], cwd);
  expect([code, stderr]).toEqual([
    2,
    expect.stringMatching(/^hearsay: "b.bench.js" is written for nanobench, .*\n$/),
  ]);
  const notes: string[] = [];
  expect(await listed(cwd, (line) => notes.push(line))).toEqual(["a/one"]);
  expect(notes).toEqual([
    expect.stringContaining("nanobench"),
    expect.stringContaining("bench-node"),
  ]);
});

it("runs a setup of benchmark.js that reads this.count before each block", async () => {
  const root = projectWith(["benchmark"], {
    "a.bench.cjs": `const { Suite } = require("benchmark");
      const state = { left: 0 };
      new Suite().add("take", {
        setup() { state.left = this.count; },
        fn() { if (!(state.left-- > 0)) throw new Error("no input is left"); },
      }).run();`,
  });
  const child = new VariantProcess();
  try {
    const source = { root, suite: "a.bench.cjs", bench: "a", variant: "take", smallest: false };
    await child.ask({ ask: "prepare", source });
    const { block } = await child.ask({ ask: "block", calls: 100, collects: false });
    expect(block!.ns).toBeGreaterThan(0);
  } finally {
    await child.close();
  }
});

it("names an earlier task that delays each round of the later ones", async () => {
  const cwd = projectWith(["tinybench"], {
    "a.bench.js": `import { Bench } from "tinybench";
      const wait = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1100);
      await new Bench().add("huge", wait).run();
      await new Bench().add("late", () => 1).run();`,
  });
  const [{ notes }] = (await listedBenches(cwd, ["a.bench.js"])) as [ListedBench];
  expect(notes).toEqual([expect.stringContaining('the slow task "huge" runs again')]);
});

it("runs a file that listens on a fixed port, with --no-isolate", async () => {
  const portFile = JSON.stringify(join(emptyFolder(), "port"));
  const cwd = projectWith(["tinybench"], {
    // The first process chooses the port, and all others take the same.
    "a.bench.js": `import { Bench } from "tinybench";
      import fs from "node:fs";
      import { createServer } from "node:net";
      const port = fs.existsSync(${portFile}) ? Number(fs.readFileSync(${portFile})) : 0;
      const server = createServer();
      await new Promise((done) => server.listen(port, "127.0.0.1", done));
      if (port === 0) fs.writeFileSync(${portFile}, String(server.address().port));
      await new Bench().add("one", () => 1).run();
      server.close();`,
  });
  const args = ["bench", ".", "--quick", "--no-report", "--no-isolate"];
  const { code, stderr } = await hearsayHere(args, cwd);
  expect(code, stderr).toBe(0);
});
