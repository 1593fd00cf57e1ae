/**
 * Bundles a TypeScript node (a user's program that runs as a simulated node) with its packages into the body of one
 * async function. Packages are resolved as Node resolves them.
 *
 * The simulator that calls this function is the "host". It passes two callbacks:
 * - `__loaded(definition)` receives the node's definition, which is normally the default export of the node's file;
 * - `__need(name)` requests a module that cannot be bundled: one of Node's built-in modules, a native add-on, or a
 *   package that is not installed.
 */
import { existsSync, readFileSync, realpathSync, statSync } from "node:fs";
import { isBuiltin } from "node:module";
import { basename, dirname, join, relative, resolve } from "node:path";
import type * as Esbuild from "esbuild";
import { InputError } from "../../../shared/errors.js";
import { pathLabel, readFailure } from "../../../shared/text/file.js";
import type { NodeBundle } from "../../../protocols/program.js";
import { withFewerRenames } from "../../../shared/function-names.js";
import { sha256 } from "../../../shared/sha256.js";
import { foldersUpFrom, nearestFile, relativePath } from "../../../shared/paths.js";
import { esbuild } from "../../../simulator/compile/compile.js";
import { projectFiles } from "./node-files.js";
import { PLACE_NAMES, placeText, preparedSource, type Layout } from "./node-sources.js";

/** The esbuild namespaces of the modules whose source this file generates. */
const NAMESPACE = {
  /** A module that is requested from the host. */
  host: "host",
  /** The wrapper of a native package, which is a package that contains a native add-on. */
  native: "native",
  /** The module hearsay/node. */
  own: "hearsay",
} as const;
/** Marks the plugin's own calls of `resolve`, so that its resolve hooks do not recurse. */
const INNER = { isInner: true };
/** The hex digits in a bundle's `key`, which is a hash of its code and files. */
const KEY_LENGTH = 32;
/** Matches a relative or absolute path, as opposed to a package name. */
const FILE_PATH = /^(\.|\/|\w:)/;
/** Matches a JavaScript or TypeScript extension, case-insensitively, or no extension. */
const SCRIPT = /(\.[cmCM]?[jtJT][sS]|[/\\][^./\\]+)$/;
const NO_METADATA =
  "emitDecoratorMetadata is not supported, so decorators get no type metadata; compile with tsc, and import its output";

/**
 * @param entryOf generates the entry module, which passes the node's definition to `__loaded`. Its argument converts a
 * file path to a quoted import specifier
 * @throws InputError with the file, line and cause of the first error
 */
export async function bundleNode(
  file: string,
  entryOf = (specifierOf: (file: string) => string): string =>
    `import * as all from ${specifierOf(file)}; __loaded(all.default);`,
): Promise<NodeBundle> {
  const path = existingFile(file);
  const folder = dirname(path);
  const { build } = await esbuild();
  const entry = entryOf((each) => JSON.stringify(`./${relativePath(folder, existingFile(each))}`));
  // The node reads files from a virtual disk, which is filled from two sources. The first is the `files` list in the
  // node's definition. Without such a list, `project` is undefined.
  const project = await projectFiles(path);
  // The second is the data files that modules name, which the plugin adds to `layout.files` during the build.
  const layout: Layout = {
    folder: project?.root ?? folder,
    isProject: project !== undefined,
    files: new Map(),
  };
  const refusals = new Set<string>();
  const { outputFiles } = await build({
    stdin: { contents: entry, resolveDir: folder },
    // Paths in the bundle are relative to this folder, so the bundle is the same in every copy of a project.
    absWorkingDir: folder,
    outfile: "bundle.js",
    bundle: true,
    write: false,
    format: "esm",
    platform: "node",
    target: `node${process.versions.node}`,
    // Without explicit conditions, esbuild adds the condition "module", which Node does not have.
    conditions: ["module-sync"],
    supported: { "dynamic-import": false, hashbang: false },
    keepNames: true,
    // Redirect `__dirname`, `__filename` and `import.meta` to a virtual path, by default /node.js.
    define: PLACE_NAMES,
    banner: { js: placeText("/node.js") },
    sourcemap: "external",
    sourcesContent: false,
    legalComments: "none",
    plugins: [nodePlugin(path, layout, refusals)],
    logLevel: "silent",
  }).catch((error: unknown) => {
    throw bundleFailure(error, file, folder);
  });
  const textOf = (ending: string): string =>
    outputFiles.find((each) => each.path.endsWith(ending))!.text;
  const withoutShebang = textOf(".js").replace(/^#!.*/, "");
  const code = withFewerRenames(withoutShebang);
  const diskFiles = new Map([...layout.files, ...(project?.contents ?? [])]);
  // Modules load in no fixed order, so sort the files to keep the key stable.
  const files = Object.fromEntries([...diskFiles].sort(([a], [b]) => (a < b ? -1 : 1)));
  const key = sha256(code + JSON.stringify(files), KEY_LENGTH);
  return {
    key,
    code,
    map: withRelativeSources(textOf(".map"), folder),
    files,
    ...(project && { listedFiles: project.listed }),
    ...(refusals.size > 0 && { refusals: [...refusals] }),
  };
}

function existingFile(file: string): string {
  try {
    if (statSync(file).isFile()) return realpathSync(file);
  } catch (error) {
    throw readFailure(error, pathLabel(file));
  }
  throw new InputError(`${pathLabel(file)} is not a file`);
}

/** The source map, with the names of its files relative to the working directory. */
function withRelativeSources(text: string, folder: string): string {
  const map = JSON.parse(text) as { sources: string[] };
  const sources = map.sources.map((source) => relativePath("", resolve(folder, source)));
  return JSON.stringify({ ...map, sources });
}

/**
 * The esbuild plugin that bundles the node in `file`.
 * @param refusals collects a message for each unsupported feature that the sources use
 */
function nodePlugin(file: string, layout: Layout, refusals: Set<string>): Esbuild.Plugin {
  return {
    name: "node",
    setup(bundler) {
      addScriptHooks(bundler, file, layout, refusals);
      addGeneratedModuleHooks(bundler);
    },
  };
}

/** Registers the hooks that load scripts from disk. */
function addScriptHooks(
  bundler: Esbuild.PluginBuild,
  file: string,
  layout: Layout,
  refusals: Set<string>,
): void {
  const mainModules = new Set<string>();
  // A local file that the node's file loads with import() is an application, and must see itself as the main module.
  // This hook only records such files, and leaves resolving them to the later hooks.
  bundler.onResolve(
    { filter: FILE_PATH },
    async ({ path, kind, importer, resolveDir, pluginData }) => {
      const isFromNodeFile = importer === file || importer === "<stdin>";
      if (kind !== "dynamic-import" || !isFromNodeFile || pluginData === INNER) return undefined;
      const resolved = await bundler.resolve(path, { kind, resolveDir, pluginData: INNER });
      mainModules.add(resolved.path);
      return undefined;
    },
  );
  // Load each script from disk, rewritten if it uses its own path or tests whether it is the main module.
  bundler.onLoad({ filter: SCRIPT, namespace: "file" }, ({ path }) => {
    const source = readFileSync(path, "utf8");
    const loader = /\.[cm]?ts$/i.test(path) ? "ts" : "js";
    if (loader === "ts" && needsDecoratorMetadata(path, source)) refusals.add(NO_METADATA);
    const rewritten = preparedSource(path, source, layout, mainModules.has(path));
    return { contents: rewritten ?? source, loader };
  });
}

/** Registers the hooks that redirect imports into a NAMESPACE, and those that generate the source of its modules. */
function addGeneratedModuleHooks(bundler: Esbuild.PluginBuild): void {
  bundler.onResolve({ filter: /^hearsay\/node$/ }, ({ path }) => ({
    path,
    namespace: NAMESPACE.own,
  }));
  bundler.onResolve({ filter: /./ }, (request) =>
    request.pluginData === INNER ? undefined : resolveImport(bundler, request),
  );
  bundler.onLoad({ filter: /./, namespace: NAMESPACE.own }, () => ({
    contents: "export const defineNode = (definition) => definition;",
  }));
  bundler.onLoad({ filter: /./, namespace: NAMESPACE.host }, ({ path }) => ({
    contents: `module.exports = __need(${JSON.stringify(path)});`,
  }));
  bundler.onLoad({ filter: /./, namespace: NAMESPACE.native }, ({ path, pluginData }) => ({
    contents: nativeWrapperSource(path, pluginData as NativePackage),
    resolveDir: (pluginData as NativePackage).folder,
    pluginData: INNER,
  }));
}

/** Whether the file relies on emitDecoratorMetadata, which esbuild ignores because it has no type information. */
function needsDecoratorMetadata(path: string, source: string): boolean {
  const hasDecorator = /^\s*@\w/m.test(source);
  if (!hasDecorator) return false;
  const config = nearestFile(dirname(path), "tsconfig.json");
  return (
    config !== undefined &&
    /^[^/\n]*"emitDecoratorMetadata"\s*:\s*true/m.test(readFileSync(config, "utf8"))
  );
}

interface NativePackage {
  readonly name: string;
  /** The folder from which it was imported. */
  readonly folder: string;
  /** The importer's browser replacement for this package, if it declares one that is not installed. */
  readonly missingReplacement: string | undefined;
}

/** Redirects an import to the host, or to a substitute for a native package. undefined leaves it to esbuild. */
async function resolveImport(
  bundler: Esbuild.PluginBuild,
  request: Esbuild.OnResolveArgs,
): Promise<Esbuild.OnResolveResult | undefined> {
  const { path, kind, importer, resolveDir } = request;
  if (isBuiltin(path)) return { path, namespace: NAMESPACE.host };
  // Reject a URL here, because esbuild would leave it in the bundle as an external import.
  if (kind === "import-statement" && /^https?:/.test(path))
    return { errors: [{ text: "Node cannot import a URL; Deno programs are not supported" }] };
  const isPackageName = !path.startsWith(".");
  // Most imports are relative and static. Leave them to esbuild, to avoid resolving them twice.
  if (!isPackageName && kind === "import-statement" && !path.endsWith(".node")) return undefined;
  const found = await bundler.resolve(path, { kind, importer, resolveDir, pluginData: INNER });
  if (found.errors.length > 0) {
    // Code may catch a failed require() or import(), so only the user's own static imports fail the build.
    const failsBuild = kind === "import-statement" && packageFolder(importer) === undefined;
    return failsBuild ? undefined : { path, namespace: NAMESPACE.host };
  }
  if (found.path.endsWith(".node"))
    return { path: basename(found.path), namespace: NAMESPACE.host };
  const importingPackage = packageFolder(importer);
  const importedPackage = packageFolder(found.path);
  const entersPackage = importedPackage !== undefined && importedPackage !== importingPackage;
  if (!entersPackage || !isNative(importedPackage)) return undefined;
  return resolveNativePackage(bundler, request, importingPackage, importedPackage);
}

/** Redirects an import of a native package to the importer's browser replacement, or else to a generated wrapper. */
async function resolveNativePackage(
  bundler: Esbuild.PluginBuild,
  { path, kind, importer, resolveDir }: Esbuild.OnResolveArgs,
  importingPackage: string | undefined,
  importedPackage: string,
): Promise<Esbuild.OnResolveResult | undefined> {
  const { name = path } = manifestOf(importedPackage);
  // An importer with a fallback must see the optional package fail, so that it uses the fallback.
  if (importingPackage !== undefined && isOptional(importingPackage, name)) return undefined;
  const replacement =
    importingPackage === undefined ? undefined : replacementOf(importingPackage, name);
  if (replacement !== undefined) {
    const resolved = await bundler.resolve(replacement, {
      kind,
      importer,
      resolveDir,
      pluginData: INNER,
    });
    if (resolved.errors.length === 0) return { path: resolved.path };
  }
  const pluginData: NativePackage = { name, folder: resolveDir, missingReplacement: replacement };
  return { path, namespace: NAMESPACE.native, pluginData };
}

/** The folder of the installed package that contains a file; undefined for a file of the user. */
function packageFolder(file: string): string | undefined {
  return /^.*[/\\]node_modules[/\\](?:@[^/\\]+[/\\])?[^/\\]+/.exec(file)?.[0];
}

interface Manifest {
  readonly name?: string;
  /** Fields of node-pre-gyp and of napi-rs. */
  readonly binary?: unknown;
  readonly napi?: unknown;
  readonly browser?: string | Readonly<Record<string, string | false>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>;
}

function manifestOf(folder: string): Manifest {
  const file = join(folder, "package.json");
  if (!existsSync(file)) return {};
  return JSON.parse(new TextDecoder().decode(readFileSync(file))) as Manifest;
}

function isNative(folder: string): boolean {
  const { binary, napi } = manifestOf(folder);
  const hasBuild = ["binding.gyp", "prebuilds"].some((name) => existsSync(join(folder, name)));
  return hasBuild || binary !== undefined || napi !== undefined;
}

/** The module that a package names for browsers, in place of a native one. */
function replacementOf(folder: string, name: string): string | undefined {
  const { browser } = manifestOf(folder);
  const other = typeof browser === "object" ? browser[name] : undefined;
  if (typeof other !== "string") return undefined;
  return other.startsWith(".") ? join(folder, other) : other;
}

function isOptional(folder: string, name: string): boolean {
  const { optionalDependencies = {}, peerDependenciesMeta = {} } = manifestOf(folder);
  return name in optionalDependencies || peerDependenciesMeta[name]?.optional === true;
}

/**
 * The source of the module that wraps a native package. The wrapper first tries to load the package, which may have a
 * JavaScript fallback. If that fails, it exports the proxy `refusing`: a function that throws when called, and whose
 * properties are that same function. So `pkg.a.b` succeeds and only `pkg.a.b()` throws, which matters because libraries
 * import more than they use. `then` and `__esModule` stay undefined, so that the proxy is not mistaken for a promise
 * or an ES module.
 */
function nativeWrapperSource(path: string, { name, missingReplacement }: NativePackage): string {
  const instead =
    missingReplacement === undefined
      ? "use the package's pure JavaScript mode if it has one, or switch to another package"
      : `install ${missingReplacement} to use in its place`;
  const refusal = `${name} is a native add-on, which a node cannot call: ${instead}`;
  return `try {
  module.exports = require(${JSON.stringify(path)});
} catch {
  const refusing = new Proxy(function () {
    const message = ${JSON.stringify(refusal)};
    __need.noteRefusal?.(message);
    throw Object.assign(new Error(message), { code: "ERR_NOT_SIMULATED" });
  }, {
    get: (target, key) =>
      typeof key === "symbol" || key in target || key === "then" || key === "__esModule" ? target[key] : refusing,
  });
  // A named import reads the prototype of a CommonJS module.
  module.exports = new Proxy(refusing, { getPrototypeOf: () => refusing });
}`;
}

function bundleFailure(error: unknown, file: string, folder: string): unknown {
  const [first, ...others] = (error as Partial<Esbuild.BuildFailure>).errors ?? [];
  if (first === undefined) return error;
  const { location, text, notes } = first;
  const place =
    location === null
      ? file
      : `${relative("", resolve(folder, location.file))}:${location.line}:${location.column + 1}`;
  const more = others.length === 0 ? "" : ` (and ${others.length} more)`;
  return new InputError(`${place}: ${text}${installHint(text, folder) ?? noteOf(notes)}${more}`);
}

/** Suggests installing a missing package. Parses the message, because esbuild's errors do not name the import. */
function installHint(text: string, folder: string): string | undefined {
  const name = /^Could not resolve "((?:@[\w.-]+\/)?\w[\w.-]*)[/"]/.exec(text)?.[1];
  if (name === undefined) return undefined;
  const isInstalled = foldersUpFrom(folder).some((at) =>
    existsSync(join(at, "node_modules", name)),
  );
  return isInstalled ? undefined : `; install it: npm install ${name}`;
}

/** esbuild's first note, unless it suggests marking the import as external, which users cannot do here. */
function noteOf([note]: readonly Esbuild.Note[]): string {
  if (note === undefined || note.text.includes("as external")) return "";
  return `. ${note.text.replace(/:$/, "")}`;
}
