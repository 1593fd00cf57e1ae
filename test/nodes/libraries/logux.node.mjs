import {
  ClientNode,
  ServerNode,
  Log,
  MemoryStore,
  Reconnect,
  ServerConnection,
  WsConnection,
} from "@logux/core";
import WebSocket, { WebSocketServer } from "ws";
import { allHave, edits } from "./edits.mjs";
export default {
  nodes: 4,
  within: 30,
  start({ id }) {
    const log = new Log({ store: new MemoryStore(), nodeId: `n${id}` });
    let n = 0;
    log.on("preadd", (a, meta) => meta.reasons.push("keep"));
    log.on("add", () => n++);
    if (id === 0)
      new WebSocketServer({ port: 31337 }).on(
        "connection",
        (ws) => new ServerNode("n0", log, new ServerConnection(ws)),
      );
    else {
      new ClientNode(
        `n${id}`,
        log,
        new Reconnect(new WsConnection("ws://node-0:31337", WebSocket)),
      ).connection.connect();
      edits((k) => log.add({ type: "add", k }));
    }
    return () => n;
  },
  eventually: allHave(),
};
