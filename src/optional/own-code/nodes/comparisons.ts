/**
 * Adapts the deep comparisons of `node:assert` and `node:util` for use in properties, the checks that a user writes
 * about the state of all nodes. Each node loads the code anew and so defines its own classes. Equal instances from two
 * nodes would therefore differ by prototype. The adapted comparisons treat classes with the same source text as one.
 */
import assert from "node:assert";
import { isDeepStrictEqual } from "node:util";
import type { Callback } from "./loop.js";
import { requireModule } from "./modules.js";

const STRICT_COMPARISONS = new Set<unknown>([
  assert.deepStrictEqual,
  assert.notDeepStrictEqual,
  isDeepStrictEqual,
]);

/** The `require` for the code that evaluates properties. It is a node's `require`, with the adapted comparisons. */
export function requireInProperties(name: string): unknown {
  const module = requireModule(name);
  return /^(node:)?(assert|assert\/strict|util)$/.test(name)
    ? acrossNodes(module as object)
    : module;
}
// Bundled code expects these two members on its `require`.
requireInProperties.noteRefusal = requireModule.noteRefusal;
requireInProperties.resolve = requireModule.resolve;

/** Wraps a module so that its strict deep comparisons accept equal instances of a class from different nodes. */
function acrossNodes(module: object): object {
  return new Proxy(module, {
    get(_, key): unknown {
      const member: unknown = Reflect.get(module, key);
      if (member === assert.strict) return acrossNodes(assert.strict);
      if (!STRICT_COMPARISONS.has(member)) return member;
      return (...args: unknown[]) => {
        // Take out the two values to compare. Any further arguments, such as a message, stay in `args`.
        const values = args.splice(0, 2);
        // Values that are already equal need no copies with shared prototypes.
        const isEqual = isDeepStrictEqual(values[0], values[1]);
        return (member as Callback)(...(isEqual ? values : withSameClasses(values)), ...args);
      };
    },
  });
}

/** Deep copies of the values, in which classes with the same source text have one prototype. */
function withSameClasses(values: readonly unknown[]): unknown[] {
  const prototypeByClass = new Map<string, object>();
  const copyByOriginal = new Map<object, object>();
  const sharedPrototypeOf = (value: object): object | null => {
    const prototype = Object.getPrototypeOf(value) as object | null;
    if (prototype === null || !Object.hasOwn(prototype, "constructor")) return prototype;
    // The first prototype seen with this name and source text stands for all later ones.
    const classKey = `${prototype.constructor.name} ${String(prototype.constructor)}`;
    return prototypeByClass.getOrInsert(classKey, prototype);
  };
  const copyOf = (value: unknown): unknown => {
    if (typeof value !== "object" || value === null) return value;
    // Each object is copied once, which preserves cycles and shared references.
    if (copyByOriginal.has(value)) return copyByOriginal.get(value);
    const copy = emptyLike(value);
    if (copy === undefined) return value;
    copyByOriginal.set(value, copy);
    if (copy instanceof Map)
      for (const [key, each] of value as typeof copy) copy.set(copyOf(key), copyOf(each));
    if (copy instanceof Set) for (const each of value as typeof copy) copy.add(copyOf(each));
    // The spread selects the own enumerable members, including those with symbol keys.
    const members: Record<PropertyKey, unknown> = { ...value };
    for (const key of Reflect.ownKeys(members))
      Object.defineProperty(copy, key, { value: copyOf(members[key]), enumerable: true });
    return Object.setPrototypeOf(copy, sharedPrototypeOf(value));
  };
  return values.map(copyOf);
}

/** An empty container of the same kind, or undefined if copying would lose internal state, as with a Date or URL. */
function emptyLike(value: object): object | undefined {
  if (Array.isArray(value)) return new Array<unknown>(value.length);
  if (value instanceof Map) return new Map();
  if (value instanceof Set) return new Set();
  return Object.prototype.toString.call(value) === "[object Object]" ? {} : undefined;
}
