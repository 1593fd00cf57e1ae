/** Both sides of a gate run with their own packages. npm installs only files of the test, so no network is needed. */
import { execSync } from "node:child_process";
import { readFileSync, renameSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { onlyInFull } from "../../sample.js";
import { emptyFolder } from "../../cli/hearsay.js";
import { logServer } from "../log-server.js";
import {
  benchOf,
  keepStages,
  needsIsolation,
  PROTECTIONS,
  Repository,
  skipStages,
} from "../repository.js";

skipStages("usage", "check");

const json = JSON.stringify;
const spin = (passes: number): string =>
  `export function spin() { let n = 0; for (let i = 0; i < ${passes}; i++) n += 2; return n; }\n`;
const manifest = (name: string, more: object = {}): string =>
  json({ name, version: "1.0.0", type: "module", exports: "./index.js", ...more });

/** @returns the steps of the head as a multiple of those of the base, and the suspect files */
async function counted(repository: Repository): Promise<[number, ...string[]]> {
  const { rows } = await repository.gate("--base", "HEAD~1", "--count");
  const { base, head, changedFiles } = rows["spin"]!.work!;
  return [Math.round(head / base), ...changedFiles];
}

/** Its head has a new patch, which only the install script applies. */
function patchedProject(beforePatching = ""): Repository {
  const patcher = `import fs from "node:fs"; ${beforePatching}
    for (const name of fs.globSync("patches/*")) fs.copyFileSync(name, "node_modules/dep/index.js");`;
  const repository = new Repository({
    "package.json": manifest("top", {
      dependencies: { dep: "file:dep-1.0.0.tgz" },
      scripts: { postinstall: "node apply.js" },
    }),
    "apply.js": patcher,
    "dep/package.json": manifest("dep"),
    "dep/index.js": spin(1000),
    "a.bench.js": benchOf({ spin: "lib.spin" }, "dep"),
  });
  execSync("npm pack ./dep --offline", { cwd: repository.folder, stdio: "ignore" });
  repository.commit({ "node_modules/dep/index.js": "// The user has not installed yet." });
  repository.commit({ "patches/dep.patch": spin(3000) });
  return repository;
}

it("applies the patches of each commit to packages of its own, and leaves the user's alone", async (context) => {
  needsIsolation(context);
  keepStages("usage", "check");
  const repository = patchedProject();
  expect(await counted(repository)).toEqual([3, "patches/dep.patch", "node_modules/dep/index.js"]);
  expect(readFileSync(join(repository.folder, "node_modules/dep/index.js"), "utf8")).toContain(
    "not installed",
  );
});

it.for(PROTECTIONS)(
  "lets no patch pass unseen if its script cannot run, and advises a --build that runs it: %s",
  async (protection, context) => {
    onlyInFull(context);
    const port = await logServer(join(emptyFolder(), "log"));
    const repository = patchedProject(
      `import net from "node:net"; net.connect(${port}, "127.0.0.1").end("a").resume();`,
    );
    repository.protect(protection, context);
    const { code, stderr } = await repository.hearsay("gate", "--base", "HEAD~1", "--count");
    expect([code, stderr]).toEqual([2, expect.stringContaining("patches/dep.patch")]);
    expect((await repository.follow(stderr)).code).toBe(1);
  },
);

it("compares commits whose install script fails in both, but not in only one", async (context) => {
  onlyInFull(context);
  needsIsolation(context);
  const repository = patchedProject('if (!fs.existsSync("ready")) process.exit(1);');
  const gate = () => repository.gate("--base", "HEAD~1", "--count", "--only", "spin");
  repository.commit({ ".npmrc": "fund=false" });
  expect((await gate()).record.header.omittedScripts).toEqual(["postinstall"]);
  repository.write({ "apply.js": 'import "./lib/check.js";', "lib/check.js": 'import "./b.js";' });
  repository.commit({});
  repository.commit({ ".npmrc": "fund=true", "lib/b.js": "" });
  await expect(gate()).rejects.toThrow(/only one.*--build/s);
});

it("runs benches with a package.json of their own, also if the library was installed as a copy", async (context) => {
  onlyInFull(context);
  const repository = new Repository({
    "package.json": manifest("top"),
    "index.js": spin(1000),
    "bench/package.json": manifest("benches", { dependencies: { top: "file:..", tinybench: "6" } }),
    "bench/a.bench.js": benchOf({ spin: "lib.spin" }, "top"),
  });
  renameSync(
    join(repository.folder, "node_modules"),
    join(repository.folder, "bench/node_modules"),
  );
  repository.commit({
    "index.js": spin(2000),
    "bench/node_modules/top/package.json": manifest("top"),
    "bench/node_modules/top/index.js": spin(2000),
  });
  expect(await counted(repository)).toEqual([2, "index.js"]);
});

it("takes a workspace's package from the commit, also if it was installed as a copy", async () => {
  const repository = new Repository({
    "package.json": json({
      type: "module",
      workspaces: ["core"],
      dependencies: { core: "workspace:*" },
    }),
    "core/package.json": manifest("core"),
    "core/index.js": spin(1000),
    "node_modules/core/package.json": manifest("core"),
    "node_modules/core/index.js": spin(2000),
    "a.bench.js": benchOf({ spin: "lib.spin" }, "core"),
  });
  repository.commit({ "core/index.js": spin(2000) });
  expect(await counted(repository)).toEqual([2, "core/index.js"]);
});

it.for(["js", "cjs"])(
  "gives an installed plugin (.%s) the workspace's package of the commit",
  async (ending, context) => {
    onlyInFull(context);
    const repository = new Repository({
      "package.json": json({ type: "module", workspaces: ["packages/*"] }),
      "packages/core/package.json": manifest("core"),
      "packages/core/index.js": spin(1000),
      "node_modules/plugin/package.json": manifest("plugin", { exports: `./index.${ending}` }),
      "node_modules/plugin/index.js": 'export * from "core";',
      "node_modules/plugin/index.cjs": 'exports.spin = require("core").spin;',
      "a.bench.js": benchOf({ spin: "lib.spin" }, "plugin"),
    });
    symlinkSync(
      join(repository.folder, "packages/core"),
      join(repository.folder, "node_modules/core"),
      "junction",
    );
    repository.commit({ "packages/core/index.js": spin(2000) });
    expect(await counted(repository)).toEqual([2, "packages/core/index.js"]);
  },
);
