/**
 * Simulates the kernel side of TCP for node:net: ports, handshakes, buffers, flow control, closing and resets. The
 * engine handles ordering, loss and retransmission; if it gives up on a packet, the connection breaks. An arriving
 * packet only updates the connection's state. The socket sees the change when the node next polls for input, and then
 * reads everything that has accumulated.
 *
 * Flow control: a few times per window, the sender marks a data packet as `push`. The receiver answers with a `window`
 * update once its socket has read that far, which lets the sender send as many bytes again.
 */
import { freePort, isReachable } from "../addresses.js";
import { guarded, perNode, running } from "../loop.js";
import { drain } from "../queues.js";
import { Timeout } from "../timers.js";
import { PACKET, type Packet } from "../world.js";
import { ByteQueue } from "./byte-queue.js";

/** The most that Node reads at a time, and also the largest packet body. */
const READ_BYTES_MAX = 2 ** 16;
/** libuv reads a socket again while the reads are full, up to this many times in one poll. */
const READS_MAX = 32;
/** What the kernel buffers beyond a full window. With the minimum window, the total is about Linux's initial 87 kB. */
const SPARE_BYTES = 2 ** 16;
/** Window updates that the sender requests per window. Using several keeps the link busy while one is pending. */
const UPDATES_PER_WINDOW = 4;
/** Linux retransmits a SYN six times (net.ipv4.tcp_syn_retries), doubling the wait each time: 127 s in total. */
const SYN_RETRY = { firstMs: 1000, repeats: 6, ms: 127_000 } as const;
/** Node configures ten keep-alive probes, one per second. */
const PROBING_MS = 10_000;
const NOTHING = Buffer.alloc(0);

export type Break = "ECONNREFUSED" | "ECONNRESET" | "ETIMEDOUT";

/** Why a packet bounced. A peer is "down" while TCP retries, then "silent". "killed" means only its process ended. */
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

export interface Listener {
  readonly address: string;
  accept(connection: Connection): void;
}

const tables = perNode(() => ({
  connections: new Map<number, Connection>(),
  listeners: new Map<number, Listener>(),
  /** The ports of the connections that this node opened. */
  dialling: new Set<number>(),
}));

/** The servers of the running node, by port. */
export const listeners = (): Map<number, Listener> => tables().listeners;

export function freeStreamPort(): number | undefined {
  const { listeners, dialling } = tables();
  return freePort({ has: (port) => listeners.has(port) || dialling.has(port) });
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
  /** undefined before the server has accepted, and after the socket was closed. */
  owner: Owner | undefined;
  /** TCP_NODELAY. It only affects the estimated header overhead; writes are never delayed. */
  hasNoDelay = false;
  /** What broke the connection. */
  error: Break | undefined;
  /** The id of this endpoint of the connection, as in `Packet.end`. */
  readonly #endpointId: number;
  #state: "opening" | "accepting" | "open" | "gone";
  /** Whether the connection has opened but the node has not been notified yet. */
  #isUnannounced = false;
  /** Whether the node has closed its socket. The kernel may still send buffered data, until the state is "gone". */
  #isClosed = false;
  #isPollQueued = false;
  /** The timeout for a reply to the opening packet or to a probe. */
  #replyTimeout: Timeout | undefined;
  #keepAlive: Timeout | undefined;

  readonly #unsent = new ByteQueue();
  /** For each window update that was requested but has not arrived, the number of sent bytes that it will free. */
  readonly #pendingUpdates: number[] = [];
  /** The used part of the window: the sum of `#pendingUpdates`. */
  #pendingBytes = 0;
  #bytesSinceRequest = 0;
  /** The size of the write that waits for room, or 0. */
  #blockedBytes = 0;
  #writesInTurn = 0;
  #isFlushQueued = false;
  #sentPackets = 0;
  /** The state of this side's FIN, which waits until all data has been sent. `#peerFin` tracks the peer's FIN. */
  #ownFin: "none" | "waiting" | "sent" = "none";

  readonly #unread = new ByteQueue();
  /** The values of `#readBytes` at which the peer expects an update of its window. */
  readonly #updateOffsets: number[] = [];
  #readBytes = 0;
  #isReading = true;
  #receivedPackets = 0;
  #peerFin: "none" | "arrived" | "read" = "none";

  /** @param end the endpoint's id, which is an even number on the connecting side */
  constructor(peer: number, end: number, localPort: number, remotePort: number) {
    this.peer = peer;
    this.localPort = localPort;
    this.remotePort = remotePort;
    this.#endpointId = end;
    tables().connections.set(end, this);
    if (this.#isDialler) tables().dialling.add(localPort);
    this.#state = this.#isDialler ? "opening" : "accepting";
    if (this.#isDialler) this.#dial(0);
    else {
      this.#timeOutAfter(SYN_RETRY.ms);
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
    // With Nagle's algorithm, the first write is sent on its own and later ones are coalesced.
    const addsSegment = this.hasNoDelay ? this.#writesInTurn > 0 : this.#writesInTurn === 1;
    running().world.streams.noteWrite(this.peer, addsSegment);
    this.#writesInTurn++;
    this.#unsent.push(bytes);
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
    const cancelled = Math.min(this.#blockedBytes, this.#excessBytes());
    if (cancelled > 0) {
      const all = this.#unsent.take(Infinity);
      this.#unsent.push(all.subarray(0, Math.max(0, all.length - cancelled)));
    }
    if (this.#unread.length > 0) this.reset();
    else if (this.#state === "open") this.finish();
    else this.#forget();
  }

  /**
   * Closes the connection on process exit, which counts as a break if it was in use. As on Linux, it is reset if it was
   * never accepted. No process remains to handle window updates, so the whole send buffer is flushed immediately.
   */
  closeAtExit(): void {
    if (this.#isUnannounced && !this.#isDialler) return this.reset();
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
    this.#keepAlive = new Timeout(probe, idleMs, [], false);
  }

  /** Handles a packet from the peer. */
  take(packet: Packet): void {
    const { kind } = packet;
    if (kind === PACKET.reset) return this.#takeReset();
    const isRepeated =
      kind === PACKET.open || (kind === PACKET.accept && this.#state !== "opening");
    if (isRepeated) return;
    this.#replyTimeout?.close();
    this.#replyTimeout = undefined;
    this.#keepAlive?.refresh();
    if (kind === PACKET.probe) this.#send(PACKET.alive);
    else if (kind === PACKET.accept) this.#open();
    else if (kind === PACKET.window) this.#takeUpdate();
    else if (kind !== PACKET.alive) this.#takeInOrder(packet);
    this.#pollLater();
  }

  /**
   * Handles a packet that the engine could not deliver. A SYN (`open`) is resent if the peer is down or has restarted.
   * A peer that is down has lost the connection, so for any other packet an empty probe serves as the retransmission.
   * Otherwise a restarted or killed peer resets, except for a window update: its kernel may still be flushing data.
   */
  takeBack({ kind }: Packet, fate: PeerFate): void {
    if (fate === "silent") this.#break("ETIMEDOUT");
    else if (fate === "down") this.#send(kind === PACKET.open ? kind : PACKET.probe);
    else if (kind === PACKET.open && fate === "restarted") this.#send(kind);
    else if (kind !== PACKET.window) this.#takeReset();
  }

  /** Applies the `reset` fault, unless the connection is still opening. Returns whether it was in use. */
  sever(): boolean {
    if (this.#state === "opening") return false;
    const wasUsed = this.#state === "open" && !this.#isClosed;
    this.#break("ECONNRESET");
    return wasUsed;
  }

  get #isDialler(): boolean {
    return (this.#endpointId & 1) === 0;
  }

  /** Sends a SYN, with retries. The engine retransmits lost packets, but not the reply of a peer that crashes. */
  #dial(attempt: number): void {
    const ms = SYN_RETRY.firstMs * 2 ** attempt;
    this.#send(PACKET.open, attempt);
    if (attempt === SYN_RETRY.repeats) this.#timeOutAfter(ms);
    else this.#replyTimeout = new Timeout(() => this.#dial(attempt + 1), ms, [], false);
  }

  #open(): void {
    this.#state = "open";
    this.#isUnannounced = true;
    // Complete the handshake: the server needs one more packet, even if there is no data.
    if (this.#isDialler) this.#flushLater();
  }

  #takeReset(): void {
    this.#break(this.#state === "opening" ? "ECONNREFUSED" : "ECONNRESET");
  }

  #takeUpdate(): void {
    this.#pendingBytes -= this.#pendingUpdates.shift()!;
    if (this.#blockedBytes > 0) this.owner?.progressed();
    this.#flushLater();
  }

  #takeInOrder({ number, kind, body }: Packet): void {
    // A gap in the sequence: the engine gave up on an earlier packet.
    if (number !== this.#receivedPackets++) {
      this.#send(PACKET.reset);
      return this.#break("ECONNRESET");
    }
    if (this.#state === "accepting") this.#open();
    if (this.#isClosed && body.length > 0) return this.reset();
    this.#unread.push(body);
    if (kind === PACKET.push) this.#updateOffsets.push(this.#readBytes + this.#unread.length);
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

  #pollLater(): void {
    if (this.#isPollQueued) return;
    if (!this.#isUnannounced && !this.#isReadable() && !this.#isWritable()) return;
    this.#isPollQueued = true;
    running().onInput(() => {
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

  #isWritable(): boolean {
    if (this.owner === undefined || this.#blockedBytes === 0) return false;
    return this.isGone || this.#excessBytes() <= 0;
  }

  #announce(): void {
    this.#isUnannounced = false;
    if (this.#isDialler) return this.owner?.opened();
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
      const length = world.streams.readBytes(Math.min(READ_BYTES_MAX, this.#unread.length));
      this.#readBytes += length;
      while (this.#updateOffsets.length > 0 && this.#readBytes >= this.#updateOffsets[0]!) {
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

  /** The number of outstanding bytes that do not fit in the send buffer; negative if there is room. */
  #excessBytes(): number {
    const windowBytes = running().world.streams.windowBytes(this.peer);
    return this.#pendingBytes + this.#unsent.length - windowBytes - SPARE_BYTES;
  }

  #flushLater(): void {
    if (this.#isFlushQueued) return;
    this.#isFlushQueued = true;
    running().atLast(() => {
      this.#isFlushQueued = false;
      this.#flush();
      this.#pollLater();
    });
  }

  /**
   * Sends as much as the window allows. Bytes use up the window only once an update has been requested for them, so a
   * full window always has an update pending that will reopen it.
   */
  #flush(limitBytes?: number): void {
    this.#writesInTurn = 0;
    if (this.#state !== "open") return;
    const windowBytes = limitBytes ?? running().world.streams.windowBytes(this.peer);
    const bytesPerUpdate = Math.ceil(windowBytes / UPDATES_PER_WINDOW);
    const unsent = this.#unsent;
    const needsHandshakePacket = (): boolean => this.#isDialler && this.#sentPackets === 0;
    while ((unsent.length > 0 && this.#pendingBytes < windowBytes) || needsHandshakePacket()) {
      const body = unsent.take(Math.min(READ_BYTES_MAX, bytesPerUpdate));
      this.#bytesSinceRequest += body.length;
      const requestsUpdate = this.#bytesSinceRequest >= bytesPerUpdate;
      this.#send(requestsUpdate ? PACKET.push : PACKET.data, this.#sentPackets++, body);
      this.#keepAlive?.refresh();
      if (!requestsUpdate) continue;
      this.#pendingUpdates.push(this.#bytesSinceRequest);
      this.#pendingBytes += this.#bytesSinceRequest;
      this.#bytesSinceRequest = 0;
    }
    if (unsent.length > 0) {
      const buffered = unsent.length - Math.max(0, this.#excessBytes());
      return running().world.streams.noteBuffered(this.#endpointId, buffered);
    }
    if (this.#ownFin !== "waiting") return;
    this.#ownFin = "sent";
    this.#send(PACKET.end, this.#sentPackets++);
    if (this.hasPeerEnded) this.#forget();
  }

  #send(kind: number, number = 0, body: Buffer = NOTHING): void {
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
    if (this.#isDialler) tables().dialling.delete(this.localPort);
  }
}

/** The id of a connection's other endpoint. The two ids differ only in their lowest bit. */
const otherEnd = (end: number): number => (end ^ 1) >>> 0;

/** Delivers a TCP packet to the running node. */
export function receiveSegment(packet: Packet): void {
  const { kind, peer, fromPort, toPort } = packet;
  const end = otherEnd(packet.end);
  const connection = tables().connections.get(end);
  if (connection !== undefined) return connection.take(packet);
  const listener = kind === PACKET.open ? listeners().get(toPort) : undefined;
  if (listener !== undefined && isReachable(listener.address, peer))
    return void new Connection(peer, end, toPort, fromPort);
  const reset = resetFor(packet);
  if (reset !== undefined) transmit(reset);
}

/** The kernel's answer to a packet that has no socket. It ignores a late window update for a finished connection. */
export function resetFor({ kind, peer, fromPort, toPort, end }: Packet): Packet | undefined {
  if (kind === PACKET.reset || kind === PACKET.window) return undefined;
  return {
    kind: PACKET.reset,
    peer,
    fromPort: toPort,
    toPort: fromPort,
    end: otherEnd(end),
    number: 0,
    body: NOTHING,
  };
}

/** Whether the running node still has an open socket for a packet that arrives. */
export function hasConnection({ end }: Packet): boolean {
  return tables().connections.get(otherEnd(end))?.isClosed === false;
}

/** Whether the running node has a listening server or an open socket. */
export function hasStreamSockets(): boolean {
  const { listeners, connections } = tables();
  return listeners.size > 0 || connections.values().some(({ isClosed }) => !isClosed);
}

export function takeBackSegment(packet: Packet, fate: PeerFate): void {
  tables().connections.get(packet.end)?.takeBack(packet, fate);
}

/** The connections of the running node to other nodes. */
export function remoteConnections(): Connection[] {
  return [...tables().connections.values()].filter(({ peer }) => peer !== running().id);
}
