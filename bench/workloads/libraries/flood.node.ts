// No library: a node passes each new value on to its other neighbours.
import { defineNode } from "hearsay/node";
import { openLinks, type Link } from "./links.ts";

export default defineNode({
  start(context) {
    const values = new Set<number>();
    const learn = (value: number, from?: Link): void => {
      if (values.size === values.add(value).size) return;
      for (const link of links) if (link !== from) link.send(Buffer.from(String(value)));
    };
    const { links, topology } = openLinks(context, (body, from) =>
      learn(Number(String(body)), from),
    );
    context.serve({
      topology,
      broadcast: ({ message }) => learn(message),
      read: () => ({ messages: [...values] }),
    });
  },
});
