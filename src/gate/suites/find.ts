/** Finds the benchmark files of a project: by their names, and by the `benchmark` settings of its Vitest configurations. */
import { existsSync, globSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { shown } from "../../shared/check.js";
import { isFile, relativePath } from "../../shared/paths.js";
import { below } from "../count/folder.js";
import { isWasmInputs } from "./plan.js";
import { askForBenchFiles } from "./vite/process.js";
import { BENCH_FILE, configIn, folderOf, isForVitest, viteProjectAt } from "./vite/project.js";

const SCRIPT = /\.[cm]?[jt]sx?$/;
const CONFIG = /(^|[\\/])vite(st)?\.config\.[cm]?[jt]s$/;

/** hearsay's own repository needs no benchmark files or build command: its kernels are measured. */
export function isOwnRepository(folder: string): boolean {
  return existsSync(join(folder, "tools", "build", "build.mjs"));
}

/** The scripts below a folder, relative to `root`. As in Vitest 3, built copies are left out. */
export function scriptsIn(root: string, folder = "."): string[] {
  const cwd = resolve(root, folder);
  return globSync("**/*.*[jt]s*", { cwd, exclude: ["**/node_modules/**", "**/dist/**"] })
    .map((file) => relativePath(root, join(cwd, file)))
    .filter((file) => SCRIPT.test(file) && isFile(resolve(root, file)))
    .sort();
}

/**
 * A file for Vitest counts if `vitest bench` would run it. Files for other tools count by their names.
 * @param files the candidates, relative to `root`
 * @param warn gets a line for each reason why benchmarks may be missing
 */
export async function selectBenchFiles(
  root: string,
  files: readonly string[],
  warn: (line: string) => void,
): Promise<string[]> {
  const scripts = files.filter((file) => SCRIPT.test(file)).map((file) => resolve(root, file));
  const includedByVitest = new Set<string>();
  const configuredRoots: string[] = [];
  for (const config of vitestConfigs(root, scripts)) {
    const name = shown(relativePath(root, config));
    try {
      const project = viteProjectAt(dirname(config), config);
      if (project === null) throw new Error("hearsay needs Vite 6 or newer");
      const found = await askForBenchFiles({ project, scripts });
      for (const file of found.files) includedByVitest.add(file);
      for (const setting of found.ignored)
        warn(`${name}: ignoring ${setting}, so benchmarks may be missing`);
      configuredRoots.push(project.root);
    } catch (error) {
      const reason = (error as Error).message.split("\n")[0]!;
      warn(`${name} cannot be loaded, so benchmarks are found only by their file names: ${reason}`);
    }
  }
  return files.filter((file) => {
    const path = resolve(root, file);
    if (includedByVitest.has(path) || isWasmInputs(file)) return true;
    if (!BENCH_FILE.test(file)) return false;
    const isInConfiguredRoot = configuredRoots.some((folder) => below(folder, path) !== null);
    const isExcludedByVitest = isInConfiguredRoot && existsSync(path) && isForVitest(path);
    if (!isExcludedByVitest) return true;
    warn(`left out: ${shown(file)}, which your Vitest configuration does not run in Node`);
    return false;
  });
}

/** The configuration of `root`, and those of subfolders that mention benchmarks. Others often belong to examples. */
function vitestConfigs(root: string, scripts: readonly string[]): string[] {
  const nested = scripts
    .filter((file) => CONFIG.test(file) && existsSync(file))
    .filter((file) => readFileSync(file, "utf8").includes("benchmark"));
  const hasVitestInstalled = (config: string): boolean => folderOf("vitest", config) !== null;
  return [...new Set([resolve(root), ...nested.map((file) => dirname(file))])]
    .flatMap((folder) => configIn(folder) ?? [])
    .filter(hasVitestInstalled);
}
