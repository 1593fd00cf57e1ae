/**
 * Errors of a program that end one node like a crash. Their messages name the place in the code.
 */

/** A call that no node may make. */
export class NodeFault extends Error {
  override readonly name = "NodeFault";
}

/**
 * "unreachable in handle_ack"; undefined for an error that is not the program's.
 * The innermost function is named where the module has names, else by its number.
 */
export function faultOf(error: unknown): string | undefined {
  if (error instanceof NodeFault) return `${error.message}${placeOf(error)}`;
  if (!(error instanceof WebAssembly.RuntimeError) && !(error instanceof RangeError))
    return undefined;
  return `${error.message}${placeOf(error)}`;
}

function placeOf({ stack = "" }: Error): string {
  const frame = /^\s*at (?:(.+) \()?wasm:\/\/[^)]*?(wasm-function\[\d+\])/m.exec(stack);
  if (frame === null) return "";
  // "rumor.wasm.handle_ack": V8 puts the module's name before that of the function.
  const name = frame[1]?.replace(/^\S+\.wasm\./, "");
  return ` in ${name ?? frame[2]}`;
}
