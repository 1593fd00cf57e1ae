/** The interface between TypeScript nodes and the engine. Every call applies to the running node. */
import type { Disk } from "./disk.js";
import type { PatchSet } from "./patch-set.js";

/** The kinds of packets. `datagram` is UDP, and all the others belong to a simulated TCP connection. */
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
  /** Tells the sender of a `push` that its data has been read, so that it may send more. */
  window: 9,
} as const;

/** The marks that a datagram can carry in `Packet.end`. An ordinary datagram has 0 there. */
export const DATAGRAM_FLAG = {
  /** The node sent it to itself over the loopback interface. */
  loopback: 1,
  /** It is the second or a later copy of one broadcast or multicast, so the statistics do not count it as a write. */
  copy: 2,
} as const;

/** A UDP datagram or a TCP packet. The two protocols use the fields `end` and `number` differently. */
export interface Packet {
  /** A value of `PACKET`. */
  readonly kind: number;
  /** The node that receives an outgoing packet, or that sent an incoming one. */
  readonly peer: number;
  readonly fromPort: number;
  readonly toPort: number;
  /**
   * - TCP: the id of the sender's endpoint. A connection's two endpoints have consecutive ids, such as 6 and 7, so the
   *   other one is `end ^ 1`. This field is unrelated to the kind `PACKET.end`.
   * - UDP: a `DATAGRAM_FLAG`, or 0.
   */
  readonly end: number;
  /**
   * - TCP data and FIN: the packet's sequence number.
   * - TCP SYN: the number of earlier attempts to connect.
   * - UDP: the broadcast or multicast address as a 32-bit number, or 0 for a single receiver.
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

/** Everything outside a node's process: time, randomness, the network, disks and the trial's records. */
export interface World {
  /** The number of nodes. */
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
  /**
   * Asks the engine to wake the node's event loop at `atMs` or later, by calling `Loop.fireTimers(id)`.
   * @param id lets the loop recognise its latest alarm and ignore older ones
   */
  setAlarm(id: number, atMs: number): void;
  /** Allocates the id of a new connection's first endpoint: an even number that is unique within the trial. */
  newConnection(): number;
  readonly streams: StreamRules;
  diskOf(node: number): Disk;
  /** The delay that a slow disk adds to each asynchronous file operation. */
  diskDelayMs(node: number): number;
  /** The setting's value in this trial, or the default `otherwise` if it has none. */
  setting(name: string, otherwise: number): number;
  /** Records that the node has learned the rumor. */
  reportInformed(): void;
  /** Records that the running node now believes `node` to be up, or down. */
  reportMember(node: number, isUp: boolean): void;
  /** Registers the node to answer the requests of simulated clients, if the trial has such a workload. */
  serve?(server: unknown): void;
  /** Adds text to the log. It may contain several lines, or a part of one. */
  print(text: string): void;
  /** Records that the node used an API that is not simulated. */
  noteRefusal(message: string): void;
}
