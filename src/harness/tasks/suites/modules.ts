/**
 * Node module hooks for loading a user's benchmark file. They make a file believe that it is the main module, and
 * replace exports of packages.
 */
import { createRequire, registerHooks } from "node:module";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { generated } from "../../../shared/loader/generated.js";
import { resolveFrom } from "../../../shared/loader/hooks.js";
import { textOf } from "../../../shared/loader/require.js";
import type { Preload } from "../../project/scripts/launch.js";
import { restrict, startEsbuildOf } from "../processes/guard.js";

/**
 * Loads the modules of a script's --require and then of its --import, as Node does. With the real flags they would run
 * before hearsay watches which files are read.
 */
export async function preload(preloads: readonly Preload[]): Promise<void> {
  const all = preloads.toSorted((a, b) => Number(b.isRequired) - Number(a.isRequired));
  // tsx starts a thread and a program, which a restricted process allows only before the project's code.
  const early = all.filter(({ specifier }) => process.permission && TSX.test(specifier));
  for (const each of early) {
    await startEsbuildOf(resolveFrom(each.specifier, parentOf(each)), { isSync: true });
    await load(each);
  }
  restrict();
  for (const each of all) if (!early.includes(each)) await load(each);
}

const TSX = /^tsx(\/|$)/;

const parentOf = ({ folder }: Preload): string => pathToFileURL(join(folder, "package.json")).href;

async function load(module: Preload): Promise<void> {
  if (module.isRequired) createRequire(parentOf(module))(module.specifier);
  else await import(resolveFrom(module.specifier, parentOf(module)));
}

/**
 * Makes the file at the URL `main` believe that Node was started with it. Checks such as `import.meta.main` are
 * replaced by `true`, padded with spaces so that positions in the text stay the same.
 */
export function loadAsMain(main: string, args: readonly string[] = []): void {
  process.argv = [process.execPath, fileURLToPath(main), ...args];
  registerHooks({
    load(url, context, next) {
      const found = next(url, context);
      if (url !== main || !found.source) return found;
      const text = textOf(found);
      const mainCheck = /import\.meta\.main\b|require\.main ===? module\b/g;
      return { ...found, source: text.replace(mainCheck, (check) => "true".padEnd(check.length)) };
    },
  });
}

/** The URL of a package itself, as the file at `parentURL` would import it without `standIn`. */
export function realUrlOf(packageName: string, parentURL: string): string {
  return resolveFrom(packageName, parentURL).replace(prefixOf(packageName), "");
}

/** A generated module's URL is this prefix plus the real URL. With a file URL, require() would load the package. */
const prefixOf = (packageName: string): string => `hearsay:${packageName}#`;

/** Generated modules find `replacers` on globalThis, under Symbol.for(KEY). */
const KEY = "hearsay.stand-ins";
/** Receives the real exports of a package, and returns the exports that replace some of them. */
type Replace = (real: never) => object;
const replacers: Record<string, Replace> = {};

/**
 * Replaces some exports of a package. The rest come from the user's installed version. For example, after
 * `standIn("tinybench", ["Bench"], replace)`, an import of "tinybench" loads this module:
 *
 *     import * as real from "file:///.../tinybench/index.js";
 *     export * from "file:///.../tinybench/index.js";
 *     const adapted = globalThis[Symbol.for("hearsay.stand-ins")]["tinybench"](real); // calls `replace`
 *     export const { Bench } = adapted;
 *     export default adapted.default;
 *
 * If the package is CommonJS, `export *` passes on its export "module.exports", which is what `require()` returns. So
 * that one is replaced too.
 *
 * @param url the real package's URL; resolved as usual if omitted
 */
export function standIn(
  packageName: string,
  exportNames: readonly string[],
  replace: Replace,
  url?: string,
): void {
  replacers[packageName] = replace;
  Reflect.set(globalThis, Symbol.for(KEY), replacers);
  const prefix = prefixOf(packageName);
  registerHooks({
    resolve(specifier, context, next) {
      if (specifier !== packageName) return next(specifier, context);
      const realUrl = url ?? next(specifier, context).url;
      return { url: prefix + realUrl, format: "module", shortCircuit: true };
    },
    load(moduleUrl, context, next) {
      if (!moduleUrl.startsWith(prefix)) return next(moduleUrl, context);
      const quotedUrl = JSON.stringify(moduleUrl.slice(prefix.length));
      return generated(
        `import * as real from ${quotedUrl}; export * from ${quotedUrl}; ` +
          `const adapted = globalThis[Symbol.for("${KEY}")]["${packageName}"](real); ` +
          `export const { ${exportNames.join(", ")} } = adapted; export default adapted.default; ` +
          `const all = { ...real, ...adapted }; export { all as "module.exports" };`,
      );
    },
  });
}
