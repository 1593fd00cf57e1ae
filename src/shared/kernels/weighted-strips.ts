/**
 * Samples one weighted peer per node for a strip of 128 consecutive nodes, using alias tables (alias.ts). Rejected
 * samples are set to NO_PEER for the caller to retry.
 * TypeScript version of assembly/kernels/weighted-strips.ts.
 */
import { aliasItem } from "./alias.js";
import { u32 } from "./memory.js";
import { NO_PEER, STRIP_NODES } from "./peer-sampling.js";
import { rawWords, rejectBelow } from "./random.js";

/** Random stream ids for the alias column, its threshold test and the group member. The low byte is the peer's slot. */
const STREAM = 0x80000000;
const CHOICE = 0x90000000;
const MEMBER = 0xa0000000;

const STRIP_BYTES = STRIP_NODES * 4;
/** The top bit, which turns an unsigned comparison into a signed one. */
const FLIP = 0x80000000;
const TWO_TO_MINUS_32 = 2 ** -32;

/**
 * Fills u32[STRIP_NODES] with samples from an alias table. A sample is rejected if it would be biased.
 * @param width of the torus on which the samples are steps. 0: they are node ids, and a node's own id is rejected
 * @param wordsAt u32[2 * STRIP_NODES], may begin at `at`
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
  rawWords(wordsAt, STRIP_NODES, seed, STREAM | slot, tick, strip);
  rawWords(wordsAt + STRIP_BYTES, STRIP_NODES, seed, CHOICE | slot, tick, strip);
  const words = u32;
  const first = at >>> 2;
  const randomWords = wordsAt >>> 2;
  const ratio = columns * TWO_TO_MINUS_32;
  const rejectFlipped = rejectBelow(columns) ^ FLIP;
  // self + i * step is the id of the strip's node i. On a torus it stays NO_PEER, which equals no sample.
  const self = width === 0 ? strip * STRIP_NODES : NO_PEER;
  const step = width === 0 ? 1 : 0;
  let anyRejected = 0;
  for (let i = 0; i < STRIP_NODES; i++) {
    const word = words[randomWords + i]!;
    const low = Math.imul(word, columns);
    // The high word of the product: subtracting the exact low word and rounding removes the error of the double.
    const column = (word * ratio - (low >>> 0) * TWO_TO_MINUS_32 + 0.5) >>> 0;
    const item = aliasItem(tableAt, column, words[randomWords + i + STRIP_NODES]!);
    // All ones (NO_PEER) if the sample is biased or is the node itself, otherwise 0. `+` of a boolean avoids a branch.
    const rejectMask = -(+((low ^ FLIP) < rejectFlipped) | +(item === self + i * step));
    words[first + i] = item | rejectMask;
    anyRejected |= rejectMask;
  }
  return anyRejected !== 0;
}

/**
 * Fills u32[STRIP_NODES] at `at` with peers sampled by group, or NO_PEER where a sample would be biased.
 * @param groupsAt the group (rack, data centre) of each node
 * @param startsAt where each group starts in `membersAt`, the node ids sorted by group
 * @param tablesAt for each group, an alias table of the groups that its members call
 * @param wordsAt u32[3 * STRIP_NODES]; must not overlap `at`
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
  rawWords(wordsAt, STRIP_NODES, seed, STREAM | slot, tick, strip);
  rawWords(wordsAt + STRIP_BYTES, STRIP_NODES, seed, CHOICE | slot, tick, strip);
  rawWords(wordsAt + 2 * STRIP_BYTES, STRIP_NODES, seed, MEMBER | slot, tick, strip);
  const words = u32;
  const first = at >>> 2;
  const randomWords = wordsAt >>> 2;
  let isRejected = false;
  for (let i = 0; i < STRIP_NODES; i++) {
    const peer = sampledMember(
      strip * STRIP_NODES + i,
      groupsAt,
      startsAt,
      membersAt,
      tablesAt,
      groups,
      words[randomWords + i]!,
      words[randomWords + i + STRIP_NODES]!,
      words[randomWords + i + 2 * STRIP_NODES]!,
    );
    words[first + i] = peer;
    if (peer === NO_PEER) isRejected = true;
  }
  return isRejected;
}

/** Picks a group with `word` and `choice`, then a member with `placeWord`. Returns NO_PEER on rejection. */
export function sampledMember(
  node: number,
  groupsAt: number,
  startsAt: number,
  membersAt: number,
  tablesAt: number,
  groups: number,
  word: number,
  choice: number,
  placeWord: number,
): number {
  const words = u32;
  const low = Math.imul(word, groups) >>> 0;
  if (low < groups && low < rejectBelow(groups)) return NO_PEER;
  const column = ((word * groups - low) * TWO_TO_MINUS_32 + 0.5) >>> 0;
  const ownGroup = words[(groupsAt >>> 2) + node]!;
  const group = aliasItem(tablesAt + ownGroup * groups * 8, column, choice);
  const start = words[(startsAt >>> 2) + group]!;
  const inOwn = +(group === ownGroup);
  const size = words[(startsAt >>> 2) + group + 1]! - start - inOwn;
  const lowProduct = Math.imul(placeWord, size) >>> 0;
  if (lowProduct < size && lowProduct < rejectBelow(size)) return NO_PEER;
  const place = ((placeWord * size - lowProduct) * TWO_TO_MINUS_32 + 0.5) >>> 0;
  const at = (membersAt >>> 2) + start + place;
  const peer = words[at]!;
  // Members are sorted, so skipping the node itself shifts all later members by one.
  return words[at + (inOwn & +(peer >= node))]!;
}
