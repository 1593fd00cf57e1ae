/**
 * Stores contacts (compact calls and answers; see contacts.ts) in the timing wheel. A "draft" is one not yet sent.
 * All contacts due in one window of ticks ("stretch") go into the list for its first tick, so that few lists are
 * written at a time. The receiver then sorts them by tick, within its own cache.
 *
 * A contact is two words: CONTACT_TO, the receiver, and CONTACT_INFO, which is
 * (sender << senderShift) | (tick within the stretch << 2) | the flags ASKS and CARRIES.
 * A list is a 16-byte header and a chain of chunks.
 *
 * Drafts are stored in columns in the scratch, 4 bytes apart: `draft + DRAFT_X` is a draft's word in column X.
 * addDelays reuses two columns. After it, DRAFT_RANDOM holds a delay, and DRAFT_KIND the finished CONTACT_INFO.
 * `c` is the address of the worker's context (layout/context.ts).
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
  CHUNKS_OWED, CHUNK_HEADER_BYTES, CHUNK_NEXT, CURSOR_BYTES, LIST_END, LIST_FIRST, LIST_FREE, LIST_NOTE,
} from "../layout/wheel";
import { addArrived } from "../access";
import { append, clearList, giveBack, listOffset, place } from "../messages/wheel";
import { quantileDelay } from "../network/delay";
import { readLinesAhead } from "../nodes/ahead";
import { firstKey, secondKey } from "../numbers/short-random";

/** Address of the list of all contacts that are due in this shard. The caller frees its chunks. */
export function dueContacts(c: u32): u32 {
  const tickInStretch = getU8(getU32(c, STRETCH_PLACES_AT), getU32(c, TICK) % getU32(c, STEP_TICKS));
  if (tickInStretch == 0) sortStretch(c);
  return getU32(c, SCRATCH_AT) + SORTED_LISTS + (tickInStretch << 4);
}

/** Address of a table with the offset of this and each following tick within its stretch. */
function stretchOffsetsFromNow(c: u32): u32 {
  return getU32(c, STRETCH_PLACES_AT) + (getU32(c, TICK) % getU32(c, STEP_TICKS));
}
/** Bit position of the sender in a contact's second word. */
export function senderShift(c: u32): u32 {
  return leadingZeros((getU32(c, NODES) - 1) | 1);
}
export function endOfChunk(c: u32, list: u32, chunk: u32): u32 {
  return getU32(chunk, CHUNK_NEXT) == 0 ? getU32(list, LIST_FREE) : chunk + getU32(c, CHUNK_BYTES);
}

/** Moves the contacts of a stretch from the lists of all workers into one list for each tick. */
function sortStretch(c: u32): void {
  clear(getU32(c, SCRATCH_AT) + SORTED_LISTS, getU32(c, STRETCH_TICKS) << 4);
  // Worker 0's list for this tick and shard. Those of the other workers follow, LISTS_BYTES apart.
  const firstWorkerList = getU32(c, WHEELS_AT) + listOffset(c, getU32(c, TICK), getU32(c, SHARD));
  for (let worker: u32 = 0; worker < getU32(c, WORKERS); worker++) {
    const list = firstWorkerList + mul32(worker, getU32(c, LISTS_BYTES));
    const keepsChunks = mayKeep(c, worker);
    let chunks: u32 = 0;
    for (let chunk = getU32(list, LIST_FIRST); chunk != 0; chunks++) {
      const next = getU32(chunk, CHUNK_NEXT);
      readLinesAhead(c, chunk, endOfChunk(c, list, chunk));
      sortRun(c, chunk + CHUNK_HEADER_BYTES, endOfChunk(c, list, chunk));
      if (keepsChunks) giveBack(c, chunk, chunk);
      chunk = next;
    }
    // LIST_NOTE counts the redundant answers that appendNear did not store.
    addArrived(c, REDUNDANT, toF64(getU32(list, LIST_NOTE)));
    if (!keepsChunks) continue;
    clearList(list);
    const keptCountAt = keptAt(c, getU32(c, WORKER), worker);
    storeU32(keptCountAt, loadU32(keptCountAt) + chunks);
  }
}

/**
 * Whether this worker may keep the chunks that it read from another worker, which are now in its cache. If the exchange
 * between the two has become too unbalanced, the other worker reclaims them instead.
 */
function mayKeep(c: u32, from: u32): bool {
  const worker = getU32(c, WORKER);
  const allowedImbalance = div32(CHUNKS_OWED, getU32(c, WORKERS));
  return loadU32(keptAt(c, worker, from)) <= loadU32(keptAt(c, from, worker)) + allowedImbalance;
}
/**
 * Address of the count of chunks that `worker` has kept from worker `from`. It reuses the cursors, which contacts
 * do not need.
 */
function keptAt(c: u32, worker: u32, from: u32): u32 {
  const workers = getU32(c, WORKERS);
  // The cursors form a table of workers × workers. CURSORS_AT is this worker's row, so go back to the first row.
  const table = getU32(c, CURSORS_AT) - mul32(mul32(getU32(c, WORKER), workers), CURSOR_BYTES);
  return table + mul32(mul32(worker, workers) + from, CURSOR_BYTES);
}

/** Copies the contacts at the addresses [start, end) into the lists of their ticks. */
function sortRun(c: u32, start: u32, end: u32): void {
  const lists = getU32(c, SCRATCH_AT) + SORTED_LISTS;
  // These bits hold the tick within the stretch, times 4. Shifted by 2, they are the byte offset of its list.
  const tickBits = (0xffffffff >>> (32 - senderShift(c))) & ~(ASKS | CARRIES);
  for (let m = sortUntilFull(lists, tickBits, start, end); m < end; m = sortUntilFull(lists, tickBits, m + CONTACT_BYTES, end)) {
    const sorted = append(c, lists + ((getU32(m, CONTACT_INFO) & tickBits) << 2), CONTACT_BYTES);
    setU32(sorted, CONTACT_TO, getU32(m, CONTACT_TO));
    setU32(sorted, CONTACT_INFO, getU32(m, CONTACT_INFO));
  }
}
/**
 * The fast path of sortRun.
 * @returns the first contact that needs a new chunk
 */
function sortUntilFull(lists: u32, tickBits: u32, start: u32, end: u32): u32 {
  for (let m = start; m < end; m += CONTACT_BYTES) {
    const word = getU32(m, CONTACT_INFO);
    const list = lists + ((word & tickBits) << 2);
    const sorted = getU32(list, LIST_FREE);
    if (sorted == getU32(list, LIST_END)) return m;
    setU32(list, LIST_FREE, sorted + CONTACT_BYTES);
    setU32(sorted, CONTACT_TO, getU32(m, CONTACT_TO));
    setU32(sorted, CONTACT_INFO, word);
  }
  return end;
}

/**
 * Puts the drafts into the wheel, each with a delay of its own. The loops are separate and call nothing, so that their
 * variables stay in registers.
 */
export function post(c: u32, count: u32): void {
  const drafts = getU32(c, SCRATCH_AT);
  const end = drafts + (count << 2);
  // Give each draft a random word, which chooses its delay. A constant delay needs the word 0.
  if (getU32(c, DELAY_TABLE_AT) == 0) clear(drafts + DRAFT_RANDOM, count << 2);
  else mixWords(drafts + DRAFT_RANDOM, drafts + DRAFT_FROM, drafts + DRAFT_TO, count, firstKey(c), secondKey(c));
  addDelays(c, drafts, end);
  // DRAFT_RANDOM is now the delay. appendNear stores most drafts, and the loop's body each one at which it stops.
  for (let draft = appendNear(c, drafts, end); draft < end; draft = appendNear(c, draft + 4, end)) {
    const m = place(c, loadU32(draft + DRAFT_TO), loadU32(draft + DRAFT_RANDOM));
    setU32(m, CONTACT_TO, loadU32(draft + DRAFT_TO));
    // A draft with neither flag is a redundant answer, which appendNear only counts. Lists of later blocks have no
    // such counter, so here it is sent with CARRIES, like every contact that does not ask.
    const word = loadU32(draft + DRAFT_KIND);
    setU32(m, CONTACT_INFO, (word & ASKS) == 0 ? word | CARRIES : word);
  }
}

/** Overwrites each draft's DRAFT_RANDOM with the ticks until its stretch, and its DRAFT_KIND with its CONTACT_INFO. */
function addDelays(c: u32, drafts: u32, end: u32): void {
  // A constant delay is a table with one entry.
  const table = getU32(c, DELAY_TABLE_AT) == 0 ? c + (DELAY_TICKS << 2) : getU32(c, DELAY_TABLE_AT);
  const stretchOffsets = stretchOffsetsFromNow(c);
  const shift = senderShift(c);
  for (let draft = drafts; draft < end; draft += 4) {
    const delay = quantileDelay(c, table, 0, loadU32(draft + DRAFT_RANDOM));
    const tickInStretch = getU8(stretchOffsets, delay);
    storeU32(draft + DRAFT_RANDOM, delay - tickInStretch);
    storeU32(draft + DRAFT_KIND, (loadU32(draft + DRAFT_FROM) << shift) | (tickInStretch << 2) | loadU32(draft + DRAFT_KIND));
  }
}

/**
 * The fast path of `place`, which reserves room for a message in the wheel.
 * @returns the first draft that needs a new chunk or a later block
 */
function appendNear(c: u32, first: u32, end: u32): u32 {
  const tick = getU32(c, TICK);
  const nearBlockEnd = getU32(c, NEAR_END);
  const lists = getU32(c, LISTS_AT);
  const mask = getU32(c, NEAR_MASK);
  const shards = getU32(c, SHARDS);
  const scale = getU32(c, SHARD_SCALE);
  for (let draft = first; draft < end; draft += 4) {
    const to = loadU32(draft + DRAFT_TO);
    const due = tick + loadU32(draft + DRAFT_RANDOM);
    if (due >= nearBlockEnd) return draft;
    // The list for the due tick and the receiver's shard, computed as in listOffset and shardOf.
    const list = lists + ((mul32(due & mask, shards) + (mul32(to >>> SHARD_BLOCK_SHIFT, scale) >>> SCALE_SHIFT)) << 4);
    const m = getU32(list, LIST_FREE);
    const word = loadU32(draft + DRAFT_KIND);
    // A draft with neither flag is an answer to a caller that has the rumor already. It is only counted.
    if ((word & (ASKS | CARRIES)) == 0) {
      setU32(list, LIST_NOTE, getU32(list, LIST_NOTE) + 1);
      continue;
    }
    if (m == getU32(list, LIST_END)) return draft;
    setU32(list, LIST_FREE, m + CONTACT_BYTES);
    setU32(m, CONTACT_TO, to);
    setU32(m, CONTACT_INFO, word);
  }
  return end;
}
