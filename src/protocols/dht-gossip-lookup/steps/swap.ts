/**
 * Contact exchange: once per period, a node and a partner send each other contacts that suit the receiver's routing
 * table. The table has two arrays, and a "place" is an index into both, as if they were joined:
 *
 *     | node.members: the node's own group, if any | node.contacts: rows of `settings.contacts` other nodes |
 *     | length sizes.members                       | length sizes.places                                    |
 *
 * Despite its name, `sizes.places` counts only the second array. `allPlaces` counts both.
 * Each place has a `heard` value: the latest tick at which its node is known to have been up, plus 1; 0 = never.
 */
import { CONTROL, bytesOf } from "../../../../assembly/internal";
import { freshBelow, seededNode } from "../../shared/steps/keyed-random";
import { isAway } from "../../shared/steps/presence";
import { Node, Swap, Swapped, c, count, now, period, settings, sizes } from "../model";
import { groupOf, isFresh, learn, rowStart, sharesGroup } from "./table";

/** The size of a contact in a message: an id, an address with a port, and a timestamp. */
const ENTRY_BYTES: u32 = 28;
/** Once in this many turns, the partner is a random live node instead of a known contact. */
const RANDOM_PARTNER_EVERY: u32 = 4;
const LIVE_NODE_ATTEMPTS: u32 = 16;
/** Ids of independent random streams. `freshBelow(key, stream, n)` draws a number below n, anew in each tick. */
const LIVE_NODE_STREAM: u32 = 0x80000001;
const PARTNER_STREAM: u32 = 0x5a000000;
const ENTRIES_STREAM: u32 = 0x5b000000;

export function swap(node: Node): void {
  const partner = partnerOf(node);
  if (partner == null) return;
  // A send returns the message, so that it can be filled in, or null if it is already known to be lost.
  const out = node.send.swap(partner, { size: 0 }, { bytes: countUpkeepBytes() });
  if (out != null) fillEntries(node, partner, out);
}
/** The answer has the contacts that the node knew before this message. */
export function onSwap(node: Node, m: Swap): void {
  const out = node.send.swapped(m.from, { size: 0 }, { bytes: countUpkeepBytes() });
  if (out != null) fillEntries(node, m.from, out);
  onSwapped(node, m);
}
export function onSwapped(node: Node, m: Swapped): void {
  for (let i = 0; i < m.size; i++) learn(node, m.entries[i].peer, m.entries[i].heard);
}
/** Counts one message, with its header, as upkeep traffic of both sender and receiver. Returns its payload bytes. */
function countUpkeepBytes(): u32 {
  const bytes = settings.entries * ENTRY_BYTES;
  count.upkeepBytes += 2 * bytesOf(c, CONTROL, bytes);
  return bytes;
}

/**
 * Chooses the first known node at or after a random place. Every few turns, and whenever the table is empty, it chooses
 * a random live node instead.
 */
function partnerOf(node: Node): Node | null {
  if (Math.floor(now / period) % RANDOM_PARTNER_EVERY == 0) return randomLiveNode(node);
  const allPlaces = sizes.members + sizes.places;
  const first = freshBelow(node, PARTNER_STREAM, allPlaces);
  for (let i = 0; i < allPlaces; i++) {
    const other = knownAt(node, (first + i) % allPlaces);
    if (other != null) return other;
  }
  return randomLiveNode(node);
}
/** Stands in for a peer sampling service. Without random partners, isolated cliques would never find the others. */
function randomLiveNode(node: Node): Node | null {
  for (let attempt = 0; attempt < LIVE_NODE_ATTEMPTS; attempt++) {
    // The tick and the attempt share one key of the draw, with the attempt in the high bits.
    const other = seededNode(LIVE_NODE_STREAM, now ^ (attempt << 26), node) as Node;
    if (other != node && !isAway(other)) return other;
  }
  return null;
}
/** The node at a place, or null if the place is empty or has expired. */
function knownAt(node: Node, place: u32): Node | null {
  if (!isFresh(heardAt(node, place))) return null;
  if (place >= sizes.members) return node.contacts[place - sizes.members].peer;
  // `members` stores no ids. There are `sizes.rows` groups, and group g has the nodes g, g + rows, g + 2 * rows, ...
  return (place * sizes.rows + groupOf(node)) as Node;
}
function heardAt(node: Node, place: u32): u32 {
  return place < sizes.members ? node.members[place] : node.contacts[place - sizes.members].heard;
}

/** Lists the node itself, then nodes near the receiver in up to half of the message, then random others. */
function fillEntries(node: Node, to: Node, out: Swap): void {
  const allPlaces = sizes.members + sizes.places;
  // The places near the receiver: the node's own group if the receiver is in it, or else the receiver's table row.
  const nearStart = sharesGroup(node, to) ? 0 : sizes.members + rowStart(node, to);
  const nearSize = sharesGroup(node, to) ? sizes.members : settings.contacts;
  // Hashing the receiver gives each receiver of this tick its own starting point.
  const first = freshBelow(node ^ ((to + 1) * 0x9e3779b1), ENTRIES_STREAM, allPlaces);
  addEntry(out, node, now + 1);
  for (let i = 0; i < nearSize && out.size <= settings.entries >>> 1; i++) {
    addKnownNode(node, to, out, nearStart + ((first + i) % nearSize));
  }
  // Goes once around the whole table, from the place `first + nearSize` on, and skips the near places.
  for (let i = nearSize; i < nearSize + allPlaces && out.size < settings.entries; i++) {
    const place = (first + i) % allPlaces;
    if (place < nearStart || place >= nearStart + nearSize) addKnownNode(node, to, out, place);
  }
}
function addKnownNode(node: Node, to: Node, out: Swap, place: u32): void {
  const other = knownAt(node, place);
  if (other != null && other != to) addEntry(out, other, heardAt(node, place));
}
function addEntry(out: Swap, peer: Node, heard: u32): void {
  const entry = out.entries[out.size];
  entry.peer = peer;
  entry.heard = heard;
  out.size++;
}
