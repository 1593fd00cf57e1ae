// The values are the keys of a LoroMap. Each local update is flooded as it is.
import { defineNode } from "hearsay/node";
import { LoroDoc } from "loro-crdt";
import { openLinks, type Link } from "./links.ts";

export default defineNode({
  start(context) {
    const doc = new LoroDoc();
    const values = doc.getMap("values");
    const pass = (update: Uint8Array, from?: Link): void => {
      for (const link of links) if (link !== from) link.send(update);
    };
    // A tree has no cycle, so no update comes twice.
    const { links, topology } = openLinks(
      context,
      (body, from) => (doc.import(body), pass(body, from)),
    );
    doc.subscribeLocalUpdates((update) => pass(update));
    context.serve({
      topology,
      broadcast({ message }) {
        values.set(String(message), true);
        doc.commit();
      },
      read: () => ({ messages: values.keys().map(Number) }),
    });
  },
});
