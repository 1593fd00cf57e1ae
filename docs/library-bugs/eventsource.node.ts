// A server sends a new event to all its clients twice a second, as server-sent events.
import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { isFixed } from "./version.ts";

function serve() {
  const clients = new Set();
  createServer((_, response) => {
    clients.add(response.writeHead(200, { "content-type": "text/event-stream" }));
    response.on("close", () => clients.delete(response));
  }).listen(8080);
  setInterval(() => {
    const event = `data: ${randomUUID()}\n\n`;
    for (const client of clients) client.write(event);
  }, 500);
}

export default {
  nodes: 3,
  within: 20,
  async start(context) {
    const seen = new Set();
    let repeats = 0;
    if (context.id === 0) serve();
    else {
      const { default: EventSource } = await (isFixed(context)
        ? import("eventsource-fixed")
        : import("eventsource-bug"));
      const source = new EventSource(`http://${context.addressOf(0)}:8080`);
      source.onerror = () => {};
      source.onmessage = ({ data }) => (seen.has(data) ? repeats++ : seen.add(data));
    }
    return () => repeats;
  },
  always: { "no event arrives twice": (views) => views.every((repeats) => repeats === 0) },
};
