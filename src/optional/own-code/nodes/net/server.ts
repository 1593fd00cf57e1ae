/**
 * A simulated net.Server. Only IPv4 is supported. The server registers in `listeners()`, the running node's table of
 * listening ports. The simulated kernel then hands it each new TCP `Connection`, which a new `Socket` adopts.
 */
import { EventEmitter } from "node:events";
import process from "node:process";
import {
  addressOf,
  ANY,
  areApart,
  checkPort,
  LOOPBACK,
  nodeOf,
  notFound,
  resolveHost,
  sharedPort,
} from "../addresses.js";
import { takeCallback } from "../dgram.js";
import { coded, systemError } from "../errors.js";
import { inContext, running, type Callback } from "../loop.js";
import { inheritable } from "../stand-ins.js";
import { freeStreamPort, listeners, type Connection } from "./connection.js";
import { adopt, optionsOf, Socket, type SocketOptions } from "./socket.js";

const PORT_MIN = 0;
const REASONS = { EADDRINUSE: "address already in use", EADDRNOTAVAIL: "address not available" };

function listenError(code: keyof typeof REASONS, address: string, port: number): Error {
  const error = systemError("listen", code, { address, port });
  error.message = `listen ${code}: ${REASONS[code]} ${address}:${port}`;
  return error;
}

/** `inheritable` lets libraries extend this class in ES5 style, with `Server.call(this)`. */
export class Server extends inheritable(EventEmitter) {
  maxConnections: number | undefined;
  readonly #options: SocketOptions & { readonly pauseOnConnect?: boolean };
  #local: { readonly address: string; readonly port: number } | undefined;
  #connectionCount = 0;
  /** Counts `listen` and `close` calls, so that a later call cancels a `listen` that is still resolving its host. */
  #listenAndCloseCalls = 0;

  constructor(...values: unknown[]) {
    super();
    const listener = takeCallback(values);
    if (listener !== undefined) this.on("connection", listener);
    // Accepted sockets are created with these options. A `signal` among them must not abort those sockets.
    this.#options = { ...(values[0] as object), signal: undefined };
  }

  get listening(): boolean {
    return this.#local !== undefined;
  }

  listen(...values: unknown[]): this {
    if (this.listening)
      throw coded(
        "ERR_SERVER_ALREADY_LISTEN",
        "Listen method has been called more than once without closing.",
      );
    const listener = takeCallback(values);
    const { port, host, signal, reusePort = false } = optionsOf(values);
    const checkedPort = checkPort(port ?? 0, PORT_MIN);
    if (listener !== undefined) this.once("listening", listener);
    if (signal?.aborted === true) process.nextTick(() => this.close());
    else signal?.addEventListener("abort", () => this.close(), { once: true });
    const callNumber = ++this.#listenAndCloseCalls;
    if (host) {
      // As in Node, resolving the host is asynchronous.
      process.nextTick(() => {
        const isCancelled = callNumber !== this.#listenAndCloseCalls;
        if (!isCancelled) this.#bind(host, checkedPort, reusePort);
      });
    } else this.#bind(ANY, checkedPort, reusePort);
    return this;
  }

  /** Starts listening, or emits an error. Port 0 requests any free port. */
  #bind(host: string, requestedPort: number, reusePort: boolean): void {
    const address = resolveHost(host);
    if (address === undefined) return void this.emit("error", notFound(host));
    // Undefined if any port would do, but none is free.
    const port = requestedPort || freeStreamPort();
    const isOwnAddress = nodeOf(address) === running().id;
    if (!isOwnAddress) return this.#failLater(listenError("EADDRNOTAVAIL", address, requestedPort));
    // Linux lets two servers share a port on request, or if their addresses do not overlap. That is not simulated, so
    // `sharedPort` builds an error that says so.
    const other = listeners().get(requestedPort);
    if (other !== undefined && (reusePort || areApart(address, other.address)))
      return this.#failLater(sharedPort(requestedPort));
    const isUnavailable = port === undefined || listeners().has(port);
    if (isUnavailable) return this.#failLater(listenError("EADDRINUSE", address, requestedPort));
    this.#local = { address, port };
    // `inContext` binds the callback to the current AsyncLocalStorage context.
    const accept = inContext((connection: Connection) => this.#accept(connection));
    listeners().set(port, { address, accept });
    process.nextTick(() => this.listening && this.emit("listening"));
  }

  #failLater(error: Error): void {
    process.nextTick(() => this.emit("error", error));
  }

  /** The TLS server overrides this. */
  protected newSocket(options: SocketOptions): Socket {
    return new Socket(options);
  }

  #accept(connection: Connection): void {
    const from = connection.peer === running().id ? LOOPBACK : addressOf(connection.peer);
    if (this.#options.blockList?.check(from) === true) return connection.close();
    const socket = this.newSocket(this.#options);
    const onSocketDestroyed = (): void => {
      this.#connectionCount--;
      this.#closeWhenDrained();
    };
    adopt(socket, connection, onSocketDestroyed);
    const wasFull = this.#connectionCount >= (this.maxConnections ?? Infinity);
    this.#connectionCount++;
    if (wasFull) return this.#drop(socket);
    if (this.#options.pauseOnConnect === true) socket.pause();
    this.emit("connection", Object.assign(socket, { server: this }));
  }

  /** Rejects a connection that exceeds `maxConnections`. */
  #drop(socket: Socket): void {
    const { localAddress, localPort, localFamily, remoteAddress, remotePort, remoteFamily } =
      socket;
    this.emit("drop", {
      localAddress,
      localPort,
      localFamily,
      remoteAddress,
      remotePort,
      remoteFamily,
    });
    socket.destroy();
  }

  /** Stops listening. The "close" event is emitted once all connections have ended. */
  close(listener?: Callback): this {
    this.#listenAndCloseCalls++;
    const listenerArguments = this.listening
      ? []
      : [coded("ERR_SERVER_NOT_RUNNING", "Server is not running.")];
    if (typeof listener === "function") this.once("close", () => listener(...listenerArguments));
    if (this.#local !== undefined) listeners().delete(this.#local.port);
    this.#local = undefined;
    this.#closeWhenDrained();
    return this;
  }

  #closeWhenDrained(): void {
    if (!this.listening && this.#connectionCount === 0) process.nextTick(() => this.emit("close"));
  }

  [Symbol.asyncDispose](): Promise<unknown> {
    return new Promise((resolve) => (this.listening ? this.close(resolve) : resolve(undefined)));
  }

  address(): object | null {
    const local = this.#local;
    return local === undefined
      ? null
      : { address: local.address, family: "IPv4", port: local.port };
  }

  getConnections(done: Callback): this {
    process.nextTick(done, null, this.#connectionCount);
    return this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}
