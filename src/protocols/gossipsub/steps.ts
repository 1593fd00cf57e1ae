/**
 * One topic of gossipsub.
 * - A node checks a new message, and passes it on over its mesh (steps/mesh.ts).
 * - Each heartbeat repairs the mesh, and offers the latest ids to some other peers (IHAVE). They ask for what they lack (IWANT).
 * - v1.2: a node that receives a large message asks its mesh to send no copy (IDONTWANT).
 * - With scores (steps/score.ts) a node leaves peers below a threshold out of gossip and publishing, or ignores them.
 *
 * The runtime calls a published message an "item", and says that it is "born" when it is published. Items are kept in
 * bit sets:
 *
 *     node.have      the items that the node has received
 *     node.checked   those that have passed its check (validation), and may be passed on
 *     link.known     those that need not be sent to this peer, because it has or has declined them
 *
 * A set has bits only for the latest items, so a new item "retires" the oldest and reuses its bit. A set that is sent
 * therefore comes with `retired`, the number of items retired so far. Each handler first calls `openItems`, which
 * removes the items that have been retired since.
 *
 * `c` is the engine's context, which the runtime's functions need. `keepRunning(c)` keeps the trial from ending while
 * no message is in flight. Nodes call it as long as they have cached items to offer.
 */
import {
  bornBefore, bornNow, bornUntil, findRetiring, giveBirth, isChosen, keepRunning, measureItems, openItems, retireItems,
  retiredItems, startItems, takeItems,
} from "../../../assembly/internal";
import {
  Cap, Checked, Followup, Idontwant, Ihave, Items, Iwant, Link, Message, Node, Publish, Version, addTallies, c, cells, count,
  countOverflow, deliver, now, period, scratch, settings, shard,
} from "./model";
import { delayLinks, greetPeers, isPicked, meshSize, tendMesh } from "./steps/mesh";
import { checkTicks, countHonest, isListener, isWithholding, measurePeers } from "./steps/peers";
import { decayScores, isBelow, keepsScores, noteDeliveries, punish, startScores } from "./steps/score";

export { onGraft, onPrune, onSubscribe } from "./steps/mesh";

/** Random streams: which peers get IHAVE, and which nodes support IDONTWANT. */
const GOSSIP_PICK: u32 = 3;
const SPEAKS_IDONTWANT: u32 = 0x6964776e;
/** Longer paths count as this many hops. */
const HOPS_MAX: u32 = 8;
/** Heartbeats after the last message, so that nodes without it can still ask. */
const LAST_BEATS: u32 = 6;
/** A peer "promises" a message by offering it. Once asked for, it must arrive within this time (IWantFollowupTime). */
const PROMISE_MS: u32 = 3000;

// --- Messages

/** Receives copies of published messages. New ones are passed on after their check. `count` feeds the measures. */
export function onPublish(node: Node, m: Publish): void {
  openItems(c, m);
  count.copies += m.items.count();
  if (isListener(node)) {
    count.listenerCopies += m.items.count();
    node.copies += m.items.count();
    // Duplicates from outside the mesh are mostly answers to the listener's IWANT.
    if (!m.link.inMesh) count.listenerAsked += m.items.countCommon(node.have);
  }
  if (keepsScores()) noteDeliveries(node, m.link, m.items, checkTicks(node));
  // The sender need not get these items back. With `skipSenders` the node notes that for duplicates too.
  if (settings.skipSenders) m.link.known.addAll(m.items);
  // Stores the items, and leaves only the new ones in `m.items`.
  const newCount = takeItems(c, node, m.items);
  if (newCount == 0) return;
  // For the new items it always notes that.
  m.link.known.addAll(m.items);
  count.firstCopies += newCount;
  if (isListener(node)) count.listenerFirsts += newCount;
  count.hop[Math.min(m.hops, HOPS_MAX) - 1] += newCount;
  countHonest(node, m.items);
  if (settings.version == Version.v1_2) sendDontWant(node, m.link, m.items);
  const checkDelay = checkTicks(node);
  if (checkDelay == 0) passOn(node, m.link, m.items, m.hops);
  else node.inTicks.checked(checkDelay, { source: m.link, retired: retiredItems(c), items: m.items, hops: m.hops });
}
/** Sends IDONTWANT to the other mesh peers, without waiting for the message to be validated. */
function sendDontWant(node: Node, source: Link, items: Items): void {
  if (settings.messageBytes < settings.dontWantFrom || !isChosen(c, node, SPEAKS_IDONTWANT, settings.adoption)) return;
  const bytes = idBytes(items);
  for (const link of node.links) {
    if (link.inMesh && link != source) node.send.idontwant(link, { retired: retiredItems(c), items }, { bytes });
  }
}
export function onIdontwant(node: Node, m: Idontwant): void {
  openItems(c, m);
  m.link.known.addAll(m.items);
}
/**
 * Models nim-libp2p before e811c1ad3 (May 2025), which dropped all IDONTWANT entries at the next heartbeat. Entries for
 * messages that the node already has are kept, because `known` also records who sent them.
 */
function forgetDontWants(node: Node): void {
  for (const link of node.links) link.known.keepOnly(node.have);
}
export function onChecked(node: Node, m: Checked): void {
  openItems(c, m);
  passOn(node, m.source, m.items, m.hops);
}
function passOn(node: Node, source: Link, items: Items, hops: u32): void {
  if (isWithholding(node)) return;
  addToCache(node, items);
  for (const link of node.links) if (link.inMesh && link != source) send(node, link, items, hops + 1);
}
/** Sends the messages that the peer may lack. */
function send(node: Node, link: Link, items: Items, hops: u32): void {
  const rest = scratch.rest;
  rest.copy(items);
  rest.deleteAll(link.known);
  const bytes = rest.count() * settings.messageBytes;
  if (bytes != 0) node.send.publish(link, { retired: retiredItems(c), items: rest, hops }, { bytes });
}

// --- Gossip

/**
 * Adds checked messages to the cache, which has a window for each of the last heartbeats, the newest first (mcache.go).
 */
function addToCache(node: Node, items: Items): void {
  node.checked.addAll(items);
  node.cache[0].addAll(items);
  keepRunning(c);
}
/** A heartbeat. */
export function onTurn(node: Node): void {
  if (keepsScores()) decayScores(node);
  if (settings.forgetDontWant) forgetDontWants(node);
  const isFirstHeartbeat = now < period;
  if (isFirstHeartbeat && settings.graftAtOnce) greetPeers(node);
  else tendMesh(node);
  // Collect the ids of all cache windows for IHAVE, and shift the windows by one heartbeat.
  const recent = scratch.items;
  recent.clear();
  for (const window of node.cache) recent.addAll(window);
  for (let age = settings.gossipBeats - 1; age > 0; age--) node.cache[age].copy(node.cache[age - 1]);
  node.cache[0].clear();
  // Retiring an item clears it from `node.checked`, but not from the cache.
  recent.keepOnly(node.checked);
  if (!recent.isEmpty()) offer(node, recent);
}
/** Sends IHAVE to random peers outside the mesh: `dLazy` of them, or from v1.1 the share `gossipFactor` if larger. */
function offer(node: Node, items: Items): void {
  keepRunning(c);
  const bytes = idBytes(items);
  let candidatesLeft = 0;
  for (const link of node.links) if (mayGetIhave(link)) candidatesLeft++;
  const peersByFactor = settings.version == Version.v1_0 ? 0 : Math.floor(settings.gossipFactor * candidatesLeft);
  let wanted = Math.max(peersByFactor, settings.dLazy);
  for (const link of node.links) {
    if (wanted == 0) break;
    if (!mayGetIhave(link)) continue;
    if (isPicked(link, GOSSIP_PICK, wanted, candidatesLeft)) {
      node.send.ihave(link, { retired: retiredItems(c), items }, { bytes });
      wanted--;
    }
    candidatesLeft--;
  }
}
/** Counts an overflow if the node would still offer one of the `retiring` items, which are about to lose their slots. */
function countUnoffered(node: Node, retiring: Items): void {
  for (const window of node.cache) if (window.intersects(retiring)) countOverflow(Cap.activeItems);
}

function mayGetIhave(link: Link): bool {
  return !link.inMesh && !isBelow(link, settings.gossipThreshold);
}
/** Every peer that offers a missing message is asked. */
export function onIhave(node: Node, m: Ihave): void {
  openItems(c, m);
  m.items.deleteAll(node.have);
  if (m.items.isEmpty() || isBelow(m.link, settings.gossipThreshold)) return;
  node.send.iwant(m.link, { retired: retiredItems(c), items: m.items }, { bytes: idBytes(m.items) });
  if (!keepsScores()) return;
  // Set a timer to see whether the peer keeps its promise. It covers only the first message in the set.
  scratch.items.clear();
  scratch.items.add(m.items.next(0)!);
  node.later.followup(PROMISE_MS, { source: m.link, retired: retiredItems(c), items: scratch.items });
}
/** Penalises a peer that advertised a message which has still not arrived, from that peer or any other. */
export function onFollowup(node: Node, m: Followup): void {
  openItems(c, m);
  if (!m.items.isEmpty() && !m.items.intersects(node.have)) punish(m.source);
}
/** Sends the requested messages. Nodes do not store a message's hop count, so the reply is counted as HOPS_MAX hops. */
export function onIwant(node: Node, m: Iwant): void {
  openItems(c, m);
  m.items.keepOnly(node.checked);
  if (!isWithholding(node) && !isBelow(m.link, settings.gossipThreshold)) send(node, m.link, m.items, HOPS_MAX);
}
/** The wire size of a list of ids. Each id has 2 bytes of framing. */
function idBytes(items: Items): u32 {
  return items.count() * (settings.idBytes + 2);
}

// --- Engine hooks and measures

export function start(): void {
  startItems(c, settings.settle * period);
  if (keepsScores()) startScores();
  if (settings.connectMs > 0) for (const node of shard.nodes) delayLinks(node);
}

export function beforeMessages(): void {
  if (findRetiring(c, scratch.items)) for (const node of shard.upNodes) countUnoffered(node, scratch.items);
  // A link has one set from which retired items must be cleared: `known`.
  const setsPerLink = 1;
  retireItems(c, setsPerLink);
}

/** Passes each timer (`isOwn`) and message to its handler, but ignores peers whose score is too low. */
export function onMessage(node: Node, m: Message): void {
  if (m.isOwn || !isBelow(m.link, settings.graylistThreshold)) deliver(node, m);
}

/** Publishes the items that are due in this tick. Items are numbered from 0 in the order of their birth. */
export function eachTick(): void {
  // `bornNow` counts the items born up to and including this tick, and `bornBefore` those of earlier ticks.
  const endOfDueItems = bornNow(c);
  const firstDueItem = bornBefore(c);
  for (let item = firstDueItem; item < endOfDueItems; item++) {
    // Puts the item into `scratch.items`. The author is null if it is a node of another shard.
    const author = giveBirth(c, item, scratch.items) as Node | null;
    if (author != null) publish(author, scratch.items);
  }
  // The trial goes on for `linger` ticks after the mesh has settled, and for as long after the last birth. The latter
  // holds while some item was still unborn `linger` ticks ago: `bornUntil` counts the items born before a given tick.
  const linger = LAST_BEATS * period;
  if (now < linger + settings.settle * period || bornUntil(c, now - linger) < settings.items) keepRunning(c);
}
function publish(node: Node, items: Items): void {
  addToCache(node, items);
  const toAll = settings.version != Version.v1_0 && settings.floodPublish;
  for (const link of node.links) if (toAll ? !isBelow(link, settings.publishThreshold) : link.inMesh) send(node, link, items, 1);
}

/** Adds this shard's figures to `cells`, from which protocol.ts derives the measures. */
export function measure(): void {
  measureItems(c);
  addTallies();
  let meshSizeSum = 0;
  let least = 0xffffffff;
  let most = 0;
  for (const node of shard.nodes) {
    const size = meshSize(node);
    meshSizeSum += size;
    least = Math.min(least, size);
    most = Math.max(most, size);
  }
  cells.meshEnds += meshSizeSum;
  cells.meshLeast = Math.min(cells.meshLeast, least);
  cells.meshMost = Math.max(cells.meshMost, most);
  if (settings.hostile > 0 || settings.slow > 0) for (const node of shard.nodes) measurePeers(node);
}
