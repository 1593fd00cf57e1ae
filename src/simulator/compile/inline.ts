/** Copies functions into their callers, in the package's module and in that of a user's protocol. */
import type Binaryen from "assemblyscript/binaryen";

/** Functions of up to so many expressions are inlined. Models become up to a fifth faster, and the module larger by half. */
const INLINED_SIZE = 120;

/**
 * asc always inlines a function with the decorator `@inline`. TypeScript allows no decorator on a function. So portable
 * code ends the function's comment with this tag, and it becomes the decorator here. Lines keep their numbers.
 */
export function withInlineDecorators(source: string): string {
  return source.replace(/@inline(\s+)\*\/(?=\r?\n(?:export )?function )/g, "$1*/ @inline");
}

/** The last step of a compilation. V8 inlines too few of the small functions of steps, and asc has no option for it. */
export function inline(binaryen: typeof Binaryen, bytes: Uint8Array): Uint8Array {
  const { SIMD128, Atomics, BulkMemory, BulkMemoryOpt } = binaryen.Features;
  const { SignExt, NontrappingFPToInt, MutableGlobals } = binaryen.Features;
  const module = binaryen.readBinary(bytes);
  module.setFeatures(
    SIMD128 | Atomics | BulkMemory | BulkMemoryOpt | SignExt | NontrappingFPToInt | MutableGlobals,
  );
  // asc has left its own settings. These are Binaryen's defaults.
  binaryen.setFastMath(false);
  binaryen.setZeroFilledMemory(false);
  binaryen.setGenerateStackIR(false);
  binaryen.setOptimizeStackIR(false);
  binaryen.setFlexibleInlineMaxSize(20);
  binaryen.setOneCallerInlineMaxSize(-1);
  binaryen.clearPassArguments();

  binaryen.setDebugInfo(true);
  binaryen.setOptimizeLevel(3);
  binaryen.setShrinkLevel(0);
  binaryen.setLowMemoryUnused(true);
  // This removes loads whose value is not used.
  binaryen.setTrapsNeverHappen(true);
  binaryen.setAllowInliningFunctionsWithLoops(true);
  binaryen.setAlwaysInlineMaxSize(INLINED_SIZE);
  module.runPasses(["inlining-optimizing"]);
  binaryen.setTrapsNeverHappen(false);
  const inlined = module.emitBinary();
  module.dispose();
  return inlined;
}
