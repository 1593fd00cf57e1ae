/** Bundles a user's function for the script that measures it, and for one engine (Node, Bun or a browser). */
import { existsSync, readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, extname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type * as Esbuild from "esbuild";
import type { EngineKind } from "../../../records/wasm/record.js";
import type { FunctionSources } from "../../tasks/wasm/messages.js";
import { withConstants } from "./constants.js";
import { isBrowser } from "./find.js";
import { asScript, dataUrlOf } from "./module-script.js";

const quoted = JSON.stringify;
const TYPESCRIPT = /\.[cm]?tsx?$/;
/** Marks a plugin's own call of `resolve`, which it must not answer itself. */
const INNER_RESOLVE_CALL = "inner";

/** @throws Error with the bundler's first message */
export async function bundleFunction(sources: FunctionSources, kind: EngineKind): Promise<string> {
  const { build } = await import("esbuild");
  // Node and Bun inherit the variable. For a browser, esbuild would otherwise choose "development".
  const nodeEnv = process.env["NODE_ENV"];
  const define = { "process.env.NODE_ENV": nodeEnv === undefined ? "undefined" : quoted(nodeEnv) };
  const forEngine: Esbuild.BuildOptions = isBrowser(kind)
    ? { platform: "browser", define, plugins: [withoutNode, embeddedModules] }
    : { platform: "node", conditions: [kind], plugins: [onlyTypeScript] };
  const { outputFiles, metafile } = await build({
    ...forEngine,
    stdin: { contents: entryText(sources), resolveDir: dirname(sources.file) },
    absWorkingDir: sources.cwd,
    bundle: true,
    format: "esm",
    target: "es2022",
    outfile: "bundle.js",
    sourcemap: "external",
    metafile: true,
    write: false,
    logLevel: "silent",
  }).catch((error: Partial<Esbuild.BuildFailure>) => {
    const { text = error.message, location } = error.errors?.[0] ?? {};
    throw new Error(`it cannot be bundled: ${location ? `${location.file}: ` : ""}${text}`);
  });
  const textOf = (ending: string): string =>
    outputFiles.find(({ path }) => path.endsWith(ending))!.text;
  return withConstants(textOf(".js"), textOf(".js.map"), Object.keys(metafile.inputs));
}

/** @returns the Node module or global whose absence caused this failure in a browser */
export function neededOfNode(failure: string): string | undefined {
  const global = /\b(Buffer|process|require|__dirname|__filename) is not defined/.exec(failure);
  return (
    /browsers have no (node:[\w/]+)/.exec(failure)?.[1] ??
    (global ? `Node's ${global[1]}` : undefined)
  );
}

/**
 * The source of the bundle's entry point. It imports the JavaScript of both sides, embeds their WASM modules as hex,
 * and exports all this as a `Bundled` (script.ts). With shortened paths:
 *
 *     export * as inputs from "/wasm-inputs.ts";
 *     import * as script0 from "/sum.ts";
 *     export const scripts = { "/sum.ts": script0 };
 *     export const { sizes, sides, modules } = {"sizes":[64],"sides":{…},"modules":{"/sum.wasm":"0061736d…"}};
 */
function entryText({ file, sizes, sides }: FunctionSources): string {
  const bothSides = Object.values(sides);
  const scripts = bothSides.flatMap((source) => {
    if (source.kind === "AssemblyScript")
      return { file: source.bindings, specifier: source.bindings };
    return source.kind === "JavaScript" ? source : [];
  });
  const modules = bothSides.flatMap((source) =>
    "module" in source ? [[source.module, readFileSync(source.module, "hex")] as const] : [],
  );
  const importLines = scripts.map(
    ({ specifier }, at) => `import * as script${at} from ${quoted(specifier)};`,
  );
  const scriptEntries = scripts.map((script, at) => `${quoted(script.file)}: script${at}`);
  const data = { sizes, sides, modules: Object.fromEntries(modules) };
  return `export * as inputs from ${quoted(file)};
${importLines.join("\n")}
export const scripts = { ${scriptEntries.join()} };
export const { sizes, sides, modules } = ${quoted(data)};`;
}

function resolveAsUsual(
  bundler: Esbuild.PluginBuild,
  { path, kind, resolveDir, importer }: Esbuild.OnResolveArgs,
): Promise<Esbuild.ResolveResult> {
  return bundler.resolve(path, { kind, resolveDir, importer, pluginData: INNER_RESOLVE_CALL });
}

/** esbuild's loader for a file, such as "ts" for .ts, .mts and .cts. */
function loaderOf(path: string): Esbuild.Loader {
  return extname(path).replace(/^\.[cm]?/, "") as Esbuild.Loader;
}

/** Bundles only TypeScript. Node and Bun import JavaScript in place, so that glue code finds its neighbouring files. */
const onlyTypeScript: Esbuild.Plugin = {
  name: "only-typescript",
  setup(bundler) {
    bundler.onResolve({ filter: /./ }, async (request) => {
      if (request.pluginData === INNER_RESOLVE_CALL) return undefined;
      const { path, external, errors } = await resolveAsUsual(bundler, request);
      const isResolvedFile = !external && errors.length === 0;
      const isImportedInPlace = isResolvedFile && /\.([cm]?js|wasm)$/.test(path);
      if (!isImportedInPlace) return undefined;
      return { path: pathToFileURL(path).href, external: true };
    });
    bundler.onLoad({ filter: TYPESCRIPT }, async ({ path }) => {
      // The bundle lies in another folder, so `import.meta` must be replaced with the original file's location.
      const define = {
        "import.meta.url": quoted(pathToFileURL(path).href),
        "import.meta.dirname": quoted(dirname(path)),
        "import.meta.filename": quoted(path),
      };
      const text = readFileSync(path, "utf8");
      if (!text.includes("import.meta.")) return undefined;
      const { code } = await bundler.esbuild.transform(text, { loader: loaderOf(path), define });
      return { contents: code };
    });
  },
};

/**
 * Replaces Node built-ins with stubs that throw on load. Glue code often imports them only in branches that browsers
 * skip.
 */
const withoutNode: Esbuild.Plugin = {
  name: "without-node",
  setup(bundler) {
    bundler.onResolve({ filter: /^[a-z]/ }, async (request) => {
      if (request.pluginData === INNER_RESOLVE_CALL || !isBuiltin(request.path)) return undefined;
      // Keep a substitute that the project provides, such as an installed polyfill.
      const isReplaced = (await resolveAsUsual(bundler, request)).errors.length === 0;
      return isReplaced
        ? undefined
        : { path: request.path.replace(/^node:/, ""), namespace: "node" };
    });
    bundler.onLoad({ filter: /./, namespace: "node" }, ({ path }) => ({
      contents: `module.exports = {}; throw new Error("browsers have no node:${path}");`,
    }));
  },
};

/** Matches `new URL("sum.wasm", import.meta.url)`, and captures the file name. */
const MODULE_URL = /new URL\(\s*["'`]([^"'`]+\.wasm)["'`]\s*,\s*import\.meta\.url\s*,?\s*\)/g;

/** Embeds each .wasm file that glue code imports or names by a URL, because a browser is served only the bundle. */
const embeddedModules: Esbuild.Plugin = {
  name: "embedded-modules",
  setup(bundler) {
    bundler.onLoad({ filter: /\.wasm$/ }, ({ path }) => ({ contents: asScript(path) }));
    bundler.onLoad({ filter: /\.m?[jt]sx?$/, namespace: "file" }, ({ path }) => {
      const text = readFileSync(path, "utf8");
      const contents = text.replace(MODULE_URL, (whole, name: string) => {
        const module = resolve(dirname(path), name);
        return existsSync(module) ? `new URL(${quoted(dataUrlOf(module))})` : whole;
      });
      return contents === text ? undefined : { contents, loader: loaderOf(path) };
    });
  },
};
