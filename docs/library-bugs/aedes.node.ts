// MQTT clients publish to an aedes broker with QoS 2, five times a second for 20 s.
import { createServer } from "node:net";
import mqtt from "mqtt";
import { isFixed, repeat } from "./version.ts";

export default {
  nodes: 3,
  async start(context) {
    if (context.id === 0) {
      const broker = isFixed(context)
        ? await (await import("aedes-fixed")).Aedes.createBroker()
        : (await import("aedes-bug")).default.createBroker();
      createServer(broker.handle).listen(1883);
      return () => 0;
    }
    const client = mqtt.connect(`mqtt://${context.addressOf(0)}`, { keepalive: 10 });
    client.on("error", () => {});
    let open = 100;
    repeat(open, 200, () => client.publish("news", "x", { qos: 2 }, () => open--));
    return () => open;
  },
  eventually: { "every publish completes": (views) => views.every((open) => open === 0) },
};
