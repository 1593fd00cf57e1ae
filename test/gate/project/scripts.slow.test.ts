/** The gate in projects whose scripts build their code or set its conditions. No assertion depends on a time. */
import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { factsTable } from "../../../src/report/documents/timing/tables.js";
import { packageRoot } from "../../../src/shared/artifacts.js";
import { onlyInFull } from "../../sample.js";
import { benchOf, keepStages, Repository, skipStages } from "../repository.js";

skipStages("usage", "check");

const COUNT = ["--base", "HEAD~1", "--count"];

const spin = (passes: number | string): string =>
  `export function run() {\n  let n = 0;\n  for (let i = 0; i < ${passes}; i++) n += 2;\n  return n;\n}\n`;
const manifest = (fields: object): string => JSON.stringify({ type: "module", ...fields });

it("applies the script's conditions, preload and env file, and keeps the file's values out of the record", async () => {
  const repository = new Repository({
    "package.json": manifest({
      imports: { "#lib": { source: "./src/a.js", default: "./lib/a.js" } },
      scripts: { bench: "B=2 node -C source --import ./setup.js --env-file=a.env bench/a.js" },
    }),
    "a.env": "A=100\nNODE_ENV=secret",
    "setup.js": "globalThis.passes = process.env.A * process.env.B;",
    "src/a.js": spin("passes"),
    "lib/a.js": spin(1),
    "bench/a.js": benchOf({ run: "lib.run" }, "#lib"),
  });
  repository.commit({ "a.env": "A=200\nNODE_ENV=secret" });
  const { code, rows, stderr } = await repository.gate(...COUNT);
  expect([code, rows["run"]!.exact]).toEqual([1, { base: 8 * 200 + 13, head: 8 * 400 + 13 }]);
  expect(stderr).toContain("applied B=2 -C source --import ./setup.js --env-file=a.env");
  const { stdout } = await repository.hearsay(
    "bench",
    "bench/a.js",
    "--quick",
    "--json",
    "--no-report",
  );
  expect([stdout.includes('"tasks"'), stdout.includes("secret")]).toEqual([true, false]);
});

it("runs Vitest's benchmarks with the script's configuration and variables", async (context) => {
  onlyInFull(context);
  const repository = new Repository({
    "package.json": manifest({ scripts: { bench: "N=100 vitest bench -c config/bench.js" } }),
    "config/bench.js": "export default { test: { env: { PASSES: process.env.N } } };",
    "lib.js": spin("passes") + "const passes = Number(process.env.PASSES);",
    "a.bench.js": `import { test } from "vitest";\nimport { run } from "./lib.js";\ntest("a", ({ bench }) => bench("run", run).run());`,
  });
  const vitest = join("node_modules", "vitest");
  symlinkSync(join(packageRoot, vitest), join(repository.folder, vitest), "junction");
  repository.commit({ "lib.js": spin("passes") + "const passes = 2 * process.env.PASSES;" });
  const { exact } = (await repository.gate(...COUNT)).rows["run"]!;
  expect(exact!.head - exact!.base).toBe(8 * 100);
});

it("refuses output that the script would have built again, and does not run that step", async (context) => {
  onlyInFull(context);
  const build = "node -e \"fs.copyFileSync('src/a.js', 'lib/a.js')\"";
  const repository = new Repository({
    "package.json": manifest({
      scripts: { make: build, bench: "npm run make && node a.bench.js" },
    }),
    "src/a.js": spin(100),
    "lib/a.js": spin(100),
    "a.bench.js": benchOf({ run: "lib.run" }, "./lib/a.js"),
  });
  repository.commit({ "README.md": "", "test/a.js": "a()" });
  expect((await repository.gate(...COUNT)).rows["run"]!.verdict.reason).toBe("same-work");
  repository.commit({ "src/a.js": spin(200) });
  for (const flag of ["--count", "--no-count"]) {
    const { code, stderr } = await repository.hearsay("gate", "--base", "HEAD~1", flag);
    expect([code, stderr]).toEqual([
      2,
      expect.stringMatching(/--no-build.*--build ['"]npm run make['"]/),
    ]);
  }
  const built = await repository.gate(...COUNT, "--build", "npm run make");
  expect([built.code, built.rows["run"]!.work!.unloaded]).toEqual([1, undefined]);
  await repository.hearsay("new", "ci", "github");
  const workflow = readFileSync(join(repository.folder, ".github/workflows/hearsay.yml"), "utf8");
  expect(workflow).toContain("npm run make");
});

it("names changed sources that no row loads, which fails --strict", async (context) => {
  onlyInFull(context);
  const repository = new Repository({
    "src/a.js": spin(100),
    "src/b.js": spin(100),
    "dist/b.js": spin(100),
    "a.bench.js": benchOf({ source: "lib.run" }, "./src/a.js"),
    "b.bench.js": benchOf({ built: "lib.run" }, "./dist/b.js"),
  });
  repository.commit({ "src/b.js": spin(200) });
  const { code } = await repository.gate(...COUNT, "--strict", "--markdown", "comment.md");
  expect(code).toBe(3);
  const comment = readFileSync(join(repository.folder, "comment.md"), "utf8").replaceAll("\\", "");
  expect(comment).toContain("**The change was not measured: no benchmark loads src/b.js");
  repository.commit({ "src/a.js": spin(50), "src/b.js": spin(400) });
  const part = await repository.hearsay("gate", ...COUNT, "--strict", "--no-report");
  expect([part.code, part.stdout]).toEqual([3, expect.stringContaining("A part of the change")]);
  expect((await repository.gate(...COUNT, "--strict", "--build=exit 0")).code).toBe(0);
});

it("makes the calls of warmupIterations, and names edited code that still does not run", async (context) => {
  onlyInFull(context);
  const lib = (passes: number): string =>
    `let calls = 0;\nexport const task = () => ++calls > 2e7 && run();\n${spin(passes)}`;
  const bench = benchOf({ task: "lib.task" });
  const repository = new Repository({ "lib.js": lib(100), "a.bench.js": bench });
  repository.commit({ "lib.js": lib(200) });
  expect((await repository.gate(...COUNT)).rows["task"]!.work!.idleFiles).toEqual(["lib.js"]);
  const early = (passes: number): string => lib(passes).replace("2e7", "1e5");
  const warmed = bench.replace("Bench()", "Bench({ warmupIterations: 1e5 })");
  repository.commit({ "lib.js": early(100), "a.bench.js": warmed });
  repository.commit({ "lib.js": early(200) });
  expect((await repository.gate(...COUNT)).rows["task"]!.verdict.state).toBe("regressed");
});

it("lets each side run its own benchmark file if that imports only data", async (context) => {
  onlyInFull(context);
  const bench = (passes: number) => `${benchOf({ run: "run" }, "./data.js")}${spin(passes)}`;
  const repository = new Repository({ "bench/data.js": "", "bench/a.bench.js": bench(100) });
  repository.commit({ "bench/a.bench.js": bench(200) });
  expect((await repository.gate(...COUNT)).rows["run"]!.verdict.state).toBe("regressed");
});

it("finds the tasks of a CommonJS tinybench that is required", async (context) => {
  onlyInFull(context);
  const repository = new Repository({
    "old/node_modules/tinybench/index.js": readFileSync(
      join(packageRoot, "tools/vitest-4/node_modules/tinybench/dist/index.cjs"),
      "utf8",
    ),
    ".gitignore": "/node_modules",
    "old/a.bench.cjs": 'new (require("tinybench").Bench)().add("join", () => [1, 2].join());',
  });
  const { stdout } = await repository.hearsay(
    "bench",
    "old/a.bench.cjs",
    "--quick",
    "--json",
    "--no-report",
  );
  expect(stdout).toContain('"name":"join"');
});

it("profiles a task's worker, and does not pin a task that starts one", async (context) => {
  onlyInFull(context);
  const repository = new Repository({
    "job.js": `import { parentPort as port } from "node:worker_threads";\n${spin(3e6)}port.on("message", () => port.postMessage(run()));`,
    "lib.js": `import { once } from "node:events";
import { Worker } from "node:worker_threads";
const start = () => new Worker(new URL("job.js", import.meta.url));
const ask = (worker) => (worker.postMessage(0), once(worker, "message"));
let pooled;
export const pool = () => ask((pooled ??= start())).finally(() => pooled.unref());
export const fresh = async (worker = start()) => (await ask(worker), worker.terminate());`,
    "a.bench.js": benchOf({ pool: "lib.pool" }),
    "b.bench.js": benchOf({ fresh: "() => lib.fresh()" }),
  });
  const profiled = await repository.hearsay("bench", "a.bench.js", "--quick", "--profile");
  expect(profiled.stdout).toContain("run (job.js:2)");
  const fresh = await repository.hearsay("bench", "b.bench.js", "--quick", "--json", "--no-report");
  expect(fresh.stdout).toContain('"isPinned":false');
});

it("keeps the project's build beside the script's step, and knows what a build did not write", async (context) => {
  onlyInFull(context);
  keepStages("check");
  const scripts = {
    build: "node -e \"fs.copyFileSync('src/index.js', 'dist/index.js')\"",
    bench: "node data.js && node a.bench.js",
  };
  const repository = new Repository({
    "package.json": manifest({ scripts }),
    "data.js": "",
    "src/index.js": spin(100),
    "dist/index.js": spin(100),
    "index.js": 'export * from "./dist/index.js";',
    "a.bench.js": benchOf({ run: "lib.run" }, "./index.js"),
  });
  const build = "npm run build && node data.js";
  repository.commit({ "package.json": manifest({ scripts, description: "harmless" }) });
  expect((await repository.gate(...COUNT)).code).toBe(0);
  // The build writes the same bytes again.
  repository.commit({ "src/other.js": spin(1) });
  expect((await repository.gate(...COUNT, "--build", build)).rows["run"]!.verdict.reason).toBe(
    "same-work",
  );
  repository.commit({ "src/index.js": spin(2000) });
  expect((await repository.gate(...COUNT, "--strict", "--build=node data.js")).code).toBe(3);
  const built = await repository.gate(...COUNT, "--build", build);
  expect([built.code, built.rows["run"]!.flaws]).toMatchObject([1, [{ kind: "result" }]]);
  await repository.hearsay("new", "ci", "github", "--script", "bench");
  const workflow = readFileSync(join(repository.folder, ".github/workflows/hearsay.yml"), "utf8");
  for (const flag of [`--build='${build}'`, "--script=bench"]) expect(workflow).toContain(flag);
});

it("does not pass a row with --strict whose embedded module was not built again", async () => {
  const repository = new Repository({
    "assembly/a.ts": spin(100),
    "lib.js": `new WebAssembly.Instance(new WebAssembly.Module(Buffer.from("0061736d01000000", "hex")));\n${spin(100)}`,
    "a.bench.js": benchOf({ run: "lib.run" }),
  });
  repository.commit({ "assembly/a.ts": spin(200) });
  expect((await repository.gate(...COUNT, "--strict")).code).toBe(3);
});

it("takes a variant's ignored env file only with --script, and names that on the page", async () => {
  keepStages("usage", "check");
  const repository = new Repository({
    "package.json": manifest({
      scripts: {
        "bench:local": "node a.bench.js",
        "bench:prod": "node --env-file=a.env a.bench.js",
      },
    }),
    ".gitignore": "node_modules\na.env",
    "a.env": "PASSES=200\nKEY=hunter2",
    "lib.js": `${spin("passes")}const passes = Number(process.env.PASSES ?? 100);`,
    "a.bench.js": benchOf({ run: "lib.run" }),
  });
  repository.commit({});
  const plain = await repository.gate(...COUNT);
  expect(plain.stderr).toContain('pass --script with one of "bench:local"');
  expect([plain.rows["run"]!.work!.head, plain.record.header.scripts]).toEqual([
    8 * 100 + 13,
    undefined,
  ]);
  const { rows, record } = await repository.gate(...COUNT, "--script", "bench:prod");
  expect(rows["run"]!.work!.head).toBe(8 * 200 + 13);
  expect(factsTable([record]).rows).toContainEqual([
    "script of a.bench.js",
    '"bench:prod" --env-file=a.env',
  ]);
  expect(JSON.stringify(record)).not.toContain("hunter2");
});
