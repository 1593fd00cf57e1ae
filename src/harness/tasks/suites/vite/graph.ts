/**
 * Runs the user's Vite to resolve and transform the modules of a project. The modules keep their `import` and `export`
 * statements, so that Node can load them natively in another process.
 */
import { existsSync } from "node:fs";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type {
  BenchSearch,
  FoundBenches,
  Link,
  Linked,
  TestSettings,
  ViteModule,
} from "./messages.js";
import { configIn, viteEntryIn, WORKSPACE_FILES, type ViteProject } from "../../../project/vite.js";
import {
  commonNamesImport,
  commonNamesOf,
  exportsOf,
  isCommonJs,
  nameOf,
  withoutMissingImports,
  type SyntaxNode,
} from "../../../../shared/loader/syntax.js";
import { realPath } from "../../../project/disk.js";
import { isIsolated, restrict, startEsbuildOf } from "../../processes/guard.js";
import { benchFilesOf, projectsOf, type TestProject } from "./test-projects.js";

/** The part of vite that is used here. */
interface Vite {
  readonly version: string;
  createServer(options: object): Promise<Server>;
  loadConfigFromFile(env: object, file: string): Promise<{ readonly config: object } | null>;
  mergeConfig(defaults: object, overrides: object): object;
  parseAst(code: string): { readonly body: readonly SyntaxNode[] };
}
interface Server {
  readonly config: {
    readonly test?: TestConfig;
    readonly env: object;
    readonly plugins: readonly { readonly name: string }[];
  };
  readonly environments: {
    readonly ssr: {
      fetchModule(id: string, importer?: string, options?: object): Promise<Fetched>;
      transformRequest(url: string): Promise<{ readonly map: object | null } | null>;
    };
  };
}
/** Either a module that Node loads itself, from the URL in `externalize`, or one that Vite has transformed. */
type Fetched = { readonly externalize: string; readonly type: string } | Transformed;
interface Transformed {
  readonly id: string;
  readonly url: string;
  readonly file: string | null;
  readonly code: string;
}
interface TestConfig extends Partial<
  Pick<TestSettings, "env" | "environmentOptions" | "allowOnly">
> {
  readonly alias?: unknown;
  readonly projects?: readonly unknown[];
  readonly globalSetup?: string | readonly string[];
  readonly setupFiles?: string | readonly string[];
  readonly environment?: string;
  readonly sequence?: { readonly hooks?: string };
  readonly browser?: { readonly enabled?: boolean };
}

/** Options below `test` that would change a run in Vitest, but have no effect here. */
const IGNORED = [
  ...(isIsolated ? [] : ["globalSetup"]),
  "workspace",
  "execArgv",
  "provide",
  "runner",
];
/** The first version of Vite that starts no program. */
const WITHOUT_ESBUILD = 8;
const CODSPEED = "codspeed:vitest";

/**
 * Takes back the options of CodSpeed's plugin, which only serve its own measurement. That plugin comes after the
 * ordinary ones, so its `config` hook can still be replaced here.
 */
const withoutCodspeed = {
  name: "hearsay:codspeed",
  async config({ plugins = [] }: { plugins?: unknown[] }): Promise<void> {
    const all = (await Promise.all(plugins.flat(Infinity))) as ({ name?: string } | null)[];
    for (const plugin of all)
      if (plugin?.name === CODSPEED) Object.assign(plugin, { config: () => undefined });
  },
};

async function importVite(folder: string): Promise<Vite> {
  const file = viteEntryIn(folder)!;
  const vite = (await import(pathToFileURL(file).href)) as Vite;
  if (process.permission && Number.parseInt(vite.version) < WITHOUT_ESBUILD)
    await startEsbuildOf(realPath(file));
  // The project's configuration and plugins come next.
  restrict({ isViteServer: true });
  return vite;
}

/** Finds which of `scripts` `vitest bench` would run. It reads the configuration files, but starts no plugins. */
export async function searchBenches({ project, scripts }: BenchSearch): Promise<FoundBenches> {
  const vite = await importVite(project.vite);
  const env = { command: "serve", mode: project.mode };
  const load = async (file: string) => (await vite.loadConfigFromFile(env, file))?.config;
  return benchFilesOf(scripts, project, load);
}

/** The modules under one Vite configuration, served by a Vite dev server of its own. */
export class ModuleGraph {
  /** The configuration's Vitest options. */
  readonly settings: TestSettings;
  /**
   * Vitest's option `test.projects` lists subprojects with their own configurations. These are their graphs, by index.
   */
  readonly #subprojectGraphs = new Map<number, Promise<ModuleGraph>>();
  readonly #vite: Vite;
  readonly #server: Server;
  /** The parsed top-level statements of each module. */
  readonly #statementsById = new Map<string, readonly SyntaxNode[]>();
  readonly #modulesByUrl = new Map<string, Promise<ViteModule>>();

  private constructor(vite: Vite, server: Server, root: string) {
    this.#vite = vite;
    this.#server = server;
    const test = server.config.test ?? {};
    const pathsOf = (files: TestConfig["setupFiles"] = []) =>
      [files].flat().map((file) => resolve(root, file));
    this.settings = {
      env: test.env ?? {},
      viteEnv: Object.fromEntries(
        Object.entries(server.config.env).filter(([, value]) => typeof value === "string"),
      ),
      setupFiles: pathsOf(test.setupFiles),
      ...(isIsolated && { globalSetup: pathsOf(test.globalSetup) }),
      environment: test.environment ?? "node",
      environmentOptions: test.environmentOptions ?? {},
      allowOnly: test.allowOnly,
      hasCodspeed: server.config.plugins.some(({ name }) => name === CODSPEED),
      hookOrder: test.sequence?.hooks ?? "stack",
      ignored: [
        ...IGNORED.filter((name) => Reflect.get(test, name) !== undefined),
        ...(test.browser?.enabled === true ? ["browser"] : []),
        ...(configIn(root, WORKSPACE_FILES) === undefined ? [] : ["workspace"]),
      ],
    };
  }

  /**
   * @param parent where the user's Vite and root configuration are
   * @param testProject a subproject's options, to use in place of the root configuration
   */
  static async start(parent: ViteProject, testProject?: TestProject): Promise<ModuleGraph> {
    const { vite: folder, mode } = parent;
    const options = testProject ?? { root: parent.root, configFile: parent.config ?? false };
    const vite = await importVite(folder);
    // A plugin that applies `test.alias` and `test.env`, as Vitest does.
    const asVitest = {
      name: "hearsay",
      config: ({ test }: { test?: TestConfig }) => ({
        resolve: test?.alias === undefined ? {} : { alias: test.alias },
      }),
      configResolved: ({ env, test }: { env: object; test?: TestConfig }) =>
        void Object.assign(env, test?.env),
    };
    const server = await vite.createServer(
      vite.mergeConfig(options, {
        mode,
        appType: "custom",
        logLevel: "silent",
        // With "localhost", Vite 7 would ask the system's resolver, which a restricted process must not.
        server: { host: "127.0.0.1", middlewareMode: true, hmr: false, ws: false, watch: null },
        optimizeDeps: { noDiscovery: true, include: [] },
        // Keeps Vite from rewriting imports and exports for its own module runner.
        environments: { ssr: { dev: { moduleRunnerTransform: false } } },
        plugins: [asVitest, withoutCodspeed],
      }),
    );
    return new ModuleGraph(vite, server, options.root);
  }

  /**
   * The graph and settings of the first subproject that runs the file, or this graph if none does. Further matching
   * subprojects may load different code, so they are reported as ignored.
   * @param names the values of --project, whose subprojects are preferred
   */
  async forFile(
    file: string,
    parent: ViteProject,
    names: readonly string[] = [],
  ): Promise<{ graph: ModuleGraph; settings: TestSettings }> {
    const entries = this.#server.config.test?.projects;
    if (entries === undefined) return { graph: this, settings: this.settings };
    const env = { command: "serve", mode: parent.mode };
    const load = async (config: string) =>
      config === parent.config
        ? this.#server.config
        : (await this.#vite.loadConfigFromFile(env, config))?.config;
    const matches = await projectsOf(file, entries, parent, load);
    const named = matches.filter(({ name }) => names.includes(name));
    const [firstMatch, ...others] = named.length > 0 ? named : matches;
    if (firstMatch === undefined) {
      const ignored = [...this.settings.ignored, "projects"];
      return { graph: this, settings: { ...this.settings, ignored } };
    }
    const { index, project } = firstMatch;
    const graph = await this.#subprojectGraphs.getOrInsertComputed(index, () =>
      ModuleGraph.start(parent, project),
    );
    const ignored = [...graph.settings.ignored];
    if (names.length > 0 && named.length === 0) ignored.push("--project");
    if (others.length > 0) ignored.push("projects (except the first that runs this file)");
    // Vitest runs the root's global setup for every subproject.
    const globalSetup = [
      ...new Set([this, graph].flatMap(({ settings }) => settings.globalSetup ?? [])),
    ];
    return { graph, settings: { ...graph.settings, ignored, globalSetup } };
  }

  /**
   * Resolves an import to a URL, and transforms its module unless Node loads it.
   * @param link the import's specifier, and the id of the importing module (null for an entry file)
   */
  async follow(link: Link): Promise<Linked> {
    const found = await this.#fetch(link);
    if ("externalize" in found) {
      return { url: found.externalize, isCommonJs: found.type === "commonjs" };
    }
    const url = urlOf(found);
    const module = this.#modulesByUrl.getOrInsertComputed(url, () => this.#moduleOf(found, url));
    return { url, module: await module };
  }

  #fetch([specifier, importer]: Link): Promise<Fetched> {
    // Vite's transform has already resolved most specifiers. One is still relative if it was computed at run time.
    const isRelative = importer !== null && /^\.\.?\//.test(specifier);
    const id = isRelative ? join(dirname(importer), specifier) : specifier;
    const { ssr } = this.#server.environments;
    return ssr.fetchModule(id, importer ?? undefined, { inlineSourceMap: false });
  }

  #statementsOf({ id, code }: Transformed): readonly SyntaxNode[] {
    return this.#statementsById.getOrInsertComputed(id, () => this.#vite.parseAst(code).body);
  }

  /** Prepares Vite's output for Node, which is stricter than Vite's own module runner. */
  async #moduleOf(found: Transformed, url: string): Promise<ViteModule> {
    const { id, code } = found;
    const { map = null } = (await this.#server.environments.ssr.transformRequest(found.url)) ?? {};
    const body = this.#statementsOf(found);
    if (isCommonJs(code, body)) return { id, format: "commonjs", source: code + mapComment(map) };
    // Node rejects an import of a name that its module does not export, such as a type. Make such names undefined.
    const names = new Map<string, ReadonlySet<string> | null>();
    for (const { source, specifiers } of body) {
      if (source && specifiers?.some(({ imported, exported }) => imported ?? exported))
        names.set(nameOf(source), await this.#exportNamesOf([nameOf(source), id], new Set()));
    }
    const patchedCode = withoutMissingImports(code, body, (from) => names.get(from) ?? null);
    // An ES module lacks `require`, `__filename` and `__dirname`, so import those that the code uses.
    const globalsImport = url.startsWith("file:")
      ? commonNamesImport(commonNamesOf(code, body), url)
      : "";
    return { id, format: "module", source: patchedCode + globalsImport + mapComment(map) };
  }

  /**
   * @param seen the ids of modules already visited, which ends cycles of `export *`
   * @returns the export names, or null if unknown because Node loads the module or one of its `export *` sources
   */
  async #exportNamesOf(link: Link, seen: Set<string>): Promise<ReadonlySet<string> | null> {
    const [specifier] = link;
    // Vitest may not be installed.
    if (specifier === "vitest") return null;
    const found = await this.#fetch(link);
    if ("externalize" in found || isCommonJs(found.code, this.#statementsOf(found))) return null;
    if (seen.has(found.id)) return new Set();
    seen.add(found.id);
    const { names, stars: exportAllSources } = exportsOf(this.#statementsOf(found));
    for (const source of exportAllSources) {
      const more = await this.#exportNamesOf([source, found.id], seen);
      if (more === null) return null;
      names.push(...more);
    }
    return new Set(names);
  }
}

function mapComment(map: object | null): string {
  if (map === null || !("version" in map)) return "";
  const text = Buffer.from(JSON.stringify({ ...map, sourcesContent: undefined })).toString(
    "base64",
  );
  return `\n//# sourceMappingURL=data:application/json;base64,${text}`;
}

/** A file keeps its own URL, so that stacks, profiles and `import.meta` name it. */
function urlOf({ id, file }: Transformed): string {
  if (file === null || !isAbsolute(file) || !existsSync(file)) {
    return `hearsay:virtual#${encodeURIComponent(id)}`;
  }
  // An id is the file's path plus an optional query, such as "?raw".
  const query = id.slice(file.length);
  return new URL(query, pathToFileURL(file)).href;
}
