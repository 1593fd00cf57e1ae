/**
 * Reads a scenario file in YAML, JSON, TypeScript or JavaScript. The file holds one scenario, or a suite, which lists
 * several under `scenarios`. Each error is one line with the file, the line number where it is known, the field, the
 * allowed values and the value that was found.
 */
import { statSync } from "node:fs";
import { basename, dirname, extname, isAbsolute, relative, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { checkChoice } from "../../shared/check.js";
import { InputError } from "../../shared/errors.js";
import { KERNELS, isFilterPath } from "../../shared/filter-file.js";
import { isMapping } from "../../shared/json.js";
import { pathLabel, readTextFile, reading } from "../../shared/text/file.js";
import { announceWarnings } from "../../shared/step-findings.js";
import { takeLoaderWarnings } from "../../shared/loader/warnings.js";
import type { SettingsLayer } from "./layer.js";
import type { FieldPath, ScenarioSettings } from "./schema.js";

/** The scenarios of a file, checked against the schema. Defaults, presets and flags are not yet applied. */
export interface LoadedSuite {
  readonly name: string;
  readonly title: string;
  /** Set for a preset, whose title has the form "System: its main values". This is the part before the colon. */
  readonly shortTitle?: string;
  /** Each scenario has its `settings`, and a `label` function that names a field in messages: "a.yaml:3: nodes". */
  readonly scenarios: readonly SettingsLayer[];
  /** true for a scenario of the package. A user's file may have the same name. */
  readonly isBuiltin?: true;
}

interface ParsedFile {
  readonly value: unknown;
  /** The line number of a field, if it is known. Only YAML files have this function. */
  readonly lineOf?: (path: FieldPath) => number | undefined;
}

export const SCENARIO_EXTENSIONS = [
  ".yaml",
  ".yml",
  ".json",
  ".ts",
  ".mts",
  ".js",
  ".mjs",
] as const;

/** The hint for a user who tries to run an ordinary script as a node. */
export const SCRIPT_IS_NO_NODE =
  "A script runs as a node only if its name ends in .node.ts (docs/optional/typescript-nodes.md)";

/** true for the name of a JavaScript or TypeScript file. */
export function isScript(name: string): boolean {
  return /\.[cm]?[jt]sx?$/i.test(name);
}

/** Whether the name is a path. A path always means the user's file or folder, never a built-in. */
export function isPath(name: string): boolean {
  return /[/\\]|^\.\.?$/.test(name);
}

/** Largest scenario file, 16 MiB. A larger file is probably not a scenario. */
const FILE_BYTES_MAX = 16 * 1024 * 1024;

/**
 * @param file path as the user typed it; messages use it
 * @throws InputError when it cannot be read, parsed, or contains something the schema does not allow
 */
export async function loadSuite(file: string): Promise<LoadedSuite> {
  const { value, lineOf } = await parseFile(file);
  const { parseSettings, pathText } = await import("./schema.js");
  const locationOf = (path: FieldPath): string => {
    const text = pathText(path);
    const line = lineOf?.(path);
    const place = line === undefined ? file : `${file}:${line}`;
    return `${place}: ${text === "" ? "the file" : text}`;
  };
  const suite = parseSettings(value, locationOf);
  const isSuite = typeof value === "object" && value !== null && "scenarios" in value;
  const scenarios = suite.scenarios.map((settings, index) => ({
    settings: withResolvedPaths(dirname(file), withAnswer(suite.answer, settings)),
    label: (field: string) =>
      locationOf([...(isSuite ? ["scenarios", index] : []), ...fieldPath(field)]),
  }));
  checkNamesDiffer(scenarios);
  checkAgainst(scenarios);
  const name = suite.name ?? (isSuite ? stem(file) : suite.scenarios[0]!.name);
  return { name, title: suite.title ?? suite.scenarios[0]!.title ?? name, scenarios };
}

/** Gives a scenario the suite's `answer` (its headline measures), unless it has its own. */
function withAnswer(
  answer: readonly string[] | undefined,
  settings: ScenarioSettings,
): ScenarioSettings {
  if (settings.answer !== undefined || answer === undefined) return settings;
  return { ...settings, answer: [...answer] };
}

/** A scenario's `against` names the scenario that it is compared with. Checks that this is another one of the file. */
function checkAgainst(scenarios: readonly SettingsLayer[]): void {
  const names = scenarios.map(({ settings }) => settings.name ?? "");
  for (const { settings, label } of scenarios) {
    if (settings.against === undefined) continue;
    const others = names.filter((name) => name !== settings.name);
    checkChoice(label("against"), settings.against, others);
  }
}

/** "outages[0].from" -> [ "outages", 0, "from" ]. */
function fieldPath(field: string): FieldPath {
  const parts = field.split(/[.[\]]+/).filter((part) => part !== "");
  return parts.map((part) => (/^\d+$/.test(part) ? Number(part) : part));
}

async function parseFile(file: string): Promise<ParsedFile> {
  const extension = extname(file).toLowerCase();
  if (isScript(file)) return readModule(file);
  const text = readTextFile(file, { bytesMax: FILE_BYTES_MAX });
  if (extension === ".json") {
    return { value: withoutKeys(parseJson(file, text), ["$schema"]) };
  }
  if (extension === ".yaml" || extension === ".yml") return readYaml(file, text);
  throw new InputError(
    `${file} must be a scenario file ending in ${SCENARIO_EXTENSIONS.join(", ")}`,
  );
}

function parseJson(file: string, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new InputError(`${file} is not valid JSON: ${firstLine(error)}`);
  }
}

/** Parses a YAML scenario. Unknown top-level keys that hold anchors, as in `defaults: &defaults`, are dropped. */
async function readYaml(file: string, text: string): Promise<ParsedFile> {
  const { parseYaml } = await import("../../shared/text/yaml.js");
  const { scenarioSettingsSchema } = await import("./schema.js");
  const { value, lineOf, templates: anchorKeys } = parseYaml(pathLabel(file), text);
  const isField = (key: string): boolean =>
    key === "scenarios" || Object.hasOwn(scenarioSettingsSchema.shape, key);
  const anchorOnlyKeys = anchorKeys.filter((key) => !isField(key));
  return { value: withoutKeys(value, anchorOnlyKeys), lineOf };
}

function withoutKeys(value: unknown, keys: readonly string[]): unknown {
  if (!isMapping(value)) return value;
  const unwanted = new Set(keys);
  return Object.fromEntries(Object.entries(value).filter(([key]) => !unwanted.has(key)));
}

async function importScenario(url: string): Promise<unknown> {
  // Bun has no module hooks, and compiles TypeScript itself.
  if ("bun" in process.versions) return import(url);
  const { importScript, registerLoader } = await import("../../shared/loader/hooks.js");
  const loader = registerLoader();
  try {
    return await importScript(url);
  } finally {
    loader.deregister();
    announceWarnings(takeLoaderWarnings());
  }
}

async function readModule(file: string): Promise<ParsedFile> {
  // Report a missing file in the usual words, rather than as a failed import.
  reading(pathLabel(file), () => statSync(file));
  let module: { readonly default?: unknown };
  try {
    module = (await importScenario(pathToFileURL(resolve(file)).href)) as typeof module;
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw new InputError(`${file} cannot be loaded: ${firstLine(error)}`);
  }
  const content: unknown = module.default;
  const isSettings =
    typeof content === "object" &&
    content !== null &&
    ["name", "protocol", "scenarios"].some((field) => field in content);
  if (!isSettings) {
    throw new InputError(
      `${file} must have a default export: a scenario or { scenarios: [...] }. ${SCRIPT_IS_NO_NODE}`,
    );
  }
  return { value: content };
}

/**
 * Paths in a scenario file (edge list, trace, program, protocol, filter) are relative to that file's `folder`. Rewrites them to
 * be relative to the working directory.
 */
function withResolvedPaths(folder: string, settings: ScenarioSettings): ScenarioSettings {
  const resolveFile = (file: string): string => relative(process.cwd(), resolve(folder, file));
  // A protocol or a workload is either a built-in name, which stays, or a file. The prefix "./" marks it as a file.
  const resolveIfFile = (name: string): string => {
    const isFile = isPath(name) || isScript(name) || /\.wasm$/i.test(name);
    if (!isFile) return name;
    const path = resolveFile(name);
    // On Windows a path on another drive stays absolute.
    return isAbsolute(path) ? path : `./${path}`;
  };

  const { protocol, workload, mix, network, environment, parameters } = settings;
  const resolved = { ...settings };
  if (protocol !== undefined) {
    resolved.protocol =
      typeof protocol === "string" ? resolveIfFile(protocol) : protocol.map(resolveIfFile);
  }
  if (workload !== undefined) resolved.workload = resolveIfFile(workload);
  const resolveKernel = (each: number | string) =>
    isFilterPath(each) ? resolveIfFile(each) : each;
  for (const kernel of KERNELS) {
    const value = parameters?.[kernel];
    if (value === undefined) continue;
    resolved.parameters = {
      ...resolved.parameters,
      [kernel]: typeof value === "object" ? value.map(resolveKernel) : resolveKernel(value),
    };
  }
  // Each entry of `mix` is the file of a program with a suffix, such as "old.wasm:30%". The suffix is kept.
  if (mix !== undefined) resolved.mix = mix.map(resolveFile);
  if (network?.file !== undefined) {
    resolved.network = { ...network, file: resolveFile(network.file) };
  }
  const churn = environment?.churn;
  if (churn?.file !== undefined) {
    resolved.environment = { ...environment, churn: { ...churn, file: resolveFile(churn.file) } };
  }
  return resolved;
}

function checkNamesDiffer(scenarios: readonly SettingsLayer[]): void {
  const seen = new Set<string>();
  for (const { settings, label } of scenarios) {
    const name = settings.name ?? "";
    if (seen.has(name)) {
      throw new InputError(`${label("name")} must be unique within the file, got "${name}"`);
    }
    seen.add(name);
  }
}

/** "bench/scenarios/demo.yaml" -> "demo". */
function stem(file: string): string {
  return basename(file, extname(file))
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-");
}

function firstLine(error: unknown): string {
  const text = error instanceof Error ? error.message : String(error);
  return text.split("\n")[0]!.trim();
}
