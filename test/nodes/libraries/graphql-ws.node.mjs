import { EventEmitter, on } from "node:events";
import { buildSchema } from "graphql";
import { createClient } from "graphql-ws";
import { useServer } from "graphql-ws/use/ws";
import { WebSocketServer } from "ws";
import { allHave, edits } from "./edits.mjs";
export default {
  nodes: 4,
  within: 30,
  start({ id }) {
    if (id === 0) {
      const bus = new EventEmitter();
      useServer(
        {
          schema: buildSchema(
            "type Query { a: Int } type Mutation { add(k: String): Boolean } type Subscription { item: String }",
          ),
          roots: {
            mutation: { add: ({ k }) => bus.emit("item", k) },
            subscription: {
              async *item() {
                for await (const [item] of on(bus, "item")) yield { item };
              },
            },
          },
        },
        new WebSocketServer({ port: 4000, path: "/graphql" }),
      );
      return () => 0;
    }
    const client = createClient({ url: "ws://node-0:4000/graphql" }),
      seen = new Set();
    (async () => {
      for await (const { data } of client.iterate({ query: "subscription { item }" }))
        seen.add(data.item);
    })();
    setTimeout(
      () => edits((k) => client.iterate({ query: `mutation { add(k: "${id}.${k}") }` }).next()),
      2000,
    );
    return () => seen.size;
  },
  eventually: allHave(1),
};
