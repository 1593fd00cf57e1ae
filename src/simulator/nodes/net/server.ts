/** A simulated net.Server. Only IPv4 is supported. */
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

const REASONS = { EADDRINUSE: "address already in use", EADDRNOTAVAIL: "address not available" };

export class Server extends inheritable(EventEmitter) {
  maxConnections: number | undefined;
  readonly #options: SocketOptions & { readonly pauseOnConnect?: boolean };
  #local: { readonly address: string; readonly port: number } | undefined;
  #connectionCount = 0;
  /** Counts `listen` and `close` calls, so that a later call cancels a `listen` that is still resolving its host. */
  #calls = 0;

  constructor(...values: unknown[]) {
    super();
    const listener = takeCallback(values);
    if (listener !== undefined) this.on("connection", listener);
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
    const checkedPort = checkPort(port ?? 0, 0);
    if (listener !== undefined) this.once("listening", listener);
    if (signal?.aborted === true) process.nextTick(() => this.close());
    else signal?.addEventListener("abort", () => this.close(), { once: true });
    const call = ++this.#calls;
    if (host)
      process.nextTick(() => call === this.#calls && this.#bind(host, checkedPort, reusePort));
    else this.#bind(ANY, checkedPort, reusePort);
    return this;
  }

  /** Starts listening, or emits an error. Port 0 requests any free port. */
  #bind(host: string, requestedPort: number, mayShare: boolean): void {
    const address = resolveHost(host);
    if (address === undefined) return void this.emit("error", notFound(host));
    const port = requestedPort || freeStreamPort();
    const isOwnAddress = nodeOf(address) === running().id;
    const other = listeners().get(requestedPort);
    if (isOwnAddress && other !== undefined && (mayShare || areApart(address, other.address))) {
      const error = sharedPort(requestedPort);
      return process.nextTick(() => this.emit("error", error));
    }
    if (!isOwnAddress || port === undefined || listeners().has(port)) {
      const code = isOwnAddress ? "EADDRINUSE" : "EADDRNOTAVAIL";
      const error = systemError("listen", code, { address, port: requestedPort });
      error.message = `listen ${code}: ${REASONS[code]} ${address}:${requestedPort}`;
      return process.nextTick(() => this.emit("error", error));
    }
    this.#local = { address, port };
    const accept = inContext((connection: Connection) => this.#accept(connection));
    listeners().set(port, { address, accept });
    process.nextTick(() => this.listening && this.emit("listening"));
  }

  protected newSocket(options: SocketOptions): Socket {
    return new Socket(options);
  }

  #accept(connection: Connection): void {
    const from = connection.peer === running().id ? LOOPBACK : addressOf(connection.peer);
    if (this.#options.blockList?.check(from) === true) return connection.close();
    const socket = this.newSocket(this.#options);
    adopt(socket, connection, () => {
      this.#connectionCount--;
      this.#closeWhenDrained();
    });
    const wasFull = this.#connectionCount >= (this.maxConnections ?? Infinity);
    this.#connectionCount++;
    if (wasFull) {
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
      return;
    }
    if (this.#options.pauseOnConnect === true) socket.pause();
    this.emit("connection", Object.assign(socket, { server: this }));
  }

  /** Stops listening. The "close" event is emitted once all connections have ended. */
  close(listener?: Callback): this {
    this.#calls++;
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
