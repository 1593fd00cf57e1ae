/**
 * Swaps random entries between two full peer sampling views. A view is stored as a "row": u32[slots] of peer ids,
 * followed by their u16 ages. First shuffleFronts makes a "list" of random slots for each node of a batch. Then
 * swapListed exchanges the listed entries of two rows. The exported functions take rows and lists as byte addresses.
 * TypeScript version of assembly/kernels/view-swaps.ts.
 */
import { getU8, setU8, u16, u32 } from "./memory.js";
import { threefry, threefrySecond } from "./random.js";
import { acceptedWord } from "./shuffle-words.js";
import { slotOf } from "./view-rows.js";

/** The lists of a batch are interleaved: position i of the list of its n-th node is byte i * BATCH_NODES + n. */
const BATCH_NODES = 64;
/** The whole lists of a batch, interleaved, and each node's two random words. */
const UNSHUFFLED = Uint8Array.from({ length: 128 * BATCH_NODES }, (_, at) => at / BATCH_NODES);
const wholeLists = new Uint8Array(128 * BATCH_NODES);
const randomWords = new Int32Array(2 * BATCH_NODES);

/**
 * Fills positions from .. to - 1 of each node's list with distinct random slots out of from .. size - 1.
 * @param listsAt u8[to * 64], the interleaved lists
 * @param workAt  u32[128] of scratch space, whose final contents differ between backends
 * @param nodesAt u32[64], the nodes of the batch
 * @param size    the number of slots in a row
 * @param purpose the id of the random stream
 */
export function shuffleFronts(
  listsAt: number,
  _workAt: number,
  nodesAt: number,
  from: number,
  to: number,
  size: number,
  seed: number,
  purpose: number,
  round: number,
): void {
  wholeLists.set(UNSHUFFLED);
  for (let position = from; position < to; position++) {
    const bound = size - position;
    if (((position - from) & 3) === 0)
      drawWords(nodesAt >>> 2, bound, seed | 0, purpose | ((position - from) >> 2), round);
    for (let n = 0; n < BATCH_NODES; n++) {
      const word = randomWords[n]!;
      // The high half of the 64-bit product word * bound.
      const distance =
        (Math.imul(word >>> 16, bound) + (Math.imul(word & 0xffff, bound) >>> 16)) >>> 16;
      const at = (position << 6) | n;
      const target = (at + (distance << 6)) | 0;
      randomWords[n] = Math.imul(word, bound);
      setU8(listsAt, at, wholeLists[target]!);
      wholeLists[target] = wholeLists[at]!;
    }
  }
}

/** Draws each node's word for four positions. Threefry yields two, and an odd `purpose` takes the second. */
function drawWords(
  nodes: number,
  bound: number,
  seed: number,
  purpose: number,
  round: number,
): void {
  for (let n = 0; n < BATCH_NODES; n++) {
    const node = u32[nodes + n]! | 0;
    const word =
      purpose & 1 ? randomWords[BATCH_NODES + n]! : threefry(seed, purpose, round, node) | 0;
    randomWords[BATCH_NODES + n] = threefrySecond();
    randomWords[n] = acceptedWord(word, bound, seed, purpose, round, node);
  }
}

/**
 * `marks` lets wouldGetDuplicate skip most searches of a row. Each call writes its own number to marks[id % MARKS] for
 * every id of the row. An id whose cell has another number is thus not in the row, and the table needs no clearing.
 */
const MARKS = 4096;
const marks = new Int32Array(MARKS);
let callNumber = 0;

/**
 * Swaps `count` listed entries of two full rows, unless either row already contains an id that it would receive.
 * The WASM version also declines if only the low 16 bits match, so a caller must not tell the two cases apart.
 * As in Cyclon, the owner of `row` drops its entry for the peer, and sends its own id with age 0 in its place.
 * @param list     the slots of `row` to swap: positions 1 .. count - 1 from shuffleFronts. Position 0 is set here.
 * @param peerList the slots of `peerRow` to swap: positions 0 .. count - 1 from shuffleFronts
 * @param slotOfPeer the slot of `row` that holds the peer; it is always swapped
 * @param id       the id of the node that owns `row`
 * @returns 1 after a swap, and 0 when the rows stay as they were
 */
export function swapListed(
  row: number,
  peerRow: number,
  slots: number,
  list: number,
  peerList: number,
  count: number,
  slotOfPeer: number,
  id: number,
): number {
  const words = u32;
  const halfWords = u16;
  const rowWord = row >>> 2;
  const peerRowWord = peerRow >>> 2;
  // The lists are interleaved, so the byte offset of a position advances in steps of BATCH_NODES.
  const listEnd = count * BATCH_NODES;
  // The list starts with `slotOfPeer`, and the rest must be a uniform sample of the other slots. shuffleFronts ran
  // before that slot was known, and left out slot 0 instead, so slot 0 stands in for it. If the peer is in slot 5,
  // [_, 3, 5, 2] becomes [5, 3, 0, 2].
  setU8(list, 0, slotOfPeer);
  for (let offset = BATCH_NODES; offset < listEnd; offset += BATCH_NODES)
    if (getU8(list, offset) === slotOfPeer) setU8(list, offset, 0);
  // Put `id` into the row only for the first duplicate test, because the swap may still be refused.
  const replaced = words[rowWord + slotOfPeer]!;
  words[rowWord + slotOfPeer] = id;
  const peerWouldGetDuplicate = wouldGetDuplicate(peerRowWord, slots, rowWord, list, listEnd);
  words[rowWord + slotOfPeer] = replaced;
  if (peerWouldGetDuplicate || wouldGetDuplicate(rowWord, slots, peerRowWord, peerList, listEnd))
    return 0;
  // The ages begin after the ids. Doubling turns an index of `u32` into one of `u16`.
  const ages = 2 * (rowWord + slots);
  const peerAges = 2 * (peerRowWord + slots);
  words[rowWord + slotOfPeer] = id;
  halfWords[ages + slotOfPeer] = 0;
  for (let offset = 0; offset < listEnd; offset += BATCH_NODES) {
    const slot = getU8(list, offset);
    const peerSlot = getU8(peerList, offset);
    const sentId = words[rowWord + slot]!;
    const age = halfWords[ages + slot]!;
    words[rowWord + slot] = words[peerRowWord + peerSlot]!;
    halfWords[ages + slot] = halfWords[peerAges + peerSlot]!;
    words[peerRowWord + peerSlot] = sentId;
    halfWords[peerAges + peerSlot] = age;
  }
  return 1;
}

/**
 * Whether row `taker` already contains an id from the listed slots of row `giver`. Both are indexes of `u32`.
 * @param listEnd the byte offset at which `list` ends
 */
function wouldGetDuplicate(
  taker: number,
  slots: number,
  giver: number,
  list: number,
  listEnd: number,
): boolean {
  const words = u32;
  const mark = (callNumber = (callNumber + 1) | 0);
  for (let at = taker; at < taker + slots; at++) marks[words[at]! & (MARKS - 1)] = mark;
  for (let offset = 0; offset < listEnd; offset += BATCH_NODES) {
    const id = words[giver + getU8(list, offset)]!;
    // Ids can share a mark, so confirm it with a search. slotOf returns `slots` if the id is not in the row.
    if (marks[id & (MARKS - 1)] === mark && slotOf(taker << 2, slots, id) < slots) return true;
  }
  return false;
}
