import { WebSocketServer } from "ws";
import { Repo, stringifyAutomergeUrl } from "@automerge/automerge-repo";
import {
  WebSocketClientAdapter,
  WebSocketServerAdapter,
} from "@automerge/automerge-repo-network-websocket";
import { NodeFSStorageAdapter } from "@automerge/automerge-repo-storage-nodefs";
import * as A from "@automerge/automerge";
import { allHave, edits } from "./edits.mjs";
const url = stringifyAutomergeUrl(new Uint8Array(16).fill(7));
export default {
  nodes: 4,
  within: 30,
  async start({ id, addressOf }) {
    const network =
      id === 0
        ? new WebSocketServerAdapter(new WebSocketServer({ port: 3030 }))
        : new WebSocketClientAdapter(`ws://${addressOf(0)}:3030`);
    const repo = new Repo({ network: [network], storage: new NodeFSStorageAdapter("./db") });
    const handle =
      id === 0
        ? repo.import(A.save(A.from({ items: {} })), { docId: url.slice(10) })
        : await repo.find(url);
    if (id > 0)
      edits((k) =>
        handle.change((d) => {
          d.items[`${id}.${k}`] = k;
        }),
      );
    return () => Object.keys(handle.doc().items).length;
  },
  eventually: allHave(),
};
