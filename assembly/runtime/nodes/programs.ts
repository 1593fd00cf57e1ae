/**
 * Messages and timers for nodes that are user programs. The host (src/optional/own-code/programs) runs the programs and stores
 * the contents of their messages. The engine only carries a "packet", which has the contents' length and a numeric
 * handle for them. The handle stays the same if the packet returns undelivered. The flag COPY makes a packet count as
 * data, rather than as control traffic.
 */
import { addF64, getF64, getU32, setU32, toF64 } from "../../memory";
import { BANDWIDTH_AT, BYTES_LEFT, DC_SIZE, DOWNLINK_AT, SLOW_NOW, UPLINK_AT } from "../layout/context";
import { ARRIVED } from "../layout/counters";
import { ALARM_LEFT, ALARM_LIFE, COPY, IN_ORDER, OVER_TCP, PACKET, PACKET_BYTES, PACKET_HANDLE, WAIT_MAX } from "../layout/message";
import { LONGEST_WAIT } from "../layout/network";
import { NO_EDGE, NO_LINK } from "../layout/values";
import { addArrived, countArrived, countBytes } from "../access";
import { later } from "../messages/mailbox";
import { postOne } from "../messages/post-slowly";
import { countPosted, enter, leave } from "../network/carry";
import { latencyOf } from "../network/delay";
import { DROPPED } from "../network/links";
import { downlinkTicks, uplinkTicks } from "../network/rates";
import { slowTicks } from "../network/transport";
import { countCarried } from "../network/zones";
import { hops, receiveRumor } from "../rumor/infection";

/** Linux sizes a send buffer for twice the bytes in flight. */
const WINDOW_ROUND_TRIPS: f64 = 2.0;
/** One stream may fill this share of a link's queue, so that a few streams still leave room for datagrams. */
const QUEUE_SHARE: f64 = 0.25;
/** A packet does not use the payload word of a message. */
const NO_PAYLOAD: u32 = 0;

/** Sends a datagram, which the network may lose. */
export function sendPacket(c: u32, from: u32, to: u32, handle: u32, bytes: u32): void {
  const latency = latencyOf(c, from, to, PACKET, NO_EDGE);
  const m: u32 = postOne(c, from, to, PACKET | COPY, NO_PAYLOAD, bytes, NO_LINK, latency);
  writePacket(m, handle, bytes);
}

/**
 * Sends bytes on a stream. They arrive in order, and a loss or a partition delays them. They return to their sender if
 * the connection breaks.
 * @param earlierBytesTicks ticks until the bytes sent earlier on this stream arrive
 * @returns the value of `earlierBytesTicks` for the stream's next call
 */
export function sendOnStream(c: u32, from: u32, to: u32, handle: u32, bytes: u32, earlierBytesTicks: u32): u32 {
  const kind = PACKET | COPY | OVER_TCP;
  countPosted(c, from, kind, bytes);
  const latency = latencyOf(c, from, to, kind, NO_EDGE);
  // `leave` applies the sender's network rules and returns the delay, or DROPPED. `enter` then creates the message.
  const ticks = leave(c, from, to, kind, bytes, NO_LINK, latency);
  // DROPPED is the largest u32, so it survives this maximum.
  const ticksInOrder = ticks < earlierBytesTicks ? earlierBytesTicks : ticks;
  const m: u32 = enter(c, from, to, kind, NO_PAYLOAD, bytes, NO_LINK, latency, ticksInOrder);
  writePacket(m, handle, bytes);
  return ticks == DROPPED ? earlierBytesTicks : ticksInOrder;
}

/**
 * The bytes that a stream may have in flight: what the slower of the sender's uplink and the receiver's downlink
 * carries in two round trips, plus the stream's share of the queue. Call it only if one of them has a rate limit.
 */
export function streamWindow(c: u32, from: u32, to: u32): f64 {
  const upTicksPerByte: f64 = getU32(c, UPLINK_AT) == 0 ? 0.0 : uplinkTicks(c, from, 1.0);
  const downTicksPerByte: f64 = getU32(c, DOWNLINK_AT) == 0 ? 0.0 : downlinkTicks(c, to, 1.0);
  const slowNodeTicks: u32 = getU32(c, SLOW_NOW) == 0 ? 0 : slowTicks(c, from, to);
  // A round trip is twice (`<< 1`) the delay. The flag IN_ORDER selects the pair's fixed delay, not a random one.
  const roundTrip = toF64((latencyOf(c, from, to, IN_ORDER, NO_EDGE) + slowNodeTicks) << 1);
  const fullQueueTicks: f64 = getF64(getU32(c, BANDWIDTH_AT), LONGEST_WAIT);
  const ticks = WINDOW_ROUND_TRIPS * roundTrip + QUEUE_SHARE * fullQueueTicks;
  return ticks / (upTicksPerByte > downTicksPerByte ? upTicksPerByte : downTicksPerByte);
}

/**
 * Adds a stream's headers and acknowledgements to the byte totals: those sent, those that left their sender, and, if
 * there are data centres, those between zones. They add no delay, because link rates already reserve a share for them.
 */
export function countHeaders(c: u32, from: u32, to: u32, bytes: u32): void {
  countBytes(c, toF64(bytes));
  addF64(c, BYTES_LEFT, toF64(bytes));
  if (getU32(c, DC_SIZE) != 0) countCarried(c, to, from, bytes);
}

/** Fills in a packet. `m` is 0 if no message was created. */
function writePacket(m: u32, handle: u32, bytes: u32): void {
  if (m == 0) return;
  setU32(m, PACKET_HANDLE, handle);
  setU32(m, PACKET_BYTES, bytes);
}

/** Counts a packet that a node received. */
export function countTaken(c: u32): void {
  countArrived(c, ARRIVED);
}

/**
 * Sets a timer of any length. A timer is a message from the node to itself, and a message can wait at most WAIT_MAX
 * ticks. Any remaining ticks go into ALARM_LEFT, and the host sets another timer for them when this one fires.
 * @param life identifies the node's current incarnation, so that a timer from before a restart can be ignored
 */
export function setAlarm(c: u32, node: u32, kind: u32, id: u32, ticks: u32, life: u32): void {
  const delay = ticks < WAIT_MAX ? ticks : WAIT_MAX;
  const m = later(c, node, kind, delay, id);
  if (m == 0) return;
  setU32(m, ALARM_LEFT, ticks - delay);
  setU32(m, ALARM_LIFE, life);
}

/** The program of a node reports that it has the rumor, which it got from `from`. */
export function noteInformed(c: u32, node: u32, from: u32): void {
  const hopsOfSender: u32 = from == node ? 0 : hops(c, from);
  const isNewlyInformed: bool = receiveRumor(c, node, hopsOfSender) == 1;
  // For a newly informed node, receiveRumor returns 1 and counts an arrival. Take that back, because countTaken has
  // counted the same packet.
  if (isNewlyInformed) addArrived(c, ARRIVED, -1.0);
}
