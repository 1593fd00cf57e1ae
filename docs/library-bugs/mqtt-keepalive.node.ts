// MQTT.js clients listen to a broker, which publishes a beat each second.
import { createServer } from "node:net";
import { isFixed } from "./version.ts";

export default {
  nodes: 3,
  async start(context) {
    if (context.id === 0) {
      const broker = await (await import("aedes-fixed")).Aedes.createBroker();
      createServer(broker.handle).listen(1883);
      setInterval(() => broker.publish({ topic: "beat", payload: "x" }, () => {}), 1000);
      return () => true;
    }
    const mqtt = await (isFixed(context) ? import("mqtt-5-fixed") : import("mqtt-5-bug"));
    const client = mqtt.default.connect(`mqtt://${context.addressOf(0)}`, { keepalive: 10 });
    client.on("error", () => {}).subscribe("beat");
    return () => client.connected;
  },
  eventuallyAlways: { "all are connected": (views) => views.every(Boolean) },
};
