/** The example of the README: the gate must find its slower commit, and name the function. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { emptyFolder, hearsay } from "./hearsay.js";

it("writes a clean repository, whose last commit does more work in one function", () => {
  const cwd = emptyFolder();
  // The user's settings of git must not matter.
  writeFileSync(join(cwd, ".gitconfig"), "[commit]\ngpgSign = true\n");
  const env = { HOME: cwd, GIT_DIR: join(cwd, "another") };
  expect(hearsay(["new", "gate-example"], { cwd, env }).stdout).toContain("cd gate-example\n");
  expect(hearsay(["new", "gate-example"], { cwd }).stderr).toContain("gate-example already exists");
  const example = { cwd: join(cwd, "gate-example"), encoding: "utf8" } as const;
  const { code, stdout } = hearsay(["gate", "--base", "HEAD~1", "--count"], example);
  expect(code).toBe(1);
  expect(stdout).toMatch(/Benchmark inbox\/dropDuplicates does more work/);
  expect(stdout).toContain("isKnown (src/inbox.js:10)");
  expect(stdout).toContain("1 regressed, 1 equivalent");
  expect(spawnSync("git", ["status", "--porcelain"], example).stdout).toBe("");
});
