/**
 * Optimises the package's module and those of users' protocols. V8 inlines too few of the small functions of steps, so
 * Binaryen does it. The -O3 of asc takes three times as long, because it optimises a function again after each call
 * that it inlines. Here all calls are inlined first.
 */
import type Binaryen from "assemblyscript/binaryen";

const SIMPLIFY =
  "remove-unused-names remove-unused-brs precompute optimize-instructions simplify-locals vacuum merge-blocks " +
  "coalesce-locals vacuum";
const INLINE = `inlining precompute-propagate optimize-added-constants-propagate ${SIMPLIFY} remove-unused-module-elements`;
/**
 * Each stage inlines the functions of up to `size` expressions, and those with one caller up to `ofOneCaller` (-1: all).
 * The first only simplifies larger ones: after 200 functions are inlined as asc wrote them, SIMPLIFY takes minutes.
 * The second merges the equal loops of models that share their steps, so that the handlers have one caller. It also
 * gives rare paths their full size, so that the third does not copy them into hot loops. With 120 in the third,
 * `pickSlots` stays a call, and some models take up to 18 % longer.
 */
const STAGES = [
  {
    size: 10,
    ofOneCaller: 20,
    passes: `remove-unused-module-elements simplify-globals inlining precompute-propagate ${SIMPLIFY}`,
  },
  { size: 10, ofOneCaller: -1, passes: `duplicate-function-elimination ${INLINE}` },
  { size: 160, ofOneCaller: -1, passes: INLINE },
];

/**
 * asc always inlines a function with the decorator `@inline`. TypeScript allows no decorator on a function. So portable
 * code ends the function's comment with this tag, and it becomes the decorator here. Lines keep their numbers.
 */
export function withInlineDecorators(source: string): string {
  return source.replace(/@inline(\s+)\*\/(?=\r?\n(?:export )?function )/g, "$1*/ @inline");
}

/**
 * @param bytes a module that asc has not optimised. The names of its functions stay, if it has any
 * @returns the module after the last two stages: `small` is for pages, and `fast` runs up to a fifth faster
 */
export function optimise(
  binaryen: typeof Binaryen,
  bytes: Uint8Array,
): { small: Uint8Array; fast: Uint8Array } {
  const module = binaryen.readBinary(bytes);
  module.setFeatures(featuresOf(binaryen));
  // Settings are global, and asc has left its own.
  binaryen.setFastMath(false);
  binaryen.setZeroFilledMemory(false);
  binaryen.setFlexibleInlineMaxSize(20);
  binaryen.setDebugInfo(true);
  binaryen.setOptimizeLevel(3);
  binaryen.setShrinkLevel(0);
  binaryen.setLowMemoryUnused(true);
  binaryen.setTrapsNeverHappen(true);
  const [, small, fast] = STAGES.map(({ size, ofOneCaller, passes }) => {
    binaryen.setAlwaysInlineMaxSize(size);
    binaryen.setOneCallerInlineMaxSize(ofOneCaller);
    module.runPasses(passes.split(" "));
    return module.emitBinary();
  });
  binaryen.setTrapsNeverHappen(false);
  module.dispose();
  return { small: small!, fast: fast! };
}

/** The WebAssembly proposals that the modules may use. */
export function featuresOf({ Features }: typeof Binaryen): number {
  const { SIMD128, Atomics, BulkMemory, BulkMemoryOpt } = Features;
  const { SignExt, NontrappingFPToInt, MutableGlobals } = Features;
  return (
    SIMD128 | Atomics | BulkMemory | BulkMemoryOpt | SignExt | NontrappingFPToInt | MutableGlobals
  );
}
