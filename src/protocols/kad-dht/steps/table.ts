/**
 * A stored routing table: contacts by bucket, when each was last heard from, and when each bucket last changed. Times
 * have 16 bits, in units of 4 s, and wrap after three days. In small networks, the high byte of a contact's timestamp
 * is packed into the contact's own word. A "place" is an index into the contacts of all buckets.
 */
import { exactTicks } from "../../shared/steps/milliseconds";
import { Contact, Node, now, scratch, seeded, settings, sizes } from "../model";
import { computeBucket } from "./buckets";
import { bucketOf, idOf } from "./ids";
import { isLazy } from "./presence";
import { endPlace, firstPlace } from "./shape";

const STAMP_MS: f64 = 4000;
/** Random stream for the ages of contacts and buckets in a table that starts full. */
const FIRST_AGE: u32 = 0x80000000;

/** Whether the network is small enough for the packed timestamps; the model then gives `node.stamps` no memory. */
function hasFewNodes(): bool {
  return sizes.stampCapacity == 0;
}
export function isFree(contact: Contact): bool {
  return contact.word == 0;
}
export function peerIn(contact: Contact): Node {
  return hasFewNodes() ? contact.shortPeer! : contact.longPeer!;
}

// --- Times

function stampNow(): u32 {
  return Math.floor(now / exactTicks(STAMP_MS)) & 0xffff;
}
/** The age of a timestamp in units of `refreshMs`. At 1 or more, the contact or bucket needs a refresh. */
function ageOf(stamp: u32): f64 {
  return (((stampNow() - stamp) & 0xffff) * STAMP_MS) / settings.refreshMs;
}
export function contactAge(node: Node, place: u32): f64 {
  return ageOf(hasFewNodes() ? (node.contacts[place].highStamp << 8) | node.lowStamps[place] : node.stamps[place]);
}
export function bucketAge(node: Node, bucket: u32): f64 {
  return ageOf(node.changes[bucket]);
}
/** Records that a contact was heard from now, or `age` units of STAMP_MS ago. */
export function stampContact(node: Node, place: u32, age: u32 = 0): void {
  const stamp = (stampNow() - age) & 0xffff;
  if (hasFewNodes()) {
    node.lowStamps[place] = stamp & 0xff;
    node.contacts[place].highStamp = stamp >>> 8;
  } else node.stamps[place] = stamp;
}
export function stampBucket(node: Node, bucket: u32, age: u32 = 0): void {
  node.changes[bucket] = (stampNow() - age) & 0xffff;
}

// --- Contacts

export function bucketFor(node: Node, peer: Node): u32 {
  return bucketOf(idOf(node), idOf(peer));
}
export function placeOf(node: Node, bucket: u32, peer: Node): u32 | null {
  const end = endPlace(bucket);
  const isShort = hasFewNodes();
  const contacts = node.contacts;
  for (let place = firstPlace(bucket); place < end; place++) {
    if ((isShort ? contacts[place].shortPeer : contacts[place].longPeer) == peer) return place;
  }
  return null;
}
/** Adds a contact. It replaces the contact in that place. */
export function addContact(node: Node, bucket: u32, place: u32, peer: Node, hasAnswered: bool): void {
  const contact = node.contacts[place];
  if (isFree(contact)) node.contactCount++;
  contact.word = 0;
  // `shortPeer` is the low bits of `longPeer`, so this sets the peer in both layouts.
  contact.longPeer = peer;
  contact.hasAnswered = hasAnswered;
  stampContact(node, place);
  stampBucket(node, bucket);
}
export function dropContact(node: Node, contact: Contact): void {
  contact.word = 0;
  node.contactCount--;
}

/** Fills a table as after long use: buckets are full, and each contact was heard from within refreshMs. */
export function fillTable(node: Node): void {
  const id = idOf(node);
  const ages = Math.floor(settings.refreshMs / STAMP_MS) + 1;
  for (let bucket = 0; bucket < sizes.buckets; bucket++) {
    const count = computeBucket(node, id, bucket);
    for (let i = 0; i < count; i++) {
      const place = firstPlace(bucket) + i;
      addContact(node, bucket, place, scratch.bucket[i], true);
      stampContact(node, place, seeded.below(FIRST_AGE, place, node, ages));
    }
    stampBucket(node, bucket, seeded.below(FIRST_AGE | 1, bucket, node, ages));
  }
}

// --- What a node knows near a target

/**
 * Writes the contacts of a bucket that did not fail lately to scratch.bucket.
 * @returns how many there are
 */
function readBucket(node: Node, id: u32, bucket: u32): u32 {
  if (isLazy()) return computeBucket(node, id, bucket);
  const end = endPlace(bucket);
  const list = scratch.bucket;
  let count = 0;
  for (let place = firstPlace(bucket); place < end; place++) {
    const contact = node.contacts[place];
    if (isFree(contact) || contact.failures > 0) continue;
    list[count] = peerIn(contact);
    count++;
  }
  return count;
}
/**
 * Writes the K contacts that are nearest to a target to scratch.nearest. The target's own bucket is nearest, then the
 * buckets of longer prefixes, then those of shorter ones.
 * @returns how many there are
 */
export function findNearest(node: Node, target: u32): u32 {
  const id = idOf(node);
  const targetBucket = bucketOf(id, target);
  let count = takeNearest(node, id, targetBucket, target, 0);
  if (count < settings.k) {
    for (let bucket = targetBucket + 1; bucket < sizes.buckets; bucket++) count = takeNearest(node, id, bucket, target, count);
  }
  for (let bucket = targetBucket; bucket > 0 && count < settings.k; bucket--) count = takeNearest(node, id, bucket - 1, target, count);
  return count;
}
/**
 * Merges the contacts of a bucket into the `known` nearest.
 * @returns the new number of entries in scratch.nearest
 */
function takeNearest(node: Node, id: u32, bucket: u32, target: u32, known: u32): u32 {
  const k = settings.k;
  const nearest = scratch.nearest;
  const distances = scratch.distances;
  const contacts = readBucket(node, id, bucket);
  let count = known;
  for (let i = 0; i < contacts; i++) {
    const peer = scratch.bucket[i];
    const distance = idOf(peer) ^ target;
    if (count == k && distance >= distances[k - 1]) continue;
    let place = Math.min(count, k - 1);
    for (; place > 0 && distances[place - 1] > distance; place--) {
      distances[place] = distances[place - 1];
      nearest[place] = nearest[place - 1];
    }
    distances[place] = distance;
    nearest[place] = peer;
    if (count < k) count++;
  }
  return count;
}
