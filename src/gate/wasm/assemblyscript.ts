/** Compiles a user's AssemblyScript file with its bindings. The result is cached by the content of its sources. */
import { spawnSync } from "node:child_process";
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
import { packageRoot, testedVersion } from "../../shared/artifacts.js";
import { cacheFolder } from "../../shared/cache-folder.js";
import { sha256 } from "../../shared/sha256.js";
import { WasmModule } from "../binary/module.js";
import { inspection } from "../processes/inspection.js";
import { folderOf } from "../suites/vite/project.js";
import type { WasmInputs } from "./declaration.js";

export interface Compiled {
  /** Paths of the module, and of the JavaScript that copies arrays and strings. */
  readonly module: string;
  readonly bindings: string;
  /** Text of the bindings' declarations. */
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

/** One way to compile a file. */
export type Build = Pick<WasmInputs, "ascFlags" | "addedSource">;

/** @throws Error, one line, with the compiler's first error and its place */
export function compileAssemblyScript(file: string, build: Build): Compiled {
  const [found] = compileBuilds(file, [build]);
  if (found instanceof Error) throw found;
  return found!;
}

/** One process compiles all builds, because loading the compiler takes longer than a small file. */
export function compileBuilds(file: string, builds: readonly Build[]): (Compiled | Error)[] {
  const compiler = findCompiler(file);
  if (compiler === null)
    throw new Error(`${basename(file)} needs its compiler: ${installAssemblyScript()}`);
  // The compiler's package.json is part of the cache key, because it contains the version.
  const sourceTexts = [...sourcesOf(file, new Set([join(compiler, "package.json")]))].map((path) =>
    readFileSync(path, "utf8"),
  );
  const jobs = builds.map(({ ascFlags = [], addedSource = "" }): Job => {
    // With -O3, --debug adds the names of functions and changes no code.
    const flags = [...FLAGS, "--debug", ...ascFlags];
    const key = JSON.stringify([basename(file), flags, sourceTexts, addedSource]);
    const hash = sha256(key, 32);
    return { flags, addedSource, folder: cacheFolder("wasm", hash) };
  });
  const missing = jobs.filter(({ folder }) => !existsSync(folder));
  // `compile` fills each job's cache folder, or sets its `failure`.
  if (missing.length > 0) inspection.unnoted(() => compile(compiler, file, missing));
  inspection.sourceFolder = dirname(file);
  return jobs.map(({ folder, failure }) => {
    if (!existsSync(folder)) return new Error(failure);
    // `inspection` is on in a process that counts steps, which needs the names of functions.
    const module = join(folder, inspection.isOn ? "module.named.wasm" : "module.wasm");
    const types = readFileSync(join(folder, "module.d.ts"), "utf8");
    return { module, bindings: join(folder, "module.mjs"), types };
  });
}

interface Job {
  readonly flags: readonly string[];
  readonly addedSource: string;
  /** The place of its files in the cache. */
  readonly folder: string;
  /** Why it does not compile. */
  failure?: string;
}

/** The file and its transitive imports. A package is represented by its package.json, which contains its version. */
function sourcesOf(file: string, found: Set<string>): Set<string> {
  const importPattern = /(?:from|import)\s*["']([^"']+)["']/g;
  const packageNamePattern = /^(@[^/]+\/)?[^/]+/;
  if (found.has(file)) return found;
  found.add(file);
  for (const [, path = ""] of readFileSync(file, "utf8").matchAll(importPattern)) {
    const stem = resolve(dirname(file), path.replace(/\.[jt]s$/, ""));
    const sourceFile = [`${stem}.ts`, join(stem, "index.ts")].find((each) => existsSync(each));
    const packageFolder = path.startsWith(".")
      ? null
      : folderOf(packageNamePattern.exec(path)![0], file);
    if (sourceFile !== undefined) sourcesOf(sourceFile, found);
    else if (packageFolder !== null) found.add(join(packageFolder, "package.json"));
  }
  return found;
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
 */
function compile(compiler: string, file: string, jobs: readonly Job[]): void {
  mkdirSync(dirname(jobs[0]!.folder), { recursive: true });
  const workFolders = jobs.map(({ folder }) => mkdtempSync(`${folder}-`));
  try {
    const runs = jobs.map((job, at) => prepareRun(file, job, workFolders[at]!));
    const { stderr } = spawnSync(process.execPath, ["--input-type=module", "-e", COMPILER_SCRIPT], {
      cwd: dirname(file),
      encoding: "utf8",
      input: JSON.stringify({ compiler: pathToFileURL(join(compiler, "dist/asc.js")).href, runs }),
    });
    for (const [at, job] of jobs.entries()) {
      const { log } = runs[at]!;
      const errors = existsSync(log)
        ? readFileSync(log, "utf8")
        : stderr || "the compiler exited early";
      if (errors === "") moveIntoCache(workFolders[at]!, job.folder);
      else job.failure = firstError(file, errors);
    }
  } finally {
    for (const workFolder of workFolders) rmSync(workFolder, { recursive: true, force: true });
  }
}

function prepareRun(file: string, { flags, addedSource }: Job, workFolder: string) {
  // A user's asconfig.json may name output files, which must not be overwritten.
  writeFileSync(join(workFolder, "asconfig.json"), "{}");
  const added = addedSource === "" ? [] : [join(workFolder, "added.ts")];
  for (const path of added) writeFileSync(path, addedSource);
  const paths = [
    "--config",
    join(workFolder, "asconfig.json"),
    "--outFile",
    join(workFolder, "module.wasm"),
  ];
  const args = [basename(file), ...added, ...paths, "--noColors", ...flags];
  return { args, log: join(workFolder, "errors.txt") };
}

function firstError(file: string, errors: string): string {
  const [, error = errors.trim().split("\n")[0]] = /^ERROR:? (.*)/m.exec(errors) ?? [];
  const place = /in (\S+\(\d+,\d+\))/.exec(errors.slice(errors.indexOf("ERROR")))?.[1];
  return `${place ?? basename(file)} does not compile: ${error}`;
}

function moveIntoCache(workFolder: string, folder: string): void {
  renameSync(join(workFolder, "module.js"), join(workFolder, "module.mjs"));
  const named = readFileSync(join(workFolder, "module.wasm"));
  writeFileSync(join(workFolder, "module.named.wasm"), named);
  // Names would add to the size and to the time to load.
  writeFileSync(join(workFolder, "module.wasm"), new WasmModule(named).withoutNames());
  try {
    renameSync(workFolder, folder);
  } catch (error) {
    // If the folder exists, another process has cached the same build first.
    if (!existsSync(folder)) throw error;
  }
}
