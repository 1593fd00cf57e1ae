/** A command that the gate prints gives the verdict, and so does a budget that the builds have used up. */
import { expect, it } from "vitest";
import { onlyInFull, sample } from "../../sample.js";
import {
  benchOf,
  needsIsolation,
  PROTECTIONS,
  Repository,
  skipStages,
  withoutNamespaces,
} from "../repository.js";

skipStages("usage", "check");

const spin = (passes: number): string =>
  `export function spin() { let n = 0; for (let i = 0; i < ${passes}; i++) n += 2; return n; }`;
const manifest = (scripts: object): string => JSON.stringify({ type: "module", scripts });
const COUNT = ["gate", "--base=HEAD~1", "--count", "--no-report"];

const BUILDS = {
  "no build": {},
  "a build that does not make it": { build: "node -e 0" },
  "a build that makes it": { build: "mkdir -p data && cp src.js data/a" },
};
const CASES = PROTECTIONS.flatMap((protection) =>
  Object.entries(BUILDS).map(([name, scripts]) => ({ protection, name, scripts })),
).filter(({ protection, name }) => protection === "restricted" || name !== "a build that makes it");

it.for(sample(CASES, 2))(
  "names the ignored data that a file has missed: $protection, $name",
  async ({ protection, name, scripts }, context) => {
    const isOutput = name === "a build that makes it";
    const repository = new Repository({
      ".gitignore": "node_modules\nreports\ndata",
      "package.json": manifest(scripts),
      "src.js": spin(1000),
      "lib.js": `import fs from "node:fs";
        if (!fs.existsSync("data")) throw new Error("run the setup first");
        export const { spin } = ${isOutput ? 'await import("data:text/javascript," + fs.readFileSync("data/a"))' : 'await import("./src.js")'};`,
      "a.bench.js": benchOf({ spin: "lib.spin" }),
    });
    repository.commit({ "src.js": spin(3000), "data/a": spin(3000) });
    repository.protect(protection, context);
    const { code, stderr } = await repository.hearsay(...COUNT);
    expect([code, stderr]).toEqual([2, expect.stringMatching(/looked for \S*data,/)]);
    const followed = await repository.follow(stderr);
    expect(followed.code, followed.stderr).toBe(1);
  },
);

it.for([{ flags: [] }, { flags: ["--count"] }])(
  "measures once after the builds have used up the budget: %j",
  async ({ flags }, context) => {
    onlyInFull(context);
    needsIsolation(context);
    const repository = new Repository({
      ".gitignore": "node_modules\nreports\nlib.js",
      "package.json": manifest({ build: "sleep 1 && cp src.js lib.js" }),
      "src.js": spin(1000),
      "a.bench.js": benchOf({ one: "lib.spin", two: "() => lib.spin()" }),
    });
    repository.commit({ "src.js": spin(3000) });
    const { rows } = await repository.gate("--base=HEAD~1", "--budget=1s", ...flags);
    const amounts = Object.values(rows).map(
      ({ rounds, work }) => rounds.length + Number(work !== undefined),
    );
    expect(amounts.sort((a, b) => a - b)).toEqual([0, 1]);
  },
);

it("gives a scenario one round after the builds have used up the budget", async () => {
  const repository = new Repository({
    "a.bench.yaml": "name: a\nprotocol: push\nnodes: 200",
  });
  repository.commit({ "a.bench.yaml": "name: a\nprotocol: push\nnodes: 300" });
  const { record } = await repository.gate("--base=HEAD~1", "--budget=1s", "--build=sleep 1");
  expect(record.rows.find(({ metric }) => metric === "round")?.rounds).toHaveLength(1);
});

it("passes no change of code while a file cannot be loaded", async () => {
  const inThread = (input: string): string => `const { Bench } = require("tinybench");
    const { spin } = require("..");
    new Bench().add(${input}.name, spin);`;
  const repository = new Repository({
    "package.json": JSON.stringify({
      type: "module",
      main: "lib.js",
      scripts: { bench: "node bench/all.cjs" },
    }),
    "lib.js": spin(1000),
    "bench/all.cjs": `const { Worker } = require("node:worker_threads");
      new Worker(__dirname + "/thread.cjs", { workerData: { name: "spin" } });`,
    "bench/thread.cjs": inThread('require("node:worker_threads").workerData'),
    "bench/rival.js": 'import "tinybench";\nimport "not-installed";',
    "bench/other.js": benchOf({ join: "() => lib.join('a', 'b')" }, "node:path"),
  });
  Object.assign(repository.env, withoutNamespaces());
  repository.commit({
    "README.md": "New words.",
    "test/a.js": spin(1),
    "bench/inputs.js": spin(1),
  });
  expect((await repository.hearsay(...COUNT)).code).toBe(0);

  repository.commit({ "lib.js": spin(3000) });
  const { code, stderr } = await repository.hearsay(...COUNT);
  const cause = /"bench\/thread\.cjs" cannot be loaded: .*TypeError.*other input.*\n.*of lib\.js/;
  expect([code, stderr]).toEqual([2, expect.stringMatching(cause)]);

  repository.commit({ "bench/thread.cjs": inThread('{ name: "spin" }') });
  const followed = await repository.hearsay(...COUNT, "--base=HEAD~2", "--no-script");
  expect(followed.code, followed.stderr).toBe(1);
});

const LIB = 'export { spin as a } from "./a.js";\nexport { spin as b } from "./b.js";';

/** bench/a.js works, and runs an edit. Only bench/b.js, which cannot be loaded, would show that b.js is slower. */
function withHiddenSlowdown(benchOfB: string): Repository {
  const repository = new Repository({
    ".gitignore": "node_modules\nreports\ndata\nout",
    "lib.js": LIB,
    "a.js": spin(1000),
    "b.js": spin(1000),
    "bench/a.js": benchOf({ a: "lib.a" }, "../lib.js"),
    "bench/b.js": benchOfB,
  });
  repository.commit({ "a.js": spin(1001), "b.js": spin(3000) });
  return repository;
}

it.for([
  { cause: "a missing package", from: "../lib.js", first: 'import "rival";', flags: [] },
  { cause: "output of an unknown build", from: "../out/b.js", first: "", flags: ["--shard=1/1"] },
])("lets no other benchmark stand in for a file that fails on $cause", async (row) => {
  const repository = withHiddenSlowdown(row.first + benchOf({ b: "lib.b" }, row.from));
  const { code, stdout, stderr } = await repository.hearsay(...COUNT, ...row.flags);
  const answer = /\n\nNot measured, which fails the run: bench\/b\.js \(it cannot be loaded\)/;
  expect([code, stdout], stderr).toEqual([2, expect.stringMatching(answer)]);
  const followed = await repository.follow(/.*--suite.*/.exec(stderr)![0]);
  expect(followed.code, followed.stderr).toBe(0);
});

const READ = 'process.getBuiltinModule("node:fs").readFileSync("data/a")';
const GLOB = 'process.getBuiltinModule("node:fs").globSync("data/*")';
const B = benchOf({ b: "lib.b" }, "../lib.js");
const around = (start: string, end: string): string =>
  B.replace(/new Bench.*/, (tasks) => `${start} ${tasks} ${end}`);

it.for([
  { place: "its first line", text: around(`${READ};`, "") },
  { place: "a try block", text: around(`try { ${READ};`, "} catch {}") },
  {
    place: "a later suite",
    text: around(`await new Bench({ name: "a" }).add("a", lib.a).run(); ${READ};`, ""),
  },
  {
    place: "a pattern",
    text: benchOf({ b: "() => files.map(lib.b)" }, "../lib.js") + `const files = ${GLOB};`,
  },
  { place: "a task", text: benchOf({ b: `() => ${READ} && lib.b()` }, "../lib.js") },
])("advises how to give ignored data to a file that misses it in $place", async ({ text }) => {
  const repository = withHiddenSlowdown(text);
  repository.write({ "data/a": "a" });
  const { code, stderr } = await repository.hearsay(...COUNT);
  expect(code, stderr).toBe(2);
  const followed = await repository.follow(/.*BENCH_DATA.*/.exec(stderr)![0]);
  expect(followed.code, followed.stderr).toBe(1);
});

it("takes a file that only prints its error for one that does not load", async () => {
  const text = around(
    'async function main() { await import("rival");',
    "}\nmain().catch(console.error);",
  );
  const { code, stderr } = await withHiddenSlowdown(text).hearsay(...COUNT);
  expect([code, stderr]).toEqual([2, expect.stringMatching(/cannot be loaded: .*'rival'/)]);
});

it("takes an ignored folder that a file creates for no input", async () => {
  const create = 'import fs from "node:fs"; if (!fs.existsSync("out")) fs.mkdirSync("out");';
  const repository = withHiddenSlowdown(create + B);
  repository.commit({ "a.js": spin(1002), "out/times.json": "[]" });
  const { code, stderr } = await repository.hearsay(...COUNT);
  expect(code, stderr).toBe(0);
});
