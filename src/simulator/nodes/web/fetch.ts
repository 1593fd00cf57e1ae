/**
 * Provides fetch, WebSocket and related classes. Node's bundled undici is plain JavaScript on top of node:net, so each
 * node evaluates its source on first use, with the simulated `require`. Connection pools, timers and WebSocket masking
 * keys are then per node and deterministic.
 */
import { Script } from "node:vm";
import { withFewerRenames } from "../../../shared/function-names.js";
import { refusal } from "../errors.js";
import { undiciSource } from "../internals.js";
import { perNode, type Callback } from "../loop.js";

export const WEB_NAMES =
  "fetch Request Response Headers FormData WebSocket EventSource CloseEvent ErrorEvent MessageEvent".split(
    " ",
  );

/** undici's source, compiled once per thread. Each call creates a new copy of the module. */
let evaluateUndici: Callback | undefined;
/** undici's HTTP parser, compiled once and instantiated per node. */
let llhttp: WebAssembly.Module | undefined;

function compileOnce(bytes: BufferSource): WebAssembly.Module {
  return (llhttp ??= new WebAssembly.Module(bytes));
}

function compileUndici(): Callback {
  const source = undiciSource();
  if (source === undefined) {
    const name = `the built-in fetch or WebSocket of Node ${process.versions.node}`;
    throw refusal(name, "use Node 22, 24 or 26");
  }
  const code = `(function (module, require, globalThis, process, WebAssembly) {${withFewerRenames(source)}\n})`;
  return new Script(code, { filename: "node:undici" }).runInThisContext() as Callback;
}

const ownUndiciModule = perNode((): { exports?: Record<string, unknown> } => ({}));

/** Returns an export of undici, such as `fetch`. The running node's copy of undici is evaluated on first use. */
export function ofUndici(name: string, require: unknown, global: object): unknown {
  const module = ownUndiciModule();
  if (module.exports !== undefined) return module.exports[name];
  evaluateUndici ??= compileUndici();
  const wasm: unknown = Object.create(WebAssembly, {
    Module: { value: compileOnce },
    compile: { value: (bytes: BufferSource) => Promise.resolve(compileOnce(bytes)) },
  });
  module.exports = {};
  evaluateUndici(module, require, global, Reflect.get(global, "process"), wasm);
  return module.exports[name];
}
