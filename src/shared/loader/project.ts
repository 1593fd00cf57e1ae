/** What tsconfig.json means for a user's file: the compiler's options, and the files that its imports name. */
import { dirname, resolve } from "node:path";
import { createPathsMatcher, findTsconfig, parseTsconfig, type TsConfigJson } from "get-tsconfig";
import { isFile, relativePath } from "../paths.js";
import { loaderWarnings } from "./warnings.js";

export const TYPESCRIPT = /\.([cm]?ts|[jt]sx)$/;
const ENDINGS = [".ts", ".tsx", ".js", ".jsx", ".mts", ".mjs", ".json"];

export type CompilerOptions = TsConfigJson.CompilerOptions;

interface Project {
  readonly options?: CompilerOptions | undefined;
  /** The absolute paths for a specifier, by `paths` or else by `baseUrl`. */
  readonly pathsOf?: ((specifier: string) => string[]) | null;
  readonly warning?: string;
}

/** By folder. */
const projects = new Map<string, Project>();

export function projectOf(file: string): Project {
  const folder = dirname(file);
  const project = projects.getOrInsertComputed(folder, () => readProject(folder));
  if (project.warning !== undefined) loaderWarnings.add(project.warning);
  return project;
}

function readProject(folder: string): Project {
  const path = findTsconfig(folder);
  if (path === undefined) return {};
  try {
    const config = parseTsconfig(path);
    return { options: config.compilerOptions, pathsOf: createPathsMatcher({ path, config }) };
  } catch (error) {
    // It may extend a package that is not installed. Node would run the file all the same.
    return {
      warning: `${relativePath("", path)} is ignored, so class fields, decorators and paths may differ from your build: ${(error as Error).message}`,
    };
  }
}

/** What a compiler tries for a specifier, in order: "./a" and "./a.js" may mean a.ts. */
export function spellingsOf(specifier: string): string[] {
  if (/\.[cm]?jsx?$/.test(specifier))
    return [specifier, specifier.replace(/js(x?)$/, "ts$1"), specifier.replace(/js$/, "tsx")];
  const stems = [specifier, `${specifier}/index`];
  return [...stems.flatMap((stem) => ENDINGS.map((ending) => stem + ending)), specifier];
}

/** The file that a relative specifier names, or one that tsconfig.json maps. */
export function fileNamed(specifier: string, importer: string): string | undefined {
  const paths = isRelative(specifier) ? [specifier] : projectOf(importer).pathsOf?.(specifier);
  return paths
    ?.flatMap(spellingsOf)
    .map((path) => resolve(dirname(importer), path))
    .find((path) => !/\.d\.[cm]?ts$/.test(path) && isFile(path));
}

export function isRelative(specifier: string): boolean {
  return /^\.\.?(\/|$)/.test(specifier);
}

/** "*" and `baseUrl` make no alias, or a folder named benchmark would hide that package. */
export function isAlias(specifier: string, importer: string): boolean {
  return Object.keys(projectOf(importer).options?.paths ?? {}).some(
    (key) => key === specifier || (/.\*/.test(key) && specifier.startsWith(key.split("*")[0]!)),
  );
}
