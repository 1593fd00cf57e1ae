/**
 * Contains every use of private Node.js APIs in the simulation. `checkInternals` tests them once per thread, so that an
 * incompatible Node.js version is rejected instead of silently using a real clock or thread.
 */
import type { EventEmitter } from "node:events";
import type * as Http from "node:http";
import process from "node:process";
import { Duplex, type Readable } from "node:stream";
import { InputError } from "../../../shared/errors.js";
import type { PatchSet } from "./patch-set.js";

type Method<This> = (this: This, ...values: unknown[]) => unknown;

/** The native HTTP parser. Node keeps a pool of them, and attaches one to each socket. */
interface Parser {
  socket: Served | null;
  /** Called when the headers of a request are complete. */
  onIncoming: (request: Http.IncomingMessage, ...values: unknown[]) => unknown;
  initialize: Method<Parser>;
  close(): void;
  /** A parser stores its callbacks under numeric keys. `kOnMessageBegin` is the key for the start of a request. */
  constructor: { kOnMessageBegin: number };
  [hook: number]: unknown;
}

/** A socket with the private fields that node:http's server adds: its parser and the current response. */
interface Served extends Duplex {
  parser?: Parser | null;
  _httpMessage?: Http.ServerResponse | null;
}

interface Response extends Http.ServerResponse {
  /** The status line and the headers as one text, which `_storeHeader` builds. */
  _header: string;
  _storeHeader: Method<Response>;
}

/** The native part of a zlib stream. `write` works in the thread pool, and `writeSync` in this thread. */
interface ZlibHandle {
  init: Method<ZlibHandle>;
  write: Method<ZlibHandle>;
  writeSync: Method<ZlibHandle>;
  onerror: Method<ZlibHandle>;
}

const privateProcess = process as {
  _tickCallback?: () => void;
  binding?: (name: string) => object;
};
/** Loads node:http lazily. A static import would load it, and Node's bundled undici, for every command. */
const http = () =>
  process.getBuiltinModule("node:http") as typeof Http & { _connectionListener: Method<object> };

/** Runs all ticks and promise jobs. It is deprecated (DEP0134), and does nothing inside a microtask. */
export const tickCallback = privateProcess._tickCallback;

/** Lets a destroyed stream be used again. */
export function undestroy(stream: Readable): void {
  (stream as unknown as { _undestroy(): void })._undestroy();
}

/**
 * The CommonJS source of Node's fetch and WebSocket. It is only available through the deprecated `process.binding`
 * (DEP0111), so it is read lazily and nodes that use neither API do not depend on it.
 * @returns undefined if this Node version does not provide it
 */
export function undiciSource(): string | undefined {
  try {
    const source = String(
      Reflect.get(privateProcess.binding!("natives"), "internal/deps/undici/undici"),
    );
    return /\bexports\.fetch = /.test(source) ? source : undefined;
  } catch {
    return undefined;
  }
}

/** The progress of an HTTP request, for timeouts. Node's parser would track this in real time. */
export interface Progress {
  /** Called when a connection or a request begins. */
  begin(): void;
  /** Set once the request's headers are complete. */
  request: Http.IncomingMessage | undefined;
}

const progressOf = new WeakMap<object, Progress>();
/**
 * The prototype of Node's HTTP parsers. It is taken from a live parser, so `httpInternalsWork` sets it while it serves
 * its test request. `checkInternals` runs that test before the first trial.
 */
let parserPrototype: Parser | undefined;

/** Looks up the socket on each call, because Node reuses parsers and this hook stays attached. */
function onMessageBegin(this: Parser): void {
  if (this.socket) progressOf.get(this.socket)?.begin();
}

/** Lets Node's parser read requests from a socket, and emit them on `server`, which needs the `serverFields`. */
export function serveHttp(server: EventEmitter, socket: Served, progress: Progress): void {
  http()._connectionListener.call(server, socket);
  const parser = socket.parser!;
  const { onIncoming } = parser;
  progressOf.set(socket, progress);
  parser[parser.constructor.kOnMessageBegin] = onMessageBegin;
  parser.onIncoming = (request, ...values) => {
    progress.request = request;
    return onIncoming(request, ...values);
  };
}

/** Whether the HTTP server still owns the socket, which is no longer the case after an upgrade. */
export const isServed = (socket: Served): boolean => Boolean(socket.parser);
/** Whether the server has an unfinished response on the socket. */
export const isAnswering = (socket: Served): boolean =>
  socket._httpMessage?.writableEnded === false;

/**
 * The fields that a real http.Server adds to net.Server.
 * @throws the same errors as Node for invalid options
 */
export function serverFields(options: Http.ServerOptions): object {
  const httpServer = new (http().Server)(options);
  const netServer = new (process.getBuiltinModule("node:net").Server)();
  const keys = Reflect.ownKeys(httpServer).filter((key) => !Object.hasOwn(netServer, key));
  return Object.fromEntries(keys.map((key) => [key, Reflect.get(httpServer, key) as unknown]));
}

/** The line break at which Node would put the Date header: before the Connection header, or after the last header. */
const DATE_POSITION = /\r\n(?=Connection: |\r\n$)/;

/** Wraps `_storeHeader` to take the Date header from `date`, because Node caches its own with a real timer. */
function withDateHeader(storeHeader: Method<Response>, date: () => string): Method<Response> {
  return function (...values) {
    const { sendDate } = this;
    this.sendDate = false;
    storeHeader.apply(this, values);
    this.sendDate = sendDate;
    if (!sendDate || /\r\ndate:/i.test(this._header)) return;
    this._header = this._header.replace(DATE_POSITION, `\r\nDate: ${date()}\r\n`);
  };
}

/**
 * Patches node:http for one trial. Open parsers are closed afterwards, or each would leak its socket and its whole
 * node.
 */
export function replaceHttpInternals(patches: PatchSet, date: () => string): void {
  const responsePrototype = http().ServerResponse.prototype as Response;
  const { initialize } = parserPrototype!;
  const usedParsers = new Set<Parser>();
  patches.replace(responsePrototype, {
    _storeHeader: withDateHeader(responsePrototype._storeHeader, date),
  });
  patches.replace(parserPrototype!, {
    initialize(this: Parser, ...values: unknown[]) {
      usedParsers.add(this);
      return initialize.apply(this, values);
    },
  });
  patches.atRestore(() => usedParsers.forEach((parser) => parser.socket && parser.close()));
}

let cachedZlibPrototypes: ZlibHandle[] | undefined;

/** The prototypes of the native parts of zlib's streams. */
function zlibHandlePrototypes(): ZlibHandle[] {
  const zlib = process.getBuiltinModule("node:zlib");
  const { createGzip, createBrotliCompress, createBrotliDecompress } = zlib;
  return (cachedZlibPrototypes ??= [createGzip, createBrotliCompress, createBrotliDecompress]
    .concat(zlib.createZstdCompress ?? [], zlib.createZstdDecompress ?? [])
    .map((create) => Object.getPrototypeOf(Reflect.get(create(), "_handle")) as ZlibHandle));
}

/**
 * Makes zlib streams work synchronously instead of in the thread pool.
 * @param later schedules the completion callback
 */
export function replaceZlibWork(patches: PatchSet, later: (completion: () => void) => void): void {
  // Each stream passes a callback to `init`, which the thread pool would call after every write.
  const writeCallbacks = new WeakMap<ZlibHandle, Method<ZlibHandle>>();
  for (const prototype of zlibHandlePrototypes()) {
    const { init, writeSync } = prototype;
    patches.replace(prototype, {
      init(this: ZlibHandle, ...values: unknown[]) {
        const callback = values.find((each) => typeof each === "function") as Method<ZlibHandle>;
        writeCallbacks.set(this, callback);
        return init.apply(this, values);
      },
      write(this: ZlibHandle, ...values: unknown[]) {
        const { onerror } = this;
        // `writeSync` reports a failure by calling `onerror` at once. Intercept that call, to repeat it later.
        let errorArguments: unknown[] | undefined;
        this.onerror = (...given) => {
          errorArguments = given;
        };
        writeSync.apply(this, values);
        this.onerror = onerror;
        later(() => {
          if (errorArguments === undefined) writeCallbacks.get(this)!.call(this);
          else onerror.apply(this, errorArguments);
        });
      },
    });
  }
}

/** Tests the HTTP internals by serving one request from an in-memory stream. Also sets `parserPrototype`. */
function httpInternalsWork(): boolean {
  const seen: string[] = [];
  const write = (bytes: Buffer, _: unknown, done: () => void) => {
    seen.push(String(bytes));
    done();
  };
  const socket: Served = new Duplex({ read() {}, write });
  const progress: Progress = { begin: () => void seen.push("begun"), request: undefined };
  const server = new (process.getBuiltinModule("node:events"))();
  Object.assign(server, serverFields({})).on("request", (_, response: Response) => {
    response._storeHeader = withDateHeader(response._storeHeader, () => "today");
    seen.push(String(isAnswering(socket)));
    response.end();
  });
  serveHttp(server, socket, progress);
  const parser = socket.parser!;
  parserPrototype = Object.getPrototypeOf(parser) as Parser;
  socket.emit("data", Buffer.from("GET / HTTP/1.1\r\nHost: a\r\n\r\n"));
  const hasExpectedFields =
    isServed(socket) && parser.socket === socket && progress.request?.complete === true;
  socket.destroy();
  undestroy(socket);
  if (!hasExpectedFields) return false;
  const parserMethods = [parserPrototype.initialize, Reflect.get(parserPrototype, "close")];
  if (!parserMethods.every((each) => typeof each === "function")) return false;
  // Expected in this order: the call of `begin`, the result of `isAnswering`, and the response.
  return seen.join().startsWith("begun,true,HTTP/1.1 200 OK\r\nDate: today\r\n");
}

/** Tests that patched zlib streams complete a write without the thread pool. */
function zlibInternalsWork(patches: PatchSet): boolean {
  const zlib = process.getBuiltinModule("node:zlib");
  const completions: (() => void)[] = [];
  replaceZlibWork(patches, (completion) => completions.push(completion));
  const gunzip = zlib.createGunzip();
  const brotli = zlib.createBrotliDecompress();
  const failing = zlib.createInflate();
  gunzip.write(zlib.gzipSync("a"));
  brotli.write(zlib.brotliCompressSync("b"));
  failing.on("error", () => undefined).write("no deflate");
  for (const completion of completions) completion();
  const results = [gunzip, brotli, failing].map((each) =>
    String(each.errored ? "error" : each.read()),
  );
  return results.join() === "a,b,error";
}

/** For each part of Node, a test that returns whether it works as this file expects. */
export const CHECKS: Readonly<Record<string, (patches: PatchSet) => boolean>> = {
  "the parser of node:http": httpInternalsWork,
  "the handles of node:zlib": zlibInternalsWork,
};
/** Whether all `CHECKS` have passed in this thread, so that they need not run again. */
let haveChecksPassed = false;

/** For a runtime whose private APIs differ from those of the tested release. */
export const USE_TESTED_NODE = "use Node 26.15";

export function cannotRunNodes(problem: string): InputError {
  const { bun, node } = process.versions;
  const runtime = bun === undefined ? `Node ${node}` : `Bun ${bun}`;
  return new InputError(`${runtime} cannot run TypeScript nodes: ${problem}; ${USE_TESTED_NODE}`);
}

/**
 * Checks that the private APIs still work as expected in this version of Node. Call it before a trial.
 * @param patches is restored afterwards
 * @param checks by default all of `CHECKS`, or none once they have passed in this thread
 * @throws InputError
 */
export function checkInternals(patches: PatchSet, checks = haveChecksPassed ? {} : CHECKS): void {
  for (const [part, works] of Object.entries(checks)) {
    let cause: unknown;
    try {
      if (works(patches)) continue;
    } catch (error) {
      cause = error;
    } finally {
      patches.restore();
    }
    // The test returned false or threw.
    throw Object.assign(cannotRunNodes(`${part} changed in this version`), { cause });
  }
  if (checks === CHECKS) haveChecksPassed = true;
}
