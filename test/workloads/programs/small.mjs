// Small Maelstrom programs, right and wrong. The first argument chooses one.
import { createInterface } from "node:readline";

const [, , chosen] = process.argv;
let self = "";
let peers = [];
let count = 0;
const values = new Set();
const waiting = new Map();
const send = (dest, body) => console.log(JSON.stringify({ src: self, dest, body }));
const ask = (dest, body) =>
  new Promise((resolve) => {
    waiting.set(++count, resolve);
    send(dest, { ...body, msg_id: count });
  });

const counter = (isSynced) => ({
  async add({ delta }) {
    for (;;) {
      const { value = 0 } = await ask("seq-kv", { type: "read", key: "sum" });
      const change = { key: "sum", from: value, to: value + delta, create_if_not_exists: true };
      if ((await ask("seq-kv", { type: "cas", ...change })).type === "cas_ok") return;
    }
  },
  async read() {
    if (isSynced) await ask("seq-kv", { type: "write", key: self, value: count });
    return { value: (await ask("seq-kv", { type: "read", key: "sum" })).value ?? 0 };
  },
});

// Each write sends all values to all peers. `keep` decides when a node shows one.
const direct = (keep, read = () => ({ messages: [...values] })) => ({
  broadcast({ message }) {
    keep(message);
    for (const peer of peers) send(peer, { type: "gossip", all: [...values, message] });
  },
  gossip: ({ all }) => all.forEach(keep),
  read,
});
const keep = (value) => void values.add(value);
const shownFrom = new Map();

const PROGRAMS = {
  direct: direct(keep),
  straggler: direct((value) => (self === "n1" ? setTimeout(keep, 1000, value) : keep(value))),
  // No timer or message marks the moment at which a value appears.
  "by-clock": direct(
    (value) => shownFrom.set(value, Date.now() + 300),
    () => ({
      messages: [...shownFrom.keys()].filter((value) => shownFrom.get(value) <= Date.now()),
    }),
  ),
  "read-repair": direct(keep, () => {
    setTimeout(() => send(peers[0], { type: "gossip", all: [...values] }), 1);
    return { messages: [...values] };
  }),
  "remote-read": direct(keep, async () => {
    await ask("lin-kv", { type: "read", key: 0 });
    return { messages: [...values] };
  }),
  verbose: { echo: ({ echo }) => ({ echo, extra: 1 }) },
  "skips-one": { echo: ({ echo }) => (count++ === 1 ? new Promise(() => {}) : { echo }) },
  "not-n0": { echo: ({ echo }) => ({ echo: [self, ...peers].includes("n0") ? "" : echo }) },
  echo: { echo: ({ echo }) => ({ echo }) },
  // It never repeats a message, so a partition loses values.
  "send-once": {
    broadcast({ message }) {
      values.add(message);
      for (const peer of peers) send(peer, { type: "gossip", message });
    },
    gossip: ({ message }) => void values.add(message),
    // Go writes an empty slice as null.
    read: () => ({ messages: values.size === 0 ? null : [...values] }),
  },
  // Right, unless the node restarts.
  counted: { generate: () => ({ id: [self, count++] }) },
  clocked: { generate: () => ({ id: [self, Date.now()] }) },
  // It refuses every final request. The two parts of an id are unique only in Maelstrom's way.
  busy: {
    generate: (_, { id }) =>
      process.uptime() > 9
        ? { type: "error", code: 11 }
        : { id: count++ < 2 ? `${process.pid} ${count}` : id },
  },
  // Only each fourth final request succeeds.
  flaky: {
    echo: ({ echo }) =>
      echo.endsWith("more") && ++count % 4 > 0 ? { type: "error", code: 13 } : { echo },
  },
  snowflake: {
    generate: () => ({
      id: JSON.rawJSON(`${2n ** 62n + BigInt(16 * count++ + Number(self.slice(1)))}`),
    }),
  },
  synced: counter(true),
  unsynced: counter(false),
  proxy: Object.fromEntries(
    ["read", "write", "cas"].map((type) => [type, (body) => ask(process.argv[3], body)]),
  ),
  refuses: Object.fromEntries(
    ["read", "write", "cas"].map((type) => [type, () => ({ type: "error", code: 11 })]),
  ),
  tires: { echo: ({ echo }) => (count++ === 0 ? { echo } : new Promise(() => {})) },
  "slow-init": {
    init: () => new Promise((resolve) => setTimeout(resolve, 4000)),
    echo: ({ echo }) => ({ echo }),
  },
  chatty: { echo: () => console.log("got an echo") },
  lost: { echo: () => send("n9", { type: "hello" }) },
  shapeless: { echo: () => ({ text: "echo" }) },
  unlinked: { echo: ({ echo }) => ({ echo, in_reply_to: undefined }) },
  silent: { init: () => new Promise(() => {}) },
  dies: { echo: () => JSON.parse("{") },
};

createInterface({ input: process.stdin }).on("line", async (line) => {
  const message = JSON.parse(line);
  const { src, body } = message;
  console.error("received", body.type);
  if (body.in_reply_to !== undefined) return waiting.get(body.in_reply_to)(body);
  if (body.type === "init")
    [self, peers] = [body.node_id, body.node_ids.filter((name) => name !== body.node_id)];
  const fields = await PROGRAMS[chosen][body.type]?.(body, message);
  const { in_reply_to: _, ...passedOn } = chosen === "proxy" ? (fields ?? {}) : {};
  const reply = {
    type: `${body.type}_ok`,
    in_reply_to: body.msg_id,
    ...(chosen === "proxy" ? passedOn : fields),
  };
  if (body.msg_id !== undefined) send(src, reply);
});
