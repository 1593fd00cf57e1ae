// A leader election over UDP, as in Raft. It has a bug, which docs/optional/debugging.md finds.
import assert from "node:assert/strict";
import { createSocket } from "node:dgram";
import { defineNode } from "hearsay/node";

const PORT = 7000;

interface Message {
  type: "ask" | "vote" | "heartbeat";
  term: number;
}

export default defineNode({
  start({ id, nodes, addressOf, nodeOf, disk }) {
    let { term, votedFor } = disk.get<{ term: number; votedFor: number | null }>("ballot") ?? {
      term: 0,
      votedFor: null,
    };
    let role = "follower";
    let votes = new Set<number>();
    let timer: NodeJS.Timeout | undefined;
    const led: number[] = [];
    const socket = createSocket("udp4").bind(PORT);

    function send(to: number, type: Message["type"]) {
      socket.send(JSON.stringify({ type, term }), PORT, addressOf(to));
    }

    function broadcast(type: Message["type"]) {
      for (let to = 0; to < nodes; to++) if (to !== id) send(to, type);
    }

    // A write takes 20 ms.
    async function save(choice: number) {
      const ballot = { term, votedFor: choice };
      await new Promise((done) => setTimeout(done, 20));
      disk.set("ballot", ballot);
    }

    function wait() {
      clearTimeout(timer);
      timer = setTimeout(campaign, 300 + Math.random() * 300);
    }

    async function campaign() {
      wait();
      if (role === "leader") return;
      [role, term, votedFor, votes] = ["candidate", term + 1, id, new Set([id])];
      console.log(`campaigns in term ${term}`);
      await save(id);
      if (role === "candidate") broadcast("ask");
    }

    async function receive(message: Message, from: number) {
      if (message.term > term) [role, term, votedFor] = ["follower", message.term, null];
      if (message.term < term) return;
      if (message.type === "ask" && votedFor === null) {
        await save(from);
        if (message.term < term) return;
        votedFor = from;
        console.log(`votes for node ${from} in term ${term}`);
        send(from, "vote");
        wait();
      } else if (message.type === "vote" && role === "candidate") {
        if (votes.add(from).size <= nodes / 2) return;
        role = "leader";
        led.push(term);
        console.log(`leads in term ${term}`);
      } else if (message.type === "heartbeat" && role !== "leader") {
        role = "follower";
        wait();
      }
    }

    socket.on("message", (bytes, from) => receive(JSON.parse(String(bytes)), nodeOf(from.address)));
    setInterval(() => role === "leader" && broadcast("heartbeat"), 100);
    wait();
    return () => ({ role, term, led });
  },
  always: {
    "one leader in a term"(views) {
      const terms = views.flatMap(({ led }) => led);
      assert.deepEqual(terms, [...new Set(terms)]);
    },
  },
  eventually: { "a node leads": (views) => views.some(({ role }) => role === "leader") },
  nodes: 3,
  within: 5,
  excludedFaults: ["wipe"],
});
