/** Finds the benchmark files of a project: by their names, and by the `benchmark` settings of its Vitest configurations. */
import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { shown } from "../../../shared/check.js";
import { firstLineOf } from "../../../shared/errors.js";
import { isFile, relativePath } from "../../../shared/paths.js";
import { below } from "../../project/folder.js";
import { isBenchScenario } from "../../project/simulated-files.js";
import { isWasmInputs } from "../../project/names.js";
import { askForBenchFiles } from "./vite/process.js";
import { folderOf } from "../../project/imports.js";
import { BENCH_FILE, toolOf } from "../../project/tools.js";
import { configIn, viteProjectAt } from "../../project/vite.js";

const SCRIPT = /\.[cm]?[jt]sx?$/;
const CONFIG = /(^|[\\/])vite(st)?\.config\.[cm]?[jt]s$/;

/** Whether this is hearsay's own repository, where its built-in kernels are measured instead of benchmark files. */
export function isHearsayRepository(folder: string): boolean {
  return existsSync(join(folder, "tools", "build", "build.mjs"));
}

/** The JavaScript and TypeScript files below `folder`, relative to `root`. As in Vitest 3, dist/ is left out. */
export function scriptsIn(root: string, folder = "."): string[] {
  const cwd = resolve(root, folder);
  // The glob is only a rough first filter. SCRIPT decides.
  return globSync("**/*.*[jt]s*", { cwd, exclude: ["**/node_modules/**", "**/dist/**"] })
    .map((file) => relativePath(root, join(cwd, file)))
    .filter((file) => SCRIPT.test(file) && isFile(resolve(root, file)))
    .sort();
}

/**
 * Selects the benchmark files among `candidates`:
 * - those that `vitest bench` would run
 * - wasm-inputs.ts and its equivalents, which declare inputs on which to compare WASM with TypeScript
 * - those named like *.bench.ts, unless they are written for Vitest and its configuration excludes them
 * - scenarios named like *.bench.yaml
 * @param candidates relative to `root`. Those in node_modules are never looked at
 * @param warn gets a line for each reason why benchmarks may be missing
 */
export async function selectBenchFiles(
  root: string,
  candidates: readonly string[],
  warn: (line: string) => void,
): Promise<string[]> {
  const files = ownFiles(candidates);
  const scripts = files.filter((file) => SCRIPT.test(file)).map((file) => resolve(root, file));
  const vitest = await readVitestSelection(root, scripts, warn);
  return files.filter((file) => {
    const path = resolve(root, file);
    if (vitest.files.has(path) || isWasmInputs(file) || isBenchScenario(path)) return true;
    if (!BENCH_FILE.test(file)) return false;
    // Vitest has not selected this file. That counts only if the file is in one of its projects, and written for it.
    const isInVitestProject = vitest.projectFolders.some((folder) => below(folder, path) !== null);
    if (isInVitestProject && toolOf(path).host === "vitest") {
      warn(`left out: ${shown(file)}, which your Vitest configuration does not run in Node`);
      return false;
    }
    return true;
  });
}

interface VitestSelection {
  /** The absolute paths of the files that `vitest bench` would run. */
  readonly files: ReadonlySet<string>;
  /** The folders of the projects whose configuration could be loaded. */
  readonly projectFolders: readonly string[];
}

/** Loads each Vitest configuration, and asks it which of `scripts` are benchmarks. */
async function readVitestSelection(
  root: string,
  scripts: string[],
  warn: (line: string) => void,
): Promise<VitestSelection> {
  const files = new Set<string>();
  const projectFolders: string[] = [];
  for (const config of vitestConfigs(root, scripts)) {
    const name = shown(relativePath(root, config));
    try {
      const project = viteProjectAt(dirname(config), config);
      if (project === null) throw new Error("hearsay needs Vite 6 or newer");
      const found = await askForBenchFiles({ project, scripts });
      for (const file of found.files) files.add(file);
      for (const setting of found.ignored)
        warn(`${name}: ignoring ${setting}, so benchmarks may be missing`);
      projectFolders.push(project.root);
    } catch (error) {
      const reason = firstLineOf(error);
      warn(`${name} cannot be loaded, so benchmarks are found only by their file names: ${reason}`);
    }
  }
  return { files, projectFolders };
}

const ownFiles = (files: readonly string[]): string[] =>
  files.filter((file) => !file.split("/").includes("node_modules"));

/**
 * The configuration files to load: that of `root`, and those of subfolders that mention benchmarks. Other nested ones
 * often belong to examples.
 */
function vitestConfigs(root: string, scripts: readonly string[]): string[] {
  const nestedConfigs = scripts
    .filter((file) => CONFIG.test(file) && existsSync(file))
    .filter((file) => readFileSync(file, "utf8").includes("benchmark"));
  const folders = new Set([resolve(root), ...nestedConfigs.map((file) => dirname(file))]);
  const hasVitestInstalled = (config: string): boolean => folderOf("vitest", config) !== null;
  // A folder may have several configuration files. `configIn` picks one, preferring vitest.config to vite.config.
  return [...folders].flatMap((folder) => configIn(folder) ?? []).filter(hasVitestInstalled);
}
