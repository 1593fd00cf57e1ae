/**
 * Speakers of MetalLB in layer 2: each address is announced by one of them, the first in an order drawn for the
 * address among those that memberlist calls alive. There is no election: a speaker that finds itself first announces
 * the address. So an address has no owner until a crash is noticed, and two owners while the speakers disagree.
 */
import {
  CELLS_AT, END, FIRST, SEED, TICK, addF64, getU32, isAwake, isUp, parameter, phaseWord, setting, subjectNode,
  threefry,
} from "../../../assembly/steps";
import { startMemberlist } from "../shared/steps/memberlist";
import { DEAD_BITS, hasBit, rowOf } from "../shared/steps/swim-rows";
import { join, swimNextWork } from "../shared/steps/swim-probe";
import { SUBJECTS, rulesAt, ticksOf } from "../shared/steps/swim-rules";
import { actAll, measureAll, receiveAll } from "../shared/steps/swim-run";
import { Cell, Parameter } from "./names";

/** Tells the phases of joins from those of gossip and of exchanges. */
const JOINS: u32 = 2;
/** Purpose of the draw of an address's order. */
const ORDER: u32 = 0xff000000;

export function start(c: u32): void {
  startMemberlist(c);
}
export function receive(c: u32): void {
  receiveAll(c);
}
export function act(c: u32): void {
  actAll(c);
  if (setting(c, Parameter.joinInterval) == 0) return;
  const speakers = getU32(rulesAt(c), SUBJECTS);
  for (let s: u32 = 0; s < speakers; s++) {
    const node = subjectNode(c, speakers, s);
    if (node < getU32(c, FIRST) || node >= getU32(c, END) || isAwake(c, node) == 0) continue;
    if (nextJoin(c, node, getU32(c, TICK)) == getU32(c, TICK)) joinMissing(c, speakers, node);
  }
}
export function nextWork(c: u32): u32 {
  let next = swimNextWork(c);
  if (setting(c, Parameter.joinInterval) == 0) return next;
  const speakers = getU32(rulesAt(c), SUBJECTS);
  for (let s: u32 = 0; s < speakers; s++) {
    const tick = nextJoin(c, subjectNode(c, speakers, s), getU32(c, TICK) + 1);
    if (tick < next) next = tick;
  }
  return next;
}
/** The first tick from `from` on at which a speaker looks for missing ones. */
function nextJoin(c: u32, node: u32, from: u32): u32 {
  const ticks = ticksOf(c, parameter(c, Parameter.joinInterval), parameter(c, Parameter.probeInterval));
  const since = (from + (phaseWord(c, JOINS, node) % ticks)) % ticks;
  return since == 0 ? from : from + ticks - since;
}

/** speakerlist.go, mlJoin: a speaker calls all those that memberlist has given up. */
function joinMissing(c: u32, speakers: u32, node: u32): void {
  const r = rulesAt(c);
  for (let s: u32 = 0; s < speakers; s++) {
    if (hasBit(rowOf(c, r, node), DEAD_BITS, s) == 1) join(c, r, node, subjectNode(c, speakers, s));
  }
}

export function measure(c: u32): void {
  measureAll(c);
  const speakers = getU32(rulesAt(c), SUBJECTS);
  for (let s: u32 = 0; s < speakers; s++) {
    const node = subjectNode(c, speakers, s);
    if (node < getU32(c, FIRST) || node >= getU32(c, END) || isUp(c, node) == 0) continue;
    for (let address: u32 = 0; address < setting(c, Parameter.addresses); address++) {
      if (announces(c, speakers, s, address)) addF64(getU32(c, CELLS_AT), Cell.owners0 + address, 1.0);
    }
  }
}

/** true when a speaker knows no live speaker before itself in the order of an address. */
function announces(c: u32, speakers: u32, s: u32, address: u32): bool {
  const row = rowOf(c, rulesAt(c), subjectNode(c, speakers, s));
  const ownRank = rankOf(c, s, address);
  for (let other: u32 = 0; other < speakers; other++) {
    if (other == s || hasBit(row, DEAD_BITS, other) == 1) continue;
    const rank = rankOf(c, other, address);
    if (rank < ownRank || (rank == ownRank && other < s)) return false;
  }
  return true;
}
function rankOf(c: u32, s: u32, address: u32): u32 {
  return threefry(getU32(c, SEED), ORDER, s, address);
}
