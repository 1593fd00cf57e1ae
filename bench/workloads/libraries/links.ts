// One TCP connection to each neighbour of the workload's topology. A frame is a length of four bytes, and a body.
import { connect, createServer, type Socket } from "node:net";
import type { NodeContext } from "hearsay/node";

const PORT = 7000;

export interface Link {
  send(body: Uint8Array): void;
}

/** @returns the open links, and the handler of the request `topology` */
export function openLinks(
  { id, addressOf }: NodeContext,
  onFrame: (body: Uint8Array, from: Link) => void,
) {
  const links: Link[] = [];
  const open = (socket: Socket): void => {
    const link = {
      send(body: Uint8Array) {
        const head = Buffer.alloc(4);
        head.writeUInt32LE(body.length);
        socket.write(Buffer.concat([head, body]));
      },
    };
    links.push(link);
    let bytes = Buffer.alloc(0);
    socket.setNoDelay().on("data", (more: Buffer) => {
      bytes = Buffer.concat([bytes, more]);
      while (bytes.length >= 4 && bytes.length >= 4 + bytes.readUInt32LE()) {
        const body = bytes.subarray(4, 4 + bytes.readUInt32LE());
        bytes = bytes.subarray(4 + body.length);
        onFrame(body, link);
      }
    });
  };
  createServer(open).listen(PORT);
  const topology = (request: { topology: Record<string, string[]> }): void => {
    const later = request.topology[`n${id}`]!.map((name) => Number(name.slice(1))).filter(
      (peer) => peer > id,
    );
    // All nodes listen after the first second.
    setTimeout(() => later.forEach((peer) => open(connect(PORT, addressOf(peer)))), 1000);
  };
  return { links, topology };
}
