// The values are the keys of a Y.Map. Each update goes to the other neighbours, as in y-websocket's server.
import { defineNode } from "hearsay/node";
import * as Y from "yjs";
import { openLinks } from "./links.ts";

export default defineNode({
  start(context) {
    const doc = new Y.Doc();
    const values = doc.getMap("values");
    const { links, topology } = openLinks(context, (body, from) => Y.applyUpdate(doc, body, from));
    doc.on("update", (update, origin) => {
      for (const link of links) if (link !== origin) link.send(update);
    });
    context.serve({
      topology,
      broadcast: ({ message }) => void values.set(String(message), true),
      read: () => ({ messages: [...values.keys()].map(Number) }),
    });
  },
});
