/**
 * Lets Node load a suite as native ES modules, while Vite resolves and transforms them in another process. Vite's
 * module runner is avoided because it turns every use of an import into a getter call, which would slow JavaScript but
 * not WASM.
 *
 * Each request to that process is about a `Link`: one import, as [specifier, id of the importing module]. The answer,
 * `Linked`, has the import's URL, and also the module's source if Vite has transformed it.
 */
import { createRequire, isBuiltin, registerHooks } from "node:module";
import { connect } from "node:net";
import { json } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { generated } from "../../../../shared/loader/generated.js";
import { isRequired } from "../../../../shared/loader/require.js";
import { COMMON_NAMES } from "../../../../shared/loader/syntax.js";
import { onServiceThread } from "../../../../shared/service-thread.js";
import type {
  Link,
  Linked,
  LoadedSettings,
  TestSettings,
  ViteReply,
  ViteRequest,
} from "./messages.js";

export interface ViteClient {
  /** The project's Vitest options. */
  readonly settings: TestSettings;
  /** The URL under which a file is imported. */
  urlOf(file: string): string;
}

/** The URL prefix of a generated ES module that wraps a CommonJS package; see `commonJsWrapperSource`. */
const INTEROP = "hearsay:commonjs#";

/**
 * Registers module hooks that get the suite's modules from the Vite process.
 * @param socket the path on which that process listens
 * @param hasInterop whether all properties of a CommonJS package can be imported by name, as in vitest
 */
export async function connectVite(
  socket: string,
  suite: string,
  hasInterop: boolean,
): Promise<ViteClient> {
  // Only hearsay's thread may connect in a restricted process. Any other may never need that thread.
  const reply = process.permission ? blockingAsk(socket, { suite }) : await ask(socket, { suite });
  const settings = resultOf(reply) as LoadedSettings;
  // The first reply also has all imports that the suite's earlier processes have resolved. They fill the two caches.
  const linkedByKey = new Map(settings.links);
  const transformedByUrl = new Map(settings.modules);
  /** Resolves an import to its URL, from the cache or by asking Vite, and keeps the transformed module for `load`. */
  const resolveImport = (link: Link): string => {
    const key = JSON.stringify(link);
    const linked = (linkedByKey.get(key) ??
      resultOf(blockingAsk(socket, { suite, link }))) as Linked;
    linkedByKey.set(key, linked);
    if (linked.module !== undefined) transformedByUrl.set(linked.url, linked.module);
    return linked.isCommonJs === true && hasInterop ? INTEROP + linked.url : linked.url;
  };
  registerHooks({
    resolve(specifier, context, next) {
      if (isRequired(context)) return next(specifier, context);
      if (specifier.startsWith(COMMON_NAMES)) return next(specifier, context);
      if (transformedByUrl.has(specifier)) return { url: specifier, shortCircuit: true };
      const importer = transformedByUrl.get(context.parentURL ?? "");
      // Node resolves the imports of any module that Vite has not transformed.
      if (importer === undefined || isBuiltin(specifier)) return next(specifier, context);
      const url = resolveImport([specifier, importer.id]);
      const isLoadedByHook = transformedByUrl.has(url) || url.startsWith(INTEROP);
      return isLoadedByHook ? { url, shortCircuit: true } : next(url, context);
    },
    load(url, context, next) {
      if (url.startsWith(INTEROP)) return generated(commonJsWrapperSource(url));
      const found = transformedByUrl.get(url);
      if (found === undefined) return next(url, context);
      const isRequireOfEsModule = isRequired(context) && found.format === "module";
      if (isRequireOfEsModule) return next(url, context);
      return { format: found.format, source: found.source, shortCircuit: true };
    },
  });
  const noImporter = null;
  return { settings, urlOf: (file) => resolveImport([file, noImporter]) };
}

/**
 * Wraps a CommonJS package as an ES module that exports all its properties. Node alone detects exports statically, and
 * misses lodash's, for example. Each property gets a line such as `const _0 = all["map"]; export { _0 as "map" };`.
 */
function commonJsWrapperSource(url: string): string {
  const file = fileURLToPath(url.slice(INTEROP.length));
  const names = Object.keys(Object(createRequire(file)(file)) as object)
    .filter((name) => name !== "default")
    .map((name) => JSON.stringify(name));
  return [
    `import { createRequire } from "node:module";`,
    `const file = ${JSON.stringify(file)}, all = createRequire(file)(file);`,
    `export default all?.__esModule && "default" in all ? all.default : all;`,
    ...names.map((name, at) => `const _${at} = all[${name}]; export { _${at} as ${name} };`),
  ].join("\n");
}

function lineOf(request: ViteRequest): string {
  return `${JSON.stringify(request)}\n`;
}

function resultOf({ result, error }: ViteReply): unknown {
  if (error !== undefined) throw new Error(error);
  return result;
}

function ask(socket: string, request: ViteRequest): Promise<ViteReply> {
  const connection = connect(socket);
  connection.write(lineOf(request));
  return json(connection) as Promise<ViteReply>;
}

const RELAY = `(socket, line) => {
  const connection = require("node:net").connect(socket);
  connection.write(line);
  const failed = (error) => ({ error: "Vite did not respond: " + error.message });
  return require("node:stream/consumers").json(connection).catch(failed);
}`;

/** Module hooks are synchronous and cannot await a socket, so another thread uses the socket while this one waits. */
function blockingAsk(socket: string, request: ViteRequest): ViteReply {
  return onServiceThread(RELAY, socket, lineOf(request)) as ViteReply;
}
