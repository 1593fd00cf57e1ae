/**
 * Implements `require` for built-in modules. Each is either simulated, passed through unchanged, or unsupported
 * ("refused"). Libraries import more than they use, so a refused module still loads, but its functions throw.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { builtinModules, isBuiltin } from "node:module";
import process from "node:process";
import { notFound, resolveHost } from "./addresses.js";
import { performance } from "./clock.js";
import { crypto, privateKeyExportPatch } from "./crypto/module.js";
import { dgram } from "./dgram.js";
import { coded, INSTEAD, refusal, refused } from "./errors.js";
import { fs, fsPromises } from "./files/module.js";
import { perNode, running, withCallback, type Callback } from "./loop.js";
import { net } from "./net/module.js";
import { ownGlobal } from "./own-global.js";
import type { PatchSet } from "./patch-set.js";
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

/** What the error of a refused function recommends instead, by module name. */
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
/** The members of a real module whose names match `test`. */
const pick = (name: string, test: RegExp): Members =>
  Object.fromEntries(
    Object.keys(real(name))
      .filter((key) => test.test(key))
      .map((key) => [key, real(name)[key]]),
  );
const nothing = (): void => undefined;
/** Matches any name except one in upper case, such as Z_FINISH. `refusedModule` copies those constants. */
const NOT_A_CONSTANT = /^(?![A-Z_\d]+$)/;

/** For each module, a function that returns the members that work in a node. Its other members are refused. */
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
  zlib: () => pick("zlib", NOT_A_CONSTANT),
  async_hooks: () => ({
    ...pick("async_hooks", /^AsyncResource$|^executionAsync(Resource|Id)$/),
    AsyncLocalStorage: Storage,
  }),
  diagnostics_channel: ownChannels,
};

/** A node's AsyncLocalStorage. Propagating async context is slow, so a node only starts with its first instance. */
class Storage<T> extends AsyncLocalStorage<T> {
  constructor(...values: ConstructorParameters<typeof AsyncLocalStorage<T>>) {
    super(...values);
    running().keepsContext = true;
    // A store must not stay in the thread's context after the trial.
    running().world.patches.atRestore(() => this.disable());
  }
}

interface HostEntry {
  readonly address: string;
  readonly family: number;
}

function lookUpHost(host: string, options: unknown): HostEntry | HostEntry[] {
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
  const options = values[0];
  // `withCallback` turns a synchronous function into one that reports its result later, to a callback.
  withCallback(lookUpHost)(host, options, (error: unknown, found: HostEntry | HostEntry[]) => {
    if (error !== null || Array.isArray(found)) done(error, found);
    else done(null, found.address, found.family);
  });
}

Object.assign(lookup, { [Symbol.for("nodejs.util.promisify.custom")]: promisedLookup });

/**
 * Builds one node's node:diagnostics_channel. Channel names are global to the thread, so nodes would hear each other.
 * These functions call the real ones with a symbol, private to the node, in place of each name.
 */
function ownChannels(): Members {
  const channels = real("diagnostics_channel") as Record<string, Callback>;
  const symbols = new Map<unknown, symbol>();
  const symbolOf = (name: unknown): symbol => {
    return symbols.getOrInsertComputed(name, () => Symbol(String(name)));
  };
  const withOwnSymbol = (functionName: string) => (name: unknown, listener: unknown) =>
    channels[functionName]!(symbolOf(name), listener);
  // A tracing channel is a set of five channels. Node accepts either the set's name or the channels themselves.
  const tracingChannels = (name: string): object =>
    Object.fromEntries(
      ["start", "end", "asyncStart", "asyncEnd", "error"].map((event) => [
        event,
        channels["channel"]!(symbolOf(`tracing:${name}:${event}`)),
      ]),
    );
  return {
    channel: withOwnSymbol("channel"),
    subscribe: withOwnSymbol("subscribe"),
    unsubscribe: withOwnSymbol("unsubscribe"),
    hasSubscribers: withOwnSymbol("hasSubscribers"),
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
    // The proxy is the prototype, so it answers only for names that are not added to the module later.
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

/** Makes readline always treat CR LF as one line break, because `crlfDelay` is measured in real time. */
function replaceCrlfDelay(patches: PatchSet): void {
  const { prototype } = process.getBuiltinModule("node:readline").Interface;
  patches.replace(Object.getPrototypeOf(prototype) as object, {
    get crlfDelay() {
      return Infinity;
    },
    set crlfDelay(_) {},
  });
}

/**
 * Builds the running node's version of a built-in module. Parts of it are shared by all nodes and trials. So the
 * trial's `patches` takes a snapshot of their properties, and restores those after the trial.
 */
function load(name: string): unknown {
  if (name === "process") return ownProcess();
  if (name === "console") return ownConsole();
  if (name === "path") return load("path/posix");
  const { patches } = running().world;
  return PURE.test(name) ? loadPure(name, patches) : loadSimulated(name, patches);
}

function loadPure(name: string, patches: PatchSet): Members {
  // The snapshot covers the module and one level of its members.
  patches.snapshot(real(name), 1);
  if (name.startsWith("readline")) replaceCrlfDelay(patches);
  return real(name);
}

/** Combines the module's simulated members, if it has any, with stubs for all the others. */
function loadSimulated(name: string, patches: PatchSet): object {
  // On a trial's first load, before `crypto` has a snapshot, make private keys refuse an export with a random salt.
  if (name === "crypto" && !patches.has(crypto)) patches.replace(...privateKeyExportPatch());
  if (name === "http" || name === "https") replaceHttp(patches, name);
  const stubs = refusedModules.getOrInsertComputed(name, () => refusedModule(name));
  const simulated = SIMULATED[name]?.() ?? {};
  // Nodes share the prototypes of simulated classes, so each trial takes one snapshot. Its two levels are the objects
  // in the array, and their members. The test uses `stubs`, because `simulated` may be a new object on each load.
  const hasSnapshot = patches.has(stubs);
  if (!hasSnapshot) patches.snapshot([stubs, simulated], 2);
  // The node gets its own copy of a simulated member when it first reads it.
  const module = withOwnCopies(simulated, stubs);
  return name === "http" ? withWebClasses(module) : module;
}

/** The modules that the running node has loaded, by name. */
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
  return modules.getOrInsertComputed(name, () => load(name));
}

/** Called by the stubs that the bundler generates for native add-ons. */
requireModule.noteRefusal = (message: string): void => running().world.noteRefusal(message);
requireModule.resolve = refused("require.resolve", "import the file");

/** The `process` of the running node. */
export const ownProcess = perNode(() =>
  newProcess((name) => (isBuiltin(name) ? requireModule(name) : undefined)),
);
