/**
 * Registers a node's source files with Vitest, so that watch mode reruns the test when they change. This uses a Vitest
 * internal: there is no public API, and importing the files would run them outside the simulation.
 */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { Protocol } from "../../../protocols/protocol.js";

interface VitestWorker {
  readonly filepath: string;
  readonly config: { readonly watch?: boolean };
  readonly rpc: { ensureModuleGraphEntry(file: string, importer: string): Promise<void> };
}

/** Does nothing outside Vitest's watch mode, or if the protocol is not a TypeScript node. */
export async function watchSources({ program }: Protocol): Promise<void> {
  const worker = (globalThis as { __vitest_worker__?: VitestWorker }).__vitest_worker__;
  // A TypeScript node is bundled into one module, whose source map lists the files that went into it.
  const sourceMap =
    program !== undefined && "map" in program.module ? program.module.map : undefined;
  if (worker?.config.watch !== true || sourceMap === undefined) return;
  const files = (JSON.parse(sourceMap) as { sources: string[] }).sources
    .map((file) => resolve(file).replaceAll("\\", "/"))
    .filter((file) => !file.includes("/node_modules/") && existsSync(file));
  try {
    for (const file of files) await worker.rpc.ensureModuleGraphEntry(file, worker.filepath);
  } catch {
    process.emitWarning(
      `this version of Vitest cannot watch the sources of ${program!.file}: import that file at the top of the test`,
    );
  }
}
