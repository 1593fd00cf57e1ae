/**
 * Connections as their sender sees them: handshake, window, lost segments, and the order of messages. Each node has a
 * small table of its peers. With warm connections and no loss it contains only peers to which a message was delayed.
 */
import { getF64, getU32, mul32, mulHigh, setF64, setU32, toF64, toU32 } from "../memory";
import {
  BUSY_CLOSED, CONNECTIONS_AT, CONNECTION_BYTES, CONNECTION_SLOTS, CONNECTION_STATE, LOG_KEPT, LOSS_BELOW, LOSS_WINDOW,
  NEW_CONNECTIONS, NODES, SHARES_DOWNLINK, TICK, TICKS_PER_MS, WINDOW_BYTES,
} from "./context";
import { naturalLog } from "./math";
import { wholeTicks } from "./rates";
import { backoffTicks, resentAfter } from "./tcp";

export const SEGMENT_BYTES: f64 = 1460.0;
/** Ten segments (RFC 6928, RFC 9002). */
const FIRST_WINDOW: u32 = 14600;
const WINDOW_MAX: u32 = 0x40000000;
/** A timeout is a round trip and this time (TCP_RTO_MIN of Linux). */
const TIMEOUT_MS: f64 = 200.0;

/** Words of a connection. The peer plus 1; the window in bytes, 0 until data is sent; the last tick with data. */
const PEER: u32 = 0;
const WINDOW: u32 = 1;
const USED: u32 = 2;
/** Of its delayed messages: the latest tick at which one reaches the peer, and at which one is complete. */
export const REACH: u32 = 3;
export const DUE: u32 = 4;
/**
 * With shared downlinks, of the messages that come from the peer: the next number in their order, the number whose turn
 * it is, and the tick at which that message is looked at next.
 */
export const NEXT_NUMBER: u32 = 5;
export const TURN: u32 = 6;
export const NEXT_LOOK: u32 = 7;
/** A peer is in one of so many neighbouring slots. */
const PROBES: u32 = 32;
/** 2^32 over the golden ratio: it spreads the peers over the slots. */
const GOLDEN: u32 = 0x9e3779b1;

/** Address of the connection of a node of this shard; 0 when it has none. */
export function findConnection(c: u32, node: u32, peer: u32): u32 {
  const slot = slotFor(c, node, peer);
  return slot != 0 && getU32(slot, PEER) == peer + 1 ? slot : 0;
}

/** The same, but a missing one is opened. In a full table it replaces the one that was used least recently. */
export function openConnection(c: u32, node: u32, peer: u32): u32 {
  const found = slotFor(c, node, peer);
  const slot = found != 0 ? found : oldestSlot(c, node, peer);
  if (getU32(slot, PEER) != peer + 1) {
    if (found == 0 && lastUse(c, slot) > getU32(c, TICK)) setU32(c, BUSY_CLOSED, getU32(c, BUSY_CLOSED) + 1);
    for (let word = WINDOW; word < getU32(c, CONNECTION_BYTES) >>> 2; word++) setU32(slot, word, 0);
    setU32(slot, PEER, peer + 1);
    setU32(slot, USED, getU32(c, TICK));
  }
  return slot;
}

/** A node of this shard has a connection to a peer, so its messages to that peer need no handshake. */
export function connect(c: u32, node: u32, peer: u32): void {
  if (getU32(c, CONNECTION_STATE) == NEW_CONNECTIONS) openConnection(c, node, peer);
}

/** The slot of the peer, or else a free one; 0 when all its slots belong to other peers. */
function slotFor(c: u32, node: u32, peer: u32): u32 {
  const slots = getU32(c, CONNECTION_SLOTS);
  if (slots == getU32(c, NODES)) return slotAt(c, node, peer);
  let index = mulHigh(mul32(peer, GOLDEN), slots);
  const table = slotAt(c, node, 0);
  const bytes = getU32(c, CONNECTION_BYTES);
  for (let probe: u32 = 0; probe < PROBES && probe < slots; probe++) {
    const slot = table + mul32(index, bytes);
    if (getU32(slot, PEER) == peer + 1 || getU32(slot, PEER) == 0) return slot;
    index = index + 1 == slots ? 0 : index + 1;
  }
  return 0;
}
function slotAt(c: u32, node: u32, index: u32): u32 {
  return getU32(c, CONNECTIONS_AT) + mul32(mul32(node, getU32(c, CONNECTION_SLOTS)) + index, getU32(c, CONNECTION_BYTES));
}

/** Of the slots that a peer may have, the one that was used least recently. */
function oldestSlot(c: u32, node: u32, peer: u32): u32 {
  const slots = getU32(c, CONNECTION_SLOTS);
  let index = mulHigh(mul32(peer, GOLDEN), slots);
  let oldest: u32 = 0;
  let oldestUse: u32 = 0;
  for (let probe: u32 = 0; probe < PROBES && probe < slots; probe++) {
    const slot = slotAt(c, node, index);
    const use = lastUse(c, slot);
    if (oldest == 0 || use < oldestUse) {
      oldest = slot;
      oldestUse = use;
    }
    index = index + 1 == slots ? 0 : index + 1;
  }
  return oldest;
}
function lastUse(c: u32, slot: u32): u32 {
  if (getU32(c, SHARES_DOWNLINK) != 0 && getU32(slot, NEXT_NUMBER) != getU32(slot, TURN)) return 0xffffffff;
  const tick = getU32(slot, REACH) > getU32(slot, DUE) ? getU32(slot, REACH) : getU32(slot, DUE);
  return tick > getU32(slot, USED) ? tick : getU32(slot, USED);
}

export function timeoutTicks(c: u32, roundTrip: u32): u32 {
  return roundTrip + wholeTicks(TIMEOUT_MS * getF64(c, TICKS_PER_MS));
}

/**
 * Ticks until a lost segment at the end of a message gets through. The acknowledgement of the next message reveals the
 * loss, after a round trip and a quarter at the earliest (RACK, RFC 8985). Without a next message the timeout does.
 * The time until the next message is not known yet. The time since the last one has the same distribution, and is used instead.
 * @param word random
 */
export function recoveryTicks(c: u32, connection: u32, roundTrip: u32, word: u32): u32 {
  const timeout = timeoutTicks(c, roundTrip);
  if (getU32(connection, WINDOW) == 0) return backoffTicks(c, timeout, word);
  const now = getU32(c, TICK);
  const gap = now > getU32(connection, USED) ? now - getU32(connection, USED) : 0;
  return resentAfter(c, timeout, roundTrip + (gap > roundTrip >>> 2 ? gap : roundTrip >>> 2), word);
}

/** Segments of a message that arrive before the first one is lost: a geometric law. @param word random */
export function segmentsBeforeLoss(c: u32, word: u32): f64 {
  if (getF64(c, LOG_KEPT) == 0.0) setF64(c, LOG_KEPT, naturalLog(1.0 - toF64(getU32(c, LOSS_BELOW)) / 4294967296.0));
  const segments = naturalLog((toF64(word) + 0.5) / 4294967296.0) / getF64(c, LOG_KEPT);
  return segments < 4294967295.0 ? toF64(toU32(segments)) : segments;
}

/** The window halves for each timeout without data, down to the first one (RFC 2861). */
export function restartIdle(c: u32, connection: u32, timeout: u32): void {
  let window = getU32(connection, WINDOW) == 0 ? FIRST_WINDOW : getU32(connection, WINDOW);
  for (let idle = getU32(connection, USED) + timeout; idle <= getU32(c, TICK) && window > FIRST_WINDOW; idle += timeout) {
    window = window >>> 1 < FIRST_WINDOW ? FIRST_WINDOW : window >>> 1;
  }
  setU32(connection, WINDOW, window);
}
export function noteUse(connection: u32, tick: u32): void {
  if (getU32(connection, WINDOW) == 0) setU32(connection, WINDOW, FIRST_WINDOW);
  if (tick > getU32(connection, USED)) setU32(connection, USED, tick);
}

/**
 * Rounds in which the bytes are sent. A round sends one window, and a full round doubles it.
 * @param connection 0 for a warm one, which only windowBytes limits
 */
export function roundsOf(c: u32, connection: u32, bytes: f64): f64 {
  const most = getU32(c, WINDOW_BYTES) == 0 ? WINDOW_MAX : getU32(c, WINDOW_BYTES);
  let rounds: f64 = 0;
  let left = bytes;
  if (connection != 0) {
    let window = getU32(connection, WINDOW);
    for (; left > 0.0 && window < most; rounds = rounds + 1.0) {
      left = left - toF64(window);
      if (left >= 0.0) window = window << 1;
    }
    setU32(connection, WINDOW, window < most ? window : most);
  }
  return rounds + roundedUp(left / toF64(most));
}

/**
 * The same when a segment in the middle is lost. That costs a round, and the rest is sent at the window that the loss
 * allows (Mathis et al. 1997). This becomes the window of the connection.
 * @param before bytes before the lost segment
 */
export function roundsWithLoss(c: u32, connection: u32, bytes: f64, before: f64): f64 {
  const first = connection == 0 ? 0 : getU32(connection, WINDOW);
  const whole = roundsOf(c, connection, bytes);
  if (connection != 0) setU32(connection, WINDOW, first);
  const window = getU32(c, LOSS_WINDOW);
  const rounds = roundsOf(c, connection, before + SEGMENT_BYTES) + roundedUp((bytes - before) / toF64(window));
  if (connection != 0) setU32(connection, WINDOW, window);
  // In slow start a rare loss allows a larger window than the connection has. A loss must not make it faster.
  return rounds > whole ? rounds : whole + 1.0;
}

function roundedUp(value: f64): f64 {
  if (value <= 0.0) return 0.0;
  const whole = toF64(toU32(value));
  return whole < value ? whole + 1.0 : whole;
}
