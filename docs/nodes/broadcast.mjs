#!/usr/bin/env node
// A node for the workload `broadcast`. It is an ordinary Maelstrom program: lines of JSON on stdin and stdout.
// It sends new values to its neighbours in batches, and repeats them until they are acknowledged.
import { createInterface } from "node:readline";

// A longer interval saves messages, and delays values.
const BATCH_MS = 50;
const RETRY_MS = 1000;

let self = "";
const values = new Set();
/** For each neighbour: the values that it has not acknowledged, and when to send each. */
const owed = new Map();

// Only messages may go to stdout. Log with console.error, and run with --log.
const send = (dest, body) => console.log(JSON.stringify({ src: self, dest, body }));

function learn(news, from) {
  for (const value of news) {
    if (values.has(value)) continue;
    values.add(value);
    for (const due of owed.values()) due.set(value, 0);
  }
  for (const value of news) owed.get(from)?.delete(value);
}

/** Each handler returns the fields of its reply. */
const handlers = {
  init({ node_id }) {
    self = node_id;
  },
  topology({ topology }) {
    for (const neighbour of topology[self] ?? []) owed.set(neighbour, new Map());
  },
  broadcast({ message }) {
    learn([message]);
  },
  read() {
    return { messages: [...values] };
  },
  gossip({ messages }, from) {
    learn(messages, from);
    return { messages };
  },
};

createInterface({ input: process.stdin }).on("line", (line) => {
  const { src, body } = JSON.parse(line);
  if (body.type === "gossip_ok") return learn(body.messages, src);
  const fields = handlers[body.type](body, src);
  send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...fields });
});

setInterval(() => {
  const now = performance.now();
  for (const [neighbour, due] of owed) {
    const messages = [...due.keys()].filter((value) => due.get(value) <= now);
    for (const value of messages) due.set(value, now + RETRY_MS);
    if (messages.length > 0) send(neighbour, { type: "gossip", messages });
  }
}, BATCH_MS);
