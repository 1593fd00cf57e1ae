/**
 * Speeds up rumor rounds when the bitmap of informed nodes exceeds the cache. A "contact" is one node's call to a peer.
 * Contacts are sorted into buckets by peer, so that each bucket's part of the bitmap fits in L2. Processing a bucket
 * delivers its pushes, and yields one answer bit per contact: whether the peer is informed.
 * TypeScript version of assembly/kernels/rumor-buckets.ts, which documents the memory layout.
 */
import { u32 } from "./memory.js";

/** Word offsets of the header fields. After them come the cursors: the index of each bucket's next contact. */
const SHIFT = 0;
const BUCKETS = 1;
const CAPACITY = 2;
const ANSWERS_AT = 3;
const CONTACTS_AT = 4;
const CURSORS = 8;

/**
 * Lays out empty buckets.
 * @param shift    log2 of the nodes of a bucket, 5 .. 31
 * @param capacity contacts of a bucket, a multiple of 32
 */
export function openBuckets(at: number, nodes: number, shift: number, capacity: number): void {
  const head = at >>> 2;
  const buckets = ((nodes - 1) >>> shift) + 1;
  const answersAt = at + 4 * (CURSORS + buckets);
  u32.set([shift, buckets, capacity, answersAt, answersAt + (buckets * capacity) / 8], head);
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
    words[contacts + index] = (peer & indexMask) | ((pushes >>> i) << 31);
  }
}

/** Processes every bucket's contacts, and rewinds the cursors for takeAnswers. */
export function runBuckets(at: number, informedAt: number, nextAt: number): void {
  const words = u32;
  const head = at >>> 2;
  const capacity = words[head + CAPACITY]!;
  const contacts = words[head + CONTACTS_AT]! >>> 2;
  const answers = words[head + ANSWERS_AT]! >>> 2;
  for (let bucket = 0; bucket < words[head + BUCKETS]!; bucket++) {
    const first = bucket * capacity;
    const end = words[head + CURSORS + bucket]!;
    const offset = bucket << (words[head + SHIFT]! - 5);
    const informed = (informedAt >>> 2) + offset;
    const next = (nextAt >>> 2) + offset;
    for (let index = first; index < end; index += 32) {
      const count = Math.min(32, end - index);
      words[answers + (index >>> 5)] = runContacts(informed, next, contacts + index, count);
    }
    words[head + CURSORS + bucket] = first;
  }
}

/** Sets the bits of pushed peers in `next`. Bit i of the result: the peer of contact i is informed. */
function runContacts(informed: number, next: number, contacts: number, count: number): number {
  const words = u32;
  let answers = 0;
  for (let i = 0; i < count; i++) {
    const contact = words[contacts + i]!;
    const word = (contact & 0x7fffffff) >>> 5;
    answers |= ((words[informed + word]! >>> contact) & 1) << i;
    // The top bit is the push flag. A shift uses only the low five bits of `contact`: the bit within the word.
    words[next + word]! |= (contact >>> 31) << contact;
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
  const bits = words[head + ANSWERS_AT]! >>> 2;
  let answers = 0;
  for (let i = 0; i < 32; i++) {
    const index = words[head + CURSORS + (words[calls + i]! >>> shift)]!++;
    answers |= ((words[bits + (index >>> 5)]! >>> index) & 1) << i;
  }
  return answers;
}
