/**
 * Spreads a versioned configuration.
 * - Writers publish revisions. The last writer wins, and every node runs the newest revision that it has completely.
 * - Nodes either push the whole payload while it is new, or they compare their chunks and send the missing ones.
 * - A change may go to canaries first. Then it is promoted, or rolled back when it is bad (steps/revisions.ts).
 *
 * Each change is a revision, and so is each decision to promote it or to roll it back. Revision 0 means none.
 * A node knows of revision `node.newest`, and has the chunks `node.held` of it. Until it has them all, `node.running`
 * stays at an older revision. A set of chunks is a u32 with one bit per chunk.
 * Every message has the type `Push`: the sender's newest `revision`, the chunks `held` of it, and the `chunks` sent.
 */
import {
  type Node, type Push, Method, addTallies, cells, count, countRedundant, lowestBit, nodes, now, period, popcount, seeded,
  settings, shard, sizes, stayActive,
} from "./model.js";
import { changeOf, isRollback, lastRevision, publishedBy, versionOf } from "./steps/revisions";

/** Random stream that chooses the first chunk of a sender. */
const FIRST_CHUNK = 0xfc200001;

/**
 * A node calls its peers. With the method push it sends the payload, but only while that is new. With the method
 * exchange it starts an exchange in every turn: `syn` lists its chunks, then `answer` and `chunks` fill the gaps.
 */
export function onTurn(node: Node): void {
  const revision = node.newest;
  const held = node.held;
  if (settings.method == Method.exchange) {
    for (const peer of node.choosePeers()) node.send.syn(peer, { revision, held, chunks: 0 });
  } else if (isSpreading(node)) {
    stayActive();
    const chunks = allChunks();
    for (const peer of node.choosePeers()) node.send.push(peer, { revision, held, chunks }, { bytes: countSentBytes(chunks) });
  }
}

/** Whether the node received its revision recently enough to push it. */
function isSpreading(node: Node): bool {
  if (node.running == 0 || node.running != node.newest) return false;
  // `runningSince` is the tick at which the node began to run the revision, plus 1.
  return now + 1 - node.runningSince < settings.activeRounds * period;
}

export function onPush(node: Node, m: Push): void {
  if (!storeRevision(node, m.revision, m.chunks)) countRedundant();
}

export function onChunks(node: Node, m: Push): void {
  onPush(node, m);
}

/** The called node always answers, with the chunks that the caller lacks. */
export function onSyn(node: Node, m: Push): void {
  storeRevision(node, m.revision, 0);
  const chunks = chunksFor(node, m);
  m.reply.answer({ revision: node.newest, held: node.held, chunks }, { bytes: countSentBytes(chunks), isCopy: chunks != 0 });
}

/** The caller sends back what the called node lacks: chunks, or only the number of a newer revision. */
export function onAnswer(node: Node, m: Push): void {
  if (!storeRevision(node, m.revision, m.chunks) && m.chunks != 0) countRedundant();
  const chunks = chunksFor(node, m);
  if (chunks == 0 && node.newest <= m.revision) return;
  m.reply.chunks({ revision: node.newest, held: node.held, chunks }, { bytes: countSentBytes(chunks) });
}

/** The chunks to send to the sender of `m`: those that it lacks and this node holds, as far as they fit. */
function chunksFor(node: Node, m: Push): u32 {
  if (node.newest < m.revision) return 0;
  const lacking = node.newest > m.revision ? chunksLacking(m.revision, m.held, node.newest) : allChunks() & ~m.held;
  return pickChunks(node, node.held & lacking);
}

/**
 * The chunks that a node still needs for revision `newer`, if it has the chunks `held` of `revision`.
 * A rollback needs no chunks. A promotion shares the chunks of its change. Another change needs all chunks.
 */
function chunksLacking(revision: u32, held: u32, newer: u32): u32 {
  if (isRollback(newer)) return 0;
  return changeOf(revision) == changeOf(newer) ? allChunks() & ~held : allChunks();
}

/**
 * Selects as many chunks as fit in a message, starting at a random chunk so that different senders send different
 * chunks.
 */
function pickChunks(node: Node, chunks: u32): u32 {
  if (popcount(chunks) <= settings.chunksPerMessage) return chunks;
  const first = seeded.word(FIRST_CHUNK, now, node) % settings.chunks;
  // Picks upwards from chunk `first`, and wraps around to the lower chunks when none remains.
  let remaining = chunks & (0xffffffff << first);
  let chosen = 0;
  for (let taken = 0; taken < settings.chunksPerMessage; taken++) {
    if (remaining == 0) remaining = chunks & ~chosen;
    const bit = 1 << lowestBit(remaining);
    chosen |= bit;
    remaining &= ~bit;
  }
  return chosen;
}

/**
 * Stores a received revision number and chunks, and starts running the revision once it is complete.
 * @returns whether the revision or any chunk was new
 */
function storeRevision(node: Node, revision: u32, chunks: u32): bool {
  if (revision < node.newest || revision == 0) {
    count.wasted += popcount(chunks);
    return false;
  }
  const isNewer = revision > node.newest;
  // What the node had of `revision` before this message. Of a newer revision it has all chunks that it does not lack.
  const held = isNewer ? allChunks() & ~chunksLacking(node.newest, node.held, revision) : node.held;
  count.wasted += popcount(chunks & held);
  node.newest = revision;
  node.held = held | chunks;
  if (node.held == allChunks() && node.running < revision) {
    node.running = revision;
    node.runningSince = now + 1;
  }
  return isNewer || (chunks & ~held) != 0;
}

/**
 * Counts the chunks as sent.
 * @returns their size in bytes
 */
function countSentBytes(chunks: u32): u32 {
  count.chunks += popcount(chunks);
  return popcount(chunks) * sizes.chunkBytes;
}

function allChunks(): u32 {
  return 0xffffffff >>> (32 - settings.chunks);
}

// --- Engine hooks and measures

export function eachTick(): void {
  const published = publishedBy(now);
  for (let revision = now == 0 ? 1 : publishedBy(now - 1) + 1; revision <= published; revision++) publish(revision);
  if (settings.method == Method.push && published < lastRevision()) stayActive();
}
/**
 * Gives a revision, with all its chunks, to its writer, or else to the next node that is up. The writers are evenly
 * spaced and take turns: with 4 writers among 100 nodes, changes 1 to 5 come from nodes 0, 25, 50, 75 and 0.
 */
function publish(revision: u32): void {
  let writer = nodes[((changeOf(revision) - 1) % settings.writers) * Math.floor(nodes.length / settings.writers)];
  for (let tried = 0; tried < nodes.length && !writer.isUpAnywhere; tried++) writer = nodes[(writer + 1) % nodes.length];
  if (shard.has(writer) && writer.isUp) storeRevision(writer, revision, allChunks());
}

/** Compares each node's version (the number of the change that it runs) with the one that it should run by now. */
export function measure(): void {
  const published = publishedBy(now);
  const last = lastRevision();
  for (const node of shard.upNodes) {
    const version = versionOf(node, node.running);
    const wanted = versionOf(node, published);
    const versionGap = Math.max(wanted, version) - Math.min(wanted, version);
    cells.live++;
    if (node.running == last) cells.done++;
    if (versionGap > 0) cells.behind++;
    if (versionGap == 1) cells.oneBehind++;
    if (versionGap > 1) cells.moreBehind++;
    cells.versionsBehind += versionGap;
    if (version == settings.badChange && version > 0) cells.onBad++;
    cells.oldest = Math.min(cells.oldest, version);
    cells.newest = Math.max(cells.newest, version);
  }
  addTallies();
}
