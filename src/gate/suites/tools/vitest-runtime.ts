/** Loads the user's own vitest outside its workers: its exports, its runner, and its environments. */
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { TestSettings } from "../vite/messages.js";
import { folderOf, majorOf } from "../vite/project.js";
import { OtherTool } from "./others.js";
import type { VitestRuntime } from "./vitest-types.js";
import { needsVitest, withoutVitest } from "./without-vitest.js";

interface Environment {
  setup(global: object, options: object): unknown;
}

const importFrom = async <T>(folder: string, file: string): Promise<T> =>
  (await import(pathToFileURL(join(folder, "dist", file)).href)) as T;

/** @param config the resolved configuration, as a Vitest runner expects it */
export async function loadVitest(file: string, config: object): Promise<VitestRuntime> {
  const folder = folderOf("vitest", file);
  if (folder === null) return withoutVitest();
  const major = majorOf(folder);
  // The worker state that vitest's functions expect to find.
  const state = {
    config,
    ctx: {},
    filepath: file,
    providedContext: {},
    environment: { name: "node" },
  };
  const mocker = new Proxy(
    {},
    {
      get: (): never => {
        throw new Error("module mocks (vi.mock) work only in vitest's own processes");
      },
    },
  );
  Object.assign(globalThis, { __vitest_worker__: state, __vitest_mocker__: mocker });
  if (major < 1)
    throw new OtherTool(
      "is written for vitest 0, which hearsay does not run: use vitest 1 or newer",
    );
  // Before version 5, `startTests` is in a separate package.
  const runnerFolder = major < 5 ? folderOf("@vitest/runner", join(folder, "index.js")) : null;
  const { startTests } = await importFrom<Partial<VitestRuntime>>(
    runnerFolder ?? folder,
    runnerFolder === null ? "browser.js" : "index.js",
  );
  if (startTests === undefined) throw new Error(`hearsay cannot use the runner of vitest ${major}`);
  const url = pathToFileURL(join(folder, "dist", "index.js")).href;
  return { major, url, startTests, exports: await importFrom(folder, "index.js") };
}

/** Sets up the globals of jsdom, happy-dom or another environment that the file or the configuration names. */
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
    const reason = (error as Error).message.split("\n")[0]!;
    throw new Error(`its environment ${name} cannot be set up: ${reason}`, { cause: error });
  }
}

async function findEnvironment(
  name: string,
  file: string,
  importFile: (file: string) => Promise<unknown>,
): Promise<Environment> {
  // `needsVitest` throws. In its message, "it" refers to the environment.
  const folder = folderOf("vitest", file) ?? needsVitest("it");
  const module = existsSync(join(folder, "dist", "runtime.js")) ? "runtime.js" : "environments.js";
  const { builtinEnvironments } = await importFrom<{
    builtinEnvironments: Partial<Record<string, Environment>>;
  }>(folder, module);
  if (builtinEnvironments[name] !== undefined) return builtinEnvironments[name];
  const path = /^[./]/.test(name) ? resolve(name) : folderOf(`vitest-environment-${name}`, file);
  if (path === null) throw new Error(`vitest-environment-${name} is not installed`);
  return ((await importFile(path)) as { default: Environment }).default;
}
