import { WebSocket, WebSocketServer } from "ws";
import { createMergeableStore } from "tinybase";
import { createWsServer } from "tinybase/synchronizers/synchronizer-ws-server";
import { createWsSynchronizer } from "tinybase/synchronizers/synchronizer-ws-client";
import { allHave, edits } from "./edits.mjs";
export default {
  nodes: 4,
  within: 30,
  async start({ id, addressOf }) {
    if (id === 0) {
      createWsServer(new WebSocketServer({ port: 8040 }));
      return () => 0;
    }
    const store = createMergeableStore();
    await (
      await createWsSynchronizer(store, new WebSocket(`ws://${addressOf(0)}:8040/room`))
    ).startSync();
    edits((k) => store.setCell("items", `${id}.${k}`, "k", k));
    return () => store.getRowCount("items");
  },
  eventually: allHave(1),
};
