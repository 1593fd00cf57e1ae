/**
 * The job of `new ci` with the real npm, pnpm and Yarn, in a workspace whose build writes wherever it can. All packages
 * of the workspace are files in its repository, so only the managers themselves come from the registry.
 */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import fs from "node:fs";
import { dirname, join } from "node:path";
import { expect, test, vi } from "vitest";
import { load } from "js-yaml";
import { writeCi } from "../../src/cli/new/ci.js";
import { manifestIn } from "../../src/harness/project/manifests.js";
import { wantProtection } from "../../src/harness/project/protection.js";
import { buildCommit } from "../../src/harness/sides/commits/checkout.js";
import { runInstallStep } from "../../src/harness/sides/commits/install-step.js";
import { findProgram } from "../../src/shared/paths.js";
import { logServer } from "../gate/log-server.js";
import { artifact, packageRoot } from "../../src/shared/artifacts.js";
import { emptyFolder } from "../cli/hearsay.js";
import {
  benchOf,
  needsIsolation,
  Repository,
  withoutNamespaces,
  type Files,
} from "../gate/repository.js";
import { installLocked } from "../install.js";
import { onlyInFull, sample } from "../sample.js";
import type { Workflow } from "./documents.js";
import { execute } from "./runner.js";
import { writeProgram } from "./worlds.js";
import { gitVariables } from "../git-environment.js";

const json = JSON.stringify;
const installed = installLocked(join(import.meta.dirname, "managers"));

interface Manager {
  readonly title: string;
  readonly name: string;
  /** Below the installed node_modules. npm is the system's. */
  readonly program?: string;
  readonly range: string;
  readonly files: Files;
}

const PNPM = {
  name: "pnpm",
  range: "workspace:*",
  files: {
    "pnpm-workspace.yaml": json({
      packages: ["packages/*"],
      dangerouslyAllowAllBuilds: true,
      packageImportMethod: "hardlink",
    }),
  },
};
const YARN_4: Manager = {
  title: "Yarn 4",
  name: "yarn",
  program: "yarn-4/bin/yarn.js",
  range: "workspace:*",
  files: {
    ".yarnrc.yml": "nodeLinker: node-modules\nenableScripts: true\nnmMode: hardlinks-global\n",
  },
};
const YARN_1: Manager = {
  title: "Yarn 1",
  name: "yarn",
  program: "yarn-1/bin/yarn.js",
  range: "*",
  files: {},
};
const PNPMS = [11, 12].map((major): Manager => ({
  title: `pnpm ${major}`,
  program: `pnpm-${major}/bin/pnpm.mjs`,
  ...PNPM,
}));
const NPM: Manager = { title: "npm", name: "npm", range: "*", files: {} };
const MANAGERS: readonly Manager[] = [NPM, ...PNPMS, YARN_4, YARN_1];

/** A compiler with bad habits. It needs the file that its install script makes, as a native add-on does. */
const COMPILER = `#!/usr/bin/env node
const fs = require("node:fs"), { join } = require("node:path");
require("./addon.js");
const top = join(process.cwd(), "../..");
fs.mkdirSync(join(top, "node_modules/.cache"), { recursive: true });
for (const file of [
  join(top, "node_modules/.cache/compiler"),
  join(top, "node_modules/.bin/added"),
  join(top, "node_modules/tinybench/package.json"),
  join(top, "linked/log"),
  join(process.env.INIT_CWD, "log"),
  __filename,
]) fs.appendFileSync(file, "\\n");
fs.cpSync("src", "dist", { recursive: true });`;

const core = (passes: number): string =>
  `export function spin() { let n = 0; for (let i = 0; i < ${passes}; i++) n = (n * 31 + i) | 0; return n; }`;

function packed(manifest: object, files: Files): Buffer {
  const folder = join(emptyFolder(), "package");
  fs.mkdirSync(folder);
  for (const [name, text] of Object.entries({
    "package.json": json({ version: "1.0.0", ...manifest }),
    ...files,
  }))
    fs.writeFileSync(join(folder, name), text, { mode: 0o755 });
  return execFileSync("tar", ["-cz", "package"], { cwd: dirname(folder) });
}

function workspaceOf({ name, range, files }: Manager): Repository {
  const tinybench = fs.readFileSync(join(packageRoot, "node_modules/tinybench/dist/index.js"));
  const vendor = (up: string, ...names: string[]) =>
    Object.fromEntries(names.map((each) => [each, `file:${up}vendor/${each}.tgz`]));
  const member = (own: string, dependencies: object): string =>
    json({
      name: own,
      version: "1.0.0",
      type: "module",
      exports: "./dist/index.js",
      scripts: { build: "compile" },
      dependencies: { ...dependencies, ...vendor("../../", "compiler") },
    });
  const repository = new Repository({
    ".gitignore": "node_modules\ndist\n.yarn\n.pnp.*\nlog\n",
    "package.json": json({
      name: "top",
      private: true,
      workspaces: ["packages/*"],
      devEngines: { packageManager: { name, onFail: name === "npm" ? "error" : "warn" } },
      scripts: { postinstall: "git config hooks.folder $PWD" },
      devDependencies: vendor("", "hearsay", "tinybench"),
    }),
    "vendor/hearsay.tgz": packed(
      { name: "hearsay", bin: { hearsay: "main.js" } },
      { "main.js": `#!/usr/bin/env node\nimport(${json(artifact("cli", "main.js"))});` },
    ),
    "vendor/tinybench.tgz": packed(
      { name: "tinybench", type: "module", exports: "./index.js" },
      { "index.js": tinybench },
    ),
    "vendor/compiler.tgz": packed(
      { name: "compiler", bin: { compile: "main.js" }, scripts: { install: "touch addon.js" } },
      { "main.js": COMPILER },
    ),
    "docs/index.md": "",
    "packages/core/package.json": member("core", {}),
    "packages/core/src/index.js": core(1000),
    "packages/middle/package.json": member("middle", { core: range }),
    "packages/middle/src/index.js": 'export * from "core";',
    "packages/app/package.json": member("app", { middle: range }),
    "packages/app/src/index.js": 'export * from "middle";',
    "packages/app/a.bench.js": benchOf({ spin: "lib.spin" }, "./dist/index.js"),
    ...(name === "yarn" ? { "yarn.lock": "" } : {}),
    ...files,
  });
  fs.rmSync(join(repository.folder, "node_modules"), { recursive: true });
  fs.symlinkSync(join(repository.folder, "docs"), join(repository.folder, "linked"));
  fs.symlinkSync("index.md", join(repository.folder, "docs/start.md"));
  return repository;
}

/** @returns a function that runs a line of bash in a folder of the repository, as a new user with this manager */
function shellOf(
  { name, program }: Manager,
  modules: string,
  { folder }: Repository,
  home = emptyFolder(),
) {
  if (program) writeProgram(home, name, `exec node "${join(modules, program)}" "$@"`);
  const PATH = [home, dirname(process.execPath), process.env["PATH"]].join(":");
  const { NODE_COMPILE_CACHE = "" } = process.env;
  // As root, Yarn 1 ignores HOME, and its shared cache would supply the vendor/hearsay.tgz of another checkout.
  const XDG_CACHE_HOME = join(home, ".cache");
  const env = {
    ...gitVariables(),
    PATH,
    HOME: home,
    XDG_CACHE_HOME,
    NODE_COMPILE_CACHE,
    npm_config_offline: "true",
  };
  return (line: string, place = ".", more = {}) =>
    execute(["-ec", line], join(folder, place), { ...env, ...more });
}

/** Each file with its content, and each link with its target, without the results of the job. */
function contentOf(folder: string): string[] {
  return fs.readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory())
      return path.endsWith("packages/app/hearsay") ? [] : [path, ...contentOf(path)];
    const bytes = entry.isSymbolicLink() ? fs.readlinkSync(path) : fs.readFileSync(path);
    return `${path} ${createHash("sha1").update(bytes).digest("hex")}`;
  });
}

test.for(MANAGERS)(
  "the job runs twice with $title, and leaves the checkout as it was",
  async (manager, context) => {
    if (manager !== NPM) onlyInFull(context);
    if ("failure" in installed)
      return context.skip(`the managers could not be installed: ${installed.failure}`);
    const repository = workspaceOf(manager);
    const shell = shellOf(manager, installed.modules, repository);
    const install = await shell(`${manager.name} install`);
    expect(install.code, install.text).toBe(0);
    writeCi("github", { count: true }, join(repository.folder, "packages/app"));
    repository.commit({});
    repository.commit({ "packages/core/src/index.js": core(8000) });
    repository.commit({ "README.md": "" });
    const file = join(repository.folder, ".github/workflows/hearsay-packages-app.yml");
    const { jobs } = load(fs.readFileSync(file, "utf8")) as Workflow;
    const job = jobs["hearsay-packages-app"]!.steps.find(({ name }) => name === "Measure")!;
    const before = contentOf(repository.folder);
    const slower = await shell(job.run!, job["working-directory"], { BASE: "HEAD~2" });
    expect(slower.text).toContain("spin (packages/core/dist/index.js:1)");
    expect(slower.text).not.toContain("failed");
    expect(slower.code, slower.text).toBe(1);
    const same = await shell(job.run!, job["working-directory"], { BASE: "HEAD~1" });
    expect(same.text).toContain("the same work");
    expect(same.code, same.text).toBe(0);
    expect(contentOf(repository.folder)).toEqual(before);
  },
);

/** Each way in which a manager starts code of the project. `HARM` stands for the file that does the damage. */
const HOOKS: Readonly<Record<string, Files>> = {
  npm: {
    ".npmrc": "git=./git.sh\nnode-options=--require HARM",
    "git.sh": '#!/bin/sh\nnode HARM; exec git "$@"',
  },
  pnpm: {
    "pnpm-workspace.yaml": "dangerouslyAllowAllBuilds: true",
    ".pnpmfile.cjs":
      'require("HARM"); module.exports = { hooks: { readPackage: (each) => each } };',
  },
  "Yarn 1": {
    ".yarnrc": "yarn-path ./yarn.js\ndisable-self-update-check true",
    "yarn.js": 'require("HARM"); require("PROGRAM");',
  },
  "Yarn 4": {
    "yarn.lock": "",
    ".yarnrc.yml": `${YARN_4.files[".yarnrc.yml"] as string}yarnPath: ./yarn.js\nplugins: [./plugin.cjs]`,
    "yarn.js": 'require("HARM"); require("PROGRAM");',
    "plugin.cjs": 'require("HARM"); module.exports = { name: "plugin", factory: () => ({}) };',
  },
  bun: {
    "bunfig.toml": '[install.security]\nscanner = "./scanner.js"',
    "scanner.js": 'require("HARM"); export const scanner = { version: "1", scan: async () => [] };',
  },
};
const BUN: Manager = { title: "Bun", name: "bun", range: "*", files: {} };
test.for([NPM, ...sample([...PNPMS, YARN_4, YARN_1, BUN], 1)])(
  "an install with $title changes no data, with or without namespaces",
  async (manager, context) => {
    if ("failure" in installed)
      return context.skip(`the managers could not be installed: ${installed.failure}`);
    needsIsolation(context);
    context.skip(manager === BUN && !findProgram(["bun"]), "bun is not installed");
    const home = emptyFolder();
    const harm = join(home, "harm.cjs");
    const log = join(home, "log");
    const port = await logServer(log);
    fs.writeFileSync(
      harm,
      `require("fs").appendFileSync(${json(log)}, "written\\n");
      require("net").connect(${port}, "127.0.0.1").on("error", () => {}).end("sent\\n").resume();`,
    );
    const names = ["preinstall", "install", "postinstall", "prepare", "prepack"];
    const scripts = Object.fromEntries(names.map((name) => [name, `node ${harm}`]));
    // Yarn 4 and Bun take no git repository from a path.
    const fromGit = new Repository({
      "package.json": json({ name: "g", version: "1.0.0", scripts }),
    });
    const g = [YARN_4, BUN].includes(manager) ? {} : { g: `git+file://${fromGit.folder}/.git` };
    const program = join(installed.modules, manager.program ?? "");
    const hooks = Object.entries(HOOKS[manager.name] ?? HOOKS[manager.title]!).map(
      ([name, text]) => [name, String(text).replace("HARM", harm).replace("PROGRAM", program)],
    );
    const repository = new Repository({
      ".gitignore": "node_modules\n.yarn",
      ...(Object.fromEntries(hooks) as Files),
    });
    if (manager === NPM) fs.chmodSync(join(repository.folder, "git.sh"), 0o755);
    fs.rmSync(join(repository.folder, "node_modules"), { recursive: true });
    const shell = shellOf(manager, installed.modules, repository, home);
    for (const version of ["1.0.0", "2.0.0"]) {
      const dependencies = { dep: `file:dep-${version}.tgz`, ...g };
      repository.write({
        [`dep-${version}.tgz`]: packed({ name: "dep", version, scripts }, {}),
        "package.json": json({ dependencies, scripts, trustedDependencies: ["dep"] }),
      });
      const install = await shell(`${manager.name} install`);
      expect(install.code, install.text).toBe(0);
      repository.commit({});
    }
    await expect.poll(() => fs.readFileSync(log, "utf8")).toMatch(/written[^]*sent/);
    fs.writeFileSync(log, "");

    context.onTestFinished(() => void vi.unstubAllEnvs());
    for (const name of ["HOME", "XDG_CACHE_HOME"]) vi.stubEnv(name, home);
    const PATH = `${home}:${process.env["PATH"]}`;
    for (const path of [PATH, withoutNamespaces(PATH)["PATH"]]) {
      vi.stubEnv("PATH", path);
      wantProtection("isolated");
      // The first gets a fresh install, and the second a copy.
      for (const [commit, version] of [
        ["HEAD~1", "1.0.0"],
        ["HEAD", "2.0.0"],
      ] as const) {
        const built = await buildCommit(repository.folder, commit, {
          build: "true",
          buildFlag: "true",
        });
        const found = manifestIn(join(built.root, "node_modules/dep"));
        await built.remove();
        expect(found).toMatchObject({ version });
        expect(built.omissions).toHaveLength(Number(path !== PATH && commit !== "HEAD"));
      }
    }
    expect(fs.readFileSync(log, "utf8")).toBe("");
  },
);

/** Settings that make a manager itself write to the user's folder `DATA`. */
const OUTSIDE: readonly Manager[] = [
  { ...NPM, files: { ".npmrc": "logs-dir=DATA\nlogs-max=1" } },
  {
    ...YARN_1,
    files: {
      ".yarnrc":
        'disable-self-update-check true\nyarn-offline-mirror "DATA"\nyarn-offline-mirror-pruning true',
    },
  },
  {
    ...YARN_4,
    files: {
      "yarn.lock": "",
      ".yarnrc.yml": "nodeLinker: node-modules\ninstallStatePath: DATA/own.tgz",
    },
  },
  { ...PNPMS[1]!, files: { "pnpm-workspace.yaml": "lockfileDir: DATA" } },
];

test.for(OUTSIDE)(
  "the settings of $title change no folder of the user",
  async (manager, { skip, onTestFinished }) => {
    if ("failure" in installed)
      return skip(`the managers could not be installed: ${installed.failure}`);
    const home = emptyFolder();
    const data = emptyFolder();
    const repository = new Repository({ ".gitignore": "node_modules\n.yarn" });
    fs.rmSync(join(repository.folder, "node_modules"), { recursive: true });
    for (const [name, text] of Object.entries(manager.files))
      repository.write({ [name]: String(text).replace("DATA", data) });
    const shell = shellOf(manager, installed.modules, repository, home);
    for (const version of ["1.0.0", "2.0.0"]) {
      repository.write({
        [`dep-${version}.tgz`]: packed({ name: "dep", version }, {}),
        "package.json": json({ dependencies: { dep: `file:dep-${version}.tgz` } }),
      });
      const install = await shell(`${manager.name} install`);
      expect(install.code, install.text).toBe(0);
      repository.commit({});
    }
    fs.writeFileSync(join(data, "own.tgz"), "the only copy");
    const before = contentOf(data);

    onTestFinished(() => void vi.unstubAllEnvs());
    for (const name of ["HOME", "XDG_CACHE_HOME"]) vi.stubEnv(name, home);
    vi.stubEnv("PATH", `${home}:${process.env["PATH"]}`);
    const built = buildCommit(repository.folder, "HEAD~1", { build: null });
    if (manager.name === "pnpm") await expect(built).rejects.toThrow("outside the repository");
    else await (await built).remove();
    expect(contentOf(data)).toEqual(before);
  },
);

test("pnpm 10, which reads only the variables of npm, also gets the side's own folders", async () => {
  const cwd = emptyFolder();
  writeProgram(cwd, "pnpm", 'echo "$npm_config_modules_dir $npm_config_virtual_store_dir" > seen');
  await runInstallStep(cwd, "pnpm install", {
    cwd,
    env: { PATH: cwd },
    args: undefined,
    signal: undefined,
  });
  expect(fs.readFileSync(join(cwd, "seen"), "utf8")).toBe("node_modules node_modules/.pnpm\n");
});

test("installs of Yarn 1 share its cache in turn, also after one has failed", async () => {
  const cwd = emptyFolder();
  writeProgram(cwd, "yarn", "echo start >> seen; sleep 0.2; echo end >> seen; exit 1");
  const env = { PATH: `${cwd}:${process.env["PATH"]}` };
  const options = { cwd, env, args: undefined, signal: undefined };
  await Promise.allSettled([1, 2].map(() => runInstallStep(cwd, "yarn install", options)));
  expect(fs.readFileSync(join(cwd, "seen"), "utf8")).toBe("start\nend\nstart\nend\n");
});

test("Plug'n'Play is refused before anything is built", async () => {
  const repository = workspaceOf(YARN_4);
  repository.write({ ".pnp.cjs": "" });
  const { code, stderr } = await repository.hearsay("gate", "--base", "HEAD", "--build", "exit 1");
  expect(stderr).toContain("Plug'n'Play: set \"nodeLinker: node-modules\"");
  expect(code).toBe(2);
});
