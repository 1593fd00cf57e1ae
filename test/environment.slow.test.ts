/** Tests and scripts leave a contributor's repository alone, also in a git hook, and ignore personal settings. */
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { readPairs, writeRepository } from "../bench/corpus/pair.ts";
import { packageRoot } from "../src/shared/artifacts.js";
import { emptyFolder } from "./cli/hearsay.js";
import { Repository } from "./gate/repository.js";

const PROBE = "a test commits to its own repository";

/** A scratch repository in the role of the contributor's, with the variables that git gives its hooks. */
function contributor() {
  const repository = new Repository({
    "git/config": '[commit]\ngpgsign = true\n[gpg]\nprogram = false\n[safe]\ndirectory = "/a b"\n',
    "git/ignore": "*.txt\n",
  });
  const GIT_DIR = join(repository.folder, ".git");
  const state = (): string[] => [
    repository.git("log", "--all", "--oneline"),
    ...["config", "index"].map((file) => readFileSync(join(GIT_DIR, file), "latin1")),
  ];
  const hook = { GIT_DIR, GIT_INDEX_FILE: join(GIT_DIR, "index") };
  return { folder: repository.folder, hook, state };
}

it(PROBE, () => {
  const repository = new Repository({ "a.txt": "" });
  expect(repository.git("ls-files")).toContain("a.txt");
  expect([process.env["FORCE_COLOR"], process.env["LC_ALL"]]).toEqual([undefined, undefined]);
  // For the next test, which runs this one.
  if (process.env["HEARSAY_TEST_PROBE"] === undefined) return;
  expect(repository.git("config", "--get-all", "safe.directory")).toContain("/a b");
  expect(availableParallelism()).toBe(16);
});

it("it does so in a hook, with personal settings, on the imitated machine", () => {
  const { folder, hook, state } = contributor();
  const before = state();
  const { PATH, NODE_COMPILE_CACHE } = process.env;
  const personal = { HOME: folder, XDG_CONFIG_HOME: folder, FORCE_COLOR: "1", LC_ALL: "xx_XX" };
  const probe = { HEARSAY_TEST_PROBE: "1", HEARSAY_OTHER_MACHINE: "1" };
  const vitest = ["node_modules/vitest/vitest.mjs", "run", "--project=slow-commands"];
  const run = spawnSync(process.execPath, [...vitest, import.meta.filename, "-t", PROBE], {
    cwd: packageRoot,
    env: { PATH, NODE_COMPILE_CACHE, ...hook, ...personal, ...probe },
    encoding: "utf8",
  });
  expect(state()).toEqual(before);
  expect([run.status, run.stdout], run.stderr).toEqual([0, expect.stringContaining("1 passed")]);
});

it("the corpus makes its own repository in a hook", () => {
  const { hook, state } = contributor();
  const before = state();
  const cwd = emptyFolder();
  const pair = readPairs().find(({ install }) => install === undefined)!;
  onTestFinished(() => void vi.unstubAllEnvs());
  for (const [name, value] of Object.entries(hook)) vi.stubEnv(name, value);
  writeRepository(pair, cwd, "base");
  vi.unstubAllEnvs();
  expect(state()).toEqual(before);
  expect(execFileSync("git", ["log", "--format=%s"], { cwd, encoding: "utf8" })).toBe("base\n");
});
