/** Loads a user's filter or sampler, finds its form, and refuses one that lacks what the form needs. */
import { readFileSync, realpathSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { InputError } from "../../../shared/errors.js";
import { KERNEL_NOUNS, type FilterFile, type KernelName } from "../../../shared/filter-file.js";
import { freeBytes } from "../../../shared/free-memory.js";
import { relativePath } from "../../../shared/paths.js";
import { sha256 } from "../../../shared/sha256.js";
import { contentOf, pathLabel, reading } from "../../../shared/text/file.js";
import { listInWords } from "../../../shared/words.js";
import { announceWarnings } from "../../../shared/step-findings.js";
import { takeLoaderWarnings } from "../../../shared/loader/warnings.js";
import { compileFilter } from "./assemblyscript.js";
import { ASSEMBLYSCRIPT_HINT, importFilter, refusal } from "./exports.js";
import { importsOf, tracingImports } from "./imports.js";
import { withoutTimers } from "./real-timers.js";
import { areaOf, checkImports } from "./wasm.js";

/** The share of the free memory to which the heap of a filter with its own state may grow. */
const HEAP_SHARE = 0.8;
/** Such as `= <u32>x`, outside a comment. As TypeScript it would load, and compute something else. */
const ASSEMBLYSCRIPT_CAST = /^(?!\s*\/?\*)(?:(?!\/\/).)*[ (]<([iuf](8|16|32|64)|usize)>/m;

/** @throws InputError with one line that names the file */
export async function loadFilter(file: string, kernel: KernelName = "filter"): Promise<FilterFile> {
  if (kernel === "sampling" && !/\.[cm]?[jt]s$/i.test(file))
    throw refusal(
      file,
      "a sampler must be a .ts, .js, .mjs or .as.ts file; a script may load other WebAssembly",
    );
  if (!/\.([cm]?[jt]s|wasm)$/i.test(file))
    throw refusal(file, "a filter must be a .ts, .js, .mjs, .as.ts or .wasm file");
  const bytes = reading(pathLabel(file), () => readFileSync(file));
  const hash = sha256(bytes);
  if (/\.wasm$/i.test(file)) return { file, sha256: hash, ...ofModule(file, bytes, kernel) };
  if (/\.as\.ts$/i.test(file)) {
    const { module, imports } = await compileFilter(
      file,
      contentOf(bytes, pathLabel(file)),
      kernel,
    );
    return {
      file,
      sha256: hashWithImports(file, hash, imports),
      ...ofModule(file, module, kernel),
    };
  }
  if (file.endsWith(".ts") && ASSEMBLYSCRIPT_CAST.test(bytes.toString()))
    throw refusal(file, ASSEMBLYSCRIPT_HINT);
  const script = await ofScript(file, hash, kernel);
  const key = hashWithImports(realpathSync(file), hash, importsOf(file));
  return { file, sha256: key, key, ...script };
}

/** The file's own hash if it imports nothing. The result does not depend on where the project lies. */
function hashWithImports(file: string, hash: string, imports: readonly string[]): string {
  const lines = imports.map(
    (path) => `${relativePath(dirname(file), path)} ${sha256(readFileSync(path))}`,
  );
  return lines.length === 0 ? hash : sha256([hash, ...lines.sort()].join());
}

type Content = Omit<FilterFile, "file" | "sha256">;

function ofModule(file: string, bytes: Uint8Array<ArrayBuffer>, kernel: KernelName): Content {
  let code: WebAssembly.Module;
  try {
    code = new WebAssembly.Module(bytes);
  } catch (error) {
    throw new InputError(
      `${pathLabel(file)} is not a WebAssembly module: ${(error as Error).message}`,
    );
  }
  const functions = WebAssembly.Module.exports(code).filter(({ kind }) => kind === "function");
  const shape = shapeOf(
    file,
    functions.map(({ name }) => name),
    kernel,
  );
  checkImports(file, code, shape.form);
  const area = shape.form === "in-place" && { area: areaOf(file, bytes, code) };
  return { key: sha256(bytes), code, bytes, ...shape, ...area };
}

async function ofScript(
  file: string,
  hash: string,
  kernel: KernelName,
): Promise<Omit<Content, "key">> {
  // A process imports a URL only once, so an edited file needs another.
  const code = `${pathToFileURL(resolve(file)).href}?${hash}`;
  const exports = await tracingImports(() => withoutTimers(() => importFilter(file, code))).finally(
    () => announceWarnings(takeLoaderWarnings()),
  );
  const names = Object.keys(exports).filter((name) => typeof exports[name] === "function");
  const shape = shapeOf(file, names, kernel);
  if (shape.form === "own-state") allowLargeHeaps();
  return { code, ...shape };
}

/** @param names the exported functions */
function shapeOf(
  file: string,
  names: readonly string[],
  kernel: KernelName,
): Pick<FilterFile, "form" | "canClear"> {
  const form = names.includes("create") ? "own-state" : "in-place";
  const ofFilter = form === "own-state" ? ["addUnseen", "has"] : ["addUnseen"];
  const needed = kernel === "filter" ? ofFilter : ["create", "peers"];
  const missing = needed.filter((name) => !names.includes(name));
  if (missing.length === 0) return { form, canClear: names.includes("clear") };
  const found = names.length === 0 ? "no function" : `only ${listInWords(names.slice(0, 5))}`;
  throw refusal(
    file,
    `a ${KERNEL_NOUNS[kernel]} must export ${listInWords(missing)}, but this file exports ${found}`,
  );
}

/** A million objects of a package can exceed V8's default limit. The flag applies to the threads that start later. */
function allowLargeHeaps(): void {
  const bytes = HEAP_SHARE * freeBytes();
  const isSetByUser = /--max[-_]old[-_]space/.test(
    [...process.execArgv, process.env["NODE_OPTIONS"]].join(),
  );
  if (isSetByUser || bytes <= getHeapStatistics().heap_size_limit) return;
  setFlagsFromString(`--max-old-space-size=${Math.floor(bytes / 2 ** 20)}`);
}
