/**
 * Tests builds of commits: many at once in one repository, each in its own folder, with nothing
 * left behind.
 */
import { spawnSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { gateRepository } from "../../../../test/cli/gate-repository.js";
import { emptyFolder } from "../../../../test/cli/hearsay.js";
import { Repository } from "../../../../test/gate/repository.js";
import { buildCommit, isAncestor, readSubject } from "./checkout.js";

const asked = (build: string) => ({ build, buildFlag: build });

it("builds commits in parallel, while others are removed", async () => {
  const repository = mkdtempSync(join(tmpdir(), "hearsay-test-"));
  onTestFinished(() => rmSync(repository, { recursive: true, force: true }));
  const { commits } = gateRepository(repository, { digest: "head" });
  // The folder of a killed run. No system has such a high process id.
  const killed = join(
    tmpdir(),
    `hearsay-tree-999999999-${String(process.pid).padStart(6, "0").slice(-6)}`,
  );
  mkdirSync(join(killed, "tree"), { recursive: true });
  const cluster = killed.replace("-tree-", "-cluster-");
  mkdirSync(cluster);
  const roots = await Promise.all(
    Array.from({ length: 12 }, async (_, index) => {
      const checkout = await buildCommit(repository, commits[index % 2]!, {});
      const bench = readFileSync(join(checkout.root, "dist/bench/kernels.js"), "utf8");
      expect(bench.includes('"head"')).toBe(index % 2 === 1);
      await checkout.remove();
      return checkout.root;
    }),
  );
  expect(new Set(roots).size).toBe(12);
  expect([killed, cluster, ...roots].filter((root) => existsSync(root))).toEqual([]);
  const [first, second] = commits;
  expect(await isAncestor(repository, first, second)).toBe(true);
  expect(await isAncestor(repository, second, first)).toBe(false);
  expect(await isAncestor(repository, first, "gone")).toBe(false);
});

it("leaves the user's worktrees alone: moved ones, and those with a name like ours", async () => {
  const top = realpathSync(mkdtempSync(join(tmpdir(), "hearsay-test-")));
  onTestFinished(() => rmSync(top, { recursive: true, force: true }));
  const repository = join(top, "main");
  mkdirSync(repository);
  const { commits, git } = gateRepository(repository);
  const usb = join(top, "usb", "tree");
  const away = join(top, "away");
  const similar = join(top, "hearsay-tree-999999999-backup", "tree");
  git("worktree", "add", "--detach", usb);
  git("worktree", "add", "-b", "mine", similar);
  const before = git("worktree", "list");
  renameSync(usb, away);
  await (await buildCommit(repository, commits[0], { build: null })).remove();
  await expect(buildCommit(repository, commits[0], asked("exit 1"))).rejects.toThrow("build");
  renameSync(away, usb);
  expect(git("worktree", "list")).toBe(before);
  expect(git("-C", usb, "rev-parse", "HEAD")).toBe(git("rev-parse", "HEAD"));
  expect(existsSync(similar)).toBe(true);
});

it("lets a build read the user's tags and settings, and write only its own, also in a shallow clone", async () => {
  const inner = new Repository({ "a.txt": "inner" });
  const repository = new Repository({});
  repository.git("submodule", "add", inner.folder, "inner");
  const base = repository.commit({});
  repository.git("tag", "--annotate", "v1", "-m", "v1");
  repository.git("config", "own.word", "kept");
  repository.commit({ ".git/shallow": `${base}\n`, "inner/a.txt": "edited" });
  const state = (): string[] => [
    ...[".", "inner"].map((place) => repository.git("-C", place, "config", "--local", "--list")),
    ...[["for-each-ref"], ["status", "--porcelain"]].map((args) => repository.git(...args)),
  ];
  const before = state();
  const build = [
    "found=$(git describe; git config own.word; git log --format=%H; git status --porcelain)",
    "git config core.hooksPath .husky/_ && git tag --delete v1 && git branch mine",
    "git -C inner config own.word new && git -C inner reset --hard && git submodule update --init",
    "git gc --prune=now && echo $found $(cat inner/a.txt) > found",
  ].join(" && ");
  const checkout = await buildCommit(repository.folder, base, asked(build));
  onTestFinished(() => checkout.remove());
  expect(readFileSync(join(checkout.root, "found"), "utf8")).toBe(`v1 kept ${base} inner\n`);
  expect(state()).toEqual(before);
});

it("moves each variable that leads into the checkout to the commit's folder", async () => {
  const repository = new Repository({});
  const top = realpathSync(repository.folder);
  const link = join(emptyFolder(), "link");
  symlinkSync(top, link);
  repository.write({ "ca.pem": "trusted", "sdk/cc": "", "node_modules/cli.js": "" });
  const values = {
    WORKSPACE: [top, "@"],
    LINKED: [`${link}/target/`, "@/target/"],
    LIST: [`/usr/lib:${top}/lib`, "/usr/lib:@/lib"],
    FLAGS: [`-I${top}/a --out="${top}/b" -L/other${top}`, `-I@/a --out="@/b" -L/other${top}`],
    SIBLING: [`${top}.tmp --in=${top}.tmp`],
    ADDRESS: [`http:/${top}`],
    PROGRAM: [`${top}/node_modules/cli.js`],
    CERTIFICATE: [`${top}/ca.pem`, "@/ca.pem"],
    SDK: [`${top}/sdk`, "@/sdk"],
  };
  for (const [name, [value]] of Object.entries(values)) vi.stubEnv(`OWN_${name}`, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  const head = repository.git("rev-parse", "HEAD");
  const checkout = await buildCommit(top, head, asked("env > found"));
  onTestFinished(() => checkout.remove());
  const read = (name: string): string => readFileSync(join(checkout.root, name), "utf8");
  const found = read("found").replaceAll(checkout.root, "@").split("\n");
  for (const [name, texts] of Object.entries(values))
    expect(found).toContain(`OWN_${name}=${texts.at(-1)}`);
  expect(read("ca.pem")).toBe("trusted");
  await expect(buildCommit(top, head, asked("cat $OWN_SDK/cc"))).rejects.toThrow(
    "the folder named by OWN_SDK exists only in your checkout",
  );
});

it("reports a compiler's error from stdout or stderr", async () => {
  const repository = mkdtempSync(join(tmpdir(), "hearsay-test-"));
  onTestFinished(() => rmSync(repository, { recursive: true, force: true }));
  const { commits } = gateRepository(repository);
  const build = 'echo "read errors.ts"; echo "a.ts(1,2): error TS2322: no" && exit 2';
  await expect(buildCommit(repository, commits[0], asked(build))).rejects.toThrow(
    "does not build: a.ts(1,2): error TS2322: no",
  );
});

it("gives each commit the installed packages, also after a version change, or else installs its own", async () => {
  const repository = realpathSync(mkdtempSync(join(tmpdir(), "hearsay-test-")));
  onTestFinished(() => rmSync(repository, { recursive: true, force: true }));
  const part = (name: string) => JSON.stringify({ name, version: "1.0.0" });
  const { commits, git } = gateRepository(
    repository,
    {},
    {
      "pnpm-workspace.yaml": "",
      "deps/one/package.json": part("dep"),
      "deps/two/package.json": part("dep"),
      "packages/a/package.json": part("a"),
      "packages/b/package.json": part("b"),
    },
  );
  const commit = (version: string, dep: string): string => {
    const top = { name: "top", version, dependencies: { dep: `file:${dep}` } };
    const link = { resolved: dep, link: true };
    const packages = {
      "": top,
      [dep]: { name: "dep", version: "1.0.0" },
      "node_modules/dep": link,
    };
    const lock = { name: "top", version, lockfileVersion: 3, packages };
    writeFileSync(join(repository, "package.json"), JSON.stringify(top));
    writeFileSync(join(repository, "package-lock.json"), JSON.stringify(lock));
    git("commit", "--all", "--quiet", "-m", `${version} with ${dep}`);
    return git("rev-parse", "HEAD");
  };
  const other = commit("1.0.0", "deps/two");
  const before = commit("1.0.0", "deps/one");
  commit("1.0.1", "deps/one");
  const link = (to: string, at: string): void => {
    mkdirSync(join(repository, at, ".."), { recursive: true });
    symlinkSync(join(repository, to), join(repository, at));
  };
  link("deps/one", "node_modules/dep");
  // As in pnpm, a package of the workspace has its own links.
  link("packages/b", "packages/a/node_modules/b");
  expect(commits).not.toContain(other);
  const packagesOf = async (hash: string): Promise<(string | null)[]> => {
    const checkout = await buildCommit(join(repository, "packages"), hash, { build: null });
    const places = ["../node_modules/dep", "a/node_modules/b"].map((place) =>
      join(checkout.root, place),
    );
    const top = realpathSync(join(checkout.root, ".."));
    const found = places.map((at) =>
      existsSync(at) ? realpathSync(at).slice(top.length + 1) : null,
    );
    await checkout.remove();
    return found;
  };
  expect(await packagesOf(before)).toEqual(["deps/one", "packages/b"]);
  expect(await packagesOf(other)).toEqual(["deps/two", null]);
});

it("names an ignored lockfile, also if the install fails, but not a deleted one", async (context) => {
  context.skip(spawnSync("yarn", ["--version"]).status !== 0, "yarn is not installed");
  const made = new Repository({ "package-lock.json": "{}", "yarn.lock": "" });
  const base = made.git("rev-parse", "HEAD");
  const ignoredIn = async (commit: string) => {
    const recipe = { build: null, suites: [], beside: [base] };
    const checkout = await buildCommit(made.folder, commit, recipe, new AbortController().signal);
    await checkout.remove();
    return checkout.ignoredLocks;
  };
  const head = made.commit({
    "package-lock.json": '{ "lockfileVersion": 3 }',
    "package.json": '{ "dependencies": { "a": "file:missing" } }',
  });
  expect(await ignoredIn(base)).toEqual(["package-lock.json"]);
  await expect(ignoredIn(head)).rejects.toThrow(
    /yarn install .*failed.*ignored the change in package-lock/,
  );
  made.git("rm", "package-lock.json");
  expect(await ignoredIn(base)).toEqual([]);
});

it("reads a signed commit's subject without its signature", async () => {
  const made = new Repository({});
  const signature = "gpgsig -----BEGIN SSH SIGNATURE-----\n \n -----END SSH SIGNATURE-----";
  const signed = made.git("cat-file", "commit", "HEAD").replace("\n\n", `\n${signature}\n\n`);
  made.write({ signed });
  const commit = made.git("hash-object", "-w", "-t", "commit", "signed");
  made.git("config", "log.showSignature", "true");
  expect(made.git("log", "-1", "--format=%h %s", commit)).toContain("\n");
  expect(await readSubject(made.folder, commit)).toMatch(/^\w+ change$/);
});
