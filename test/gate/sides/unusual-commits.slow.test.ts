/** Commits and projects that ended without a verdict, or with a wrong cause. */
import { expect, test } from "vitest";
import { benchOf, Repository, skipStages } from "../repository.js";
import { onlyInFull } from "../../sample.js";

skipStages("usage", "check");

const BENCH = benchOf({ run: "() => lib.run()" });

test("a head that is far slower is counted with fewer calls on both sides", async (context) => {
  onlyInFull(context);
  const lib = (rounds: number): string => `import { pbkdf2Sync } from "node:crypto";
    export const run = () => pbkdf2Sync("a", "b", ${rounds}, 32, "sha256")[0];`;
  const repository = new Repository({ "a.bench.js": BENCH, "lib.js": lib(1) });
  repository.commit({ "lib.js": lib(100_000) });
  const { work } = (await repository.gate("--base", "HEAD~1", "--count")).rows["run"]!;
  // The base alone would choose 2,048 calls.
  expect(work!.calls).toBeLessThanOrEqual(64);
  expect(work).toMatchObject({ isEqual: true, changedFiles: ["lib.js"] });
});

test("an entry of the accept file applies with --count", async () => {
  const lib = (size: number): string =>
    `export function run() { let sum = 0; for (let i = 0; i < ${size}; i++) sum ^= i; return sum; }`;
  const repository = new Repository({ "a.bench.js": BENCH, "lib.js": lib(1000) });
  const from = repository.commit({ "lib.js": lib(1500) });
  const entry = {
    benchmark: "a/run",
    commits: { from },
    limit: 60,
    reason: "r",
    owner: "o",
    expires: "2099-01-01",
  };
  repository.write({ "hearsay.accept.yaml": JSON.stringify({ accept: [entry] }) });
  const { code, rows } = await repository.gate("--base", "HEAD~1", "--count");
  expect([rows["run"]!.verdict.state, code]).toEqual(["regressed", 0]);
});

test("a file that git ignores is named as the cause", async () => {
  const repository = new Repository({
    ".gitignore": "node_modules\ndata.json",
    "data.json": "[1]",
    "a.bench.js": BENCH,
    "lib.js": `import { readFileSync } from "node:fs";
      const text = readFileSync(new URL("data.json", import.meta.url), "utf8");
      export const run = () => JSON.parse(text);`,
  });
  const { code, stderr } = await repository.hearsay("gate", "--base", "HEAD");
  expect(stderr).toMatch(/looked for \S*data\.json, which git ignores/);
  expect(code).toBe(2);
});

test("a module that was never committed is named as the cause", async () => {
  const repository = new Repository({ "a.bench.js": BENCH, "lib.js": 'export * from "./new.js";' });
  repository.write({ "new.js": "export const run = () => 1;" });
  const { code, stderr } = await repository.hearsay("gate", "--base", "HEAD");
  expect(stderr).toContain('your folder has "new.js", but the commit does not');
  expect(code).toBe(2);
});
