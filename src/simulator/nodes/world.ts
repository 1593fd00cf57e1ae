/** The interface between TypeScript nodes and the engine. Every call applies to the running node. */
import type { Disk } from "./disk.js";
import type { PatchSet } from "./patch-set.js";

/** The kinds of packets. All but datagrams travel on the engine's connections. */
export const PACKET = {
  datagram: 0,
  open: 1,
  accept: 2,
  data: 3,
  end: 4,
  reset: 5,
  probe: 6,
  alive: 7,
  /** Data, after which the sender expects `window` as soon as the receiver has read it. */
  push: 8,
  window: 9,
} as const;

/** Values of `end` in a datagram: it used the loopback interface, or it is a further copy of a broadcast or multicast. */
export const DATAGRAM_FLAG = { loopback: 1, copy: 2 } as const;

export interface Packet {
  readonly kind: number;
  /** The other node: the receiver of a packet that leaves, the sender of one that arrives. */
  readonly peer: number;
  readonly fromPort: number;
  readonly toPort: number;
  /** Names the sender's end of a connection. `end ^ 1` names the other end. */
  readonly end: number;
  /**
   * The sequence number of a data or `end` packet. In `open`: the number of earlier attempts. In a datagram: its
   * broadcast or multicast address, or 0.
   */
  readonly number: number;
  readonly body: Buffer;
}

/** The limits and counters that the engine provides for a node's TCP connections. */
export interface StreamRules {
  /** The most bytes that may be under way to a peer, or unread there. */
  windowBytes(peer: number): number;
  /** How many of the waiting bytes the next read takes; at least one. */
  readBytes(waiting: number): number;
  /**
   * A system call has written bytes.
   * @param addsSegment true: they share no segment with the write before them
   */
  noteWrite(peer: number, addsSegment: boolean): void;
  /** The send buffer of a connection has bytes that wait for its window. */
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
  /** Copies the packet. */
  send(packet: Packet): void;
  /** Asks for a call of `fireTimers(id)`, not before this time. */
  setAlarm(id: number, atMs: number): void;
  /** Allocates the id of a new connection's first endpoint: an even number that is unique within the trial. */
  newConnection(): number;
  readonly streams: StreamRules;
  diskOf(node: number): Disk;
  /** What a slow disk adds to each asynchronous system call on files. */
  diskDelayMs(node: number): number;
  setting(name: string, otherwise: number): number;
  reportInformed(): void;
  reportMember(node: number, isUp: boolean): void;
  /** The node takes the requests of a workload, if the trial has one. */
  serve?(server: unknown): void;
  /** Adds text to the log. It may contain several lines, or a part of one. */
  print(text: string): void;
  /** A node used something that is not simulated. */
  noteRefusal(message: string): void;
}
