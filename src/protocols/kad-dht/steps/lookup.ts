/**
 * Kademlia's iterative lookups.
 * - A node asks the nearest nodes that it knows, `alpha` at a time. Each answers with its K nearest contacts.
 * - The lookup ends when the nearest nodes have answered. Nodes that were silent for a time-out do not count.
 * - With `followUp` it then asks the rest of the K nearest at once, and waits for them (runLookupWithFollowup of IPFS).
 * - After `slowMs` without an answer, the node already asks another one.
 * A shard has slots for its lookups. Each slot has a timer, which frees the slot once the lookup has ended.
 * `lookup.mark` is the word that packs `slot`, `serial` and `isUsers` (false for table maintenance). Queries and
 * answers carry it, and it is 0 once the lookup has ended. `lookup.entries` lists the known nodes, nearest first.
 */
import { connect, noteValue } from "../../../../assembly/internal";
import { msOf } from "../../shared/steps/milliseconds";
import {
  Entry, Fate, FindNode, Kind, Lookup, LookupDue, Node, Nodes, Purpose, c, count, now, scratch, settings, shard, sizes,
} from "../model";
import { hear, hearOf, noteSilence } from "./contacts";
import { idOf, nearestDistance } from "./ids";
import { countUpkeep, isLibp2p, sizeOf } from "./messages";
import { hasRecord } from "./records";
import { bucketFor, findNearest } from "./table";

/** A serial number tells apart the lookups that use one slot. It has 11 bits, and is never 0. */
const SERIAL_MAX: u32 = 0x7ff;
/** IPFS keeps the connections to the contacts of its first buckets open. */
const PROTECTED_BUCKETS: u32 = 2;

// --- Begin

/**
 * Starts a lookup from a node's nearest contacts.
 * @param record the record to find or store; null to find the nearest node
 * @param contact is queried too, even if the table lacks it. A probe queries no other node
 * @param began the tick from which the lookup is timed
 * @returns false if the shard has no free lookup slot
 */
export function lookUp(node: Node, target: u32, purpose: Purpose, record: u32 | null, contact: Node | null, began: u32): bool {
  const slot = findSlot();
  if (slot == null) return false;
  const lookup = shard.lookups[slot];
  shard.lastSerial = shard.lastSerial == SERIAL_MAX ? 1 : shard.lastSerial + 1;
  lookup.slot = slot;
  lookup.serial = shard.lastSerial;
  lookup.isUsers = purpose == Purpose.measured || purpose == Purpose.store;
  lookup.asker = node;
  lookup.target = target;
  lookup.began = began;
  lookup.purpose = purpose;
  lookup.isFollowingUp = false;
  lookup.record = record;
  lookup.queries = 0;
  lookup.rounds = 0;
  lookup.open = 0;
  lookup.size = 0;
  // The node's own contacts are 1 hop away.
  if (contact != null) addEntry(lookup, contact, 1);
  if (purpose != Purpose.probe) {
    const known = findNearest(node, target);
    for (let i = 0; i < known; i++) addEntry(lookup, scratch.nearest[i], 1);
  }
  node.inTicks.lookupDue(firstTimeoutTicks(), { slot });
  advanceLookup(lookup);
  return true;
}
function findSlot(): u32 | null {
  let slot = shard.nextSlot;
  for (let tried = 0; tried < sizes.lookupSlots; tried++) {
    if (slot >= sizes.lookupSlots) slot = 0;
    if (shard.lookups[slot].purpose == Purpose.none) {
      shard.nextSlot = slot + 1;
      return slot;
    }
    slot++;
  }
  return null;
}
function firstTimeoutTicks(): u32 {
  return sizes.slowTicks > 0 ? sizes.slowTicks : sizes.lostTicks;
}

/** Inserts a node in the order of distance. A full list drops its farthest entry that awaits no answer. */
function addEntry(lookup: Lookup, peer: Node, hops: u32): void {
  if (peer == lookup.asker) return;
  const entries = lookup.entries;
  const distance = idOf(peer) ^ lookup.target;
  let place = lookup.size;
  while (place > 0 && entries[place - 1].distance > distance) place--;
  // No two nodes have the same distance, so an equal distance means that the peer is listed already.
  if (place > 0 && entries[place - 1].distance == distance) return;
  // The shift below overwrites the entry at `last`: a new one at the end, or the one that a full list drops.
  let last = lookup.size;
  if (last < entries.length) lookup.size++;
  else {
    while (last > place && isAwaited(entries[last - 1])) last--;
    if (last == place) return;
    last--;
  }
  for (let i = last; i > place; i--) moveEntry(entries[i], entries[i - 1]);
  const entry = entries[place];
  entry.distance = distance;
  entry.peer = peer;
  entry.fate = Fate.unasked;
  entry.hops = hops;
}
/** Copies field by field, which avoids the call overhead of the generic `copy`. */
function moveEntry(to: Entry, from: Entry): void {
  to.distance = from.distance;
  to.peer = from.peer;
  to.fate = from.fate;
  to.hops = from.hops;
  to.since = from.since;
}
function isAwaited(entry: Entry): bool {
  return entry.fate == Fate.asked || entry.fate == Fate.slow;
}

// --- Queries and responses

/** Asks the next nodes, or ends the lookup. */
function advanceLookup(lookup: Lookup): void {
  // The lookup has converged once its `settled` nearest nodes have answered. Without `followUp` it then ends. With it,
  // the lookup asks the rest of the K nearest once, and ends when all K have answered.
  if (lookup.isFollowingUp || haveAnswered(lookup, settings.settled == 0 ? settings.k : settings.settled)) {
    if (!settings.followUp || haveAnswered(lookup, settings.k)) end(lookup);
    else if (!lookup.isFollowingUp) followUp(lookup);
    return;
  }
  // Not converged: keep `alpha` queries open. With `rounds`, first wait until none is open.
  if (settings.rounds && lookup.open > 0) return;
  const queriesBefore = lookup.queries;
  while (lookup.open < settings.alpha) {
    const entry = nearestUnasked(lookup);
    if (entry == null) break;
    ask(lookup, entry);
  }
  if (lookup.queries > queriesBefore) lookup.rounds++;
}
/** Freezes the set of the K nearest nodes, and queries any that have not been queried yet. */
function followUp(lookup: Lookup): void {
  const queriesBefore = lookup.queries;
  let size = 0;
  for (let remaining = settings.k; size < lookup.size && remaining > 0; size++) {
    const entry = lookup.entries[size];
    if (entry.fate == Fate.unasked) ask(lookup, entry);
    if (entry.fate != Fate.silent) remaining--;
  }
  lookup.size = size;
  lookup.isFollowingUp = true;
  if (lookup.queries > queriesBefore) lookup.rounds++;
}
/** Whether the `wanted` nearest nodes have answered. Silent ones do not count. */
function haveAnswered(lookup: Lookup, wanted: u32): bool {
  let remaining = wanted;
  for (let i = 0; i < lookup.size && remaining > 0; i++) {
    const fate = lookup.entries[i].fate;
    if (fate == Fate.silent) continue;
    if (fate != Fate.answered) return false;
    remaining--;
  }
  return true;
}
/** The nearest node that was not asked yet, among the K nearest nodes that are not silent. */
function nearestUnasked(lookup: Lookup): Entry | null {
  let remaining = settings.k;
  for (let i = 0; i < lookup.size && remaining > 0; i++) {
    const entry = lookup.entries[i];
    if (entry.fate == Fate.unasked) return entry;
    if (entry.fate != Fate.silent) remaining--;
  }
  return null;
}
function ask(lookup: Lookup, entry: Entry): void {
  entry.fate = Fate.asked;
  entry.since = now;
  lookup.open++;
  lookup.queries++;
  if (!lookup.isUsers) countUpkeep(Kind.findNode);
  const node = lookup.asker;
  // Entries at 1 hop come from the node's own table, except that a join also starts from a bootstrap node.
  const isContact = entry.hops == 1 && lookup.purpose != Purpose.join;
  if (isLibp2p() && isContact && bucketFor(node, entry.peer) < PROTECTED_BUCKETS) connect(c, node, entry.peer);
  const mark = lookup.mark;
  const target = lookup.target;
  const record = lookup.record;
  if (record == null) node.send.findNode(entry.peer, { mark, target, record }, { bytes: sizeOf(Kind.findNode) });
  else node.send.getPeers(entry.peer, { mark, target, record }, { bytes: sizeOf(Kind.getPeers) });
}

export function onQuestion(node: Node, m: FindNode): void {
  const size = findNearest(node, m.target);
  const record = m.record;
  const out = record == null
    ? node.send.nodes(m.from, { mark: m.mark, size, hasRecord: false }, { bytes: sizeOf(Kind.nodes, size) })
    : node.send.peers(m.from, { mark: m.mark, size, hasRecord: hasRecord(node, record) }, { bytes: sizeOf(Kind.peers, size) });
  if (out != null) for (let i = 0; i < size; i++) out.nearest[i] = scratch.nearest[i];
  hear(node, m.from, false);
}

export function onAnswer(node: Node, m: Nodes): void {
  const lookup = shard.lookups[m.slot];
  if (!m.isUsers) countUpkeep(Kind.nodes, m.size);
  hear(node, m.from, true);
  if (lookup.mark != m.mark || lookup.asker != node) return;
  const entry = entryOf(lookup, m.from);
  if (entry == null || !isAwaited(entry)) return;
  setFate(lookup, entry, Fate.answered);
  entry.since = now;
  if (m.hasRecord && lookup.purpose == Purpose.measured) {
    countFound(lookup, entry);
    end(lookup);
    return;
  }
  const hops = entry.hops + 1;
  for (let i = 0; i < m.size; i++) {
    if (lookup.purpose == Purpose.probe) hearOf(node, m.nearest[i]);
    else if (!lookup.isFollowingUp) addEntry(lookup, m.nearest[i], hops);
  }
  advanceLookup(lookup);
}
function entryOf(lookup: Lookup, peer: Node): Entry | null {
  for (let i = 0; i < lookup.size; i++) if (lookup.entries[i].peer == peer) return lookup.entries[i];
  return null;
}
/** Sets an entry's fate, and updates `lookup.open`, which counts the entries that are asked and not yet slow. */
function setFate(lookup: Lookup, entry: Entry, fate: Fate): void {
  if (entry.fate == Fate.asked) lookup.open--;
  entry.fate = fate;
}

// --- Time-outs

export function onLookupDue(node: Node, m: LookupDue): void {
  const lookup = shard.lookups[m.slot];
  if (isRunning(lookup) && !node.isUp) stop(lookup);
  if (isRunning(lookup)) {
    const wait = noteOverdue(lookup);
    advanceLookup(lookup);
    if (isRunning(lookup)) {
      node.inTicks.lookupDue(wait, { slot: m.slot });
      return;
    }
  }
  lookup.purpose = Purpose.none;
}
/**
 * Marks overdue queries as slow or silent.
 * @returns ticks until the next timeout, assuming that a new query may be sent now
 */
function noteOverdue(lookup: Lookup): u32 {
  let wait = firstTimeoutTicks();
  for (let i = 0; i < lookup.size; i++) {
    const entry = lookup.entries[i];
    if (!isAwaited(entry)) continue;
    const age = now - entry.since;
    if (age >= sizes.lostTicks) {
      setFate(lookup, entry, Fate.silent);
      if (lookup.purpose == Purpose.measured) count.silent++;
      noteSilence(lookup.asker, entry.peer);
      continue;
    }
    if (sizes.slowTicks > 0 && age >= sizes.slowTicks) setFate(lookup, entry, Fate.slow);
    wait = Math.min(wait, (entry.fate == Fate.asked ? firstTimeoutTicks() : sizes.lostTicks) - age);
  }
  return wait;
}

// --- End

function isRunning(lookup: Lookup): bool {
  return lookup.mark != 0;
}
function stop(lookup: Lookup): void {
  lookup.mark = 0;
  if (lookup.purpose == Purpose.join) lookup.asker.isJoining = false;
}
function end(lookup: Lookup): void {
  stop(lookup);
  if (lookup.purpose == Purpose.measured) measureLookup(lookup);
  else if (lookup.purpose == Purpose.store) storeAtNearest(lookup);
}
/** The K nearest nodes that have answered get the record. Each gave its token with the answer. */
function storeAtNearest(lookup: Lookup): void {
  let remaining = settings.k;
  for (let i = 0; i < lookup.size && remaining > 0; i++) {
    const entry = lookup.entries[i];
    if (entry.fate != Fate.answered) continue;
    lookup.asker.send.announce(entry.peer, { record: lookup.record }, { bytes: sizeOf(Kind.announce) });
    remaining--;
  }
}
/** A lookup of a node succeeds when it found the nearest of all nodes that were up at its start and at its end. */
function measureLookup(lookup: Lookup): void {
  count.finished++;
  count.queries += lookup.queries;
  count.rounds += lookup.rounds;
  count.endMs += msOf(now - lookup.began);
  if (lookup.record != null) return;
  const nearest = nearestDistance(lookup.target, lookup.asker, lookup.began, now);
  for (let i = 0; i < lookup.size; i++) {
    const entry = lookup.entries[i];
    if (entry.fate != Fate.answered) continue;
    if (entry.distance <= nearest) countFound(lookup, entry);
    return;
  }
}
function countFound(lookup: Lookup, entry: Entry): void {
  count.found++;
  count.hopSum += entry.hops;
  count.hops[Math.min(entry.hops, count.hops.length) - 1]++;
  // Histogram 0 holds the times of successful lookups. `since` is now the tick of the answer.
  noteValue(c, 0, msOf(entry.since - lookup.began));
}
