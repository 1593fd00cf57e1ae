/** What the gate runs unasked leaves a database as it is. The printed flag does reach it. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, it, onTestFinished } from "vitest";
import { emptyFolder } from "../../cli/hearsay.js";
import { onlyInFull, sample } from "../../sample.js";
import { runningBenchOf, Repository, type Files } from "../repository.js";

const GATE = ["gate", "--base=HEAD~1", "--count", "--no-report"];
const RESET = `new (process.getBuiltinModule("node:sqlite").DatabaseSync)(process.env.DATABASE).exec("pragma busy_timeout = 9000; delete from t");`;
const COPY = "node -e \"fs.cpSync('src', 'dist', { recursive: true })\"";
const LIB = "export const run = () => [1, 2].join();";
const BUILD = ["--build", "npm run build"];
const PROD = ["--script", "bench:prod"];

const bench = (from: string, code = ""): string => runningBenchOf({ run: "lib.run" }, from) + code;
const manifest = (scripts: object, fields = {}): string =>
  JSON.stringify({ type: "module", scripts, ...fields });
const BUILT = { "a.bench.js": bench("./dist/a.js") };

/** Each has the files of base and head, the exit code, and the flag that empties the table. */
const CASES: readonly [string, Files, Files, number, string[]][] = [
  [
    "another script's file",
    {
      "package.json": manifest({ bench: "node bench/a.js", "bench:prod": "node bench/b.js" }),
      "bench/a.js": bench("../src/a.js"),
      "bench/b.js": bench("../src/a.js", RESET),
    },
    {},
    0,
    PROD,
  ],
  [
    "another script's argument and variable",
    {
      "package.json": manifest({ "bench:prod": "PROD=1 node a.bench.js prod" }),
      "a.bench.js": bench(
        "./src/a.js",
        `if (process.argv[2] || process.env.PROD === "1") ${RESET}`,
      ),
    },
    {},
    2,
    PROD,
  ],
  [
    "a file that publishes results",
    { "bench/a.js": bench("../src/a.js"), "bench/b.js": `import * as a from "./a.js";\n${RESET}` },
    {},
    0,
    ["--suite", "bench/b.js"],
  ],
  [
    "an old build",
    { ...BUILT, "package.json": manifest({ build: `node reset.js && ${COPY}` }) },
    { "package.json": manifest({ build: COPY }) },
    2,
    BUILD,
  ],
  [
    "a post script",
    { ...BUILT, "package.json": manifest({ build: COPY, postbuild: "node reset.js" }) },
    {},
    2,
    BUILD,
  ],
  [
    "a script's step for a source that nothing loads",
    {
      "package.json": manifest({ make: "node reset.js", bench: "npm run make && node a.bench.js" }),
      "a.bench.js": bench("./src/a.js"),
    },
    { "ts/a.ts": "a()" },
    2,
    ["--build", "npm run make"],
  ],
];

function repositoryOf(base: Files, head: Files = {}): Repository {
  const repository = new Repository({
    ".gitignore": "node_modules\ndist",
    "src/a.js": LIB,
    "reset.js": RESET,
    ...base,
  });
  repository.commit(head);
  // The database lies outside the temporary folder, as a real one does.
  repository.env["DATABASE"] = join(emptyFolder(), "rows.db");
  repository.env["TMPDIR"] = emptyFolder();
  return repository;
}

it.each(sample(CASES, 2))("does not run %s", async (_, base, head, exitCode, flag) => {
  const repository = repositoryOf(base, head);
  const database = new DatabaseSync(repository.env["DATABASE"]!);
  onTestFinished(() => database.close());
  database.exec("create table t(x); insert into t values (1), (2), (3)");
  const rowCount = (): number => database.prepare("select x from t").all().length;

  const { code, stdout, stderr } = await repository.hearsay(...GATE, "--no-isolate");
  expect([code, rowCount()], stderr).toEqual([exitCode, 3]);
  expect((stdout + stderr).replace(/[\s'"]+/g, " ")).toContain(flag.join(" "));
  await repository.hearsay(...GATE, ...flag, "--no-isolate");
  expect(rowCount()).toBe(0);
});

it("measures the tasks of a helper, and names each file without rows in the record and the comment", async (context) => {
  onlyInFull(context);
  const repository = repositoryOf(
    {
      "package.json": manifest({ "bench:db": "DB=test node db.bench.js" }),
      "db.bench.js": bench("./src/a.js", RESET),
      "empty.bench.js": "",
      "helper.js":
        'import { bench } from "vitest";\nexport const add = (work) => bench("run", work);',
      "a.bench.js":
        'import { add } from "./helper.js";\nimport { run } from "./src/a.js";\nadd(run);',
    },
    { "src/a.js": LIB.replace("join", "map((x) => x).join") },
  );
  const { code, record } = await repository.gate(
    "--base=HEAD~1",
    "--count",
    "--markdown=a.md",
    "--no-isolate",
  );
  expect([code, record.header.leftOut]).toMatchObject([
    1,
    [{ file: "db.bench.js" }, { file: "empty.bench.js" }],
  ]);
  const comment = readFileSync(join(repository.folder, "a.md"), "utf8").replaceAll("\\", "");
  expect(comment).toContain("db.bench.js and empty.bench.js");
  expect((await repository.hearsay("new", "ci", "github")).stdout).toMatch(/--script\s+bench:db/);
});

it("leaves out a file that only the base starts through a wrapper, or that bench finds in a folder", async () => {
  const repository = repositoryOf(
    {
      "package.json": manifest({ bench: "dotenv -- node a.bench.js" }),
      "a.bench.js": bench("./src/a.js", RESET),
    },
    { "package.json": manifest({ bench: "DB=test node a.bench.js" }) },
  );
  const refusal = { code: 2, stderr: expect.stringContaining("could not be followed") as unknown };
  expect(await repository.hearsay(...GATE, "--no-isolate")).toMatchObject(refusal);
  repository.git("checkout", "HEAD~1");
  expect(await repository.hearsay("bench", ".", "--no-isolate")).toMatchObject(refusal);
});

it("names the source line of a load error, and the doubt about the script", async () => {
  const repository = repositoryOf({
    "package.json": manifest({ bench: "bun a.bench.js" }),
    "a.bench.js": bench("./src/b.ts"),
    "src/b.ts": 'import { join } from "node:path";\nexport enum A { B }\n\njoin(import.meta.dir);',
  });
  expect((await repository.hearsay(...GATE)).stderr).toMatch(
    /\(TypeError at src\/b\.ts:4\).*uses bun/,
  );
});

it("names the source line of a load error in a file for Vitest", async () => {
  const repository = repositoryOf({
    "a.bench.ts": 'import "vitest";\nimport "./src/b";',
    "src/b.ts": 'interface A {\n  a: 1;\n}\n\nthrow new Error("no data");',
  });
  expect((await repository.hearsay(...GATE)).stderr).toContain("no data (Error at src/b.ts:5)");
});

it("keeps the build of a benchmark's package in the flag that allows install scripts", async () => {
  const member = (more = {}): Files => ({ "p/package.json": manifest({ build: COPY, ...more }) });
  const repository = repositoryOf(
    {
      "package.json": manifest({}, { workspaces: ["p"], devDependencies: { tinybench: "*" } }),
      "p/a.bench.js": bench("./dist/a.js"),
      ...member({ postinstall: "patch-package" }),
    },
    member(),
  );
  expect((await repository.hearsay(...GATE)).stderr).toMatch(
    /not found.*--build .*postinstall\) && \(cd p && npm run build\)/,
  );
});

it("lets Cargo build only into the side", async () => {
  const repository = repositoryOf(BUILT);
  repository.env["CARGO_TARGET_DIR"] = emptyFolder();
  const build = `node -p "path.relative('', process.env.CARGO_TARGET_DIR)" && exit 1`;
  expect((await repository.hearsay(...GATE, "--build", build)).stderr).toContain(
    "does not build: target",
  );
});
