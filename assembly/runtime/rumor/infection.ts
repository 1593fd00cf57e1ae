/**
 * State of one rumor, shared by the protocols that spread one: which nodes are informed, since when and over how many
 * hops, and how many messages each node handled (its "load"). Each is a "field", an array with one element per node,
 * which src/protocols/shared/rumor.ts declares. `field` returns its address, or 0 if the trial does not record it.
 *
 * On a round clock, ROUND is the round of the messages that are sent now, and ARRIVAL_ROUND that of those arriving now.
 */
import { clear, getBit, getU16, getU32, mul32, setBit, setU16, setU32 } from "../../memory";
import { ARRIVAL_ROUND, EVENT_CLOCK, FRESH_TICK, ORIGIN, OUTBOX_AT, ROUND, TICK } from "../layout/context";
import { INFORMED, REDUNDANT } from "../layout/counters";
import { LOAD_BYTES, LOAD_IN_ROUND, LOAD_MESSAGES, LOAD_ROUND } from "../layout/nodes";
import { FRESH_BITS, POST_FRESH } from "../layout/outbox";
import { countArrived, field } from "../access";
import { RumorField } from "../names";

const INFORMED_FIELD: u32 = RumorField.informed;
const SINCE_FIELD: u32 = RumorField.since;
const HOPS_FIELD: u32 = RumorField.hops;
const LOAD_FIELD: u32 = RumorField.load;
/** Hops are stored in a u16; longer paths count as this many. */
const HOPS_MAX: u32 = 65535;
/** Added to a time before it is stored, so that a stored 0 can mean "never". */
const TIME_OFFSET: u32 = 1;

/** Informs the origin before the first tick; call in the origin's shard. */
export function informOrigin(c: u32): void {
  setBit(field(c, INFORMED_FIELD), getU32(c, ORIGIN));
  setU32(field(c, SINCE_FIELD), getU32(c, ORIGIN), TIME_OFFSET);
}

/**
 * The time from which a node knows the rumor, plus TIME_OFFSET; 0 if it is not informed. The origin's time is 0.
 * - On an event clock, the time is the tick in which the rumor arrived.
 * - On a round clock, it is the round after the one in which the rumor arrived: the first in which the node can send.
 */
export function since(c: u32, node: u32): u32 {
  return getU32(field(c, SINCE_FIELD), node);
}

/**
 * true when `node` knew the rumor as `round` began. On an event clock messages are answered from the
 * state at receipt, so there it means "knows it now".
 */
export function knewAt(c: u32, node: u32, round: u32): bool {
  if (getBit(field(c, INFORMED_FIELD), node) == 0) return false;
  return getU32(c, EVENT_CLOCK) == 1 || since(c, node) <= round + TIME_OFFSET;
}

/** Length of the path over which `node` was informed; 0 if the trial does not record hops. */
export function hops(c: u32, node: u32): u32 {
  const hopsAt = field(c, HOPS_FIELD);
  return hopsAt == 0 ? 0 : getU16(hopsAt, node);
}

/**
 * A copy of the rumor arrives. Among copies of one round the shortest path counts, so the outcome does
 * not depend on their order.
 * @returns 1 when the node is newly informed
 */
export function receiveRumor(c: u32, node: u32, hopsOfSender: u32): u32 {
  if (getBit(field(c, INFORMED_FIELD), node) == 0 || field(c, HOPS_FIELD) != 0) return gainRumor(c, node, hopsOfSender);
  countArrived(c, REDUNDANT);
  return 0;
}
/** The slow path of receiveRumor: the copy is the node's first, or the trial records hops. */
export function gainRumor(c: u32, node: u32, hopsOfSender: u32): u32 {
  const pathHops = hopsOfSender < HOPS_MAX ? hopsOfSender + 1 : HOPS_MAX;
  const isEventClock = getU32(c, EVENT_CLOCK) == 1;
  // The value of `since` for a node that is informed by this copy: this tick, or the round after that of the arrival.
  const sinceNow = isEventClock ? getU32(c, TICK) + TIME_OFFSET : getU32(c, ARRIVAL_ROUND) + (1 + TIME_OFFSET);
  if (getBit(field(c, INFORMED_FIELD), node) == 1) {
    countArrived(c, REDUNDANT);
    if (since(c, node) == sinceNow && pathHops < hops(c, node)) setU16(field(c, HOPS_FIELD), node, pathHops);
    return 0;
  }
  setBit(field(c, INFORMED_FIELD), node);
  setU32(field(c, SINCE_FIELD), node, sinceNow);
  if (isEventClock) noteFresh(c, node);
  if (field(c, HOPS_FIELD) != 0) setU16(field(c, HOPS_FIELD), node, pathHops);
  countArrived(c, INFORMED);
  return 1;
}

/**
 * Records that a node is "fresh": informed in this tick. The record is a bitmap that is small enough to stay in the CPU
 * cache, indexed by the id modulo FRESH_BITS. So a set bit means only "maybe fresh", but a clear bit is certain.
 * FRESH_TICK stores the tick to which the bitmap belongs.
 */
function noteFresh(c: u32, node: u32): void {
  const fresh = getU32(c, OUTBOX_AT) + POST_FRESH;
  if (getU32(c, FRESH_TICK) != getU32(c, TICK) + TIME_OFFSET) clear(fresh, FRESH_BITS >>> 3);
  setU32(c, FRESH_TICK, getU32(c, TICK) + TIME_OFFSET);
  setBit(fresh, node & (FRESH_BITS - 1));
}

/**
 * true when a node knew the rumor before the messages that arrive now: at the start of ARRIVAL_ROUND, or of this tick
 * on an event clock. So, unlike `knewAt`, it ignores a copy that arrived earlier in this tick. noteFresh's bitmap shows
 * that most nodes got no such copy, which avoids a cache miss on their `since` timestamp.
 */
export function knewAtStart(c: u32, node: u32): bool {
  if (getBit(field(c, INFORMED_FIELD), node) == 0) return false;
  if (getU32(c, EVENT_CLOCK) == 0) return since(c, node) <= getU32(c, ARRIVAL_ROUND) + TIME_OFFSET;
  const tick = getU32(c, TICK);
  // If the bitmap belongs to an earlier tick, no node is fresh.
  if (getU32(c, FRESH_TICK) != tick + TIME_OFFSET) return true;
  const mayBeFresh: u32 = getBit(getU32(c, OUTBOX_AT) + POST_FRESH, node & (FRESH_BITS - 1));
  // A fresh node's `since` is tick + TIME_OFFSET, which is greater than `tick`.
  return mayBeFresh == 0 || since(c, node) <= tick;
}

/** Counts a message that `node` received. */
export function countLoad(c: u32, node: u32): void {
  const load = field(c, LOAD_FIELD);
  if (load == 0) return;
  const row = load + mul32(node, LOAD_BYTES);
  setU32(row, LOAD_MESSAGES, getU32(row, LOAD_MESSAGES) + 1);
}

/**
 * Counts a message that `node` sends. Those of its latest round are also counted separately, so that they can be
 * subtracted: a trial on a round clock ends just after a new round has begun, and no count includes that round.
 */
export function countLoadSent(c: u32, node: u32): void {
  const load = field(c, LOAD_FIELD);
  if (load == 0) return;
  const row = load + mul32(node, LOAD_BYTES);
  const round = getU32(c, ROUND);
  const sentEarlierInRound: u32 = getU32(row, LOAD_ROUND) == round ? getU32(row, LOAD_IN_ROUND) : 0;
  setU32(row, LOAD_MESSAGES, getU32(row, LOAD_MESSAGES) + 1);
  setU32(row, LOAD_ROUND, round);
  setU32(row, LOAD_IN_ROUND, sentEarlierInRound + 1);
}
