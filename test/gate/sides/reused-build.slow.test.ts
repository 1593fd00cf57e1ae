/** The gate's sides copy parts of the checkout's build. They must not differ by that. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, globSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { packageRoot } from "../../../src/shared/artifacts.js";
import { sha256 } from "../../../src/shared/sha256.js";
import { emptyFolder } from "../../cli/hearsay.js";
import { onlyInFull } from "../../sample.js";

const EDITED = "src/kernels/bloom.ts";

/** Builds a copy of the sources, and gives the digest of each output. */
function build(edit: string, HEARSAY_REUSE = "") {
  const cwd = emptyFolder();
  const listed = execFileSync("git", ["ls-files", "-z"], { cwd: packageRoot, encoding: "utf8" });
  for (const file of listed.split("\0").filter(Boolean))
    cpSync(join(packageRoot, file), join(cwd, file));
  // Bundles contain the real paths of packages. Those are equal, since all copies are equally deep.
  symlinkSync(join(packageRoot, "node_modules"), join(cwd, "node_modules"), "junction");
  writeFileSync(join(cwd, EDITED), edit, { flag: "a" });
  const args = ["tools/build/build.mjs", "--force", "library", "bundles"];
  const run = spawnSync(process.execPath, args, { cwd, env: { ...process.env, HEARSAY_REUSE } });
  expect(run.status, String(run.stderr)).toBe(0);
  const outputs = globSync(["dist/**", "lowered/**"], { cwd }).filter((file) =>
    statSync(join(cwd, file)).isFile(),
  );
  const digestOf = (file: string): string =>
    `${statSync(join(cwd, file)).mode} ${sha256(readFileSync(join(cwd, file)))}`;
  return { cwd, digests: Object.fromEntries(outputs.map((file) => [file, digestOf(file)])) };
}

it("gives the bytes of a fresh build, with equal sources and after an edit", (context) => {
  onlyInFull(context);
  const edit = "console.log(1);\n";
  const fresh = build("");
  const edited = build(edit);
  expect(edited.digests).not.toEqual(fresh.digests);
  expect(build("", fresh.cwd).digests).toEqual(fresh.digests);
  expect(build(edit, fresh.cwd).digests).toEqual(edited.digests);
});
