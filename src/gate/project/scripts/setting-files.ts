/** Finds the settings that a benchmark would lose from files, such as Vitest's configurations. It reads only text. */
import { dirname, join, resolve } from "node:path";
import { isFile } from "../../../shared/paths.js";
import { importedFiles, sourceText } from "../imports.js";
import { toolOf } from "../tools.js";
import { configIn, viteProjectAt, WORKSPACE_FILES } from "../vite.js";
import { launchOf } from "./launch.js";
import { codeOf } from "./plain.js";
import { foldersAbove, type Run } from "./runs.js";

/** Vite runs in a process of its own, so such variables do not reach the benchmark. For the text of `codeOf`. */
const SETS_VARIABLES =
  /["'@]dotenv|loadEnv(File|Config)|process\.env(\.|\[|\s*=(?!=))|assign\(\s*process\.env/;

/** @returns what hearsay would not apply, or null */
export function lostFileSetting(root: string, file: string, run: Run | null): string | null {
  const configs = vitestConfigs(root, file, run);
  for (const config of configs) {
    const code = [config, ...importedFiles(config)].map(codeOf).join("\n");
    // The guard sees the options of the configuration that hearsay loads.
    const isLoaded = config === configs[0] && viteProjectAt(root, file) !== null;
    const option = /\b(globalSetup\b|setupFiles\b|env(?=:))/.exec(code)?.[0];
    if (!isLoaded && option !== undefined) return `hearsay does not apply Vitest's ${option}`;
    if (SETS_VARIABLES.test(code)) return "Vitest's configuration sets process.env";
  }
  if (run && foldersAbove(file, root).some((folder) => isFile(join(folder, ".env.yarn"))))
    return "hearsay does not apply .env.yarn";
  const setUp = [...withImports(file), ...configs.flatMap(quotedFiles)].map(codeOf);
  return setUp.some((code) => /\bvi\.hoisted\b/.test(code))
    ? "hearsay does not run vi.hoisted before the imports"
    : null;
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
