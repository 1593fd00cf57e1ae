import { Server } from "@hocuspocus/server";
import { HocuspocusProvider } from "@hocuspocus/provider";
import { allHave, edits } from "./edits.mjs";
export default {
  nodes: 4,
  within: 30,
  async start({ id }) {
    if (id === 0) {
      await new Server({ port: 1234 }).listen();
      return () => 0;
    }
    const map = new HocuspocusProvider({ url: "ws://node-0:1234", name: "doc" }).document.getMap();
    edits((k) => map.set(`${id}.${k}`, k));
    return () => map.size;
  },
  eventually: allHave(1),
};
