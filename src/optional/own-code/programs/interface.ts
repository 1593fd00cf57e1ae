/**
 * Defines and validates the exports and imports of a WebAssembly node. docs/optional/c-rust-go.md describes the functions, and
 * the headers in assembly/programs declare them.
 */
import type { NodeBundle, Program } from "../../../protocols/program.js";
import { InputError } from "../../../shared/errors.js";
import { WASI_CALLS, WASI_MODULE } from "./wasi.js";

/** Increase it when a call is removed or changes its meaning. It is part of the name of the import module. */
const INTERFACE_VERSION = 1;
export const HOST_MODULE = `hearsay_${INTERFACE_VERSION}`;
/** The import module of Go's runtime: "go" up to Go 1.20, and "gojs" since. */
export const GO_MODULES: readonly string[] = ["go", "gojs"];

/** The events that a node can pass to `report`. `up` and `down` come with a peer, and those below with a property. */
export const REPORT = {
  /** The node has the rumor. */
  informed: 1,
  /** The node believes that the peer is up, or down. */
  up: 2,
  down: 3,
  /** An invariant was violated. */
  broken: 4,
  /** A liveness property is now false (`pending`) or true (`holds`) at this node. */
  pending: 5,
  holds: 6,
  /** A situation must occur in at least one trial (`expected`), or has just occurred (`reached`). */
  expected: 7,
  reached: 8,
} as const;
/** The transport modes of `send` and `message`. */
export const DATAGRAM = 0;
export const STREAM = 1;
/** The largest UDP datagram over IPv4, and the largest single write to a stream. */
export const DATAGRAM_BYTES_MAX = 65_507;
export const STREAM_BYTES_MAX = 16 * 1024 * 1024;

const IMPORTS = ["send", "set_timer", "now", "random", "setting", "report", "log"];
const EXPORTS = ["memory", "buffer", "start", "message", "timer"];
const GO_EXPORTS = ["mem", "run", "resume", "getsp"];

/** The exports of an instance that is a node. */
export interface NodeExports {
  readonly memory: WebAssembly.Memory;
  /** Returns the address at which to write an incoming message, or 0 if the node has no room for `length` bytes. */
  buffer(length: number): number;
  start(self: number, nodes: number): void;
  /** Delivers `length` bytes at the address `at`. `how` is `DATAGRAM` or `STREAM`. */
  message(from: number, at: number, length: number, how: number): void;
  timer(id: number): void;
  /** The rumor begins at this node. */
  inform?(): void;
  /** Some compilers export this function. The host calls it first. */
  _initialize?(): void;
  /** Whether the node spreads a rumor. Needed for Go programs, whose exports do not reveal this. */
  spreads?(): boolean;
}

/** @throws InputError if the module's imports or exports do not match the node interface */
export function checkInterface(file: string, module: WebAssembly.Module): void {
  for (const { module: from, name } of WebAssembly.Module.imports(module)) {
    const version = /^hearsay_(\d+)$/.exec(from)?.[1];
    if (version !== undefined && from !== HOST_MODULE) {
      throw new InputError(
        `${file} uses version ${version} of the node interface, but this hearsay uses version ${INTERFACE_VERSION}: ` +
          "rebuild it with this release's header",
      );
    }
    const isKnown = from === HOST_MODULE && IMPORTS.includes(name);
    // AssemblyScript calls this for a trap.
    const isAbort = from === "env" && name === "abort";
    if (isKnown || isAbort || GO_MODULES.includes(from) || from === WASI_MODULE) continue;
    throw new InputError(
      `${file} imports ${from}.${name}, which is not available to nodes; the functions available in ${HOST_MODULE} are: ` +
        IMPORTS.join(", "),
    );
  }
  checkSystemCalls(file, module);
  const exported = WebAssembly.Module.exports(module).map(({ name }) => name);
  const needed = isGo(module) ? GO_EXPORTS : EXPORTS;
  const missing = needed.filter((name) => !exported.includes(name));
  if (missing.length === 0) return;
  throw new InputError(
    `${file} does not export ${missing.join(", ")}; a node must export ${needed.join(", ")}`,
  );
}

function checkSystemCalls(file: string, module: WebAssembly.Module): void {
  const missing = WebAssembly.Module.imports(module)
    .filter(({ module: from, name }) => from === WASI_MODULE && !WASI_CALLS.includes(name))
    .map(({ name }) => name);
  if (missing.length === 0) return;
  throw new InputError(
    `${file} imports ${missing.join(", ")} from ${WASI_MODULE}, but a node has no files or sockets and cannot wait; ` +
      `remove the call, or define a C stub for each import, such as __imported_${WASI_MODULE}_${missing.at(-1)!}`,
  );
}

/** True for the code of a TypeScript node. */
export function isBundle(module: Program["module"]): module is NodeBundle {
  return !(module instanceof WebAssembly.Module);
}

/** True for a module that Go's compiler built. */
export function isGo(module: WebAssembly.Module): boolean {
  return WebAssembly.Module.imports(module).some(({ module: from }) => GO_MODULES.includes(from));
}

/** True for a module whose nodes spread a rumor. */
export function spreadsRumor(module: WebAssembly.Module): boolean {
  return WebAssembly.Module.exports(module).some(({ name }) => name === "inform");
}
