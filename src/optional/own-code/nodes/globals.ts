/**
 * Replaces the thread's globals with simulated ones during a trial, which is safe because a trial is synchronous. Even
 * code that reaches them indirectly, as with `Function("return this")()`, gets simulated time and randomness.
 *
 * A `PatchSet` undoes the changes after the trial. Its `replace` overwrites properties of an object. Its `snapshot`
 * only records an object, so that any changes that the nodes make to it are undone too.
 */
import { EventEmitter } from "node:events";
import process from "node:process";
import { getDefaultHighWaterMark, setDefaultHighWaterMark } from "node:stream";
import { inspect } from "node:util";
import { TrialFailure } from "../../../shared/errors.js";
import { replaceBuffers } from "./buffers.js";
import { performance, SimulatedDate, uptimeMs, wallMs } from "./clock.js";
import { webcrypto } from "./crypto/web.js";
import { checkFunction, INSTEAD, refused } from "./errors.js";
import { loadMemfs } from "./files/volume.js";
import { checkInternals, replaceZlibWork } from "./internals.js";
import { PatchSet } from "./patch-set.js";
import { replaceLocale } from "./locale.js";
import { guarded, running, runningOrNone, type Callback } from "./loop.js";
import { requireModule, ownProcess } from "./modules.js";
import { defineForEachNode, ownGlobal, realm, resetForwarding } from "./own-global.js";
import { emitWarning, ownConsole, SHARED_BY_NODES } from "./process.js";
import { checkQueues, outsideMicrotask } from "./queues.js";
import { randomUnit } from "./random.js";
import { ownCopy } from "./stand-ins.js";
import { timeoutSignal, timers } from "./timers.js";
import { ofUndici, WEB_NAMES } from "./web/fetch.js";

/** Globals to snapshot, as libraries tend to patch them. Reading every global would load unneeded parts of Node. */
const OFTEN_PATCHED_GLOBALS =
  `Object Function Array String Number Boolean Symbol BigInt RegExp Date Error Promise Map Set WeakMap WeakSet Math JSON
  Reflect ArrayBuffer DataView Uint8Array Iterator Buffer Event EventTarget AbortController AbortSignal
  TypeError RangeError SyntaxError AggregateError Int8Array Int16Array Int32Array Uint16Array Uint32Array
  Uint8ClampedArray Float32Array Float64Array BigInt64Array BigUint64Array URLSearchParams TextEncoder TextDecoder
  ReadableStream WritableStream TransformStream`.split(/\s+/);
/** Prototypes without a global name. Polyfills add iterator helpers and `Symbol.asyncDispose` to them. */
const UNNAMED_PROTOTYPES: readonly unknown[] = [[].values(), async function* () {}.prototype].map(
  Object.getPrototypeOf,
);
/** The events of the real `process` that are intercepted during a trial. */
const FAILURE_EVENTS = ["uncaughtException", "unhandledRejection", "rejectionHandled"] as const;
/**
 * "Real work" is a timer, socket or request on the thread's real event loop, which no node may start. This matches its
 * names in `process.getActiveResourcesInfo()`.
 */
const REAL_WORK = /^(Timeout|Immediate|TCP|UDP|FSReq|Process|GetAddrInfo|Connect)/;

/**
 * Runs a trial of nodes. `run` must be synchronous.
 * @param patches the same set as in the nodes' `World`; it is restored at the end
 * @throws InputError when this Node cannot run nodes; TrialFailure when a node reached the real event loop
 */
export async function inSimulation<T>(patches: PatchSet, run: () => T): Promise<T> {
  await loadMemfs();
  checkInternals(new PatchSet());
  // A trial empties Node's promise queue on demand, which is not possible from within a microtask.
  return outsideMicrotask(() => {
    // Work that is already active is not a node's. Nor is the Immediate that Node starts for each uncaught exception.
    const allowedWork = realWork();
    const restoreListeners = redirectFailureEvents(() => allowedWork.push("Immediate"));
    const restoreMethods = redirectProcessMethods();
    try {
      // This check rejects a promise on purpose, so it must precede the listener for rejections.
      checkQueues();
      process.on("unhandledRejection", (error, promise) =>
        runningOrNone()?.uncaught(error, promise),
      );
      // `realm` is the thread's global object.
      for (const name of OFTEN_PATCHED_GLOBALS) patches.snapshot(realm[name]);
      for (const prototype of UNNAMED_PROTOTYPES) patches.snapshot(prototype);
      snapshotSettings(patches);
      replaceMembers(patches);
      replaceGlobals(patches);
      const result = run();
      checkNoRealWork(allowedWork);
      const frozenName = patches.restore();
      if (frozenName !== undefined)
        throw new TrialFailure(
          `a node froze ${frozenName}, a built-in object that all nodes and trials share`,
        );
      return result;
    } finally {
      // This call is for a trial that threw. Restoring a second time does nothing.
      patches.restore();
      // Forget which globals the nodes defined.
      resetForwarding();
      restoreMethods();
      restoreListeners();
    }
  });
}

/** Replaces WeakRef. Garbage collection is not deterministic, so targets are held strongly and finalisers never run. */
class StrongRef {
  readonly #target: unknown;
  constructor(target: unknown) {
    this.#target = target;
  }
  deref(): unknown {
    return this.#target;
  }
}

/** Replaces FinalizationRegistry, and never calls its callback. */
class IdleRegistry {
  register(): void {}
  unregister(): boolean {
    return false;
  }
}

/** A no-op BroadcastChannel. Libraries open one on load to reach other tabs or threads, but a node has neither. */
class LoneChannel extends EventTarget {
  readonly name: string;
  constructor(name: string) {
    super();
    this.name = name;
  }
  postMessage(): void {}
  close(): void {}
  ref(): this {
    return this;
  }
  unref(): this {
    return this;
  }
}

/** For each of the space-separated names, a stub that throws a "not simulated" error with the advice `instead`. */
const refuseAll = (names: string, instead: string): object =>
  Object.fromEntries(names.split(" ").map((name) => [name, refused(name, instead)]));

/** A `File` class whose `lastModified` defaults to the simulated time. */
function datedFile(): typeof File {
  return class extends File {
    constructor(parts: BlobPart[], name: string, options?: FilePropertyBag) {
      super(parts, name, { lastModified: wallMs(), ...options });
    }
  };
}

function replaceGlobals(patches: PatchSet): void {
  const { queueMicrotask, console } = globalThis;
  patches.replace(realm, {
    ...refuseAll("MessageChannel Worker", INSTEAD.threads),
    ...refuseAll("PerformanceObserver PerformanceMark", "use performance.now()"),
    Date: SimulatedDate,
    localStorage: undefined,
    sessionStorage: undefined,
    File: datedFile(),
    // esbuild inserts calls of its helper `__name` into bundled code. A function that a library rebuilds from its
    // `toString()` runs outside the bundle, so it needs the helper as a global.
    __name: (target: object, value: string) =>
      Object.defineProperty(target, "name", { value, configurable: true }),
    WeakRef: StrongRef,
    FinalizationRegistry: IdleRegistry,
    BroadcastChannel: LoneChannel,
  });
  // Each node gets its own copy of these globals when it first reads them.
  const copiedPerNode = {
    ...timers,
    performance,
    crypto: webcrypto,
    navigator: {
      userAgent: "Node.js",
      hardwareConcurrency: 1,
      language: "en-US",
      platform: "linux",
    },
    queueMicrotask: (callback: Callback) => {
      checkFunction(callback);
      // `guarded` treats an error as an uncaught exception of the running node.
      queueMicrotask(() => guarded(callback));
    },
  };
  // A copy shares some nested members with its original, so a node can still change those. Record them too.
  const snapshotDepth = 3;
  patches.snapshot([copiedPerNode, ...SHARED_BY_NODES], snapshotDepth);
  for (const [name, value] of Object.entries(copiedPerNode))
    defineForEachNode(name, () => ownCopy(name, value));
  // `fetch`, `WebSocket` and the like come from the node's own copy of undici, the library that implements them.
  for (const name of WEB_NAMES.filter((each) => each in realm))
    defineForEachNode(name, () => ofUndici(name, requireModule, ownGlobal()));
  Object.defineProperties(realm, {
    process: { get: () => (runningOrNone() ? ownProcess() : process), configurable: true },
    console: { get: () => (runningOrNone() ? ownConsole() : console), configurable: true },
  });
}

/** Replaces the sources of time and randomness in built-in objects. */
function replaceMembers(patches: PatchSet): void {
  const { defineProperty } = Object;
  // A polyfill may add a non-configurable property to a recorded object, which could then not be restored. So make
  // such a property configurable, unless it is already locked.
  patches.replace(Object, {
    defineProperty: (object: object, key: PropertyKey, given: PropertyDescriptor) => {
      const isRemovable =
        patches.has(object) &&
        Reflect.getOwnPropertyDescriptor(object, key)?.configurable !== false;
      return defineProperty(object, key, isRemovable ? { ...given, configurable: true } : given);
    },
  });
  patches.replace(Math, { random: randomUnit });
  patches.replace(Date, { now: wallMs });
  patches.replace(Date.prototype, { constructor: SimulatedDate });
  patches.replace(AbortSignal, { timeout: timeoutSignal });
  patches.replace(Event.prototype, {
    get timeStamp() {
      return uptimeMs();
    },
  });
  replaceBuffers(patches);
  patches.replace(Atomics, {
    wait: refused("Atomics.wait", "use a timer"),
    waitAsync: refused("Atomics.waitAsync", "use a timer"),
  });
  patches.replace(WebAssembly, {
    compile: compileAtOnce,
    instantiate: instantiateAtOnce,
    compileStreaming: undefined,
    instantiateStreaming: undefined,
  });
  patches.replace(URL, { createObjectURL: refused("URL.createObjectURL", "pass the blob itself") });
  patches.replace(Blob.prototype, { stream: streamOfBlob });
  replaceZlibWork(patches, (completion) => running().onInput(completion));
  patches.replace(process.getBuiltinModule("node:buffer"), { File: datedFile() });
  replaceCalendars(patches);
  replaceLocale(patches);
}

/** Replaces `Blob.prototype.stream`, which would wait for the real event loop. */
function streamOfBlob(this: Blob): ReadableStream {
  const pull = async (controller: ReadableByteStreamController): Promise<void> => {
    if (this.size > 0) controller.enqueue(new Uint8Array(await this.arrayBuffer()));
    controller.close();
  };
  return new ReadableStream({ type: "bytes", pull });
}

/** Saves the settings of Node's modules that are not plain properties. */
function snapshotSettings(patches: PatchSet): void {
  const { defaultMaxListeners, captureRejections } = EventEmitter;
  const bytes = getDefaultHighWaterMark(false);
  const objects = getDefaultHighWaterMark(true);
  patches.snapshot(inspect.defaultOptions);
  patches.atRestore(() => {
    Object.assign(EventEmitter, { defaultMaxListeners, captureRejections });
    setDefaultHighWaterMark(false, bytes);
    setDefaultHighWaterMark(true, objects);
  });
}

/** Patches Intl and Temporal, which read the real clock without going through `Date`. */
function replaceCalendars(patches: PatchSet): void {
  const { prototype } = Intl.DateTimeFormat;
  const { format, formatToParts } = Object.getOwnPropertyDescriptors(prototype);
  patches.replace(prototype, {
    get format() {
      const bound = format.get!.call(this) as (date: unknown) => string;
      return (date: unknown = wallMs()) => bound(date);
    },
    formatToParts(date = wallMs()) {
      return formatToParts.value!.call(this, date);
    },
  });
  const now = (realm["Temporal"] as { Now: object } | undefined)?.Now;
  if (now === undefined) return;
  const instead = "use Temporal.Instant.fromEpochMilliseconds(Date.now())";
  const names = Object.getOwnPropertyNames(now);
  patches.replace(
    now,
    Object.fromEntries(names.map((name) => [name, refused(`Temporal.Now.${name}`, instead)])),
  );
}

/** Compiles synchronously, because V8's background compilation finishes at an unpredictable time. */
function compileAtOnce(bytes: BufferSource): Promise<WebAssembly.Module> {
  return new Promise((resolve) => resolve(new WebAssembly.Module(bytes)));
}

async function instantiateAtOnce(
  source: BufferSource | WebAssembly.Module,
  imports?: WebAssembly.Imports,
): Promise<unknown> {
  if (source instanceof WebAssembly.Module) return new WebAssembly.Instance(source, imports);
  const module = await compileAtOnce(source);
  return { module, instance: new WebAssembly.Instance(module, imports) };
}

/**
 * Removes the real `process`'s listeners for `FAILURE_EVENTS`, and passes two of those events to the running node.
 * `inSimulation` adds the listener for the third, "unhandledRejection".
 * @returns a function that restores the original listeners
 */
function redirectFailureEvents(onUncaughtException: () => void): () => void {
  const realProcess: EventEmitter = process;
  const originalListeners = new Map(
    FAILURE_EVENTS.map((name) => [name, realProcess.rawListeners(name) as Callback[]]),
  );
  for (const name of FAILURE_EVENTS) realProcess.removeAllListeners(name);
  // With --unhandled-rejections=strict, unhandled rejections also arrive here first.
  process.on("uncaughtException", (error) => {
    onUncaughtException();
    runningOrNone()?.uncaught(error);
  });
  process.on("rejectionHandled", (promise) =>
    runningOrNone()?.events?.emit("rejectionHandled", promise),
  );
  return () => {
    for (const [name, listeners] of originalListeners) {
      realProcess.removeAllListeners(name);
      for (const listener of listeners) realProcess.on(name, listener);
    }
  };
}

/**
 * Node's own modules call methods of the real `process`. This makes those calls apply to the running node.
 * @returns a function that restores the original methods
 */
function redirectProcessMethods(): () => void {
  const originals = Object.getOwnPropertyDescriptors(process);
  const nextTick = process.nextTick.bind(process);
  process.cwd = () => (runningOrNone() ? "/" : originals.cwd.value!.call(process));
  // Guard callbacks, including those from streams and EventTarget: a throw would corrupt Node's async id stack.
  process.nextTick = (callback: Callback, ...values: unknown[]) => {
    checkFunction(callback);
    if (runningOrNone() === undefined) nextTick(callback, ...values);
    else nextTick(guarded, callback, values);
  };
  process.emitWarning = (...values: unknown[]) =>
    runningOrNone() && emitWarning(...(values as [string]));
  return () => {
    Object.defineProperties(process, {
      nextTick: originals.nextTick,
      emitWarning: originals.emitWarning,
      cwd: originals.cwd,
    });
  };
}

const realWork = (): string[] =>
  process.getActiveResourcesInfo().filter((kind) => REAL_WORK.test(kind));

/** Fails the trial if more real timers, sockets or requests of some kind are active than `allowedWork` lists. */
function checkNoRealWork(allowedWork: readonly string[]): void {
  const count = (kinds: readonly string[], kind: string): number =>
    kinds.filter((each) => each === kind).length;
  const after = realWork();
  const started = after.find((kind) => count(after, kind) > count(allowedWork, kind));
  if (started === undefined) return;
  throw new TrialFailure(`a node started a real ${started}, which the trial cannot wait for`);
}
