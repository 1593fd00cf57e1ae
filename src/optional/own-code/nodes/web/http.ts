/**
 * node:http and node:https for simulated nodes. The parser, messages, client and agents are the real ones of Node.js,
 * because they only need a duplex stream. The server is rebuilt on the simulated net.Server, because the real one would
 * use real ports and real time.
 */
import type * as Http from "node:http";
import process from "node:process";
import { uptimeMs, wallMs } from "../clock.js";
import { takeCallback } from "../dgram.js";
import { coded } from "../errors.js";
import {
  isAnswering,
  isServed,
  replaceHttpInternals,
  serveHttp,
  serverFields,
  type Progress,
} from "../internals.js";
import type { PatchSet } from "../patch-set.js";
import type { Callback } from "../loop.js";
import { net } from "../net/module.js";
import type { Socket } from "../net/socket.js";
import { Timeout } from "../timers.js";
import { tls } from "./tls.js";

/** Node's default parser pool size. Trials lift the limit, because excess parsers are closed on the real event loop. */
const IDLE_PARSERS = 1000;
/** The exports that nodes take unchanged from the real module. */
const REAL_EXPORTS =
  `Agent IncomingMessage OutgoingMessage ServerResponse maxHeaderSize validateHeaderName validateHeaderValue
  isValidHeaderName isValidHeaderValue websocketMask websocketUnmask`.split(/\s+/);

/**
 * The progress of the latest request on one connection to the server, for its timeouts. `serveHttp` keeps it up to
 * date: it calls `begin` when a request starts to arrive, and then sets `request`.
 */
class RequestProgress implements Progress {
  /** When the request began to arrive. Before the first request, when the connection opened. */
  sinceMs = uptimeMs();
  /** undefined until the request's headers have arrived. */
  request: Http.IncomingMessage | undefined;

  begin(): void {
    this.sinceMs = uptimeMs();
    this.request = undefined;
  }
}

/**
 * Builds an HTTP server class on top of a simulated TCP or TLS server.
 * @param event the event with which `Base` announces a socket that is ready for requests
 */
function serverOn(Base: typeof net.Server, event: string): typeof net.Server {
  return class Server extends Base {
    // The constructor copies these fields from a real http.Server, through `serverFields`.
    declare timeout: number;
    declare headersTimeout: number;
    declare requestTimeout: number;
    declare connectionsCheckingInterval: number;
    readonly #progressBySocket = new Map<Socket, RequestProgress>();
    #timeoutChecks: Timeout | undefined;

    constructor(...values: unknown[]) {
      const listener = takeCallback(values);
      const options = (values[0] ?? {}) as Http.ServerOptions;
      super({
        noDelay: true,
        ALPNProtocols: ["http/1.1"],
        ...options,
        allowHalfOpen: event === "connection", // As in Node: for plain HTTP, but not for HTTPS.
      });
      Object.assign(this, serverFields(options));
      if (listener !== undefined) this.on("request", listener);
      this.on(event, (socket: Socket) => {
        const progress = new RequestProgress();
        this.#progressBySocket.set(socket, progress);
        serveHttp(this, socket, progress);
        socket.once("close", () => this.#progressBySocket.delete(socket));
      });
      this.on("tlsClientError", (error, socket) => this.emit("clientError", error, socket));
      this.on("listening", () => {
        this.#timeoutChecks?.close();
        const repeats = true;
        this.#timeoutChecks = new Timeout(
          () => expireRequests(this.#progressBySocket, this),
          this.connectionsCheckingInterval,
          [],
          repeats,
        );
      });
    }

    override close(listener?: Callback): this {
      this.closeIdleConnections();
      this.#timeoutChecks?.close();
      return super.close(listener);
    }

    closeAllConnections(): void {
      for (const socket of this.#progressBySocket.keys()) if (isServed(socket)) socket.destroy();
    }

    /** Closes the connections whose latest request has both arrived in full and been answered. */
    closeIdleConnections(): void {
      for (const [socket, { request }] of this.#progressBySocket)
        if (isServed(socket) && request?.complete === true && !isAnswering(socket))
          socket.destroy();
    }

    setTimeout(ms: number, listener?: Callback): this {
      this.timeout = ms;
      return listener === undefined ? this : this.on("timeout", listener);
    }
  };
}

/** Fails the connections on which a request takes too long to arrive. A timeout of 0 means no limit. */
function expireRequests(
  progressBySocket: ReadonlyMap<Socket, RequestProgress>,
  server: Pick<Http.Server, "headersTimeout" | "requestTimeout">,
): void {
  for (const [socket, { sinceMs, request }] of progressBySocket) {
    // A socket is no longer served once it has been upgraded to another protocol, such as WebSocket.
    if (!isServed(socket) || request?.complete === true) continue;
    const hasExceeded = (ms: number): boolean => ms > 0 && uptimeMs() - sinceMs > ms;
    const awaitsHeaders = request === undefined;
    if (hasExceeded(server.requestTimeout) || (awaitsHeaders && hasExceeded(server.headersTimeout)))
      socket.emit("error", coded("ERR_HTTP_REQUEST_TIMEOUT", "Request timeout"));
  }
}

const SERVERS = {
  http: serverOn(net.Server, "connection"),
  https: serverOn(tls.Server, "secureConnection"),
};
type Name = "http" | "https";

const realOf = (name: Name) => process.getBuiltinModule(`node:${name}`) as typeof Http;

/**
 * Patches the real node:net and node:tls for one trial, so that the real agents open only simulated connections.
 * @param patches records the original state of objects, and restores it after the trial
 */
export function replaceHttp(patches: PatchSet, name: Name): void {
  const real = realOf(name);
  const isAlreadyPatched = patches.has(real);
  if (isAlreadyPatched) return;
  // Record the module and, one level down, its exports, because nodes share them and may modify them.
  patches.snapshot(real, 1);
  if (name === "https") {
    patches.replace(process.getBuiltinModule("node:tls"), { connect: tls.connect });
    return replaceHttp(patches, "http");
  }
  const { connect } = net;
  patches.replace(process.getBuiltinModule("node:net"), { connect, createConnection: connect });
  const dateHeader = (): string => new Date(wallMs()).toUTCString();
  replaceHttpInternals(patches, dateHeader);
  real.setMaxIdleHTTPParsers(Number.MAX_SAFE_INTEGER);
  patches.atRestore(() => real.setMaxIdleHTTPParsers(IDLE_PARSERS));
}

/**
 * Builds one node's http or https exports.
 * @param ownModule returns the finished module, whose `globalAgent` the node may have replaced
 */
export function httpModule(name: Name, ownModule: () => unknown): object {
  const real = realOf(name);
  // The real client reads the real module's `globalAgent`, so swap in this node's agent during the call.
  const withOwnAgent = <T>(call: () => T): T => {
    const realAgent = real.globalAgent;
    real.globalAgent = (ownModule() as typeof Http).globalAgent;
    try {
      return call();
    } finally {
      real.globalAgent = realAgent;
    }
  };
  const request = (...values: unknown[]) =>
    withOwnAgent(() => real.request(...(values as [string])));
  const realKeys = REAL_EXPORTS.filter((key) => key in real);
  const commonExports = {
    ...Object.fromEntries(realKeys.map((key) => [key, Reflect.get(real, key) as unknown])),
    Server: SERVERS[name],
    createServer: (...values: unknown[]) => new SERVERS[name](...values),
    globalAgent: new real.Agent({ keepAlive: true, scheduling: "lifo", timeout: 5000 }),
    request,
    get: (...values: unknown[]) => request(...values).end(),
  };
  if (name === "https") return commonExports;
  return {
    ...commonExports,
    setMaxIdleHTTPParsers: () => undefined,
    ClientRequest: new Proxy(real.ClientRequest, {
      apply: (...values) => withOwnAgent((): unknown => Reflect.apply(...values)),
      construct: (...values) => withOwnAgent(() => Reflect.construct(...values) as object),
    }),
  };
}
