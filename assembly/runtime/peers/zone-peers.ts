/**
 * Picks peers by zone: first another data centre, another rack or the same rack, and then a uniform peer in it.
 * OUTSIDE_DC_BELOW and OUTSIDE_RACK_BELOW are the probabilities of leaving each, scaled to 2^32.
 *
 * The five lists of takeZonePeers lie in the outbox's sink, which is free until a batch is placed.
 */
import { getU32, loadU32, setU32, storeU32 } from "../../memory";
import { takeZonePeers } from "../../kernels/batch";
import { rejectBelow, threefry, threefryOfNodes, threefrySecond } from "../../kernels/random";
import { NODES, OUTBOX_AT, OUTSIDE_DC_BELOW, OUTSIDE_RACK_BELOW, POSITIONS_AT, RACK_CHOICES, SEED } from "../layout/context";
import {
  ASKS_DC_BELOW, ASKS_RACK_BELOW, BIASED_BELOW, INNER_FIRST, INNER_NODES, OUTER_FIRST, PEER_CHOICES, RACK_FIRST, RACK_NODES,
} from "../layout/network";
import { OUTBOX_ENTRIES, POST_SINK } from "../layout/outbox";
import { drawTick } from "../access";
import { dcEnd, dcFirst, nodeAtPosition, positionOf, rackEnd, rackFirst } from "../network/zones";
import { isOutside } from "../numbers/ranges";
import { CHOICE_STREAM, NOBODY } from "./peer-words";

const ZONE_MEMBER_STREAM: u32 = 0xf1000000;
/** As in drawBelow, a draw that replaces a biased one has the next id in steps of this size. */
const NEXT_DRAW: u32 = 0x100;
/** As a threshold for a random word. */
const ALWAYS: u32 = 0xffffffff;

/** Byte offsets from the list of positions. */
const DC_WORDS: u32 = OUTBOX_ENTRIES << 2;
const RACK_WORDS: u32 = DC_WORDS << 1;
const PEER_WORDS: u32 = RACK_WORDS + DC_WORDS;
const DRAFTS: u32 = DC_WORDS << 2;

/** The address of the list of positions that draftZonePeers reads. It is fastest if they are sorted. */
export function zonePickers(c: u32): u32 {
  return getU32(c, OUTBOX_AT) + POST_SINK;
}

/** One attempt to pick a peer for a node. */
export function zonePeer(c: u32, node: u32, attemptAndSlot: u32): u32 {
  const list = zonePickers(c);
  const own = positionOf(c, node);
  storeU32(list, own);
  storeU32(list + DC_WORDS, threefry(getU32(c, SEED), CHOICE_STREAM | attemptAndSlot, drawTick(c), own));
  storeU32(list + RACK_WORDS, threefrySecond());
  storeU32(list + DRAFTS, NOBODY);
  for (let id = attemptAndSlot; loadU32(list + DRAFTS) == NOBODY; id += NEXT_DRAW) {
    storeU32(list + PEER_WORDS, threefry(getU32(c, SEED), ZONE_MEMBER_STREAM | id, drawTick(c), own));
    takeZonePeers(list, list + 4, DC_WORDS, choicesAround(c, own));
  }
  return nodeAtPosition(c, loadU32(list + DRAFTS));
}

/**
 * The first attempt of zonePeer for the first `count` of zonePickers.
 * @returns the address of their peers, with NOBODY where a draw was biased
 */
export function draftZonePeers(c: u32, count: u32, slot: u32): u32 {
  const list = zonePickers(c);
  const end = list + (count << 2);
  const padded: u32 = (count + 3) & ~3;
  threefryOfNodes(list + PEER_WORDS, list + DRAFTS, list, padded, getU32(c, SEED), ZONE_MEMBER_STREAM | slot, drawTick(c));
  threefryOfNodes(list + DC_WORDS, list + RACK_WORDS, list, padded, getU32(c, SEED), CHOICE_STREAM | slot, drawTick(c));
  for (let at = list; at < end;) at = takeZonePeers(at, end, DC_WORDS, choicesAround(c, loadU32(at)));
  for (let at = list; getU32(c, POSITIONS_AT) != 0 && at < end; at += 4) {
    if (loadU32(at + DRAFTS) != NOBODY) storeU32(at + DRAFTS, nodeAtPosition(c, loadU32(at + DRAFTS)));
  }
  return list + DRAFTS;
}

/** The record of the rack around a position. A draw must leave a zone of one node, and cannot go to an empty one. */
function choicesAround(c: u32, own: u32): u32 {
  const choices = c + (RACK_CHOICES << 2);
  if (isOutside(own - getU32(choices, RACK_FIRST), getU32(choices, RACK_NODES)) == 0) return choices;
  const nodes = getU32(c, NODES);
  const dcStart = dcFirst(c, own);
  const dcNodes = dcEnd(c, own) - dcStart;
  const rackStart = rackFirst(c, own);
  const rackNodes = rackEnd(c, own) - rackStart;
  setU32(choices, RACK_FIRST, rackStart);
  setU32(choices, RACK_NODES, rackNodes);
  setU32(choices, ASKS_DC_BELOW, getU32(c, OUTSIDE_DC_BELOW));
  setU32(choices, ASKS_RACK_BELOW, getU32(c, OUTSIDE_RACK_BELOW));
  for (let asked: u32 = 0; asked < 4; asked++) {
    const asksDc = asked >= 2 || getU32(c, OUTSIDE_DC_BELOW) == ALWAYS;
    const asksRack = (asked & 1) == 1 || getU32(c, OUTSIDE_RACK_BELOW) == ALWAYS;
    const entry = choices + (asked << 2);
    if (dcNodes == 1 || (asksDc && dcNodes < nodes)) setZones(entry, 0, nodes, dcStart, dcNodes);
    else if (rackNodes == 1 || (asksRack && rackNodes < dcNodes)) setZones(entry, dcStart, dcNodes, rackStart, rackNodes);
    else setZones(entry, rackStart, rackNodes, own, 1);
  }
  return choices;
}

function setZones(entry: u32, outerFirst: u32, outerNodes: u32, innerFirst: u32, innerNodes: u32): void {
  setU32(entry, OUTER_FIRST, outerFirst);
  setU32(entry, INNER_FIRST, innerFirst);
  setU32(entry, INNER_NODES, innerNodes);
  // Most racks have the same size, which saves the division.
  if (getU32(entry, PEER_CHOICES) == outerNodes - innerNodes) return;
  setU32(entry, PEER_CHOICES, outerNodes - innerNodes);
  setU32(entry, BIASED_BELOW, rejectBelow(outerNodes - innerNodes));
}
