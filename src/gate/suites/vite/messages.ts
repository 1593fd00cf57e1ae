/** Requests to the process that runs vite. */
import type { ViteProject } from "./project.js";

/** The parent asks which of these files `vitest bench` would run. All paths are absolute. */
export interface BenchSearch {
  readonly project: ViteProject;
  readonly scripts: readonly string[];
}

export interface FoundBenches {
  readonly files: readonly string[];
  /** Settings that may name further benchmarks. */
  readonly ignored: readonly string[];
}

export interface ViteRequest {
  /** The suite's path relative to the server's folder. It determines which configuration applies. */
  readonly suite: string;
  /** An import to resolve. Without one, the request asks for the settings. */
  readonly link?: Link;
}

/** An import. The importer is the id of a module, or null for a file that hearsay itself imports. */
export type Link = readonly [specifier: string, importer: string | null];

/** The result of resolving an import. */
export interface Linked {
  readonly url: string;
  /** A package in CommonJS, which Node loads. */
  readonly isCommonJs?: boolean;
  /** Absent if Node loads the file itself. */
  readonly module?: ViteModule;
}

export interface ViteModule {
  readonly id: string;
  readonly format: "module" | "commonjs";
  /** Ends with a source map where vite has moved code. */
  readonly source: string;
}

/** The options below `test` of a vitest configuration that are used here. */
export interface TestSettings {
  readonly env: Readonly<Record<string, string>>;
  readonly setupFiles: readonly string[];
  readonly environment: string;
  readonly environmentOptions: object;
  readonly hookOrder: string;
  /** Names of options that are set and would change a run, but have no effect here. */
  readonly ignored: readonly string[];
}

export interface LoadedSettings extends TestSettings {
  /** Imports resolved by the suite's earlier processes, so that later ones need a single request. Links are JSON-encoded. */
  readonly links: readonly (readonly [link: string, linked: Omit<Linked, "module">])[];
  readonly modules: readonly (readonly [url: string, module: ViteModule])[];
}

export interface ViteReply {
  readonly result?: unknown;
  readonly error?: string;
}

/**
 * The URL prefix of a module that exports `require`, `__filename` and `__dirname` for the file
 * whose URL follows.
 */
export const COMMON_NAMES = "hearsay:common-names#";
