/**
 * Locates build outputs, such as the WASM module and the worker entry point. Paths are resolved from the package root,
 * so they work from both sources and bundles.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { InputError } from "./errors.js";
import { foldersUpFrom, isFile } from "./paths.js";

/** Folder that holds this package's package.json. */
export const packageRoot: string = findPackageRoot(dirname(fileURLToPath(import.meta.url)));

/** Absolute path of a file under dist/; throws InputError with the remedy when it was never built. */
export function artifact(...path: readonly string[]): string {
  const file = join(packageRoot, "dist", ...path);
  if (!existsSync(file)) {
    throw new InputError(`dist/${path.join("/")} is missing: run npm run build`);
  }
  return file;
}

interface Manifest {
  readonly name?: string;
  readonly version: string;
  readonly devDependencies: Readonly<Record<string, string>>;
}

function readManifest(folder = packageRoot): Manifest {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as Manifest;
}

/** The package's own version, as package.json states it. */
export function packageVersion(): string {
  return readManifest().version;
}

/**
 * The version of an optional dependency that hearsay is tested with. The peer range accepts any version, because npm
 * would otherwise refuse to install hearsay in a project that uses a different one.
 */
export function testedVersion(name: string): string {
  return readManifest().devDependencies[name]!;
}

function findPackageRoot(from: string): string {
  const root = foldersUpFrom(from).find(
    (folder) => isFile(join(folder, "package.json")) && readManifest(folder).name === "hearsay",
  );
  if (root === undefined) throw new InputError(`no hearsay package.json above ${from}`);
  return root;
}
