import http from "node:http";
import faye from "faye";
import { allHave, edits } from "./edits.mjs";
export default {
  nodes: 4,
  within: 30,
  start({ id }) {
    if (id === 0) {
      const server = http.createServer();
      new faye.NodeAdapter({ mount: "/faye", timeout: 45 }).attach(server);
      server.listen(8000);
      return () => 0;
    }
    const client = new faye.Client("http://node-0:8000/faye"),
      seen = new Set();
    client.subscribe("/items", (m) => seen.add(m.k));
    setTimeout(() => edits((k) => client.publish("/items", { k: `${id}.${k}` })), 2000);
    return () => seen.size;
  },
  eventually: allHave(1),
};
