/**
 * Gives each kernel file its own copy of the modules that it imports. A thread runs many files of a sweep, and a shared
 * module would carry its settings, timers and salts from one to the next.
 */
import { createRequire, registerHooks } from "node:module";

const { cache } = createRequire(import.meta.url);
let importCount = 0;
/** The CommonJS modules of the last file. Node caches them by path, whatever their URL. */
let required: string[] = [];

export async function withOwnModules<T>(load: () => Promise<T>): Promise<T> {
  for (const path of required) Reflect.deleteProperty(cache, path);
  const known = new Set(Object.keys(cache));
  const copy = importCount++;
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      const found = next(specifier, context);
      const isImport = found.url.startsWith("file:") && [...context.conditions].includes("import");
      return copy > 0 && isImport ? { ...found, url: `${found.url}#${copy}` } : found;
    },
  });
  try {
    return await load();
  } finally {
    hooks.deregister();
    // A native add-on may not survive a second load.
    required = Object.keys(cache).filter((path) => !known.has(path) && !path.endsWith(".node"));
  }
}
