/**
 * Models the TCP connections of TypeScript nodes on the engine's side: window sizes, read sizes and traffic.
 * The methods act for the node that is running, `engine.self`. `engine.kernels` are the engine's WebAssembly functions.
 */
import { threefry } from "../../../kernels/random.js";
import { US_PER_MS } from "../../../shared/units.js";
import { DATAGRAM_FLAG, PACKET, type Packet, type StreamRules } from "../nodes/world.js";
import { OWN_STREAM } from "./calls.js";
import type { HeldBytes } from "./held-bytes.js";
import type { EngineState } from "./engine-state.js";

/** The first window of a connection (RFC 6928), and the largest send buffer of Linux (net.ipv4.tcp_wmem). */
const WINDOW_BYTES = { min: 14_600, max: 4 * 2 ** 20 } as const;
/** IPv4 and TCP with timestamps, as Linux sends them. The engine itself counts the 28 bytes of IPv4 and UDP. */
const HEADER_BYTES = { tcp: 52, countedByEngine: 28 } as const;
/** The payload of a segment at an MTU of 1,500 bytes. */
const SEGMENT_BYTES = 1448;
/** A receiver acknowledges every second full segment (RFC 5681, 4.2). */
const SEGMENTS_PER_ACK = 2;
/**
 * The `split` fault cuts reads short, to test how a node reassembles messages. It favours cuts within this many bytes
 * of either end of the data, where length prefixes and delimiters usually are.
 */
const EDGE_BYTES = 8;
/** Splitting reads draws from this sequence of random numbers, so that it does not consume a node's own. */
const SPLIT_RANDOM_SEQUENCE = OWN_STREAM + 1;

export interface StreamOutput {
  /** Totals for all nodes, excluding loopback traffic: payload bytes, and write system calls. */
  readonly sent?: { readonly payloadBytes: number; readonly writes: number };
  /** The number of open connections that failed or whose process ended. Absent if no connection was opened. */
  readonly brokenConnections?: number;
  /** The number of reads that the `split` fault shortened. Absent if no connection was opened. */
  readonly splitReads?: number;
}

export class Streams implements StreamRules {
  /** Whether a `split` fault is active on this node. */
  splitsReads: (node: number) => boolean = () => false;
  readonly #engine: EngineState;
  /** Tracks the bytes that TCP has yet to deliver when the last fault ends. */
  readonly #held: HeldBytes;
  readonly #sent = { payloadBytes: 0, writes: 0 };
  readonly #broken = new Set<number>();
  #hasConnections = false;
  #splitReads = 0;
  #randomDraws = 0;

  constructor(engine: EngineState, held: HeldBytes) {
    this.#engine = engine;
    this.#held = held;
  }

  /** How many bytes a connection to `peer` may have in flight. */
  windowBytes(peer: number): number {
    const { kernels, context, self, plan } = this.#engine;
    const { uplink, downlink } = plan.environment;
    // A link without a limit has the value 0.
    const hasBandwidthLimit = uplink + downlink !== 0;
    if (peer === self || !hasBandwidthLimit) return WINDOW_BYTES.max;
    const bytes = Math.floor(kernels.streamWindow(context, self, peer));
    return Math.min(WINDOW_BYTES.max, Math.max(WINDOW_BYTES.min, bytes));
  }

  /** The size of the next read. Under a `split` fault, half of the reads are cut, near an edge or at a random byte. */
  readBytes(waitingBytes: number): number {
    const { seed, self } = this.#engine;
    if (waitingBytes < 2 || !this.splitsReads(self)) return waitingBytes;
    const randomBelow = (limit: number): number =>
      threefry(seed, SPLIT_RANDOM_SEQUENCE, self, this.#randomDraws++) % limit;
    if (randomBelow(2) === 0) return waitingBytes;
    this.#splitReads++;
    const nearStart = 1 + randomBelow(Math.min(EDGE_BYTES, waitingBytes - 1));
    const nearEnd = waitingBytes - nearStart;
    const anywhere = 1 + randomBelow(waitingBytes - 1);
    const cuts = [nearStart, nearEnd, anywhere];
    return cuts[randomBelow(cuts.length)]!;
  }

  /**
   * Counts a write system call on a connection.
   * @param addsSegment whether the write needs a further TCP segment, instead of sharing that of an earlier write
   */
  noteWrite(peer: number, addsSegment: boolean): void {
    const { kernels, context, self } = this.#engine;
    if (peer === self) return;
    if (this.#isCounting) this.#sent.writes++;
    if (addsSegment) kernels.countHeaders(context, self, peer, HEADER_BYTES.tcp);
  }

  /** Records how many bytes wait in the send buffer of one end of a connection, because its window is full. */
  noteBuffered(endpoint: number, bytes: number): void {
    this.#held.noteBuffered(endpoint, bytes);
  }

  noteBreak(endpoint: number): void {
    // The two endpoint ids of a connection differ only in their lowest bit.
    const connectionId = endpoint >>> 1;
    this.#broken.add(connectionId);
  }

  /** Counts an outgoing packet and its TCP overhead, excluding retransmissions. */
  notePacket({ kind, peer, end: datagramFlag, body }: Packet): void {
    // In a datagram, the field `end` holds a flag. It is unrelated to the kind `PACKET.end`, which is TCP's FIN.
    // A broadcast is one write, however many nodes get it, so only its first datagram counts.
    const isBroadcastCopy = kind === PACKET.datagram && datagramFlag === DATAGRAM_FLAG.copy;
    if (isBroadcastCopy) return;
    const { kernels, context, self } = this.#engine;
    if (this.#isCounting) {
      this.#sent.payloadBytes += body.length;
      if (kind === PACKET.datagram) this.#sent.writes++;
    }
    if (kind === PACKET.datagram) return;
    this.#hasConnections = true;
    const segments = Math.max(1, Math.ceil(body.length / SEGMENT_BYTES));
    const isFin = kind === PACKET.end;
    const isAcknowledged = body.length > 0 || isFin;
    const acks = isAcknowledged ? Math.ceil(segments / SEGMENTS_PER_ACK) : 0;
    const extraHeaderBytes = (segments + acks) * HEADER_BYTES.tcp - HEADER_BYTES.countedByEngine;
    kernels.countHeaders(context, self, peer, extraHeaderBytes);
  }

  output(): StreamOutput {
    const counts = { brokenConnections: this.#broken.size, splitReads: this.#splitReads };
    return { sent: this.#sent, ...(this.#hasConnections && counts) };
  }

  /** Whether traffic counts yet. As with the other traffic measures, the time before a rumor starts is excluded. */
  get #isCounting(): boolean {
    const { program, now } = this.#engine;
    const hasRumor = program.spreads;
    return !hasRumor || now >= US_PER_MS * (program.rumorAtMs ?? 0);
  }
}
