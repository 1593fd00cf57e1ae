/** Helpers for TCP packets that need no connection state. A packet's field `end` is the id of its sender's endpoint. */
import { PACKET, type Packet } from "../world.js";

export const NO_BYTES = Buffer.alloc(0);

/** The id of a connection's other endpoint. The two ids differ only in their lowest bit. */
export const otherEndpointId = (endpointId: number): number => (endpointId ^ 1) >>> 0;

/**
 * The reset with which the kernel answers a packet that has no socket. It does not answer another reset, or a flow
 * control update (`PACKET.window`) that arrives after its connection has finished.
 */
export function resetFor({ kind, peer, fromPort, toPort, end }: Packet): Packet | undefined {
  if (kind === PACKET.reset || kind === PACKET.window) return undefined;
  return {
    kind: PACKET.reset,
    peer,
    fromPort: toPort,
    toPort: fromPort,
    end: otherEndpointId(end),
    number: 0,
    body: NO_BYTES,
  };
}
