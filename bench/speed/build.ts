/** Builds what `npm run bench` needs. Most kernels need only the library's module, which compiles much faster. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import type * as Suite from "../kernels/suite.js";
import { loadBuilt, root } from "../built.ts";

/** The usual filters that need both modules. It only saves time: one build is faster than two. */
const FOR_SIMULATOR = /^(overview|kernels$|rounds|rumor|engine)/;

/** @param filter that of `hearsay bench`; undefined for anything else */
export async function buildFor(filter: string | undefined): Promise<void> {
  console.error("Updating the build...");
  const isFirstBuild = !existsSync(join(root, "dist/hearsay.wasm"));
  // A file or a folder has the user's own benchmarks, which may use all of hearsay.
  if (filter === undefined || existsSync(filter) || FOR_SIMULATOR.test(filter) || isFirstBuild)
    return build();
  build("library", "bundles", "pages");
  const { needsSimulator } = await loadBuilt<typeof Suite>("bench/kernels.js");
  if (needsSimulator(filter)) build();
}

function build(...parts: string[]): void {
  const command = [join(root, "tools/build/build.mjs"), ...parts];
  const { status } = spawnSync(process.execPath, command, { stdio: "inherit" });
  if (status !== 0) process.exit(status ?? 1);
}
