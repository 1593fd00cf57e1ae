/**
 * Speeds up rumor rounds when the bitmap of informed nodes exceeds the cache. In a round each node calls a peer, to
 * push the rumor to it, to ask whether it is informed, or both. The calls are sorted into buckets by peer, so that each
 * bucket's part of the bitmap fits in the L2 cache:
 *
 * 1. sortCalls appends an entry for each call, a "contact", to the bucket of its peer.
 * 2. runBuckets delivers the pushes, and stores one answer bit per contact: whether the peer is informed.
 * 3. takeAnswers gets the same peers in the same order as sortCalls did, and so finds the answer to each call.
 *
 * Memory layout, from the byte address `at` that the exported functions take:
 *
 *     header    u32[8]                    the fields below
 *     cursors   u32[buckets]              index of each bucket's next contact; bucket b starts at b * capacity
 *     answers   bits[buckets * capacity]
 *     contacts  u32[buckets * capacity]   the peer's index within its bucket; bit 31 is set for a push
 *
 * TypeScript version of assembly/kernels/rumor-buckets.ts.
 */
import { u32 } from "./memory.js";

// Word offsets from `at`. openBuckets fills in the fields. ANSWERS_AT and CONTACTS_AT hold byte addresses.
const SHIFT = 0;
const BUCKETS = 1;
const CAPACITY = 2;
const ANSWERS_AT = 3;
const CONTACTS_AT = 4;
const CURSORS = 8;

const PUSH_BIT = 31;
const WITHOUT_PUSH_BIT = 0x7fffffff;

/**
 * Lays out as many empty buckets as `nodes` nodes need.
 * @param shift    log2 of the number of nodes per bucket, 5 .. 31
 * @param capacity the number of contacts that a bucket can hold, a multiple of 32
 */
export function openBuckets(at: number, nodes: number, shift: number, capacity: number): void {
  const head = at >>> 2;
  const buckets = ((nodes - 1) >>> shift) + 1;
  const answersAt = at + 4 * (CURSORS + buckets);
  const contactsAt = answersAt + (buckets * capacity) / 8;
  u32.set([shift, buckets, capacity, answersAt, contactsAt], head);
  for (let bucket = 0; bucket < buckets; bucket++) u32[head + CURSORS + bucket] = bucket * capacity;
}

/** Contacts that still fit into the fullest bucket. */
export function roomOfBuckets(at: number): number {
  const words = u32;
  const head = at >>> 2;
  const capacity = words[head + CAPACITY]!;
  let most = 0;
  for (let bucket = 0; bucket < words[head + BUCKETS]!; bucket++) {
    most = Math.max(most, words[head + CURSORS + bucket]! - bucket * capacity);
  }
  return capacity - most;
}

/**
 * Distributes the contacts of 32 calling nodes into buckets.
 * @param calls  word index of a u32[32], the peer of each caller
 * @param pushes bit i: caller i pushes the rumor
 */
export function sortCalls(at: number, calls: number, pushes: number): void {
  const words = u32;
  const head = at >>> 2;
  const shift = words[head + SHIFT]!;
  const contacts = words[head + CONTACTS_AT]! >>> 2;
  const indexMask = (1 << shift) - 1;
  for (let i = 0; i < 32; i++) {
    const peer = words[calls + i]!;
    const index = words[head + CURSORS + (peer >>> shift)]!++;
    words[contacts + index] = (peer & indexMask) | ((pushes >>> i) << PUSH_BIT);
  }
}

/**
 * Processes every bucket's contacts, and rewinds the cursors for takeAnswers.
 * @param informedAt bitmap of the nodes that were informed at the start of the round
 * @param nextAt     bitmap in which the receivers of pushes are set
 */
export function runBuckets(at: number, informedAt: number, nextAt: number): void {
  const words = u32;
  const head = at >>> 2;
  const capacity = words[head + CAPACITY]!;
  const contacts = words[head + CONTACTS_AT]! >>> 2;
  const answersStart = words[head + ANSWERS_AT]! >>> 2;
  for (let bucket = 0; bucket < words[head + BUCKETS]!; bucket++) {
    const first = bucket * capacity;
    const end = words[head + CURSORS + bucket]!;
    // The word at which this bucket's nodes begin in both bitmaps. A word holds 2^5 nodes.
    const offset = bucket << (words[head + SHIFT]! - 5);
    const informed = (informedAt >>> 2) + offset;
    const next = (nextAt >>> 2) + offset;
    for (let index = first; index < end; index += 32) {
      const count = Math.min(32, end - index);
      words[answersStart + (index >>> 5)] = runContacts(informed, next, contacts + index, count);
    }
    words[head + CURSORS + bucket] = first;
  }
}

/**
 * Delivers the pushes of up to 32 contacts into `next`. The first three parameters are word indexes.
 * @returns bit i: the peer of contact i is informed
 */
function runContacts(informed: number, next: number, contacts: number, count: number): number {
  const words = u32;
  let answers = 0;
  for (let i = 0; i < count; i++) {
    const contact = words[contacts + i]!;
    const word = (contact & WITHOUT_PUSH_BIT) >>> 5;
    // A shift by `contact` uses only its low five bits, which are the position of the peer's bit within `word`.
    answers |= ((words[informed + word]! >>> contact) & 1) << i;
    words[next + word]! |= (contact >>> PUSH_BIT) << contact;
  }
  return answers;
}

/**
 * Reads the answers for 32 calling nodes. Must be called in the same order as sortCalls.
 * @returns bit i: peer i is informed
 */
export function takeAnswers(at: number, calls: number): number {
  const words = u32;
  const head = at >>> 2;
  const shift = words[head + SHIFT]!;
  const answersStart = words[head + ANSWERS_AT]! >>> 2;
  let answers = 0;
  for (let i = 0; i < 32; i++) {
    const index = words[head + CURSORS + (words[calls + i]! >>> shift)]!++;
    answers |= ((words[answersStart + (index >>> 5)]! >>> index) & 1) << i;
  }
  return answers;
}
