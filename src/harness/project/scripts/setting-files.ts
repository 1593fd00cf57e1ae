/** Finds the settings that a benchmark would lose although its script is plain, such as a configuration that hearsay cannot load. */
import { dirname, join, resolve } from "node:path";
import { isFile } from "../../../shared/paths.js";
import { importedFiles, sourceText } from "../imports.js";
import { toolOf } from "../tools.js";
import { configIn, viteProjectAt, WORKSPACE_FILES } from "../vite.js";
import type { Choice } from "./choice.js";
import { launchOf } from "./launch.js";
import { foldersAbove, type Run } from "./runs.js";

const GIVES_SETTINGS =
  /\b(globalSetup|setupFiles|dotenv|loadEnv\w*|env(?=:))\b|process\.env\.\w+ = /;

/** @returns what hearsay would not apply, or null */
export function lostFileSetting(root: string, file: string, choice: Choice): string | null {
  const { run, candidates } = choice;
  const configs = vitestConfigs(root, file, run);
  const unloaded = configs.slice(configs.length > 0 && viteProjectAt(root, file) !== null ? 1 : 0);
  if (GIVES_SETTINGS.test(textOf(unloaded.flatMap(withImports))))
    return "hearsay does not apply all of Vitest's configuration";
  if (run && foldersAbove(file, root).some((folder) => isFile(join(folder, ".env.yarn"))))
    return "hearsay does not apply .env.yarn";
  const text = textOf([...withImports(file), ...configs.flatMap(quotedFiles)]);
  if (/\bvi\.hoisted\b/.test(text)) return "hearsay does not run vi.hoisted before the imports";
  // Only the package manager gives these to a script.
  const variable = /\bnpm_(lifecycle_event|package_config_\w+)/.exec(text)?.[0];
  return variable && candidates.length > 0 ? `hearsay does not set ${variable}` : null;
}

const withImports = (file: string): string[] => [file, ...importedFiles(file, "possible")];
const textOf = (files: readonly string[]): string =>
  files.filter(isFile).map(sourceText).join("\n");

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
