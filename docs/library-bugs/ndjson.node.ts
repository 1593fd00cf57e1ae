// Clients send a record five times a second, as lines of JSON. The server parses them with ndjson.
import { connect, createServer } from "node:net";
import { isFixed } from "./version.ts";

const TEXT = "Grüße aus 東京";

export default {
  nodes: 3,
  within: 10,
  async start(context) {
    const ndjson = await (isFixed(context) ? import("ndjson-fixed") : import("ndjson-bug"));
    const texts = new Set();
    if (context.id === 0) {
      createServer((socket) => {
        const records = socket.on("error", () => {}).pipe(ndjson.default.parse());
        records.on("data", ({ text }) => texts.add(text));
      }).listen(7000);
    } else {
      let socket;
      const dial = () => {
        socket = connect(7000, context.addressOf(0)).on("error", () => {});
        socket.on("close", () => setTimeout(dial, 500));
      };
      dial();
      setInterval(() => socket.write(`${JSON.stringify({ text: TEXT })}\n`), 200);
    }
    return () => [...texts];
  },
  always: { "records arrive unchanged": (views) => views.flat().every((text) => text === TEXT) },
};
