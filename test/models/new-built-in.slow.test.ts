/**
 * The folders that `hearsay new protocol` writes, unchanged in src/protocols of a copy of this repository. With
 * HEARSAY_FULL=1 the WebAssembly module is built too, and the tests of the folders are run.
 */
import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { TEMPLATES } from "../../src/cli/new/protocol-templates.js";
import { writeProtocol } from "../../src/cli/new/protocol.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { isFull, sample } from "../sample.js";

const folders = Object.keys(TEMPLATES).map((from) => ({ from, path: `src/protocols/my-${from}` }));
let root = "";

function node(...args: string[]): string {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: root,
    encoding: "utf8",
    env: { ...process.env, XDG_CACHE_HOME: join(root, "cache") },
  });
  expect(status, stdout + stderr).toBe(0);
  return stdout;
}

beforeAll(() => {
  root = mkdtempSync(join(tmpdir(), "hearsay-built-in-"));
  const files = readdirSync(packageRoot).filter((name) => /\.(json|ts)$/.test(name));
  const tests = isFull ? ["test"] : [];
  for (const name of [
    "assembly",
    "bench",
    "src",
    "tools",
    "dist/hearsay.wasm",
    "dist/library-wasm.js",
    ...files,
    ...tests,
  ]) {
    const filter = (path: string): boolean => !path.endsWith("node_modules");
    cpSync(join(packageRoot, name), join(root, name), { recursive: true, filter });
  }
  symlinkSync(join(packageRoot, "node_modules"), join(root, "node_modules"), "junction");
  for (const { from, path } of folders) writeProtocol(join(root, path), from);
  node("tools/build/build.mjs", "bundles", ...(isFull ? ["wasm", "library"] : []));
});

afterAll(() => rmSync(root, { recursive: true, force: true }));

it("have the types of AssemblyScript", () => {
  node("node_modules/typescript/bin/tsc", "-p", "assembly", "--noEmit");
});

it.each(sample(folders, 1))(
  "$from runs as a built-in protocol, also by its folder",
  ({ from, path }) => {
    const flags = ["--backend", "ts", "--nodes", "50", "--trials", "1", "--no-report", "--json"];
    const record = JSON.parse(node("dist/cli/main.js", "run", `./${path}`, ...flags)) as unknown;
    expect(record).toMatchObject({ status: "complete", scenario: { protocol: `my-${from}` } });
    expect(readdirSync(root), "nothing was compiled for it").not.toContain("cache");
  },
);

if (isFull) {
  it("have tests that pass in vitest", () => {
    const output = node(
      "node_modules/vitest/vitest.mjs",
      "run",
      ...folders.map(({ path }) => path),
    );
    expect(output).toMatch(new RegExp(`Tests .*${folders.length} passed`));
  });
}
