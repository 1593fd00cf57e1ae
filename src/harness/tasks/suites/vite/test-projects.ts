/**
 * Finds the benchmark files that a vitest configuration runs, and the project that runs each. The root configuration,
 * called `parent` here, may list projects in `test.projects`. Each entry is a path, a glob, or inline options.
 */
import { existsSync, globSync, statSync } from "node:fs";
import { basename, dirname, matchesGlob, relative, resolve } from "node:path";
import { below } from "../../../project/folder.js";
import { manifestIn } from "../../../project/manifests.js";
import type { FoundBenches } from "./messages.js";
import { BENCH_FILE } from "../../../project/tools.js";
import { configIn, WORKSPACE_FILES, type ViteProject } from "../../../project/vite.js";

/** The options of a project that decide whether it runs a file. */
interface Options {
  readonly root?: string;
  readonly extends?: string | boolean;
  readonly test?: {
    readonly root?: string;
    readonly name?: string | { readonly label: string };
    readonly dir?: string;
    readonly projects?: readonly unknown[];
    readonly browser?: { readonly enabled?: boolean };
    readonly benchmark?: {
      readonly include?: readonly string[];
      readonly includeSource?: readonly string[];
      readonly exclude?: readonly string[];
    };
  };
}

type TestOptions = NonNullable<Options["test"]>;

/** Options for vite's createServer. `configFile` is false if the project has none. */
export type TestProject = Options & { readonly root: string; readonly configFile: string | false };

/** Reads the options in a project's own configuration file. */
type Load = (configFile: string) => Promise<Options | undefined>;

/**
 * Finds the projects that run a file in Node.
 * @param entries the value of `test.projects`
 * @returns each such project, with its index in the list of all projects after globs are expanded
 */
export async function projectsOf(
  file: string,
  entries: readonly unknown[],
  parent: ViteProject,
  load: Load,
): Promise<{ readonly index: number; readonly name: string; readonly project: TestProject }[]> {
  const projects = await listProjects(entries, parent);
  const found = [];
  for (const [index, project] of projects.entries()) {
    if (!isInside(project.root, file)) continue;
    const { configFile } = project;
    const fileOptions = configFile === false ? undefined : await load(configFile);
    const options = mergedTestOptions(fileOptions, project);
    const { name = manifestIn(project.root).name ?? basename(project.root) } = options;
    if (runsInNode(file, project.root, options))
      found.push({ index, project, name: typeof name === "string" ? name : name.label });
  }
  return found;
}

/**
 * Selects the `scripts` that the configuration, or one of its projects, runs in Node as benchmarks.
 * @returns those `files`, and as `ignored` the vitest features in use that may add more, but that hearsay lacks
 */
export async function benchFilesOf(
  scripts: readonly string[],
  parent: ViteProject,
  load: Load,
): Promise<FoundBenches> {
  const parentOptions = await load(parent.config!);
  const root = resolve(parent.root, parentOptions?.test?.root ?? parentOptions?.root ?? "");
  const entries = parentOptions?.test?.projects;
  // Without `test.projects`, the parent is the only project. Its folder is `root`, which its options may have moved.
  const projects =
    entries === undefined
      ? [{ root, configFile: parent.config! }]
      : await listProjects(entries, parent);
  const files: string[] = [];
  const ignored = new Set<string>();
  if (configIn(parent.root, WORKSPACE_FILES) !== undefined) ignored.add("vitest.workspace");
  for (const project of projects) {
    const { configFile } = project;
    let fileOptions: Options | undefined;
    if (configFile === parent.config) fileOptions = parentOptions;
    else if (configFile !== false) fileOptions = await load(configFile);
    const testOptions = mergedTestOptions(fileOptions, project);
    const { include, includeSource = [] } = testOptions.benchmark ?? {};
    if (includeSource.length > 0) ignored.add("benchmark.includeSource");
    // Without `include`, vitest runs only files with a name such as "x.bench.ts".
    const candidates = scripts.filter((file) => include !== undefined || BENCH_FILE.test(file));
    files.push(...candidates.filter((file) => runsInNode(file, project.root, testOptions)));
  }
  return { files, ignored: [...ignored] };
}

/** A pattern that begins with "!" excludes what the rest of it matches. */
function isNegated(pattern: string): boolean {
  return pattern[0] === "!";
}

/** What the negated patterns among the entries exclude: ["a", "!b"] gives ["b"]. */
function negatedPatterns(entries: readonly unknown[]): string[] {
  return entries.flatMap((one) => (typeof one === "string" && isNegated(one) ? one.slice(1) : []));
}

function isInside(folder: string, file: string): boolean {
  return below(folder, file) !== null;
}

async function listProjects(
  entries: readonly unknown[],
  parent: ViteProject,
): Promise<TestProject[]> {
  const exclude = negatedPatterns(entries);
  const projects: TestProject[] = [];
  for (const entry of entries) {
    if (typeof entry !== "string") projects.push(await inlineProject(entry, parent));
    else if (!isNegated(entry)) projects.push(...projectsAt(entry, exclude, parent.root));
  }
  return projects;
}

/**
 * Merges a project's `test` options over those of its configuration file. As in vite, the lists `include` and `exclude`
 * are joined, not replaced.
 */
function mergedTestOptions(fileOptions: Options | undefined, { test }: Options): TestOptions {
  const inherited = fileOptions?.test?.benchmark;
  const benchmark = { ...inherited, ...test?.benchmark };
  for (const name of ["include", "exclude"] as const) {
    if (inherited?.[name])
      benchmark[name] = [...inherited[name], ...(test?.benchmark?.[name] ?? [])];
  }
  return { ...fileOptions?.test, ...test, benchmark };
}

function runsInNode(
  file: string,
  root: string,
  { dir = "", benchmark = {}, browser }: TestOptions,
): boolean {
  const folder = resolve(root, dir);
  // A pattern may be absolute or begin with "./", so both it and the file are first made relative to the folder.
  const matches = (pattern: string): boolean =>
    matchesGlob(relative(folder, file), relative(folder, resolve(folder, pattern)));
  const { include, exclude = [] } = benchmark;
  const isIncluded = include?.some(matches) ?? isInside(folder, file);
  const isExcluded = [...exclude, ...negatedPatterns(include ?? [])].some(
    (pattern) => matches(pattern) || matches(`${pattern}/**`),
  );
  return isIncluded && !isExcluded && browser?.enabled !== true;
}

/** @param entry the project's options, a promise of them, or a function that returns either */
async function inlineProject(
  entry: unknown,
  { root, config, mode }: ViteProject,
): Promise<TestProject> {
  const options = (await (typeof entry === "function"
    ? (entry as (env: object) => unknown)({ command: "serve", mode })
    : entry)) as Options;
  // `extends` defaults to true since Vitest 5, which is recognised by the mode "test", and to false before.
  const { extends: extendsOption = mode === "test" } = options;
  const parentFileOrFalse = config ?? false;
  // `extends: "a.ts"` gives that file, `extends: true` the parent's file, and `extends: false` no file (false).
  const configFile =
    typeof extendsOption === "string"
      ? resolve(root, extendsOption)
      : extendsOption && parentFileOrFalse;
  return { ...options, root: resolve(root, options.root ?? options.test?.root ?? ""), configFile };
}

/** A pattern names configuration files, or folders that may have one. */
function projectsAt(pattern: string, exclude: string[], cwd: string): TestProject[] {
  const paths = existsSync(resolve(cwd, pattern))
    ? [pattern]
    : globSync(pattern.replace("<rootDir>", "."), {
        cwd,
        exclude: ["**/node_modules/**", ...exclude],
      });
  return paths.sort().flatMap((name) => {
    const path = resolve(cwd, name);
    if (statSync(path).isDirectory()) return { root: path, configFile: configIn(path) ?? false };
    return /\.config\./.test(name) ? { root: dirname(path), configFile: path } : [];
  });
}
