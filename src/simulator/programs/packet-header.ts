/** Stores the packets of TypeScript nodes while they are in flight: a header of five words, then the payload. */
import type { Packet } from "../nodes/world.js";
import type { Payloads } from "./payloads.js";

/** These words stand in for the UDP and TCP headers, whose size the engine counts itself. */
const HEADER = { kind: 0, ports: 1, end: 2, number: 3, to: 4 } as const;
export const HEADER_BYTES = 4 * Object.keys(HEADER).length;

/** Copies a packet into `payloads`, and returns its offset. */
export function storePacket(payloads: Payloads, packet: Packet): number {
  const place = payloads.reserve(packet.body.length);
  const { words, bytes } = payloads.kept;
  const at = place >>> 2;
  words[at + HEADER.kind] = packet.kind;
  words[at + HEADER.ports] = (packet.fromPort << 16) | packet.toPort;
  words[at + HEADER.end] = packet.end;
  words[at + HEADER.number] = packet.number;
  words[at + HEADER.to] = packet.peer;
  bytes.set(packet.body, place + HEADER_BYTES);
  return place;
}

/**
 * @param length the number of payload bytes to copy
 * @param sender becomes `peer`, for an incoming packet. If omitted, `peer` is the receiver
 */
export function loadPacket(
  payloads: Payloads,
  place: number,
  length: number,
  sender?: number,
): Packet {
  const { words, bytes } = payloads.kept;
  const at = place >>> 2;
  const ports = words[at + HEADER.ports]!;
  // As in Node, the bytes have a buffer of their own.
  const body = Buffer.alloc(length);
  body.set(bytes.subarray(place + HEADER_BYTES, place + HEADER_BYTES + length));
  return {
    kind: words[at + HEADER.kind]!,
    peer: sender ?? words[at + HEADER.to]!,
    fromPort: ports >>> 16,
    toPort: ports & 0xffff,
    end: words[at + HEADER.end]!,
    number: words[at + HEADER.number]!,
    body,
  };
}
