// A store for the workload lin-kv, on Raft (Ongaro and Ousterhout 2014, figure 2). It keeps nothing on disk.
// With the argument "stale", a leader answers reads from its own state, although it may have been deposed.
import { createInterface } from "node:readline";

const isStale = process.argv.includes("stale");
let self = "";
let peers = [];
let term = 0;
let votedFor = null;
let leader = null;
let deadline = Infinity;
let votes = new Set();
let next = {};
let match = {};
let committed = 0;
const log = [{ term: 0 }];
const store = new Map();

const print = (message) => console.log(JSON.stringify(message));
const send = (dest, body) => print({ src: self, dest, body: { ...body, term } });
const answer = ({ src, body }, fields) =>
  print({ src: self, dest: src, body: { ...fields, in_reply_to: body.msg_id } });
const wait = () => (deadline = performance.now() + 1000 + 1000 * Math.random());
const isMajority = (count) => 2 * count > peers.length + 1;

function apply({ type, key, value, from, to }) {
  if (type !== "write" && !store.has(key)) return { type: "error", code: 20 };
  if (type === "read") return { type: "read_ok", value: store.get(key) };
  if (type === "cas" && store.get(key) !== from) return { type: "error", code: 22 };
  store.set(key, value ?? to);
  return { type: `${type}_ok` };
}

function commit(index) {
  while (committed < index) {
    const { request } = log[++committed];
    const result = request && apply(request.body);
    if (result && leader === self) answer(request, result);
  }
}

function replicate() {
  for (const peer of peers) {
    const before = next[peer] - 1;
    const entries = log.slice(before + 1, before + 21);
    send(peer, { type: "append", before, beforeTerm: log[before].term, entries, committed });
  }
}

const handlers = {
  vote({ length, lastTerm }, from) {
    const own = log.at(-1).term;
    const isCurrent = lastTerm > own || (lastTerm === own && length >= log.length);
    if (!isCurrent || (votedFor ?? from) !== from) return;
    votedFor = from;
    wait();
    send(from, { type: "voted" });
  },
  voted(_, from) {
    if (leader !== null || !isMajority(votes.add(from).size)) return;
    leader = self;
    for (const peer of peers) [next[peer], match[peer]] = [log.length, 0];
    log.push({ term });
    replicate();
  },
  append({ before, beforeTerm, entries, committed: theirs }, from) {
    leader = from;
    wait();
    if (log[before]?.term !== beforeTerm) return send(from, { type: "appended", upTo: committed });
    for (const [at, entry] of entries.entries())
      if (log[before + 1 + at]?.term !== entry.term) log.splice(before + 1 + at, Infinity, entry);
    commit(Math.min(theirs, before + entries.length));
    send(from, { type: "appended", upTo: before + entries.length });
  },
  appended({ upTo }, from) {
    if (leader !== self) return;
    match[from] = Math.max(match[from], upTo);
    next[from] = match[from] + 1;
    const holders = 1 + peers.filter((peer) => match[peer] >= upTo).length;
    if (log[upTo].term === term && isMajority(holders)) commit(upTo);
  },
};

function serve(request) {
  if (leader === null || (leader !== self && request.isPassedOn))
    return answer(request, { type: "error", code: 11 });
  // As in Maelstrom's own demo, the request keeps its client as the source, and the leader answers it.
  if (leader !== self) return print({ ...request, dest: leader, isPassedOn: true });
  if (isStale && request.body.type === "read") return answer(request, apply(request.body));
  log.push({ term, request });
}

createInterface({ input: process.stdin }).on("line", (line) => {
  const message = JSON.parse(line);
  const { src, body } = message;
  if (body.type === "init") {
    [self, peers] = [body.node_id, body.node_ids.filter((name) => name !== body.node_id)];
    wait();
    return answer(message, { type: "init_ok" });
  }
  if (body.term === undefined) return serve(message);
  if (body.term > term) [term, votedFor, leader] = [body.term, null, null];
  if (body.term === term) handlers[body.type](body, src);
  else if (body.type === "append") send(src, { type: "voted-out" });
});
handlers["voted-out"] = () => {};

setInterval(() => {
  if (leader === self) return (wait(), replicate());
  if (performance.now() < deadline) return;
  [term, votedFor, leader, votes] = [term + 1, self, null, new Set([self])];
  wait();
  for (const peer of peers)
    send(peer, { type: "vote", length: log.length, lastTerm: log.at(-1).term });
}, 100);
