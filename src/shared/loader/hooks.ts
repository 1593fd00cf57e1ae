/**
 * The module hooks that load users' benchmarks, wasm-inputs, filters, samplers and scenarios. Each file stays a module
 * of its own, with native imports, so nothing stands between the timed code and what it calls.
 */
import { readFileSync } from "node:fs";
import nodeModule, {
  type LoadFnOutput,
  type LoadHookSync,
  type ModuleHooks,
  type ResolveFnOutput,
  type ResolveHookSync,
  type SourceMapPayload,
} from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { isFile, nearestFile } from "../paths.js";
import { asCompiled, compiled, SourceError, type Compiled } from "./compile.js";
import { commonJsUrl, generated, generatedSource } from "./generated.js";
import { syntaxErrorLine } from "./outline.js";
import { fileNamed, isAlias, isRelative, projectOf, spellingsOf, TYPESCRIPT } from "./project.js";
import { isRequired, textOf, withRealRequire } from "./require.js";
import { COMMON_NAMES, commonNamesImport, withoutMissingImports } from "./syntax.js";

export interface LoaderOptions {
  /** Whether JavaScript's imports are resolved like TypeScript's, as in Vitest. */
  readonly isForVitest?: boolean;
  /** Whether the project has registered hooks, such as those of tsx. They get an alias first. */
  readonly hasOwnHooks?: boolean;
  /** Runs the loader's own work, in a process that records what a benchmark reads and starts. */
  readonly unnoted?: <T>(work: () => T) => T;
}

const IN_PACKAGE = /[\\/]node_modules[\\/]/;
const JAVASCRIPT = /\.[cm]?js$/;
const HAS_MODULE_SYNTAX = /^(import\s+[\w{*"']|export\s+[\w{*])/m;

/** By path: the user's scripts that this thread has loaded. Null for JavaScript, which Node reads itself. */
const loaded = new Map<string, Compiled | null>();

const fileOf = (url = ""): string => (url.startsWith("file:") ? fileURLToPath(url) : "");

export function registerLoader(options: LoaderOptions = {}): ModuleHooks {
  const { isForVitest = false, hasOwnHooks = false, unnoted = (work) => work() } = options;
  /** The user's files that TypeScript imports, directly or not. For JavaScript among them, Node's rules come first. */
  const belowTypeScript = new Set<string>();

  const resolve: ResolveHookSync = (specifier, context, next) => {
    if (specifier.startsWith(COMMON_NAMES)) return { url: specifier, shortCircuit: true };
    const importer = fileOf(context.parentURL);
    const isCompiled = TYPESCRIPT.test(importer) || (isForVitest && loaded.has(importer));
    const isLenient = isCompiled || (belowTypeScript.has(importer) && isRelative(specifier));
    if (!isLenient || nodeModule.isBuiltin(specifier)) return next(specifier, context);
    const candidates = unnoted(() => {
      const [name = "", query = ""] = specifier.split(/(?=\?)/);
      const file = fileNamed(name, importer);
      if (file === undefined) return [specifier, ...spellingsOf(specifier)];
      const own = isRequired(context) ? file : pathToFileURL(file).href + query;
      return isCompiled && (isRelative(name) || (isAlias(name, importer) && !hasOwnHooks))
        ? [own]
        : [specifier, own];
    });
    const found = firstResolved(candidates, (name) => next(name, context));
    if (fileOf(found.url) && !IN_PACKAGE.test(found.url)) belowTypeScript.add(fileOf(found.url));
    const taken = loaded.get(importer)?.taken.filter(({ from }) => from === specifier) ?? [];
    return unnoted(() => {
      if (isRequired(context) || taken.length === 0 || !isCommonJs(found)) return found;
      const isBuiltAsCommonJs =
        projectOf(importer).options !== undefined && !isTypeModule(importer);
      const url = commonJsUrl(found.url, taken, isForVitest || isBuiltAsCommonJs);
      return { url, format: "module" };
    });
  };

  const load: LoadHookSync = (url, context, next) => {
    const source = generatedSource(url, isRequired(context) || !!context.importAttributes?.type);
    if (source !== undefined) return generated(source);
    const file = fileOf(url);
    if (JAVASCRIPT.test(file) && !IN_PACKAGE.test(file)) loaded.set(file, null);
    if (!TYPESCRIPT.test(file)) return next(url, context);
    return unnoted(() => {
      // Given a format, Node only reads the file. Another format comes from the project's own compiler.
      const isModule = isTypeModule(file) || HAS_MODULE_SYNTAX.test(readFileSync(file, "utf8"));
      const format = `${isModule && !file.endsWith(".cts") ? "module" : "commonjs"}-typescript`;
      const found = next(url, { ...context, format });
      if (found.format === format) return linked(url, compiled(file));
      return found.format === "module" ? linked(url, asCompiled(textOf(found))) : found;
    });
  };

  return nodeModule.registerHooks({ resolve, load });
}

/**
 * A folder without an index means the `main` of its package.json.
 * @throws the error for the first candidate
 */
function firstResolved<T>(candidates: readonly string[], resolve: (name: string) => T): T {
  const errors: unknown[] = [];
  for (const name of candidates) {
    try {
      return resolve(name);
    } catch (error) {
      errors.push(error);
    }
  }
  const { code, url } = errors[0] as { code?: string; url?: string };
  const main = code === "ERR_UNSUPPORTED_DIR_IMPORT" && manifestOf(fileOf(url))?.main;
  if (typeof main !== "string") throw errors[0];
  const paths = spellingsOf(join(fileOf(url), main));
  return resolve(pathToFileURL(paths.find(isFile) ?? paths[0]!).href);
}

/** Whether its ending or its package.json makes a file an ES module. */
function isTypeModule(file: string): boolean {
  if (/\.[cm][jt]s$/.test(file)) return /m.s$/.test(file);
  const manifest = nearestFile(dirname(file), "package.json");
  return manifest !== undefined && manifestOf(dirname(manifest))?.type === "module";
}

function manifestOf(folder: string): { type?: unknown; main?: unknown } | undefined {
  const file = join(folder, "package.json");
  return isFile(file) ? (JSON.parse(readFileSync(file, "utf8").trim()) as object) : undefined;
}

function isScript(url: string): boolean {
  return (
    /\.[cm]?[jt]sx?$/.test(fileOf(url)) && new URL(url).search !== "?raw" && isFile(fileOf(url))
  );
}

function isCommonJs({ url, format }: ResolveFnOutput): boolean {
  const file = fileOf(url);
  if (!isScript(url)) return false;
  return !format?.startsWith("module") && !isTypeModule(file) && !compiled(file).isModule;
}

/** Makes Node accept what a compiler would: re-exported types, and `require` beside `import`. */
function linked(url: string, script: Compiled): LoadFnOutput {
  const { code, isModule, doubtful, commonNames } = script;
  loaded.set(fileOf(url), script);
  if (!isModule && !isTypeModule(fileOf(url)))
    return {
      format: "commonjs",
      source: commonNames.includes("require") ? withRealRequire(code) : code,
    };
  const source = withoutMissingImports(code, doubtful, (from) => exportNames(from, url, new Set()));
  // Code for an ES module that tests for a name, or supplies it, must run as it does in Node.
  const handles = (name: string): boolean =>
    isTypeModule(fileOf(url)) &&
    new RegExp(`(typeof |var |global(This)?\\W+)${name}\\b`).test(code);
  const lacking = commonNames.filter((name) => !handles(name));
  return generated(source + commonNamesImport(lacking, url));
}

/** Null if they are unknown. `seen` ends cycles of `export *`. */
function exportNames(specifier: string, parentURL: string, seen: Set<string>): Set<string> | null {
  const url = resolveFrom(specifier, parentURL);
  const file = fileOf(url);
  if (!isScript(url)) return null;
  if (seen.has(file)) return new Set();
  const { exports } = compiled(file);
  const inherited = exports?.stars.map((from) => exportNames(from, url, seen.add(file))) ?? [];
  if (exports === null || inherited.includes(null)) return null;
  return new Set([...exports.names, ...inherited.flatMap((names) => [...names!])]);
}

/** The URL that an import in another module would get. */
export function resolveFrom(specifier: string, parentURL: string): string {
  const hook = nodeModule.registerHooks({
    resolve: (name, context, next) =>
      next(name, name === specifier ? { ...context, parentURL } : context),
  });
  try {
    return import.meta.resolve(specifier);
  } finally {
    hook.deregister();
  }
}

/** Imports a user's file. Node's error for wrong syntax in JavaScript has no place, so this adds it. */
export async function importScript(url: string): Promise<unknown> {
  try {
    return await import(url);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    for (const [file, script] of [...loaded].reverse()) {
      const line = script === null && isFile(file) && syntaxErrorLine(readFileSync(file, "utf8"));
      if (line) throw new SourceError(file, line, error.message);
    }
    throw error;
  }
}

/** The text that runs for a file, if this thread has compiled it. */
export function loadedCode(file: string): string | undefined {
  return loaded.get(file)?.code;
}

/** The line of the user's file for a position in a stack. All count from 1. */
export function sourceLine(url: string, line: number, column: number): number {
  const [, map] =
    /\n\/\/# sourceMappingURL=data:.*,(\S+)\s*$/.exec(loadedCode(fileOf(url)) ?? "") ?? [];
  if (map === undefined) return line;
  const payload = JSON.parse(Buffer.from(map, "base64").toString()) as SourceMapPayload;
  const origin = new nodeModule.SourceMap(payload).findOrigin(line, column);
  return "lineNumber" in origin ? origin.lineNumber : line;
}
