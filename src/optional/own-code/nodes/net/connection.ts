/**
 * Simulates the kernel side of TCP for node:net: ports, handshakes, buffers, flow control, closing and resets. The
 * engine handles ordering, loss and retransmission; if it gives up on a packet, the connection breaks. An arriving
 * packet only updates the connection's state. The socket sees the change when the node next polls for input, and then
 * reads everything that has accumulated.
 *
 * A "turn" of a node's event loop handles one event and all that follows from it, in zero simulated time.
 * `PACKET.open`, `accept` and `end` are SYN, SYN-ACK and FIN. The client's first data packet, even if empty, completes
 * the handshake. `PACKET.push` is data that asks for a `PACKET.window` update, which lets the sender send more.
 */
import { freePort, isReachable } from "../addresses.js";
import { guarded, perNode, running } from "../loop.js";
import { drain } from "../queues.js";
import { Timeout } from "../timers.js";
import { PACKET, type Packet } from "../world.js";
import { ByteQueue } from "./byte-queue.js";
import { NO_BYTES, otherEndpointId, resetFor } from "./segments.js";
import { SendBuffer, UPDATES_PER_WINDOW } from "./send-buffer.js";

/** The most that Node reads at a time, and also the largest packet body. */
const READ_BYTES_MAX = 2 ** 16;
/** libuv reads a socket again while the reads are full, up to this many times in one poll. */
const READS_MAX = 32;
/** Linux retransmits a SYN six times (net.ipv4.tcp_syn_retries), doubling the wait each time: 127 s in total. */
const SYN_RETRY = { firstMs: 1000, repeats: 6, totalMs: 127_000 } as const;
/** Node configures ten keep-alive probes, one per second. */
const PROBING_MS = 10_000;

/** The error with which a connection breaks. */
export type Break = "ECONNREFUSED" | "ECONNRESET" | "ETIMEDOUT";

/**
 * What has happened to a peer to which the engine could not deliver a packet.
 * - "down": its machine is down, and TCP is still retrying.
 * - "silent": it has not answered for so long that TCP gives up.
 * - "restarted": it is up again, with a new process that does not know the connection.
 * - "killed": its process has ended, but its machine is up.
 */
export type PeerFate = "silent" | "down" | "restarted" | "killed";

/** The callbacks through which a connection notifies its socket. */
export interface Owner {
  opened(): void;
  /** @param bytes null at the end of the stream */
  read(bytes: Buffer | null): void;
  /** Part of the blocked write has been sent. Must not call the node's code. */
  progressed(): void;
  /** The blocked write has completed, or the connection is gone. */
  written(): void;
  broke(code: Break): void;
}

/** A listening server. */
export interface Listener {
  readonly address: string;
  accept(connection: Connection): void;
}

const tables = perNode(() => ({
  /** By endpoint id. */
  connections: new Map<number, Connection>(),
  listeners: new Map<number, Listener>(),
  /** The ports of the connections that this node opened. */
  clientPorts: new Set<number>(),
}));

/** The servers of the running node, by port. */
export const listeners = (): Map<number, Listener> => tables().listeners;

export function freeStreamPort(): number | undefined {
  const { listeners, clientPorts } = tables();
  return freePort({ has: (port) => listeners.has(port) || clientPorts.has(port) });
}

function transmit(packet: Packet): void {
  const loop = running();
  if (packet.peer === loop.id) loop.onInput(() => receiveSegment(packet));
  else loop.world.send(packet);
}

export class Connection {
  readonly peer: number;
  readonly localPort: number;
  readonly remotePort: number;
  /** The connection's socket. It is undefined before the server has accepted, and after the socket was closed. */
  owner: Owner | undefined;
  /** TCP_NODELAY. It only affects the estimated header overhead; writes are never delayed. */
  hasNoDelay = false;
  /** What broke the connection. */
  error: Break | undefined;
  /** The id of this side of the connection. Each packet carries its sender's id in the field `end`. */
  readonly #endpointId: number;
  /** "connecting" and "accepting" are the client's and the server's handshake. "gone" means removed from `tables`. */
  #state: "connecting" | "accepting" | "open" | "gone";
  /** Whether the connection has opened but the node has not been notified yet. */
  #isUnannounced = false;
  /** Whether the node has closed its socket. The kernel may still send buffered data, until the state is "gone". */
  #isClosed = false;
  #isPollQueued = false;
  /** The timeout for a reply during the handshake, or to a keep-alive probe. */
  #replyTimeout: Timeout | undefined;
  #keepAlive: Timeout | undefined;

  readonly #sendBuffer = new SendBuffer();
  /** The size of the blocked write, the one that waits for room in the send buffer, or 0 if there is none. */
  #blockedBytes = 0;
  #writesSinceFlush = 0;
  #isFlushQueued = false;
  #sentPackets = 0;
  /** The state of this side's FIN, which waits until all data has been sent. `#peerFin` tracks the peer's FIN. */
  #ownFin: "none" | "waiting" | "sent" = "none";

  readonly #unread = new ByteQueue();
  /** The peer expects a window update whenever `#totalReadBytes` reaches one of these offsets. */
  readonly #updateOffsets: number[] = [];
  #totalReadBytes = 0;
  #isReading = true;
  #receivedPackets = 0;
  #peerFin: "none" | "arrived" | "read" = "none";

  /** An even `endpointId` makes this the client, which sends a SYN. An odd one makes it the server, which answers. */
  constructor(peer: number, endpointId: number, localPort: number, remotePort: number) {
    this.peer = peer;
    this.localPort = localPort;
    this.remotePort = remotePort;
    this.#endpointId = endpointId;
    tables().connections.set(endpointId, this);
    if (this.#isClient) {
      tables().clientPorts.add(localPort);
      this.#state = "connecting";
      this.#sendSyn(0);
    } else {
      this.#state = "accepting";
      this.#timeOutAfter(SYN_RETRY.totalMs);
      this.#send(PACKET.accept);
    }
  }

  get isGone(): boolean {
    return this.#state === "gone";
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  get hasPeerEnded(): boolean {
    return this.#peerFin !== "none";
  }

  /**
   * Simulates one write system call. All writes in a turn are flushed together.
   * @returns false if the send buffer is full, in which case the owner must wait for `written`
   */
  write(bytes: Buffer): boolean {
    // Code that catches the `process.exit` error keeps running, but must have no effect.
    if (bytes.length === 0 || running().failure !== undefined) return true;
    // For the header statistics only. The first write's TCP segment is counted when it is flushed. With TCP_NODELAY,
    // each later write adds a segment. With Nagle's algorithm, all later writes share one more segment.
    const addsSegment = this.hasNoDelay ? this.#writesSinceFlush > 0 : this.#writesSinceFlush === 1;
    running().world.streams.noteWrite(this.peer, addsSegment);
    this.#writesSinceFlush++;
    this.#sendBuffer.unsent.push(bytes);
    this.#flushLater();
    if (this.#excessBytes() > 0) this.#blockedBytes = bytes.length;
    return this.#blockedBytes === 0;
  }

  /** While the socket does not read, bytes wait in the kernel, and the window of the peer closes. */
  setReading(isReading: boolean): void {
    this.#isReading = isReading;
    this.#pollLater();
  }

  /** Half-closes the connection. */
  finish(): void {
    if (this.#ownFin !== "none" || this.#state !== "open") return;
    this.#ownFin = "waiting";
    this.#flush();
  }

  /** Closes the socket. Buffered data is still sent. Unread or newly arriving bytes cause a reset. */
  close(): void {
    this.owner = undefined;
    this.#isClosed = true;
    this.keepAlive(undefined);
    // Drop the part of a blocked write that never fitted into the send buffer.
    const cancelledBytes = Math.min(this.#blockedBytes, this.#excessBytes());
    if (cancelledBytes > 0) this.#sendBuffer.dropNewest(cancelledBytes);
    if (this.#unread.length > 0) this.reset();
    else if (this.#state === "open") this.finish();
    else this.#forget();
  }

  /**
   * Closes the connection on process exit, which counts as a break if it was in use. As on Linux, it is reset if it was
   * never accepted. No process remains to handle window updates, so the whole send buffer is flushed immediately.
   */
  closeAtExit(): void {
    if (this.#isUnannounced && !this.#isClient) return this.reset();
    this.#noteBreak();
    if (!this.#isClosed) this.close();
    this.#flush(Infinity);
  }

  reset(): void {
    this.#flush();
    if (this.isGone) return;
    this.#send(PACKET.reset);
    this.#forget();
  }

  /** @param idleMs the idle time before the peer is probed; undefined disables keep-alive */
  keepAlive(idleMs: number | undefined): void {
    this.#keepAlive?.close();
    this.#keepAlive = undefined;
    if (idleMs === undefined || this.isGone) return;
    const probe = (): void => {
      if (this.#state !== "open" || this.#replyTimeout !== undefined) return;
      this.#send(PACKET.probe);
      this.#timeOutAfter(PROBING_MS);
    };
    this.#keepAlive = new Timeout(probe, idleMs, /* arguments */ [], /* repeats */ false);
  }

  /** Handles a packet from the peer. */
  receive(packet: Packet): void {
    const { kind } = packet;
    if (kind === PACKET.reset) return this.#receiveReset();
    const isRepeatedHandshake =
      kind === PACKET.open || (kind === PACKET.accept && this.#state !== "connecting");
    if (isRepeatedHandshake) return;
    this.#replyTimeout?.close();
    this.#replyTimeout = undefined;
    this.#keepAlive?.refresh();
    if (kind === PACKET.probe) this.#send(PACKET.alive);
    else if (kind === PACKET.accept) this.#open();
    else if (kind === PACKET.window) this.#receiveWindowUpdate();
    else if (kind !== PACKET.alive) this.#receiveDataOrFin(packet);
    this.#pollLater();
  }

  /** Handles one of this connection's own packets, which the engine has returned as undeliverable. */
  takeBack({ kind }: Packet, fate: PeerFate): void {
    if (fate === "silent") return this.#break("ETIMEDOUT");
    // Retransmit a SYN: the peer is down or has restarted, and its new process may accept it.
    if (kind === PACKET.open && fate !== "killed") return this.#send(PACKET.open);
    // A peer that is down has lost the connection and can never use the data, so retransmit only an empty probe.
    if (fate === "down") return this.#send(PACKET.probe);
    // A restarted or killed peer answers with a reset. A window update causes none, because the last data that the peer
    // sent may still be on the way.
    if (kind !== PACKET.window) this.#receiveReset();
  }

  /** Breaks the connection for a `reset` fault, unless it is still connecting. Returns whether it was in use. */
  sever(): boolean {
    if (this.#state === "connecting") return false;
    const wasUsed = this.#state === "open" && !this.#isClosed;
    this.#break("ECONNRESET");
    return wasUsed;
  }

  get #isClient(): boolean {
    return (this.#endpointId & 1) === 0;
  }

  /** Sends a SYN, with retries. The engine retransmits lost packets, but not the reply of a peer that crashes. */
  #sendSyn(attempt: number): void {
    const ms = SYN_RETRY.firstMs * 2 ** attempt;
    this.#send(PACKET.open, attempt);
    if (attempt === SYN_RETRY.repeats) this.#timeOutAfter(ms);
    else this.#replyTimeout = new Timeout(() => this.#sendSyn(attempt + 1), ms, [], false);
  }

  #open(): void {
    this.#state = "open";
    this.#isUnannounced = true;
    // Complete the handshake: the server needs one more packet, even if there is no data.
    if (this.#isClient) this.#flushLater();
  }

  #receiveReset(): void {
    this.#break(this.#state === "connecting" ? "ECONNREFUSED" : "ECONNRESET");
  }

  #receiveWindowUpdate(): void {
    this.#sendBuffer.noteUpdateArrived();
    if (this.#blockedBytes > 0) this.owner?.progressed();
    this.#flushLater();
  }

  #receiveDataOrFin({ number, kind, body }: Packet): void {
    // A gap in the sequence: the engine gave up on an earlier packet.
    if (number !== this.#receivedPackets++) {
      this.#send(PACKET.reset);
      return this.#break("ECONNRESET");
    }
    if (this.#state === "accepting") this.#open();
    if (this.#isClosed && body.length > 0) return this.reset();
    this.#unread.push(body);
    if (kind === PACKET.push) this.#updateOffsets.push(this.#totalReadBytes + this.#unread.length);
    if (kind !== PACKET.end) return;
    this.#peerFin = "arrived";
    if (this.#ownFin === "sent") this.#forget();
  }

  /** Counts the connection as broken in the trial's statistics, if the node was still using it. */
  #noteBreak(): void {
    if (this.#state === "open" && !this.#isClosed)
      running().world.streams.noteBreak(this.#endpointId);
  }

  #break(code: Break): void {
    this.#noteBreak();
    this.#forget();
    this.error = code;
    this.#pollLater();
  }

  /** If the socket has something to learn, tells it in the event loop's next input phase. */
  #pollLater(): void {
    if (this.#isPollQueued) return;
    if (!this.#isUnannounced && !this.#isReadable() && !this.#isWritable()) return;
    this.#isPollQueued = true;
    running().onInput(() => {
      // `guarded` treats an error as an uncaught exception of the node.
      guarded(() => (this.#isUnannounced ? this.#announce() : this.#poll()));
      this.#isPollQueued = false;
      this.#pollLater();
    });
  }

  /** Node stops reading after the peer's FIN, so from then on only a write detects a broken connection. */
  #isReadable(): boolean {
    if (this.owner === undefined || !this.#isReading || this.#peerFin === "read") return false;
    return this.#unread.length > 0 || this.#peerFin === "arrived" || this.error !== undefined;
  }

  /** Whether the blocked write can now complete or fail. */
  #isWritable(): boolean {
    if (this.owner === undefined || this.#blockedBytes === 0) return false;
    return this.isGone || this.#excessBytes() <= 0;
  }

  /** Tells the client's socket, or the listening server, that the connection has opened. */
  #announce(): void {
    this.#isUnannounced = false;
    if (this.#isClient) return this.owner?.opened();
    const listener = listeners().get(this.localPort);
    if (listener === undefined) this.reset();
    else listener.accept(this);
  }

  /** Delivers pending reads and write completions, draining ticks and microtasks between callbacks as Node does. */
  #poll(): void {
    for (let reads = 0; reads < READS_MAX && this.#isReadable(); reads++) {
      if (this.#read() < READ_BYTES_MAX) break;
      drain();
    }
    if (this.#blockedBytes === 0) return;
    drain();
    if (!this.#isWritable() || running().failure !== undefined) return;
    this.#blockedBytes = 0;
    this.owner!.written();
  }

  /** Performs one read, and returns its size in bytes. Buffered data comes before an end of stream or a reset. */
  #read(): number {
    const owner = this.owner!;
    const { world, failure } = running();
    if (failure !== undefined) return 0;
    if (this.#unread.length > 0) {
      // The engine may shorten a read, to test that the node copes with split messages.
      const length = world.streams.readBytes(Math.min(READ_BYTES_MAX, this.#unread.length));
      this.#totalReadBytes += length;
      while (this.#updateOffsets.length > 0 && this.#totalReadBytes >= this.#updateOffsets[0]!) {
        if (!this.isGone) this.#send(PACKET.window);
        this.#updateOffsets.shift();
      }
      const bytes = this.#unread.take(length);
      // As in Node, the bytes of a read have a buffer of their own.
      owner.read(bytes.byteOffset === 0 ? bytes : Buffer.alloc(length, bytes));
      return length;
    }
    const hasEnded = this.#peerFin === "arrived";
    this.#peerFin = "read"; // Also after an error, because "read" stops all further reads.
    if (hasEnded) owner.read(null);
    else owner.broke(this.error!);
    return 0;
  }

  /** The number of written bytes that do not fit in the send buffer; negative if there is room. */
  #excessBytes(): number {
    return this.#sendBuffer.excessBytes(running().world.streams.windowBytes(this.peer));
  }

  /** Flushes at the end of the turn. */
  #flushLater(): void {
    if (this.#isFlushQueued) return;
    this.#isFlushQueued = true;
    running().atEndOfTurn(() => {
      this.#isFlushQueued = false;
      this.#flush();
      this.#pollLater();
    });
  }

  /** Sends as much data as the window allows. If none is left, it also sends a FIN that was waiting. */
  #flush(windowBytesOverride?: number): void {
    this.#writesSinceFlush = 0;
    if (this.#state !== "open") return;
    const windowBytes = windowBytesOverride ?? running().world.streams.windowBytes(this.peer);
    while (this.#sendBuffer.canSend(windowBytes) || this.#owesHandshakePacket)
      this.#sendDataPacket(windowBytes);
    const unsentBytes = this.#sendBuffer.unsent.length;
    if (unsentBytes > 0) {
      const bufferedBytes = unsentBytes - Math.max(0, this.#excessBytes());
      return running().world.streams.noteBuffered(this.#endpointId, bufferedBytes);
    }
    if (this.#ownFin !== "waiting") return;
    this.#ownFin = "sent";
    this.#send(PACKET.end, this.#sentPackets++);
    if (this.hasPeerEnded) this.#forget();
  }

  get #owesHandshakePacket(): boolean {
    return this.#isClient && this.#sentPackets === 0;
  }

  #sendDataPacket(windowBytes: number): void {
    const buffer = this.#sendBuffer;
    const bytesPerUpdate = Math.ceil(windowBytes / UPDATES_PER_WINDOW);
    const body = buffer.unsent.take(Math.min(READ_BYTES_MAX, bytesPerUpdate));
    buffer.bytesSinceRequest += body.length;
    const requestsUpdate = buffer.bytesSinceRequest >= bytesPerUpdate;
    this.#send(requestsUpdate ? PACKET.push : PACKET.data, this.#sentPackets++, body);
    this.#keepAlive?.refresh();
    if (requestsUpdate) buffer.noteUpdateRequested();
  }

  #send(kind: number, number = 0, body: Buffer = NO_BYTES): void {
    const { peer, localPort: fromPort, remotePort: toPort } = this;
    transmit({ kind, peer, fromPort, toPort, end: this.#endpointId, number, body });
  }

  #timeOutAfter(ms: number): void {
    this.#replyTimeout = new Timeout(() => this.#break("ETIMEDOUT"), ms, [], false);
  }

  #forget(): void {
    if (this.isGone) return;
    this.#state = "gone";
    this.#replyTimeout?.close();
    this.#keepAlive?.close();
    tables().connections.delete(this.#endpointId);
    if (this.#isClient) tables().clientPorts.delete(this.localPort);
  }
}

/** Delivers a TCP packet to the running node. */
export function receiveSegment(packet: Packet): void {
  const { kind, peer, fromPort, toPort } = packet;
  const endpointId = otherEndpointId(packet.end);
  const connection = tables().connections.get(endpointId);
  if (connection !== undefined) return connection.receive(packet);
  const listener = kind === PACKET.open ? listeners().get(toPort) : undefined;
  if (listener !== undefined && isReachable(listener.address, peer))
    return void new Connection(peer, endpointId, toPort, fromPort);
  const reset = resetFor(packet);
  if (reset !== undefined) transmit(reset);
}

/** Whether the running node still has an open socket for a packet that arrives. */
export function hasConnection({ end }: Packet): boolean {
  return tables().connections.get(otherEndpointId(end))?.isClosed === false;
}

/** Whether the running node has a listening server or an open socket. */
export function hasStreamSockets(): boolean {
  const { listeners, connections } = tables();
  return listeners.size > 0 || connections.values().some(({ isClosed }) => !isClosed);
}

/** Gives an undeliverable packet back to the connection that sent it. */
export function takeBackSegment(packet: Packet, fate: PeerFate): void {
  tables().connections.get(packet.end)?.takeBack(packet, fate);
}

/** The connections of the running node to other nodes. */
export function remoteConnections(): Connection[] {
  return [...tables().connections.values()].filter(({ peer }) => peer !== running().id);
}
