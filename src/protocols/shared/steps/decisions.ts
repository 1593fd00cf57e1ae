/**
 * Entries that a committee decides, and how all other nodes learn of them. Entries are decided in order, so a node
 * stores only how many it knows. News spreads from node to node, and each node asks for missed decisions in its turn.
 */
import { NONE, bornBy, bornTick, noteBroken, ticksPerMs, noteValue } from "../../../../assembly/internal";
import { Ledger, News, Node, Pull, c, cells, count, countRedundant, now, settings, shard } from "./decision.model";
import { postedBytes } from "./posted-bytes";

/** Indexes of the latency histograms that ../decisions.ts reads. */
const DECISION_TIMES = 0;
const LEARNED_TIMES = 1;

/** The agreement invariant's position in the declaration's `never`. */
const TWO_DECISIONS = 1;

// --- Time

/** Converts milliseconds to ticks; at least 1. */
export function ticksOf(ms: u32): u32 {
  return Math.max(1, Math.round(ms * ticksPerMs(c, settings.pullInterval)));
}
function requestInterval(): f64 {
  return settings.entryInterval * ticksPerMs(c, settings.pullInterval);
}
/** Requests that clients have made by now. */
export function requestsBorn(): u32 {
  return bornBy(now, requestInterval(), settings.entries);
}
export function requestTick(request: u32): u32 {
  return bornTick(request, requestInterval());
}
/** The tick of the next client request; NONE after the last one. */
export function nextRequestTick(): u32 {
  const born = requestsBorn();
  return born < settings.entries ? requestTick(born) : NONE;
}

// --- What nodes know

/** @returns false when the node already knew this many decisions */
export function learn(node: Node, decided: u32): bool {
  if (decided <= node.decided) return false;
  addLatencies(LEARNED_TIMES, node.decided, decided);
  node.decided = decided;
  return true;
}

/** Sends the decided entries after the first `known`. */
export function sendNews(node: Node, to: Node, known: u32, decided: u32): void {
  node.send.news(to, { decided, known }, { bytes: (decided - known) * settings.entryBytes });
}
export function spreadNews(node: Node, known: u32, decided: u32): void {
  for (const peer of node.choosePeers()) sendNews(node, peer, known, decided);
}
/**
 * Learns the decisions in a news message. A node that lacks the entries before them asks the sender for those instead.
 * @returns whether it has learned something
 */
export function takeNews(node: Node, m: News): bool {
  if (m.decided <= node.decided) countRedundant();
  else if (m.known <= node.decided) return learn(node, m.decided);
  else askFor(node, m.from);
  return false;
}

export function askFor(node: Node, other: Node): void {
  node.send.pull(other, { known: node.decided });
}
export function askAround(node: Node): void {
  const peers = node.choosePeers();
  if (peers.length > 0) askFor(node, peers[0]);
}
export function onPull(node: Node, m: Pull): void {
  if (node.decided > m.known) sendNews(node, m.from, m.known, node.decided);
}

// --- Measures and invariants. They do not affect what nodes do.

/** The entries from `from` to before `until` are decided now, for the first time. */
export function noteDecided(from: u32, until: u32): void {
  addLatencies(DECISION_TIMES, from, until);
}
function addLatencies(histogram: u32, from: u32, until: u32): void {
  const interval = requestInterval();
  for (let request = from; request < until; request++) noteValue(c, histogram, now - bornTick(request, interval));
}

/** Checks the agreement invariant of PBFT and Paxos: every decision of an entry equals the first one. */
export function checkDecision(ledger: Ledger, node: Node, entry: u32, content: u32): void {
  if (ledger.decisions[entry] == 0) {
    ledger.decisions[entry] = content;
    noteDecided(entry, entry + 1);
  } else if (ledger.decisions[entry] != content) noteBroken(c, TWO_DECISIONS, node);
}
/** Whether clients have made a request since the last call. */
export function hasNewRequests(ledger: Ledger): bool {
  const before = ledger.born;
  ledger.born = requestsBorn();
  return ledger.born != before;
}

/** The engine's current count of sent bytes, to be passed to countLeaderBytes after the leader has acted. */
export function bytesMark(): f64 {
  return postedBytes(c);
}
/**
 * Starts to count sent bytes in `allBytes`: the engine's running total is subtracted here, and added when the count is
 * closed. A tick has two counts, each between two engine hooks: from beforeMessages to afterMessages, and from the
 * model's eachTick, which must call this first, to afterTurns.
 */
export function openByteCount(): void {
  count.allBytes -= postedBytes(c);
}
export function beforeMessages(): void {
  openByteCount();
}
/** Closes the count that beforeMessages opened. */
export function afterMessages(): void {
  count.allBytes += postedBytes(c);
}
/** Closes the count that eachTick opened, in the same way. */
export function afterTurns(): void {
  afterMessages();
}
export function countLeaderBytes(mark: f64): void {
  count.leaderBytes += postedBytes(c) - mark;
}

export function measureDecisions(): void {
  let completeNodes = 0;
  let most = 0;
  for (const node of shard.upNodes) {
    if (node.decided == settings.entries) completeNodes++;
    most = Math.max(most, node.decided);
  }
  cells.knowingAll += completeNodes;
  cells.decidedMost = Math.max(cells.decidedMost, most);
}
