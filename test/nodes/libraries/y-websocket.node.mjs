import { createServer } from "node:http";
import { WebSocketServer } from "ws";
import { setupWSConnection } from "@y/websocket-server/utils";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { allHave, edits } from "./edits.mjs";
export default {
  nodes: 4,
  within: 30,
  start({ id, addressOf }) {
    if (id === 0) {
      const server = createServer();
      new WebSocketServer({ server }).on("connection", setupWSConnection);
      server.listen(1234);
      return () => 0;
    }
    const doc = new Y.Doc(),
      map = doc.getMap();
    new WebsocketProvider(`ws://${addressOf(0)}:1234`, "room", doc);
    edits((k) => map.set(`${id}.${k}`, k));
    return () => map.size;
  },
  eventually: allHave(1),
};
