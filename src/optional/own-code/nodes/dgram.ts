/**
 * The sockets of node:dgram. udp.ts routes their datagrams. A "group" is a multicast or broadcast address. `running()`
 * returns the event loop of the node whose code is executing.
 */
import { EventEmitter } from "node:events";
import type { BlockList } from "node:net";
import process from "node:process";
import {
  addressOf,
  addressWord,
  ANY,
  areApart,
  blockedError,
  checkPort,
  freePort,
  isLocal,
  LOOPBACK,
  nodeOf,
  noteUnreachable,
  notFound,
  resolveHost,
  sharedPort,
} from "./addresses.js";
import { coded, INSTEAD, refusal, refused, systemError } from "./errors.js";
import { inContext, running, type Callback } from "./loop.js";
import { inheritable } from "./stand-ins.js";
import {
  addBinding,
  bindings,
  isBroadcast,
  isGroup,
  isLoopback,
  isMulticast,
  membership,
  removeBinding,
  sendToOthers,
  sendToSelf,
  type Binding,
} from "./udp.js";
import { DATAGRAM_FLAG, PACKET, type Packet } from "./world.js";

/** The maximum UDP payload over IPv4. */
const BYTES_MAX = 65_507;
/** The reported size of a socket's buffers: Linux's default, net.core.rmem_default. Simulated buffers never fill. */
const BUFFER_BYTES = 212_992;
const MULTICAST_DEFAULTS = { ttl: 1, loopsBack: true, interfaceAddress: ANY };

interface Endpoint {
  readonly address: string;
  readonly port: number;
}
interface Options {
  readonly type?: string;
  readonly signal?: AbortSignal;
  readonly reuseAddr?: boolean;
  readonly reusePort?: boolean;
  readonly lookup?: unknown;
  readonly receiveBlockList?: BlockList;
  readonly sendBlockList?: BlockList;
}

/** Removes a trailing callback, and any `undefined` after it, from an argument list. Returns the callback. */
export function takeCallback(values: unknown[]): Callback | undefined {
  while (values.length > 0 && values.at(-1) === undefined) values.pop();
  return typeof values.at(-1) === "function" ? (values.pop() as Callback) : undefined;
}

function bufferOf(data: unknown): Buffer {
  if (Buffer.isBuffer(data)) return data;
  if (typeof data === "string") return Buffer.from(data);
  if (ArrayBuffer.isView(data)) return Buffer.from(data.buffer, data.byteOffset, data.byteLength);
  const kinds = "of type string or an instance of Buffer, TypedArray, or DataView";
  throw coded("ERR_INVALID_ARG_TYPE", `The "buffer" argument must be ${kinds}`, TypeError);
}

function partOf(whole: Buffer, offset: number, length: number): Buffer {
  if (offset + length <= whole.length) return whole.subarray(offset, offset + length);
  const name = offset > whole.length ? "offset" : "length";
  throw coded("ERR_BUFFER_OUT_OF_BOUNDS", `"${name}" is outside of buffer bounds`, RangeError);
}

/** Replaces `dgram.Socket`. `inheritable` lets old packages extend it with `util.inherits`. */
class Socket extends inheritable(EventEmitter) {
  readonly type: "udp4" | "udp6";
  readonly #options: Options;
  #state: "unbound" | "binding" | "bound" | "closed" = "unbound";
  /** The socket's entry in the node's table of ports, once it is bound. */
  #local: Binding | undefined;
  /** The destination, while the socket is connected. */
  #remote: Endpoint | undefined;
  #isConnecting = false;
  #mayBroadcast = false;
  readonly #multicast = { ...MULTICAST_DEFAULTS };
  readonly #memberships = new Set<string>();
  /** Calls that wait until the socket is bound. */
  readonly #waiting: (() => void)[] = [];

  constructor(given: string | Options, listener?: Callback) {
    super();
    this.#options = typeof given === "object" ? given : { type: given };
    const { type, signal, lookup } = this.#options;
    if (lookup !== undefined) throw refusal("the `lookup` option of a UDP socket", INSTEAD.names);
    if (type !== "udp4" && type !== "udp6") {
      const message = "Bad socket type specified. Valid types are: udp4, udp6";
      throw coded("ERR_SOCKET_BAD_TYPE", message, TypeError);
    }
    this.type = type;
    if (typeof listener === "function") this.on("message", listener);
    const closeIfOpen = (): unknown => this.#state === "closed" || this.close();
    if (signal?.aborted === true) closeIfOpen();
    else signal?.addEventListener("abort", closeIfOpen, { once: true });
  }

  /** Takes ([port], [address], [callback]) or ({ port, address }, [callback]). */
  bind(...values: unknown[]): this {
    this.#checkOpen();
    // The constructor accepts udp6, because packages may create an IPv6 socket and never use it.
    if (this.type === "udp6") throw refusal("a socket of type udp6", "use udp4");
    if (this.#state !== "unbound")
      throw coded("ERR_SOCKET_ALREADY_BOUND", "Socket is already bound");
    const listener = takeCallback(values);
    const [first, second] = values;
    const isObject = typeof first === "object" && first !== null;
    const { port, address } = (isObject ? first : { port: first, address: second }) as Endpoint;
    if (listener !== undefined) this.once("listening", listener);
    this.#state = "binding";
    process.nextTick(() => {
      if (this.#state === "closed") return;
      const error = this.#bindTo(address || ANY, Number(port) & 0xffff);
      this.#state = error === undefined ? "bound" : "unbound";
      const waiting = this.#waiting.splice(0);
      if (error === undefined) {
        this.emit("listening");
        for (const call of waiting) call();
        return;
      }
      if (listener !== undefined) this.off("listening", listener);
      this.emit("error", error);
    });
    return this;
  }

  /** Registers the socket's binding, or returns the error. Port 0 requests any free port. */
  #bindTo(host: string, requestedPort: number): Error | undefined {
    const address = resolveHost(host);
    if (address === undefined) return notFound(host);
    const port = requestedPort || freePort(bindings());
    const isOwnAddress = nodeOf(address) === running().id;
    if (!isOwnAddress && !isGroup(address))
      return systemError("bind", "EADDRNOTAVAIL", { address, port: requestedPort });
    const { reuseAddr = false, reusePort } = this.#options;
    // Two sockets can share a port only if both set `reuseAddr`.
    const conflicting = bindings()
      .get(requestedPort)
      ?.find((other) => !(reuseAddr && other.reuseAddr));
    // Linux also allows sharing with `reusePort`, or between addresses that do not overlap. Neither is simulated, and
    // `sharedPort` is the error that says so.
    if (conflicting !== undefined && (reusePort || areApart(address, conflicting.address)))
      return sharedPort(requestedPort);
    if (port === undefined || conflicting !== undefined)
      return systemError("bind", "EADDRINUSE", { address, port: requestedPort });
    // udp.ts calls `hear` for each datagram. `inContext` preserves the current AsyncLocalStorage context.
    const hear = inContext((packet: Packet) => this.#receive(packet));
    this.#local = { address, port, reuseAddr, memberships: this.#memberships, hear };
    addBinding(this.#local);
    return undefined;
  }

  /** Emits a datagram from node `peer`. A datagram has a flag in the field `end`, which TCP uses for an endpoint. */
  #receive({ peer, fromPort: port, body, end: flag }: Packet): void {
    const remote = this.#remote;
    if (this.#state === "closed") return;
    // A connected socket receives only from the endpoint that it is connected to.
    if (remote !== undefined && (remote.port !== port || nodeOf(remote.address) !== peer)) return;
    const address = flag === DATAGRAM_FLAG.loopback ? LOOPBACK : addressOf(peer);
    if (this.#options.receiveBlockList?.check(address) === true) return;
    this.emit("message", body, { address, family: "IPv4", port, size: body.length });
  }

  #whenBound(call: () => void): void {
    if (this.#state === "unbound") this.bind();
    if (this.#state === "bound") call();
    else this.#waiting.push(call);
  }

  /** Takes (data, [offset, length], port, [host], [callback]). A connected socket takes no port or host. */
  send(data: unknown, ...values: unknown[]): void {
    const done = takeCallback(values);
    // Port and host are at most two values, and a connected socket takes neither. Any more are the offset and length.
    const hasOffsetAndLength =
      values.length > 2 || (this.#remote !== undefined && typeof values[1] === "number");
    let body = Array.isArray(data) ? Buffer.concat(data.map(bufferOf)) : bufferOf(data);
    if (hasOffsetAndLength) {
      const offset = Number(values.shift());
      const length = Number(values.shift());
      body = partOf(body, offset, length);
      if (this.#remote !== undefined && values.length > 0) throw alreadyConnected();
    }
    // Only the port and the host are left in `values`.
    const port = this.#remote?.port ?? checkPort(values[0], 1);
    const host = this.#remote?.address ?? ((values[1] as string | undefined) || LOOPBACK);
    if (typeof host !== "string")
      throw coded(
        "ERR_INVALID_ARG_TYPE",
        'The "address" argument must be of type string',
        TypeError,
      );
    this.#checkOpen();
    const address = resolveHost(host);
    const peer = address === undefined ? undefined : nodeOf(address);
    // A datagram to an address outside the cluster is dropped, so leave a note for the user.
    if (address !== undefined && peer === undefined && !isGroup(address)) noteUnreachable(address);
    const sendAndReport = (): void => {
      if (this.#state !== "bound") return;
      const error =
        address === undefined ? notFound(host) : this.#sendDatagram(body, peer, address, port);
      // The callback gets every error. Without one, only a failed lookup is emitted, and other errors are dropped.
      if (done !== undefined)
        process.nextTick(done, error ?? null, error ? undefined : body.length);
      else if (address === undefined) this.emit("error", error);
    };
    // As in Node, the buffer is not read until after the address lookup, which takes a tick. A connected socket needs
    // no lookup, so it sends at once.
    this.#whenBound(this.#remote ? sendAndReport : () => process.nextTick(sendAndReport));
  }

  /**
   * Sends one datagram, or returns the error. A datagram to an address that is neither a node nor a group is dropped.
   * @param peer the node that has `address`, if any
   */
  #sendDatagram(
    body: Buffer,
    peer: number | undefined,
    address: string,
    port: number,
  ): Error | undefined {
    if (this.#options.sendBlockList?.check(address) === true) return blockedError(address);
    if (body.length > BYTES_MAX) return systemError("send", "EMSGSIZE", { address, port });
    const loop = running();
    const packet = {
      kind: PACKET.datagram,
      peer: peer ?? loop.id,
      fromPort: this.#local!.port,
      toPort: port,
      // A datagram has its flag in `end` and its group address in `number`. In both fields, 0 means none.
      end: 0,
      number: 0,
      body,
    };
    const isToOtherNode = peer !== undefined && peer !== loop.id;
    if (isToOtherNode) loop.send(packet);
    else if (isGroup(address))
      return this.#sendToGroup({ ...packet, number: addressWord(address) }, address);
    else if (peer !== undefined) sendToSelf(packet, isLocal(address));
    return undefined;
  }

  /** Sends a broadcast or multicast datagram, or returns the error. */
  #sendToGroup(packet: Packet, address: string): Error | undefined {
    if (isBroadcast(address) && !this.#mayBroadcast)
      return systemError("send", "EACCES", { address, port: packet.toPort });
    // The socket's multicast options do not apply to a broadcast.
    const { ttl, loopsBack, interfaceAddress } = isMulticast(address)
      ? this.#multicast
      : MULTICAST_DEFAULTS;
    // A datagram stays within the node if its destination, interface or source is a loopback address.
    const overLoopback = [address, interfaceAddress, this.#local!.address].some(isLoopback);
    if (loopsBack || overLoopback) sendToSelf(packet, overLoopback);
    if (ttl > 0 && !overLoopback) sendToOthers(packet);
    return undefined;
  }

  setBroadcast(isOn: unknown): void {
    this.#checkBound("setBroadcast");
    this.#mayBroadcast = Boolean(isOn);
  }

  setMulticastLoopback(isOn: unknown): unknown {
    this.#checkBound("setMulticastLoopback");
    this.#multicast.loopsBack = Boolean(isOn);
    return isOn;
  }

  setMulticastTTL(ttl: number): number {
    this.#checkBound("setMulticastTTL");
    if (!(ttl >= 0 && ttl < 256)) throw systemError("setMulticastTTL", "EINVAL");
    return (this.#multicast.ttl = ttl);
  }

  setMulticastInterface(address: string): void {
    this.#checkBound("setMulticastInterface");
    if (nodeOf(address) !== running().id)
      throw systemError("setMulticastInterface", "EADDRNOTAVAIL");
    this.#multicast.interfaceAddress = address;
  }

  addMembership(group: string, interfaceAddress?: string): void {
    const key = this.#membershipKey("addMembership", group, interfaceAddress || ANY);
    if (this.#memberships.has(key)) throw systemError("addMembership", "EADDRINUSE");
    this.#memberships.add(key);
  }

  dropMembership(group: string, interfaceAddress?: string): void {
    const key = this.#membershipKey("dropMembership", group, interfaceAddress || ANY);
    if (!this.#memberships.delete(key)) throw systemError("dropMembership", "EADDRNOTAVAIL");
  }

  /** Validates a multicast group and an interface, and returns their key in `#memberships`. */
  #membershipKey(syscall: string, group: string, interfaceAddress: string): string {
    this.#checkOpen();
    if (this.type === "udp6") throw refusal("a socket of type udp6", "use udp4");
    if (!isMulticast(group)) throw systemError(syscall, "EINVAL");
    if (nodeOf(interfaceAddress) !== running().id) throw systemError(syscall, "ENODEV");
    return membership(addressWord(group), isLoopback(interfaceAddress));
  }

  #checkBound(syscall: string): void {
    this.#checkOpen();
    if (this.#local === undefined) throw systemError(syscall, "EBADF");
  }

  connect(port: unknown, ...values: unknown[]): void {
    const remotePort = checkPort(port, 1);
    const listener = takeCallback(values);
    const host = (values[0] as string | undefined) || LOOPBACK;
    if (this.#remote !== undefined || this.#isConnecting) throw alreadyConnected();
    this.#isConnecting = true;
    const finish = (): void => {
      const address = resolveHost(host);
      this.#isConnecting = false;
      if (this.#state === "closed") return;
      if (address === undefined) {
        if (listener === undefined) this.emit("error", notFound(host));
        else listener(notFound(host));
        return;
      }
      this.#remote = { address, port: remotePort };
      if (listener !== undefined) this.once("connect", listener);
      process.nextTick(() => this.emit("connect"));
    };
    this.#whenBound(() => process.nextTick(finish));
  }

  disconnect(): void {
    // Throws if the socket is closed or not connected.
    this.remoteAddress();
    this.#remote = undefined;
  }

  remoteAddress(): Endpoint & { family: string } {
    this.#checkOpen();
    if (this.#remote === undefined) throw coded("ERR_SOCKET_DGRAM_NOT_CONNECTED", "Not connected");
    return { address: this.#remote.address, family: "IPv4", port: this.#remote.port };
  }

  address(): Endpoint & { family: string } {
    this.#checkOpen();
    if (this.#local === undefined) throw systemError("getsockname", "EBADF");
    return { address: this.#local.address, family: "IPv4", port: this.#local.port };
  }

  close(listener?: Callback): this {
    if (typeof listener === "function") this.on("close", listener);
    // Calls that wait for the socket to be bound, such as sends, go first.
    if (this.#waiting.length > 0) {
      this.#waiting.push(() => this.close());
      return this;
    }
    this.#checkOpen();
    this.#state = "closed";
    if (this.#local !== undefined) removeBinding(this.#local);
    process.nextTick(() => this.emit("close"));
    return this;
  }

  [Symbol.asyncDispose](): Promise<unknown> {
    return new Promise((resolve) => (this.#state === "closed" ? resolve(0) : this.close(resolve)));
  }

  #checkOpen(): void {
    if (this.#state === "closed") throw coded("ERR_SOCKET_DGRAM_NOT_RUNNING", "Not running");
  }
}

const alreadyConnected = (): Error => coded("ERR_SOCKET_DGRAM_IS_CONNECTED", "Already connected");

/** A chainable no-op, for `ref` and `unref`. */
function returnThis(this: Socket): Socket {
  return this;
}

/** The TTL has no effect in the simulation, so this only validates the call. */
function setTTL(this: Socket, ttl: unknown): void {
  // Throws if the socket is closed or not bound.
  this.address();
  if (!(Number(ttl) >= 0 && Number(ttl) < 256)) throw systemError("setTTL", "EINVAL");
}

/** Buffer sizes have no effect either. As in Node, setting one fails unless the socket is bound. */
function setBufferSize(this: Socket, _bytes: unknown): void {
  try {
    this.address();
  } catch (error) {
    throw coded("ERR_SOCKET_BUFFER_SIZE", `Could not get or set buffer size: ${String(error)}`);
  }
}

const sourceSpecific = refused("source-specific multicast", "use addMembership");
// The remaining methods of Node's socket are stubs.
Object.assign(Socket.prototype, {
  ref: returnThis,
  unref: returnThis,
  setTTL,
  setRecvBufferSize: setBufferSize,
  setSendBufferSize: setBufferSize,
  getRecvBufferSize: () => BUFFER_BYTES,
  getSendBufferSize: () => BUFFER_BYTES,
  getSendQueueSize: () => 0,
  getSendQueueCount: () => 0,
  addSourceSpecificMembership: sourceSpecific,
  dropSourceSpecificMembership: sourceSpecific,
});

export const dgram = {
  Socket,
  createSocket: (options: string | Options, listener?: Callback) => new Socket(options, listener),
};
