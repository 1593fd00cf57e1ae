/** Tells source files, build settings and built output apart by their paths. */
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

const SOURCE_FOLDER = /(^|\/)(src|source|assembly)\//;
const OUTPUT_FOLDER = /^(.*?\/)??(dist|build|out|pkg|esm|cjs|umd|target)\//;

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

export function isCodeFile(file: string): boolean {
  return JAVASCRIPT.test(file) || (isBinary(file) && file !== UNNAMED_MODULE);
}

function isBuiltScript(file: string): boolean {
  const folder = OUTPUT_FOLDER.exec(file)?.[0];
  // A folder such as src/build/ holds sources.
  return (folder !== undefined && !SOURCE_FOLDER.test(folder)) || /\.(min|bundle)\.\w+$/.test(file);
}

export function isBinary(file: string): boolean {
  return /\.(wasm|node)$/.test(file) || file === UNNAMED_MODULE;
}
