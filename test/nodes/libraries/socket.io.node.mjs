import { Server } from "socket.io";
import { io } from "socket.io-client";
import { allHave, edits } from "./edits.mjs";
export default {
  nodes: 4,
  within: 30,
  start({ id, addressOf }) {
    const seen = new Set();
    if (id === 0) {
      const server = new Server(3000);
      server.on("connection", (s) => {
        s.emit("items", [...seen]);
        s.on("item", (x) => {
          seen.add(x);
          server.emit("items", [x]);
        });
      });
      return () => seen.size;
    }
    const socket = io(`http://${addressOf(0)}:3000`);
    socket.on("items", (all) => all.forEach((x) => seen.add(x)));
    edits((k) => socket.emit("item", `${id}.${k}`));
    return () => seen.size;
  },
  eventually: allHave(),
};
