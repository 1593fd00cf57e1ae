import Datastore from "@seald-io/nedb";
import express from "express";
import axios from "axios";
import { allHave, edits } from "./edits.mjs";
export default {
  nodes: 4,
  within: 30,
  async start({ id }) {
    if (id === 0) {
      const db = new Datastore({ filename: "data/items.db" });
      await db.loadDatabaseAsync();
      express()
        .use(express.json())
        .post("/", async (q, r) => {
          await db.insertAsync(q.body);
          r.json(await db.countAsync({}));
        })
        .get("/", async (q, r) => r.json(await db.countAsync({})))
        .listen(80);
      return () => 0;
    }
    let n = 0;
    edits((k) => axios.post("http://node-0/", { id, k }).catch(() => {}));
    setInterval(
      () =>
        axios.get("http://node-0/").then(
          ({ data }) => (n = data),
          () => {},
        ),
      1000,
    );
    return () => n;
  },
  eventually: allHave(1),
};
