/**
 * Implements `require` for built-in modules. Each is either simulated, passed through unchanged, or unsupported
 * ("refused"). Libraries import more than they use, so a refused module still loads, but its functions throw.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { builtinModules, isBuiltin } from "node:module";
import process from "node:process";
import { notFound, resolveHost } from "./addresses.js";
import { performance } from "./clock.js";
import { crypto, privateKeys } from "./crypto/module.js";
import { dgram } from "./dgram.js";
import { coded, INSTEAD, refusal, refused } from "./errors.js";
import { fs, fsPromises } from "./files/module.js";
import { perNode, running, withCallback, type Callback } from "./loop.js";
import { net } from "./net/module.js";
import { ownGlobal } from "./own-global.js";
import { newProcess, os, ownConsole } from "./process.js";
import { ownCopy, withOwnCopies } from "./stand-ins.js";
import { timerPromises, timers } from "./timers.js";
import { ofUndici, WEB_NAMES } from "./web/fetch.js";
import { httpModule, replaceHttp } from "./web/http.js";
import { tls } from "./web/tls.js";

type Members = Record<string, unknown>;

/** Modules without clocks, randomness or I/O, which nodes can use unchanged. */
const PURE =
  /^(assert|buffer|constants|events|path|punycode|querystring|readline|stream|string_decoder|url|util)(\/|$)/;
/** Modules that are stubbed without being loaded, because loading them changes the process or fails in a worker. */
const NEVER_LOADED =
  /^(_|cluster|domain|inspector|quic|repl|sea|sqlite|sys|test|trace_events|wasi)/;

const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/^(http2|tls|quic)$/, INSTEAD.network],
  [/^sqlite/, INSTEAD.files],
  [/^(child_process|cluster|worker_threads)$/, INSTEAD.threads],
  [/^dns/, "use dns.lookup"],
  [/^async_hooks$/, "use AsyncLocalStorage"],
  [/^perf_hooks$/, "use performance.now()"],
  [/^crypto$/, "use createECDH, generateKeyPair, sign or a symmetric cipher"],
];

const real = (name: string): Members => process.getBuiltinModule(`node:${name}`) as Members;
const pick = (name: string, test: RegExp): Members =>
  Object.fromEntries(
    Object.keys(real(name))
      .filter((key) => test.test(key))
      .map((key) => [key, real(name)[key]]),
  );
const nothing = (): void => undefined;

/** The members of modules that work in a node. All others are refused. */
const SIMULATED: Readonly<Record<string, () => object>> = {
  crypto: () => crypto,
  dgram: () => dgram,
  net: () => net,
  os: () => os,
  timers: () => ({ ...timers, promises: requireModule("timers/promises") }),
  "timers/promises": () => timerPromises,
  perf_hooks: () => ({ performance }),
  dns: () => ({ lookup, promises: requireModule("dns/promises") }),
  "dns/promises": () => ({ lookup: promisedLookup }),
  fs: () => ({ ...fs(), promises: requireModule("fs/promises") }),
  "fs/promises": fsPromises,
  http: () => httpModule("http", () => requireModule("http")),
  https: () => httpModule("https", () => requireModule("https")),
  tls: () => tls,
  tty: () => ({ isatty: () => false }),
  cluster: () => ({ isPrimary: true, isMaster: true, isWorker: false, on: nothing }),
  worker_threads: () => ({
    isMainThread: true,
    threadId: 0,
    parentPort: null,
    workerData: null,
    markAsUncloneable: nothing,
  }),
  module: () => ({
    createRequire: () => ownCopy("require", requireModule),
    isBuiltin,
    builtinModules,
  }),
  v8: () => pick("v8", /^(de)?serialize$/),
  // Everything except the upper-case constants, which `refusedModule` copies.
  zlib: () => pick("zlib", /^(?![A-Z_\d]+$)/),
  async_hooks: () => ({
    ...pick("async_hooks", /^AsyncResource$|^executionAsync(Resource|Id)$/),
    AsyncLocalStorage: Storage,
  }),
  diagnostics_channel: ownChannels,
};

/** Propagating async context is slow, so a node only starts doing it when it creates its first storage. */
class Storage<T> extends AsyncLocalStorage<T> {
  constructor(...values: ConstructorParameters<typeof AsyncLocalStorage<T>>) {
    super(...values);
    running().keepsContext = true;
    // Before Node 24, a storage that stays enabled slows down each later promise of the thread.
    running().world.patches.atRestore(() => this.disable());
  }
}

function lookUpHost(
  host: string,
  options: unknown,
): { address: string; family: number }[] | object {
  const address = resolveHost(host);
  if (address === undefined) throw notFound(host);
  const entry = { address, family: address.includes(":") ? 6 : 4 };
  return (options as { all?: boolean } | undefined)?.all === true ? [entry] : entry;
}

function promisedLookup(host: string, options?: unknown): Promise<object> {
  return new Promise((resolve) => resolve(lookUpHost(host, options)));
}

/** Replaces `dns.lookup`. The callback receives (error, address, family), or (error, entries) with `all: true`. */
function lookup(host: string, ...values: unknown[]): void {
  const done = values.pop() as Callback;
  withCallback(lookUpHost)(host, values[0], (error: unknown, entry: Members) => {
    if (error !== null || Array.isArray(entry)) done(error, entry);
    else done(null, ...Object.values(entry));
  });
}

Object.assign(lookup, { [Symbol.for("nodejs.util.promisify.custom")]: promisedLookup });

/** Channel names are global to the thread, so each node maps them to its own symbols. */
function ownChannels(): Members {
  const channels = real("diagnostics_channel") as Record<string, Callback>;
  const symbols = new Map<unknown, symbol>();
  const symbolOf = (name: unknown): symbol => {
    if (!symbols.has(name)) symbols.set(name, Symbol(String(name)));
    return symbols.get(name)!;
  };
  const functionsByName = ["channel", "subscribe", "unsubscribe", "hasSubscribers"].map((key) => [
    key,
    (name: unknown, listener: unknown) => channels[key]!(symbolOf(name), listener),
  ]);
  const tracingChannels = (name: string): object =>
    Object.fromEntries(
      ["start", "end", "asyncStart", "asyncEnd", "error"].map((event) => [
        event,
        channels["channel"]!(symbolOf(`tracing:${name}:${event}`)),
      ]),
    );
  return {
    ...(Object.fromEntries(functionsByName) as Members),
    tracingChannel: (name: unknown) =>
      channels["tracingChannel"]!(typeof name === "string" ? tracingChannels(name) : name),
  };
}

/** A cache of stubs for unsupported modules. They are stateless, so nodes can share them. */
const refusedModules = new Map<string, Members>();

/** Builds a stub that keeps the module's constants, and whose functions throw a "not simulated" error. */
function refusedModule(name: string): Members {
  const instead = ADVICE.find(([test]) => test.test(name))?.[1] ?? INSTEAD.none;
  const refuse = (key: string): unknown => refused(`${key} of node:${name}`, instead);
  if (NEVER_LOADED.test(name)) {
    // The real members are unknown, so every name gets a stub, except those that `import` and `await` look for.
    const get = (_: object, key: PropertyKey): unknown =>
      typeof key === "string" && !/^(__esModule|then|default)$/.test(key) ? refuse(key) : undefined;
    return Object.create(new Proxy({}, { get })) as Members;
  }
  const members: Members = {};
  for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(real(name)))) {
    const isConstant =
      /^(constants|codes|[A-Z][A-Z\d_]+)$/.test(key) && typeof value !== "function";
    if (isConstant) members[key] = value;
    else if (!key.startsWith("_") && key !== "prototype") members[key] = refuse(key);
  }
  return members;
}

/** node:http also exports some classes of undici, such as WebSocket. They load when a node first reads one. */
function withWebClasses(module: object): object {
  for (const name of WEB_NAMES.filter((each) => each in module)) {
    const get = (): unknown => ofUndici(name, requireModule, ownGlobal());
    Object.defineProperty(module, name, { get, enumerable: true, configurable: true });
  }
  return module;
}

/** A patch that makes readline always treat CR LF as one line break, because `crlfDelay` is measured in real time. */
function crlfDelayPatch(): readonly [object, object] {
  const { prototype } = process.getBuiltinModule("node:readline").Interface;
  const members = {
    get crlfDelay() {
      return Infinity;
    },
    set crlfDelay(_) {},
  };
  return [Object.getPrototypeOf(prototype) as object, members];
}

/** Builds the running node's version of a built-in module, and applies the patches that it needs in this trial. */
function load(name: string): unknown {
  if (name === "process") return ownProcess();
  if (name === "console") return ownConsole();
  if (name === "path") return load("path/posix");
  const { patches } = running().world;
  // Patch private keys once per trial: after the first load, the snapshot of `simulated` below includes `crypto`.
  if (name === "crypto" && !patches.has(crypto)) patches.replace(...privateKeys());
  if (name === "http" || name === "https") replaceHttp(patches, name);
  if (PURE.test(name)) {
    patches.snapshot(real(name), 1);
    if (name.startsWith("readline")) patches.replace(...crlfDelayPatch());
    return real(name);
  }
  if (!refusedModules.has(name)) refusedModules.set(name, refusedModule(name));
  const refusals = refusedModules.get(name)!;
  const simulated = SIMULATED[name]?.() ?? {};
  // Class prototypes are shared between nodes, so snapshot them on the first load in a trial.
  // The cached `refusals` object is in the snapshot only as a marker that this has been done.
  if (!patches.has(refusals)) patches.snapshot([refusals, simulated], 2);
  const module = withOwnCopies(simulated, refusals);
  return name === "http" ? withWebClasses(module) : module;
}

const loaded = perNode(() => new Map<string, unknown>());

/** The `require` of all nodes. */
export function requireModule(specifier: string): unknown {
  const name = specifier.replace(/^node:/, "");
  if (name.endsWith(".node"))
    throw refusal(`the native add-on ${specifier}`, "use a JavaScript or WebAssembly package");
  if (!isBuiltin(`node:${name}`)) {
    const why = "it is not installed, or is not referenced by an import or a static require()";
    throw coded("MODULE_NOT_FOUND", `Cannot find module '${specifier}': ${why}`);
  }
  const modules = loaded();
  if (!modules.has(name)) modules.set(name, load(name));
  return modules.get(name);
}

/** Called by the stubs that the bundler generates for native add-ons. */
requireModule.noteRefusal = (message: string): void => running().world.noteRefusal(message);
requireModule.resolve = refused("require.resolve", "import the file");

/** The `process` of the running node. */
export const ownProcess = perNode(() =>
  newProcess((name) => (isBuiltin(name) ? requireModule(name) : undefined)),
);
