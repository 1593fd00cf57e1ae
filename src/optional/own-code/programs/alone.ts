/** Instantiates a single WebAssembly node outside a trial. Its messages are dropped. */
import { instantiate } from "./instantiate.js";
import { HOST_MODULE, type NodeExports } from "./interface.js";

/** The node's identity, and the host functions that it can call. */
export interface Surroundings {
  readonly seed: number;
  readonly node: number;
  readonly now: () => number;
  readonly random: () => number;
  /** Returns the value of a named setting. `otherwise` is the program's default for it. */
  readonly setting: (name: string, otherwise: number) => number;
  readonly send: () => void;
}

/** Returns the exports of a new instance of the module. The caller still has to start the node. */
export function nodeAlone(
  module: WebAssembly.Module,
  { seed, node, now, random, setting, send }: Surroundings,
): NodeExports {
  // The host functions must exist before the instance does, so an empty memory stands in for the instance's own.
  let memory = new WebAssembly.Memory({ initial: 0 });
  const readText = (at: number, length: number): string =>
    new TextDecoder().decode(new Uint8Array(memory.buffer, at, length));
  const ignore = (): void => undefined;
  const hostFunctions = {
    send,
    set_timer: ignore,
    now,
    random,
    setting: (nameAt: number, nameLength: number, otherwise: number) =>
      setting(readText(nameAt, nameLength), otherwise),
    report: ignore,
    log: ignore,
  };
  const imports = { [HOST_MODULE]: hostFunctions, env: { abort: ignore } };
  const instance = instantiate(module, { imports, note: ignore, print: ignore }, { seed, node });
  const exports = instance.exports as NodeExports;
  memory = exports.memory;
  return exports;
}
