/** bisect on real commits, which it builds. */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { benchModule, gateRepository } from "../../../test/cli/gate-repository.js";
import { emptyFolder } from "../../../test/cli/hearsay.js";
import { hearsayHere } from "../../../test/cli/in-process.js";
import { benchOf, Repository } from "../../../test/gate/repository.js";
import { measureStep } from "./bisect.js";
import { createContext } from "../frame/context.js";
import { SYSTEM } from "../frame/host.js";
import { onlyInFull } from "../../../test/sample.js";

describe("a commit of a bisection", () => {
  const here = process.cwd();
  afterEach(() => process.chdir(here));

  it("that does not build, or whose benches cannot be loaded, is skipped with its reason", async (context) => {
    onlyInFull(context);
    vi.spyOn(process.stderr, "write").mockReturnValue(true);
    onTestFinished(() => void vi.restoreAllMocks());
    const made = new Repository({
      "work.js": "export const work = () => 1;",
      "bench/x.bench.js": `import { Bench } from "tinybench"; import { work } from "../work.js";
        new Bench().add("a", work);`,
    });
    const good = made.git("rev-parse", "HEAD");
    const unloadable = made.commit({ "work.js": "export const renamed = () => 1;" });
    const unbuildable = made.commit({ fails: "" });
    process.chdir(made.folder);
    const suite = {
      suite: ["bench/x.bench.js"],
      build: "test ! -e fails || (echo error: no; exit 1)",
    };
    const flags = { row: "bench/x/a", quads: 1, floor: 2, seed: 1, out: "reports" };
    const all = { ...flags, ...suite, report: false, quiet: true } as const;
    const step = (...commits: [string, string]): ReturnType<typeof measureStep> =>
      measureStep(
        "bench/x/a",
        commits,
        all,
        { ...suite, added: [], found: [], leftOut: [] },
        createContext(SYSTEM, [], true),
      );
    expect(await step(good, unloadable)).toMatchObject({
      finding: "skipped",
      told: expect.stringMatching(/^"bench\/x.bench.js" cannot be loaded: .*work/) as string,
    });
    expect(await step(good, unbuildable)).toMatchObject({
      finding: "skipped",
      told: `commit ${unbuildable.slice(0, 12)} does not build: error: no`,
    });
    // The good commit must be measurable, because the others are compared with it.
    await expect(step(unbuildable, good)).rejects.toThrow("does not build");
  });
});

it("finds the commit at which a size passes half of its small growth, and skips one that does not build", async (context) => {
  onlyInFull(context);
  const cwd = emptyFolder();
  const { git } = gateRepository(cwd);
  const commit = (name: string, bytes: number | null): void => {
    if (bytes === null) rmSync(join(cwd, "kernels.js"));
    else writeFileSync(join(cwd, "kernels.js"), `${benchModule()}//`.padEnd(10_000 + bytes, "x"));
    git("add", "--all");
    git("commit", "--quiet", "--allow-empty", "-m", name);
  };
  for (const name of ["good", "other", "another"]) commit(name, 0);
  commit("broken", null);
  commit("grown", 60);
  commit("grown more", 120);
  commit("as large", 120);
  commit("grown a last time", 170);
  const row = "size/dist/bench/kernels.js raw";
  const search = ["bisect", row, "--good", "main~7", "--bad", "main", "--out", "reports"];
  const { code, stdout, stderr } = await hearsayHere(search, cwd);
  expect(code, stderr).toBe(0);
  expect(stdout).toMatch(/ broken\n {4}skipped: commit \w{12} does not build/);
  expect(stdout).toMatch(/\nfirst commit where the benchmark is larger:\n\w+ grown more\n$/);
});

it("finds a size in a user's project, within a branch that forked before the good commit", async () => {
  const made = new Repository({
    "lib.js": "export const work = () => 1;",
    "x.bench.js": benchOf({ a: "lib.work" }),
  });
  made.git("branch", "topic");
  made.git("branch", "other");
  const good = made.commit({ "main.md": "" });
  const mergeWith = (branch: string, files: Record<string, string>): string => {
    made.git("checkout", "--quiet", branch);
    const commit = made.commit(files);
    made.commit({ [`${branch}.md`]: "" });
    made.git("checkout", "--quiet", "-");
    made.git("merge", "--quiet", "--no-ff", "-m", `Merge ${branch}`, branch);
    return commit;
  };
  const grown = mergeWith("topic", {
    "lib.js": `export const work = () => 1; // ${"x".repeat(99)}`,
  });
  mergeWith("other", { "notes.md": "" });
  const search = ["bisect", "size/lib.js raw", "--good", good, "--bad", "HEAD", "--json"];
  const { stdout, stderr } = await hearsayHere(search, made.folder);
  expect(JSON.parse(stdout || "{}"), stderr).toMatchObject({ status: "found", suspects: [grown] });
  // This build fails at the fork, so the merge stays the answer.
  const unbuilt = await hearsayHere(
    [...search, "--build", "test -e main.md -o -e topic.md"],
    made.folder,
  );
  expect(JSON.parse(unbuilt.stdout || "{}"), unbuilt.stderr).toMatchObject({
    status: "found",
    suspects: [made.git("rev-parse", "HEAD^")],
  });
});
