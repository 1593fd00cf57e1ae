/**
 * Decides whether Vite loads a user's benchmark file, and finds Vite's installation and configuration. If the project
 * has Vite, it loads TypeScript and all files written for Vitest. Node loads other JavaScript, as it does for the
 * author.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { foldersUpFrom } from "../../shared/paths.js";
import { projectOf } from "../../shared/loader/project.js";
import { folderOf } from "./imports.js";
import { toolOf } from "./tools.js";

export interface ViteProject {
  /** The folder of the nearest configuration file, or the project's top folder if there is none. */
  readonly root: string;
  readonly config: string | null;
  /** Folder of the package vite. */
  readonly vite: string;
  /** The mode in which Vitest runs benchmarks. Configuration files may depend on it. */
  readonly mode: "benchmark" | "test";
}

/** A configuration file that replaces the nearest one, and the folder in which Vitest runs with it. */
export interface ViteConfig {
  readonly root: string;
  readonly config: string;
}

/** vitest up to version 3 also reads its projects from these files. */
export const WORKSPACE_FILES = ["vitest.workspace", "vitest.projects"];

const CONFIG_NAMES = ["vitest.config", "vite.config"];
const ENDINGS = ["ts", "mts", "cts", "js", "mjs", "cjs"];

/** Vite's main module. It lies beside the export "./module-runner", which exists since vite 6. Null before that. */
export function viteEntryIn(folder: string): string | null {
  const { exports } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as {
    exports?: Record<string, unknown>;
  };
  const runner = exports?.["./module-runner"];
  return typeof runner === "string" ? join(folder, dirname(runner), "index.js") : null;
}

/**
 * @param top the project's top folder
 * @param suite the benchmark file's path, relative to `top`
 * @returns null if Node loads the file
 */
export function viteProjectOf(top: string, suite: string): ViteProject | null {
  const file = join(top, suite);
  if (!existsSync(file)) return null;
  if (toolOf(file).host === "vitest") return viteProjectAt(top, file);
  if (/\.[cm]?js$/.test(file)) return null;
  const project = viteProjectAt(top, file);
  // Without a configuration, Vite ignores the `paths` and `baseUrl` of tsconfig.json.
  return project?.config === null && projectOf(file).pathsOf ? null : project;
}

/**
 * Finds the Vite that `file` would import, and the nearest configuration between the file's folder and `top`.
 * @returns null if Vite 6 or newer cannot be resolved from the file
 */
export function viteProjectAt(top: string, file: string): ViteProject | null {
  const vitest = folderOf("vitest", file);
  let vite = folderOf("vite", file);
  // With strict package managers, Vite can be resolved only from Vitest's folder.
  if (vite === null && vitest !== null) vite = folderOf("vite", join(vitest, "index.js"));
  if (vite === null || viteEntryIn(vite) === null) return null;
  const mode = vitest !== null && majorOf(vitest) < 5 ? "benchmark" : "test";
  const isWithinTop = (folder: string): boolean => !relative(top, folder).startsWith("..");
  for (const folder of foldersUpFrom(dirname(file)).filter(isWithinTop)) {
    const found = configIn(folder);
    if (found !== undefined) return { root: folder, config: found, vite, mode };
  }
  return { root: top, config: null, vite, mode };
}

export function configIn(folder: string, names = CONFIG_NAMES): string | undefined {
  return names
    .flatMap((name) => ENDINGS.map((end) => join(folder, `${name}.${end}`)))
    .find((file) => existsSync(file));
}

/** The major version of the package in this folder. */
export function majorOf(folder: string): number {
  const { version } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as {
    version: string;
  };
  return Number.parseInt(version, 10);
}
