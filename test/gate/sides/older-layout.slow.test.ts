/** hearsay gates itself, so it must build and time a base whose sources lie in other folders. */
import { execFileSync, spawnSync } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parseTimingRecord } from "../../../src/records/timing/record.js";
import { packageRoot } from "../../../src/shared/artifacts.js";
import { emptyFolder, hearsay } from "../../cli/hearsay.js";
import { onlyInFull } from "../../sample.js";

/** It had src/gate and src/simulator, and no src/kernels. */
const VERSION_2_0 = "d5bed7e774059e07856353f61fa9f56f1e528789";

it("times a kernel of 2.0.0 against HEAD, on both backends", (context) => {
  onlyInFull(context);
  const found = spawnSync("git", ["cat-file", "-e", VERSION_2_0], { cwd: packageRoot });
  context.skip(found.status !== 0, "this clone lacks the commit of 2.0.0");
  const clone = emptyFolder();
  execFileSync("git", ["clone", "--quiet", packageRoot, clone]);
  symlinkSync(join(packageRoot, "node_modules"), join(clone, "node_modules"), "junction");
  const quick = ["--only=bloom/population", "--smallest", "--no-count", "--rounds=2", "--quads=2"];
  const args = ["gate", `--base=${VERSION_2_0}`, ...quick, "--json", "--no-report"];
  const { stdout, stderr } = hearsay(args, { cwd: clone, env: { TMPDIR: emptyFolder() } });
  expect(stdout, stderr).not.toBe("");
  const { rows } = parseTimingRecord("stdout", stdout);
  const kernels = rows.filter(({ id }) => id.startsWith("bloom/"));
  expect(kernels.map(({ id, status }) => [id, status])).toEqual([
    ["bloom/population/wasm", "measured"],
    ["bloom/population/ts", "measured"],
  ]);
});
