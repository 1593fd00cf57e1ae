/** What differs on macOS and Windows, imitated on Linux. */
import { spawnSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { devNull } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { isSameWork } from "../../../src/records/timing/work.js";
import { artifact, packageRoot } from "../../../src/shared/artifacts.js";
import { emptyFolder } from "../../cli/hearsay.js";
import { onlyInFull } from "../../sample.js";
import { benchOf, Repository, withoutNamespaces } from "../repository.js";

const spin = (passes: number): string =>
  `export function spin() { let n = 0; for (let i = 0; i < ${passes}; i++) n += 2; return n; }`;

/** Runs a process of its own, which reads the variables at its start. */
function hearsay({ folder, env }: Repository, line: string, more: NodeJS.ProcessEnv) {
  const all = { ...process.env, ...env, ...withoutNamespaces(), ...more };
  const args = [artifact("cli", "main.js"), ...line.split(" "), "--no-report"];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: folder,
    env: all,
    encoding: "utf8",
  });
  return { code: status, text: stdout + stderr };
}

it("gives a verdict, and copies only those files beside the project that it needs", (context) => {
  context.skip(process.platform !== "linux", "the imitation reads /proc");
  const above = emptyFolder();
  for (const name of [
    "picture.png",
    ".env",
    "notes.js",
    "named.txt",
    "imported.mjs",
    "package.json",
  ])
    writeFileSync(join(above, name), name === "package.json" ? "{}" : "");
  const check = `import fs from "node:fs";
    fs.readFileSync("../named.txt");
    const seen = fs.readdirSync("..").sort().join();
    if (seen !== "imported.mjs,named.txt,package.json,project") throw new Error(seen);`;
  const library = (passes: number) => ({ "lib.js": `import "../imported.mjs"; ${spin(passes)}` });
  const files = { "a.bench.js": check + benchOf({ spin: "lib.spin" }), ...library(1000) };
  const repository = new Repository(files, join(above, "project"));
  repository.write(library(5000));
  const NODE_OPTIONS = `--import=${JSON.stringify(join(packageRoot, "tools/other-systems.mjs"))}`;
  const { code, text } = hearsay(repository, "gate --count", { NODE_OPTIONS });
  expect(code, text).toBe(1);
});

it("refuses nothing that reaches no data", () => {
  const harmless = `import fs from "node:fs";
    import { enableCompileCache } from "node:module";
    import { WASI } from "node:wasi";
    new WASI({ version: "preview1" });
    enableCompileCache();
    fs.writeFileSync(${JSON.stringify(devNull)}, "");
    if (process.permission.has("fs.write", process.execPath)) throw new Error("it may write");`;
  const repository = new Repository({
    "a.bench.js": harmless + benchOf({ spin: "lib.spin" }),
    "b.bench.js": `${harmless} import "tinybench"; new WASI({ version: "preview1", preopens: { "/": "." } });`,
    "lib.js": spin(1000),
  });
  const NODE_COMPILE_CACHE = emptyFolder();
  const { code, text } = hearsay(repository, "bench a.bench.js --quick", { NODE_COMPILE_CACHE });
  expect(code, text).toBe(0);
  expect(hearsay(repository, "bench b.bench.js --quick", {}).text).toContain("a folder for WASI");
});

it("times nothing for an edit of documents, or for committed reports", async () => {
  const repository = new Repository({
    "package.json": JSON.stringify({ type: "module", scripts: { build: "node -e 0" } }),
    "a.bench.js": benchOf({ spin: "lib.spin" }),
    "lib.js": spin(1000),
  });
  Object.assign(repository.env, withoutNamespaces());
  repository.write({
    "README.md": "a",
    "reports/gate-0123abcd.html": "",
    "reports/index.html": "",
  });
  repository.git("add", "reports");
  repository.commit({});
  const { code, rows } = await repository.gate("--base=HEAD~1");
  expect([code, isSameWork(rows["spin"]!.work), rows["spin"]!.rounds]).toEqual([0, true, []]);
});

it("loads a file for Vitest with a long TMPDIR", (context) => {
  onlyInFull(context);
  context.skip(process.platform === "win32", "a pipe has no folder");
  const repository = new Repository({
    "a.bench.js": `import { test } from "vitest";
      import { spin } from "./lib.js";
      test("t", ({ bench }) => bench("spin", () => void (globalThis.kept = spin())).run());`,
    "lib.js": spin(1000),
  });
  for (const name of ["vite", "vitest"])
    symlinkSync(
      join(packageRoot, "node_modules", name),
      join(repository.folder, "node_modules", name),
    );
  const TMPDIR = join(emptyFolder(), "long".repeat(20));
  mkdirSync(TMPDIR);
  const { code, text } = hearsay(repository, "bench a.bench.js --quick", { TMPDIR });
  expect(code, text).toBe(0);
});

it("passes the smoke test", (context) => {
  onlyInFull(context);
  const smoke = spawnSync(process.execPath, [join(packageRoot, "tools/smoke.ts")], {
    encoding: "utf8",
  });
  expect(smoke.status, smoke.stdout + smoke.stderr).toBe(0);
});
