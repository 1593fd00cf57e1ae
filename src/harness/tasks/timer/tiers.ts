/**
 * Tracks which of V8's compiler tiers a variant reaches. It runs in a probe with --allow-natives-syntax, which calls
 * the variant in blocks and reads the tiers after each. JavaScript goes from the interpreter through Maglev to the top
 * tier, and WASM from Liftoff to the top tier.
 */
import type { VariantTiers } from "../../../records/timing/round-evidence.js";
import { compileLogBytes } from "./compile-log.js";

/** V8's %GetOptimizationStatus, which describes a function by a set of bits. */
type GetStatus = (of: unknown) => number;
/** An intrinsic that tests whether a WASM function is at a certain tier. */
type IsAtTier = (of: unknown) => boolean;

/**
 * The probe ends when no tier has changed for this time, this many blocks and this many calls, or after PROBE_MS_MAX.
 * Time alone is not enough, because V8 optimises after a number of calls.
 */
const QUIET_MS = 120;
const QUIET_BLOCKS = 16;
const QUIET_CALLS = 100;
const PROBE_MS_MAX = 1500;
/** The probe's own code counts as compiled after this many repeats without compilation, or after the maximum. */
const WARM_REPEATS_QUIET = 4000;
const WARM_REPEATS_MAX = 40_000;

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

/** Masks of the status bits that mean "at the top tier". */
interface TopTierMasks {
  /** For a function whose own code is at the top tier. */
  readonly code: number;
  /** For a running call that is at the top tier, even if V8 switched to that tier in the middle of the call. */
  readonly frame: number;
}

/** A mask without bits: this V8 does not reveal the tier. */
const UNKNOWN_MASK = 0;

/**
 * The status bits differ between V8 versions. This finds them by compiling a test function at each tier, and keeping
 * the bits that are set only at the top.
 */
function learnMasks(status: GetStatus): TopTierMasks {
  try {
    const top = sampleStatus(status, "OptimizeFunctionOnNextCall");
    const middle = sampleStatus(status, "OptimizeMaglevOnNextCall");
    const low = sampleStatus(status, null);
    const code = top.afterCall & ~middle.afterCall & ~low.afterCall;
    return { code, frame: top.duringCall & ~middle.duringCall & ~low.duringCall & ~code };
  } catch {
    return { code: UNKNOWN_MASK, frame: UNKNOWN_MASK };
  }
}

let testFunctionCount = 1;

/**
 * Makes a new test function, and reads its status during a call and after it.
 * @param optimiser the intrinsic that optimises the function first, or null to leave it unoptimised
 */
function sampleStatus(
  status: GetStatus,
  optimiser: string | null,
): { duringCall: number; afterCall: number } {
  // This is `native` itself with its type argument fixed, and not a call.
  const intrinsic = native<(of: unknown) => void>;
  // The test function f calls `ask` if x > 8, to read its status while it is running.
  // The text is different each time, because closures with the same text share their optimised code.
  const text = `return function f(x, ask) { if (x > 8) ask(f); return (x + ${testFunctionCount++}) | 0; }`;
  // oxlint-disable-next-line typescript/no-implied-eval -- the function needs new source text
  const f = (new Function(text) as () => (x: number, ask: (of: unknown) => void) => number)();
  let duringCall = 0;
  const ask = (of: unknown): void => {
    duringCall = status(of);
  };
  intrinsic("PrepareFunctionForOptimization")!(f);
  // Run both branches, so that V8 has type feedback for all of f.
  for (const x of [1, 9]) f(x, ask);
  if (optimiser !== null) intrinsic(optimiser)!(f);
  f(9, ask);
  return { duringCall, afterCall: status(f) };
}

/** The tiers at one point in time. */
interface Reading {
  /** Whether the variant's function, `variant.run`, is at the top tier. Null if unknown. */
  readonly run: boolean | null;
  /** Whether the timed loop, which calls that function, is at the top tier. Null if unknown. */
  readonly loop: boolean | null;
  /** The number of WASM exports at the top tier (TurboFan). */
  readonly top: number;
  /** The number of WASM exports that are compiled at any tier. */
  readonly all: number;
}

/** @returns `read`, which takes a Reading given the status that the loop had while it was running */
function tierReader(status: GetStatus, variantFunction: unknown) {
  const masks = learnMasks(status);
  const isLiftoff = native<IsAtTier>("IsLiftoffFunction");
  const isTurboFan = native<IsAtTier>("IsTurboFanFunction");
  const exports = exportedFunctions();
  const countOf = (test: IsAtTier | null): number => exports.filter((f) => test?.(f)).length;
  const read = (loopStatus: number): Reading => {
    const top = countOf(isTurboFan);
    return {
      run: masks.code === UNKNOWN_MASK ? null : (status(variantFunction) & masks.code) !== 0,
      loop: masks.frame === UNKNOWN_MASK ? null : (loopStatus & masks.frame) !== 0,
      top,
      all: top + countOf(isLiftoff),
    };
  };
  return { read, hasWasmTiers: exports.length > 0 && isTurboFan !== null };
}

/** How many of the variant's function and its loop have dropped from the top tier. */
function deoptsBetween(before: Reading, after: Reading): number {
  const parts = ["run", "loop"] as const;
  return parts.filter((part) => before[part] === true && after[part] === false).length;
}

/** Whether enough blocks, calls and time have passed since the last change of tier. */
function isQuiet(blocks: number, callsPerBlock: number, ms: number): boolean {
  return blocks >= QUIET_BLOCKS && blocks * callsPerBlock >= QUIET_CALLS && ms >= QUIET_MS;
}

/**
 * Repeats the probe's own code until V8 has compiled it. After that, only the variant makes V8's compile log grow.
 * @param logBytes reads the size of that log, which gets an entry whenever V8 optimises or deoptimises any function
 */
async function warmProbe(ownCode: () => Promise<unknown>, logBytes: () => number): Promise<void> {
  let bytes = logBytes();
  let quietRepeats = 0;
  for (let i = 0; i < WARM_REPEATS_MAX && quietRepeats < WARM_REPEATS_QUIET; i++) {
    await ownCode();
    const next = logBytes();
    quietRepeats = next === bytes ? quietRepeats + 1 : 0;
    bytes = next;
  }
}

/**
 * Runs blocks until the tiers stop changing.
 * @param loopFunction the function that contains the timed loop. It is only inspected.
 * @param runBlock calls a function `callsPerBlock` times in the variant's loop
 * @param runEmptyBlock runs one call of nothing, in a loop of its own
 * @param watch reads the clock, and the size of V8's compile log
 * @returns the final tiers, the number of deoptimisations, and the block of the last change; null outside a probe
 */
export async function probeTiers(
  variant: { readonly run: () => unknown },
  loopFunction: unknown,
  callsPerBlock: number,
  runBlock: (run: () => unknown) => Promise<unknown>,
  runEmptyBlock: () => Promise<unknown>,
  watch = { now: (): number => performance.now(), logBytes: compileLogBytes },
): Promise<VariantTiers | null> {
  const status = native<GetStatus>("GetOptimizationStatus");
  if (status === null) return null;
  const { read, hasWasmTiers } = tierReader(status, variant.run);
  let callsInBlock = 0;
  let loopStatus = 0;
  // V8 can optimise a loop while it runs (on-stack replacement). That shows only in the status of the running call, so
  // the last call of each block reads it.
  const runAndReadLoopStatus = (): unknown => {
    const result = variant.run();
    if (++callsInBlock === callsPerBlock) loopStatus = status(loopFunction);
    return result;
  };
  await warmProbe(async () => {
    await runEmptyBlock();
    read(loopStatus);
  }, watch.logBytes);

  let last = read(loopStatus);
  let deopts = 0;
  let blocks = 0;
  let lastChangeBlock = 0;
  let logBytes = watch.logBytes();
  const start = watch.now();
  let lastChangeMs = start;
  for (;;) {
    callsInBlock = 0;
    await runBlock(runAndReadLoopStatus);
    blocks++;
    const next = read(loopStatus);
    const now = watch.now();
    deopts += deoptsBetween(last, next);
    // A Reading misses the functions that the variant calls, but the compile log covers them.
    const nextBytes = watch.logBytes();
    const hasChanged = JSON.stringify(next) !== JSON.stringify(last) || nextBytes !== logBytes;
    if (hasChanged) {
      lastChangeBlock = blocks;
      lastChangeMs = now;
    }
    last = next;
    logBytes = nextBytes;
    if (isQuiet(blocks - lastChangeBlock, callsPerBlock, now - lastChangeMs)) break;
    if (now - start >= PROBE_MS_MAX) break;
  }
  return {
    run: last.run ?? "unknown",
    loop: last.loop ?? "unknown",
    exports: hasWasmTiers ? { top: last.top, all: last.all } : null,
    deopts,
    blocks: lastChangeBlock,
  };
}
