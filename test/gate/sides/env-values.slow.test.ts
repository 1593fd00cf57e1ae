/** An error of a benchmark may quote a value of an env file or of the environment, and goes to records, pages and comments. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { changedResult, summarise } from "../../../src/harness/measures/checks/results.js";
import { maskOf } from "../../../src/harness/sides/copies/masking.js";
import { benchOf, Repository } from "../repository.js";

const SECRET = "k3y-of-the-user";
const GATE = ["gate", "--base=HEAD~1", "--count", "--markdown=comment.md", "--junit=junit.xml"];

/** What a command prints and writes. */
async function allText(repository: Repository, args: readonly string[]): Promise<string> {
  const { stdout, stderr } = await repository.hearsay(...args);
  const written = readdirSync(repository.folder, { recursive: true, encoding: "utf8" })
    .filter((file) => /^(reports.|comment|junit)/.test(file))
    .map((file) => readFileSync(join(repository.folder, file), "utf8"));
  return [stdout, stderr, ...written].join("\n");
}

it.for([GATE, ["bench", "a.bench.js", "--quick"]])(
  "%s shows the variable's name in its place",
  async (args) => {
    const repository = new Repository({
      ".gitignore": "node_modules\n.env",
      "a.bench.js": `${benchOf({ a: "() => lib.call()" })}process.loadEnvFile();`,
      "lib.js": "export const call = () => [1].join();",
    });
    repository.commit({
      "lib.js":
        "export function call() { throw new Error(`${process.env.KEY} in ${process.env.MAIN}`); }",
    });
    repository.write({ ".env": `KEY=${SECRET}\nMAIN=a.bench.js` });
    const all = await allText(repository, args);
    expect(all).toMatch(/\$KEY\sin\sa.bench.js/);
    expect(all).not.toContain(SECRET);
  },
);

it("masks a key of a result before it is cut short", () => {
  const summaryOf = (value: object) => [summarise(value, String, maskOf())];
  const head = summaryOf({ [`redis://app:${SECRET}-and-more@cache.example`]: 1 });
  expect(changedResult(summaryOf({}), head)).toContain("{redis://…@cache.example}");
});

it("repeats no password of the job's variables, in an error or in a result that is cut short", async () => {
  const repository = new Repository({
    "a.bench.js": benchOf({ fails: "() => lib.fail()", returns: "() => lib.url()" }),
    "lib.js": 'export const fail = () => [1].join(), url = () => ["none"].join();',
  });
  repository.commit({
    "lib.js": `export const url = () => process.env.DATABASE_URL;
      export function fail() { throw new Error(url() + " or redis://:pw" + 1 + "@cache.example"); }`,
  });
  repository.env["DATABASE_URL"] =
    `postgres://app:${SECRET}-${"and-more".repeat(20)}@db.example/app`;
  const all = (await allText(repository, GATE)).replaceAll(/\s+/g, " ");
  expect(all).toContain("$DATABASE_URL or redis://…@cache.example");
  expect(all).toContain('changed from "none" to "$DATABASE_URL"');
  expect(all).not.toMatch(/k3y-of|:pw1@/);
});
