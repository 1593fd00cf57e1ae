/**
 * How contacts enter and leave a node's Kademlia routing table. A contact is a peer in the table, and its "place" is
 * its index in `node.contacts`. With `isLazy()`, nodes store no tables, so there is nothing to update.
 * - A node adds each peer that it hears from, if the bucket has room.
 * - If the bucket is full, the node pings the contact that has been silent for longest, provided that it is stale. The
 *   newcomer takes its place only if that contact fails to answer.
 * - A contact is dropped after `settings.failures` unanswered queries in a row, or after one if it has never answered.
 */
import { Contact, Kind, Message, Node, PingOver, Upkeep, settings, sizes } from "../model";
import { countUpkeep, sizeOf } from "./messages";
import { isLazy } from "./presence";
import { endPlace, firstPlace } from "./shape";
import {
  addContact, bucketFor, contactAge, dropContact, isFree, peerIn, placeOf, stampBucket, stampContact,
} from "./table";

/** The number of failures in a row after which a pinged contact is replaced by a newcomer. */
const FAILURES_TO_REPLACE: u32 = 2;
/** A contact's failure count has 5 bits. */
const FAILURES_MAX: u32 = 31;
/**
 * An age is the time since a contact was heard from, or since a bucket changed, divided by `settings.refreshMs`.
 * From this age on, the contact or bucket is stale.
 */
export const STALE_AGE: f64 = 1.0;

/**
 * Updates the table after a message from a peer. An unknown peer may become a contact. A contact counts as alive again,
 * unless it has only ever sent queries.
 * @param isAnswer whether the message is an answer, and not a query
 */
export function hear(node: Node, peer: Node, isAnswer: bool): void {
  if (isLazy() || node == peer) return;
  const bucket = bucketFor(node, peer);
  const place = placeOf(node, bucket, peer);
  if (place == null) {
    addOrPingOldest(node, bucket, peer, isAnswer);
    return;
  }
  const contact = node.contacts[place];
  if (isAnswer) {
    contact.hasAnswered = true;
    contact.isPinged = false;
    stampBucket(node, bucket);
  }
  if (!contact.hasAnswered) return;
  contact.failures = 0;
  stampContact(node, place);
}
/** Adds the peer in a free place, or in that of a failed contact. If there is none, pings the stalest contact. */
function addOrPingOldest(node: Node, bucket: u32, peer: Node, isAnswer: bool): void {
  const end = endPlace(bucket);
  let oldest: Contact | null = null;
  let oldestAge: f64 = STALE_AGE; // Younger contacts are never pinged.
  for (let place = firstPlace(bucket); place < end; place++) {
    const contact = node.contacts[place];
    if (isFree(contact) || contact.failures >= settings.failures) {
      addContact(node, bucket, place, peer, isAnswer);
      return;
    }
    if (contact.isPinged || contactAge(node, place) < oldestAge) continue;
    oldest = contact;
    oldestAge = contactAge(node, place);
  }
  // `Upkeep.cycle` models IPFS, where a full bucket rejects the newcomer without a ping.
  if (oldest != null && settings.upkeep != Upkeep.cycle) ping(node, oldest, peer);
}
/** Adds a peer that another node has named in an answer, if its bucket has a free place. */
export function addUnverifiedContact(node: Node, peer: Node): void {
  const bucket = bucketFor(node, peer);
  if (node == peer || placeOf(node, bucket, peer) != null) return;
  let free: u32 | null = null;
  for (let place = firstPlace(bucket); place < endPlace(bucket); place++) if (isFree(node.contacts[place])) free = place;
  if (free != null) addContact(node, bucket, free, peer, false);
}

/**
 * Pings a contact, and starts a timer that calls `onPingOver` after the query timeout, `sizes.lostTicks`.
 * @param newcomer the peer that replaces the contact if the contact keeps failing to answer
 */
export function ping(node: Node, contact: Contact, newcomer: Node | null): void {
  const peer = peerIn(contact);
  contact.isPinged = true;
  node.send.ping(peer, { bytes: sizeOf(Kind.ping) });
  countUpkeep(Kind.ping);
  node.inTicks.pingOver(sizes.lostTicks, { peer, newcomer });
}
export function onPing(node: Node, m: Message): void {
  node.send.pong(m.from, { bytes: sizeOf(Kind.pong) });
  hear(node, m.from, false);
}
export function onPong(node: Node, m: Message): void {
  countUpkeep(Kind.pong);
  hear(node, m.from, true);
}
/**
 * A ping's timeout. If no answer has cleared `isPinged`, the contact has failed once more.
 * - Without a newcomer, it is dropped if it has failed too often.
 * - With a newcomer, it is replaced if it has failed too often, and otherwise pinged again.
 */
export function onPingOver(node: Node, m: PingOver): void {
  if (!node.isUp) return;
  const bucket = bucketFor(node, m.peer);
  const place = placeOf(node, bucket, m.peer);
  if (place == null || !node.contacts[place].isPinged) return;
  const contact = node.contacts[place];
  const newcomer = m.newcomer;
  contact.isPinged = false;
  const mustDrop = countFailure(contact);
  if (newcomer == null) {
    if (mustDrop) dropContact(node, contact);
  } else if (mustDrop || contact.failures >= FAILURES_TO_REPLACE) addContact(node, bucket, place, newcomer, false);
  else ping(node, contact, newcomer);
}

/** Records that a query to a peer timed out, and drops the contact if it has failed too often. */
export function noteSilence(node: Node, peer: Node): void {
  if (isLazy()) return;
  const place = placeOf(node, bucketFor(node, peer), peer);
  if (place != null && countFailure(node.contacts[place])) dropContact(node, node.contacts[place]);
}
/**
 * Counts a failure.
 * @returns whether the contact must be dropped
 */
function countFailure(contact: Contact): bool {
  contact.failures = Math.min(contact.failures + 1, FAILURES_MAX);
  return contact.failures >= settings.failures || !contact.hasAnswered;
}
