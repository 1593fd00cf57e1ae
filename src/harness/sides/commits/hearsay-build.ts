/** Builds a commit of hearsay itself. The library's module compiles much faster than the simulator's. */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { OriginalChanged } from "../copies/linked.js";

/** It runs with --force, because a dist/ that the commit contains may come from other sources. */
const BUILD = "tools/build/build.mjs";
/** Fails unless the built benchmarks, which `npm run bench` asks too, say that the library is enough. */
const LIBRARY_IS_ENOUGH = `import("./dist/bench/kernels.js").then((suite) => process.exit(Number(suite.needsSimulator(process.argv[1]))))`;

/**
 * @param node runs Node in `root`, and rejects if it fails
 * @param kernelFamily such as "bloom/" or "bloom-dedup", if only these benchmarks are measured
 * @returns a function that builds the simulator's module, if that was left out
 */
export async function buildModules(
  root: string,
  node: (args: readonly string[]) => Promise<void>,
  kernelFamily: string | undefined,
): Promise<(() => Promise<void>) | undefined> {
  if (kernelFamily !== undefined) {
    try {
      await node([BUILD, "--force", "library", "bundles"]);
      await node(["--eval", LIBRARY_IS_ENOUGH, kernelFamily]);
      // The build takes the simulator from the cache if it can. Sides must not differ by that.
      await rm(join(root, "dist/hearsay.wasm"), { force: true });
      return () => node([BUILD, "--for-measuring"]);
    } catch (error) {
      // Usually the benchmarks need the simulator. The whole build meets any other error again.
      if (error instanceof OriginalChanged) throw error;
    }
  }
  await node([BUILD, "--force", "--for-measuring"]);
  return undefined;
}
