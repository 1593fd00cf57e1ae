/** Which changes make a commit install its own packages. Real git; nothing is installed. */
import { expect, it, onTestFinished, vi } from "vitest";
import { Repository, type Files } from "../../../../test/gate/repository.js";
import { ownInstalls } from "./installs.js";

const json = JSON.stringify;
const lock = (own: string, dep: string): string =>
  json({ version: own, packages: { "": { version: own }, "node_modules/a": { version: dep } } });
const manifest = (more: object = {}): string => json({ dependencies: { a: "1" }, ...more });
const NPM = { "package.json": manifest(), "package-lock.json": lock("1", "1") };
const FIXED = {
  ...NPM,
  "package.json": manifest({ scripts: { postinstall: "node fix.js", prepare: "husky" } }),
  "fix.js": 'copy("fixes/a.js")',
};
const NESTED = { "bench/package.json": manifest(), "bench/node_modules/a/index.js": "" };

it.each<[string, Files, Files, string[]]>([
  [
    "a release",
    NPM,
    { "package-lock.json": lock("2", "1"), "package.json": manifest({ version: "2" }) },
    [],
  ],
  ["a patch in the docs", NPM, { "docs/a.patch": "" }, []],
  ["a lockfile", NPM, { "package-lock.json": lock("1", "2") }, ["package-lock.json: npm ci"]],
  ["a patch", NPM, { "patches/a+1.patch": "" }, ["patches/a+1.patch: npm ci"]],
  ["a setting", NPM, { ".npmrc": "omit=optional" }, [".npmrc: npm ci"]],
  ["a new script", NPM, FIXED, ["package.json: npm ci, npm run postinstall"]],
  ["what a script reads", FIXED, { "fixes/a.js": "" }, ["fixes/a.js: npm ci, npm run postinstall"]],
  ["a range without a lockfile", {}, { "package.json": manifest() }, ["package.json: npm install"]],
  [
    "Yarn 1",
    { "yarn.lock": "" },
    { "yarn.lock": "a" },
    ["yarn.lock: yarn install --frozen-lockfile"],
  ],
  [
    "Yarn 2",
    { "yarn.lock": "" },
    { "yarn.lock": "__metadata:" },
    ["yarn.lock: yarn install --immutable"],
  ],
  [
    "two lockfiles",
    { "pnpm-lock.yaml": "", "bun.lock": "", "package.json": json({ packageManager: "bun@1" }) },
    { "bun.lock": "a" },
    ["bun.lock: bun install --frozen-lockfile"],
  ],
  ["installed benches", NESTED, {}, []],
  [
    "the benches' lockfile",
    { ...NESTED, "bench/pnpm-lock.yaml": "" },
    { "bench/pnpm-lock.yaml": "a" },
    ["bench/pnpm-lock.yaml: pnpm install --frozen-lockfile"],
  ],
  [
    "benches that are not installed",
    { "bench/package.json": manifest() },
    {},
    ["bench/package.json: npm install"],
  ],
  ["a fixture", { "test/package.json": manifest() }, { "test/yarn.lock": "" }, []],
])("after %s", async (_, old, newer, wanted) => {
  const repository = new Repository(old);
  const commits = [repository.commit(newer), repository.git("rev-parse", "HEAD~1")];
  const { folder } = repository;
  const plan = { repository: folder, root: folder, commits, buildInstalls: false };
  const installs = await ownInstalls({ ...plan, used: [".", "bench/a.bench.js"] });
  const lines = installs.map(({ cause, line, scripts }) => {
    const all = [
      line.replace(/ --(ignore-scripts|mode=skip-build).*/, ""),
      ...scripts.map((one) => one.line),
    ];
    return `${cause}: ${all.join(", ")}`;
  });
  expect(lines).toEqual(wanted);
  for (const { line } of installs) expect(line).toMatch(/--ignore-scripts|--mode=skip-build/);
});

const withScripts = (scripts: object): Files => ({ "package.json": manifest({ scripts }) });
const UPGRADE = { "package-lock.json": lock("1", "2") };
const PNPM = { "pnpm-lock.yaml": "", ...withScripts({ prepare: "npm run a", a: "reset" }) };
const MEMBER = {
  "package.json": manifest({ workspaces: ["a"] }),
  "a/package.json": json({ scripts: { postinstall: "reset" } }),
};

/** Whether they run by default, with --no-build, with --build, and in CI. */
it.each<[string, Files, Files, boolean[]]>([
  ["are yours", FIXED, UPGRADE, [true, false, true, true]],
  ["are new", NPM, FIXED, [true, false, true, true]],
  ["were removed", FIXED, NPM, [false, false, true, true]],
  ["were a member's", MEMBER, { "a/package.json": "{}" }, [false, false, true, true]],
  ["start an edited file", FIXED, { "fix.js": "" }, [false, false, true, true]],
  ["are ignored", FIXED, { ".npmrc": "ignore-scripts = true\r\n" }, [false, false, false, false]],
  ["pnpm runs", PNPM, {}, [true, false, true, true]],
  [
    "call an edited script",
    PNPM,
    withScripts({ prepare: "npm run a", a: "" }),
    [false, false, true, true],
  ],
])("decides on install scripts that %s", async (_, old, newer, wanted) => {
  onTestFinished(() => void vi.unstubAllEnvs());
  const repository = new Repository(old);
  const commits = [repository.commit(newer), repository.git("rev-parse", "HEAD~1")];
  const { folder } = repository;
  const plan = { repository: folder, root: folder, commits, buildInstalls: false, used: ["."] };
  const allowed: boolean[] = [];
  for (const [ci, build] of [[""], ["", false], ["", "make"], ["true"]] as const) {
    vi.stubEnv("CI", ci);
    const [install] = await ownInstalls({ ...plan, flags: { build } });
    allowed.push(install!.omitted === null || install!.scripts.length > 0);
  }
  expect(allowed).toEqual(wanted);
});

it("refuses to install packages without their patches", async () => {
  const repository = new Repository({ ...NPM, ...withScripts({ postinstall: "patch-package" }) });
  const commits = [repository.commit(UPGRADE), repository.git("rev-parse", "HEAD~1")];
  const { folder } = repository;
  const plan = { repository: folder, root: folder, commits, buildInstalls: false, used: ["."] };
  await expect(ownInstalls({ ...plan, flags: { build: false } })).rejects.toThrow(
    /patches.*--build/,
  );
});

it.each<[string, object, Files, boolean]>([
  ["only the other manager's changed", {}, { "package-lock.json": lock("1", "2") }, true],
  ["both changed", {}, { "yarn.lock": "a", "package-lock.json": lock("1", "2") }, true],
  ["the manager is declared", { packageManager: "npm@11" }, { "yarn.lock": "a" }, false],
  ["a setting changed", {}, { ".npmrc": "omit=optional" }, false],
])("with two lockfiles, of which one is ignored: %s", async (_, fields, newer, warns) => {
  const repository = new Repository({ ...NPM, "package.json": manifest(fields), "yarn.lock": "" });
  const commits = [repository.commit(newer), repository.git("rev-parse", "HEAD~1")];
  const { folder } = repository;
  const plan = { repository: folder, root: folder, commits, buildInstalls: false, used: ["."] };
  const [install] = await ownInstalls(plan);
  expect(install!.ignoredLocks).toEqual(warns ? ["package-lock.json"] : []);
});
