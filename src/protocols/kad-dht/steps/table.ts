/**
 * A node's Kademlia routing table. The peers in it are its contacts. `node.contacts` holds the contacts of all buckets,
 * one bucket after the other, and a "place" is an index into that array.
 *
 * A "stamp" is a time of 16 bits, in units of 4 s, which wraps after three days. A contact's stamp says when it was
 * last heard from. A bucket's stamp, in `node.changes`, says when the bucket last changed.
 *
 * All fields of a contact are bits of one word, `contact.word`, which is 0 in a free place. A small network needs fewer
 * bits for the peer, so it saves memory by keeping half of the stamp in that word:
 *
 *     network   peer                          stamp
 *     small     contact.shortPeer (17 bits)   contact.highStamp (high byte), node.lowStamps[place] (low byte)
 *     large     contact.longPeer (24 bits)    node.stamps[place]
 */
import { exactTicks } from "../../shared/steps/milliseconds";
import { Contact, Node, now, scratch, seeded, settings, sizes } from "../model";
import { computeBucket } from "./buckets";
import { bucketOf, idOf } from "./ids";
import { isLazy } from "./presence";
import { endPlace, firstPlace } from "./shape";

const STAMP_MS: f64 = 4000;
/** Random streams for the ages of contacts and buckets in a table that starts full. */
const CONTACT_AGE_STREAM: u32 = 0x80000000;
const BUCKET_AGE_STREAM: u32 = 0x80000001;

/** `sizes.stampCapacity` is the length of `node.stamps`, which only a large network has. */
function isSmallNetwork(): bool {
  return sizes.stampCapacity == 0;
}
export function isFree(contact: Contact): bool {
  return contact.word == 0;
}
export function peerIn(contact: Contact): Node {
  return isSmallNetwork() ? contact.shortPeer! : contact.longPeer!;
}

// --- Times

function stampNow(): u32 {
  return Math.floor(now / exactTicks(STAMP_MS)) & 0xffff;
}
/** The age of a stamp in units of `refreshMs`. At 1 or more, the contact or bucket needs a refresh. */
function ageOf(stamp: u32): f64 {
  return (((stampNow() - stamp) & 0xffff) * STAMP_MS) / settings.refreshMs;
}
export function contactAge(node: Node, place: u32): f64 {
  return ageOf(isSmallNetwork() ? (node.contacts[place].highStamp << 8) | node.lowStamps[place] : node.stamps[place]);
}
export function bucketAge(node: Node, bucket: u32): f64 {
  return ageOf(node.changes[bucket]);
}
/** Records that a contact was heard from now, or `stampsAgo` times STAMP_MS ago. */
export function stampContact(node: Node, place: u32, stampsAgo: u32 = 0): void {
  const stamp = (stampNow() - stampsAgo) & 0xffff;
  if (isSmallNetwork()) {
    node.lowStamps[place] = stamp & 0xff;
    node.contacts[place].highStamp = stamp >>> 8;
  } else node.stamps[place] = stamp;
}
export function stampBucket(node: Node, bucket: u32, stampsAgo: u32 = 0): void {
  node.changes[bucket] = (stampNow() - stampsAgo) & 0xffff;
}

// --- Contacts

export function bucketFor(node: Node, peer: Node): u32 {
  return bucketOf(idOf(node), idOf(peer));
}
export function placeOf(node: Node, bucket: u32, peer: Node): u32 | null {
  const end = endPlace(bucket);
  const isShort = isSmallNetwork();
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
  const stampsAgoBound = Math.floor(settings.refreshMs / STAMP_MS) + 1;
  for (let bucket = 0; bucket < sizes.buckets; bucket++) {
    // `computeBucket` writes random nodes that belong in the bucket to `scratch.bucket`, and returns their number.
    const count = computeBucket(node, id, bucket);
    for (let i = 0; i < count; i++) {
      const place = firstPlace(bucket) + i;
      addContact(node, bucket, place, scratch.bucket[i], true);
      stampContact(node, place, seeded.below(CONTACT_AGE_STREAM, place, node, stampsAgoBound));
    }
    stampBucket(node, bucket, seeded.below(BUCKET_AGE_STREAM, bucket, node, stampsAgoBound));
  }
}

// --- What a node knows near a target

/**
 * Writes the contacts of a bucket that did not fail lately to scratch.bucket.
 * @returns how many there are
 */
function readBucket(node: Node, id: u32, bucket: u32): u32 {
  // A lazy table is not stored, so its buckets are computed on demand.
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
 * Writes the K contacts that are nearest to a target to scratch.nearest, nearest first.
 * The nearest contacts are in the target's own bucket. Next come all higher buckets, in no fixed order, so all of them
 * must be read. The lower buckets follow, each farther than the one above it.
 * @returns how many there are
 */
export function findNearest(node: Node, target: u32): u32 {
  const id = idOf(node);
  const targetBucket = bucketOf(id, target);
  let count = mergeBucket(node, id, targetBucket, target, 0);
  if (count < settings.k) {
    for (let bucket = targetBucket + 1; bucket < sizes.buckets; bucket++) count = mergeBucket(node, id, bucket, target, count);
  }
  for (let bucket = targetBucket; bucket > 0 && count < settings.k; bucket--) count = mergeBucket(node, id, bucket - 1, target, count);
  return count;
}
/**
 * Inserts the contacts of a bucket into scratch.nearest, which stays sorted by distance and keeps at most K entries.
 * @param known the number of entries that it has so far
 * @returns the new number of entries in scratch.nearest
 */
function mergeBucket(node: Node, id: u32, bucket: u32, target: u32, known: u32): u32 {
  const k = settings.k;
  const nearest = scratch.nearest;
  const distances = scratch.distances;
  const contactCount = readBucket(node, id, bucket);
  let count = known;
  for (let i = 0; i < contactCount; i++) {
    const peer = scratch.bucket[i];
    const distance = idOf(peer) ^ target;
    if (count == k && distance >= distances[k - 1]) continue;
    let index = Math.min(count, k - 1);
    for (; index > 0 && distances[index - 1] > distance; index--) {
      distances[index] = distances[index - 1];
      nearest[index] = nearest[index - 1];
    }
    distances[index] = distance;
    nearest[index] = peer;
    if (count < k) count++;
  }
  return count;
}
