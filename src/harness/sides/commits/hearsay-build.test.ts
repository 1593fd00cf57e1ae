import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, it } from "vitest";
import { projectWith } from "../../../../test/gate/project.js";
import { buildModules } from "./hearsay-build.js";

const BUILD = `import { writeFileSync } from "node:fs";
  if (process.argv.includes("--for-measuring")) writeFileSync("dist/hearsay.wasm", "");`;
const ONE_MODULE = `if (process.argv.includes("library")) process.exit(1); ${BUILD}`;
const SUITE = 'export const needsSimulator = (filter) => filter !== "bloom/";';

it.each([
  ["the library is enough", "bloom/", BUILD, SUITE, false],
  ["the commit's benchmarks need it", "peers/", BUILD, SUITE, true],
  ["they cannot tell", "bloom/", BUILD, "", true],
  ["the commit has only one module", "bloom/", ONE_MODULE, SUITE, true],
])("builds the simulator at once or on demand: %s", async (_, family, build, suite, isAtOnce) => {
  const cwd = projectWith([], { "tools/build/build.mjs": build, "dist/bench/kernels.js": suite });
  const node = async (args: readonly string[]) =>
    void (await promisify(execFile)(process.execPath, args, { cwd }));
  const addSimulator = await buildModules(cwd, node, family);
  expect(existsSync(join(cwd, "dist/hearsay.wasm"))).toBe(isAtOnce);
  await addSimulator?.();
  expect(existsSync(join(cwd, "dist/hearsay.wasm"))).toBe(true);
});
