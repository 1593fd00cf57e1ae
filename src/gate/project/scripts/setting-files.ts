/** Finds the settings that a benchmark would lose from files: Vitest's configurations, and env files. It reads only text. */
import { existsSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { isFile } from "../../../shared/paths.js";
import { namesIn } from "../disk.js";
import { importedFiles, sourceText, withEnding } from "../imports.js";
import { toolOf } from "../tools.js";
import { configIn, viteProjectAt, WORKSPACE_FILES } from "../vite.js";
import { launchOf } from "./launch.js";
import { codeOf } from "./plain.js";
import { foldersAbove, type Run } from "./runs.js";

/** Vite runs in a process of its own, so such variables do not reach the benchmark. For the text of `codeOf`. */
const SETS_VARIABLES =
  /["'@]dotenv|loadEnv(File|Config)|process\.env(\.|\[|\s*=(?!=))|assign\(\s*process\.env/;
const READS_ENV_FILE = /dotenv|loadEnv/;
/** Under Vitest, the `VITE_` variables of these files replace those of .env. */
const VITE_OVERRIDES = /^\.env\.(local|test|benchmark)\b/;

/** @returns the cause for leaving the file out, or null */
export function lostFileSetting(root: string, file: string, run: Run | null): string | null {
  const configs = vitestConfigs(root, file, run);
  // Loading checks the options again, for what a package or a plugin adds.
  for (const config of configs) {
    const isLoaded = config === configs[0] && viteProjectAt(root, file) !== null;
    const options = isLoaded ? /\bglobalSetup\b/ : /\b(globalSetup\b|setupFiles\b|env(?=:))/;
    const code = [config, ...importedFiles(config)].map(codeOf).join("\n");
    const option = options.exec(code)?.[0];
    if (option !== undefined) return `hearsay does not apply Vitest's ${option}`;
    if (SETS_VARIABLES.test(code)) return "Vitest's configuration sets process.env";
  }
  const folders = foldersAbove(file, root);
  if (run && folders.some((folder) => isFile(join(folder, ".env.yarn"))))
    return "hearsay does not apply .env.yarn";

  const setUp = [
    ...withImports(file).map(codeOf),
    ...configs.flatMap((config) => [config, ...quotedFiles(config)]).map(codeOf),
    ...(run ? launchOf(run, root, [], false).preloads : []).map(
      ({ folder, specifier }) => specifier + codeOf(withEnding(resolve(folder, specifier))),
    ),
  ];
  if (setUp.some((code) => /\bvi\.hoisted\b/.test(code)))
    return "hearsay does not run vi.hoisted before the imports";
  const readsEnvFile =
    setUp.some((code) => READS_ENV_FILE.test(code)) ||
    run?.variables.some(({ text }) => /\.env\b/.test(text));
  const isReadByVite = (path: string): boolean =>
    toolOf(file).host === "vitest" &&
    VITE_OVERRIDES.test(basename(path)) &&
    /^(export )?VITE_/m.test(codeOf(path));
  const missing = folders
    .flatMap((each) => missingEnvFiles(root, each))
    .find((path) => readsEnvFile || isReadByVite(path));
  return missing === undefined ? null : `its set-up would lack your ${basename(missing)}`;
}

/** A setting that the file or an import of it reads, and that only the package manager gives a script. */
export function managerVariableOf(file: string): string | undefined {
  const text = withImports(file).filter(isFile).map(sourceText).join("\n");
  return /\bnpm_(lifecycle_event|package_config_\w+)/.exec(text)?.[0];
}

function withImports(file: string): string[] {
  return [file, ...importedFiles(file, "possible")];
}

/** The first is the one that hearsay loads. */
function vitestConfigs(root: string, file: string, run: Run | null): string[] {
  if (toolOf(file).host !== "vitest") return [];
  const folders = foldersAbove(file, root);
  const named = run && launchOf(run, root, [], false).config?.config;
  // Vitest reads the configuration of the folder in which it starts, and hearsay the nearest.
  const read = [folders.find((folder) => configIn(folder)), run?.cwd ?? root];
  const configs = named ? [named] : read.flatMap((folder) => (folder && configIn(folder)) ?? []);
  const workspaces = folders.flatMap((folder) => configIn(folder, WORKSPACE_FILES) ?? []);
  return [...new Set([...configs, ...workspaces])];
}

/** The scripts that a configuration names, such as its `setupFiles`. */
function quotedFiles(config: string): string[] {
  const names = sourceText(config).match(/[\w./-]+\.[cm]?[jt]s(?=["'])/g) ?? [];
  return names.map((name) => resolve(dirname(config), name));
}

/** The user's env files that this folder of a commit lacks, usually because git ignores them. */
function missingEnvFiles(root: string, folder: string): string[] {
  const cwd = resolve(relative(root, folder));
  return namesIn(cwd)
    .filter((name) => /^\.env(\.|$)/i.test(name))
    .filter((name) => !/example|sample/.test(name) && !existsSync(join(folder, name)))
    .map((name) => join(cwd, name))
    .sort();
}
