/**
 * Steps that the consensus models share: how all nodes learn the log entries that a committee of nodes decides.
 * Clients make requests at a fixed interval, and request i becomes entry i. Entries are decided in order, so a node
 * stores only how many decisions it knows (`node.decided`). It learns more from a "news" message, which a peer sends
 * either unasked or in answer to a "pull" message. `c` is the address of the engine's context.
 */
import { NONE, bornBy, bornTick, noteBroken, ticksPerMs, noteValue } from "../../../../assembly/internal";
import { Ledger, News, Node, Pull, c, cells, count, countRedundant, now, settings, shard } from "./decision.model";
import { postedBytes } from "./posted-bytes";

/** Indexes of the latency histograms that ../decisions.ts reads. */
const DECISION_TIMES = 0;
const LEARNED_TIMES = 1;

/** The number of the invariant "no two decisions for one entry". A protocol lists its invariants under `never`. */
const TWO_DECISIONS = 1;
/** The value in `ledger.decisions` of an entry that no node has decided. */
const UNDECIDED = 0;

// --- Time

/** Converts milliseconds to ticks; at least 1. The scale follows from the clock's period of `pullInterval` ms. */
export function ticksOf(ms: u32): u32 {
  return Math.max(1, Math.round(ms * ticksPerMs(c, settings.pullInterval)));
}
/** The ticks between two client requests. */
function requestInterval(): f64 {
  return settings.entryInterval * ticksPerMs(c, settings.pullInterval);
}
/** The number of requests that clients have made by now. A request is "born" in the tick in which it is made. */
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

/**
 * Records that the node knows the first `decided` decisions.
 * @returns false when it already knew that many
 */
export function learn(node: Node, decided: u32): bool {
  if (decided <= node.decided) return false;
  addLatencies(LEARNED_TIMES, node.decided, decided);
  node.decided = decided;
  return true;
}

/** Sends the entries from `known` to before `decided`. The receiver can use them only if it has the first `known`. */
export function sendNews(node: Node, to: Node, known: u32, decided: u32): void {
  node.send.news(to, { decided, known }, { bytes: (decided - known) * settings.entryBytes });
}
/** Like sendNews, to each peer that the node chooses. */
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

/** Asks `other` for the decisions that the node lacks. */
export function askFor(node: Node, other: Node): void {
  node.send.pull(other, { known: node.decided });
}
/** Asks one peer, the first that `choosePeers` gives, for the decisions that the node lacks. */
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

/**
 * Checks the agreement invariant of PBFT and Paxos: every decision of an entry equals the first one.
 * @param ledger the simulation's global record of the first decision of each entry, and of the number of requests
 * @param content a number above 0 that identifies the value that `node` has decided
 */
export function checkDecision(ledger: Ledger, node: Node, entry: u32, content: u32): void {
  if (ledger.decisions[entry] == UNDECIDED) {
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

// --- Sent bytes. `postedBytes` is the engine's running total, so two readings differ by what was sent in between.

/** Reads the running total before the leader acts. */
export function bytesMark(): f64 {
  return postedBytes(c);
}
/** Adds the bytes sent since `mark`, a result of bytesMark, to the leader's traffic. */
export function countLeaderBytes(mark: f64): void {
  count.leaderBytes += postedBytes(c) - mark;
}

/**
 * Starts to count the bytes that all nodes send. Opening a count subtracts the running total from `allBytes`, and
 * closing it adds the new total. The engine's hooks open and close two counts in each tick:
 *
 *     opened by                                          closed by
 *     beforeMessages                                     afterMessages
 *     the model's eachTick, which must call this first   afterTurns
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
/** Closes the count that eachTick opened. Both counts are closed by the same code, so this reuses afterMessages. */
export function afterTurns(): void {
  afterMessages();
}

/** Adds this shard's progress to `cells`, the measured values that are combined over all shards. */
export function measureDecisions(): void {
  let completeNodes = 0;
  let mostDecided = 0;
  for (const node of shard.upNodes) {
    if (node.decided == settings.entries) completeNodes++;
    mostDecided = Math.max(mostDecided, node.decided);
  }
  cells.knowingAll += completeNodes;
  cells.decidedMost = Math.max(cells.decidedMost, mostDecided);
}
