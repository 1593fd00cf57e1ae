/** What a plain `hearsay gate` chooses by itself: files, folders, arguments and the build. No assertion depends on a time. */
import { once } from "node:events";
import { existsSync, readFileSync, symlinkSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, it } from "vitest";
import { packageRoot } from "../../../src/shared/artifacts.js";
import { onlyInFull, sample } from "../../sample.js";
import {
  benchOf,
  keepStages,
  needsIsolation,
  Repository,
  skipStages,
  type Files,
} from "../repository.js";

skipStages("usage", "check");

const COUNT = ["--base", "HEAD~1", "--count"];
const COPY = "node -e \"fs.cpSync('src', 'lib', { recursive: true })\"";

const spin = (passes: number | string): string =>
  `export function run(size) {\n  let n = 0;\n  for (let i = 0; i < ${passes}; i++) n += 2;\n  return n > 0;\n}\n`;
const manifest = (scripts: object, fields = {}): string =>
  JSON.stringify({ type: "module", scripts, ...fields });

/** Its head does ten times the work. */
function slowed(files: Files, source = "src/a.js", passes = "100"): Repository {
  const repository = new Repository({
    ".gitignore": "node_modules\nlib\n*.db",
    [source]: spin(passes),
    ...files,
  });
  repository.commit({ [source]: spin(`10 * ${passes}`) });
  return repository;
}

it("adds the scripts' files with their arguments, repeats no row, and only warns of one that fails", async (context) => {
  onlyInFull(context);
  needsIsolation(context);
  const repository = slowed(
    {
      "package.json": manifest({
        bench: "node bench/main.js 100 && node bench/old.js",
        "bench:prod": "node bench/prod.js",
        build: "exit 0",
      }),
      "bench/keys.bench.js": benchOf({ keys: "() => Object.keys(lib)" }, "../src/a.js").replace(
        "Bench()",
        "Bench({ name: 'k' })",
      ),
      "bench/main.js": `import "./keys.bench.js";\n${benchOf({ run: "() => lib.run(+process.argv[2])" }, "../src/a.js")}`,
      "bench/prod.js": benchOf({ prod: "lib.run" }, "../src/a.js"),
      "bench/old.js": benchOf({}, "./gone.js"),
    },
    "src/a.js",
    "size",
  );
  const { code, record, stderr } = await repository.gate(...COUNT);
  const ids = record.rows.filter(({ kind }) => kind === "count").map(({ id }) => id);
  expect([code, ids]).toEqual([1, ["bench/main/k/keys", "bench/main/run"]]);
  expect(stderr).toContain('left out: "bench/old.js"');
});

it("in CI, does not pass changed code whose script it cannot follow", async () => {
  keepStages("check");
  const lib = (passes: number): string =>
    `export const task = () => process.env.WIDE ? run() : 0;\n${spin(passes)}`;
  const repository = new Repository({
    "package.json": manifest({ bench: "sh run.sh" }),
    "lib.js": lib(100),
    "a.bench.js": benchOf({ task: "lib.task" }),
  });
  repository.env["CI"] = "true";
  const row = async (...flags: string[]) =>
    (await repository.gate(...COUNT, ...flags)).rows["task"]!;
  repository.commit({ "README.md": "" });
  expect((await row()).verdict.state).toBe("equivalent");
  repository.commit({ "lib.js": lib(1000) });
  expect(await row()).toMatchObject({
    verdict: { state: "inconclusive" },
    flaws: [{ kind: "script" }],
  });
  expect((await row("--no-script")).flaws).toBeUndefined();
});

it.for(
  sample(
    [
      ["left.txt", 1],
      ["notes.txt", 3],
    ] as const,
    1,
  ),
)(
  "builds without what the first attempt got or wrote, such as %s",
  async ([written, checkouts], context) => {
    needsIsolation(context);
    keepStages("usage", "check");
    // A build's writes are discarded, but it keeps the network.
    let steps = 0;
    await using log = createServer((_, reply) => reply.end(String(++steps))).listen(0, "127.0.0.1");
    await once(log, "listening");
    const step = `node -e "fetch('http://127.0.0.1:${(log.address() as AddressInfo).port}')"`;
    const repository = slowed({
      "package.json": manifest({
        build: `node look.js && ${COPY}`,
        prebench: step,
        bench: `node --env-file=a.db bench/a.js && ${step}`,
      }),
      "notes.txt": "",
      "node_modules/.cache/old": "",
      "data/rows.db": "rows".repeat(2 ** 19),
      "look.js": `import fs from "node:fs";
const seen = ["left.txt", ...fs.globSync("data/*"), "node_modules/.cache"].filter(fs.existsSync);
if (seen.length > 0 || fs.readdirSync("..").length > 1 || fs.statSync("notes.txt").size > 0) throw new Error(seen);`,
      "bench/a.js": `import fs from "node:fs";\nimport { Bench } from "tinybench";
fs.readFileSync("data/rows.db");
fs.writeFileSync("${written}", "x");
new Bench().add("run", (await import("../lib/a.js")).run);`,
    });
    repository.write({ "a.db": `ROWS=${join(repository.folder, "data", "rows.db")}` });
    const { code, stderr } = await repository.hearsay("gate", ...COUNT, "--no-report");
    expect([code, stderr.match(/^ +building \w{12}/gm)?.length], stderr).toEqual([1, checkouts]);
    expect([steps, existsSync(join(repository.folder, "lib"))]).toEqual([0, false]);
  },
);

const UNBUILT = {
  "package.json": manifest({ build: COPY }),
  "perf/a.js": benchOf({ run: "lib.run" }, "../lib/a.js"),
};

it("records its choices, and replaces no option", async (context) => {
  onlyInFull(context);
  needsIsolation(context);
  const repository = slowed(UNBUILT);
  const { code, record } = await repository.gate(...COUNT);
  expect([code, record.header.chosen]).toEqual([
    1,
    { suites: ["perf/a.js"], build: "npm run build" },
  ]);
  await expect(repository.gate(...COUNT, "--no-build")).rejects.toThrow(
    /--no-report --base \S+ --count --build .npm run build/,
  );
  await expect(repository.gate(...COUNT, "--build", "exit 0")).rejects.toThrow(
    "Cannot find module",
  );
  repository.commit({ "package.json": manifest({ build: "exit 0" }) });
  repository.commit({ "README.md": "" });
  await expect(repository.gate(...COUNT)).rejects.toThrow("npm run build did not create it");
  repository.commit({ "perf/a.js": 'import "tinybench"; throw new Error("broken");' });
  await expect(repository.gate(...COUNT)).rejects.toThrow(/broken \(Error at perf\/a\.js:1\)\n$/);
});

it("makes the same choices in bisect and history", async (context) => {
  onlyInFull(context);
  needsIsolation(context);
  const repository = slowed(UNBUILT);
  const slow = repository.git("rev-parse", "HEAD");
  repository.commit({ "README.md": "" });
  const bisect = await repository.hearsay(
    "bisect",
    "perf/a/run",
    "--good=HEAD~2",
    "--bad=HEAD",
    "--count",
  );
  expect(bisect.stdout, bisect.stderr).toContain(slow.slice(0, 7));
  const history = await repository.hearsay("history", "measure", "HEAD~2..HEAD", "--count");
  expect([history.code, history.stderr]).toEqual([0, expect.not.stringContaining("skipped")]);
  expect(history.stdout).toContain("perf/a/run");
});

it("builds a package's stale output, and runs its benchmark in its folder", async (context) => {
  onlyInFull(context);
  needsIsolation(context);
  keepStages("check");
  const repository = slowed(
    {
      ".gitignore": "node_modules",
      "package.json": manifest({}, { workspaces: ["core"] }),
      "core/package.json": manifest({ build: COPY, bench: "npm run build && node speed.js" }),
      "core/lib/a.js": spin(100),
      "core/speed.js": `if (!process.cwd().endsWith("core")) throw 1;\n${benchOf({ run: "lib.run" }, "./lib/a.js")}`,
    },
    "core/src/a.js",
  );
  const { code, rows } = await repository.gate(...COUNT);
  expect([code, rows["run"]!.flaws]).toEqual([1, undefined]);
});

it("runs ChainSafe's benchmarks with their hooks and setup files, without that tool", async (context) => {
  onlyInFull(context);
  keepStages("check");
  const repository = slowed({
    "package.json": manifest({
      benchmark: "benchmark --config .benchrc.yaml --persist true 'test/perf/*.test.js'",
    }),
    ".benchrc.yaml": "setupFiles:\n  - ./setup.js\n",
    "setup.js": "globalThis.size = 2;",
    "test/perf/a.test.js": `import { beforeAll, beforeEach, bench, describe } from "@chainsafe/benchmark";
import { run } from "../../src/a.js";
describe("tree", () => {
  beforeAll(() => void (size *= 3));
  beforeEach(() => void (size *= 5));
  bench({ id: "run", before: async () => size * 7, beforeEach: (all) => all + 1, fn: (n) => n === 211 && run() });
  bench.skip("skipped", run);
});`,
  });
  const { code, rows } = await repository.gate(...COUNT);
  expect([code, Object.values(rows).map(({ id, flaws }) => [id, flaws])]).toEqual([
    1,
    [["test/perf/a.test/tree/run", undefined]],
  ]);
});

it.each([
  ['import { run } from "tatami-ng";', "tatami-ng"],
  ['import Benchmark from "benchmark";\ndescribe("a", () => it("b", () => {}));', "describe()"],
])("names another tool before it builds: %s", async (text, tool) => {
  const { code, stderr } = await slowed({ "test/perf/a.js": text }).hearsay("gate", ...COUNT);
  expect([code, stderr.includes(tool), stderr.includes("building")]).toEqual([2, true, false]);
  expect(stderr).toContain("your-benchmarks.md#other-tools");
  expect(readFileSync(join(packageRoot, "docs/your-benchmarks.md"), "utf8")).toContain(
    "## Other tools",
  );
});

it("imports JSON and text without Vite, and sees a change of the text", async () => {
  const repository = new Repository({
    "lib.js": `import all, { size as one } from "./a.json";\nimport text from "./a.md?raw";\nconst passes = all.size * one * text.length;\n${spin("passes")}`,
    "a.json": '{ "size": 10, "a-b": 1, "class": 2 }',
    "a.md": "x",
    "a.bench.js": benchOf({ run: "lib.run" }),
  });
  repository.commit({ "a.md": "xx" });
  const { work } = (await repository.gate(...COUNT)).rows["run"]!;
  expect([work!.head - work!.base, work!.changedFiles]).toEqual([
    800,
    expect.arrayContaining(["a.md"]),
  ]);
});

it("skips unchanged rows despite CodSpeed's plugin", async (context) => {
  onlyInFull(context);
  const repository = new Repository({
    "node_modules/plugin/index.js": `exports.config = () => ({ test: { globalSetup: ["a.js"], execArgv: ["--no-opt"] } });`,
    "node_modules/plugin/package.json": "{}",
    "vitest.config.js": `import { config } from "plugin";
export default { plugins: [{ name: "codspeed:vitest", enforce: "post", config }] };`,
    "lib.js": spin(100),
    "a.bench.js": `import { test } from "vitest";\nimport { run } from "./lib.js";\ntest("a", ({ bench }) => bench("run", run).run());`,
  });
  const vitest = join("node_modules", "vitest");
  symlinkSync(join(packageRoot, vitest), join(repository.folder, vitest), "junction");
  repository.commit({ "README.md": "" });
  expect((await repository.gate(...COUNT)).rows["run"]!.verdict.reason).toBe("same-work");
});

it("keeps the current folder for a package's benchmark that needs it", async (context) => {
  onlyInFull(context);
  const repository = slowed({
    "core/package.json": manifest({ bench: "node a.bench.js" }),
    "core/a.bench.js": `import fs from "node:fs";\nfs.readFileSync("src/a.js");\n${benchOf({ run: "lib.run", again: "lib.run" }, "../src/a.js")}`,
  });
  expect((await repository.gate(...COUNT, "--only=run")).code).toBe(1);
  const bench = await repository.hearsay("bench", "core/a.bench.js", "--quick", "--no-report");
  expect(bench.code, bench.stderr).toBe(0);
});
