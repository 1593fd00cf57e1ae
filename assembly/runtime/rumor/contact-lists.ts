/**
 * Holds "contacts" until they are due. A contact is a message of rumor spreading, packed into two u32 words:
 *
 *   CONTACT_TO     the receiver
 *   CONTACT_INFO   | sender (from bit senderShift) | tick within the stretch (from bit 2) | CARRIES | ASKS |
 *
 * ASKS means that the contact asks for the rumor, and CARRIES that it brings it. The sender of a contact that asks is
 * a "caller", and the contact that it gets back is an "answer".
 *
 * Contacts wait in the timing wheel, where each worker writes its own list for each tick and receiving shard. A list is
 * a header and a chain of fixed-size chunks. Its last chunk has room from LIST_FREE up to LIST_END.
 *
 * Time is divided into "stretches" of a few ticks. `post` puts a contact into the list for the first tick of the
 * stretch in which it is due, so that it writes to few lists at a time. When that stretch begins, dueContacts sorts its
 * contacts into one list for each tick, in the receiving worker's scratch memory.
 */
import { clear, div32, getU32, getU8, leadingZeros, loadU32, mul32, setU32, storeU32, toF64 } from "../../memory";
import { mixWords } from "../../kernels/random";
import {
  ASKS, CARRIES, CONTACT_BYTES, CONTACT_INFO, CONTACT_TO, DRAFT_FROM, DRAFT_KIND, DRAFT_RANDOM, DRAFT_TO, SORTED_LISTS,
} from "../layout/contacts";
import {
  CHUNK_BYTES, CURSORS_AT, DELAY_TABLE_AT, DELAY_TICKS, LISTS_AT, LISTS_BYTES, NEAR_END, NEAR_MASK, NODES, SCRATCH_AT,
  SHARD, SHARDS, SHARD_SCALE, STEP_TICKS, STRETCH_PLACES_AT, STRETCH_TICKS, TICK, WHEELS_AT, WORKER, WORKERS,
} from "../layout/context";
import { REDUNDANT } from "../layout/counters";
import { SCALE_SHIFT, SHARD_BLOCK_SHIFT } from "../layout/values";
import {
  CHUNKS_OWED, CHUNK_HEADER_BYTES, CHUNK_NEXT, CURSOR_BYTES, LIST_BYTES_SHIFT, LIST_END, LIST_FIRST, LIST_FREE,
  LIST_NOTE,
} from "../layout/wheel";
import { addArrived } from "../access";
import { append, clearList, giveBack, listOffset, place } from "../messages/wheel";
import { quantileDelay } from "../network/delay";
import { readLinesAhead } from "../nodes/ahead";
import { firstKey, secondKey } from "../numbers/short-random";

/** The position of the tick in CONTACT_INFO, above the two flags. */
const TICK_SHIFT: u32 = 2;

/** Address of the list of all contacts that are due now in this shard. The caller frees its chunks. */
export function dueContacts(c: u32): u32 {
  const tickInStretch = getU8(getU32(c, STRETCH_PLACES_AT), getU32(c, TICK) % getU32(c, STEP_TICKS));
  if (tickInStretch == 0) sortStretch(c);
  return getU32(c, SCRATCH_AT) + SORTED_LISTS + (tickInStretch << LIST_BYTES_SHIFT);
}

/**
 * Address of a u8 table whose entry i is the offset of the tick `now + i` within its stretch. It is a part of the table
 * of such offsets at STRETCH_PLACES_AT. Each step of simulated time, of STEP_TICKS ticks, begins a new stretch. So with
 * steps of 7 ticks and stretches of 3, that table repeats 0 1 2 0 1 2 0.
 */
function stretchOffsetsFromNow(c: u32): u32 {
  return getU32(c, STRETCH_PLACES_AT) + (getU32(c, TICK) % getU32(c, STEP_TICKS));
}
/** The position of the sender in CONTACT_INFO. The sender takes as few of the top bits as the largest node id needs. */
export function senderShift(c: u32): u32 {
  return leadingZeros((getU32(c, NODES) - 1) | 1);
}
/** The address at which a chunk's contacts end. All chunks of a list but the last are full. */
export function endOfChunk(c: u32, list: u32, chunk: u32): u32 {
  return getU32(chunk, CHUNK_NEXT) == 0 ? getU32(list, LIST_FREE) : chunk + getU32(c, CHUNK_BYTES);
}

/** Moves the contacts of a stretch from the lists of all workers into one list for each tick. */
function sortStretch(c: u32): void {
  clear(getU32(c, SCRATCH_AT) + SORTED_LISTS, getU32(c, STRETCH_TICKS) << LIST_BYTES_SHIFT);
  // Worker 0's list for this tick and shard. Those of the other workers follow, LISTS_BYTES apart.
  const firstWorkerList = getU32(c, WHEELS_AT) + listOffset(c, getU32(c, TICK), getU32(c, SHARD));
  for (let worker: u32 = 0; worker < getU32(c, WORKERS); worker++) {
    const list = firstWorkerList + mul32(worker, getU32(c, LISTS_BYTES));
    const keepsChunks = mayKeep(c, worker);
    let chunks: u32 = 0;
    for (let chunk = getU32(list, LIST_FIRST); chunk != 0; chunks++) {
      const next = getU32(chunk, CHUNK_NEXT);
      readLinesAhead(c, chunk, endOfChunk(c, list, chunk));
      sortChunk(c, chunk + CHUNK_HEADER_BYTES, endOfChunk(c, list, chunk));
      // To keep a chunk is to put it into this worker's own pool. giveBack takes the first and last of a chain.
      if (keepsChunks) giveBack(c, chunk, chunk);
      chunk = next;
    }
    // Answers to callers that have the rumor already are not stored. appendNear only counts them, in LIST_NOTE.
    addArrived(c, REDUNDANT, toF64(getU32(list, LIST_NOTE)));
    if (!keepsChunks) continue;
    clearList(list);
    const keptCountAt = keptAt(c, getU32(c, WORKER), worker);
    storeU32(keptCountAt, loadU32(keptCountAt) + chunks);
  }
}

/**
 * Whether this worker may add the chunks that it reads from worker `from` to its own pool of free chunks (giveBack).
 * That is faster, because they are in its CPU cache. But it must not drain the other's pool, so it may keep only a few
 * more than the other has kept from it. Beyond that, the other worker reclaims them.
 */
function mayKeep(c: u32, from: u32): bool {
  const worker = getU32(c, WORKER);
  const allowedImbalance = div32(CHUNKS_OWED, getU32(c, WORKERS));
  return loadU32(keptAt(c, worker, from)) <= loadU32(keptAt(c, from, worker)) + allowedImbalance;
}
/**
 * Address of the count of chunks that `worker` has kept from worker `from`. The counts use the memory of the wheel's
 * read cursors, which only ordinary messages need.
 */
function keptAt(c: u32, worker: u32, from: u32): u32 {
  const workers = getU32(c, WORKERS);
  // The cursors form a table of workers × workers. CURSORS_AT is this worker's row, so go back to the first row.
  const table = getU32(c, CURSORS_AT) - mul32(mul32(getU32(c, WORKER), workers), CURSOR_BYTES);
  return table + mul32(mul32(worker, workers) + from, CURSOR_BYTES);
}

/** Copies the contacts at the addresses [start, end) into the lists of their ticks. */
function sortChunk(c: u32, start: u32, end: u32): void {
  const lists = getU32(c, SCRATCH_AT) + SORTED_LISTS;
  // Selects the tick in CONTACT_INFO: the bits below the sender and above the flags. As the tick starts at bit 2,
  // `info & tickMask` is tick * 4. A list header has 16 bytes, so `(info & tickMask) << 2` is the offset of its list.
  const tickMask = (0xffffffff >>> (32 - senderShift(c))) & ~(ASKS | CARRIES);
  // sortUntilFull copies most contacts. The loop's body copies each one at which it stops, and `append` adds a chunk.
  for (
    let contact = sortUntilFull(lists, tickMask, start, end);
    contact < end;
    contact = sortUntilFull(lists, tickMask, contact + CONTACT_BYTES, end)
  ) {
    const sorted = append(c, lists + ((getU32(contact, CONTACT_INFO) & tickMask) << 2), CONTACT_BYTES);
    setU32(sorted, CONTACT_TO, getU32(contact, CONTACT_TO));
    setU32(sorted, CONTACT_INFO, getU32(contact, CONTACT_INFO));
  }
}
/**
 * The fast path of sortChunk: copies contacts for as long as their lists have room.
 * @returns the first contact that needs a new chunk, or `end`
 */
function sortUntilFull(lists: u32, tickMask: u32, start: u32, end: u32): u32 {
  for (let contact = start; contact < end; contact += CONTACT_BYTES) {
    const info = getU32(contact, CONTACT_INFO);
    const list = lists + ((info & tickMask) << 2);
    const sorted = getU32(list, LIST_FREE);
    if (sorted == getU32(list, LIST_END)) return contact;
    setU32(list, LIST_FREE, sorted + CONTACT_BYTES);
    setU32(sorted, CONTACT_TO, getU32(contact, CONTACT_TO));
    setU32(sorted, CONTACT_INFO, info);
  }
  return end;
}

/**
 * Sends `count` "drafts", contacts that the caller has listed in the scratch, each with a delay of its own.
 *
 * Drafts are stored as columns of u32. A draft is the address of its cell in the first column, and each DRAFT_ constant
 * is a column's byte offset. addDelays overwrites two columns:
 *
 *   column         before addDelays                after
 *   DRAFT_TO       the receiver
 *   DRAFT_FROM     the sender
 *   DRAFT_KIND     the flags ASKS and CARRIES      the whole CONTACT_INFO
 *   DRAFT_RANDOM   a random word for the delay     the ticks until the stretch in which it is due
 *
 * Each pass over the drafts is a separate loop, so that its variables stay in registers.
 */
export function post(c: u32, count: u32): void {
  const drafts = getU32(c, SCRATCH_AT);
  const end = drafts + (count << 2);
  // Give each draft a random word, which chooses its delay. Without a table, the word 0 chooses the constant delay.
  if (getU32(c, DELAY_TABLE_AT) == 0) clear(drafts + DRAFT_RANDOM, count << 2);
  else mixWords(drafts + DRAFT_RANDOM, drafts + DRAFT_FROM, drafts + DRAFT_TO, count, firstKey(c), secondKey(c));
  addDelays(c, drafts, end);
  // appendNear stores most drafts. The loop's body stores each one at which it stops, in room that `place` reserves.
  for (let draft = appendNear(c, drafts, end); draft < end; draft = appendNear(c, draft + 4, end)) {
    const contact = place(c, loadU32(draft + DRAFT_TO), loadU32(draft + DRAFT_RANDOM));
    setU32(contact, CONTACT_TO, loadU32(draft + DRAFT_TO));
    // A draft with neither flag is an answer to a caller that has the rumor already. The lists beyond NEAR_END have no
    // counter for those, so it is sent as an ordinary answer, with CARRIES.
    const info = loadU32(draft + DRAFT_KIND);
    setU32(contact, CONTACT_INFO, (info & ASKS) == 0 ? info | CARRIES : info);
  }
}

/** Overwrites each draft's DRAFT_RANDOM with the ticks until its stretch, and its DRAFT_KIND with its CONTACT_INFO. */
function addDelays(c: u32, drafts: u32, end: u32): void {
  // The table lists the quantiles of the delay. For a constant delay, the context's word DELAY_TICKS is its only entry.
  const table = getU32(c, DELAY_TABLE_AT) == 0 ? c + (DELAY_TICKS << 2) : getU32(c, DELAY_TABLE_AT);
  const stretchOffsets = stretchOffsetsFromNow(c);
  const shift = senderShift(c);
  for (let draft = drafts; draft < end; draft += 4) {
    const delay = quantileDelay(c, table, 0, loadU32(draft + DRAFT_RANDOM));
    const tickInStretch = getU8(stretchOffsets, delay);
    storeU32(draft + DRAFT_RANDOM, delay - tickInStretch);
    const senderBits: u32 = loadU32(draft + DRAFT_FROM) << shift;
    storeU32(draft + DRAFT_KIND, senderBits | (tickInStretch << TICK_SHIFT) | loadU32(draft + DRAFT_KIND));
  }
}

/**
 * The fast path of `post`: stores drafts for as long as their lists have room and their ticks are "near". Only ticks
 * before NEAR_END have lists of their own, in a ring of NEAR_MASK + 1 ticks. Later ticks share coarser lists.
 * @returns the first draft that needs a new chunk or is not near, or `end`
 */
function appendNear(c: u32, first: u32, end: u32): u32 {
  const tick = getU32(c, TICK);
  const nearEnd = getU32(c, NEAR_END);
  const lists = getU32(c, LISTS_AT);
  const mask = getU32(c, NEAR_MASK);
  const shards = getU32(c, SHARDS);
  const scale = getU32(c, SHARD_SCALE);
  for (let draft = first; draft < end; draft += 4) {
    const to = loadU32(draft + DRAFT_TO);
    const due = tick + loadU32(draft + DRAFT_RANDOM);
    if (due >= nearEnd) return draft;
    // The receiver's shard is proportional to its id. A fixed-point product avoids a division.
    const shard: u32 = mul32(to >>> SHARD_BLOCK_SHIFT, scale) >>> SCALE_SHIFT;
    const list = lists + ((mul32(due & mask, shards) + shard) << LIST_BYTES_SHIFT);
    const contact = getU32(list, LIST_FREE);
    const info = loadU32(draft + DRAFT_KIND);
    // A draft with neither flag is an answer to a caller that has the rumor already. It is only counted.
    if ((info & (ASKS | CARRIES)) == 0) {
      setU32(list, LIST_NOTE, getU32(list, LIST_NOTE) + 1);
      continue;
    }
    if (contact == getU32(list, LIST_END)) return draft;
    setU32(list, LIST_FREE, contact + CONTACT_BYTES);
    setU32(contact, CONTACT_TO, to);
    setU32(contact, CONTACT_INFO, info);
  }
  return end;
}
