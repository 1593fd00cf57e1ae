/**
 * SCAMP (Ganesh, Kermarrec, Massoulie 2003). A newcomer subscribes at one node, its contact. The contact sends a copy
 * of the subscription to each node in its view, and EXTRA_COPIES more. Each copy walks at random until a node keeps
 * it, which adds the newcomer to that node's view. A node keeps a copy with probability 1 / (1 + size of its view).
 * Subscriptions expire every LEASE_ROUNDS rounds, or never if that is 0.
 *
 * Every node has two lists: its view, and its "holders", the nodes whose views contain it. Lists grow by chunks of
 * memory from a shared pool (lists.ts), so each operation first checks that enough are left (CHUNKS_LEFT).
 * `c` is the address of the service's context (context.ts).
 */
import { getU32, mul32, setU32 } from "../memory";
import { drawBelow } from "../kernels/random";
import {
  CHUNKS_LEFT, LIST_BYTES, NO_PEER, P0 as EXTRA_COPIES, P1 as LEASE_ROUNDS, ROUND, ROWS_AT, SCAMP_JOIN, SCAMP_PHASE,
  SCAMP_RENEWAL, SCRATCH_AT, SEED,
} from "./context";
import { pickContact, nextRandom, openEvent } from "./random";
import { appendValue, listIndex, listLength, listValue, removeValueAt } from "./lists";
import { shuffleOrder, nodeInOrder } from "./order";
import { isAlive } from "./rows";

/** Steps after which a copy is dropped: when all views already have the new node, no view would keep it. */
const FORWARDS_MAX: u32 = 4096;
/** Copies that walk at the same time. */
const WALKERS_MAX: u32 = 512;

/** Address of the list that is the view of `node`. Each node's two lists lie side by side. */
export function scampView(c: u32, node: u32): u32 {
  return getU32(c, ROWS_AT) + mul32(node, LIST_BYTES << 1);
}

/** Address of the list of nodes whose views contain `node`. */
function holdersOf(c: u32, node: u32): u32 {
  return scampView(c, node) + LIST_BYTES;
}

/**
 * Nodes `first` .. `end` - 1 subscribe one after another. Each uses a random live node among the nodes before
 * it.
 * @returns the first node that could not subscribe because no chunks were free; `end` when all have
 */
export function scampJoin(c: u32, first: u32, end: u32): u32 {
  for (let node = first; node < end; node++) {
    const contact = pickContact(c, node);
    if (!hasRoom(c, contact)) return node;
    openEvent(c, SCAMP_JOIN, node);
    link(c, node, contact);
    subscribe(c, node, contact, getU32(c, EXTRA_COPIES));
  }
  return end;
}

/**
 * Whether enough chunks are free for a subscription. It makes at most one link per copy, and two between the newcomer
 * and the contact. A link grows two lists, so it may need two chunks.
 */
function hasRoom(c: u32, contact: u32): bool {
  const linksMax: u32 = listLength(scampView(c, contact)) + getU32(c, EXTRA_COPIES) + 2;
  return getU32(c, CHUNKS_LEFT) >= linksMax << 1;
}

/**
 * Sends a copy to each node in the contact's view, and to `extraCopies` random ones of them. Copies to dead nodes are
 * lost. A contact with an empty view keeps the subscription itself.
 */
function subscribe(c: u32, newcomer: u32, contact: u32, extraCopies: u32): void {
  const view = scampView(c, contact);
  const viewSize = listLength(view);
  if (viewSize == 0) {
    link(c, contact, newcomer);
    return;
  }
  const walkers = getU32(c, SCRATCH_AT);
  let count: u32 = 0;
  for (let k: u32 = 0; k < viewSize + extraCopies; k++) {
    const start = listValue(view, k < viewSize ? k : nextRandom(c, viewSize));
    if (isAlive(c, start) == 0) continue;
    setU32(walkers, count++, start);
    if (count == WALKERS_MAX) {
      walk(c, walkers, count, newcomer);
      count = 0;
    }
  }
  walk(c, walkers, count, newcomer);
}

/**
 * Advances the copies of a subscription in lockstep, until each has been kept or dropped.
 * @param walkers u32[walking]: the node that each copy has reached
 */
function walk(c: u32, walkers: u32, walking: u32, newcomer: u32): void {
  let count = walking;
  for (let hop: u32 = 0; hop < FORWARDS_MAX && count > 0; hop++) {
    fetchLists(c, walkers, count);
    let stillWalking: u32 = 0;
    for (let k: u32 = 0; k < count; k++) {
      const at = stepCopy(c, getU32(walkers, k), newcomer);
      // A finished copy is not counted, so the next one overwrites it.
      setU32(walkers, stillWalking, at);
      stillWalking += at == NO_PEER ? 0 : 1;
    }
    count = stillWalking;
  }
}

/** Prefetches every walker's list, so that the cache misses overlap. */
function fetchLists(c: u32, walkers: u32, count: u32): void {
  let sum: u32 = 0;
  for (let k: u32 = 0; k < count; k++) {
    // Word 1 of a list is the address of its last chunk (lists.ts).
    sum = sum ^ getU32(getU32(scampView(c, getU32(walkers, k)), 1), 0);
  }
  // Store the checksum, so that no compiler removes the loads.
  setU32(walkers, WALKERS_MAX, sum);
}

/**
 * One step of a copy at a live node: the node keeps it, or forwards it to a node that it knows. When that node does
 * not answer, the copy stays.
 * @returns where it is then; NO_PEER when it walks no more
 */
function stepCopy(c: u32, at: u32, newcomer: u32): u32 {
  const view = scampView(c, at);
  const size = listLength(view);
  // One random number decides both: 0 keeps the copy, and n > 0 forwards it to entry n - 1 of the view.
  let sampled = nextRandom(c, size + 1);
  if (sampled == 0) {
    // The newcomer itself cannot keep the copy, nor can a node that already has it in its view. They forward it.
    if (at != newcomer && listIndex(view, newcomer) == size) {
      link(c, at, newcomer);
      return NO_PEER;
    }
    if (size == 0) return NO_PEER;
    sampled = 1 + nextRandom(c, size);
  }
  const next = listValue(view, sampled - 1);
  return isAlive(c, next) == 1 ? next : at;
}

/** Adds `to` to the view of `from`. */
function link(c: u32, from: u32, to: u32): void {
  appendValue(c, scampView(c, from), to);
  appendValue(c, holdersOf(c, to), from);
}

function unlink(c: u32, from: u32, to: u32): void {
  removeValueAt(c, scampView(c, from), listIndex(scampView(c, from), to));
  removeValueAt(c, holdersOf(c, to), listIndex(holdersOf(c, to), from));
}

/**
 * Unsubscribes a node. Its holders replace it with an entry from its view, except the last EXTRA_COPIES + 1, which
 * simply forget it. That makes the number of links shrink in step with the number of nodes.
 * @returns 0 when too few chunks were free and nothing was done, else 1
 */
export function scampLeave(c: u32, node: u32): u32 {
  const view = scampView(c, node);
  const viewSize = listLength(view);
  const holders = holdersOf(c, node);
  const holderCount = listLength(holders);
  if (getU32(c, CHUNKS_LEFT) < holderCount << 1) return 0;
  const forgettingCount = getU32(c, EXTRA_COPIES) + 1;
  for (let k: u32 = 0; k < holderCount; k++) {
    const holder = listValue(holders, listLength(holders) - 1);
    unlink(c, holder, node);
    const onlyForgets: bool = k + forgettingCount >= holderCount;
    if (onlyForgets || viewSize == 0) continue;
    const replacement = listValue(view, k % viewSize);
    const holderView = scampView(c, holder);
    // `listIndex` returns the list's length for a value that is not in it.
    if (replacement != holder && listIndex(holderView, replacement) == listLength(holderView)) link(c, holder, replacement);
  }
  while (listLength(view) > 0) unlink(c, node, listValue(view, listLength(view) - 1));
  return 1;
}

/**
 * Processes the leases of the nodes at positions first .. end - 1 of this round's random order. A node whose lease
 * ends is removed from all views. A live node resubscribes through a peer in its view if its lease ends or it has no
 * live holder. Renewals omit the EXTRA_COPIES, which would make views grow without bound.
 * @returns the position at which the chunks ran out, or `end` if all nodes acted
 */
export function scampRound(c: u32, first: u32, end: u32): u32 {
  const lease = getU32(c, LEASE_ROUNDS);
  if (lease == 0) return end;
  shuffleOrder(c);
  for (let position = first; position < end; position++) {
    const node = nodeInOrder(c, position);
    // Each node has a fixed random phase in [0, lease), so that the leases do not all end in the same round.
    const phase = drawBelow(getU32(c, SEED), SCAMP_PHASE, 0, node, lease);
    const leaseEnds = getU32(c, ROUND) % lease == phase;
    openEvent(c, SCAMP_RENEWAL, node);
    const renews = isAlive(c, node) == 1 && (leaseEnds || !hasLiveHolder(c, node));
    const contact = renews ? liveContact(c, node) : node;
    const resubscribes: bool = contact != node;
    if (resubscribes && !hasRoom(c, contact)) return position;
    if (leaseEnds) {
      const holders = holdersOf(c, node);
      while (listLength(holders) > 0) unlink(c, listValue(holders, listLength(holders) - 1), node);
    }
    if (resubscribes) subscribe(c, node, contact, 0);
  }
  return end;
}

/** Whether any live node has `node` in its view. */
function hasLiveHolder(c: u32, node: u32): bool {
  const holders = holdersOf(c, node);
  for (let k: u32 = 0; k < listLength(holders); k++) {
    if (isAlive(c, listValue(holders, k)) == 1) return true;
  }
  return false;
}

/** The first live node in the view of `node`, searching from a random entry; `node` itself when there is none. */
function liveContact(c: u32, node: u32): u32 {
  const view = scampView(c, node);
  const viewSize = listLength(view);
  if (viewSize == 0) return node;
  const start = nextRandom(c, viewSize);
  for (let k: u32 = 0; k < viewSize; k++) {
    const contact = listValue(view, (start + k) % viewSize);
    if (isAlive(c, contact) == 1) return contact;
  }
  return node;
}
