/**
 * Optimises hearsay's WebAssembly module and those of users' protocols with Binaryen, mainly by inlining: V8 inlines
 * too few of the small functions in steps. `asc -O3` takes three times as long, because it re-optimises a function
 * after each call that it inlines, whereas these passes inline all calls first.
 */
import type Binaryen from "assemblyscript/binaryen";

const SIMPLIFY =
  "remove-unused-names remove-unused-brs precompute optimize-instructions simplify-locals vacuum merge-blocks " +
  "coalesce-locals vacuum";
const INLINE = `inlining precompute-propagate optimize-added-constants-propagate ${SIMPLIFY} remove-unused-module-elements`;
const NO_LIMIT = -1;
/**
 * Each stage inlines functions of up to `size` expressions, and those with one caller of up to `oneCallerSize`.
 *
 * Stage 1 mostly simplifies, because SIMPLIFY takes minutes once 200 unsimplified functions have been inlined.
 *
 * Stage 2 merges the identical loops of models that share steps, leaving each handler with one caller. It also expands
 * cold paths, so that they are too large for stage 3 to inline into hot loops.
 *
 * Stage 3 must inline `pickSlots`, a hot function in assembly/. A size of 120 is too small for that, and makes some
 * models up to 18 % slower.
 */
const STAGES = [
  {
    size: 10,
    oneCallerSize: 20,
    passes: `remove-unused-module-elements simplify-globals inlining precompute-propagate ${SIMPLIFY}`,
  },
  { size: 10, oneCallerSize: NO_LIMIT, passes: `duplicate-function-elimination ${INLINE}` },
  { size: 160, oneCallerSize: NO_LIMIT, passes: INLINE },
];

/**
 * Turns an `@inline` tag at the end of a function's doc comment into asc's `@inline` decorator, keeping line numbers.
 * Portable code cannot use the decorator directly, because TypeScript allows none on a function.
 */
export function withInlineDecorators(source: string): string {
  return source.replace(/@inline(\s+)\*\/(?=\r?\n(?:export )?function )/g, "$1*/ @inline");
}

/**
 * @param bytes a module that asc has not optimised. Function names are preserved
 * @param afterStage may change the module
 * @param level the number of stages to run, 0 to 3
 * @returns the module after stage 2 (`small`, for web pages) and after stage 3 (`fast`), which runs up to a fifth
 * faster
 */
export function optimise(
  binaryen: typeof Binaryen,
  bytes: Uint8Array,
  afterStage?: (module: Binaryen.Module) => void,
  level = STAGES.length,
): { small: Uint8Array; fast: Uint8Array } {
  const module = binaryen.readBinary(bytes);
  module.setFeatures(featuresOf(binaryen));
  // Binaryen's settings are global, so override those that asc left behind.
  binaryen.setFastMath(false);
  binaryen.setZeroFilledMemory(false);
  binaryen.setFlexibleInlineMaxSize(20);
  binaryen.setDebugInfo(true);
  binaryen.setOptimizeLevel(3);
  binaryen.setShrinkLevel(0);
  binaryen.setLowMemoryUnused(true);
  binaryen.setTrapsNeverHappen(true);
  const results = STAGES.slice(0, level).map(({ size, oneCallerSize, passes }) => {
    binaryen.setAlwaysInlineMaxSize(size);
    binaryen.setOneCallerInlineMaxSize(oneCallerSize);
    module.runPasses(passes.split(" "));
    afterStage?.(module);
    return module.emitBinary();
  });
  binaryen.setTrapsNeverHappen(false);
  module.dispose();
  const fast = results.at(-1) ?? bytes;
  return { small: results[1] ?? fast, fast };
}

/** The WebAssembly proposals that the modules may use. */
export function featuresOf({ Features }: typeof Binaryen): number {
  const { SIMD128, Atomics, BulkMemory, BulkMemoryOpt } = Features;
  const { SignExt, NontrappingFPToInt, MutableGlobals } = Features;
  return (
    SIMD128 | Atomics | BulkMemory | BulkMemoryOpt | SignExt | NontrappingFPToInt | MutableGlobals
  );
}
