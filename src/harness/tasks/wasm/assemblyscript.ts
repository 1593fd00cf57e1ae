/**
 * Compiles a user's AssemblyScript file to a WASM module and its bindings: the generated JavaScript that copies arrays
 * and strings into and out of the module. The result is cached by the content of its sources.
 */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { packageRoot, testedVersion } from "../../../shared/artifacts.js";
import { cacheFolder } from "../../../shared/cache-folder.js";
import { runCompiler } from "../../../shared/service-thread.js";
import { sha256 } from "../../../shared/sha256.js";
import { WasmModule } from "../../../shared/wasm/module.js";
import { inspection } from "../../project/inspection.js";
import { folderOf } from "../../project/imports.js";
import type { WasmInputs } from "./declaration.js";

export interface Compiled {
  /** Paths of the module and of its bindings. */
  readonly module: string;
  readonly bindings: string;
  /** Text of the bindings' .d.ts file. */
  readonly types: string;
}

/** The flags of `asinit`'s release build, with SIMD allowed. The runtime is exported to allocate inputs. */
const FLAGS = ["-O3", "--enable", "simd", "--exportRuntime", "--bindings", "raw"];

/** The command that installs the version that this package was tested with. */
export function installAssemblyScript(): string {
  return `npm install --save-dev assemblyscript@${testedVersion("assemblyscript")}`;
}

/** @returns the folder of the user's compiler, falling back to hearsay's, or null if neither is installed */
export function findCompiler(file: string): string | null {
  return (
    folderOf("assemblyscript", file) ??
    folderOf("assemblyscript", join(packageRoot, "package.json"))
  );
}

/** One way to compile a file: extra compiler flags, and extra source text that is compiled with it as a second file. */
export type Build = Pick<WasmInputs, "ascFlags" | "addedSource">;

/** @throws Error, one line, with the compiler's first error and its place */
export function compileAssemblyScript(file: string, build: Build): Compiled {
  const [found] = compileBuilds(file, [build]);
  if (found instanceof Error) throw found;
  return found!;
}

/**
 * Compiles a file in several ways. One process does them all, because loading the compiler takes longer than compiling
 * a small file.
 * @returns for each build, its output or the reason why it does not compile
 */
export function compileBuilds(file: string, builds: readonly Build[]): (Compiled | Error)[] {
  const compiler = findCompiler(file);
  if (compiler === null)
    throw new Error(`${basename(file)} needs its compiler: ${installAssemblyScript()}`);
  // The compiler's package.json is part of the cache key, because it contains the version.
  const sourcePaths = new Set([join(compiler, "package.json")]);
  addSources(file, sourcePaths);
  const sourceTexts = [...sourcePaths].map((path) => readFileSync(path, "utf8"));
  const jobs = builds.map(({ ascFlags = [], addedSource = "" }): Job => {
    // With -O3, --debug adds the names of functions and changes no code.
    const flags = [...FLAGS, "--debug", ...ascFlags];
    const key = JSON.stringify([basename(file), flags, sourceTexts, addedSource]);
    const hash = sha256(key, 32);
    return { flags, addedSource, folder: cacheFolder("wasm", hash) };
  });
  const missing = jobs.filter(({ folder }) => !existsSync(folder));
  const failures =
    missing.length > 0
      ? inspection.asHarnessWork(() => compileIntoCache(compiler, file, missing))
      : null;
  inspection.sourceFolder = dirname(file);
  return jobs.map((job) => {
    const { folder } = job;
    if (!existsSync(folder)) return new Error(failures?.get(job));
    // Only a process that counts or profiles needs the names of functions.
    const module = join(folder, inspection.isOn ? "module.named.wasm" : "module.wasm");
    const types = readFileSync(join(folder, "module.d.ts"), "utf8");
    return { module, bindings: join(folder, "module.mjs"), types };
  });
}

/** A build with its complete flags. */
interface Job {
  readonly flags: readonly string[];
  /** Empty if the build adds no source. */
  readonly addedSource: string;
  /** The place of its files in the cache. */
  readonly folder: string;
}

/** Adds the file and its transitive imports to `found`. A package is represented by its package.json. */
function addSources(file: string, found: Set<string>): void {
  const importPattern = /(?:from|import)\s*["']([^"']+)["']/g;
  const packageNamePattern = /^(@[^/]+\/)?[^/]+/;
  if (found.has(file)) return;
  found.add(file);
  for (const [, path = ""] of readFileSync(file, "utf8").matchAll(importPattern)) {
    const stem = resolve(dirname(file), path.replace(/\.[jt]s$/, ""));
    const sourceFile = [`${stem}.ts`, join(stem, "index.ts")].find((each) => existsSync(each));
    const packageFolder = path.startsWith(".")
      ? null
      : folderOf(packageNamePattern.exec(path)![0], file);
    if (sourceFile !== undefined) addSources(sourceFile, found);
    else if (packageFolder !== null) found.add(join(packageFolder, "package.json"));
  }
}

/** Runs the compiler once per argument list. Each run writes its errors to a log file, which is empty on success. */
const COMPILER_SCRIPT = `
import { readFileSync, writeFileSync } from "node:fs";
const { compiler, runs } = JSON.parse(readFileSync(0, "utf8"));
const { main } = await import(compiler);
for (const { args, log } of runs) {
  const { error, stderr } = await main(args);
  writeFileSync(log, error ? stderr.toString() + error.message : "");
}`;

/**
 * Compiles each job in a temporary folder, which is renamed into the cache when it is complete. Several processes may
 * compile the same file at once.
 * @returns the error message of each job that failed
 */
function compileIntoCache(compiler: string, file: string, jobs: readonly Job[]): Map<Job, string> {
  mkdirSync(dirname(jobs[0]!.folder), { recursive: true });
  const workFolders = jobs.map(({ folder }) => mkdtempSync(`${folder}-`));
  try {
    const runs = jobs.map((job, at) => prepareRun(file, job, workFolders[at]!));
    const compilerUrl = pathToFileURL(join(compiler, "dist/asc.js")).href;
    // The user's flags may name a transform or an output file, so the compiler is restricted like this process.
    const limits = process.execArgv.filter((flag) => /^--(permission|allow-fs-)/.test(flag));
    const args = [...limits, "--input-type=module", "-e", COMPILER_SCRIPT];
    const { stderr } = runCompiler(process.execPath, args, {
      cwd: dirname(file),
      encoding: "utf8",
      input: JSON.stringify({ compiler: compilerUrl, runs }),
    });
    const failures = new Map<Job, string>();
    for (const [at, job] of jobs.entries()) {
      const { log } = runs[at]!;
      const errors = existsSync(log)
        ? readFileSync(log, "utf8")
        : stderr || "the compiler exited early";
      if (errors === "") moveIntoCache(workFolders[at]!, job.folder);
      else failures.set(job, firstError(file, errors));
    }
    return failures;
  } finally {
    for (const workFolder of workFolders) rmSync(workFolder, { recursive: true, force: true });
  }
}

/** Writes the input files of a job, and returns its entry of `runs` for COMPILER_SCRIPT. */
function prepareRun(file: string, { flags, addedSource }: Job, workFolder: string) {
  // An empty config replaces the user's asconfig.json, which may name output files that must not be overwritten.
  writeFileSync(join(workFolder, "asconfig.json"), "{}");
  const sources = [basename(file)];
  if (addedSource !== "") {
    const addedFile = join(workFolder, "added.ts");
    writeFileSync(addedFile, addedSource);
    sources.push(addedFile);
  }
  const paths = [
    "--config",
    join(workFolder, "asconfig.json"),
    "--outFile",
    join(workFolder, "module.wasm"),
  ];
  const args = [...sources, ...paths, "--noColors", ...flags];
  return { args, log: join(workFolder, "errors.txt") };
}

/**
 * Shortens the compiler's output to one line. From "ERROR TS2304: Cannot find name 'b'." and a later "in sum.ts(3,9)",
 * it makes "sum.ts(3,9) does not compile: TS2304: Cannot find name 'b'."
 */
function firstError(file: string, errors: string): string {
  const error = /^ERROR:? (.*)/m.exec(errors)?.[1] ?? errors.trim().split("\n")[0];
  const place = /in (\S+\(\d+,\d+\))/.exec(errors.slice(errors.indexOf("ERROR")))?.[1];
  return `${place ?? basename(file)} does not compile: ${error}`;
}

function moveIntoCache(workFolder: string, folder: string): void {
  renameSync(join(workFolder, "module.js"), join(workFolder, "module.mjs"));
  const named = readFileSync(join(workFolder, "module.wasm"));
  writeFileSync(join(workFolder, "module.named.wasm"), named);
  // The module for timing has no function names, which would add to its size and to its time to load.
  writeFileSync(join(workFolder, "module.wasm"), new WasmModule(named).withoutNames());
  try {
    renameSync(workFolder, folder);
  } catch (error) {
    // If the folder exists, another process has cached the same build first.
    if (!existsSync(folder)) throw error;
  }
}
