/**
 * A simulated net.Socket: the stream on top of a `Connection`, which plays the kernel's part of TCP. sockets.test.ts
 * checks that it emits events in the same order as a real loopback socket.
 */
import { isIP, type BlockList } from "node:net";
import process from "node:process";
import { Duplex } from "node:stream";
import { MS_PER_S } from "../../../../shared/units.js";
import {
  addressOf,
  blockedError,
  checkPort,
  isLocal,
  LOOPBACK,
  nodeOf,
  lookUp,
  noteUnreachable,
  type Lookup,
} from "../addresses.js";
import { takeCallback } from "../dgram.js";
import { coded, refusal, systemError } from "../errors.js";
import { undestroy } from "../internals.js";
import { inContext, running, type Callback } from "../loop.js";
import { inheritable } from "../stand-ins.js";
import { Timeout } from "../timers.js";
import { Connection, freeStreamPort, type Break } from "./connection.js";

/** Linux's default, net.ipv4.tcp_keepalive_time. It applies if a socket requests less than a second. */
const KEEP_ALIVE_MS = 7_200_000;

export interface SocketOptions {
  readonly allowHalfOpen?: boolean | undefined;
  readonly highWaterMark?: number | undefined;
  readonly keepAlive?: boolean | undefined;
  readonly keepAliveInitialDelay?: number | undefined;
  readonly noDelay?: boolean | undefined;
  /** An option of the server that accepts the socket. */
  readonly pauseOnConnect?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly blockList?: BlockList | undefined;
}

export interface ConnectOptions extends SocketOptions {
  readonly port?: unknown;
  readonly host?: string | undefined;
  readonly path?: string;
  readonly localAddress?: string;
  readonly localPort?: number;
  readonly family?: number | string;
  readonly lookup?: Lookup;
  readonly reusePort?: boolean;
  readonly timeout?: number;
}

type Done = (error?: Error | null) => void;

/** Reads (options), (path) or (port, host), as `connect` and `listen` do. */
export function optionsOf([first, second]: readonly unknown[]): ConnectOptions {
  const isObject = typeof first === "object" && first !== null;
  const options: ConnectOptions = isObject
    ? first
    : { port: first, host: typeof second === "string" ? second : undefined };
  if (options.path || (typeof first === "string" && Number.isNaN(Number(first))))
    throw refusal("a Unix socket", "use a port");
  if (options.family === 6 || options.family === "IPv6") throw refusal("IPv6", "use family: 4");
  if (options.port === undefined && ("fd" in options || "_handle" in options))
    throw refusal("a socket from a descriptor or handle", "use a port");
  return options;
}

/** The error for writing to a broken connection. After the peer's FIN, Linux reports a reset as EPIPE. */
function writeError({ error, hasPeerEnded }: Connection): Error {
  return systemError("write", error === undefined || hasPeerEnded ? "EPIPE" : error);
}

/**
 * Gives an accepted connection to a new socket. Socket's static block defines it, because it needs private fields.
 * @param closed is called when the socket is destroyed
 */
export let adopt: (socket: Socket, connection: Connection, closed: () => void) => void;

/** `inheritable` lets libraries extend this class in ES5 style, with `Socket.call(this)`. */
export class Socket extends inheritable(Duplex) {
  connecting = false;
  bytesRead = 0;
  timeout: number | undefined;
  #connection: Connection | undefined;
  #remote: { readonly address: string; readonly port: number } | undefined;
  /** Whether the node has read the peer's address or port while the socket was open. */
  #isRemoteCached = false;
  #onDestroyed: (() => void) | undefined;
  #sentBytes = 0;
  /** The write that waits for room in the send buffer. */
  #blocked: { readonly done: Done; readonly bytes: number } | undefined;
  #hasNoDelay: boolean;
  readonly #blockList: BlockList | undefined;
  readonly #startsPaused: boolean;
  #resetsOnDestroy = false;
  /** The timer of `setTimeout`. Any activity restarts it. */
  #idleTimeout: Timeout | undefined;
  /** The idle time before a keep-alive probe, or undefined if keep-alive is off. */
  #keepAliveMs: number | undefined;

  static {
    adopt = (socket, connection, closed) => {
      const address = connection.peer === running().id ? LOOPBACK : addressOf(connection.peer);
      socket.#remote = { address, port: connection.remotePort };
      socket.#onDestroyed = closed;
      socket.#attach(connection);
      connection.setReading(!socket.#startsPaused);
    };
  }

  constructor(options: SocketOptions = {}) {
    const { allowHalfOpen = false, highWaterMark, signal } = options;
    super({ allowHalfOpen, highWaterMark, signal, emitClose: false });
    if ("fd" in options || "onread" in options)
      throw refusal("a socket with `fd` or `onread`", "connect it to a port, and listen for data");
    this.#hasNoDelay = options.noDelay === true;
    this.#blockList = options.blockList;
    this.#startsPaused = options.pauseOnConnect === true;
    if (options.keepAlive === true) this.setKeepAlive(true, options.keepAliveInitialDelay);
  }

  connect(...values: unknown[]): this {
    const listener = takeCallback(values);
    const options = optionsOf(values);
    if (options.port === undefined)
      throw coded(
        "ERR_MISSING_ARGS",
        'The "options" or "port" or "path" argument must be specified',
        TypeError,
      );
    const port = checkPort(options.port, 0);
    const { host = "" } = options;
    // Warn the user about an IP address that is no node's. Do so now, while the calling code is still on the stack.
    if (isIP(host) !== 0 && nodeOf(host) === undefined) noteUnreachable(host);
    if (this.destroyed) this.#reuse();
    if (listener !== undefined) this.once("connect", listener);
    this.connecting = true;
    this.#idleTimeout?.refresh();
    process.nextTick(() => this.connecting && this.#lookUp(port, options));
    return this;
  }

  /** A closed socket may connect again. */
  #reuse(): void {
    undestroy(this);
    this.#connection = this.#remote = undefined;
    this.#isRemoteCached = this.#resetsOnDestroy = false;
    this.bytesRead = this.#sentBytes = 0;
  }

  #lookUp(port: number, options: ConnectOptions): void {
    const host = options.host || "localhost";
    lookUp(host, options.lookup, { all: true }, (addressOrError) => {
      const isHostName = isIP(host) === 0;
      if (isHostName) this.#emitLookup(addressOrError, host);
      if (!this.connecting) return;
      if (typeof addressOrError !== "string") return void this.destroy(addressOrError);
      const address = addressOrError;
      if (this.#blockList?.check(address) === true) this.destroy(blockedError(address));
      else this.#dial(address, port, options);
    });
  }

  /** The event's arguments are (error, address, family, host). */
  #emitLookup(addressOrError: string | Error, host: string): void {
    if (typeof addressOrError === "string") this.emit("lookup", null, addressOrError, 4, host);
    else this.emit("lookup", addressOrError, undefined, undefined, host);
  }

  /** Opens a connection to the node with this address, or destroys the socket with the error that Linux would give. */
  #dial(
    address: string,
    port: number,
    { localAddress, localPort: requestedPort }: ConnectOptions,
  ): void {
    const peer = nodeOf(address);
    const localPort = requestedPort || freeStreamPort();
    const fail = (code: "EISCONN" | "ENETUNREACH" | "EADDRNOTAVAIL"): void =>
      void this.destroy(systemError("connect", code, { address, port }));
    if (this.#connection !== undefined) return fail("EISCONN");
    const { world, id } = running();
    if (localPort === undefined || (localAddress && nodeOf(localAddress) !== id))
      return fail("EADDRNOTAVAIL");
    if (peer === undefined) {
      noteUnreachable(address);
      return fail("ENETUNREACH");
    }
    this.#remote = { address, port };
    this.#attach(new Connection(peer, world.newConnection(), localPort, port));
  }

  /**
   * Gives the connection the callbacks through which it notifies this socket. `inContext` binds a callback to the
   * current AsyncLocalStorage context.
   */
  #attach(connection: Connection): void {
    this.#connection = connection;
    connection.keepAlive(this.#keepAliveMs);
    connection.hasNoDelay = this.#hasNoDelay;
    connection.owner = {
      opened: inContext(() => {
        this.connecting = false;
        this.#idleTimeout?.refresh();
        this.emit("connect");
        this.emit("ready");
      }),
      read: inContext((bytes: Buffer | null) => {
        this.#idleTimeout?.refresh();
        this.bytesRead += bytes?.length ?? 0;
        const wantsMore = this.push(bytes);
        if (!wantsMore) connection.setReading(false);
        // null is the peer's FIN. As in Node, an empty read lets the stream emit "end" even if nobody is reading it.
        if (bytes === null) this.read(0);
      }),
      // These two concern the blocked write: a part of it has been sent, or it has finished.
      progressed: () => this.#idleTimeout?.refresh(),
      written: () => this.#unblock(connection.isGone ? writeError(connection) : undefined),
      broke: inContext((code: Break) => this.#destroyBroken(code)),
    };
  }

  #destroyBroken(code: Break): void {
    if (this.connecting) this.destroy(systemError("connect", code, this.#remote));
    else this.destroy(systemError("read", code));
  }

  #unblock(error: Error | undefined): void {
    const { done } = this.#blocked!;
    this.#blocked = undefined;
    done(error);
  }

  /** Without `allowHalfOpen`, the peer's FIN also ends this side. As in Node, a write then fails with EPIPE. */
  override write(chunk: unknown, ...values: unknown[]): boolean {
    const isEndedByPeer = !this.allowHalfOpen && this.readableEnded && this.writableEnded;
    if (!isEndedByPeer) return super.write(chunk, ...(values as [BufferEncoding]));
    const error = coded("EPIPE", "This socket has been ended by the other party");
    const done = takeCallback(values);
    if (done !== undefined) process.nextTick(done, error);
    this.destroy(error);
    return false;
  }

  override _read(): void {
    this.#connection?.setReading(true);
  }

  override _write(chunk: Buffer, _: BufferEncoding, done: Done): void {
    this.#write([chunk], done);
  }

  /** Corked or queued writes are combined into one system call. */
  override _writev(writes: readonly { readonly chunk: Buffer }[], done: Done): void {
    const chunks = writes.map(({ chunk }) => chunk);
    this.#write(chunks, done);
  }

  #write(chunks: readonly Buffer[], done: Done): void {
    if (this.connecting) return this.#afterConnect(() => this.#write(chunks, done), done);
    const connection = this.#connection;
    if (connection === undefined) return done(coded("ERR_SOCKET_CLOSED", "Socket is closed"));
    if (connection.isGone) return done(writeError(connection));
    this.#idleTimeout?.refresh();
    const bytes = Buffer.concat(chunks);
    this.#sentBytes += bytes.length;
    const fitsInSendBuffer = connection.write(bytes);
    if (fitsInSendBuffer) done();
    else this.#blocked = { done: inContext(done), bytes: bytes.length };
  }

  override _final(done: Done): void {
    if (this.connecting) return void this.once("connect", () => this._final(done));
    if (this.#connection === undefined) return done();
    // Send the FIN, and call back in the next input phase of the event loop.
    this.#connection.finish();
    running().onInput(() => done());
  }

  /** Postpones a write until the socket connects, or fails it if the socket closes first. */
  #afterConnect(write: () => void, done: Done): void {
    const closed = (): void =>
      done(
        coded(
          "ERR_SOCKET_CLOSED_BEFORE_CONNECTION",
          "Socket closed before the connection was established",
        ),
      );
    this.once("close", closed).once("connect", () => {
      this.off("close", closed);
      write();
    });
  }

  override _destroy(error: Error | null, done: Done): void {
    const hadHandle = this.connecting || this.#connection !== undefined;
    this.connecting = false;
    this.#idleTimeout?.close();
    // `failure` is set once the node's process has exited or crashed.
    if (this.#resetsOnDestroy && running().failure === undefined) this.#connection?.reset();
    this.#connection?.close();
    done(error);
    // As in Node, a socket that had a kernel handle emits "close" in the event loop's close phase.
    if (hadHandle) running().onClosing(() => this.emit("close", error !== null));
    else process.nextTick(() => this.emit("close"));
    // Close callbacks run in reverse order, so this runs before the "close" event.
    if (this.#blocked) running().onClosing(() => this.#unblock(systemError("write", "ECANCELED")));
    this.#onDestroyed?.();
    this.#onDestroyed = undefined;
  }

  resetAndDestroy(): this {
    if (this.connecting) return this.once("connect", () => this.resetAndDestroy());
    if (this.#connection === undefined)
      return this.destroy(coded("ERR_SOCKET_CLOSED", "Socket is closed"));
    this.#resetsOnDestroy = true;
    return this.destroy();
  }

  destroySoon(): void {
    if (this.writable) this.end();
    if (this.writableFinished) this.destroy();
    else this.once("finish", () => this.destroy());
  }

  setTimeout(ms: number, listener?: Callback): this {
    if (this.destroyed) return this;
    if (typeof ms !== "number")
      throw coded("ERR_INVALID_ARG_TYPE", 'The "msecs" argument must be of type number', TypeError);
    if (!(ms >= 0 && ms < Infinity))
      throw coded(
        "ERR_OUT_OF_RANGE",
        `The value of "msecs" is out of range. It must be a non-negative finite number. Received ${ms}`,
        RangeError,
      );
    this.timeout = ms;
    this.#idleTimeout?.close();
    this.#idleTimeout = ms > 0 ? new Timeout(() => this.emit("timeout"), ms, [], false) : undefined;
    if (listener === undefined) return this;
    if (ms > 0) this.once("timeout", listener);
    else this.off("timeout", listener);
    return this;
  }

  setKeepAlive(isOn = false, delayMs = 0): this {
    // The kernel takes whole seconds. A delay that rounds down to 0 keeps the previous or the default delay.
    const wholeMs = MS_PER_S * Math.floor(delayMs / MS_PER_S);
    const fallbackMs = this.#keepAliveMs || KEEP_ALIVE_MS;
    this.#keepAliveMs = isOn ? wholeMs || fallbackMs : undefined;
    this.#connection?.keepAlive(this.#keepAliveMs);
    return this;
  }

  setNoDelay(isOn: unknown = true): this {
    this.#hasNoDelay = Boolean(isOn);
    if (this.#connection !== undefined) this.#connection.hasNoDelay = this.#hasNoDelay;
    return this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  address(): object {
    const { localAddress: address, localFamily: family, localPort: port } = this;
    return port === undefined ? {} : { address, family, port };
  }

  get localAddress(): string | undefined {
    return this.#remote && (isLocal(this.#remote.address) ? LOOPBACK : addressOf(running().id));
  }

  get localPort(): number | undefined {
    return this.#connection?.localPort;
  }

  get localFamily(): string | undefined {
    return this.#connection && "IPv4";
  }

  /**
   * The peer's address and port. Node asks the kernel for them on first access, and caches the answer. So a closed
   * socket knows them only if they were read while it was open.
   */
  get #visibleRemote() {
    const isOpen = !this.pending;
    if (isOpen) this.#isRemoteCached = true;
    return this.#isRemoteCached ? this.#remote : undefined;
  }

  get remoteAddress(): string | undefined {
    return this.#visibleRemote?.address;
  }

  get remotePort(): number | undefined {
    return this.#visibleRemote?.port;
  }

  get remoteFamily(): string | undefined {
    return this.remoteAddress && "IPv4";
  }

  get bytesWritten(): number {
    // A blocked write is in both `#sentBytes` and `writableLength`, and must count only once.
    return this.#sentBytes + this.writableLength - (this.#blocked?.bytes ?? 0);
  }

  get bufferSize(): number {
    return this.writableLength;
  }

  get pending(): boolean {
    return this.connecting || this.destroyed || this.#connection === undefined;
  }

  get readyState(): string {
    if (this.connecting) return "opening";
    if (this.readable) return this.writable ? "open" : "readOnly";
    return this.writable ? "writeOnly" : "closed";
  }
}
