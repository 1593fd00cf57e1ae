// A counter with one entry for each node, for the workloads g-counter and pn-counter.
import { createSocket } from "node:dgram";
import type { NodeDefinition } from "../../../src/node.js";

type Entry = [changes: number, sum: number];

export default {
  nodes: 4,
  excludedFaults: ["wipe"],
  start({ id, nodes, addressOf, disk, serve }) {
    const entries = Array.from({ length: nodes }, (): Entry => [0, 0]);
    entries[id] = disk.get<Entry>("own") ?? [0, 0];
    const socket = createSocket("udp4").bind(7000);
    socket.on("message", (bytes) => {
      const [node, entry] = JSON.parse(String(bytes)) as [number, Entry];
      if (entry[0] > entries[node]![0]) entries[node] = entry;
    });
    setInterval(() => {
      for (let peer = 0; peer < nodes; peer++)
        socket.send(JSON.stringify([id, entries[id]]), 7000, addressOf(peer));
    }, 1000);
    serve({
      add({ delta }: { delta: number }) {
        disk.set("own", (entries[id] = [entries[id]![0] + 1, entries[id]![1] + delta]));
      },
      read: () => Promise.resolve({ value: entries.reduce((all, [, sum]) => all + sum, 0) }),
    });
  },
} satisfies NodeDefinition;
