/** Recognises and describes the errors that crash a single WebAssembly node: traps and invalid host calls. */

/** An invalid call from a node to its host. */
export class NodeFault extends Error {
  override readonly name = "NodeFault";
}

/**
 * Describes a program's crash, such as "unreachable in handle_ack"; undefined if the error is not the program's. The
 * innermost function is shown by name if the module has names, and otherwise by index.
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
