/**
 * Relay of Bitcoin blocks (BIP 152, Bitcoin Core).
 * - A node asks three peers to send new blocks at once (steps/fast-peers.ts). They send a block before they check it.
 * - All other peers announce the header of a checked block, and the node asks one of them for the block.
 * - A compact block costs another round trip when its receiver lacks some transactions.
 * - Miners build on the highest block that they have checked, so a slow block can become stale (steps/mining.ts).
 *
 * A `Found` is a mined block, and `m.found` is the one that a message is about. A set of blocks has one bit for each of
 * the last SLOTS blocks, and `slotOf` gives a block's bit. There are three sets:
 *
 *     node.have    the blocks that the node has in full
 *     node.asked   the blocks that it has requested
 *     link.known   the blocks that the peer of a link is known to have
 */
import { keepRunning } from "../../../assembly/internal";
import {
  Block, Blocktxn, Cap, Checked, Cmpctblock, Found, Getblocktxn, Getdata, Headers, Kind, Link, Message, Node, c, countOverflow,
  deliver, now, scratch, seeded, settings, shard, ticks,
} from "./model";
import { askFirstPeers, promoteToFastPeer } from "./steps/fast-peers";
import { SLOTS, countDelivery, countHolder, countMiner, findBlock, slotOf } from "./steps/mining";

export { onSendcmpct } from "./steps/fast-peers";
export { measure, start } from "./steps/mining";

/** The payloads of `headers` with one header, and of `getdata` for one block. */
const HEADER_BYTES: u32 = 82;
const REQUEST_BYTES: u32 = 37;
/** A block's hash and a count: the start of `getblocktxn` and `blocktxn`. */
const HASH_AND_COUNT_BYTES: u32 = 33;
/** The start of `cmpctblock`: the block's header (80) and a nonce (8). */
const COMPACT_START_BYTES: u32 = 88;
/** The start of `block`: the block's header (80) and the number of transactions (3). */
const BLOCK_START_BYTES: u32 = 83;
/** Random stream that decides whether a node lacks some of a block's transactions. */
const MISSING_STREAM: u32 = 0x80010000;

// --- Receiving

export function onHeaders(node: Node, m: Headers): void {
  if (noteAndCheckIfNew(node, m.link, m.found) && !node.asked.has(slotOf(m.found))) ask(node, m.link, m.found);
}
export function onCmpctblock(node: Node, m: Cmpctblock): void {
  if (!noteAndCheckIfNew(node, m.link, m.found)) return;
  if (lacksTransactions(node, m.found)) {
    node.asked.add(slotOf(m.found));
    // The request names each of the `settings.missing` transactions by a two-byte index.
    node.send.getblocktxn(m.link, { found: m.found }, { bytes: HASH_AND_COUNT_BYTES + 2 * settings.missing });
  } else receiveBlock(node, m.link, m.found);
}
export function onBlocktxn(node: Node, m: Blocktxn): void {
  if (noteAndCheckIfNew(node, m.link, m.found)) receiveBlock(node, m.link, m.found);
}
export function onBlock(node: Node, m: Block): void {
  if (noteAndCheckIfNew(node, m.link, m.found)) receiveBlock(node, m.link, m.found);
}
/**
 * Notes that the peer knows a block.
 * @returns whether the node lacks it
 */
function noteAndCheckIfNew(node: Node, link: Link, block: Found): bool {
  link.known.add(slotOf(block));
  return !node.have.has(slotOf(block));
}
/** Whether the node lacks some of the block's transactions. The draw is fixed per node and block. */
function lacksTransactions(node: Node, block: Found): bool {
  return seeded.below(MISSING_STREAM, block.number, node, 1_000_000) < settings.missShare * 1_000_000.0;
}
/**
 * Handles a block that is now complete. Its sender becomes one of the "fast peers" that send new blocks at once. The
 * node then checks (validates) the block, which ends with the timer `checked`.
 */
function receiveBlock(node: Node, source: Link, block: Found): void {
  countDelivery(block);
  promoteToFastPeer(node, source);
  storeBlock(node, block);
  const checkTicks = ticks(settings.validationMs);
  if (checkTicks == 0) publish(node, block);
  else node.inTicks.checked(checkTicks, { found: block });
}
export function onChecked(node: Node, m: Checked): void {
  publish(node, m.found);
}

// --- Relaying

/**
 * Stores a block. If it is the first at its height, it goes unchecked to the peers that asked for new blocks at once
 * (`link.wantsAtOnce`). `node.fastHeight` is the greatest height that the node has sent in this way.
 */
function storeBlock(node: Node, block: Found): void {
  node.have.add(slotOf(block));
  countHolder(); // For the measures: one more node has this block.
  if (!settings.compact || block.height <= node.fastHeight) return;
  node.fastHeight = block.height;
  for (const link of node.links) if (link.wantsAtOnce && !link.known.has(slotOf(block))) sendBlock(node, link, block);
}
/** Called once a block is checked: the node builds on it, and announces it to the remaining peers. */
function publish(node: Node, block: Found): void {
  if (!node.isUp) return;
  node.height = Math.max(node.height, block.height);
  countMiner(node, block); // For the measures: records the block's delay, if the node is a miner.
  for (const link of node.links) {
    if (link.known.has(slotOf(block))) continue;
    link.known.add(slotOf(block));
    if (link.wantsAtOnce) sendBlock(node, link, block);
    else node.send.headers(link, { found: block }, { bytes: HEADER_BYTES });
  }
}
function sendBlock(node: Node, link: Link, block: Found): void {
  link.known.add(slotOf(block));
  const count = settings.transactions;
  // A compact block lists a six-byte short id for each transaction but the coinbase, after the list's length (1 or 3
  // bytes). The coinbase follows in full, with a count and an index (2 bytes).
  const shortIdListBytes = (count < 254 ? 1 : 3) + 6 * (count - 1);
  const compactBytes = COMPACT_START_BYTES + shortIdListBytes + 2 + settings.coinbaseBytes;
  if (settings.compact) node.send.cmpctblock(link, { found: block }, { bytes: compactBytes });
  else node.send.block(link, { found: block }, { bytes: BLOCK_START_BYTES + count * settings.txBytes });
}

// --- Requests

function ask(node: Node, link: Link, block: Found): void {
  node.asked.add(slotOf(block));
  node.send.getdata(link, { found: block }, { bytes: REQUEST_BYTES });
}
/** Answers a request. On a timeout, the engine hands a request back to its sender (`isOwn`), which retries. */
export function onGetdata(node: Node, m: Getdata): void {
  if (m.isOwn) askAnother(node, m.link as Link | null, m.found);
  else sendBlock(node, m.link, m.found);
}
export function onGetblocktxn(node: Node, m: Getblocktxn): void {
  node.send.blocktxn(m.link, { found: m.found }, { bytes: HASH_AND_COUNT_BYTES + settings.missing * settings.txBytes });
}
/**
 * After a request has timed out, asks another peer that is known to have the block.
 * @param failed the link of that request, if there is one; its peer is not asked again
 */
function askAnother(node: Node, failed: Link | null, block: Found): void {
  const slot = slotOf(block);
  if (node.have.has(slot)) return;
  node.asked.delete(slot);
  if (!node.isUp) return;
  if (failed != null) failed.known.delete(slot);
  for (const link of node.links) {
    if (!link.known.has(slot)) continue;
    ask(node, link, block);
    return;
  }
}

// --- Engine hooks

/**
 * Runs for every message, and `deliver` calls its handler. A message about a block older than the last SLOTS blocks is
 * dropped, because a newer block has its bit. All kinds but `sendcmpct` have `found` in the same place as `Headers`.
 */
export function onMessage(node: Node, m: Message): void {
  if (m.kind == Kind.sendcmpct || (m as Headers).found.number + SLOTS > shard.blocksFound) deliver(node, m);
  else countOverflow(Cap.blocks);
}
/** Chooses the first fast peers at the start, and mines each block when its time comes. */
export function eachTick(): void {
  if (now == 0) for (const node of shard.nodes) askFirstPeers(node);
  if (shard.blocksFound == settings.blocks) return;
  keepRunning(c);
  if (now < shard.nextBlockAt) return;
  // Every shard mines the same block into `scratch.found`. The miner is null in all shards but its own.
  const miner = findBlock(scratch.found);
  if (miner == null) return;
  storeBlock(miner, scratch.found);
  publish(miner, scratch.found);
}
