/** What the nodes of one trial share, and what they ask of the engine. Each call is about the node that runs. */
import type { Disk } from "./disk.js";

/** What a packet is. All but a datagram travel on the engine's connections. */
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
   * Counts the packets that one end has sent with data, and its last one. In `open`: the earlier attempts. In a datagram:
   * its broadcast or multicast address, or 0.
   */
  readonly number: number;
  readonly body: Buffer;
}

/** What the kernel of a node asks about its connections, and tells of them. */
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
  /** A number for the first end of a connection. It is even, and no earlier life of any node had it. */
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
