/**
 * Tracks which V8 compilation tier a variant runs on, in a separate probe process (--allow-natives-syntax). The
 * optimisation status bits differ between V8 versions, so their meaning is first derived from a small test function.
 */
import type { VariantTiers } from "../../records/timing/round-evidence.js";
import { compileLogBytes } from "./compile-log.js";

type Status = (of: unknown) => number;
type Test = (of: unknown) => boolean;

/**
 * The probe ends when no tier has changed for this time, this many blocks and this many calls, or after PROBE_MS_MAX.
 * Time alone is not enough, because V8 optimises after a number of calls.
 */
const QUIET_MS = 120;
const QUIET_BLOCKS = 16;
const QUIET_CALLS = 100;
const PROBE_MS_MAX = 1500;
/**
 * Number of steps without a change after which the probe's own code counts as compiled, and the maximum number of
 * steps.
 */
const OWN_STEPS_QUIET = 4000;
const OWN_STEPS_MAX = 40_000;

const instances: WebAssembly.Instance[] = [];

/** Stores every WASM instance that is created from now on, so a benchmark need not provide its exports. */
export function watchInstances(): void {
  const Instance = WebAssembly.Instance;
  WebAssembly.Instance = new Proxy(Instance, {
    construct(target, args: [WebAssembly.Module, WebAssembly.Imports?]) {
      const created = new target(...args);
      instances.push(created);
      return created;
    },
  });
  const instantiate = WebAssembly.instantiate as (...args: unknown[]) => Promise<unknown>;
  WebAssembly.instantiate = (async (...args: unknown[]) => {
    const created = await instantiate(...args);
    const includesModule = !(created instanceof Instance);
    instances.push(
      includesModule ? (created as WebAssembly.WebAssemblyInstantiatedSource).instance : created,
    );
    return created;
  }) as typeof WebAssembly.instantiate;
}

function exportedFunctions(): unknown[] {
  return instances
    .flatMap((instance) => Object.values(instance.exports))
    .filter((value) => typeof value === "function");
}

/** Wraps a V8 intrinsic such as %GetOptimizationStatus. Null outside a probe, where that syntax does not parse. */
function native<T>(name: string): T | null {
  try {
    // oxlint-disable-next-line typescript/no-implied-eval -- natives have no other spelling
    return new Function("of", `return %${name}(of)`) as T;
  } catch {
    return null;
  }
}

interface TopBits {
  /** The bit that marks a function whose own code is at the top tier, or 0 if unknown. */
  readonly code: number;
  /** Bit for a function that currently runs at the top tier, also when its code was replaced during the call. */
  readonly frame: number;
}

/** Finds the status bits that are set only at the top tier. */
function learnBits(status: Status): TopBits {
  try {
    const intrinsic = native<(of: unknown) => void>;
    const statusAfter = (optimise: string | null): { code: number; frame: number } => {
      // The test function f calls `ask` if x > 8, to read its status while it is running.
      // The text is different each time, because closures with the same text share their optimised code.
      const text = `return function f(x, ask) { if (x > 8) ask(f); return (x + ${testFunctionCount++}) | 0; }`;
      // oxlint-disable-next-line typescript/no-implied-eval -- as above
      const f = (new Function(text) as () => (x: number, ask: (of: unknown) => void) => number)();
      let frame = 0;
      const ask = (of: unknown): void => {
        frame = status(of);
      };
      intrinsic("PrepareFunctionForOptimization")!(f);
      for (const x of [1, 9]) f(x, ask);
      if (optimise !== null) intrinsic(optimise)!(f);
      f(9, ask);
      return { code: status(f), frame };
    };
    const top = statusAfter("OptimizeFunctionOnNextCall");
    const middle = statusAfter("OptimizeMaglevOnNextCall");
    const low = statusAfter(null);
    const code = top.code & ~middle.code & ~low.code;
    return { code, frame: top.frame & ~middle.frame & ~low.frame & ~code };
  } catch {
    return { code: 0, frame: 0 };
  }
}

let testFunctionCount = 1;

interface Reading {
  /** Whether the variant's function, and its loop, are at the top tier. Null if unknown. */
  readonly run: boolean | null;
  readonly loop: boolean | null;
  /** The number of WASM exports at the top tier (TurboFan). */
  readonly top: number;
  /** The number of WASM exports that are compiled at any tier. */
  readonly all: number;
}

function deoptsBetween(before: Reading, after: Reading): number {
  const parts = ["run", "loop"] as const;
  return parts.filter((part) => before[part] === true && after[part] === false).length;
}

/** Whether enough blocks, calls and time have passed since the last change of tier. */
function isQuiet(blocks: number, callsPerBlock: number, ms: number): boolean {
  return blocks >= QUIET_BLOCKS && blocks * callsPerBlock >= QUIET_CALLS && ms >= QUIET_MS;
}

/** Waits until V8 has compiled the probe's own code. After that V8's compile log grows only for the variant. */
async function warmProbe(step: () => Promise<unknown>, logBytes: () => number): Promise<void> {
  let bytes = logBytes();
  let quietSteps = 0;
  for (let i = 0; i < OWN_STEPS_MAX && quietSteps < OWN_STEPS_QUIET; i++) {
    await step();
    const next = logBytes();
    quietSteps = next === bytes ? quietSteps + 1 : 0;
    bytes = next;
  }
}

/**
 * Runs blocks until the tiers stop changing.
 * @param loop the function that contains the timed loop. It is only inspected.
 * @param block runs a block of `calls` calls of a function in the variant's loop
 * @param emptyBlock runs one call of nothing, in a loop of its own
 * @returns the final tiers, the number of deoptimisations, and the block of the last change; null outside a probe
 */
export async function probeTiers(
  variant: { readonly run: () => unknown },
  loop: unknown,
  calls: number,
  block: (run: () => unknown) => Promise<unknown>,
  emptyBlock: () => Promise<unknown>,
  watch = { now: (): number => performance.now(), logBytes: compileLogBytes },
): Promise<VariantTiers | null> {
  const status = native<Status>("GetOptimizationStatus");
  if (status === null) return null;
  const bits = learnBits(status);
  const isBaseline = native<Test>("IsLiftoffFunction");
  const isTop = native<Test>("IsTurboFanFunction");
  const exports = exportedFunctions();
  // The intrinsics need the original function, not a bound copy. It is only inspected, never called.
  const variantFunction: unknown = variant.run;
  const countOf = (test: Test | null): number => exports.filter((f) => test?.(f)).length;
  let callsInBlock = 0;
  let frame = 0;
  const runAndReadFrame = (): unknown => {
    const result = variant.run();
    // After on-stack replacement, only the loop's active frame shows which tier is running.
    if (++callsInBlock === calls) frame = status(loop);
    return result;
  };
  const read = (): Reading => {
    const top = countOf(isTop);
    return {
      run: bits.code === 0 ? null : (status(variantFunction) & bits.code) !== 0,
      loop: bits.frame === 0 ? null : (frame & bits.frame) !== 0,
      top,
      all: top + countOf(isBaseline),
    };
  };
  await warmProbe(async () => {
    await emptyBlock();
    read();
  }, watch.logBytes);
  let last = read();
  let deopts = 0;
  let blocks = 0;
  let changeBlock = 0;
  let logBytes = watch.logBytes();
  const start = watch.now();
  let changeMs = start;
  for (;;) {
    callsInBlock = 0;
    await block(runAndReadFrame);
    blocks++;
    const next = read();
    const now = watch.now();
    deopts += deoptsBetween(last, next);
    const nextBytes = watch.logBytes();
    const isSame = JSON.stringify(next) === JSON.stringify(last) && nextBytes === logBytes;
    if (!isSame) {
      changeBlock = blocks;
      changeMs = now;
    }
    last = next;
    logBytes = nextBytes;
    if (isQuiet(blocks - changeBlock, calls, now - changeMs) || now - start >= PROBE_MS_MAX) break;
  }
  return {
    run: last.run ?? "unknown",
    loop: last.loop ?? "unknown",
    exports: exports.length === 0 || isTop === null ? null : { top: last.top, all: last.all },
    deopts,
    blocks: changeBlock,
  };
}
