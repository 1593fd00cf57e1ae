/** Finds the user's files that a script imports, directly or not. Installed packages are left out. */
import { existsSync, realpathSync } from "node:fs";
import { createRequire, registerHooks } from "node:module";
import { sep } from "node:path";
import { fileURLToPath } from "node:url";

/** By the importer's path. Node resolves a module's imports only once, and two filters may share a module. */
const directImports = new Map<string, Set<string>>();

/** Notes all imports that are resolved while `load` runs. */
export async function tracingImports<T>(load: () => Promise<T>): Promise<T> {
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      const found = next(specifier, context);
      if (context.parentURL?.startsWith("file:") && found.url.startsWith("file:")) {
        const parent = fileURLToPath(context.parentURL);
        directImports.getOrInsert(parent, new Set()).add(fileURLToPath(found.url));
      }
      return found;
    },
  });
  return await load().finally(() => hooks.deregister());
}

/** @param file a script that was loaded within `tracingImports` */
export function importsOf(file: string): string[] {
  const entry = realpathSync(file);
  const { cache } = createRequire(entry);
  const paths = new Set([entry]);
  for (const parent of paths) {
    // A repeated `require` does not reach the hook.
    const required = cache[parent]?.children.map(({ filename }) => filename) ?? [];
    for (const path of [...(directImports.get(parent) ?? []), ...required]) {
      if (existsSync(path) && !isInPackage(path)) paths.add(path);
    }
  }
  return [...paths].slice(1);
}

export function isInPackage(path: string): boolean {
  return path.split(sep).includes("node_modules");
}
