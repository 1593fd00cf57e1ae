/** The exports of the simulated node:net module. */
import { BlockList, isIP, isIPv4, isIPv6, SocketAddress } from "node:net";
import { Server } from "./server.js";
import { optionsOf, Socket } from "./socket.js";

function connect(...values: unknown[]): Socket {
  const options = optionsOf(values);
  const socket = new Socket(options);
  if (options.timeout) socket.setTimeout(options.timeout);
  return socket.connect(...values);
}

export const net = {
  Socket,
  Stream: Socket,
  Server,
  connect,
  createConnection: connect,
  createServer: (...values: unknown[]) => new Server(...values),
  isIP,
  isIPv4,
  isIPv6,
  BlockList,
  SocketAddress,
  // A node has one address, so there is no family to select.
  getDefaultAutoSelectFamily: () => false,
  getDefaultAutoSelectFamilyAttemptTimeout: () => 250,
  setDefaultAutoSelectFamily: () => undefined,
  setDefaultAutoSelectFamilyAttemptTimeout: () => undefined,
};
