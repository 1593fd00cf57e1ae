/** Which changes make a commit install its own packages. Real git; nothing is installed. */
import { expect, it } from "vitest";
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

function installsAfter(old: Files, newer: Files, build = "") {
  const repository = new Repository(old);
  const commits = [repository.commit(newer), repository.git("rev-parse", "HEAD~1")];
  const { folder } = repository;
  const plan = { repository: folder, root: folder, cwd: folder, commits, build };
  return ownInstalls({ ...plan, used: [".", "bench/a.bench.js"] });
}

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
  ["a new script", NPM, FIXED, ["package.json: npm ci, postinstall"]],
  ["what a script reads", FIXED, { "fixes/a.js": "" }, ["fixes/a.js: npm ci, postinstall"]],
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
    ["bench/pnpm-lock.yaml: (cd bench && pnpm install --frozen-lockfile)"],
  ],
  [
    "benches that are not installed",
    { "bench/package.json": manifest() },
    {},
    ["bench/package.json: (cd bench && npm install)"],
  ],
  ["a fixture", { "test/package.json": manifest() }, { "test/yarn.lock": "" }, []],
])("after %s", async (_, old, newer, wanted) => {
  const installs = await installsAfter(old, newer);
  const lines = installs.map(
    ({ cause, usual, scripts }) =>
      `${cause}: ${[usual, ...scripts.map(({ name }) => name)].join(", ")}`,
  );
  expect(lines).toEqual(wanted);
  for (const { line } of installs) expect(line).toMatch(/--ignore-scripts|--mode=skip-build/);
});

const withScripts = (scripts: object): Files => ({ "package.json": manifest({ scripts }) });
const UPGRADE = { "package-lock.json": lock("1", "2") };
const PATCH = { "patches/a.patch": "" };
const MEMBER = {
  "package.json": manifest({ workspaces: ["a"] }),
  "a/package.json": json({ scripts: { postinstall: "reset" } }),
};

it.each<[string, Files, Files, string | undefined, string[]]>([
  ["an upgrade", FIXED, UPGRADE, undefined, ["postinstall"]],
  ["a file that they start", FIXED, { ...UPGRADE, "fix.js": "" }, "fix.js", ["postinstall"]],
  ["a removed script", FIXED, NPM, "package.json", []],
  ["a member's script", MEMBER, { "a/package.json": "{}" }, "a/package.json", []],
  ["a patch", FIXED, { ...UPGRADE, ...PATCH }, "patches/a.patch", ["postinstall", "prepare"]],
  [
    "a patch that the manager applies",
    withScripts({ prepare: "husky" }),
    { ...PATCH, "pnpm-workspace.yaml": "patchedDependencies:\n  a: patches/a.patch" },
    undefined,
    [],
  ],
])("knows whether only install scripts can show %s", async (_, old, newer, input, names) => {
  const [install] = await installsAfter(old, newer);
  expect([install!.scriptInput, install!.scripts.map(({ name }) => name)]).toEqual([input, names]);
});

it.each([
  ["npm run build", true, 1],
  ["npm run --if-present postinstall && make", true, 0],
  ["npm ci && make", false, 0],
  ["(cd . && yarn) && make", false, 0],
  ["make && npm ci", true, 1],
  ["npm ci --ignore-scripts", true, 1],
  ["npm install -g tool && cargo install tool", true, 1],
])("leaves to --build %j what that does", async (build, installs, scripts) => {
  const [install] = await installsAfter(FIXED, UPGRADE, build);
  expect([install!.line !== null, install!.scripts.length]).toEqual([installs, scripts]);
});

it.each<[string, Files, Files, string]>([
  [
    "a changed hook",
    { "package.json": manifest(), "pnpm-lock.yaml": "" },
    { ".pnpmfile.cjs": "" },
    "pnpm install --frozen-lockfile",
  ],
  [
    "a package from git with Yarn 2",
    { "package.json": manifest(), "yarn.lock": "__metadata:" },
    { "yarn.lock": '__metadata:\n  resolution: "a@https://example.invalid/a.git#commit=0123"' },
    "yarn install --immutable",
  ],
  [
    "a generated package with Yarn 2",
    { "package.json": manifest(), "yarn.lock": "__metadata:" },
    { "yarn.lock": '__metadata:\n  resolution: "@s/a@exec:./make.js#./make.js::hash=0123"' },
    "yarn install --immutable",
  ],
])("leaves the install of %s to the user's command", async (_, old, newer, step) => {
  await expect(installsAfter(old, newer)).rejects.toMatchObject({ step });
  expect(await installsAfter(old, newer, step)).toMatchObject([{ line: null }]);
});

it.each<[string, object, Files, boolean]>([
  ["only the other manager's changed", {}, { "package-lock.json": lock("1", "2") }, true],
  ["both changed", {}, { "yarn.lock": "a", "package-lock.json": lock("1", "2") }, true],
  ["the manager is declared", { packageManager: "npm@11" }, { "yarn.lock": "a" }, false],
  ["a setting changed", {}, { ".npmrc": "omit=optional" }, false],
])("with two lockfiles, of which one is ignored: %s", async (_, fields, newer, warns) => {
  const old = { ...NPM, "package.json": manifest(fields), "yarn.lock": "" };
  const [install] = await installsAfter(old, newer);
  expect(install!.ignoredLocks).toEqual(warns ? ["package-lock.json"] : []);
});
