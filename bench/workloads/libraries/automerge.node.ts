// The values are the keys of a document. Automerge's sync protocol runs on each link after each change.
import * as Automerge from "@automerge/automerge";
import { defineNode } from "hearsay/node";
import { openLinks, type Link } from "./links.ts";

export default defineNode({
  start(context) {
    let doc = Automerge.init<Record<string, boolean>>();
    const states = new Map<Link, Automerge.SyncState>();
    const stateOf = (link: Link) => states.get(link) ?? Automerge.initSyncState();
    const sync = (): void => {
      for (const link of links) {
        const [state, message] = Automerge.generateSyncMessage(doc, stateOf(link));
        states.set(link, state);
        if (message !== null) link.send(message);
      }
    };
    const { links, topology } = openLinks(context, (body, from) => {
      const [next, state] = Automerge.receiveSyncMessage(doc, stateOf(from), body);
      doc = next;
      states.set(from, state);
      sync();
    });
    context.serve({
      topology,
      broadcast({ message }) {
        doc = Automerge.change(doc, (draft) => void (draft[message] = true));
        sync();
      },
      read: () => ({ messages: Object.keys(doc).map(Number) }),
    });
  },
});
