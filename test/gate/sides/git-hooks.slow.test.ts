/** `gate` in the hooks of real git. Afterwards commit, index and working tree are what they would be without hearsay. */
import { execFileSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { artifact } from "../../../src/shared/artifacts.js";
import { isolatedEnv } from "../../../src/shared/git-env.js";
import { emptyFolder } from "../../cli/hearsay.js";
import { hearsayHere } from "../../cli/in-process.js";
import { sample } from "../../sample.js";
import { benchOf, Repository } from "../repository.js";

const library = (passes: number): string =>
  `export function spin() { let n = 0; for (let i = 0; i < ${passes}; i++) n ^= i; return n; }\n`;

const FILES = {
  "lib.js": library(1000),
  "a.bench.js": benchOf({ spin: "lib.spin" }),
  "one.md": "old\n",
  "two.md": "old\n",
};

function addHook(repository: Repository, name: string, line: string): void {
  repository.write({ [`.git/hooks/${name}`]: `#!/bin/sh\n${line}\n` });
  chmodSync(join(repository.folder, ".git", "hooks", name), 0o755);
}

/** The build uses git too. */
function hooked(hook: string, flags = ""): { repository: Repository; strayHooks: () => boolean } {
  const repository = new Repository(FILES);
  const out = emptyFolder();
  const gate = `"${process.execPath}" "${artifact("cli", "main.js")}" gate --no-report --out "${out}"`;
  addHook(
    repository,
    hook,
    `exec ${gate} --build "git reset --hard && git checkout -- ." ${flags}`,
  );
  const mark = join(out, "stray");
  for (const name of ["post-checkout", "post-index-change", "reference-transaction"]) {
    addHook(repository, name, `case "$PWD" in *hearsay-copies-*) touch "${mark}"; exit 1;; esac`);
  }
  return { repository, strayHooks: () => existsSync(mark) };
}

const COMMITS = [
  { place: "main", commit: [], committed: "one.md", left: "M one.md\n M two.md" },
  { place: "main", commit: ["--all"], committed: "one.md\ntwo.md", left: "" },
  { place: "main", commit: ["two.md"], committed: "two.md", left: "MM one.md" },
  { place: "linked", commit: [], committed: "one.md", left: "M one.md\n M two.md" },
  { place: "linked", commit: ["--all"], committed: "one.md\ntwo.md", left: "" },
];

it.each(sample(COMMITS, 2))(
  "loses nothing in git commit $commit in the $place worktree",
  ({ place, commit, committed, left }) => {
    const { repository, strayHooks } = hooked("pre-commit");
    const folder = place === "main" ? repository.folder : linkedWorktree(repository);
    const git = (...args: string[]): string => repository.git("-C", folder, ...args);
    writeFileSync(join(folder, "one.md"), "staged\n");
    git("add", "one.md");
    for (const name of ["one.md", "two.md"]) writeFileSync(join(folder, name), "edited\n");
    git("commit", "--no-gpg-sign", "-m", "two", ...commit);
    expect(git("show", "--name-only", "--format=", "HEAD")).toBe(committed);
    expect(git("status", "--porcelain")).toBe(left);
    expect(git("show", ":one.md")).toBe(commit[0] === "--all" ? "edited" : "staged");
    expect(readFileSync(join(folder, "one.md"), "utf8")).toBe("edited\n");
    expect(strayHooks()).toBe(false);
  },
);

function linkedWorktree(repository: Repository): string {
  const folder = join(emptyFolder(), "linked");
  repository.git("worktree", "add", "-b", "linked", folder);
  symlinkSync(join(repository.folder, "node_modules"), join(folder, "node_modules"), "junction");
  return folder;
}

it("judges what is staged, not the working tree, and lets an empty commit pass", () => {
  const { repository } = hooked("pre-commit", "--count");
  const commit = (...flags: string[]): string =>
    repository.git("commit", "--no-gpg-sign", "-m", "next", ...flags);
  repository.write({ "lib.js": library(20_000) });
  commit("--allow-empty");
  const before = repository.git("rev-parse", "HEAD");
  repository.git("add", "lib.js");
  repository.write({ "lib.js": FILES["lib.js"] });
  expect(commit).toThrow("does more work");
  expect(repository.git("rev-parse", "HEAD")).toBe(before);
  expect(repository.git("show", ":lib.js")).toContain("20000");
});

it("loses nothing in git push from a linked worktree", () => {
  const { repository, strayHooks } = hooked("pre-push", "--base HEAD~1");
  repository.commit({ "one.md": "new\n" });
  const folder = linkedWorktree(repository);
  const remote = emptyFolder();
  const git = (...args: string[]): string => repository.git("-C", folder, ...args);
  git("init", "--bare", remote);
  writeFileSync(join(folder, "two.md"), "staged\n");
  git("add", "two.md");
  git("push", remote, "linked");
  expect(git("-C", remote, "rev-parse", "linked")).toBe(repository.git("rev-parse", "HEAD"));
  expect([git("status", "--porcelain"), git("branch", "--show-current")]).toEqual([
    "M  two.md",
    "linked",
  ]);
  expect(strayHooks()).toBe(false);
});

it("finds a repository that only GIT_DIR names", async () => {
  const repository = new Repository(FILES);
  repository.commit({ "one.md": "new\n" });
  const GIT_DIR = join(emptyFolder(), "apart.git");
  renameSync(join(repository.folder, ".git"), GIT_DIR);
  const args = ["gate", "--base", "HEAD~1", "--no-report", "--quiet"];
  const { code, stderr } = await hearsayHere(args, repository.folder, {
    GIT_DIR,
    GIT_WORK_TREE: ".",
  });
  expect(code, stderr).toBe(0);
});

it("drops each variable that git calls local, and keeps the user's own settings", () => {
  const local = execFileSync("git", ["rev-parse", "--local-env-vars"], { encoding: "utf8" })
    .trim()
    .split("\n");
  const own = { GIT_CONFIG_COUNT: "1", GIT_CONFIG_KEY_0: "a.b", GIT_CONFIG_VALUE_0: "c" };
  const env = isolatedEnv({
    ...process.env,
    ...Object.fromEntries(local.map((name) => [name, "x"])),
    ...own,
  });
  expect(local.filter((name) => name in env)).toEqual(["GIT_CONFIG_COUNT"]);
  expect(execFileSync("git", ["config", "a.b"], { env, encoding: "utf8" })).toBe("c\n");
});
