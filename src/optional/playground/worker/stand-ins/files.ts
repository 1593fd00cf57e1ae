/**
 * Browser stubs for the modules that access the file system or the host. The build redirects all their imports to this
 * one file, so each export has the name of the one that it replaces. Only files embedded by the build are available.
 */
import type { Environment } from "../../../../records/head.js";
import { InputError } from "../../../../shared/errors.js";
import type { LoadedSuite } from "../../../../simulator/scenario/load.js";

/** Defined by tools/build/playground.ts: the table of cities, and the built-in scenarios by name. Both are JSON. */
declare const PACKAGED: { readonly cities: string; readonly suites: Record<string, LoadedSuite> };

/** Stub for src/shared/artifacts.ts. */
export const packageRoot = "";

// Stubs for node:path.
export const join = (...parts: readonly string[]): string => parts.join("/");
export const extname = (path: string): string => /\.\w+$/.exec(path)?.[0] ?? "";
export function basename(path: string, ending = ""): string {
  return path.slice(path.lastIndexOf("/") + 1, path.length - ending.length);
}

// Stubs that tell whether an argument names a file. An argument from a URL never does.
export const existsSync = (): boolean => false;
export const isPath = existsSync;
export const isScript = existsSync;
export const SCENARIO_EXTENSIONS = [];
export const sameNameNote = (): undefined => undefined;

/** Stub for node:fs. A run lists only one folder, that of the built-in scenarios. */
export function readdirSync(): string[] {
  return Object.keys(PACKAGED.suites).map((name) => `${name}.yaml`);
}

export function readFileSync(path: string): string {
  return path.endsWith("/cities.csv") ? PACKAGED.cities : refuseToRead();
}

/** Loads a built-in scenario file. JSON cannot hold `label`, which names a field in messages, so it is added here. */
export function loadSuite(path: string): Promise<LoadedSuite> {
  const suite = PACKAGED.suites[basename(path, ".yaml")]!;
  const label = (field: string): string => `${basename(path)}: ${field}`;
  const scenarios = suite.scenarios.map((layer) => ({ ...layer, label }));
  return Promise.resolve({ ...suite, scenarios });
}

function refuseToRead(): never {
  throw new InputError("the playground cannot read files: run this on the command line");
}
export const readEdgeList = refuseToRead;
export const readChurnTrace = refuseToRead;

/** Playground records are never stored, so their id and machine details can be empty. */
export const randomUUID = (): string => "";
export function readEnvironment(): Environment {
  const texts = { node: "", v8: "", os: "", arch: "", cpu: "", wasmHash: "", class: "" };
  return { ...texts, cores: 1, memoryBytes: 0, commit: null, dirty: null, flags: [] };
}

/** Stub for src/shared/free-memory.ts. A browser does not tell how much is free. */
export const checkFreeMemory = (): void => undefined;

/** Stub for node:os. Trials in the browser are single-threaded. */
export const availableParallelism = (): number => 1;

/** Stub for node:diagnostics_channel, which has no subscribers in the browser. */
export const channel = () => ({ hasSubscribers: false, publish: (): void => undefined });

/** Stub for node:events, with what the parser of the command line uses. */
export class EventEmitter {
  readonly #listeners: { name: string; listener: (value: unknown) => void }[] = [];

  on(name: string, listener: (value: unknown) => void): void {
    this.#listeners.push({ name, listener });
  }

  emit(name: string, value: unknown): void {
    for (const each of this.#listeners) if (each.name === name) each.listener(value);
  }

  listenerCount(name: string): number {
    return this.#listeners.filter((each) => each.name === name).length;
  }
}
