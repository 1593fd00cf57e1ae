import http from "node:http";
import Gun from "gun";
import { allHave, edits } from "./edits.mjs";
export default {
  nodes: 4,
  within: 30,
  start({ id }) {
    const gun =
      id === 0
        ? Gun({ web: http.createServer().listen(8765) })
        : Gun({ peers: ["http://node-0:8765/gun"], axe: false });
    const seen = new Set();
    gun
      .get("items")
      .map()
      .on((v, k) => seen.add(k));
    if (id > 0) edits((k) => gun.get("items").get(`${id}.${k}`).put(k));
    return () => seen.size;
  },
  eventually: allHave(),
};
