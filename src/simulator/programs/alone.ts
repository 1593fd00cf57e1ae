/** Instantiates a single WebAssembly node outside a trial. Its messages are dropped. */
import { instantiate } from "./instantiate.js";
import { HOST_MODULE, type NodeExports } from "./interface.js";

/** The node's identity, and the host functions that it can call. */
export interface Surroundings {
  readonly seed: number;
  readonly node: number;
  readonly now: () => number;
  readonly random: () => number;
  readonly setting: (name: string, otherwise: number) => number;
  readonly send: () => void;
}

/** An instance of the module that was not started yet. */
export function nodeAlone(
  module: WebAssembly.Module,
  { seed, node, now, random, setting, send }: Surroundings,
): NodeExports {
  let memory = new WebAssembly.Memory({ initial: 0 });
  const ignore = (): void => undefined;
  const calls = {
    send,
    set_timer: ignore,
    now,
    random,
    setting: (at: number, length: number, otherwise: number) =>
      setting(new TextDecoder().decode(new Uint8Array(memory.buffer, at, length)), otherwise),
    report: ignore,
    log: ignore,
  };
  const imports = { [HOST_MODULE]: calls, env: { abort: ignore } };
  const instance = instantiate(module, { imports, note: ignore, print: ignore }, { seed, node });
  const exports = instance.exports as NodeExports;
  memory = exports.memory;
  return exports;
}
