/**
 * Counts how often a task calls expensive built-in functions. hearsay estimates the work of a task by counting the
 * steps of its own code, which misses the work inside built-ins. The built-ins below are always slow, so if a task
 * calls them and still takes almost no time, V8 has removed those calls.
 */
import type { ReadyVariant } from "./side.js";
import { callUntilWarm } from "./warm-up.js";

/** The functions to count, as space-separated names. `isQuick` exempts some of their calls. */
const EXPENSIVE_BUILT_INS: readonly (readonly [owner: object, names: string])[] = [
  [
    String.prototype,
    "indexOf lastIndexOf includes search match replace replaceAll split toLowerCase toUpperCase trim localeCompare",
  ],
  [
    Math,
    "sin cos tan asin acos atan atan2 sinh cosh tanh asinh acosh atanh exp expm1 log log1p log2 log10 cbrt pow",
  ],
  [globalThis, "parseFloat parseInt"],
  [Number, "parseFloat parseInt"],
];

/** Whether the arguments let V8 replace the call with a few instructions, as in Math.pow(x, 2). */
function isQuick(name: string, [first, second]: readonly unknown[]): boolean {
  if (name === "pow") return [0, 0.5, 1, 2].includes(second as number);
  return name.startsWith("parse") && typeof first !== "string";
}

/**
 * Runs the task `calls` times to count its calls of built-ins.
 * @returns their number per run of the task, or false if only a part of the task's work is timed, because the count
 * would then not match the time
 */
export async function countBuiltIns(variant: ReadyVariant, calls: number): Promise<number | false> {
  // Only a task that has hooks or times itself has `empty`, a function with which that overhead is measured.
  const isPartlyTimed = variant.empty !== null;
  if (isPartlyTimed) return false;
  const loop = variant.newLoop();
  // The first runs may fill a cache, so they are not counted.
  await callUntilWarm((count) => loop(variant.run, count));
  const counter = { builtInCalls: 0 };
  const restorers = EXPENSIVE_BUILT_INS.flatMap(([owner, names]) =>
    names.split(" ").map((name) => wrapBuiltIn(owner, name, counter)),
  );
  try {
    counter.builtInCalls = 0; // The wrapping above has itself called `split`.
    // A synchronous loop is not awaited, so that no other code can run and be counted.
    const pending = loop(variant.run, calls);
    if (pending instanceof Promise) await pending;
    return counter.builtInCalls / calls;
  } finally {
    for (const restore of restorers) restore();
  }
}

/**
 * Replaces `owner[name]` with a wrapper that counts its calls in `counter`.
 * @returns a function that restores the original
 */
function wrapBuiltIn(owner: object, name: string, counter: { builtInCalls: number }): () => void {
  const original = Reflect.get(owner, name) as (...args: unknown[]) => unknown;
  Reflect.set(owner, name, function counting(this: unknown, ...args: unknown[]): unknown {
    if (!isQuick(name, args)) counter.builtInCalls++;
    return original.apply(this, args);
  });
  return () => Reflect.set(owner, name, original);
}
