/**
 * Provides fetch, WebSocket and related classes. Node's bundled undici is plain JavaScript on top of node:net, so each
 * node evaluates its source on first use, with the simulated `require`. Connection pools, timers and WebSocket masking
 * keys are then per node and deterministic.
 */
import { Script } from "node:vm";
import { withFewerRenames } from "../../../../shared/function-names.js";
import { refusal } from "../errors.js";
import { undiciSource, USE_TESTED_NODE } from "../internals.js";
import { perNode, type Callback } from "../loop.js";

/** The globals that undici provides. */
export const WEB_NAMES =
  "fetch Request Response Headers FormData WebSocket EventSource CloseEvent ErrorEvent MessageEvent".split(
    " ",
  );

/** undici's source, compiled once per thread. Each call creates a new copy of the module. */
let evaluateUndici: Callback | undefined;
/** undici's HTTP parser, compiled once and instantiated per node. */
let llhttp: WebAssembly.Module | undefined;

/** The parser is the only WebAssembly that undici compiles, so later calls can ignore `bytes`. */
function compileParserOnce(bytes: BufferSource): WebAssembly.Module {
  return (llhttp ??= new WebAssembly.Module(bytes));
}

function compileUndici(): Callback {
  const source = undiciSource();
  if (source === undefined) {
    const name = `the built-in fetch or WebSocket of Node ${process.versions.node}`;
    throw refusal(name, USE_TESTED_NODE);
  }
  // The parameters shadow the real globals with the node's own. `withFewerRenames` only speeds up the source.
  const code = `(function (module, require, globalThis, process, WebAssembly) {${withFewerRenames(source)}\n})`;
  return new Script(code, { filename: "node:undici" }).runInThisContext() as Callback;
}

const ownUndiciModule = perNode((): { exports?: Record<string, unknown> } => ({}));

/**
 * Returns an export of undici, such as `fetch`. The running node's copy of undici is evaluated on first use.
 * @param require the node's simulated `require`
 * @param global the node's `globalThis`
 */
export function ofUndici(name: string, require: unknown, global: object): unknown {
  const module = ownUndiciModule();
  if (module.exports !== undefined) return module.exports[name];
  evaluateUndici ??= compileUndici();
  // undici sees this as its `WebAssembly`, in which both ways to compile return the cached parser.
  const cachingWebAssembly: unknown = Object.create(WebAssembly, {
    Module: { value: compileParserOnce },
    compile: { value: (bytes: BufferSource) => Promise.resolve(compileParserOnce(bytes)) },
  });
  module.exports = {};
  evaluateUndici(module, require, global, Reflect.get(global, "process"), cachingWebAssembly);
  return module.exports[name];
}
