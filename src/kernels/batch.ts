/**
 * Batch operations on a shard's outgoing messages: choosing peers, applying loss and delay, and writing each message
 * to the list in which it waits until it arrives. TypeScript version of assembly/kernels/batch.ts.
 *
 * The messages are the "entries" of the outbox, a table with one u32 column per field. The POST_ constants are the
 * columns' byte offsets. Unless it says otherwise, a function works on the entries in [first, end), which are byte
 * addresses in the first column. A function named take… fills in a column. Some functions stop at an entry that they
 * cannot handle, and return its address for the caller to handle it. They return `end` when all entries are done.
 *
 * An entry's "kind" is a word with the message's type number and these flags:
 *
 *     COPY, CONTROL    the message counts as data that is spread, or as control traffic; a timer has neither
 *     DOOMED, SPARED   it is already decided that the message is lost, or that it is not
 *     OVER_TCP         the message goes over a connection; otherwise it is a datagram
 *     ANY_PEER         the receiver is still to be chosen at random
 *     SIZED            the BYTES column adds to the message's size
 */
import {
  ANY_PEER,
  CONNECTED,
  CONTROL_SHIFT,
  COPY_SHIFT,
  DELAY_SHIFT,
  DOOMED,
  HEADER_FLAGS,
  KIND_BYTE,
  KIND_SLOT,
  MESSAGE_FROM,
  MESSAGE_INFO,
  MESSAGE_PAYLOAD,
  MESSAGE_TO,
  OVER_TCP,
  SIZED,
  SIZE_MAX,
  SLOT_SHIFT,
  SPARED,
  TAIL_DUE,
  TAIL_SIZE,
  WAIT_MAX,
} from "../../assembly/runtime/layout/message.js";
import {
  ASKS_DC_BELOW,
  ASKS_RACK_BELOW,
  BIASED_BELOW,
  INNER_FIRST,
  INNER_NODES,
  OUTER_FIRST,
  PEER_CHOICES,
  RACK_FIRST,
  RACK_NODES,
} from "../../assembly/runtime/layout/network.js";
import {
  POST_BYTES,
  POST_DELAY,
  POST_EDGE,
  POST_FROM,
  POST_FULL_LIST,
  POST_KIND,
  POST_PAYLOAD,
  POST_RANDOM,
  POST_ROW,
  POST_SINK_LIST,
  POST_TO,
} from "../../assembly/runtime/layout/outbox.js";
import {
  QUANTILE_ENTRIES,
  SCALE_SHIFT,
  SHARD_BLOCK_SHIFT,
} from "../../assembly/runtime/layout/values.js";
import { LIST_END, LIST_FREE } from "../../assembly/runtime/layout/wheel.js";
import { getI16, getU16, mulHigh, u32 } from "./memory.js";
import { BLOCK_WORDS, mixWords } from "./random.js";

// The offsets of the columns in u32 words. In the loops, `entry` is a word index too, and `entry * 4` is its address.
const TO = POST_TO >>> 2;
const FROM = POST_FROM >>> 2;
const KIND = POST_KIND >>> 2;
const PAYLOAD = POST_PAYLOAD >>> 2;
const BYTES = POST_BYTES >>> 2;
const EDGE = POST_EDGE >>> 2;
const ROW = POST_ROW >>> 2;
const DELAY = POST_DELAY >>> 2;
const RANDOM = POST_RANDOM >>> 2;

// A column is reused while its own contents are not needed. Each such use has a name, which its function explains.
const LIST = RANDOM;
const PLACE = RANDOM;
const DEGREE = DELAY;
const WAIT = ROW;
const SIZE = EDGE;
const DUE = ROW;
const BUCKET = DELAY;
const LOWER_ID = ROW;
const HIGHER_ID = RANDOM;
const PAIR_HASH = RANDOM;

/** @returns the OR of all kinds in the low 16 bits, and their AND in the high 16 bits */
export function surveyKinds(first: number, end: number): number {
  const words = u32;
  let any = 0;
  let all = -1;
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    any |= words[entry + KIND]!;
    all &= words[entry + KIND]!;
  }
  return ((any & 0xffff) | (all << 16)) >>> 0;
}

/**
 * Chooses the receiver (TO) of each ANY_PEER entry from its random word, among the `others` nodes besides the sender.
 * The high half of the 64-bit product word * others is the choice. A low half below `others` may bias the choice
 * (Lemire 2019), so the function stops at such an entry.
 */
export function takeAnyPeers(first: number, end: number, others: number): number {
  const words = u32;
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    if ((words[entry + KIND]! & ANY_PEER) === 0) continue;
    const word = words[entry + RANDOM]!;
    if (Math.imul(word, others) >>> 0 < others) return entry * 4;
    const choice = mulHigh(word, others);
    // The sign bit adds 1 if choice >= sender, which skips the sender without a branch.
    words[entry + TO] = choice + ((words[entry + FROM]! - 1 - choice) >>> 31);
  }
  return end;
}

/**
 * Picks the position of a peer for each node of a list, up to the first that is in another rack. A peer has all bits set
 * if its word would bias the choice.
 * @param first the start of five lists, `apart` bytes from each other: the nodes' positions, their random words for the
 *   data centre, the rack and the peer, and the result
 * @param choices the rack's record (layout/network.ts)
 * @returns the address of the first position that it has left, or `end`
 */
export function takeZonePeers(first: number, end: number, apart: number, choices: number): number {
  const words = u32;
  const record = choices >>> 2;
  const list = apart >>> 2;
  for (let at = first >>> 2; at < end >>> 2; at++) {
    const own = words[at]!;
    if ((own - words[record + RACK_FIRST]!) >>> 0 >= words[record + RACK_NODES]!) return 4 * at;
    const asksDc = +(words[at + list]! < words[record + ASKS_DC_BELOW]!);
    const asksRack = +(words[at + 2 * list]! < words[record + ASKS_RACK_BELOW]!);
    const asked = record + 2 * asksDc + asksRack;
    const word = words[at + 3 * list]!;
    const bound = words[asked + PEER_CHOICES]!;
    const drawn = words[asked + OUTER_FIRST]! + mulHigh(word, bound);
    const innerNodes = words[asked + INNER_NODES]!;
    const innerFirst = innerNodes === 1 ? own : words[asked + INNER_FIRST]!;
    const isBiased = Math.imul(word, bound) >>> 0 < words[asked + BIASED_BELOW]!;
    words[at + 4 * list] = isBiased ? -1 : drawn + innerNodes * +(drawn >= innerFirst);
  }
  return end;
}

/**
 * Copies each ANY_PEER entry's precomputed choice of peer into the column at the byte offset `column`. Choices are
 * made for a block of BLOCK_WORDS consecutive senders at once. A sender has one choice per "slot" (its first peer, its
 * second, …), and an entry's kind holds its slot. Stops at an entry whose sender is in another block.
 * @param block u32[slots][BLOCK_WORDS], the choices for the block of the first entry's sender
 */
export function takeWordsOfBlock(
  first: number,
  end: number,
  block: number,
  column: number,
): number {
  const words = u32;
  const blockStart = words[(first >>> 2) + FROM]! & ~(BLOCK_WORDS - 1);
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    const kind = words[entry + KIND]!;
    if ((kind & ANY_PEER) === 0) continue;
    const senderInBlock = (words[entry + FROM]! - blockStart) >>> 0;
    if (senderInBlock >= BLOCK_WORDS) return entry * 4;
    const slot = (kind & KIND_SLOT) >>> SLOT_SHIFT;
    words[entry + (column >>> 2)] = words[(block >>> 2) + slot * BLOCK_WORDS + senderInBlock]!;
  }
  return end;
}

/** Writes `start`, `start` + `step`, … into u32[count]. */
export function fillWords(at: number, count: number, start: number, step: number): void {
  const words = u32;
  const first = at >>> 2;
  let word = start | 0;
  for (let index = 0; index < count; index++) {
    words[first + index] = word;
    word = (word + step) | 0;
  }
}

/**
 * Whether a sender may have chosen the same peer twice. A sender's choices are at most `slots` consecutive entries, so
 * this compares the receivers of all entries that are less than `slots` apart.
 */
export function hasRepeats(first: number, end: number, slots: number): boolean {
  const words = u32;
  for (let apart = 1; apart < slots; apart++) {
    for (let entry = (first >>> 2) + apart; entry < end >>> 2; entry++) {
      if (words[entry + TO] === words[entry + TO - apart]) return true;
    }
  }
  return false;
}

/**
 * Applies packet loss. Sets DOOMED on each datagram whose random word is less than `below`, and clears it on messages
 * that cannot be lost. The random word is a hash of the message's sequence number and its sender.
 * @param number the sequence number of the first entry; the others follow in order
 * @param firstKey with `secondKey`, the seed of the hash
 */
export function markLost(
  first: number,
  end: number,
  number: number,
  firstKey: number,
  secondKey: number,
  below: number,
): void {
  const words = u32;
  const count = (end - first) >>> 2;
  fillWords(first + POST_RANDOM, count, number, 1);
  // mixWords(out, a, b, …) computes out[i] = hash(a[i], b[i]).
  mixWords(first + POST_RANDOM, first + POST_FROM, first + POST_RANDOM, count, firstKey, secondKey);
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    if ((words[entry + KIND]! & (OVER_TCP | SPARED)) !== 0) words[entry + KIND]! &= ~DOOMED;
    else if (words[entry + RANDOM]! < below) words[entry + KIND]! |= DOOMED;
  }
}

/**
 * Finds the list that each message must join, which depends on its arrival tick and its receiver's shard, and stores
 * the list's address in LIST. Lost messages get POST_SINK_LIST, a dummy list that is never delivered.
 * @param lists a ring buffer with a row per arrival tick; each row has a 16-byte list header per receiving shard
 * @param near delays of this many ticks or more have no row. They get POST_FULL_LIST, a dummy list that never has
 *   space, so that takePlaces stops and leaves the message to its caller.
 * @param mask the number of rows minus 1, which wraps a tick around the ring buffer
 * @param scale the shards per block of 2^SHARD_BLOCK_SHIFT nodes, times 2^SCALE_SHIFT; it maps a node to its shard
 */
export function findLists(
  first: number,
  end: number,
  outbox: number,
  lists: number,
  tick: number,
  near: number,
  mask: number,
  shards: number,
  scale: number,
): void {
  const words = u32;
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    const delay = words[entry + DELAY]!;
    const shard = Math.imul(words[entry + TO]! >>> SHARD_BLOCK_SHIFT, scale) >>> SCALE_SHIFT;
    const list =
      delay < near
        ? lists + ((((tick + delay) & mask) * shards + shard) << 4)
        : outbox + POST_FULL_LIST;
    words[entry + LIST] = (words[entry + KIND]! & DOOMED) === 0 ? list : outbox + POST_SINK_LIST;
  }
}

/** @returns the number of lost CONTROL messages in the low 16 bits, and of lost COPY messages in the high 16 bits */
export function countDoomed(first: number, end: number): number {
  const words = u32;
  let sums = 0;
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    const kind = words[entry + KIND]!;
    if ((kind & DOOMED) !== 0) {
      const controlAtBit0 = (kind >>> CONTROL_SHIFT) & 1;
      const copyAtBit16 = (kind << (16 - COPY_SHIFT)) & 0x10000;
      sums += controlAtBit0 | copyAtBit16;
    }
  }
  return sums;
}

/**
 * Reserves `size` bytes for each message at the end of its LIST, and stores their address in PLACE. Stops at the first
 * entry whose list has no space.
 */
export function takePlaces(start: number, end: number, size: number): number {
  const words = u32;
  for (let entry = start >>> 2; entry < end >>> 2; entry++) {
    if (!reservePlace(words, entry, size)) return entry * 4;
  }
  return end;
}

/** Like takePlaces, for an array of entry addresses. Returns the address in that array at which it stopped. */
export function takePlacesOf(start: number, end: number, size: number): number {
  const words = u32;
  for (let at = start >>> 2; at < end >>> 2; at++) {
    if (!reservePlace(words, words[at]! >>> 2, size)) return at * 4;
  }
  return end;
}

function reservePlace(words: Uint32Array, entry: number, size: number): boolean {
  const list = words[entry + LIST]! >>> 2;
  const place = words[list + LIST_FREE]!;
  if (place === words[list + LIST_END]) return false;
  words[list + LIST_FREE] = place + size;
  words[entry + PLACE] = place;
  return true;
}

/** Writes each message's header to its reserved place. Only the SIMD version needs `_spare`, for its unused lanes. */
export function writeHeaders(first: number, end: number, _spare: number): void {
  const words = u32;
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    const header = words[entry + PLACE]! >>> 2;
    words[header + MESSAGE_TO] = words[entry + TO]!;
    words[header + MESSAGE_FROM] = words[entry + FROM]!;
    words[header + MESSAGE_INFO] =
      (words[entry + KIND]! & HEADER_FLAGS) |
      (Math.min(words[entry + DELAY]!, WAIT_MAX) << DELAY_SHIFT);
    words[header + MESSAGE_PAYLOAD] = words[entry + PAYLOAD]!;
  }
}

/**
 * Samples the waits of random timers from an exponential distribution: WAIT = -ln(random word / 2^32) * mean, rounded.
 * If the value is too close to a half to round safely, it writes 0, and the caller computes that sample itself.
 * This version uses doubles, so it writes 0 less often than the WASM kernel, which uses f32.
 */
export function roundExponentials(first: number, end: number, mean: number): void {
  const words = u32;
  const safeDistance = 0.5 - 1e-9 * mean;
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    const value = -Math.log((words[entry + RANDOM]! + 0.5) * 2 ** -32) * mean;
    const rounded = (value + 0.5) >>> 0;
    words[entry + WAIT] = Math.abs(value - rounded) < safeDistance ? rounded : 0;
  }
}

/**
 * Prepares each message's "tail": two words at its end, which the simulation of bandwidth needs.
 * - SIZE is the message's size in bytes, with the flag CONNECTED if it goes over a connection.
 * - DUE is the tick at which its last byte arrives. It is 0 here, because no uplink has delayed the message yet.
 */
export function takeSizes(
  first: number,
  end: number,
  copyBytes: number,
  controlBytes: number,
): void {
  const words = u32;
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    const kind = words[entry + KIND]!;
    const fixed =
      ((kind >>> COPY_SHIFT) & 1) * copyBytes + ((kind >>> CONTROL_SHIFT) & 1) * controlBytes;
    const size = Math.min((kind & SIZED) === 0 ? fixed : fixed + words[entry + BYTES]!, SIZE_MAX);
    words[entry + SIZE] = (kind & OVER_TCP) === 0 ? size : size | CONNECTED;
    words[entry + DUE] = 0;
  }
}

/** Copies the tails that takeSizes prepared into the messages, `offset` bytes from the start of each. */
export function writeTails(first: number, end: number, offset: number): void {
  const words = u32;
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    const tail = (words[entry + PLACE]! + offset) >>> 2;
    words[tail + TAIL_SIZE] = words[entry + SIZE]!;
    words[tail + TAIL_DUE] = words[entry + DUE]!;
  }
}

/**
 * Counts the messages of `size` bytes each that are stored at [first, end) in a list, not in the outbox. Each COPY or
 * CONTROL flag counts as one message, so a timer counts as 0, and a message with both flags as 2.
 */
export function countMessages(first: number, end: number, size: number): number {
  const words = u32;
  let count = 0;
  for (let message = first >>> 2; message < end >>> 2; message += size >>> 2) {
    count +=
      ((words[message + MESSAGE_INFO]! >>> CONTROL_SHIFT) & 1) +
      ((words[message + MESSAGE_INFO]! >>> COPY_SHIFT) & 1);
  }
  return count;
}

/**
 * Removes the messages at [first, end) whose receiver has a bit in `marks`, and moves the others towards `end`. A
 * message stays unless it has exactly one of COPY and CONTROL, or if its info word or that at `flagAt` has the top bit.
 * @returns the number of removed CONTROL messages in the low 16 bits, and of removed COPY messages in the high 16 bits
 */
export function dropMarked(
  first: number,
  end: number,
  size: number,
  marks: number,
  flagAt: number,
): number {
  const words = u32;
  const length = size >>> 2;
  let counts = 0;
  // The words from `keptEnd` on are in place. Those before it move up by `gap`.
  let keptEnd = end >>> 2;
  let gap = 0;
  for (let message = keptEnd - length; message >= first >>> 2; message -= length) {
    const to = words[message + MESSAGE_TO]!;
    if (((words[(marks >>> 2) + (to >>> 5)]! >>> to) & 1) === 0) continue;
    const info = words[message + MESSAGE_INFO]!;
    const isFlagged = (info | words[message + (flagAt >>> 2)]!) >>> 31;
    if ((((info >>> CONTROL_SHIFT) ^ (info >>> COPY_SHIFT)) & ~isFlagged & 1) === 0) continue;
    counts += 1 << (16 * ((info >>> COPY_SHIFT) & 1));
    moveUp(message + length, keptEnd, gap);
    keptEnd = message;
    gap += length;
  }
  moveUp(first >>> 2, keptEnd, gap);
  return counts;
}

/** Moves the words [first, end). A short range is not worth the call of `copyWithin`. */
function moveUp(first: number, end: number, gap: number): void {
  const words = u32;
  if (gap === 0) return;
  if (end - first > 64) words.copyWithin(first + gap, first, end);
  else for (let word = end - 1; word >= first; word--) words[word + gap] = words[word]!;
}

/** Writes the sender, receiver and kind of one entry. Here, `entry` is its byte address. */
export function writeColumns(entry: number, from: number, to: number, kind: number): void {
  const words = u32;
  words[(entry >>> 2) + TO] = to;
  words[(entry >>> 2) + FROM] = from;
  words[(entry >>> 2) + KIND] = kind;
}

/** Counts the entries for which (kind & mask) === bits. */
export function countKinds(first: number, end: number, mask: number, bits: number): number {
  const words = u32;
  let count = 0;
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    // Adds 1 on a match without a branch: only 0 - 1 sets the sign bit.
    count += (((words[entry + KIND]! & mask) ^ bits) - 1) >>> 31;
  }
  return count;
}

/** Sums the BYTES of the SIZED entries for which (kind & mask) === bits. */
export function sumBytes(first: number, end: number, mask: number, bits: number): number {
  const words = u32;
  let sum = 0;
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    if ((words[entry + KIND]! & (mask | SIZED)) === (bits | SIZED)) sum += words[entry + BYTES]!;
  }
  return sum;
}

/** Adds `flags` to the entries whose kind has the low byte `kind`: the type number with COPY and CONTROL. */
export function addFlags(first: number, end: number, kind: number, flags: number): void {
  const words = u32;
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    // The signed shift gives all ones on a match, otherwise 0.
    words[entry + KIND]! |= flags & ((((words[entry + KIND]! & KIND_BYTE) ^ kind) - 1) >> 31);
  }
}

/**
 * Samples each DELAY from `table`, u16[1024] quantiles, by the top ten bits of the random word. Stops at an entry that
 * draws the last quantile, because the caller samples those rare, long delays more finely.
 */
export function takeQuantiles(first: number, end: number, table: number): number {
  const words = u32;
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    const quantile = words[entry + RANDOM]! >>> 22;
    if (quantile === QUANTILE_ENTRIES - 1) return entry * 4;
    words[entry + DELAY] = getU16(table, quantile);
  }
  return end;
}

/** Copies the node ids in [first, end) whose bit is set in the bitset `marks` to `list`. Returns the list's end. */
export function keepMarked(first: number, end: number, marks: number, list: number): number {
  const words = u32;
  let next = list >>> 2;
  for (let at = first >>> 2; at < end >>> 2; at++) {
    const node = words[at]!;
    // To avoid a branch, every node is written, but the list only advances past a marked one.
    words[next] = node;
    next += (words[(marks >>> 2) + (node >>> 5)]! >>> node) & 1;
  }
  return next * 4;
}

/**
 * Stores the index of each sender's first edge in ROW, and its number of edges in DEGREE.
 * @param offsets u32[nodes + 1]; node n has the graph's edges from offsets[n] up to offsets[n + 1]
 */
export function readEdgeRows(first: number, end: number, offsets: number): void {
  const words = u32;
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    const at = (offsets >>> 2) + words[entry + FROM]!;
    words[entry + ROW] = words[at]!;
    words[entry + DEGREE] = words[at + 1]! - words[at]!;
  }
}

/**
 * Chooses each entry's EDGE among those that readEdgeRows found, by the same method as takeAnyPeers. Stops at an entry
 * whose sender has no edges, or whose choice may be biased.
 */
export function takeAnyEdges(first: number, end: number): number {
  const words = u32;
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    const word = words[entry + RANDOM]!;
    const degree = words[entry + DEGREE]!;
    if (Math.imul(word, degree) >>> 0 <= degree) return entry * 4;
    words[entry + EDGE] = words[entry + ROW]! + mulHigh(word, degree);
  }
  return end;
}

/** Sets each entry's receiver to the target of its edge. */
export function readTargets(first: number, end: number, targets: number): void {
  const words = u32;
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    words[entry + TO] = words[(targets >>> 2) + words[entry + EDGE]!]!;
  }
}

/** A node's position on the globe is a vector of length 2^14, so the dot product of two is in -DOT_MAX .. DOT_MAX. */
const DOT_MAX = 0x10000000;
/** Dot products are grouped into buckets of 2^15 values. */
const BUCKET_SHIFT = 15;
const LAST_BUCKET = 16384;

/**
 * Sets each DELAY from the distance between its two nodes, which the dot product of their positions measures.
 * @param places the nodes' positions, i16[4] each: x, y, z and padding
 * @param table u16 delays of a direct route, indexed by the BUCKET of the dot product
 * @param inflation u16[256] factors for detours, in units of 1/256; the top byte of PAIR_HASH chooses one
 */
export function takeDistances(
  first: number,
  end: number,
  places: number,
  table: number,
  inflation: number,
  firstKey: number,
  secondKey: number,
): void {
  const words = u32;
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    const from = words[entry + FROM]!;
    const to = words[entry + TO]!;
    const dot =
      getI16(places, from << 2) * getI16(places, to << 2) +
      getI16(places, (from << 2) + 1) * getI16(places, (to << 2) + 1) +
      getI16(places, (from << 2) + 2) * getI16(places, (to << 2) + 2);
    words[entry + BUCKET] = Math.min((dot + DOT_MAX) >>> BUCKET_SHIFT, LAST_BUCKET);
    words[entry + LOWER_ID] = Math.min(from, to);
    words[entry + HIGHER_ID] = Math.max(from, to);
  }
  const count = (end - first) >>> 2;
  // PAIR_HASH = hash(LOWER_ID, HIGHER_ID). The ids are sorted so that both directions get the same delay.
  mixWords(first + POST_RANDOM, first + POST_ROW, first + POST_RANDOM, count, firstKey, secondKey);
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    const factor = getU16(inflation, words[entry + PAIR_HASH]! >>> 24);
    const directDelay = getU16(table, words[entry + BUCKET]!);
    words[entry + DELAY] = Math.max(1, Math.imul(directDelay, factor) >>> 8);
  }
}

/** Writes each packed message's word into POST_ROW, and replaces its random word by its list, or by the sink. */
export function packMessages(
  first: number,
  end: number,
  receiversAt: number,
  payloadsAt: number,
  lists: number,
  shift: number,
  lossBelow: number,
): void {
  const words = u32;
  const sink = first + POST_SINK_LIST;
  const randoms = (first + POST_RANDOM) >>> 2;
  const rows = (first + POST_ROW) >>> 2;
  for (let i = 0; i < (end - first) >>> 2; i++) {
    const to = words[(receiversAt >>> 2) + i]! | 0;
    const lostMask = -Number(words[randoms + i]! < lossBelow);
    words[randoms + i] = (sink & lostMask) | ((lists + ((to >>> shift) << 4)) & ~lostMask);
    words[rows + i] = (to << 16) | words[(payloadsAt >>> 2) + i]!;
  }
}

/** Appends those words to their lists. Returns the first entry whose list has used up its chunk, or `end`. */
export function appendPacked(first: number, end: number): number {
  const words = u32;
  for (let entry = first >>> 2; entry < end >>> 2; entry++) {
    const list = words[entry + (POST_RANDOM >>> 2)]! >>> 2;
    const place = words[list + LIST_FREE]! | 0;
    if (place === (words[list + LIST_END]! | 0)) return entry * 4;
    words[list + LIST_FREE] = (place + 4) | 0;
    words[place >>> 2] = words[entry + (POST_ROW >>> 2)]!;
  }
  return end;
}
