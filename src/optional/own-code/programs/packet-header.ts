/** Stores the packets of TypeScript nodes while they are in flight: a header of five words, then the payload. */
import type { Packet } from "../nodes/world.js";
import type { Payloads } from "./payloads.js";

/** The index of each header word. They stand in for the UDP and TCP headers, whose size the engine counts itself. */
const HEADER = {
  /** Whether it is a datagram, or which kind of TCP packet. */
  kind: 0,
  /** The sender's port in the high 16 bits, and the receiver's in the low 16. */
  ports: 1,
  /** For TCP, the id of the sender's end of the connection. For UDP, a flag such as "loopback". */
  end: 2,
  /** For TCP, a sequence number or a count of connection attempts. For UDP, a broadcast or multicast address, or 0. */
  number: 3,
  /** The node that receives the packet. */
  to: 4,
} as const;
export const HEADER_BYTES = 4 * Object.keys(HEADER).length;

/** Copies an outgoing packet, whose `peer` is its receiver, into `payloads`. Returns its place: its byte offset there. */
export function storePacket(payloads: Payloads, packet: Packet): number {
  const place = payloads.reserve(packet.body.length);
  const { words, bytes } = payloads.kept;
  const firstWord = place >>> 2;
  words[firstWord + HEADER.kind] = packet.kind;
  words[firstWord + HEADER.ports] = (packet.fromPort << 16) | packet.toPort;
  words[firstWord + HEADER.end] = packet.end;
  words[firstWord + HEADER.number] = packet.number;
  words[firstWord + HEADER.to] = packet.peer;
  bytes.set(packet.body, place + HEADER_BYTES);
  return place;
}

/**
 * Reads back the packet that `storePacket` stored at `place`. A packet's `peer` is the node at the other end.
 * @param length the number of payload bytes to copy
 * @param sender pass it to get the packet as its receiver sees it. Omit it to get the packet as it was sent
 */
export function loadPacket(
  payloads: Payloads,
  place: number,
  length: number,
  sender?: number,
): Packet {
  const { words, bytes } = payloads.kept;
  const firstWord = place >>> 2;
  const ports = words[firstWord + HEADER.ports]!;
  // As in Node, the bytes have a buffer of their own.
  const body = Buffer.alloc(length);
  body.set(bytes.subarray(place + HEADER_BYTES, place + HEADER_BYTES + length));
  return {
    kind: words[firstWord + HEADER.kind]!,
    peer: sender ?? words[firstWord + HEADER.to]!,
    fromPort: ports >>> 16,
    toPort: ports & 0xffff,
    end: words[firstWord + HEADER.end]!,
    number: words[firstWord + HEADER.number]!,
    body,
  };
}
