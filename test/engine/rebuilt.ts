/** The TypeScript backend of the built-in models, bundled again from sources that a test may change. */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { build, type Plugin } from "esbuild";
import { all } from "../../src/protocols/all.js";
import { familyDeclarations } from "../../src/protocols/shared/families.js";
import { packageRoot } from "../../src/shared/artifacts.js";
import { findSteps, type Backend } from "../../src/kernels/backend/backend.js";
import type { Bundle } from "../../src/kernels/backend/ts.js";
import { builtInLowering, modelFiles } from "../../src/simulator/compile/built-in.js";
import { encloseBundle } from "../../src/simulator/compile/enclose.js";
import { CHECKS_MODULE } from "../../src/simulator/compile/lower/checks.js";

const assembly = join(packageRoot, "assembly");
const kernels = join(packageRoot, "src/kernels");

/** @param change gives the text of a file below src/protocols from the one that it has */
export function lowering(change?: (file: string, text: string) => string) {
  const models = modelFiles({ root: packageRoot, protocols: all, families: familyDeclarations() });
  return builtInLowering(packageRoot, models, change);
}

/**
 * @param textOf the text of a file by its path in the repository; undefined for its own
 * @param memory the file through which portable code accesses memory. The bundle has its exports too
 */
export async function rebuiltBundle(
  textOf: (file: string) => string | undefined,
  memory = join(kernels, "memory.ts"),
): Promise<Bundle> {
  const sources: Plugin = {
    name: "sources",
    setup(builder) {
      builder.onResolve({ filter: /./ }, ({ path, resolveDir }) => {
        if (path === CHECKS_MODULE) return { path: join(kernels, "step-checks.ts") };
        const inside = relative(assembly, resolve(resolveDir, path)).replaceAll("\\", "/");
        const twin =
          inside === "memory" ? memory : join(kernels, `${inside.replace(/^kernels\//, "")}.ts`);
        return inside.startsWith("..") || !existsSync(twin) ? undefined : { path: twin };
      });
      builder.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const contents = textOf(relative(packageRoot, path).replaceAll("\\", "/"));
        return contents === undefined ? undefined : { contents, loader: "ts" };
      });
    },
  };
  const folder = mkdtempSync(join(tmpdir(), "hearsay-rebuilt-"));
  const outfile = join(folder, "backend.mjs");
  const contents = 'export * from "./index"; export * from "./memory";';
  try {
    await build({
      stdin: { contents, resolveDir: assembly, loader: "ts" },
      bundle: true,
      platform: "node",
      format: "esm",
      minifySyntax: true,
      outfile,
      logLevel: "silent",
      plugins: [sources],
    });
    encloseBundle(outfile);
    return (await import(pathToFileURL(outfile).href)) as Bundle;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export function backendOf(bundle: Bundle, memory: WebAssembly.Memory): Backend {
  bundle.bindMemory(memory.buffer);
  const steps: Backend["steps"] = (symbol) =>
    findSteps(bundle as unknown as Record<string, unknown>, symbol);
  return { name: "ts", kernels: bundle, steps };
}
