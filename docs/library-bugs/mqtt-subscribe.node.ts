// MQTT.js clients subscribe to one more topic each second. The broker publishes on all topics every 2 s.
import { createServer } from "node:net";
import { isFixed, repeat } from "./version.ts";

const TOPICS = Array.from({ length: 20 }, (_, index) => `topic/${index}`);

export default {
  nodes: 3,
  async start(context) {
    if (context.id === 0) {
      const broker = await (await import("aedes-fixed")).Aedes.createBroker();
      createServer(broker.handle).listen(1883);
      const publish = (topic) => broker.publish({ topic, payload: "x" }, () => {});
      setInterval(() => TOPICS.forEach(publish), 2000);
      return () => [];
    }
    const mqtt = await (isFixed(context) ? import("mqtt-2-fixed") : import("mqtt-2-bug"));
    const client = mqtt.default.connect(`mqtt://${context.addressOf(0)}`, { keepalive: 10 });
    const heardMs = new Map();
    client.on("error", () => {}).on("message", (topic) => heardMs.set(topic, performance.now()));
    repeat(TOPICS.length, 1000, (index) => client.subscribe(TOPICS[index]));
    return () => TOPICS.filter((topic) => !(performance.now() - heardMs.get(topic) < 5000));
  },
  eventually: { "every subscription works": (views) => views.flat().length === 0 },
};
