/** Tells source files from built output by their paths, and which output may have been built from which source. */
import { posix } from "node:path";
import { UNNAMED_MODULE } from "../../shared/unnamed-module.js";

/** Languages that compile to WebAssembly or to a native add-on. */
const NATIVE_SOURCE = /\.(rs|c|h|cc|cpp|hpp|go|zig|wat|mbt)$|(^|\/)assembly\/.*\.ts$/;
/** Languages that compile to JavaScript, and data that a bundler inlines. */
const SCRIPT_SOURCE =
  /\.([cm]?[jt]sx?|vue|svelte|coffee|civet|res|elm|pegjs|peggy|jison|ne)$|(^|\/)src\/.*\.json$/;
const JAVASCRIPT = /\.[cm]?js$/;
/** Files that steer a compiler or a bundler. */
const BUILD_SETTINGS =
  /(^|\/)(package\.json|(ts|as)config[\w.-]*\.json|(rollup|rolldown|webpack|esbuild|tsup|tsdown|vite|babel)\.config\.\w+|\.(swcrc|babelrc)|Cargo\.(toml|lock)|Makefile|CMakeLists\.txt|binding\.gyp|go\.mod)$/;
/** Docs, examples and tests are not part of a build, unless they lie among the sources, as src/doc/ does. */
const BESIDE_THE_BUILD =
  /(?<!(^|\/)(src|source|assembly|lib)(\/.*)?)(^|\/)((\.[^/]+|docs?|examples?|demos?|website|spec|e2e)\/|tests?\.\w+$)|\.(test-d|stories)\./;

const SOURCE_FOLDER = /(^|\/)(src|source|assembly)\//;
const OUTPUT_FOLDER = /^(.*?\/)??(dist|build|out|pkg|esm|cjs|umd|target)\//;
/** Many projects write their sources in lib/, so it is output only for a source folder. */
const LIB_FOLDER = /^(.*?\/)??lib\//;

export function isSourceCode(file: string): boolean {
  const isOutput = (JAVASCRIPT.test(file) || file.endsWith(".wat")) && isBuiltScript(file);
  return (SCRIPT_SOURCE.test(file) || NATIVE_SOURCE.test(file)) && !isOutput;
}

export function isInSourceFolder(file: string): boolean {
  return SOURCE_FOLDER.test(file);
}

export function isNativeSource(file: string): boolean {
  return NATIVE_SOURCE.test(file);
}

export function isBuildSetting(file: string): boolean {
  return BUILD_SETTINGS.test(file);
}

export interface BuildFacts {
  /** Whether the script that runs the benchmark builds something first. */
  readonly hasBuildStep: boolean;
  /** Whether any TypeScript file may be AssemblyScript, because the project uses that but has no assembly/ folder. */
  readonly mixesAssemblyScript: boolean;
  /** Whether any benchmark loads a changed module or add-on. One that none loads may be only a debug build. */
  readonly loadsRebuiltBinary?: boolean;
}

/**
 * Finds output that a change has not reached.
 * @param input a changed source file, or a changed file with build settings
 * @param unchanged the files that a benchmark loads, and that are equal on both sides
 * @param changed all changed files. Output among them shows that the commit was made after a build.
 */
export function staleOutput(
  input: string,
  { unchanged, changed }: Readonly<Record<"unchanged" | "changed", readonly string[]>>,
  facts: BuildFacts,
): string | undefined {
  if (BESIDE_THE_BUILD.test(input)) return undefined;
  const mayBeNative =
    isNativeSource(input) ||
    isBuildSetting(input) ||
    input.endsWith(facts.mixesAssemblyScript ? ".ts" : ".as.ts");
  const binary = mayBeNative ? unchanged.find(isBinary) : undefined;
  if (mayBeNative && changed.some(isBinary))
    return facts.hasBuildStep && !facts.loadsRebuiltBinary ? binary : undefined;
  if (binary !== undefined) return binary;
  if (isNativeSource(input) && !facts.hasBuildStep) return undefined;
  const wasRebuilt = (script: string): boolean =>
    changed.some(
      (file) => buildFolderOf(file) === buildFolderOf(script) && isScriptBuiltFrom(file, input),
    );
  // With a build step, any script outside the source folders may be its output. Elsewhere, JavaScript is often what
  // runs, so it is taken only for the source of its namesake, as index.js is for index.cjs.
  const isCompiled =
    SOURCE_FOLDER.test(input) || !(JAVASCRIPT.test(input) || isBuildSetting(input));
  const mayBeOutput = (script: string): boolean =>
    facts.hasBuildStep &&
    JAVASCRIPT.test(script) &&
    (isCompiled || posix.parse(script).name === posix.parse(input).name) &&
    !SOURCE_FOLDER.test(script);
  const outputs = unchanged.filter((script) => isScriptBuiltFrom(script, input));
  return [...outputs, ...unchanged.filter(mayBeOutput)].slice(0, 1).find((one) => !wasRebuilt(one));
}

/**
 * Whether a file that a build left untouched looks more like the input's output than all that it wrote. If not, the file
 * is taken for hand-written or vendored code, such as an index.js that loads dist/index.js.
 * @param written the scripts and binaries that the benchmark loads and the build wrote
 */
export function isLikelierOutput(file: string, input: string, written: readonly string[]): boolean {
  // A module without a file may be embedded in any script.
  if (file === UNNAMED_MODULE) return written.length === 0;
  const likeness = (output: string): number => {
    const folder = OUTPUT_FOLDER.exec(output) ?? LIB_FOLDER.exec(output);
    const isInOwnOutputFolder = folder !== null && input.startsWith(folder[1] ?? "");
    return (
      2 * Number(isInOwnOutputFolder) + Number(posix.parse(output).name === posix.parse(input).name)
    );
  };
  // Nobody writes by hand in a folder such as dist/, so there a tie is enough.
  const score = likeness(file) + (isBuiltScript(file) ? 0.5 : 0);
  return written.every((other) => isBinary(other) !== isBinary(file) || score > likeness(other));
}

/** Whether a result of `staleOutput` is more than a guess. lib/ may be written by hand, and vendor/dist/ by somebody else. */
export function isKnownOutput(output: string, input: string): boolean {
  if (/(^|\/)(vendor|third.party)\//.test(output)) return false;
  const from = posix.parse(input);
  const to = posix.parse(output);
  if (from.name === to.name) return true;
  if (isBinary(output))
    return output !== UNNAMED_MODULE && (from.dir === to.dir || isInSourceFolder(input));
  const folder = OUTPUT_FOLDER.exec(output);
  return folder !== null && input.startsWith(folder[1] ?? "") && isInSourceFolder(input);
}

export function isCodeFile(file: string): boolean {
  return JAVASCRIPT.test(file) || (isBinary(file) && file !== UNNAMED_MODULE);
}

/** Whether one of these files may have been built from the source. */
export function isBuiltInto(source: string, files: readonly string[]): boolean {
  return files.some((file) =>
    isNativeSource(source) ? isBinary(file) : isScriptBuiltFrom(file, source),
  );
}

function isScriptBuiltFrom(script: string, input: string): boolean {
  if (!JAVASCRIPT.test(script) || script === input) return false;
  if (isBuiltScript(script)) return true;
  const isFromSources = SOURCE_FOLDER.test(input) && !SOURCE_FOLDER.test(script);
  if (isFromSources && LIB_FOLDER.test(script)) return true;
  // Output may also keep the name of its source: src/a.ts may become a.js, or src/a.js.
  const from = posix.parse(input);
  const to = posix.parse(script);
  const isBeside = from.dir === to.dir && !JAVASCRIPT.test(input) && !isBuildSetting(input);
  return from.name === to.name && (isFromSources || isBeside);
}

export function isBuiltScript(file: string): boolean {
  const folder = OUTPUT_FOLDER.exec(file)?.[0];
  // A folder such as src/build/ holds sources.
  return (folder !== undefined && !SOURCE_FOLDER.test(folder)) || /\.(min|bundle)\.\w+$/.test(file);
}

function buildFolderOf(file: string): string {
  return (OUTPUT_FOLDER.exec(file) ?? LIB_FOLDER.exec(file))?.[0] ?? posix.dirname(file);
}

export function isBinary(file: string): boolean {
  return /\.(wasm|node)$/.test(file) || file === UNNAMED_MODULE;
}
