/**
 * The upkeep of tables.
 * - A node that joins or returns looks up its own id, so that it and its neighbours learn of each other.
 * - Once a period it refreshes its table, in the way that `upkeep` names.
 */
import { seededNode } from "../../shared/steps/keyed-random";
import { hasChurn, nextReturn, timerDelayUntil } from "../../shared/steps/presence";
import { Comes, Contact, Node, Purpose, Upkeep, nodes, now, period, seeded, settings, shard, sizes } from "../model";
import { ping } from "./contacts";
import { firstId, idMask, idOf } from "./ids";
import { lookUp } from "./lookup";
import { isGrowing, isUpAt, joinTick } from "./presence";
import { endPlace, firstPlace } from "./shape";
import { bucketAge, contactAge, fillTable, isFree, peerIn, stampBucket } from "./table";

/** Random streams: the member that a new node asks, and the id that refreshes a bucket. */
const MEMBER: u32 = 0x80000002;
const REFRESHED: u32 = 0x80000003;
const TRIES: u32 = 64;

// --- Joins

export function initTables(): void {
  for (const node of shard.nodes) {
    if (isGrowing()) scheduleJoin(node, joinTick(node));
    else {
      if (node.isUp) fillTable(node);
      if (hasChurn()) scheduleJoin(node, nextReturn(node));
    }
  }
}
function scheduleJoin(node: Node, tick: u32): void {
  node.inTicks.comes(timerDelayUntil(tick), { tick });
}
/** The timer `comes`: a node joins or returns at `m.tick`. A long wait takes several timers. */
export function onComes(node: Node, m: Comes): void {
  if (m.tick > now) {
    scheduleJoin(node, m.tick);
    return;
  }
  if (node.isUp) join(node);
  if (hasChurn()) scheduleJoin(node, nextReturn(node));
}
function join(node: Node): void {
  if (node.isJoining) return;
  const member = findMember(node);
  if (member == null && node.contactCount == 0) return;
  // Set the flag first, because the lookup may end at once and clear it.
  node.isJoining = true;
  if (!lookUp(node, idOf(node), Purpose.join, null, member, now)) node.isJoining = false;
}
/** Picks a bootstrap node that has been up for a while, because two fresh nodes could form a separate network. */
function findMember(node: Node): Node | null {
  const since = now - Math.min(now, sizes.lostTicks);
  for (let attempt = 0; attempt < TRIES; attempt++) {
    const member = seededNode(MEMBER, now ^ (attempt << 24), node) as Node;
    if (member != node && isUpAt(member, now) && isUpAt(member, since)) return member;
  }
  // Every node knows the first one.
  return isGrowing() && node != 0 ? nodes[0] : null;
}

// --- Refreshes

/** A node's turn. The ages passed below are in units of refreshMs, so 1.0 selects what is at least that old. */
export function maintainTable(node: Node): void {
  if (now < joinTick(node)) return;
  if (node.contactCount == 0) join(node);
  else if (settings.upkeep == Upkeep.buckets) refreshBuckets(node, 1.0);
  else if (settings.upkeep == Upkeep.oldest) askOldest(node);
  else if (settings.upkeep == Upkeep.contacts) pingOld(node, 1.0);
  else if (settings.upkeep == Upkeep.cycle) runCycle(node);
}
function randomIdIn(node: Node, bucket: u32): u32 {
  return firstId(idOf(node), bucket) | (seeded.word(REFRESHED + (bucket << 8), now, node) & idMask(bucket));
}
function contactsIn(node: Node, bucket: u32): u32 {
  let count = 0;
  for (let place = firstPlace(bucket); place < endPlace(bucket); place++) if (!isFree(node.contacts[place])) count++;
  return count;
}

/**
 * Looks up a random id in each bucket that did not change for `age` times refreshMs. It stops once at most K contacts
 * are left: a real table splits only full buckets, so it has these in one bucket.
 */
function refreshBuckets(node: Node, age: f64): void {
  let remaining = node.contactCount;
  for (let bucket = 0; bucket < sizes.buckets; bucket++) {
    if (bucketAge(node, bucket) >= age && lookUp(node, randomIdIn(node, bucket), Purpose.refresh, null, null, now)) {
      stampBucket(node, bucket);
    }
    if (remaining <= settings.k) return;
    remaining -= contactsIn(node, bucket);
  }
}
/** Asks the contact with the longest silence for nodes, or only pings it when its bucket is full. */
function askOldest(node: Node): void {
  let oldest: Contact | null = null;
  let oldestAge = -1.0;
  let oldestBucket = 0;
  for (let bucket = 0; bucket < sizes.buckets; bucket++) {
    for (let place = firstPlace(bucket); place < endPlace(bucket); place++) {
      const contact = node.contacts[place];
      if (isFree(contact) || contact.isPinged || contactAge(node, place) <= oldestAge) continue;
      oldest = contact;
      oldestAge = contactAge(node, place);
      oldestBucket = bucket;
    }
  }
  if (oldest == null) return;
  if (contactsIn(node, oldestBucket) == endPlace(oldestBucket) - firstPlace(oldestBucket)) ping(node, oldest, null);
  else lookUp(node, randomIdIn(node, oldestBucket), Purpose.probe, null, peerIn(oldest), now);
}
function pingOld(node: Node, age: f64): void {
  for (let place = 0; place < node.contacts.length; place++) {
    const contact = node.contacts[place];
    if (!isFree(contact) && !contact.isPinged && contactAge(node, place) >= age) ping(node, contact, null);
  }
}
/** Once in refreshMs IPFS pings its old contacts, and looks up its own id and each bucket (rt_refresh_manager.go). */
function runCycle(node: Node): void {
  const turnsPerCycle = Math.ceil(sizes.refreshTicks / period);
  // Adding the node's number spreads the cycles of the nodes over the turns.
  if ((Math.floor(now / period) + node) % turnsPerCycle != 0) return;
  // A contact is old after the number of cycles in which lookups should have asked it (dht.go).
  const k = settings.k;
  pingOld(node, settings.alpha < k ? Math.log(1 / k) / Math.log(1.0 - settings.alpha / k) : 1.0);
  lookUp(node, idOf(node), Purpose.refresh, null, null, now);
  refreshBuckets(node, 0.0);
}
