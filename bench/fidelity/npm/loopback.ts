/** The only address to which these nodes send. */
import type { Socket } from "node:dgram";

export const LOOPBACK = "127.0.0.1";

/** Makes a socket refuse datagrams to any other address before they are sent. */
export function onLoopbackOnly<T extends Pick<Socket, "send">>(socket: T): T {
  const send = socket.send.bind(socket) as (...given: unknown[]) => void;
  // Only the longest form names an address here: message, offset, length, port, address.
  socket.send = (...given: unknown[]): void => {
    if (given[4] !== LOOPBACK) throw new Error(`not sent: a datagram to ${String(given[4])}`);
    send(...given);
  };
  return socket;
}
