/**
 * Calls an AssemblyScript function through its bindings, the JavaScript that its compiler generates. The bindings copy
 * arrays, strings and objects into the module's memory, but never copy changes back. To do that, a hook between the
 * bindings and the WASM export reads the addresses of the arguments:
 *
 *   caller --(args: JavaScript values)--> bindings --(passed: numbers and addresses)--> hook --> WASM export
 */
import { isDeepStrictEqual } from "node:util";
import type { Glue, Work } from "./declaration.js";
import { readersOf, type Reader } from "./heap-readers.js";
import { isReference, parameterTypes } from "./heap-types.js";

type Exports = Readonly<Record<string, unknown>>;

export interface Hook {
  /** The exports of the instance itself. */
  readonly exports: Exports;
  /** The function's export, which takes addresses. */
  readonly raw: Work;
  /** The type of each parameter. */
  readonly parameters: readonly string[];
  /** The text of the bindings' .d.ts file. */
  readonly types: string;
  /** The bindings call this instead of `raw`, unless it is null. */
  instead: Work | null;
}

/** The compiler's output, imported and read. */
interface Built {
  readonly bindings: unknown;
  readonly module: Uint8Array<ArrayBuffer>;
  readonly types: string;
}

/**
 * Instantiates the module through its bindings. To insert the hook, it briefly patches `WebAssembly.instantiate`.
 * @returns the exports of the bindings, and the hook, which is null for a function that takes only numbers
 */
export async function hookedBindings(
  { bindings, module, types }: Built,
  name: string,
  imports: WebAssembly.Imports = {},
): Promise<{ readonly exports: Exports; readonly hook: Hook | null }> {
  const generated = bindings as {
    instantiate(module: WebAssembly.Module, imports: object): Promise<Exports>;
  };
  const compiled = await WebAssembly.compile(module);
  const parameters = parameterTypes(types, name);
  let hook: Hook | null = null;
  const { instantiate } = WebAssembly;
  const instantiateWithHook = async (
    ...args: [WebAssembly.Module, WebAssembly.Imports]
  ): Promise<object> => {
    const { exports } = await instantiate(...args);
    const raw = exports[name] as Work;
    const created: Hook = { exports, raw, parameters, types, instead: null };
    hook = created;
    const call: Work = (...passed) =>
      created.instead === null ? raw(...passed) : created.instead(...passed);
    return { exports: Object.freeze({ ...exports, [name]: call }) };
  };
  // The patch can be undone right away, because the bindings instantiate the module before their first await.
  if (parameters.some(isReference))
    Object.assign(WebAssembly, { instantiate: instantiateWithHook });
  const pending = generated.instantiate(compiled, imports);
  Object.assign(WebAssembly, { instantiate });
  return { exports: await pending, hook };
}

/** A function with a hook, and what is known about its arguments. */
interface HookedFunction {
  /** The function that the bindings export. */
  readonly work: Work;
  readonly hook: Hook;
  /** The positions of the arguments that are passed by address. */
  readonly referenceIndexes: readonly number[];
  /** The positions of the arguments that a call has been seen to change. `checkedCall` adds to it. */
  readonly changedIndexes: number[];
  /**
   * One reader per parameter. `reader(address)` returns the value in the module's memory, and `reader(address, target)`
   * copies that value into the JavaScript value `target`.
   */
  readonly readers: () => readonly Reader[];
}

/**
 * Provides the three ways in which a benchmark calls the function:
 * - `checked` finds out which arguments a call changes, and copies them back.
 * - `timed` copies back those same arguments, without the cost of comparing.
 * - `resident` copies nothing per call. `place` puts the arguments into the module's memory beforehand.
 * @param work the function that the bindings export
 */
export function withBindings(work: Work, hook: Hook): Glue {
  const { exports, parameters } = hook;
  const referenceIndexes = [...parameters.keys()].filter((at) => isReference(parameters[at]!));
  const changedIndexes: number[] = [];
  let cachedReaders: readonly Reader[] | undefined;
  const readers = (): readonly Reader[] =>
    (cachedReaders ??= readersOf(hook.types, parameters, exports["memory"] as WebAssembly.Memory));
  const hooked: HookedFunction = { work, hook, referenceIndexes, changedIndexes, readers };
  return {
    checked: (...args) => checkedCall(hooked, args),
    timed: () => (changedIndexes.length === 0 ? work : makeCopyBackCall(hooked)),
    addsCopyBack: () => changedIndexes.length > 0,
    resident: (sampleArgs) => ({
      call: withArgumentCount(hook, sampleArgs.length),
      place: (args, old = []) => placeArguments(hooked, args, old),
    }),
  };
}

/** Calls the bindings with `args`, and makes them call `instead` in place of the WASM export. */
function callIntercepted(work: Work, hook: Hook, instead: Work, args: readonly unknown[]): unknown {
  hook.instead = instead;
  try {
    return work(...args);
  } finally {
    hook.instead = null;
  }
}

/** Calls the function, copies back the arguments that it changed, and adds them to `changedIndexes`. */
function checkedCall(
  { work, hook, referenceIndexes, changedIndexes, readers }: HookedFunction,
  args: readonly unknown[],
): unknown {
  const { raw } = hook;
  // Compare the module's copy before and after the call, because copying in may already round a number.
  const callAndCompare: Work = (...passed) => {
    const givenReferences = referenceIndexes.filter((at) => at < args.length);
    const before = givenReferences.map((at) => readers()[at]!(passed[at]));
    const result = raw(...passed);
    for (const [index, at] of givenReferences.entries()) {
      const reader = readers()[at]!;
      if (isDeepStrictEqual(before[index], reader(passed[at]))) continue;
      if (!changedIndexes.includes(at)) changedIndexes.push(at);
      reader(passed[at], args[at]); // Copies the change back.
    }
    return result;
  };
  return callIntercepted(work, hook, callAndCompare, args);
}

/** Makes the function for timed calls. They share one interceptor, so that no call allocates a closure. */
function makeCopyBackCall({ work, hook, changedIndexes, readers }: HookedFunction): Work {
  const { raw } = hook;
  const argumentReaders = readers();
  let currentArgs: readonly unknown[] = [];
  const callAndCopyBack: Work = (...passed) => {
    const result = raw(...passed);
    for (const at of changedIndexes) argumentReaders[at]!(passed[at], currentArgs[at]);
    return result;
  };
  return (...args) => {
    currentArgs = args;
    return callIntercepted(work, hook, callAndCopyBack, args);
  };
}

/**
 * Copies arguments into the module's memory, and pins them so that its garbage collector keeps them.
 * @param old an earlier result of this function, whose arguments are released
 * @returns the numbers and addresses to pass to the WASM export
 */
function placeArguments(
  { work, hook, referenceIndexes }: HookedFunction,
  args: readonly unknown[],
  old: readonly unknown[],
): unknown[] {
  const { exports } = hook;
  const callOnEachAddress = (name: "__pin" | "__unpin", passed: readonly unknown[]): void => {
    for (const at of referenceIndexes) if (passed[at]) (exports[name] as Work)(passed[at]);
  };
  callOnEachAddress("__unpin", old);
  // Let the bindings copy the arguments in, but only capture their addresses instead of running the function.
  let placed: unknown[] = [];
  const captureAddresses: Work = (...passed) => {
    placed = passed;
    // This dummy result converts to a number, a bigint or null, so it suits any return type.
    return false;
  };
  callIntercepted(work, hook, captureAddresses, args);
  // Pin only now, since the bindings pin arguments during the call and pinning twice is an error.
  callOnEachAddress("__pin", placed);
  return placed;
}

/** A function with optional parameters must be told how many it gets. */
function withArgumentCount({ raw, exports }: Hook, count: number): Work {
  const setArgumentsLength = exports["__setArgumentsLength"] as Work | undefined;
  if (setArgumentsLength === undefined) return raw;
  return (...passed) => {
    setArgumentsLength(count);
    return raw(...passed);
  };
}
