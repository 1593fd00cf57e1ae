/**
 * Samples one weighted peer per node for a strip of 128 consecutive nodes, using alias tables (alias.ts). One random
 * word picks a column of the table uniformly, and a second chooses between that column's two items.
 *
 * Uniform picks use Lemire's method: the high word of the 64-bit product `word * n` is the result. A low word below
 * rejectBelow(n) would bias it. Such a sample is rejected: it is set to NO_PEER (all ones) for the caller to retry.
 * The high word is computed with doubles, as (product - low word) / 2^32, rounded to remove their error.
 *
 * A name that is `at` or ends in `At` is a byte address. `slot` says which of a node's peers is being sampled.
 * TypeScript version of assembly/kernels/weighted-strips.ts.
 */
import { aliasItem } from "./alias.js";
import { u32 } from "./memory.js";
import { NO_PEER, STRIP_NODES } from "./peer-sampling.js";
import { rawWords, rejectBelow } from "./random.js";

/** Random stream ids for the column, the choice within it, and the member of a group. The low byte is the slot. */
const COLUMN_STREAM = 0x80000000;
const CHOICE_STREAM = 0x90000000;
const MEMBER_STREAM = 0xa0000000;

const STRIP_BYTES = STRIP_NODES * 4;
/** Each column of an alias table is two u32. */
const COLUMN_BYTES = 8;
/** The top bit. With it flipped in both operands, a signed comparison orders them as unsigned words. */
const FLIP = 0x80000000;
const TWO_TO_MINUS_32 = 2 ** -32;

/**
 * Fills u32[STRIP_NODES] at `at` with items sampled from an alias table.
 * @param wordsAt u32[2 * STRIP_NODES] of scratch space for random words; may begin at `at`
 * @param width 0 if the items are node ids, in which case a node's own id is rejected too. Otherwise the nodes lie on a
 *   torus of this width, and the items are offsets from a node to its peer.
 * @returns true when any is NO_PEER
 */
export function sampleItems(
  at: number,
  wordsAt: number,
  strip: number,
  tableAt: number,
  columns: number,
  width: number,
  seed: number,
  slot: number,
  tick: number,
): boolean {
  rawWords(wordsAt, STRIP_NODES, seed, COLUMN_STREAM | slot, tick, strip);
  rawWords(wordsAt + STRIP_BYTES, STRIP_NODES, seed, CHOICE_STREAM | slot, tick, strip);
  const words = u32;
  const outputIndex = at >>> 2;
  const randomIndex = wordsAt >>> 2;
  const columnsOver2To32 = columns * TWO_TO_MINUS_32;
  const rejectFlipped = rejectBelow(columns) ^ FLIP;
  // Node i of the strip must not get the item firstOwnId + i * ownIdStride, which is its own id. On a torus no item is
  // ruled out: the expression is then always NO_PEER, which equals no item. This saves a branch in the loop.
  const firstOwnId = width === 0 ? strip * STRIP_NODES : NO_PEER;
  const ownIdStride = width === 0 ? 1 : 0;
  let anyRejected = 0;
  for (let i = 0; i < STRIP_NODES; i++) {
    const columnWord = words[randomIndex + i]!;
    const low = Math.imul(columnWord, columns);
    // The high word of columnWord * columns.
    const column = (columnWord * columnsOver2To32 - (low >>> 0) * TWO_TO_MINUS_32 + 0.5) >>> 0;
    const item = aliasItem(tableAt, column, words[randomIndex + i + STRIP_NODES]!);
    const isBiased = +((low ^ FLIP) < rejectFlipped);
    const isSelf = +(item === firstOwnId + i * ownIdStride);
    // All ones (NO_PEER) if either flag is 1, and otherwise 0. Arithmetic on the flags avoids a branch.
    const rejectMask = -(isBiased | isSelf);
    words[outputIndex + i] = item | rejectMask;
    anyRejected |= rejectMask;
  }
  return anyRejected !== 0;
}

/**
 * Fills u32[STRIP_NODES] at `at` with peers sampled by group, or NO_PEER where a sample would be biased.
 * @param groupsAt the group (rack, data centre) of each node
 * @param startsAt where each group starts in `membersAt`, the node ids sorted by group
 * @param tablesAt for each group, an alias table of the groups that its members call
 * @param wordsAt u32[3 * STRIP_NODES] of scratch space for random words; must not overlap `at`
 * @returns true when any is NO_PEER
 */
export function sampleMembers(
  at: number,
  wordsAt: number,
  strip: number,
  groupsAt: number,
  startsAt: number,
  membersAt: number,
  tablesAt: number,
  groups: number,
  seed: number,
  slot: number,
  tick: number,
): boolean {
  rawWords(wordsAt, STRIP_NODES, seed, COLUMN_STREAM | slot, tick, strip);
  rawWords(wordsAt + STRIP_BYTES, STRIP_NODES, seed, CHOICE_STREAM | slot, tick, strip);
  rawWords(wordsAt + 2 * STRIP_BYTES, STRIP_NODES, seed, MEMBER_STREAM | slot, tick, strip);
  const words = u32;
  const outputIndex = at >>> 2;
  const randomIndex = wordsAt >>> 2;
  let isRejected = false;
  for (let i = 0; i < STRIP_NODES; i++) {
    const peer = sampledMember(
      strip * STRIP_NODES + i,
      groupsAt,
      startsAt,
      membersAt,
      tablesAt,
      groups,
      words[randomIndex + i]!,
      words[randomIndex + i + STRIP_NODES]!,
      words[randomIndex + i + 2 * STRIP_NODES]!,
    );
    words[outputIndex + i] = peer;
    if (peer === NO_PEER) isRejected = true;
  }
  return isRejected;
}

/**
 * Picks a peer for `node` from three random words. The first two pick a group from the alias table of the node's own
 * group. `memberWord` then picks a member of that group uniformly, but never `node`. Returns NO_PEER on rejection.
 */
export function sampledMember(
  node: number,
  groupsAt: number,
  startsAt: number,
  membersAt: number,
  tablesAt: number,
  groups: number,
  columnWord: number,
  choiceWord: number,
  memberWord: number,
): number {
  const words = u32;
  const low = Math.imul(columnWord, groups) >>> 0;
  // rejectBelow(n) is less than n, so the first comparison nearly always saves its division.
  if (low < groups && low < rejectBelow(groups)) return NO_PEER;
  const column = ((columnWord * groups - low) * TWO_TO_MINUS_32 + 0.5) >>> 0;
  const ownGroup = words[(groupsAt >>> 2) + node]!;
  const group = aliasItem(tablesAt + ownGroup * groups * COLUMN_BYTES, column, choiceWord);
  const start = words[(startsAt >>> 2) + group]!;
  const isOwnGroup = +(group === ownGroup);
  const candidates = words[(startsAt >>> 2) + group + 1]! - start - isOwnGroup;
  const lowProduct = Math.imul(memberWord, candidates) >>> 0;
  if (lowProduct < candidates && lowProduct < rejectBelow(candidates)) return NO_PEER;
  const place = ((memberWord * candidates - lowProduct) * TWO_TO_MINUS_32 + 0.5) >>> 0;
  const cell = (membersAt >>> 2) + start + place;
  const peer = words[cell]!;
  // A group's members are in order of id. To skip the node itself, a pick at or after it moves on by one.
  return words[cell + (isOwnGroup & +(peer >= node))]!;
}
