/** The interface between TypeScript nodes and the engine. Every call applies to the running node. */
import type { Disk } from "./disk.js";
import type { PatchSet } from "./patch-set.js";

/** The kinds of packets. All but datagrams travel on the engine's connections. */
export const PACKET = {
  datagram: 0,
  /** `open`, `accept`, `end` and `reset` are TCP's SYN, SYN-ACK, FIN and RST. */
  open: 1,
  accept: 2,
  data: 3,
  end: 4,
  reset: 5,
  /** A keep-alive probe, which the peer answers with `alive`. */
  probe: 6,
  alive: 7,
  /** Data that the receiver must answer with a `window` update once it has been read. */
  push: 8,
  window: 9,
} as const;

/** Datagrams reuse `Packet.end` to mark loopback traffic, and the extra copies of a broadcast or multicast. */
export const DATAGRAM_FLAG = { loopback: 1, copy: 2 } as const;

export interface Packet {
  readonly kind: number;
  /** The receiver of an outgoing packet, or the sender of an incoming one. */
  readonly peer: number;
  readonly fromPort: number;
  readonly toPort: number;
  /** The id of the sender's connection endpoint. The other endpoint is `end ^ 1`. In a datagram: its flag. */
  readonly end: number;
  /**
   * The sequence number of a data or `end` packet. In `open`: the number of earlier attempts. In a datagram: its
   * broadcast or multicast address, or 0.
   */
  readonly number: number;
  readonly body: Buffer;
}

/** The limits and counters that the engine provides for a node's TCP connections. `end` is an endpoint's id. */
export interface StreamRules {
  /** The maximum number of bytes that may be in flight to a peer or waiting to be read there. */
  windowBytes(peer: number): number;
  /** How many of the waiting bytes the next read takes; at least one. */
  readBytes(waiting: number): number;
  /**
   * Records a write system call.
   * @param addsSegment whether the write starts a new TCP segment instead of sharing the previous write's
   */
  noteWrite(peer: number, addsSegment: boolean): void;
  /** Records how many bytes are waiting in a connection's send buffer because its window is full. */
  noteBuffered(end: number, bytes: number): void;
  /** An open connection has ended with an error. */
  noteBreak(end: number): void;
}

export interface World {
  readonly nodes: number;
  /** Records changes to built-in objects and modules, which are undone after the trial. */
  readonly patches: PatchSet;
  /** Simulated time since the trial began. */
  nowMs(): number;
  /** How far the wall clock of a node is ahead. */
  skewMs(node: number): number;
  /** 32 random bits. */
  random(): number;
  /** Sends a copy of the packet. */
  send(packet: Packet): void;
  /** Asks the engine to call `Loop.fireTimers(id)` at `atMs` or later. */
  setAlarm(id: number, atMs: number): void;
  /** Allocates the id of a new connection's first endpoint: an even number that is unique within the trial. */
  newConnection(): number;
  readonly streams: StreamRules;
  diskOf(node: number): Disk;
  /** The delay that a slow disk adds to each asynchronous file operation. */
  diskDelayMs(node: number): number;
  /** The setting's value in this trial, or the default `otherwise` if it has none. */
  setting(name: string, otherwise: number): number;
  reportInformed(): void;
  reportMember(node: number, isUp: boolean): void;
  /** Registers the node to serve the trial's workload, if there is one. */
  serve?(server: unknown): void;
  /** Adds text to the log. It may contain several lines, or a part of one. */
  print(text: string): void;
  /** Records that the node used an API that is not simulated. */
  noteRefusal(message: string): void;
}
