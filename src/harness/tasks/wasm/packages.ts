/** Resolves a user's package, and tells which files an import has needed. */
import { readFileSync } from "node:fs";
import { createRequire, isBuiltin, registerHooks } from "node:module";
import { dirname } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { resolveFrom } from "../../../shared/loader/hooks.js";
import { spellingsOf } from "../../../shared/loader/project.js";
import { isFile } from "../../../shared/paths.js";

/** The URLs of the modules that the inputs file has imported, directly or not. */
export const inputsImports = new Set<string>();

/**
 * A package may have an entry for `import` and one for `require`. The first often needs a bundler or a call of its own
 * to start, so it is preferred only if the inputs file has imported it, and may have made that call.
 */
export function packageFile(specifier: string, importer: string): string | undefined {
  const { href } = pathToFileURL(importer);
  const imported = existing(() => fileURLToPath(resolveFrom(specifier, href)));
  if (imported && inputsImports.has(pathToFileURL(imported).href)) return imported;
  return existing(() => createRequire(href).resolve(specifier)) ?? imported;
}

/** The `module` of a package.json, which Node ignores. Older packages from wasm-pack have no other entry. */
function bundlerEntry(specifier: string, importerUrl: string): string | undefined {
  return existing(() => {
    const manifest = createRequire(importerUrl).resolve(`${specifier}/package.json`);
    const { module } = JSON.parse(readFileSync(manifest, "utf8")) as { module?: string };
    return module && spellingsOf(`${dirname(manifest)}/${module}`).find(isFile);
  });
}

/** @param resolve throws if it finds nothing */
function existing(resolve: () => string | undefined): string | undefined {
  try {
    const file = resolve();
    return file && isFile(file) ? file : undefined;
  } catch {
    return undefined;
  }
}

let areBundlerEntriesAllowed = false;

/** Lets `import` find a package that has only `module`. */
export function allowBundlerEntries(): void {
  if (areBundlerEntriesAllowed) return;
  areBundlerEntriesAllowed = true;
  registerHooks({
    resolve(specifier, context, next) {
      try {
        return next(specifier, context);
      } catch (error) {
        const isManifestLookup = specifier.endsWith("/package.json");
        const entry = isManifestLookup
          ? undefined
          : bundlerEntry(specifier, context.parentURL ?? "");
        if (entry === undefined) throw error;
        return next(pathToFileURL(entry).href, context);
      }
    },
  });
}

/** Adds to `urls` the modules that `load` imports or requires, even if they were loaded before. */
export async function notingImports<T>(urls: Set<string>, load: () => Promise<T>): Promise<T> {
  const hook = registerHooks({
    resolve(specifier, context, next) {
      const found = next(specifier, context);
      // Not only files count: the loader puts a generated module in front of a CommonJS package.
      if (!isBuiltin(found.url)) urls.add(found.url);
      return found;
    },
  });
  try {
    return await load();
  } finally {
    hook.deregister();
  }
}
