/** The modules of one project: vite resolves and transforms them, and leaves their imports and exports as they are. */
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
import { configIn, WORKSPACE_FILES, type ViteProject } from "./project.js";
import {
  commonNamesImport,
  exportsOf,
  isCommonJs,
  withoutMissingImports,
  type SyntaxNode,
} from "./syntax.js";
import { benchFilesOf, projectsOf, type TestProject } from "./test-projects.js";

/** The part of vite that is used here. */
interface Vite {
  createServer(options: object): Promise<Server>;
  loadConfigFromFile(env: object, file: string): Promise<{ readonly config: object } | null>;
  mergeConfig(defaults: object, overrides: object): object;
  parseAst(code: string): { readonly body: readonly SyntaxNode[] };
}
interface Server {
  readonly config: { readonly test?: TestConfig };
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
interface TestConfig extends Partial<Pick<TestSettings, "env" | "environmentOptions">> {
  readonly alias?: unknown;
  readonly projects?: readonly unknown[];
  readonly setupFiles?: string | readonly string[];
  readonly environment?: string;
  readonly sequence?: { readonly hooks?: string };
  readonly browser?: { readonly enabled?: boolean };
}

/** Options below `test` that would change a run in Vitest, but have no effect here. */
const IGNORED = ["globalSetup", "workspace", "execArgv", "provide", "runner"];

async function importVite(folder: string): Promise<Vite> {
  return (await import(pathToFileURL(join(folder, "dist/node/index.js")).href)) as Vite;
}

/** Reads only the configuration files, and starts none of their plugins. */
export async function searchBenches({ project, scripts }: BenchSearch): Promise<FoundBenches> {
  const vite = await importVite(project.vite);
  const env = { command: "serve", mode: project.mode };
  const load = async (file: string) => (await vite.loadConfigFromFile(env, file))?.config;
  return benchFilesOf(scripts, project, load);
}

export class ModuleGraph {
  readonly settings: TestSettings;
  /** The graphs of `test.projects`, by index. */
  readonly #projects = new Map<number, Promise<ModuleGraph>>();
  readonly #vite: Vite;
  readonly #server: Server;
  /** The parsed top-level statements, by module id. */
  readonly #bodies = new Map<string, readonly SyntaxNode[]>();
  readonly #modules = new Map<string, Promise<ViteModule>>();

  private constructor(vite: Vite, server: Server, root: string) {
    this.#vite = vite;
    this.#server = server;
    const test = server.config.test ?? {};
    this.settings = {
      env: test.env ?? {},
      setupFiles: [test.setupFiles ?? []].flat().map((file) => resolve(root, file)),
      environment: test.environment ?? "node",
      environmentOptions: test.environmentOptions ?? {},
      hookOrder: test.sequence?.hooks ?? "stack",
      ignored: [
        ...IGNORED.filter((name) => Reflect.get(test, name) !== undefined),
        ...(test.browser?.enabled === true ? ["browser"] : []),
        ...(configIn(root, WORKSPACE_FILES) === undefined ? [] : ["workspace"]),
      ],
    };
  }

  /** @param testProject the options of an entry of `test.projects`; without them, the root configuration is used */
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
        server: { middlewareMode: true, hmr: false, ws: false, watch: null },
        optimizeDeps: { noDiscovery: true, include: [] },
        environments: { ssr: { dev: { moduleRunnerTransform: false } } },
        plugins: [asVitest],
      }),
    );
    return new ModuleGraph(vite, server, options.root);
  }

  /**
   * The graph and settings of the first `test.projects` entry that runs the file, or this graph if none does. Further
   * matching projects may load different code, so they are reported as ignored.
   */
  async forFile(
    file: string,
    parent: ViteProject,
  ): Promise<{ graph: ModuleGraph; settings: TestSettings }> {
    const entries = this.#server.config.test?.projects;
    if (entries === undefined) return { graph: this, settings: this.settings };
    const env = { command: "serve", mode: parent.mode };
    const load = async (config: string) =>
      config === parent.config
        ? this.#server.config
        : (await this.#vite.loadConfigFromFile(env, config))?.config;
    const [firstMatch, ...others] = await projectsOf(file, entries, parent, load);
    if (firstMatch !== undefined && !this.#projects.has(firstMatch.index)) {
      this.#projects.set(firstMatch.index, ModuleGraph.start(parent, firstMatch.project));
    }
    const graph = firstMatch === undefined ? this : await this.#projects.get(firstMatch.index)!;
    const ignored = [...graph.settings.ignored];
    if (firstMatch === undefined) ignored.push("projects");
    if (others.length > 0) ignored.push("projects (except the first that runs this file)");
    return { graph, settings: { ...graph.settings, ignored } };
  }

  /** Resolves an import, and transforms its module unless Node loads it. */
  async follow(link: Link): Promise<Linked> {
    const found = await this.#fetch(link);
    if ("externalize" in found) {
      return { url: found.externalize, isCommonJs: found.type === "commonjs" };
    }
    const url = urlOf(found);
    const module = this.#modules.get(url) ?? this.#moduleOf(found, url);
    this.#modules.set(url, module);
    return { url, module: await module };
  }

  #fetch([specifier, importer]: Link): Promise<Fetched> {
    // vite has rewritten all specifiers but those that are computed at run time.
    const isRelative = importer !== null && /^\.\.?\//.test(specifier);
    const id = isRelative ? join(dirname(importer), specifier) : specifier;
    const { ssr } = this.#server.environments;
    return ssr.fetchModule(id, importer ?? undefined, { inlineSourceMap: false });
  }

  #bodyOf({ id, code }: Transformed): readonly SyntaxNode[] {
    const body = this.#bodies.get(id) ?? this.#vite.parseAst(code).body;
    this.#bodies.set(id, body);
    return body;
  }

  async #moduleOf(found: Transformed, url: string): Promise<ViteModule> {
    const { id, code } = found;
    const { map = null } = (await this.#server.environments.ssr.transformRequest(found.url)) ?? {};
    const body = this.#bodyOf(found);
    if (isCommonJs(code, body)) return { id, format: "commonjs", source: code + mapComment(map) };
    const patchedCode = await withoutMissingImports(code, body, (specifier) =>
      this.#namesOf([specifier, id], new Set()),
    );
    const globalsImport = url.startsWith("file:") ? commonNamesImport(code, body, url) : "";
    return { id, format: "module", source: patchedCode + globalsImport + mapComment(map) };
  }

  /** @returns the export names, or null if unknown because Node loads the module or one of its `export *` sources */
  async #namesOf(link: Link, seen: Set<string>): Promise<ReadonlySet<string> | null> {
    const [specifier] = link;
    // Vitest may not be installed.
    if (specifier === "vitest") return null;
    const found = await this.#fetch(link);
    if ("externalize" in found || isCommonJs(found.code, this.#bodyOf(found))) return null;
    if (seen.has(found.id)) return new Set();
    seen.add(found.id);
    const { names, stars } = exportsOf(this.#bodyOf(found));
    for (const starSpecifier of stars) {
      const more = await this.#namesOf([starSpecifier, found.id], seen);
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
  return new URL(id.slice(file.length), pathToFileURL(file)).href;
}
