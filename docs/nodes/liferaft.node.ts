// The package @markwylde/liferaft over UDP. Its leader appends a command each second.
import Raft from "@markwylde/liferaft";
import Log from "@markwylde/liferaft/log.js";
import { defineNode } from "hearsay/node";
import memdown from "memdown";
import { createSocket } from "node:dgram";

const PORT = 7000;

export default defineNode({
  nodes: 3,
  start({ nodes, id, address, addressOf }) {
    const socket = createSocket("udp4").bind(PORT);
    const send = (to: string, packet: unknown, isReply = false) => {
      if (packet) socket.send(JSON.stringify({ packet, isReply }), PORT, to);
    };
    const raft = new Raft(address, {
      Log,
      // The default, leveldown, is a native add-on.
      adapter: memdown,
      heartbeat: 200,
      "election min": 1000,
      "election max": 2000,
    });
    for (let node = 0; node < nodes; node++) {
      if (node !== id)
        raft.join(addressOf(node), (packet: unknown) => send(addressOf(node), packet));
    }
    socket.on("message", (bytes, from) => {
      const { packet, isReply } = JSON.parse(bytes.toString());
      raft.emit("data", packet, async (reply: unknown) => {
        if (!isReply) send(from.address, await reply, true);
      });
    });

    const led: number[] = [];
    const committed: string[] = [];
    raft.on("leader", () => led.push(raft.term));
    raft.on("commit", ({ index, text }: { index: number; text: string }) => {
      committed[index - 1] ??= text;
    });
    setInterval(async () => {
      if (raft.state !== Raft.LEADER) return;
      const { index } = await raft.log.getLastInfo();
      // The node may have lost its leadership while it waited, and `command` would then throw.
      if (raft.state !== Raft.LEADER) return;
      await raft.command({ index: index + 1, text: `node ${id} term ${raft.term}` });
    }, 1000);
    return () => ({ led, committed });
  },
  always: {
    "a term has one leader": (views) => {
      const terms = views.flatMap(({ led }) => led);
      return new Set(terms).size === terms.length;
    },
    "an index has one committed command": (views) =>
      views.every(({ committed }) =>
        views.every((other) =>
          committed.every((text, at) => (other.committed[at] ?? text) === text),
        ),
      ),
  },
  sometimes: {
    "a command is committed": (views) => views.some(({ committed }) => committed.length > 0),
  },
  within: 10,
  // The package stores no votes, and this log is in memory.
  excludedFaults: ["crash", "wipe"],
});
