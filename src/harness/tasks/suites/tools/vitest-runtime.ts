/** Loads the user's own vitest outside its workers: its exports, its runner, and its environments. */
import { existsSync, readFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { firstLineOf } from "../../../../shared/errors.js";
import type { TestSettings } from "../vite/messages.js";
import { isFile } from "../../../../shared/paths.js";
import { folderOf, sourceText } from "../../../project/imports.js";
import { OtherTool } from "../../../project/tools.js";
import { majorOf } from "../../../project/vite.js";
import { realUrlOf } from "../modules.js";
import type { BenchClass } from "./tinybench-task.js";
import type { VitestRuntime } from "./vitest-types.js";
import { needsVitest, withoutVitest } from "./without-vitest.js";

const NO_MOCKS = "module mocks (vi.mock) work only in vitest's own processes";

/** The call itself would fail too late: the file's imports have then run with the real modules. */
export function refuseMocks(files: readonly string[]): void {
  for (const file of files.filter(isFile)) {
    const code = sourceText(file).replace(/^\s*\/\*.*?\*\//gms, (comment) =>
      comment.replace(/./g, ""),
    );
    const at = code.split("\n").findIndex((line) => line.startsWith("vi.mock("));
    if (at >= 0) throw new Error(`${NO_MOCKS} (${basename(file)}:${at + 1})`);
  }
}

interface Environment {
  setup(global: object, options: object): unknown;
}

const importFromDist = async <T>(folder: string, file: string): Promise<T> =>
  (await import(pathToFileURL(join(folder, "dist", file)).href)) as T;

/**
 * Loads the Vitest that `file` would import, or a minimal substitute if none is installed.
 * @param config the resolved configuration, as a Vitest runner expects it
 * @param provided the values for `inject`
 */
export async function loadVitest(
  file: string,
  config: object,
  { ignored }: TestSettings,
  provided: object,
): Promise<VitestRuntime> {
  const folder = folderOf("vitest", file);
  if (folder === null) return withoutVitest();
  const major = majorOf(folder);
  imitateWorker(
    file,
    config,
    ignored.filter((name) => PROVIDERS.includes(name)),
    provided,
  );
  if (major < 1)
    throw new OtherTool(
      "is written for vitest 0, which hearsay does not run: use vitest 1 or newer",
    );
  const { startTests, getHooks } = await withWeakTimers(() => importRunner(folder, major));
  if (startTests === undefined) throw new Error(`hearsay cannot use the runner of vitest ${major}`);
  const url = pathToFileURL(join(folder, "dist", "index.js")).href;
  return { major, url, startTests, getHooks, exports: await importFromDist(folder, "index.js") };
}

/** The tinybench that Vitest runs tasks with. Without Vitest, it is hearsay's own. */
export async function loadBench({ url }: VitestRuntime): Promise<BenchClass> {
  const tinybench = realUrlOf("tinybench", url ?? import.meta.url);
  return ((await import(tinybench)) as { Bench: BenchClass }).Bench;
}

/**
 * Vitest's runner keeps the `setTimeout` that it finds while it loads, and throttles its progress reports with it. That
 * timer would delay the end of every process by 100 or 200 ms.
 */
async function withWeakTimers<T>(load: () => Promise<T>): Promise<T> {
  const original = setTimeout;
  globalThis.setTimeout = new Proxy(original, {
    apply: (_, self, args) => (Reflect.apply(original, self, args) as NodeJS.Timeout).unref(),
  });
  try {
    return await load();
  } finally {
    globalThis.setTimeout = original;
  }
}

/** The options that give values to `inject`. */
const PROVIDERS = ["globalSetup", "provide"];

/** An object that throws when it is read. */
function refusing(reason: string): object {
  return new Proxy(
    {},
    {
      get: (): never => {
        throw new Error(reason);
      },
    },
  );
}

/** Sets the globals that Vitest's functions expect to find in one of its workers. */
function imitateWorker(
  file: string,
  config: object,
  providers: readonly string[],
  provided: object,
): void {
  const noInject = `inject() needs test.${providers[0]}, which works only in vitest's own processes`;
  const state = {
    config,
    ctx: {},
    filepath: file,
    providedContext: providers.length === 0 ? provided : refusing(noInject),
    environment: { name: "node" },
  };
  Object.assign(globalThis, { __vitest_worker__: state, __vitest_mocker__: refusing(NO_MOCKS) });
}

/**
 * Imports the module with `startTests`. Before version 5 it is in a separate package, and since then in Vitest itself.
 */
function importRunner(vitestFolder: string, major: number): Promise<Partial<VitestRuntime>> {
  if (major < 5) {
    const runnerFolder = folderOf("@vitest/runner", join(vitestFolder, "index.js"));
    if (runnerFolder !== null) return importFromDist(runnerFolder, "index.js");
  }
  return importFromDist(vitestFolder, "browser.js");
}

/**
 * Sets up the globals of jsdom, happy-dom or another environment. The configuration names it, unless the file does so
 * in comments such as `// @vitest-environment jsdom` and `// @vitest-environment-options { "url": "https://a.test" }`.
 */
export async function setUpEnvironment(
  file: string,
  settings: TestSettings,
  importFile: (file: string) => Promise<unknown>,
): Promise<void> {
  const text = readFileSync(file, "utf8");
  const name = /@(?:vitest|jest)-environment\s+([\w-]+)/.exec(text)?.[1] ?? settings.environment;
  if (name === "node") return;
  const inlineOptions = /@(?:vitest|jest)-environment-options\s+(\{.*\})/.exec(text)?.[1];
  const optionsKey = name === "happy-dom" ? "happyDOM" : name;
  try {
    const options =
      inlineOptions === undefined ? {} : { [optionsKey]: JSON.parse(inlineOptions) as unknown };
    const environment = await findEnvironment(name, file, importFile);
    await environment.setup(globalThis, { ...settings.environmentOptions, ...options });
  } catch (error) {
    const reason = firstLineOf(error);
    throw new Error(`its environment ${name} cannot be set up: ${reason}`, { cause: error });
  }
}

/** `name` is a built-in environment, a path, or the end of a package name "vitest-environment-NAME". */
async function findEnvironment(
  name: string,
  file: string,
  importFile: (file: string) => Promise<unknown>,
): Promise<Environment> {
  // Without Vitest, the user reads "its environment jsdom cannot be set up: it needs vitest ...".
  const folder = folderOf("vitest", file) ?? needsVitest("it");
  // The file with the built-in environments differs between versions of Vitest.
  const module = existsSync(join(folder, "dist", "runtime.js")) ? "runtime.js" : "environments.js";
  const { builtinEnvironments } = await importFromDist<{
    builtinEnvironments: Partial<Record<string, Environment>>;
  }>(folder, module);
  if (builtinEnvironments[name] !== undefined) return builtinEnvironments[name];
  const path = /^[./]/.test(name) ? resolve(name) : folderOf(`vitest-environment-${name}`, file);
  if (path === null) throw new Error(`vitest-environment-${name} is not installed`);
  return ((await importFile(path)) as { default: Environment }).default;
}
