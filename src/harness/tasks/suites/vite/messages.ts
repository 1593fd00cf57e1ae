/**
 * Messages to and from the server: the child process that runs the user's Vite. hearsay's main process asks it to find
 * benchmark files. A process that runs a suite asks it for settings and for transformed modules.
 */
import type { ViteProject } from "../../../project/vite.js";

/** Asks which of the files in `scripts` `vitest bench` would run. All paths are absolute. */
export interface BenchSearch {
  readonly project: ViteProject;
  readonly scripts: readonly string[];
}

/** The reply to a `BenchSearch`. */
export interface FoundBenches {
  readonly files: readonly string[];
  /** Names of options that the search did not apply, so that `files` may be incomplete. */
  readonly ignored: readonly string[];
}

/** A request from a process that runs a suite. It is answered by a `ViteReply`. */
export interface ViteRequest {
  /** The suite's path relative to the server's folder. It determines which configuration applies. */
  readonly suite: string;
  /** An import to resolve. Without one, the request asks for the settings. */
  readonly link?: Link;
}

/** A link is one import. The importer is the id of a module, or null for a file that hearsay itself imports. */
export type Link = readonly [specifier: string, importer: string | null];

/** The result of resolving a link. */
export interface Linked {
  readonly url: string;
  /** Whether it is a CommonJS package. Set only if Node loads the file itself. */
  readonly isCommonJs?: boolean;
  /** Absent if Node loads the file itself. */
  readonly module?: ViteModule;
}

/** A module that Vite has transformed. */
export interface ViteModule {
  /** Vite's name for the module, usually its file's path. */
  readonly id: string;
  readonly format: "module" | "commonjs";
  /** The transformed code, followed by an inline source map if Vite made one. */
  readonly source: string;
}

/** The options below `test` of a vitest configuration that are used here. */
export interface TestSettings {
  readonly env: Readonly<Record<string, string>>;
  /** The texts in `import.meta.env`, such as MODE. Vitest also puts them into `process.env`. */
  readonly viteEnv?: Readonly<Record<string, unknown>>;
  readonly setupFiles: readonly string[];
  /** Only an isolated process runs these files. For any other they are among `ignored`. */
  readonly globalSetup?: readonly string[];
  readonly environment: string;
  readonly environmentOptions: object;
  readonly allowOnly?: boolean | undefined;
  /** Whether the project has CodSpeed's plugin, whose runner calls hooks that Vitest's own leaves out. */
  readonly hasCodspeed?: boolean;
  /** The option `sequence.hooks`. */
  readonly hookOrder: string;
  /** Names of options that are set and would change a run, but have no effect here. */
  readonly ignored: readonly string[];
}

/**
 * The settings, plus every import that the server has already resolved for this suite. A suite runs in many processes,
 * and the later ones therefore need only this one request.
 */
export interface LoadedSettings extends TestSettings {
  /** Entries of a map from `JSON.stringify(link)` to its result, without the module. */
  readonly links: readonly (readonly [link: string, linked: Omit<Linked, "module">])[];
  /** The modules of those results, by URL. Many links lead to the same module, which is sent only once. */
  readonly modules: readonly (readonly [url: string, module: ViteModule])[];
}

export interface ViteReply {
  /** A `Linked` if the request has a link, and otherwise `LoadedSettings`. Absent after an error. */
  readonly result?: unknown;
  readonly error?: string;
}
