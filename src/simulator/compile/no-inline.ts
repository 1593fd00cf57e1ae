/** Keeps functions of a WebAssembly module from being inlined, so that a profile shows them under their own names. */
import type Binaryen from "assemblyscript/binaryen";

/** V8 inlines functions of up to 500 bytes, and a profile then charges them to their caller. */
const PADDING_BYTES = 512;

/** Binaryen's types declare these functions in the wrong place. */
type Functions = Pick<Binaryen.Module, "Function">;

/** Stops Binaryen with a mark, and V8 with a padding of `nop`, which compiles to nothing. */
export function preventInlining(
  binaryen: typeof Binaryen,
  module: Binaryen.Module,
  names: RegExp,
): void {
  for (let index = 0; index < module.getNumFunctions(); index++) {
    const func = module.getFunctionByIndex(index);
    const { name, body, results } = binaryen.getFunctionInfo(func);
    if (!names.test(name)) continue;
    binaryen.setPassArgument("no-inline", name);
    module.runPasses(["no-inline"]);
    const padding = Array.from({ length: PADDING_BYTES }, () => module.nop());
    const padded = module.block(null, [...padding, body], results);
    (binaryen as unknown as Functions).Function.setBody(func, padded);
  }
}
