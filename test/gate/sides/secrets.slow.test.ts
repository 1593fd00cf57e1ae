/** What a project's code throws, prints or returns reaches no file, and its results reach no log. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { sample } from "../../sample.js";
import { benchOf, PROTECTIONS, Repository, runningBenchOf } from "../repository.js";

const SECRET = "k3y-of-the-user";
const GATE = ["gate", "--base=HEAD~1", "--count", "--markdown=comment.md", "--junit=junit.xml"];
const BENCH = ["bench", "a.bench.js", "--quick"];

/** What a command prints, and all that it writes. */
async function textsOf(repository: Repository, args: readonly string[]) {
  Object.assign(repository.env, {
    DB: `postgres://app:${SECRET}@db.example/app`,
    CREDENTIALS: JSON.stringify({ password: SECRET }),
    POSTGRES_PASSWORD: "test",
    GITHUB_STEP_SUMMARY: join(repository.folder, "summary.md"),
  });
  const { stdout, stderr } = await repository.hearsay(...args);
  const written = readdirSync(repository.folder, { recursive: true, encoding: "utf8" })
    .filter((file) => /^(reports.|comment|junit|summary)/.test(file))
    .map((file) => readFileSync(join(repository.folder, file), "utf8"));
  expect(written.length, stderr).toBeGreaterThan(1);
  const log = (stdout + stderr).replaceAll(/\s+/g, " ");
  expect(log + written.join()).not.toMatch(/[\ufdd0-\ufdd3]/);
  return { log, files: written.join("\n") };
}

it.for([GATE, BENCH])("%s stores only an error's class and place", async (args) => {
  const repository = new Repository({
    "a.bench.js": `${runningBenchOf({ a: "() => lib.call()" })}throw new Error(process.env.DB);`,
    "lib.js": "export const call = () => [1].join();",
  });
  repository.commit({
    "lib.js": `export function call() {
      throw new TypeError("the latest test: " + btoa(process.env.DB) + JSON.parse(process.env.CREDENTIALS).password);
    }`,
  });
  const { log, files } = await textsOf(repository, args);
  const encoded = btoa(repository.env["DB"]!);
  expect(log).toContain(`the latest test: ${encoded}${SECRET}`);
  expect(files).toContain("see the run's log (TypeError at lib.js:2)");
  for (const text of [SECRET, encoded, "the latest test"]) expect(files).not.toContain(text);
});

it.for([GATE, BENCH])("%s shows no login in a name, and no text of a result", async (args) => {
  const repository = new Repository({
    "a.bench.js": `import { Bench } from "tinybench";
      import * as lib from "./lib.js";
      const digest = (result) => result;
      new Bench({ name: process.env.DB })
        .add("none", () => ["none"].join(), { digest })
        .add("digest " + process.env.DB, () => lib.url(), { digest });
      new Bench({ name: "plain" }).add("keys", () => ({ [lib.url()]: 1 }));`,
    "lib.js": 'export const url = () => ["none"].join();',
  });
  repository.commit({ "lib.js": "export const url = () => process.env.DB;" });
  const { log, files } = await textsOf(repository, args);
  expect(log).toContain("digest postgres://…@db.example/app");
  expect(log).toContain(args === GATE ? "changed from <text> to <text>" : "gives <text>");
  expect(log + files).not.toContain("k3y");
});

it.for(sample(PROTECTIONS, 1))("stores no detail of a refusal: %s", async (protection, context) => {
  const repository = new Repository({
    "a.bench.js": benchOf({ a: "() => [lib].join" }),
    "b.bench.js": `import "tinybench"; import net from "node:net";
      await new Promise((done) => net.connect(JSON.parse(process.env.CREDENTIALS).password).on("error", done));
      throw new Error("ECONNREFUSED " + process.env.DB);`,
    "lib.js": "",
  });
  repository.commit({});
  repository.protect(protection, context);
  const { files } = await textsOf(repository, GATE);
  expect(files).toContain("it was refused");
  expect(files).not.toContain(SECRET);
});

it("stores no output of a base's build", async () => {
  const repository = new Repository({
    "package.json": JSON.stringify({ type: "module", scripts: { build: "node build.js" } }),
    "build.js": 'console.log("error:", process.env.DB); process.exit(1);',
    "a.bench.js": benchOf({ a: "() => [lib].join" }),
    "lib.js": "",
  });
  repository.commit({ "build.js": "" });
  const { log, files } = await textsOf(repository, [...GATE, "--build=npm run build"]);
  expect([log.includes(SECRET), files.includes(SECRET)]).toEqual([true, false]);
  expect(files).toContain("does not build: see the run's log");
});
