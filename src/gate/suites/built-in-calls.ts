/**
 * Counts a task's calls to expensive built-in functions, which step counts treat as cheap. These functions are pure,
 * so V8 may remove the calls but cannot make them fast.
 */
import type { ReadyVariant } from "../count/side.js";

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
 * @returns the built-in calls per task call, or false if the task has hooks or times itself, so that only part of its
 * work is timed
 */
export async function countBuiltIns(variant: ReadyVariant, calls: number): Promise<number | false> {
  const isPartlyTimed = variant.empty !== null;
  if (isPartlyTimed) return false;
  const loop = variant.newLoop();
  // The first calls may fill a cache.
  await loop(variant.run, calls);
  let count = 0;
  const undo = EXPENSIVE_BUILT_INS.flatMap(([owner, names]) =>
    names.split(" ").map((name) => {
      const real = Reflect.get(owner, name) as (...args: unknown[]) => unknown;
      Reflect.set(owner, name, function counting(this: unknown, ...args: unknown[]): unknown {
        if (!isQuick(name, args)) count++;
        return real.apply(this, args);
      });
      return () => Reflect.set(owner, name, real);
    }),
  );
  try {
    count = 0; // The patching above may itself have called counted functions.
    const pending = loop(variant.run, calls);
    if (pending instanceof Promise) await pending;
    return count / calls;
  } finally {
    for (const restore of undo) restore();
  }
}
