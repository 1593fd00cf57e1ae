/** The script that follows `npm ci`, in a copy whose pinned Node cannot start. */
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { expect, it } from "vitest";
import { emptyFolder } from "./cli/hearsay.js";

it.for([
  ["builds with npm's own Node", "", 0, "built\n", /libatomic.*using your Node/],
  [
    "names the cause if that cannot build",
    "--no-experimental-strip-types",
    1,
    "",
    /libatomic.*install Node 22/,
  ],
] as const)("%s", ([, options, code, output, message], { skip }) => {
  skip(process.platform === "win32", "the stand-in for Node is a shell script");
  const root = emptyFolder();
  const cwd = join(root, "tools/runtime");
  const bin = join(root, "node_modules/.bin");
  for (const folder of [bin, join(root, "tools/build")]) mkdirSync(folder, { recursive: true });
  for (const file of ["package.json", "unpin.mjs"])
    cpSync(join(import.meta.dirname, "../tools/runtime", file), join(cwd, file));
  writeFileSync(join(root, "tools/build/build.mjs"), 'console.log("built");');
  writeFileSync(join(bin, "node"), "#!/bin/sh\necho no libatomic.so.1 >&2\nexit 127\n", {
    mode: 0o755,
  });
  const manifest = readFileSync(join(cwd, "package.json"), "utf8");
  const { prepare } = (JSON.parse(manifest) as { scripts: { prepare: string } }).scripts;
  const env = {
    PATH: [bin, dirname(process.execPath)].join(delimiter),
    npm_node_execpath: process.execPath,
    NODE_OPTIONS: options,
  };
  const { status, stdout, stderr } = spawnSync(prepare, {
    cwd,
    env,
    shell: true,
    encoding: "utf8",
  });
  expect([status, stdout, stderr]).toEqual([code, output, expect.stringMatching(message)]);
});

it("follows no dependency's install script, which would get the pinned Node first", () => {
  const manifest = readFileSync(join(import.meta.dirname, "../package.json"), "utf8");
  expect(JSON.parse(manifest)).toHaveProperty("allowScripts", { esbuild: false });
});
