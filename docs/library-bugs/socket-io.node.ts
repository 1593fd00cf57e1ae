// socket.io clients ask the server five times a second, for 20 s.
import { isFixed, repeat } from "./version.ts";

export default {
  nodes: 3,
  async start(context) {
    if (context.id === 0) {
      const server = new (await import("socket.io")).Server(3000);
      server.on("connection", (socket) => socket.on("ask", (value, answer) => answer(value)));
      return () => 0;
    }
    const { io } = await (isFixed(context)
      ? import("socket.io-client-fixed")
      : import("socket.io-client-bug"));
    const socket = io(`http://${context.addressOf(0)}:3000`);
    let open = 100;
    const settled = () => open--;
    repeat(open, 200, (index) => socket.emitWithAck("ask", index).then(settled, settled));
    return () => open;
  },
  eventually: {
    "every request is answered or fails": (views) => views.every((open) => open === 0),
  },
};
