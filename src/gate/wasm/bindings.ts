/**
 * Calls AssemblyScript through its own bindings. They copy arguments into the module, but never back. So a hook between
 * the bindings and the export reads the addresses of the arguments.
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
  /** The type of each parameter, and the bindings' declarations. */
  readonly parameters: readonly string[];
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
  const glue = bindings as {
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
    const created: Hook = (hook = { exports, raw, parameters, types, instead: null });
    const call: Work = (...passed) =>
      created.instead === null ? raw(...passed) : created.instead(...passed);
    return { exports: Object.freeze({ ...exports, [name]: call }) };
  };
  // The patch can be undone right away, because the bindings instantiate the module before their first await.
  if (parameters.some(isReference))
    Object.assign(WebAssembly, { instantiate: instantiateWithHook });
  const pending = glue.instantiate(compiled, imports);
  Object.assign(WebAssembly, { instantiate });
  return { exports: await pending, hook };
}

/**
 * Makes glue that calls through the bindings, and copies back the arguments that the call changes. `args` are the
 * caller's JavaScript values, and `passed` is what the bindings turn them into: numbers and addresses. Each kind of
 * call puts its own function between the bindings and the export, through `callIntercepted`:
 * - a checked call finds the changed arguments, and copies them back (`detectChanges`);
 * - a timed call copies back those same arguments without comparing, if there are any (`makeCopyBackCall`);
 * - `place` only captures the addresses.
 * @param work the function that the bindings export
 */
export function withBindings(work: Work, hook: Hook): Glue {
  const { raw, exports, parameters } = hook;
  const referenceIndexes = [...parameters.keys()].filter((at) => isReference(parameters[at]!));
  // The arguments that a checked call has changed. Timed calls copy back only these.
  const changedIndexes: number[] = [];
  let cachedReaders: readonly Reader[] | undefined;
  const readers = (): readonly Reader[] =>
    (cachedReaders ??= readersOf(hook.types, parameters, exports["memory"] as WebAssembly.Memory));
  const callIntercepted = (instead: Work, args: readonly unknown[]): unknown => {
    hook.instead = instead;
    try {
      return work(...args);
    } finally {
      hook.instead = null;
    }
  };
  // Compare the module's copy before and after the call, because copying in may already round a number.
  const detectChanges =
    (args: readonly unknown[]): Work =>
    (...passed) => {
      // Reads an argument from the module's memory. With `into`, it also overwrites that JavaScript value.
      const read = (at: number, into?: unknown): unknown => readers()[at]!(passed[at], into);
      const givenReferences = referenceIndexes.filter((at) => at < args.length);
      const before = givenReferences.map((at) => read(at));
      const result = raw(...passed);
      for (const [index, at] of givenReferences.entries()) {
        if (isDeepStrictEqual(before[index], read(at))) continue;
        if (!changedIndexes.includes(at)) changedIndexes.push(at);
        // Reading into the caller's argument overwrites it, which copies the change back.
        read(at, args[at]);
      }
      return result;
    };
  const makeCopyBackCall = (): Work => {
    const argumentReaders = readers();
    let currentArgs: readonly unknown[] = [];
    const instead: Work = (...passed) => {
      const result = raw(...passed);
      for (const at of changedIndexes) argumentReaders[at]!(passed[at], currentArgs[at]);
      return result;
    };
    return (...args) => callIntercepted(instead, (currentArgs = args));
  };
  return {
    checked: (...args) => callIntercepted(detectChanges(args), args),
    timed: () => (changedIndexes.length === 0 ? work : makeCopyBackCall()),
    addsCopyBack: () => changedIndexes.length > 0,
    // Resident arguments stay in the module's memory between calls. `place` copies them in, releases the `old`
    // addresses, and returns the new ones.
    resident: ({ length }) => ({
      call: withArgumentCount(hook, length),
      place(args, old = []) {
        const forEachReference = (name: string, passed: readonly unknown[]): void => {
          for (const at of referenceIndexes) if (passed[at]) (exports[name] as Work)(passed[at]);
        };
        let placed: unknown[] = [];
        forEachReference("__unpin", old);
        // Let the bindings copy the arguments in, but only capture their addresses instead of running the function.
        // The dummy result `false` converts to a number, a bigint or null, so it suits any return type.
        callIntercepted((...passed) => {
          placed = passed;
          return false;
        }, args);
        // Pin only now, since the bindings pin arguments during the call and pinning twice is an error.
        forEachReference("__pin", placed);
        return placed;
      },
    }),
  };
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
