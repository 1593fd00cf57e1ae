// A node stores its count with write-file-atomic, and then tells its neighbour.
import { createSocket } from "node:dgram";
import { existsSync, readFileSync } from "node:fs";
import { isFixed } from "./version.ts";

const FILE = "/state.json";

export default {
  nodes: 3,
  within: 10,
  async start(context) {
    const { default: write } = await (isFixed(context)
      ? import("write-file-atomic-fixed")
      : import("write-file-atomic-bug"));
    const state = existsSync(FILE) ? JSON.parse(readFileSync(FILE, "utf8")) : { count: 0 };
    const socket = createSocket("udp4").bind(7000);
    const tell = () => socket.send("x", 7000, context.addressOf((context.id + 1) % context.nodes));
    setInterval(() => write(FILE, JSON.stringify({ count: ++state.count }), tell), 1000);
    return () => state.count;
  },
  eventually: { "all count": (views) => views.every((count) => count > 0) },
};
