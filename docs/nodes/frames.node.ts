// The load of `node dist/bench/nodes.js`: each node sends node 0 a WebSocket frame a second, ten in all.
import { defineNode } from "hearsay/node";
import { WebSocket as OfPackage, WebSocketServer } from "ws";

const FRAMES = 10;

export default defineNode({
  start({ id, nodes, setting }) {
    const Client = setting("builtIn", 0) === 1 ? WebSocket : OfPackage;
    let count = 0;
    if (id === 0) {
      new WebSocketServer({ port: 80 }).on("connection", (socket) =>
        socket.on("message", () => count++),
      );
      return () => count === FRAMES * (nodes - 1);
    }
    const socket = new Client("ws://node-0");
    const send = () => {
      socket.send(`frame ${count} of node ${id}`);
      if (++count < FRAMES) setTimeout(send, 1000);
    };
    socket.onopen = send;
    return () => count === FRAMES;
  },
});
